/**
 * Implements the commands for exploring a machine's OPC UA server or MQTT broker without storing any readings.
 * `vouchsafe source browse` lists the available values, and `source watch` shows them live.
 * `source certificate` shows the client certificate that an OPC UA server must trust.
 */
import { resolve } from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import { english } from '../../base/sentence.ts';
import { kindAt } from '../../features/sources/connectors/kinds.ts';
import type { ConnectionView, LiveValueView, MachineItemView } from '../../features/sources/operations/machines.ts';
import type { Call } from '../../platform/member/work/member-context.ts';
import { type HomeOptions, withMember } from '../homes/unlock.ts';
import { argumentInvalid, wholeNumber } from '../input/arguments.ts';
import { shellWord } from '../output/command-hints.ts';
import { isoOrNull } from '../output/formats.ts';
import { addEntries, addResult, print, printEvent, printStream, warn, warnIgnored } from '../output/output.ts';
import { onStop } from '../stop-signals.ts';
import { certificateLines, isUrl, type MachineOptions, parseTimeField, readAccess, withConnection } from './machine-options.ts';

const ITEMS = 200;
const WATCHED_MAX = 200;
/** How much of the tree `source watch` searches for values if none are named. */
const SEARCHED_MAX = 1000;
const WATCH_MS = 500;

interface Branch {
  readonly item: MachineItemView;
  readonly children: Branch[];
}

interface BrowseOptions extends MachineOptions {
  readonly under?: string;
  readonly limit?: string;
  readonly wait?: string;
}

export async function browse(where: string, searchTerms: readonly string[], options: BrowseOptions): Promise<void> {
  const limit = options.limit === undefined ? ITEMS : wholeNumber(options.limit, '--limit', 1, 100_000);
  const seconds = options.wait === undefined ? 5 : wholeNumber(options.wait, '--wait', 0, 540);
  const { top, isWhole, notes } = await withMachine(where, options, async (call, { connectionId, address }) => {
    if ((await kindAt(address))?.discoversByListening) {
      warn(`A broker shows only the topics that get messages. Listening for ${seconds} seconds.`);
      await wait(seconds * 1000);
    } else warnIgnored('--wait', options.wait, 'only a broker needs time to show its values');
    return readTree(call, connectionId, { parent: options.under ?? null, search: searchTerms.join(' ') || undefined, limit });
  });

  const rows = flattenTree(top);
  const entries = rows.map(({ item, parent }) => ({ ...item, parent: parent ?? options.under ?? null }));
  addEntries('source browse', entries);
  if (rows.length === 0) print('Nothing was found.');
  for (const { item, depth } of rows) {
    const { id, name, series, hasChildren, timeFields } = item;
    const step = series !== null ? `--pick ${shellWord(id)}` : hasChildren ? `--under ${shellWord(id)}` : '';
    const times = timeFields.length > 0 ? `time fields: ${timeFields.join(', ')}` : '';
    print('  '.repeat(depth) + [name, valueText(item, series?.unit), times, step].filter((part) => part !== '').join('  '));
  }
  warn(...notes);
  if (!isWhole) warn('There is more. Add words to search for, or use --under or --limit.');
}

export async function watch(where: string, ids: readonly string[], options: MachineOptions & { readonly seconds?: string }): Promise<void> {
  const seconds = options.seconds === undefined ? Infinity : wholeNumber(options.seconds, '--seconds', 1, 1e6);
  if (ids.length > WATCHED_MAX) throw argumentInvalid(`name at most ${WATCHED_MAX} values`);
  await withMachine(where, options, async (call, { connectionId, address }) => {
    const named = ids.length > 0 || isUrl(where) ? ids : ((await call('source.get', { name: where })).machine?.picks ?? []);
    const units = new Map<string, string | null | undefined>(named.slice(0, WATCHED_MAX).map((id) => [id, undefined]));
    const shown = new Map<string, string>();

    let untilMs = performance.now() + seconds * 1000;
    printStream();
    warn(`Showing the latest of at most ${WATCHED_MAX} values twice a second. Nothing is stored. Ctrl-C ends this.`);
    using _ = onStop(() => {
      untilMs = 0;
    });
    for (let round = 0; performance.now() < untilMs; round++) {
      // For a broker, search again in each round, because a topic appears only with its first message.
      if (named.length === 0 && units.size < WATCHED_MAX && (round === 0 || (await kindAt(address))?.discoversByListening))
        for (const { item } of flattenTree((await readTree(call, connectionId, { parent: null, limit: SEARCHED_MAX })).top))
          if (item.series !== null && units.size < WATCHED_MAX) units.set(item.id, item.series.unit);
      for (const live of await call('source.watch', { connectionId, ids: [...units.keys()] })) {
        const json = { id: live.id, value: live.value, at: isoOrNull(live.atMs), note: live.note && english(live.note) };
        const text = [json.at, shellWord(live.id), valueText(live, units.get(live.id))].filter(Boolean).join('  ');
        if (shown.get(live.id) !== text) printEvent('value', json, text);
        shown.set(live.id, text);
      }
      await wait(WATCH_MS);
    }
  });
}

export async function certificate(options: HomeOptions & { readonly out?: string }): Promise<void> {
  const path = options.out === undefined ? undefined : resolve(options.out);
  const own = await withMember(options, (call) => call('source.certificate', { path }));
  addResult('source certificate', own);
  print("An OPC UA server's administrator must trust this certificate:", ...certificateLines(own));
  print(own.path === null ? 'Save it with --out.' : `It was saved to ${own.path}, without its private key.`);
}

async function withMachine<Result>(
  where: string,
  options: MachineOptions,
  work: (call: Call, connection: ConnectionView) => Promise<Result>,
) {
  const request = {
    to: isUrl(where) ? { url: where } : { source: where },
    timeField: parseTimeField(options),
    access: await readAccess(options),
  };
  return withMember(options, (call) => withConnection(call, request, options.home, (connection) => work(call, connection)));
}

/** Reads the tree level by level, so the top is complete even if `limit` cuts the rest. A search gives a flat list. */
async function readTree(call: Call, connectionId: string, asked: { parent: string | null; search?: string | undefined; limit: number }) {
  const top: Branch[] = [];
  const notes = new Set<string>();
  // The items to expand, each with its list of children. An OPC UA address space may have cycles, so each item is expanded only once.
  const childrenByParent = new Map([[asked.parent, top]]);
  let left = asked.limit;
  let isWhole = true;
  for (const [parent, branches] of childrenByParent) {
    if (left === 0) return { top, notes, isWhole: false };
    const { items, total, note } = await call('source.browse', { connectionId, parent, search: asked.search, limit: left });
    left -= items.length;
    isWhole &&= items.length === total;
    if (note !== null) notes.add(english(note));
    for (const item of items) {
      const children: Branch[] = [];
      branches.push({ item, children });
      // An OPC UA server's description of itself has hundreds of values, which would crowd out those of the plant.
      const isStandard = asked.parent === null && /^i=\d+$/.test(item.id);
      if (item.hasChildren && !isStandard && asked.search === undefined && !childrenByParent.has(item.id))
        childrenByParent.set(item.id, children);
    }
  }
  return { top, notes, isWhole };
}

interface Row {
  readonly item: MachineItemView;
  readonly parent: string | null;
  readonly depth: number;
}

function flattenTree(branches: readonly Branch[], parent: string | null = null, depth = 0): Row[] {
  return branches.flatMap(({ item, children }) => [{ item, parent, depth }, ...flattenTree(children, item.id, depth + 1)]);
}

function valueText({ value, note }: LiveValueView, unit: string | null | undefined): string {
  return [value, value !== null && unit, note !== null && `(${english(note)})`].filter(Boolean).join(' ');
}

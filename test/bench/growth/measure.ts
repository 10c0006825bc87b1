/** Measures one filled network, and prints the figures as JSON. Usage: measure.ts <folder> <requests> */

import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { mapConcurrently } from '../../../core/base/task-queue.ts';
import type { Topic } from '../../../core/operations/shapes.ts';
import { createParticipant } from '../../../core/services/member/home/participant-home.ts';
import type { Call, MemberHost } from '../../../core/services/member/member.ts';
import type { MemberProgram } from '../../../core/services/member/program.ts';
import { entityRoles } from '../../../core/sharing/chain-reader.ts';
import { channelsOf } from '../../../renderer/api/topics.ts';
import { trustCertificate } from '../../kit/certificate.ts';
import { command, serviceStart } from './commands.ts';
import { askQuickly, REQUESTS_PER_OPEN_ONE, REQUESTS_PER_TRADE } from './fill.ts';
import type { Figure, Figures } from './goals.ts';
import { type Cost, costOf } from './meter.ts';
import { foldersOf, openMember, placeOf, withLedger, withServices } from './network.ts';
import { screens, show, withProgram } from './screens.ts';
import { chainPort } from './settings.ts';

const READERS = 20;
const SAMPLES = 15;
/** After this time, a window's call asks the chain for news again. */
const STALE_MS = 2500;

const [folder, size] = process.argv.slice(2) as [string, string];
const open = Number(size) / REQUESTS_PER_OPEN_ONE;
const trades = Number(size) / REQUESTS_PER_TRADE;
const { networkFile, pkg, proxies } = foldersOf(folder);
const scratch = mkdtempSync(join(tmpdir(), 'vouchsafe-bench-growth-'));
const figures: Figures = {};

try {
  await withLedger(folder, 'http', async () => {
    await withServices(folder, async () => {
      await measureScreens();
      await measureBlock();
      await measureCommands();
      await measureNewcomers();
    });
    note('start of a storage node', 'constant', await least(3, () => serviceStart('proxy', proxies[0] as string)));
    note('start and first poll of a judge', 'constant', await least(3, () => serviceStart('pkg', pkg)));
  });
  await withLedger(folder, 'https', measureReaders);
} finally {
  rmSync(scratch, { recursive: true, force: true });
}
console.log(JSON.stringify(figures));

function note(name: string, goal: Figure['goal'], { cpuMs, calls, comparisons, bytes }: Cost): void {
  figures[name] = { goal, cpuMs, calls, comparisons, bytes };
  console.error(`${size} requests, ${name}: ${Math.round(cpuMs)} ms, ${calls} calls`);
}

/** Returns the least time and the most calls of several runs. Noise only ever adds time. */
async function least(runs: number, measure: () => Promise<Cost>): Promise<Cost> {
  const costs = await mapConcurrently(Array.from({ length: runs }), 1, measure);
  const all = (field: keyof Cost) => costs.map((cost) => cost[field]);
  return {
    cpuMs: Math.min(...all('cpuMs')),
    calls: Math.max(...all('calls')),
    comparisons: Math.max(...all('comparisons')),
    bytes: Math.max(...all('bytes')),
  };
}

/** Counts only the lasting requests, because `measureBlock` adds short ones. */
async function requireAllOpen(call: Call): Promise<void> {
  const { items } = await call('requirement.open', {}, { isCommand: true });
  assert.equal(items.filter(({ requirement }) => requirement.terms.deadline > Date.now() / 1000 + 3600).length, open);
}

async function measureScreens(): Promise<void> {
  for (const [role, ofRole] of Object.entries(screens)) {
    // This command brings the index up to date.
    await command('requirement open', placeOf(folder, role).home);
    await withProgram(placeOf(folder, role), async ({ call }) => {
      note(`${role}: first Home after unlocking`, 'none', await costOf(() => show(call, ofRole.Home)));
      for (const [screen, queries] of Object.entries(ofRole)) {
        await delay(STALE_MS);
        note(`${role}: ${screen}`, 'list', await least(SAMPLES, () => costOf(() => show(call, queries))));
      }
      await requireAllOpen(call);
      assert.equal((await call('offer.list', { state: 'paid', limit: 0 })).total, trades);
    });
  }
}

/** Another member publishes a request. The owner's program notices the block, and an open Home reloads what has changed. */
async function measureBlock(): Promise<void> {
  const topics = new Set<Topic>();
  let notified = Promise.withResolvers<void>();
  const notify: MemberHost['notify'] = (_, value) => {
    if (typeof value !== 'object' || !('topics' in value)) return;
    for (const topic of value.topics) topics.add(topic);
    notified.resolve();
  };
  const other = await openMember(folder, 'other', entityRoles.consumer);
  const watch = async ({ begin, call }: MemberProgram) => {
    await begin();
    await show(call, screens.owner.Home);
    const oneBlock = async () => {
      await delay(STALE_MS);
      await askQuickly(other, REQUESTS_PER_OPEN_ONE * Date.now() + 1, 0);
      topics.clear();
      notified = Promise.withResolvers();
      return costOf(async () => {
        await notified.promise;
        await delay(500);
        const changed = [...topics].flatMap((topic) => channelsOf[topic]);
        await show(
          call,
          screens.owner.Home.filter(([name]) => changed.some((prefix) => name.startsWith(prefix))),
        );
      });
    };
    note("owner: Home, for another's block", 'block', await least(3, oneBlock));
  };
  await withProgram(placeOf(folder, 'owner'), watch, notify).finally(() => other.close());
}

async function measureCommands(): Promise<void> {
  const lists = {
    owner: ['requirement open', 'offer list', 'dataset list', 'catalogue list'],
    buyer: ['requirement list', 'purchase list'],
  };
  for (const [role, commands] of Object.entries(lists))
    for (const words of commands) note(words, 'list', await least(3, () => command(words, placeOf(folder, role).home)));
}

async function newHome(name: string, phrase?: string) {
  const place = { ...placeOf(folder, name), home: join(scratch, name) };
  const { participant } = await createParticipant({ ...place, networkFile: readFileSync(networkFile, 'utf8'), ...(phrase && { phrase }) });
  if (phrase !== undefined) await participant.membership.apply({ name: 'owner', contact: 'owner', roles: entityRoles.owner });
  await participant.close();
  return place;
}

async function measureNewcomers(): Promise<void> {
  await withProgram(await newHome('new'), async ({ member }) =>
    note("a new member's first index", 'linear', await costOf(() => member.participant.index.catchUp())),
  );
  const phrase = await withProgram(placeOf(folder, 'owner'), async ({ member }) => member.participant.phrase);
  const { home } = await newHome('restored', phrase);
  note('identity restore', 'linear', await command('identity restore', home));
  assert.equal(JSON.parse((await command('offer list --json', home)).output).length, trades);
}

/** All readers begin without an index, and share one IP address and therefore one budget at the validator. */
async function measureReaders(): Promise<void> {
  trustCertificate();
  const places = await mapConcurrently(Array.from({ length: READERS }).keys(), 1, (count) => newHome(`reader-${count}`));
  const read = (place: (typeof places)[number]) =>
    withProgram({ ...place, rpcUrl: `https://127.0.0.1:${chainPort}` }, ({ call }) => requireAllOpen(call));
  const begunMs = performance.now();
  note(`${READERS} new members at once over HTTPS`, 'linear', await costOf(() => Promise.all(places.map(read))));
  console.error(`All ${READERS} listed every open request, within ${Math.round((performance.now() - begunMs) / 1000)} s.`);
}

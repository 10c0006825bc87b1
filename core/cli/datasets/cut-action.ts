/**
 * Implements `vouchsafe dataset cut`, which makes a *part*: a new dataset with chosen columns and a time range of an existing one.
 * A part can also be reduced to one row per interval, and have columns rounded or renamed.
 */

import { DAY_MS } from '../../base/durations.ts';
import { Zone } from '../../dataset/import/time/zones.ts';
import { type CutChoice, takes } from '../../dataset/table/cut-choice.ts';
import { titleList } from '../../dataset/table/cut-plan.ts';
import { intervalUnits } from '../../dataset/table/intervals.ts';
import { decimalsOf } from '../../dataset/table/table.ts';
import { titleWithoutUnit } from '../../dataset/units/titles.ts';
import type { ColumnView, DatasetView } from '../../trade/operations/datasets.ts';
import { type HomeOptions, withMember } from '../homes/unlock.ts';
import { argumentInvalid, timeArgument, untilOrTo } from '../input/arguments.ts';
import { nextDatasetSteps } from '../output/command-hints.ts';
import { addResult, print } from '../output/output.ts';
import { currentId } from './dataset-actions.ts';
import { requireWrittenTimes } from './dataset-zone.ts';
import { printNew } from './import-actions.ts';

interface CutOptions extends HomeOptions {
  readonly columns?: readonly string[];
  readonly from?: string;
  readonly until?: string;
  readonly to?: string;
  readonly every?: string;
  readonly take?: string;
  readonly round?: readonly string[];
  readonly rename?: readonly string[];
  readonly name?: string;
}

export async function cut(text: string, options: CutOptions): Promise<void> {
  const every = parseInterval(options);
  const part = await withMember(options, async (call) => {
    const datasetId = await currentId(call, text, options.home);
    const choice = { ...parseCutChoice(await call('dataset.get', { datasetId }), options), every };
    return call('dataset.cut', { datasetId, cut: choice, name: options.name || undefined });
  });
  const { name, state, isNew } = part;
  printNew(part);
  addResult('dataset cut', { name, isNew, ...(part.part && { partOf: part.part.sourceId }) });
  print(isNew ? `The part is named "${name}".` : `This part exists already, under the name "${name}".`);
  if (state !== 'ready') print(...nextDatasetSteps(part, options.home));
}

function parseCutChoice({ columns, zone: zoneName, isZoneUnknown }: DatasetView, options: CutOptions): CutChoice {
  const zone = Zone.named(zoneName ?? 'UTC') ?? undefined;
  const { from, until, to } = options;
  if (isZoneUnknown) requireWrittenTimes({ '--from': from, '--until': until, '--to': to });
  return {
    columns: options.columns?.map((name) => findColumnPosition(columns, name, '--columns')),
    fromMs: from === undefined ? from : timeArgument(from, '--from', 'start', zone).atMs,
    toMs: untilOrTo(options, zone),
    round: parseColumnPairs(columns, options.round, '--round', 'COLUMN=PLACES').map(([column, places]) => ({
      column,
      places: parseDecimalPlaces(places),
    })),
    rename: parseColumnPairs(columns, options.rename, '--rename', 'OLD=NEW').map(([column, title]) => ({ column, title })),
  };
}

export function parseInterval({ every, take }: Pick<CutOptions, 'every' | 'take'>): CutChoice['every'] {
  if (every === undefined && take === undefined) return undefined;
  if (every === undefined) throw argumentInvalid('--take needs --every, such as --every 15min');
  const [, count, unit] = /^(\d{1,8}) ?(ms|s|min|h|d)$/.exec(every.trim()) ?? [];
  const ms = Number(count) * intervalUnits[unit as keyof typeof intervalUnits];
  if (!(ms >= 1 && ms <= DAY_MS)) throw argumentInvalid(`--every takes a length from 1ms to 1d, such as 30s, 15min or 1h, not "${every}"`);
  const which = takes.find((each) => each === take);
  if (which === undefined) throw argumentInvalid('--every needs --take with one of mean, min, max and last');
  return { ms, take: which };
}

function parseDecimalPlaces(text: string): number {
  const [least, most] = decimalsOf.number;
  if (/^-?\d+$/.test(text) && Number(text) >= least && Number(text) <= most) return Number(text);
  throw argumentInvalid(`--round takes a number of decimal places from ${least} to ${most}, not "${text}"`);
}

/** Splits each `COLUMN=VALUE`. Both sides may contain `=`, so the column is the longest prefix that names one. */
function parseColumnPairs(columns: readonly ColumnView[], texts: readonly string[] = [], option: string, form: string): [number, string][] {
  const pairs = texts.map((text): [number, string] => {
    const separators = [...text.matchAll(/=/g)].map(({ index }) => index);
    const offset = separators.findLast((at) => findColumns(columns, text.slice(0, at)).length > 0) ?? separators[0];
    if (offset === undefined) throw argumentInvalid(`${option} takes ${form}, not "${text}"`);
    return [findColumnPosition(columns, text.slice(0, offset), option), text.slice(offset + 1)];
  });
  const [twice] = pairs.find(([column], offset) => pairs.findIndex(([other]) => other === column) < offset) ?? [];
  if (twice !== undefined) throw argumentInvalid(`${option} names the column "${columns[twice]?.name}" twice`);
  return pairs;
}

/** Finds columns by their name, by their number, or by their name in any case and without its unit. */
function findColumns(columns: readonly ColumnView[], text: string): readonly ColumnView[] {
  const plain = (title: string) => title.normalize('NFC').trim().toLowerCase();
  const rules: ((column: ColumnView) => boolean)[] = [
    ({ name }) => name === text,
    ({ source }) => String(source + 1) === text,
    ({ name }) => plain(name) === plain(text) || plain(titleWithoutUnit(name)) === plain(text),
  ];
  return rules.map((rule) => columns.filter(rule)).find((found) => found.length > 0) ?? [];
}

export function findColumnPosition(columns: readonly ColumnView[], text: string, option: string): number {
  const [found, ...others] = findColumns(columns, text);
  if (found === undefined)
    throw argumentInvalid(`${option} names "${text}", but the dataset has only the columns ${titleList(columns.map(({ name }) => name))}`);
  if (others.length === 0) return found.source;
  const numbers = [found, ...others].map(({ source }) => source + 1).join(' and ');
  throw argumentInvalid(`${option} names "${text}", which fits the columns ${numbers}. Write the number of the column`);
}

/**
 * Finds *bursts* in an imported file: runs of dense samples with long pauses between them.
 * A stored table limits the step between two times, so with such pauses it must round the times, and the samples' times could become equal.
 * The user is then offered to import each burst separately.
 */

import { say } from '../../../base/sentence.ts';
import { SPREAD_MAX } from '../../table/constants.ts';
import { timeStorage } from '../columns/precision.ts';
import { assume, type Question } from '../plan.ts';
import type { Recipe } from '../recipe.ts';
import { eachFileRow } from '../rows/rows.ts';
import { isoTime } from './times.ts';

/** The first and the last second of a burst. */
type Burst = [first: number, last: number];

const LISTED_MAX = 100;
const BURSTS_MAX = 100_000;

/**
 * Returns the bursts, or an empty list if the rounding is small compared with the steps between the rows.
 * The file is read again only if its times would be rounded.
 */
export async function burstsOf({ source, plan, times }: Recipe): Promise<readonly Burst[]> {
  const { kind, decimals } = timeStorage(times);
  if (kind !== 'time' || decimals === times.decimals) return [];
  const pauseMax = Math.floor(Number(SPREAD_MAX) / 10 ** times.decimals) - 1;
  // Group the times into slots of `pauseMax` seconds. A longer pause cannot lie within one slot, so this works for rows in any order.
  const slots = new Map<number, Burst>();
  const last = { seconds: 0, nanos: 0 };
  let rows = 0;
  let dense = 0;
  await eachFileRow(source, plan, (_cells, _line, time) => {
    if (time === null || slots.size > BURSTS_MAX) return;
    const { seconds, nanos } = time;
    const step = Math.abs((seconds - last.seconds) * 1e9 + nanos - last.nanos);
    if (step > 0) rows++;
    if (step > 0 && step < 10 ** (10 - decimals)) dense++;
    last.seconds = seconds;
    last.nanos = nanos;
    const key = Math.floor(seconds / pauseMax);
    const [first, end] = slots.get(key) ?? [seconds, seconds];
    slots.set(key, [Math.min(first, seconds), Math.max(end, seconds)]);
  });
  if (dense * 2 < rows || slots.size > BURSTS_MAX) return [];
  const bursts: Burst[] = [];
  for (const slot of [...slots.values()].toSorted((left, right) => left[0] - right[0])) {
    const before = bursts.at(-1);
    if (before !== undefined && slot[0] - before[1] <= pauseMax) before[1] = slot[1];
    else bursts.push(slot);
  }
  return bursts;
}

export function burstQuestions(bursts: readonly Burst[], offset: number | null): Question[] {
  if (bursts.length < 2) return [];
  const listed = bursts.slice(0, LISTED_MAX);
  const about = say`The file holds ${bursts.length} bursts (short runs of fast samples). To keep their exact times, import each burst alone. Which should be read?`;
  const choices = listed.map(([seconds], index) => say`burst ${index + 1} (${isoTime({ seconds, nanos: 0 }, offset)})`);
  const answers = listed.map((_, index) => ({ burst: index + 1 }));
  return [assume(['bursts'], about, [say`all bursts, with rounded times`, ...choices], [{}, ...answers])];
}

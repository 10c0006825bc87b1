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
import { periodsOf } from './clock-resets.ts';
import { isoTime } from './times.ts';

/** The first and the last second of a burst. */
type Burst = [first: number, last: number];

const LISTED_MAX = 100;

/**
 * Returns the bursts, or an empty list if the rounding is small compared with the steps between the rows.
 * The file is read again only if its times would be rounded.
 */
export async function burstsOf({ source, plan, times }: Recipe): Promise<readonly Burst[]> {
  const { kind, decimals } = timeStorage(times);
  if (kind !== 'time' || decimals === times.decimals) return [];
  const pauseMax = Math.floor(Number(SPREAD_MAX) / 10 ** times.decimals) - 1;
  const last = { seconds: 0, nanos: 0 };
  let rows = 0;
  let dense = 0;
  const periods = await periodsOf(source, plan, pauseMax, ({ seconds, nanos }) => {
    const step = Math.abs((seconds - last.seconds) * 1e9 + nanos - last.nanos);
    if (step > 0) rows++;
    if (step > 0 && step < 10 ** (10 - decimals)) dense++;
    last.seconds = seconds;
    last.nanos = nanos;
  });
  return dense * 2 < rows ? [] : periods.map(({ first, last }) => [first, last]);
}

export function burstQuestions(bursts: readonly Burst[], offset: number | null): Question[] {
  if (bursts.length < 2) return [];
  const listed = bursts.slice(0, LISTED_MAX);
  const about = say`The file holds ${bursts.length} bursts (short runs of fast samples). To keep their exact times, import each burst alone. Which should be read?`;
  const choices = listed.map(([seconds], index) => say`burst ${index + 1} (${isoTime({ seconds, nanos: 0 }, offset)})`);
  const answers = listed.map((_, index) => ({ burst: index + 1 }));
  return [assume(['bursts'], about, [say`all bursts, with rounded times`, ...choices], [{}, ...answers])];
}

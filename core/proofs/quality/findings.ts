/** What a dry run has found for one quality test, and the words for it. Findings are shown only on the computer that has the data. */
import { type Sentence, say } from '../../base/sentence.ts';
import type { Period } from '../../dataset/table/cut-plan.ts';
import { measure } from './sentences.ts';
import type { QualityTest } from './tests.ts';

/** Neighbouring rows that count against a test, such as a flat stretch or a jump. */
export interface Fault {
  /** Rows count from 1, and both ends are included. */
  readonly firstRow: number;
  readonly lastRow: number;
  /** Null if the rows have no times. */
  readonly period: Period | null;
  /** The readings in these rows, in the buyer's unit. */
  readonly least: string;
  readonly greatest: string;
}

export interface TriedTest {
  readonly holds: boolean;
  /**
   * The figure that the test limits: the readings in the longest flat stretch, the number of jumps, the count or share (`97.5%`) of the
   * readings in the range, or the standard deviation in the buyer's unit.
   */
  readonly found: string;
  /** The first faults. Empty if the test holds, or if no particular rows are to blame, as with a deviation. */
  readonly faults: readonly Fault[];
}

/** The app and the command line name this many faults of a test. */
export const FAULTS_LISTED = 3;

/** Returns a phrase such as "flat for 240 readings". */
export function describeFound({ test }: QualityTest, unit: string, found: string): Sentence {
  const count = Number(found);
  if (test === 'deviation') return measure(found, unit);
  if (test === 'flat') return count === 1 ? say`never flat` : say`flat for ${count} readings`;
  if (test === 'jumps') return count === 1 ? say`1 jump` : say`${count} jumps`;
  if (found.endsWith('%')) return say`${{ decimal: found.slice(0, -1) }}% of the readings`;
  return count === 1 ? say`1 reading` : say`${count} readings`;
}

/** Returns a phrase such as "70 °C" or "21 to 95 °C". */
export function describeReadings({ least, greatest }: Fault, unit: string): Sentence {
  return least === greatest ? measure(least, unit) : say`${{ decimal: least }} to ${measure(greatest, unit)}`;
}

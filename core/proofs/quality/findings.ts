/** What a dry run has found for one quality test, and the words for it. Findings are shown only on the computer that has the data. */
import { listed, type Sentence, say } from '../../base/sentence.ts';
import type { Period } from '../../dataset/table/cut-plan.ts';
import { describeSeconds, measure } from './sentences.ts';
import type { HealthyPart, QualityTest } from './tests.ts';

/** Neighbouring rows that count against a test, such as a flat stretch or a jump. */
export interface Fault {
  /** Rows count from 1, and both ends are included. */
  readonly firstRow: number;
  readonly lastRow: number;
  /** Null if the rows have no times. */
  readonly period: Period | null;
  /** The readings in these rows, in the buyer's unit. Both are empty if the rows have none. */
  readonly least: string;
  readonly greatest: string;
  /** The part of `healthy` that these rows fail. */
  readonly part?: HealthyPart;
}

export interface TriedTest {
  readonly holds: boolean;
  /**
   * The figure that the test limits, as `describeFound` reads it: a count, a share (`97.5%`), seconds, or a deviation in the buyer's unit.
   * For `healthy`, it lists the failed parts with commas. If the test cannot be applied, it names what is missing.
   */
  readonly found: string;
  /** The first faults. Empty if the test holds, or if no particular rows are to blame, as with a deviation. */
  readonly faults: readonly Fault[];
}

/** The app and the command line name this many faults of a test. */
export const FAULTS_LISTED = 3;

/** The kinds of signal that `healthy` does not suit. */
export const signalKinds = ['counter', 'set-point', 'on-off', 'coarse', 'on-change'] as const;
export type SignalKind = (typeof signalKinds)[number];

/** Why `healthy` does not suit an example's column: the kind of its signal, or a part of the test that no threshold can relax. */
export const unsuitedReasons = [...signalKinds, 'short', 'dead'] as const;
export type Unsuited = (typeof unsuitedReasons)[number];

export function describeSignal(kind: SignalKind): Sentence {
  if (kind === 'counter') return say`a counter`;
  if (kind === 'set-point') return say`a set point`;
  if (kind === 'on-off') return say`an on/off signal`;
  return kind === 'coarse' ? say`a sensor with coarse steps` : say`a value that is sent only when it changes`;
}

export function describePart(part: HealthyPart): Sentence {
  const phrases: Record<HealthyPart, Sentence> = {
    short: say`too few readings to tell`,
    dead: say`hardly any signal`,
    gone: say`a long outage`,
    frozen: say`frozen at one value`,
    stuck: say`stuck in a narrow band`,
    dropout: say`dropped to zero or to a limit`,
    straight: say`filled with a straight line`,
    spikes: say`too many spikes`,
  };
  return phrases[part];
}

/** Returns a phrase such as "flat for 240 readings". */
export function describeFound(asked: QualityTest, unit: string, found: string): Sentence {
  if (found === 'column') return say`no column that tells when the test applies`;
  if (found === 'on-rows') return say`too few rows in which the test applies`;
  if (found === 'readings') return say`no readings`;
  if (found === 'times') return say`rows without a time`;
  const { test } = asked;
  const count = Number(found);
  if (test === 'healthy') return found === '' ? say`no fault` : listed((found.split(',') as HealthyPart[]).map(describePart), ', ');
  if (test === 'hole') return say`up to ${describeSeconds(count)} without a reading`;
  if (test === 'episodes') return count === 1 ? say`1 episode` : say`${count} episodes`;
  if (test === 'stuck') return count === 1 ? say`1 stuck stretch` : say`${count} stuck stretches`;
  if (test === 'straight') return count === 1 ? say`1 straight line` : say`${count} straight lines`;
  if (test === 'jumps' && asked.only === 'spikes') return count === 1 ? say`1 spike` : say`${count} spikes`;
  if (test === 'deviation') return measure(found, unit);
  if (test === 'flat') return count === 1 ? say`never flat` : say`flat for ${count} readings`;
  if (test === 'jumps') return count === 1 ? say`1 jump` : say`${count} jumps`;
  if (found.endsWith('%')) return say`${{ decimal: found.slice(0, -1) }}% of the readings`;
  return count === 1 ? say`1 reading` : say`${count} readings`;
}

/** Returns a phrase such as "70 °C" or "21 to 95 °C". */
export function describeReadings({ least, greatest }: Fault, unit: string): Sentence {
  if (least === '') return say`no readings`;
  return least === greatest ? measure(least, unit) : say`${{ decimal: least }} to ${measure(greatest, unit)}`;
}

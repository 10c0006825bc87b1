/** The quality report of a table, and the words for it (docs/spec/datasets.md#the-quality-report). It never leaves the member's computer. */
import { z } from 'zod';
import { type Sentence, say } from '../../base/sentence.ts';
import { describePart, describeSignal, signalKinds } from '../quality/findings.ts';
import { healthyParts } from '../quality/tests.ts';

/** A column that fails `short` has too few readings to tell, which is no finding. */
const findingKind = z.enum([...healthyParts, 'hole']).exclude(['short']);
export type FindingKind = z.infer<typeof findingKind>;

/** Rows count from 1, and both ends are included. */
const faultShape = z.strictObject({
  firstRow: z.int(),
  lastRow: z.int(),
  period: z.strictObject({ firstMs: z.number(), lastMs: z.number() }).nullable(),
});
export type ReportedFault = z.infer<typeof faultShape>;

const columnReportShape = z.strictObject({
  position: z.int(),
  title: z.string(),
  unit: z.string(),
  /** Set if the column fails `healthy` and is no measurement. Only holes are then reported. */
  unsuited: z.enum(signalKinds).nullable(),
  isShort: z.boolean(),
  /** `faults` has the first ones, and is empty if the whole column is to blame. */
  findings: z.array(z.strictObject({ kind: findingKind, faults: z.array(faultShape), hasMore: z.boolean() })),
});
export type ColumnReport = z.infer<typeof columnReportShape>;
export type Finding = ColumnReport['findings'][number];

/** A column with its own findings. With `sharedBy`, it has the holes of those columns, and the other fields describe the first of them. */
export interface ReportEntry extends ColumnReport {
  readonly sharedBy?: readonly ColumnReport[];
  readonly sharesHoles?: boolean;
}

/** A part without findings. `columns` has positions, and omits the time. As in a cut, `toMs` is not included, and null sets no limit. */
const cleanPartShape = z.strictObject({
  columns: z.array(z.int()),
  fromMs: z.int().nullable(),
  toMs: z.int().nullable(),
  rows: z.int(),
});
export type CleanPart = z.infer<typeof cleanPartShape>;

/** `columns` has the columns of numbers. */
export const qualityReportShape = z.strictObject({ rows: z.int(), columns: z.array(columnReportShape), parts: z.array(cleanPartShape) });
export type QualityReport = z.infer<typeof qualityReportShape>;

export function hasFindings({ findings }: { readonly findings: readonly unknown[] }): boolean {
  return findings.length > 0;
}

export function describeFinding(kind: FindingKind): Sentence {
  return kind === 'hole' ? say`a hole in the readings` : describePart(kind);
}

/** Returns the phrases that sum up an entry of the summary. */
export function describeEntry({ findings, unsuited, isShort, sharedBy, sharesHoles }: ReportEntry): Sentence[] {
  const phrases = findings.map(({ kind, faults, hasMore }) => {
    const finding = describeFinding(kind);
    if (faults.length <= 1) return finding;
    return hasMore ? say`${finding} (at least ${faults.length} times)` : say`${finding} (${faults.length} times)`;
  });
  if (sharedBy !== undefined) return phrases;
  if (unsuited !== null) phrases.push(say`seems to be ${describeSignal(unsuited)}, which the tests for sensors do not suit`);
  else if (isShort) phrases.push(say`too few readings to call the sensor healthy`);
  return phrases.length > 0 ? phrases : [sharesHoles ? say`no findings of its own` : say`no findings`];
}

export const reportLimits = [
  say`The tests find sensors that are dead, frozen, stuck or long at zero, straight lines, large spikes, and holes longer than three usual intervals.`,
  say`They cannot find drift, a wrong calibration, rare or small spikes, a sensor that sticks with much noise, or forged readings. A short drop to zero looks like a machine that stands still.`,
  say`They do not suit counters, set points, on/off signals, coarse sensors, or values that are sent only on change. Texts are not checked.`,
];

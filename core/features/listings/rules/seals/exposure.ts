/**
 * A sealed share is encrypted so that the network's operator cannot read it. That protection is lost if the owner also sends the same
 * readings unsealed, so this file detects such overlaps. It compares footprints, which describe data by its origin, its columns and its
 * time range (docs/spec/shares.md, "The same readings, unsealed").
 */
import { sha256 } from '@noble/hashes/sha2.js';
import { z } from 'zod';
import { toHex, utf8 } from '../../../../base/bytes.ts';
import { type Footprint, footprintShape, overlapOf } from '../../../../trade/rules/overlap.ts';

/**
 * An outlet is a share, feed or dataset through which a home sends readings out.
 * Its footprint's `files` also include other files that have rows in common with its own.
 */
export const outletSchema = z.strictObject({ id: z.string(), name: z.string(), isSealed: z.boolean(), footprint: footprintShape });
export type Outlet = z.infer<typeof outletSchema>;

/** `untilMs` is not included. Null means no end. */
export interface Span {
  readonly fromMs: number;
  readonly untilMs: number | null;
}

/** The value of the field `reading` in a footprint whose columns are the series (sensors) of a machine's source. */
export const SERIES_READING = 'series';

/**
 * Returns the footprint of some series of a source within a time span. All feeds and imports of one source get the same root, and name
 * their columns by series, so they can be compared. An empty span matches nothing.
 */
export function footprintOfSeries(source: string, series: Footprint['columns'], { fromMs, untilMs }: Span): Footprint {
  const period = { firstMs: fromMs, lastMs: (untilMs ?? Number.MAX_SAFE_INTEGER) - 1 };
  const columns = period.firstMs <= period.lastMs ? series : [];
  return { root: toHex(sha256(utf8(source))), files: [], reading: SERIES_READING, hasOriginal: false, columns, period };
}

/** How a dataset was made from a source. `series` pairs each title with its series. */
const stretchSchema = z.object({
  source: z.string(),
  series: z.array(z.tuple([z.string(), z.string()])),
  fromMs: z.int(),
  untilMs: z.int(),
  everyMs: z.int(),
});
const STRETCH_MARK = 'source ';

/**
 * Encodes how a dataset was made from a source, for its footprint's field `reading`.
 * We use that field because parts and copies of the dataset inherit it.
 */
export const readingOfStretch = (stretch: z.infer<typeof stretchSchema>): string => STRETCH_MARK + JSON.stringify(stretch);

/** Returns the footprint by which a dataset is compared. `linkedFiles` have rows in common with its files. */
export function comparableFootprint(footprint: Footprint, linkedFiles: Footprint['files']): Footprint {
  const { root, files, reading, hasOriginal, columns, period } = footprint;
  if (!reading?.startsWith(STRETCH_MARK)) return { root, files: [...files, ...linkedFiles], reading, hasOriginal, columns, period };

  const stretch = stretchSchema.parse(JSON.parse(reading.slice(STRETCH_MARK.length)));
  const seriesOf = new Map(stretch.series);
  const series = columns.map((title) => (title === null ? null : (seriesOf.get(title) ?? null)));
  // The last row summarises a whole interval, so extend the span to that interval's end.
  const span = period === null ? stretch : { fromMs: period.firstMs, untilMs: period.lastMs + Math.max(1, stretch.everyMs) };
  return footprintOfSeries(stretch.source, series, span);
}

/**
 * Whether two footprints have readings in common. Two different imports of the same file count as overlapping.
 * A dataset whose file is unknown matches only its own parts.
 */
export function haveSameReadings(left: Footprint, right: Footprint): boolean {
  const overlap = overlapOf(left, right, () => []);
  return overlap === 'yes' || (overlap === 'unknown' && left.files.length > 0 && right.files.length > 0);
}

/** Returns the names of the outlets that have some of these readings. */
export function namesWithReadings(outlets: readonly Outlet[], footprints: readonly Footprint[]): string[] {
  const found = outlets.filter((outlet) => footprints.some((footprint) => haveSameReadings(outlet.footprint, footprint)));
  return [...new Set(found.map(({ name }) => name))];
}

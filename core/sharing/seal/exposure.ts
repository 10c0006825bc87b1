/** Decides whether the readings of a sealed share are unsealed elsewhere (docs/spec/sealed-shares.md, "The same readings, unsealed"). */
import { sha256 } from '@noble/hashes/sha2.js';
import { z } from 'zod';
import { toHex, utf8 } from '../../base/bytes.ts';
import { type Footprint, footprintShape, overlapOf } from '../trade/overlap.ts';

/** A share, feed or dataset with which readings leave a home. Its footprint's `files` include those with rows in common. */
export const outletSchema = z.strictObject({ id: z.string(), name: z.string(), isSealed: z.boolean(), footprint: footprintShape });
export type Outlet = z.infer<typeof outletSchema>;

/** `untilMs` is not included. Null means no end. */
export interface Span {
  readonly fromMs: number;
  readonly untilMs: number | null;
}

/** The `reading` of every footprint that names the series of a source. */
export const SERIES_READING = 'series';

/** All feeds and imports of one source have the same root, and name their columns by series. An empty span matches nothing. */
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

/** Returns the `reading` for the lineage of a dataset from a source. Parts and copies inherit that field, and 0.3.0 accepts it. */
export const readingOfStretch = (stretch: z.infer<typeof stretchSchema>): string => STRETCH_MARK + JSON.stringify(stretch);

/** Returns the footprint by which a dataset is compared. `linkedFiles` have rows in common with its files. */
export function comparableFootprint(footprint: Footprint, linkedFiles: Footprint['files']): Footprint {
  const { root, files, reading, hasOriginal, columns, period } = footprint;
  if (!reading?.startsWith(STRETCH_MARK)) return { root, files: [...files, ...linkedFiles], reading, hasOriginal, columns, period };

  const stretch = stretchSchema.parse(JSON.parse(reading.slice(STRETCH_MARK.length)));
  const seriesOf = new Map(stretch.series);
  const series = columns.map((title) => (title === null ? null : (seriesOf.get(title) ?? null)));
  // A row stands for the readings of its whole interval.
  const span = period === null ? stretch : { fromMs: period.firstMs, untilMs: period.lastMs + Math.max(1, stretch.everyMs) };
  return footprintOfSeries(stretch.source, series, span);
}

/** One file that was read in two ways counts as the same readings. A dataset whose file is unknown matches only its own parts. */
export function haveSameReadings(left: Footprint, right: Footprint): boolean {
  const overlap = overlapOf(left, right, () => []);
  return overlap === 'yes' || (overlap === 'unknown' && left.files.length > 0 && right.files.length > 0);
}

/** Returns the names of the outlets that have some of these readings. */
export function namesWithReadings(outlets: readonly Outlet[], footprints: readonly Footprint[]): string[] {
  const found = outlets.filter((outlet) => footprints.some((footprint) => haveSameReadings(outlet.footprint, footprint)));
  return [...new Set(found.map(({ name }) => name))];
}

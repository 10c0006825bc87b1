/**
 * Decides whether two sets of data have readings in common. It compares footprints, which describe data by its origin, its columns
 * and its time range.
 */
import { sha256 } from '@noble/hashes/sha2.js';
import { z } from 'zod';
import { toHex, utf8 } from '../../base/bytes.ts';
import { type Footprint, overlapOf } from './overlap.ts';

/** `untilMs` is not included. Null means no end. */
interface Span {
  readonly fromMs: number;
  readonly untilMs: number | null;
}

/** The value of the field `reading` in a footprint whose columns are the series (sensors) of a machine's source. */
export const SERIES_READING = 'series';

/**
 * Returns the footprint of some series of a source within a time span. All footprints of one source get the same root, and name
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

export const isFromSource = ({ reading }: Footprint): boolean => reading?.startsWith(STRETCH_MARK) === true;

export function comparableFootprint(footprint: Footprint): Footprint {
  const { reading, columns, period } = footprint;
  if (!reading?.startsWith(STRETCH_MARK)) return footprint;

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

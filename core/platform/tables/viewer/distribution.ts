/** Computes the deviation, percentiles and histogram of a series in one pass, and with bounded memory (docs/spec/datasets.md). */
import { firstWhere } from '../../../base/first-where.ts';
import { PERCENTILES, type ViewerDistribution } from '../../operations/viewer.ts';

/** The percentiles of more rows come from a sample of about this size. */
const SAMPLE_MAX = 2 ** 21;
/** Multiples of the golden ratio choose the sample. Taking every nth value would miss parts of a periodic signal. */
const GOLDEN_RATIO = (Math.sqrt(5) - 1) / 2;
const BARS_MAX = 50;

/** What the chart's summaries say about the values. `rows` is at least their number. */
interface Known {
  readonly least: number;
  readonly mean: number;
  readonly greatest: number;
  readonly rows: number;
}

/** Returns null if there are no values. */
export async function distributionOf(blocks: AsyncIterable<Float64Array>, known: Known): Promise<ViewerDistribution | null> {
  const edges = barEdges(known);
  const histogram = edges.slice(1).map((to, bar) => ({ from: edges[bar] as number, to, count: 0 }));
  const sample = new Float64Array(Math.min(known.rows, SAMPLE_MAX));
  const share = sample.length / known.rows;
  // Scaling keeps the squares from overflowing, and subtracting the mean keeps their digits.
  const scale = 2 ** Math.floor(Math.log2(Math.max(-known.least, known.greatest) || 1));
  let [count, sampled, sum, squares] = [0, 0, 0, 0];
  for await (const values of blocks)
    for (const value of values) {
      const distance = value / scale - known.mean / scale;
      sum += distance;
      squares += distance * distance;
      const bar = histogram[firstWhere(1, histogram.length, (index) => (edges[index] as number) > value) - 1];
      if (bar) bar.count++;
      if (sampled < sample.length && (count * GOLDEN_RATIO) % 1 < share) sample[sampled++] = value;
      count++;
    }
  if (sampled === 0) return null;

  const sorted = sample.subarray(0, sampled).sort();
  const deviation = scale * Math.sqrt(Math.max(0, squares / count - (sum / count) ** 2));
  return { deviation, percentiles: PERCENTILES.map((percent) => percentileOf(sorted, percent)), isSampled: share < 1, histogram };
}

/** Interpolates between the two nearest values, as spreadsheets and pandas do. */
function percentileOf(sorted: Float64Array, percent: number): number {
  const rank = (percent * (sorted.length - 1)) / 100;
  const [below = 0, above = below] = sorted.subarray(Math.floor(rank));
  return below === above ? below : below * (1 - (rank % 1)) + above * (rank % 1);
}

/** Returns round edges around the values. A bar is 1, 2 or 5 times a power of ten wide, so all bars hold equally many rounded values. */
function barEdges({ least, greatest }: Known): number[] {
  const magnitude = Math.max(-least, greatest, 1e-200);
  const narrowest =
    least === greatest ? Math.abs(least) / BARS_MAX || 1 : Math.max(greatest / BARS_MAX - least / BARS_MAX, magnitude * 1e-13);
  const exponent = Math.floor(Math.log10(narrowest));
  const digit = [1, 2, 5].find((each) => each * 10 ** exponent >= narrowest) ?? 10;
  // Parsing gives the same double as a cell with these digits has. A product such as 3 * 0.1 does not.
  const edge = (index: number) => Math.max(-Number.MAX_VALUE, Math.min(Number.MAX_VALUE, Number(`${index * digit}e${exponent}`)));
  const barOf = (value: number) => {
    const nearest = Math.round(value / edge(1));
    return edge(nearest) > value ? nearest - 1 : nearest;
  };
  return Array.from({ length: barOf(greatest) - barOf(least) + 2 }, (_, index) => edge(barOf(least) + index));
}

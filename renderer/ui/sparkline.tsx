/** A tiny chart for a table cell. It shows a band that runs from the minimum to the maximum of each bucket. A bucket is a group of rows. */
import { classNames } from './class-names.ts';
import styles from './sparkline.module.css';

const WIDTH = 64;
const HEIGHT = 20;

type Range = readonly [least: number, greatest: number] | null;

/**
 * `ranges` has one entry for each bucket. A null entry leaves a gap in the band. With `fills`, the chart takes its parent's size.
 * The chart is hidden from screen readers, because the table also shows the values as text.
 */
export function Sparkline({ ranges, fills = false }: { readonly ranges: readonly Range[]; readonly fills?: boolean }) {
  return (
    <svg
      aria-hidden="true"
      className={classNames(styles.sparkline, fills && styles.fills)}
      viewBox={`0 0 ${WIDTH} ${HEIGHT}`}
      preserveAspectRatio="none"
    >
      <path d={outlineOf(ranges)} />
    </svg>
  );
}

/**
 * Returns the SVG path of the band. Gaps split the band into separate shapes.
 * The outline of each shape runs to the right along the maximum values, and back along the minimum values.
 */
function outlineOf(ranges: readonly Range[]): string {
  const known = ranges.filter((range) => range !== null);
  const lowest = Math.min(...known.map(([least]) => least));
  const highest = Math.max(...known.map(([, greatest]) => greatest));
  const step = WIDTH / ranges.length;
  const height = (value: number) => (highest === lowest ? HEIGHT / 2 : HEIGHT * (1 - (value - lowest) / (highest - lowest))).toFixed(1);
  let outline = '';
  let upperEdge: string[] = [];
  let lowerEdge: string[] = [];
  for (const [part, range] of [...ranges, null].entries()) {
    if (range !== null) {
      // The band connects the centres of the buckets.
      // Next to a gap it extends to the bucket's edge, so an isolated bucket is still visible.
      const positions = [...(ranges[part - 1] ? [] : [part]), part + 0.5, ...(ranges[part + 1] ? [] : [part + 1])];
      const ends = positions.map((position) => (position * step).toFixed(2));
      upperEdge.push(...ends.map((end) => `${end} ${height(range[1])}`));
      lowerEdge.unshift(...ends.toReversed().map((end) => `${end} ${height(range[0])}`));
    } else if (upperEdge.length > 0) {
      outline += `M${[...upperEdge, ...lowerEdge].join('L')}Z`;
      upperEdge = [];
      lowerEdge = [];
    }
  }
  return outline;
}

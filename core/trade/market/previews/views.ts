/**
 * Prepares previews for display. A preview is the summary of a dataset that a buyer sees before paying.
 * It divides the rows into *runs*, each with its lowest, mean and highest value, and may include sample rows.
 * This file formats the stored values, and merges several previews to show what they reveal together.
 */
import { assert } from '../../../base/assert.ts';
import { cellText } from '../../../dataset/table/csv.ts';
import { decimalText } from '../../../dataset/table/facts.ts';
import { greater, lesser } from '../../../dataset/table/integers.ts';
import { GRID_STEPS, type Preview, readPreview } from '../../../dataset/table/preview-shape.ts';
import type { Column } from '../../../dataset/table/table.ts';
import type { PreviewView } from '../../operations/previews.ts';

/** Converts the stored integers of a preview to numbers and times. */
export function describePreview({ level, rows, width, time, columns, shown }: Preview): PreviewView {
  const textOf = (column: Pick<Column, 'kind' | 'decimals'>, cell: string | null = null) =>
    cell === null || column.kind === 'text' ? cell : cellText(column, BigInt(cell));
  const timeOf = (cell?: string | null) => time && textOf({ kind: 'time', decimals: time.decimals }, cell);
  return {
    level,
    rows,
    first: timeOf(time?.first),
    last: timeOf(time?.last),
    width,
    shown: shown.length,
    columns: columns.map((column, position) => {
      const { title, kind, unit, decimals } = column;
      const stored = kind === 'number' ? shown[position]?.runs : undefined;
      const grid = decimalText(gridOf(stored ?? []), decimals);
      const runs = stored?.map(([count, least, mean, greatest], run) => ({
        time: timeOf(time?.starts[run]),
        count,
        least: textOf(column, least),
        mean: textOf(column, mean),
        greatest: textOf(column, greatest),
        grid,
      }));
      return { title, kind, unit, step: kind === 'text' ? null : decimalText(1n, decimals), runs: runs ?? null };
    }),
    sample: (shown[0]?.sample ?? []).map((_, row) =>
      columns.slice(0, shown.length).map((column, position) => textOf(column, shown[position]?.sample[row])),
    ),
  };
}

/**
 * Returns the grid to which a column's runs were rounded, which a preview does not store (docs/spec/trade.md#previews).
 * The result is exact unless a run hides its values. It may then be coarser than the real grid, but never finer.
 */
function gridOf(runs: Preview['shown'][number]['runs']): bigint {
  const figures = runs.flatMap(([, ...rounded]) => rounded.flatMap((figure) => (figure === null ? [] : BigInt(figure))));
  if (figures.every((figure) => figure === 0n)) return 1n;
  const range = figures.reduce(greater) - figures.reduce(lesser);
  let grid = 1n;
  // Rounding outwards can widen the range by one step.
  while (grid * (GRID_STEPS + 1n) < range) grid *= 10n;
  // Hidden values count towards the range too. The only limit is then that the grid divides every figure.
  if (runs.some(([count, least]) => count > 0 && least === null))
    while (figures.every((figure) => figure % (grid * 10n) === 0n)) grid *= 10n;
  return grid;
}

/** Converts a preview that this program has made. */
export function ownPreviewView(text: string): PreviewView {
  const preview = readPreview(text);
  assert(preview !== null, 'a preview that this program made must be readable');
  return describePreview(preview);
}

/** A preview with the origin of each column, by which the columns of different previews are matched. */
export interface PreviewWithSources {
  readonly preview: PreviewView;
  /** The title that each column has in the imported file. Null for the time column. */
  readonly sources: readonly (string | null)[];
}

/** Adds to a preview the runs and sample rows that other previews show of its columns. */
export function joinPreviews({ preview, sources }: PreviewWithSources, others: readonly PreviewWithSources[]): PreviewView {
  const columns = preview.columns.map((column, position) => {
    // Without times, the runs of different previews cannot be placed on one axis.
    if (column.runs === null || preview.first === null) return column;
    const more = others.flatMap((other) => other.preview.columns[other.sources.indexOf(sources[position] ?? null)]?.runs ?? []);
    const timed = [...column.runs, ...more].filter(({ time }) => time !== null);
    return { ...column, runs: byTime(timed, ({ time }) => time) };
  });
  const rows = others.flatMap((other) =>
    other.preview.sample.map((cells) => sources.slice(0, preview.shown).map((source) => cells[other.sources.indexOf(source)] ?? null)),
  );
  return { ...preview, columns, sample: byTime([...preview.sample, ...rows], (cells) => cells[sources.indexOf(null)]) };
}

/** Sorts items by their times, and drops repeated ones. Items without a time keep their order at the end. */
function byTime<Item>(items: readonly Item[], timeOf: (item: Item) => string | null | undefined): Item[] {
  const msOf = (item: Item) => (timeOf(item) ? Date.parse(timeOf(item) as string) : Number.MAX_VALUE);
  return [...new Map(items.map((item) => [JSON.stringify(item), item])).values()].sort((left, right) => msOf(left) - msOf(right));
}

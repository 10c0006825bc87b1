/**
 * Builds what the app's import screen shows about a file before it is imported: the detected columns with their statistics, some preview
 * rows, and the questions that the user must answer.
 */

import { stat } from 'node:fs/promises';
import { basename } from 'node:path';
import { clipped } from '../../base/visible-text.ts';
import type { Decimal } from '../../dataset/decimal.ts';
import { type NumberSummary, plainDecimal } from '../../dataset/import/columns/numbers.ts';
import { roundedIn } from '../../dataset/import/columns/precision.ts';
import type { Sketch } from '../../dataset/import/columns/sketch.ts';
import { fileUnitOf } from '../../dataset/import/columns/units.ts';
import { nameOf } from '../../dataset/import/decisions.ts';
import { type PreviewRow, previewOf } from '../../dataset/import/preview.ts';
import type { ColumnReading, ColumnRecipe, Reading } from '../../dataset/import/recipe.ts';
import { countTableRows } from '../../dataset/import/rows/filled-table.ts';
import { COLUMNS_MAX } from '../../dataset/table/constants.ts';
import { describeDoubts } from '../../platform/operations/import-doubts.ts';
import { withScratchFile } from '../../platform/tables/import/scratch-file.ts';
import { titleLengthMax, unitLengthMax } from '../operations/datasets.ts';
import type { ContentView } from '../operations/inspection.ts';

/** The number of significant digits that are shown for a mean. More digits would suggest a precision that the mean does not have. */
const MEAN_DIGITS = 6;
const FIGURE_LENGTH_MAX = 100;
const OPTION_LENGTH_MAX = 1000;

/** The main process adds the file's token, the id by which a window refers to the file. */
type Inspection = ContentView & { readonly file: { name: string; path: string; bytes: number } };

export async function inspectionOf(path: string, reading: Reading, signal?: AbortSignal): Promise<Inspection> {
  return { file: { name: basename(path), path, bytes: (await stat(path)).size }, ...(await contentView(reading, signal)) };
}

/**
 * Converts `reading`, the result of `inspectTable`, for the import screen. In it, `recipe` says how the file will be parsed, and `losses`
 * are warnings about rounding. `series` lists the sensors if the file has one row for each sensor and time. If a faulty row lies far from
 * the start of the file, this function reads the file again to show that row in the preview.
 */
export async function contentView(reading: Reading, signal?: AbortSignal): Promise<ContentView> {
  const { header, columns, series, time, decisions, recipe } = reading;
  const { columns: previewed, hidden, first, troubles } = await previewOf(reading);
  const recipes = series.length > 0 ? [...recipe.series.values()] : recipe.columns;
  const found = series.length > 0 ? series : columns;
  return {
    header: header.map((name) => clipped(name, titleLengthMax)),
    rows: await countTableRows(reading, (work) => withScratchFile(work, signal)),
    badValues: recipe.badValues,
    layout: layoutView(recipe),
    columns: found.map(({ name, unit, kind, missing }, index) => {
      const column = recipes[index] as ColumnRecipe;
      const { numbers, sketch, position } = column;
      const isTime = time !== null && kind === 'time' && time.columns.includes(name);
      return {
        name: clipped(name, titleLengthMax),
        title: column.title === undefined ? null : clipped(column.title, titleLengthMax),
        number: series.length > 0 ? null : position + 1,
        unit: clipped(unit ?? '', unitLengthMax),
        fileUnit: clipped(fileUnitOf(column), OPTION_LENGTH_MAX),
        type: typeOf(kind),
        id: column.id.length <= titleLengthMax || series.length > 0 ? clipped(column.id, titleLengthMax) : `(column ${position + 1})`,
        missing,
        least: clipFigure(isTime ? time.first : storedFigure(column, numbers.least)),
        greatest: clipFigure(isTime ? time.last : storedFigure(column, numbers.greatest)),
        mean: kind === 'number' ? meanOf(numbers) : null,
        // A dataset has at most COLUMNS_MAX columns, so further columns get no chart.
        sketch: kind === 'number' && index < COLUMNS_MAX ? rangesOf(sketch) : [],
      };
    }),
    time: time === null ? null : { first: clipFigure(time.first), last: clipFigure(time.last) },
    preview: {
      columns: previewed.map(({ name, kind, position }) => ({
        name: clipped(name, titleLengthMax),
        number: position + 1,
        type: typeOf(kind),
      })),
      hidden,
      first: first.map(rowView),
      troubles: troubles.map(rowView),
    },
    decisions: [...decisions],
    ...describeDoubts(reading),
  };
}

function layoutView({ source, plan: { layout, time, series, zone, qualities } }: Reading['recipe']): ContentView['layout'] {
  const keys = series?.keys.filter((column) => !source.keys?.includes(column)) ?? [];
  return {
    sheets: (source.sheets ?? []).map((name) => clipped(name, titleLengthMax)),
    tables: [...(source.tables ?? [])],
    // JSON and Parquet files have no lines, and their `header` has no `titles` (lines above the data). If several files are imported
    // as one table, `header` does have `titles`: the title lines of the first file apply to all files.
    hasLines: source.header === undefined || source.header.titles !== undefined,
    lines: { headerLine: layout.headerLine, unitsLine: layout.unitsLine, dataLine: layout.dataLine },
    zone: zone?.name ?? null,
    names: layout.names
      .slice(0, Math.min(COLUMNS_MAX, ...(source.keys ?? [])))
      .map((_, column) => clipped(nameOf(layout, column), titleLengthMax)),
    time: time?.parts.map(({ column }) => column) ?? [],
    sensor: series?.values === undefined ? keys : [],
    split: series?.values === undefined ? [] : keys,
    quality: qualities.filter(({ scheme }) => scheme !== 'data').map(({ column }) => column),
  };
}

/** Returns a value of a number column as the table will hold it. */
function storedFigure(column: ColumnRecipe, value: Decimal | null): string | null {
  return column.kind !== 'number' || value === null ? null : plainDecimal(roundedIn(column, value) ?? value);
}

function clipFigure(text: string | null): string | null {
  return text === null ? null : clipped(text, FIGURE_LENGTH_MAX);
}

function typeOf(kind: ColumnReading['kind']) {
  return kind === 'category' ? 'text' : kind;
}

function meanOf({ count, sum }: NumberSummary): string | null {
  const mean = Number(plainDecimal(sum)) / count;
  return Number.isFinite(mean)
    ? String(Math.abs(mean) >= 10 ** MEAN_DIGITS ? Math.round(mean) : Number(mean.toPrecision(MEAN_DIGITS)))
    : null;
}

/** Replaces each range that has an infinite bound with null, because a chart cannot show such a range. */
function rangesOf({ ranges }: Sketch): ContentView['columns'][number]['sketch'] {
  return ranges.map((range) => (range?.every(Number.isFinite) ? [...range] : null));
}

function rowView({ line, cells }: PreviewRow) {
  return { line, cells: cells.map(({ text, kind }) => ({ text: clipped(text), kind })) };
}

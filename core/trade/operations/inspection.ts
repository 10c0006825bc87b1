/**
 * Before a file is imported, the program inspects it, and shows the user its columns, its first rows and any ambiguities. This file has the
 * schema of that result. core/trade/datasets/inspection.ts does the inspection.
 */

import { z } from 'zod';
import { doubtsView } from '../../platform/operations/import-doubts.ts';
import { line, localizedText } from '../../platform/operations/shapes.ts';
import { columnView, titleLengthMax, unitLengthMax } from './datasets.ts';

const figure = line(100).nullable();
/** A row of the import preview. A cell is `odd` if it holds text in a column of numbers, or if it holds an invalid time. */
const previewRow = z.strictObject({
  line: z.int(),
  cells: z.array(z.strictObject({ text: line(200), kind: z.enum(['time', 'number', 'text', 'missing', 'odd']) })),
});
/**
 * Describes a file before it is imported.
 * `decisions` says how the program has read the file, and `questions` lists what is ambiguous (docs/spec/proofs.md).
 */
export const contentView = z.strictObject({
  /** The names of all columns. The app uses these names to find matching saved import settings (a preset). */
  header: z.array(line(titleLengthMax)),
  /** The rows that the dataset will have. The file has more if it has one row for each sensor and time. */
  rows: z.int(),
  /** The number of values that count as missing because of their quality. */
  badValues: z.int(),
  /** The sheets, tables and columns that the user can choose from. The last four fields hold column indices. */
  layout: z.strictObject({
    sheets: z.array(line(titleLengthMax)),
    tables: z.array(z.strictObject({ top: z.int(), bottom: z.int(), rows: z.int() })),
    /** Whether the user can select a range of lines. False for JSON and Parquet. */
    hasLines: z.boolean(),
    /** The lines that are read as the header, the units and the first row. */
    lines: z.record(z.enum(['headerLine', 'unitsLine', 'dataLine']), z.int().nullable()),
    /** The time zone. It comes from a line above the file's table, or the user has entered it. */
    zone: line(100).nullable(),
    names: z.array(line(titleLengthMax)),
    time: z.array(z.int()),
    sensor: z.array(z.int()),
    split: z.array(z.int()),
    quality: z.array(z.int()),
  }),
  /** The columns of the file. If the file has one row for each combination of sensor and time, this field lists the sensors instead. */
  columns: z.array(
    z.strictObject({
      name: line(titleLengthMax),
      /** The new name that an option or a preset gives the column. */
      title: line(titleLengthMax).nullable(),
      /** The position of the column in the file, counted from 1. Null for a sensor. */
      number: z.int().nullable(),
      unit: line(unitLengthMax),
      /** What the file says about the unit. It differs from `unit` if an option or a preset has replaced it. */
      fileUnit: z.string().max(1000),
      type: columnView.shape.type,
      /** Identifies the column in `importOptionsSchema`. The user never sees this id. */
      id: z.string().max(titleLengthMax),
      missing: z.int(),
      least: figure,
      greatest: figure,
      mean: figure,
      /** The data for a small chart: the minimum and maximum of each run of consecutive rows. Null for a run that has no numbers. */
      sketch: z.array(z.tuple([z.number(), z.number()]).nullable()).max(64),
    }),
  ),
  /** The file's first rows, and the rows that have problems. All cells are shown as raw text. */
  preview: z.strictObject({
    columns: z.array(z.strictObject({ name: line(titleLengthMax), number: z.int(), type: columnView.shape.type })),
    /** The number of columns that the preview omits. */
    hidden: z.int(),
    first: z.array(previewRow),
    troubles: z.array(previewRow),
  }),
  /** The first and last time, in ISO 8601. They include a time zone only if the file has one. Null for a table without times. */
  time: z.strictObject({ first: figure, last: figure }).nullable(),
  decisions: z.array(localizedText),
  ...doubtsView.shape,
});
export type ContentView = z.infer<typeof contentView>;

/** A member's operations on datasets, import presets and the watched folder. */

import { z } from 'zod';
import { readingAnswers } from '../dataset/import/answers.ts';
import { COLUMNS_MAX } from '../dataset/table/constants.ts';
import { action, query, task } from './operation.ts';
import { address, datasetRef, done, errorView, id32, line, morePaths, nothing, path, said } from './shapes.ts';

/** The most decimal places that a column is shown with. */
export const scaleMax = 18;
/** The maximum lengths of a column's title and unit. */
export const titleLengthMax = 300;
export const unitLengthMax = 100;
/** A column of a table. `source` is the column's index in the table. */
export const columnView = z.strictObject({
  source: z.int(),
  name: line(titleLengthMax),
  unit: line(unitLengthMax),
  type: z.enum(['number', 'time', 'text']),
  /** The number of decimal places that are shown. */
  scale: z.int().min(0).max(scaleMax),
});
export type ColumnView = z.infer<typeof columnView>;
/** Saved import settings. They apply to files whose column names match `header` (core/dataset/import/preset.ts). */
export const presetView = z.strictObject({
  name: line(200).trim().min(1),
  header: z.array(line(titleLengthMax)).readonly(),
  answers: readingAnswers,
  units: z.record(z.string(), line(unitLengthMax)).readonly(),
  columns: z.array(line(titleLengthMax)).readonly().nullable(),
  accepted: z.array(z.string()).readonly().exactOptional(),
});
/** The watched folder, whose new files are imported automatically as datasets (core/services/member/datasets/watched-folder.ts). */
export const watchedFolderView = z.strictObject({
  /** A file is imported once it has not changed for `quietSeconds`. */
  folder: z.strictObject({ path: line(4096), quietSeconds: z.int(), error: errorView.nullable() }).nullable(),
  files: z.array(
    z.strictObject({
      name: line(255),
      state: z.enum(['changing', 'waiting', 'importing', 'imported', 'failed']),
      /** Whether the file arrived while the app was locked or closed. */
      cameUnwatched: z.boolean(),
      datasetId: id32.nullable(),
      /** The name of an earlier dataset that has some of the same rows. */
      repeats: z.string().nullable(),
      error: errorView.nullable(),
    }),
  ),
});
export type WatchedFolderView = z.infer<typeof watchedFolderView>;

export const datasetStateName = z.enum(['imported', 'committed', 'encrypted', 'uploaded', 'recorded', 'ready']);
export const datasetView = z.strictObject({
  datasetId: id32,
  name: line(200),
  fileName: line(255),
  fileBytes: z.int(),
  fileSha256: id32,
  rows: z.int(),
  columns: z.array(columnView),
  /** One sentence for each column whose recorded unit disagrees with the imported file. */
  misreadUnits: z.array(said),
  state: datasetStateName,
  /** Whether the user has started publishing the dataset. The remaining steps then run automatically. */
  publishing: z.boolean(),
  /** The error that blocks the next step, if any. */
  obstacle: errorView.nullable(),
  /** Whether the dataset can be deleted. A dataset can be deleted only before it is published. */
  removable: z.boolean(),
  owner: address,
  createdAtMs: z.int(),
  datasetRoot: line(80).nullable(),
  headerHash: id32.nullable(),
  ciphertextHash: id32.nullable(),
  recordedInBlock: z.int().nullable(),
  offers: z.int(),
});
export type DatasetView = z.infer<typeof datasetView>;

export const datasetOperations = {
  'dataset.list': query(nothing, z.array(datasetView)),
  'dataset.get': query(datasetRef, datasetView),
  'dataset.import': task(
    z.strictObject({
      path,
      morePaths,
      name: line(200).trim().min(1),
      /** The columns to import, or null for all. Each number is an index into the columns that `file.inspect` returned. */
      columns: z.array(z.int().min(0)).min(1).max(COLUMNS_MAX).nullable(),
      answers: readingAnswers.exactOptional(),
      /** The import settings to save for later files, if this import succeeds. */
      preset: presetView.exactOptional(),
      pseudonymIndex: z.int().min(0),
    }),
    datasetView,
  ),
  /** Makes a copy of the dataset. In the copy, a column that had no unit gets the unit that the request asks for. */
  'dataset.copyWithUnits': task(datasetRef.extend({ requestId: id32 }), datasetView, false),
  'preset.list': query(nothing, z.array(presetView)),
  'preset.remove': action(z.strictObject({ name: line(200) }), done),
  'watch.get': query(nothing, watchedFolderView),
  'watch.begin': action(z.strictObject({ path }), watchedFolderView),
  'watch.change': action(z.strictObject({ quietSeconds: z.int().min(1).max(604_800) }), watchedFolderView),
  'watch.end': action(nothing, watchedFolderView),
  /** Encrypts, uploads and records the dataset, then fetches its key. While the app is offline, the remaining steps wait in the outbox. */
  'dataset.publish': task(datasetRef, datasetView),
  'dataset.pause': action(datasetRef, datasetView),
  /** Says that the recorded units are right, although the imported file disagrees. */
  'dataset.confirm-units': action(datasetRef, done),
  'dataset.remove': action(datasetRef, done),
} as const;

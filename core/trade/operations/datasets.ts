/**
 * Declares the calls with which the app and the command line import, list and publish an owner's datasets. Further calls manage saved
 * import settings (presets), and the folder that is watched for new files. A "part" is a dataset that holds chosen columns and a time range
 * of another one, its source. The fields named `answers` hold import options.
 * Each call has a request schema and a response schema. The app runs `vault` calls in the process that holds the member's keys.
 * Its windows cannot make `noWindow` calls. See operation.ts for the details.
 */

import { z } from 'zod';
import { AppError } from '../../base/app-error.ts';
import { say } from '../../base/sentence.ts';
import { clipped, visibleText } from '../../base/visible-text.ts';
import { importOptionsSchema } from '../../dataset/import/options.ts';
import type { Preset } from '../../dataset/import/preset.ts';
import { changesShape } from '../../dataset/table/changes.ts';
import type { Column as TableColumn } from '../../dataset/table/table.ts';
import { doubtsView } from '../../platform/operations/import-doubts.ts';
import { noWindow, standalone, vault } from '../../platform/operations/operation.ts';
import { pageView, searchRequest } from '../../platform/operations/page.ts';
import {
  address,
  datasetRef,
  done,
  errorView,
  fileToken,
  id32,
  line,
  localizedText,
  moreFiles,
  morePaths,
  nothing,
  offerIdText,
  path,
  proofEngine,
} from '../../platform/operations/shapes.ts';
import { TAG_LENGTH_MAX } from '../../platform/operations/tags.ts';
import { transientErrors } from '../../platform/rules/messages/service-ports.ts';
import type { DatasetWork } from '../rules/datasets/dataset-record.ts';
import { updateMode } from '../rules/datasets/versions.ts';
import { footprintShape } from '../rules/overlap.ts';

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
/**
 * A schema that accepts a text of any length, and shortens it.
 * The app compares such a text with a file's column titles, so both must be shortened in the same way.
 */
const shortened = (lengthMax: number) =>
  z.string().overwrite((text) => visibleText(text.length <= lengthMax ? text : `${text.slice(0, lengthMax - 1)}…`));
export const presetName = z.string().min(1).max(200);

/** @throws AppError `PRESET_UNKNOWN` */
export function requirePreset(presets: readonly Preset[], name: string): Preset {
  const found = presets.find((preset) => preset.name === name);
  if (found !== undefined) return found;
  const what = say`There is no preset "${name}" in this home.`;
  const remedy = 'Look at the list of presets, and check the name.';
  throw new AppError('PRESET_UNKNOWN', { what, consequence: 'Nothing was done.', remedy }, { data: { name } });
}

/** Saved import settings. They apply to files whose column names match `header` (core/dataset/import/preset.ts). */
export const presetView = z.strictObject({
  name: line(200),
  header: z.array(shortened(titleLengthMax)).readonly(),
  answers: importOptionsSchema,
  units: z.record(z.string(), shortened(unitLengthMax)).readonly(),
  columns: z.array(shortened(titleLengthMax)).readonly().nullable(),
  accepted: z.array(z.string()).readonly().exactOptional(),
});
export const quietSecondsMax = 604_800;
/** The watched folder, whose new files are imported automatically as datasets (core/trade/datasets/watched-folder/watched-folder.ts). */
export const watchedFolderView = z.strictObject({
  /**
   * A file is imported once it has not changed for `quietSeconds`. `uploads` says whether its table is then published too.
   * It is null if an earlier release uploaded from this folder, and the owner has not decided yet. Nothing is uploaded until then.
   */
  folder: z
    .strictObject({ path: line(4096), quietSeconds: z.int(), uploads: z.boolean().nullable(), error: errorView.nullable() })
    .nullable(),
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
type DatasetState = z.infer<typeof datasetStateName>;

/** Returns the state that is closest to `ready`. */
export function furthestState(states: readonly DatasetState[]): DatasetState {
  return datasetStateName.options.findLast((state) => states.includes(state)) ?? 'imported';
}

/** One version of a dataset. `mode` says how it was made, and is null for the first. The numbers of deleted versions are missing. */
const versionView = z.strictObject({
  datasetId: id32,
  number: z.int(),
  createdAtMs: z.int(),
  rows: z.int(),
  mode: updateMode.nullable(),
});

export const namedParts = z.array(datasetRef.extend({ name: line(200) }));

/** The other versions of a dataset that has been deleted. Absent if there are none. */
export const keptVersions = z.array(versionView.pick({ datasetId: true, number: true })).exactOptional();
/** What stays after a deletion. `keptParts` is absent if it would be empty. */
export const keptView = z.strictObject({ keptVersions, keptParts: namedParts.exactOptional() });
export type KeptView = z.infer<typeof keptView>;

export const datasetView = z.strictObject({
  datasetId: id32,
  name: line(200),
  fileName: line(255),
  fileBytes: z.int(),
  fileSha256: id32,
  /** Whether the home has the imported file. */
  hasOriginal: z.boolean(),
  /** Set if the dataset was uploaded with its original file, as 0.7.0 and earlier did. Lists what that file holds beyond the table. */
  uploadedBeyond: z.array(localizedText).exactOptional(),
  /** Set if the dataset has the old data format. New trades and parts then use a second import of its file, whose columns may differ. */
  isOfVersion1: z.boolean().exactOptional(),
  /** The zone of the times. Null for UTC, and if the zone is unknown. */
  zone: line(100).nullable(),
  /** Set while the times are stored as written. The dataset cannot leave the home until `dataset.setZone` gives it a zone. */
  isZoneUnknown: z.literal(true).exactOptional(),
  /** Null unless the dataset is a part. `depth` counts the sources above it. It is 0, and the name is null, if the source was deleted. */
  part: z.strictObject({ sourceId: id32, sourceName: line(200).nullable(), depth: z.int(), forOffer: z.boolean() }).nullable(),
  /** The existing versions of the dataset, including this one, oldest first. */
  versions: z.array(versionView),
  /** Whether the dataset was made for one free share. Such a dataset cannot be offered, priced or proved. */
  sealed: z.boolean(),
  /** Set if a release up to 0.7.0 has uploaded some or all of the dataset's readings without a seal. */
  readableByOperator: z.literal(true).exactOptional(),
  /** Set if the readings come from a source, whose feeds may send them too. */
  isFromSource: z.literal(true).exactOptional(),
  /** The owner's own labels, which all versions have in common. */
  tags: z.array(line(TAG_LENGTH_MAX)),
  rows: z.int(),
  /** The times of the first and the last reading. Null if the dataset has no times. */
  period: footprintShape.shape.period,
  columns: z.array(columnView),
  /** Set if an old version may have misread a unit or removed readings. */
  isOldImport: z.literal(true).exactOptional(),
  state: datasetStateName,
  /** The furthest state of the dataset and its `offerParts`. */
  overallState: datasetStateName,
  /** The parts that the program has cut from the dataset for offers, listings and shares. */
  offerParts: z.array(id32),
  /** Whether the user has started publishing the dataset. The remaining steps then run automatically. */
  publishing: z.boolean(),
  /** The error that blocks the next step, if any. */
  obstacle: errorView.nullable(),
  /** Set while the upload waits for the network. It continues automatically. */
  isQueued: z.literal(true).exactOptional(),
  /** Whether `dataset.remove` can delete the dataset. That is possible only before it is published. */
  removable: z.boolean(),
  archived: z.boolean(),
  owner: address,
  createdAtMs: z.int(),
  datasetRoot: line(80).nullable(),
  headerHash: id32.nullable(),
  ciphertextHash: id32.nullable(),
  recordedInBlock: z.int().nullable(),
  offers: z.int(),
  /** The number of offers of the dataset and of the parts that the program has cut from it. */
  overallOffers: z.int(),
});
export type DatasetView = z.infer<typeof datasetView>;

/** `period` sorts by the first reading, and `reach` by where the data has gone. */
const datasetSortKey = z.enum(['name', 'period', 'rows', 'imported', 'reach']);
export type DatasetSortKey = z.infer<typeof datasetSortKey>;
/** The answers to "Who has this data?" by which the list can be filtered. A dataset can have several. */
export const readerGroups = ['recipients', 'on-offer', 'unsold', 'members', 'operator', 'nobody'] as const;
export type ReaderGroup = (typeof readerGroups)[number];
/** How many members have a dataset's readings, and which groups can read them. */
export type Reach = { readonly members: number; readonly groups: Record<ReaderGroup, boolean> };

/**
 * Returns whether the program continues to record the dataset without any action by the user.
 * The result is also true while the program waits to retry after a temporary error, such as a network outage.
 */
export function resumesAutomatically({ publishing, obstacle }: Pick<DatasetView, 'publishing' | 'obstacle'>): boolean {
  return publishing && (obstacle === null || transientErrors.includes(obstacle.code));
}

/** A dataset as it is stored on this computer. */
const storedDataset = datasetView.pick({ datasetId: true, state: true, name: true, readableByOperator: true, isZoneUnknown: true }).extend({
  archived: z.literal(true).exactOptional(),
  sealed: z.literal(true).exactOptional(),
  isOldImport: datasetView.shape.isOldImport,
  /** Set if the dataset has, or has had, several versions. */
  version: z.strictObject({ number: z.int(), firstId: id32 }).exactOptional(),
  /** Set for a part. */
  part: z.strictObject({ sourceId: id32, depth: z.int(), forOffer: z.boolean() }).exactOptional(),
});
const listedDataset = storedDataset.extend({ overallState: datasetStateName, tags: datasetView.shape.tags });
export type StoredDataset = z.infer<typeof listedDataset>;

/** The path of a file, or a temporary copy of piped data with the key that decrypts it. */
const input = z.union([path, z.strictObject({ path, key: z.templateLiteral(['0x', z.string()]).nullable(), name: z.string() })]);
const savePreset = z.strictObject({ name: presetName });
const typedName = line(200).trim().min(1);
/**
 * Makes the import a new version of a dataset. `datasetId` can name any version, and the new one always follows the newest.
 * Adding and correcting are refused if they need the owner's consent (`needsConsent`), unless `acceptsChanges` is set.
 */
const update = datasetRef.extend({ mode: updateMode, acceptsChanges: z.boolean().optional() });
const importRequest = z.strictObject({
  path: input,
  /** Further files, which are joined with the first file into one table. */
  morePaths: z.array(input).exactOptional(),
  /** The default is the name of the first file. */
  name: z.string().min(1).optional(),
  /** The columns to import, by their indexes in the result of inspecting the file, or by their names. Null means all. */
  columns: z.union([z.array(z.int().min(0)).min(1), z.array(z.string()).readonly()]).nullable(),
  answers: importOptionsSchema.exactOptional(),
  /** These three say which doubts about the files do not stop the import (`Consent` in doubts.ts). */
  accepted: z.array(z.string()).readonly().optional(),
  acceptsAssumed: z.boolean().optional(),
  needsZone: z.boolean().optional(),
  /** Units by column name. They apply where neither the file nor `answers` gives a unit. */
  units: z.record(z.string(), z.string()).optional(),
  /** A buyer's request whose units serve as defaults, like `units`. */
  requestId: id32.optional(),
  /** Saves the settings and the import's decisions for later files. */
  savePreset: savePreset.optional(),
  /** Whether the home keeps the file. The default is true, or as in the version before. */
  original: z.boolean().optional(),
  pseudonymIndex: z.int().min(0),
  /** A new version takes its name and its pseudonym from the version before. */
  update: update.optional(),
});
export type ImportRequest = z.infer<typeof importRequest>;
const updateFiles = importRequest.pick({ path: true, morePaths: true, columns: true, answers: true, units: true, original: true });
/** Set if a step would extend an exclusive sale to the whole dataset. It is `unknown` while the chain is unreachable. */
export const exclusiveSale = z.enum(['running', 'unknown']).optional();
export type ExclusiveSale = z.infer<typeof exclusiveSale>;
/** A dataset that has the same file as a chosen file, or only the same name or the same columns. */
export const similarDataset = datasetView.pick({ datasetId: true, name: true }).extend({ reason: z.enum(['file', 'name', 'columns']) });
export type SimilarDataset = z.infer<typeof similarDataset>;
/** How the files were read, and which columns they gave. */
export const importReport = z.strictObject({
  decisions: z.array(localizedText).readonly(),
  questions: z
    .array(
      z.strictObject({
        about: localizedText,
        needsAnswer: z.boolean(),
        choices: z.array(localizedText).readonly(),
        suggested: localizedText,
        answers: z.array(importOptionsSchema).readonly(),
      }),
    )
    .readonly(),
  losses: z.array(localizedText).readonly(),
  columns: z.array(
    z.strictObject({ title: z.string(), kind: columnView.shape.type, unit: z.string(), decimals: z.int(), rounded: z.boolean() }),
  ),
});

/** The open offers of the readings that a new version corrects. An offer with an `obstacle` is taken back once that is possible. */
const withdrawnOffers = z.array(z.strictObject({ offerId: offerIdText, obstacle: errorView.nullable() })).exactOptional();

/** `changes` and `withdrawnOffers` are set for a new version, and `similar` for a new dataset. */
const importedView = datasetView.extend({
  report: importReport,
  changes: changesShape.exactOptional(),
  withdrawnOffers,
  similar: z.array(similarDataset).exactOptional(),
});

export const datasetOperations = {
  /**
   * The newest version of each dataset, by default the last imported first. In every order, each part follows its source.
   * The search covers a dataset's name, its tags, the name of its file and the titles of its columns.
   */
  'dataset.list': standalone.query(
    searchRequest.extend({
      sort: z.strictObject({ by: datasetSortKey, descending: z.boolean() }).optional(),
      partsOf: id32.optional(),
      readers: z.enum(readerGroups).optional(),
      archived: z.boolean().exactOptional(),
      /** Leaves out the parts that the program made for an offer, a listing or a share. */
      withoutOfferParts: z.boolean().optional(),
    }),
    pageView(datasetView),
    ['datasets', 'listings', 'catalogue'],
  ),
  /**
   * All datasets, in the order of their ids, with each part after its source. This query needs neither the network nor the background jobs.
   */
  'dataset.stored': noWindow.query(nothing, z.array(listedDataset), [], { worksStandalone: true }),
  /** `stopped` lists the datasets that cannot be recorded until the user acts. */
  'dataset.summary': standalone.query(
    nothing,
    z.strictObject({
      total: z.int(),
      /** The last three different names of imported files, which is one more than the sample brings. */
      lastFiles: z.array(z.string()),
      stopped: z.array(datasetView.pick({ datasetId: true, name: true })),
    }),
    ['datasets'],
  ),
  'dataset.get': standalone.query(datasetRef, datasetView, ['datasets']),
  /** All tags that are in use, in alphabetical order. */
  'dataset.tags': standalone.query(nothing, datasetView.shape.tags, ['datasets']),
  'dataset.tag': standalone.action(
    z.strictObject({ datasetIds: z.array(id32), add: z.array(z.string()).optional(), remove: z.array(z.string()).optional() }),
    done,
  ),
  /**
   * Returns the dataset to use in new trades. That is the given dataset, unless it is offered as a copy.
   * In that case its file is first imported again, as a dataset with a new id.
   */
  'dataset.current': noWindow.action(datasetRef, storedDataset, { worksStandalone: true }),
  'dataset.import': standalone.task(importRequest, importedView, {
    windowRequest: (request) =>
      request
        .pick({ columns: true, answers: true, accepted: true, original: true, pseudonymIndex: true, update: true })
        .extend({ file: fileToken, more: moreFiles, name: typedName, savePreset: savePreset.extend({ name: typedName }).optional() }),
    // The app has already shown how the files are read, so its response omits the report.
    windowResponse: () => z.object({ ...datasetView.shape, withdrawnOffers }),
  }),
  /** Says what `dataset.import` would add and change with this `update`. Stores nothing. */
  'dataset.previewUpdate': standalone.task(
    updateFiles.extend({ update }),
    z.strictObject({ changes: changesShape, report: importReport, doubts: doubtsView, exclusiveSale }),
    { windowRequest: (request) => request.omit({ path: true, morePaths: true }).extend({ file: fileToken, more: moreFiles }) },
  ),
  /** Proposes how the files should update a dataset. `common` counts the readings that both have. Stores nothing. */
  'dataset.proposeUpdate': standalone.task(
    updateFiles.extend(datasetRef.shape),
    z.strictObject({ mode: updateMode, common: z.strictObject({ equal: z.int(), different: z.int() }) }),
    { windowRequest: (request) => request.omit({ path: true, morePaths: true }).extend({ file: fileToken, more: moreFiles }) },
  ),
  /** Compares a version with the existing one before it, whose number is `since`. Null if there is none. */
  'dataset.changes': standalone.query(datasetRef, z.strictObject({ since: z.int(), changes: changesShape }).nullable(), ['datasets']),
  /**
   * Returns the newest version's id and import settings, which are null for a dataset of an earlier release.
   * `refusals` says why it cannot get a new version.
   */
  'dataset.importSettings': standalone.query(
    datasetRef,
    datasetRef.extend({ settings: presetView.nullable(), refusals: z.record(updateMode, errorView.nullable()) }),
    ['datasets'],
  ),
  /** Lists the similar datasets for each file, the best match first. */
  'dataset.similar': standalone.query(z.strictObject({ path, morePaths }), z.array(z.array(similarDataset)), ['datasets'], {
    windowRequest: () => z.strictObject({ file: fileToken, more: moreFiles }),
  }),
  /**
   * Makes a copy of the dataset. In the copy, a column that had no unit gets the unit that the request asks for.
   * `columns` has the owner's column for each requested one. Without it, the columns are matched by their titles.
   */
  'dataset.copyWithUnits': vault.task(datasetRef.extend({ requestId: id32, columns: z.array(z.int().min(0)).optional() }), datasetView, {
    cancellable: false,
  }),
  'preset.list': standalone.query(nothing, z.array(presetView), ['datasets']),
  'preset.remove': standalone.action(z.strictObject({ name: z.string() }), done),
  'preset.save': standalone.action(
    z.strictObject({ name: z.string(), path, keepsExisting: z.boolean().optional() }),
    z.strictObject({ path: path.nullable() }),
    { saveAs: 'preset.json', windowRequest: (request) => request.pick({ name: true }) },
  ),
  'preset.load': standalone.action(z.strictObject({ path }), presetView.pick({ name: true }), {
    windowRequest: () => z.strictObject({ file: fileToken }),
  }),
  /**
   * Encrypts the dataset's table, uploads it, records it on the chain, and fetches its key. While the app is offline, the remaining steps wait.
   * With `prove`, it also proves the readings of all columns, and `engine` names the prover that was used.
   * Otherwise each later offer proves the columns that it needs.
   */
  'dataset.publish': vault.task(
    datasetRef.extend({ prove: z.boolean().exactOptional() }),
    datasetView.extend({ engine: proofEngine.exactOptional() }),
  ),
  /**
   * Gives the zone to a dataset whose zone is unknown, and to its versions and parts. Their ids stay. A dataset that has a zone keeps it.
   * `repeatedHour` answers the error `DATASET_HOUR_UNCLEAR`. `notes` says what the owner should know about the result.
   */
  'dataset.setZone': standalone.task(
    datasetRef.extend({ zone: z.string().max(100), repeatedHour: z.enum(['summer', 'standard']).optional() }),
    datasetView.extend({ notes: z.array(localizedText) }),
  ),
  'dataset.pause': vault.action(datasetRef, datasetView),
  /** Records the user's confirmation that an old version has imported the dataset rightly. */
  'dataset.confirm-import': standalone.action(datasetRef, done),
  /** Copies the imported file. `keepsExisting` refuses to replace a file. In the app, `path` is null if the user cancels the dialog. */
  'dataset.save': standalone.task(
    datasetRef.extend({ path, keepsExisting: z.boolean().exactOptional() }),
    z.strictObject({
      path: path.nullable(),
      name: z.string().exactOptional(),
      bytes: z.int().exactOptional(),
      sha256: id32.exactOptional(),
    }),
    { saveAs: 'original.csv', windowRequest: (request) => request.omit({ path: true }) },
  ),
  'dataset.remove': noWindow.action(datasetRef, keptView, { worksStandalone: true }),
} as const;

export function encryptionView({ sealed }: DatasetWork): Pick<DatasetView, 'sealed'> {
  return { sealed: sealed !== undefined };
}

/** For a home that is still fetching its older datasets after a restore. */
export const backlogWarning =
  'The restore has not finished, so lists and backups lack older datasets. To fetch them, use `vouchsafe run` or `vouchsafe identity restore`.';

export const watchOperations = {
  'watch.get': standalone.query(nothing, watchedFolderView, ['datasets']),
  'watch.begin': standalone.action(z.strictObject({ path }), watchedFolderView, { windowRequest: () => nothing }),
  'watch.change': standalone.action(
    z.strictObject({ quietSeconds: z.int().min(1).max(quietSecondsMax).optional(), uploads: z.boolean().optional() }),
    watchedFolderView,
  ),
  'watch.end': standalone.action(nothing, watchedFolderView),
} as const;

export function tableColumnView({ kind, title, unit, decimals }: TableColumn, source: number): ColumnView {
  const scale = kind === 'text' ? 0 : Math.min(Math.max(0, decimals), scaleMax);
  return { source, name: clipped(title, titleLengthMax), unit: kind === 'number' ? clipped(unit, unitLengthMax) : '', type: kind, scale };
}

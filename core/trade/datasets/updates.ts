/**
 * Makes a new version of a dataset (docs/spec/datasets.md). `add` joins new files to the stored table. So does `correct`,
 * in which the new files win where times are equal. `replace` imports only the new files.
 * The new version follows the newest one, and takes its name, owner and terms of use.
 */

import { AppError } from '../../base/app-error.ts';
import type { Hex } from '../../base/bytes.ts';
import { type Sentence, say } from '../../base/sentence.ts';
import type { BeyondTable } from '../../dataset/import/beyond-table.ts';
import { requireSettled } from '../../dataset/import/doubts.ts';
import { subjectOf, withoutEnding } from '../../dataset/import/formats/file-names.ts';
import type { Preset } from '../../dataset/import/preset.ts';
import { keyOf } from '../../dataset/import/topics.ts';
import type { Changes } from '../../dataset/table/changes.ts';
import { zoneOf } from '../../dataset/table/exported.ts';
import type { LocalHome } from '../../platform/member/home/ports.ts';
import { hasDocument } from '../../platform/rules/documents/documents.ts';
import { transferOf, type Watch } from '../../platform/rules/workflows/watch.ts';
import type { ImportChoices, ImportedVersion } from '../../platform/tables/home-tables.ts';
import type { Inputs } from '../../platform/tables/import/input-file.ts';
import type { EarlierVersion } from '../../platform/tables/joined-version.ts';
import type { ImportRequest } from '../operations/datasets.ts';
import { type DatasetWork, datasetDocument, isPeriodDataset, isPlainDataset } from '../rules/datasets/dataset-record.ts';
import { changesNothing, type History, needsConsent, type UpdateMode, versionDocument } from '../rules/datasets/versions.ts';
import { correctionReading } from '../rules/overlap.ts';
import { isFromSource } from '../rules/same-readings.ts';
import { requireDataset } from './datasets.ts';
import { hasFileForEachSensor, importSettingsDocument } from './import-presets.ts';
import { keepsOriginal, lineageOf, lineages } from './lineage.ts';
import { betweenCuts } from './parts.ts';
import { addImported, newDataset } from './tables.ts';
import { saveTags, tagsOf } from './tags.ts';
import { inheritTerms } from './terms-of-use.ts';
import { histories, type PendingVersion } from './versions.ts';

type Update = NonNullable<ImportRequest['update']>;

interface NextVersion {
  readonly files: Inputs;
  readonly choices: ImportChoices;
  readonly update: Update;
}

/** Loads the newest version of a dataset, given the id of any of its versions. @throws AppError `DATASET_UNKNOWN`, `DATASET_DELETED` */
export async function requireNewest(openHome: LocalHome, datasetId: Hex): Promise<DatasetWork> {
  const { existing } = (await histories(openHome))(datasetId);
  return requireDataset(openHome, existing.at(-1)?.datasetId ?? datasetId);
}

/** Returns why a dataset cannot get a new version in this way, or null if it can. */
export async function updateRefusal(openHome: LocalHome, work: DatasetWork, mode: UpdateMode): Promise<AppError | null> {
  const lineage = work.version === 2 && isPlainDataset(work) && !isPeriodDataset(work) ? await lineageOf(openHome, work.datasetId) : null;
  const refusal = (what: Sentence, remedy = say`Replace its readings instead, and choose the earlier files together with the new one.`) =>
    new AppError('DATASET_NOT_UPDATABLE', { what, consequence: 'Nothing was imported.', remedy });
  // A dataset from a source is compared with others by its series, which a file does not name.
  if (lineage === null || lineage.part !== null || isFromSource(lineage))
    return refusal(
      say`The dataset "${work.name}" cannot have versions, because it is a part, comes from a source, or has the old data format.`,
      say`Import the file as a new dataset. For a part, update the dataset from which it was cut.`,
    );
  if (mode !== 'correct') return null;
  if (!lineage.columns.includes(null)) return refusal(say`The dataset "${work.name}" has no times, so it has no period to correct.`);
  if (!(await hasFileForEachSensor(openHome.documents, work.datasetId))) return null;
  return refusal(say`Each file of the dataset "${work.name}" holds other sensors, so a correction would mix them.`);
}

/** Imports the next version into a temporary folder, and calls `use`. Deletes the folder unless `use` has added the dataset. */
export async function withNextVersion<Result>(
  openHome: LocalHome,
  { files, choices, update }: NextVersion,
  watch: Watch,
  use: (imported: ImportedVersion, earlier: DatasetWork, work: DatasetWork) => Promise<Result>,
): Promise<Result> {
  const earlier = await requireNewest(openHome, update.datasetId as Hex);
  const refusal = await updateRefusal(openHome, earlier, update.mode);
  if (refusal !== null) throw refusal;

  const tables = await openHome.tables;
  const work = newDataset(openHome, earlier.pseudonymIndex, earlier.name);
  const { datasetId } = work;
  const { original = keepsOriginal(openHome, earlier.datasetId) } = choices;
  try {
    const importVersion = (joined: EarlierVersion | null) =>
      tables.importVersion(files, datasetId, earlier.datasetId, joined, { ...choices, original }, transferOf(openHome, watch));
    const imported = await (update.mode === 'replace' ? importVersion(null) : joinTo(openHome, earlier, importVersion));
    return await use(imported, earlier, work);
  } finally {
    if (!(await hasDocument(openHome.documents, datasetDocument(datasetId)))) await tables.discardImport(datasetId);
  }
}

/** Calls `join`, and extends its report to all files of the dataset, because the new version holds the readings of them all. */
async function joinTo(
  openHome: LocalHome,
  { datasetId, name }: DatasetWork,
  join: (earlier: EarlierVersion) => Promise<ImportedVersion>,
): Promise<ImportedVersion> {
  const lineage = await lineageOf(openHome, datasetId);
  const { settings, files = lineage.files } = (await openHome.documents.load(importSettingsDocument(datasetId))) ?? {};
  const { header = [], columns, answers = { defaultsToUtc: true } } = settings ?? ({} as Partial<Preset>);
  const { names = {} } = answers;
  const ownZone = zoneOf((await (await openHome.tables).document(datasetId)).columns)?.name ?? 'UTC';
  const subject = subjectOf(lineage.file?.name.replace(/ \(\d+ files\)\.zip$/, '') ?? name) || name;
  const imported = await join({
    headings: [...header, ...(columns ?? []), ...Object.keys({ ...names, ...answers.kinds })],
    names,
    outliers: lineage.outliers ?? [],
    zone: answers.zone ?? (answers.defaultsToUtc ? ownZone : undefined),
    sensor: (await hasFileForEachSensor(openHome.documents, datasetId)) ? null : subject,
  });

  const { report } = imported;
  const beyond = lineage.beyond && report.source.beyond && joinBeyond(lineage.beyond, report.source.beyond);
  const source = { ...report.source, files: [...new Set([...report.source.files, ...files])], beyond };
  return { ...imported, report: { ...report, header: [...header, ...report.header.filter((each) => !header.includes(each))], source } };
}

function joinBeyond(earlier: BeyondTable, added: BeyondTable): BeyondTable {
  const union = (field: 'files' | 'sheets' | 'columns') => [...new Set([...(earlier[field] ?? []), ...(added[field] ?? [])])];
  const lists = { files: union('files'), sheets: union('sheets'), columns: union('columns') };
  return { ...earlier, ...added, ...lists, lines: earlier.lines + added.lines, isExcerpt: earlier.isExcerpt || added.isExcerpt };
}

/**
 * Makes a new version. Works offline. The version is stored only after `beforeStoring` has finished, so a crash cannot skip that step.
 * @throws AppError `DATASET_*`
 */
export function updateDataset(
  openHome: LocalHome,
  next: NextVersion,
  watch: Watch,
  beforeStoring?: (pending: PendingVersion) => Promise<void>,
): Promise<ImportedVersion & { readonly work: DatasetWork }> {
  const { choices, update } = next;
  return withNextVersion(openHome, next, watch, async (imported, earlier, draft) => {
    if (update.mode !== 'replace') requireSafeAddition(earlier, imported.changes, update);
    // The consent to the changes covers the rounding that causes them.
    const losses = update.acceptsChanges ? imported.report.losses.map(({ topic }) => keyOf(topic)) : [];
    requireSettled(imported.report, { acceptsAssumed: choices.acceptsAssumed, accepted: [...(choices.accepted ?? []), ...losses] });
    await beforeStoring?.({ versionId: draft.datasetId, earlierId: earlier.datasetId, changes: imported.changes });
    // A deletion takes the same turn, so it cannot miss the new version.
    return betweenCuts(openHome, async () => {
      const { datasetId } = draft;
      const { datasetId: newestId, name, keywords, archived } = await requireNewest(openHome, earlier.datasetId);
      if (newestId !== earlier.datasetId)
        throw new AppError('DATASET_BUSY', {
          what: say`The versions of the dataset "${name}" have changed during the import.`,
          consequence: 'Nothing was imported.',
          remedy: 'Repeat the step.',
        });

      const history = (await histories(openHome))(newestId);
      const number = (history.all.at(-1)?.number ?? 1) + 1;
      const record = { version: 1, datasetId, firstId: history.firstId, number, mode: update.mode, rows: imported.rows } as const;
      const origin = await originOf(openHome, history, datasetId, imported);
      const { isOldImport, file } = await lineageOf(openHome, newestId);
      // A dataset that still has the name of one month's file loses the date when readings are added.
      const stem = withoutEnding(name);
      const isOutgrown = update.mode === 'add' && stem === withoutEnding(file?.name ?? '') && subjectOf(stem) !== stem;
      const work = { ...draft, name: (isOutgrown && subjectOf(stem)) || name, keywords, ...(archived && { archived }) };
      // The dataset's own document comes last, so a crash cannot leave a version without its history or its terms.
      await inheritTerms(openHome, datasetId, [newestId]);
      await saveTags(openHome, datasetId, await tagsOf(openHome, newestId));
      await openHome.documents.save(versionDocument(datasetId), record);
      // The stored rows keep any fault of an old import, so its notice stays.
      await addImported(openHome, work, choices, imported, { ...origin, ...(isOldImport && update.mode !== 'replace' && { isOldImport }) });
      return { ...imported, work };
    });
  });
}

/** @throws AppError `DATASET_READINGS_CONFLICT`, `DATASET_NOTHING_ADDED` */
function requireSafeAddition({ name }: DatasetWork, changes: Changes, { mode, acceptsChanges }: Update): void {
  const { overlapping, changed, removed } = changes.readings;
  if (needsConsent(mode, changes) && !acceptsChanges)
    throw new AppError('DATASET_READINGS_CONFLICT', {
      what: say`Adding the file would alter the readings or units that "${name}" has already. Changed readings: ${changed}. Removed readings: ${removed}. New readings in the earlier period: ${overlapping}.`,
      consequence: 'Nothing was imported.',
      remedy:
        'Look at the changes, and accept them if they are right. On the command line, --dry-run shows them, and --accept-changes accepts them. To correct earlier rows, use dataset correct.',
    });
  if (changesNothing(changes))
    throw new AppError('DATASET_NOTHING_ADDED', {
      what: say`The dataset "${name}" has all readings of this file already.`,
      consequence: 'Nothing was imported.',
      remedy: 'Check that you have chosen the right file.',
    });
}

/** Whether the next version's titles and times can be compared with those of the earlier ones. If not, it counts as a correction. */
export function continuesHistory({ all, existing }: History, { isContinuation }: ImportedVersion): boolean {
  return isContinuation && all.at(-1)?.datasetId === existing.at(-1)?.datasetId;
}

/** Returns the fields of a version's lineage that connect it with all earlier versions, including the deleted ones. */
async function originOf(openHome: LocalHome, history: History, datasetId: Hex, imported: ImportedVersion) {
  const known = await lineages(openHome);
  const earlier = await lineageOf(openHome, history.existing.at(-1)?.datasetId as Hex);
  const ofOthers = history.all.flatMap((version) => known.get(version.datasetId)?.files ?? []);
  // Nobody knows from which files a restored dataset comes, so its versions keep the empty list, and are connected by their root.
  const isTraced = earlier.files.length > 0;
  const files = isTraced ? [...new Set([...imported.report.source.files, ...earlier.files, ...ofOthers])] : [];
  if (continuesHistory(history, imported)) return { root: earlier.root, files, reading: earlier.reading };
  return { root: isTraced ? datasetId : earlier.root, files, reading: correctionReading(datasetId) };
}

/**
 * Adds files to a stored table (docs/spec/datasets.md, "Adding readings"). It imports the files alone into a temporary table, and merges
 * the two tables into the import folder of the new version. No earlier file is parsed, so stored rows never change by a newer rule.
 */

import { rename, rm } from 'node:fs/promises';
import { isDeepStrictEqual } from 'node:util';
import { AppError, isAppError } from '../../base/app-error.ts';
import type { Hex } from '../../base/bytes.ts';
import { say } from '../../base/sentence.ts';
import { isValueName } from '../../dataset/import/columns/series.ts';
import { type ImportOptions, overlaps } from '../../dataset/import/options.ts';
import { ask, type Question } from '../../dataset/import/plan.ts';
import { compareVersions, sizeOf } from '../../dataset/table/changes.ts';
import { type Period, titleList } from '../../dataset/table/cut-plan.ts';
import { isZoneUnknown } from '../../dataset/table/exported.ts';
import { columnsDiffer, type InputTable, type Merged, mergeTables, otherUnit } from '../../dataset/table/merge.ts';
import type { ColumnOutliers } from '../../dataset/table/outliers.ts';
import type { Column } from '../../dataset/table/table.ts';
import { isSameUnit, readUnit } from '../../dataset/units/spelling.ts';
import { unitInName } from '../../dataset/units/titles.ts';
import type { TransferOptions } from '../rules/messages/service-ports.ts';
import { writing } from '../system/atomic-file.ts';
import type { HomeFolders } from './home-folders.ts';
import { type Inputs, listInputs } from './import/input-file.ts';
import type { ImportChoices, ImportedTable, ImportedVersion } from './imported-table.ts';
import type { KeyedFolder } from './keyed-folder.ts';
import { joinOriginals } from './original-files.ts';
import { type Segment, shareBeginning } from './segments.ts';
import type { TableFile } from './table-file.ts';
import { cellsFile, openCells, readColumnEnds, readTableDocument, withTable, writeTableFolder } from './table-folder.ts';

/** What the home's documents say about the version that gains the files. */
export interface EarlierVersion {
  /** The headings and sensors that its settings can name, and the titles that the owner has given to them. */
  readonly headings: readonly string[];
  readonly names: Readonly<Record<string, string>>;
  readonly outliers: readonly ColumnOutliers[];
  /** The zone of a file that names none. */
  readonly zone: string | undefined;
  /** The sensor that its file holds. It is null if each of its files has named a sensor already. */
  readonly sensor: string | null;
}

interface Join {
  readonly tables: HomeFolders & {
    importTable(source: Inputs, datasetId: Hex, choices: ImportChoices, options: TransferOptions): Promise<ImportedTable>;
  };
  readonly source: Inputs;
  readonly datasetId: Hex;
  readonly stored: KeyedFolder;
  readonly earlier: EarlierVersion;
  readonly choices: ImportChoices;
}

/**
 * Works like `importVersion`. The report's questions and losses include those of the join, which the caller must settle.
 * The version has an original only if the earlier one has it too.
 */
export async function importJoined(join: Join, options: TransferOptions): Promise<ImportedVersion> {
  const { tables, source, datasetId, earlier, choices } = join;
  for (const headings of Object.entries(choices.answers?.matches ?? {})) {
    const [unit, earlierUnit] = headings.map((heading) => readUnit(unitInName(heading) ?? '', heading).recorded);
    if (unit && earlierUnit && !isSameUnit(unit, earlierUnit)) throw otherUnit(headings[1], earlierUnit, unit);
  }
  const { columns } = await readTableDocument(join.stored);
  const answers: ImportOptions = { ...choices.answers };
  if (earlier.sensor === null || answers.overlap === 'sensors') Object.assign(answers, { overlap: 'sensors', isEachFileSensor: true });
  // The zone is asked for only if the dataset has one, and its settings do not say which.
  const needsZone = choices.needsZone && earlier.zone === undefined && !isZoneUnknown(columns);
  const added = { ...tables.importedFiles(datasetId), path: `${tables.ownFolder(datasetId)}.inputs` };
  for (let adapted: ImportChoices | null = { ...choices, answers, needsZone, original: false }; ;) {
    try {
      const imported = await tables.importTable(source, datasetId, adapted, options);
      await writing(added.path, () => rename(tables.importedFiles(datasetId).path, added.path));
      return await merge(join, added, imported, options);
    } catch (error) {
      adapted = isAppError(error) ? adaptToDataset(adapted, error, earlier) : null;
      if (adapted === null) throw error;
    } finally {
      await rm(added.path, { recursive: true, force: true });
    }
  }
}

/** Returns the choices with which the files may fit the dataset after an error, or null if there are none. */
function adaptToDataset(choices: ImportChoices, { code, data }: AppError, { headings, zone }: EarlierVersion): ImportChoices | null {
  const { answers = {} } = choices;
  // Giving the zone from the start would override a zone that the file names.
  if (code === 'DATASET_ZONE_UNKNOWN' && zone !== undefined && answers.zone === undefined)
    return { ...choices, answers: { ...answers, zone } };
  if (code === 'DATASET_COLUMNS_DIFFER' && (data.kind === 'number' || data.kind === 'text')) {
    const heading = Object.keys(answers.names ?? {}).find((key) => answers.names?.[key] === data.title) ?? String(data.title);
    return answers.kinds?.[heading] ? null : { ...choices, answers: { ...answers, kinds: { ...answers.kinds, [heading]: data.kind } } };
  }
  const name = String(data.name);
  if (code !== 'DATASET_NO_COLUMN' || !headings.includes(name)) return null;
  const { columns } = choices;
  const without = { ...choices, answers: withoutName(answers, name), ...(columns && { columns: columns.filter((each) => each !== name) }) };
  return JSON.stringify(without) === JSON.stringify(choices) ? null : without;
}

/** Removes a column from the options that list it, or that have it as a key. A list that is left empty would turn a detection off. */
function withoutName(options: ImportOptions, name: string): ImportOptions {
  const entries = Object.entries(options).flatMap(([key, value]) => {
    if (Array.isArray(value) ? value.includes(name) : value === name) {
      const others = [value].flat().filter((each) => each !== name);
      return others.length === 0 ? [] : [[key, others]];
    }
    if (key === 'decided') return [[key, withoutName(value as ImportOptions, name)]];
    return [
      [key, key === 'names' || key === 'kinds' ? Object.fromEntries(Object.entries(value).filter(([each]) => each !== name)) : value],
    ];
  });
  return Object.fromEntries(entries);
}

async function merge(join: Join, addedFolder: KeyedFolder, imported: ImportedTable, { signal }: TransferOptions): Promise<ImportedVersion> {
  const { tables, datasetId, earlier, choices } = join;
  const { report } = imported;
  const before = await readTableDocument(join.stored);
  await using stored = await openCells(join.stored, before, signal);
  await using added = await openCells(addedFolder, imported, signal);
  const [storedPeriod, addedPeriod] = [(await sizeOf(stored)).period, report.source.period];
  const { overlap, matches = {}, names: givenNames } = choices.answers ?? {};
  const { isEachFileSensor, ...answers } = report.answers;
  // A heading that the owner renames in this update gets its new title in the stored rows too.
  const headings = Object.keys({ ...earlier.names, ...answers.names });
  const titleOf = (heading: string) => answers.names?.[heading] ?? givenNames?.[heading] ?? heading;
  const retitle = ({ kind, title }: Column): string => {
    if (isEachFileSensor && earlier.sensor !== null && kind !== 'time')
      return isValueName(title) ? earlier.sensor : `${earlier.sensor} ${title}`;
    const heading = headings.find((each) => (earlier.names[each] ?? each) === title);
    return heading === undefined ? title : titleOf(heading);
  };
  const columns = stored.columns.map((column) => ({ ...column, title: retitle(column) }));
  const readings = columns.filter(({ kind }) => kind !== 'time').map(({ title }) => title);
  const missing = readings.filter((title) => added.columns.every((column) => column.title !== title));
  if (missing.length === readings.length && !report.hasSeries && !overlapsInTime(storedPeriod, addedPeriod))
    throw columnsDiffer(say`The new file has none of the dataset's columns: ${titleList(missing)}.`);

  const folder = tables.importedFiles(datasetId);
  const rules = { replaces: overlap === 'correction', isSparse: report.hasSeries, matched: Object.values(matches).map(titleOf) };
  const storedInput = { ...asInput(stored, columns, earlier.outliers), ends: readColumnEnds(join.stored) };
  const inputs = [storedInput, asInput(added, added.columns, report.source.outliers ?? [])] as const;
  const isAppended = storedPeriod !== null && addedPeriod !== null && storedPeriod.lastMs < addedPeriod.firstMs;
  let merged!: Merged;
  const fill: Parameters<typeof writeTableFolder>[1] = async ({ put }, cells, ends) => {
    let segments: Segment[] = [];
    merged = await mergeTables(...inputs, rules, put, async ({ blocks, keepsRest }, keptEnds) => {
      ends.push(...keptEnds);
      const bytes = stored.offsets[blocks * columns.length] as number;
      segments = await shareBeginning(cellsFile(join.stored, before), cells, bytes, keepsRest);
    });
    const { files } = await listInputs(join.source);
    const originals = choices.original === false ? { original: null } : await joinOriginals(join.stored, before, folder, files, signal);
    // Giving the zone replaces the earlier version's files, so the links could name other cells than those that were merged.
    if (!isDeepStrictEqual(await readTableDocument(join.stored), before)) throw changedMeanwhile();
    return { ...merged, shared: { segments, ...originals }, isInFileOrder: isAppended && before.isInFileOrder && imported.isInFileOrder };
  };
  const document = await writeTableFolder(folder, fill, null, signal);

  const { outliers: _, ...source } = report.source;
  const file = document.original ?? source.file;
  const compared = await withTable(folder, (table) => compareVersions(stored, table, merged.keptBlocks), signal);
  const names = Object.fromEntries(headings.map((heading) => [heading, titleOf(heading)]).filter(([heading, title]) => heading !== title));
  const lacking = missing.length > 0 ? [say`The columns ${titleList(missing)} are missing in these files: ${source.file.name}.`] : [];
  return {
    ...document,
    ...compared,
    report: {
      ...report,
      decisions: [...report.decisions, ...lacking],
      // Two exports of adjacent periods often share one row.
      questions: [...report.questions, ...(overlap === undefined && merged.collisions > 1 ? [overlapQuestion(source.file.name)] : [])],
      losses: [...report.losses, ...merged.losses],
      chosen: choices.columns ?? report.chosen,
      answers: { ...answers, ...(headings.length > 0 && { names }) },
      source: {
        ...source,
        file,
        files: [file.sha256, ...source.files],
        period: compared.changes.after.period,
        ...(merged.outliers.length > 0 && { outliers: merged.outliers }),
      },
    },
  };
}

function changedMeanwhile(): AppError {
  const what = 'The dataset has changed during the import.';
  return new AppError('DATASET_BUSY', { what, consequence: 'Nothing was imported.', remedy: 'Repeat the step.' });
}

function asInput(table: TableFile, columns: readonly Column[], outliers: readonly ColumnOutliers[]): InputTable {
  return { columns, outliers, rows: table.rows, integerBlock: table.integerBlock.bind(table), textBlock: table.textBlock.bind(table) };
}

function overlapsInTime(left: Period | null, right: Period | null): boolean {
  return left !== null && right !== null && left.firstMs < right.lastMs && right.firstMs < left.lastMs;
}

function overlapQuestion(name: string): Question {
  const about = say`The dataset and ${name} have readings for the same times. Does the file hold other sensors, or a correction?`;
  const correction = say`a correction, in which ${name} replaces values of the same time`;
  const choices = [say`other sensors, each with its own columns`, correction, say`the same sensors, and all rows are kept`];
  const answers = overlaps.map((overlap) => ({ overlap }));
  return ask(['overlap', 'keep'], about, choices, answers, -1);
}

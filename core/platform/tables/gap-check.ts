/**
 * Checks whether a dataset that Vouchsafe 0.3.0 imported is missing readings. That version removed some readings because of a "mark", such
 * as a quality code in another column, where today's import keeps them or asks the user. This check imports the original file again into a
 * temporary table, and compares the empty cells (gaps) of both tables. It runs once, and its result is saved in the dataset's folder.
 */

import { rm } from 'node:fs/promises';
import { z } from 'zod';
import { isAppError } from '../../base/app-error.ts';
import { tryParseJson } from '../../base/json.ts';
import { markIn } from '../../dataset/import/columns/quality.ts';
import { choosableOf, isAmong } from '../../dataset/import/columns/renaming.ts';
import { type ImportOptions, withOptions } from '../../dataset/import/options.ts';
import type { ColumnRecipe, Reading } from '../../dataset/import/recipe.ts';
import { fillTable, type TableDestination } from '../../dataset/import/rows/filled-table.ts';
import type { ColumnOutliers } from '../../dataset/table/outliers.ts';
import { type ColumnPair, type RemovedReadings, removedBetween, removedShape } from '../../dataset/table/removed-readings.ts';
import { EMPTY, type Table } from '../../dataset/table/table.ts';
import type { TransferOptions } from '../rules/messages/service-ports.ts';
import { ifWritable } from '../system/atomic-file.ts';
import type { InputFile } from './import/input-file.ts';
import { inspectTable, readHeader } from './import/inspect.ts';
import { fileIn, type KeyedFolder, readNote, temporaryFolder, writeNote } from './keyed-folder.ts';
import { readTableDocument, withTable, writeTableFolder } from './table-folder.ts';

const resultName = 'removed-readings.json';

/** What is stored about the owner's choices in the earlier import. `answers` are the import options that the owner chose. */
export interface EarlierImport {
  readonly answers: ImportOptions;
  /** Saved import options. Those for files with the same header may hold further choices of the owner. */
  readonly presets: readonly { readonly header: readonly string[]; readonly answers: ImportOptions }[];
  readonly outliers: readonly ColumnOutliers[];
  /** The columns and sensors that were not imported. Null if that is unknown. */
  readonly leftOut: readonly string[] | null;
}

export async function removedReadingsIn(
  folder: KeyedFolder,
  earlier: EarlierImport,
  options: TransferOptions = {},
): Promise<readonly RemovedReadings[]> {
  const savedResult = z.array(removedShape).safeParse(tryParseJson(readNote(folder, resultName))).data;
  if (savedResult !== undefined) return savedResult;
  const { original, areGapsChecked } = await readTableDocument(folder);
  if (original === null || areGapsChecked) return [];
  const file = { ...fileIn(folder, 'original'), name: original.name };
  let found: readonly RemovedReadings[] = [];
  try {
    found = await withTable(
      folder,
      (stored) => compareWithFile(stored, file, temporaryFolder(`${folder.path}.gaps`), earlier, options),
      options.signal,
    );
  } catch (error) {
    // Treat an import error as "nothing found". The file needs import options that were not saved, so a later check would fail too.
    if (!isAppError(error) || !/^(?:DATASET_(?!SOURCE_UNREADABLE)|ARGUMENT_)/.test(error.code)) throw error;
  }
  await ifWritable(() => writeNote(folder, resultName, JSON.stringify(found)));
  return found;
}

/** Records that the gaps of a dataset are right. */
export function confirmGapsIn(folder: KeyedFolder): Promise<void> {
  return writeNote(folder, resultName, '[]');
}

async function compareWithFile(
  stored: Table,
  file: InputFile,
  scratch: KeyedFolder,
  earlier: EarlierImport,
  { signal }: TransferOptions,
): Promise<RemovedReadings[]> {
  // A table without gaps can still lack readings, so check the header for marks too.
  // If all values of one machine were removed, that machine has no column, and it causes no gap if other machines have the same times.
  if (!hasMark(await readHeader(file, earlier.answers)) && !(await hasGaps(stored))) return [];
  const earlierDefaults: ImportOptions = {
    defaultsToUtc: true,
    clock: 'as-written',
    legacySeries: true,
    legacyDetection: true,
    largestTable: true,
  };
  const read = (options: ImportOptions) => inspectTable(file, signal ? { signal } : {}, { ...earlierDefaults, ...options });
  const first = await read(earlier.answers);
  const { qualities, layout, series } = first.recipe.plan;
  if (qualities.length === 0 && !hasMark(layout.names)) return [];

  const answers = reconstructValueOptions(first, earlier);
  const options = answers.reduce(withOptions, earlier.answers);
  const found = await compareWithNewImport(stored, answers.length === 0 ? first : await read(options), scratch, earlier, signal);
  if (found !== null || series === null || options.split !== undefined) return found ?? [];
  // The earlier import may have put several machines into one column.
  return (await compareWithNewImport(stored, await read({ ...options, split: [] }), scratch, earlier, signal)) ?? [];
}

function hasMark(header: readonly string[]): boolean {
  return header.some((name) => markIn(name) !== null);
}

async function hasGaps(table: Table): Promise<boolean> {
  for (const [position, { kind }] of table.columns.entries())
    if (kind === 'number') for await (const block of table.integers(position)) if (block.includes(EMPTY)) return true;
  return false;
}

/**
 * Reconstructs the import options about missing and bad values, which the dataset's stored history (its lineage) does not keep.
 * The owner may have declared any outlier missing, so all outliers are treated as missing.
 */
function reconstructValueOptions({ header, questions }: Reading, { presets }: EarlierImport): ImportOptions[] {
  const preset = presets.findLast((each) => each.header.join('\n') === header.join('\n'));
  const { codes = {}, badUnknowns = [], missing = [] } = preset?.answers ?? {};
  const aboutOutliers = questions.flatMap(({ topic, answers }) =>
    answers.filter(({ outliers = {}, missing }) =>
      topic[0] === 'plausible-sentinel' ? missing : Object.values(outliers).includes('missing'),
    ),
  );
  const hasAnswers = Object.keys(codes).length + badUnknowns.length + missing.length > 0;
  return hasAnswers ? [{ codes, badUnknowns, missing }, ...aboutOutliers] : aboutOutliers;
}

/**
 * Imports the file into `scratch`, and returns the readings that the stored table lacks.
 * Returns null if the tables have different numbers of rows.
 */
async function compareWithNewImport(
  stored: Table,
  reading: Reading,
  scratch: KeyedFolder,
  earlier: EarlierImport,
  signal: AbortSignal | undefined,
) {
  let outliers: readonly ColumnOutliers[] = [];
  const fill = async (destination: TableDestination) => {
    const filled = await fillTable(reading, {}, destination);
    outliers = filled.outliers;
    return filled;
  };
  const cellsAt = (all: readonly ColumnOutliers[], columnIndex: number | null) =>
    all.find(({ position }) => position === columnIndex)?.cells ?? 0;
  try {
    if ((await writeTableFolder(scratch, fill, null, signal)).rows !== stored.rows) return null;
    return await withTable(
      scratch,
      async (fresh) => {
        const found: RemovedReadings[] = [];
        for (const pair of pairsOf(stored, fresh, reading, earlier.leftOut)) {
          const removed = await removedBetween(stored, fresh, pair);
          // Do not count the outliers that the owner chose to treat as missing.
          const chosen = Math.max(0, cellsAt(earlier.outliers, pair.stored) - cellsAt(outliers, pair.fresh));
          if (removed !== null && removed.count > chosen)
            found.push(chosen === 0 ? removed : { ...removed, count: removed.count - chosen, example: null });
        }
        return found;
      },
      signal,
    );
  } finally {
    await rm(scratch.path, { recursive: true, force: true });
  }
}

/**
 * Matches the number columns of the new table with those of the stored table, by title.
 * The earlier import may have added the name of the file's column to a sensor's name, or have used that name alone.
 */
function pairsOf(stored: Table, fresh: Table, { recipe }: Reading, leftOut: readonly string[] | null): ColumnPair[] {
  const titles = stored.columns.map(({ title }) => title);
  const recipes = new Map<string, ColumnRecipe>(choosableOf(recipe).map((column) => [column.title ?? column.name, column]));
  const pairs = fresh.columns.flatMap(({ kind, title }, position): ColumnPair[] => {
    const column = recipes.get(title);
    if (kind !== 'number' || column === undefined) return [];
    const inFile = recipe.plan.layout.names[column.position];
    const columnIndex = [title, `${title} ${inFile}`, inFile].map((each) => titles.indexOf(each ?? '')).find((index) => index >= 0);
    if (columnIndex !== undefined) return stored.columns[columnIndex]?.kind === 'number' ? [{ stored: columnIndex, fresh: position }] : [];
    const isLost = recipe.series.size > 0 && leftOut !== null && !isAmong(leftOut, column);
    return isLost ? [{ stored: null, fresh: position }] : [];
  });
  // A missing column proves nothing if the earlier import named its columns in another way.
  const isKnown = stored.columns.every(({ kind }, columnIndex) => kind !== 'number' || pairs.some((pair) => pair.stored === columnIndex));
  return isKnown ? pairs : pairs.filter((pair) => pair.stored !== null);
}

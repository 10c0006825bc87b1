/**
 * The file operations that a trade needs on a member's own and received datasets (format version 2): importing, hashing, encrypting,
 * checking and exporting them. The files are in the member's data folder, the *home*. A dataset's *commitment* is the hash of its table to
 * which proofs refer, and its *payload* is the content that is encrypted for buyers. A part, or *cut*, is a new dataset with chosen columns
 * and a time range of another dataset.
 */

import { existsSync, statSync } from 'node:fs';
import { mkdir, readFile, rm } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { AppError, fallBackTo, isAppError } from '../../base/app-error.ts';
import { fromHex, type Hex, toHex, utf8 } from '../../base/bytes.ts';
import { tryParseJson } from '../../base/json.ts';
import { say, verbatim } from '../../base/sentence.ts';
import { createKeyedQueue } from '../../base/task-queue.ts';
import type { FileLabel } from '../../crypto/file-stream.ts';
import type { FieldHash } from '../../dataset/field.ts';
import { beyondTable, readingKey } from '../../dataset/import/beyond-table.ts';
import { choosableOf, doubtsAbout, isAmong, namesForLater } from '../../dataset/import/columns/renaming.ts';
import { requireSettled } from '../../dataset/import/doubts.ts';
import { type ImportOptions, withExpectedUnits } from '../../dataset/import/options.ts';
import { optionsForPreset } from '../../dataset/import/preset-options.ts';
import type { Reading } from '../../dataset/import/recipe.ts';
import { fileChanged, noColumn, unreadable } from '../../dataset/import/refusals.ts';
import { fillTable, type TableDestination } from '../../dataset/import/rows/filled-table.ts';
import { withZoneMarks } from '../../dataset/import/time/zone-marks.ts';
import { blocksOf, type MadeTable } from '../../dataset/readings/table-of-readings.ts';
import { numberCells, timeCells } from '../../dataset/table/cells.ts';
import { type ComparedVersions, compareVersions } from '../../dataset/table/changes.ts';
import { type Commitment, commitTable } from '../../dataset/table/commitment.ts';
import { csvOf } from '../../dataset/table/csv.ts';
import { cutView } from '../../dataset/table/cut.ts';
import type { CutChoice } from '../../dataset/table/cut-choice.ts';
import { type CutPlan, countBlankRows, planCut } from '../../dataset/table/cut-plan.ts';
import { type Extent, extentOf } from '../../dataset/table/extent.ts';
import type { ColumnOutliers } from '../../dataset/table/outliers.ts';
import { manifestHashOf } from '../../dataset/table/payload.ts';
import { previewOf } from '../../dataset/table/preview.ts';
import type { PreviewLevel } from '../../dataset/table/preview-shape.ts';
import type { ColumnMapping } from '../../proofs/conditions/column-mapping.ts';
import { findFalseColumns } from '../../proofs/conditions/further-columns.ts';
import type { Requirement } from '../../proofs/conditions/requirement.ts';
import { sampleColumns } from '../../proofs/conditions/sample-trial.ts';
import { hasCollidingText } from '../../proofs/conditions/texts.ts';
import { type ProvedStatement, provedStatementSchema } from '../../proofs/proof.ts';
import type { TestResult } from '../../proofs/quality/evaluate.ts';
import { evaluateTests } from '../../proofs/quality/table-tests.ts';
import { type TestsTrial, tryTests } from '../../proofs/quality/trial.ts';
import { sha256OfFile } from '../proving/artifact-files.ts';
import type { Sealing } from '../rules/market/sealed-payload.ts';
import type { TransferOptions } from '../rules/messages/service-ports.ts';
import { sealPayload } from '../rules/seals/payload.ts';
import { renameDurably, writing } from '../system/atomic-file.ts';
import { encryptToFile } from '../system/encrypted-file.ts';
import { sha256OfKeyed } from '../system/keyed-file.ts';
import { nodeAead } from '../system/node-aead.ts';
import { releaseGarbage } from '../system/small-heap.ts';
import { copyToNewFile, saveOriginal } from './copy-to-new-file.ts';
import { type Exported, type ExportFile, type ExportTarget, exportJoined, exportTable, type JoinedOffer } from './export/export-table.ts';
import { datasetPaths, type FolderKeys, finishImport, HomeFolders, removeFiles, replaceWithDraft } from './home-folders.ts';
import { hashedFiles, hashOfInput } from './import/file-hashes.ts';
import { type Inputs, listInputs, loadInputs, originalOf } from './import/input-file.ts';
import { inspectTable, readHeader } from './import/inspect.ts';
import type { ImportChoices, ImportedTable, ImportedVersion } from './imported-table.ts';
import { type EarlierVersion, importJoined } from './joined-version.ts';
import { fileIn, type KeyedFolder, readNote, writeInDataset, writeNote } from './keyed-folder.ts';
import { originalPieces } from './original-files.ts';
import { holdsNotedPayload, notePayload } from './own-check.ts';
import type { TableKey } from './payload-file.ts';
import { type ExpectedTable, openTable, type PayloadVerdict } from './received-table.ts';
import { type CutContents, countEmptyCells, cutContentsOf, cutFactsOf, withPart, writeCut } from './table-cut.ts';
import type { TableFile } from './table-file.ts';
import {
  commitmentName,
  holdsTable,
  openCells,
  pausing,
  payloadOf,
  readTableDocument,
  sentOriginal,
  type TableDocument,
  withTable,
  writeTableFolder,
} from './table-folder.ts';
import { previewOfReceived } from './table-preview.ts';
import { writeZoned, type ZoneChoice, type ZonedTable } from './table-zone.ts';

/** The two values that the file operations need to know about a dataset: its id and the seed of its commitment. */
export interface TableFacts {
  readonly datasetId: Hex;
  readonly seed: Hex;
}

/**
 * A dataset to encrypt.
 * With `seal`, its payload first gets an inner layer of encryption, which only the owner's chosen partners can remove.
 */
interface DatasetToEncrypt extends TableFacts {
  readonly seal?: Sealing | undefined;
}

const LARGE_PAYLOAD_BYTES = 10_000_000;
const proofsFolder = 'readings';
/** JSON has no bigint, so we store a bigint as a string of digits followed by `n`. */
const integerText = /^-?\d+n$/;

export type { ImportChoices, ImportedTable, ImportedVersion, ImportReport } from './imported-table.ts';

/** What a file is recognised by. `hashes` has several entries for a folder. */
export interface FileIdentity {
  readonly name: string;
  readonly hashes: readonly Hex[];
  readonly header: readonly string[];
}

export type PlainTables = Pick<HomeTables, Exclude<keyof HomeTables, 'hash'>>;

/**
 * The tables of an open home. The object behind the interface may run in another process.
 * Features add their methods by declaration merging, and core/program/table-worker/table-datasets.ts puts them together.
 */
export interface TableWorker extends PlainTables {}

/**
 * Manages the files of all tables in one home.
 * A method that reads a whole table requires `options`. Pass the signal of the operation or task, or the program's `closing`.
 */
export class HomeTables extends HomeFolders {
  readonly hash: () => Promise<FieldHash>;
  readonly #committing = createKeyedQueue<Hex>();

  constructor(home: string, hash: () => Promise<FieldHash>, keys: FolderKeys) {
    super(home, keys);
    this.hash = hash;
  }

  /** Imports a table into a temporary folder. `finishImport` completes the import. */
  async importTable(
    source: Inputs,
    datasetId: Hex,
    { units, fileName, picked, columns: names, answers = {}, original: keepsFile = true, ...consent }: ImportChoices,
    { signal, onProgress }: TransferOptions,
  ): Promise<ImportedTable> {
    // We read the files twice: first to detect their format, then to import their cells.
    let isInspected = false;
    const listed = await loadInputs(source, signal);
    const { files } = listed;
    // Inspecting is the first half of the progress, and writing is the second.
    // Report 50 % only just before the first write, because a command starts to handle stop signals at that point.
    const reportHalf = (done: number, total: number) => onProgress?.(isInspected ? total + done : Math.min(done, total - 1), 2 * total);
    const recordsAll = picked === undefined && names === undefined;
    const inspection = { ...(signal && { signal }), onProgress: reportHalf, listed, recordsAll };
    const reading = await inspectTable(source, inspection, withExpectedUnits(answers, units));
    isInspected = true;
    reportHalf(0, 1);
    const chosen = picked ?? indexesOfColumns(reading, names);
    const doubts = doubtsAbout(reading, chosen);
    requireSettled(doubts, consent);
    const found = choosableOf(reading.recipe);
    if (chosen?.some((index) => found[index] === undefined)) throw fileChanged();
    const columnSelection = chosen === undefined ? {} : { columns: new Set(chosen) };
    const original = originalOf(files);
    const named = { ...original, name: fileName ?? original.name };
    const folder = this.importedFiles(datasetId);
    const outliers: ColumnOutliers[] = [];
    const fill = async (destination: TableDestination) => {
      const filled = await fillTable(reading, columnSelection, destination);
      outliers.push(...filled.outliers);
      const isInFileOrder = reading.recipe.times.isInOrder && !reading.recipe.source.isMerged;
      return { ...filled, columns: withZoneMarks(filled.columns, reading.recipe), isInFileOrder };
    };
    const document = await writeTableFolder(folder, fill, keepsFile ? named : null, signal);
    const { header, decisions } = reading;
    // The table's mark takes the place of the question about the zone.
    const questions = doubts.questions.filter(({ topic }) => topic[0] !== 'zone');
    const pickedIds = found.filter((_, index) => picked?.includes(index) !== false).map(({ id }) => id);
    const hasSeries = reading.recipe.series.size > 0;
    const chosenNames = pickedIds.length < found.length ? pickedIds : (names ?? null);
    const forLater = namesForLater(reading, optionsForPreset(reading, answers));
    const origin = {
      ...(await hashedFiles(files, document.original ?? named, signal)),
      reading: readingKey({ ...answers, ...forLater }),
      beyond: beyondTable(reading, answers, columnSelection.columns),
      period: (await withTable(folder, (table) => planCut(table, {}), signal)).period,
      ...(outliers.length > 0 && { outliers }),
    };
    const report = {
      header,
      decisions,
      questions,
      losses: doubts.losses,
      hasSeries,
      chosen: chosenNames,
      answers: forLater,
      source: origin,
    };
    return { ...document, report };
  }

  /** Imports the next version of the dataset `earlierId`, and compares the two tables. With `earlier`, it joins the files to its table. */
  async importVersion(
    source: Inputs,
    datasetId: Hex,
    earlierId: Hex,
    earlier: EarlierVersion | null,
    choices: ImportChoices,
    options: TransferOptions,
  ): Promise<ImportedVersion> {
    if (earlier !== null)
      return importJoined({ tables: this, source, datasetId, stored: this.ownFiles(earlierId), earlier, choices }, options);
    const imported = await this.importTable(source, datasetId, choices, options);
    return { ...imported, ...(await this.compareImported(earlierId, datasetId, options)) };
  }

  compare(earlierId: Hex, datasetId: Hex, { signal }: TransferOptions): Promise<ComparedVersions> {
    const compareWith = (before: TableFile) => withTable(this.ownFiles(datasetId), (after) => compareVersions(before, after), signal);
    return withTable(this.ownFiles(earlierId), compareWith, signal);
  }

  /** Like {@link compare}, while the import of `datasetId` is still in its temporary folder. */
  compareImported(earlierId: Hex, datasetId: Hex, { signal }: TransferOptions): Promise<ComparedVersions> {
    const compareWith = (before: TableFile) => withTable(this.importedFiles(datasetId), (after) => compareVersions(before, after), signal);
    return withTable(this.ownFiles(earlierId), compareWith, signal);
  }

  /** Deletes the temporary folder of an import that is not to be completed. */
  discardImport(datasetId: Hex): Promise<void> {
    return removeFiles(this.home, this.importedFiles(datasetId).path, null);
  }

  /** Writes the table with its times in a zone into a temporary folder. `finishZone` then replaces the table. */
  prepareZone(datasetId: Hex, choice: ZoneChoice, { signal }: TransferOptions): Promise<ZonedTable> {
    const folder = this.ownFiles(datasetId);
    return writeZoned(folder, { ...folder, path: datasetPaths.draft(this.home, datasetId) }, choice, signal);
  }

  finishZone(datasetId: Hex): Promise<void> {
    return replaceWithDraft(this.home, datasetId);
  }

  discardZone(datasetId: Hex): Promise<void> {
    return removeFiles(this.home, datasetPaths.draft(this.home, datasetId), null);
  }

  /** Identifies a file before it is imported. What cannot be read is left empty, because the file's inspection reports the error. */
  async identify(path: string, { signal }: TransferOptions): Promise<FileIdentity> {
    const name = basename(path);
    const hashes: Hex[] = [];
    try {
      for (const file of (await listInputs(path)).files) hashes.push(await hashOfInput(file, signal));
      return { name, hashes, header: await readHeader(path, undefined, signal) };
    } catch (error) {
      signal?.throwIfAborted();
      if (!isAppError(unreadable(path, error))) throw error;
      return { name, hashes, header: [] };
    }
  }

  /** Writes a table from memory into a temporary folder. `finishImport` completes it. */
  async writeTable(datasetId: Hex, table: MadeTable, { signal }: TransferOptions): Promise<void> {
    const fill = async ({ put }: TableDestination) => {
      for (const block of blocksOf(table)) put(block);
      return table;
    };
    await writeTableFolder(this.importedFiles(datasetId), fill, null, signal);
  }

  /** Finds the rows and columns of a part. @throws AppError `PART_INVALID`, `PART_EMPTY` */
  cutPlan(datasetId: Hex, choice: CutChoice, { signal }: TransferOptions): Promise<CutPlan> {
    return withTable(this.ownFiles(datasetId), (table) => planCut(table, choice), signal);
  }

  emptyCells(datasetId: Hex, position: number, firstRow: number, endRow: number, { signal }: TransferOptions): Promise<number> {
    return countEmptyCells(this.ownFiles(datasetId), position, { firstRow, endRow }, signal);
  }

  cutContents(datasetId: Hex, choice: CutChoice, { signal }: TransferOptions): Promise<CutContents> {
    return cutContentsOf(this.ownFiles(datasetId), choice, signal);
  }

  cutBlankRows(datasetId: Hex, choice: CutChoice, { signal }: TransferOptions): Promise<number> {
    return withTable(this.ownFiles(datasetId), async (table) => countBlankRows(table, await planCut(table, choice)), signal);
  }

  cutFacts(datasetId: Hex, choice: CutChoice, options: TransferOptions): ReturnType<typeof cutFactsOf> {
    return cutFactsOf(this.ownFiles(datasetId), choice, options);
  }

  /** Writes a part into a temporary folder. `finishImport` completes the part. */
  cut(datasetId: Hex, partId: Hex, choice: CutChoice, withOriginal: boolean, options: TransferOptions): Promise<void> {
    return writeCut(this.ownFiles(datasetId), this.importedFiles(partId), choice, withOriginal, options);
  }

  /** Saves the file from which a dataset was imported. @throws AppError `DATASET_WITHOUT_FILE`, `FILE_EXISTS`, `FILE_NOT_WRITABLE` */
  async saveOwn(datasetId: Hex, path: string, options: TransferOptions): Promise<{ sha256: Hex; bytes: number; name: string }> {
    const folder = this.ownFiles(datasetId);
    const document = holdsTable(folder.path) ? await readTableDocument(folder) : null;
    if (!document?.original)
      throw new AppError('DATASET_WITHOUT_FILE', {
        what: 'This home has no original file of this dataset. A part, an import without the original, and a dataset that was restored from the recovery phrase have only their table.',
        consequence: 'Nothing was saved.',
        remedy: 'Use the file that you imported, or restore a backup that has the original files.',
      });
    const { size, name } = document.original;
    return { ...(await copyToNewFile(originalPieces(folder, document), path, size, options)), name };
  }

  /**
   * Moves an imported dataset to its final folder. The caller must first save the dataset's document (its metadata in the home).
   * After a crash, the cleanup keeps an import only if that document exists.
   */
  finishImport(datasetId: Hex): Promise<void> {
    return finishImport(this.home, datasetId);
  }

  /** Deletes the files of one of the owner's datasets. */
  remove(datasetId: Hex): Promise<void> {
    return removeFiles(this.home, this.ownFolder(datasetId), datasetId);
  }

  removeReceived(offerId: string): Promise<void> {
    return removeFiles(this.home, this.receivedFolder(offerId), null);
  }

  /** Returns a file's column names. The caller uses them to look up a preset (saved import settings). */
  header(source: Inputs, importOptions: ImportOptions, { signal }: TransferOptions): Promise<readonly string[]> {
    return readHeader(source, importOptions, signal);
  }

  document(datasetId: Hex): Promise<TableDocument> {
    return readTableDocument(this.ownFiles(datasetId));
  }

  received(offerId: string): Promise<TableDocument> {
    return readTableDocument(this.receivedFiles(offerId));
  }

  extent(datasetId: Hex, { signal }: TransferOptions): Promise<Extent> {
    return withTable(this.ownFiles(datasetId), extentOf, signal);
  }

  /**
   * Returns whether a cell differs from a text that the buyer requested, but has the same hash.
   * Proofs compare only the hashes, so they cannot tell such texts apart.
   */
  hasTextOfSameNumber(
    datasetId: Hex,
    requirement: Requirement,
    positions: readonly number[],
    { signal }: TransferOptions,
  ): Promise<boolean> {
    return withTable(this.ownFiles(datasetId), (table) => hasCollidingText(table, requirement, positions), signal);
  }

  /**
   * Evaluates a request's quality tests on one of the owner's datasets, or on a part of it that has not been created yet.
   * `positions` always refers to the dataset's columns. The rows in the results count from the part's first row.
   */
  evaluateTests(
    datasetId: Hex,
    requirement: Requirement,
    positions: readonly (number | null)[],
    part: CutChoice | null,
    { signal }: TransferOptions,
  ): Promise<(TestResult | null)[]> {
    return withPart(this.ownFiles(datasetId), part, positions, (table, inPart) => evaluateTests(table, requirement, inPart), signal);
  }

  /** Works like {@link evaluateTests}, and also explains the results for a dry run. */
  tryTests(
    datasetId: Hex,
    requirement: Requirement,
    positions: readonly (number | null)[],
    part: CutChoice | null,
    { signal }: TransferOptions,
  ): Promise<TestsTrial> {
    return withPart(this.ownFiles(datasetId), part, positions, (table, inPart) => tryTests(table, requirement, inPart), signal);
  }

  evaluateReceivedTests(
    offerId: string,
    requirement: Requirement,
    positions: readonly number[],
    { signal }: TransferOptions,
  ): Promise<(TestResult | null)[]> {
    return withTable(this.receivedFiles(offerId), (table) => evaluateTests(table, requirement, positions), signal);
  }

  /** Returns the further slots for which one of the owner's datasets is not as `mapping` offers it. */
  falseColumns(datasetId: Hex, requirement: Requirement, mapping: ColumnMapping, { signal }: TransferOptions): Promise<number[]> {
    return withTable(this.ownFiles(datasetId), (table) => findFalseColumns(table, requirement, mapping), signal);
  }

  falseReceivedColumns(offerId: string, requirement: Requirement, mapping: ColumnMapping, { signal }: TransferOptions): Promise<number[]> {
    return withTable(this.receivedFiles(offerId), (table) => findFalseColumns(table, requirement, mapping), signal);
  }

  preview({ datasetId, seed }: TableFacts, level: PreviewLevel, { signal }: TransferOptions): Promise<string> {
    return withTable(this.ownFiles(datasetId), (table) => previewOf(table, fromHex(seed), level, signal), signal);
  }

  /**
   * Returns the preview of a part that has not been created yet.
   * The part has no random seed yet, so the preview's salt is only a placeholder.
   */
  cutPreview(datasetId: Hex, choice: CutChoice, level: PreviewLevel, { signal }: TransferOptions): Promise<string> {
    const preview = async (table: TableFile) => previewOf(await cutView(table, await planCut(table, choice)), new Uint8Array(32), level);
    return withTable(this.ownFiles(datasetId), preview, signal);
  }

  receivedPreview(offerId: string, level: PreviewLevel, { signal }: TransferOptions): Promise<string> {
    return previewOfReceived(this.receivedFiles(offerId), level, signal);
  }

  receivedExtent(offerId: string, { signal }: TransferOptions): Promise<Extent> {
    return withTable(this.receivedFiles(offerId), extentOf, signal);
  }

  /**
   * Reads received data from disk, and recomputes its dataset root and the SHA-256 of its original file.
   * The hash of a damaged file is reported as zero.
   */
  async recompute(
    offerId: string,
    datasetId: Hex,
    options: TransferOptions,
  ): Promise<{ readonly root: bigint; readonly fileSha256: Hex | null }> {
    const folder = this.receivedFiles(offerId);
    const { seed, original } = await readTableDocument(folder);
    const root = await this.#rootOrZero(folder, { datasetId, seed: seed ?? '0x' }, options);
    if (original === null) return { root, fileSha256: null };
    const hashing = sha256OfKeyed(fileIn(folder, 'original'), options.signal);
    return { root, fileSha256: await hashing.catch(fallBackTo(toHex(new Uint8Array(32)), 'STORED_DATA_DAMAGED')) };
  }

  /** Computes an imported table's commitment. The commitment is stored, because each proof needs it. */
  async commit(facts: TableFacts, options: TransferOptions): Promise<{ datasetRoot: bigint; payloadBytes: number; manifestHash: Hex }> {
    const { root } = await this.commitment(facts, options);
    const { bytes, manifest } = await payloadOf(this.ownFiles(facts.datasetId), facts.seed);
    return { datasetRoot: root, payloadBytes: bytes, manifestHash: manifestHashOf(manifest) };
  }

  /**
   * Returns the stored commitment, or computes it if there is none, as after a restore.
   * Concurrent calls wait for each other, so only the first hashes the table. A call that waits can be cancelled too.
   */
  commitment(facts: TableFacts, options: TransferOptions): Promise<Commitment> {
    return this.#committing(facts.datasetId, () => this.#commitment(facts, options), options.signal);
  }

  /**
   * Recomputes the root of one of the owner's datasets from its table, ignoring the stored commitment. Returns zero if the file is damaged.
   */
  recomputeOwn(facts: TableFacts, options: TransferOptions): Promise<bigint> {
    return this.#rootOrZero(this.ownFiles(facts.datasetId), facts, options);
  }

  async #rootOrZero(folder: KeyedFolder, facts: TableFacts, options: TransferOptions): Promise<bigint> {
    return (await this.#hashTable(folder, facts, options).catch(fallBackTo(null, 'STORED_DATA_DAMAGED')))?.root ?? 0n;
  }

  async #hashTable(folder: KeyedFolder, { datasetId, seed }: TableFacts, options: TransferOptions): Promise<Commitment> {
    const original = sentOriginal(await readTableDocument(folder));
    const facts = { seed: fromHex(seed), original: original && fromHex(original.sha256), datasetId: BigInt(datasetId) };
    return withTable(folder, async (table) => commitTable(table, facts, await this.hash(), pausing(options)), options.signal);
  }

  async #commitment({ datasetId, seed }: TableFacts, options: TransferOptions): Promise<Commitment> {
    const folder = this.ownFiles(datasetId);
    // Reuse the stored commitment. It was computed from this folder's table and written atomically, so it is current and complete.
    const cached = tryParseJson(readNote(folder, commitmentName), bigintReviver);
    if (cached !== undefined) return cached as Commitment;
    const commitment = await this.#hashTable(folder, { datasetId, seed }, options);
    await notePayload(folder, seed, commitment.root, options.signal);
    await writeNote(folder, commitmentName, JSON.stringify(commitment, bigintReplacer));
    return commitment;
  }

  /**
   * Returns the facts of each column. The facts are the column statistics that are part of the commitment.
   * This method writes nothing, so it can run while other code works on the dataset.
   */
  async facts(dataset: TableFacts, options: TransferOptions): Promise<(readonly bigint[])[]> {
    const folder = this.ownFiles(dataset.datasetId);
    const columns = existsSync(join(folder.path, commitmentName))
      ? (await this.commitment(dataset, options)).columns
      : await withTable(folder, (table) => sampleColumns(table, pausing(options)), options.signal);
    return columns.map(({ facts }) => facts);
  }

  /** Returns the cells of a number or time column, encoded for proofs. */
  async cells(datasetId: Hex, position: number, { signal }: TransferOptions): Promise<Uint32Array> {
    const encode = (table: TableFile) =>
      (table.columns[position]?.kind === 'time' ? timeCells : numberCells)(() => table.integers(position), table.rows);
    return (await withTable(this.ownFiles(datasetId), encode, signal)).cells;
  }

  /**
   * Encrypts the payload, then checks that the encrypted file would pass the buyer's check.
   * Without this check, a faulty disk could damage the file unnoticed, and the owner would lose the deposit.
   * @throws AppError `DATASET_NOT_SOUND`
   */
  async encrypt(
    facts: DatasetToEncrypt,
    key: Uint8Array,
    label: FileLabel,
    options: TransferOptions,
  ): Promise<{ sha256: Hex; bytes: number }> {
    const { bytes, source } = await payloadOf(this.ownFiles(facts.datasetId), facts.seed);
    const outputPath = this.ciphertextPath(facts.datasetId);
    await rm(outputPath, { force: true });
    const { signal, onProgress } = options;
    const { seal } = facts;
    const report = await encryptToFile({
      source: seal ? sealPayload(nodeAead, seal, { bytes, pieces: source() }) : source(),
      outputPath,
      encapsulatedKey: key,
      label,
      ...(signal ? { signal } : {}),
      onProgress: (done) => onProgress?.(done, label.plaintextBytes),
    });
    const { root: datasetRoot } = await this.commitment(facts, signal ? { signal } : {});
    const own = this.ownFiles(facts.datasetId);
    const encrypted = { sha256: toHex(report.ciphertextSha256), bytes: report.ciphertextBytes };
    // Collect the garbage now. The next step is proving, which allocates little memory in this process.
    // V8 would therefore not start a collection by itself for a long time.
    if (bytes > LARGE_PAYLOAD_BYTES) releaseGarbage();
    const tableKey = { key, label, innerKey: seal?.innerKey };
    if (await holdsNotedPayload(outputPath, tableKey, own, datasetRoot, signal)) return encrypted;
    const expected = { datasetId: facts.datasetId, datasetRoot, asked: null, origin: seal && { owner: seal.owner, sealedFor: null } };
    const verdict = await openTable(outputPath, checkingFolderOf(own), tableKey, expected, await this.hash(), options);
    await rm(checkingFolderOf(own).path, { recursive: true, force: true });
    if (verdict.ok) return encrypted;
    throw new AppError('DATASET_NOT_SOUND', {
      what: say`The encrypted file does not match the dataset: ${verbatim(verdict.reason)}.`,
      consequence: 'It was not sent to anybody.',
      remedy: 'Repeat the step. If this happens again, report it with this message.',
    });
  }

  /** Decrypts and checks purchased data. The data's folder gets its final name only after all checks pass. */
  async receive(
    offerId: string,
    datasetId: Hex,
    key: TableKey,
    expected: RecordedTable,
    options: TransferOptions,
  ): Promise<PayloadVerdict> {
    const folder = this.receivedFiles(offerId);
    const ciphertext = this.ciphertextPath(datasetId);
    const stamp = stampOf(ciphertext);
    const verdict = await openTable(ciphertext, checkingFolderOf(folder), key, expected, await this.hash(), options);
    if (verdict.ok) await renameDurably(checkingFolderOf(folder).path, folder.path);
    // A failed check is the owner's fault only if it has read the recorded file.
    else await requireRecordedFile(ciphertext, stamp, expected, options);
    return verdict;
  }

  /** Checks the encrypted file of an own dataset. If the dataset's folder is lost, the file's table restores it. */
  async bringBack(datasetId: Hex, key: TableKey, expected: RecordedTable, options: TransferOptions): Promise<PayloadVerdict> {
    const folder = this.ownFiles(datasetId);
    const ciphertext = this.ciphertextPath(datasetId);
    const stamp = stampOf(ciphertext);
    try {
      const verdict = await openTable(ciphertext, checkingFolderOf(folder), key, expected, await this.hash(), options);
      // The owner's offers will vouch for the recorded hash.
      await requireRecordedFile(ciphertext, stamp, expected, options);
      if (verdict.ok && !holdsTable(folder.path)) await renameDurably(checkingFolderOf(folder).path, folder.path);
      return verdict;
    } finally {
      await rm(checkingFolderOf(folder).path, { recursive: true, force: true });
    }
  }

  /**
   * Returns the stored proof of a segment (a run of consecutive cells in a column). `key` is the SHA-256 of the proving key.
   * `name` says what is proved (readings-ahead.ts).
   */
  async provedReadings(datasetId: Hex, key: Hex, name: string, segment: number): Promise<ProvedStatement | undefined> {
    const path = this.#proofPath(datasetId, key, name, segment);
    return existsSync(path) ? provedStatementSchema.safeParse(tryParseJson(await readFile(path, 'utf8'))).data : undefined;
  }

  /** Stores the proof of a segment, because the owner may need the same proof again for another market. */
  async keepReadings(datasetId: Hex, key: Hex, name: string, segment: number, proved: ProvedStatement): Promise<void> {
    const path = this.#proofPath(datasetId, key, name, segment);
    await writing(path, () => mkdir(join(this.ownFolder(datasetId), proofsFolder), { recursive: true, mode: 0o700 }));
    await writeInDataset(path, utf8(JSON.stringify(proved)));
  }

  #proofPath(datasetId: Hex, key: Hex, name: string, segment: number): string {
    return join(this.ownFolder(datasetId), proofsFolder, `${key.slice(2, 18)}-${name}-${segment}.json`);
  }

  /** Exports received data for other programs. @throws the errors of `exportTable` */
  async export(offerId: string, target: ExportTarget, options: TransferOptions): Promise<Exported> {
    const folder = this.receivedFiles(offerId);
    const source = `Offer ${offerId}, received with Vouchsafe`;
    return withTable(folder, (table) => exportTable(table, target, source, options), options.signal);
  }

  /** Exports several purchases of one request as one table. @throws the errors of `exportTable` */
  async exportJoined(
    requirement: Requirement,
    offers: readonly JoinedOffer[],
    target: ExportFile,
    options: TransferOptions,
  ): Promise<Exported> {
    const purchases = await Array.fromAsync(offers, async (offer) => {
      const folder = this.receivedFiles(offer.offerId);
      const { columns, rows } = await readTableDocument(folder);
      return { ...offer, columns, rows, open: () => openCells(folder, { columns, rows }, options.signal) };
    });
    return exportJoined(requirement, purchases, target, options);
  }

  /**
   * Saves the owner's original file to a new file. If the owner sent no original file, saves the table as CSV.
   * @throws AppError `FILE_EXISTS`, `FILE_NOT_WRITABLE`, `RECEIVED_DATA_DAMAGED`
   */
  async save(offerId: string, path: string, options: TransferOptions): Promise<{ sha256: Hex; bytes: number; name: string }> {
    const folder = this.receivedFiles(offerId);
    const { original } = await readTableDocument(folder);
    if (original !== null) return { ...(await saveOriginal(folder, original, path, options)), name: original.name };
    const copied = await withTable(folder, (table) => copyToNewFile(csvOf(table), path, 0, options), options.signal);
    return { ...copied, name: `${offerId.slice(0, 8)}.csv` };
  }
}

type RecordedTable = ExpectedTable & { readonly ciphertextHash: Hex };

/** Returns a text that changes whenever the file is written or replaced. */
function stampOf(path: string): string {
  const stats = statSync(path, { bigint: true, throwIfNoEntry: false });
  return `${stats?.ino} ${stats?.ctimeNs}`;
}

/**
 * Throws unless the encrypted file has had the recorded hash ever since `stamp` was taken.
 * All offers of a dataset share this file, so the download for a forged offer can replace it for a moment.
 * @throws AppError `RECEIVED_DATA_DAMAGED`
 */
async function requireRecordedFile(path: string, stamp: string, { ciphertextHash }: RecordedTable, { signal }: TransferOptions) {
  if ((await sha256OfFile(path, signal)) === ciphertextHash && stampOf(path) === stamp) return;
  await rm(path, { force: true });
  throw new AppError('RECEIVED_DATA_DAMAGED', {
    what: 'The encrypted file has changed on this disk since it was downloaded.',
    consequence: 'The file was deleted, and its receipt was not confirmed.',
    remedy: 'Repeat the step: the file is downloaded again. If this happens again, check the disk.',
  });
}

/** Returns the temporary folder in which a payload is checked before it becomes `folder`. */
function checkingFolderOf(folder: KeyedFolder): KeyedFolder {
  return { ...folder, path: `${folder.path}.check` };
}

/** Returns the indexes of the named columns, or undefined if all are to be imported. @throws AppError `DATASET_NO_COLUMN` */
function indexesOfColumns({ recipe }: Reading, names: readonly string[] | undefined): readonly number[] | undefined {
  const found = choosableOf(recipe);
  // Accept the names of the file's own columns too.
  // Import settings that were saved for a file with one machine also list its time and machine columns.
  const known = recipe.plan.series?.values === undefined ? found : [...found, ...recipe.columns];
  const missing = names?.find((name) => known.every((column) => !isAmong([name], column)));
  if (missing !== undefined) throw noColumn(missing);
  return names && found.flatMap((column, index) => (isAmong(names, column) ? [index] : []));
}

function bigintReplacer(_: string, value: unknown): unknown {
  return typeof value === 'bigint' ? `${value}n` : value;
}

function bigintReviver(_: string, value: unknown): unknown {
  return typeof value === 'string' && integerText.test(value) ? BigInt(value.slice(0, -1)) : value;
}

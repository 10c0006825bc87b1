/**
 * Writes and checks the traded table inside an evidence file, with which an auditor verifies a trade offline. The table has the format that
 * buyers receive (docs/spec/proofs.md), but holds only what the dataset's root hash on the chain covers. It therefore lacks the time zone
 * and the name of the owner's original file. That file is omitted too, because it can hold far more data than the table.
 */

import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { AppError } from '../../base/app-error.ts';
import { ByteSource } from '../../base/byte-source.ts';
import { fromHex, type Hex } from '../../base/bytes.ts';
import { type Sentence, say } from '../../base/sentence.ts';
import { commitTable } from '../../dataset/table/commitment.ts';
import { encodeManifest, readManifest, UnknownPayloadVersion } from '../../dataset/table/payload.ts';
import { MalformedTable, requireTable, type Table } from '../../dataset/table/table.ts';
import { VerificationError } from '../../ledger/chain-verifier.ts';
import { loadPoseidon } from '../../platform/proving/poseidon.ts';
import type { TransferOptions } from '../../platform/rules/messages/service-ports.ts';
import { writing } from '../../platform/system/atomic-file.ts';
import { KeyedFile } from '../../platform/system/keyed-file.ts';
import { type KeyedFolder, temporaryFolder } from '../../platform/tables/keyed-folder.ts';
import { meetsProvedConditions } from '../../platform/tables/received-table.ts';
import { TableFile } from '../../platform/tables/table-file.ts';
import { cellsFile, openCells, pausing, readTableDocument, writeCells } from '../../platform/tables/table-folder.ts';
import { columnMappingOf } from '../../proofs/conditions/column-mapping.ts';
import { findFalseColumns } from '../../proofs/conditions/further-columns.ts';
import { SLOTS_MAX } from '../../proofs/conditions/requirement.ts';
import { hasCollidingText } from '../../proofs/conditions/texts.ts';
import { evaluateTests } from '../../proofs/quality/table-tests.ts';
import { TABLE_BYTES_MAX } from './archive.ts';
import type { Evidence } from './rules/document.ts';
import { evidenceNotAvailable } from './rules/refusals.ts';
import { failedAmong } from './rules/tests.ts';
import type { RecordedTrade } from './rules/trade.ts';

/** Checking a table beyond one of these sizes can take more than a minute, so the user must agree first. */
const LARGE_CELLS = 50_000_000;
const LARGE_TEXT_MEGABYTES = 1000;

export async function* encodeTable(folder: KeyedFolder, seed: Hex): AsyncGenerator<Uint8Array> {
  const document = await readTableDocument(folder);
  const { columns, rows } = document;
  yield encodeManifest({ columns: columns.map(({ zone: _, ...column }) => column), rows, seed, original: null });
  await using cells = await KeyedFile.open(cellsFile(folder, document));
  if (cells.size > TABLE_BYTES_MAX)
    throw evidenceNotAvailable(say`The table is larger than 4 GB.`, say`Save the evidence without the data.`);
  yield* cells.pieces(0, cells.size);
}

interface Expected {
  readonly trade: RecordedTrade;
  readonly originalSha256: Hex | null;
}

/**
 * Unpacks the table into an encrypted temporary folder, whose key exists only in memory, and calls `use` with it and its seed.
 * The table is not checked yet: see {@link requireTraded}. `signal` also cancels all reading of the table.
 * @throws VerificationError, AppError `EVIDENCE_TABLE_LARGE` unless `acceptLarge` is set
 */
export async function withUnpackedTable<Result>(
  pieces: AsyncIterable<Uint8Array>,
  { acceptLarge, signal }: { readonly acceptLarge: boolean; readonly signal: AbortSignal | undefined },
  use: (table: Table, seed: Hex) => Promise<Result>,
): Promise<Result> {
  const folder = temporaryFolder(await writing(tmpdir(), () => mkdtemp(join(tmpdir(), 'vouchsafe-evidence-'))));
  let table: TableFile | undefined;
  try {
    const bytes = new ByteSource(pieces, () => new MalformedTable('the payload is truncated'));
    const manifest = await readManifest(bytes);
    requireTable(manifest.original === null && manifest.columns.every(({ zone }) => zone === undefined), 'the root must cover all fields');
    // A manifest cannot understate the cells, because a table with more frames or rows than it states is refused as malformed.
    const cells = manifest.rows * manifest.columns.length;
    if (!acceptLarge && cells > LARGE_CELLS) throw largeTable(say`The table in this evidence has ${cells} cells.`);
    await writeCells(folder, (file) => TableFile.receive(file, manifest, bytes, signal));
    requireTable(await bytes.ended(), 'the payload has extra bytes after its last part');
    table = await openCells(folder, manifest, signal);
    if (!acceptLarge && (await table.hasMoreTextThan(LARGE_TEXT_MEGABYTES * 1e6)))
      throw largeTable(say`The table in this evidence has more than ${LARGE_TEXT_MEGABYTES} MB of text.`);
    return await use(table, manifest.seed);
  } catch (error) {
    if (error instanceof MalformedTable || error instanceof UnknownPayloadVersion) throw new VerificationError(say`the table is malformed`);
    throw error;
  } finally {
    await table?.close();
    await rm(folder.path, { recursive: true, force: true });
  }
}

function largeTable(size: Sentence): AppError {
  return new AppError('EVIDENCE_TABLE_LARGE', {
    what: say`${size} Checking it can take from a minute to several hours.`,
    consequence: 'The evidence has not been verified yet.',
    remedy: 'Continue only if you expect a table of this size. Otherwise ask the sender for evidence without the data.',
  });
}

/** Checks that the table is the one that was traded. @throws VerificationError, MalformedTable */
export async function requireTraded(table: Table, seed: Hex, { trade, originalSha256 }: Expected, options: TransferOptions): Promise<void> {
  // No proof covers the further columns, so a false one is a finding about the trade, and does not make the evidence false.
  const requirement = { ...trade.requirement, slots: trade.requirement.slots.slice(0, SLOTS_MAX) };
  const mapping = { ...trade.mapping, columns: trade.mapping.columns.slice(0, SLOTS_MAX) };
  const positions = mapping.columns.map(({ position }) => position);
  const hasOfferedColumns =
    positions.every((position) => position < table.columns.length) && isDeepStrictEqual(columnMappingOf(table.columns, positions), mapping);
  if (!hasOfferedColumns) throw new VerificationError(say`the table does not have the offered columns`);

  const commitmentInputs = { seed: fromHex(seed), original: originalSha256 && fromHex(originalSha256), datasetId: BigInt(trade.datasetId) };
  const commitment = await commitTable(table, commitmentInputs, await loadPoseidon(), pausing(options));
  if (commitment.root !== trade.datasetRoot) throw new VerificationError(say`the table is not the one that the owner recorded`);

  const meetsConditions =
    meetsProvedConditions(table.columns, commitment, { requirement, positions }) &&
    !(await hasCollidingText(table, requirement, positions));
  if (!meetsConditions) throw new VerificationError(say`the table does not meet the conditions`);
}

/**
 * Returns the indexes of the quality tests that the traded table fails. A failed test is a finding about the trade, so the evidence is
 * false only if it has `stated` other results, or other false columns. A file of version 1 states none. @throws VerificationError
 */
export async function findFailedTests(
  table: Table,
  { requirement, mapping }: RecordedTrade,
  stated: Evidence['quality'],
): Promise<number[]> {
  if (!isDeepStrictEqual(stated?.falseColumns ?? [], await findFalseColumns(table, requirement, mapping)))
    throw new VerificationError(say`the report states other results for the further columns than the table gives`);
  const positions = mapping.columns.map(({ position }) => position);
  const failed = failedAmong(await evaluateTests(table, requirement, positions));
  if (stated !== undefined && !isDeepStrictEqual(stated.failed, failed))
    throw new VerificationError(say`the report states other results of the quality tests than the table gives`);
  return failed;
}

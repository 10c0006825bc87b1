/**
 * Writes and checks the traded table inside an evidence file, with which an auditor verifies a trade offline. The table has the format that
 * buyers receive (docs/spec/proofs.md), but holds only what the dataset's root hash on the chain covers. It therefore lacks the time zone
 * and the name of the owner's original file. That file is omitted too, because it can hold far more data than the table.
 */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import { ByteSource } from '../../base/byte-source.ts';
import { fromHex, type Hex } from '../../base/bytes.ts';
import { say } from '../../base/sentence.ts';
import { commitTable } from '../../dataset/table/commitment.ts';
import { encodeManifest, readManifest, UnknownPayloadVersion } from '../../dataset/table/payload.ts';
import { MalformedTable, requireTable, type Table } from '../../dataset/table/table.ts';
import { VerificationError } from '../../ledger/chain-verifier.ts';
import { columnMappingOf } from '../../proofs/conditions/column-mapping.ts';
import { hasCollidingText } from '../../proofs/conditions/texts.ts';
import { isMet, tryColumns } from '../../proofs/conditions/trial.ts';
import { evidenceNotAvailable } from '../../sharing/evidence/refusals.ts';
import type { RecordedTrade } from '../../sharing/evidence/trade.ts';
import type { TransferOptions } from '../../sharing/messages/service-ports.ts';
import { type KeyedFolder, temporaryFolder } from '../datasets/keyed-folder.ts';
import { TableFile } from '../datasets/table-file.ts';
import { cellsFile, openCells, readTableDocument, writeCells } from '../datasets/table-folder.ts';
import { loadPoseidon } from '../proving/poseidon.ts';
import { writing } from '../system/atomic-file.ts';
import { KeyedFile } from '../system/keyed-file.ts';
import { TABLE_BYTES_MAX } from './archive.ts';

export async function* encodeTable(folder: KeyedFolder, seed: Hex): AsyncGenerator<Uint8Array> {
  const { columns, rows } = await readTableDocument(folder);
  yield encodeManifest({ columns: columns.map(({ zone: _, ...column }) => column), rows, seed, original: null });
  const cells = await KeyedFile.open(await cellsFile(folder));
  try {
    if (cells.size > TABLE_BYTES_MAX)
      throw evidenceNotAvailable(say`The table is larger than 4 GB.`, say`Save the evidence without the data.`);
    yield* cells.pieces(0, cells.size);
  } finally {
    await cells.close();
  }
}

interface Expected {
  readonly trade: RecordedTrade;
  readonly originalSha256: Hex | null;
}

/**
 * Checks that the table is the one that was traded, and then calls `use` with it.
 * The table is unpacked into an encrypted temporary folder, whose key exists only in memory.
 * @throws VerificationError
 */
export async function withCheckedTable<Result>(
  pieces: AsyncIterable<Uint8Array>,
  expected: Expected,
  options: TransferOptions,
  use: (table: Table) => Promise<Result>,
): Promise<Result> {
  const folder = temporaryFolder(await writing(tmpdir(), () => mkdtemp(join(tmpdir(), 'vouchsafe-evidence-'))));
  let table: TableFile | undefined;
  try {
    const bytes = new ByteSource(pieces, () => new MalformedTable('the payload is truncated'));
    const manifest = await readManifest(bytes);
    requireTable(manifest.original === null && manifest.columns.every(({ zone }) => zone === undefined), 'the root must cover all fields');
    await writeCells(folder, (file) => TableFile.receive(file, manifest, bytes));
    requireTable(await bytes.ended(), 'the payload has extra bytes after its last part');
    table = await openCells(folder, manifest);
    await requireTraded(table, manifest.seed, expected, options);
    return await use(table);
  } catch (error) {
    if (error instanceof MalformedTable || error instanceof UnknownPayloadVersion) throw new VerificationError(say`the table is malformed`);
    throw error;
  } finally {
    await table?.close();
    await rm(folder.path, { recursive: true, force: true });
  }
}

async function requireTraded(table: Table, seed: Hex, { trade, originalSha256 }: Expected, { signal, onProgress }: TransferOptions) {
  const { requirement, mapping } = trade;
  const positions = mapping.columns.map(({ position }) => position);
  const hasOfferedColumns =
    positions.every((position) => position < table.columns.length) && isDeepStrictEqual(columnMappingOf(table.columns, positions), mapping);
  if (!hasOfferedColumns) throw new VerificationError(say`the table does not have the offered columns`);

  const commitmentInputs = { seed: fromHex(seed), original: originalSha256 && fromHex(originalSha256), datasetId: BigInt(trade.datasetId) };
  const commitment = await commitTable(table, commitmentInputs, await loadPoseidon(), { signal, onProgress, pause: () => setImmediate() });
  if (commitment.root !== trade.datasetRoot) throw new VerificationError(say`the table is not the one that the owner recorded`);

  // Check the buyer's conditions directly against the columns' statistics (`facts`).
  // The zero-knowledge proof shows the same, but this check also catches somebody who can forge proofs.
  const columns = table.columns.map((column, position) => ({ ...column, facts: commitment.columns[position]?.facts ?? [] }));
  const meetsConditions =
    isMet(tryColumns(requirement, columns, positions), true) && !(await hasCollidingText(table, requirement, positions));
  if (!meetsConditions) throw new VerificationError(say`the table does not meet the conditions`);
}

/**
 * Unpacks a payload (the decrypted file that a buyer receives) into a dataset folder. The payload is accepted only if:
 * - its cells are validly encoded, and the root computed from them equals the root on the chain,
 * - the hash of its original file equals the hash in its manifest (the payload's JSON metadata), and
 * - importing that file gives the same cells.
 */

import { rm } from 'node:fs/promises';
import { AppError } from '../../base/app-error.ts';
import { equalBytes, fromHex, type Hex } from '../../base/bytes.ts';
import type { ErrorCode } from '../../base/error-codes/index.ts';
import { type Sentence, say } from '../../base/sentence.ts';
import type { FieldHash } from '../../dataset/field.ts';
import { type KeyedFolder, temporaryFolder } from '../../platform/tables/keyed-folder.ts';
import { type ColumnReader, columnLength } from './canonical-column.ts';
import { type CommitProgress, commitDataset } from './commitment.ts';
import { importCsv } from './csv-import.ts';
import { type DatasetDocument, DatasetFolder, DatasetFolderWriter } from './dataset-folder.ts';
import { type PayloadManifest, type PayloadRefusal, readPayload } from './payload.ts';
import { committedColumns } from './schema.ts';

/** The number of rows that are compared in one batch. */
const COMPARED_ROWS = 8192;
/** The import errors that are caused by the file's content, not by this machine. */
const fileRefusals: readonly ErrorCode[] = [
  'DATASET_NOT_TEXT',
  'DATASET_CSV_MALFORMED',
  'DATASET_EMPTY',
  'DATASET_TOO_LARGE',
  'DATASET_SCHEMA_INVALID',
  'DATASET_CELL_REFUSED',
];

/** The values from the chain that a payload must match. */
export interface ExpectedDataset {
  /** The payload's size in bytes. */
  readonly length: number;
  readonly owner: Hex;
  readonly datasetId: Hex;
  readonly datasetRoot: bigint;
}

/** The received dataset, or the reason for refusing it. */
export type ReceivedPayload =
  { readonly ok: true; readonly datasetRoot: bigint; readonly fileHash: Hex; readonly document: DatasetDocument } | PayloadRefusal;

/**
 * Writes a payload into a new dataset folder. A refused payload leaves nothing behind. Rethrows errors from reading `bytes` and from
 * writing the folder. If cancelled, throws `signal.reason`.
 */
export async function receivePayload(
  bytes: AsyncIterable<Uint8Array>,
  expected: ExpectedDataset,
  folder: KeyedFolder,
  hash: FieldHash,
  options: { readonly signal?: AbortSignal | undefined; readonly onProgress?: ((progress: CommitProgress) => void) | undefined } = {},
): Promise<ReceivedPayload> {
  let writer: DatasetFolderWriter | undefined;
  const currentWriter = (): DatasetFolderWriter => writer as DatasetFolderWriter;
  let finished = false;
  try {
    const reading = await readPayload(bytes, expected.length, {
      begin: async (manifest) => {
        writer = await DatasetFolderWriter.create(folder, committedColumns(manifest.schema).length);
      },
      column: (position, chunk) => currentWriter().writeColumn(position, chunk),
      file: (chunk) => currentWriter().writeSource(chunk),
    });
    if (!reading.ok) return reading;
    const { manifest, statistics } = reading;
    const { sha256 } = await currentWriter().finishSource();
    if (sha256 !== manifest.file.sha256) return refusal('file-differs', say`the original file does not match the hash in the manifest`);
    const facts = { ...manifest, totalRows: manifest.rows, fileHash: sha256, owner: expected.owner, datasetId: expected.datasetId };
    const { datasetRoot } = await commitDataset(facts, fromHex(manifest.seed), writtenColumns(currentWriter(), manifest), hash, options);
    if (datasetRoot !== expected.datasetRoot)
      return refusal('root-differs', say`its cells do not match the owner's commitment on the chain`);
    const contradiction = await contradictionOfFile(currentWriter(), manifest, temporaryFolder(`${folder.path}.imported`), options.signal);
    if (contradiction !== null)
      return {
        ok: false,
        problem: 'file-contradicts-cells',
        detail: say`The payload is refused: its original file does not match the committed cells: ${contradiction}`,
      };
    const { schema, reading: fileReading, rows, file, seed, keywords } = manifest;
    const document = await currentWriter().finish({
      schema,
      reading: fileReading,
      rows,
      file,
      statistics: statistics.map(({ missing, minimum, maximum }) => ({
        missing,
        minimum: minimum?.toString() ?? null,
        maximum: maximum?.toString() ?? null,
      })),
      rounding: null,
      received: { seed, keywords },
    });
    finished = true;
    return { ok: true, datasetRoot, fileHash: sha256, document };
  } finally {
    if (!finished) await writer?.abandon();
  }
}

/**
 * Imports the original file again, and compares the result with the committed cells. Returns a description of the difference, or null.
 * This check is needed because the owner's proofs are only about the cells, but the buyer works with the original file.
 */
async function contradictionOfFile(
  writer: DatasetFolderWriter,
  manifest: PayloadManifest,
  folder: KeyedFolder,
  signal: AbortSignal | undefined,
): Promise<Sentence | null> {
  const { schema, reading, rows } = manifest;
  await rm(folder.path, { recursive: true, force: true });
  try {
    const document = await importCsv(writer.source, schema, reading, folder, { signal, rowsMax: rows });
    if (document.rows !== rows) return say`it has ${document.rows} rows instead of ${rows}.`;
    const imported = await DatasetFolder.open(folder);
    try {
      return await firstDifference(imported, writtenColumns(writer, manifest), manifest, signal);
    } finally {
      await imported.close();
    }
  } catch (error) {
    if (error instanceof AppError && fileRefusals.includes(error.code)) return error.sentences.what;
    throw error;
  } finally {
    await rm(folder.path, { recursive: true, force: true });
  }
}

async function firstDifference(
  imported: ColumnReader,
  received: ColumnReader,
  { schema, rows }: PayloadManifest,
  signal: AbortSignal | undefined,
): Promise<Sentence | null> {
  for (const [position, column] of committedColumns(schema).entries()) {
    for (let row = 0; row < rows; row += COMPARED_ROWS) {
      signal?.throwIfAborted();
      const count = Math.min(rows - row, COMPARED_ROWS);
      if (!equalBytes(await imported.read(position, row, count), await received.read(position, row, count)))
        return say`rows ${row + 1} to ${row + count} of the column "${column.name}" differ.`;
    }
  }
  return null;
}

function writtenColumns(writer: DatasetFolderWriter, manifest: PayloadManifest): ColumnReader {
  const columns = committedColumns(manifest.schema);
  return {
    read: (position, firstRow, rows) => {
      const width = columns[position]?.width ?? 64;
      return writer.readColumn(position, columnLength(width, firstRow), columnLength(width, rows));
    },
  };
}

function refusal(problem: PayloadRefusal['problem'], reason: Sentence): PayloadRefusal {
  return { ok: false, problem, detail: say`The payload is refused: ${reason}.` };
}

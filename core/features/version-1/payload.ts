/**
 * Reads a *payload*, the decrypted file that a buyer receives for a legacy (version 1) dataset (docs/spec/version-1.md, "The payload"). A
 * payload consists of a manifest (JSON metadata), the binary values of the columns that the owner has committed to, and the original file.
 * A payload is untrusted. The sizes of its parts must add up to the length recorded on the chain, and its cells must be validly encoded.
 */

import { z } from 'zod';
import { ByteSource } from '../../base/byte-source.ts';
import { equalBytes, fromBigEndian, type Hex, utf8 } from '../../base/bytes.ts';
import { english, type Sentence, say } from '../../base/sentence.ts';
import { isKeyword } from '../../dataset/keywords.ts';
import { columnLength, dataViewOf, readStored, storedBytes } from './canonical-column.ts';
import { STORED_MIN, STORED_MISSING, TAGS_MAX } from './constants.ts';
import { type DatasetDescription, descriptionMembers, hexOf } from './description.ts';
import { type ColumnStatistics, StatisticsCounter, timeOrderProblem } from './row-encoder.ts';
import { type CommittedColumn, committedColumns, keywordHash } from './schema.ts';

export const PAYLOAD_VERSION = 1;
export const MANIFEST_BYTES_MAX = 1024 * 1024;

export const MAGIC = utf8('VOUCHSAFEPAYLOAD');
export const VERSION_BYTES = 2;
const LENGTH_BYTES = 4;
const COLUMN_CHUNK_ROWS = 8192;
const FILE_CHUNK_BYTES = 256 * 1024;

/** The metadata needed to read the payload and recompute the root. */
export interface PayloadManifest extends DatasetDescription {
  /** The 32-byte seed that generates the salts for the leaves of the commitment tree. */
  readonly seed: Hex;
  /** The normalized keywords, sorted by their hashes. */
  readonly keywords: readonly string[];
}

const keywords = z
  .array(z.string().refine(isKeyword, 'is not a keyword in normal form'))
  .max(TAGS_MAX)
  .refine(
    (list) => list.every((keyword, index) => index === 0 || keywordHash(list[index - 1] as string) < keywordHash(keyword)),
    'are not sorted by their hashes',
  );

export const manifestShape = z.strictObject({ ...descriptionMembers, seed: hexOf(32), keywords });

export function contentLength(manifest: PayloadManifest): number {
  return committedColumns(manifest.schema).reduce(
    (length, column) => length + columnLength(column.width, manifest.rows),
    manifest.file.size,
  );
}

/** Receives the parts of a payload: the columns in order, then the file. */
export interface PayloadSink {
  begin(manifest: PayloadManifest): Promise<void>;
  column(position: number, bytes: Uint8Array): Promise<void>;
  file(bytes: Uint8Array): Promise<void>;
}

/** Why a payload is refused. */
export type PayloadProblem =
  | 'not-a-payload'
  | 'newer-version'
  | 'manifest-malformed'
  | 'length-differs'
  | 'cell-not-canonical'
  | 'file-differs'
  | 'root-differs'
  | 'file-contradicts-cells';

/** A refusal, with a sentence for the log and the user. */
export interface PayloadRefusal {
  readonly ok: false;
  readonly problem: PayloadProblem;
  readonly detail: Sentence;
}

/** The result of {@link readPayload}. */
export type PayloadReading =
  { readonly ok: true; readonly manifest: PayloadManifest; readonly statistics: readonly ColumnStatistics[] } | PayloadRefusal;

/**
 * Reads an untrusted payload into `sink`. The caller may use the data in `sink` only if the result is `ok`.
 * The caller must still check the original file's hash and the dataset's root. Rethrows errors from `bytes` and `sink`.
 * @param length the payload length from the chain. If the manifest implies another length, nothing is written.
 */
export async function readPayload(bytes: AsyncIterable<Uint8Array>, length: number, sink: PayloadSink): Promise<PayloadReading> {
  const source = new ByteSource(bytes, () => new Refused('length-differs', say`it ends early`));
  try {
    const manifest = await readManifest(source, length);
    await sink.begin(manifest);
    const statistics: ColumnStatistics[] = [];
    for (const [position, column] of committedColumns(manifest.schema).entries())
      statistics.push(await readColumn(source, position, column, manifest.rows, sink));
    for (let left = manifest.file.size; left > 0;) {
      const chunk = await source.atMost(Math.min(left, FILE_CHUNK_BYTES));
      await sink.file(chunk);
      left -= chunk.length;
    }
    if (!(await source.ended())) throw new Refused('length-differs', say`bytes follow after its end`);
    return { ok: true, manifest, statistics };
  } catch (error) {
    if (error instanceof Refused) return { ok: false, problem: error.problem, detail: say`The payload is refused: ${error.reason}.` };
    throw error;
  } finally {
    await source.close();
  }
}

class Refused extends Error {
  readonly problem: PayloadProblem;
  readonly reason: Sentence;

  constructor(problem: PayloadProblem, reason: Sentence) {
    super(english(reason));
    this.problem = problem;
    this.reason = reason;
  }
}

async function readManifest(source: ByteSource, length: number): Promise<PayloadManifest> {
  if (!equalBytes(await source.exactly(MAGIC.length), MAGIC))
    throw new Refused('not-a-payload', say`it does not begin with a payload header`);
  const version = Number(fromBigEndian(await source.exactly(VERSION_BYTES)));
  if (version > PAYLOAD_VERSION)
    throw new Refused('newer-version', say`it has version ${version}, and this program reads version ${PAYLOAD_VERSION}`);
  if (version !== PAYLOAD_VERSION) throw new Refused('not-a-payload', say`version ${version} does not exist`);
  const manifestLength = Number(fromBigEndian(await source.exactly(LENGTH_BYTES)));
  if (manifestLength > MANIFEST_BYTES_MAX)
    throw new Refused('manifest-malformed', say`its manifest is longer than ${MANIFEST_BYTES_MAX} bytes`);
  const manifest = parseManifest(await source.exactly(manifestLength));
  if (MAGIC.length + VERSION_BYTES + LENGTH_BYTES + manifestLength + contentLength(manifest) !== length) {
    throw new Refused('length-differs', say`its manifest gives a length other than ${length} bytes`);
  }
  return manifest;
}

function parseManifest(bytes: Uint8Array): PayloadManifest {
  let json: unknown;
  try {
    json = JSON.parse(new TextDecoder('utf-8', { fatal: true, ignoreBOM: true }).decode(bytes));
  } catch {
    throw new Refused('manifest-malformed', say`its manifest is not JSON in UTF-8`);
  }
  const result = manifestShape.safeParse(json);
  if (result.success) return result.data;
  const [issue] = result.error.issues;
  throw new Refused('manifest-malformed', say`its manifest is wrong at "${issue?.path.join('.') ?? ''}": ${issue?.message ?? ''}`);
}

async function readColumn(
  source: ByteSource,
  position: number,
  column: CommittedColumn,
  rows: number,
  sink: PayloadSink,
): Promise<ColumnStatistics> {
  const statistics = new StatisticsCounter();
  let time: bigint | null = null;
  for (let row = 0; row < rows;) {
    const count = Math.min(rows - row, COLUMN_CHUNK_ROWS);
    const bytes = await source.exactly(count * storedBytes(column.width));
    const view = dataViewOf(bytes);
    for (let index = 0; index < count; index++) {
      const stored = readStored(view, column.width, index);
      const canonical =
        stored >= (column.type === 'time' ? STORED_MIN : STORED_MISSING) && (time === null || timeOrderProblem(time, stored) === null);
      if (!canonical)
        throw new Refused('cell-not-canonical', say`row ${row + index + 1} of the column "${column.name}" holds an invalid value`);
      if (column.type === 'time') time = stored;
      statistics.add(stored);
    }
    await sink.column(position, bytes);
    row += count;
  }
  return statistics;
}

/**
 * The file format of the vote log, in which a validator saves its votes so that it cannot contradict them after a restart. The file has a
 * header, then one batch of records per fsync (docs/spec/formats-ledger.md). A batch is written only after the previous one is durable,
 * so a crash can leave only the last batch incomplete. A bad checksum in an earlier batch means that the file is damaged.
 */
import { crc32 } from 'node:zlib';
import { AppError } from '../../../base/app-error.ts';
import { concatBytes, equalBytes } from '../../../base/bytes.ts';
import { DecodeError, Decoder, Encoder } from '../../../base/codec.ts';
import { say, sentenceOf } from '../../../base/sentence.ts';
import type { DurableRecord } from '../../../consensus/record.ts';
import { decodeRecord } from '../../../consensus/record-encoding.ts';

const tag = 'vouchsafe:vote-log';
const formatVersion = 1;
/** The size of each of the two fields of {@link LogHeader}: the log id and the batch marker. */
export const logIdBytes = 16;
const headerBytes = 4 + tag.length + 2 + 2 * logIdBytes + 4;
const batchHeadBytes = logIdBytes + 8 + 4 + 4;
const checksumBytes = 4;

interface LogHeader {
  /** The log's id. It must match the id in the validator's key file. */
  readonly logId: Uint8Array;
  /**
   * Random bytes that begin every batch of this file. After a crash, the file can contain leftover disk blocks of an older log.
   * The batches of that older log have a different marker, so the reader does not accept them.
   */
  readonly marker: Uint8Array;
}

interface ReadLog {
  readonly marker: Uint8Array;
  readonly records: readonly DurableRecord[];
  /** The number of batches read, which is also the next batch's number. */
  readonly batches: number;
  /** The end offset of the last complete batch. */
  readonly length: number;
}

export function encodeHeader({ logId, marker }: LogHeader, version = formatVersion): Uint8Array {
  const body = new Encoder().text(tag).uint(version, 2).fixed(logId, logIdBytes).fixed(marker, logIdBytes).finish();
  return concatBytes(body, checksum(body));
}

export function encodeBatch(marker: Uint8Array, number: number, records: readonly Uint8Array[]): Uint8Array {
  const lengths = records.map((record) => new Encoder().uint(record.length, 4).finish());
  const payload = concatBytes(...records.flatMap((record, index) => [lengths[index] ?? new Uint8Array(0), record]));
  const head = new Encoder().fixed(marker, logIdBytes).uint(number, 8).uint(payload.length, 4).finish();
  return concatBytes(head, checksum(head), payload, checksum(payload));
}

/**
 * Parses a log and checks its id. An incomplete last batch is ignored.
 * @throws AppError `VOTE_LOG_OTHER`, `VOTE_LOG_VERSION`, `VOTE_LOG_DAMAGED`
 */
export function readLog(file: Uint8Array, logId: Uint8Array, path: string): ReadLog {
  const header = readHeader(file, path);
  if (!equalBytes(header.logId, logId)) throw wrongKeyError(path);
  const { marker } = header;
  const records: DurableRecord[] = [];
  let offset = headerBytes;
  let batches = 0;
  while (offset < file.length) {
    const payload = batchAt(file, offset, marker, batches);
    if (payload === null) {
      if (hasBatchAfter(file, offset, marker)) throw damagedLogError(path, `batch ${batches} at byte ${offset} is corrupt`);
      break;
    }
    try {
      readRecords(payload, records);
    } catch (error) {
      if (!(error instanceof DecodeError)) throw error;
      throw damagedLogError(path, `batch ${batches} at byte ${offset} contains an invalid record: ${error.message}`);
    }
    offset += batchHeadBytes + payload.length + checksumBytes;
    batches++;
  }
  return { marker, records, batches, length: offset };
}

function readHeader(file: Uint8Array, path: string): LogHeader {
  try {
    const decoder = new Decoder(file.subarray(0, headerBytes));
    if (decoder.text(tag.length) !== tag) throw new DecodeError('it is not a vote log');
    const version = decoder.count(2);
    const header = { logId: decoder.fixed(logIdBytes), marker: decoder.fixed(logIdBytes) };
    if (!equalBytes(decoder.fixed(checksumBytes), checksum(file.subarray(0, headerBytes - checksumBytes))))
      throw new DecodeError('the checksum of its header does not match');
    if (version !== formatVersion) throw unsupportedVersionError(path, version);
    return header;
  } catch (error) {
    if (error instanceof DecodeError) throw damagedLogError(path, error.message);
    throw error;
  }
}

/** Returns the payload of the batch at an offset, or null if the batch is incomplete or invalid. */
function batchAt(file: Uint8Array, offset: number, marker: Uint8Array, number: number): Uint8Array | null {
  const head = headAt(file, offset, marker);
  if (head === null || head.number !== number) return null;
  const begin = offset + batchHeadBytes;
  const end = begin + head.length;
  if (end + checksumBytes > file.length) return null;
  const payload = file.subarray(begin, end);
  return equalBytes(file.subarray(end, end + checksumBytes), checksum(payload)) ? payload : null;
}

function headAt(file: Uint8Array, offset: number, marker: Uint8Array): { readonly number: number; readonly length: number } | null {
  const end = offset + batchHeadBytes;
  if (end > file.length || !equalBytes(file.subarray(offset, offset + logIdBytes), marker)) return null;
  const head = file.subarray(offset, end - checksumBytes);
  if (!equalBytes(file.subarray(end - checksumBytes, end), checksum(head))) return null;
  const decoder = new Decoder(head.subarray(logIdBytes));
  return { number: decoder.count(8), length: decoder.count(4) };
}

function hasBatchAfter(file: Uint8Array, offset: number, marker: Uint8Array): boolean {
  const bytes = Buffer.from(file.buffer, file.byteOffset, file.byteLength);
  for (let at = bytes.indexOf(marker, offset + 1); at !== -1; at = bytes.indexOf(marker, at + 1))
    if (headAt(file, at, marker) !== null) return true;
  return false;
}

function readRecords(payload: Uint8Array, records: DurableRecord[]): void {
  for (let offset = 0; offset < payload.length;) {
    const length = new Decoder(payload.subarray(offset, offset + 4)).count(4);
    const end = offset + 4 + length;
    if (end > payload.length) throw new DecodeError('record longer than its batch');
    records.push(decodeRecord(payload.slice(offset + 4, end)));
    offset = end;
  }
}

function checksum(bytes: Uint8Array): Uint8Array {
  return new Encoder().uint(crc32(bytes), checksumBytes).finish();
}

/** The common texts of the errors for a missing log, a damaged log and a log that belongs to another key. */
const lostVotes = {
  consequence:
    'The validator did not start, and the file was not changed. Without its vote log, the validator could cast conflicting votes, which looks like fraud.',
  remedy: 'If the file was moved, put it back. Otherwise give this validator a new key, and replace the old key in the list of validators.',
};

export function missingLog(path: string): AppError {
  return new AppError('VOTE_LOG_MISSING', { what: say`The vote log ${path} is missing.`, ...lostVotes }, { data: { path } });
}

function wrongKeyError(path: string): AppError {
  const what = say`The vote log ${path} does not belong to this validator's key.`;
  return new AppError('VOTE_LOG_OTHER', { what, ...lostVotes }, { data: { path } });
}

function damagedLogError(path: string, reason: string): AppError {
  return new AppError(
    'VOTE_LOG_DAMAGED',
    {
      what: say`The vote log ${path} is damaged: ${reason}.`,
      consequence: lostVotes.consequence,
      remedy: say`Check the disk. ${sentenceOf(lostVotes.remedy)}`,
    },
    { data: { path, reason } },
  );
}

function unsupportedVersionError(path: string, version: number): AppError {
  return new AppError(
    'VOTE_LOG_VERSION',
    {
      what: say`The vote log ${path} has format version ${version}; this program reads version ${formatVersion}.`,
      consequence: 'The validator did not start and the file was not changed.',
      remedy: 'Start it with the version of Vouchsafe that wrote it.',
    },
    { data: { path, version } },
  );
}

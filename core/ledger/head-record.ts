/**
 * Encodes the head record, the entry in a ledger's key-value store that points to the last final block.
 * A checksum detects damage to the record. This file also defines the error for a damaged store.
 */
import { keccak_256 } from '@noble/hashes/sha3.js';
import { AppError, isAppError } from '../base/app-error.ts';
import { equalBytes, fromHex, type Hex, toHex } from '../base/bytes.ts';
import { DecodeError, Decoder, Encoder } from '../base/codec.ts';
import { type LocalizedText, say } from '../base/sentence.ts';
import { headKey, type StoreView } from './ledger-store.ts';

const tag = 'vouchsafe:ledger-store';
const formatVersion = 1;

/** Identifies the last final block, and the network to which the block belongs. */
export interface HeadRecord {
  readonly genesisHash: Hex;
  readonly height: number;
  readonly blockHash: Hex;
}

export function encodeHeadRecord(record: HeadRecord): Uint8Array {
  const content = new Encoder().fixed(fromHex(record.genesisHash), 32).uint(record.height, 8).fixed(fromHex(record.blockHash), 32).finish();
  const body = new Encoder().text(tag).uint(formatVersion, 2).bytes(content).finish();
  return new Encoder().bytes(body).fixed(keccak_256(body), 32).finish();
}

/** Reverses {@link encodeHeadRecord}. @throws AppError `LEDGER_STORE_VERSION`, `LEDGER_STORE_CORRUPT` */
export function decodeHeadRecord(bytes: Uint8Array): HeadRecord {
  try {
    const outer = new Decoder(bytes);
    const body = outer.bytes(1_024);
    if (!equalBytes(outer.fixed(32), keccak_256(body))) throw new DecodeError('checksum does not match');
    outer.finish();
    const decoder = new Decoder(body);
    if (decoder.text(tag.length) !== tag) throw new DecodeError('not a head record');
    const version = decoder.count(2);
    if (version > formatVersion) throw newerVersion(version);
    const content = new Decoder(decoder.bytes(1_024));
    decoder.finish();
    const record = { genesisHash: toHex(content.fixed(32)), height: content.count(8), blockHash: toHex(content.fixed(32)) };
    content.finish();
    return record;
  } catch (error) {
    if (error instanceof DecodeError) throw corruptStore(say`The record of the last final block is damaged (${error.message}).`);
    throw error;
  }
}

/** Returns the height of the last final block in a store. @throws AppError `LEDGER_STORE_CORRUPT` */
export function storedHeight(store: Pick<StoreView, 'get'>): number {
  const bytes = store.get(headKey);
  if (bytes === undefined) throw corruptStore('The ledger folder holds data but no record of its last final block.');
  return decodeHeadRecord(bytes).height;
}

function newerVersion(version: number): AppError {
  return new AppError(
    'LEDGER_STORE_VERSION',
    {
      what: say`The ledger folder has format version ${version}; this program reads version ${formatVersion}.`,
      consequence: 'The ledger was not opened and nothing in it was changed.',
      remedy: 'Start it with the newer version of Vouchsafe that wrote it.',
    },
    { data: { version } },
  );
}

/** Whether the store is damaged or its disk fails. The ledger must then close. */
export function isStoreFailure(error: unknown): boolean {
  return isAppError(error, 'LEDGER_STORE_CORRUPT') || isAppError(error, 'LEDGER_DISK_FAILED');
}

export function corruptStore(what: LocalizedText): AppError {
  return new AppError('LEDGER_STORE_CORRUPT', {
    what,
    consequence: 'The ledger on this disk cannot be trusted and was not opened. The other validators are not affected.',
    remedy:
      'Check the disk, then move the ledger folder away and start the validator again. The validator then copies the ledger from the other validators.',
  });
}

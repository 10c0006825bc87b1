/**
 * Decrypts a dataset's file, and streams its content, the payload. A sealed payload has a second layer of encryption, whose
 * "inner key" comes with an offer. That layer is removed too.
 */

import { type AppError, isAppError } from '../../base/app-error.ts';
import type { ErrorCode } from '../../base/error-codes/index.ts';
import type { FileLabel } from '../../crypto/file-stream.ts';
import { beginsSealed, type PayloadStream } from '../rules/market/sealed-payload.ts';
import { openPayload } from '../rules/seals/payload.ts';
import { readDecrypted } from '../system/encrypted-file.ts';
import { nodeAead } from '../system/node-aead.ts';

/** The key of an encrypted file, and the other parameters that are needed to decrypt the file. */
export interface TableKey {
  readonly key: Uint8Array;
  readonly label: FileLabel;
  readonly innerKey?: Uint8Array | undefined;
}

/** `origin` is the sealed payload's statement of who made it, which the caller must verify. It is null if the payload is not sealed. */
export type Payload = PayloadStream & { readonly origin: string | null };

/** The error codes that mean that the file cannot be decrypted with the given key. */
const undecryptable: readonly ErrorCode[] = [
  'FILE_NOT_ENCRYPTED',
  'FILE_NEWER_VERSION',
  'FILE_HEADER_INVALID',
  'FILE_TRUNCATED',
  'FILE_TRAILING_BYTES',
  'FILE_CHANGED',
];

export function isUndecryptable(error: unknown): error is AppError {
  return isAppError(error) && undecryptable.includes(error.code);
}

/** Thrown for a sealed payload if the reader has no inner key. */
export class PayloadIsSealed extends Error {
  override name = 'PayloadIsSealed';

  constructor() {
    super('the data is sealed, and its offer has no key to the seal');
  }
}

/** Calls `read` with the decrypted payload. @throws PayloadIsSealed, MalformedTable, and the errors of `readDecrypted` */
export function readPayload<Result>(
  inputPath: string,
  { key, label, innerKey }: TableKey,
  signal: AbortSignal | undefined,
  read: (payload: Payload) => Promise<Result>,
): Promise<Result> {
  return readDecrypted({ inputPath, encapsulatedKey: key, label, ...(signal ? { signal } : {}) }, async (blocks) => {
    // The first block has a whole chunk of at least 4 KiB, or the whole file.
    const first: Uint8Array = (await blocks[Symbol.asyncIterator]().next()).value ?? new Uint8Array();
    const decrypted = { bytes: label.plaintextBytes, pieces: startingWith(first, blocks) };
    if (!beginsSealed(first)) return read({ ...decrypted, origin: null });
    if (innerKey === undefined) throw new PayloadIsSealed();
    return read(await openPayload(nodeAead, innerKey, decrypted));
  });
}

async function* startingWith(first: Uint8Array, rest: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  yield first;
  yield* rest;
}

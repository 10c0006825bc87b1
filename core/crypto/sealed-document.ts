/**
 * Encrypts a JSON value with a passphrase (Argon2id) or a key (docs/spec/formats-files.md, "Encrypted documents").
 * Each encryption uses a fresh salt, so no AES-256-GCM key is reused. Errors never contain secrets.
 * The document's name and its file header are authenticated, so one document cannot be substituted for another.
 */
import { hkdf } from '@noble/hashes/hkdf.js';
import { sha256 } from '@noble/hashes/sha2.js';
import { AppError } from '../base/app-error.ts';
import { assert } from '../base/assert.ts';
import { concatBytes, equalBytes, utf8 } from '../base/bytes.ts';
import { Decoder, Encoder } from '../base/codec.ts';
import type { Random } from '../base/ports.ts';
import { type Sentence, say } from '../base/sentence.ts';
import { type Aead, aeadNonceBytes, aeadTagBytes } from './aead.ts';

/** The Argon2id parameters, which set the cost of guessing a passphrase. */
export interface PassphraseCost {
  readonly memoryKibibytes: number;
  readonly passes: number;
  readonly lanes: number;
}

/** The second option that RFC 9106 recommends (64 MiB, three passes), but with one lane. One hash takes about half a second. */
const passphraseCostDefault: PassphraseCost = { memoryKibibytes: 64 * 1024, passes: 3, lanes: 1 };
/**
 * The highest cost that a document may specify. At this cost, one hash takes a few seconds.
 * Without this limit, a hostile file could demand any amount of memory and time.
 */
const passphraseCostMax: PassphraseCost = { memoryKibibytes: 256 * 1024, passes: 10, lanes: 4 };
const passphraseLengthMin = 8;
export const passphraseLengthMax = 1024;
export const documentBytesMax = 16 << 20;

/** Argon2id (RFC 9106, version 0x13) with a result of 32 bytes. */
interface PassphraseHash {
  argon2id(passphrase: Uint8Array, salt: Uint8Array, cost: PassphraseCost): Promise<Uint8Array>;
}

export interface SealingPorts {
  readonly aead: Aead;
  readonly passphraseHash: PassphraseHash;
  readonly random: Random;
}

/** The secret that locks a document: a person's passphrase, or a 32-byte key that is stored elsewhere. */
export type DocumentLock = { readonly passphrase: string; readonly cost?: PassphraseCost } | { readonly key: Uint8Array };

const magic = utf8('vouchdoc');
const formatVersion = 1;
const saltBytes = 32;
const headerDigestBytes = 8;
const checkBytes = 16;
const prefixBytes = magic.length + 2;
/** The header starts with the prefix (magic bytes and version). Next come the lock type, the three Argon2id parameters and the salt. */
const headerBytes = prefixBytes + 1 + 4 + 4 + 1 + saltBytes;
const overheadBytes = headerBytes + headerDigestBytes + checkBytes + aeadTagBytes;

const lockKinds = { passphrase: 1, key: 2 } as const;

/**
 * Encrypts a JSON value as the document `name`.
 * The result includes a digest of its header, and a check value that is derived from the passphrase or key.
 * These two values let `openDocument` distinguish between a damaged document and a wrong passphrase.
 */
export async function sealDocument(ports: SealingPorts, name: string, lock: DocumentLock, value: unknown): Promise<Uint8Array> {
  const text = JSON.stringify(value);
  assert(text !== undefined, 'a document must be a JSON value');
  const plaintext = utf8(text);
  if (plaintext.length > documentBytesMax)
    throw new AppError(
      'SEALED_TOO_LARGE',
      {
        what: say`The document ${name} is too large to be saved in encrypted form. It has ${plaintext.length} bytes, and the limit is ${documentBytesMax} bytes.`,
        consequence: 'It was not saved; its last saved state is unchanged.',
        remedy: 'Move large data to a file of its own and keep only its key and digest in the document.',
      },
      { data: { name, bytes: plaintext.length } },
    );
  const salt = ports.random.bytes(saltBytes);
  const cost = 'passphrase' in lock ? (lock.cost ?? passphraseCostDefault) : { memoryKibibytes: 0, passes: 0, lanes: 0 };
  const header = new Encoder()
    .fixed(magic, magic.length)
    .uint(formatVersion, 2)
    .uint('passphrase' in lock ? lockKinds.passphrase : lockKinds.key, 1)
    .uint(cost.memoryKibibytes, 4)
    .uint(cost.passes, 4)
    .uint(cost.lanes, 1)
    .fixed(salt, saltBytes)
    .finish();
  const { key, check } = await deriveKeys(ports, lock, salt, cost);
  const body = new Uint8Array(plaintext.length + aeadTagBytes);
  ports.aead.key(key).sealInto(body, new Uint8Array(aeadNonceBytes), associatedData(name, header), plaintext);
  return concatBytes(header, headerDigest(header), check, body);
}

/**
 * Decrypts the document called `name`. The result is a JSON value of unknown shape, which the caller must validate.
 * @throws AppError `SEALED_DAMAGED` if the bytes are not a sealed document, or if the header or body was changed.
 * Also `SEALED_NEWER_VERSION`, `SEALED_COST_REFUSED`, `SEALED_OTHER_LOCK`, `SEALED_WRONG_PASSPHRASE` and `SEALED_WRONG_KEY`.
 */
export async function openDocument(ports: SealingPorts, name: string, lock: DocumentLock, sealed: Uint8Array): Promise<unknown> {
  if (sealed.length < prefixBytes || !equalBytes(sealed.subarray(0, magic.length), magic)) throw damaged(name, say`its header is missing`);
  const fields = new Decoder(sealed.subarray(magic.length));
  const version = fields.count(2);
  if (version > formatVersion)
    throw new AppError(
      'SEALED_NEWER_VERSION',
      {
        what: say`The encrypted document ${name} has format version ${version}, but this version of Vouchsafe reads only format version ${formatVersion}.`,
        consequence: 'It was not opened and not changed.',
        remedy: 'Open it with the version of Vouchsafe that wrote it, or a newer one.',
      },
      { data: { name, version } },
    );
  if (sealed.length < overheadBytes) throw damaged(name, say`it ends early`);
  const header = sealed.subarray(0, headerBytes);
  if (!equalBytes(headerDigest(header), sealed.subarray(headerBytes, headerBytes + headerDigestBytes)) || version !== formatVersion)
    throw damaged(name, say`its header was changed`);
  const kind = fields.count(1);
  const cost = { memoryKibibytes: fields.count(4), passes: fields.count(4), lanes: fields.count(1) };
  const salt = fields.fixed(saltBytes);
  const wantedKind = 'passphrase' in lock ? lockKinds.passphrase : lockKinds.key;
  if (kind !== wantedKind)
    throw new AppError(
      'SEALED_OTHER_LOCK',
      {
        what:
          kind === lockKinds.passphrase
            ? say`The encrypted document ${name} is locked with a passphrase, not by a stored key.`
            : say`The encrypted document ${name} is locked by a stored key, not with a passphrase.`,
        consequence: 'It was not opened and not changed.',
        remedy: 'Use the same method that locked the document.',
      },
      { data: { name } },
    );
  if (kind === lockKinds.passphrase && !isCostAllowed(cost))
    throw new AppError(
      'SEALED_COST_REFUSED',
      {
        what: say`Opening ${name} would take ${cost.memoryKibibytes} KiB of memory and ${cost.passes} passes, which exceeds the limits of Vouchsafe.`,
        consequence: 'It was not opened: the file was not written by this program, or was changed.',
        remedy: 'Restore the file from a backup.',
      },
      { data: { name, ...cost } },
    );
  const { key, check } = await deriveKeys(ports, lock, salt, cost);
  const bodyStart = headerBytes + headerDigestBytes + checkBytes;
  if (!equalBytes(check, sealed.subarray(headerBytes + headerDigestBytes, bodyStart))) throw wrongLock(name, lock);
  const body = sealed.subarray(bodyStart);
  const plaintext = new Uint8Array(body.length - aeadTagBytes);
  if (!ports.aead.key(key).openInto(plaintext, new Uint8Array(aeadNonceBytes), associatedData(name, header), body))
    throw damaged(name, say`its content was changed, or the file was renamed`);
  return JSON.parse(new TextDecoder('utf-8', { fatal: true }).decode(plaintext));
}

/**
 * Refuses a passphrase that is too short or too long.
 * @throws AppError `PASSPHRASE_TOO_SHORT` or `PASSPHRASE_TOO_LONG`
 */
export function requireAcceptablePassphrase(passphrase: string): void {
  const length = [...passphrase.normalize('NFKC')].length;
  if (length >= passphraseLengthMin && length <= passphraseLengthMax) return;
  const short = length < passphraseLengthMin;
  throw new AppError(
    short ? 'PASSPHRASE_TOO_SHORT' : 'PASSPHRASE_TOO_LONG',
    {
      what: short
        ? say`The passphrase has ${length} characters; at least ${passphraseLengthMin} are needed.`
        : say`The passphrase has ${length} characters; at most ${passphraseLengthMax} are allowed.`,
      consequence: 'Nothing was encrypted with this passphrase.',
      remedy: 'Choose a passphrase of an allowed length, such as several unrelated words.',
    },
    { data: { length } },
  );
}

function isCostAllowed(cost: PassphraseCost): boolean {
  return (
    cost.lanes >= 1 &&
    cost.lanes <= passphraseCostMax.lanes &&
    cost.passes >= 1 &&
    cost.passes <= passphraseCostMax.passes &&
    cost.memoryKibibytes >= 8 * cost.lanes &&
    cost.memoryKibibytes <= passphraseCostMax.memoryKibibytes
  );
}

async function deriveKeys(
  ports: SealingPorts,
  lock: DocumentLock,
  salt: Uint8Array,
  cost: PassphraseCost,
): Promise<{ readonly key: Uint8Array; readonly check: Uint8Array }> {
  if ('key' in lock) assert(lock.key.length === 32, 'a key that seals documents must have 32 bytes');
  const root = 'key' in lock ? lock.key : await ports.passphraseHash.argon2id(utf8(lock.passphrase.normalize('NFKC')), salt, cost);
  return {
    key: hkdf(sha256, root, salt, utf8('vouchsafe:1:sealed:key'), 32),
    check: hkdf(sha256, root, salt, utf8('vouchsafe:1:sealed:check'), checkBytes),
  };
}

function headerDigest(header: Uint8Array): Uint8Array {
  return sha256(header).subarray(0, headerDigestBytes);
}

function associatedData(name: string, header: Uint8Array): Uint8Array {
  return new Encoder().text('vouchsafe:1:sealed').text(name).bytes(header).finish();
}

function damaged(name: string, how: Sentence): AppError {
  return new AppError(
    'SEALED_DAMAGED',
    {
      what: say`The encrypted document ${name} is damaged: ${how}.`,
      consequence: 'Nothing was read from it, and it was not changed.',
      remedy: 'Restore the document from a backup. Members can also restore their keys from the recovery phrase.',
    },
    { data: { name } },
  );
}

function wrongLock(name: string, lock: DocumentLock): AppError {
  return 'passphrase' in lock
    ? new AppError(
        'SEALED_WRONG_PASSPHRASE',
        {
          what: say`The passphrase does not open ${name}.`,
          consequence: 'The document is intact and was not changed.',
          remedy: 'Check capital letters and the keyboard layout, then try again.',
        },
        { data: { name } },
      )
    : new AppError(
        'SEALED_WRONG_KEY',
        {
          what: say`The stored key does not open ${name}.`,
          consequence: 'The document is intact and was not changed.',
          remedy: 'Use the keychain that was used to create this home, or restore the home from your recovery phrase.',
        },
        { data: { name } },
      );
}

/**
 * Tests sealed documents. The output must equal the known answers (test vectors) and the output of a reference implementation.
 * Damaged documents, wrong passphrases and hostile headers must be refused.
 */
import { createCipheriv, createHash, hkdfSync } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { argon2id } from '@noble/hashes/argon2.js';
import { describe, expect, test } from 'vitest';
import { isAppError } from '../../../../core/base/app-error.ts';
import { concatBytes, fromHex, toHex, utf8 } from '../../../../core/base/bytes.ts';
import { Encoder } from '../../../../core/base/codec.ts';
import {
  type DocumentLock,
  documentBytesMax,
  openDocument,
  requireAcceptablePassphrase,
  sealDocument,
} from '../../../../core/crypto/sealed-document.ts';
import { systemSealing } from '../../../../core/platform/home/argon2id.ts';

const vector = JSON.parse(readFileSync(new URL('../../../vectors/sealed-document.json', import.meta.url), 'utf8')) as {
  name: string;
  value: unknown;
  salt: string;
  passphrase: string;
  cost: { memoryKibibytes: number; passes: number; lanes: number };
  sealedWithPassphrase: string;
  key: string;
  sealedWithKey: string;
};
const { name, value, passphrase, cost } = vector;
const byPassphrase: DocumentLock = { passphrase, cost };
const byKey: DocumentLock = { key: fromHex(vector.key) };
const sealedByPassphrase = fromHex(vector.sealedWithPassphrase);
const sealedByKey = fromHex(vector.sealedWithKey);
const headerBytes = 8 + 2 + 1 + 4 + 4 + 1 + 32;

async function failureOf(sealed: Uint8Array, lock: DocumentLock = byPassphrase, as = name): Promise<{ code: string; message: string }> {
  try {
    await openDocument(systemSealing, as, lock, sealed);
  } catch (error) {
    if (isAppError(error)) return { code: error.code, message: JSON.stringify([error.message, error.data, String(error.cause)]) };
    throw error;
  }
  return { code: 'opened', message: '' };
}

/** Changes the header and recomputes the header's digest. An attacker can do both without the passphrase. */
function withHeader(sealed: Uint8Array, change: (header: DataView) => void): Uint8Array {
  const header = sealed.slice(0, headerBytes);
  change(new DataView(header.buffer));
  return concatBytes(header, createHash('sha256').update(header).digest().subarray(0, 8), sealed.subarray(headerBytes + 8));
}

describe('sealed documents', () => {
  test('match the known answers', async () => {
    const ports = { ...systemSealing, random: { bytes: () => fromHex(vector.salt) } };
    expect(toHex(await sealDocument(ports, name, byPassphrase, value))).toBe(vector.sealedWithPassphrase);
    expect(toHex(await sealDocument(ports, name, byKey, value))).toBe(vector.sealedWithKey);
    expect(await openDocument(systemSealing, name, byPassphrase, sealedByPassphrase)).toEqual(value);
    expect(await openDocument(systemSealing, name, byKey, sealedByKey)).toEqual(value);
  });

  test('match a reference implementation on @noble/hashes and node:crypto', () => {
    const salt = fromHex(vector.salt);
    const header = concatBytes(
      utf8('vouchdoc'),
      new Encoder().uint(1, 2).uint(1, 1).uint(cost.memoryKibibytes, 4).uint(cost.passes, 4).uint(cost.lanes, 1).finish(),
      salt,
    );
    const root = argon2id(utf8(passphrase), salt, { m: cost.memoryKibibytes, t: cost.passes, p: cost.lanes });
    const key = new Uint8Array(hkdfSync('sha256', root, salt, 'vouchsafe:1:sealed:key', 32));
    const check = new Uint8Array(hkdfSync('sha256', root, salt, 'vouchsafe:1:sealed:check', 16));
    const cipher = createCipheriv('aes-256-gcm', key, new Uint8Array(12));
    cipher.setAAD(new Encoder().text('vouchsafe:1:sealed').text(name).bytes(header).finish());
    const digest = createHash('sha256').update(header).digest().subarray(0, 8);
    const body = concatBytes(cipher.update(JSON.stringify(value)), cipher.final(), cipher.getAuthTag());
    expect(toHex(concatBytes(header, digest, check, body))).toBe(vector.sealedWithPassphrase);
  });

  test('a wrong passphrase or key is distinguished from damage', async () => {
    expect((await failureOf(sealedByPassphrase, { passphrase: 'correct horse battery' })).code).toBe('SEALED_WRONG_PASSPHRASE');
    expect((await failureOf(sealedByKey, { key: new Uint8Array(32) })).code).toBe('SEALED_WRONG_KEY');
    const otherLock = (text: string) => ({ code: 'SEALED_OTHER_LOCK', message: expect.stringContaining(text) });
    expect(await failureOf(sealedByKey)).toEqual(otherLock('is locked by a stored key'));
    expect(await failureOf(sealedByPassphrase, byKey)).toEqual(otherLock('is locked with a passphrase'));
  });

  test('passphrases are normalized with NFKC', async () => {
    const sealed = await sealDocument(systemSealing, name, { passphrase: 'caf\u00e9 caf\u00e9', cost }, value);
    expect(await openDocument(systemSealing, name, { passphrase: 'cafe\u0301 cafe\u0301' }, sealed)).toEqual(value);
  });

  test('a changed byte is reported as damage, except in the version field and in the check value of the passphrase', async () => {
    for (let index = 0; index < sealedByPassphrase.length; index++) {
      const changed = sealedByPassphrase.slice();
      changed[index] = (changed[index] ?? 0) ^ 0x10;
      const inVersion = index === 8 || index === 9;
      const inCheck = index >= headerBytes + 8 && index < headerBytes + 24;
      expect((await failureOf(changed)).code).toBe(
        inVersion ? 'SEALED_NEWER_VERSION' : inCheck ? 'SEALED_WRONG_PASSPHRASE' : 'SEALED_DAMAGED',
      );
    }
  });

  test('a truncated or extended document counts as damaged', async () => {
    for (let length = 0; length < sealedByPassphrase.length; length++)
      expect((await failureOf(sealedByPassphrase.subarray(0, length))).code).toBe('SEALED_DAMAGED');
    expect((await failureOf(concatBytes(sealedByPassphrase, new Uint8Array(1)))).code).toBe('SEALED_DAMAGED');
  });

  test('a renamed document counts as damaged', async () => {
    expect((await failureOf(sealedByKey, byKey, 'other')).code).toBe('SEALED_DAMAGED');
  });

  test('a document with a newer format version gets a specific error', async () => {
    const newer = withHeader(sealedByPassphrase, (header) => header.setUint16(8, 2));
    for (const sealed of [newer, newer.subarray(0, 10)]) expect((await failureOf(sealed)).code).toBe('SEALED_NEWER_VERSION');
  });

  test('a document with format version 0 counts as damaged, even if the passphrase is wrong too', async () => {
    const sealed = withHeader(sealedByPassphrase, (header) => header.setUint16(8, 0));
    expect((await failureOf(sealed, { passphrase: 'another passphrase' })).code).toBe('SEALED_DAMAGED');
  });

  test('a document may have the maximum size, and no more', async () => {
    const seal = (bytes: number) => sealDocument(systemSealing, name, byKey, 'x'.repeat(bytes - '""'.length));
    expect((await seal(documentBytesMax)).length).toBeGreaterThan(documentBytesMax);
    await expect(seal(documentBytesMax + 1).then(({ length }) => length)).rejects.toMatchObject({ code: 'SEALED_TOO_LARGE' });
  });

  test('a hostile header cannot demand excessive memory or time', async () => {
    const memory = withHeader(sealedByPassphrase, (header) => header.setUint32(11, 10 << 20));
    const passes = withHeader(sealedByPassphrase, (header) => header.setUint32(15, 1_000_000));
    const lanes = withHeader(sealedByPassphrase, (header) => header.setUint8(19, 255));
    const none = withHeader(sealedByPassphrase, (header) => header.setUint32(15, 0));
    for (const sealed of [memory, passes, lanes, none]) expect((await failureOf(sealed)).code).toBe('SEALED_COST_REFUSED');
  });

  test.each([
    [{ memoryKibibytes: 256 * 1024, passes: 10, lanes: 4 }, 'opened'],
    [{ memoryKibibytes: 32, passes: 1, lanes: 4 }, 'opened'],
    [{ memoryKibibytes: 31, passes: 1, lanes: 4 }, 'SEALED_COST_REFUSED'],
    [{ memoryKibibytes: 64, passes: 1, lanes: 5 }, 'SEALED_COST_REFUSED'],
    [{ memoryKibibytes: 64, passes: 1, lanes: 0 }, 'SEALED_COST_REFUSED'],
  ])('the cost %o at the limits gives the result %s', async (limit, expected) => {
    const ports = { ...systemSealing, passphraseHash: { argon2id: async () => new Uint8Array(32) } };
    const sealed = await sealDocument(ports, name, { passphrase, cost: limit }, 'opened');
    expect(await openDocument(ports, name, { passphrase }, sealed).catch(({ code }) => code)).toBe(expected);
  });

  test('a short key and a value that is not JSON each fail an assertion', async () => {
    await expect(sealDocument(systemSealing, name, { key: new Uint8Array(31) }, value)).rejects.toThrow('32 bytes');
    await expect(sealDocument(systemSealing, name, byKey, undefined)).rejects.toThrow('must be a JSON value');
  });

  test('no error reveals the passphrase, the key or the content', async () => {
    const damagedBody = sealedByPassphrase.slice();
    damagedBody.set([1, 2, 3], damagedBody.length - 3);
    const messages = [
      (await failureOf(sealedByPassphrase, { passphrase: 'a wrong passphrase' })).message,
      (await failureOf(damagedBody)).message,
      (await failureOf(sealedByKey, { key: new Uint8Array(32).fill(0xab) })).message,
    ].join();
    for (const secret of [passphrase, 'a wrong passphrase', 'hello', 'abab', vector.key.slice(2, 20)])
      expect(messages).not.toContain(secret);
  });

  test('sealing a value twice gives different salts and ciphertexts', async () => {
    const one = await sealDocument(systemSealing, name, byKey, value);
    const two = await sealDocument(systemSealing, name, byKey, value);
    expect(toHex(one.subarray(20, 52))).not.toBe(toHex(two.subarray(20, 52)));
    expect(toHex(one.subarray(headerBytes + 24))).not.toBe(toHex(two.subarray(headerBytes + 24)));
  });

  test('a passphrase has from 8 to 1024 characters', () => {
    expect(() => requireAcceptablePassphrase('1234567')).toThrow(expect.objectContaining({ code: 'PASSPHRASE_TOO_SHORT' }));
    expect(() => requireAcceptablePassphrase('x'.repeat(1025))).toThrow(expect.objectContaining({ code: 'PASSPHRASE_TOO_LONG' }));
    expect(() => requireAcceptablePassphrase('1234567')).toThrow('at least 8');
    expect(() => requireAcceptablePassphrase('x'.repeat(1025))).toThrow('at most 1');
    for (const length of [8, 1024]) expect(() => requireAcceptablePassphrase('x'.repeat(length))).not.toThrow();
  });
});

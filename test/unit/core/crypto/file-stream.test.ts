/**
 * Tests the format of encrypted files. The output must equal the known answers (test vectors) and the output of a reference implementation.
 * Invalid headers and truncated files must be refused.
 */
import { createCipheriv, createHash, hkdfSync } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { isAppError } from '../../../../core/base/app-error.ts';
import { AssertionError } from '../../../../core/base/assert.ts';
import { concatBytes, fromHex, toHex } from '../../../../core/base/bytes.ts';
import {
  chunkBytesMax,
  chunkBytesMin,
  chunkCount,
  ciphertextLength,
  decodeFileHeader,
  encodeFileHeader,
  FileOpener,
  FileSealer,
  fileHeaderBytes,
  fileRefused,
  isChunkSize,
  plaintextBytesMax,
} from '../../../../core/crypto/file-stream.ts';
import { nodeAead } from '../../../../core/platform/system/node-aead.ts';

const vectors = JSON.parse(readFileSync(new URL('../../../vectors/encrypted-file.json', import.meta.url), 'utf8')) as {
  encapsulatedKey: string;
  context: string;
  chunkBytes: number;
  files: { plaintextBytes: number; ciphertextBytes: number; ciphertext?: string; ciphertextSha256: string }[];
};
const context = fromHex(vectors.context);
const { chunkBytes } = vectors;
const header = { chunkBytes };
const freshKey = () => fromHex(vectors.encapsulatedKey);
const plaintextOf = (length: number) => Uint8Array.from({ length }, (_, index) => index % 251);

/** Encrypts a plaintext with the product's implementation and returns the chunks. */
function sealAll(plaintext: Uint8Array): Uint8Array[] {
  const sealer = new FileSealer(nodeAead, freshKey(), context, header);
  const chunks = chunkCount(plaintext.length, chunkBytes);
  return Array.from({ length: chunks }, (_, index) => {
    const part = plaintext.subarray(index * chunkBytes, (index + 1) * chunkBytes);
    const sealed = new Uint8Array(part.length + 16);
    sealer.seal(sealed, part, index === chunks - 1);
    return sealed;
  });
}

/** A reference implementation of the format on node:crypto. */
function encryptPlainly(plaintext: Uint8Array): Uint8Array {
  const head = fromHex('0x766f756368656e63000100001000');
  const key = new Uint8Array(hkdfSync('sha256', freshKey(), head, 'vouchsafe:1:file', 32));
  const parts: Uint8Array[] = [head];
  const chunks = Math.max(1, Math.ceil(plaintext.length / chunkBytes));
  for (let index = 0; index < chunks; index++) {
    const nonce = Buffer.alloc(12);
    nonce.writeUInt32BE(index, 7);
    nonce[11] = index === chunks - 1 ? 1 : 0;
    const cipher = createCipheriv('aes-256-gcm', key, nonce);
    cipher.setAAD(context);
    parts.push(cipher.update(plaintext.subarray(index * chunkBytes, (index + 1) * chunkBytes)), cipher.final(), cipher.getAuthTag());
  }
  return concatBytes(...parts);
}

describe('the encrypted file', () => {
  test('the product and the reference implementation both give the known answers', () => {
    for (const vector of vectors.files) {
      const plaintext = plaintextOf(vector.plaintextBytes);
      const ciphertext = concatBytes(encodeFileHeader(header), ...sealAll(plaintext));
      expect(toHex(new Uint8Array(createHash('sha256').update(ciphertext).digest()))).toBe(vector.ciphertextSha256);
      if (vector.ciphertext !== undefined) expect(toHex(ciphertext)).toBe(vector.ciphertext);
      expect(ciphertext.length).toBe(vector.ciphertextBytes);
      expect(ciphertextLength(vector.plaintextBytes, chunkBytes)).toBe(vector.ciphertextBytes);
      expect(encryptPlainly(plaintext)).toEqual(ciphertext);
    }
  });

  test('the chunk counter in the nonce does not wrap after 255', () => {
    const nonces: string[] = [];
    const recording = { key: () => ({ sealInto: (_: Uint8Array, nonce: Uint8Array) => nonces.push(toHex(nonce)), openInto: () => true }) };
    const sealer = new FileSealer(recording, freshKey(), context, header);
    for (let index = 0; index < 300; index++) sealer.seal(new Uint8Array(chunkBytes + 16), new Uint8Array(chunkBytes), index === 299);
    expect(nonces[0]).toBe('0x000000000000000000000000');
    expect(nonces[255]).toBe('0x00000000000000000000ff00');
    expect(nonces[256]).toBe('0x000000000000000000010000');
    expect(nonces[299]).toBe('0x000000000000000000012b01');
    expect(new Set(nonces).size).toBe(300);
  });

  test('chunk sizes are the powers of two from 4 KiB to 4 MiB', () => {
    expect([chunkBytesMin, 65_536, chunkBytesMax].every(isChunkSize)).toBe(true);
    expect([0, 1, 2048, 4095, 5000, 65_537, 2 * chunkBytesMax, 4096.5, -4096, Number.NaN].some(isChunkSize)).toBe(false);
  });

  test('a wrong format, a newer version and a bad chunk size each get a specific error', () => {
    const good = encodeFileHeader(header);
    expect(decodeFileHeader(good)).toEqual(header);
    const codeOf = (bytes: Uint8Array): string => {
      try {
        decodeFileHeader(bytes);
      } catch (error) {
        if (isAppError(error)) return error.code;
        throw error;
      }
      return 'accepted';
    };
    const patched = (offset: number, value: number): Uint8Array => {
      const bytes = good.slice();
      bytes[offset] = value;
      return bytes;
    };
    for (let length = 0; length < fileHeaderBytes; length++) expect(codeOf(good.subarray(0, length))).toBe('FILE_NOT_ENCRYPTED');
    for (let offset = 0; offset < 8; offset++) expect(codeOf(patched(offset, 0))).toBe('FILE_NOT_ENCRYPTED');
    expect(codeOf(patched(9, 2))).toBe('FILE_NEWER_VERSION');
    expect(codeOf(patched(9, 0))).toBe('FILE_HEADER_INVALID');
    expect(codeOf(patched(12, 0x11))).toBe('FILE_HEADER_INVALID');
    expect(codeOf(patched(10, 0xff))).toBe('FILE_HEADER_INVALID');
  });

  test('changing the chunk size in the header changes the key', () => {
    const [sealed] = sealAll(plaintextOf(100));
    const opener = new FileOpener(nodeAead, freshKey(), context, { chunkBytes: 2 * chunkBytes });
    expect(opener.open(new Uint8Array(100), sealed ?? new Uint8Array(16), true)).toBe('changed');
  });

  test('a truncated or extended file is distinguished from a changed chunk', () => {
    const chunks = sealAll(plaintextOf(3 * chunkBytes));
    const openerAt = (index: number) => {
      const opener = new FileOpener(nodeAead, freshKey(), context, header);
      for (const chunk of chunks.slice(0, index)) expect(opener.open(new Uint8Array(chunkBytes), chunk, false)).toBeNull();
      return opener;
    };
    const plaintext = new Uint8Array(chunkBytes);
    const [first, second, third] = chunks as [Uint8Array, Uint8Array, Uint8Array];
    expect(openerAt(1).open(plaintext, second, true)).toBe('truncated');
    expect(openerAt(2).open(plaintext, third, false)).toBe('trailing');
    expect(openerAt(1).open(plaintext, third, true)).toBe('changed');
    expect(openerAt(1).open(plaintext, first, false)).toBe('changed');
    expect(openerAt(1).open(new Uint8Array(0), second.subarray(0, 16), true)).toBe('truncated');
    expect(openerAt(1).open(new Uint8Array(0), second.subarray(0, 3), true)).toBe('truncated');
    expect(plaintext).toEqual(new Uint8Array(chunkBytes));
    expect((['truncated', 'trailing', 'changed'] as const).map((defect) => fileRefused(defect, 4).code)).toEqual([
      'FILE_TRUNCATED',
      'FILE_TRAILING_BYTES',
      'FILE_CHANGED',
    ]);
    expect([0, 4].map((chunk) => fileRefused('changed', chunk).message.includes('the key belongs to another file'))).toEqual([true, false]);
  });

  test('a reused key, a chunk after the last chunk, and a short middle chunk each fail an assertion', () => {
    const key = freshKey();
    const sealer = new FileSealer(nodeAead, key, context, header);
    expect(() => new FileSealer(nodeAead, key, context, header)).toThrow('fresh key');
    expect(() => sealer.seal(new Uint8Array(20), new Uint8Array(4), false)).toThrow('full');
    sealer.seal(new Uint8Array(20), new Uint8Array(4), true);
    expect(() => sealer.seal(new Uint8Array(20), new Uint8Array(4), true)).toThrow('last chunk');
  });

  test('a last chunk may be neither too long, nor empty after other chunks', () => {
    const sealer = new FileSealer(nodeAead, freshKey(), context, header);
    const seal = (length: number, last: boolean) => sealer.seal(new Uint8Array(length + 16), new Uint8Array(length), last);
    seal(chunkBytes, false);
    for (const length of [0, chunkBytes + 1]) expect(() => seal(length, true)).toThrow('full');
  });

  test('invalid lengths and chunk sizes each fail an assertion', () => {
    expect(chunkCount(plaintextBytesMax, chunkBytes)).toBe(2 ** 28);
    for (const length of [-1, 0.5, plaintextBytesMax + 1]) expect(() => chunkCount(length, chunkBytes)).toThrow(AssertionError);
    expect(() => chunkCount(1, 5000)).toThrow(AssertionError);
    expect(() => encodeFileHeader({ chunkBytes: 5000 })).toThrow(AssertionError);
    expect(() => new FileOpener(nodeAead, new Uint8Array(31), context, header)).toThrow('32 bytes');
    expect(() => new FileOpener(nodeAead, freshKey(), context, header).open(new Uint8Array(4), new Uint8Array(20), false)).toThrow('full');
  });
});

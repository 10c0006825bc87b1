/**
 * Derives every key from the standard test phrase of BIP-39, and compares the keys with known answers (test vectors).
 * As a cross-check, ethers derives the accounts, and the HKDF of node:crypto derives the request keys and the applicant key.
 * Request keys sign HTTP requests, and the applicant key signs an application for membership. Other tests cover invalid phrases.
 */
import { hkdfSync } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { HDNodeWallet } from 'ethers';
import { describe, expect, test } from 'vitest';
import { isAppError } from '../../../../core/base/app-error.ts';
import { AssertionError } from '../../../../core/base/assert.ts';
import { fromHex, toHex } from '../../../../core/base/bytes.ts';
import {
  applicantKey,
  createPhrase,
  delegateSeed,
  parsePhrase,
  pseudonymKeys,
  seedOfPhrase,
  storedSeed,
} from '../../../../core/crypto/key-derivation.ts';

interface AccountVector {
  index: number;
  path: string;
  address: string;
  privateKey: string;
}
const vectors = JSON.parse(readFileSync(new URL('../../../vectors/keys-from-phrase.json', import.meta.url), 'utf8')) as {
  phrase: string;
  seed: string;
  pseudonyms: (AccountVector & Record<'requestPrivateKey' | 'requestPublicKey' | 'messagePrivateKey' | 'messagePublicKey', string>)[];
  applicantPublicKey: string;
};

function codeOf(text: string): { code: string; data: unknown; message: string } {
  try {
    parsePhrase(text);
  } catch (error) {
    if (isAppError(error)) return { code: error.code, data: error.data, message: error.message };
    throw error;
  }
  throw new Error('the phrase was accepted');
}

describe('keys of the standard test phrase', async () => {
  const seed = await seedOfPhrase(vectors.phrase);

  test('the seed matches the BIP-39 vectors (no BIP-39 passphrase)', () => {
    expect(toHex(seed)).toBe(vectors.seed);
    expect(vectors.seed).toMatch(/^0x408b285c123836004f4b8842c89324c1/);
  });

  test('accounts use the BIP-44 paths and have the same addresses as in ethers', () => {
    for (const vector of vectors.pseudonyms) {
      const { account } = pseudonymKeys(seed, vector.index);
      expect(account).toEqual({ privateKey: fromHex(vector.privateKey), address: vector.address });
      expect(HDNodeWallet.fromPhrase(vectors.phrase, undefined, vector.path).address.toLowerCase()).toBe(vector.address);
    }
  });

  test('the request keys and message keys equal the known answers, and node:crypto derives the same request keys', () => {
    for (const vector of vectors.pseudonyms) {
      const keys = pseudonymKeys(seed, vector.index);
      expect(toHex(keys.requestKey.privateKey)).toBe(vector.requestPrivateKey);
      expect(toHex(keys.requestKey.publicKey)).toBe(vector.requestPublicKey);
      expect(toHex(keys.messageKey.privateKey)).toBe(vector.messagePrivateKey);
      expect(toHex(keys.messageKey.publicKey)).toBe(vector.messagePublicKey);
      const twin = hkdfSync('sha256', seed, '', `vouchsafe:1:request-key:${vector.index}`, 32);
      expect(toHex(new Uint8Array(twin))).toBe(vector.requestPrivateKey);
    }
  });

  test('the applicant key equals the known answer, and node:crypto derives the same key', () => {
    const key = applicantKey(seed);
    expect(toHex(key.publicKey)).toBe(vectors.applicantPublicKey);
    expect(toHex(key.privateKey)).toBe(toHex(new Uint8Array(hkdfSync('sha256', seed, '', 'vouchsafe:1:applicant-key', 32))));
  });

  test.each(Object.entries({ pseudonymKeys, delegateSeed }))('%s accepts only the whole numbers from 0 to 2^31 - 1', (_, derive) => {
    expect(derive(seed, 2 ** 31 - 1)).not.toEqual(derive(seed, 0));
    for (const index of [-1, 0.5, 2 ** 31]) expect(() => derive(seed, index)).toThrow(AssertionError);
  });

  test('a stored seed must have 64 bytes', () => {
    expect(storedSeed(seed)).toBe(seed);
    expect(() => storedSeed(seed.subarray(1))).toThrow(AssertionError);
  });

  test('no two keys of a person are equal', () => {
    const keys = [0, 1, 2].flatMap((index) => {
      const pseudonym = pseudonymKeys(seed, index);
      return [pseudonym.account, pseudonym.requestKey, pseudonym.messageKey].map((key) => toHex(key.privateKey));
    });
    expect(new Set([...keys, toHex(applicantKey(seed).privateKey)]).size).toBe(keys.length + 1);
  });
});

describe('phrases', () => {
  test('a created phrase is accepted with any spacing and letter case', () => {
    const phrase = createPhrase({ bytes: (length) => new Uint8Array(length).fill(0x5a) });
    expect(phrase.split(' ')).toHaveLength(24);
    expect(parsePhrase(`\n  ${phrase.toUpperCase().replaceAll(' ', ' \t ')} `)).toBe(phrase);
  });

  test('a wrong word count is reported', () => {
    expect(codeOf('')).toMatchObject({ code: 'PHRASE_WORD_COUNT', data: { wordCount: 0 } });
    expect(codeOf(vectors.phrase.split(' ').slice(1).join(' '))).toMatchObject({ code: 'PHRASE_WORD_COUNT', data: { wordCount: 23 } });
  });

  test('the error for an unknown word gives the position of the word, but not the word itself', () => {
    const words = vectors.phrase.split(' ');
    words[16] = 'abandonn';
    const { code, data, message } = codeOf(words.join(' '));
    expect({ code, data }).toEqual({ code: 'PHRASE_UNKNOWN_WORD', data: { wordNumber: 17 } });
    expect(message).toMatch(/^Word 17 .* of word 17 /);
    expect(message).not.toContain('abandonn');
    expect(codeOf(words.with(0, 'abandonn').join(' ')).data).toEqual({ wordNumber: 1 });
  });

  test('a wrong checksum is distinguished from an unknown word', () => {
    expect(codeOf('abandon '.repeat(24))).toMatchObject({ code: 'PHRASE_WRONG_CHECKSUM' });
  });
});

test("a delegate's seed is the HKDF of its number, and its account is none of the member's", async () => {
  const seed = await seedOfPhrase(vectors.phrase);
  for (const { index, address } of vectors.pseudonyms) {
    const derived = delegateSeed(seed, index);
    expect(derived).toEqual(new Uint8Array(hkdfSync('sha256', seed, '', `vouchsafe:1:delegate-seed:${index}`, 64)));
    expect(pseudonymKeys(derived, 0).account.address).not.toBe(address);
  }
});

/**
 * Derives all keys of a person from a 24-word BIP-39 phrase. Chain accounts use BIP-32 with BIP-44 paths.
 * Other keys are derived from the phrase's seed with HKDF-SHA-256 (RFC 5869).
 * docs/spec/formats.md lists the BIP-44 paths and the HKDF labels.
 * Invariant: each kind of key has a separate label for each pseudonym, so one key reveals nothing about another.
 */
import { secp256k1 } from '@noble/curves/secp256k1.js';
import { hkdf } from '@noble/hashes/hkdf.js';
import { sha256 } from '@noble/hashes/sha2.js';
import { keccak_256 } from '@noble/hashes/sha3.js';
import { HDKey } from '@scure/bip32';
import { entropyToMnemonic, mnemonicToSeedWebcrypto, validateMnemonic } from '@scure/bip39';
import { wordlist } from '@scure/bip39/wordlists/english.js';
import { AppError } from '../base/app-error.ts';
import { assert } from '../base/assert.ts';
import { type Hex, toHex, utf8 } from '../base/bytes.ts';
import { phraseWordCount } from '../base/limits.ts';
import type { Random } from '../base/ports.ts';
import { say } from '../base/sentence.ts';
import { splitPhraseWords } from '../base/typed-text.ts';
import { type MessageKey, messageKeyFrom } from './message-box.ts';
import { nativeCurves } from './native-curves.ts';
import { type RequestKey, requestKeyFrom } from './request-key.ts';

/** The highest index of an account or pseudonym. These indices are non-hardened BIP-32 indices. */
const keyIndexMax = 0x7fff_ffff;

/** The 64-byte BIP-39 seed from which a person's keys are derived. It must be kept as secret as the phrase. */
export type PersonSeed = Uint8Array & { readonly __brand: 'PersonSeed' };

/** A secp256k1 key and its chain address in lower case. */
export interface ChainAccount {
  /** 32 bytes. */
  readonly privateKey: Uint8Array;
  /** 20 bytes as {@link Hex}. */
  readonly address: Hex;
}

/**
 * All keys of one pseudonym, which is one of a person's accounts on the chain.
 * `account` signs transactions, `requestKey` signs requests to services, and `messageKey` decrypts messages.
 */
export interface PseudonymKeys {
  readonly index: number;
  readonly account: ChainAccount;
  readonly requestKey: RequestKey;
  readonly messageKey: MessageKey;
}

/** Generates a recovery phrase of 24 words, with 256 bits of entropy. */
export function createPhrase(random: Random): string {
  return entropyToMnemonic(random.bytes(32), wordlist);
}

/**
 * Returns the phrase in its canonical form: 24 lower-case words, separated by single spaces. Errors never contain a word of the phrase.
 * @throws AppError `PHRASE_WORD_COUNT`, `PHRASE_UNKNOWN_WORD` or `PHRASE_WRONG_CHECKSUM`.
 * For an unknown word, `data.wordNumber` is the word's position, starting at 1.
 */
export function parsePhrase(text: string): string {
  const words = splitPhraseWords(text);
  const consequence = say`No keys were made from the phrase.`;
  if (words.length !== phraseWordCount) {
    throw new AppError(
      'PHRASE_WORD_COUNT',
      {
        what: say`The phrase has ${words.length} words instead of ${phraseWordCount}.`,
        consequence,
        remedy: 'Enter all 24 words in order, separated by spaces.',
      },
      { data: { wordCount: words.length } },
    );
  }
  const unknown = words.findIndex((word) => !wordlist.includes(word));
  if (unknown >= 0) {
    throw new AppError(
      'PHRASE_UNKNOWN_WORD',
      {
        what: say`Word ${unknown + 1} of the phrase is not in the list of words that recovery phrases use (the BIP-39 English list).`,
        consequence,
        remedy: say`Check the spelling of word ${unknown + 1} against your written copy.`,
      },
      { data: { wordNumber: unknown + 1 } },
    );
  }
  const phrase = words.join(' ');
  if (!validateMnemonic(phrase, wordlist)) {
    throw new AppError('PHRASE_WRONG_CHECKSUM', {
      what: 'All 24 words are known, but together they are not a valid phrase: the checksum does not match.',
      consequence,
      remedy: 'A word is wrong, or the order is wrong. Compare each word and its position with your written copy.',
    });
  }
  return phrase;
}

/** Derives the BIP-39 seed of a phrase, without the optional BIP-39 passphrase. Throws the same errors as {@link parsePhrase}. */
export async function seedOfPhrase(phrase: string): Promise<PersonSeed> {
  return (await mnemonicToSeedWebcrypto(parsePhrase(phrase))) as PersonSeed;
}

function chainAccount(seed: PersonSeed, index: number): ChainAccount {
  assert(Number.isInteger(index) && index >= 0 && index <= keyIndexMax, 'key index must be a non-hardened BIP-32 index');
  const { privateKey } = HDKey.fromMasterSeed(seed).derive(`m/44'/60'/1'/0/${index}`);
  assert(privateKey !== null, 'a path from a master seed must have a private key');
  return { privateKey, address: addressOfPrivateKey(privateKey) };
}

/**
 * Returns the chain address of a secp256k1 private key.
 * The address is the last 20 bytes of the Keccak-256 hash of the uncompressed public key.
 */
export function addressOfPrivateKey(privateKey: Uint8Array): Hex {
  const publicKey = nativeCurves().secp256k1?.publicKey(privateKey) ?? secp256k1.getPublicKey(privateKey, false);
  return toHex(keccak_256(publicKey.subarray(1)).subarray(12));
}

function labelledKey(seed: PersonSeed, label: string): Uint8Array {
  return hkdf(sha256, seed, undefined, utf8(`vouchsafe:1:${label}`), 32);
}

/** Derives the keys of pseudonym `index`. The account uses the path `m/44'/60'/1'/0/index`, and the other keys use HKDF labels. */
export function pseudonymKeys(seed: PersonSeed, index: number): PseudonymKeys {
  return {
    index,
    account: chainAccount(seed, index),
    requestKey: requestKeyFrom(labelledKey(seed, `request-key:${index}`)),
    messageKey: messageKeyFrom(labelledKey(seed, `message-key:${index}`)),
  };
}

/**
 * Derives the seed of delegate `number`. A delegate is a home on an unattended computer that acts for a member without the recovery phrase.
 * Its only pseudonym is pseudonym 0 of this seed.
 * The derivation uses HKDF, which is one-way.
 * A BIP-32 child key would be unsafe, because it reveals its siblings to anybody who has the parent's extended public key.
 */
export function delegateSeed(seed: PersonSeed, number: number): PersonSeed {
  assert(Number.isInteger(number) && number >= 0 && number <= keyIndexMax, 'the number of a delegate must be a key index');
  return hkdf(sha256, seed, undefined, utf8(`vouchsafe:1:delegate-seed:${number}`), 64) as PersonSeed;
}

/** Converts the stored bytes of a {@link delegateSeed} back to a seed, and asserts their length. */
export function storedSeed(bytes: Uint8Array): PersonSeed {
  assert(bytes.length === 64, 'a seed must have 64 bytes');
  return bytes as PersonSeed;
}

/**
 * Returns the key that signs a person's application for membership.
 * The key identifies the person to the PKG and never appears on the chain.
 */
export function applicantKey(seed: PersonSeed): RequestKey {
  return requestKeyFrom(labelledKey(seed, 'applicant-key'));
}

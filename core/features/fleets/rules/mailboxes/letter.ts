/**
 * Members do not connect to each other, so they exchange encrypted messages, called letters, through a mailbox at the storage nodes.
 * One member, the opener, creates the mailbox, and gives its secret to guests.
 * This file signs and checks letters, and defines their HTTP bodies (docs/spec/invited-fleets.md#mailboxes).
 * Invariant: checking a letter needs neither the chain nor other letters, so letters can arrive in any order, and anybody can forward them.
 */

import { hmac } from '@noble/hashes/hmac.js';
import { sha256 } from '@noble/hashes/sha2.js';
import { TypedDataEncoder } from 'ethers/hash';
import { z } from 'zod';
import { fromHex, type Hex, toHex, utf8 } from '../../../../base/bytes.ts';
import { Encoder } from '../../../../base/codec.ts';
import { hexOfLength, hexUpTo } from '../../../../base/hex-shapes.ts';
import type { ChainAccount } from '../../../../crypto/key-derivation.ts';
import { type RequestKey, requestKeyFrom, signWithRequestKey, verifyRequestSignature } from '../../../../crypto/request-key.ts';
import { firstRecords } from '../../../../platform/rules/chain/chain.ts';
import { isDigestSignedBy, signDigest } from '../../../../platform/rules/chain/signatures.ts';
import type { CatalogueDeployment } from '../../../../platform/rules/market/catalogue.ts';
import { contractDomain } from '../../../../platform/rules/membership/enrolment.ts';
import { GUEST_BOX_BYTES_MAX, MAILBOXES_MAX, NAMED_MAX, OPENER_BOX_BYTES_MAX, UNNAMED_MAX } from './limits.ts';

/** What the opener and its guests know of a mailbox. Storage nodes never see `secret`. */
export interface Mailbox {
  readonly opener: Hex;
  /** 32 random bytes. */
  readonly secret: Hex;
}

/**
 * What storage nodes know of a mailbox.
 * `writeKey` is a public key derived from the secret, with which they check that a writer knows the secret.
 */
export interface MailboxAddress {
  readonly opener: Hex;
  readonly writeKey: Hex;
}

const rulesSchema = z.strictObject({
  /** Who may write besides the opener: all who have the secret, only the named guests, or nobody ever again. */
  access: z.enum(['open', 'named', 'closed']),
  /** The guests with reserved storage, which unnamed guests cannot use up. */
  named: z.array(hexOfLength(20)).max(NAMED_MAX),
});
export type MailboxRules = z.infer<typeof rulesSchema>;

export const mailboxAddressSchema = z.object({ opener: hexOfLength(20), writeKey: hexOfLength(32) });

export const letterSchema = z
  .strictObject({
    ...mailboxAddressSchema.shape,
    /** The opener's consent that the mailbox counts against its quota. */
    opening: hexOfLength(65),
    author: hexOfLength(20),
    serial: z.int().min(1),
    /** Only the opener's letter has rules. */
    rules: rulesSchema.nullable(),
    box: hexUpTo(GUEST_BOX_BYTES_MAX),
    signature: hexOfLength(65),
    keySignature: hexOfLength(64),
  })
  .refine(({ opener, author, rules }) => (rules !== null) === (author === opener), 'only the letter of the opener has rules')
  .refine((letter) => letter.rules === null || boxBytes(letter) <= OPENER_BOX_BYTES_MAX, 'the letter of the opener is too large');
export type Letter = z.infer<typeof letterSchema>;

/** The body of `PUT /v2/letters`. */
export const letterMessageSchema = z.object({ version: z.literal(2), letter: letterSchema });
/** The response to `GET /v2/mailboxes/:opener/:writeKey/:proof` and `GET /v2/mailbox-copies/:id`. */
export const lettersSchema = z.object({ version: z.literal(2), letters: z.array(letterSchema).max(1 + NAMED_MAX + UNNAMED_MAX) });
/** The response to `GET /v2/mailbox-states`. */
export const mailboxStatesSchema = z.object({
  version: z.literal(2),
  mailboxes: z.array(z.object({ id: hexOfLength(32), state: hexOfLength(16) })).max(MAILBOXES_MAX),
});
export type MailboxState = z.infer<typeof mailboxStatesSchema>['mailboxes'][number];

export function boxBytes({ box }: { readonly box: Hex }): number {
  return (box.length - 2) / 2;
}

function writeKeyOf(secret: Hex): RequestKey {
  return requestKeyFrom(hmac(sha256, fromHex(secret), utf8('vouchsafe:mailbox:1:write-key')));
}

export function addressOf({ opener, secret }: Mailbox): MailboxAddress {
  return { opener, writeKey: toHex(writeKeyOf(secret).publicKey) };
}

export function mailboxIdOf({ opener, writeKey }: MailboxAddress): Hex {
  return toHex(sha256(new Encoder().text('vouchsafe:mailbox:1').bytes(fromHex(opener)).bytes(fromHex(writeKey)).finish()));
}

/**
 * Signs the opener's consent to a mailbox. `account` is the opener. The signature is deterministic, so signing again gives the same result.
 */
export function signOpening(account: ChainAccount, deployment: CatalogueDeployment, secret: Hex): Hex {
  return signDigest(account, openingDigest(deployment, addressOf({ opener: account.address, secret })));
}

export function signLetter(
  account: ChainAccount,
  deployment: CatalogueDeployment,
  mailbox: Mailbox,
  content: Pick<Letter, 'opening' | 'serial' | 'rules' | 'box'>,
): Letter {
  const unsigned = { ...addressOf(mailbox), author: account.address, ...content };
  const digest = letterDigest(deployment, unsigned);
  const keySignature = toHex(signWithRequestKey(writeKeyOf(mailbox.secret), fromHex(digest)));
  return { ...unsigned, signature: signDigest(account, digest), keySignature };
}

/** Whether the letter belongs to the mailbox `id` of this network, and its author knew the secret. */
export function isLetterOf(id: Hex, letter: Letter, deployment: CatalogueDeployment): boolean {
  if (mailboxIdOf(letter) !== id) return false;
  const digest = letterDigest(deployment, letter);
  return (
    verifyRequestSignature(fromHex(letter.writeKey), fromHex(digest), fromHex(letter.keySignature)) &&
    isDigestSignedBy(letter.author, letter.signature, digest) &&
    isDigestSignedBy(letter.opener, letter.opening, openingDigest(deployment, letter))
  );
}

/** Returns a proof for the storage nodes that `reader` knows the mailbox's secret. No other account can use the proof. */
export function readingProof(reader: Hex, deployment: CatalogueDeployment, mailbox: Mailbox): Hex {
  return toHex(signWithRequestKey(writeKeyOf(mailbox.secret), fromHex(readingDigest(deployment, addressOf(mailbox), reader))));
}

export function isReadingProof(proof: Hex, reader: Hex, deployment: CatalogueDeployment, address: MailboxAddress): boolean {
  return verifyRequestSignature(fromHex(address.writeKey), fromHex(readingDigest(deployment, address, reader)), fromHex(proof));
}

const idField = { name: 'mailboxId', type: 'bytes32' };
const openingTypes = { MailboxOpening: [idField] };
const readingTypes = { MailboxReading: [idField, { name: 'reader', type: 'address' }] };
const letterTypes = {
  Letter: [
    idField,
    { name: 'author', type: 'address' },
    { name: 'serial', type: 'uint64' },
    { name: 'access', type: 'string' },
    { name: 'named', type: 'address[]' },
    { name: 'boxHash', type: 'bytes32' },
  ],
};

const domainOf = (deployment: CatalogueDeployment) => contractDomain(deployment.chainId, firstRecords(deployment), '2');

function openingDigest(deployment: CatalogueDeployment, address: MailboxAddress): string {
  return TypedDataEncoder.hash(domainOf(deployment), openingTypes, { mailboxId: mailboxIdOf(address) });
}

function readingDigest(deployment: CatalogueDeployment, address: MailboxAddress, reader: Hex): string {
  return TypedDataEncoder.hash(domainOf(deployment), readingTypes, { mailboxId: mailboxIdOf(address), reader });
}

function letterDigest(deployment: CatalogueDeployment, letter: Omit<Letter, 'signature' | 'keySignature'>): string {
  const { author, serial, rules, box } = letter;
  const { access, named } = rules ?? { access: '', named: [] };
  const boxHash = sha256(fromHex(box));
  return TypedDataEncoder.hash(domainOf(deployment), letterTypes, {
    mailboxId: mailboxIdOf(letter),
    author,
    serial,
    access,
    named,
    boxHash,
  });
}

/**
 * An envelope is signed, padded and encrypted JSON in a channel (docs/spec/channels.md, "Formats").
 * It is a whole acknowledgement, or the header of a data message.
 * Both sides know the channel's key, so only the signature shows which of them wrote an envelope.
 */
import { sha256 } from '@noble/hashes/sha2.js';
import { hashMessage } from 'ethers/hash';
import type { z } from 'zod';
import { assert } from '../../../base/assert.ts';
import { concatBytes, fromBigEndian, fromHex, type Hex, toBigEndian, toHex, utf8 } from '../../../base/bytes.ts';
import { tryParseJson } from '../../../base/json.ts';
import type { Random } from '../../../base/ports.ts';
import { type Aead, aeadNonceBytes, aeadTagBytes } from '../../../crypto/aead.ts';
import type { ChainAccount } from '../../../crypto/key-derivation.ts';
import { isDigestSignedBy, signDigest } from '../../../platform/rules/chain/signatures.ts';
import { derived } from '../../../platform/rules/seals/derived.ts';
import type { Channel } from './channel.ts';

const VERSION = 1;
const SALT_BYTES = 32;
const LENGTH_BYTES = 4;
const PREFIX_BYTES = 1 + SALT_BYTES + LENGTH_BYTES;
const SIGNATURE_BYTES = 65;
const PADDING_STEP = 1024;
const SPACE = 0x20;
/** Each envelope has a key of its own, so one nonce serves them all. */
const nonce = new Uint8Array(aeadNonceBytes);

export interface EnvelopeKind<Content> {
  readonly purpose: string;
  readonly author: 'owner' | 'buyer';
  readonly schema: z.ZodType<Content>;
  readonly bytesMax: number;
}

export interface Author {
  readonly aead: Aead;
  readonly random: Random;
  readonly account: ChainAccount;
}

const keyOf = (aead: Aead, { key }: Channel, purpose: string, prefix: Uint8Array) => aead.key(derived(key, purpose, toHex(prefix)));

function digestOf({ listingId, shareId, buyer }: Channel, purpose: string, json: Uint8Array): string {
  return hashMessage(derived(fromHex(listingId), purpose, shareId, buyer, toHex(sha256(json))));
}

/**
 * Returns an envelope followed by `rest`, and authenticates both. Otherwise a storage node could damage the payload behind a genuine header,
 * and the maker would refuse that period for good.
 */
export function sealEnvelope<Content>(
  author: Author,
  channel: Channel,
  kind: EnvelopeKind<Content>,
  content: Content,
  rest: Uint8Array = new Uint8Array(),
): Uint8Array {
  const text = utf8(JSON.stringify(kind.schema.parse(content)));
  const json = new Uint8Array(Math.ceil(text.length / PADDING_STEP) * PADDING_STEP).fill(SPACE);
  json.set(text);
  const sealed = new Uint8Array(SIGNATURE_BYTES + json.length + aeadTagBytes);
  assert(PREFIX_BYTES + sealed.length <= kind.bytesMax, 'the schema bounds the size of an envelope');

  const prefix = concatBytes(Uint8Array.of(VERSION), author.random.bytes(SALT_BYTES), toBigEndian(BigInt(sealed.length), LENGTH_BYTES));
  const signature = fromHex(signDigest(author.account, digestOf(channel, kind.purpose, json)));
  keyOf(author.aead, channel, kind.purpose, prefix).sealInto(sealed, nonce, rest, concatBytes(signature, json));
  return concatBytes(prefix, sealed, rest);
}

/** Opens the envelope at the start of `message`, and returns the bytes after it too. Returns null unless the right side has written it. */
export function openEnvelope<Content>(aead: Aead, channel: Channel, kind: EnvelopeKind<Content>, message: Uint8Array) {
  if (message.length < PREFIX_BYTES || message[0] !== VERSION) return null;
  const prefix = message.subarray(0, PREFIX_BYTES);
  const length = Number(fromBigEndian(prefix.subarray(-LENGTH_BYTES)));
  const end = PREFIX_BYTES + length;
  if (length < SIGNATURE_BYTES + aeadTagBytes || end > Math.min(message.length, kind.bytesMax)) return null;

  const rest = message.subarray(end);
  const opened = new Uint8Array(length - aeadTagBytes);
  if (!keyOf(aead, channel, kind.purpose, prefix).openInto(opened, nonce, rest, message.subarray(PREFIX_BYTES, end))) return null;
  const signature: Hex = toHex(opened.subarray(0, SIGNATURE_BYTES));
  const json = opened.subarray(SIGNATURE_BYTES);
  if (!isDigestSignedBy(channel[kind.author], signature, digestOf(channel, kind.purpose, json))) return null;
  const parsed = kind.schema.safeParse(tryParseJson(new TextDecoder().decode(json)));
  return parsed.success ? { content: parsed.data, rest } : null;
}

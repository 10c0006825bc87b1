/** A channel's envelope opens only as it was written, and no bytes make its parser throw. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { z } from 'zod';
import { concatBytes, toHex } from '../../core/base/bytes.ts';
import { pseudonymKeys, storedSeed } from '../../core/crypto/key-derivation.ts';
import { acknowledgement } from '../../core/features/channels/rules/acknowledgement.ts';
import type { Channel } from '../../core/features/channels/rules/channel.ts';
import { compareRevision, type DataHeader, dataHeader } from '../../core/features/channels/rules/data-message.ts';
import { type EnvelopeKind, openEnvelope, sealEnvelope } from '../../core/features/channels/rules/envelope.ts';
import { nodeAead as aead } from '../../core/platform/system/node-aead.ts';
import { seededRandom } from '../kit/runner/seeded-random.ts';

const random = seededRandom('channel messages');
const hex = (bytes: number) => toHex(random.bytes(bytes));
const author = () => ({ aead, random, account: pseudonymKeys(storedSeed(random.bytes(64)), 0).account });
const authors = { owner: author(), buyer: author() };
const channel: Channel = {
  listingId: hex(32),
  shareId: hex(8),
  owner: authors.owner.account.address,
  buyer: authors.buyer.account.address,
  offerId: '1',
  key: random.bytes(32),
};
const ancestor = hex(32);
const header: DataHeader = {
  version: 1,
  period: 7,
  revision: 2,
  datasetId: hex(32),
  root: hex(32),
  ancestors: [ancestor],
  correction: 0,
  keptFrom: 0,
};
const rest = random.bytes(10);
const sealed = sealEnvelope(authors.owner, channel, dataHeader, header, rest);

test('returns the header and the bytes after it', () => {
  expect(openEnvelope(aead, channel, dataHeader, sealed)).toEqual({ content: header, rest });
});

test('refuses every changed byte, truncation and extension, also after the envelope', () => {
  expect(openEnvelope(aead, channel, dataHeader, concatBytes(sealed, Uint8Array.of(0)))).toBeNull();
  for (const [index, byte] of sealed.entries()) {
    expect(openEnvelope(aead, channel, dataHeader, sealed.with(index, byte ^ 1))).toBeNull();
    expect(openEnvelope(aead, channel, dataHeader, sealed.subarray(0, index))).toBeNull();
  }
});

test('refuses another author, key, listing, share, buyer or purpose', () => {
  expect(openEnvelope(aead, channel, dataHeader, sealEnvelope(authors.buyer, channel, dataHeader, header))).toBeNull();
  for (const other of [{ key: random.bytes(32) }, { listingId: hex(32) }, { shareId: hex(8) }, { buyer: hex(20) }])
    expect(openEnvelope(aead, { ...channel, ...other }, dataHeader, sealed)).toBeNull();
  expect(openEnvelope(aead, channel, { ...dataHeader, purpose: acknowledgement.purpose }, sealed)).toBeNull();
});

test.each<EnvelopeKind<unknown>>([dataHeader, acknowledgement])(
  'refuses other JSON that the right author has signed as a $purpose',
  async (kind) => {
    const isRefused = (content: unknown) => {
      const message = sealEnvelope(authors[kind.author], channel, { ...kind, schema: z.unknown() }, content);
      return openEnvelope(aead, channel, kind, message) === null;
    };
    await fc.assert(fc.property(fc.jsonValue({ maxDepth: 2 }), isRefused), { numRuns: 25 });
  },
);

test.each([
  ['a descendant', 0, { revision: 1, root: ancestor }, 'replaces'],
  ['a revision from a restored backup', 0, { revision: 1, root: hex(32) }, 'conflicts'],
  ['other rows under the held number', 0, { revision: 2, root: ancestor }, 'conflicts'],
  ['a repetition', 0, header, 'outdated'],
  ['a replayed correction', 2, { revision: 3, root: ancestor }, 'outdated'],
  ['a descendant of a correction that the maker has missed', 1, { revision: 0, root: hex(32) }, 'replaces'],
  ['a descendant of another correction than the held one', 1, { revision: 1, root: hex(32) }, 'conflicts'],
])('compares %s with the held revision', (_, correction, held, result) => {
  expect(compareRevision({ ...header, correction }, held)).toBe(result);
});

/**
 * Tests the encodings of identities and contexts. Each identity and each context has exactly one valid encoding.
 * A context says what some encrypted data belongs to. A source context names a dataset, and a grant context names an offer.
 * A context also contains identities, and they must refer to that same dataset or offer.
 */
import { describe, expect, test } from 'vitest';
import { concatBytes, toHex } from '../../../../core/base/bytes.ts';
import { DecodeError } from '../../../../core/base/codec.ts';
import {
  decodeGrantContext,
  decodeSourceContext,
  encodeGrantContext,
  encodeSourceContext,
  type GrantContext,
  type SourceContext,
} from '../../../../core/crypto/context.ts';
import { formatIdentity, type Identity, parseIdentity } from '../../../../core/crypto/identity.ts';
import {
  chainId,
  consumer,
  grantContextOf,
  market,
  owner,
  receivingIdentityOf,
  records,
  sourceContextOf,
} from '../../../kit/crypto/sharing-scene.ts';

const dataset: Identity = { kind: 'dataset', chainId, contract: records, pseudonym: owner, datasetId: `0x${'0f'.repeat(32)}` };
const reception: Identity = { kind: 'receive', chainId, contract: market, pseudonym: consumer, offerId: 2n ** 256n - 1n };

describe('identities', () => {
  test.each([dataset, reception, { ...reception, offerId: 0n, chainId: 0n }])('a $kind identity survives a round trip', (identity) => {
    expect(parseIdentity(formatIdentity(identity))).toEqual(identity);
  });

  const text = formatIdentity(dataset);
  const receiveText = formatIdentity({ ...reception, offerId: 7n });
  test.each([
    ['an empty string', ''],
    ['another version', text.replace(':1:', ':2:')],
    ['another kind', text.replace('dataset', 'person')],
    ['a dataset id in place of an offer id', text.replace('dataset', 'receive')],
    ['upper case', text.replace('0f', '0F')],
    ['a missing 0x prefix', text.replace(':0x0f', ':0f')],
    ['a short address', text.replace('a1', '')],
    ['a space', `${text} `],
    ['a trailing newline', `${text}\n`],
    ['an extra field', `${text}:`],
    ['a leading zero', receiveText.replace(/7$/, '07')],
    ['a plus sign', receiveText.replace(/7$/, '+7')],
    ['a non-ASCII digit', receiveText.replace(/7$/, '٧')],
    ['a chain id of 65 bits', text.replace(':31337:', `:${2n ** 64n}:`)],
    ['an offer id of 257 bits', receiveText.replace(/7$/, `${2n ** 256n}`)],
    ['an offer id of 10,000 digits', receiveText.replace(/7$/, '9'.repeat(10_000))],
  ])('%s is refused', (_, malformed) => {
    expect(() => parseIdentity(malformed)).toThrow(DecodeError);
  });

  test('formatting an identity with invalid fields fails an assertion', () => {
    expect(() => formatIdentity({ ...dataset, contract: '0x12' })).toThrow('must have valid lengths');
    expect(() => formatIdentity({ ...reception, offerId: -1n })).toThrow('must have valid lengths');
  });
});

describe('contexts', () => {
  const source = sourceContextOf(1);
  const grant = grantContextOf(source, new Uint8Array(32).fill(9), 1n);

  test('survive a round trip', () => {
    expect(decodeSourceContext(encodeSourceContext(source))).toEqual(source);
    expect(decodeGrantContext(encodeGrantContext(grant))).toEqual(grant);
  });

  const otherSources: [string, Partial<SourceContext>][] = [
    ['chain', { chainId: 1n }],
    ['contract', { contract: market }],
    ['owner', { owner: consumer }],
    ['dataset', { datasetId: sourceContextOf(2).datasetId }],
    ['identity', { ownerIdentity: receivingIdentityOf(1n) }],
  ];
  test.each(otherSources)('a source context cannot be encoded if a changed %s makes it inconsistent', (_, change) => {
    expect(() => encodeSourceContext({ ...source, ...change })).toThrow('must match its dataset');
  });

  const otherGrants: [string, Partial<GrantContext>][] = [
    ['chain', { chainId: 1n }],
    ['contract', { contract: records }],
    ['offer', { offerId: 2n }],
    ['receiver', { receiverIdentity: source.ownerIdentity }],
    ['source', { ownerIdentity: receivingIdentityOf(1n) }],
  ];
  test.each(otherGrants)('a grant context cannot be encoded if a changed %s makes it inconsistent', (_, change) => {
    expect(() => encodeGrantContext({ ...grant, ...change })).toThrow('must match its dataset and offer');
  });

  test.each([
    ['source', encodeSourceContext(source), decodeSourceContext],
    ['grant', encodeGrantContext(grant), decodeGrantContext],
  ] as const)('a %s context is refused if it is truncated, extended or inconsistent, or has a wrong tag', (_, bytes, decode) => {
    for (let length = 0; length < bytes.length; length++) expect(() => decode(bytes.slice(0, length))).toThrow(DecodeError);
    expect(() => decode(concatBytes(bytes, Uint8Array.of(0)))).toThrow(DecodeError);
    // The first 54 bytes hold the tag, the chain id and the contract address. The decoder detects any change to these bytes.
    // It compares the tag with a constant. It compares the other two values with their copies inside the context's identities.
    for (let position = 0; position < 54; position++) {
      const changed = bytes.map((byte, at) => (at === position ? byte ^ 1 : byte));
      expect(() => decode(changed), toHex(changed)).toThrow(DecodeError);
    }
  });
});

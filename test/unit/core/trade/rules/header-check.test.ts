/** Tests that a header is accepted only if it fits the dataset's record, even if the owner has recorded the header's hash. */
import { expect, test } from 'vitest';
import { type Hex, toHex } from '../../../../../core/base/bytes.ts';
import { encodeSourceContext, type SourceContext } from '../../../../../core/crypto/context.ts';
import { ciphertextLength, plaintextBytesMax } from '../../../../../core/crypto/file-stream.ts';
import { encapsulate, setUp } from '../../../../../core/crypto/identity-encryption.ts';
import { createMclEngine } from '../../../../../core/crypto/mcl-engine.ts';
import { encodeHeader } from '../../../../../core/crypto/scheme-encodings.ts';
import { headerHash } from '../../../../../core/crypto/scheme-hashes.ts';
import type { ChainDataRecord } from '../../../../../core/platform/rules/chain/chain-reader.ts';
import { identityOfDataset, readHeader } from '../../../../../core/trade/rules/header-check.ts';
import { seededRandom } from '../../../../kit/runner/seeded-random.ts';

const bytes = (last: number, length: number): Hex => `0x${String(last).padStart(2 * length, '0')}`;
const CHUNK = 65_536;
const engine = await createMclEngine();
const random = seededRandom('header check');
const deployment = { chainId: 1n, dataRecords: bytes(1, 20) };
const dataset = { owner: bytes(2, 20), datasetId: bytes(3, 32) };
const honest: SourceContext = {
  ...dataset,
  chainId: deployment.chainId,
  contract: deployment.dataRecords,
  ownerIdentity: identityOfDataset(deployment, dataset),
  datasetRoot: bytes(4, 32),
  plaintextLength: 1000n,
  chunkSize: CHUNK,
};
const { header } = encapsulate(engine, setUp(engine, random).publicParameters, honest, random);
const sizeFor = (length: number) => ({ ciphertextSize: BigInt(ciphertextLength(length, CHUNK)) });

function read(change: Partial<SourceContext>, recorded: Partial<ChainDataRecord> = {}, encoded = toHex(encodeHeader(engine, header))) {
  const context = { ...honest, ...change };
  const hashes = { headerHash: toHex(headerHash(engine, context, header)), ciphertextHash: bytes(5, 32) };
  const record = { ...dataset, ...hashes, datasetRoot: 4n, ...sizeFor(1000), ...recorded };
  return readHeader(engine, deployment, record, { header: encoded, context: toHex(encodeSourceContext(context)) }).kind;
}

test('accepts the recorded header, up to the longest plaintext', () => {
  expect(read({})).toBe('recorded');
  expect(read({ plaintextLength: BigInt(plaintextBytesMax) }, sizeFor(Number(plaintextBytesMax)))).toBe('recorded');
});

test('does not blame the owner for a malformed header or another header', () => {
  expect([read({}, {}, '0x00'), read({}, { headerHash: bytes(9, 32) })]).toEqual(['other', 'other']);
});

test.each<[string, Partial<SourceContext>, Partial<ChainDataRecord>?]>([
  ['another dataset', {}, { datasetId: bytes(9, 32) }],
  ['another owner', {}, { owner: bytes(9, 20) }],
  ['another contract', {}, { holder: bytes(9, 20) }],
  ['another root', { datasetRoot: bytes(9, 32) }],
  ['another length', { plaintextLength: 1001n }],
  ['a length above the limit', { plaintextLength: BigInt(plaintextBytesMax) + 1n }],
  ['an invalid chunk size', { chunkSize: 3 }],
])('blames the owner for a recorded header with %s', (_, change, recorded = {}) => {
  expect(read(change, recorded)).toBe('misleading');
});

/** A sealed payload opens only with its inner key and unchanged, and its length hides that of the payload. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { concatBytes } from '../../../../../../core/base/bytes.ts';
import { beginsSealed } from '../../../../../../core/platform/rules/market/sealed-payload.ts';
import { openPayload, sealedLength, sealPayload } from '../../../../../../core/platform/rules/seals/payload.ts';
import { nodeAead } from '../../../../../../core/platform/system/node-aead.ts';

const innerKey = new Uint8Array(32).fill(1);
const sealing = { innerKey, salt: new Uint8Array(32), origin: '{}', owner: '0x' } as const;
const payloadOf = (length: number) => Uint8Array.from({ length }, (_, at) => 1 + (at % 251));

async function* inPieces(bytes: Uint8Array, size: number): AsyncGenerator<Uint8Array> {
  for (let at = 0; at < bytes.length; at += size) yield bytes.subarray(at, at + size);
}

async function joined(pieces: AsyncIterable<Uint8Array>): Promise<Uint8Array> {
  const copies: Uint8Array[] = [];
  for await (const piece of pieces) copies.push(piece.slice());
  return concatBytes(...copies);
}

const seal = (payload: Uint8Array, size = 5000, salt: Uint8Array = sealing.salt) =>
  joined(sealPayload(nodeAead, { ...sealing, salt }, { bytes: payload.length, pieces: inPieces(payload, size) }));
const open = async (sealed: Uint8Array, key = innerKey, size = 5000) =>
  joined((await openPayload(nodeAead, key, { bytes: sealed.length, pieces: inPieces(sealed, size) })).pieces);

test('opens what it has sealed, for any length and any size of the pieces', async () => {
  const length = fc.oneof(fc.nat(200_000), fc.constantFrom(0, 7160, 7161, 64_504, 64_505, 130_040));
  const property = fc.property(length, fc.integer({ min: 500, max: 100_000 }), async (bytes, size) => {
    const sealed = await seal(payloadOf(bytes), size);
    expect([beginsSealed(sealed), sealed.length]).toEqual([true, sealedLength(bytes)]);
    expect(Buffer.compare(await open(sealed, innerKey, size), payloadOf(bytes))).toBe(0);
  });
  await fc.assert(property, { numRuns: 40 });
});

test('gives all short payloads one length, and pads a long one by at most 6.25 %', async () => {
  expect(sealedLength(0)).toBe(sealedLength(7160));
  expect(new Set(Array.from({ length: 1000 }, (_, more) => sealedLength(1_000_000 + more))).size).toBe(1);
  await fc.assert(fc.property(fc.integer({ min: 8192, max: 2 ** 39 }), (bytes) => sealedLength(bytes) <= 1.0628 * (bytes + 1032) + 66));
});

test('refuses another key, a changed byte, and a missing or repeated chunk', async () => {
  const sealed = await seal(payloadOf(150_000));
  const changed = (at: number) => sealed.with(at, (sealed[at] as number) ^ 1);
  const second = 50 + 65_552;
  await expect(open(sealed, new Uint8Array(32))).rejects.toMatchObject({ code: 'FILE_CHANGED' });
  for (const at of [18, 50, second, 150_000]) await expect(open(changed(at))).rejects.toMatchObject({ code: 'FILE_CHANGED' });
  await expect(open(sealed.subarray(0, second))).rejects.toMatchObject({ code: 'FILE_TRUNCATED' });
  await expect(open(concatBytes(sealed.subarray(0, second), sealed.subarray(50)))).rejects.toMatchObject({ code: 'FILE_CHANGED' });
});

test('uses another key stream for each salt', async () => {
  const one = await seal(payloadOf(10));
  const other = await seal(payloadOf(10), 5000, new Uint8Array(32).fill(2));
  expect(one.subarray(50, 82)).not.toEqual(other.subarray(50, 82));
});

/** Compares our RLP encoder with the library's. A difference would change the roots in a block's header. */
import { RLP } from '@ethereumjs/rlp';
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { encodeRlp, type RlpItem, rlpInteger } from '../../core/ledger/rlp-encoding.ts';

function expectEqual(item: RlpItem): void {
  expect(Buffer.compare(encodeRlp(item), RLP.encode(item))).toBe(0);
}

test('encodes every single byte, and the lengths around each limit', () => {
  for (let byte = 0; byte < 256; byte++) expectEqual([Uint8Array.of(byte)]);
  for (const limit of [5, 56, 2 ** 8, 2 ** 16, 2 ** 24])
    for (let length = limit - 5; length <= limit; length++) expectEqual([new Uint8Array(length).fill(7)]);
});

test('encodes integers of every size', () => {
  for (let power = 1n; power <= 2n ** 64n; power *= 2n)
    for (const value of [power - 1n, power]) expect(encodeRlp(rlpInteger(value))).toEqual(RLP.encode(value));
});

test('encodes nested lists', () => {
  const { item } = fc.letrec<{ item: RlpItem }>((tie) => ({
    item: fc.oneof({ maxDepth: 3 }, fc.uint8Array({ maxLength: 70, size: 'max' }), fc.array(tie('item'))),
  }));
  fc.assert(fc.property(item, expectEqual), { seed: 20_261_230, numRuns: 300 });
});

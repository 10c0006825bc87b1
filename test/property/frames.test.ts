/** Frames of integers are encoded and decoded in halves of 32 bits. The result must be that of exact arithmetic. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { decodeIntegers, encodeIntegers } from '../../core/dataset/table/frames.ts';
import { EMPTY, MalformedTable } from '../../core/dataset/table/table.ts';

const nearPowerOfTwo = fc.tuple(fc.constantFrom(0n, 16n, 24n, 31n, 32n, 33n, 51n, 52n, 63n, 64n), fc.bigInt(-3n, 3n));
const code = fc.oneof(
  nearPowerOfTwo.map(([bits, offset]) => BigInt.asUintN(64, (1n << bits) + offset)),
  fc.bigInt(0n, 2n ** 64n - 1n),
);
/** Wide codes, and then codes of two bytes, whose upper planes the decoder skips. */
const frame = fc
  .tuple(fc.array(code, { minLength: 1, maxLength: 5 }), fc.array(fc.bigInt(0n, 2n ** 16n - 1n)))
  .map((parts) => parts.flat());

test('any frame gives the exact integers, or is refused if one is out of range', async () => {
  await fc.assert(
    fc.property(frame, (codes) => {
      const planes = Uint8Array.from(
        [0n, 8n, 16n, 24n, 32n, 40n, 48n, 56n].flatMap((bits) => codes.map((c) => Number((c >> bits) & 255n))),
      );
      let last = 0n;
      const cells = codes.map((each) => {
        last += each % 2n === 1n ? each / 2n : -each / 2n;
        return each === 0n ? null : last;
      });
      const decode = () => [...decodeIntegers(planes, codes.length)];
      if (cells.some((cell) => cell !== null && (cell <= EMPTY || cell >= -EMPTY))) expect(decode).toThrow(MalformedTable);
      else {
        expect(decode()).toEqual(cells.map((cell) => cell ?? EMPTY));
        expect(encodeIntegers(BigInt64Array.from(decode()))).toEqual(planes);
      }
    }),
    { numRuns: 2000 },
  );
});

/** Tests the encoding of the socket's messages and the spool's records. A value comes back the same, or is refused. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { decodeCbor, encodeCbor } from '../../../../../core/platform/system/cbor.ts';

test('gives every value back unchanged', async () => {
  const unit = fc.constantFrom('a', 'ö', '😀', '\0', '\ufeff', '\ud83d', '\ude00');
  const text = fc.oneof(fc.string({ unit, maxLength: 40 }), fc.constantFrom('__proto__', 'toJSON', '1'));
  const number = fc.oneof(fc.double(), fc.maxSafeInteger(), fc.constantFrom(-0, NaN, Infinity, 2 ** 53, -(2 ** 53), 2 ** 64));
  const values = [text, number, fc.bigInt(), fc.boolean(), fc.constantFrom(null, undefined, 0n)];
  const anything = fc.anything({ key: text, values, withMap: true, withSet: true, withTypedArray: true, maxDepth: 3 });
  await fc.assert(
    fc.property(anything, (value) => {
      expect(decodeCbor(encodeCbor(value))).toStrictEqual(value);
    }),
    { seed: 1, numRuns: 300 },
  );
});

test('keeps its bytes, because spools store them', () => {
  const value = { z: [1, -0, 1.5, null, undefined, true], n: 5n, b: Uint8Array.of(7), t: 'ö', s: '\ud83d' };
  const fields = ['617a8601f98000f93e00f6f7f5', '616ec24105', '6162d8404107', '617462c3b6', '6173d9010648225c756438336422'];
  const bytes = Buffer.from(`a5${fields.join('')}`, 'hex');
  expect(Buffer.from(encodeCbor(value))).toEqual(bytes);
  expect(decodeCbor(bytes)).toStrictEqual(value);
});

test('encodes only the visible bytes of a Buffer', () => {
  expect(decodeCbor(encodeCbor(Buffer.from([1, 2, 3]).subarray(1, 2)))).toStrictEqual(Uint8Array.of(2));
});

test.each([
  ['a function', () => 1],
  ['a symbol', Symbol()],
  ['a date', new Date(0)],
  ['an error', new RangeError('wrong')],
  ['an instance of a class', new URLSearchParams('a=1')],
  ['a URL', new URL('https://example.invalid')],
  ['a promise', Promise.resolve()],
  ['an ArrayBuffer', new ArrayBuffer(1)],
  ['a DataView', new DataView(new ArrayBuffer(1))],
])('refuses %s', (_, value) => {
  expect(() => encodeCbor({ list: [value] })).toThrow('CBOR');
});

/** Pins how frames unpack. These are the results of Node 24.15, on which the released versions judge. */
import { constants, zstdCompressSync } from 'node:zlib';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { MalformedTable } from '../../../../../core/dataset/table/table.ts';
import { unpackFrame } from '../../../../../core/platform/tables/zstd-frame.ts';

const content = Buffer.from('a reading '.repeat(60));
const frame = zstdCompressSync(content);
const checked = zstdCompressSync(content, { params: { [constants.ZSTD_c_checksumFlag]: 1 } });
const skippable = Buffer.from('502a4d18020000004142', 'hex');

test.each([
  ['a second frame', Buffer.concat([frame, frame]), content],
  ['half a second frame', Buffer.concat([frame, frame.subarray(0, 6)]), content],
  ['other bytes at its end', Buffer.concat([checked, Buffer.from('other bytes')]), content],
  ['half a checksum', checked.subarray(0, -2), content],
  ['a truncated block', frame.subarray(0, -3), Buffer.alloc(0)],
])('unpacks a frame with %s', async (_, bytes, expected) => {
  expect(await unpackFrame(bytes, {})).toEqual(expected);
});

test.each([
  ['nothing', new Uint8Array()],
  ['a skippable frame before the content', Buffer.concat([skippable, frame])],
])('refuses %s', async (_, bytes) => {
  await expect(unpackFrame(bytes, {})).rejects.toThrow(MalformedTable);
});

test('refuses a wrong checksum', async () => {
  const changed = checked.with(-1, ~(checked.at(-1) as number));
  await expect(unpackFrame(changed, {})).rejects.toMatchObject({ code: 'ZSTD_error_checksum_wrong' });
});

test('finds the end of any frame', () => {
  const sizes = fc.oneof(fc.nat(300), fc.nat(400_000));
  return fc.assert(
    fc.property(fc.uint8Array({ minLength: 1 }), sizes, fc.nat(1), fc.nat(1), async (pattern, size, hasChecksum, hasSize) => {
      const first = Buffer.alloc(size, pattern);
      const params = { [constants.ZSTD_c_checksumFlag]: hasChecksum, [constants.ZSTD_c_contentSizeFlag]: hasSize };
      expect(first.equals(await unpackFrame(Buffer.concat([zstdCompressSync(first, { params }), frame]), {}))).toBe(true);
    }),
  );
});

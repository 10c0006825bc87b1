/**
 * A payload is the decrypted content of a dataset's file. The judge checks a payload with `openTable`, which must return a verdict even
 * for an altered payload. If `openTable` threw an exception instead, the judge could not decide, and a cheating owner would keep the
 * deposit.
 */

import { randomBytes } from 'node:crypto';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { zstdCompressSync } from 'node:zlib';
import * as fc from 'fast-check';
import { afterAll, expect, test } from 'vitest';
import { concatBytes, toHex } from '../../core/base/bytes.ts';
import { Encoder } from '../../core/base/codec.ts';
import { encodeIntegers, encodeTexts } from '../../core/dataset/table/frames.ts';
import { encodeManifest } from '../../core/dataset/table/payload.ts';
import { decimalsOf, EMPTY } from '../../core/dataset/table/table.ts';
import { loadPoseidon } from '../../core/platform/proving/poseidon.ts';
import { encryptToFile } from '../../core/platform/system/encrypted-file.ts';
import { openTable } from '../../core/platform/tables/received-table.ts';
import { keyed } from '../kit/crypto/folder-keys.ts';

const folder = mkdtempSync(join(tmpdir(), 'vouchsafe-payload-'));
afterAll(() => rmSync(folder, { recursive: true }));
const seed = toHex(new Uint8Array(32));
const hash = await loadPoseidon();

const units = fc.array(fc.constantFrom('km9', 'um9', 'h-9', '[psi]9', '[degF]', '%', 'constructor', '(', '/'), { maxLength: 4 });
const cell = fc.constantFrom(0n, 1n, -1n, 2n ** 32n - 3n, EMPTY, EMPTY + 1n, -EMPTY - 1n);
const column = fc.constantFrom('number', 'time', 'text').chain((kind) =>
  fc.record({
    kind: fc.constant(kind),
    title: fc.string(),
    unit: kind === 'number' ? units.map((parts) => parts.join('.')) : fc.constant(kind === 'time' ? 's' : ''),
    decimals: fc.constantFrom(...decimalsOf[kind]),
    rounded: fc.boolean(),
    content:
      kind === 'text'
        ? fc.tuple(fc.string({ unit: 'binary' }), fc.string()).map(encodeTexts)
        : fc.tuple(cell, cell).map((cells) => encodeIntegers(BigInt64Array.from(cells))),
  }),
);
/**
 * Each change is a position and the new byte for that position. Positions count back from the payload's end, where the compressed cells
 * are.
 */
const changes = fc.array(fc.tuple(fc.nat(60), fc.nat(255)), { maxLength: 1 });

test('a payload with extreme cells, unusual units or a changed byte gets a verdict and throws no error', async () => {
  const steps = new Set<number | null>();
  const judged = fc.property(column, changes, async (made, changed) => {
    const manifest = encodeManifest({ columns: [made], rows: 2, seed, original: null });
    const bytes = concatBytes(manifest, new Encoder().bytes(zstdCompressSync(made.content)).finish());
    for (const [back, value] of changed) bytes[bytes.length - 1 - back] = value;
    const outputPath = join(mkdtempSync(join(folder, 'case-')), 'file');
    const key = randomBytes(32);
    const label = { chunkBytes: 4096, plaintextBytes: bytes.length, context: Uint8Array.of(1) };
    await encryptToFile({ source: Readable.from([bytes]), outputPath, encapsulatedKey: key, label });
    const expected = { datasetId: seed, datasetRoot: 1n, asked: null };
    const verdict = await openTable(outputPath, keyed(`${outputPath}-table`), { key, label }, expected, hash, {});
    steps.add(verdict.ok ? null : verdict.step);
  });
  await fc.assert(judged, { numRuns: 100 });
  expect(steps).toEqual(new Set([3, 4]));
});

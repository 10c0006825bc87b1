/** Tests the writer of development proving keys. Compares its output with a known key, and with points that @noble/curves computes. */
import { createHash } from 'node:crypto';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { bn254 } from '@noble/curves/bn254.js';
import { afterAll, expect, it } from 'vitest';
import { SECRET_BYTES, writeProvingKey } from '../../circuits/proving-key-writer.ts';
import { fromBigEndian } from '../../core/base/bytes.ts';
import { FIELD_ORDER } from '../../core/dataset/constants.ts';
import { seededRandom } from '../kit/runner/seeded-random.ts';

const folder = mkdtempSync(path.join(os.tmpdir(), 'vouchsafe-key-'));
const file = path.join(folder, 'key.zkey');
afterAll(() => rmSync(folder, { recursive: true }));

function littleEndian(value: bigint, length: number): Buffer {
  return Buffer.from(value.toString(16).padStart(2 * length, '0'), 'hex').reverse();
}

function numbers(...values: number[]): Buffer {
  return Buffer.from(Uint32Array.from(values).buffer);
}

/** Builds an r1cs file with two public signals. Its constraints are unsatisfiable, which does not matter for key generation. */
function constraintsFile(constraintCount: number, wireCount: number): Buffer {
  let coefficient = FIELD_ORDER - 1n;
  const side = (row: number, entries: number): Buffer[] => [
    numbers(entries),
    ...Array.from({ length: entries }, (_, index) => {
      coefficient = (coefficient * 3n) % FIELD_ORDER;
      return Buffer.concat([numbers((row * (entries + 1) + 5 * index) % wireCount), littleEndian(coefficient, 32)]);
    }),
  ];
  const constraints = Array.from({ length: constraintCount }, (_, row) => [...side(row, 2), ...side(row, row % 3), ...side(row, 1)]).flat();
  const header = [numbers(32), littleEndian(FIELD_ORDER, 32), numbers(wireCount, 1, 1, wireCount - 3, wireCount, 0, constraintCount)];
  const section = (id: number, content: Buffer): Buffer => Buffer.concat([numbers(id, content.length, 0), content]);
  return Buffer.concat([Buffer.from('r1cs'), numbers(1, 2), section(2, Buffer.concat(constraints)), section(1, Buffer.concat(header))]);
}

/** Encodes the four secrets of the Groth16 set-up: tau, alpha, beta and delta. */
function secrets(...values: [bigint, bigint, bigint, bigint]): Buffer {
  return Buffer.concat(values.map((value) => littleEndian(value, SECRET_BYTES / 4)));
}

it('the key writer writes the expected key for fixed secrets, and wipes the secrets', () => {
  // The key writer processes wires in batches. Use more wires than one batch can contain.
  const given = secrets(3n ** 300n, 5n ** 200n, 7n ** 170n, 11n ** 140n);
  writeProvingKey(constraintsFile(5000, 4500), given, file);
  expect(createHash('sha256').update(readFileSync(file)).digest('hex')).toBe(
    'e0559257fd2314445a9f1e6441ebdd8d411bd8858b08c586f86077b054c50731',
  );
  expect(given.every((byte) => byte === 0)).toBe(true);
});

it('the key writer computes the same multiples of the generators of G1 and G2 as @noble/curves', () => {
  const random = seededRandom('multiples');
  const scalars = [0n, 1n, FIELD_ORDER - 1n, ...Array.from({ length: 5 }, () => fromBigEndian(random.bytes(32)) % FIELD_ORDER)];
  for (const scalar of scalars) {
    const key = writeProvingKey(constraintsFile(1, 3), secrets(2n, scalar, scalar, scalar), file);
    const one = scalar === 0n ? { x: 0n, y: 0n } : bn254.G1.Point.BASE.multiply(scalar).toAffine();
    const zero = { c0: 0n, c1: 0n };
    const two = scalar === 0n ? { x: zero, y: zero } : bn254.G2.Point.BASE.multiply(scalar).toAffine();
    expect(key.vk_alpha_1.map(BigInt)).toEqual([one.x, one.y, 1n]);
    for (const point of [key.vk_beta_2, key.vk_delta_2])
      expect(point.map((pair) => pair.map(BigInt))).toEqual([
        [two.x.c0, two.x.c1],
        [two.y.c0, two.y.c1],
        [1n, 0n],
      ]);
  }
});

it('the key writer refuses a file that is not a valid r1cs file for BN254', () => {
  const good = constraintsFile(10, 20);
  const otherWire = Buffer.from(good);
  otherWire.writeUInt32LE(20, 12 + 12 + 4);
  const otherField = Buffer.from(good);
  otherField.writeUInt8(2, good.length - 60);
  for (const bytes of [otherWire, otherField, good.subarray(0, good.length - 1), good.subarray(0, 100), Buffer.from('no constraints')])
    expect(() => writeProvingKey(bytes, secrets(2n, 3n, 4n, 5n), file)).toThrow('The r1cs file is damaged');
});

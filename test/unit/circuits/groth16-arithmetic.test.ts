/** Compares the multi-scalar multiplication in circuits/groth16 with @noble/curves. */
import { readFileSync } from 'node:fs';
import { bn254 } from '@noble/curves/bn254.js';
import { beforeAll, describe, expect, it } from 'vitest';
import { hashOfSources, programNames, sourcesSection } from '../../../circuits/groth16/build.ts';
import { toHex } from '../../../core/base/bytes.ts';
import { seededRandom } from '../../kit/runner/seeded-random.ts';

const FIELD = bn254.fields.Fp.ORDER;
const ORDER = bn254.fields.Fr.ORDER;
const MONTGOMERY = 1n << 256n;

interface SumModule {
  readonly __heap_base: { readonly value: number };
  usable(): number;
  sumSize(): number;
  sumG1(points: number, scalars: number, count: number, windows: number, memory: number, result: number): void;
  sumG2(points: number, scalars: number, count: number, windows: number, memory: number, result: number): void;
}

/** A term of the sum: a point times `scalar`. The point is `factor` times the generator. */
interface Term {
  readonly factor: bigint;
  readonly scalar: bigint;
}

const moduleOf = (name: string): WebAssembly.Module =>
  new WebAssembly.Module(readFileSync(new URL(`../../../circuits/groth16/${name}.wasm`, import.meta.url)));
let memory: WebAssembly.Memory;
let exports: SumModule;
beforeAll(() => {
  memory = new WebAssembly.Memory({ initial: 512, maximum: 65536, shared: true });
  exports = new WebAssembly.Instance(moduleOf('prover'), { env: { memory } }).exports as unknown as SumModule;
  expect(exports.usable()).toBe(1);
});

/** Caches the results of `multiply`, because a multiplication takes a millisecond and the tests reuse the same few points. */
function memoized(multiply: (factor: bigint) => bigint[]): (factor: bigint) => bigint[] {
  const known = new Map<bigint, bigint[]>();
  return (factor) => {
    const point = known.get(factor) ?? multiply(factor);
    known.set(factor, point);
    return point;
  };
}

/** Multiples of each group's generator, as coordinates in Fp. The point at infinity is all zeros. */
const groups = {
  G1: {
    coordinates: 2,
    windowsMin: 17,
    multiple: memoized((factor) => {
      if (factor === 0n) return [0n, 0n];
      const { x, y } = bn254.G1.Point.BASE.multiply(factor).toAffine();
      return [x, y];
    }),
  },
  G2: {
    coordinates: 4,
    windowsMin: 20,
    multiple: memoized((factor) => {
      if (factor === 0n) return [0n, 0n, 0n, 0n];
      const { x, y } = bn254.G2.Point.BASE.multiply(factor).toAffine();
      return [x.c0, x.c1, y.c0, y.c1];
    }),
  },
};
type Group = keyof typeof groups;

const positive = (value: bigint): bigint => ((value % ORDER) + ORDER) % ORDER;

function sum(group: Group, terms: readonly Term[], windows: number): bigint[] {
  const { coordinates, multiple } = groups[group];
  const points = Math.ceil(exports.__heap_base.value / 64) * 64;
  const scalars = points + terms.length * coordinates * 32;
  const result = scalars + terms.length * 32;
  const space = result + coordinates * 32;
  const view = new DataView(memory.buffer);
  const write = (address: number, value: bigint): void => {
    for (let word = 0; word < 4; word++) view.setBigUint64(address + 8 * word, BigInt.asUintN(64, value >> BigInt(64 * word)), true);
  };
  for (const [index, { factor, scalar }] of terms.entries()) {
    for (const [at, value] of multiple(positive(factor)).entries())
      write(points + (index * coordinates + at) * 32, (value * MONTGOMERY) % FIELD);
    write(scalars + index * 32, scalar);
  }
  expect(space + exports.sumSize()).toBeLessThan(memory.buffer.byteLength);
  exports[`sum${group}`](points, scalars, terms.length, windows, space, result);
  return Array.from({ length: coordinates }, (_, at) =>
    [3, 2, 1, 0].reduce((value, word) => (value << 64n) | view.getBigUint64(result + 32 * at + 8 * word, true), 0n),
  );
}

function expectRight(group: Group, terms: readonly Term[], windows: number): void {
  const total = terms.reduce((value, { factor, scalar }) => value + factor * scalar, 0n);
  expect(sum(group, terms, windows)).toEqual(groups[group].multiple(positive(total)));
}

describe.each(['G1', 'G2'] as const)('a sum in %s', (group) => {
  it.each([
    ['no term', []],
    ['the point at infinity', [{ factor: 0n, scalar: 5n }]],
    ['a scalar of zero', [{ factor: 7n, scalar: 0n }]],
    ['the generator itself', [{ factor: 1n, scalar: 1n }]],
    ['the largest scalar', [{ factor: 1n, scalar: ORDER - 1n }]],
    ['equal points', Array.from({ length: 9 }, () => ({ factor: 3n, scalar: 11n }))],
    [
      'more points than one batch holds',
      Array.from({ length: 9000 }, (_, at) => ({ factor: BigInt((at % 7) - 2), scalar: BigInt(at % 3) })),
    ],
    ['opposite points', [3n, -3n, 3n, -3n].map((factor) => ({ factor, scalar: 11n }))],
    ['opposite scalars', [5n, ORDER - 5n].map((scalar) => ({ factor: 3n, scalar }))],
    ['a point, its opposite, and infinity between them', [3n, 0n, -3n].map((factor) => ({ factor, scalar: 2n }))],
  ] satisfies [string, Term[]][])('the sum of %s is correct', (_, terms) => {
    for (const windows of [groups[group].windowsMin, 29, 64]) expectRight(group, terms, windows);
  });

  it('the sum of random terms and edge cases is correct for digits of 4 to 15 bits', () => {
    const random = seededRandom('sums of multiples');
    const below = (limit: number): number => Buffer.from(random.bytes(4)).readUInt32LE() % limit;
    const large = (): bigint => BigInt(toHex(random.bytes(32))) % ORDER;
    for (let windows = groups[group].windowsMin; windows <= 64; windows += 4) {
      const terms: Term[] = [];
      for (let index = 0; index < 400; index++) {
        const earlier = terms[below(Math.max(index, 1))] ?? { factor: 1n, scalar: 1n };
        const factor = [earlier.factor, -earlier.factor, 0n, BigInt(index + 1), BigInt(index + 1)][below(5)] as bigint;
        const scalar = [0n, 1n, BigInt(below(2 ** 32)), earlier.scalar, ORDER - BigInt(1 + below(4)), large()][below(6)] as bigint;
        terms.push({ factor, scalar });
      }
      expectRight(group, terms, windows);
    }
  });
});

it.each(programNames())('%s.wasm was compiled from the current sources', (name: string) => {
  const [section] = WebAssembly.Module.customSections(moduleOf(name), sourcesSection);
  expect(Buffer.from(section as ArrayBuffer).toString('hex')).toBe(Buffer.from(hashOfSources(name)).toString('hex'));
});

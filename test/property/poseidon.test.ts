/** Both WebAssembly modules of the Poseidon hash agree with poseidon-lite, which has circomlib's constants. */
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { FIELD_ORDER } from '../../core/dataset/constants.ts';
import { FIELD_WORDS } from '../../core/dataset/field.ts';
import { treeRoot } from '../../core/dataset/poseidon-tree.ts';
import { startPoseidon } from '../../core/platform/proving/poseidon.ts';
import { plainPoseidon } from '../vectors/plain-poseidon.ts';

const element = fc.oneof(fc.constantFrom(0n, 1n, FIELD_ORDER >> 1n, FIELD_ORDER - 1n), fc.bigInt(0n, FIELD_ORDER - 1n));
const wordsOf = (leaf: bigint) => Array.from({ length: FIELD_WORDS }, (_, word) => Number(BigInt.asUintN(32, leaf >> BigInt(32 * word))));

describe.each(['poseidon', 'poseidon-plain'] as const)('%s.wasm', (name) => {
  const hash = startPoseidon(name) ?? expect.fail('this processor cannot run the module');

  test.each(Array.from({ length: 16 }, (_, index) => index + 1))('hashes %i inputs like circomlib', async (arity) => {
    await fc.assert(
      fc.property(fc.array(element, { minLength: arity, maxLength: arity }), (inputs) => {
        expect(hash.hash(inputs)).toBe(plainPoseidon(inputs));
      }),
      { numRuns: 10 },
    );
  });

  test('takes field elements only', () => {
    expect(() => hash.hash([FIELD_ORDER])).toThrow('field elements');
    expect(() => hash.hash([-1n, 0n])).toThrow('field elements');
  });

  test('gives the roots of many trees, also for repeated leaves and for calls at the same time', async () => {
    const tree = (leaves: number) =>
      fc
        .tuple(element, element, fc.array(fc.nat(leaves - 1)))
        .map(([usual, other, places]) => Array.from({ length: leaves }, (_, index) => (places.includes(index) ? other : usual)));
    const forest = fc.oneof(fc.constant(432), fc.integer({ min: 2, max: 512 })).chain((leaves) => fc.array(tree(leaves), { minLength: 1 }));
    await Promise.all(
      (await fc.sample(forest, { numRuns: 10 })).map(async (trees) => {
        const roots = await hash.treeRoots(Uint32Array.from(trees.flat().flatMap(wordsOf)), trees[0]?.length as number);
        expect(roots).toEqual(trees.map((leaves) => treeRoot(hash, leaves)));
      }),
    );
  });
});

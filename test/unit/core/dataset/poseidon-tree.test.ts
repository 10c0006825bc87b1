/** The Merkle tree reuses the hash of a repeated group of leaves. This shortcut must not change the root. */
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { hashChildren, treeRoot } from '../../../../core/dataset/poseidon-tree.ts';

const hash = { hash: (inputs: readonly bigint[]) => inputs.reduce((sum, input) => sum * 1_000_003n + input, 1n) };

test('gives the same root as hashing every group', () => {
  fc.assert(
    fc.property(fc.integer({ min: 17, max: 256 }), fc.array(fc.nat(255)), fc.bigInt(0n, 1n), (length, outliers, usual) => {
      const leaves = Array.from({ length }, (_, index) => (outliers.includes(index) ? 2n : usual));
      const groups = Array.from({ length: Math.ceil(length / 16) }, (_, index) => leaves.slice(16 * index, 16 * index + 16));
      expect(treeRoot(hash, leaves)).toBe(
        hashChildren(
          hash,
          groups.map((group) => hashChildren(hash, group)),
        ),
      );
    }),
  );
});

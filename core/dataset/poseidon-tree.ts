/**
 * Builds the Merkle trees that commit an owner to a dataset's readings (docs/spec/proofs.md, "The commitment").
 * They use Poseidon, a hash function that is cheap inside zero-knowledge proofs.
 * Each node has 16 children, and each level is padded with zeros to a multiple of 16 nodes.
 */
import { assert } from '../base/assert.ts';
import { TREE_ARITY } from './constants.ts';
import type { FieldHash } from './field.ts';

/** Hashes up to 16 nodes into their parent. Missing nodes count as 0. */
export function hashChildren(hash: FieldHash, nodes: readonly bigint[]): bigint {
  assert(nodes.length <= TREE_ARITY, 'a node must have at most 16 children');
  return hash.hash(fillChildren(nodes));
}

/** Pads the list with zeros to 16 nodes. */
export function fillChildren(nodes: readonly bigint[]): bigint[] {
  return Array.from({ length: TREE_ARITY }, (_, index) => nodes[index] ?? 0n);
}

/** Returns the root of the smallest tree that has room for all the leaves. If there is only one leaf, that leaf is the root. */
export function treeRoot(hash: FieldHash, leaves: readonly bigint[]): bigint {
  assert(leaves.length > 0, 'a tree must have at least one leaf');
  let level = leaves;
  while (level.length > 1) level = parentLevel(hash, level);
  return level[0] as bigint;
}

/** Returns all levels of a tree of the given depth, from the leaves to the root, without padding. */
export function treeLevels(hash: FieldHash, leaves: readonly bigint[], depth: number): readonly (readonly bigint[])[] {
  assert(leaves.length > 0 && leaves.length <= TREE_ARITY ** depth, 'the leaves must fit the tree');
  const levels = [leaves];
  for (let step = 0; step < depth; step++) levels.push(parentLevel(hash, levels[step] as readonly bigint[]));
  return levels;
}

function parentLevel(hash: FieldHash, level: readonly bigint[]): bigint[] {
  const parents: bigint[] = [];
  for (let first = 0; first < level.length; first += TREE_ARITY) parents.push(hashChildren(hash, level.slice(first, first + TREE_ARITY)));
  return parents;
}

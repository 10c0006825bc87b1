/**
 * Constants for the hashes to which zero-knowledge proofs refer.
 * The proofs compute in the scalar field of the curve BN254, so every such hash is an element of that field.
 */

/** The order r of BN254's scalar field. Every field element is a non-negative integer below r. */
export const FIELD_ORDER = 21888242871839275222246405745257275088548364400416034343698204186575808495617n;

/** The number of children of a Poseidon tree node. */
export const TREE_ARITY = 16;

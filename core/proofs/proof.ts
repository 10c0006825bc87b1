/**
 * Groth16 proofs on BN254, in the formats of snarkjs and of the contracts.
 * Never use a proof's bytes as its id, because anyone can change the bytes and keep the proof valid.
 * For example, anyone can turn (A, B, C) into the valid proof (-A, -B, C).
 */

import { z } from 'zod';
import type { Hex } from '../base/bytes.ts';
import { decimal } from '../base/hex-shapes.ts';
import { pointG1Shape, pointG2Shape, type VerifyingKey } from './verifying-key.ts';

/** A circuit's inputs, keyed by the names of the circuit's signals. */
export interface WitnessInputs {
  readonly [signal: string]: WitnessInput;
}
/** A field element, or a list of inputs. */
export type WitnessInput = bigint | readonly WitnessInput[];

/** Everything that the prover needs for one proof with a circuit. */
export interface Statement {
  readonly inputs: WitnessInputs;
  /** The public signals, in the order that the circuit declares them. */
  readonly publicSignals: readonly bigint[];
}

/** A proof in the JSON format of snarkjs. The schema does not check that the points are on the curve. */
export const proofShape = z.object({
  pi_a: pointG1Shape,
  pi_b: pointG2Shape,
  pi_c: pointG1Shape,
  protocol: z.literal('groth16'),
  curve: z.literal('bn128'),
});

/** The prover in use. The WebAssembly prover is faster, and snarkjs is the fallback. */
export type ProofEngineName = 'webassembly' | 'snarkjs';

export type Groth16Proof = z.infer<typeof proofShape>;

/**
 * The `Proof` struct of contracts/interfaces/IProofVerifier.sol. Points are affine.
 * In an Fp2 element, the imaginary part comes first (EIP-197).
 */
export interface ContractProof {
  readonly a: readonly [bigint, bigint];
  readonly b: readonly [readonly [bigint, bigint], readonly [bigint, bigint]];
  readonly c: readonly [bigint, bigint];
}

/** The stored form of a statement and its proof. Integers are decimal strings, and coordinates are in the order of EIP-197. */
export const provedStatementSchema = z.strictObject({
  publicSignals: z.array(decimal).min(1).max(64),
  proof: z.strictObject({
    a: z.tuple([decimal, decimal]),
    b: z.tuple([z.tuple([decimal, decimal]), z.tuple([decimal, decimal])]),
    c: z.tuple([decimal, decimal]),
  }),
});
export type ProvedStatement = z.infer<typeof provedStatementSchema>;

/** The `VerifyingKey` struct of contracts/interfaces/IGroth16Verifier.sol. Points have the same form as in {@link ContractProof}. */
export interface ContractVerifyingKey {
  readonly alpha: ContractProof['a'];
  readonly beta: ContractProof['b'];
  readonly gamma: ContractProof['b'];
  readonly delta: ContractProof['b'];
  readonly ic: readonly ContractProof['a'][];
}

/** Converts a proof to the form that the contracts accept. */
export function contractProof(proof: Groth16Proof): ContractProof {
  return { a: affineG1(proof.pi_a), b: affineG2(proof.pi_b), c: affineG1(proof.pi_c) };
}

/** Reverses {@link contractProof}. */
export function snarkjsProof({ a, b: [x, y], c }: ContractProof): Groth16Proof {
  return {
    pi_a: [String(a[0]), String(a[1]), '1'],
    pi_b: [
      [String(x[1]), String(x[0])],
      [String(y[1]), String(y[0])],
      ['1', '0'],
    ],
    pi_c: [String(c[0]), String(c[1]), '1'],
    protocol: 'groth16',
    curve: 'bn128',
  };
}

/** Converts a verifying key to the form that the contracts accept. */
export function contractVerifyingKey(key: VerifyingKey): ContractVerifyingKey {
  return {
    alpha: affineG1(key.vk_alpha_1),
    beta: affineG2(key.vk_beta_2),
    gamma: affineG2(key.vk_gamma_2),
    delta: affineG2(key.vk_delta_2),
    ic: key.IC.map(affineG1),
  };
}

function affineG1([x, y]: Groth16Proof['pi_a']): ContractProof['a'] {
  return [BigInt(x), BigInt(y)];
}

function affineG2([x, y]: Groth16Proof['pi_b']): ContractProof['b'] {
  return [
    [BigInt(x[1]), BigInt(x[0])],
    [BigInt(y[1]), BigInt(y[0])],
  ];
}

export interface ProofOptions {
  readonly signal?: AbortSignal | undefined;
  /** Selects the proving key by its SHA-256 hash. The default is the key of the newest market contract. */
  readonly key?: Hex | undefined;
}

/** Creates and verifies proofs. core/platform/proving/prover.ts implements this port. */
export interface Prover {
  /**
   * Proves a statement with the given circuit. If cancelled, throws `signal.reason`.
   * @throws AppError `PROOF_WITNESS_REFUSED` if the statement is false
   * @throws AppError `PROOF_PROGRAM_UNKNOWN` or `PROOF_KEY_FAULTY` if the network's files could leak the data
   * @throws AppError `PROOF_FILES_DAMAGED`, `PROOF_MEMORY_SHORT`, `PROOF_PROVER_CRASHED` or `PROOF_QUEUE_FULL`
   */
  prove(circuit: string, statement: Statement, options?: ProofOptions): Promise<Groth16Proof>;
  /** Returns whether a proof is valid for these public signals. Returns false for a malformed proof. */
  verify(key: VerifyingKey, publicSignals: readonly bigint[], proof: Groth16Proof): Promise<boolean>;
  /** Returns the name of the prover that made the last proof. Before the first proof, returns the name of the prover that will be used. */
  engine(): Promise<ProofEngineName>;
  /** Stops the prover process. The next call to `prove` starts a new process. */
  close(): Promise<void>;
}

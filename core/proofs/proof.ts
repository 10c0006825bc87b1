/**
 * Groth16 proofs on BN254, in the formats of snarkjs and of the contracts. Never identify a proof by its bytes: anyone can turn it into
 * a different valid proof, such as (-A, -B, C).
 */
import { z } from 'zod';
import { pointG1Shape, pointG2Shape, type VerifyingKey } from './verifying-key.ts';

/** A circuit's inputs by the names of its signals. */
export interface WitnessInputs {
  readonly [signal: string]: WitnessInput;
}
/** A field element, or a list of inputs. */
export type WitnessInput = bigint | readonly WitnessInput[];

/** A statement ready to be proved. */
export interface Statement {
  readonly inputs: WitnessInputs;
  /** In the circuit's order. */
  readonly publicSignals: readonly bigint[];
}

/** A proof in snarkjs' JSON; parsing checks the shape, not the curve. */
export const proofShape = z.object({
  pi_a: pointG1Shape,
  pi_b: pointG2Shape,
  pi_c: pointG1Shape,
  protocol: z.literal('groth16'),
  curve: z.literal('bn128'),
});

/** Which prover makes proofs: the fast one in WebAssembly, or snarkjs where that does not work. */
export type ProofEngineName = 'webassembly' | 'snarkjs';

export type Groth16Proof = z.infer<typeof proofShape>;

/** The `Proof` of contracts/interfaces/IProofVerifier.sol: affine points, elements of Fp2 with the imaginary part first (EIP-197). */
export interface ContractProof {
  readonly a: readonly [bigint, bigint];
  readonly b: readonly [readonly [bigint, bigint], readonly [bigint, bigint]];
  readonly c: readonly [bigint, bigint];
}

const decimal = z.string().regex(/^(0|[1-9][0-9]{0,77})$/);

/** A statement with its proof as workflows store them: integers in decimal, points in the order of EIP-197. */
export const provedStatementSchema = z.strictObject({
  publicSignals: z.array(decimal).min(1).max(64),
  proof: z.strictObject({
    a: z.tuple([decimal, decimal]),
    b: z.tuple([z.tuple([decimal, decimal]), z.tuple([decimal, decimal])]),
    c: z.tuple([decimal, decimal]),
  }),
});
export type ProvedStatement = z.infer<typeof provedStatementSchema>;

/** The `VerifyingKey` of contracts/interfaces/IGroth16Verifier.sol, in the same order. */
export interface ContractVerifyingKey {
  readonly alpha: ContractProof['a'];
  readonly beta: ContractProof['b'];
  readonly gamma: ContractProof['b'];
  readonly delta: ContractProof['b'];
  readonly ic: readonly ContractProof['a'][];
}

/** A proof as a contract's argument. */
export function contractProof(proof: Groth16Proof): ContractProof {
  return { a: affineG1(proof.pi_a), b: affineG2(proof.pi_b), c: affineG1(proof.pi_c) };
}

/** A verifying key as a contract's argument. */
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

/** Makes and checks proofs; implemented by core/adapters/proving/prover.ts. */
export interface Prover {
  /**
   * Proves a statement in the named circuit.
   * @throws AppError `PROOF_WITNESS_REFUSED` when the statement is false, `PROOF_FILES_DAMAGED`, `PROOF_MEMORY_SHORT`, `PROOF_PROVER_CRASHED`,
   * `PROOF_QUEUE_FULL`; the signal's reason
   */
  prove(circuit: string, statement: Statement, options?: { readonly signal?: AbortSignal | undefined }): Promise<Groth16Proof>;
  /** Whether a proof shows these public signals. A malformed proof is false. */
  verify(key: VerifyingKey, publicSignals: readonly bigint[], proof: Groth16Proof): Promise<boolean>;
  /** The prover that made the last proof, or that will make the first. */
  engine(): Promise<ProofEngineName>;
  /** Stops the prover process. The next proof starts a new one. */
  close(): Promise<void>;
}

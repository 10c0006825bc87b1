/**
 * A Groth16 verifying key in the JSON format of snarkjs: projective points with decimal coordinates and z = 1.
 * An Fp2 coordinate c0 + c1 * u is written [c0, c1], whereas EIP-197 expects [c1, c0].
 * Parsing refuses a key whose points delta and gamma are equal, because anyone could forge proofs for such a key.
 */
import { z } from 'zod';
import { AppError } from '../base/app-error.ts';
import { say } from '../base/sentence.ts';

const coordinate = z.string().regex(/^(?:0|[1-9]\d{0,77})$/, 'is not a decimal number');
/** A point of G1, written as [x, y, 1]. */
export const pointG1Shape = z.tuple([coordinate, coordinate, z.literal('1')]);
const pairFp2 = z.tuple([coordinate, coordinate]);
/** A point of G2, written as [x, y, 1]. Each coordinate is a pair of numbers. */
export const pointG2Shape = z.tuple([pairFp2, pairFp2, z.tuple([z.literal('1'), z.literal('0')])]);

const shape = z
  .object({
    protocol: z.literal('groth16'),
    curve: z.literal('bn128'),
    nPublic: z.int().min(1).max(64),
    vk_alpha_1: pointG1Shape,
    vk_beta_2: pointG2Shape,
    vk_gamma_2: pointG2Shape,
    vk_delta_2: pointG2Shape,
    IC: z.array(pointG1Shape),
  })
  .refine((key) => key.IC.length === key.nPublic + 1, 'IC must have exactly nPublic + 1 points');

export type VerifyingKey = z.infer<typeof shape>;

/**
 * Validates a verifying key from a file or the network.
 * @throws AppError `PROOF_KEY_INVALID` if it is malformed
 * @throws AppError `PROOF_KEY_FORGEABLE` if delta equals gamma, which lets anyone forge proofs
 */
export function parseVerifyingKey(value: unknown): VerifyingKey {
  const result = shape.safeParse(value);
  if (!result.success) {
    throw new AppError('PROOF_KEY_INVALID', {
      what: say`The verifying key is malformed: ${result.error.issues[0]?.message ?? 'unknown reason'}.`,
      consequence: 'No proof can be checked with it.',
      remedy: "Fetch the network's keys again, or ask the operator for the correct network file.",
    });
  }
  refuseForgeableKey(JSON.stringify(result.data.vk_gamma_2) === JSON.stringify(result.data.vk_delta_2));
  return result.data;
}

/** @throws AppError `PROOF_KEY_FORGEABLE` if `deltaEqualsGamma` */
export function refuseForgeableKey(deltaEqualsGamma: boolean): void {
  if (!deltaEqualsGamma) return;
  throw new AppError('PROOF_KEY_FORGEABLE', {
    what: 'The key is insecure, because nobody added randomness during its set-up (delta = gamma).',
    consequence: 'Anyone could make a proof of anything with it, so it is refused.',
    remedy: "Use keys from a ceremony, or development keys made by this project, and replace the network's keys.",
  });
}

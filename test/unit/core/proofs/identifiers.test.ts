/** Compares dataset ids and circuit ids with the values that ethers computes. Also tests how a verifying key is parsed and converted. */
import { AbiCoder, id, keccak256 } from 'ethers';
import { describe, expect, it } from 'vitest';
import type { Hex } from '../../../../core/base/bytes.ts';
import { circuitId, datasetIdOf } from '../../../../core/proofs/identifiers.ts';
import { contractProof, contractVerifyingKey } from '../../../../core/proofs/proof.ts';
import { parseVerifyingKey, type VerifyingKey } from '../../../../core/proofs/verifying-key.ts';

const abi = AbiCoder.defaultAbiCoder();
const bytes = (digit: string, length: number): Hex => `0x${digit.repeat(2 * length)}`;
const hashOf = (types: string[], values: unknown[]): bigint => BigInt(keccak256(abi.encode(types, values)));
const owner = bytes('b', 20);
const salt = bytes('1', 32);

it('identifiers match what the contracts compute with abi.encode', () => {
  expect(BigInt(datasetIdOf(owner, salt))).toBe(hashOf(['address', 'bytes32'], [owner, salt]) >> 8n);
  expect(datasetIdOf(owner, salt)).toMatch(/^0x00[0-9a-f]{62}$/);
  expect(circuitId('requirement')).toBe(id('requirement'));
});

describe('a verifying key', () => {
  const g2 = (seed: number): VerifyingKey['vk_beta_2'] => [
    [`${seed}`, `${seed + 1}`],
    [`${seed + 2}`, `${seed + 3}`],
    ['1', '0'],
  ];
  const key: VerifyingKey = {
    protocol: 'groth16',
    curve: 'bn128',
    nPublic: 1,
    vk_alpha_1: ['1', '2', '1'],
    vk_beta_2: g2(10),
    vk_gamma_2: g2(20),
    vk_delta_2: g2(30),
    IC: [
      ['3', '4', '1'],
      ['5', '6', '1'],
    ],
  };

  it('is refused if delta equals gamma', () => {
    expect(parseVerifyingKey(key)).toEqual(key);
    expect(() => parseVerifyingKey({ ...key, vk_delta_2: key.vk_gamma_2 })).toThrow(/delta = gamma/);
  });

  it('is refused when malformed', () => {
    for (const change of [
      { IC: [] },
      { nPublic: 2 },
      { curve: 'bls12381' },
      { vk_alpha_1: ['1', '2', '0'] },
      { vk_alpha_1: ['-1', '2', '1'] },
      { vk_beta_2: 5 },
    ]) {
      expect(() => parseVerifyingKey({ ...key, ...change })).toThrow(/malformed/);
    }
    expect(() => parseVerifyingKey(null)).toThrow(/malformed/);
  });

  it('is converted for the contracts by swapping the two parts of each G2 coordinate, and a proof is converted likewise', () => {
    expect(contractVerifyingKey(key).beta).toEqual([
      [11n, 10n],
      [13n, 12n],
    ]);
    const proof = contractProof({ pi_a: ['1', '2', '1'], pi_b: g2(40), pi_c: ['7', '8', '1'], protocol: 'groth16', curve: 'bn128' });
    expect(proof).toEqual({
      a: [1n, 2n],
      b: [
        [41n, 40n],
        [43n, 42n],
      ],
      c: [7n, 8n],
    });
  });
});

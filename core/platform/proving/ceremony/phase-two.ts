/**
 * Phase 2 of the ceremony, in which members make the Groth16 proving keys together.
 * Each member multiplies a key's secret, delta, by a random factor. These functions add such a contribution.
 * They also check a whole proving key against the "first key", the key before any contribution.
 */
import { invert } from '@noble/curves/abstract/modular.js';
import type { Curve } from 'ffjavascript';
import { equalBytes, type Hex, toHex } from '../../../base/bytes.ts';
import { say } from '../../../base/sentence.ts';
import type { VerifyingKey } from '../../../proofs/verifying-key.ts';
import type { Arithmetic } from './arithmetic.ts';
import { type Chain, type Contribution, checkChain, contributionsOf, encodeChain, extendChain, productOf } from './contribution-chain.ts';
import { keyInvalid } from './errors.ts';
import { headerOffset, keySection, verifyingKeyIn } from './key-file.ts';
import { haveSameRatio, isGenerator, multiply, POINT_BYTES, randomWeights, scalarBytes } from './points.ts';
import { type FileFacts, fileFactsOf, readSections, type Sections, sectionOf } from './section-file.ts';

/** In these sections of a proving key, each point equals the first key's point divided by delta. */
const dividedSections: readonly number[] = [keySection.privateWires, keySection.quotient];

export interface KeyFacts extends FileFacts {
  readonly verifyingKey: VerifyingKey;
  /** The encoded contributions, for `checkTranscript`. */
  readonly transcript: Hex;
  readonly contributions: readonly Contribution[];
}

/** The paths of two proving keys. The caller must have verified the first key's hash. */
export interface KeyPaths {
  readonly first: string;
  readonly latest: string;
}

interface Key {
  readonly sections: Sections;
  readonly chain: Chain;
}

/** Reads the latest proving key. Throws unless this key is exactly the result of applying its listed contributions to the first key. */
export async function readCheckedKey(arithmetic: Arithmetic, paths: KeyPaths): Promise<Key> {
  const first = await readKey(arithmetic.curve, paths.first);
  const latest = await readKey(arithmetic.curve, paths.latest);
  if (!equalBytes(first.chain.seed, latest.chain.seed) || !haveSameFixedBytes(first.sections, latest.sections))
    throw keyInvalid(say`The proving key was not made from the first key of this ceremony.`);
  if (!(await matchesChain(arithmetic, first.sections, latest)))
    throw keyInvalid(say`The proving key is damaged or was altered: its contents do not match the contributions that it lists.`);
  return latest;
}

/**
 * Multiplies delta by `secret`. `key` must come from {@link readCheckedKey}. With an unchecked key, the result could allow false proofs.
 */
export async function extendKey(arithmetic: Arithmetic, key: Key, name: string, secret: bigint): Promise<Key> {
  const { curve } = arithmetic;
  const chain = extendChain(curve, key.chain, name, secret);
  const header = Buffer.from(sectionOf(key.sections, keySection.header));
  header.set(productOf(curve, chain), headerOffset.delta1);
  header.set(multiply(curve, 'G2', header.subarray(headerOffset.delta2), secret), headerOffset.delta2);
  const sections = new Map(key.sections).set(keySection.header, header).set(keySection.chain, encodeChain(chain));
  const inverse = scalarBytes(invert(secret, curve.r));
  arithmetic.expectCost(dividedSections.reduce((sum, id) => sum + sectionOf(sections, id).length / POINT_BYTES.G1, 0));
  for (const id of dividedSections) sections.set(id, await arithmetic.scale('G1', sectionOf(sections, id), () => inverse));
  return { sections, chain };
}

export function keyFactsOf(curve: Curve, { sections, chain }: Key): KeyFacts {
  return {
    ...fileFactsOf('zkey', sections),
    verifyingKey: verifyingKeyIn(curve, sectionOf(sections, keySection.header), sectionOf(sections, keySection.publicWires)),
    transcript: toHex(encodeChain(chain)),
    contributions: contributionsOf(chain),
  };
}

async function readKey(curve: Curve, path: string): Promise<Key> {
  const sections = await readSections(path, 'zkey');
  if (sections === null || !Object.values(keySection).every((id) => sections.has(id)))
    throw keyInvalid(say`The file is not a complete proving key.`);
  const chain = await checkChain(curve, sectionOf(sections, keySection.chain));
  if (chain === null) throw keyInvalid(say`The proving key has an invalid contribution.`);
  return { sections, chain };
}

function haveSameFixedBytes(first: Sections, latest: Sections): boolean {
  if ([...first.keys()].join() !== [...latest.keys()].join()) return false;
  return [...first].every(([id, expected]) => {
    if (id === keySection.chain) return true;
    const actual = sectionOf(latest, id);
    if (actual.length !== expected.length) return false;
    const end = id === keySection.header ? headerOffset.delta1 : expected.length;
    return dividedSections.includes(id) || actual.subarray(0, end).equals(expected.subarray(0, end));
  });
}

/**
 * Checks that the key's delta is the product of the contributors' factors. Also checks that each point in `dividedSections` equals the
 * first key's point divided by delta. One random linear combination checks all these points at once.
 */
async function matchesChain(arithmetic: Arithmetic, first: Sections, { sections, chain }: Key): Promise<boolean> {
  const { curve } = arithmetic;
  const header = sectionOf(sections, keySection.header);
  const delta1 = header.subarray(headerOffset.delta1, headerOffset.delta2);
  const delta2 = header.subarray(headerOffset.delta2);
  if (!delta1.equals(productOf(curve, chain)) || !isGenerator(curve, 'G2', delta2)) return false;
  const delta = [curve.G2.gAffine, delta2] as const;
  if (!(await haveSameRatio(curve, [curve.G1.gAffine, delta1], delta))) return false;
  const dividedPoints = (key: Sections) => Buffer.concat(dividedSections.map((id) => sectionOf(key, id)));
  const points = dividedPoints(sections);
  if (!(await arithmetic.areInGroup('G1', points))) return false;
  arithmetic.expectCost((2 * points.length) / POINT_BYTES.G1);
  const weights = randomWeights(points.length / POINT_BYTES.G1);
  const sums = [await arithmetic.sum('G1', points, weights), await arithmetic.sum('G1', dividedPoints(first), weights)] as const;
  return haveSameRatio(curve, sums, delta);
}

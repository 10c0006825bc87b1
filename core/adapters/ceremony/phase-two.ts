/**
 * Phase 2 of the ceremony. These functions check a whole proving key against the first key (the key before any contribution), and add a
 * contribution to the secret delta.
 */
import { invert } from '@noble/curves/abstract/modular.js';
import type { Curve } from 'ffjavascript';
import { equalBytes, type Hex, toHex } from '../../base/bytes.ts';
import { say } from '../../base/sentence.ts';
import type { VerifyingKey } from '../../proofs/verifying-key.ts';
import type { Arithmetic } from './arithmetic.ts';
import { type Chain, type Contribution, checkChain, contributionsOf, encodeChain, extendChain, productOf } from './contribution-chain.ts';
import { keyInvalid } from './errors.ts';
import { headerOffset, keySection, verifyingKeyIn } from './key-file.ts';
import { haveSameRatio, isGenerator, multiply, POINT_BYTES, randomWeights, scalarBytes } from './points.ts';
import { type FileFacts, fileFactsOf, readSections, type Sections, sectionOf } from './section-file.ts';

/** The points of these sections are divided by delta. */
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

/** Reads the latest key. It may differ from the first key only by the contributions that it lists. */
export async function readCheckedKey(arithmetic: Arithmetic, paths: KeyPaths): Promise<Key> {
  const first = await readKey(arithmetic.curve, paths.first);
  const latest = await readKey(arithmetic.curve, paths.latest);
  if (!equalBytes(first.chain.seed, latest.chain.seed) || !haveSameFixedBytes(first.sections, latest.sections))
    throw keyInvalid(say`The proving key was not made from the first key of this ceremony.`);
  if (!(await matchesChain(arithmetic, first.sections, latest)))
    throw keyInvalid(say`The proving key has points that do not match its contributions.`);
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

/** Checks delta, then uses one random linear combination to compare all points of `dividedSections` with the first key. */
async function matchesChain(arithmetic: Arithmetic, first: Sections, { sections, chain }: Key): Promise<boolean> {
  const { curve } = arithmetic;
  const header = sectionOf(sections, keySection.header);
  const [delta1, delta2] = [header.subarray(headerOffset.delta1, headerOffset.delta2), header.subarray(headerOffset.delta2)];
  if (!delta1.equals(productOf(curve, chain)) || !isGenerator(curve, 'G2', delta2)) return false;
  const delta = [curve.G2.gAffine, delta2] as const;
  if (!(await haveSameRatio(curve, [curve.G1.gAffine, delta1], delta))) return false;
  const dividedPoints = (key: Sections) => Buffer.concat(dividedSections.map((id) => sectionOf(key, id)));
  const points = dividedPoints(sections);
  if (!(await arithmetic.areInGroup('G1', points))) return false;
  const weights = randomWeights(points.length / POINT_BYTES.G1);
  const sums = [await arithmetic.sum('G1', points, weights), await arithmetic.sum('G1', dividedPoints(first), weights)] as const;
  return haveSameRatio(curve, sums, delta);
}

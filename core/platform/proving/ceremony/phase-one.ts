/**
 * Phase 1 of the ceremony, in which members make the Groth16 proving keys together.
 * This code is for members who run this phase themselves instead of using the public Powers of Tau file.
 * It creates a phase 1 file, adds contributions to the file's secrets tau, alpha and beta, and prepares the file for phase 2.
 */
import { invert } from '@noble/curves/abstract/modular.js';
import { sha256 } from '@noble/hashes/sha2.js';
import type { Curve } from 'ffjavascript';
import { concatBytes, fromHex, toHex } from '../../../base/bytes.ts';
import { say } from '../../../base/sentence.ts';
import { type Arithmetic, TERM_COST } from './arithmetic.ts';
import { type Contribution, contributionsOf, encodeChain, extendChain } from './contribution-chain.ts';
import { powersInvalid } from './errors.ts';
import { type GroupName, geometricSeries, multiply, POINT_BYTES, pointsAt, scalarBytes } from './points.ts';
import {
  allSeries,
  basisSizesOf,
  chainSection,
  forEachSecret,
  isPrepared,
  lengthOf,
  type Powers,
  pointsOf,
  powersHeader,
  powersSection,
  type SecretName,
  secretNames,
  seedOf,
} from './powers-file.ts';
import { encodeUint32s, type FileFacts, fileFactsOf, sectionOf, writeSections } from './section-file.ts';

export interface PowersFacts extends FileFacts {
  /** The file supports circuits with up to 2^power constraints. */
  readonly power: number;
  readonly isPublic: boolean;
  readonly isPrepared: boolean;
  /**
   * The members' contributions. The list is empty for the public file.
   * If all these contributors collude, they can forge proofs, even if the contributors to phase 2 are honest.
   */
  readonly contributions: readonly Contribution[];
}

/** Returns the content of a new phase 1 file, in which all secrets are 1. */
export function initialPowers(curve: Curve, power: number): Powers {
  const chains = forEachSecret((secret) => ({ seed: seedOf(secret, power), links: [] }));
  const sections = new Map<number, Uint8Array>([
    [powersSection.header, powersHeader(curve, power)],
    [powersSection.beta2, curve.G2.gAffine],
    [powersSection.snarkjsContributions, encodeUint32s(0)],
  ]);
  for (const pointSeries of allSeries)
    sections.set(
      pointSeries.section,
      Buffer.alloc(lengthOf(pointSeries, power) * POINT_BYTES[pointSeries.group], curve[pointSeries.group].gAffine),
    );
  for (const secret of secretNames) sections.set(chainSection[secret], encodeChain(chains[secret]));
  return { power, sections, chains };
}

/** Multiplies each secret by its entry in `factors`. The caller must have checked `powers`. */
export async function extendPowers(
  arithmetic: Arithmetic,
  powers: Powers,
  name: string,
  factors: Record<SecretName, bigint>,
): Promise<Powers> {
  const { curve } = arithmetic;
  const { power, chains: earlier } = powers;
  if (earlier === null || isPrepared(powers.sections))
    throw powersInvalid(say`The phase 1 file is finished and accepts no more contributions.`);
  const chains = forEachSecret((secret) => extendChain(curve, earlier[secret], name, factors[secret]));
  const sections = new Map(powers.sections);
  for (const secret of secretNames) sections.set(chainSection[secret], encodeChain(chains[secret]));
  sections.set(powersSection.beta2, multiply(curve, 'G2', sectionOf(sections, powersSection.beta2), factors.beta));
  arithmetic.expectCost(allSeries.reduce((sum, pointSeries) => sum + lengthOf(pointSeries, power) * TERM_COST[pointSeries.group], 0));
  for (const pointSeries of allSeries) {
    const scalars = geometricSeries(
      curve,
      pointSeries.factor === null ? 1n : factors[pointSeries.factor],
      factors.tau,
      lengthOf(pointSeries, power),
    );
    const points = await arithmetic.scale(pointSeries.group, sectionOf(sections, pointSeries.section), (index) =>
      scalarBytes(scalars[index] as bigint),
    );
    sections.set(pointSeries.section, points);
  }
  return { power, sections, chains };
}

/** Adds the Lagrange bases to a phase 1 file, as `snarkjs powersoftau prepare phase2` does. The caller must have checked `powers`. */
export async function withBases(arithmetic: Arithmetic, powers: Powers): Promise<Powers> {
  requireContribution(powers);
  if (isPrepared(powers.sections)) return powers;
  // Each round of a Fourier transform computes three terms (scalar * point) for each point.
  const costs = allSeries.flatMap((pointSeries) =>
    basisSizesOf(pointSeries, powers.power).map((size) => 3 * size * Math.log2(size) * TERM_COST[pointSeries.group]),
  );
  arithmetic.expectCost(costs.reduce((sum, cost) => sum + cost));
  const sections = new Map(powers.sections);
  for (const pointSeries of allSeries) {
    const bases: Uint8Array[] = [];
    for (const size of basisSizesOf(pointSeries, powers.power))
      bases.push(await inverseTransform(arithmetic, pointSeries.group, pointsOf(sections, pointSeries, 0, size), size));
    sections.set(pointSeries.basesSection, Buffer.concat(bases));
  }
  return { ...powers, sections };
}

/** Throws if members started the phase 1 file but nobody has contributed to it. The file's secrets are then still 1. */
export function requireContribution({ chains }: Powers): void {
  if (chains?.tau.links.length === 0) throw powersInvalid(say`No member has contributed to the phase 1 file.`);
}

export async function writePowers(path: string, powers: Powers): Promise<PowersFacts> {
  const sections = new Map([...powers.sections].sort(([left], [right]) => left - right));
  await writeSections(path, 'ptau', sections);
  return powersFactsOf({ ...powers, sections });
}

export function powersFactsOf({ power, sections, chains }: Powers): PowersFacts {
  const lists = forEachSecret((secret) => (chains === null ? [] : contributionsOf(chains[secret])));
  const contributions = lists.tau.map(({ name }, index) => {
    const hashes = secretNames.map((secret) => fromHex((lists[secret][index] as Contribution).hash));
    return { name, hash: toHex(sha256(concatBytes(...hashes))) };
  });
  return { ...fileFactsOf('ptau', sections), power, isPublic: chains === null, isPrepared: isPrepared(sections), contributions };
}

/**
 * Computes the inverse Fourier transform with Stockham's algorithm, which needs no extra step to reorder the points.
 * If the input has fewer than `size` points, it is padded with the point at infinity.
 */
async function inverseTransform(arithmetic: Arithmetic, group: GroupName, input: Uint8Array, size: number): Promise<Uint8Array> {
  const { Fr, r } = arithmetic.curve;
  const roots = geometricSeries(arithmetic.curve, 1n, invert(Fr.toObject(Fr.w[Math.log2(size)] as Uint8Array), r), size / 2);
  const plus = scalarBytes(1n);
  const minus = scalarBytes(r - 1n);
  const points = new Uint8Array(size * POINT_BYTES[group]);
  points.set(input);
  for (let stride = 1; stride < size; stride *= 2) {
    // The output consists of blocks. Each block has n sums of two points, where n is `stride`.
    // The n differences of the same points follow these sums.
    const blockOf = (index: number) => Math.floor(index / (2 * stride)) * stride;
    const pairs = await arithmetic.combine(group, size, (index) => {
      const source = blockOf(index) + (index % stride);
      return [
        [pointsAt(group, points, source), plus],
        [pointsAt(group, points, source + size / 2), index & stride ? minus : plus],
      ];
    });
    // An inverse transform must divide every point by `size`. The first round includes that division.
    const factor = stride === 1 ? invert(BigInt(size), r) : 1n;
    const scalarOf = (index: number) => scalarBytes(index & stride ? (factor * (roots[blockOf(index)] as bigint)) % r : factor);
    points.set(await arithmetic.scale(group, pairs, scalarOf));
  }
  return points;
}

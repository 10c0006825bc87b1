/** Checks a phase 1 file. The public Powers of Tau file is recognised by its hash. In a file that members made, every point is checked. */
import type { Curve } from 'ffjavascript';
import { createBLAKE2b } from 'hash-wasm';
import { equalBytes } from '../../base/bytes.ts';
import { say } from '../../base/sentence.ts';
import type { Arithmetic } from './arithmetic.ts';
import { type Chain, checkChain, productOf } from './contribution-chain.ts';
import { powersInvalid } from './errors.ts';
import { haveSameRatio, isGenerator, POINT_BYTES, randomWeights } from './points.ts';
import {
  allSeries,
  basisOf,
  basisSizesOf,
  chainSection,
  isPrepared,
  lengthOf,
  type Powers,
  pointsOf,
  powersHeader,
  powersSection,
  type SecretName,
  type Series,
  secretNames,
  seedOf,
  series,
} from './powers-file.ts';
import { piecesOf, readSections, type Sections, sectionOf, words } from './section-file.ts';

/** Describes the public phase 1 file, powersOfTau28_hez_final_17.ptau. Its BLAKE2b-512 hash comes from the README of snarkjs. */
export const publicFile = {
  power: 17,
  blake2b:
    '6247a3433948b35fbfae414fa5a9355bfb45f56efa7ab4929e669264a0258976741dfbe3288bfb49828e5df02c2e633df38d2245e30162ae7e3bcca5b8b49345',
};

/** The offset of `power` in the file's header. The file supports circuits with up to 2^power constraints. */
const POWER_OFFSET = 36;

/** @throws AppError `CEREMONY_POWERS_INVALID` */
export async function readCheckedPowers(arithmetic: Arithmetic, path: string, pinned = publicFile): Promise<Powers> {
  const sections = await readSections(path, 'ptau');
  if (sections === null) throw powersInvalid(say`The file is incomplete, too large, or not a phase 1 file (.ptau).`);
  if (!sections.has(chainSection.tau)) {
    const hash = await createBLAKE2b();
    for (const piece of piecesOf('ptau', sections)) hash.update(piece);
    if (hash.digest() !== pinned.blake2b) throw powersInvalid(say`The phase 1 file differs from the public file in size or content.`);
    return { power: pinned.power, sections, chains: null };
  }
  const power = sections.get(powersSection.header)?.[POWER_OFFSET] ?? 0;
  if (power < 1 || !hasLayout(arithmetic.curve, sections, power)) throw powersInvalid(say`The phase 1 file is malformed.`);
  const chains = await readChains(arithmetic.curve, sections, power);
  if (!(await matchesChains(arithmetic, sections, chains, power)))
    throw powersInvalid(say`The phase 1 file has points that do not match its contributions.`);
  return { power, sections, chains };
}

function hasLayout(curve: Curve, sections: Sections, power: number): boolean {
  const lengths = new Map<number, number>([
    [powersSection.beta2, POINT_BYTES.G2],
    [powersSection.snarkjsContributions, 4],
  ]);
  for (const one of allSeries) {
    lengths.set(one.section, lengthOf(one, power) * POINT_BYTES[one.group]);
    if (isPrepared(sections))
      lengths.set(one.basesSection, basisSizesOf(one, power).reduce((sum, size) => sum + size) * POINT_BYTES[one.group]);
  }
  const ids = [powersSection.header, ...lengths.keys(), ...Object.values(chainSection)].sort((left, right) => left - right);
  return (
    [...sections.keys()].join() === ids.join() &&
    [...lengths].every(([id, length]) => sectionOf(sections, id).length === length) &&
    sectionOf(sections, powersSection.header).equals(powersHeader(curve, power)) &&
    sectionOf(sections, powersSection.snarkjsContributions).equals(words(0))
  );
}

async function readChains(curve: Curve, sections: Sections, power: number): Promise<Record<SecretName, Chain>> {
  const invalid = () => powersInvalid(say`The phase 1 file has an invalid contribution.`);
  const read = async (secret: SecretName): Promise<Chain> => {
    const chain = await checkChain(curve, sectionOf(sections, chainSection[secret]));
    if (chain === null || !equalBytes(chain.seed, seedOf(secret, power))) throw invalid();
    return chain;
  };
  const chains = { tau: await read('tau'), alpha: await read('alpha'), beta: await read('beta') };
  const nameLists = secretNames.map((secret) => JSON.stringify(chains[secret].links.map(({ name }) => name)));
  if (new Set(nameLists).size > 1) throw invalid();
  return chains;
}

async function matchesChains(
  arithmetic: Arithmetic,
  sections: Sections,
  chains: Record<SecretName, Chain>,
  power: number,
): Promise<boolean> {
  const { curve } = arithmetic;
  const beta2 = sectionOf(sections, powersSection.beta2);
  if (!equalBytes(pointsOf(sections, series.tau1, 1), productOf(curve, chains.tau)) || !isGenerator(curve, 'G2', beta2)) return false;
  for (const one of allSeries) {
    const first = one.factor === null ? curve[one.group].gAffine : productOf(curve, chains[one.factor]);
    if (!equalBytes(pointsOf(sections, one, 0), first)) return false;
    if (!(await arithmetic.areInGroup(one.group, sectionOf(sections, one.section)))) return false;
  }
  for (const one of allSeries) {
    if (!(await risesByTau(arithmetic, sections, one, power))) return false;
    if (isPrepared(sections) && !(await hasCorrectBases(arithmetic, sections, one, power))) return false;
  }
  return haveSameRatio(curve, [curve.G1.gAffine, productOf(curve, chains.beta)], [curve.G2.gAffine, beta2]);
}

/** Whether each point is tau times the previous one. One random linear combination checks all adjacent pairs. */
async function risesByTau(arithmetic: Arithmetic, sections: Sections, one: Series, power: number): Promise<boolean> {
  const count = lengthOf(one, power) - 1;
  const weights = randomWeights(count);
  const sumFrom = (index: number) => arithmetic.sum(one.group, pointsOf(sections, one, index, count), weights);
  const sums = [await sumFrom(0), await sumFrom(1)] as const;
  const other = one.group === 'G1' ? series.tau2 : series.tau1;
  const tau = [pointsOf(sections, other, 0), pointsOf(sections, other, 1)] as const;
  return one.group === 'G1' ? haveSameRatio(arithmetic.curve, sums, tau) : haveSameRatio(arithmetic.curve, tau, sums);
}

/**
 * Checks the Lagrange bases by evaluating a random polynomial at tau in two ways, which must agree. One way combines the polynomial's
 * values with the Lagrange basis. The other way combines the polynomial's coefficients with the series of powers of tau.
 */
async function hasCorrectBases(arithmetic: Arithmetic, sections: Sections, one: Series, power: number): Promise<boolean> {
  if (!(await arithmetic.areInGroup(one.group, sectionOf(sections, one.basesSection)))) return false;
  for (const size of basisSizesOf(one, power)) {
    const values = randomWeights(size);
    const fromValues = await arithmetic.sum(one.group, basisOf(sections, one, size), values);
    const coefficients = await arithmetic.curve.Fr.ifft(values);
    if (!equalBytes(fromValues, await arithmetic.sum(one.group, pointsOf(sections, one, 0, size), coefficients))) return false;
  }
  return true;
}

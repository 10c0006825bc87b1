/**
 * Checks a phase 1 file (Powers of Tau) before the setup ceremony builds proving keys on it. A public file is recognised by its hash.
 * In a file that members made, every point is checked against the "chains", which list the contributions to each secret.
 * Checking the prepared points is much faster than preparing them again.
 */
import type { Curve } from 'ffjavascript';
import { createBLAKE2b, createSHA256 } from 'hash-wasm';
import { equalBytes } from '../../../base/bytes.ts';
import { say } from '../../../base/sentence.ts';
import { type PublicFile, publicFiles } from '../../rules/network/public-files.ts';
import { type Arithmetic, groupCheckCost, TERM_COST } from './arithmetic.ts';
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
import { encodeUint32s, piecesOf, readSections, type Sections, sectionOf } from './section-file.ts';

const hashers = { blake2b: createBLAKE2b, sha256: createSHA256 };

/** The offset of `power` in the file's header. The file supports circuits with up to 2^power constraints. */
const POWER_OFFSET = 36;

/** Reads and checks a phase 1 file. @throws AppError `CEREMONY_POWERS_INVALID` */
export async function readCheckedPowers(arithmetic: Arithmetic, path: string, known: readonly PublicFile[] = publicFiles): Promise<Powers> {
  const sections = await readSections(path, 'ptau');
  if (sections === null) throw powersInvalid(say`The file is incomplete, too large, or not a phase 1 file (.ptau).`);
  if (!sections.has(chainSection.tau)) return { power: (await recognise(sections, known)).power, sections, chains: null };
  const power = sections.get(powersSection.header)?.[POWER_OFFSET] ?? 0;
  if (power < 1 || !hasLayout(arithmetic.curve, sections, power)) throw powersInvalid(say`The phase 1 file is malformed.`);
  const chains = await readChains(arithmetic.curve, sections, power);
  arithmetic.expectCost(costOfCheck(sections, power));
  if (!(await matchesChains(arithmetic, sections, chains, power)))
    throw powersInvalid(say`The phase 1 file is damaged or was altered: its contents do not match the contributions that it lists.`);
  return { power, sections, chains };
}

async function recognise(sections: Sections, known: readonly PublicFile[]): Promise<PublicFile> {
  for (const file of known) {
    const hash = await hashers[file.algorithm]();
    for (const piece of piecesOf('ptau', sections)) hash.update(piece);
    if (hash.digest() === file.hash) return file;
  }
  throw powersInvalid(say`The phase 1 file is not one of the public files that Vouchsafe knows, or it is damaged.`);
}

/** Returns the cost of {@link matchesChains}, which tests the group of each point and uses the point in two sums. */
function costOfCheck(sections: Sections, power: number): number {
  return allSeries.reduce((cost, pointSeries) => {
    const bases = isPrepared(sections) ? basisSizesOf(pointSeries, power) : [];
    const points = bases.reduce((sum, size) => sum + size, lengthOf(pointSeries, power));
    return cost + points * (groupCheckCost(pointSeries.group) + 2 * TERM_COST[pointSeries.group]);
  }, 0);
}

function hasLayout(curve: Curve, sections: Sections, power: number): boolean {
  const lengths = new Map<number, number>([
    [powersSection.beta2, POINT_BYTES.G2],
    [powersSection.snarkjsContributions, 4],
  ]);
  for (const pointSeries of allSeries) {
    lengths.set(pointSeries.section, lengthOf(pointSeries, power) * POINT_BYTES[pointSeries.group]);
    if (isPrepared(sections))
      lengths.set(
        pointSeries.basesSection,
        basisSizesOf(pointSeries, power).reduce((sum, size) => sum + size) * POINT_BYTES[pointSeries.group],
      );
  }
  const ids = [powersSection.header, ...lengths.keys(), ...Object.values(chainSection)].sort((left, right) => left - right);
  return (
    [...sections.keys()].join() === ids.join() &&
    [...lengths].every(([id, length]) => sectionOf(sections, id).length === length) &&
    sectionOf(sections, powersSection.header).equals(powersHeader(curve, power)) &&
    sectionOf(sections, powersSection.snarkjsContributions).equals(encodeUint32s(0))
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
  for (const pointSeries of allSeries) {
    const first = pointSeries.factor === null ? curve[pointSeries.group].gAffine : productOf(curve, chains[pointSeries.factor]);
    if (!equalBytes(pointsOf(sections, pointSeries, 0), first)) return false;
    if (!(await arithmetic.areInGroup(pointSeries.group, sectionOf(sections, pointSeries.section)))) return false;
  }
  for (const pointSeries of allSeries) {
    if (!(await risesByTau(arithmetic, sections, pointSeries, power))) return false;
    if (isPrepared(sections) && !(await hasCorrectBases(arithmetic, sections, pointSeries, power))) return false;
  }
  return haveSameRatio(curve, [curve.G1.gAffine, productOf(curve, chains.beta)], [curve.G2.gAffine, beta2]);
}

/** Whether each point is tau times the previous one. One random linear combination checks all adjacent pairs. */
async function risesByTau(arithmetic: Arithmetic, sections: Sections, pointSeries: Series, power: number): Promise<boolean> {
  const count = lengthOf(pointSeries, power) - 1;
  const weights = randomWeights(count);
  const sumFrom = (index: number) => arithmetic.sum(pointSeries.group, pointsOf(sections, pointSeries, index, count), weights);
  const sums = [await sumFrom(0), await sumFrom(1)] as const;
  const other = pointSeries.group === 'G1' ? series.tau2 : series.tau1;
  const tau = [pointsOf(sections, other, 0), pointsOf(sections, other, 1)] as const;
  return pointSeries.group === 'G1' ? haveSameRatio(arithmetic.curve, sums, tau) : haveSameRatio(arithmetic.curve, tau, sums);
}

/**
 * Checks the Lagrange bases by evaluating a random polynomial at tau in two ways, which must agree. One way combines the polynomial's
 * values with the Lagrange basis. The other way combines the polynomial's coefficients with the series of powers of tau.
 */
async function hasCorrectBases(arithmetic: Arithmetic, sections: Sections, pointSeries: Series, power: number): Promise<boolean> {
  if (!(await arithmetic.areInGroup(pointSeries.group, sectionOf(sections, pointSeries.basesSection)))) return false;
  for (const size of basisSizesOf(pointSeries, power)) {
    const values = randomWeights(size);
    const fromValues = await arithmetic.sum(pointSeries.group, basisOf(sections, pointSeries, size), values);
    const coefficients = await arithmetic.curve.Fr.ifft(values);
    if (!equalBytes(fromValues, await arithmetic.sum(pointSeries.group, pointsOf(sections, pointSeries, 0, size), coefficients)))
      return false;
  }
  return true;
}

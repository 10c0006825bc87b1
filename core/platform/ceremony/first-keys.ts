/**
 * A ceremony is the Groth16 trusted setup in which members jointly create the proving keys. This module determines its *first keys*: the
 * proving keys that are derived from the result of phase 1 (Powers of Tau), before any member has contributed to them in phase 2.
 * Invariant: the hash of a first key never comes from another party.
 * The hash is either built into this program (*pinned*) or computed on this machine.
 */
import { z } from 'zod';
import { hexOfLength } from '../../base/hex-shapes.ts';
import { say } from '../../base/sentence.ts';
import { marketCircuits } from '../../proofs/conditions/statements.ts';
import type { ArtifactFile } from '../proving/artifact-files.ts';
import { computeFirstKeys, computeFixedParts, type FirstKey, type PowersFacts } from '../proving/ceremony/ceremony.ts';
import { pinnedFirstKey } from '../proving/ceremony/pinned-keys.ts';
import { constraintsOf } from '../proving/circuit-artifacts.ts';
import { documentFamily } from '../rules/documents/documents.ts';
import {
  type CeremonyFile,
  type CeremonyWatch,
  type Contributor,
  ceremonyFile,
  contributionCode,
  contributorsSchema,
  digestOf,
  type Hosted,
  usesPublicFile,
} from '../rules/network/ceremony.ts';
import { QUALITY_CIRCUIT } from '../rules/network/quality-keys.ts';
import { ceremonyInvalid } from './errors.ts';
import { during, type Workspace } from './workspace.ts';

type Origin = Pick<Hosted, 'isRehearsal' | 'isQuality' | 'powers' | 'contributors'>;

const firstKeysSchema = z.object({
  /** The contributors of phase 1. */
  contributors: contributorsSchema,
  keys: z.array(ceremonyFile.extend({ fixedPart: hexOfLength(32) })),
});
const firstKeysDocument = documentFamily('first-keys-', firstKeysSchema);
export type FirstKeys = z.infer<typeof firstKeysSchema>;
const fixedPartsSchema = firstKeysSchema.extend({ keys: z.array(z.object({ fixedPart: hexOfLength(32) })) });
export type FixedParts = z.infer<typeof fixedPartsSchema>;

/** Returns the constraint files of the ceremony's circuits. */
export function circuitsOf(ceremony: Pick<Hosted, 'isRehearsal' | 'isQuality'>): Promise<ArtifactFile[]> {
  return Promise.all(circuitNamesOf(ceremony).map((circuit) => constraintsOf(circuit)));
}

export function circuitNamesOf({ isRehearsal, isQuality }: Pick<Hosted, 'isRehearsal' | 'isQuality'>): readonly string[] {
  if (isRehearsal) return ['small-readings'];
  return isQuality ? [QUALITY_CIRCUIT] : marketCircuits;
}

/** Returns the hashes and sizes of the first keys. Computes the keys if their hashes are neither pinned nor cached. */
export async function firstKeysOf(space: Workspace, origin: Origin, watch: CeremonyWatch): Promise<FirstKeys> {
  return (await knownFirstKeys(space, origin)) ?? makeFirstKeys(space, origin, watch);
}

/** Computes the first keys, stores them in the workspace, and caches their hashes. */
export async function makeFirstKeys(space: Workspace, origin: Omit<Origin, 'contributors'>, watch: CeremonyWatch): Promise<FirstKeys> {
  const files = await circuitsOf(origin);
  const circuits = await Promise.all(files.map(async ({ path }, at) => ({ constraints: path, out: await space.draft(`first-${at}`) })));
  const powers = await space.fetch(origin.powers, watch);
  const made = await computeFirstKeys({ powers, circuits }, during(watch, say`Computing the first keys`));
  for (const [at, { out }] of circuits.entries()) await space.keep(out, made.keys[at] as FirstKey);
  const first = { contributors: powersContributors(made.powers), keys: [...made.keys] };
  await space.documents.save(cacheOf(origin.powers, files), first);
  return first;
}

/**
 * Returns the hash of each first key's *fixed part*, which is the part that no contribution changes.
 * Computing only the fixed parts is faster than computing the complete keys.
 */
export async function fixedPartsOf(space: Workspace, origin: Origin, watch: CeremonyWatch): Promise<FixedParts> {
  const circuits = await circuitsOf(origin);
  const cache = { name: `${cacheOf(origin.powers, circuits).name}-fixed`, schema: fixedPartsSchema };
  const known = (await knownFirstKeys(space, origin)) ?? (await space.documents.load(cache));
  if (known !== undefined) return known;
  const files = { powers: await space.fetch(origin.powers, watch), constraints: circuits.map(({ path }) => path) };
  const { powers, fixedParts } = await computeFixedParts(files, during(watch, say`Checking phase 1`));
  const parts = { contributors: powersContributors(powers), keys: fixedParts.map((fixedPart) => ({ fixedPart })) };
  await space.documents.save(cache, parts);
  return parts;
}

/** Lists the members who contributed to a phase 1 file. The list is empty only for the public Powers of Tau file. */
export function powersContributors({ isPublic, contributions }: PowersFacts): Contributor[] {
  if (isPublic) return [];
  if (contributions.length === 0) throw ceremonyInvalid(say`phase 1 has no contribution`);
  return validContributors(contributions.map(({ name, hash }) => ({ phase: 1, name, code: contributionCode([hash]) })));
}

export function validContributors(contributors: Contributor[]): Contributor[] {
  if (contributorsSchema.safeParse(contributors).success) return contributors;
  throw ceremonyInvalid(say`the list of contributors is too long or has an invalid name`);
}

async function knownFirstKeys({ documents }: Workspace, origin: Origin): Promise<FirstKeys | undefined> {
  const circuits = await circuitsOf(origin);
  const keys = circuits.map(({ sha256 }) => pinnedFirstKey(origin.powers.sha256, sha256));
  if (usesPublicFile(origin) && keys.every((key) => key !== undefined)) return { contributors: [], keys };
  return documents.load(cacheOf(origin.powers, circuits));
}

function cacheOf(powers: CeremonyFile, circuits: readonly ArtifactFile[]) {
  return firstKeysDocument(digestOf([powers, ...circuits].map(({ sha256, bytes }) => [sha256, bytes])));
}

/**
 * Verifies the result of a ceremony, the Groth16 trusted setup in which members jointly create the proving keys.
 * Its phase 1 (Powers of Tau) serves all circuits, and its phase 2 makes one key for each circuit.
 * The *full check* reads the complete files of the proving keys.
 * The *quick check* ({@link checkContributions}) verifies only the contributions that the network file lists.
 */
import { isDeepStrictEqual } from 'node:util';
import { z } from 'zod';
import type { Hex } from '../../base/bytes.ts';
import { say } from '../../base/sentence.ts';
import { releasedPrograms } from '../../proofs/released-programs.ts';
import { parseVerifyingKey } from '../../proofs/verifying-key.ts';
import { type Contribution, checkKey, checkPowers } from '../proving/ceremony/ceremony.ts';
import { documentFamily } from '../rules/documents/documents.ts';
import { type CeremonyWatch, type Contributor, contributionCode, digestOf, type Hosted, type Outcome } from '../rules/network/ceremony.ts';
import type { QualityKeys, TradeMarket } from '../rules/network/network-file.ts';
import { QUALITY_CIRCUIT } from '../rules/network/quality-keys.ts';
import { ceremonyInvalid } from './errors.ts';
import {
  circuitNamesOf,
  type FirstKeys,
  type FixedParts,
  firstKeysOf,
  fixedPartsOf,
  powersContributors,
  validContributors,
} from './first-keys.ts';
import { during, type Workspace } from './workspace.ts';

export type KeysOrigin = { readonly kind: 'development' } | { readonly kind: 'ceremony'; readonly contributors: Contributor[] };
/** An entry of the network file that has proving keys. */
export type ListedKeys = TradeMarket | QualityKeys;
type CeremonyFiles = Omit<Hosted, 'replaces' | 'isClosed'>;

export const checkedDocument = documentFamily('keys-checked-', z.object({ version: z.literal(1) }));

/** Checks every curve point in the ceremony's latest files. Returns the verified contributors. @throws AppError `CEREMONY_*` */
export async function checkFiles(
  space: Workspace,
  ceremony: CeremonyFiles,
  watch: CeremonyWatch,
): Promise<{ contributors: Contributor[]; outcome: Outcome }> {
  if (ceremony.phase === 1) {
    const phase1Result = await checkPowers({ powers: await space.fetch(ceremony.powers, watch) }, during(watch, say`Checking phase 1`));
    return { contributors: powersContributors(phase1Result), outcome: [] };
  }
  const first = await firstKeysOf(space, ceremony, watch);
  const keys = [];
  for (const [at, files] of (await fetchKeys(space, first, ceremony, watch)).entries()) {
    const step = ceremony.isQuality ? say`Checking the key for quality tests` : say`Checking key ${at + 1} of ${first.keys.length}`;
    keys.push(await checkKey(files, during(watch, step)));
  }
  return {
    contributors: allContributors(first, keys),
    outcome: keys.map(({ verifyingKey, transcript }) => ({ verifyingKey, transcript })),
  };
}

/**
 * Fetches two proving keys for each circuit, and returns their paths.
 * The *first* key is the key at the start of phase 2. The *latest* key includes all contributions so far.
 */
export async function fetchKeys(space: Workspace, first: FirstKeys, { keys }: CeremonyFiles, watch: CeremonyWatch) {
  const paths = [];
  for (const [at, key] of first.keys.entries()) {
    const latest = keys[at];
    if (latest === undefined) throw ceremonyInvalid(say`a key is missing`);
    paths.push({ first: await space.fetch(key, watch), latest: await space.fetch(latest, watch) });
  }
  return paths;
}

/**
 * Lists the contributors of both phases. Each contributor has a code, which is a short hash that people compare.
 * In phase 2, a member contributes to one proving key per circuit, and the code is a hash of all these contributions.
 * The hash also includes the *fixed part* of each proving key, which is the part that no contribution changes.
 */
export function allContributors(first: FixedParts, keys: readonly { readonly contributions: readonly Contribution[] }[]): Contributor[] {
  const [names = [], ...others] = keys.map(({ contributions }) => contributions.map(({ name }) => name));
  if (!others.every((other) => isDeepStrictEqual(other, names))) throw ceremonyInvalid(say`the keys have different contributors`);
  const fixedParts = first.keys.map(({ fixedPart }) => fixedPart);
  const second = names.map((name, at): Contributor => {
    const hashes = keys.map(({ contributions }) => (contributions[at] as Contribution).hash);
    return { phase: 2, name, code: contributionCode([...fixedParts, ...hashes]) };
  });
  return validContributors([...first.contributors, ...second]);
}

export function requireSameContributors(proved: readonly Contributor[], listed: readonly Contributor[]): void {
  if (!isDeepStrictEqual(proved, listed)) throw ceremonyInvalid(say`their contributions differ from the list of contributors`);
}

/**
 * Checks that the verifying keys of a market are derived from the contributions in the network file, and so is that of `quality`.
 * A successful result is cached. Returns the origin of the market's keys.
 * @throws AppError `CEREMONY_*`
 */
export async function checkContributions(
  space: Workspace,
  market: TradeMarket | undefined,
  quality: QualityKeys | undefined,
  watch: CeremonyWatch,
): Promise<KeysOrigin> {
  if (market?.ceremony !== undefined && quality !== undefined && quality.ceremony === undefined)
    throw ceremonyInvalid(say`the key for quality tests is a development key, although the market has had a ceremony`);
  for (const keys of [market, quality]) if (keys !== undefined) await checkTranscripts(space, keys, watch);
  await space.clear();
  return market?.ceremony === undefined ? { kind: 'development' } : { kind: 'ceremony', contributors: market.ceremony.contributors };
}

async function checkTranscripts(space: Workspace, listed: ListedKeys, watch: CeremonyWatch): Promise<void> {
  const { ceremony } = listed;
  if (ceremony === undefined) return;
  const checked = checkedDocument(digestOf([ceremony, 'circuits' in listed ? listed.circuits : listed.circuit]));
  if ((await space.documents.load(checked)) !== undefined) return;
  // Import lazily, because most commands do not need the curve library.
  const { checkTranscript } = await import('../proving/ceremony/transcript.ts');
  const first = await fixedPartsOf(space, { ...ceremony, ...kindOf(listed) }, watch);
  const keys = [];
  for (const [at, { verifyingKey, transcript }] of keysWithTranscripts(listed).entries()) {
    const { fixedPart } = first.keys[at] as { fixedPart: Hex };
    const contributions = await checkTranscript({ fixedPart, transcript, verifyingKey });
    if (contributions === null) throw ceremonyInvalid(say`a verifying key does not result from its contributions`);
    keys.push({ contributions });
  }
  requireSameContributors(allContributors(first, keys), ceremony.contributors);
  await space.documents.save(checked, { version: 1 });
}

/**
 * Runs the full check on the proving keys of a proposed market, or on a proposed key for quality tests.
 * `previous` is the market that the proposed one would follow.
 * @throws AppError `CEREMONY_*`
 */
export async function checkNewKeys(
  space: Workspace,
  previous: Pick<TradeMarket, 'circuits'>,
  proposed: ListedKeys,
  watch: CeremonyWatch,
): Promise<void> {
  const { ceremony } = proposed;
  if (ceremony === undefined) throw ceremonyInvalid(say`they do not come from a ceremony`);
  if (!hasExpectedPrograms(proposed, previous)) throw ceremonyInvalid(say`they are not for the same circuits as the current keys`);
  // The storage nodes may not have this witness program yet, so each authority keeps it and serves it.
  if ('circuit' in proposed) await space.fetch(proposed.circuit.witnessCalculator, watch);
  const listed = keysWithTranscripts(proposed);
  const keys = listed.map(({ provingKey }) => provingKey);
  const { contributors, outcome } = await checkFiles(space, { ...ceremony, ...kindOf(proposed), keys, phase: 2 }, watch);
  requireSameContributors(contributors, ceremony.contributors);
  const found = outcome.map((key, at) => ({ ...key, verifyingKey: parseVerifyingKey(key.verifyingKey), provingKey: keys[at] }));
  if (!isDeepStrictEqual(found, listed)) throw ceremonyInvalid(say`a verifying key does not result from its contributions`);
}

function hasExpectedPrograms(proposed: ListedKeys, previous: Pick<TradeMarket, 'circuits'>): boolean {
  if ('circuit' in proposed) return proposed.circuit.witnessCalculator.sha256 === releasedPrograms.get(QUALITY_CIRCUIT);
  const calculators = ({ circuits }: typeof previous) =>
    new Map(Object.entries(circuits).map(([name, entry]) => [name, entry.witnessCalculator]));
  return isDeepStrictEqual(calculators(proposed), calculators(previous));
}

function kindOf(keys: ListedKeys): Pick<Hosted, 'isRehearsal' | 'isQuality'> {
  return { isRehearsal: false, isQuality: 'circuits' in keys ? undefined : true };
}

function keysWithTranscripts(keys: ListedKeys) {
  return circuitNamesOf(kindOf(keys)).map((name) => {
    const entry = 'circuits' in keys ? keys.circuits[name] : keys.circuit;
    const transcript = keys.ceremony?.transcripts[name];
    if (entry === undefined || transcript === undefined) throw ceremonyInvalid(say`a key is missing`);
    return { provingKey: entry.provingKey, verifyingKey: parseVerifyingKey(entry.verifyingKey), transcript };
  });
}

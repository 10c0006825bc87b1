/**
 * A dishonest host tries to get Birch's signature for keys whose secrets it knows. Birch contributes and checks with its real code.
 * The circuits are tiny, and the computations run in this process.
 */
import { copyFileSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';
import { CeremonyHost } from '../../../../../core/network/authority/ceremony/host.ts';
import { requireCheckedKeys } from '../../../../../core/network/authority/ceremony/policy.ts';
import { proposedKeysCheck } from '../../../../../core/network/authority/ceremony/proposed-keys.ts';
import type { AuthorityContext } from '../../../../../core/network/authority/context.ts';
import { sharedContentOf } from '../../../../../core/network/rules/nodes/plan-effects.ts';
import { checkContributions, checkFiles } from '../../../../../core/platform/ceremony/checks.ts';
import { addContribution } from '../../../../../core/platform/ceremony/contribution.ts';
import { makeFirstKeys } from '../../../../../core/platform/ceremony/first-keys.ts';
import { ceremonySources } from '../../../../../core/platform/ceremony/hosts.ts';
import { marketWithKeys, qualityOutcomeOf } from '../../../../../core/platform/ceremony/market.ts';
import { Workspace } from '../../../../../core/platform/ceremony/workspace.ts';
import { nameEffect } from '../../../../../core/platform/chain/contracts/call-effects.ts';
import type { CeremonyClient } from '../../../../../core/platform/clients/ceremony.ts';
import type { ArtifactFile } from '../../../../../core/platform/proving/artifact-files.ts';
import { Arithmetic } from '../../../../../core/platform/proving/ceremony/arithmetic.ts';
import * as compute from '../../../../../core/platform/proving/ceremony/ceremony.ts';
import { type JobName, jobs } from '../../../../../core/platform/proving/ceremony/jobs.ts';
import { chainSection } from '../../../../../core/platform/proving/ceremony/powers-file.ts';
import { readSections, sectionOf, writeSections } from '../../../../../core/platform/proving/ceremony/section-file.ts';
import { constraintsOf } from '../../../../../core/platform/proving/circuit-artifacts.ts';
import { singleThreadedCurve } from '../../../../../core/platform/proving/snarkjs-prover.ts';
import {
  type Ceremony,
  type CeremonyFile,
  type Contributor,
  digestOf,
  type Hosted,
  keysId,
  partsOf,
} from '../../../../../core/platform/rules/network/ceremony.ts';
import {
  networkFileHash,
  type QualityKeys,
  readNetworkFile,
  type TradeMarket,
} from '../../../../../core/platform/rules/network/network-file.ts';
import { type PublicFile, publicFiles } from '../../../../../core/platform/rules/network/public-files.ts';
import { systemClock } from '../../../../../core/platform/system/system-clock.ts';
import { systemRandom } from '../../../../../core/platform/system/system-random.ts';
import { measureCeremonyFile } from '../../../../../core/program/operator/ceremony.ts';
import { marketCircuits } from '../../../../../core/proofs/conditions/statements.ts';
import { releasedPrograms } from '../../../../../core/proofs/released-programs.ts';
import { writeKnownPowers, writeTinyCircuit } from '../../../../kit/crypto/ceremony-files.ts';
import { writeAsPublic } from '../../../../kit/crypto/tiny-ceremony.ts';
import { foundedState, paperCompany, withContent } from '../../../../kit/nodes/plan-scene.ts';
import { MemoryDocuments } from '../../../../kit/services/services-scene.ts';

vi.mock('../../../../../core/platform/proving/ceremony/ceremony.ts');
vi.mock('../../../../../core/platform/proving/circuit-artifacts.ts');
vi.mock('../../../../../core/platform/ceremony/hosts.ts');

type Keys = TradeMarket & { ceremony: Ceremony };

const POWER = 2;
const folder = mkdtempSync(join(tmpdir(), 'vouchsafe-ceremony-'));
const draft = join(folder, 'draft');
const arithmetic = new Arithmetic(await singleThreadedCurve());
const founded = foundedState([paperCompany('Alder'), paperCompany('Birch')]);
const { contracts, authorities } = sharedContentOf(founded.file);
const unused = { sha256: digestOf('unused'), bytes: 1 };
const developmentKey = { witnessCalculator: unused, provingKey: unused, verifyingKey: {} };
const present = { ...(contracts.markets[0] as TradeMarket), circuits: { requirement: developmentKey, readings: developmentKey } };
const fileWith = (...markets: TradeMarket[]) => withContent(founded, { contracts: { ...contracts, markets } }).file;
const followed = readNetworkFile(fileWith(present));
const served = new Workspace(folder, new MemoryDocuments(), followed);
const birch = { home: folder, documents: new MemoryDocuments(), followed, clock: systemClock, random: systemRandom };
const signer = new CeremonyHost(birch as unknown as AuthorityContext, () => []);
const ownCodes: Contributor[] = [];
const opened = { replaces: keysId(followed.network), isRehearsal: false, isClosed: false };

/** Birch has contributed to both phases. */
let honest: Keys;
/** The host has replaced Birch's phase 2, or its phase 1. */
let ownDelta: Keys;
let ownPowers: Keys;

const pathOf = ({ sha256 }: Pick<CeremonyFile, 'sha256'>) => join(folder, sha256.slice(2));
const serve = async (path: string) => served.keep(path, await measureCeremonyFile(path));
const listing = (keys: Keys, change: Partial<Ceremony>): Keys => ({ ...keys, ceremony: { ...keys.ceremony, ...change } });

/** Adds a contribution under the name Birch. Its code goes to `codes`. */
async function contribute(ceremony: Hosted, codes: Contributor[], announced = ceremony): Promise<CeremonyFile[]> {
  const received: CeremonyFile[] = [];
  const upload = async (_: string, files: ArtifactFile[]) => {
    for (const { path } of files) received.push(await serve(path));
  };
  const client = { post: async () => ({ ceremony }), upload, complete: async () => undefined } as unknown as CeremonyClient;
  await addContribution({ open: announced, client, space: signer.space, name: 'Birch', store: async (own) => void codes.push(...own) }, {});
  return received;
}

async function secondPhase(powers: CeremonyFile): Promise<Hosted> {
  return { ...opened, phase: 2, powers, ...(await makeFirstKeys(served, { ...opened, powers }, {})) };
}

async function marketOf(hosted: Hosted, keys: CeremonyFile[]): Promise<Keys> {
  const { contributors, outcome } = await checkFiles(served, { ...hosted, keys }, {});
  return marketWithKeys(followed.network, { ...hosted, keys, contributors }, outcome) as Keys;
}

/** Asks for the signature after the check in the background has ended. */
async function sign(market: TradeMarket, quality?: QualityKeys): Promise<void> {
  const { file } = withContent(founded, { contracts: { ...contracts, markets: [present, market] }, quality: quality && [quality] });
  const checkKeys = proposedKeysCheck(signer, () => ownCodes);
  await checkKeys(followed.network, readNetworkFile(file).network);
  await expect.poll(() => signer.step.isRunning).toBe(false);
  await signer.stop();
  const effect = nameEffect(authorities.contract, networkFileHash(fileWith(present)), networkFileHash(file));
  await requireCheckedKeys({ followed }, checkKeys, { ...effect, until: 1 }, file);
}

beforeAll(async () => {
  for (const [name, inOwnProcess] of Object.entries(compute))
    vi.mocked(inOwnProcess).mockImplementation((input: object) => jobs[name as JobName](arithmetic, input as never) as never);
  vi.mocked(ceremonySources).mockReturnValue([
    { info: async () => null, downloadArtifact: async (file) => copyFileSync(pathOf(file), file.destination) },
  ]);
  vi.mocked(constraintsOf).mockImplementation(async (name) => ({
    path: join(folder, name),
    ...(await measureCeremonyFile(join(folder, name))),
  }));
  for (const [position, name] of marketCircuits.entries()) await writeTinyCircuit(join(folder, name), position + 1);

  await compute.beginPowers({ constraints: marketCircuits.map((name) => join(folder, name)), out: draft });
  const [powers] = await contribute({ ...opened, phase: 1, powers: await serve(draft), keys: [], contributors: [] }, ownCodes);
  await compute.preparePowers({ latest: pathOf(powers as CeremonyFile), out: draft });
  const shared = await secondPhase(await serve(draft));
  honest = await marketOf(shared, await contribute(shared, ownCodes));
  ownDelta = await marketOf(shared, await contribute(shared, []));
  // The host announces the shared phase 1, but lends the turn for its own.
  await writeKnownPowers(draft, POWER);
  const own = await secondPhase(await serve(draft));
  ownPowers = await marketOf(own, await contribute(own, ownCodes, shared));
});

afterAll(async () => {
  await arithmetic.close();
  rmSync(folder, { recursive: true });
});

test('signs keys with its contributions to both phases', async () => {
  await expect(sign(honest)).resolves.toBeUndefined();
});

test('refuses valid keys in which the host has replaced a phase', async () => {
  for (const keys of [ownDelta, ownPowers]) await expect(sign(keys)).rejects.toThrow('lack a contribution of this node');
});

const bothCodes = () => [honest.ceremony.contributors[0], ownPowers.ceremony.contributors[1]] as Contributor[];

function withReadings(change: object | undefined): Keys {
  return { ...honest, circuits: { ...honest.circuits, readings: { ...honest.circuits.readings!, ...change } } };
}

test.each<[string, () => Keys]>([
  ["the node's code for the host's phase 2", () => listing(ownDelta, { contributors: honest.ceremony.contributors })],
  ["the node's transcripts for the host's phase 2", () => listing(ownDelta, honest.ceremony)],
  [
    "the host's verifying key beside the honest proving key",
    () => withReadings({ verifyingKey: ownDelta.circuits.readings?.verifyingKey }),
  ],
  [
    "the host's key for one of the circuits",
    () => {
      const transcripts = { ...honest.ceremony.transcripts, readings: ownDelta.ceremony.transcripts.readings! };
      return listing(withReadings(ownDelta.circuits.readings), { transcripts });
    },
  ],
  ["the node's code for the host's phase 1", () => listing(ownPowers, { contributors: bothCodes() })],
  [
    "the shared file for keys from the host's phase 1",
    () => listing(ownPowers, { contributors: bothCodes(), powers: honest.ceremony.powers }),
  ],
  ["the host's phase 1 as a public file", () => listing(ownPowers, { contributors: bothCodes().slice(1) })],
])('refuses a market that lists %s', async (_, forge) => {
  await expect(sign(forge())).rejects.toThrow('failed their check');
});

test("refuses the host's phase 1 with a copy of the node's contribution in it", async () => {
  const shared = new Map(await readSections(pathOf(honest.ceremony.powers), 'ptau'));
  const forged = new Map(await readSections(pathOf(ownPowers.ceremony.powers), 'ptau'));
  for (const id of Object.values(chainSection)) forged.set(id, sectionOf(shared, id));
  await writeSections(draft, 'ptau', forged);
  await expect(sign(listing(ownPowers, { contributors: bothCodes(), powers: await serve(draft) }))).rejects.toThrow('failed their check');
});

test('signs keys from a file in the public format only if it knows the hash', async () => {
  const hash = await writeAsPublic(pathOf(ownPowers.ceremony.powers), draft);
  const keys = listing(ownPowers, { contributors: bothCodes().slice(1), powers: await serve(draft) });
  await expect(sign(keys)).rejects.toThrow('failed their check');
  (publicFiles as unknown as PublicFile[]).push({ power: POWER, algorithm: 'sha256', hash });
  await expect(sign(keys)).resolves.toBeUndefined();
});

describe('with a key for quality tests', () => {
  let market: Keys;
  /** Birch has contributed to this key, and only the host to the other. */
  let shared: QualityKeys;
  let hostsOwn: QualityKeys;
  const checkAsMember = (quality: QualityKeys) => checkContributions(signer.space, market, quality, {});

  beforeAll(async () => {
    await writeTinyCircuit(join(folder, 'quality'), 2);
    writeFileSync(draft, 'a witness program');
    const program = await serve(draft);
    (releasedPrograms as Map<string, string>).set('quality', program.sha256);
    const begun = await secondPhase(honest.ceremony.powers);
    const hosted = { ...begun, quality: await makeFirstKeys(served, { ...begun, isQuality: true }, {}) };
    const entryOf = async (files: CeremonyFile[]) => {
      const part = { ...partsOf(hosted)[1]!, keys: files.slice(2) };
      const { contributors, outcome } = await checkFiles(served, part, {});
      return { address: present.address, verifier: present.verifier, ...qualityOutcomeOf({ ...part, contributors }, outcome, program)! };
    };
    const files = await contribute(hosted, ownCodes);
    market = await marketOf(hosted, files.slice(0, 2));
    shared = await entryOf(files);
    hostsOwn = await entryOf(await contribute(hosted, []));
  });

  test('one contribution covers all three keys, which the node signs and a member accepts', async () => {
    await expect(sign(market, shared)).resolves.toBeUndefined();
    expect(await checkAsMember(shared)).toEqual({ kind: 'ceremony', contributors: market.ceremony.contributors });
  });

  test('refuses the key if the host made it without the node, or with another witness program', async () => {
    await expect(sign(market, hostsOwn)).rejects.toThrow('lack a contribution of this node');
    const circuit = { ...shared.circuit, witnessCalculator: shared.circuit.provingKey };
    await expect(sign(market, { ...shared, circuit })).rejects.toThrow('failed their check');
  });

  const hostsKeyListing = ({ contributors }: Ceremony) => ({ ...hostsOwn, ceremony: { ...hostsOwn.ceremony!, contributors } });

  test.each<[string, () => QualityKeys]>([
    ["the host's key with the node's code", () => hostsKeyListing(shared.ceremony!)],
    ["the host's key with the node's code for the market", () => hostsKeyListing(market.ceremony)],
    ["the host's key with the node's transcript", () => ({ ...hostsOwn, ceremony: shared.ceremony })],
    ['a development key', () => ({ ...shared, ceremony: undefined })],
  ])('the node and a member refuse %s', async (_, forge) => {
    await expect(sign(market, forge())).rejects.toThrow(/failed their check|do not come from a ceremony/);
    await expect(checkAsMember(forge())).rejects.toMatchObject({ code: 'CEREMONY_INVALID' });
  });
});

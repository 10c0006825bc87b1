/** Which proving keys a node signs, and what a ceremony's plan covers. */
import { describe, expect, test, vi } from 'vitest';
import { english, say } from '../../../../../../core/base/sentence.ts';
import type { CeremonyParts } from '../../../../../../core/network/authority/ceremony/driver.ts';
import type { CeremonyHost } from '../../../../../../core/network/authority/ceremony/host.ts';
import { runningCeremony } from '../../../../../../core/network/authority/ceremony/plans.ts';
import { ceremonyPolicy, requireCheckedKeys } from '../../../../../../core/network/authority/ceremony/policy.ts';
import { proposedKeysCheck } from '../../../../../../core/network/authority/ceremony/proposed-keys.ts';
import type { AuthorityContext } from '../../../../../../core/network/authority/context.ts';
import { readStep } from '../../../../../../core/network/authority/plans/state.ts';
import { signPiece } from '../../../../../../core/network/rules/changes/document.ts';
import { ceremonyStep, contributorNameOf, fulfilsPlan, type NodeState } from '../../../../../../core/network/rules/nodes/ceremony.ts';
import { type Plan, planId, stepSupport } from '../../../../../../core/network/rules/nodes/plan.ts';
import { effectsOf, sharedContentOf } from '../../../../../../core/network/rules/nodes/plan-effects.ts';
import { missingApprovals, nextStep } from '../../../../../../core/network/rules/nodes/plan-steps.ts';
import { describePlan } from '../../../../../../core/network/rules/nodes/plan-text.ts';
import { nameEffect } from '../../../../../../core/platform/chain/contracts/call-effects.ts';
import { type Contributor, contributionCode, contributorName, digestOf } from '../../../../../../core/platform/rules/network/ceremony.ts';
import {
  networkFileHash,
  type QualityKeys,
  readNetworkFile,
  type TradeMarket,
} from '../../../../../../core/platform/rules/network/network-file.ts';
import { foundedState, paperCompany, paperPlan, withContent } from '../../../../../kit/nodes/plan-scene.ts';

vi.mock('../../../../../../core/network/authority/ceremony/plans.ts');
vi.mock('../../../../../../core/network/authority/plans/state.ts');

const companies = ['Alder', 'Birch', 'Cedar'].map((name) => paperCompany(name));
const state = foundedState(companies);
const { contracts, authorities } = sharedContentOf(state.file);
const present = contracts.markets[0] as TradeMarket;
const powers = { sha256: digestOf('powers'), bytes: 1 };

const made = (name: string, phase: 1 | 2): Contributor => ({ name, phase, code: contributionCode([digestOf([name, phase])]) });
const own1 = made('Birch', 1);
const own2 = made('Birch', 2);
const other1 = made('Alder', 1);
const other2 = made('Alder', 2);
const marketOf = (contributors: Contributor[]): TradeMarket => ({ ...present, ceremony: { powers, contributors, transcripts: {} } });
const withMarkets = (...markets: TradeMarket[]) => withContent(state, { contracts: { ...contracts, markets } });

describe.each([
  ['a proposal', (text: string) => text],
  ["a plan's step", (text: string) => stepSupport(digestOf('plan'), text)],
])('a node that is asked to sign %s', (_, supportFor) => {
  function sign(markets: TradeMarket[], { isChecked = true, shown = markets } = {}): Promise<void> {
    const host = { hasChecked: () => isChecked, step: { has: () => false, isRunning: true } } as unknown as CeremonyHost;
    const effect = nameEffect(authorities.contract, networkFileHash(state.file), networkFileHash(withMarkets(...markets).file));
    const checkKeys = proposedKeysCheck(host, () => [own1, own2]);
    const support = supportFor(withMarkets(...shown).file);
    return requireCheckedKeys({ followed: readNetworkFile(state.file) }, checkKeys, { ...effect, until: 1 }, support);
  }

  test.each([
    ['the present keys', present],
    ['keys with both its contributions', marketOf([other1, own1, own2, other2])],
    ['keys from a public file with its contribution', marketOf([other2, own2])],
  ])('accepts %s', async (_name, market) => {
    await expect(sign([present, market])).resolves.toBeUndefined();
  });

  test.each([
    ['only in phase 1', [own1, other2]],
    ['only in phase 2', [other1, own2]],
    ['by name alone', [{ ...other2, name: 'Birch' }]],
    ['with the code of the other phase', [{ ...own2, code: own1.code }]],
  ])('refuses keys that list it %s, in any market', async (_name, contributors) => {
    const market = marketOf(contributors);
    for (const markets of [[present, market], [market], [present, market, present]])
      await expect(sign(markets)).rejects.toThrow('lack a contribution of this node');
  });

  test('refuses unchecked keys, another verifier, and a file other than the named one', async () => {
    await expect(sign([present, marketOf([own2])], { isChecked: false })).rejects.toThrow('still being checked');
    await expect(sign([present, { ...present, verifier: authorities.contract }])).rejects.toThrow('do not come from a ceremony');
    await expect(sign([present, marketOf([other2])], { shown: [present] })).rejects.toThrow('network file is missing');
  });
});

describe("a ceremony's plan", () => {
  const plan: Plan = { ...paperPlan(state, []), ceremony: { powers, nonce: `0x${'00'.repeat(16)}` } };
  const effects = effectsOf(plan);

  test('needs every company, and says what phase 1 is', () => {
    const consents = companies.map(({ keys }) => ({ ...signPiece(keys.account, planId(plan), '0x'), content: '0x' as const }));
    expect(missingApprovals(effects, consents.slice(0, 2))).toMatchObject({ count: 1, companies: [{ name: 'Cedar' }] });
    expect(missingApprovals(effects, consents).count).toBe(0);
    expect(english(describePlan(effects))).toContain('Phase 1 is a public file');
  });

  test('cannot carry another change', () => {
    const changes = [{ cards: [paperCompany('Dogwood').card] }, { leaving: [plan.proposer] }, { renewsShares: true }];
    for (const change of changes) expect(() => effectsOf({ ...plan, ...change })).toThrow('cannot change the nodes');
  });

  test('continues after a checkpoint, but not after another market', () => {
    expect(nextStep(effects, withContent(state, { checkpoint: { height: 99, hash: digestOf(99) } })).kind).toBe('ceremony');
    expect(nextStep(effects, withMarkets(present, present)).kind).toBe('overtaken');
  });

  test('covers only keys with the planned phase 1 and the codes of all nodes', () => {
    const nodeWith = (...codes: Contributor[]): NodeState => {
      return { name: '', account: '0x', report: { codes, givenUp: [], hosted: null, unsigned: [], error: null } };
    };
    const nodes = [nodeWith(own1, own2), nodeWith(other1, other2)];
    const onPublicFile = { powers, contributors: [own2, other2] };
    const ofBothPhases = { powers, contributors: [own1, other1, own2, other2] };
    expect(fulfilsPlan(onPublicFile, powers, nodes)).toBe(true);
    expect(fulfilsPlan(ofBothPhases, null, nodes)).toBe(true);
    expect(fulfilsPlan(onPublicFile, null, nodes)).toBe(false);
    expect(fulfilsPlan(onPublicFile, { ...powers, sha256: digestOf('other') }, nodes)).toBe(false);
    expect(fulfilsPlan(ofBothPhases, powers, nodes)).toBe(false);
    for (const position of ofBothPhases.contributors.keys())
      expect(fulfilsPlan({ powers, contributors: ofBothPhases.contributors.toSpliced(position, 1) }, null, nodes)).toBe(false);
  });
});

describe('in a network whose key for quality tests comes from an earlier ceremony', () => {
  const circuit = { witnessCalculator: powers, provingKey: powers, verifyingKey: {} };
  const keyOf = (contributors: Contributor[]): QualityKeys => ({ ...marketOf(contributors), circuit });
  const earlier = keyOf([other2]);
  const start = withContent(state, { quality: [earlier] });
  const followed = readNetworkFile(start.file);

  function withNewMarket(quality: QualityKeys[]): string {
    const markets = [present, marketOf([own2])];
    return withContent(start, { serial: followed.network.serial + 1, contracts: { ...contracts, markets }, quality }).file;
  }

  test("the approval of a ceremony's plan covers only a file that replaces that key", async () => {
    const plan: Plan = { ...paperPlan(start, []), ceremony: { powers, nonce: `0x${'00'.repeat(16)}` } };
    vi.mocked(runningCeremony).mockReturnValue({ id: planId(plan), effects: effectsOf(plan) } as never);
    vi.mocked(readStep).mockResolvedValue({ step: { kind: 'ceremony' }, file: start.file });
    const context = { followed, clock: { nowMs: () => 0 } } as unknown as AuthorityContext;
    const parts = { reports: { nodes: () => [{ report: { codes: [own2] } }] } } as unknown as CeremonyParts;
    const policy = ceremonyPolicy(context, parts, async () => ({ kind: 'wait' }));
    const ruleOn = (file: string) => {
      const effect = nameEffect(authorities.contract, networkFileHash(start.file), networkFileHash(file));
      return policy.rule({ ...effect, until: 1 }, stepSupport(planId(plan), file), { blockSeconds: 0 } as never);
    };
    expect(await ruleOn(withNewMarket([earlier, keyOf([own2])]))).toEqual({ kind: 'wait' });
    for (const added of [[], [keyOf([other2])], [keyOf([own2]), keyOf([other2])]])
      expect(await ruleOn(withNewMarket([earlier, ...added]))).toMatchObject({ kind: 'refuse' });
  });

  test("a proposal of a ceremony's market says so if it keeps that key", async () => {
    const checkKeys = proposedKeysCheck({ hasChecked: () => true } as unknown as CeremonyHost, () => [own2]);
    const describeFile = async (file: string) => JSON.stringify(await checkKeys(followed.network, readNetworkFile(file).network));
    expect(await describeFile(withNewMarket([earlier]))).toContain('is not replaced');
    expect(await describeFile(withNewMarket([earlier, keyOf([own2])]))).not.toContain('is not replaced');
  });
});

test("the step of a ceremony shows each node's computation, but not that of a silent or idle node", () => {
  const report = { codes: [], givenUp: [], hosted: null, unsigned: [], error: null };
  const progress = { step: say`Beginning phase 1`, fraction: 0.479 };
  const host: NodeState = { name: 'Alder', account: '0xa', report: { ...report, progress } };
  const silent: NodeState = { ...host, name: 'Birch', failure: say`The chain does not answer.` };
  const idle: NodeState = { name: 'Cedar', account: '0xc', report };
  expect(english(ceremonyStep(host, [host, silent, idle]))).toBe('The ceremony waits for its host, Alder. Alder: Beginning phase 1, 45 %.');
});

test.each([
  ['Müller & Söhne', 'Müller & Söhne'],
  ['"Birch" 12345678 Ltd', "'Birch' 123456 Ltd"],
  ['B'.repeat(80), 'B'.repeat(60)],
])('the company %s contributes under a name that released members accept', (company, name) => {
  expect(contributorName.parse(contributorNameOf(company))).toBe(name);
});

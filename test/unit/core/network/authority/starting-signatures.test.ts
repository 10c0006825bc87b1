/** Birch's authority decides when to sign starting coins. Three of the four companies are a majority, and their responses are scripted. */
import { expect, it, vi } from 'vitest';
import type { Hex } from '../../../../../core/base/bytes.ts';
import { english } from '../../../../../core/base/sentence.ts';
import { Approvals } from '../../../../../core/network/authority/approvals.ts';
import type { AuthorityContext } from '../../../../../core/network/authority/context.ts';
import { paymentPolicy } from '../../../../../core/network/authority/payment-policy.ts';
import { Signatures } from '../../../../../core/network/authority/signatures.ts';
import { StartingSignatures } from '../../../../../core/network/authority/starting-signatures.ts';
import { paymentEffect } from '../../../../../core/platform/chain/contracts/call-effects.ts';
import { deadlineAfter, STARTING_COINS_UNTIL } from '../../../../../core/platform/rules/authorities/approvals.ts';
import type { AuthoritiesCall } from '../../../../../core/platform/rules/authorities/calls.ts';
import { readNetworkFile } from '../../../../../core/platform/rules/network/network-file.ts';
import { describeProposalForOperator } from '../../../../../core/program/operator/proposals.ts';
import { repeated } from '../../../../kit/networks/network-file.ts';
import { foundedState, paperCompany } from '../../../../kit/nodes/plan-scene.ts';
import { MemoryDocuments } from '../../../../kit/services/services-scene.ts';

const respond = vi.hoisted(() => vi.fn());
vi.mock('../../../../../core/platform/clients/authority.ts', async (original) => ({
  ...(await original<object>()),
  authorityConnection: ({ name }: { name: string }) => ({ requestJson: (sent: object) => respond(name, sent), giveUpIfSilent: vi.fn() }),
}));

const alder = paperCompany('Alder');
const birch = paperCompany('Birch');
const companies = [alder, birch, paperCompany('Cedar'), paperCompany('Elder')];
const followed = readNetworkFile(foundedState(companies).file);
const start = 2_000_000_000;
const first = repeated('a1', 20);
const second = repeated('a2', 20);
const starting = (wei: bigint, to = first) => ({ ...paymentEffect(to, wei), until: STARTING_COINS_UNTIL });

function authority(documents = new MemoryDocuments(), day = 0) {
  const now = start + day * 86_400;
  const state = { changes: 1, accounts: companies.map(({ account }) => account), threshold: 3, blockSeconds: now };
  const enrolments = [first, second].map((pseudonym) => ({ enrolment: { pseudonym } }));
  const member = { name: 'Mia', enrolments, startingCoins: { wei: '11', stage: 'granted' } };
  const paid = new Set<string>();
  const context = {
    documents,
    followed,
    keys: birch.keys,
    clock: { nowMs: () => now * 1000 },
    log: () => undefined,
    authorities: { state: async () => state, isMade: async ({ value }: AuthoritiesCall) => paid.has(value) },
    provider: { getBalance: async () => 100n },
    applications: { byPseudonym: (account: Hex) => ([first, second].includes(account) ? member : undefined) },
  } as unknown as AuthorityContext;
  const approvals = new Approvals(context);
  const signatures = new Signatures(context, approvals);
  signatures.addPolicy(paymentPolicy(context, new StartingSignatures(context, approvals)));
  const approving = new Set<string>();
  /** The amounts whose signature has left the authority. */
  const signed = new Set<string>();
  respond.mockImplementation(async (name: string, { value }: { value: { call: AuthoritiesCall; signatures: Hex[] } }) => {
    if (value.signatures.length > 0) signed.add(value.call.value);
    return { signature: null, isApproved: approving.has(name) };
  });
  const approve = async (call: AuthoritiesCall, proposer = alder) => {
    await signatures.consider(call, undefined, proposer.card.authority, []);
    await approvals.decide(signatures.idOf(call), 'approved');
    return signatures.collect(call);
  };
  const ordinary = (wei: bigint) => ({ ...paymentEffect(first, wei), until: deadlineAfter(now) });
  return { documents, approvals, signatures, approving, signed, paid, approve, ordinary };
}

it('signs no amount until a majority has approved it, and says whom it waits for', async () => {
  const { approve, approving, approvals, signed } = authority();
  await approve(starting(11n), birch);
  await approve(starting(12n));
  expect([...signed]).toEqual([]);
  const awaited = (await approvals.list()).map((approval) => describeProposalForOperator(approval).waitsFor.join());
  expect(awaited).toEqual(['Alder,Cedar,Elder', 'Cedar,Elder']);
  approving.add('Cedar');
  await approve(starting(12n));
  expect([...signed]).toEqual(['12']);
});

it('signs only one of two amounts that get a majority at the same moment', async () => {
  const { approve, approving, signed } = authority();
  approving.add('Cedar');
  await Promise.allSettled([approve(starting(11n)), approve(starting(12n))]);
  expect(signed.size).toBe(1);
});

it('refuses another amount or pseudonym, also after a restart a year later', async () => {
  const { approve, approving, documents } = authority();
  approving.add('Cedar');
  await approve(starting(11n));
  for (const call of [starting(12n), starting(11n, second)])
    await expect(authority(documents, 365).approve(call)).rejects.toThrow('already signed other starting coins');
});

it('counts a signature that it gave with 0.2.0, also after that proposal has expired', async () => {
  const { approvals, documents } = authority();
  const terms = { id: repeated('01', 32), words: 'Pay.', proposer: 'Birch', needed: 3, untilMs: STARTING_COINS_UNTIL * 1000 };
  await approvals.ask({ ...terms, call: starting(11n), signed: ['Birch'] });
  for (const day of [0, 8])
    await expect(authority(documents, day).approve(starting(12n))).rejects.toThrow('already signed other starting coins');
});

it('finds on the chain that starting coins were paid, if an update or a restore left no record of the signature', async () => {
  const { approve, paid } = authority();
  paid.add('11');
  await expect(approve(starting(12n, second))).rejects.toThrow('already received starting coins');
});

it('warns that an unknown account can belong to a member who has been paid', async () => {
  const { approve, approvals } = authority();
  await approve(starting(11n, repeated('a3', 20)));
  expect(english((await approvals.list())[0]!.words)).toContain('cannot tell whether the member has already received some');
});

it('signs no other starting coins after an ordinary payment that is stored as starting coins', async () => {
  const { approve, approvals, approving, ordinary, signatures, signed } = authority();
  const call = ordinary(12n);
  const terms = { id: signatures.idOf(call), words: 'Pay.', proposer: 'Alder', needed: 3, untilMs: call.until * 1000 };
  await approvals.ask({ ...terms, call, signed: [], isStartingCoins: true });
  approving.add('Cedar');
  await approve(call);
  expect([...signed]).toEqual(['12']);
  await expect(approve(starting(11n))).rejects.toThrow('already signed other starting coins');
});

it('signs further payments at once, and says that they come in addition', async () => {
  const { approve, approving, approvals, ordinary, signed } = authority();
  approving.add('Cedar');
  await approve(starting(11n));
  await approve(ordinary(5n));
  expect([...signed]).toEqual(['11', '5']);
  expect(english((await approvals.list())[1]!.words)).toContain('in addition to its starting coins');
});

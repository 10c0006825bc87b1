/** Tests the logic behind the owner's screens: dataset steps, matching requests, offer states and money. */
import { describe, expect, test } from 'vitest';
import type { ErrorCode } from '../../../../core/base/error-codes/index.ts';
import type { ErrorView } from '../../../../core/platform/operations/shapes.ts';
import { resumesAutomatically } from '../../../../core/trade/operations/datasets.ts';
import { isMyTurn } from '../../../../core/trade/operations/offer-states.ts';
import type { OfferView } from '../../../../core/trade/operations/offers.ts';
import type { RequirementDescriptionView, RequirementView } from '../../../../core/trade/operations/requests.ts';
import type { AppView, ProfileView } from '../../../../electron/views.ts';
import { datasetSteps, nextAction } from '../../../../renderer/features/datasets/dataset-progress.ts';
import { balanceOf } from '../../../../renderer/features/earnings/money.ts';
import { firstTrade } from '../../../../renderer/features/home/first-trade.ts';
import type { UnderWay } from '../../../../renderer/features/home/waiting.ts';
import { canContinue, stagesOf, turnKey } from '../../../../renderer/features/my-offers/offer-turn.ts';
import { closedBecause } from '../../../../renderer/features/open-requests/matching.ts';
import { keywordsOf } from '../../../../renderer/model/keywords.ts';

const blockingError = (code: ErrorCode): ErrorView => ({ code, what: 'w', consequence: 'c', remedy: 'r', data: {} });
const offline = blockingError('SERVICE_UNREACHABLE');
const refused = blockingError('PKG_NOT_APPROVED');
const id32 = (digit: string) => `0x${digit.repeat(64)}`;
const address = (digit: string) => `0x${digit.repeat(40)}`;

describe('the steps of a dataset', () => {
  const states = (...dataset: Parameters<typeof datasetSteps>) => datasetSteps(...dataset).map(({ state }) => state);

  test('are shown as done once completed, and as running only while the dataset is being published', () => {
    expect(states({ state: 'encrypted', publishing: true, obstacle: null })).toEqual([
      'done',
      'done',
      'done',
      'running',
      'waiting',
      'waiting',
    ]);
    expect(states({ state: 'encrypted', publishing: false, obstacle: null })[3]).toBe('waiting');
  });

  test('are shown as waiting while the network is offline, and as failed after a permanent error', () => {
    expect(states({ state: 'encrypted', publishing: true, obstacle: offline })[3]).toBe('waiting');
    expect(states({ state: 'encrypted', publishing: true, obstacle: refused })[3]).toBe('failed');
    expect(resumesAutomatically({ publishing: false, obstacle: offline })).toBe(false);
  });

  test('determine which action is suggested next', () => {
    expect(nextAction({ state: 'imported', publishing: false, obstacle: null })).toBe('publish');
    expect(nextAction({ state: 'committed', publishing: true, obstacle: null })).toBeNull();
    expect(nextAction({ state: 'committed', publishing: true, obstacle: offline })).toBeNull();
    expect(nextAction({ state: 'committed', publishing: true, obstacle: refused })).toBe('continue');
    expect(nextAction({ state: 'ready', publishing: false, obstacle: null })).toBe('offer');
  });
});

const asked: RequirementDescriptionView = {
  version: 2,
  slots: [{ asks: 'Pressure', kind: 'number', unit: 'bar', claims: [{ fact: 'greatest', atMost: '3.5' }] }],
  keywords: [],
};

test('keywords are normalized and deduplicated', () => {
  expect(keywordsOf(' Pump, steel ;PUMP,, ')).toEqual(['pump', 'steel']);
});

const requirement = (over: Partial<RequirementView> = {}): RequirementView => ({
  requestId: id32('5'),
  state: 'open',
  mine: false,
  closable: false,
  marketClosed: false,
  publisher: address('b'),
  words: asked,
  terms: { price: '5', deposit: '1', deadline: 1000, exclusiveUntil: 0 },
  requirementHash: null,
  publishedInBlock: 1,
  offers: 0,
  obstacle: null,
  ...over,
});

describe('open requirements', () => {
  test('give the reason if the owner cannot make an offer', () => {
    expect(closedBecause(requirement(), 999)).toBeNull();
    expect(closedBecause(requirement({ mine: true }), 999)).toBe('mine');
    expect(closedBecause(requirement({ state: 'closed' }), 999)).toBe('closed');
    expect(closedBecause(requirement(), 1000)).toBeNull();
    expect(closedBecause(requirement(), 1001)).toBe('over');
    expect(closedBecause(requirement({ marketClosed: true }), 999)).toBe('no-words');
    expect(closedBecause(requirement({ words: null }), 999)).toBe('no-words');
  });
});

const offer = (over: Partial<OfferView> = {}): OfferView => ({
  offerId: '1',
  side: 'owner',
  requestId: id32('5'),
  datasetId: id32('1'),
  datasetName: 'A',
  workState: 'offered',
  chainState: 'open',
  waitsFor: 'consumer',
  dueAt: 100,
  owner: address('a'),
  consumer: address('b'),
  price: '5',
  deposit: '1',
  words: null,
  answer: null,
  outcome: null,
  possibleSteps: ['revoke'],
  obstacle: null,
  received: false,
  ...over,
});

describe('an offer of the owner', () => {
  const stages = (over: Partial<OfferView>) => stagesOf(offer(over)).map(({ state }) => state);

  test('shows the progress of the sale', () => {
    expect(stages({ chainState: 'none', isInProgress: true })).toEqual(['running', 'waiting', 'waiting']);
    expect(stages({ chainState: 'none' })).toEqual(['waiting', 'waiting', 'waiting']);
    expect(stages({ chainState: 'open' })).toEqual(['done', 'waiting', 'waiting']);
    expect(stages({ chainState: 'sold' })).toEqual(['done', 'done', 'waiting']);
    expect(stages({ chainState: 'paid' })).toEqual(['done', 'done', 'done']);
  });

  test('shows the stage at which an unsuccessful sale stopped', () => {
    expect(stages({ chainState: 'unsold' })).toEqual(['done', 'failed', 'waiting']);
    expect(stages({ chainState: 'at-fault' })).toEqual(['done', 'done', 'failed']);
  });

  test('says whose turn it is', () => {
    expect(turnKey(offer({ chainState: 'open' }))).toBe('open');
    expect(turnKey(offer({ chainState: 'open', possibleSteps: [] }))).toBe('open.over');
    expect(isMyTurn(offer())).toBe(false);
    expect(isMyTurn(offer({ chainState: 'none', waitsFor: 'me' }))).toBe(true);
    expect(isMyTurn(offer({ chainState: 'paid', waitsFor: 'nobody' }))).toBe(false);
  });

  test('can be continued only if this installation has to take the next step', () => {
    expect(canContinue(offer({ chainState: 'none', waitsFor: 'me' }))).toBe(true);
    expect(canContinue(offer())).toBe(false);
    expect(canContinue(offer({ workState: null, chainState: 'none', waitsFor: 'me' }))).toBe(false);
    expect(canContinue(offer({ chainState: 'paid', waitsFor: 'nobody' }))).toBe(false);
  });

  test('asks nothing of the owner while it is being proved', () => {
    const proving = offer({ chainState: 'none', waitsFor: 'me', isInProgress: true });
    expect([isMyTurn(proving), canContinue(proving), turnKey(proving)]).toEqual([false, false, 'in-progress']);
  });
});

describe('money', () => {
  test('the balance includes the coins that the market owes, and is unknown while the network is offline', () => {
    const pseudonym = { index: 0, address: address('a'), balance: '7', credit: '5', expires: null, isRevoked: false };
    expect(balanceOf([pseudonym, pseudonym])).toBe('24');
    expect(balanceOf([{ ...pseudonym, credit: null }])).toBeNull();
  });
});

describe('outside the sample network, the first-trade guide', () => {
  const none = { total: 0, lastFiles: [], stopped: [] };
  const next = (role: 'owner' | 'consumer', over: Partial<UnderWay>) => {
    const profile = { id: 'ada', roles: [role], networkId: null } as ProfileView;
    const app = { profiles: [profile] } as AppView;
    return firstTrade(
      {
        app,
        offers: [],
        moreOffers: 0,
        paidOfferId: null,
        datasets: none,
        listings: [],
        watched: { folder: null, files: [] },
        open: { items: [], total: 0, open: 0 },
        mine: { items: [], total: 0, all: 0, open: 0 },
        outbox: [],
        identity: null,
        nowSeconds: 0,
        ...over,
      },
      profile,
    ).next?.id;
  };

  test('leads an owner from joining to the payment, and returns to the offer step if an offer is not sold', () => {
    const datasets = { ...none, total: 1 };
    expect(
      next('owner', {
        identity: { state: 'pending', reason: '', roles: [], pseudonyms: [], isRestorable: false, isRenewalDue: false, problem: null },
      }),
    ).toBe('join');
    expect(next('owner', {})).toBe('import');
    expect(next('owner', { datasets })).toBe('offer');
    expect(next('owner', { datasets, offers: [offer({ chainState: 'unsold' })] })).toBe('offer');
    expect(next('owner', { datasets, offers: [offer({ chainState: 'open' })] })).toBe('paid');
    expect(next('owner', { datasets, paidOfferId: '1' })).toBeUndefined();
  });

  test('leads a buyer from the request to the data', () => {
    expect(next('consumer', {})).toBe('ask');
    expect(next('consumer', { mine: { items: [requirement()], total: 1, all: 1, open: 1 } })).toBe('wait');
    expect(next('consumer', { offers: [offer({ chainState: 'open' })] })).toBe('buy');
    expect(next('consumer', { offers: [offer({ chainState: 'sold' })] })).toBe('receive');
  });
});

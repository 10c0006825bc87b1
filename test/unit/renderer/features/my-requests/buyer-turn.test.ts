/**
 * Tests the buyer's actions in each state of an offer. The app must suggest the next step, and must never suggest a step that the chain
 * would refuse.
 */
import { describe, expect, test } from 'vitest';
import { type OfferView, offerView } from '../../../../../core/trade/operations/offers.ts';
import { buyerTurn, isDone, isProved, leadingOffer, needsConfirmation } from '../../../../../renderer/features/my-requests/buyer-turn.ts';

const NOW = 1_800_000_000;
const offer = (change: Partial<OfferView>): OfferView =>
  offerView.parse({
    offerId: '7',
    side: 'consumer',
    requestId: `0x${'11'.repeat(32)}`,
    datasetId: `0x${'22'.repeat(32)}`,
    datasetName: null,
    workState: null,
    chainState: 'open',
    waitsFor: 'me',
    dueAt: NOW + 3600,
    owner: `0x${'33'.repeat(20)}`,
    consumer: `0x${'44'.repeat(20)}`,
    price: '5',
    deposit: '1',
    words: null,
    answer: null,
    outcome: null,
    possibleSteps: [],
    obstacle: null,
    received: false,
    ...change,
  });

describe('whose turn it is', () => {
  test('an offer that lacks the promise or the proofs of the quality tests cannot be bought, and never leads', () => {
    const offers = ([{ lacksTests: 'not-promised' }, { lacksTests: 'not-proved' }, {}] as const).map((lack) =>
      offer({ chainState: 'open', ...lack }),
    );
    expect(offers.map((each) => buyerTurn(each, NOW))).toMatchObject([
      { turn: 'not-promised', next: null },
      { turn: 'not-proved', next: null },
      { next: 'buy' },
    ]);
    expect(leadingOffer(offers, null, NOW)).toBe(offers[2]);
  });

  test.each<[Partial<OfferView>, string, string | null]>([
    [{ chainState: 'open' }, 'open', 'buy'],
    [{ chainState: 'open', workState: 'fetched' }, 'open', 'buy'],
    [{ chainState: 'open', dueAt: NOW - 1 }, 'openLate', null],
    [{ chainState: 'sold', workState: 'bought' }, 'sold', 'receive'],
    [{ chainState: 'sold', workState: 'received', received: true }, 'received', 'confirm'],
    [{ chainState: 'sold', workState: 'refused' }, 'refused', null],
    [{ chainState: 'sold', workState: 'bought', dueAt: NOW - 1 }, 'soldLate', null],
    [{ chainState: 'at-fault' }, 'at-fault', null],
    [{ chainState: 'unsold' }, 'unsold', null],
    [{ chainState: 'none' }, 'proving', null],
    [{ chainState: 'none', workState: 'received', received: true }, 'unknown', null],
    [{ chainState: 'paid', received: true }, 'paidReceived', null],
    [{ chainState: 'paid' }, 'paid', 'receive'],
    [{ chainState: 'paid', outcome: 'paid', isOnFirstMarket: true }, 'paidReceived', null],
    [{ chainState: 'sold', received: true, isOnFirstMarket: true }, 'queued', null],
  ])('%j', (change, turn, next) => {
    expect(buyerTurn(offer(change), NOW)).toMatchObject({ turn, next });
  });

  test('an action is shown as done only after the purchase has reached the state that the action leads to', () => {
    const done = (workState: string | null) =>
      (['buy', 'receive', 'confirm'] as const).filter((action) => isDone(action, offer({ workState })));
    expect(done(null)).toEqual([]);
    expect(done('found')).toEqual([]);
    expect(done('bought')).toEqual(['buy']);
    expect(done('received')).toEqual(['buy', 'receive']);
    expect(done('ended')).toEqual(['buy', 'receive', 'confirm']);
  });

  test('actions that move money ask for confirmation', () => {
    expect((['receive', 'buy', 'confirm'] as const).filter(needsConfirmation)).toEqual(['buy', 'confirm']);
  });
});

test('an offer is proved once the contract has checked it', () => {
  const proved = (chainState: OfferView['chainState']) => isProved({ chainState });
  expect((['open', 'sold', 'paid', 'unsold'] as const).every(proved)).toBe(true);
  expect(proved('none')).toBe(false);
});

test.each<[string, Partial<OfferView>, string | null, string | undefined]>([
  ['the only open offer', { chainState: 'unsold' }, null, '1'],
  ['none of several open offers', { chainState: 'open' }, null, undefined],
  ['none of several open offers, even after a link to one', { chainState: 'open' }, '7', undefined],
  ['a sale that has begun', { chainState: 'sold', workState: 'bought' }, null, '7'],
  ['data that has arrived', { chainState: 'paid', received: true }, null, '7'],
])('the primary button is shown for %s', (_, last, sought, offerId) => {
  const offers = [offer({ offerId: '0', chainState: 'unsold' }), offer({ offerId: '1', chainState: 'open' }), offer(last)];
  expect(leadingOffer(offers, sought, NOW)?.offerId).toBe(offerId);
});

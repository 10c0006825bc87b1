import { expect, test } from 'vitest';
import type { TradeRequest } from '../../../../../core/platform/rules/market/market.ts';
import { requireStatedPrice, statedPrice } from '../../../../../core/trade/rules/offer-description.ts';

const plain = { price: 500n, exclusiveUntil: 0n };
const exclusive = { ...plain, exclusiveUntil: 99n };
const wordsFor = (terms: typeof plain) => JSON.stringify(statedPrice(terms));

function check(words: string, terms: typeof plain): Promise<void> {
  return requireStatedPrice(
    { request: async () => terms as TradeRequest, publishedOffer: async () => ({ words, answer: 0n, grantHash: '0x' }) },
    { offerId: 1n, requestId: '0x01' },
  );
}

test('states an exclusive period only if the request has one', () => {
  expect([statedPrice(plain), statedPrice(exclusive)]).toEqual([{ price: '500' }, { price: '500', exclusiveUntil: '99' }]);
});

test.each([
  ['the same price', wordsFor(plain), plain],
  ['the same exclusive period', wordsFor(exclusive), exclusive],
  ['an offer that states no price', '{"version":2}', exclusive],
  ['a description that is no JSON', '{', plain],
])('accepts %s', async (_, words, terms) => {
  await expect(check(words, terms)).resolves.toBeUndefined();
});

test.each([
  ['a lower price', wordsFor(plain), { ...plain, price: 10n }],
  ['a higher price, which takes a higher deposit', wordsFor(plain), { ...plain, price: 5000n }],
  ['a request that has become exclusive', wordsFor(plain), exclusive],
  ['a longer exclusive period', wordsFor(exclusive), { ...exclusive, exclusiveUntil: 100n }],
])('refuses %s', async (_, words, terms) => {
  await expect(check(words, terms)).rejects.toMatchObject({ code: 'OFFER_OTHER_PRICE' });
});

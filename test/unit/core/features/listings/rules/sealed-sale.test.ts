import { expect, test } from 'vitest';
import type { Hex } from '../../../../../../core/base/bytes.ts';
import { isSealedSale } from '../../../../../../core/features/listings/rules/share-rules.ts';
import type { PublishedOfferData, TradeRequest } from '../../../../../../core/platform/rules/market/market.ts';

const bytes = (count: number): Hex => `0x${'01'.repeat(count)}`;
const claim = { id: bytes(8), mac: bytes(32) };
const sealedClaim = { ...claim, seal: { key: bytes(32), signature: bytes(65) } };
const sealedOffer = { seal: { version: 1, box: bytes(81) } };

test.each([
  ['both sides say sealed, at the least price', 10n, sealedClaim, sealedOffer, true],
  ['the price is higher', 11n, sealedClaim, sealedOffer, false],
  ['only the offer says sealed', 10n, claim, sealedOffer, false],
  ['only the request says sealed', 10n, sealedClaim, {}, false],
])('decides whether a sale is sealed: %s', async (_, price, share, offer, isPaid) => {
  const trade = {
    request: async () => ({ price }) as TradeRequest,
    requestDescription: async () => JSON.stringify({ for: { listing: bytes(32), version: 1, share } }),
    publishedOffer: async () => ({ words: JSON.stringify(offer) }) as PublishedOfferData,
  };
  expect(await isSealedSale(trade, { offerId: 1n, requestId: bytes(32) })).toBe(isPaid);
});

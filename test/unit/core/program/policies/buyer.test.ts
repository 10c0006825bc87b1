/** The buyer's policy must include the checks of all features, even if the chain shows an ordinary request. */

import { expect, test, vi } from 'vitest';
import type { Hex } from '../../../../../core/base/bytes.ts';
import { deliveryOf, FALSE_DELIVERY } from '../../../../../core/features/listings/rules/delivery.ts';
import type { LocalHome } from '../../../../../core/platform/member/home/ports.ts';
import { NOT_SEALED } from '../../../../../core/platform/rules/market/sealed-payload.ts';
import { chooseBuyerPolicy } from '../../../../../core/program/policies/buyer.ts';
import type { OriginFacts } from '../../../../../core/trade/buyer/origin.ts';

// The stored table has no seal.
vi.mock('../../../../../core/platform/tables/table-folder.ts', () => ({ readTableDocument: async () => ({}) }));

const hex = (bytes: number): Hex => `0x${'11'.repeat(bytes)}`;
const work = { version: 2, state: 'found', offerId: '1', requestId: hex(32), datasetId: hex(32), pseudonymIndex: 0 } as const;
const order = { listing: hex(32), version: 1 };

/** `storedOrder` is the order in the home's copy of the request, and `publishedOrder` is the order on the chain. */
function policyFor(storedOrder: object | undefined, publishedOrder: object | undefined, isChosen = false) {
  const openHome = {
    documents: { load: async () => ({ words: JSON.stringify({ for: storedOrder }) }) },
    records: async () => [],
    keysOf: () => ({ account: { privateKey: new Uint8Array(32).fill(1), address: hex(20) } }),
    folders: { receivedFiles: () => undefined },
    tables: { matchesDelivery: async () => false },
  } as unknown as LocalHome;
  const requestDescription = JSON.stringify({ for: publishedOrder });
  return chooseBuyerPolicy(openHome, { work, requestDescription, offerDescription: '{}', isChosen });
}

test("refuses an offer without a seal if the home's own request asks for one", async () => {
  const share = { id: hex(8), mac: hex(32), seal: { key: hex(32), signature: hex(65) } };
  const policy = await policyFor({ ...order, share }, undefined);
  await expect(policy.requirePayable()).rejects.toMatchObject({ code: 'OFFER_NOT_SEALED' });
  expect(await policy.open('{}', hex(20))).toEqual({ reason: NOT_SEALED });
  expect(await policy.checkAfterDelivery('{}', {} as OriginFacts)).toBe(NOT_SEALED);
});

test("bounds the size of a subscription's data, unless the user has chosen the offer", async () => {
  const subscribed = { ...order, subscription: { id: hex(32), first: 0, last: 1 } };
  const automatic = await policyFor(subscribed, subscribed);
  expect(() => automatic.requireAgreedSize(2n ** 40n)).toThrow(expect.objectContaining({ code: 'OFFER_TOO_LARGE' }));
  expect(automatic.bound).toMatchObject({ rowsMax: expect.any(Number) });
  const chosen = await policyFor(subscribed, subscribed, true);
  expect(() => chosen.requireAgreedSize(2n ** 40n)).not.toThrow();
});

test('stores the period of a delivery, and refuses a table that differs from it', async () => {
  const sold = JSON.stringify({ delivery: deliveryOf(hex(32), 3, { fromMs: 4, toMs: 5 }, []) });
  const policy = await policyFor(undefined, undefined);
  expect(await policy.open(sold, hex(20))).toMatchObject({ origin: { delivery: { listing: hex(32), period: 3, from: 4, to: 5 } } });
  expect(await policy.checkAfterDelivery(sold, {} as OriginFacts)).toBe(FALSE_DELIVERY);
  expect(await policy.checkAfterDelivery('{}', {} as OriginFacts)).toBeNull();
});

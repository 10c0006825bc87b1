/** Tests that the program chooses the owner's rules from the stored record. */
import { expect, test, vi } from 'vitest';
import { listingIdOf } from '../../../../../core/platform/rules/seals/derived.ts';
// The policy loads this module on first use, which must not count towards a test's time limit.
import '../../../../../core/features/listings/selling/listed-offers.ts';
import { ownerPolicy } from '../../../../../core/program/policies/owner.ts';
import type { DatasetWork } from '../../../../../core/trade/rules/datasets/dataset-record.ts';

vi.mock('../../../../../core/features/listings/selling/partners.ts', () => ({ breaksShare: async () => true }));

const id = `0x${'11'.repeat(32)}` as const;
const plain = { name: 'hall', salt: id, owner: `0x${'22'.repeat(20)}` } as unknown as DatasetWork;
const sealed: DatasetWork = { ...plain, sealed: { listingSalt: id, period: null } };
const listed = { listingId: id, terms: null };
const seal = { partnerKey: id, requirementHash: '1', everyReading: false };

test.each([
  { kind: 'made by hand', sale: {}, dataset: sealed, code: 'DATASET_SEALED', checksName: true },
  { kind: 'for a listing', sale: { listed }, dataset: sealed, code: 'DATASET_SEALED', checksName: false },
  { kind: 'for a sealed listing', sale: { listed: { ...listed, seal } }, dataset: plain, code: 'OFFER_NOT_SEALED', checksName: false },
])('an offer $kind refuses the wrong dataset, and cannot bypass a share', async ({ sale, dataset, code, checksName }) => {
  const policy = await ownerPolicy.ofSale(sale);
  expect(policy).toMatchObject({ checksName, checksOverlaps: true });
  expect(() => policy.requireMayOffer(dataset, { requestId: id } as never)).toThrow(expect.objectContaining({ code }));
  await expect(policy.requireMaySend({} as never, sale as never)).rejects.toMatchObject({ code: 'SHARE_ENDED' });
});

test.each([
  ['a known test', { test: 'flat', readings: 5 }],
  ['an unknown test', { test: 'climate' }],
])('a listing does not answer an order with %s', async (_, asked) => {
  const words = JSON.stringify({ version: 2, keywords: [], slots: [{ asks: '', kind: 'number', unit: '', claims: [], tests: [asked] }] });
  const request = { requestId: id, words, requirementHash: 1n, everyReading: false } as never;
  const refusal = expect.objectContaining({ code: 'LISTING_WITH_TESTS' });
  const open = await ownerPolicy.ofSale({ listed });
  expect(() => open.requireMayOffer(plain, request)).toThrow(refusal);
  const share = await ownerPolicy.ofSale({ listed: { ...listed, listingId: listingIdOf(plain.owner, id), seal } });
  expect(() => share.requireMayOffer(sealed, request)).toThrow(refusal);
});

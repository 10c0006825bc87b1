/** A purchase must ask its policy at every step. If the policy refuses, the buyer neither pays nor confirms. */

import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test, vi } from 'vitest';
import { type Hex, toHex } from '../../../../../core/base/bytes.ts';
import { PRICE_MIN_WEI } from '../../../../../core/base/coins.ts';
import { encodeSourceContext } from '../../../../../core/crypto/context.ts';
import { formatIdentity } from '../../../../../core/crypto/identity.ts';
import { ROWS_MAX } from '../../../../../core/dataset/table/constants.ts';
import { TOO_LARGE } from '../../../../../core/dataset/table/size-limit.ts';
import type { TradingHome } from '../../../../../core/platform/member/home/ports.ts';
import type { BuyerPolicy, ChooseBuyerPolicy, Opening } from '../../../../../core/trade/buyer/policy.ts';
import { advanceBoughtWork } from '../../../../../core/trade/buyer/purchases.ts';
import { type BoughtWork, boughtDocument, type StoredSale } from '../../../../../core/trade/rules/purchase-workflow.ts';

vi.mock('../../../../../core/trade/market/requests/published-requests.ts', () => ({
  requirePublishedRequest: async () => ({ request: { words: 'request', market: address, price: 1n }, requirement: { slots: [] } }),
  conditionsOf: async () => ({
    requirement: { slots: [] },
    mapping: { columns: [] },
    asked: { requirement: { slots: [] }, positions: [] },
  }),
}));

const root = mkdtempSync(join(tmpdir(), 'vouchsafe-buyer-policy-'));
afterAll(() => rmSync(root, { recursive: true }));

const address: Hex = `0x${'11'.repeat(20)}`;
const id: Hex = `0x00${'22'.repeat(31)}`;
const dataset = { chainId: 1n, contract: address, datasetId: id };
const ownerIdentity = formatIdentity({ kind: 'dataset', ...dataset, pseudonym: address });
const context = encodeSourceContext({ ...dataset, owner: address, ownerIdentity, datasetRoot: id, plaintextLength: 1n, chunkSize: 65_536 });
const found = { version: 2, state: 'found', offerId: '1', requestId: id, datasetId: id, pseudonymIndex: 0 } as const;
const fetched = { ...found, state: 'fetched', header: '0x00', context: toHex(context) } as const;
const hashes = { headerHash: id, ciphertextHash: id, parametersHash: id, datasetRoot: '1', requirementHash: '1', answer: '0' };
const texts = { offerText: 'offer', requestText: 'request', identity: ownerIdentity };
const facts = { ...hashes, ...texts, offerId: '1', owner: address, datasetId: id, ciphertextSize: '1000' };
const sale = { facts, market: address, price: String(PRICE_MIN_WEI), innerKey: id };
const opened = { ...fetched, state: 'opened', key: id, sale } as const;

const refusal = new Error('the policy refuses');
const keyAsked = new Error('a complaint asks for the key');
const refuse = () => {
  throw refusal;
};

/** Returns a purchase that continues from `work`. Its policy allows everything, except for `change`. */
function purchaseAt(work: BoughtWork, change: Partial<BuyerPolicy>, { isStored = false, reason = '' } = {}) {
  const folder = mkdtempSync(join(root, 'home-'));
  writeFileSync(join(folder, 'ciphertext'), '');
  if (isStored) mkdirSync(join(folder, 'data'));
  const stored = new Map<string, unknown>([[boughtDocument('1').name, work]]);
  const load = async ({ name }: { name: string }) => stored.get(name);
  const trade = {
    offer: async () => ({ offerId: 1n, state: work.state === 'opened' ? 'sold' : 'open', owner: address, dueAt: 100n }),
    publishedOffer: async () => ({ words: 'offer', answer: 0n }),
    request: async () => ({ price: 1n, exclusiveUntil: 0n, requirementHash: 1n }),
    requestDescription: async () => 'request',
    timeSeconds: async () => 0n,
    at: () => trade,
  };
  const receive = vi.fn(async (..._: unknown[]) => (reason === '' ? { ok: true } : { ok: false, reason }));
  const perform = vi.fn();
  const openHome = {
    documents: { load, save: async ({ name }: { name: string }, value: unknown) => stored.set(name, value) },
    record: load,
    records: async () => [],
    network: { chain: { chainId: 1 }, contracts: { dataRecords: address }, pkg: {}, markets: [{ address }] },
    chain: { dataRecord: async () => ({ owner: address, ciphertextSize: 1000n }) },
    trade,
    index: { reading: (read: () => unknown) => read() },
    outbox: { perform },
    pkg: { datasetKey: () => Promise.reject(keyAsked) },
    clock: { nowMs: () => 0 },
    keysOf: () => ({}),
    tables: { ciphertextPath: () => join(folder, 'ciphertext'), receive, recompute: async () => ({ root: 1n }) },
    receivedFolder: () => join(folder, 'data'),
  } as unknown as TradingHome;
  const choosePolicy = vi.fn<ChooseBuyerPolicy>(async () => ({
    requireAgreedSize: () => undefined,
    requirePayable: async () => undefined,
    open: async () => ({ key: {}, expected: {}, origin: {} }),
    checkAfterDelivery: async () => null,
    ...change,
  }));
  const run = (buy = true) => advanceBoughtWork(openHome, choosePolicy, 1n, { buy, confirm: true });
  return { run, choosePolicy, receive, perform, stored };
}

test.each([true, false])('chooses the policy for the stored purchase (chosen by the user: %s)', async (isChosen) => {
  const { run, choosePolicy } = purchaseAt(found, { requireAgreedSize: refuse });
  await expect(run(isChosen)).rejects.toBe(refusal);
  expect(choosePolicy.mock.calls[0]?.[1]).toEqual({ work: found, requestDescription: 'request', offerDescription: 'offer', isChosen });
});

test('does not download data that is larger than agreed', async () => {
  const requireAgreedSize = vi.fn(refuse);
  await expect(purchaseAt(found, { requireAgreedSize }).run()).rejects.toBe(refusal);
  expect(requireAgreedSize).toHaveBeenCalledWith(1000n);
});

test('does not pay for an offer that the policy refuses', async () => {
  const { run, perform } = purchaseAt(fetched, { requirePayable: async () => refuse() });
  await expect(run()).rejects.toBe(refusal);
  expect(perform).not.toHaveBeenCalled();
});

test('does not decrypt data that the policy cannot open', async () => {
  const { run, receive } = purchaseAt(opened, { open: async () => ({ reason: 'no key' }) });
  expect(await run()).toMatchObject({ state: 'refused', reason: 'no key' });
  expect(receive).not.toHaveBeenCalled();
});

test("opens the data with the policy's key and expectations, and stores the policy's part of the origin", async () => {
  const opening: Opening = {
    key: { innerKey: Uint8Array.of(7) },
    expected: { origin: { owner: address, sealedFor: { listingId: id, period: 3 } } },
    origin: { delivery: { listing: id, period: 3, from: 4, to: 5 } },
  };
  const { run, receive, stored } = purchaseAt(opened, { open: async () => opening, checkAfterDelivery: async () => 'stop here' });
  await run();
  expect(receive.mock.calls[0]?.slice(2, 4)).toMatchObject([opening.key, opening.expected]);
  expect(stored.get('origin-1')).toMatchObject(opening.origin);
});

test.each([false, true])('does not confirm data that fails the check after delivery (stored before a crash: %s)', async (isStored) => {
  const { run, perform } = purchaseAt(opened, { checkAfterDelivery: async () => 'other data' }, { isStored });
  expect(await run()).toMatchObject({ state: 'refused', reason: 'other data' });
  expect(perform).not.toHaveBeenCalled();
});

const bound = { rowsMax: 1, bytesMax: 2 };
const priced = { ...sale, price: '1000000000000000000' };
const extent = { rows: 60, period: null };
const delivery = { version: 1, listing: id, period: 3, from: 4, to: 5, columns: id, units: [] };

test.each([
  ['a dataset', { extent }, { rowsMax: 60 }],
  ['a dataset without stated rows', {}, { rowsMax: ROWS_MAX }],
  ['a delivery', { extent, delivery }, { rowsMax: 60, bytesMax: 256 * 2 ** 20 }],
  ['a delivery without stated rows', { delivery }, { rowsMax: 0 }],
])("complains about the size of %s by the offer's bound, and ignores the buyer's own", async (_, stated, offered) => {
  const work = { ...opened, sale: { ...priced, facts: { ...facts, offerText: JSON.stringify(stated) } } };
  const { run, receive } = purchaseAt(work, { bound }, { reason: TOO_LARGE });
  await expect(run()).rejects.toBe(keyAsked);
  expect(receive.mock.calls[0]?.[3]).toMatchObject({ bound: offered });
});

test("refuses free data beyond the buyer's own bound, without a complaint", async () => {
  const { run, receive } = purchaseAt(opened, { bound }, { reason: TOO_LARGE });
  const refused = await run();
  expect(refused.state).toBe('refused');
  expect(refused).not.toHaveProperty('complaint');
  expect(receive.mock.calls[0]?.[3]).toMatchObject({ bound });
});

test.each<[string, StoredSale, Partial<BuyerPolicy>, { isStored?: boolean; reason?: string }]>([
  ['a policy that cannot open the data', priced, { open: async () => ({ reason: 'no key' }) }, {}],
  [
    'other data that was stored under the same offer',
    { ...priced, facts: { ...facts, datasetRoot: '2' } },
    { checkAfterDelivery: async () => 'other data' },
    { isStored: true },
  ],
])('does not complain because of %s', async (_, stored, change, options) => {
  const refused = await purchaseAt({ ...opened, sale: stored }, change, options).run();
  expect(refused.state).toBe('refused');
  expect(refused).not.toHaveProperty('complaint');
});

/** The owner's side of a sealed sale, against an operator who forges or drops what the chain shows, and with the records of 0.7.0. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, expect, onTestFinished, test, vi } from 'vitest';
import type { Hex } from '../../../core/base/bytes.ts';
import { once } from '../../../core/base/once.ts';
import { english } from '../../../core/base/sentence.ts';
import { advanceSale, draftSale } from '../../../core/demo/owner-steps.ts';
import { orderDocument } from '../../../core/features/listings/orders/record.ts';
import { commandOptions } from '../../../core/platform/hosting/link.ts';
import type { OpenHome } from '../../../core/platform/member/home/open-home.ts';
import { reportCopies, takeCopy } from '../../../core/program/copies/delegate-copies.ts';
import { grantCopy, noteCopies } from '../../../core/program/copies/member-copies.ts';
import { datasetHolders } from '../../../core/program/history/trades/dataset-holders.ts';
import { createMemberHome } from '../../../core/program/home/home-opening.ts';
import { openProgram } from '../../../core/program/member/program.ts';
import type { HoldersView } from '../../../core/program/operations/holders.ts';
import { advanceBuying } from '../../../core/program/policies/buyer.ts';
import { restoreHome, restoreMemberHome } from '../../../core/program/recovery/restore/restore.ts';
import type { Requirement } from '../../../core/proofs/conditions/requirement.ts';
import { publishRequest, saveRequestDraft } from '../../../core/trade/buyer/requests/publish-request.ts';
import { advanceTable, importTable, requireReadyDataset } from '../../../core/trade/datasets/tables.ts';
import { noteRecipient } from '../../../core/trade/owner/recipients.ts';
import { datasetDocument, isReadableByOperator } from '../../../core/trade/rules/datasets/dataset-record.ts';
import { saleDocument } from '../../../core/trade/rules/sale-record.ts';
import { hasTag } from '../../../core/trade/rules/seals/inner-key.ts';
import * as recipient from '../../../core/trade/rules/seals/recipient.ts';
import { startTradeNetwork, type TradeNetwork, writeReadings } from '../../kit/networks/trade-network.ts';
import { publishUnsealed } from '../../kit/networks/unsealed-dataset.ts';

vi.mock('../../../core/trade/rules/seals/recipient.ts', { spy: true });

const warm: Requirement = {
  version: 2,
  slots: [{ asks: 'temperature', kind: 'number', unit: '', claims: [{ fact: 'greatest', atMost: '50' }] }],
  keywords: [],
};

const stranger = `0x${'07'.repeat(20)}` as const;

let net: TradeNetwork;
let datasetId: Hex;
let files = 0;

function importReadings() {
  const file = writeReadings(join(net.folder, `readings-${++files}.csv`), 20, 20 + files);
  return importTable(net.owner, file, { pseudonymIndex: 0, units: new Map() });
}

async function published(asked = warm): Promise<Hex> {
  const deadline = Number(await net.buyer.trade.timeSeconds()) + 7 * 24 * 3600;
  const { requestId } = await saveRequestDraft(net.buyer, asked, { price: '1000', deadline, exclusiveUntil: 0, everyReading: false }, 0);
  await publishRequest(net.buyer, requestId);
  return requestId;
}

/** Offers a dataset, and lets the buyer buy it. Returns the offer's description. */
async function sell(owner: OpenHome, requestId: Hex, id: Hex): Promise<string> {
  const { offerId } = await draftSale(owner, requestId, id);
  await advanceSale(owner, offerId);
  expect(await advanceBuying(net.buyer, BigInt(offerId), { buy: true, confirm: true })).toMatchObject({ outcome: 'paid', received: true });
  return (await owner.trade.publishedOffer(BigInt(offerId))).words;
}

/** Closing this program also closes the owner's home, so only the last test that uses it does that. */
const ownersProgram = once(() => openProgram(net.owner, { notify: () => undefined, log: () => undefined, translate: english }));

const holdersOf = async (id: Hex) => (await datasetHolders({ openHome: net.owner } as never, [id]))[0] as HoldersView;

beforeAll(async () => {
  net = await startTradeNetwork();
  ({ datasetId } = await importReadings());
  await advanceTable(net.owner, datasetId);
});
afterEach(() => vi.restoreAllMocks());
afterAll(() => net.end());

test("an offer stops if the chain shows the operator's key, or another buyer, after the draft", async () => {
  const requestId = await published();
  const { offerId } = await draftSale(net.owner, requestId, datasetId);
  const { trade } = net.owner;
  const operator = net.owner.keysOf(1);
  const request = await trade.request(requestId);
  vi.spyOn(trade, 'requestDescription').mockResolvedValue(recipient.withRecipient(JSON.stringify(warm), operator, requestId));
  await expect(advanceSale(net.owner, offerId)).rejects.toMatchObject({ code: 'OFFER_REQUEST_CHANGED' });
  // Without a draft, a key that the buyer has not signed is no key.
  await net.owner.documents.remove(saleDocument(offerId));
  await expect(draftSale(net.owner, requestId, datasetId)).rejects.toMatchObject({ code: 'REQUEST_WITHOUT_KEY' });

  // A listing has admitted the true buyer, and the chain then names the operator, whose signature fits.
  const requestHash = request ? recipient.requestHashOf({ ...request, words: await net.buyer.trade.requestDescription(requestId) }) : '0x';
  vi.spyOn(trade, 'request').mockResolvedValue(request && { ...request, buyer: operator.account.address });
  await expect(draftSale(net.owner, requestId, datasetId, { requestHash })).rejects.toMatchObject({ code: 'OFFER_REQUEST_CHANGED' });
});

test('the owner sees the buyer of an offer that the operator has read and dropped', async () => {
  const { offerId } = await draftSale(net.owner, await published(), datasetId);
  vi.spyOn(net.owner.outbox, 'performAgain').mockRejectedValue(new Error('dropped'));
  await expect(advanceSale(net.owner, offerId)).rejects.toThrow('dropped');
  // A listing deletes the record of an offer that has not sold.
  await net.owner.documents.remove(saleDocument(offerId));

  const { recipients, onOffer, unsold } = await holdersOf(datasetId);
  expect([recipients, onOffer]).toEqual([[], []]);
  expect(unsold).toMatchObject([{ offerId, member: net.buyer.keysOf(0).account.address }]);
});

test('the owner sees the buyer of an open offer whose request pretends to belong to a share', async () => {
  const { datasetId: id } = await importReadings();
  await advanceTable(net.owner, id);
  const pretending = { ...warm, for: { listing: id, version: 1, share: { id: id.slice(0, 18), mac: id } } };
  const { offerId } = await draftSale(net.owner, await published(pretending), id);
  await advanceSale(net.owner, offerId);
  const { onOffer } = await holdersOf(id);
  expect(onOffer).toMatchObject([{ offerId, member: net.buyer.keysOf(0).account.address }]);
});

test("the owner sees the buyer of a dropped offer of its delegate's copy", async () => {
  const { datasetId: id } = await importReadings();
  // Any second home can hold a copy.
  const copyId = await takeCopy(net.buyer, await grantCopy(net.owner, id));
  await noteRecipient(net.buyer, copyId, { buyer: stranger, offerId: '1', atMs: 5 });
  await noteCopies(net.owner, await reportCopies(net.buyer), []);
  const { unsold } = await holdersOf(id);
  expect(unsold).toMatchObject([{ offerId: '1', member: stranger, atMs: 5 }]);
});

test('a request of 0.7.0 gets only a dataset of 0.7.0, without a preview', async () => {
  vi.mocked(recipient.withRecipient).mockImplementationOnce((words) => words);
  const requestId = await published();
  const old = await publishUnsealed(net.owner, (await importReadings()).datasetId);
  expect(isReadableByOperator(old)).toBe(true);
  const refusal = { code: 'REQUEST_WITHOUT_KEY' };
  await expect(draftSale(net.owner, requestId, datasetId)).rejects.toMatchObject(refusal);
  await expect(draftSale(net.owner, requestId, old.datasetId, { preview: 'rows' })).rejects.toMatchObject(refusal);
  expect(await sell(net.owner, requestId, old.datasetId)).not.toContain('"seal"');
});

test('an owner that is restored from a backup vouches only for a file that it has opened', async () => {
  const { owner } = net;
  const draft = await importReadings();
  await publishUnsealed(owner, draft.datasetId);
  // Only the owner can make a seal with its signature, so a record that the operator forges has a file without one, or a wrong one.
  const other = await importReadings();
  const tables = await owner.tables;
  const encrypt = tables.encrypt.bind(tables);
  vi.spyOn(tables, 'encrypt').mockImplementationOnce(({ seal, ...facts }, ...rest) =>
    encrypt({ ...facts, seal: seal && { ...seal, innerKey: new Uint8Array(32) } }, ...rest),
  );
  await advanceTable(owner, other.datasetId);
  // Anybody can make a file without a seal, but not with the dataset's seed.
  const replaced = await importReadings();
  await owner.documents.save(datasetDocument(replaced.datasetId), { ...replaced, seed: draft.seed });
  await publishUnsealed(owner, replaced.datasetId);
  for (const work of [draft, other, replaced]) await owner.documents.save(datasetDocument(work.datasetId), work);

  const { missing } = await restoreMemberHome(owner);
  expect(isReadableByOperator(await requireReadyDataset(owner, draft.datasetId))).toBe(true);
  expect(missing.map(({ id }) => id).sort()).toEqual([other.datasetId, replaced.datasetId].sort());
  await expect(requireReadyDataset(owner, other.datasetId)).rejects.toMatchObject({ code: 'DATASET_NOT_READY' });
});

test('a dataset that is restored from the phrase sells sealed', async () => {
  const config = { home: join(net.folder, 'owner-again'), lock: net.lock };
  const networkFile = readFileSync(join(net.folder, 'network', 'network.json'), 'utf8');
  await (await createMemberHome({ ...config, networkFile, phrase: net.owner.phrase })).openHome.close();
  const { openHome } = await restoreHome(config);
  try {
    expect(hasTag(await sell(openHome, await published(), datasetId))).toBe(true);
  } finally {
    await openHome.close();
  }
});

test('an offer by hand stops if the chain shows another buyer than the owner has seen', async () => {
  const requestId = await published();
  const program = await ownersProgram();
  const offered = { requestId, datasetId, columns: null };
  const { requestHash } = await program.call('offer.dryRun', offered);
  expect(await program.call('requirement.get', { requestId })).toMatchObject({ requestHash });

  const { trade } = net.owner;
  const operator = net.owner.keysOf(1);
  const request = await trade.request(requestId);
  vi.spyOn(trade, 'request').mockResolvedValue(request && { ...request, buyer: operator.account.address });
  vi.spyOn(trade, 'requestDescription').mockResolvedValue(recipient.withRecipient(JSON.stringify(warm), operator, requestId));
  await expect(program.call('offer.make', { ...offered, requestHash })).rejects.toMatchObject({ code: 'OFFER_REQUEST_CHANGED' });
});

test('a listing shows a buyer who is noted under it, as those of a feed are, although the chain shows no request', async () => {
  const program = await ownersProgram();
  try {
    const listed = { datasetId, title: 'Heat', price: '500', keywords: [], checkOnDelivery: true };
    const { listingId } = (await program.call('listing.add', { ...listed, admits: 'all' })).priced;
    await noteRecipient(net.owner, listingId as Hex, { buyer: stranger, offerId: '1', atMs: 5 });
    expect((await program.call('listing.mine', { datasetId })).items).toMatchObject([
      { buyers: [{ buyer: stranger, paid: 0, isActive: false }] },
    ]);
  } finally {
    await program.close();
  }
});

// The test above has closed the owner's home, and this one closes the buyer's.
test('a waiting order replaces its request of 0.7.0, without an error for the owner', async () => {
  const host = { notify: () => undefined, log: () => undefined, translate: english };
  const [owner, buyer] = [await openProgram(await net.reopen('owner'), host), await openProgram(net.buyer, host)];
  onTestFinished(() => Promise.all([owner.close(), buyer.close()]).then(() => undefined));
  const sale = { datasetId, checkOnDelivery: true, keywords: [], price: '1000', admits: 'all' as const };
  const { listingId } = (await owner.call('listing.add', sale, commandOptions)).priced;
  await owner.begin();

  vi.mocked(recipient.withRecipient).mockImplementationOnce((words) => words);
  const order = { listing: listingId, price: '1000', pseudonymIndex: 0, waitSeconds: 180 };
  const { requestId, state } = await buyer.call('order.place', order, commandOptions);
  expect(state).toBe('paid');
  expect((await net.buyer.documents.load(orderDocument(requestId)))?.successors).toHaveLength(1);
  expect((await owner.call('listing.mine', { datasetId })).items).toMatchObject([{ obstacle: null }]);
}, 600_000);

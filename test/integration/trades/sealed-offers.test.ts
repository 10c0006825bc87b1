/** The owner's side of a sealed sale, against an operator who forges or drops what the chain shows, and with the records of 0.7.0. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, expect, test, vi } from 'vitest';
import type { Hex } from '../../../core/base/bytes.ts';
import type { OpenHome } from '../../../core/platform/member/home/open-home.ts';
import { datasetHolders } from '../../../core/program/history/trades/dataset-holders.ts';
import { createMemberHome } from '../../../core/program/home/home-opening.ts';
import { advanceBuying } from '../../../core/program/policies/buyer.ts';
import { advanceSale, draftSale } from '../../../core/program/policies/owner-steps.ts';
import { restoreHome, restoreMemberHome } from '../../../core/program/recovery/restore/restore.ts';
import type { Requirement } from '../../../core/proofs/conditions/requirement.ts';
import { publishRequest, saveRequestDraft } from '../../../core/trade/buyer/requests/publish-request.ts';
import { advanceTable, importTable, requireReadyDataset } from '../../../core/trade/datasets/tables.ts';
import { datasetDocument, isReadableByOperator } from '../../../core/trade/rules/datasets/dataset-record.ts';
import { saleDocument } from '../../../core/trade/rules/sale-record.ts';
import * as recipient from '../../../core/trade/rules/seals/recipient.ts';
import { hasTag } from '../../../core/trade/rules/seals/sale-facts.ts';
import { startTradeNetwork, type TradeNetwork, writeReadings } from '../../kit/networks/trade-network.ts';
import { publishUnsealed } from '../../kit/networks/unsealed-dataset.ts';

vi.mock('../../../core/trade/rules/seals/recipient.ts', { spy: true });

const warm: Requirement = {
  version: 2,
  slots: [{ asks: 'temperature', kind: 'number', unit: '', claims: [{ fact: 'greatest', atMost: '50' }] }],
  keywords: [],
};

let net: TradeNetwork;
let datasetId: Hex;
let files = 0;

function importReadings() {
  const file = writeReadings(join(net.folder, `readings-${++files}.csv`), 20, 20 + files);
  return importTable(net.owner, file, { pseudonymIndex: 0, units: new Map() });
}

async function published(): Promise<Hex> {
  const deadline = Number(await net.buyer.trade.timeSeconds()) + 7 * 24 * 3600;
  const { requestId } = await saveRequestDraft(net.buyer, warm, { price: '1000', deadline, exclusiveUntil: 0, everyReading: false }, 0);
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

  const { recipients, onOffer, unsold } = await datasetHolders({ openHome: net.owner } as never, datasetId);
  expect([recipients, onOffer]).toEqual([[], []]);
  expect(unsold).toMatchObject([{ offerId, member: net.buyer.keysOf(0).account.address }]);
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
  for (const work of [draft, other]) await owner.documents.save(datasetDocument(work.datasetId), work);

  const { missing } = await restoreMemberHome(owner);
  expect(isReadableByOperator(await requireReadyDataset(owner, draft.datasetId))).toBe(true);
  expect(missing).toMatchObject([{ id: other.datasetId }]);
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

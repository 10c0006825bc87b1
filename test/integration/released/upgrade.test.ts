/**
 * Upgrades a version 1 network that has one trade in each possible stage. These trades must finish under the rules of version 1.
 * Owners must be able to sell their version 1 data under the rules of version 2.
 */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { english } from '../../../core/base/sentence.ts';
import { advancePurchase, saveReceivedFile } from '../../../core/features/version-1/buying.ts';
import { offerDocument } from '../../../core/features/version-1/offer-workflow.ts';
import { advanceOffer } from '../../../core/features/version-1/offers.ts';
import { purchaseDocument } from '../../../core/features/version-1/purchase-workflow.ts';
import { reclaimEscrow } from '../../../core/features/version-1/trade-steps.ts';
import type { OpenHome } from '../../../core/platform/member/home/open-home.ts';
import type { Call } from '../../../core/platform/member/work/member-context.ts';
import { requireUpgraded } from '../../../core/platform/network-file/upgraded.ts';
import { openProgram } from '../../../core/program/member/program.ts';
import { operations } from '../../../core/program/operations/table.ts';
import { advanceBuying } from '../../../core/program/policies/buyer.ts';
import { advanceSale, advanceTable, draftSale } from '../../../core/program/policies/owner-steps.ts';
import { restoreMemberHome } from '../../../core/program/recovery/restore/restore.ts';
import type { Requirement } from '../../../core/proofs/conditions/requirement.ts';
import { saveBought } from '../../../core/trade/buyer/purchases.ts';
import { publishRequest, saveRequestDraft } from '../../../core/trade/buyer/requests/publish-request.ts';
import { removeDataset } from '../../../core/trade/datasets/datasets.ts';
import { tableOfDataset } from '../../../core/trade/owner/converted-dataset.ts';
import { begin, vouchsafe } from '../../kit/commands/command-line.ts';
import { asFirst, type FirstNetwork, lock, startFirstNetwork } from '../../kit/released/first-network.ts';

const DAY = 24 * 3600;
const PRICE = 10n ** 18n;
const BOND = PRICE / 100n;
const host = { notify: () => undefined, log: () => undefined, translate: english };

let net: FirstNetwork;
let owner: OpenHome;
let buyer: OpenHome;

beforeAll(async () => {
  net = await startFirstNetwork();
  owner = await net.open('owner');
  buyer = await net.open('buyer');
}, 600_000);
afterAll(() => net.end());

/** Reopens a home with the upgraded network file. */
async function renewed(name: string, openHome: OpenHome): Promise<OpenHome> {
  expect(await openHome.renewNetwork()).toBe(true);
  await openHome.close();
  return net.open(name);
}

test('before the upgrade, received data is readable but no new trade can start', async () => {
  const copy = join(net.folder, 'first-copy.csv');
  await saveReceivedFile(asFirst(buyer), net.contents.offers.paid, copy);
  expect(readFileSync(copy, 'utf8')).toBe(readFileSync(join(net.folder, 'readings.csv'), 'utf8'));
  expect(() => requireUpgraded(owner)).toThrow('no market for new requests');
});

test('after the upgrade, the unfinished trades can be completed, and the old market pays out', async () => {
  await net.upgrade();
  const { none, proving, accepted, granted } = net.contents.offers;
  const end = async (offerId: string): Promise<void> => {
    await advancePurchase(asFirst(buyer), BigInt(offerId), { accept: true, confirm: false });
    await advanceOffer(asFirst(owner), offerId);
    expect(await advancePurchase(asFirst(buyer), BigInt(offerId), { accept: true, confirm: true })).toMatchObject({
      state: 'ended',
      outcome: 'paid',
    });
  };
  owner = await renewed('owner', owner);
  // The buyer still has the network file from before the upgrade.
  expect(buyer.network.serial).toBe(0);
  await end(accepted);
  buyer = await renewed('buyer', buyer);
  await end(granted);
  // The program cannot make version 1 proofs, so it takes these two unproved offers back.
  // Only the offer `proving` has paid a deposit (`BOND`), and the market returns that deposit.
  for (const offerId of [none, proving])
    expect(await advanceOffer(asFirst(owner), offerId)).toMatchObject({ state: 'ended', outcome: 'revoked' });
  const { account } = owner.keysOf(0);
  // The balance consists of the price and deposit of three sales (two above and one earlier), plus the deposit of the offer `proving`.
  expect(await owner.credit(account.address)).toBe(3n * (PRICE + BOND) + BOND);
  await owner.withdraw(account, account.address);
  expect(await owner.credit(account.address)).toBe(0n);
  const payments = (await owner.index.payments({})).items.reverse();
  expect(payments).toMatchObject(new Array(3).fill({ from: buyer.keysOf(0).account.address, to: account.address, wei: PRICE }));
});

test('commands buy an offer that the buyer first sees after the upgrade, while `run` holds the home', async () => {
  const { verified } = net.contents.offers;
  await buyer.documents.remove(purchaseDocument(verified));
  await buyer.close();
  const service = begin(['run', '--home', buyer.home], lock);
  onTestFinished(() => service.end('SIGKILL'));
  await service.says('ready: ');
  const run = async (...args: string[]) => {
    const { code, output, errors } = await vouchsafe([...args, '--home', buyer.home], lock);
    expect({ code, errors }, output).toEqual({ code: 0, errors: '' });
    return output;
  };
  expect(await run('purchase', 'accept', verified)).toMatch(/^fetched\nkeyed\naccepted\nThe price is locked. The owner's turn to grant/);
  await advanceOffer(asFirst(owner), verified);
  expect(await run('purchase', 'confirm', verified)).toContain('The trade is over: paid. Copy the file with');
  const copy = join(net.folder, 'bought-by-command.csv');
  const [, listed] = await Promise.all([run('purchase', 'save', verified, copy), run('purchase', 'list', '--json')]);
  expect(readFileSync(copy, 'utf8')).toBe(readFileSync(join(net.folder, 'readings.csv'), 'utf8'));
  expect(JSON.parse(listed)).toMatchObject(new Array(4).fill({ state: 'ended', outcome: 'paid', reason: null }));
  await service.end('SIGTERM');
  buyer = await net.open('buyer');
});

test('version 1 data can be sold on the new market', async () => {
  // A discarded copy must not make the original unusable.
  await removeDataset(owner, (await tableOfDataset(owner, net.contents.unpublished)).datasetId);
  const { datasetId } = await tableOfDataset(owner, net.contents.unpublished);
  expect(datasetId).not.toBe(net.contents.unpublished);
  await advanceTable(owner, datasetId);
  const claims = [{ fact: 'least', atLeast: '0' }] as const;
  const words: Requirement = { version: 2, slots: [{ asks: 'temperature', kind: 'number', unit: '', claims: [...claims] }], keywords: [] };
  const deadline = Number(await buyer.trade.timeSeconds()) + DAY;
  const { requestId } = await saveRequestDraft(buyer, words, { price: String(PRICE), deadline, exclusiveUntil: 0, everyReading: true }, 0);
  await publishRequest(buyer, requestId);
  const { offerId } = await draftSale(owner, requestId, datasetId);
  await advanceSale(owner, offerId);
  expect(await advanceBuying(buyer, BigInt(offerId), { buy: true, confirm: true })).toMatchObject({ state: 'ended', outcome: 'paid' });
  const copy = join(net.folder, 'copy.csv');
  await saveBought(buyer, offerId, copy);
  expect(readFileSync(copy, 'utf8')).toBe(readFileSync(join(net.folder, 'unpublished.csv'), 'utf8'));
});

test('the lists hold the entries of both versions, and each entry opens', async () => {
  const program = await openProgram(buyer, host);
  const call: Call = async (name, request) => operations[name].response.parse(await program.call(name, request)) as never;
  const { paid } = net.contents.offers;
  const requests = await call('requirement.mine', {});
  const pages = await Promise.all(requests.items.map((_, offset) => call('requirement.mine', { offset, limit: 1 })));
  expect(pages.flatMap(({ items }) => items)).toEqual(requests.items);
  const unused = await call('requirement.get', { requestId: net.contents.unused });
  expect(requests.items).toContainEqual({ ...unused, escrow: String(2n * PRICE), publishedInBlock: expect.any(Number) });
  await expect(call('requirement.discard', { requestId: unused.requestId })).rejects.toMatchObject({ code: 'REQUIREMENT_NOT_A_DRAFT' });
  const five = { total: 5, wei: String(5n * PRICE) };
  expect(await call('offer.list', { state: 'paid', limit: 2 })).toMatchObject({ ...five, items: { length: 2 } });
  expect(await call('offer.payments', {})).toMatchObject(five);
  expect(await call('received.list', {})).toMatchObject({ total: 5 });
  expect(await call('offer.get', { offerId: paid })).toMatchObject({ chainState: 'paid', received: true });
  expect((await call('received.check', { offerId: paid })).checks.filter(({ holds }) => !holds)).toEqual([]);
  const { steps } = await call('protection.get', { offerId: paid });
  expect(steps.filter(({ state }) => state !== 'done')).toMatchObject([{ id: 're-encryption', state: 'unknown' }]);
  expect((await call('protection.check', { offerId: paid })).results).toMatchObject([{ outcome: 'not-checked' }, { outcome: 'passed' }]);
  await expect(call('evidence.plan', { offerId: paid })).rejects.toThrow('version 1 of the market');
  await expect(call('offer.get', { offerId: '1' })).rejects.toMatchObject({ code: 'OFFER_UNKNOWN' });
  await program.close();
  buyer = await net.open('buyer');
});

test('the owner sees a dataset of version 1 with its rows, and a restore finds its trades', async () => {
  const { datasetId, offers } = net.contents;
  const program = await openProgram(owner, host);
  const dataset = await program.call('dataset.get', { datasetId });
  expect(dataset).toMatchObject({ fileName: 'readings.csv', obstacle: null, offers: Object.keys(offers).length });
  const page = await program.call('viewer.rows', {
    subject: { kind: 'dataset', id: datasetId },
    from: null,
    to: null,
    offset: 0,
    count: 2,
  });
  expect(page.totalRows).toBe(dataset.rows);
  expect(page.rows.map(({ length }) => length)).toEqual([dataset.columns.length, dataset.columns.length]);
  await owner.documents.remove(offerDocument(offers.paid));
  const { restored } = await restoreMemberHome(owner);
  expect(restored).toContainEqual({ kind: 'offer', id: offers.paid, state: 'ended', known: false });
  await program.close();
});

test('both sides delete data of version 1', async () => {
  const { datasetId, offers } = net.contents;
  const selling = await openProgram(await net.open('owner'), host);
  const buying = await openProgram(buyer, host);
  await buying.call('received.delete', { offerId: offers.paid });
  expect(await buying.call('received.list', {})).toMatchObject({ total: 4 });
  const [trades] = await selling.call('dataset.trades', { datasetIds: [datasetId] }, { isCommand: true });
  expect(trades?.recipients).toEqual([buyer.keysOf(0).account.address]);
  const { obstacle, nodes } = await selling.call('dataset.delete', { datasetId }, { isCommand: true });
  expect([obstacle, nodes.filter(({ state }) => state !== 'kept' && state !== 'deleted')]).toEqual([null, []]);
  expect(await selling.call('offer.get', { offerId: offers.paid })).toMatchObject({ chainState: 'paid' });
  await Promise.all([selling.close(), buying.close()]);
  buyer = await net.open('buyer');
});

test('the buyer reclaims the money locked for a requirement without offers', async () => {
  await net.wait(8 * DAY);
  const { address } = buyer.keysOf(0).account;
  const before = await buyer.credit(address);
  await reclaimEscrow(asFirst(buyer), net.contents.unused);
  expect((await buyer.credit(address)) - before).toBe(2n * PRICE);
});

test('`request continue` recognises a request that version 1 published', async () => {
  await buyer.close();
  const { code, output } = await vouchsafe(['request', 'continue', net.contents.unused, '--home', buyer.home], lock);
  expect([code, output]).toEqual([0, expect.stringContaining('before the network was upgraded')]);
});

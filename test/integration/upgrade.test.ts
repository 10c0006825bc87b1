/**
 * Upgrades a version 1 network that has one trade in each possible stage. These trades must finish under the rules of version 1.
 * Owners must be able to sell their version 1 data under the rules of version 2.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { Requirement } from '../../core/proofs/conditions/words.ts';
import { advanceTable, tableOfDataset } from '../../core/services/member/datasets/tables.ts';
import type { Participant } from '../../core/services/member/home/participant.ts';
import { advanceBuying, askFor, publishRequest, saveBought } from '../../core/services/member/trade/buying.ts';
import { advanceSale, draftSale } from '../../core/services/member/trade/selling.ts';
import { requireUpgraded } from '../../core/services/member/trade/tools.ts';
import { advancePurchase, saveReceivedFile } from '../../core/version-1/buying.ts';
import { advanceOffer } from '../../core/version-1/offers.ts';
import { reclaimEscrow } from '../../core/version-1/trade-steps.ts';
import { vouchsafe } from '../kit/command-line.ts';
import { type FirstNetwork, lock, startFirstNetwork } from '../kit/first-network.ts';

const DAY = 24 * 3600;
const PRICE = 10n ** 18n;
const BOND = PRICE / 100n;

let net: FirstNetwork;
let owner: Participant;
let buyer: Participant;

beforeAll(async () => {
  net = await startFirstNetwork();
  [owner, buyer] = [await net.open('owner'), await net.open('buyer')];
}, 600_000);
afterAll(() => net.end());

/** Reopens a home with the upgraded network file. */
async function renewed(name: string, participant: Participant): Promise<Participant> {
  expect(await participant.renewNetwork()).toBe(true);
  await participant.close();
  return net.open(name);
}

test('before the upgrade, received data is readable but no new trade can start', async () => {
  const copy = join(net.folder, 'first-copy.csv');
  await saveReceivedFile(buyer, net.contents.offers.paid, copy);
  expect(readFileSync(copy, 'utf8')).toBe(readFileSync(join(net.folder, 'readings.csv'), 'utf8'));
  expect(() => requireUpgraded(owner)).toThrow('no market for new requests');
});

test('after the upgrade, the unfinished trades can be completed, and the old market pays out', async () => {
  await net.upgrade();
  const { none, proving, verified, accepted, granted } = net.contents.offers;
  const end = async (offerId: string): Promise<void> => {
    await advancePurchase(buyer, BigInt(offerId), { accept: true, confirm: false });
    await advanceOffer(owner, offerId);
    expect(await advancePurchase(buyer, BigInt(offerId), { accept: true, confirm: true })).toMatchObject({
      state: 'ended',
      outcome: 'paid',
    });
  };
  owner = await renewed('owner', owner);
  // The buyer still has the network file from before the upgrade.
  expect(buyer.network.serial).toBe(0);
  await end(verified);
  buyer = await renewed('buyer', buyer);
  for (const offerId of [accepted, granted]) await end(offerId);
  // The program cannot make version 1 proofs, so it takes these two unproved offers back.
  // Only the offer `proving` has paid a deposit (`BOND`), and the market returns that deposit.
  for (const offerId of [none, proving]) expect(await advanceOffer(owner, offerId)).toMatchObject({ state: 'ended', outcome: 'revoked' });
  const { account } = owner.keysOf(0);
  // The balance consists of the price and deposit of four sales (three above and one earlier), plus the deposit of the offer `proving`.
  expect(await owner.credit(account.address)).toBe(4n * (PRICE + BOND) + BOND);
  await owner.withdraw(account, account.address);
  expect(await owner.credit(account.address)).toBe(0n);
  const payments = (await owner.index.payments({})).items.reverse();
  expect(payments).toMatchObject(new Array(4).fill({ from: buyer.keysOf(0).account.address, to: account.address, wei: PRICE }));
});

test('version 1 data can be sold on the new market', async () => {
  const { datasetId } = await tableOfDataset(owner, net.contents.unpublished);
  expect(datasetId).not.toBe(net.contents.unpublished);
  await advanceTable(owner, datasetId);
  const claims = [{ fact: 'least', atLeast: '0' }] as const;
  const words: Requirement = { version: 2, slots: [{ asks: 'temperature', kind: 'number', unit: '', claims: [...claims] }], keywords: [] };
  const deadline = Number(await buyer.trade.timeSeconds()) + DAY;
  const { requestId } = await askFor(buyer, words, { price: String(PRICE), deadline, exclusiveUntil: 0, everyReading: true }, 0);
  await publishRequest(buyer, requestId);
  const { offerId } = await draftSale(owner, requestId, datasetId);
  await advanceSale(owner, offerId);
  expect(await advanceBuying(buyer, BigInt(offerId), { buy: true, confirm: true })).toMatchObject({ state: 'ended', outcome: 'paid' });
  const copy = join(net.folder, 'copy.csv');
  await saveBought(buyer, offerId, copy);
  expect(readFileSync(copy, 'utf8')).toBe(readFileSync(join(net.folder, 'unpublished.csv'), 'utf8'));
});

test('the buyer reclaims the money locked for a requirement without offers', async () => {
  await net.wait(8 * DAY);
  const { address } = buyer.keysOf(0).account;
  const before = await buyer.credit(address);
  await reclaimEscrow(buyer, net.contents.unused);
  expect((await buyer.credit(address)) - before).toBe(2n * PRICE);
});

test('`requirement continue` recognises a request that version 1 published', async () => {
  await buyer.close();
  const { code, output } = await vouchsafe(['requirement', 'continue', net.contents.unused, '--home', buyer.home], lock);
  expect([code, output]).toEqual([0, expect.stringContaining('before the network was upgraded')]);
});

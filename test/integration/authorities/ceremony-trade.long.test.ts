/**
 * Uses the command line to run a ceremony. Then sells a dataset that was recorded before the ceremony.
 * The circuits have no constraints. With CEREMONY_SIZE=real, the test uses the real circuits, and takes many minutes.
 * contribution-crash.long.test.ts interrupts the same commands.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { z } from 'zod';
import type { Hex } from '../../../core/base/bytes.ts';
import { advanceSale, draftSale } from '../../../core/demo/owner-steps.ts';
import { HomeStore } from '../../../core/platform/home/home-store.ts';
import type { OpenHome } from '../../../core/platform/member/home/open-home.ts';
import { advanceBuying } from '../../../core/program/policies/buyer.ts';
import type { Requirement } from '../../../core/proofs/conditions/requirement.ts';
import { saveBought } from '../../../core/trade/buyer/purchases.ts';
import { publishRequest, saveRequestDraft } from '../../../core/trade/buyer/requests/publish-request.ts';
import { advanceTable, importTable, proveReadings } from '../../../core/trade/datasets/tables.ts';
import { scheduleNewKeys } from '../../../core/trade/owner/job-steps.ts';
import { vouchsafe } from '../../kit/commands/command-line.ts';
import { cachedKnownPowers } from '../../kit/crypto/ceremony-files.ts';
import { enableTinyCeremonies } from '../../kit/crypto/tiny-ceremony.ts';
import { startTradeNetwork, type TradeNetwork, writeReadings } from '../../kit/networks/trade-network.ts';
import { disableQuickProofs } from '../../kit/runner/quick-proofs.ts';
import { tableCsvOf } from '../../kit/tables/table-csv.ts';

const isRealSize = process.env.CEREMONY_SIZE === 'real';
if (isRealSize) disableQuickProofs();

const warm: Requirement = {
  version: 2,
  slots: [{ asks: 'temperature', kind: 'number', unit: '', claims: [{ fact: 'least', atLeast: '0' }] }],
  keywords: [],
};
const all = { buy: true, confirm: true };
const paid = { state: 'ended', outcome: 'paid' };

let net: TradeNetwork;
let owner: OpenHome;
let buyer: OpenHome;
let datasetId: Hex;
let earlierRequest: Hex;

const at = (name: string) => join(net.folder, name);

async function ceremony(home: string, ...args: string[]) {
  const { code, output, errors } = await vouchsafe(['ceremony', ...args, '--home', at(home), '--json'], net.lock);
  expect(code, errors).toBe(0);
  return JSON.parse(output);
}

/**
 * Gives the owner the hashes of the first keys, as if they were pinned. The owner would otherwise repeat the host's computation, which
 * takes minutes. The buyer gets no hashes, so it checks the host's result on its own.
 */
async function pinFirstKeysForOwner(): Promise<void> {
  const host = await HomeStore.openToRead(net.services.pkg, net.lock);
  const home = await HomeStore.open(at('owner'), net.lock);
  try {
    const names = await host.list('first-keys-');
    expect(names).toHaveLength(1);
    for (const name of names) await home.write(name, await host.read(name, z.unknown()));
  } finally {
    await home.close();
    await host.close();
  }
}

async function drafted(): Promise<Hex> {
  const deadline = Number(await buyer.trade.timeSeconds()) + 5 * 24 * 3600;
  return (await saveRequestDraft(buyer, warm, { price: String(10n ** 18n), deadline, exclusiveUntil: 0, everyReading: true }, 0)).requestId;
}

/** Adds a false contributor to the member's network file, and expects `step` to fail. Then removes that entry and runs `step` again. */
async function onlyWithValidKeys<Result>(member: OpenHome, step: () => Promise<Result>): Promise<Result> {
  const contributors = member.network.markets.at(-1)?.ceremony?.contributors ?? [];
  const coins = () => member.coins(member.keysOf(0).account.address);
  const before = await coins();
  contributors.push(...contributors.slice(-1));
  await expect(step()).rejects.toMatchObject({ code: 'CEREMONY_INVALID' });
  expect(await coins()).toBe(before);
  contributors.pop();
  return step();
}

beforeAll(async () => {
  net = await startTradeNetwork();
  ({ owner, buyer } = net);
  ({ datasetId } = await importTable(owner, writeReadings(at('data.csv'), 50), { pseudonymIndex: 0, units: new Map() }));
  await advanceTable(owner, datasetId);
  await proveReadings(owner, datasetId, {}, [1]);
  earlierRequest = await drafted();
  for (const member of [owner, buyer]) await member.close();
});
afterAll(() => net.end());

test('a ceremony replaces the proving keys', async () => {
  const powers = isRealSize ? await cachedKnownPowers(17) : (await enableTinyCeremonies(net.folder, { forTrades: true })).privateFile;
  expect(await ceremony('network', 'begin', powers)).toMatchObject({ phase: 2 });
  await pinFirstKeysForOwner();
  const { contributor: own } = await ceremony('owner', 'contribute', '--name', 'Ada');
  expect(await ceremony('network', 'finish')).toEqual({ outcome: 'finished' });
  const expected = { keys: { kind: 'ceremony', contributors: [{ phase: 1 }, own] }, open: null, dropped: false };
  for (const home of ['owner', 'buyer']) await expect.poll(() => ceremony(home, 'check'), { timeout: 1_200_000 }).toMatchObject(expected);
  owner = await net.reopen('owner');
  buyer = await net.reopen('buyer');
  expect(owner.network.circuits.readings?.provingKey).not.toEqual(net.network.circuits.readings?.provingKey);
});

test('a dataset from before the ceremony is proved again and sold, but only with valid proving keys', async () => {
  const schedule = vi.fn((id: Hex) => proveReadings(owner, id, {}, [1]));
  await scheduleNewKeys(owner, schedule);
  await scheduleNewKeys(owner, schedule);
  expect(schedule.mock.calls).toEqual([[datasetId]]);
  const requestId = await drafted();
  await onlyWithValidKeys(buyer, () => publishRequest(buyer, requestId));
  const { offerId } = await draftSale(owner, requestId, datasetId);
  await onlyWithValidKeys(owner, () => advanceSale(owner, offerId));
  expect(await onlyWithValidKeys(buyer, () => advanceBuying(buyer, BigInt(offerId), all))).toMatchObject(paid);
  expect((await buyer.trade.offer(BigInt(offerId)))?.market).toBe(buyer.network.markets[1]?.address);
  await saveBought(buyer, offerId, at('bought.csv'));
  expect(readFileSync(at('bought.csv'), 'utf8')).toBe(await tableCsvOf(at('data.csv')));
});

test('a request from before the ceremony is traded with the old proving keys', async () => {
  await publishRequest(buyer, earlierRequest);
  const { offerId } = await draftSale(owner, earlierRequest, datasetId);
  await advanceSale(owner, offerId);
  expect(await advanceBuying(buyer, BigInt(offerId), all)).toMatchObject(paid);
  expect((await buyer.trade.offer(BigInt(offerId)))?.market).toBe(net.network.contracts.tradeMarket);
});

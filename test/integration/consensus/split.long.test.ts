/**
 * Tests the split, in which the single PKG of a version 1 network becomes three authorities.
 * Trades of version 1 and version 2 are in progress during the split.
 * The tests run in order. In the end the old PKG's home is deleted, and the stored data must still be readable and sellable.
 */

import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { toQuantity, Wallet } from 'ethers';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import type { Hex } from '../../../core/base/bytes.ts';
import { english, say } from '../../../core/base/sentence.ts';
import { advanceSale, draftSale } from '../../../core/demo/owner-steps.ts';
import { accountDocument } from '../../../core/network/authority/account.ts';
import { createAuthorityHome } from '../../../core/network/authority/home.ts';
import { loadContractArtifact } from '../../../core/platform/chain/contracts/contract-artifacts.ts';
import { sendAndWait } from '../../../core/platform/chain/transactions/ethers-transaction-sender.ts';
import { homeDocuments } from '../../../core/platform/home/home-documents.ts';
import { HomeStore } from '../../../core/platform/home/home-store.ts';
import type { OpenHome } from '../../../core/platform/member/home/open-home.ts';
import { networkIn } from '../../../core/platform/network-file/renewal.ts';
import { contractDomain, enrolmentTypes } from '../../../core/platform/rules/membership/enrolment.ts';
import { systemClock } from '../../../core/platform/system/system-clock.ts';
import { openForBackup, saveBackup } from '../../../core/program/backup/backup.ts';
import { createMemberHome } from '../../../core/program/home/home-opening.ts';
import { changeAuthorities } from '../../../core/program/operator/changes/authorities.ts';
import { needsSplit, splitPkg } from '../../../core/program/operator/changes/pkg-split.ts';
import { type NetworkOperator, openNetworkOperator, openOwnAuthority } from '../../../core/program/operator/operator.ts';
import { advanceBuying } from '../../../core/program/policies/buyer.ts';
import { restoreHome } from '../../../core/program/recovery/restore/restore.ts';
import type { Requirement } from '../../../core/proofs/conditions/requirement.ts';
import { saveBought } from '../../../core/trade/buyer/purchases.ts';
import { isMarketClosed, publishRequest, requests, saveRequestDraft } from '../../../core/trade/buyer/requests/publish-request.ts';
import { advanceTable, importTable } from '../../../core/trade/datasets/tables.ts';
import { listDataset, readCatalogue } from '../../../core/trade/market/catalogue/entries.ts';
import { tableOfDataset } from '../../../core/trade/owner/converted-dataset.ts';
import { originalIn } from '../../kit/crypto/folder-keys.ts';
import { paySilentSale } from '../../kit/networks/judges.ts';
import { type FirstNetwork, lock, startFirstNetwork } from '../../kit/released/first-network.ts';
import { tableCsvOf } from '../../kit/tables/table-csv.ts';

const DAY = 24 * 3600;
const PRICE = 10n ** 18n;
const paid = { state: 'ended', outcome: 'paid' };
const companies = ['Birch', 'Cedar'];
const plan = { name: 'Alder', add: [] as string[] };

let net: FirstNetwork;
let owner: OpenHome;
let buyer: OpenHome;
let firstFile: string;
let before: Awaited<ReturnType<typeof beginTrades>>;

const at = (...names: string[]) => join(net.folder, ...names);
const textOf = (name: string) => readFileSync(at(name), 'utf8');

beforeAll(async () => {
  net = await startFirstNetwork();
  // The chain comes from an archive, so its time is in the past. Set the services' clock back to the chain's time.
  // Otherwise the judge would treat every new sale as overdue.
  const lagMs = Date.now() - net.contents.endedAt * 1000;
  vi.spyOn(systemClock, 'nowMs').mockImplementation(() => Date.now() - lagMs);
  firstFile = (await networkIn(net.home)).text;
  owner = await net.open('owner');
  buyer = await net.open('buyer');
  await net.upgrade();
  await renewHomes();
  before = await beginTrades();
  for (const name of companies) {
    plan.add.push((await createAuthorityHome({ home: at(name), lock, name, port: 0 })).address);
    await net.start(at(name, 'pkg'));
  }
}, 900_000);
afterAll(() => net.end());

async function renewHomes(): Promise<void> {
  for (const openHome of [owner, buyer]) {
    expect(await openHome.renewNetwork(true)).toBe(true);
    await openHome.close();
  }
  owner = await net.open('owner');
  buyer = await net.open('buyer');
}

async function beginTrades() {
  const { datasetId } = await tableOfDataset(owner, net.contents.unpublished);
  await advanceTable(owner, datasetId);
  await listDataset(owner, datasetId, {});
  const open = await offer(datasetId);
  const sold = await offer(datasetId);
  await advanceBuying(buyer, sold.offerId, { buy: true, confirm: false });
  const unrecorded = await importCopy();
  const stop = new AbortController();
  const onState = (state: string) => state === 'encrypted' && stop.abort(new Error('interrupted'));
  await expect(advanceTable(owner, unrecorded, { signal: stop.signal, onState })).rejects.toThrow('interrupted');
  return { datasetId, unrecorded, open, sold, contracts: owner.network.contracts };
}

async function importCopy(): Promise<Hex> {
  return (await importTable(owner, at('unpublished.csv'), { pseudonymIndex: 0, units: new Map() })).datasetId;
}

async function offer(datasetId: Hex): Promise<{ requestId: Hex; offerId: bigint }> {
  const slots: Requirement['slots'] = [{ asks: 'temperature', kind: 'number', unit: '', claims: [{ fact: 'least', atLeast: '0' }] }];
  const terms = { price: String(PRICE), deadline: Number(await buyer.trade.timeSeconds()) + DAY, exclusiveUntil: 0, everyReading: false };
  const { requestId } = await saveRequestDraft(buyer, { version: 2, slots, keywords: [] }, terms, 0);
  await publishRequest(buyer, requestId);
  const { offerId } = await draftSale(owner, requestId, datasetId);
  await advanceSale(owner, offerId);
  return { requestId, offerId: BigInt(offerId) };
}

async function expectDelivery({ offerId }: { offerId: bigint }): Promise<void> {
  expect(await advanceBuying(buyer, offerId, { buy: true, confirm: true })).toMatchObject(paid);
  await saveBought(buyer, String(offerId), at(`${offerId}.csv`));
  expect(textOf(`${offerId}.csv`)).toBe(await tableCsvOf(at('unpublished.csv')));
}

async function expectEnrolment(member: OpenHome): Promise<void> {
  const { address } = member.keysOf(member.pseudonyms.length).account;
  await net.provider.send('anvil_setBalance', [address, toQuantity(PRICE)]);
  await member.membership.enrol(1);
  expect(await member.chain.entity(address)).toMatchObject({ revoked: false });
}

async function withOperator<Result>(home: string, work: (operator: NetworkOperator) => Promise<Result>): Promise<Result> {
  const operator = await openNetworkOperator(home, owner.network, lock);
  return work(operator).finally(() => operator.close());
}

test('before the split, the PKG has enrolled itself, and waits for complaints', async () => {
  expect(await buyer.chain.entity(buyer.network.pkg.enrolmentAddress)).not.toBeNull();
  expect(await withOperator(net.home, (operator) => operator.judge(before.sold.offerId, false))).toBe('waiting');
});

test('an invalid plan deploys nothing', async () => {
  const height = await net.provider.getBlockNumber();
  await expect(splitPkg(net.home, lock, { add: ['Birch'] })).rejects.toMatchObject({ code: 'AUTHORITY_ADDRESS_INVALID' });
  for (const invalid of [{ add: [] }, { ...plan, name: ' ' }, { ...plan, name: 'Birch' }])
    await expect(splitPkg(net.home, lock, invalid)).rejects.toMatchObject({ code: 'CHANGE_INVALID' });
  expect(await net.provider.getBlockNumber()).toBe(height);
});

test('while the split waits for approvals, members can still enrol', async () => {
  await saveBackup(await openForBackup(join(net.home, 'pkg'), lock), at('pkg.backup'), lock.passphrase, { cost: lock.cost });
  await expect(splitPkg(net.home, lock, plan)).rejects.toMatchObject({ code: 'AUTHORITIES_WAITING' });
  await renewHomes();
  expect(needsSplit(owner.network)).toBe(true);
  await expectEnrolment(owner);
});

test('a repeated split sends no transaction', async () => {
  const height = await net.provider.getBlockNumber();
  await expect(splitPkg(net.home, lock, plan)).rejects.toMatchObject({ code: 'AUTHORITIES_WAITING' });
  expect(await net.provider.getBlockNumber()).toBe(height);
});

test('after the approvals, the split gives the authorities control of the treasury, and lists the old backups', async () => {
  for (const name of companies) {
    const authority = await openOwnAuthority(at(name), lock);
    for (const { id } of await authority.approvals()) await authority.decide(id, 'approved');
  }
  const { network, backups } = await splitPkg(net.home, lock, plan);
  expect(network.authorities?.members.map(({ name }) => name)).toEqual(['Alder', ...companies]);
  expect(needsSplit(network)).toBe(false);
  expect(backups).toMatchObject([{ path: at('pkg.backup') }]);
  expect(await net.provider.getBalance(network.pkg.enrolmentAddress)).toBeGreaterThan(PRICE);
  await saveBackup(await openForBackup(join(net.home, 'pkg'), lock), at('share.backup'), lock.passphrase, { cost: lock.cost });
  expect(await splitPkg(net.home, lock, plan)).toMatchObject({ isNew: false, backups });
  await renewHomes();
});

test('the old PKG cannot be removed while it is the judge of an unfinished sale', async () => {
  const dueAt = new Date(Number((await owner.trade.offer(before.sold.offerId))?.dueAt) * 1000);
  const error = { code: 'CHANGE_SALES_OPEN', text: { remedy: expect.stringContaining(english(say`${dueAt}`)) } };
  await expect(changeAuthorities(at('Birch'), lock, { remove: ['Alder'] })).rejects.toMatchObject(error);
});

test('if trades began before the split, they finish on their old market', async () => {
  await expectDelivery(before.open);
  await paySilentSale({ wait: net.wait, withOperator: (work) => withOperator(net.home, work) }, before.sold.offerId);
  expect(await advanceSale(owner, String(before.sold.offerId))).toMatchObject(paid);
});

test("the old PKG has no master secret, and its enrolment key cannot replace an owner's keys", async () => {
  await net.stop(join(net.home, 'pkg'));
  const store = await HomeStore.open(join(net.home, 'pkg'), lock);
  const account = await homeDocuments(store).load(accountDocument);
  await store.close();
  expect(account).not.toHaveProperty('masterSecret');
  const oldKey = new Wallet(String(account?.enrolmentKey), net.provider);
  const pseudonym = owner.keysOf(0).account.address;
  const entity = await owner.chain.entity(pseudonym);
  const otherKey = `0x${'77'.repeat(32)}`;
  const enrolment = { pseudonym, requestKey: otherKey, messageKey: otherKey, roles: 3, expiry: 2 ** 40, secretCommitment: 0 };
  const to = before.contracts.entityRegistry;
  const signature = await oldKey.signTypedData(contractDomain(BigInt(owner.network.chain.chainId), to), enrolmentTypes, enrolment);
  const data = loadContractArtifact('entityRegistry').abi.encodeFunctionData('enrol', [enrolment, signature]);
  await sendAndWait(net.provider, oldKey, { to, data }, 0);
  expect(await owner.chain.entity(pseudonym)).toEqual(entity);
});

test("after the old PKG's home is deleted, an old dataset stays in the catalogue and can be sold on the new market", async () => {
  rmSync(join(net.home, 'pkg'), { recursive: true });
  const { datasetId } = before;
  expect(await readCatalogue(buyer)).toMatchObject([{ datasetId }]);
  const offered = await offer(datasetId);
  await expectDelivery(offered);
  expect((await owner.trade.timeline({ ...offered, datasetId }))[0]).toMatchObject({ contract: 'dataRecords' });
});

test('if a dataset was encrypted before the split, it is recorded in the old contract for data records', async () => {
  expect(await advanceTable(owner, before.unrecorded)).toMatchObject({ state: 'ready' });
  expect(await owner.chain.dataRecord(before.unrecorded)).toMatchObject({ holder: before.contracts.dataRecords });
});

test('a new dataset can be sold only on the new market', async () => {
  const datasetId = await importCopy();
  await advanceTable(owner, datasetId);
  expect(await owner.chain.dataRecord(datasetId)).toMatchObject({ holder: owner.network.contracts.dataRecords });
  await expect(draftSale(owner, before.open.requestId, datasetId)).rejects.toMatchObject({ code: 'OFFER_MARKET_CLOSED' });
  await expectDelivery(await offer(datasetId));
});

test('the buyer sees which of its requests can no longer receive offers', async () => {
  const closed = (await requests(buyer)).filter((work) => isMarketClosed(buyer, work));
  expect(closed.map(({ requestId }) => requestId).sort()).toEqual([before.open.requestId, before.sold.requestId].sort());
});

test('an owner with only the recovery phrase and the version 1 network file recovers all data', async () => {
  const config = { home: at('recovered'), lock };
  await (await createMemberHome({ ...config, networkFile: firstFile, phrase: owner.phrase })).openHome.close();
  const { openHome, report } = await restoreHome(config);
  const folder = (await openHome.tables).ownFiles(net.contents.datasetId);
  await openHome.close();
  expect(report.restored.filter(({ kind }) => kind === 'dataset')).toMatchObject(new Array(4).fill({ state: 'ready', known: false }));
  expect(String(await originalIn(folder))).toBe(textOf('readings.csv'));
});

test('an existing member enrols new pseudonyms after getting the approval of the new companies', async () => {
  const { applicationId } = await buyer.membership.apply({ name: 'Carl', contact: 'carl@example.org', roles: buyer.applied.roles });
  for (const name of companies) await withOperator(at(name), (operator) => operator.decide(applicationId, 'approve', ''));
  await expectEnrolment(buyer);
});

/** A restore of the network loses first the key for quality tests, and then only a proved test (docs/spec/recovery.md). */
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest';
import { abiOf } from '../../../core/platform/chain/contracts/contract-artifacts.ts';
import { networkIn } from '../../../core/platform/network-file/renewal.ts';
import { entityRoles } from '../../../core/platform/rules/chain/chain-reader.ts';
import { jsonCli } from '../../kit/commands/cli-member.ts';
import { lock, type RestorableNetwork, type RunningMember, startRestorableNetwork } from '../../kit/networks/restorable-network.ts';
import { writeReadings } from '../../kit/networks/trade-network.ts';

const tests = [{ test: 'flat' as const, readings: 3 }];
const slot = { asks: 'temperature', kind: 'number' as const, unit: '', claims: [{ fact: 'values', atLeast: '1' }], tests };
const words = { version: 2 as const, keywords: [], slots: [slot] };
const soon = <Value>(read: () => Promise<Value> | Value) => expect.poll(read, { timeout: 120_000, interval: 1000 });
const viewOf = (member: RunningMember) => member.call('reconciliation.get', {});

let net: RestorableNetwork;
let owner: RunningMember;
let buyer: RunningMember;

async function addKey(): Promise<void> {
  await jsonCli(lock)('network', 'quality-key', '--add', '--home', net.home);
  await soon(async () => (await buyer.call('requirement.check', { words })).tests?.check).toBe('proved');
  await soon(async () => (await networkIn(owner.home)).network.quality).toHaveLength(1);
}

async function openRequests(): Promise<string[]> {
  return (await owner.call('requirement.open', { unranked: true })).items.map(({ requirement }) => requirement.requestId);
}

async function publish(): Promise<string> {
  const terms = { price: String(10n ** 18n), days: 5, exclusiveDays: 0, checkOnDelivery: false };
  const { requestId } = await buyer.call('requirement.publish', { ...terms, words, pseudonymIndex: 0 });
  await soon(openRequests).toEqual([requestId]);
  return requestId;
}

async function recordedProofs(): Promise<number> {
  const address = (await networkIn(net.home)).network.quality?.[0]?.address as string;
  const topics = abiOf('qualityRecords').encodeFilterTopics('TestProved', []);
  return (await net.provider.getLogs({ address, topics, fromBlock: 0 })).length;
}

beforeAll(async () => {
  net = await startRestorableNetwork();
  owner = await net.join('owner', entityRoles.owner);
  buyer = await net.join('buyer', entityRoles.consumer);
  await Promise.all([owner.start(), buyer.start()]);
});
afterEach(() => expect(net.faults.splice(0)).toEqual([]));
afterAll(() => net.end());

test('a request that demands proofs with a lost key is not published again', async () => {
  await net.backUp();
  await addKey();
  await publish();
  await net.restore();
  for (const member of [owner, buyer]) {
    await soon(() => viewOf(member)).toMatchObject({ state: 'needs-consent' });
    await member.call('reconciliation.accept', { code: (await viewOf(member)).olderFile?.code as string });
    await soon(() => viewOf(member)).toMatchObject({ state: 'done' });
  }
  expect(await openRequests()).toEqual([]);
});

test('an owner records a lost test again with its next offer, and the buyer pays', async () => {
  await addKey();
  const path = writeReadings(join(net.folder, 'readings.csv'), 20);
  const { datasetId } = await owner.call('dataset.import', { path, columns: null, pseudonymIndex: 0 });
  await owner.call('dataset.publish', { datasetId });
  const requestId = await publish();
  const offer = () => owner.call('offer.make', { requestId, datasetId, columns: null, part: { whole: true } });
  await net.backUp();
  await offer();
  await net.restore();
  expect(await recordedProofs()).toBe(0);
  await soon(() => viewOf(owner)).toMatchObject({ state: 'done', lostOffers: [{ requestId }] });

  const { offerId } = await offer();
  expect(await recordedProofs()).toBe(1);
  await soon(() => buyer.call('offer.get', { offerId })).toMatchObject({ offerId });
  await buyer.call('purchase.accept', { offerId });
  expect(await net.offers()).toMatchObject([{ state: 'paid' }]);
});

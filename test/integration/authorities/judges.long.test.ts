/** Tests complaints, verdicts and invalid key parts in a network of five authorities. */

import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { Hex } from '../../../core/base/bytes.ts';
import { advanceSale, draftSale } from '../../../core/demo/owner-steps.ts';
import { Shares } from '../../../core/network/authority/keeper/shares.ts';
import { verdictDocument } from '../../../core/network/authority/verdicts.ts';
import { providerOf } from '../../../core/platform/chain/connection/connect.ts';
import { createAuthoritiesReader } from '../../../core/platform/chain/readers/ethers-authorities.ts';
import { homeDocuments } from '../../../core/platform/home/home-documents.ts';
import { HomeStore } from '../../../core/platform/home/home-store.ts';
import type { Documents } from '../../../core/platform/rules/documents/documents.ts';
import { describedHash, type Judgement } from '../../../core/platform/rules/market/messages.ts';
import { advance } from '../../../core/platform/rules/workflows/workflow.ts';
import type { Requirement } from '../../../core/proofs/conditions/requirement.ts';
import { publishRequest, saveRequestDraft } from '../../../core/trade/buyer/requests/publish-request.ts';
import { requireDataset } from '../../../core/trade/datasets/datasets.ts';
import { importTable } from '../../../core/trade/datasets/tables.ts';
import { type DatasetFiles, datasetMachine } from '../../../core/trade/rules/datasets/dataset-workflow.ts';
import { vouchsafe } from '../../kit/commands/command-line.ts';
import { startAuthoritiesNetwork } from '../../kit/networks/authorities-network.ts';
import { complain, paySilentSale } from '../../kit/networks/judges.ts';
import { writeReadings } from '../../kit/networks/trade-network.ts';
import { codeOf } from '../../kit/services/services-scene.ts';

const HOUR = 3600;
const requirement: Requirement = {
  version: 2,
  slots: [{ asks: 'temperature', kind: 'number', unit: '', claims: [{ fact: 'greatest', atMost: '50' }] }],
  keywords: [],
};

let net: Awaited<ReturnType<typeof startAuthoritiesNetwork>>;
type Company = (typeof net.companies)[number];
type Five = [Company, Company, Company, Company, Company];
const events: [string, unknown][] = [];

beforeAll(async () => {
  net = await startAuthoritiesNetwork(5, (event, data) => events.push([event, data]));
}, 600_000);
afterAll(() => net.end());

/** Records a dataset. If `quality` is 'bad', the file is encrypted with a different key than the key in the dataset's header. */
async function recorded(quality: 'good' | 'bad'): Promise<Hex> {
  const { owner } = net;
  const { datasetId } = await importTable(owner, writeReadings(join(net.folder, 'readings.csv'), 50), {
    pseudonymIndex: 0,
    units: new Map(),
  });
  const tables = await owner.tables;
  const files: DatasetFiles = {
    commit: (work, options) => tables.commit(work, options),
    encrypt: (work, key, ...rest) => tables.encrypt(work, quality === 'good' ? key : key.toReversed(), ...rest),
    ciphertextPath: (id) => tables.ciphertextPath(id),
  };
  const { clock, random, tools, transfer } = owner;
  await advance(datasetMachine({ ...tools, clock, random, files, transfer }), await requireDataset(owner, datasetId));
  return datasetId;
}

async function offered(quality: 'good' | 'bad'): Promise<bigint> {
  const { owner, buyer } = net;
  const deadline = Number(await buyer.trade.timeSeconds()) + 48 * HOUR;
  const { requestId } = await saveRequestDraft(buyer, requirement, { price: '1000', deadline, exclusiveUntil: 0, everyReading: false }, 0);
  await publishRequest(buyer, requestId);
  const { offerId } = await draftSale(owner, requestId, await recorded(quality));
  await advanceSale(owner, offerId);
  return BigInt(offerId);
}

/** Pays for an offer, and stops before the buyer's program checks the data. */
async function sold(quality: 'good' | 'bad') {
  const offerId = await offered(quality);
  const { answer, words } = await net.buyer.trade.publishedOffer(offerId);
  const call = { contract: 'tradeMarket', method: 'buy', arguments: [offerId, describedHash(answer, words)], value: 1000n } as const;
  await net.buyer.outbox.performAgain('buy', net.buyer.keysOf(0).account, call);
  return { offerId, state: async () => (await net.buyer.trade.offer(offerId))?.state };
}

const decide = (offerId: bigint, company: Company) => codeOf(net.withOperator((operator) => operator.judge(offerId, true), company));
const restart = ({ pkg }: Company) => net.stop(pkg).then(() => net.start(pkg));

/** Changes the stored documents of an authority, and restarts the authority. */
async function tamper({ pkg }: Company, change: (documents: Documents) => Promise<void>): Promise<void> {
  await net.stop(pkg);
  const store = await HomeStore.open(pkg, net.lock);
  await change(homeDocuments(store)).finally(() => store.close());
  await net.start(pkg);
}

test('three judges pay a silent sale without the storage nodes, and none gets a key', async () => {
  const { offerId, state } = await sold('good');
  for (const proxy of net.services.proxies) await net.stop(proxy);
  await paySilentSale({ ...net, companies: net.companies.slice(0, 3) }, offerId);
  for (const proxy of net.services.proxies) await net.start(proxy);
  expect(await state()).toBe('paid');
  expect(events.map(([event]) => event).filter((event) => /complaint|sold-key/.test(event))).toEqual([]);
});

test('a complaint to one judge survives its restart, and leads to a verdict of the majority on the same day', async () => {
  const { offerId, state } = await sold('bad');
  await complain(net.buyer, offerId);
  // A judge asks the others for complaints at its start, and then every ten minutes.
  for (const company of net.companies.slice(0, 3)) await restart(company);
  await expect.poll(state, { timeout: 120_000, interval: 500 }).toBe('at-fault');
});

test.each<[string, 'good' | 'bad', Judgement, string]>([
  ['buyer', 'good', { ok: false, step: 4, reason: 'a lie' }, 'paid'],
  ['owner', 'bad', { ok: true }, 'at-fault'],
])('if two judges lie in favour of the %s, they are outvoted and logged', async (_, quality, lie, outcome) => {
  const { offerId, state } = await sold(quality);
  const liars = net.companies.slice(3);
  for (const liar of liars) await tamper(liar, (documents) => documents.save(verdictDocument(offerId.toString(16)), lie));
  const [first, second, third] = net.companies as Five;
  await complain(net.buyer, offerId);
  for (const judge of [...liars, first, second]) expect(await decide(offerId, judge)).toBe('AUTHORITIES_WAITING');
  expect(await decide(offerId, third)).toBe('no error');
  expect(await state()).toBe(outcome);
  for (const { name } of liars)
    expect(events).toContainEqual(['judge-disagrees', expect.objectContaining({ offerId: String(offerId), company: name })]);
});

test('a buyer gets the data despite one lying and one stopped authority, and the command line reports both authorities', async () => {
  const offerId = await offered('good');
  const [stopped, liar] = net.companies as Five;
  const { engine, home } = net.buyer;
  const provider = providerOf(net.network);
  const { changes, shares } = await createAuthoritiesReader(provider, net.network.pkg.enrolmentAddress, 0).state();
  provider.destroy();
  await tamper(liar, async (documents) => void (await new Shares(documents, engine).add(changes, shares, engine.g2)));
  for (const service of [stopped.pkg, ...net.services.proxies.slice(1)]) await net.stop(service);
  await net.buyer.close();
  const run = (...args: string[]) => vouchsafe([...args, '--home', home], net.lock);
  const { output, errors } = await run('purchase', 'accept', String(offerId));
  expect(output).toContain('Received and checked');
  expect(errors).toContain(`${liar.name} sent a false part`);
  expect(errors).toContain(`${stopped.name} did not send its part`);
  expect((await run('identity', 'show')).output).toContain(`no answer  ${stopped.name}`);
});

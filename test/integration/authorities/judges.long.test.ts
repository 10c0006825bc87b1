/** Tests verdicts, dataset comparisons and invalid key parts in a network of five authorities. */
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { Hex } from '../../../core/base/bytes.ts';
import { Shares } from '../../../core/network/authority/keeper/shares.ts';
import { verdictDocument } from '../../../core/network/authority/verdicts.ts';
import { providerOf } from '../../../core/platform/chain/connection/connect.ts';
import { createAuthoritiesReader } from '../../../core/platform/chain/readers/ethers-authorities.ts';
import { homeDocuments } from '../../../core/platform/home/home-documents.ts';
import { HomeStore } from '../../../core/platform/home/home-store.ts';
import { judgingStartSeconds } from '../../../core/platform/rules/authorities/judges.ts';
import type { Documents } from '../../../core/platform/rules/documents/documents.ts';
import type { TradeOffer } from '../../../core/platform/rules/market/market.ts';
import type { Judgement } from '../../../core/platform/rules/market/messages.ts';
import { advance } from '../../../core/platform/rules/workflows/workflow.ts';
import { advanceBuying } from '../../../core/program/policies/buyer.ts';
import { advanceSale, draftSale } from '../../../core/program/policies/owner-steps.ts';
import type { Requirement } from '../../../core/proofs/conditions/requirement.ts';
import { publishRequest, saveRequestDraft } from '../../../core/trade/buyer/requests/publish-request.ts';
import { requireDataset } from '../../../core/trade/datasets/datasets.ts';
import { importTable } from '../../../core/trade/datasets/tables.ts';
import type { DatasetFiles } from '../../../core/trade/rules/datasets/dataset-workflow.ts';
import { datasetMachine } from '../../../core/trade/rules/datasets/dataset-workflow.ts';
import { vouchsafe } from '../../kit/commands/command-line.ts';
import { startAuthoritiesNetwork } from '../../kit/networks/authorities-network.ts';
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

/** Makes a sale that the buyer does not confirm. `judges` lists the companies in the order of their turns to judge the sale. */
async function sold(quality: 'good' | 'bad') {
  const offerId = await offered(quality);
  await advanceBuying(net.buyer, offerId, { buy: true, confirm: false });
  const offer = async () => (await net.buyer.trade.offer(offerId)) as TradeOffer;
  const sale = await offer();
  const accounts = net.companies.map(({ card }) => card.account);
  const turn = ({ card }: Company) => Number(judgingStartSeconds(net.network, accounts, sale, card.account));
  const judges = net.companies.toSorted((left, right) => turn(left) - turn(right)) as Five;
  const decide = (company: Company) => codeOf(net.withOperator((operator) => operator.judge(offerId, true), company));
  return { offerId, offer, judges, decide };
}

/** Changes the stored documents of an authority, and restarts the authority. */
async function tamper({ pkg }: Company, change: (documents: Documents) => Promise<void>): Promise<void> {
  await net.stop(pkg);
  const store = await HomeStore.open(pkg, net.lock);
  await change(homeDocuments(store)).finally(() => store.close());
  await net.start(pkg);
}

test('the fourth judge replaces a judge that cannot download the dataset, and the fifth judge never gets the dataset’s key', async () => {
  const { offer, judges, decide } = await sold('good');
  expect(await decide(judges[0])).toBe('JUDGE_NOT_IN_TURN');
  await net.wait(73 * HOUR);
  for (const proxy of net.services.proxies) await net.stop(proxy);
  expect(await decide(judges[0])).toBe('SERVICE_UNREACHABLE');
  for (const proxy of net.services.proxies) await net.start(proxy);
  for (const judge of judges.slice(1, 3)) expect(await decide(judge)).toBe('AUTHORITIES_WAITING');
  expect(await decide(judges[3])).toBe('JUDGE_NOT_IN_TURN');
  await net.wait(6 * HOUR);
  // Restart the fourth and the fifth judge, because an authority checks at startup which sales it must judge.
  for (const { pkg } of [judges[4], judges[3]]) await net.stop(pkg).then(() => net.start(pkg));
  await expect.poll(async () => (await offer()).state, { timeout: 120_000, interval: 500 }).toBe('paid');
  const issuedTo = ({ card }: Company) => ['sold-key-issued', expect.objectContaining({ to: card.account })];
  expect(events).toContainEqual(issuedTo(judges[3]));
  expect(events).not.toContainEqual(issuedTo(judges[4]));
});

test.each<[string, 'good' | 'bad', Judgement, string]>([
  ['buyer', 'good', { ok: false, step: 4, reason: 'a lie' }, 'paid'],
  ['owner', 'bad', { ok: true }, 'at-fault'],
])('if two judges lie in favour of the %s, they are outvoted and logged', async (_, quality, lie, state) => {
  const { offerId, offer, judges, decide } = await sold(quality);
  const liars = judges.slice(0, 2);
  for (const liar of liars) await tamper(liar, (documents) => documents.save(verdictDocument(offerId.toString(16)), lie));
  await net.wait(85 * HOUR);
  for (const judge of judges.slice(0, 4)) expect(await decide(judge)).toBe('AUTHORITIES_WAITING');
  expect(await decide(judges[4])).toBe('no error');
  expect((await offer()).state).toBe(state);
  for (const { name } of liars)
    expect(events).toContainEqual(['judge-disagrees', expect.objectContaining({ offerId: String(offerId), company: name })]);
});

test('a comparison of two datasets needs the approval of two other companies', async () => {
  const datasets = [await recorded('good'), await recorded('good')] as const;
  const [proposer, second, third] = net.companies as Five;
  const compare = () => net.withOperator((operator) => operator.compare(datasets), proposer);
  for (const company of [second, third]) {
    expect(await codeOf(compare())).toBe('AUTHORITIES_WAITING');
    await net.approveAll([company]);
  }
  expect(await compare()).toMatchObject({ isSameFile: true, common: 50 });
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

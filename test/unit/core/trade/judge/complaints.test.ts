/** Tests which complaints a judge accepts, how they reach the other judges, and when a sale without one is paid. */

import { afterEach, beforeEach, describe, expect, onTestFinished, test, vi } from 'vitest';
import { AppError } from '../../../../../core/base/app-error.ts';
import { type Hex, toHex } from '../../../../../core/base/bytes.ts';
import { PRICE_MIN_WEI } from '../../../../../core/base/coins.ts';
import type { AuthorityContext } from '../../../../../core/network/authority/context.ts';
import { JudgeAccess } from '../../../../../core/network/authority/judge-access.ts';
import { authorityConnection } from '../../../../../core/platform/clients/authority.ts';
import { keySigner, type RequestSigner } from '../../../../../core/platform/http/request-signature.ts';
import type { TradeOffer } from '../../../../../core/platform/rules/market/market.ts';
import { complaintAnswerSchema, type Judgement } from '../../../../../core/platform/rules/market/messages.ts';
import type { Network } from '../../../../../core/platform/rules/network/network-file.ts';
import { Outbox } from '../../../../../core/platform/rules/workflows/outbox.ts';
import { ServiceScheduler } from '../../../../../core/platform/scheduler/service-scheduler.ts';
import { systemRandom } from '../../../../../core/platform/system/system-random.ts';
import { judgePolicy } from '../../../../../core/program/policies/judge.ts';
import type { Complaints, ComplaintsOptions } from '../../../../../core/trade/judge/complaints.ts';
import { Judge, type JudgeOptions } from '../../../../../core/trade/judge/judge.ts';
import { boxComplaint, type Complaint, openComplaint, signComplaint } from '../../../../../core/trade/rules/seals/complaint.ts';
import { readSaleFacts, withSeal } from '../../../../../core/trade/rules/seals/sale-facts.ts';
import { paperNetwork } from '../../../../kit/networks/network-file.ts';
import { startPanel } from '../../../../kit/services/panel-scene.ts';
import { pkgNetwork } from '../../../../kit/services/pkg-network.ts';
import { askOnChain, DAY, datasetKeyOf, MemoryTrade, marketOfOne, recordDataset, setOffer } from '../../../../kit/services/sale-scene.ts';
import {
  codeOf,
  network as contracts,
  createWorld,
  freshKeySigner,
  freshPseudonym,
  MemoryDocuments,
  type World,
} from '../../../../kit/services/services-scene.ts';

const HOUR = 3600n;
const unseen = { ok: true, isUnseen: true };
const network = { ...paperNetwork, contracts, authorities: {} } as unknown as Network;

let world: World;
let trade: MemoryTrade;
beforeEach(async () => {
  world = await createWorld();
  trade = new MemoryTrade();
});
afterEach(() => world.end());

/** Sells a dataset now. */
async function sell({ isSealed = true, price = 1000n, sellerNetwork = network } = {}) {
  const dataset = recordDataset(world, world.publicParameters);
  const asked = askOnChain(world, trade);
  Object.assign(trade.requests.get(asked.requestId) as object, { price });
  const offerId = setOffer(trade, dataset, asked, 'sold', trade.now + 7n * DAY);
  const offer = trade.offers.get(offerId) as TradeOffer;
  const innerKey = systemRandom.bytes(32);
  trade.words.set(offerId, '{"version":2}');
  const facts = await readSaleFacts({ network: sellerNetwork, trade: trade.readerOf(marketOfOne()), chain: world.chain }, offer);
  if (isSealed) trade.words.set(offerId, await withSeal(systemRandom, toHex(asked.buyer.messageKey.publicKey), innerKey, facts));
  const keys = { datasetKey: datasetKeyOf(world, dataset), innerKey: isSealed ? toHex(innerKey) : null };
  const boxFor = (judgeKey: Hex, change: Partial<Complaint> = {}, signer = asked.buyer) =>
    boxComplaint(systemRandom, judgeKey, offerId, signComplaint(signer.account, offerId, { ...keys, ...change }));
  return { offerId, offer, dataset, keys, boxFor };
}
type Sale = Awaited<ReturnType<typeof sell>>;

/** A judge in this process. Its market has no storage node, so it can finish no check. */
class TestJudge {
  readonly keys = freshPseudonym();
  readonly key = toHex(this.keys.messageKey.publicKey);
  readonly documents = new MemoryDocuments();
  readonly verdicts = new Map<bigint, Judgement>();
  readonly #panel: readonly TestJudge[];
  isUp = true;
  questions = 0;
  complaints!: Complaints;
  judge!: Judge;

  constructor(panel: readonly TestJudge[]) {
    this.#panel = panel;
    this.restart();
  }

  restart(): void {
    const store = async (offerId: bigint, found: Judgement) => this.verdicts.getOrInsert(offerId, found);
    const access: ComplaintsOptions['access'] = {
      toJudge: async (offers) => offers.filter(({ state, dueAt }) => state === 'sold' && trade.now <= dueAt),
      askOthers: async (offerIds) => {
        this.questions++;
        const others = this.#panel.filter((other) => other !== this && other.isUp);
        const answers = await Promise.all(others.map(({ complaints }) => complaints.passOn(offerIds, this.key)));
        return { needed: Math.floor(this.#panel.length / 2), answers };
      },
    };
    const options = {
      ...world,
      parameters: world.publicParameters,
      documents: this.documents,
      keys: this.keys,
      followed: { network },
      freshness: world.chain.freshness,
      trade: Object.assign(trade.readerOf(marketOfOne()), { soldOffers: async () => [...trade.offers.values()] }),
      access,
      verdicts: { stored: async (offerId: bigint) => this.verdicts.get(offerId), store, send: store },
      random: systemRandom,
      log: () => undefined,
    };
    const applications = { byPseudonym: () => undefined };
    const scheduler = new ServiceScheduler(() => undefined);
    const more = { policy: judgePolicy, folder: `${world.folder}/${this.key}`, applications, scheduler };
    this.judge = new Judge({ ...options, ...more } as unknown as JudgeOptions);
    this.complaints = this.judge.complaints;
  }

  async hear({ offerId, boxFor }: Sale): Promise<void> {
    await this.complaints.accept(offerId, await boxFor(this.key));
  }

  /** Lets time pass, and then asks for a verdict as the operator does. */
  decideAfter(seconds: bigint, { offerId }: Sale) {
    trade.now += seconds;
    return this.judge.review(offerId, true);
  }
}

function panelOf(size: number) {
  const panel: TestJudge[] = [];
  while (panel.length < size) panel.push(new TestJudge(panel));
  return panel as [TestJudge, ...TestJudge[]];
}

describe('a complaint', () => {
  test.each<[string, (sale: Sale, judgeKey: Hex) => Promise<Hex>]>([
    ['a false inner key', ({ boxFor }, key) => boxFor(key, { innerKey: toHex(systemRandom.bytes(32)) })],
    ['no inner key', ({ boxFor }, key) => boxFor(key, { innerKey: null })],
    ['the key of another dataset', async ({ boxFor }, key) => boxFor(key, { datasetKey: (await sell()).keys.datasetKey })],
    ['a malformed key', ({ boxFor }, key) => boxFor(key, { datasetKey: '0x01' })],
    ["another member's signature", ({ boxFor }, key) => boxFor(key, {}, freshPseudonym())],
    ['a box for another judge', ({ boxFor }) => boxFor(toHex(freshPseudonym().messageKey.publicKey))],
    [
      'a record that the owner has not tagged',
      ({ boxFor, dataset }, key) => {
        Object.assign(dataset.record, { datasetRoot: 1n });
        return boxFor(key);
      },
    ],
  ])('with %s is refused, and the owner is paid', async (_, makeBox) => {
    const [judge] = panelOf(1);
    const sale = await sell();
    expect(await codeOf(judge.complaints.accept(sale.offerId, await makeBox(sale, judge.key)))).toBe('COMPLAINT_REFUSED');
    await judge.decideAfter(3n * DAY + 1n, sale);
    expect(await judge.decideAfter(HOUR, sale)).toEqual(unseen);
  });

  test('is refused for a free share and an unsold offer, and needs no inner key for an offer without a seal', async () => {
    const [judge] = panelOf(1);
    expect(await codeOf(judge.hear(await sell({ price: PRICE_MIN_WEI })))).toBe('COMPLAINT_REFUSED');
    const sale = await sell({ isSealed: false });
    trade.offers.set(sale.offerId, { ...sale.offer, state: 'open' });
    expect(await codeOf(judge.hear(sale))).toBe('COMPLAINT_REFUSED');
    trade.offers.set(sale.offerId, sale.offer);
    for (const _ of ['first', 'repeated']) expect(await codeOf(judge.hear(sale))).toBe('no error');
  });

  test.each([1, 3, 5])('to one of %i judges survives a restart, reaches all at once, and stops payment until the end', async (size) => {
    const panel = panelOf(size);
    const sale = await sell();
    await panel[0].hear(sale);
    panel[0].restart();
    for (const { complaints } of panel) {
      await complaints.collect();
      expect(await complaints.dueSales()).toEqual([sale.offer]);
    }
    for (const seconds of [3n * DAY + 1n, HOUR]) {
      trade.now += seconds;
      for (const judge of panel) await expect(judge.decideAfter(0n, sale)).rejects.toThrow('no storage node');
    }
    trade.offers.set(sale.offerId, { ...sale.offer, state: 'no-verdict' });
    for (const { complaints, documents, verdicts } of panel)
      expect([await complaints.dueSales(), documents.texts.size, verdicts.size]).toEqual([[], 0, 0]);
  });

  test.each(['complaint', 'verdict'])('and a verdict without a check exclude each other if the %s is saved first', async (first) => {
    const [judge] = panelOf(1);
    const sale = await sell();
    await judge.decideAfter(3n * DAY + 1n, sale);
    trade.now += HOUR;
    await judge.complaints.collect();
    const save = judge.documents.save.bind(judge.documents);
    let paying = first === 'verdict' ? judge.complaints.payIfSilent(sale.offer) : undefined;
    vi.spyOn(judge.documents, 'save').mockImplementation(async (...given) => {
      paying = judge.complaints.payIfSilent(sale.offer);
      await new Promise(setImmediate);
      await save(...given);
    });
    const outcome = await codeOf(judge.hear(sale));
    await paying;
    expect([outcome, judge.verdicts.size]).toEqual(first === 'verdict' ? ['COMPLAINT_REFUSED', 1] : ['no error', 0]);
  });

  test('is sent over HTTP without an enrolment, and is passed on only to an authority', async () => {
    const scene = await startPanel(world);
    const [{ card }, other] = scene.companies;
    trade = scene.trade;
    const sale = await sell({ sellerNetwork: scene.network });
    world.chain.entities.clear();
    await world.pkgClient(card.url, card.account).complain(sale.offerId, await sale.boxFor(card.messageKey));
    const value = { version: 3, offerIds: ['1', String(sale.offerId)] };
    const ask = (signer: RequestSigner) =>
      authorityConnection(card).requestJson({ method: 'POST', path: '/v3/complaint-questions', value, signer }, complaintAnswerSchema);
    expect(await codeOf(ask(freshKeySigner()))).toBe('CALL_REFUSED');
    const { complaints } = await ask(keySigner(other.keys.requestKey));
    expect(await Promise.all(complaints.map(({ box }) => openComplaint(other.keys.messageKey, sale.offer, box)))).toMatchObject([
      sale.keys,
    ]);
  });
});

describe('a sale without a complaint', () => {
  test.each([1, 3, 5])('is paid by %i judges after three days, once a majority has answered twice, an hour apart', async (size) => {
    const panel = panelOf(size);
    for (const absent of panel.slice(Math.floor(size / 2) + 1)) absent.isUp = false;
    const sale = await sell({ price: PRICE_MIN_WEI });
    for (const seconds of [3n * DAY - HOUR, HOUR, 1n, HOUR - 1n]) expect(await panel[0].decideAfter(seconds, sale)).toBe('waiting');
    expect(await panel[0].decideAfter(1n, sale)).toEqual(unseen);
  });

  test.each<[string, (judge: TestJudge, other: TestJudge, sale: Sale) => unknown]>([
    ['a restart', (judge) => judge.restart()],
    [
      'a long pause',
      () => {
        trade.now += 2n * HOUR;
      },
    ],
    [
      'a round without a majority',
      async (judge, other) => {
        other.isUp = false;
        await judge.complaints.collect();
        other.isUp = true;
      },
    ],
    [
      'a halted chain',
      async (judge) => {
        vi.spyOn(world.chain, 'onBlock').mockRejectedValueOnce(new Error('halted'));
        await expect(judge.complaints.collect()).rejects.toThrow('halted');
      },
    ],
  ])('waits for another hour after %s', async (_, interrupt) => {
    const [judge, other, third] = panelOf(3) as [TestJudge, TestJudge, TestJudge];
    third.isUp = false;
    const sale = await sell();
    await judge.decideAfter(3n * DAY + 1n, sale);
    await interrupt(judge, other, sale);
    expect(await judge.decideAfter(HOUR, sale)).toBe('waiting');
    expect(await judge.decideAfter(HOUR, sale)).toEqual(unseen);
  });

  test('shares its question with the other sales, and is paid although a minority passes on a false complaint', async () => {
    const [judge, liar] = panelOf(3) as [TestJudge, TestJudge];
    const sales = [await sell(), await sell(), await sell()];
    vi.spyOn(liar.complaints, 'passOn').mockImplementation(async () =>
      Promise.all(sales.map(async (sale) => ({ offerId: String(sale.offerId), box: await sale.boxFor(judge.key, { innerKey: null }) }))),
    );
    for (const seconds of [3n * DAY + 1n, HOUR]) {
      trade.now += seconds;
      await judge.complaints.collect();
    }
    for (const { offerId } of await judge.complaints.dueSales()) await judge.judge.decide(offerId);
    expect([judge.questions, ...judge.verdicts.values()]).toEqual([2, unseen, unseen, unseen]);
  });
});

test('a judge who decides alone counts no silence while a buyer could not complain', async () => {
  const keys = freshPseudonym();
  const ask = (context: object) => new JudgeAccess({ keys, ...context } as unknown as AuthorityContext).askOthers([1n]);
  expect(await ask({ authorities: null, chain: { entity: async () => ({}) } })).toEqual({ needed: 0, answers: [] });
  expect(await ask({ authorities: null, chain: { entity: async () => null } })).toEqual({ needed: 1, answers: [] });
  const split = { authorities: { members: [] }, earlier: { enrolmentAddress: keys.account.address } };
  const authorities = { state: async () => ({ accounts: [], threshold: 2 }) };
  expect(await ask({ authorities, followed: { network: split } })).toEqual({ needed: 1, answers: [] });
});

test('a sole PKG starts while the chain is down, and enrols its message key once the chain answers', async () => {
  const perform = vi.spyOn(Outbox.prototype, 'perform').mockResolvedValue({ hash: '0x', blockNumber: 1, gasUsed: 0n });
  onTestFinished(() => perform.mockRestore());
  world.chain.failure = new AppError('CHAIN_UNREACHABLE', { what: 'No node answers.', consequence: 'None.', remedy: 'Wait.' });
  const market = marketOfOne();
  await world.startPkg({ ...pkgNetwork(world.folder, contracts, { pkg: world.pkg, markets: [market] }), trade: trade.readerOf(market) });
  await expect.poll(() => world.events.map(({ event }) => event)).toContain('judge-not-enrolled');
  world.chain.failure = null;
  const enrolment = { pseudonym: world.pkg.enrolmentAddress, messageKey: expect.any(String) };
  await expect
    .poll(() => perform.mock.lastCall?.[2], { timeout: 30_000 })
    .toMatchObject({ method: 'enrol', arguments: [enrolment, expect.any(String)] });
});

/** The owners in the games: an honest one that follows owner-rules.ts, and those that cheat. Strangers probe the honest one. */
import type { Hex } from '../../../core/base/bytes.ts';
import {
  answeredRequest,
  brokenRule,
  isPeriodDue,
  requestRules,
  roomForOffers,
  staleOffers,
} from '../../../core/features/listings/rules/owner-rules.ts';
import { isInTime } from '../../../core/features/periods/rules/periods.ts';
import { hex, type Offer, PERIOD, type Request, type Table, TICK_SECONDS, type Words, wasBought } from './market.ts';
import {
  ADA,
  CARL,
  cadence,
  deliveryFor,
  FIRST,
  firstVersion,
  LAST,
  LIFE,
  OPEN_MAX,
  OTHER_TERMS,
  PERIODS,
  type Scene,
  SECRET,
  TESTED_SLOTS,
} from './scene.ts';

const limits = { requestSeconds: LIFE * TICK_SECONDS, open: OPEN_MAX, openUnpaid: 1 };
const SLEEPER = hex('51');
const BIDDER = hex('b1');
const PROBER = hex('b0');
const COPIER = hex('c0');
const LATECOMER = hex('1a');
const periodsOf = (offers: readonly Offer[]) => new Set(offers.map(({ table }) => table.period));

/** Its home holds the closed periods. It trusts the chain for everything else. */
export class HonestOwner {
  readonly #scene: Scene;
  readonly #verdicts = new Map<Request, boolean>();
  #closed = new Map<number, Table>();
  #backup = new Map<number, Table>();
  #pending: (() => void)[] = [];

  constructor(scene: Scene) {
    this.#scene = scene;
  }

  act(): void {
    const scene = this.#scene;
    if (scene.fault(0.06)) this.#letStrangerAsk();
    if (scene.fault(0.05)) this.#backup = new Map(this.#closed);
    if (scene.fault(0.03)) this.#closed = new Map(this.#backup);
    if (scene.fault(0.2)) return;
    this.#closePeriods();
    if (this.#pending.length > 0) return;
    for (const [buyer, requests] of Map.groupBy(scene.market.requests, (request) => request.buyer)) this.#respond(buyer, requests);
  }

  mine(): void {
    this.#pending = this.#pending.filter((call) => this.#scene.fault(0.4) || void call());
  }

  hasMissed(period: number): boolean {
    const table = this.#closed.get(period);
    return table !== undefined && this.#scene.isLate(table);
  }

  #closePeriods(): void {
    const { market } = this.#scene;
    for (let period = 0; period < PERIODS && (period + 1) * PERIOD <= market.now; period++) {
      if (this.#closed.has(period)) continue;
      const recorded = [...market.records.values()].find((held) => held.owner === ADA && held.period === period);
      const table = recorded ?? this.#scene.table(ADA, period);
      this.#closed.set(period, table);
      if (recorded === undefined) this.#pending.push(() => market.record(table));
    }
  }

  #keepsRules(request: Request, firstAskedAt: number): boolean {
    const { deadline, publishedAt } = request;
    const asking = { ...request, deadline: BigInt(deadline * TICK_SECONDS), atSeconds: publishedAt * TICK_SECONDS };
    const { market, changeAt } = this.#scene;
    const listed = this.#scene.listed(request.order.version);
    const promised = {
      ...listed,
      tested: this.#scene.hasTests(listed.version) ? { requirementHash: listed.requirementHash, slots: [TESTED_SLOTS] } : undefined,
      everyReading: true,
      isFeed: true,
      secret: SECRET,
      replacedAtSeconds: market.now < changeAt || request.order.version === 2 ? null : changeAt * TICK_SECONDS,
      firstAskedAtSeconds: firstAskedAt * TICK_SECONDS,
    };
    const rules = this.#scene.rulesOf(requestRules);
    const verdict =
      this.#verdicts.get(request) ?? !brokenRule({ ...asking, exclusiveUntil: 0n, everyReading: true }, promised, limits, rules);
    this.#verdicts.set(request, verdict);
    return verdict;
  }

  #respond(buyer: Hex, requests: readonly Request[]): void {
    const scene = this.#scene;
    const { market, without, broken, recordWithinSeconds } = scene;
    const keepsRules = (one: { request: Request }) => this.#keepsRules(one.request, requests[0]?.publishedAt ?? 0);
    const timed = requests.map((request) => ({ request, deadline: BigInt(request.deadline) }));
    const request = answeredRequest(timed, BigInt(market.now), keepsRules)?.request;
    if (request === undefined) return;
    const own = [...market.offers.values()].filter((offer) => offer.owner === ADA && offer.request.buyer === buyer);
    const open = own.filter(({ state }) => state === 'open');
    const stale = staleOffers(
      open.map((offer) => ({ offer, requestId: offer.request.requestId })),
      request.requestId,
    );
    for (const { offer } of stale) this.#pending.push(() => market.takeBack(offer));
    if (stale.length > 0) return;
    const hasPaid = own.some(({ state }) => state === 'paid');
    const offered = periodsOf(open);
    const bought = periodsOf(own.filter((one) => wasBought(one) && (without !== 'O5' || one.request === request)));
    const { version, terms } = scene.listed(request.order.version);
    const judgedBy = without === 'O9' && market.now >= scene.changeAt ? 2 : version;
    const due = [...this.#closed.values()]
      .filter(({ period }) => scene.meets(judgedBy, period) && isPeriodDue(period, { first: FIRST, last: LAST }, offered, bought))
      .filter(({ period }) => without === 'withholding' || !scene.failsTests(version, period))
      .filter((table) => without === 'O11' || isInTime({ cadence, recordWithinSeconds }, table.period, market.recordedSeconds(table)))
      .sort((left, right) => left.period - right.period);
    for (const table of without === 'O4' ? due : due.slice(0, roomForOffers(open.length, hasPaid, limits))) {
      if ([COPIER, PROBER, LATECOMER].includes(buyer)) broken.add('leak');
      if (request.deadline > market.now + LIFE) broken.add('pinned');
      if (!scene.meets(version, table.period)) broken.add('unprovable');
      if (scene.failsTests(version, table.period)) broken.add('faulty');
      this.#pending.push(() => market.offer(request, table, { terms, delivery: deliveryFor(table.period) }));
    }
  }

  /** Publishing a request costs nothing. These members never buy. */
  #letStrangerAsk(): void {
    const scene = this.#scene;
    const { market } = scene;
    const asked = scene.pick([
      () => scene.asking(SLEEPER, { deadline: market.now + (scene.chance(0.5) ? LIFE : 1000) }),
      () => scene.asking(BIDDER, { price: 1_000_000n }),
      () => scene.asking(PROBER, { requirementHash: 2n }),
      () => scene.asking(PROBER, { testedSlots: 'its own test' }),
      () => scene.asking(COPIER, {}, false),
      () => (market.now > scene.changeAt ? scene.asking(LATECOMER) : undefined),
    ])?.();
    if (asked !== undefined) market.publish(asked);
  }
}

/** Replaces an open offer under the same id, with the other terms. */
export function swapTerms({ market }: Scene, offer: Offer): void {
  market.takeBack(offer);
  const terms = offer.words.terms === firstVersion.terms ? OTHER_TERMS : firstVersion.terms;
  market.offer(offer.request, offer.table, { ...offer.words, terms });
}

/** Plays one trick of a dishonest owner, or of a third one. Its transactions never wait. */
export function cheat(scene: Scene, owner: Hex): void {
  const { market } = scene;
  const request = scene.pick(market.requests.filter(({ buyer, deadline }) => buyer === CARL && market.now <= deadline));
  if (request === undefined) return;
  const ended = Math.max(0, Math.floor(market.now / PERIOD) - 1 - scene.below(3));
  const fresh = (more: Partial<Table> = {}) => scene.table(owner, ended, more);
  const open = scene.pick([...market.offers.values()].filter((offer) => offer.owner === owner && offer.state === 'open'));
  const old = scene.pick([...market.records.values()].filter((held) => held.owner === owner)) ?? fresh();
  const send = (table: Table, more: Partial<Words> = {}) => {
    market.record(table);
    market.offer(request, table, {
      terms: scene.listed(request.order.version).terms,
      delivery: deliveryFor(table.period, table.columns),
      ...more,
    });
  };
  const tricks: Record<string, () => unknown> = {
    'a good period': () => send(fresh()),
    'one period in several datasets': () => [fresh(), fresh(), fresh()].map((table) => send(table)),
    'a dataset again, perhaps under another request': () => send(old),
    'the future': () => send(fresh({ period: ended + 4 + scene.below(8) })),
    'one period under the number of another': () => send(old, { delivery: { ...deliveryFor(old.period), period: ended } }),
    'one period under the times of another': () => send(old, { delivery: deliveryFor(ended) }),
    'other columns': () => send(fresh({ columns: hex('other') })),
    'a proof on a decoy column': () => send(fresh(), { hasDecoy: true }),
    'other words': () =>
      send(
        fresh(),
        scene.pick([{ terms: OTHER_TERMS }, { delivery: { ...deliveryFor(ended), listing: hex('other') } }, { delivery: null }]),
      ),
    'data that differs from its record': () => send(fresh({ isSound: false })),
    'a frozen sensor': () => send(fresh({ isFrozen: true })),
    'a swap under the same id': () => open && swapTerms(scene, open),
  };
  scene.pick(Object.values(tricks))?.();
}

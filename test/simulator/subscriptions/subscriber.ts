/** The subscriber in the games: one or two computers with one phrase, which follow buyer-rules.ts, crash, sleep and restore backups. */
import type { Hex } from '../../../core/base/bytes.ts';
import type { Promised } from '../../../core/features/listings/rules/as-listed.ts';
import {
  acceptedElsewhere,
  blockingPurchases,
  limitsOf,
  nextDeadline,
  openOffers,
  type PurchaseRules,
  purchaseRules,
  refusal,
  refusalOf,
  requestStep,
  type SubscriptionSnapshot,
} from '../../../core/features/subscriptions/rules/buyer-rules.ts';
import { FeedBooks, type Limits } from '../../../core/features/subscriptions/rules/feed-books.ts';
import { isAsDelivered, isCharged, type Offer, passes, type Request, TICK_SECONDS } from './market.ts';
import { ADA, CARL, COLUMNS, cadence, FIRST, LAST, LIFE, LISTING, type Scene, SUBSCRIPTION } from './scene.ts';

const times = { life: LIFE * TICK_SECONDS, longest: LIFE * TICK_SECONDS, ahead: 10 * TICK_SECONDS, late: 1000 * TICK_SECONDS };

const promised: Promised = {
  conditions: { version: 2, slots: [{ asks: 'heat', kind: 'number', unit: '', claims: [] }], keywords: [] },
  columns: [{ kind: 'number', title: 'heat', unit: '' }],
  moreColumns: 0,
  admits: 'all',
};

interface Transaction {
  readonly call: () => void;
  readonly nonce: number;
  isReplaced?: boolean;
}

/** What is on a computer's disk. */
interface Home {
  /** Only a game without B10 reads this. */
  readonly requests: Request[];
  readonly checked: Set<string>;
  readonly cleared: Set<string>;
  limits: Limits;
  version: number;
  isStopped: boolean;
  outbox: Transaction | null;
}

interface Computer {
  home: Home;
  backup: Home;
  books: FeedBooks;
  eventsRead: number;
  /** A purchase takes three ticks: choosing the offer, reading its description, and signing after the download. */
  plan: { readonly offer: Offer; described?: Hex } | null;
  wakesAt: number;
}

const copyOf = (home: Home): Home => ({
  ...home,
  requests: [...home.requests],
  checked: new Set(home.checked),
  cleared: new Set(home.cleared),
});

export class Subscriber {
  /** How many failed deliveries the buyer has acknowledged. */
  attempts = 0;
  /** The latest accepted version that has reached the chain. */
  version = 1;
  /** Whether the budget and the buyer's patience allow every period. */
  readonly wantsAll: boolean;
  readonly #scene: Scene;
  readonly #rules: PurchaseRules;
  readonly #computers: Computer[];
  readonly #stopAt: number;
  readonly #lowerAt: number;
  readonly #acceptAt: number;
  /** The limits of the latest change that has reached the chain. */
  #limits: Limits;
  #hasStopped = false;
  #nonce = 0;
  #pending: Transaction[] = [];

  constructor(scene: Scene) {
    this.#scene = scene;
    this.#rules = scene.rulesOf(purchaseRules);
    const limits = { revision: 1, last: LAST, budget: scene.chance(0.6) ? 10_000n : BigInt(100 * (2 + scene.below(5))) };
    this.#limits = limits;
    this.#stopAt = scene.sometime(0.15);
    this.#lowerAt = scene.sometime(0.15);
    this.#acceptAt = scene.chance(0.7) ? scene.changeAt + scene.below(20) : Number.POSITIVE_INFINITY;
    this.wantsAll = limits.budget === 10_000n && Math.min(this.#stopAt, this.#lowerAt) === Number.POSITIVE_INFINITY;
    const requests = [scene.market.publish(scene.asking(CARL, { limits }))];
    const home = { requests, checked: new Set<string>(), cleared: new Set<string>(), limits, version: 1, isStopped: false, outbox: null };
    this.#computers = Array.from({ length: 1 + scene.below(2) }, () => ({
      home: copyOf(home),
      backup: copyOf(home),
      books: new FeedBooks(),
      eventsRead: 0,
      plan: null,
      wakesAt: 0,
    }));
  }

  act(): void {
    const scene = this.#scene;
    const user = this.#computers[0] as Computer;
    const { now } = scene.market;
    if (now === this.#stopAt) user.home.isStopped = true;
    if (now === this.#acceptAt) user.home.version = 2;
    if (now === this.#lowerAt) user.home.limits = { revision: 2, last: LAST, budget: BigInt(100 * (2 + scene.below(8))) };
    for (const computer of this.#computers) {
      if (scene.fault(0.04)) computer.backup = copyOf(computer.home);
      if (scene.fault(0.02)) Object.assign(computer, { home: copyOf(computer.backup), plan: null, books: new FeedBooks(), eventsRead: 0 });
      if (scene.fault(0.02)) Object.assign(computer, { plan: null, wakesAt: now + (scene.pick([1, 3, 35, 60]) ?? 0) });
      const { outbox } = computer.home;
      if (now < computer.wakesAt || (outbox !== null && this.#pending.includes(outbox))) continue;
      if (scene.without === 'B9' && outbox?.isReplaced) this.#send(computer, outbox.call);
      else if (computer.plan === null) this.#decide(computer);
      else this.#resumeBuying(computer, computer.plan);
    }
  }

  /** Puts at most one transaction into a block. Others with its nonce are replaced. */
  mine(): void {
    const next = this.#scene.pick(this.#pending.filter(({ nonce }) => nonce === this.#nonce));
    if (next === undefined || this.#scene.fault(0.4)) return;
    next.call();
    this.#nonce++;
    for (const pending of this.#pending) pending.isReplaced = pending !== next && pending.nonce < this.#nonce;
    this.#pending = this.#pending.filter(({ nonce }) => nonce >= this.#nonce);
  }

  /** B9: the nonce is that of the block that the rules have read. Without B9, it counts the pending transactions. */
  #send({ home }: Computer, call: () => void): void {
    const next = Math.max(this.#nonce, ...this.#pending.map(({ nonce }) => nonce + 1));
    home.outbox = { call, nonce: this.#scene.without === 'B9' ? next : this.#nonce };
    this.#pending.push(home.outbox);
  }

  #standing(computer: Computer): SubscriptionSnapshot {
    const { market, without } = this.#scene;
    const { home, books } = computer;
    for (const subject of market.events.slice(computer.eventsRead)) {
      const request = 'request' in subject ? subject.request : subject;
      if (request.buyer !== CARL || (without === 'B10' && !home.requests.includes(request))) continue;
      const common = { subscriptionId: SUBSCRIPTION, requestId: request.requestId, market: request.market, version: request.order.version };
      if ('request' in subject) {
        const { offerId, state, owner, described, words } = subject;
        books.noteOffer({
          ...common,
          ...words,
          offerId,
          state,
          owner,
          described,
          proved: [{ position: words.hasDecoy ? 1 : 0, title: 'heat', unit: '' }],
          price: request.price,
          recordedSeconds: market.recordedSeconds(subject.table),
          dueAt: market.dueAt(subject) * TICK_SECONDS,
        });
      } else {
        const publishedAt = request.publishedAt * TICK_SECONDS;
        const deadline = request.deadline * TICK_SECONDS;
        books.noteRequest({ ...request, ...common, publishedAt, deadline, isClosed: request.isClosed && without !== 'B13' });
      }
    }
    computer.eventsRead = market.events.length;
    const listed = {
      listingId: LISTING,
      owner: ADA,
      ...this.#scene.listed(home.version),
      isFree: false,
      cadence,
      recordWithinSeconds: this.#scene.recordWithinSeconds,
      columns: COLUMNS,
      promised,
    };
    const subscribed = { ...listed, subscriptionId: SUBSCRIPTION, first: FIRST, limits: home.limits, isStopped: home.isStopped };
    const nowSeconds = market.now * TICK_SECONDS;
    return { subscribed, books, cleared: home.cleared, market: market.address, blockSeconds: nowSeconds, nowSeconds };
  }

  #decide(computer: Computer): void {
    const scene = this.#scene;
    const { home } = computer;
    const standing = this.#standing(computer);
    const { market } = scene;
    const sold = standing.books
      .unpaidOf(SUBSCRIPTION)
      .flatMap(({ offerId, state }) => (state === 'sold' && market.offers.get(offerId)) || []);
    const isGood = scene.without === "the subscriber's tests" ? isAsDelivered : passes;
    for (const offer of sold.filter(({ offerId }) => !home.checked.has(offerId))) {
      home.checked.add(offer.offerId);
      // Sometimes the check gives a false alarm, which the judges overrule (B12).
      if (isGood(offer) && !scene.fault(0.04)) home.cleared.add(offer.offerId);
    }
    const passed = sold.find((offer) => market.isIn(offer, 'sold') && home.cleared.has(offer.offerId) && isGood(offer));
    if (!scene.isHonest && scene.chance(0.1)) for (const { offerId } of blockingPurchases(standing)) this.#acknowledge(home, offerId);
    // Adopting a version needs the storage nodes, which may be away.
    if (!scene.fault(0.7)) home.version = acceptedElsewhere(standing)?.version ?? home.version;
    const step = requestStep(standing, times);
    if (passed !== undefined) this.#send(computer, () => market.end(passed, 'paid'));
    else if (step?.kind === 'close') this.#send(computer, () => this.#close(step.request.requestId));
    else if (step?.kind === 'publish') {
      const asked = scene.asking(CARL, {
        version: standing.subscribed.version,
        limits: limitsOf(standing),
        deadline: nextDeadline(standing, times) / TICK_SECONDS,
      });
      this.#send(computer, () => this.#notePublished(home, market.publish(asked)));
    } else {
      // Any offer that the rules allow must be safe, and not only the oldest.
      const allowed = openOffers(standing).filter((open) => refusalOf(open, standing, this.#rules) === null);
      const offer = market.offers.get(scene.pick(allowed)?.offerId ?? '');
      computer.plan = offer === undefined ? null : { offer };
    }
  }

  #acknowledge(home: Home, offerId: string): void {
    home.cleared.add(offerId);
    this.attempts++;
  }

  #notePublished(home: Home, request: Request): void {
    home.requests.push(request);
    this.version = Math.max(this.version, request.order.version);
    if (request.limits !== null && request.limits.revision > this.#limits.revision) this.#limits = request.limits;
  }

  #close(requestId: Hex): void {
    const { market } = this.#scene;
    const own = market.requests.filter(({ buyer }) => buyer === CARL);
    for (const request of own) if (request.requestId === requestId) market.close(request);
    this.#hasStopped ||= own.at(-1)?.isClosed === true;
  }

  #resumeBuying(computer: Computer, plan: NonNullable<Computer['plan']>): void {
    const { described } = plan;
    plan.described = plan.offer.described;
    if (described === undefined) return;
    computer.plan = null;
    const standing = this.#standing(computer);
    const offer = openOffers(standing).find(({ offerId }) => offerId === plan.offer.offerId);
    const judgesAnswer = this.#scene.judges.filter(Boolean).length >= 2;
    if (offer !== undefined && refusal({ offer, described, judgesAnswer }, standing, this.#rules) === null)
      this.#send(computer, () => this.#buy(plan.offer, described));
  }

  #buy(offer: Offer, described: Hex): void {
    const { market, broken } = this.#scene;
    if (!market.buy(offer, described)) return;
    const charged = [...market.offers.values()].filter((one) => one.request.buyer === CARL && isCharged(one));
    if (charged.reduce((sum, { request }) => sum + request.price, 0n) > (this.#limits.budget ?? 0n)) broken.add('budget');
    const accepted = this.#scene.listed(this.version);
    if (offer.request.price !== accepted.price || offer.request.requirementHash !== accepted.requirementHash) broken.add('version');
    if (this.#hasStopped) broken.add('stopped');
  }
}

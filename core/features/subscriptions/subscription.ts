/**
 * Runs one subscription, which automatically buys each period (such as an hour) of a feed (docs/spec/subscriptions.md).
 * Each round of its background task keeps a request open on the chain, buys at most one offered period, and writes the paid data into the
 * buyer's table. Decisions are based on the *books*: the subscription's requests, offers and payments on the chain.
 * The home is the folder with this member's keys and data. A fleet is a group of machines whose feeds share one table.
 * Invariant: the subscription publishes and buys only through a guard, which checks the rules again at the moment of signing.
 */

import { AppError, isAppError } from '../../base/app-error.ts';
import type { Hex } from '../../base/bytes.ts';
import { english, type LocalizedText, type Sentence, say } from '../../base/sentence.ts';
import { createQueue } from '../../base/task-queue.ts';
import type { ChainAccount } from '../../crypto/key-derivation.ts';
import { tradeTools } from '../../platform/member/home/trade-tools.ts';
import { renewFirst } from '../../platform/member/membership/identity/renewal.ts';
import type { MemberContext } from '../../platform/member/work/member-context.ts';
import type { Caller } from '../../platform/member/work/progress.ts';
import type { ChainChanges, IndexedEvent } from '../../platform/rules/chain/chain-index.ts';
import { transientErrors } from '../../platform/rules/messages/service-ports.ts';
import type { Task } from '../../platform/scheduler/task.ts';
import { loadPurchase } from '../../trade/buyer/purchases.ts';
import { publishDraft } from '../../trade/buyer/requests/publish-request.ts';
import { checkJudges } from '../../trade/market/judge-check.ts';
import { draftRequest } from '../../trade/rules/request-workflow.ts';
import { agreeToListing, isRevoked, termsFor } from '../listings/orders/accepted-listing.ts';
import { hasPassedCheck, ignoreRefusal, runPurchase, signingGuard } from '../listings/orders/automatic-purchase.ts';
import { checkedOrder } from '../listings/orders/prepare-order.ts';
import { claimFor } from '../listings/partners/accepted-invitations.ts';
import {
  acceptedElsewhere,
  isStoppedOnChain,
  limitsOf,
  nextDeadline,
  offerReplaced,
  openOffers,
  purchaseRules,
  refusal,
  refusalOf,
  requestStep,
} from '../listings/rules/buyer-rules.ts';
import type { FeedOffer } from '../listings/rules/feed-books.ts';
import { keepsVersion } from '../listings/rules/later-chart.ts';
import type { Listing } from '../listings/rules/listing.ts';
import { buildOrderRequirement, type Order } from '../listings/rules/order.ts';
import { periodAt, periodRange } from '../periods/rules/periods.ts';
import { Bookkeeper } from './bookkeeper.ts';
import { keepVersion } from './bought-versions.ts';
import { Collector } from './collector.ts';
import { Contents } from './contents.ts';
import { DeliveryEvents } from './delivery-events.ts';
import type { FleetRecords } from './fleet-records.ts';
import { canAcceptAutomatically, fillsColumnsDifferently } from './fleet-rules.ts';
import type { DeliveryScanner, KeyState, MessageReceiver, PartsFor } from './parts.ts';
import { type StoredSubscription, type SubscriptionRecord, subscribedIn, subscriptionDocument } from './record.ts';
import { hasTooManyVersions, keyRules, keyTradesOf, openKeyOffers } from './rules/key-rules.ts';
import { limitsField } from './rules/limits.ts';
import { isActiveSubscription, lastEndedPeriod, type Snapshot, stateOf, warningsOf } from './rules/snapshot.ts';
import { TemplateChecks } from './template-checks.ts';
import { changesBetween, isOvertaken, isSuccessor, readRequested, Versions, withoutEmptyAdditions } from './versions.ts';

/**
 * The pause between two rounds. `rest` is the default. `machine` is for a fleet's machine, and is longer because version-watch.ts wakes it
 * for a new version. `waiting` applies while an offer waits for something that no event announces.
 */
const PAUSE_MS = { rest: 10 * 60_000, machine: 60 * 60_000, waiting: 15_000 };
const NOTIFIED_MAX = 20;
const RECENT_MS = 2000;
/** Matches the keys of the warnings that get no notice here, because the health monitor already announces them. */
const HEALTH_WARNINGS = /^(ended|paused|used-up)\b/;

export class Subscription {
  readonly subscriptionId: Hex;
  readonly listingId: Hex;
  lastSnapshot: Snapshot | undefined;
  readonly task: Task;
  readonly collector: Collector;
  readonly versions: Versions;
  readonly keys: KeyState;
  readonly receiver: MessageReceiver;
  readonly contents: Contents;
  readonly checks: TemplateChecks;
  /**
   * The open offers whose purchase failed through a fault of the offer.
   * They are skipped for a while, so that they do not block other offers.
   */
  readonly setAside = new Map<string, { readonly reason: LocalizedText; readonly atMs: number }>();
  readonly #member: MemberContext;
  readonly #account: ChainAccount;
  readonly #bookkeeper: Bookkeeper;
  readonly #stopListening: () => void;
  readonly #saving = createQueue();
  readonly #events: DeliveryEvents;
  readonly #fleets: FleetRecords;
  readonly #alarms: DeliveryScanner;
  #stored: StoredSubscription;
  /** Caches the stored record merged with its fleet's destination, because `record` is read often. */
  #joined: { readonly stored: StoredSubscription; readonly destination: object; readonly record: SubscriptionRecord } | undefined;
  #mustRefill = false;

  constructor(member: MemberContext, record: StoredSubscription, fleets: FleetRecords, parts: PartsFor<Subscription>) {
    this.#member = member;
    this.subscriptionId = record.subscriptionId;
    this.listingId = record.listing.listingId;
    this.#stored = record;
    this.#fleets = fleets;
    this.#account = member.openHome.keysOf(record.pseudonymIndex).account;
    this.versions = new Versions(member.openHome, record);
    const { keys, receiver, alarms } = parts.create(this);
    this.keys = keys;
    this.receiver = receiver;
    this.#alarms = alarms;
    this.contents = new Contents(member, this.versions);
    this.#events = new DeliveryEvents(member, this);
    this.checks = new TemplateChecks(member, this);
    this.collector = new Collector(member, this.checks, alarms, (currentSnapshot) => this.#events.send(currentSnapshot));
    this.task = member.scheduler.add({
      name: `subscription ${record.subscriptionId}`,
      run: (signal) => this.#round({ signal, onProgress: () => undefined }),
      topics: ['subscriptions'],
    });
    this.#bookkeeper = new Bookkeeper(member.openHome, this.#account, record.listing.listingId);
    this.#stopListening = member.openHome.index.onChange((changes) => {
      if (!this.isAffectedBy(changes)) return;
      member.changed('subscriptions');
      this.task.wake();
    });
  }

  get record(): SubscriptionRecord {
    const destination = this.#fleets.destinationOf(this.listingId);
    const stored = this.#stored;
    if (destination === undefined) return stored;
    if (this.#joined?.stored !== stored || this.#joined.destination !== destination)
      this.#joined = { stored, destination, record: { ...stored, ...destination } };
    return this.#joined.record;
  }

  /** The name to show in notices. A fleet's machine goes by its own name, because many machines' feeds can have the same title. */
  get name(): string {
    const { fleet, listing } = this.record;
    return fleet === undefined ? listing.title : `${fleet.name}: ${fleet.machine}`;
  }

  /**
   * Makes the next round compare all paid periods with the table again, and retry failed ones. Call this after the destination has changed.
   */
  refill(): void {
    this.#mustRefill = true;
    this.task.wake();
  }

  /** Call this before a revision is stored. The revision then gets its check and its event, even if the program crashes in between. */
  async prepareRevision(period: number): Promise<void> {
    await this.checks.forget([period]);
    await this.#alarms.forget(period);
    await this.#events.expectRevision(period);
  }

  save(change: Partial<StoredSubscription>): Promise<void> {
    return this.#saving(async () => {
      const record = { ...this.#stored, ...change };
      // Never go back to an older version. The user may have accepted a newer one while `adoptVersion` was running.
      if (record.listing.version < this.record.listing.version) return;
      if (record.listing.version > this.record.listing.version) await keepVersion(this.#member.openHome, this.record.listing);
      await this.#member.openHome.documents.save(subscriptionDocument(record.subscriptionId), record);
      this.#stored = record;
      this.#member.changed('subscriptions');
    });
  }

  async close(): Promise<void> {
    await this.task.stop();
    this.receiver.close();
    await this.collector.close();
    this.#bookkeeper.close();
    this.#stopListening();
  }

  /** Whether new blocks concern this subscription's trades, or the membership of its buyer or owner. */
  isAffectedBy(changes: ChainChanges): boolean {
    const parties: (string | undefined)[] = [this.#account.address, this.#stored.owner];
    const isOfParty = ({ contract, fields }: IndexedEvent) =>
      contract === 'entityRegistry' && parties.includes(fields.pseudonym?.toLowerCase());
    return this.#bookkeeper.isAffectedBy(changes, this.subscriptionId) || changes.events.some(isOfParty);
  }

  /** Makes the next snapshot read the books again. Call it after the archive has changed. */
  reloadBooks(): Promise<void> {
    return this.task.mutex(async () => {
      this.#bookkeeper.reset();
      this.lastSnapshot = undefined;
    });
  }

  /**
   * Reads the subscription's current state from the chain and the home. Later calls update the returned books in place.
   * @throws AppError `CHAIN_UNREACHABLE`
   */
  snapshot(): Promise<Snapshot> {
    const { openHome } = this.#member;
    return openHome.index.reading(async () => {
      const isOwnerRevoked = await isRevoked(this.#member, this.record.owner);
      const { books, blockSeconds } = await this.#bookkeeper.read();
      const cleared = new Set(this.record.acknowledged);
      const refused = new Set<string>();
      for (const { offerId, state } of books.unpaidOf(this.record.subscriptionId)) {
        const work = state === 'open' ? undefined : await loadPurchase(openHome, offerId);
        if (hasPassedCheck(work)) cleared.add(offerId);
        else if (work?.state === 'refused') refused.add(offerId);
      }

      const snapshot = {
        subscribed: subscribedIn(this.record),
        books,
        cleared,
        refused,
        blockSeconds,
        isOwnerRevoked,
        market: openHome.network.contracts.tradeMarket as Hex,
        nowSeconds: Math.max(blockSeconds, Math.floor(openHome.clock.nowMs() / 1000)),
        isFeedEnded: this.versions.newest.ended,
        gaps: this.collector.gaps,
      };
      this.lastSnapshot = { ...snapshot, needsKeyRequest: this.keys.update(snapshot) };
      return this.lastSnapshot;
    });
  }

  /**
   * Like {@link snapshot}, but the steps of a channel's round share one request to the chain. Nothing may be signed on this alone.
   * A block that it misses wakes the subscription again.
   */
  recentSnapshot(): Promise<Snapshot> {
    return this.#member.openHome.index.reading(() => this.snapshot(), this.keys.isActive ? { freshMs: RECENT_MS } : {});
  }

  /** Like {@link snapshot}, but first adopts a version that the buyer has accepted on another computer, or after this home's backup. */
  async adoptVersion(): Promise<Snapshot> {
    const { openHome } = this.#member;
    const current = this.record.listing;
    const snapshot = await this.snapshot();
    const request = acceptedElsewhere(snapshot);
    if (request === undefined || this.record.isStopped || isStoppedOnChain(snapshot)) return snapshot;
    const { listing } = await readRequested(openHome, this.versions.link, request, current);
    await agreeToListing(openHome, listing);
    await this.save({ listing });
    return this.snapshot();
  }

  /** Returns the newest version, if accepting it would change something for the buyer. */
  newVersion(snapshot: Snapshot): Listing | null {
    const { newest } = this.versions;
    const { listing } = this.record;
    if (!isSuccessor(listing, newest) || !isActiveSubscription(snapshot) || acceptedElsewhere(snapshot)?.version === newest.version)
      return null;
    if (keepsVersion(listing, newest)) return null;
    return changesBetween(listing, withoutEmptyAdditions(listing, newest)).length > 0 || isOvertaken(snapshot, newest) ? newest : null;
  }

  /** Returns {@link warningsOf}, and the warnings about a new version, refused messages and rounded values. */
  warnings(snapshot: Snapshot): Map<string, Sentence> {
    const warnings = warningsOf({ ...snapshot, isFeedEnded: this.versions.newest.ended });
    const next = this.newVersion(snapshot);
    if (next !== null && isOvertaken(snapshot, next))
      warnings.set(
        `version ${next.version}`,
        say`The owner changed the feed before your subscription arrived. Accept the new version to get deliveries.`,
      );
    for (const [key, warning] of this.receiver.warnings()) warnings.set(key, warning);
    if (this.keys.hasFailed && isActiveSubscription(snapshot))
      warnings.set(
        'key',
        say`The key for this machine's data has not arrived intact. Vouchsafe asks for a new one within a day, and the missing periods then follow.`,
      );
    if (this.#events.isLatestRounded)
      warnings.set(
        'rounded',
        say`The latest delivery has rounded values. The details of its period show which columns were rounded, and by how much.`,
      );
    return warnings;
  }

  /** Publishes the next request if it is due, and closes those of a stopped subscription. The caller must hold the task's mutex. */
  async reconcileRequests(caller: Caller): Promise<void> {
    const { openHome } = this.#member;
    for (let hasPublished = false; ;) {
      const snapshot = await this.#skipEarlierFeeds(await this.adoptVersion());
      const step = requestStep(snapshot);
      if (step === null || (step.kind === 'publish' && (hasPublished || snapshot.isOwnerRevoked))) return;
      hasPublished ||= step.kind === 'publish';
      if (step.kind === 'publish') await this.#publish(snapshot, caller).catch(ignoreRefusal);
      else {
        const { requestId, market } = step.request;
        const call = { contract: 'tradeMarket', method: 'close', arguments: [requestId] } as const;
        await tradeTools(openHome, {}, market).outbox.performAgain(`close-${requestId.slice(2)}`, this.#account, call);
      }
    }
  }

  /** Fetches the paid periods that the home lacks, and writes them into the table. The caller must hold the task's mutex. */
  async fillTable(caller: Caller): Promise<void> {
    const snapshot = await this.recentSnapshot();
    if (this.#mustRefill) this.collector.reset();
    this.#mustRefill = false;
    await this.collector.fill(snapshot, this.record, caller).finally(() => this.#events.send(snapshot));
  }

  /**
   * For a fleet's machine, moves the start past the periods that its earlier feeds have supplied.
   * Raising the revision causes a new request, from which the owner learns the new start.
   */
  async #skipEarlierFeeds(snapshot: Snapshot): Promise<Snapshot> {
    const { fleet, first } = this.record;
    if (fleet?.firstPeriod === undefined || fleet.firstPeriod <= first || !isActiveSubscription(snapshot)) return snapshot;
    const { revision, last, budget } = limitsOf(snapshot);
    await this.save({
      first: fleet.firstPeriod,
      limits: { revision: revision + 1, last, budget: budget === null ? null : String(budget) },
    });
    return this.snapshot();
  }

  /** Reads the newest version. If the accepted one has tests that its order lacks, a new request with them follows at once. */
  async #refreshVersions(): Promise<void> {
    if ((await this.versions.refresh()) !== null) return;
    const listing = await this.versions.findLostTests(this.record.listing);
    if (listing === null) return;
    await this.save({ listing });
    this.task.wake();
  }

  /**
   * Automatically accepts the newest version of an invited customer's feed, if it changes something and the user need not decide on it.
   * Returns whether it did.
   */
  async #acceptByItself(snapshot: Snapshot): Promise<boolean> {
    const { fleet, listing } = this.record;
    const { newest } = this.versions;
    if (fleet === undefined || !isActiveSubscription(snapshot) || !canAcceptAutomatically(fleet, listing, newest)) return false;
    if (this.newVersion(snapshot) === null && !fillsColumnsDifferently(listing, newest)) return false;
    if (hasTooManyVersions(snapshot)) return false;
    await this.save({ listing: newest });
    return true;
  }

  async #publish(snapshot: Snapshot, caller: Caller): Promise<void> {
    const { openHome } = this.#member;
    const { subscriptionId: id, first, listing, secret, pseudonymIndex } = this.record;
    const { address, privateKey } = this.#account;
    const { signal, onProgress } = caller;
    const limits = limitsOf(snapshot);
    await renewFirst(this.#member, signal);
    await openHome.membership.requireLive(pseudonymIndex, 'consumer');

    const claim = await claimFor(openHome, listing, this.#account);
    const order = buildOrderRequirement({ listing, secret }, address, { id, first, last: limits.last }, claim);
    const asksForKey = this.keys.isWanted;
    const ordered: Order = asksForKey ? { ...order.for, channel: 1 } : order.for;
    const description = { ...order, for: ordered, limits: limitsField(openHome.random, privateKey, limits) };
    const terms = termsFor(listing, nextDeadline(snapshot));
    const prepared = await checkedOrder(openHome, listing, description);
    const draft = draftRequest(tradeTools(openHome), openHome.keysOf(pseudonymIndex), prepared, terms);

    const guard = signingGuard(this.#member, address, signal, async () => {
      const now = await this.snapshot();
      const isDue = requestStep(now)?.kind === 'publish' && limitsOf(now).revision === limits.revision;
      const isSame = now.subscribed.version === listing.version && this.keys.isWanted === asksForKey;
      return isDue && isSame ? null : say`The subscription has changed.`;
    });
    await publishDraft(openHome, draft, { signal, onState: (step) => onProgress({ step, fraction: null }) }, guard);
    this.keys.notePublished(asksForKey);
  }

  /**
   * Runs one round, and returns the pause before the next.
   * Each step runs even if another fails, because an unwritable table must not let a request expire.
   */
  async #round(caller: Caller): Promise<number | null> {
    this.collector.watch(this.task);
    for (const [offerId, { atMs }] of this.setAside)
      if (Math.abs(this.#member.openHome.clock.nowMs() - atMs) >= PAUSE_MS.rest) this.setAside.delete(offerId);
    const failures: unknown[] = [];
    const attempt = <Result>(step: Promise<Result>) => step.catch((error: unknown) => void failures.push(error));
    await attempt(this.reconcileRequests(caller));
    const hasTriedKey = await attempt(this.#buyKey(caller));
    const hasTried = await attempt(this.#buyNext(caller));
    await attempt(this.receiver.receive(caller));
    await attempt(this.fillTable(caller));
    this.receiver.noteGaps();
    const pauseMs = await attempt(this.#finishRound());
    if (failures.length > 0) throw failures[0];
    return hasTried || hasTriedKey ? 0 : (pauseMs ?? null);
  }

  /** Finishes the purchases in progress, and then tries to buy the oldest period that the rules allow. Returns whether there was one. */
  async #buyNext(caller: Caller): Promise<boolean> {
    const { throttles } = this.#member;
    let snapshot = await this.recentSnapshot();
    await this.#events.begin(snapshot);
    for (const { offerId, state } of snapshot.books.unpaidOf(this.record.subscriptionId))
      if (state === 'sold' && !snapshot.refused.has(offerId)) {
        await throttles.purchases(caller.signal, () => runPurchase(this.#member, offerId, caller));
        snapshot = await this.snapshot();
      }

    const offer = openOffers(snapshot).find((open) => !this.setAside.has(open.offerId) && refusalOf(open, snapshot) === null);
    if (offer === undefined || snapshot.isOwnerRevoked) return false;
    await throttles.purchases(caller.signal, () => this.#buy(offer, snapshot, caller));
    return true;
  }

  /** Finishes a key trade in progress, and then tries to buy the key for the newest request. Returns whether there was one. */
  async #buyKey(caller: Caller): Promise<boolean> {
    const { openHome, throttles } = this.#member;
    const snapshot = await this.recentSnapshot();
    for (const { offerId, state } of keyTradesOf(snapshot))
      if (state === 'sold' && (await loadPurchase(openHome, offerId))?.state !== 'refused')
        await throttles.purchases(caller.signal, () => runPurchase(this.#member, offerId, caller));
    if (!isActiveSubscription(snapshot)) return false;
    await this.keys.checkNewest(caller);

    const offer = openKeyOffers(snapshot).find((open) => !this.setAside.has(open.offerId) && refusalOf(open, snapshot, keyRules) === null);
    if (offer === undefined) return false;
    await throttles.purchases(caller.signal, () => this.#buy(offer, snapshot, caller));
    return true;
  }

  async #buy(offer: FeedOffer, snapshot: Snapshot, caller: Caller): Promise<void> {
    const { offerId } = offer;
    const rules = snapshot.books.keyTrades.has(offerId) ? keyRules : purchaseRules;
    const { isMajority: judgesAnswer } = await checkJudges(await this.#member.openHome.pkg.current(), offer.market);
    const what = refusal({ offer, described: offer.described, judgesAnswer }, snapshot, rules);
    if (what !== null && !judgesAnswer)
      throw new AppError('JUDGES_CANNOT_CHECK', {
        what,
        consequence: 'Nothing was paid.',
        remedy: 'The subscription continues automatically once this problem is solved.',
      });

    const work = await loadPurchase(this.#member.openHome, offerId);
    // Skip an offer that this home has already bought. A blockchain that Vouchsafe does not run can lose a purchase while the local record
    // still shows it as finished. Buying again would do nothing, and the rounds would repeat without a pause.
    if (work?.state === 'ended' && work.outcome !== 'unsold') {
      const reason = say`This computer has bought this offer, but the chain shows it as open.`;
      this.setAside.set(offerId, { reason, atMs: this.#member.openHome.clock.nowMs() });
      return;
    }

    const rule = (described: Hex) =>
      signingGuard(this.#member, this.#account.address, caller.signal, async () => {
        const now = await this.snapshot();
        const current = (rules === keyRules ? openKeyOffers(now) : openOffers(now)).find((open) => open.offerId === offerId);
        return current === undefined ? offerReplaced : refusal({ offer: current, described, judgesAnswer }, now, rules);
      })();
    try {
      await runPurchase(this.#member, offerId, caller, rule);
    } catch (error) {
      if (!isAppError(error) || transientErrors.includes(error.code) || !/^(OFFER|HEADER|DOWNLOAD)_/.test(error.code))
        return ignoreRefusal(error);
      this.setAside.set(offerId, { reason: error.sentences.what, atMs: this.#member.openHome.clock.nowMs() });
    }
  }

  /**
   * Notifies the user of new warnings, and returns the pause before the next round.
   * `record.told` holds the keys of the warnings that were already announced.
   */
  async #finishRound(): Promise<number | null> {
    const { agenda, openHome, throttles, closing } = this.#member;
    const snapshot = await this.recentSnapshot();
    const { subscribed, books } = snapshot;
    const state = stateOf(snapshot);
    const period = lastEndedPeriod(snapshot);
    const nowMs = openHome.clock.nowMs();
    const isOverdue = state === 'running' && period >= subscribed.first && books.paidFor(period) === undefined;
    agenda.expect(subscribed.subscriptionId, isOverdue && !snapshot.isFeedEnded && !this.keys.isActive);

    const { version } = this.versions.newest;
    const restMs = this.record.fleet === undefined || this.setAside.size > 0 ? PAUSE_MS.rest : PAUSE_MS.machine;
    if (isActiveSubscription(snapshot) && this.versions.isOlderThan(restMs))
      await throttles.listings(closing, () => this.#refreshVersions());
    if (this.versions.newest.version !== version) this.#member.changed('subscriptions');
    if (await this.#acceptByItself(snapshot)) return 0;
    await this.#notifyWarnings(snapshot);

    if (state === 'stopped') return null;
    const isEarly = ({ delivery }: FeedOffer) => delivery !== null && delivery.to > 1000 * snapshot.blockSeconds && delivery.to <= nowMs;
    if (openOffers(snapshot).some(isEarly)) return PAUSE_MS.waiting;
    const { toMs } = periodRange(subscribed.cadence, periodAt(subscribed.cadence, nowMs));
    return Math.min(restMs, toMs - nowMs + 1000);
  }

  async #notifyWarnings(snapshot: Snapshot): Promise<void> {
    const { host } = this.#member;
    const warnings = this.warnings(snapshot);
    // A new version gets only a notice, and no lasting warning in the view, because the buyer may stay with its own version.
    const next = this.newVersion(snapshot);
    if (next !== null && !isOvertaken(snapshot, next))
      warnings.set(
        `version ${next.version}`,
        say`The owner has changed this feed. You keep your price and conditions until you accept the new version.`,
      );

    const fresh = [...warnings].filter(([key]) => !this.record.told.includes(key) && !HEALTH_WARNINGS.test(key));
    if (fresh.length > 0) await this.save({ told: [...new Set([...this.record.told, ...warnings.keys()])].slice(-NOTIFIED_MAX) });
    const about = { kind: 'subscription', id: this.subscriptionId, side: 'consumer' } as const;
    for (const [, warning] of fresh) {
      // Log the warning too, because the log of `vouchsafe run` shows only the title of a notice.
      host.log(english(warning));
      host.notify('notice', { about, title: say`Subscription "${this.name}"`, body: warning });
    }
  }
}

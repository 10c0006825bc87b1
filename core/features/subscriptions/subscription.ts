/**
 * Holds the state of one subscription, which automatically buys each period (such as an hour) of a feed (docs/spec/subscriptions.md): its
 * stored record, its parts, and the snapshots of its *books*, which are its requests, offers and payments on the chain. round.ts buys.
 * The home is the folder with this member's keys and data. A fleet is a group of machines whose feeds share one table.
 */

import type { Hex } from '../../base/bytes.ts';
import type { LocalizedText } from '../../base/sentence.ts';
import { createQueue } from '../../base/task-queue.ts';
import type { ChainAccount } from '../../crypto/key-derivation.ts';
import type { MemberContext } from '../../platform/member/work/member-context.ts';
import type { Caller } from '../../platform/member/work/progress.ts';
import type { ChainChanges, IndexedEvent } from '../../platform/rules/chain/chain-index.ts';
import type { Task } from '../../platform/scheduler/task.ts';
import { loadPurchase } from '../../trade/buyer/purchases.ts';
import { agreeToListing, isRevoked } from '../listings/orders/accepted-listing.ts';
import { hasPassedCheck } from '../listings/orders/automatic-purchase.ts';
import { keepsVersion, type Listing } from '../listings/rules/listing.ts';
import { Bookkeeper } from './bookkeeper.ts';
import { Collector } from './collector.ts';
import { Contents } from './contents.ts';
import { DeliveryEvents } from './delivery-events.ts';
import type { FleetRecords } from './fleet-records.ts';
import type { DeliveryScanner, KeyState, MessageReceiver, PartsFor } from './parts.ts';
import { type StoredSubscription, type SubscriptionRecord, subscribedIn, subscriptionDocument } from './record.ts';
import { acceptedElsewhere, isStoppedOnChain, limitsOf } from './rules/buyer-rules.ts';
import { isActiveSubscription, type Snapshot, type VerifiedSnapshot } from './rules/snapshot.ts';
import { TemplateChecks } from './template-checks.ts';
import { changesBetween, isOvertaken, isSuccessor, keepVersion, readRequested, Versions, withoutEmptyAdditions } from './versions.ts';

const RECENT_MS = 2000;

type Round = (subscription: Subscription, caller: Caller) => Promise<number | null>;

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
  /** The open offers that the rounds skip for a while. */
  readonly setAside = new Map<string, { readonly reason: LocalizedText; readonly atMs: number }>();
  readonly member: MemberContext;
  readonly account: ChainAccount;
  readonly events: DeliveryEvents;
  readonly #bookkeeper: Bookkeeper;
  readonly #stopListening: () => void;
  readonly #saving = createQueue();
  readonly #fleets: FleetRecords;
  readonly #alarms: DeliveryScanner;
  #stored: StoredSubscription;
  /** Caches the stored record merged with its fleet's destination, because `record` is read often. */
  #joined: { readonly stored: StoredSubscription; readonly destination: object; readonly record: SubscriptionRecord } | undefined;
  #mustRefill = false;

  constructor(member: MemberContext, record: StoredSubscription, fleets: FleetRecords, parts: PartsFor<Subscription>, round: Round) {
    this.member = member;
    this.subscriptionId = record.subscriptionId;
    this.listingId = record.listing.listingId;
    this.#stored = record;
    this.#fleets = fleets;
    this.account = member.openHome.keysOf(record.pseudonymIndex).account;
    this.versions = new Versions(member.openHome, record);
    const { keys, receiver, alarms } = parts(this);
    this.keys = keys;
    this.receiver = receiver;
    this.#alarms = alarms;
    this.contents = new Contents(member, this.versions);
    this.events = new DeliveryEvents(member, this);
    this.checks = new TemplateChecks(member, this);
    this.collector = new Collector(member, this.checks, alarms, (currentSnapshot) => this.events.send(currentSnapshot));
    this.task = member.scheduler.add({
      name: `subscription ${record.subscriptionId}`,
      run: (signal) => round(this, { signal, onProgress: () => undefined }),
      topics: ['subscriptions'],
    });
    this.#bookkeeper = new Bookkeeper(member.openHome, this.account, record.listing.listingId);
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
    await this.events.expectRevision(period);
  }

  save(change: Partial<StoredSubscription>): Promise<void> {
    return this.#saving(async () => {
      const record = { ...this.#stored, ...change };
      // Never go back to an older version. The user may have accepted a newer one while `adoptVersion` was running.
      if (record.listing.version < this.record.listing.version) return;
      if (record.listing.version > this.record.listing.version) await keepVersion(this.member.openHome, this.record.listing);
      await this.member.openHome.documents.save(subscriptionDocument(record.subscriptionId), record);
      this.#stored = record;
      this.member.changed('subscriptions');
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
    const parties: (string | undefined)[] = [this.account.address, this.#stored.owner];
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
    const { openHome } = this.member;
    return openHome.index.reading(async () => {
      const isOwnerRevoked = await isRevoked(this.member, this.record.owner);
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

  /** Like {@link snapshot}, but always asks the chain, even inside the index's `reading`. */
  verifiedSnapshot(): Promise<VerifiedSnapshot> {
    return this.member.openHome.index.afresh(() => this.snapshot()) as Promise<VerifiedSnapshot>;
  }

  /**
   * Like {@link snapshot}, but the steps of a channel's round share one request to the chain.
   * A block that it misses wakes the subscription again.
   */
  recentSnapshot(): Promise<Snapshot> {
    return this.member.openHome.index.reading(() => this.snapshot(), this.keys.isActive ? { freshMs: RECENT_MS } : {});
  }

  /** Returns a snapshot, after adopting a version that the buyer has accepted on another computer, or after this home's backup. */
  async adoptVersion(): Promise<VerifiedSnapshot> {
    const { openHome } = this.member;
    const current = this.record.listing;
    const snapshot = await this.verifiedSnapshot();
    const request = acceptedElsewhere(snapshot);
    if (request === undefined || this.record.isStopped || isStoppedOnChain(snapshot)) return snapshot;
    const { listing } = await readRequested(openHome, this.versions.link, request, current);
    await agreeToListing(openHome, listing);
    await this.save({ listing });
    return this.verifiedSnapshot();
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

  /** Fetches the paid periods that the home lacks, and writes them into the table. The caller must hold the task's mutex. */
  async fillTable(caller: Caller): Promise<void> {
    const snapshot = await this.recentSnapshot();
    if (this.#mustRefill) this.collector.reset();
    this.#mustRefill = false;
    await this.collector.fill(snapshot, this.record, caller).finally(() => this.events.send(snapshot));
  }

  /**
   * For a fleet's machine, moves the start past the periods that its earlier feeds have supplied.
   * Raising the revision causes a new request, from which the owner learns the new start.
   */
  async skipEarlierFeeds(snapshot: VerifiedSnapshot): Promise<VerifiedSnapshot> {
    const { fleet, first } = this.record;
    if (fleet?.firstPeriod === undefined || fleet.firstPeriod <= first || !isActiveSubscription(snapshot)) return snapshot;
    const { revision, last, budget } = limitsOf(snapshot);
    await this.save({
      first: fleet.firstPeriod,
      limits: { revision: revision + 1, last, budget: budget === null ? null : String(budget) },
    });
    return this.verifiedSnapshot();
  }
}

/**
 * The background work for one invitation to a share that this member has accepted.
 * A share is a dataset or feed that an owner gives to a chosen partner, and this code runs on the partner's side.
 * It waits until the member has joined the network, and then orders the dataset or subscribes to the feed.
 * It also rereads the owner's signed listing, to learn whether the owner has confirmed this partner or ended the share.
 */
import { mkdir } from 'node:fs/promises';
import { dirname, extname, join } from 'node:path';
import type { Hex } from '../../../base/bytes.ts';
import { say } from '../../../base/sentence.ts';
import { plainFileName } from '../../../base/visible-text.ts';
import { exportFormats } from '../../../dataset/table/exported.ts';
import type { CallContext } from '../../../platform/hosting/link.ts';
import { enrolIfApproved } from '../../../platform/member/membership/identity/renewal.ts';
import { confirmedNames } from '../../../platform/member/membership/names/directory.ts';
import { type MemberContext, whileOnline } from '../../../platform/member/work/member-context.ts';
import type { ChainChanges } from '../../../platform/rules/chain/chain-index.ts';
import { entityRoles } from '../../../platform/rules/chain/chain-reader.ts';
import type { Task } from '../../../platform/scheduler/task.ts';
import { writing } from '../../../platform/system/atomic-file.ts';
import { exportReceived } from '../../../trade/buyer/purchases.ts';
import { termsView } from '../../../trade/datasets/terms-of-use.ts';
import { readListing } from '../../listings/catalogue/read-listings.ts';
import type { Orders } from '../../listings/orders/orders.ts';
import {
  confirmationOf,
  type InvitationRecord,
  invitationDocument,
  isVouched,
  readersOf,
} from '../../listings/partners/accepted-invitations.ts';
import { shortageOf } from '../../listings/partners/coins.ts';
import { ownerLabel } from '../../listings/partners/partner-names.ts';
import { linkOf } from '../../listings/rules/link.ts';
import { audienceOf, isSealedShare } from '../../listings/rules/seals/audience.ts';
import { awaitsApproval, confirmationIn, hasShareEnded, partnerCode, partnerTag, principalOf } from '../../listings/rules/share-rules.ts';
import { subscriptionSubject } from '../../subscriptions/health.ts';
import { OPEN_END_MS } from '../../subscriptions/operations/subscriptions.ts';
import { limitsOf, openOffers } from '../../subscriptions/rules/buyer-rules.ts';
import { stateOf } from '../../subscriptions/rules/snapshot.ts';
import type { Subscriptions } from '../../subscriptions/subscriptions.ts';
import {
  allDelivered,
  endOfFeed,
  failed,
  type PartnerFacts,
  partnerDelivery,
  refunded,
  takenByOther,
  unknown,
} from '../common/delivery.ts';
import type { InvitationView, ShareDeliveryView } from '../operations/shares.ts';
import { shareError } from '../rules/lookup.ts';

export interface Buying {
  readonly orders: Orders;
  readonly subscriptions: Subscriptions;
}

/** How far the share's delivery has come. `obstacle` is the error that currently blocks it. */
interface Progress extends Partial<InvitationView>, Partial<Pick<PartnerFacts, 'offer' | 'refusal'>> {
  readonly state: InvitationView['state'];
}

const PAUSE_MS = { joining: 3000, unconfirmed: 15_000, running: 60_000, machine: 60 * 60_000, over: 10 * 60_000 };

export const isOver = ({ state }: Progress): boolean => ['delivered', 'ended', 'stopped'].includes(state);

/**
 * One accepted invitation.
 * In its record, `askedWith` is the id of the order or subscription that fetches the data, or null before there is one.
 */
export class Invitation {
  record: InvitationRecord;
  readonly task: Task;
  readonly #member: MemberContext;
  readonly #buying: Buying;
  #readAtMs = 0;
  #readVersion = 0;
  /** The state and the number of deliveries after the last round. The user interface is notified when this value changes. */
  #lastProgress = '';
  /**
   * The code that the partner reads to the owner by phone. A delegate (an unattended installation that acts for the partner) must check a
   * signature to compute it. That takes milliseconds, and a fleet's page shows many codes, so the code is cached.
   */
  #code: string | undefined;

  constructor(member: MemberContext, buying: Buying, record: InvitationRecord) {
    this.#member = member;
    this.#buying = buying;
    this.record = record;
    this.task = member.scheduler.add({
      name: `invitation ${record.share.shareId}`,
      run: (signal) => this.round({ signal, onProgress: () => undefined }),
      topics: ['shares'],
      notice: { about: this.#about, title: say`A share cannot go on` },
    });
  }

  get buyer(): Hex {
    return this.#member.openHome.keysOf(this.record.pseudonymIndex).account.address;
  }

  get code(): string {
    this.#code ??= partnerCode(this.record.share.key, this.#claimant);
    return this.#code;
  }

  get #claimant(): Hex {
    const { key, mandate } = this.record.share;
    return principalOf(key, this.buyer, mandate?.signature);
  }

  /** Invitations stay for good, so the buyer's other trades must not wake them. Only one that has yet to ask watches the whole account. */
  isAffectedBy(changes: ChainChanges): boolean {
    const asked = this.#order ?? this.#subscription;
    if (asked !== undefined) return asked.isAffectedBy(changes);
    return changes.everything || (!this.record.isEnded && changes.accounts.has(this.buyer));
  }

  /** Reads the listing again if it has a later version, which may confirm this partner or end the share. */
  noteVersion(version: number): void {
    if (version <= this.#readVersion || this.record.isEnded) return;
    this.#readAtMs = 0;
    this.task.wake();
  }

  /** Stores a change to the invitation's record. The caller must hold the task's mutex. */
  async save(change: Partial<InvitationRecord>): Promise<void> {
    const record = { ...this.record, ...change };
    await this.#member.openHome.documents.save(invitationDocument(record.share.shareId), record);
    this.record = record;
    this.#code = undefined;
    this.#member.changed('shares');
  }

  async view(): Promise<InvitationView> {
    const { openHome } = this.#member;
    const { share, askedWith, savedAs, destination, isEnded } = this.record;
    const { shareId, kind, title, price, fromMs, untilMs, owner } = share;
    const { offer = null, refusal = null, ...progress } = await openHome.index.reading(() => this.#progress(), { orOld: true });
    const isConfirmed = this.record.isConfirmed === true || offer !== null || (progress.delivered ?? 0) > 0;
    const obstacle = this.task.blockingError ?? progress.obstacle ?? null;
    const isRunning = askedWith !== null && !isEnded && !isOver(progress);
    const isTaken = this.record.hasOtherPartner === true && !isConfirmed && !isEnded;
    const outcome = isEnded ? null : (progress.delivery ?? null);
    const readDelivery = () => (isRunning ? this.#delivery({ isConfirmed, offer, refusal, obstacle }, progress.price ?? price) : outcome);
    const [name = null] = await confirmedNames(openHome, { addresses: [owner] });
    const isInFleet = this.#buying.subscriptions.fleets.destinationOf(share.listingId) !== undefined;

    return {
      shareId,
      inDelegate: openHome.delegate !== undefined,
      listingId: share.listingId,
      kind,
      title,
      price,
      periodSeconds: share.periodSeconds,
      fromMs,
      untilMs,
      owner: { address: owner, name },
      ownerLabel: await ownerLabel(openHome, owner),
      sealed: share.sealed === true,
      readers: await readersOf(openHome, this.record),
      terms: termsView(share.terms),
      code: askedWith && this.code,
      offerId: null,
      subscriptionId: null,
      delivered: 0,
      into: savedAs ?? destination.path ?? null,
      ...progress,
      state: isEnded ? 'ended' : progress.state,
      isConfirmed,
      isVouched: isVouched(this.record),
      delivery: isTaken ? takenByOther : await readDelivery(),
      // Until the owner has confirmed this partner, the invitation's own state says what to do.
      machineState: isInFleet && isConfirmed && !isEnded ? await this.#member.machines.receivedState(share.listingId) : null,
      obstacle,
    };
  }

  #delivery(facts: Omit<PartnerFacts, 'isOffline' | 'health'>, price: string): Promise<ShareDeliveryView> {
    const { openHome } = this.#member;
    const subscription = this.#subscription;
    return whileOnline(async () => {
      const health = subscription && (await subscriptionSubject(this.#member, subscription).examine(openHome.clock.nowMs()));
      return partnerDelivery(
        { ...facts, health: health ?? null, isOffline: openHome.connection.view().chain.state !== 'working' },
        {
          owner: () => shortageOf(openHome, 'owner', this.record.share.owner, price),
          partner: () => shortageOf(openHome, 'partner', this.buyer, price),
        },
      );
    }, unknown);
  }

  /** Does the pending work. Returns the milliseconds until the next round, or null once the owner has ended the share. */
  async round(caller: CallContext): Promise<number | null> {
    const { openHome, changed, throttles } = this.#member;
    if (!(await this.#isMember())) return PAUSE_MS.joining;

    const isStale = Math.abs(openHome.clock.nowMs() - this.#readAtMs) >= this.#pauseMs;
    if (caller.readsFresh || this.record.askedWith === null) await this.refresh();
    else if (isStale) await throttles.listings(caller.signal, () => this.refresh());
    if (this.record.isEnded) await this.stop(caller);
    else if (await this.#shouldOrder()) await this.#orderOrSubscribe(caller);
    const order = this.#order;
    if (order !== undefined && !order.task.isActive && !this.task.isActive) await order.task.mutex(() => order.round(caller));

    const progress = await this.#progress();
    if (progress.offerId) await this.#writeDataset(progress.offerId, caller);
    const summary = `${progress.state} ${progress.delivered}`;
    if (summary !== this.#lastProgress) changed('shares');
    const isNewDelivery = summary !== this.#lastProgress && (progress.delivered ?? 0) > 0;
    this.#lastProgress = summary;
    // Data has arrived, so reread the listing now: only the listing says how the owner has confirmed this partner, and the next pause can
    // be long.
    if (isNewDelivery && this.record.audience === 'unconfirmed') await this.refresh();
    if (this.record.isEnded) return null;
    return isOver(progress) ? PAUSE_MS.over : this.#pauseMs;
  }

  /** Updates the record from the owner's signed listing, which overrules the invitation file. The caller must hold the task's mutex. */
  async refresh(): Promise<void> {
    const { openHome, host } = this.#member;
    const { share, isEnded } = this.record;
    if (isEnded || openHome.pseudonyms.length === 0) return;
    const { listing, owner } = await readListing(openHome, linkOf(share));
    this.#readAtMs = openHome.clock.nowMs();
    this.#readVersion = listing.version;
    const isSameKind = share.kind === 'dataset' ? listing.feed === null : listing.feed?.cadence.periodSeconds === share.periodSeconds;
    if (!listing.partnersOnly || owner !== share.owner || !isSameKind || isSealedShare(listing) !== (share.sealed === true))
      throw shareError(
        'INVITATION_FALSE',
        say`The invitation differs from what its owner has signed.`,
        say`Ask the owner to send it again.`,
      );

    const { title, price, terms, version } = listing;
    const hasEnded = hasShareEnded(listing, share.shareId);
    if (version < (this.record.listingVersion ?? 0) && !hasEnded) return;
    if (title !== share.title || price !== share.price || terms !== share.terms)
      await this.save({ share: { ...share, title, price, terms } });
    if (!hasEnded) {
      const confirmation = confirmationIn(listing, share.key, this.#claimant);
      if (confirmation !== confirmationOf(this.record))
        await this.save({ isConfirmed: confirmation === 'own', hasOtherPartner: confirmation === 'other' });
      const audience = audienceOf(listing, confirmation === 'own' ? partnerTag(share.key, this.#claimant) : null);
      const isKnown = audience === this.record.audience && version === this.record.listingVersion;
      if (share.sealed && !isKnown) await this.save({ audience, listingVersion: version });
      return;
    }

    await this.save({ isEnded: true });
    const name = (await ownerLabel(openHome, owner)) ?? say`The owner`;
    host.notify('notice', {
      about: this.#about,
      title: say`${name} has ended the share "${title}"`,
      body: say`No data arrives from now on. You keep any data that was delivered to you.`,
    });
  }

  /** Cancels the order or stops the subscription. A purchase that has begun still finishes. */
  async stop(caller: CallContext): Promise<void> {
    const { orders, subscriptions } = this.#buying;
    const { askedWith } = this.record;
    if (askedWith === null || isOver(await this.#progress())) return;
    if (this.#order !== undefined) await orders.handlers['order.cancel']({ requestId: askedWith }, caller);
    else await subscriptions.handlers['subscription.stop']({ subscriptionId: askedWith }, caller);
  }

  get #about() {
    return { kind: 'share', id: this.record.share.shareId, side: 'consumer' } as const;
  }

  get #order() {
    const { askedWith } = this.record;
    return askedWith === null ? undefined : this.#buying.orders.find(askedWith);
  }

  get #subscription() {
    const { askedWith, share } = this.record;
    return this.#buying.subscriptions.ofListing(share.listingId).find(({ subscriptionId }) => subscriptionId === askedWith);
  }

  /**
   * The pause between two reads of the listing.
   * A fleet can have hundreds of machines, so their invitations poll rarely, and rely on {@link noteVersion} to wake them.
   */
  get #pauseMs(): number {
    if (this.#subscription?.record.fleet !== undefined) return PAUSE_MS.machine;
    return confirmationOf(this.record) !== 'none' || !this.#lastProgress.startsWith('waiting') ? PAUSE_MS.running : PAUSE_MS.unconfirmed;
  }

  /**
   * Returns whether this member has a pseudonym, which is an account that is enrolled in the network.
   * A one-off command tries to enrol the first pseudonym here, while a long-running program has a separate task for that.
   */
  async #isMember(): Promise<boolean> {
    if (this.#member.openHome.pseudonyms.length > 0) return true;
    return !this.task.isActive && (await enrolIfApproved(this.#member));
  }

  async #shouldOrder(): Promise<boolean> {
    const needsRequest = this.record.askedWith === null || (await this.#order?.view())?.state === 'lapsed';
    return needsRequest && (await this.#readiness()) === 'waiting';
  }

  /** Returns what the member lacks before it can order or subscribe, or `waiting` if it lacks nothing. */
  async #readiness(): Promise<InvitationView['state']> {
    const { pseudonyms, chain, applied } = this.#member.openHome;
    const { share, consent, viaDelegate } = this.record;
    if (pseudonyms.length === 0) return 'joining';
    const roles = (await whileOnline(() => chain.entity(this.buyer), null))?.roles ?? applied.roles;
    if ((roles & entityRoles.consumer) === 0) return 'needs-role';
    const hasBudget = share.kind === 'dataset' || BigInt(consent.budget ?? 0) >= BigInt(share.price);
    if (share.price !== '0' && (share.price !== consent.price || !hasBudget)) return 'needs-consent';
    if (share.terms !== null && share.terms !== consent.terms) return 'needs-consent';
    return viaDelegate ? 'needs-delegate' : 'waiting';
  }

  /** Orders the dataset or subscribes to the feed. Safe to repeat after a crash, because both operations return their earlier result. */
  async #orderOrSubscribe(caller: CallContext): Promise<void> {
    const { orders, subscriptions } = this.#buying;
    const { share, consent, pseudonymIndex, destination } = this.record;
    const accepted = { listing: linkOf(share), price: share.price, terms: consent.terms, pseudonymIndex };
    if (share.kind === 'dataset') {
      const { requestId } = await orders.handlers['order.place']({ ...accepted, waitSeconds: 0 }, caller);
      return this.save({ askedWith: requestId as Hex });
    }

    const limits = { fromMs: share.fromMs ?? 0, untilMs: Math.min(share.untilMs ?? Infinity, OPEN_END_MS), budget: consent.budget };
    const table = subscriptions.fleets.destinationOf(share.listingId) === undefined ? destination : {};
    const request = { ...accepted, ...limits, ...table, payAgain: share.price === '0' };
    const { subscriptionId } = await subscriptions.handlers['subscription.add'](request, caller);
    // The subscription stores `keepDays` from now on.
    // Remove it here, so that accepting the invitation again cannot bring back an old limit.
    await this.save({ askedWith: subscriptionId as Hex, destination: { ...destination, keepDays: undefined } });
  }

  async #progress(): Promise<Progress> {
    const { askedWith } = this.record;
    if (askedWith === null) return { state: await this.#readiness() };
    const order = await this.#order?.view();
    if (order !== undefined) {
      const { state, obstacle } = order;
      const kept = await this.#order?.kept();
      const { offerId, reason } = kept ?? order;
      const isDelivered = state === 'paid' || (kept !== undefined && state === 'cancelled');
      if (isDelivered && reason !== null) return { state: 'delivered', delivered: 1, delivery: failed(reason), obstacle };
      if (isDelivered) return { state: 'delivered', delivered: 1, offerId, delivery: allDelivered, obstacle };
      if (state === 'refunded') return { state: 'stopped', delivery: refunded };
      if (state === 'cancelled') return { state: 'stopped' };
      const refusal = order.reason === awaitsApproval ? null : order.reason;
      const facts = { refusal, obstacle, ...(kept && { delivered: 1, offerId: reason === null ? offerId : null }) };
      if (state === 'buying') return { ...facts, state: 'receiving', offer: order.offerId === null ? 'open' : 'sold' };
      return { ...facts, state: 'waiting' };
    }

    const subscription = this.#subscription;
    if (subscription === undefined) return { state: 'stopped' };
    const snapshot = await subscription.snapshot();
    const delivered = snapshot.books.deliveredCount(askedWith);
    const { into, listing } = subscription.record;
    const facts = { subscriptionId: askedWith, delivered, into, price: listing.price, obstacle: subscription.task.blockingError };
    const state = stateOf(snapshot);
    if (state === 'stopped') return { ...facts, state };
    if (state === 'ended') {
      const { isOwnerRevoked, books } = snapshot;
      const delivery = endOfFeed({ isOwnerRevoked, hasLastPeriod: books.deliveryFor(limitsOf(snapshot).last) !== undefined });
      return { ...facts, state: delivered > 0 ? 'delivered' : 'stopped', delivery };
    }
    const sold = snapshot.books.unpaidOf(askedWith).some((offer) => offer.state === 'sold') ? 'sold' : null;
    return { ...facts, state: delivered > 0 ? 'receiving' : 'waiting', offer: openOffers(snapshot).length > 0 ? 'open' : sold };
  }

  /**
   * Exports a delivered dataset to the path that the user chose. A path without a known file extension is treated as a folder, and the file
   * is named after the share's title. An existing file is never replaced, because the owner controls that title.
   */
  async #writeDataset(offerId: string, { signal }: CallContext): Promise<void> {
    const { destination, savedAs, share } = this.record;
    const { path: into } = destination;
    if (into === undefined || savedAs !== null) return;
    const format = exportFormats.find((each) => `.${each}` === extname(into).toLowerCase());
    const name = plainFileName(share.title).replace(/\.(csv|xlsx|parquet)$/i, '') || 'data';
    const path = format === undefined ? join(into, `${name}.csv`) : into;
    await writing(path, () => mkdir(dirname(path), { recursive: true }));
    const target = { path, format: format ?? 'csv', replaces: false, forPeople: true };
    await exportReceived(this.#member.openHome, offerId, target, { signal });
    await this.save({ savedAs: path });
  }
}

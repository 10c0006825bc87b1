/**
 * Handles the operations with which a member accepts, lists and removes invitations to shares. A share is a dataset or feed that an owner
 * gives to one chosen partner, and this is the partner's side. Each accepted invitation is stored and gets a background task, which fetches
 * the data. An invitation can also be handed over to a delegate, a separate installation that works for the member on an unattended
 * computer (docs/spec/shares.md).
 */
import { isDeepStrictEqual } from 'node:util';
import { fallBackTo, isAppError } from '../../../base/app-error.ts';
import type { Hex } from '../../../base/bytes.ts';
import { say } from '../../../base/sentence.ts';
import { createQueue, mapConcurrently } from '../../../base/task-queue.ts';
import { type CallContext, viewOfError } from '../../../platform/hosting/link.ts';
import { networkTextOf } from '../../../platform/member/home/person-home.ts';
import { delegatesIn, predecessorsIn } from '../../../platform/member/membership/delegate-records.ts';
import { saveSenderName, unconfirmedNames } from '../../../platform/member/membership/names/private-names.ts';
import type { Feature } from '../../../platform/member/work/feature.ts';
import type { Handlers, MemberContext } from '../../../platform/member/work/member-context.ts';
import { requireLocalPath } from '../../../platform/operations/destination.ts';
import type { RequestOf } from '../../../platform/operations/table.ts';
import {
  confirmationOf,
  type InvitationRecord,
  invitationDocument,
  invitationRecords,
  isVouched,
} from '../../listings/partners/accepted-invitations.ts';
import { type InvitedShare, invitationText, readInvitation } from '../../listings/rules/invitation.ts';
import { principalOf, signMandate } from '../../listings/rules/share-rules.ts';
import { requireSameNetwork } from '../common/invitation-checks.ts';
import type { InvitationView } from '../operations/shares.ts';
import { findShare, shareError } from '../rules/lookup.ts';
import { type Buying, Invitation, isOver } from './invitation.ts';

type Acceptance = RequestOf<'invitation.accept'>;
type Consent = InvitationRecord['consent'];

export async function openInvitations(member: MemberContext, buying: Buying): Promise<Invitations> {
  return new Invitations(member, buying, await invitationRecords(member.openHome));
}

export class Invitations implements Feature<'invitation.'> {
  readonly #member: MemberContext;
  readonly #buying: Buying;
  /** Newest first. */
  #all: readonly Invitation[];
  readonly #mutex = createQueue();
  #hasBegun = false;

  constructor(member: MemberContext, buying: Buying, records: readonly InvitationRecord[]) {
    this.#member = member;
    this.#buying = buying;
    this.#all = records.map((record) => new Invitation(member, buying, record));
  }

  readonly handlers: Handlers<'invitation.'> = {
    'invitation.accept': async (request, caller) => this.#advance(await this.#mutex(() => this.#store(request, caller)), caller),
    'invitation.consent': async (request, caller) => {
      const invitation = this.#require(request.shareId);
      await invitation.task.mutex(() => invitation.save({ consent: consentOf(request, invitation.record.consent) }));
      return this.#advance(invitation, caller);
    },
    'invitation.handOver': ({ shareId, delegate }) => this.#handOver(this.#require(shareId).record, delegate as Hex),
    'invitation.list': (request, { readsFresh }) => {
      // A command always gets fresh data. The app gets it for a single share whose owner has confirmed this partner only by name, because
      // the user may be watching that page while the owner confirms the partner's code.
      const awaitsCodeConfirmation = ({ record }: Invitation) => request.shareId !== undefined && isVouched(record);
      return mapConcurrently(this.#listed(request), 4, (each) =>
        readsFresh || awaitsCodeConfirmation(each) ? refreshedView(each) : each.view(),
      );
    },
    'invitation.remove': async ({ shareId }, caller) => {
      await this.#mutex(() => this.#remove(this.#require(shareId), caller));
      return {};
    },
  };

  /** Returns the accepted invitation to a listing, unless its share has ended. */
  ofListing(listingId: Hex): Invitation | undefined {
    return this.#all.find(({ record }) => record.share.listingId === listingId && !record.isEnded);
  }

  begin(): void {
    this.#hasBegun = true;
    this.#member.openHome.index.onChange((changes) => {
      for (const invitation of this.#all)
        if (invitation.task.blockingError === null && invitation.isAffectedBy(changes)) invitation.task.wake();
    });
    this.#buying.subscriptions.versionWatch.listeners.push((versions) => {
      for (const invitation of this.#all) invitation.noteVersion(versions.get(invitation.record.share.listingId) ?? 0);
    });
    for (const { task } of this.#all) task.start();
  }

  /**
   * Returns the code that the partner reads to the owner by phone, for the invitation that made this subscription (`askedWith` is the id of
   * an invitation's subscription or order). Returns null if there is no such invitation, or if the owner has confirmed a partner.
   */
  codeOf(subscriptionId: Hex): string | null {
    return this.#all.find(({ record }) => record.askedWith === subscriptionId && confirmationOf(record) === 'none')?.code ?? null;
  }

  /**
   * Like {@link codeOf}, but for a sealed (end-to-end encrypted) share.
   * This code stays visible after the confirmation, because the true owner may still ask for it.
   */
  sealedCodeOf(subscriptionId: Hex): string | null {
    return this.#all.find(({ record }) => record.askedWith === subscriptionId && record.share.sealed)?.code ?? null;
  }

  #listed({ shareId, withoutFleets }: RequestOf<'invitation.list'>): Invitation[] {
    const { fleets } = this.#buying.subscriptions;
    return this.#all.filter(({ record: { share, askedWith } }) => {
      if (withoutFleets && askedWith !== null && fleets.destinationOf(share.listingId) !== undefined) return false;
      return shareId === undefined || shareId === share.shareId;
    });
  }

  /**
   * Wakes the invitations to these listings.
   * Call this when the listings are removed from a fleet, because their invitations must then poll for new versions themselves.
   */
  wake(listingIds: readonly Hex[]): void {
    for (const { record, task } of this.#all) if (listingIds.includes(record.share.listingId)) task.wake();
  }

  /** Removes all invitations to a listing, as `invitation.remove` does. */
  leave(listingId: Hex, caller: CallContext): Promise<void> {
    return this.#mutex(async () => {
      for (const invitation of this.#all) if (invitation.record.share.listingId === listingId) await this.#remove(invitation, caller);
    });
  }

  #require(typed: string): Invitation {
    return findShare(this.#all, typed, ({ record: { share, isEnded } }) => ({ shareId: share.shareId, label: share.title, isEnded }));
  }

  async #advance(invitation: Invitation, caller: CallContext): Promise<InvitationView> {
    const { task } = invitation;
    if (this.#hasBegun) task.resume();
    // After an error, the stored invitation is retried. Its view shows the error.
    await task.runNow(() => invitation.round(caller)).catch(fallBackTo(undefined, (error) => isAppError(error) && !caller.signal.aborted));
    return invitation.view();
  }

  async #store(request: Acceptance, caller: CallContext): Promise<Invitation> {
    const share = this.#readShare(request);
    await this.#requireOwnMandate(share);
    const known = await this.#sameInvitation(share, caller);
    if (known?.record.isEnded) return known;

    const sameListingInvitations = this.#all.filter((other) => other !== known && other.record.share.listingId === share.listingId);
    for (const rival of sameListingInvitations) {
      if (!isOver(await refreshedView(rival))) throw acceptedAlready(rival);
      await rival.task.mutex(() => rival.stop(caller));
    }

    const { path, compact, bucket, keepDays, viaDelegate = false, pseudonymIndex = known?.record.pseudonymIndex ?? 0 } = request;
    const table = path === undefined ? (known?.record.destination ?? {}) : { path, compact, bucket };
    const record: InvitationRecord = {
      version: 1,
      number: (this.#all[0]?.record.number ?? 0) + 1,
      share,
      consent: consentOf(request, known?.record.share.listingId === share.listingId ? known.record.consent : {}),
      pseudonymIndex,
      viaDelegate,
      destination: keepDays === undefined ? table : { ...table, keepDays },
      askedWith: null,
      savedAs: null,
      isEnded: false,
    };

    await saveSenderName(this.#member.openHome, share.owner, readInvitation(request.invitation).from ?? '');
    const invitation = known ?? new Invitation(this.#member, this.#buying, record);
    await invitation.task.mutex(() => this.#update(invitation, record, caller));
    this.#all = [...new Set([invitation, ...this.#all])].sort((left, right) => right.record.number - left.record.number);
    return invitation;
  }

  /**
   * Returns the stored invitation for the same share, if any. An equal id is not enough, because anybody can copy it into an invitation to
   * another listing. On such a conflict, the stored invitation is removed, or an error is thrown if it is in use.
   */
  async #sameInvitation(share: InvitedShare, caller: CallContext): Promise<Invitation | undefined> {
    const known = this.#all.find(({ record }) => record.share.shareId === share.shareId);
    if (known === undefined) return undefined;
    const { share: stored, askedWith, isEnded } = known.record;
    if (stored.listingId === share.listingId && stored.secret === share.secret && stored.owner === share.owner) return known;
    if (askedWith !== null && !isEnded)
      throw shareError(
        'INVITATION_EXISTS',
        say`You have accepted another invitation with this id. The two files name different owners or data, so one of them is false.`,
        say`Ask the owner by phone which file is true. To use this one, first leave the share ${stored.shareId} from ${stored.owner}.`,
      );
    await this.#remove(known, caller);
    return undefined;
  }

  /** Stores a repeated acceptance. If the invitation has already ordered or subscribed, only its destination can change. */
  async #update(invitation: Invitation, next: InvitationRecord, caller: CallContext): Promise<void> {
    const { askedWith, share, pseudonymIndex, destination } = invitation.record;
    if (askedWith === null || (await invitation.view()).state === 'stopped') return invitation.save(next);
    const isSame =
      next.share.key === share.key && next.share.sealed === share.sealed && next.share.mandate?.signature === share.mandate?.signature;
    if (!isSame || next.pseudonymIndex !== pseudonymIndex) throw acceptedAlready(invitation);
    const { keepDays, ...table } = next.destination;
    const isChanged = table.path !== destination.path || !isDeepStrictEqual(table.bucket, destination.bucket);
    if (share.kind === 'feed' && (isChanged || keepDays !== undefined)) {
      const change = { subscriptionId: askedWith, keepDays, ...(isChanged && table) };
      await this.#buying.subscriptions.handlers['subscription.into'](change, caller);
    }
    if (isChanged) await invitation.save({ destination: table, savedAs: null });
  }

  #readShare({ invitation, path, keepDays, pseudonymIndex = 0 }: Acceptance): InvitedShare {
    const { pseudonyms, keysOf } = this.#member.openHome;
    const { share, network: text } = readInvitation(invitation);
    requireSameNetwork(this.#member.openHome, text);

    if (pseudonyms.some(({ address }) => address === share.owner))
      throw shareError('INVITATION_OWN', say`This is your own invitation.`, say`Send the file to your partner.`);
    if (pseudonymIndex > 0 && !pseudonyms.some(({ index }) => index === pseudonymIndex))
      throw shareError('SHARE_INVALID', say`Your account (pseudonym) ${pseudonymIndex} is not registered in the network.`);
    if (share.mandate !== undefined && share.mandate.delegate !== keysOf(pseudonymIndex).account.address)
      throw shareError(
        'INVITATION_OF_DELEGATE',
        say`This invitation is signed for the delegate ${share.mandate.delegate}.`,
        say`Accept it in the home of that delegate.`,
      );
    if (share.kind === 'dataset' && keepDays)
      throw shareError('SHARE_INVALID', say`You can set the number of days to keep data only for a feed, and this share is a dataset.`);
    if (share.kind === 'dataset' && path !== undefined) requireLocalPath(path);
    return share;
  }

  /**
   * Checks that the invitation's mandate (the permission for a delegate to use it) was signed by this delegate's own member.
   * Otherwise the delegate would show a stranger's code, and the owner would confirm that stranger.
   */
  async #requireOwnMandate({ key, mandate }: InvitedShare): Promise<void> {
    if (mandate === undefined) return;
    const { documents, delegate } = this.#member.openHome;
    // Find the member's account that funds this delegate.
    // Version 0.1.0 did not store that account, so fall back to the payout address, which by default is the same.
    const [funder = delegate?.payout] = await predecessorsIn(documents);
    if (principalOf(key, mandate.delegate, mandate.signature) === funder) return;
    throw shareError(
      'INVITATION_FALSE',
      say`This invitation cannot be used here, because it would ask for the data in somebody else's name. It was not signed by the member for whom this computer acts.`,
      say`Ask the owner to send it again.`,
    );
  }

  /**
   * Returns the invitation with a mandate that lets a delegate use it. A member can have several accounts (pseudonyms).
   * The account that funds the delegate signs, because the delegate knows none of the others.
   */
  async #handOver({ share, consent, destination }: InvitationRecord, delegate: Hex) {
    const { openHome } = this.#member;
    const record = (await delegatesIn(openHome.documents)).find(({ address, state }) => address === delegate && state === 'working');
    if (record === undefined) throw shareError('SHARE_INVALID', say`You have no working delegate with the address ${delegate}.`);
    const signature = signMandate(openHome.keysOf(record.pseudonymIndex).account, share.key, delegate);
    const from = (await unconfirmedNames(openHome)).get(share.owner);
    const invitation = invitationText({ ...share, mandate: { delegate, signature } }, await networkTextOf(openHome), { from });
    return { invitation, ...consent, ...destination };
  }

  async #remove(invitation: Invitation, caller: CallContext): Promise<void> {
    const { task, record } = invitation;
    await task.mutex(async () => {
      await invitation.stop(caller);
      task.pause();
    });
    await task.stop();
    await this.#member.openHome.documents.remove(invitationDocument(record.share.shareId));
    this.#all = this.#all.filter((other) => other !== invitation);
    this.#member.changed('shares');
  }
}

function consentOf(request: Consent, earlier: Consent): Consent {
  const { price = earlier.price, terms = earlier.terms, budget = earlier.budget } = request;
  return { price, terms, budget };
}

/** Returns an invitation's view, after asking the storage nodes whether its share has ended. */
async function refreshedView(invitation: Invitation): Promise<InvitationView> {
  try {
    await invitation.task.mutex(() => invitation.refresh());
  } catch (error) {
    if (!isAppError(error)) throw error;
    return { ...(await invitation.view()), obstacle: viewOfError(error) };
  }
  if (invitation.record.isEnded) invitation.task.wake();
  return invitation.view();
}

function acceptedAlready({ record }: Invitation) {
  return shareError(
    'INVITATION_EXISTS',
    say`You have asked for this data already, with another invitation or account (pseudonym): ${record.share.shareId}.`,
    say`Leave that share first.`,
  );
}

/**
 * Collects the requests of validators (members) for a PBFT view change. In each view, one group of members proposes the blocks. If that
 * group makes no progress, the members send VIEW-CHANGE messages to request the next view. This pool keeps each member's latest
 * VIEW-CHANGE, and combines them into the NEW-VIEW message that starts the view (rule V3 in docs/spec/consensus.md).
 */
import type { Committee, GroupId, MemberId } from '../committee.ts';
import { type NewView, type ProvenViewChange, summarizeViewChanges } from '../view-change.ts';

export class ViewChangePool {
  readonly #committee: Committee;
  readonly #highest = new Map<MemberId, ProvenViewChange>();
  /** The view in each member's latest poll. */
  readonly #polled = new Map<MemberId, number>();

  constructor(committee: Committee) {
    this.#committee = committee;
  }

  /** Adds a verified VIEW-CHANGE. Returns false if the member has already requested this view or a higher view. */
  add(proven: ProvenViewChange): boolean {
    const { member, newView } = proven.viewChange;
    const known = this.#highest.get(member);
    if (known !== undefined && known.viewChange.newView >= newView) return false;
    this.#highest.set(member, proven);
    return true;
  }

  of(member: MemberId): ProvenViewChange | null {
    return this.#highest.get(member) ?? null;
  }

  get all(): readonly ProvenViewChange[] {
    return [...this.#highest.values()];
  }

  notePoll(member: MemberId, view: number): void {
    this.#polled.set(member, view);
  }

  /** Returns whether a quorum of groups has reached `view` or a higher view, as their VIEW-CHANGEs or polls show. */
  isReached(view: number): boolean {
    const hasReached = (member: MemberId) => Math.max(this.#requestedBy(member), this.#polled.get(member) ?? 0) >= view;
    return this.#committee.groupsWhere(hasReached).length >= this.#committee.quorum;
  }

  #requestedBy(member: MemberId): number {
    return this.#highest.get(member)?.viewChange.newView ?? 0;
  }

  /**
   * Returns the view whose view change this member should join: the highest view that more than F groups have requested (rule V3). F is the
   * number of unsafe (Byzantine) groups that the network tolerates. Returns null unless that view is higher than the argument `view`.
   */
  viewToJoin(view: number): number | null {
    const views = [...new Set([...this.#highest.values()].map(({ viewChange }) => viewChange.newView))]
      .filter((newView) => newView > view)
      .sort((left, right) => right - left);
    const groupsAtOrAbove = (newView: number) => this.#committee.groupsWhere((member) => this.#requestedBy(member) >= newView);
    return views.find((newView) => groupsAtOrAbove(newView).length > this.#committee.unsafeGroupsMax) ?? null;
  }

  /**
   * Builds the NEW-VIEW, or returns null until a quorum of groups has requested exactly this view.
   * A group has requested a view if a majority of its members has sent a VIEW-CHANGE for that view.
   */
  newView(view: number): NewView | null {
    const byGroup = new Map<GroupId, ProvenViewChange[]>();
    for (const proven of this.#highest.values()) {
      if (proven.viewChange.newView !== view) continue;
      const group = this.#committee.groupOf(proven.viewChange.member);
      const members = byGroup.get(group) ?? [];
      if (members.length < this.#committee.majority(group)) byGroup.set(group, [...members, proven]);
    }
    const groupsWithMajority = [...byGroup].filter(([group, members]) => members.length === this.#committee.majority(group));
    if (groupsWithMajority.length < this.#committee.quorum) return null;
    const proven = groupsWithMajority.slice(0, this.#committee.quorum).flatMap(([, members]) => members);
    const viewChanges = proven.map(({ viewChange }) => viewChange);
    const summary = summarizeViewChanges(viewChanges);
    if (summary === null) return null;
    const highest = proven.filter(({ viewChange }) => viewChange.finalHeight === summary.finalHeight);
    const { lock } = summary;
    return {
      view,
      viewChanges,
      finalCertificate: highest[0]?.finalCertificate ?? null,
      lockCertificate:
        lock === null ? null : (highest.find(({ viewChange }) => viewChange.lock?.view === lock.view)?.lockCertificate ?? null),
    };
  }
}

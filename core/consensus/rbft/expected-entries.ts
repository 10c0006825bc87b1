/**
 * Detects a faulty Raft leader in a group of validators: a leader that sends heartbeats, but does not replicate log entries such as
 * proposed blocks and certificates. When a follower receives an entry from a peer other than its leader, it expects the leader to send the
 * same entry. If the leader does not do so in time, the follower suspects the leader, which can lead to a new election.
 */
import { expectedEntriesMax, replicationTimeoutMs, tickMs } from '../limits.ts';
import type { Proposal } from '../proposal.ts';
import type { LogEntry } from './message.ts';

interface ExpectedEntry {
  readonly entry: LogEntry;
  since: number;
  /**
   * Whether this member has sent the entry to the rest of its group.
   * The other followers must expect the entry too, because only a majority can replace the leader.
   */
  isBroadcast: boolean;
}

export class ExpectedEntries {
  readonly #pending = new Map<string, ExpectedEntry>();
  /** The keys of the entries that the current leader has replicated. */
  #done = new Set<string>();

  /** Marks an entry as replicated by the leader. Returns false if the entry was already marked. */
  markReplicated(entry: LogEntry): boolean {
    const key = keyOf(entry);
    this.#pending.delete(key);
    for (const [other, { entry: pending }] of this.#pending)
      if (isCommitCertificate(pending) && impliedFinalHeight(entry) >= pending.certificate.height) this.#pending.delete(other);
    if (this.#done.has(key)) return false;
    if (this.#done.size >= expectedEntriesMax) for (const first of [...this.#done].slice(0, 1)) this.#done.delete(first);
    this.#done.add(key);
    return true;
  }

  /** Starts the deadline by which the leader must replicate an entry that came from another peer. */
  expect(entry: LogEntry, now: number): void {
    const key = keyOf(entry);
    if (this.#done.has(key) || this.#pending.has(key) || this.#pending.size >= expectedEntriesMax) return;
    // A COMMIT certificate proves that a block is final. Expect only one at a time: the one that arrived first.
    // To meet the deadline, the leader must replicate that certificate or any other proof that the certificate's height is final.
    if (isCommitCertificate(entry) && [...this.#pending.values()].some((expected) => isCommitCertificate(expected.entry))) return;
    this.#pending.set(key, { entry, since: now, isBroadcast: false });
  }

  /** Restarts all deadlines. */
  onNewLeader(now: number): void {
    this.#done = new Set();
    for (const expected of this.#pending.values()) expected.since = now;
  }

  /**
   * Stops expecting the entries for which `isRelevant` returns false.
   * COMMIT certificates are an exception: the leader must replicate them even if this member has already finalized their blocks.
   */
  keep(isRelevant: (entry: LogEntry) => boolean): void {
    for (const [key, { entry }] of this.#pending) if (!isRelevant(entry) && !isCommitCertificate(entry)) this.#pending.delete(key);
  }

  /** Returns whether any entry is overdue. `toBroadcast` lists the overdue entries that this member has not yet sent to its group. */
  late(now: number): { readonly isLate: boolean; readonly toBroadcast: readonly LogEntry[] } {
    let isLate = false;
    const toBroadcast: LogEntry[] = [];
    for (const expected of this.#pending.values()) {
      if (now - expected.since < replicationTimeoutMs / tickMs) continue;
      isLate = true;
      if (!expected.isBroadcast) toBroadcast.push(expected.entry);
      expected.isBroadcast = true;
    }
    return { isLate, toBroadcast };
  }
}

type CertificateEntry = Extract<LogEntry, { kind: 'certificate' }>;

function isCommitCertificate(entry: LogEntry): entry is CertificateEntry & { certificate: { phase: 'commit' } } {
  return entry.kind === 'certificate' && entry.certificate.phase === 'commit';
}

/** Returns the highest height that must already be final, given that this entry exists. */
function impliedFinalHeight(entry: LogEntry): number {
  switch (entry.kind) {
    case 'pre-prepare':
      return entry.prePrepare.proposal.height - 1;
    case 'certificate':
      return isCommitCertificate(entry) ? entry.certificate.height : entry.certificate.height - 1;
    case 'new-view':
      return entry.newView.finalCertificate?.height ?? 0;
  }
}

function keyOf(entry: LogEntry): string {
  switch (entry.kind) {
    case 'pre-prepare': {
      const { height, view, blockHash }: Proposal = entry.prePrepare.proposal;
      return `pre-prepare ${height} ${view} ${blockHash}`;
    }
    case 'certificate': {
      const { phase, height, view, blockHash } = entry.certificate;
      return `${phase} ${height} ${view} ${blockHash}`;
    }
    case 'new-view':
      return `new-view ${entry.newView.finalCertificate?.height ?? 0} ${entry.newView.view}`;
  }
}

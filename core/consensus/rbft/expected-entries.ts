/**
 * What a leader owes its group: every proposal, certificate and NEW-VIEW that a follower knows of must come by the leader's log, too. A
 * leader who owes something for too long does not do its work; its heartbeats then count for nothing (raft.ts).
 */
import { expectedEntriesMax, replicationTimeoutMs, tickMs } from '../limits.ts';
import type { Proposal } from '../proposal.ts';
import type { LogEntry } from './message.ts';

interface ExpectedEntry {
  readonly entry: LogEntry;
  since: number;
  /** Whether the rest of the group was told: a majority deposes. */
  isBroadcast: boolean;
}

export class ExpectedEntries {
  /** By what the entry is. */
  readonly #pending = new Map<string, ExpectedEntry>();
  /** What came by the log of the present leader, or what this leader appended. */
  #done = new Set<string>();

  /** Something came by the leader's log, or was appended to it; whether for the first time. */
  markReplicated(entry: LogEntry): boolean {
    const key = keyOf(entry);
    this.#pending.delete(key);
    for (const [other, { entry: pending }] of this.#pending)
      if (isFinality(pending) && finalHeightBy(entry) >= pending.certificate.height) this.#pending.delete(other);
    if (this.#done.has(key)) return false;
    if (this.#done.size >= expectedEntriesMax) for (const first of [...this.#done].slice(0, 1)) this.#done.delete(first);
    this.#done.add(key);
    return true;
  }

  /** Something that the leader should replicate came from elsewhere. */
  expect(entry: LogEntry, now: number): void {
    const key = keyOf(entry);
    if (this.#done.has(key) || this.#pending.has(key) || this.#pending.size >= expectedEntriesMax) return;
    // Of final blocks the oldest counts: a leader who brings a later one has done enough.
    if (isFinality(entry) && [...this.#pending.values()].some((expected) => isFinality(expected.entry))) return;
    this.#pending.set(key, { entry, since: now, isBroadcast: false });
  }

  /** A new leader owes everything anew. */
  onNewLeader(now: number): void {
    this.#done = new Set();
    for (const expected of this.#pending.values()) expected.since = now;
  }

  /** Forgets what no longer matters; that a block is final does, also to those who know it. */
  keep(isRelevant: (entry: LogEntry) => boolean): void {
    for (const [key, { entry }] of this.#pending) if (!isRelevant(entry) && !isFinality(entry)) this.#pending.delete(key);
  }

  /** What is owed for too long; `untold` are those that the group was not told of before. */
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

function isFinality(entry: LogEntry): entry is CertificateEntry & { certificate: { phase: 'commit' } } {
  return entry.kind === 'certificate' && entry.certificate.phase === 'commit';
}

/** The height up to which a leader who brings an entry shows that blocks are final. */
function finalHeightBy(entry: LogEntry): number {
  switch (entry.kind) {
    case 'pre-prepare':
      return entry.prePrepare.proposal.height - 1;
    case 'certificate':
      return isFinality(entry) ? entry.certificate.height : entry.certificate.height - 1;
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

/** The periods of one feed that a buyer has received through a channel, without a sale (docs/spec/channels.md). */
import { fromBigEndian, fromHex, type Hex, toBigEndian, toHex } from '../../../base/bytes.ts';
import { PeriodMap } from '../../../platform/rules/archive/period-map.ts';
import type { SentRevision, SentRun } from '../../../platform/rules/archive/sent-revision.ts';
import { derived } from '../../../platform/rules/seals/derived.ts';

/** Why the maker does not take a message. Each side has its own sentence for a cause, so no text travels. */
export const messageRefusals = ['invalid', 'too-large', 'columns', 'outside-subscription', 'conflict', 'no-revisions', 'too-old'] as const;

const RECENT_MAX = 100;

export class SentPeriods extends PeriodMap<SentRevision> {
  /** Grows with each change. */
  changes = 1;
  readonly idOf: (period: number, revision: number) => string;
  readonly #recent: SentRun[] = [];

  constructor(runs: readonly SentRun[], idOf: SentPeriods['idOf']) {
    super(runs);
    this.idOf = idOf;
  }

  override set(run: SentRun): void {
    super.set(run);
    this.changes++;
    this.#recent.push(run);
    if (this.#recent.length > RECENT_MAX) this.#recent.shift();
  }

  /** Returns the runs that were set since `changes` had this value. If that is too long ago, it returns all runs. */
  setSince(changes: number): readonly SentRun[] {
    const start = this.#recent.length - (this.changes - changes);
    return start < 0 ? this.runs : this.#recent.slice(start);
  }
}

export const numberHex = (value: number) => toHex(toBigEndian(BigInt(value), 8));

/** Returns the id under which the maker stores a data message. It has the form of an offer's id, but no offer on the chain has it. */
export function messageIdOf(
  { buyer, listingId }: { readonly buyer: Hex; readonly listingId: Hex },
  period: number,
  revision: number,
): string {
  return String(fromBigEndian(derived(fromHex(listingId), 'channel-message', buyer, numberHex(period), numberHex(revision))));
}

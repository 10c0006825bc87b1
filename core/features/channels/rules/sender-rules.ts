/**
 * Decides which periods of a machine the customer uploads next (docs/spec/channels.md#sending-through-a-channel).
 * It compares the closed periods with the maker's acknowledgement and the storage nodes' lists, so one rule repairs every loss.
 * Both of these can lie, so repeated uploads have growing pauses and a limit.
 */
import { DAY_MS } from '../../../base/durations.ts';
import { addUsage, type PendingMessage, type PeriodRevision, REPEAT_REFILL_MS, receiptsOf, type SenderState } from './sender-state.ts';
import { WAITING_MESSAGES_MAX } from './slots.ts';

export const COMPARE_MS = 3_600_000;
/** A message that no node lists counts as lost only after this time, because its acknowledgement may be on the way. */
const LOST_MS = 15_000;
const SPREAD_MS = 10 * 60_000;

/** How many of the storage nodes list a message. */
export type Presence = 'none' | 'some' | 'all';

export interface SendingFacts {
  readonly state: SenderState;
  /** The newest revision of each period that may be sent, oldest period first. */
  readonly sendable: readonly PeriodRevision[];
  /** The periods whose first revision was sold. */
  readonly bought: { has(period: number): boolean };
  readonly presenceOf: (message: PeriodRevision) => Presence;
  readonly nowMs: number;
}

export interface Upload extends PeriodRevision {
  readonly spread: 'one' | 'all';
  /** False if the upload replaces a message that already waits. */
  readonly needsRoom: boolean;
}

export interface SendingPlan {
  /** The newest period comes first, and then the oldest. */
  readonly uploads: Upload[];
  /** How many further messages may wait at the storage nodes. */
  readonly room: number;
  /** How many of the uploads may repeat a revision that was uploaded before. */
  readonly repeatsLeft: number;
  /** The time until a further upload becomes due. */
  readonly pauseMs: number;
}

export function planUploads(facts: SendingFacts): SendingPlan {
  const { state, sendable, presenceOf, nowMs } = facts;
  const ageOf = ({ lastAtMs }: PendingMessage) => Math.abs(nowMs - lastAtMs);
  const pending = Map.groupBy(state.pending, ({ period }) => period);
  const uploads: Upload[] = [];
  let pauseMs = COMPARE_MS;
  for (const { period, revision } of listMissing(facts)) {
    const message = pending.get(period)?.find((each) => each.revision === revision);
    const presence = presenceOf({ period, revision });
    const waitMs = message === undefined ? 0 : repeatPauseMs(message, presence) - ageOf(message);
    // A repeat goes to all nodes, because the first node may be the one that loses it.
    if (waitMs <= 0) uploads.push({ period, revision, spread: message === undefined ? 'one' : 'all', needsRoom: presence === 'none' });
    else pauseMs = Math.min(pauseMs, waitMs);
  }
  if (uploads.at(-1)?.period === sendable.at(-1)?.period) uploads.unshift(...uploads.splice(-1));

  // Only the newest revisions take room here. Replaced ones are never repeated, so a node could block the channel by withholding them.
  const waiting = sendable
    .flatMap(({ period, revision }) => pending.get(period)?.find((each) => each.revision === revision) ?? [])
    .filter((message) => ageOf(message) < LOST_MS || presenceOf(message) !== 'none');
  const repeatsLeft = Math.floor(repeatsMax(sendable.length) - addUsage(state.repeats, 0, nowMs, REPEAT_REFILL_MS).count);
  return { uploads, room: WAITING_MESSAGES_MAX - waiting.length, repeatsLeft, pauseMs };
}

/** The limit lets a maker that has lost everything get all periods again without a delay, even twice. */
export const repeatsMax = (periods: number): number => 2 * (periods + WAITING_MESSAGES_MAX);

/** Lists the revisions that the maker lacks and would take. */
export function listMissing({ state, sendable, bought }: Pick<SendingFacts, 'state' | 'sendable' | 'bought'>): PeriodRevision[] {
  const receipts = receiptsOf(state);
  return sendable.filter(({ period, revision }) => {
    if (receipts.hasAnswered({ period, revision })) return false;
    const hasVersion = bought.has(period) || receipts.heldRevision(period) >= 0;
    return !hasVersion || (revision > 0 && state.acknowledgement?.takesRevisions === true);
  });
}

function repeatPauseMs({ uploads }: PendingMessage, presence: Presence): number {
  if (presence === 'all') return Infinity;
  const growth = 4 ** (uploads - 1);
  return presence === 'none' ? Math.min(LOST_MS * growth, COMPARE_MS) : Math.min(SPREAD_MS * growth, DAY_MS);
}

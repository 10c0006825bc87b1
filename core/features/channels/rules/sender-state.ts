/**
 * What a customer remembers about one machine's channel, and how an upload or an acknowledgement changes that
 * (docs/spec/channels.md#sending-through-a-channel). sender-rules.ts decides from this state what to send next.
 */
import { z } from 'zod';
import { PeriodMap, partOf, type ValueRun } from '../../../platform/rules/archive/period-map.ts';
import type { RevisionRun } from '../../feeds/rules/revisions.ts';
import { type Acknowledgement, acknowledgement, type MessageRefusal } from './acknowledgement.ts';
import type { DataHeader } from './data-message.ts';

export type PeriodRevision = Pick<DataHeader, 'period' | 'revision'>;

/** One repeated upload is forgiven in this time. */
export const REPEAT_REFILL_MS = 30 * 60_000;
/** The first acknowledgement of a revision forgives this many repeats, so a backlog speeds up as soon as messages arrive again. */
const REPEATS_EARNED = 2;

const pendingSchema = z.strictObject({
  period: z.int(),
  revision: z.int(),
  /** False if the maker has answered this revision before, and has asked for it again. */
  isNew: z.boolean(),
  uploads: z.int(),
  firstAtMs: z.int(),
  lastAtMs: z.int(),
});
export type PendingMessage = z.infer<typeof pendingSchema>;

/** A count that falls as time passes, as in a leaky bucket. */
const usageSchema = z.strictObject({ count: z.number(), atMs: z.int() });
type Usage = z.infer<typeof usageSchema>;

export const senderStateSchema = z.strictObject({
  version: z.literal(1),
  acknowledgement: acknowledgement.schema.nullable(),
  /** Every period that the maker has ever acknowledged, with the revision that it named last. */
  delivered: z.array(z.tuple([z.int(), z.int(), z.int()])),
  /** When the maker last acknowledged a pending message. */
  deliveredAtMs: z.int().nullable(),
  /** The messages that were uploaded, and that the maker has neither acknowledged nor refused. */
  pending: z.array(pendingSchema),
  repeats: usageSchema,
});
export type SenderState = z.infer<typeof senderStateSchema>;

export const initialSenderState: SenderState = {
  version: 1,
  acknowledgement: null,
  delivered: [],
  deliveredAtMs: null,
  pending: [],
  repeats: { count: 0, atMs: 0 },
};

/** Adds `amount`, and subtracts one for each `refillMs` that has passed. A clock that was set back counts as time that has passed. */
export function addUsage({ count, atMs }: Usage, amount: number, nowMs: number, refillMs: number): Usage {
  const left = Math.max(0, count - Math.abs(nowMs - atMs) / refillMs);
  return { count: Math.max(0, left + amount), atMs: nowMs };
}

export const isSameRevision = (left: PeriodRevision, right: PeriodRevision) =>
  left.period === right.period && left.revision === right.revision;

const valueRun = ([first, count, revision]: RevisionRun): ValueRun<{ revision: number }> => ({ first, count, value: { revision } });

/** Looks up what the maker has said about a period. */
export class Receipts {
  readonly delivered: PeriodMap<{ revision: number }>;
  readonly #held: PeriodMap<{ revision: number }>;
  readonly #refused: PeriodMap<{ revision: number; cause: MessageRefusal }>;
  readonly #from: number;

  constructor(state: Pick<SenderState, 'acknowledgement' | 'delivered'>) {
    const { from = 0, held = [], refused = [] } = state.acknowledgement ?? {};
    this.delivered = new PeriodMap(state.delivered.map(valueRun));
    this.#held = new PeriodMap(held.map(valueRun));
    this.#refused = new PeriodMap(
      refused.map(({ run: [first, count, revision], cause }) => ({ first, count, value: { revision, cause } })),
    );
    this.#from = from;
  }

  /** Returns the revision that the maker holds now, or -1. A restored maker can hold less than was delivered. */
  heldRevision(period: number): number {
    return (period < this.#from ? this.delivered : this.#held).get(period)?.revision ?? -1;
  }

  hasRefusal(period: number): boolean {
    return this.#refused.get(period) !== undefined;
  }

  refusalOf({ period, revision }: PeriodRevision): MessageRefusal | null {
    const refused = this.#refused.get(period);
    return refused?.revision === revision ? refused.cause : null;
  }

  /** Whether the maker holds or has refused this revision or a later one. */
  hasAnswered({ period, revision }: PeriodRevision): boolean {
    return Math.max(this.heldRevision(period), this.#refused.get(period)?.revision ?? -1) >= revision;
  }
}

/** A state never changes, and each comparison and each check of health needs its receipts. */
const cachedReceipts = new WeakMap<SenderState, Receipts>();

export function receiptsOf(state: SenderState): Receipts {
  return cachedReceipts.getOrInsertComputed(state, () => new Receipts(state));
}

/** Notes an upload before it begins. `isNew` says that this revision was never uploaded before. */
export function withUpload(state: SenderState, { period, revision }: PeriodRevision, isNew: boolean, nowMs: number): SenderState {
  const earlier = state.pending.find((each) => isSameRevision(each, { period, revision }));
  const message = earlier ?? { period, revision, isNew, uploads: 0, firstAtMs: nowMs };
  return {
    ...state,
    pending: [...state.pending.filter((each) => each !== earlier), { ...message, uploads: message.uploads + 1, lastAtMs: nowMs }],
    repeats: addUsage(state.repeats, isNew ? 0 : 1, nowMs, REPEAT_REFILL_MS),
  };
}

/**
 * Applies an acknowledgement. Returns the same state if a newer one is known.
 * `possible` has the periods that can have been sent, so a maker cannot fill the state with others.
 */
export function withAcknowledgement(
  state: SenderState,
  received: Acknowledgement,
  possible: { readonly first: number; readonly last: number },
  nowMs: number,
): SenderState {
  if (received.serial <= (state.acknowledgement?.serial ?? -1)) return state;
  const receipts = new Receipts({ acknowledgement: received, delivered: state.delivered });
  for (const run of received.held)
    for (const part of partOf(valueRun(run), possible.first, possible.last + 1)) receipts.delivered.set(part);
  const arrived = state.pending.filter(({ period, revision }) => receipts.heldRevision(period) >= revision);
  const earned = REPEATS_EARNED * arrived.filter(({ isNew }) => isNew).length;
  return {
    version: 1,
    acknowledgement: received,
    delivered: receipts.delivered.runs.map(({ first, count, value }) => [first, count, value.revision]),
    deliveredAtMs: arrived.length > 0 ? nowMs : state.deliveredAtMs,
    pending: state.pending.filter((message) => !receipts.hasAnswered(message)),
    repeats: addUsage(state.repeats, -earned, nowMs, REPEAT_REFILL_MS),
  };
}

/**
 * Declares what a subscription needs from the features above it. A fleet's machine can send its periods through a channel instead of
 * selling each one, and alarms read every period that arrives. core/program/member/subscriptions.ts supplies these parts.
 */
import type { Sentence } from '../../base/sentence.ts';
import type { Caller } from '../../platform/member/work/progress.ts';
import type { SubscriptionSnapshot } from './rules/buyer-rules.ts';
import type { PaidPeriod } from './rules/feed-books.ts';

/**
 * Creates the parts of one subscription. Its constructor calls this, so only the subscription's `record` may be read at once.
 * `Subscription` is the class in subscription.ts. It is a parameter, because that file imports this one.
 */
export type PartsFor<Subscription> = (subscription: Subscription) => { keys: KeyState; receiver: MessageReceiver; alarms: DeliveryScanner };

/** Decides whether the subscription asks for a channel's key, and reads the keys that it has bought. See channels/buying/keys.ts. */
export interface KeyState {
  readonly isUsed: boolean;
  readonly isActive: boolean;
  readonly isWanted: boolean;
  readonly hasFailed: boolean;
  update(snapshot: SubscriptionSnapshot): boolean;
  notePublished(asksForKey: boolean): void;
  checkNewest(caller: Caller): Promise<void>;
}

/** Checks, stores and acknowledges the periods that arrive through the channel. See channels/buying/receiver.ts. */
export interface MessageReceiver {
  readonly refusals: { reasonOf(period: number): Sentence | null };
  receive(caller: Caller): Promise<void>;
  noteGaps(): void;
  warnings(): [key: string, warning: Sentence][];
  close(): void;
}

/** Reads each delivery and revision once, for the machine's alarms. See alarms/deliveries.ts. */
export interface DeliveryScanner {
  update(snapshot: SubscriptionSnapshot, isFetched: (payment: PaidPeriod) => boolean, signal: AbortSignal): Promise<void>;
  forget(period: number): Promise<void>;
  reset(): void;
}

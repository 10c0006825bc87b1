/**
 * Types and helpers for the report that shows a user how a trade was protected. The report has one entry for each step of the trade, from
 * the request to the payment. offer-steps.ts and sale-steps.ts build those entries with these helpers.
 */

import { type Sentence, say } from '../../../base/sentence.ts';
import { isOver } from '../../../trade/operations/offer-states.ts';
import type { ProtectionStep } from '../../operations/protection.ts';
import type { TradeFacts } from './facts.ts';

export type Detail = ProtectionStep['details'][number];

/** What the records say about one step. */
export interface StepReport {
  readonly state: ProtectionStep['state'];
  readonly summary: Sentence;
  readonly event?: { readonly block: { readonly number: number; readonly seconds: number } } | undefined;
  readonly details?: Detail[];
}

export function textDetail(label: Sentence, text: Sentence): Detail {
  return { label, text, value: null };
}

export function valueDetail(label: Sentence, value: string | bigint, text: Sentence | null = null): Detail {
  return { label, text, value: String(value) };
}

/** Reports a step for which the index of the chain has no event. */
export function notRecorded({ offer, events, isOffline }: TradeFacts): StepReport {
  if (events.ended !== undefined) return { state: 'skipped', summary: say`The trade ended before this step.` };
  if (isOffline || isOver(offer)) return { state: 'unknown', summary: say`This computer has no record of this step.` };
  return { state: 'waiting', summary: say`The network has no record of this step yet.` };
}

/** Explains why a detail that must be read from a transaction, such as the proof, is missing. */
export function whyUnread({ isOffline }: TradeFacts): Sentence {
  return isOffline
    ? say`This needs the network, which cannot be read right now.`
    : say`These details are in a blockchain transaction, which the network's server did not supply.`;
}

/**
 * Builds the `--json` values that several commands share (docs/scripting.md).
 * Each function copies only selected fields, because printing a whole stored record would reveal secret keys.
 */
import { AppError } from '../base/app-error.ts';
import { english } from '../base/sentence.ts';
import type { TriedSlot } from '../proofs/conditions/trial.ts';
import type { TradeOffer } from '../sharing/trade/market.ts';
import type { BoughtWork } from '../sharing/trade/purchase-workflow.ts';

/** The latest time that a Date can represent, in Unix seconds. */
const secondsMax = 8_640_000_000_000;

/**
 * Formats a time from the chain, given in Unix seconds, in ISO 8601.
 * The time is capped at `secondsMax`, because another member can choose a deadline beyond the range of Date.
 */
export function isoTime(seconds: bigint | number): string {
  return new Date(Math.min(Number(seconds), secondsMax) * 1000).toISOString();
}

/** Converts an error to its JSON form. */
export function errorView(error: unknown) {
  if (error instanceof AppError) return { code: error.code, ...error.text };
  return {
    code: 'UNEXPECTED',
    what: error instanceof Error ? error.message : String(error),
    consequence: 'The command did not finish.',
    remedy: 'This is a bug in the program. Please report it and include the error output.',
  };
}

/** Converts an offer to its JSON form. `offer` is null if the offer is not on the chain yet. */
export function offerView(offerId: string | bigint, offer: TradeOffer | null) {
  if (offer === null) return { offerId, state: 'none', requestId: null, datasetId: null, owner: null, buyer: null, dueAt: null };
  const { state, requestId, datasetId, owner, buyer, dueAt } = offer;
  return { offerId: offer.offerId, state, requestId, datasetId, owner, buyer, dueAt: dueAt === 0n ? null : isoTime(dueAt) };
}

export function purchaseView(work: BoughtWork) {
  const { offerId, state, requestId, datasetId } = work;
  return {
    offerId,
    state,
    requestId,
    datasetId,
    outcome: 'outcome' in work ? work.outcome : null,
    reason: 'reason' in work ? work.reason : null,
  };
}

/**
 * Converts the result of a dry run (a local check of a dataset against a request) to its JSON form.
 * Columns are numbered from 1, as in `--columns`. A column with a doubtful unit fits only if `unitsAccepted` is set.
 */
export function trialView(tried: readonly TriedSlot[], unitsAccepted = false) {
  return tried.map(({ slot, position, unit, fits, doubt, claims }) => {
    const counts = doubt === null || unitsAccepted;
    return {
      asks: slot.asks,
      column: position === null ? null : position + 1,
      fits: fits && counts,
      doubt: doubt && english(doubt),
      conditions: claims.map(({ claim, holds, found, own }) => ({
        ...claim,
        holds: holds && counts,
        found: counts || own === null ? found : null,
        ...(own && { inColumnUnit: { unit, ...own } }),
      })),
    };
  });
}

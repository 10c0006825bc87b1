/**
 * Builds the `--json` values that several commands share (docs/manual/scripts.md).
 * Each function copies only selected fields, because printing a whole stored record would reveal secret keys.
 */

import { AppError } from '../base/app-error.ts';
import { formatCoins } from '../base/coins.ts';
import { english } from '../base/sentence.ts';
import type { VerificationView } from '../operations/network.ts';
import type { OfferView } from '../operations/offers.ts';
import type { ErrorView } from '../operations/shapes.ts';
import type { TriedSlot } from '../proofs/conditions/trial.ts';
import type { PartyNames } from './party-names.ts';

/** The latest time that a Date can represent, in Unix seconds. */
const secondsMax = 8_640_000_000_000;

/**
 * Formats a time from the chain, given in Unix seconds, in ISO 8601.
 * The time is capped at `secondsMax`, because another member can choose a deadline beyond the range of Date.
 */
export function isoTime(seconds: bigint | number): string {
  return new Date(Math.min(Number(seconds), secondsMax) * 1000).toISOString();
}

export const iso = (ms: number) => new Date(ms).toISOString();
export const coins = (wei: string) => formatCoins(BigInt(wei));

export function blockingErrorJson(error: ErrorView | null) {
  return error && { code: error.code, what: english(error.what), consequence: english(error.consequence), remedy: english(error.remedy) };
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

/** Converts an offer to its JSON form. */
export function offerView({ offerId, requestId, datasetId, owner, consumer, sale }: OfferView) {
  if (sale === undefined) return { offerId, state: 'none', requestId: null, datasetId: null, owner: null, buyer: null, dueAt: null };
  const { state, atSeconds } = sale;
  return { offerId, state, requestId, datasetId, owner, buyer: consumer, dueAt: atSeconds === 0 ? null : isoTime(atSeconds) };
}

export function partiesJson({ owner, consumer }: OfferView, names: PartyNames) {
  return { ownerName: names.of(owner), buyerName: names.of(consumer) };
}

export function purchaseView({ offerId, workState, requestId, datasetId, record }: OfferView) {
  return { offerId, state: workState, requestId, datasetId, outcome: record?.outcome ?? null, reason: record?.reason ?? null };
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

export function verificationJson({ state, liars }: VerificationView) {
  return { verification: state, liars: liars.map(({ url, atMs }) => ({ url, time: isoTime(atMs / 1000) })) };
}

/**
 * Builds the `--json` output for offers, purchases and dry runs. A dry run is a local check of a dataset against a request.
 * This file has the fields that need renaming or computing, and cannot simply be copied from an operation's response.
 */

import { english } from '../../base/sentence.ts';
import type { TriedSlot } from '../../proofs/conditions/trial.ts';
import type { OfferView } from '../../trade/operations/offers.ts';
import type { PartyNames } from '../output/party-names.ts';

export const isoTime = (ms: number | undefined) => (ms === undefined ? null : new Date(ms).toISOString());

export function offerFields({ offerId, requestId, datasetId, owner, consumer, sale }: OfferView) {
  if (sale === undefined) return { offerId, state: 'none', requestId: null, datasetId: null, owner: null, buyer: null, dueAt: 0 };
  return { offerId, state: sale.state, requestId, datasetId, owner, buyer: consumer, dueAt: sale.atSeconds };
}

export function partyNameFields({ owner, consumer }: OfferView, names: PartyNames) {
  return { ownerName: names.of(owner), buyerName: names.of(consumer) };
}

export function purchaseFields({ offerId, workState, requestId, datasetId, record }: OfferView) {
  return { offerId, state: workState, requestId, datasetId, outcome: record?.outcome ?? null, reason: record?.reason ?? null };
}

/**
 * Converts the result of a dry run (a local check of a dataset against a request) to its JSON fields.
 * Columns are numbered from 1, as in `--columns`. A column with a doubtful unit fits only if `unitsAccepted` is set.
 */
export function trialFields(tried: readonly TriedSlot[], unitsAccepted = false) {
  return tried.map(({ slot, position, unit, fits, doubt, claims, tests }) => {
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
      tests: tests.map(({ holds, found, faults }, index) => ({
        ...slot.tests?.[index],
        holds: holds && counts,
        found,
        faults: faults.map(({ period, ...fault }) => ({ ...fault, from: isoTime(period?.firstMs), to: isoTime(period?.lastMs) })),
      })),
    };
  });
}

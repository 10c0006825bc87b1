/**
 * Networks that began with version 1 of the trade protocol can still have trades of that version.
 * Their commands must print what the first release printed, so this file declares the extra queries that supply that output (see
 * operation.ts for the notation). The steps of such a trade use the same calls as version 2.
 */

import { z } from 'zod';
import { noWindow } from '../../platform/operations/operation.ts';
import { address, id32, nothing, offerIdText, offerRef, requirementRef, roleName, seconds } from '../../platform/operations/shapes.ts';
import { offerStates } from '../../platform/rules/chain/chain-reader.ts';

/** An offer as the market of version 1 holds it. */
const marketOfferView = z.strictObject({
  offerId: offerIdText,
  state: z.enum(offerStates),
  requestId: id32,
  datasetId: id32,
  owner: address,
  buyer: address,
  dueAt: seconds,
  provedRows: z.string(),
});
export type MarketOfferView = z.infer<typeof marketOfferView>;

const purchaseView = z.strictObject({
  offerId: offerIdText,
  state: z.string(),
  requestId: id32,
  datasetId: id32,
  outcome: z.string().nullable(),
  faultyProxies: z.array(z.int()),
});
export type PurchaseView = z.infer<typeof purchaseView>;

export const version1Operations = {
  /**
   * Returns whether an offer or a request belongs to version 1. Without an id, returns true only if the network has not been upgraded yet.
   */
  'version1.owns': noWindow.query(z.strictObject({ offerId: offerIdText.optional(), requestId: id32.optional() }), z.boolean(), []),
  /** Returns the protocol versions whose trades a list command should show. */
  'version1.listed': noWindow.query(nothing, z.strictObject({ version1: z.boolean(), version2: z.boolean() }), []),
  'version1.offers': noWindow.query(nothing, z.array(z.strictObject({ offerId: offerIdText, datasetId: id32, state: z.string() })), []),
  'version1.purchases': noWindow.query(nothing, z.array(purchaseView), []),
  'version1.requirements': noWindow.query(
    nothing,
    z.array(
      z.strictObject({
        requestId: id32,
        state: z.string(),
        block: z.int().nullable(),
        /** The conditions in the format of version 1. */
        document: z.unknown(),
        sentence: z.string(),
      }),
    ),
    [],
  ),
  'version1.offer': noWindow.query(offerRef, marketOfferView.nullable(), []),
  'version1.offersFor': noWindow.query(requirementRef, z.array(marketOfferView), []),
  /** An offer's events. `side` is null if this member is no party to the trade. */
  'version1.events': noWindow.query(
    offerRef,
    z
      .strictObject({
        offer: marketOfferView,
        side: roleName.nullable(),
        events: z.array(z.strictObject({ event: z.string(), blockNumber: z.int(), transactionHash: id32 })),
      })
      .nullable(),
    [],
  ),
} as const;

/**
 * The record that an owner's home stores for each of its offers, which is called a sale.
 * offer-workflow.ts takes it through its states, from `drafted` to `ended`, and each step adds its results.
 * The field `listed` belongs to the features, and only their policies act on it (core/trade/owner/policy.ts).
 */

import { z } from 'zod';
import { AppError } from '../../base/app-error.ts';
import { decimal, hexOfLength, hexUpTo } from '../../base/hex-shapes.ts';
import { type Sentence, say } from '../../base/sentence.ts';
import { previewLevel } from '../../dataset/table/preview-shape.ts';
import { documentFamily } from '../../platform/rules/documents/documents.ts';
import { deliverySchema } from '../../platform/rules/market/delivery-claim.ts';
import { marketOutcomes } from '../../platform/rules/market/market.ts';
import { withheldSchema } from '../../platform/rules/market/withheld.ts';
import { REQUEST_SLOTS_MAX } from '../../proofs/conditions/requirement.ts';
import { provedStatementSchema } from '../../proofs/proof.ts';

const commonFields = z.strictObject({
  version: z.literal(2),
  offerId: decimal,
  requestId: hexOfLength(32),
  datasetId: hexOfLength(32),
  pseudonymIndex: z.int().min(0),
  /** For each column that the request asks for, the index of the matching column in the owner's dataset. */
  positions: z.array(z.int().min(0)).min(1).max(REQUEST_SLOTS_MAX),
  preview: previewLevel.exactOptional(),
  /**
   * The request as it was when the offer was drafted. The inner key and the preview are encrypted for `key`, which is null if the buyer
   * has signed none. An offer that was restored from the chain, or drafted by an older release, lacks this field.
   */
  recipient: z.strictObject({ buyer: hexOfLength(20), key: hexOfLength(32).nullable(), requestHash: hexOfLength(32) }).exactOptional(),
  /**
   * An exclusive trade forbids selling the same data to others. This flag is set if the program cannot tell whether the data overlaps such
   * a trade, and the owner has confirmed that it does not. The confirmation applies only to this draft.
   */
  acceptsOverlap: z.literal(true).exactOptional(),
  /** Set if a new version has corrected the offered readings. The offer's job then takes the offer back. */
  isCorrected: z.literal(true).exactOptional(),
  /**
   * Set if the offer answers a request for a listing, which is data that the owner has put up at a fixed price.
   * The offer then has the terms of use of the listing's version that the request names.
   */
  listed: z
    .strictObject({
      listingId: hexOfLength(32),
      terms: hexOfLength(32).nullable(),
      delivery: deliverySchema.exactOptional(),
      withheld: withheldSchema.exactOptional(),
      /** Set if the request has the listing's own quality tests. Without it, a request with tests is refused. */
      withTests: z.literal(true).exactOptional(),
      /** Set if the offer sells the key of a feed's channel instead of a period. */
      isKeyTrade: z.literal(true).exactOptional(),
      /**
       * Set if the owner has no exclusive trade.
       * The search for overlapping datasets is then skipped, because it could find no conflict, and would get slower with each delivery.
       */
      skipsOverlaps: z.boolean().exactOptional(),
      /**
       * Only for a sealed (end-to-end encrypted) listing: the partner's encryption key, and the request's conditions at the time when they
       * were checked against the listing.
       */
      seal: z.strictObject({ partnerKey: hexOfLength(32), requirementHash: z.string(), everyReading: z.boolean() }).exactOptional(),
    })
    .exactOptional(),
});
/** The fields of an offer whose proof exists. `words` is the offer's JSON description, which is published on the chain. */
const proved = commonFields.extend({ statement: provedStatementSchema, words: z.string() });
const granted = proved.extend({
  context: hexUpTo(2048),
  grant: hexUpTo(64 * 1024),
  grantHash: hexOfLength(32),
  /** The encrypted key share of each proxy, in the order of the proxies. */
  shareBoxes: z.array(hexUpTo(4096)).min(1).max(255),
});

/** An owner's offer in each state of its workflow. */
export const saleWorkSchema = z.discriminatedUnion('state', [
  commonFields.extend({ state: z.literal('drafted') }),
  proved.extend({ state: z.literal('proved') }),
  granted.extend({ state: z.literal('granted') }),
  commonFields.extend({ state: z.literal('offered') }),
  commonFields.extend({ state: z.literal('ended'), outcome: z.enum(marketOutcomes) }),
]);
export type SaleWork = z.infer<typeof saleWorkSchema>;
/** The part of a sale's record from which its policy is chosen. */
export type SaleKind = { readonly listed?: SaleWork['listed'] };
export type GrantedWork = Extract<SaleWork, { state: 'granted' }>;

/** Returns the name under which an offer's record is stored. */
export const saleDocument = documentFamily('sale-', saleWorkSchema);

/** Returns the fields that an offer has in every state. */
export function commonSaleFields(sale: SaleWork) {
  const { version, offerId, requestId, datasetId, pseudonymIndex, positions, preview, recipient, listed, isCorrected } = sale;
  const optional = {
    ...(preview && { preview }),
    ...(recipient && { recipient }),
    ...(listed && { listed }),
    ...(isCorrected && { isCorrected }),
  };
  return { version, offerId, requestId, datasetId, pseudonymIndex, positions, ...optional };
}

export const isDraft = ({ state }: SaleWork): boolean => state !== 'offered' && state !== 'ended';

export function notMetError(what?: Sentence | null): AppError {
  return new AppError('OFFER_NOT_MET', {
    what: what ?? say`The data does not meet the request.`,
    consequence: 'Nothing was proved, offered or sent.',
    remedy: 'Check which condition fails. Choose other columns, other data or another request.',
  });
}

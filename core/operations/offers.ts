/** An owner's operations on offers, and the view of a trade that both sides share. */

import { z } from 'zod';
import { COLUMNS_MAX } from '../dataset/table/constants.ts';
import { SLOTS_MAX } from '../proofs/conditions/words.ts';
import { offerStates } from '../sharing/chain-reader.ts';
import { saleStates } from '../sharing/trade/market.ts';
import { titleLengthMax, unitLengthMax } from './datasets.ts';
import { query, task } from './operation.ts';
import { dryRunView, requirementWordsView } from './requests.ts';
import { address, errorView, final, id32, line, nothing, offerIdText, offerRef, requirementRef, roleName, seconds, wei } from './shapes.ts';
import { tradeSteps } from './trade-steps.ts';

export const offerStateName = z.enum([...new Set([...offerStates, ...saleStates])]);
export const partyName = z.enum(['me', 'owner', 'consumer', 'proxies', 'pkg', 'nobody']);
export const tradeStepName = z.enum([...tradeSteps.owner, ...tradeSteps.consumer]);
/** One trade, as this profile sees it. */
export const offerView = z.strictObject({
  offerId: offerIdText,
  side: roleName,
  requestId: id32,
  datasetId: id32,
  /** The dataset's name on this machine. Null if the dataset does not belong to this profile. */
  datasetName: line(200).nullable(),
  /** The state of this profile's own workflow for the offer or purchase. Null if no workflow has started. */
  workState: line(40).nullable(),
  chainState: offerStateName,
  waitsFor: partyName,
  /** The time by which the party in `waitsFor` must act, or null if there is no deadline. */
  dueAt: seconds.nullable(),
  owner: address,
  consumer: address,
  price: wei,
  deposit: wei,
  words: requirementWordsView.nullable(),
  /**
   * The offered columns and their precision, as the owner describes them. Null if that description does not match the proof.
   * Always null in version 1.
   */
  answer: z
    .array(z.strictObject({ title: line(titleLengthMax), unit: line(unitLengthMax), decimals: z.int(), rounded: z.boolean() }))
    .nullable(),
  outcome: line(40).nullable(),
  /** The steps that the chain would accept from this profile now. */
  possibleSteps: z.array(tradeStepName),
  obstacle: errorView.nullable(),
  received: z.boolean(),
});
export type OfferView = z.infer<typeof offerView>;
/** A paid trade and the time of its payment. */
export const paymentView = z.strictObject({ offer: offerView, atSeconds: seconds });
export type PaymentView = z.infer<typeof paymentView>;

const place = z
  .int()
  .min(0)
  .max(COLUMNS_MAX - 1);

export const offerOperations = {
  'requirement.offers': query(requirementRef, z.array(offerView)),
  /**
   * For each column that the request asks for, `columns` has the index of the matching column in the dataset.
   * If `columns` is null, the vault matches the columns by their titles.
   */
  'offer.dryRun': query(
    z.strictObject({ requestId: id32, datasetId: id32, columns: z.array(place.nullable()).max(SLOTS_MAX).nullable() }),
    dryRunView,
  ),
  'offer.make': task(
    z.strictObject({
      requestId: id32,
      datasetId: id32,
      columns: z.array(place).max(SLOTS_MAX).nullable(),
      acceptUnits: z.boolean().exactOptional(),
    }),
    offerView,
  ),
  'offer.continue': task(offerRef, offerView),
  'offer.list': query(nothing, z.array(offerView)),
  'offer.payments': query(nothing, z.array(paymentView)),
  'offer.get': query(offerRef, offerView),
  'offer.step': task(z.strictObject({ offerId: offerIdText, step: tradeStepName }), final, false),
} as const;

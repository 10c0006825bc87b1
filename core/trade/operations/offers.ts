/**
 * Declares the calls with which an owner makes offers, and with which both sides list and end their trades. `offerView` is the description
 * of a trade that the app and the command line show. In these schemas, `consumer` is the buyer, `words` holds a request's conditions, and a
 * profile is one member's keys and data.
 * Each call has a request schema and a response schema. The app runs `vault` calls in the process that holds the member's keys.
 * Its windows cannot make `noWindow` calls. See operation.ts for the details.
 */

import { z } from 'zod';
import { AppError } from '../../base/app-error.ts';
import { type Sentence, say } from '../../base/sentence.ts';
import { visibleText } from '../../base/visible-text.ts';
import { extentShape } from '../../dataset/table/extent.ts';
import { previewLevel, previewLevels } from '../../dataset/table/preview-shape.ts';
import { contributorView } from '../../platform/operations/network.ts';
import { noWindow, vault } from '../../platform/operations/operation.ts';
import { pageRequest, pageView, searchRequest } from '../../platform/operations/page.ts';
import {
  address,
  errorView,
  final,
  id32,
  line,
  localizedText,
  nothing,
  offerIdText,
  offerRef,
  periodText,
  requirementRef,
  roleName,
  seconds,
  wei,
} from '../../platform/operations/shapes.ts';
import { saleStates } from '../../platform/rules/market/market.ts';
import { termsOfUseView } from './catalogue.ts';
import { titleLengthMax, unitLengthMax } from './datasets.ts';
import { offeredData, passingPartView } from './parts.ts';
import { dryRunView, requirementDescriptionView } from './requests.ts';

/** The exceptional steps of the call `offer.step`, grouped by the side that takes them. `consumer` is the buyer. */
const tradeSteps = { owner: ['revoke', 'claim', 'expire'], consumer: ['refund'] } as const;
export type TradeStep = (typeof tradeSteps)['owner' | 'consumer'][number];

export function sideOfStep(step: TradeStep): 'owner' | 'consumer' {
  return tradeSteps.owner.some((own) => own === step) ? 'owner' : 'consumer';
}

export const offerStateName = z.enum(saleStates);
export const partyName = z.enum(['me', 'owner', 'consumer', 'proxies', 'pkg', 'nobody']);
export const tradeStepName = z.enum([...tradeSteps.owner, ...tradeSteps.consumer]);
/** The offered columns and their precision, as the owner describes them. Null if that description does not match the proof. */
const offeredColumns = z
  .array(z.strictObject({ title: line(titleLengthMax), unit: line(unitLengthMax), decimals: z.int(), rounded: z.boolean() }))
  .nullable();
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
  /** Set while the program makes the offer or completes the purchase, so the user has nothing to do. */
  isInProgress: z.literal(true).exactOptional(),
  /** Set while the user's offer, purchase or confirmation waits for the network. It is then sent automatically. */
  isQueued: z.literal(true).exactOptional(),
  /** The time by which the party in `waitsFor` must act, or null if there is no deadline. */
  dueAt: seconds.nullable(),
  owner: address,
  consumer: address,
  price: wei,
  deposit: wei,
  words: requirementDescriptionView.nullable(),
  /** Whether the buyer checks the readings on delivery, instead of demanding a proof of each. Missing if the request is unknown. */
  checkOnDelivery: z.boolean().exactOptional(),
  /** Set if the trade delivers the key under which an invited machine sends its periods, and no readings. */
  isKeyTrade: z.literal(true).exactOptional(),
  /**
   * Set if the data is sealed (end-to-end encrypted), so that no judge can check it.
   * `offer.list` with `records` omits this field for ended purchases.
   */
  sealed: z.literal(true).exactOptional(),
  /** Set for a trade on the first market (docs/spec/version-1.md). It has no steps, no conditions and no evidence. */
  isOnFirstMarket: z.literal(true).exactOptional(),
  /** The offered columns. Null in `offer.list`, and on the first market. */
  answer: offeredColumns,
  outcome: line(40).nullable(),
  /** The steps that the chain would accept from this profile now. */
  possibleSteps: z.array(tradeStepName),
  obstacle: errorView.nullable(),
  received: z.boolean(),
  /** Set if the received data fails a quality test. It is the index of that test in `testsAsked(words)`. */
  failedTest: z.int().exactOptional(),
  /** The index of the first slot, from the ninth on, whose received column differs from the offer or misses a condition. */
  falseColumn: z.int().exactOptional(),
  /** Set for the buyer if an open offer cannot be bought, because it lacks the promise or the proofs of the quality tests. */
  lacksTests: z.enum(['not-promised', 'not-proved']).exactOptional(),
  /** The offer on its market. Missing if the offer is not recorded, or if the chain was not read. */
  sale: z
    .strictObject({
      state: z.enum(saleStates),
      /** The roles that this profile has in the trade. */
      sides: z.array(roleName),
      /** The deadline of the state, or the time at which the trade ended. */
      atSeconds: seconds,
      hasTimedOut: z.boolean(),
      /** Set if the offer is `unsold` because its owner took it back. */
      isTakenBack: z.literal(true).exactOptional(),
      /**
       * A network can start with one key service, which also judges disputed sales, and later split it among several companies.
       * Market contracts from before that split have another judge. This field is true if the offer is on such a market.
       */
      isEarlierMarket: z.boolean(),
    })
    .exactOptional(),
  /**
   * What this profile has stored about the trade besides `workState`. `reason` says why the buyer refused the data.
   */
  record: z
    .strictObject({
      outcome: z.enum(saleStates).nullable(),
      reason: z.string().overwrite(visibleText).nullable(),
      /** `stored` once a majority of the judges has stored the buyer's complaint. */
      complaint: z.enum(['due', 'stored']).exactOptional(),
      received: z.boolean(),
    })
    .exactOptional(),
});
export type OfferView = z.infer<typeof offerView>;
/** A paid trade and the time of its payment. */
export const paymentView = z.strictObject({ offer: offerView, atSeconds: seconds });
export type PaymentView = z.infer<typeof paymentView>;

/** What an owner says about an offer, and the notes on its columns (core/trade/rules/offer-notes.ts). Only `columns` is proved. */
export const statedView = z.strictObject({
  columns: offeredColumns,
  terms: termsOfUseView,
  extent: extentShape.nullable(),
  /** Set if the offer is sealed. Its size, rounding and outliers are then known only after decryption. */
  sealed: z.literal(true).exactOptional(),
  notes: z
    .strictObject({
      doubts: z.array(localizedText),
      outliers: z.array(localizedText),
      rounding: z.array(localizedText),
      isRounded: z.boolean(),
      isCoarse: z.boolean(),
    })
    .nullable(),
  /** The hash of this description. An owner can replace an open offer, so a buyer names the description that it agrees to. */
  described: id32.exactOptional(),
  /** The level of the offer's preview. It is `unknown` if this program cannot check it. */
  preview: z.enum([...previewLevels, 'unknown']).exactOptional(),
  /**
   * Set if the request has quality tests. A `promised` offer is checked on delivery, because its request demands no proofs of the tests.
   * With `partly-proved`, it demands proofs of only some. An offer that is `not-promised` or `not-proved` cannot be bought.
   */
  tests: z.enum(['not-promised', 'promised', 'not-proved', 'proved', 'partly-proved']).exactOptional(),
});
export type StatedView = z.infer<typeof statedView>;

/** The parties that an owner or a buyer must trust. */
const tradeTrustView = z.strictObject({
  /** `needed` of these companies check the data after a complaint. Without one, they pay the owner after `days` days. */
  judges: z.strictObject({ names: z.array(z.string()), needed: z.int(), days: z.int() }),
  /** Whether the network's single key service was later split among several companies. Only then do its markets have different judges. */
  isSplit: z.boolean(),
  /** The company that judges sales on markets from before the split. Null if there is none. */
  earlierJudge: z.string().nullable(),
  contributors: z.array(contributorView),
  qualityContributors: z.array(contributorView).optional(),
  /** Whether this profile has an offer or a purchase. */
  hasTraded: z.boolean(),
});
export type TradeTrustView = z.infer<typeof tradeTrustView>;

/** The position of a column. The handler checks that the dataset has this position. */
const columnPosition = z.int().min(0);

/** What a list of received data says about data that was ordered from a listing. */
export const orderedDataFields = {
  /** Set if the data was ordered from the catalogue. */
  listingTitle: line(120).exactOptional(),
  /** Set if the data is the key of a channel, and has no readings. */
  isKeyTrade: z.literal(true).exactOptional(),
};

export const offerOperations = {
  /**
   * For each column that the request asks for, `columns` has the index of the matching column in the dataset.
   * If `columns` is null, the program matches the columns by their titles.
   * If the data fails a quality test, `passingPart` is a part without the faults that meets the whole request.
   */
  'offer.dryRun': vault.query(
    offeredData.extend({ columns: z.array(columnPosition.nullable()).nullable() }),
    dryRunView.extend({ words: requirementDescriptionView, requestHash: id32, passingPart: passingPartView.nullable() }),
    ['offers'],
  ),
  /**
   * Makes an offer. The offered data is first cut, uploaded and recorded, if that is needed.
   * `acceptOverlap` confirms that no exclusive trade has the same readings.
   * `requestHash` names the request that the owner has seen or checked. The offer fails if the chain shows another one.
   */
  'offer.make': vault.task(
    offeredData.extend({
      acceptOverlap: z.boolean().exactOptional(),
      acceptUnits: z.boolean().exactOptional(),
      preview: previewLevel.exactOptional(),
      requestHash: id32.optional(),
    }),
    offerView,
    { renewsMembership: true },
  ),
  'offer.continue': vault.task(offerRef, offerView, { renewsMembership: true }),
} as const;

export const tradeOperations = {
  /** Lists the offers for a request in which this profile takes part, or those of `everybody`. `sales` counts the owner's earlier sales. */
  'requirement.offers': vault.query(
    requirementRef.extend({ everybody: z.boolean().exactOptional() }),
    z.array(
      offerView.extend({ stated: statedView.exactOptional(), sales: z.strictObject({ paid: z.int(), atFault: z.int() }).exactOptional() }),
    ),
    ['requirements', 'offers'],
  ),
  'market.stated': vault.query(offerRef, statedView, ['offers']),
  /** Lists the trades of both sides. `wei` is the sum of the prices of all trades that pass the filters (offer-states.ts). */
  'offer.list': vault.query(
    searchRequest.extend({
      side: roleName.optional(),
      state: z.enum(['running', 'standing', 'under-way', 'my-turn', 'locked', 'ended', 'paid']).optional(),
      offerId: offerIdText.optional(),
      /** Lists the trades of this dataset and of its parts. */
      datasetId: id32.optional(),
      requestId: id32.optional(),
      person: address.optional(),
      /**
       * Lists only the trades that this profile has stored, by id and without names and conditions.
       * `side` is then the only filter.
       */
      records: z.enum(['alone', 'with-chain']).optional(),
    }),
    pageView(offerView).extend({ wei }),
    ['offers'],
    { filtersByDataset: true },
  ),
  /**
   * Lists the paid trades, newest first. Without `limit`, the result is a complete statement.
   * If the chain is unreachable, such a statement says in `asOfMs` how old its data is.
   */
  'offer.payments': vault.query(
    pageRequest.extend({ side: roleName.optional(), period: periodText.optional() }),
    pageView(paymentView).extend({ wei, asOfMs: z.int().exactOptional() }),
    ['offers'],
  ),
  /**
   * Sums the paid trades by month, newest first. A year with several months has an entry too.
   * `isFound` says that a trade has the words of `search`.
   */
  'offer.earnings': vault.query(
    z.strictObject({ side: roleName, search: z.string().optional() }),
    z.array(z.strictObject({ period: periodText, count: z.int(), wei, isFound: z.boolean() })),
    ['offers'],
  ),
  'offer.get': vault.query(offerRef.extend({ side: roleName.exactOptional(), everybody: z.boolean().exactOptional() }), offerView, [
    'offers',
  ]),
  'offer.trust': noWindow.query(nothing, tradeTrustView, []),
  /** Ends a trade. Fails unless the trade has ended in the way that the step asks for. */
  'offer.step': vault.task(z.strictObject({ offerId: offerIdText, step: tradeStepName }), final, {
    cancellable: false,
    renewsMembership: true,
    sendsTransaction: true,
  }),
} as const;

/** Explains why an exclusive request cannot be answered with a dataset that has a listing or a share. */
export const onSaleRefusal = {
  what: say`This request is exclusive, but the dataset is on sale or shared.`,
  remedy: say`End its sale and its shares first, or offer another dataset.`,
};

/** Returns the error for data that cannot get a listing or a share, because it is in an exclusive trade. */
export function notForSaleError(what: Sentence): AppError {
  return new AppError('LISTING_EXCLUSIVE', {
    what,
    consequence: 'Nothing was published.',
    remedy: 'Take the exclusive offer back, or wait until the exclusive period has ended.',
  });
}

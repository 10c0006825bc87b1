/**
 * A listing offers a dataset, or a feed (a machine's readings, period by period), at a fixed price, where 0 means free
 * (docs/spec/catalogue.md). This file declares the calls with which owners publish listings, and buyers search and order them.
 * Each call has a request schema and a response schema. The app runs `vault` calls in the process that holds the member's keys.
 * See operation.ts for the details.
 */

import { z } from 'zod';
import { type LocalizedText, say } from '../../../base/sentence.ts';
import { takes } from '../../../dataset/table/cut-choice.ts';
import { nameByColumns } from '../../../dataset/table/exported.ts';
import { previewLevel } from '../../../dataset/table/preview-shape.ts';
import { workingHoursSchema } from '../../../dataset/working-hours.ts';
import { demandedName } from '../../../platform/operations/confirmed-names.ts';
import { vault } from '../../../platform/operations/operation.ts';
import { pageView, searchRequest } from '../../../platform/operations/page.ts';
import {
  address,
  datasetRef,
  done,
  errorView,
  id32,
  line,
  localizedText,
  nothing,
  offerIdText,
  seconds,
  seriesName,
  wei,
} from '../../../platform/operations/shapes.ts';
import { figure, range } from '../../../platform/operations/viewer.ts';
import { depositOf } from '../../../platform/rules/market/market.ts';
import { catalogueEntryView } from '../../../trade/operations/catalogue.ts';
import { offerContentsView } from '../../../trade/operations/parts.ts';
import { previewView } from '../../../trade/operations/previews.ts';
import type { ReceivedView } from '../../../trade/operations/purchases.ts';
import { requirementDescriptionView } from '../../../trade/operations/requests.ts';

/** Who may buy: every member, the buyers whom the owner approves, or those who have the link. */
export const admitted = z.enum(['all', 'approved', 'link']);
export type Admitted = z.infer<typeof admitted>;

export function describeRefusalEffect(admits: Admitted): LocalizedText {
  if (admits === 'all')
    return say`A refusal applies only to this account (pseudonym) of the buyer. The same buyer can still buy with another account, because the listing is public.`;
  return say`A refusal applies only to this account (pseudonym) of the buyer. If the buyer uses a new account, that account needs your approval. Your other buyers are not affected.`;
}

/**
 * The owner's consent that the app's background process (the delegate) keeps selling a copy of the dataset while the app is locked.
 * The app's main process handles this field.
 */
export const keepsSelling = z.boolean().optional();

/** The most that the app gives its delegate for the network's fees: one coin. */
export const DELEGATE_FEE_RESERVE = 10n ** 18n;

/** A deposit is returned after each sale, so the delegate gets enough for three deposits on its most expensive dataset. */
export const saleDeposits = (price: bigint): bigint => 3n * depositOf({ price });

/** A listing's id, or its link. */
export const listingName = z.string().max(400);
const listingRef = z.strictObject({ listingId: id32 });

/** How a feed is cut into periods and rows. `zone` is set only for periods of a day that follow a named zone. */
export const cadenceView = z.strictObject({
  periodSeconds: z.int(),
  zone: line(100).nullable(),
  every: z.strictObject({ ms: z.int(), take: z.enum(takes) }).nullable(),
  firstMs: z.int(),
  /** The columns that reduce an interval to one value by another rule than `every.take`. */
  takes: z.array(z.strictObject({ title: line(300), take: z.enum(takes) })),
  hours: workingHoursSchema.nullable(),
});
export type CadenceView = z.infer<typeof cadenceView>;

/** A run of consecutive periods of a feed that have the same state. Seller and subscriber each have their own states. */
export const periodRun = z.strictObject({
  startMs: z.int(),
  endMs: z.int(),
  state: z.string(),
  count: z.int(),
});
export type PeriodRun<State extends string> = z.infer<typeof periodRun> & { state: State };

export const periodDetails = periodRun.omit({ count: true }).extend({
  reason: localizedText.nullable(),
  /** The member's trades of this period, oldest first. A feed has one for each subscriber. */
  offerIds: z.array(offerIdText),
  /**
   * The reading or the gap that broke the feed's promise. For a reading, `from` equals `to`. For a gap, `value` and `bound` are null.
   * They are also null for readings that fail a quality test.
   */
  cause: range.extend({ series: seriesName.nullable(), value: figure, bound: figure, failsTest: z.literal(true).optional() }).nullable(),
});
export type PeriodDetails<State extends string> = z.infer<typeof periodDetails> & { state: State };

const proofState = z.enum(['proved', 'on-delivery', 'none']);

/** How complete one column of a period is. core/features/feeds/rules/coverage.ts explains the fields. */
export const columnCoverageView = z.strictObject({
  title: line(300),
  values: z.int(),
  expected: z.int().nullable(),
  coverage: z.number().nullable(),
  gaps: z.int().nullable(),
  longestGapMs: z.int(),
  longestGapFromMs: z.int(),
  coverageProof: proofState,
  gapProof: proofState,
});

/** What a feed's owner has chosen to promise. The feed's conditions are derived from these values. `coverage` is in percent. */
export const promiseView = z.strictObject({
  between: z.array(z.strictObject({ title: line(300), low: line(1024), high: line(1024) })),
  minRows: z.number(),
  coverage: z.number().nullable(),
  maxGapSeconds: z.number().nullable(),
});

/** One version of a listing's price and promises. The price of a feed is for one period. */
export const pricedView = z.strictObject({
  listingId: id32,
  version: z.int(),
  link: line(400),
  price: wei,
  admits: admitted,
  needsApproval: z.boolean(),
  everyReading: z.boolean(),
  conditions: requirementDescriptionView,
  /** The conditions with the listing's quality tests, as an order would publish them. Missing without tests. */
  testedConditions: requirementDescriptionView.optional(),
  /** How many number columns have a test that a stuck sensor fails, and how many there are. Missing if none has. */
  alive: z.strictObject({ tested: z.int(), columns: z.int() }).optional(),
  description: line(2000),
  /** Notes on outliers that the owner's import treated as missing values. */
  outliers: z.array(localizedText),
  /** Which columns of a feed are converted or absent. */
  columnNotes: z.array(localizedText),
  preview: previewLevel.nullable(),
  feed: cadenceView.nullable(),
  /** A feed sells only the periods that it has recorded within this time after their end. */
  recordWithinSeconds: z.int().nullable(),
  /** The usual time between a feed's rows, as the owner states it without proof. */
  sampleMs: z.number().nullable(),
  ended: z.boolean(),
});
export type PricedView = z.infer<typeof pricedView>;

/** An entry of the catalogue. `priced` is null without a price. A feed has no dataset, and its `rows` are those of a typical period. */
export const entryView = catalogueEntryView.extend({ owner: address, datasetId: id32.nullable(), priced: pricedView.nullable() });
export type EntryView = z.infer<typeof entryView>;

export const listingBuyerView = z.strictObject({
  buyer: address,
  state: z.enum(['asking', 'admitted', 'refused']),
  /** Whether the buyer has an open request for the listing. */
  isActive: z.boolean(),
  version: z.int(),
  /** Set if the newest version has quality tests, and the buyer's order has none. */
  withoutTests: z.literal(true).exactOptional(),
  openOffers: z.int(),
  paid: z.int(),
  earned: wei,
});
export type ListingBuyerView = z.infer<typeof listingBuyerView>;

/** Why a listing waits for its owner (docs/spec/catalogue.md#suspended-listings). */
const suspension = z.enum(['original', 'corrected', 'restored']);
export type Suspension = z.infer<typeof suspension>;

export const ownListingView = entryView.extend({
  priced: pricedView,
  buyers: z.array(listingBuyerView),
  earned: wei,
  /** Why the listing is not published, or why a buyer gets no offer. */
  obstacle: errorView.nullable(),
  suspended: suspension.exactOptional(),
});
export type OwnListingView = z.infer<typeof ownListingView>;

/** The purchase of a listed dataset. It is `waiting` until the owner's program has made its offer. */
export const orderView = z.strictObject({
  requestId: id32,
  listingId: id32,
  title: line(120),
  owner: address,
  price: wei,
  state: z.enum(['waiting', 'buying', 'paid', 'refunded', 'lapsed', 'cancelled']),
  deadline: seconds,
  offerId: offerIdText.nullable(),
  /** Why the purchase waits, why an offer was not bought, or why the paid data is missing on this computer. */
  reason: localizedText.nullable(),
  obstacle: errorView.nullable(),
});
export type OrderView = z.infer<typeof orderView>;

/**
 * Counts of a feed's periods. `periods` counts all that have ended, except unsold ones outside the working hours.
 * Of these, `ordered` were wanted by a subscriber, `delivered` were paid for, and `failed` were judged to be wrong.
 */
const deliveryCounts = z.strictObject({ periods: z.int(), ordered: z.int(), delivered: z.int(), failed: z.int() });

/** A feed's deliveries of the last 30 days in UTC, from the chain. */
export const trackRecordView = deliveryCounts.extend({
  /** The end of the newest period that was ever delivered. */
  deliveredUntilMs: z.int().nullable(),
  /** Oldest first. */
  days: z.array(deliveryCounts.extend({ day: z.iso.date() })),
});
export type TrackRecordView = z.infer<typeof trackRecordView>;

/** A small chart of one column: the least and the greatest value of each group of consecutive rows. */
const thumbnailView = z.strictObject({ title: line(100), unit: line(100), ranges: z.array(z.tuple([z.number(), z.number()]).nullable()) });

const depositsView = z.strictObject({ limit: wei, locked: wei });

/**
 * Who can read a share. `partners`: only its owner and partners who were confirmed by code. `unconfirmed`: sealed, without a partner yet.
 * `vouched`: sealed, but the authorities vouch for a partner. `operator`: not sealed.
 */
export const shareReadersView = z.strictObject({ level: z.enum(['partners', 'unconfirmed', 'vouched', 'operator']), text: localizedText });
export type ShareReadersView = z.infer<typeof shareReadersView>;

/** What the partner has seen and accepts. A free share without terms needs none of it. A feed with a price needs a budget. */
export const shareConsent = z.strictObject({ price: wei.optional(), terms: id32.optional(), budget: wei.optional() });

export const listingOperations = {
  /** The whole catalogue, with and without prices. `quantities` lists what its columns measure, for the filter. */
  'listing.search': vault.query(
    searchRequest.extend({
      quantity: z.string().max(100).optional(),
      /** Pairs of a quantity and its name in the user's language, which `search` finds too. */
      quantityNames: z
        .array(z.tuple([z.string().max(100), z.string().max(100)]))
        .max(100)
        .optional(),
      /** Matches the entries that have data within these days. A running feed reaches into the future. */
      from: z.iso.date().optional(),
      to: z.iso.date().optional(),
      priceMax: wei.optional(),
      kind: z.enum(['dataset', 'feed']).optional(),
      /** Matches the listings that test at least one column for a stuck sensor. */
      alive: z.literal(true).optional(),
    }),
    pageView(entryView).extend({ quantities: z.array(line(100)) }),
    ['catalogue', 'listings'],
  ),
  /** Returns the newest version of a listing. If the listing is not in the catalogue, the caller must give its link. */
  'listing.get': vault.query(z.strictObject({ listing: listingName }), entryView.extend({ priced: pricedView }), ['listings']),
  'listing.preview': vault.query(z.strictObject({ listing: listingName }), previewView.nullable(), []),
  /** The small chart for a list. The program remembers it for each version. */
  'listing.thumbnail': vault.query(listingRef.extend({ version: z.int().min(1) }), thumbnailView.nullable(), []),
  /** Returns a feed's recent deliveries, or null if the listing is for a dataset. */
  'listing.trackRecord': vault.query(z.strictObject({ listing: listingName }), trackRecordView.nullable(), []),
  /**
   * Suggests conditions that the dataset meets, in round numbers.
   * `proofs` is the number of proofs needed for all readings of the columns in those conditions.
   * `original.isIncluded` says whether the current listing also sells the imported file. `entry` and `outliers` are what buyers would read.
   */
  'listing.suggest': vault.query(
    datasetRef,
    z.strictObject({
      conditions: requirementDescriptionView,
      proofs: z.int(),
      original: offerContentsView.shape.original,
      entry: catalogueEntryView,
      outliers: pricedView.shape.outliers,
    }),
    [],
  ),
  /**
   * Runs the test `healthy` on each number column. It is suggested for the columns without an `objection`, and `conditions` has it for
   * them. The request's `conditions` default to those of `listing.suggest`. `testRecords` is null if the network cannot prove tests.
   */
  'listing.suggestTests': vault.query(
    datasetRef.extend({ conditions: requirementDescriptionView.optional() }),
    z.strictObject({
      columns: z.array(z.strictObject({ title: line(300), unit: line(100), passes: z.boolean(), objection: localizedText.nullable() })),
      conditions: requirementDescriptionView,
      testRecords: address.nullable(),
    }),
    [],
  ),
  /**
   * Gives a dataset a price, or makes a new version of its listing. Records the dataset if needed.
   * A new version keeps each setting that is omitted. The defaults below are those of a new listing.
   */
  'listing.add': vault.task(
    datasetRef.extend({
      /** The default names the first columns. */
      title: z.string().optional(),
      description: z.string().optional(),
      keywords: z.array(z.string()).optional(),
      price: wei,
      /** The default is null, which shows no readings. */
      preview: previewLevel.nullable().optional(),
      /** The default is `all`. */
      admits: admitted.optional(),
      /** Whether buyers of a listing that is available only by link also need approval. */
      needsApproval: z.boolean().optional(),
      /** The default is true if the proofs would take too long (`exceedsProvingBudget`). */
      checkOnDelivery: z.boolean().optional(),
      /** They may have quality tests. The default is what `listing.suggest` returns, which has none. */
      conditions: requirementDescriptionView.optional(),
      /** Whether buyers also get the original file. The default is false. Either value ends the suspension `original`. */
      original: z.boolean().optional(),
      /** Keeps selling readings that were corrected, which ends the suspension `corrected`. */
      uncorrected: z.boolean().optional(),
    }),
    ownListingView,
    { windowRequest: (request) => request.extend({ keepsSelling }) },
  ),
  'listing.end': vault.action(listingRef, done),
  /** The user's listings of datasets. Feeds have their own list. */
  'listing.mine': vault.query(searchRequest.extend({ datasetId: id32.optional() }), pageView(ownListingView), ['listings'], {
    filtersByDataset: true,
  }),
  'listing.approve': vault.action(listingRef.extend({ buyer: address, approved: z.boolean() }), done),
  /** Returns how much the program may lock in deposits for automatic offers, and how much is locked now. */
  'listing.deposits': vault.query(nothing, depositsView, ['listings']),
  'listing.limitDeposits': vault.action(z.strictObject({ limit: wei }), depositsView),
} as const;

/** What the buyer has seen and accepts. The operation fails if the listing has another version or other terms. */
export const acceptedListing = z.strictObject({
  listing: listingName,
  version: z.int().optional(),
  terms: id32.optional(),
  /** An owner could sign two listings with one version, so the price that the buyer saw is checked too. */
  price: wei.optional(),
  ownerName: demandedName,
  pseudonymIndex: z.int().min(0),
});

export const orderOperations = {
  /**
   * Orders a listed dataset, and waits up to `waitSeconds` for the purchase to end. After that, the purchase continues in the background.
   * `price` is required, because an order has no budget that limits its cost.
   */
  'order.place': vault.task(acceptedListing.extend({ price: wei, waitSeconds: z.int().min(0) }), orderView),
  /** `withoutData` leaves out the orders whose data is in `received.list`. */
  'order.list': vault.query(
    searchRequest.extend({ listingId: id32.optional(), withoutData: z.boolean().optional() }),
    pageView(orderView),
    ['received', 'orders'],
  ),
  'order.cancel': vault.task(z.strictObject({ requestId: id32 }), orderView, { cancellable: false }),
} as const;

/** Returns the buyer's own name for the data, the title of its listing or request, the name of the owner's file, or its columns. */
export function receivedName({ title, listingTitle, words, fileName, columns }: ReceivedView): string {
  return title || listingTitle || words?.title || fileName || nameByColumns(columns.map(({ type, name }) => ({ kind: type, title: name })));
}

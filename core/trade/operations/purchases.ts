/**
 * Declares the calls with which a buyer accepts and confirms offers, and lists, checks and exports the received data.
 * The buyer's request for data is called a `requirement` here, and the fields named `words` hold its published conditions.
 * Each call has a request schema and a response schema. The app runs `vault` calls in the process that holds the member's keys.
 * Its windows cannot make `noWindow` calls. See operation.ts for the details.
 */

import { z } from 'zod';
import { say } from '../../base/sentence.ts';
import { exportFormats } from '../../dataset/table/exported.ts';
import { extentShape } from '../../dataset/table/extent.ts';
import { confirmedNameView, demandedName } from '../../platform/operations/confirmed-names.ts';
import { noWindow, vault } from '../../platform/operations/operation.ts';
import { pageView, searchRequest } from '../../platform/operations/page.ts';
import {
  address,
  descriptionPath,
  done,
  id32,
  languageName,
  line,
  localizedText,
  nothing,
  offerIdText,
  offerRef,
  path,
  sentenceLengthMax,
  wei,
} from '../../platform/operations/shapes.ts';
import { termsOfUseView } from './catalogue.ts';
import { columnView, datasetView } from './datasets.ts';
import { offerView, orderedDataFields } from './offers.ts';
import { requirementDescriptionView } from './requests.ts';

export const receivedView = z.strictObject({
  offerId: offerIdText,
  requestId: id32,
  datasetId: id32,
  fileName: line(255),
  fileBytes: z.int(),
  fileSha256: id32,
  rows: z.int(),
  columns: z.array(columnView),
  owner: address,
  state: line(40),
  words: requirementDescriptionView.nullable(),
  ...orderedDataFields,
  /** The name that the buyer has given to the purchase. */
  title: line(200).optional(),
  tags: datasetView.shape.tags.optional(),
});
export type ReceivedView = z.infer<typeof receivedView>;
/** The result of comparing received data with the values on the chain. The local values are recomputed for every call. */
export const onlySigned = say`This period was sent without a trade of its own. It has only its owner's signature: no proof covers it, and the blockchain has no record of it.`;

export const checksView = z.strictObject({
  /** Set for a period that was sent without a trade of its own. `chain` is then the value that the owner has signed. */
  isOnlySigned: z.literal(true).exactOptional(),
  checks: z.array(z.strictObject({ what: line(80), local: line(200), chain: line(200), holds: z.boolean() })),
});

/** The origin of received data (core/program/received/origin.ts). */
export const originView = z
  .strictObject({
    owner: address,
    /** The owner's confirmed name at the time of payment. If it had none then, this is its current confirmed name. */
    confirmed: confirmedNameView.nullable(),
    words: requirementDescriptionView,
    price: wei,
    extent: extentShape,
    isAsStated: z.boolean().nullable(),
    hasFalsePreview: z.literal(true).exactOptional(),
    failedTest: offerView.shape.failedTest,
    falseColumn: offerView.shape.falseColumn,
    /** Set for a period that was sent without a trade of its own. `words` is then the request of the key trade. */
    isOnlySigned: z.literal(true).exactOptional(),
    terms: termsOfUseView,
    doubts: z.array(localizedText),
    outliers: z.array(localizedText),
    rounding: z.array(localizedText),
    concealed: z.array(localizedText),
    /** The columns that get another name or unit if the data is saved as requested. */
    renamed: z.array(z.strictObject({ from: line(sentenceLengthMax), to: line(sentenceLengthMax) })),
  })
  .nullable();

/**
 * A note next to a saved file says where the file comes from. This schema describes the input for that note.
 * `conditions` is the request's text as the window or the command shows it.
 */
export const originNoteOptions = z.strictObject({ language: languageName, conditions: z.string().max(100_000) });

export const notePathOf = (file: string): string => `${file}.about.txt`;

/** The request to save received data. With `keepsExisting`, the call fails instead of replacing a file. */
const saving = offerRef.extend({ path, note: originNoteOptions.exactOptional(), keepsExisting: z.boolean().exactOptional() });
/** In the app, `path` is null if the user cancels the save dialog. */
const saved = z.strictObject({ path: path.nullable(), bytes: z.int().exactOptional() });
const exported = saved.extend({ notes: z.array(localizedText).exactOptional(), description: descriptionPath });

const days = extentShape.shape.period.unwrap();

/** The reasons why `requirement.export` can omit a purchase from its table. */
export const leftOutReasons = ['refunded', 'disputed', 'not-received', 'deleted', 'columns-unknown'] as const;

export const purchaseOperations = {
  /**
   * Remembers which offers the user has seen. `described` is the hash of an offer's description.
   * Buying one of these offers fails if its owner has replaced it since.
   */
  'purchase.read': noWindow.action(z.strictObject({ offers: z.array(offerRef.extend({ described: id32 })) }), done, {
    renewsMembership: true,
  }),
  'purchase.fetch': vault.task(offerRef, offerView, { renewsMembership: true }),
  /**
   * `terms` is the hash of the terms of use that the buyer agrees to, and `described` is as in `purchase.read`.
   * The purchase is confirmed once the data passes its checks, unless `confirms` is false.
   */
  'purchase.accept': vault.task(
    offerRef.extend({
      terms: id32.exactOptional(),
      described: id32.exactOptional(),
      ownerName: demandedName,
      confirms: z.boolean().exactOptional(),
    }),
    offerView,
    { renewsMembership: true },
  ),
  'purchase.receive': vault.task(offerRef, offerView, { renewsMembership: true }),
  'purchase.confirm': vault.task(offerRef, offerView, { renewsMembership: true }),
} as const;

export const receivedOperations = {
  /** Lists received data, newest first. With `withSent`, the periods that were sent without a trade of their own come first. */
  'received.list': vault.query(
    searchRequest.extend({ offerId: offerIdText.optional(), withSent: z.boolean().optional() }),
    pageView(receivedView),
    ['received'],
  ),
  /** Renames received data, and removes and then adds tags, in this home only. */
  'received.label': vault.action(
    offerRef.extend({ title: z.string().optional(), add: z.array(z.string()).optional(), remove: z.array(z.string()).optional() }),
    z.strictObject({ title: receivedView.shape.title, tags: datasetView.shape.tags }),
  ),
  'received.tags': vault.query(nothing, datasetView.shape.tags, ['received']),
  /** Lists the newest few purchases from an owner that have days of `period`, each with those days. */
  'received.overlaps': vault.query(
    z.strictObject({ owner: address, period: days }),
    z.array(offerRef.extend({ name: z.string(), period: days })),
    ['received'],
  ),
  'received.check': vault.task(offerRef, checksView),
  /**
   * Copies the owner's original file, which the owner has named `name`. Without one, writes the table (`isTable`), as CSV unless the path
   * ends in .xlsx or .parquet.
   * `isUnchecked` is true for an original, because conditions and tests cover only the table.
   */
  'received.save': vault.task(
    saving,
    saved.extend({
      name: z.string().exactOptional(),
      sha256: id32.exactOptional(),
      isUnchecked: z.boolean().exactOptional(),
      isTable: z.boolean().exactOptional(),
    }),
    {
      saveAs: 'received.csv',
      windowRequest: (request) => request.omit({ path: true }),
    },
  ),
  /**
   * Converts the table to `format`, and writes a `description` of its columns next to the file.
   * With `forPrograms`, the names of the columns have the codes of their units.
   */
  'received.export': vault.task(
    saving.extend({ format: z.enum(exportFormats), asRequested: z.boolean().exactOptional(), forPrograms: z.boolean().exactOptional() }),
    exported,
    { saveAs: 'received', windowRequest: (request) => request.omit({ path: true }) },
  ),
  'market.origin': vault.query(offerRef, originView, []),
  /** Deletes received data from this computer. The purchase and its terms of use stay in the lists. */
  'received.delete': vault.action(offerRef, done),
} as const;

export const requestExportOperations = {
  /**
   * Writes all purchases of a request as one table, in the request's names and units.
   * The table's column `purchase` gives each row's position in `purchases`, starting at 1. The app's save dialog suggests `name`.
   */
  'requirement.export': vault.task(
    saving.omit({ offerId: true }).extend({ requestId: id32, format: z.enum(exportFormats), name: z.string().optional() }),
    exported.extend({
      purchases: z
        .array(
          offerRef.extend({ owner: address, ownerName: z.string().nullable(), seller: z.string(), rows: z.int(), terms: id32.nullable() }),
        )
        .exactOptional(),
      leftOut: z.array(offerRef.extend({ reason: z.enum(leftOutReasons), text: localizedText })).exactOptional(),
    }),
    { saveAs: 'purchases', windowRequest: (request) => request.omit({ path: true }), renewsMembership: true },
  ),
} as const;

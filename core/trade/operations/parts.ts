/**
 * A part is a dataset that holds chosen columns and a time range of another one, so that an owner need not sell more than a buyer asks for.
 * The selection is called a cut. This file declares the calls that make a part, and that show in advance what a part or an offer would
 * contain. operation.ts explains the notation.
 */

import { z } from 'zod';
import { cutChoice } from '../../dataset/table/cut-choice.ts';
import { noWindow, standalone, vault } from '../../platform/operations/operation.ts';
import { datasetRef, errorView, id32, line, localizedText } from '../../platform/operations/shapes.ts';
import { columnView, datasetView, importReport } from './datasets.ts';

/**
 * Chooses the part to offer. An empty choice includes only what the request asks for.
 * `columns` adds columns, a time range narrows the request's range, and `original` adds the imported file.
 * `whole` offers all columns and rows instead, and can be combined only with `original`.
 */
export const partChoice = cutChoice.extend({ whole: z.boolean().optional(), original: z.boolean().optional() });
export type PartChoice = z.infer<typeof partChoice>;

/** What a part holds. The `source` of a column is its position in the dataset that is cut. */
export const contentsView = z.strictObject({
  columns: z.array(columnView.extend({ rounded: z.boolean() })),
  rows: z.int(),
  period: z.strictObject({ firstMs: z.number(), lastMs: z.number() }).nullable(),
  firstRows: z.array(z.array(line(200))),
  /** Notes on what is rounded, and on data that is omitted although the user did not exclude it. */
  notes: z.array(localizedText),
});
export type ContentsView = z.infer<typeof contentsView>;

/**
 * Selects the data for an offer. For each requested column, `columns` has the position of the matching column in the dataset.
 * If it is null, the columns are matched by title.
 */
export const offeredData = z.strictObject({
  requestId: id32,
  datasetId: id32,
  columns: z.array(z.int().min(0)).nullable(),
  /** The default is the empty choice: only the requested columns and period, without the original file. */
  part: partChoice.optional(),
});

/** The longest part of a dataset that passes the quality tests of a request. */
export const passingPartView = z.strictObject({ cut: cutChoice, rows: z.int() });
export type PassingPartView = z.infer<typeof passingPartView>;

export const offerContentsView = contentsView.extend({
  /** The cut that gives the offered table. */
  cut: cutChoice,
  /** The positions of the columns that answer the request. */
  asked: z.array(z.int()),
  /** The dataset that would be offered. Null if the part has not been made yet. */
  offeredId: id32.nullable(),
  isRecorded: z.boolean(),
  /** An estimate of how long this computer still has to prove readings and quality tests for the offer. */
  provingSeconds: z.number(),
  /** The file that the dataset holds, and what that file holds beyond the offered table. */
  original: z.strictObject({ name: line(255), bytes: z.int(), isIncluded: z.boolean(), beyond: z.array(localizedText) }).nullable(),
  becomesPublic: z.array(localizedText),
  /**
   * Why the offer conflicts with an exclusive trade (core/trade/rules/exclusivity.ts).
   * For `unknown`, the owner must confirm that there is no conflict.
   */
  conflict: z.enum(['reserved', 'sold', 'offered', 'listed', 'unknown']).nullable(),
});
export type OfferContentsView = z.infer<typeof offerContentsView>;

const cutRequest = datasetRef.extend({ cut: cutChoice });

export const partOperations = {
  /** Makes a part. The same cut of the same dataset gives the existing part, which keeps its name. Works offline. */
  'dataset.cut': standalone.task(
    cutRequest.extend({ name: z.string().min(1).optional() }),
    datasetView.extend({ report: importReport, isNew: z.boolean() }),
  ),
  'dataset.contents': standalone.query(cutRequest, contentsView, ['datasets']),
} as const;

export const offeredPartOperations = {
  'offer.contents': vault.query(offeredData, offerContentsView, ['datasets', 'offers', 'catalogue']),
  /** Lists why `offer.make` would refuse the data even if it meets the request, for example because the request is closed. */
  'offer.blockingErrors': noWindow.query(offeredData, z.array(errorView), []),
} as const;

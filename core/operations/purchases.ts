/** A buyer's operations on offers and on received data. */

import { z } from 'zod';
import { exportFormats } from '../dataset/table/exported.ts';
import { extentShape } from '../dataset/table/extent.ts';
import { termsOfUseView } from './catalogue.ts';
import { columnView } from './datasets.ts';
import { offerView } from './offers.ts';
import { query, task } from './operation.ts';
import { requirementWordsView } from './requests.ts';
import { address, id32, languageName, line, nothing, offerIdText, offerRef, path, said, sentenceLengthMax, wei } from './shapes.ts';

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
});
export type ReceivedView = z.infer<typeof receivedView>;
/** The result of comparing received data with the values on the chain. The local values are recomputed for every call. */
export const checksView = z.strictObject({
  checks: z.array(z.strictObject({ what: line(80), local: line(200), chain: line(200), holds: z.boolean() })),
});

/** The details of an offer that the owner states but does not prove, and the notes on its columns (core/sharing/trade/offer-notes.ts). */
export const statedView = z.strictObject({
  terms: termsOfUseView,
  extent: extentShape.nullable(),
  notes: z.strictObject({ doubts: z.array(said), rounding: z.array(said), isRounded: z.boolean() }).nullable(),
});

/** The origin of received data (core/services/member/trade/origin.ts). */
export const originView = z
  .strictObject({
    words: requirementWordsView,
    price: wei,
    extent: extentShape,
    isAsStated: z.boolean().nullable(),
    terms: termsOfUseView,
    doubts: z.array(said),
    rounding: z.array(said),
    concealed: z.array(said),
    /** The columns that get another name or unit if the data is saved as requested. */
    renamed: z.array(z.strictObject({ from: line(sentenceLengthMax), to: line(sentenceLengthMax) })),
  })
  .nullable();

/**
 * A note next to a saved file says where the file comes from. This schema describes the input for that note.
 * `conditions` is the request's text as the window shows it.
 */
export const noteWordsView = z.strictObject({ language: languageName, conditions: line(40_000) });

export const purchaseOperations = {
  'purchase.fetch': task(offerRef, offerView),
  /** `terms` is the hash of the terms of use that the buyer agrees to. */
  'purchase.accept': task(offerRef.extend({ terms: id32.exactOptional(), described: id32.exactOptional() }), offerView),
  'purchase.receive': task(offerRef, offerView),
  'purchase.confirm': task(offerRef, offerView),
  'received.list': query(nothing, z.array(receivedView)),
  'received.check': task(offerRef, checksView),
  /** Copies the received file. In the app, the answer has no path if the user cancels the save dialog. */
  'received.save': task(
    offerRef.extend({ path, note: noteWordsView.exactOptional() }),
    z.strictObject({ path: z.string().max(4096).nullable() }),
  ),
  /** Like `received.save`, but converts the table to `format`. Also writes a description of the table's columns next to the saved file. */
  'received.export': task(
    z.strictObject({
      offerId: offerIdText,
      path,
      format: z.enum(exportFormats),
      asRequested: z.boolean().exactOptional(),
      note: noteWordsView.exactOptional(),
    }),
    z.strictObject({ path: z.string().max(4096).nullable(), notes: z.array(said).exactOptional() }),
  ),
  'market.stated': query(offerRef, statedView.extend({ described: id32.exactOptional() })),
  'market.origin': query(offerRef, originView),
} as const;

/** What windows see of the catalogue, of terms of use, and of where data comes from. The rules of views.ts hold here. */
import { z } from 'zod';
import { licenceNames } from '../core/base/licences.ts';
import { extentShape } from '../core/dataset/table/extent.ts';
import { listingWords } from '../core/sharing/trade/listing.ts';
import { address, id32, languageName, line, requirementWordsView, wei } from './views.ts';

/** Sample files that a request is tried on at a time. */
export const SAMPLES_MAX = 8;

/** `licence` is null for an owner's own text. The whole is null where there are no terms. */
export const termsOfUseView = z.strictObject({ hash: id32, licence: z.enum(licenceNames).nullable() }).nullable();
export type TermsOfUseView = z.infer<typeof termsOfUseView>;

export const listingView = listingWords(line).extend({ terms: termsOfUseView });
export type ListingView = z.infer<typeof listingView>;
export const listedView = listingView.extend({ datasetId: id32, owner: address });
export type ListedView = z.infer<typeof listedView>;

/** What an offer states and no proof shows. */
export const statedView = z.strictObject({ terms: termsOfUseView, extent: extentShape.nullable() });
export const pastTradesView = z.strictObject({ paid: z.int(), buyers: z.int(), atFault: z.int() });
export const pastRequestView = z.strictObject({ requestId: id32, words: requirementWordsView, price: wei, paid: z.int() });

/** See core/services/origin.ts. */
export const originView = z
  .strictObject({
    words: requirementWordsView,
    price: wei,
    extent: extentShape,
    isAsStated: z.boolean().nullable(),
    terms: termsOfUseView,
    termsChanged: z.boolean(),
  })
  .nullable();
export type OriginView = z.infer<typeof originView>;

/** For the note beside a saved file: its language, and the request's conditions as the window says them. */
export const noteWordsView = z.strictObject({ language: languageName, conditions: line(40_000) });

/**
 * Declares the calls with which the app and the command line search and edit the catalogue (the owners' descriptions of their datasets),
 * attach terms of use to a dataset, and look up past trades and prices.
 * Each entry gives a call's request and response schemas. operation.ts explains the notation.
 */

import { z } from 'zod';
import { licenceNames, TERMS_LENGTH_MAX } from '../../base/licences.ts';
import { unitForPeople } from '../../dataset/units/for-people.ts';
import { quantitiesOf } from '../../dataset/units/quantity-names.ts';
import { vault } from '../../platform/operations/operation.ts';
import { pageView, searchRequest } from '../../platform/operations/page.ts';
import { address, datasetRef, done, id32, line, wei } from '../../platform/operations/shapes.ts';
import { datasetDescriptionSchema } from '../../platform/rules/market/dataset-description.ts';
import { requirementDescriptionView } from './requests.ts';

/** A dataset's terms of use, or null if it has none. `licence` is null if the owner wrote a custom text instead of choosing a licence. */
export const termsOfUseView = z.strictObject({ hash: id32, licence: z.enum(licenceNames).nullable() }).nullable();
export type TermsOfUseView = z.infer<typeof termsOfUseView>;

export const catalogueEntryView = datasetDescriptionSchema(line).extend({ terms: termsOfUseView });
export type CatalogueEntryView = z.infer<typeof catalogueEntryView>;
export const listedView = catalogueEntryView.extend({ datasetId: id32, owner: address });
export type ListedView = z.infer<typeof listedView>;

/** Returns the texts of an entry that the catalogue's search covers. */
export function entryTexts({ title, keywords, columns }: Pick<CatalogueEntryView, 'title' | 'keywords' | 'columns'>): string[] {
  return [
    title,
    ...keywords,
    ...quantitiesOf({ columns }),
    ...columns.map((column) => `${column.title} ${column.unit} ${unitForPeople(column.unit)}`),
  ];
}

export const pastTradesView = z.strictObject({ paid: z.int(), buyers: z.int(), atFault: z.int() });
export const pastRequestView = z.strictObject({ requestId: id32, words: requirementDescriptionView, price: wei, paid: z.int() });

export const catalogueOperations = {
  'catalogue.list': vault.query(searchRequest.extend({ datasetId: id32.optional(), owner: address.optional() }), pageView(listedView), [
    'catalogue',
  ]),
  'catalogue.own': vault.query(datasetRef, catalogueEntryView.nullable(), ['catalogue']),
  /** Returns a preview of the dataset's catalogue entry. */
  'catalogue.proposal': vault.query(datasetRef, catalogueEntryView, ['catalogue']),
  /** Publishes a dataset's description in the catalogue. It keeps an omitted title or keywords, and a new entry's title names columns. */
  'catalogue.add': vault.action(
    datasetRef.extend({ title: z.string().optional(), keywords: z.array(z.string()).optional() }),
    catalogueEntryView,
    {
      renewsMembership: true,
    },
  ),
  'catalogue.remove': vault.action(datasetRef, done, { renewsMembership: true }),
  'terms.attached': vault.query(datasetRef, termsOfUseView, ['catalogue']),
  'terms.attach': vault.action(datasetRef.extend({ text: z.string().nullable() }), termsOfUseView, { renewsMembership: true }),
  'terms.text': vault.query(z.strictObject({ hash: id32 }), z.strictObject({ text: line(TERMS_LENGTH_MAX) }), []),
  /** All requests that were ever published, newest first. `paid` counts their paid sales. */
  'market.requests': vault.query(searchRequest, pageView(pastRequestView), []),
  /** The prices of the paid sales of recent requests that are similar to `words`. Null if there is no such sale. */
  'market.prices': vault.query(
    z.strictObject({ words: requirementDescriptionView }),
    z.strictObject({ sales: z.int(), low: wei, median: wei, high: wei }).nullable(),
    [],
  ),
  'market.pastTrades': vault.query(z.strictObject({ owner: address }), pastTradesView, []),
} as const;

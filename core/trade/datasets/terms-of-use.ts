/**
 * Handles terms of use. An owner attaches them to a dataset, and a buyer reads and accepts them. Invariant: the buyer pays only after
 * agreeing to the offer's terms, and after the text of those terms is stored in the buyer's home (its data folder). An offer names its
 * terms only by their hash. The text of custom terms is kept at the storage nodes, which the code calls proxies.
 */

import { z } from 'zod';
import { AppError } from '../../base/app-error.ts';
import type { Hex } from '../../base/bytes.ts';
import { hexOfLength } from '../../base/hex-shapes.ts';
import { licences, TERMS_LENGTH_MAX } from '../../base/licences.ts';
import { say } from '../../base/sentence.ts';
import type { LocalHome, TradingHome } from '../../platform/member/home/ports.ts';
import { catalogueSources, sendToProxies } from '../../platform/member/home/storage-nodes.ts';
import { documentFamily } from '../../platform/rules/documents/documents.ts';
import { licenceOf, termsHash, termsSchema } from '../../platform/rules/market/terms-of-use.ts';
import { resultsOf } from '../../platform/rules/messages/service-ports.ts';
import type { TermsOfUseView } from '../operations/catalogue.ts';
import { lineageDocument } from '../rules/datasets/dataset-record.ts';
import { statedIn } from '../rules/offer-description.ts';
import { requireDataset } from './datasets.ts';

const termsChoiceSchema = z.strictObject({ version: z.literal(1), terms: hexOfLength(32).nullable() });
export const attachedTermsDocument = documentFamily('terms-of-', termsChoiceSchema);
const agreedDocument = documentFamily('terms-agreed-', termsChoiceSchema);
const textDocument = documentFamily('terms-text-', termsSchema);

/** Sets the terms for future offers of a dataset. Passing null removes them. Works offline. @throws AppError `TERMS_OF_USE_INVALID` */
export async function attachTerms(openHome: LocalHome, datasetId: Hex, typed: string | null): Promise<Hex | null> {
  await requireVersion2Dataset(openHome, datasetId);
  const terms = await saveTerms(openHome, typed);
  await openHome.documents.save(attachedTermsDocument(datasetId), { version: 1, terms });
  return terms;
}

/** Stores the text of an owner's terms, and returns its hash. @throws AppError `TERMS_OF_USE_INVALID` */
export async function saveTerms(openHome: LocalHome, typed: string | null): Promise<Hex | null> {
  // Text copied from a word processor can contain unusual line breaks and invisible characters, so normalize it.
  const text = typed
    ?.replace(/\r\n?|[\v\f\u2028\u2029]/g, '\n')
    .replace(/[\u00ad\u200b]/g, '')
    .trim();
  if (text !== undefined && !termsSchema.shape.text.safeParse(text).success)
    throw new AppError('TERMS_OF_USE_INVALID', {
      what: say`Terms of use must be plain text of 1 to ${TERMS_LENGTH_MAX} characters, without invisible characters.`,
      consequence: 'Nothing was changed.',
      remedy: 'Correct it and try again.',
    });
  return text === undefined ? null : saveTermsText(openHome, text);
}

/**
 * Refuses a dataset that is offered as a copy with another id (../owner/converted-dataset.ts).
 * Terms attached to the original would not apply to the offer.
 * @throws AppError `DATASET_OF_VERSION_1`
 */
export async function requireVersion2Dataset(openHome: LocalHome, datasetId: Hex): Promise<void> {
  if ((await requireDataset(openHome, datasetId)).version === 2) return;
  throw new AppError('DATASET_OF_VERSION_1', {
    what: 'This dataset is recorded in a format that the market does not accept.',
    consequence: 'It can have neither terms of use nor an entry in the catalogue.',
    remedy: 'Publish the dataset. That makes a copy with a new id, which you can use instead.',
  });
}

/**
 * Returns the hash of a dataset's terms, or null.
 * A dataset that was cut from another one (a part) inherits the current terms of its source, until its own terms are set or removed.
 */
export async function termsOfDataset(openHome: LocalHome, datasetId: Hex): Promise<Hex | null> {
  const { documents } = openHome;
  const own = await documents.load(attachedTermsDocument(datasetId));
  if (own !== undefined) return own.terms;
  const part = (await documents.load(lineageDocument(datasetId)))?.part;
  return part ? termsOfDataset(openHome, part.sourceId) : null;
}

/** Copies the terms from the first of `predecessors` (earlier, similar datasets) for which the owner has set or removed terms. */
export async function inheritTerms({ documents }: LocalHome, datasetId: Hex, predecessors: readonly Hex[]): Promise<void> {
  for (const predecessor of predecessors) {
    const choice = await documents.load(attachedTermsDocument(predecessor));
    if (choice !== undefined) return documents.save(attachedTermsDocument(datasetId), choice);
  }
}

async function saveTermsText({ documents }: LocalHome, text: string): Promise<Hex> {
  const hash = termsHash(text);
  await documents.save(textDocument(hash), { version: 2, text });
  return hash;
}

/**
 * Returns the text of the terms with this hash. Looks first among the built-in licences, then in the home, and then at the proxies.
 * @throws AppError `TERMS_OF_USE_MISSING`
 */
export async function termsText(openHome: TradingHome, hash: Hex, pseudonymIndex = 0): Promise<string> {
  const licence = licenceOf(hash);
  if (licence !== null) return licences[licence];
  const stored = await openHome.documents.load(textDocument(hash));
  if (stored !== undefined) return stored.text;
  const { proxies, retired = [] } = catalogueSources(openHome, pseudonymIndex);
  for await (const response of resultsOf([...proxies, ...retired], (proxy, _, signal) => proxy.terms(hash, signal)))
    if ('value' in response && termsHash(response.value) === hash) return response.value;
  throw new AppError('TERMS_OF_USE_MISSING', {
    what: 'The text of these terms of use is not available from any storage node.',
    consequence: 'You cannot buy this offer until the terms are available.',
    remedy: 'Try again later. If the problem persists, tell the operator of the network.',
  });
}

/**
 * Uploads the owner's custom terms to the proxies. Call this function before an offer or a catalogue entry refers to the terms.
 * @throws AppError if too few proxies accept the terms
 */
export async function uploadTerms(openHome: TradingHome, pseudonymIndex: number, hash: Hex | null): Promise<void> {
  if (hash === null || licenceOf(hash) !== null) return;
  const text = await termsText(openHome, hash, pseudonymIndex);
  const failure = await sendToProxies(catalogueSources(openHome, pseudonymIndex), (proxy) => proxy.putTerms(text));
  if (failure !== undefined) throw failure;
}

/** Records that the buyer agrees to these terms for an offer, and stores their text. @throws AppError `TERMS_OF_USE_MISSING` */
export async function agreeToTerms(openHome: TradingHome, offerId: string, terms: Hex): Promise<void> {
  await saveTermsText(openHome, await termsText(openHome, terms));
  await openHome.documents.save(agreedDocument(offerId), { version: 1, terms });
}

/**
 * Checks that the buyer has agreed to the offer's terms. Call it just before paying, because the owner can replace the offer.
 * @throws AppError `TERMS_OF_USE_NOT_AGREED`
 */
export async function requireAgreed(openHome: LocalHome, offerId: string, description: string): Promise<void> {
  const { terms } = statedIn(description);
  if (terms === null || terms === (await openHome.documents.load(agreedDocument(offerId)))?.terms) return;
  const what = 'This offer has terms of use that you have not agreed to.';
  const remedy = 'Read its current terms. If you agree to them, buy again.';
  throw new AppError('TERMS_OF_USE_NOT_AGREED', { what, consequence: 'Nothing was paid.', remedy }, { data: { terms } });
}

export function termsView(hash: Hex | null): TermsOfUseView {
  return hash === null ? null : { hash, licence: licenceOf(hash) };
}

/** The owner's choices in the form for an offer, and the request that they make. */

import type { CutChoice } from '../../../core/dataset/table/cut-choice.ts';
import type { PreviewLevel } from '../../../core/dataset/table/preview-shape.ts';
import type { RequestOf } from '../../../core/platform/operations/table.ts';

interface OfferDraft {
  /** Whether the buyer also gets the original file. */
  readonly original: boolean;
  readonly acceptOverlap: boolean;
  readonly preview: PreviewLevel | null;
}

/** What the owner has chosen before the form appears. */
type Matched = Pick<RequestOf<'offer.make'>, 'requestId' | 'requestHash' | 'datasetId' | 'columns'> & {
  readonly cut: CutChoice;
  readonly acceptUnits: boolean;
};

export const emptyOfferDraft: OfferDraft = { original: false, acceptOverlap: false, preview: null };

export function buildOfferRequest({ cut, ...matched }: Matched, { original, acceptOverlap, preview }: OfferDraft) {
  return { ...matched, part: { ...cut, original }, acceptOverlap, ...(preview && { preview }) } satisfies RequestOf<'offer.make'>;
}

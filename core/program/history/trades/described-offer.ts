/** Reads what an offer says about its data, so that a buyer can decide whether to buy it. */

import type { Hex } from '../../../base/bytes.ts';
import { say } from '../../../base/sentence.ts';
import type { ReadingHome } from '../../../platform/member/home/ports.ts';
import { loadPoseidon } from '../../../platform/proving/poseidon.ts';
import type { TradeOffer } from '../../../platform/rules/market/market.ts';
import { describedHash } from '../../../platform/rules/market/messages.ts';
import { claimIn } from '../../../platform/rules/market/preview-claim.ts';
import { type ColumnMapping, readPublishedMapping } from '../../../proofs/conditions/column-mapping.ts';
import { type OfferedTests, readOfferedTests } from '../../../trade/buyer/offered-tests.ts';
import type { RequestWithDescription } from '../../../trade/market/requests/published-requests.ts';
import { type Stated, statedIn } from '../../../trade/rules/offer-description.ts';
import { type OfferNotes, offerNotes } from '../../../trade/rules/offer-notes.ts';
import { sealIn } from '../../../trade/rules/seals/inner-key.ts';
import { hasTag } from '../../../trade/rules/seals/sale-facts.ts';

/** An offer as a buyer sees it. */
export interface DescribedOffer extends TradeOffer, Stated {
  /** The offered columns; null if the owner's description does not match the proof. */
  readonly answer: ColumnMapping | null;
  readonly described: Hex;
  readonly isSealed: boolean;
  /** Null if `answer` is null. */
  readonly notes: OfferNotes | null;
  readonly preview: ReturnType<typeof claimIn>;
  readonly tests: OfferedTests | null;
}

export const sealedRounding = { hidden: say`The offer is sealed. Its rows, time range and rounding arrive with the data.` };

/** Reads the description of an offer. `known` is the offer's request. */
export async function readDescribedOffer(openHome: ReadingHome, offer: TradeOffer, known: RequestWithDescription): Promise<DescribedOffer> {
  const { requirement } = known;
  const { words, answer: proved } = await openHome.trade.publishedOffer(offer.offerId);
  const stated = statedIn(words);
  const mapping = readPublishedMapping(words, requirement, proved, await loadPoseidon());
  const isSealed = sealIn(words) !== null && !hasTag(words);
  const notes = mapping && offerNotes(requirement, mapping, isSealed ? sealedRounding : stated.rounding, stated.outliers);
  const tests = await readOfferedTests(openHome, known, offer.offerId, { words, answer: proved });
  return { ...offer, ...stated, answer: mapping, described: describedHash(proved, words), isSealed, notes, preview: claimIn(words), tests };
}

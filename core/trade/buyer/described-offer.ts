/**
 * Reads what an offer says about its data, so that a buyer can decide whether to buy it.
 * The offer must promise the request's quality tests, and their proofs must be recorded if the request demands that (docs/spec/quality.md).
 */

import { AppError } from '../../base/app-error.ts';
import { assert } from '../../base/assert.ts';
import type { Hex } from '../../base/bytes.ts';
import { say } from '../../base/sentence.ts';
import type { ReadingHome } from '../../platform/member/home/ports.ts';
import { loadPoseidon } from '../../platform/proving/poseidon.ts';
import type { PublishedOfferData, TradeOffer } from '../../platform/rules/market/market.ts';
import { describedHash } from '../../platform/rules/market/messages.ts';
import { claimIn } from '../../platform/rules/market/preview-claim.ts';
import { qualityKeysAt } from '../../platform/rules/network/quality-keys.ts';
import { type ColumnMapping, readPublishedMapping } from '../../proofs/conditions/column-mapping.ts';
import { hasTests, provedTests, testCheckOf } from '../../proofs/conditions/requirement.ts';
import { promisesTests } from '../../proofs/quality/promise.ts';
import { testSubjects } from '../../proofs/quality/subjects.ts';
import type { RequestWithDescription } from '../market/requests/published-requests.ts';
import { nameTest } from '../rules/failed-tests.ts';
import { type Stated, statedIn } from '../rules/offer-description.ts';
import { type OfferNotes, offerNotes } from '../rules/offer-notes.ts';
import { hasTag, sealIn } from '../rules/seals/inner-key.ts';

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

type Published = Pick<PublishedOfferData, 'words' | 'answer'>;

/** `test` is the index of the first test without a recorded proof. */
export type OfferedTests =
  { readonly state: 'not-promised' | 'promised' | 'proved' | 'partly-proved' } | { readonly state: 'not-proved'; readonly test: number };

/** Finds out how far an offer guarantees the tests of its request. Returns null if there are none. @throws AppError `CHAIN_UNREACHABLE` */
export async function readOfferedTests(
  openHome: ReadingHome,
  { request, requirement }: RequestWithDescription,
  offerId: bigint,
  { words, answer }: Published,
): Promise<OfferedTests | null> {
  if (!hasTests(requirement)) return null;
  const hash = await loadPoseidon();
  const mapping = readPublishedMapping(words, requirement, answer, hash);
  // This program could not check a promise of tests that it cannot read.
  if (mapping === null || requirement.hasUnknownTests || !promisesTests(requirement, request.words, words))
    return { state: 'not-promised' };
  const demanded = provedTests(requirement);
  if (demanded[0] === undefined) return { state: 'promised' };
  const keys = qualityKeysAt(openHome.network, requirement.testRecords as Hex);
  if (keys === undefined) return { state: 'not-proved', test: demanded[0].index };

  // The owner can replace an open offer. Its dataset stays the same, so `answer`, which has the columns' positions, fixes the summaries.
  const events = await openHome.index.read((tables) => tables.named('Offered', offerId));
  const offered = events.findLast(({ args }) => args.answer === answer);
  assert(offered !== undefined, 'the index must have the event of a published offer');
  const subjects = testSubjects(requirement, mapping, offered.args.summaries, hash);
  const recorded = await Promise.all(subjects.map((subject) => openHome.trade.isTestProved(keys.address, subject)));
  const unproved = demanded[recorded.indexOf(false)];
  if (unproved) return { state: 'not-proved', test: unproved.index };
  return { state: testCheckOf(requirement) === 'mixed' ? 'partly-proved' : 'proved' };
}

/** `published` must be the description that the payment names. @throws AppError `OFFER_TESTS_NOT_PROMISED`, `OFFER_TESTS_NOT_PROVED` */
export async function requireOfferedTests(
  openHome: ReadingHome,
  known: RequestWithDescription,
  offerId: bigint,
  published: Published,
): Promise<void> {
  const { requirement } = known;
  const tests = await readOfferedTests(openHome, known, offerId, published);
  if (tests?.state === 'not-promised')
    throw new AppError('OFFER_TESTS_NOT_PROMISED', {
      what:
        requirement.version === 2
          ? say`This offer does not promise the quality tests of your request.`
          : say`This offer does not promise the columns and quality tests of your request.`,
      consequence: 'Nothing was paid.',
      remedy: 'Choose another offer. Or ask the owner to take the offer back, and make it again.',
    });
  if (tests?.state === 'not-proved')
    throw new AppError('OFFER_TESTS_NOT_PROVED', {
      what: say`The owner has not proved the quality test ${nameTest(requirement, tests.test)}.`,
      consequence: 'Nothing was paid.',
      remedy: 'Do not buy this offer.',
    });
}

/**
 * The buyer's checks of an offer's quality tests (docs/spec/quality.md).
 * Before the payment, the offer must promise the tests, and their proofs must be recorded if the request demands that.
 * After the delivery, the buyer evaluates the tests on the data.
 */

import { AppError } from '../../base/app-error.ts';
import { assert } from '../../base/assert.ts';
import type { Hex } from '../../base/bytes.ts';
import { say } from '../../base/sentence.ts';
import type { ReadingHome } from '../../platform/member/home/ports.ts';
import { loadPoseidon } from '../../platform/proving/poseidon.ts';
import type { PublishedOfferData } from '../../platform/rules/market/market.ts';
import type { TransferOptions } from '../../platform/rules/messages/service-ports.ts';
import { qualityKeysAt } from '../../platform/rules/network/quality-keys.ts';
import { readPublishedMapping } from '../../proofs/conditions/column-mapping.ts';
import { hasTests, type Requirement } from '../../proofs/conditions/requirement.ts';
import { promisesTests } from '../../proofs/quality/promise.ts';
import { testSubjects } from '../../proofs/quality/subjects.ts';
import { firstFailed } from '../../proofs/quality/table-tests.ts';
import { failedTestReason, nameTest, TESTS_WITHOUT_COLUMNS } from '../rules/failed-tests.ts';

type Published = Pick<PublishedOfferData, 'words' | 'answer'>;

/** `test` is the index of the first test without a recorded proof. */
export type OfferedTests =
  { readonly state: 'not-promised' | 'promised' | 'proved' } | { readonly state: 'not-proved'; readonly test: number };

/** Finds out how far an offer guarantees the tests of its request. Returns null if there are none. @throws AppError `CHAIN_UNREACHABLE` */
export async function readOfferedTests(
  openHome: ReadingHome,
  requirement: Requirement,
  offerId: bigint,
  { words, answer }: Published,
): Promise<OfferedTests | null> {
  if (!hasTests(requirement)) return null;
  const hash = await loadPoseidon();
  const mapping = readPublishedMapping(words, requirement, answer, hash);
  if (mapping === null || !promisesTests(requirement, words)) return { state: 'not-promised' };
  if (requirement.testRecords === undefined) return { state: 'promised' };
  const keys = qualityKeysAt(openHome.network, requirement.testRecords as Hex);
  if (keys === undefined) return { state: 'not-proved', test: 0 };

  // The owner can replace an open offer. Its dataset stays the same, so `answer`, which has the columns' positions, fixes the summaries.
  const events = await openHome.index.read((tables) => tables.named('Offered', offerId));
  const offered = events.findLast(({ args }) => args.answer === answer);
  assert(offered !== undefined, 'the index must have the event of a published offer');
  const subjects = testSubjects(requirement, mapping, offered.args.summaries, hash);
  const recorded = await Promise.all(subjects.map((subject) => openHome.trade.isTestProved(keys.address, subject)));
  return recorded.includes(false) ? { state: 'not-proved', test: recorded.indexOf(false) } : { state: 'proved' };
}

/** `published` must be the description that the payment names. @throws AppError `OFFER_TESTS_NOT_PROMISED`, `OFFER_TESTS_NOT_PROVED` */
export async function requireOfferedTests(
  openHome: ReadingHome,
  requirement: Requirement,
  offerId: bigint,
  published: Published,
): Promise<void> {
  const tests = await readOfferedTests(openHome, requirement, offerId, published);
  if (tests?.state === 'not-promised')
    throw new AppError('OFFER_TESTS_NOT_PROMISED', {
      what: 'This offer does not promise the quality tests of your request. Its owner may use a version of Vouchsafe before 0.6.0.',
      consequence: 'Nothing was paid.',
      remedy: 'Choose another offer. Or ask the owner to update Vouchsafe, take the offer back, and make it again.',
    });
  if (tests?.state === 'not-proved')
    throw new AppError('OFFER_TESTS_NOT_PROVED', {
      what: say`The owner has not proved the quality test ${nameTest(requirement, tests.test)}.`,
      consequence: 'Nothing was paid.',
      remedy: 'Do not buy this offer.',
    });
}

/**
 * Evaluates the request's tests on received data. `failedTest` is the index of the first test that the data fails.
 * `reason` is set only if the sold offer has broken a promise, because the judges refund nothing else.
 */
export async function checkDeliveredTests(
  openHome: ReadingHome,
  requirement: Requirement,
  offerId: string,
  { words, answer }: Published,
  options: TransferOptions,
): Promise<{ readonly failedTest: number | null; readonly reason: string | null }> {
  if (!hasTests(requirement)) return { failedTest: null, reason: null };
  const isPromised = promisesTests(requirement, words);
  const mapping = readPublishedMapping(words, requirement, answer, await loadPoseidon());
  if (mapping === null) return { failedTest: null, reason: isPromised ? TESTS_WITHOUT_COLUMNS : null };
  const positions = mapping.columns.map(({ position }) => position);
  const failedTest = firstFailed(await (await openHome.tables).evaluateReceivedTests(offerId, requirement, positions, options));
  return { failedTest, reason: isPromised && failedTest !== null ? failedTestReason(requirement, failedTest) : null };
}

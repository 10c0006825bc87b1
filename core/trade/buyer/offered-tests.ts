/**
 * The buyer's checks of an offer's quality tests (docs/spec/quality.md).
 * Before the payment, the offer must promise the tests, and their proofs must be recorded if the request demands that.
 * After the delivery, the buyer evaluates the tests on the data, and checks the further columns of a request of version 3.
 */

import { AppError } from '../../base/app-error.ts';
import { assert } from '../../base/assert.ts';
import type { Hex } from '../../base/bytes.ts';
import { say } from '../../base/sentence.ts';
import type { LocalHome, ReadingHome } from '../../platform/member/home/ports.ts';
import { loadPoseidon } from '../../platform/proving/poseidon.ts';
import type { PublishedOfferData } from '../../platform/rules/market/market.ts';
import type { TransferOptions } from '../../platform/rules/messages/service-ports.ts';
import { qualityKeysAt } from '../../platform/rules/network/quality-keys.ts';
import { type ColumnMapping, readPublishedMapping } from '../../proofs/conditions/column-mapping.ts';
import { hasTests, provedTests, type Requirement, SLOTS_MAX, testCheckOf } from '../../proofs/conditions/requirement.ts';
import { promisesTests } from '../../proofs/quality/promise.ts';
import { testSubjects } from '../../proofs/quality/subjects.ts';
import { firstFailed } from '../../proofs/quality/table-tests.ts';
import type { RequestWithDescription } from '../market/requests/published-requests.ts';
import { failedTestReason, falseColumnReason, nameTest, TESTS_WITHOUT_COLUMNS } from '../rules/failed-tests.ts';
import type { SaleFacts } from '../rules/seals/sale-facts.ts';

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

/** What received data lacks. Both findings are indexes: of the first false further slot, and of the first failed test. */
interface DeliveredTests {
  readonly findings: { readonly falseColumn?: number; readonly failedTest?: number };
  /** Set only if the sold offer has broken a promise, because the judges refund nothing else. */
  readonly reason: string | null;
}

/** Checks the further columns and the tests of received data, in the same order as a judge. */
export async function checkDeliveredTests(
  openHome: LocalHome,
  { offerId, requestText, offerText }: SaleFacts,
  requirement: Requirement,
  mapping: ColumnMapping | null,
  options: TransferOptions,
): Promise<DeliveredTests> {
  if (!hasTests(requirement)) return { findings: {}, reason: null };
  const isPromised = promisesTests(requirement, requestText, offerText);
  if (mapping === null) return { findings: {}, reason: isPromised ? TESTS_WITHOUT_COLUMNS : null };
  const tables = await openHome.tables;
  const hasFurtherColumns = requirement.slots.length > SLOTS_MAX;
  const [falseColumn] = hasFurtherColumns ? await tables.falseReceivedColumns(offerId, requirement, mapping, options) : [];
  if (falseColumn !== undefined)
    return { findings: { falseColumn }, reason: isPromised ? falseColumnReason(requirement, falseColumn) : null };
  const positions = mapping.columns.map(({ position }) => position);
  const failedTest = firstFailed(await tables.evaluateReceivedTests(offerId, requirement, positions, options));
  if (failedTest === null) return { findings: {}, reason: null };
  return { findings: { failedTest }, reason: isPromised ? failedTestReason(requirement, failedTest) : null };
}

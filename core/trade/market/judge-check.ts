/**
 * Finds out whether a majority of a market's judges, who decide disputed sales, answer with our protocol number.
 * Only the judges enforce promises such as previews and quality tests. A judge with another number may decide by other rules, so a member
 * checks the judges before it risks money (docs/spec/trade.md#checking-the-judges).
 */

import { AppError, isAppError } from '../../base/app-error.ts';
import type { Hex } from '../../base/bytes.ts';
import { listed, type Sentence, say } from '../../base/sentence.ts';
import type { PanelClient } from '../../platform/clients/panel.ts';
import type { TradingHome } from '../../platform/member/home/ports.ts';
import { checkQualityKeys } from '../../platform/member/home/trade-tools.ts';
import { soleJudgeOf } from '../../platform/rules/authorities/judges.ts';
import { isProtocolMismatch } from '../../platform/rules/messages/protocol.ts';
import { qualityKeysAt } from '../../platform/rules/network/quality-keys.ts';
import type { Watch } from '../../platform/rules/workflows/watch.ts';
import { responseTimeout } from '../../platform/system/timeout.ts';
import { hasTests, provedTests, type Requirement } from '../../proofs/conditions/requirement.ts';

/** Shorter than the time after which a connection warns of a slow service. */
const RESPONSE_TIMEOUT_MS = 4000;

export interface JudgeCheck {
  /** Whether enough judges have answered to decide a sale. */
  readonly isMajority: boolean;
  /** The companies whose judges gave no usable answer. */
  readonly silent: string[];
  /** The error of one of these judges. A judge that is only slow has none. */
  readonly failure: AppError | undefined;
  /** Set if so many judges have another protocol number that the others cannot form a majority, even if all of them answer. */
  readonly mismatch: AppError | undefined;
}

/** Asks all judges. Once a majority has answered, it stops waiting for unresponsive ones. */
export async function checkJudges(authorities: PanelClient, market: Hex): Promise<JudgeCheck> {
  const { network, panel } = authorities;
  const sole = soleJudgeOf(network, market);
  const { size, threshold: needed } = sole === null ? panel : { size: 1, threshold: 1 };
  const judges = panel.members
    .filter(({ account }) => account === (sole ?? account))
    .map((judge) => ({ name: judge.name, client: authorities.clientOf(judge) }));

  const signal = responseTimeout(RESPONSE_TIMEOUT_MS);
  const ended = new AbortController();
  const answered = new Set<(typeof judges)[number]>();
  const failures: AppError[] = [];
  const asking = judges.map(async (judge) => {
    try {
      await judge.client.ping(signal);
      answered.add(judge);
      if (answered.size === needed) for (const { client } of judges) client.giveUpIfSilent(ended.signal);
    } catch (error) {
      if (isAppError(error)) failures.push(error);
      else if (error !== signal.reason) throw error;
    }
  });
  await Promise.all(asking).finally(() => ended.abort());

  const silent = judges.filter((judge) => !answered.has(judge)).map(({ name }) => name);
  const mismatches = failures.filter(isProtocolMismatch);
  const mismatch = size - mismatches.length < needed ? mismatches[0] : undefined;
  return { isMajority: answered.size >= needed, silent, failure: mismatch ?? failures[0], mismatch };
}

/**
 * Throws unless a majority answers, so that a buyer could get its key and complain. `consequence` says which step does not happen.
 * @throws AppError `PROGRAM_OUTDATED`, `SERVICE_OUTDATED`, `SERVICE_UNREACHABLE`
 */
export async function requireJudges(authorities: PanelClient, market: Hex, consequence: Sentence): Promise<void> {
  const { isMajority, silent, failure, mismatch } = await checkJudges(authorities, market);
  if (isMajority) return;
  if (mismatch !== undefined) throw new AppError(mismatch.code, { ...mismatch.sentences, consequence }, { data: mismatch.data });
  const what = say`Too few of the judges, who decide disputed sales, are available. No usable answer came from: ${silent.join(', ')}.`;
  throw new AppError('SERVICE_UNREACHABLE', {
    what: failure === undefined ? what : listed([what, failure.sentences.what], ' '),
    consequence,
    remedy: failure?.sentences.remedy ?? say`Try again later. If the problem continues, tell the operator of the network.`,
  });
}

/**
 * Checks that the network can hold an owner to a request's quality tests (docs/spec/quality.md): the judges, and the key of the record if
 * the request demands proofs. Runs before a request is published, and again before each payment.
 * @throws AppError `TESTS_NEED_UPDATE`, `SERVICE_UNREACHABLE`, `CEREMONY_*`
 */
export async function requireTestSupport(
  openHome: TradingHome,
  requirement: Requirement,
  market: Hex,
  consequence: Sentence,
  watch: Watch,
): Promise<void> {
  if (!hasTests(requirement)) return;
  await requireJudges(await openHome.pkg.current(), market, consequence);
  if (provedTests(requirement).length === 0) return;
  const keys = qualityKeysAt(openHome.network, requirement.testRecords as Hex);
  if (keys === undefined)
    throw new AppError('TESTS_NEED_UPDATE', {
      what: 'The request demands proofs of its quality tests with a key that the network file does not list.',
      consequence,
      remedy: 'Ask the operator for the current network file, or publish a new request.',
    });
  await checkQualityKeys(openHome, keys, market, watch);
}

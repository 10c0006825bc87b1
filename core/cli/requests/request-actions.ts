/**
 * Implements the commands with which a buyer manages its own requests: `vouchsafe request publish|continue|list|check|close|discard|...`.
 * A *request*, called a requirement in the code, states the conditions that data must meet, and a price.
 */

import { afterEffect, isAppError } from '../../base/app-error.ts';
import { formatCoins } from '../../base/coins.ts';
import { english, verbatim } from '../../base/sentence.ts';
import type { Call } from '../../platform/member/work/member-context.ts';
import type { RequestOf, ResponseOf } from '../../platform/operations/table.ts';
import { hasTests, type Requirement } from '../../proofs/conditions/requirement.ts';
import { trySample } from '../../proofs/conditions/sample-trial.ts';
import { isMet } from '../../proofs/conditions/trial.ts';
import { type HomeOptions, withMember } from '../homes/unlock.ts';
import { argumentInvalid, describeTime, id32 } from '../input/arguments.ts';
import { ownPseudonym } from '../member/person-actions.ts';
import { command } from '../output/command-hints.ts';
import { addEntries, addResult, print, printMessage, setExitCode, warn } from '../output/output.ts';
import { printProgress } from '../output/progress.ts';
import { trialFields } from '../trades/trade-fields.ts';
import { printMisread, printTrial, requirementLine } from '../trades/trade-text.ts';
import { printBeforeFirstTrade } from '../trades/trust-text.ts';
import {
  type ConditionOptions,
  estimateProofs,
  type PlannedRequest,
  type PublishOptions,
  parseTerms,
  printConditions,
  printProofs,
  printTerms,
  readPlannedRequest,
} from './requirement-options.ts';

export const marketClosedNotice =
  'This request gets no more offers, because it was published before several companies began to run the network. Publish a new request.';

export async function publish(options: PublishOptions): Promise<void> {
  await withMember(options, async (call) => {
    const planned = await readPlannedRequest(options);
    const { words, checkOnDelivery } = planned;
    const pseudonymIndex = ownPseudonym(await call('identity.stored', {}), options.pseudonym);
    const drafted = await draft(call, { words, pseudonymIndex, ...parseTerms({ ...options, checkOnDelivery }), draft: true });
    const { requestId, isResumed } = drafted;
    const continuing = command(`request continue ${requestId}`, options.home);
    addResult('request publish', { requestId });
    try {
      await reportDraft(call, planned, drafted);
      printMessage(`If this is interrupted, go on with: ${continuing}`);
      await printBeforeFirstTrade(call);
      await finish(call, requestId, options.home);
    } catch (error) {
      throw afterEffect(error, {
        consequence: verbatim('The request is saved, and may still be published, for example by `vouchsafe run`.'),
        nextStep: verbatim(`To give this request up, use \`vouchsafe request discard\`. To finish it, run: ${continuing}`),
      });
    }
    if (isResumed)
      printMessage('The same request was interrupted earlier, and is finished now. To publish a second one, repeat the command.');
  });
}

/** Prints a request's conditions with how each is checked, and returns the same for JSON. `checked` is what the network has answered. */
function reportChecks(planned: PlannedRequest, checked: Omit<ResponseOf<'requirement.check'>, 'problem'>) {
  const { words, checkOnDelivery } = planned;
  const { tests, version = 2 } = checked;
  const checks = { checkOnDelivery, tests: tests?.check ?? null };
  printConditions(words, checks);
  if (tests?.reason) warn(english(tests.reason));
  if (words.version === 2) return { tests: tests?.check };
  printProofs(planned, checks);
  const { rows, seconds } = estimateProofs(planned, checks);
  return { tests: tests?.check, checkOnDelivery, requestVersion: version, expectedRows: rows, provingSeconds: seconds };
}

async function reportDraft(call: Call, planned: PlannedRequest, drafted: ResponseOf<'requirement.publish'>): Promise<void> {
  const { words, checkOnDelivery } = planned;
  const { requestId, terms, lacksCoins } = drafted;
  const checked = hasTests(words) ? await call('requirement.check', { words, checkOnDelivery }) : {};
  print(`request ${requestId}`);
  addResult('request publish', { ...reportChecks(planned, checked), checkOnDelivery });
  printTerms(terms, words);
  if (lacksCoins)
    printMessage(
      `Your balance is less than the price. You can publish the request, but you need ${formatCoins(BigInt(terms.price))} coins to buy.`,
    );
}

/**
 * Saves the request as a draft.
 * An invalid `--exclusive-until` is detected only here, because the deadline is counted from the chain's time.
 */
async function draft(call: Call, asked: RequestOf<'requirement.publish'>) {
  try {
    return await call('requirement.publish', asked);
  } catch (error) {
    if (!isAppError(error, 'EXCLUSIVITY_TOO_SHORT')) throw error;
    const deadline = describeTime(Number(error.data.deadline) * 1000);
    throw argumentInvalid(`--exclusive-until must be after the request's deadline, which is ${deadline}`);
  }
}

export async function resume(typed: string, options: HomeOptions): Promise<void> {
  await withMember(options, (call) => finish(call, typed, options.home));
}

async function finish(call: Call, typed: string, home: string): Promise<void> {
  const view = await call('requirement.continue', { requestId: id32(typed, 'request') }, { onProgress: printProgress });
  const { requestId, publishedInBlock: block } = view;
  addResult('request continue', { requestId, state: block === null ? view.state : 'published', block });
  if (block === null) return;
  if (view.marketClosed) return printMessage(marketClosedNotice);
  print(`Open since block ${block}. Owners can now make offers. List them with: ${command(`request offers ${typed}`, home)}`);
}

export async function list(options: HomeOptions): Promise<void> {
  await withMember(options, async (call) => {
    const { items } = await call('requirement.mine', { stored: true });
    const entries = items
      .toSorted((left, right) => (left.requestId < right.requestId ? -1 : 1))
      .map(({ requestId, state, publishedInBlock, words, marketClosed }) => ({
        requestId,
        state: publishedInBlock === null ? state : 'published',
        requirement: words as Requirement,
        ...(marketClosed && { marketClosed }),
      }));
    addEntries('request list', entries);
    if (entries.length === 0)
      print(`No request yet. Publish one with: ${command('request publish --column NAME --between LOW HIGH --price COINS', options.home)}`);
    for (const { requestId, state, requirement, marketClosed } of entries) {
      print(`${requestId}  ${state.padEnd(9)}  ${requirementLine(requirement)}`);
      printMisread(requirement);
      if (marketClosed) print(`  ${marketClosedNotice}`);
      const obstacle = items.find((item) => item.requestId === requestId)?.obstacle;
      if (obstacle?.code === 'REQUEST_WITHOUT_KEY') print(`  ${english(obstacle.what)} ${english(obstacle.remedy)}`);
    }
  });
}

interface CheckOptions {
  readonly checkOnDelivery?: boolean;
  readonly sample?: readonly string[];
}

/** Checks that some data can meet the conditions, and that each sample file does. Publishes nothing. */
export async function check(options: HomeOptions & ConditionOptions & CheckOptions): Promise<void> {
  const planned = await readPlannedRequest(options);
  const { words, checkOnDelivery } = planned;
  const { problem, ...checked } = await withMember(options, (call) => call('requirement.check', { words, checkOnDelivery }));
  addResult('request check', { possible: problem === null, problem, requirement: words, ...reportChecks(planned, checked) });
  print(problem === null ? 'Data can meet these conditions. Nothing was published.' : english(problem));
  if (problem !== null) setExitCode(1);
  else if (options.sample !== undefined) await checkSamples(words, options.sample);
}

async function checkSamples(requirement: Requirement, files: readonly string[]): Promise<void> {
  const { readSample } = await import('../../platform/tables/import/sample.ts');
  const samples = [];
  for (const file of files) {
    const tried = await trySample(requirement, await readSample(file));
    const holds = isMet(tried);
    samples.push({ file, holds, trial: trialFields(tried) });
    print(`${file} ${holds ? 'meets' : 'does not meet'} the conditions:`);
    printTrial(tried, false, false);
    if (!holds) setExitCode(1);
  }
  addResult('request check', { samples });
}

export async function close(typed: string, options: HomeOptions): Promise<void> {
  const requestId = id32(typed, 'request');
  await withMember(options, (call) => call('requirement.close', { requestId }));
  addResult('request close', { requestId, closed: true });
  print('The request is closed. Its open offers can no longer be bought. Purchases that have begun go on.');
}

export async function discard(typed: string, options: HomeOptions): Promise<void> {
  const requestId = id32(typed, 'request');
  await withMember(options, (call) => call('requirement.discard', { requestId }));
  addResult('request discard', { requestId, discarded: true });
  print('The draft was deleted. It was never published.');
}

/**
 * Implements `vouchsafe request browse|show|matches|wanted|past|prices`.
 * A *request*, called a requirement in the code, is a buyer's public call for data that meets certain conditions.
 * These commands list the requests of all buyers, and show an owner which of its datasets could be offered for them.
 */

import { AppError } from '../../base/app-error.ts';
import { roundedCoins } from '../../base/coins.ts';
import { visibleLine } from '../../base/visible-text.ts';
import { checksOf } from '../../proofs/conditions/coverage.ts';
import type { Requirement } from '../../proofs/conditions/requirement.ts';
import type { MatchView, RequirementView } from '../../trade/operations/requests.ts';
import { type HomeOptions, withMember } from '../homes/unlock.ts';
import { id32, wholeNumber } from '../input/arguments.ts';
import { warnIfTyped } from '../input/ignored-options.ts';
import { command } from '../output/command-hints.ts';
import { coins } from '../output/formats.ts';
import { addEntries, addResult, formatSeconds, print, printMessage, warn } from '../output/output.ts';
import { askingOthers } from '../output/partial-results.ts';
import { type PartyNames, partyNames } from '../output/party-names.ts';
import { describePrice } from '../output/price-text.ts';
import { warnIfStale } from '../output/stale-index.ts';
import { describeConditions, printMisread, requirementLine, slotName } from '../trades/trade-text.ts';
import { describeReadingCheck, printBeforeFirstTrade } from '../trades/trust-text.ts';
import { marketClosedNotice } from './request-actions.ts';
import { type ConditionOptions, readRequirement } from './requirement-options.ts';

const verdictLabels: Readonly<Record<MatchView['verdict'], string>> = {
  meets: 'meets all conditions',
  'other-names': 'meets all conditions, but a column has another name',
  'no-unit': 'meets all conditions if a column without a unit has the requested unit',
  answered: 'is already offered for this request',
  unchecked: 'must be published again before it can be checked',
  offered: 'is offered elsewhere, and this request is exclusive',
  reserved: 'is reserved for an exclusive buyer',
  sold: 'was sold before, and this request is exclusive',
  doubt: 'meets the conditions only through a doubtful conversion of units',
  'zone-unknown': 'cannot be checked against the requested period until it has a time zone; `vouchsafe offer check` takes --zone',
  fails: 'does not meet all conditions',
  'no-column': 'lacks a requested column',
  'unknown-tests': 'cannot be checked, because this version or network does not know the quality tests; an update may help',
  untested: 'is not tested yet, because the tests read much data; `vouchsafe request matches` tests it',
  unreadable: 'cannot be read',
};

function printRequest({ requestId, publisher, terms, words }: RequirementView, names: PartyNames): void {
  const { price, deadline, exclusiveUntil, checkOnDelivery } = terms;
  const exclusive = exclusiveUntil === 0 ? '' : `, exclusive until ${formatSeconds(exclusiveUntil)}`;
  print(`${requestId}  ${describePrice(price)}, until ${formatSeconds(deadline)}${exclusive}`);
  print(`Requested by ${names.label(publisher)}`);
  print(`  ${words === null ? 'Its conditions are unknown.' : requirementLine(words)}`);
  if (words !== null) printMisread(words);
  if (checkOnDelivery) print(`  ${describeReadingCheck(true)}`);
}

function matchLine({ datasetId, datasetName, verdict, onlyAsPart }: MatchView): string {
  const line = `${datasetId}  "${datasetName}" ${verdictLabels[verdict]}`;
  return onlyAsPart ? `${line} (only as a part, which an offer cuts by itself)` : line;
}

export async function listOpen(options: HomeOptions & { readonly canMeet?: boolean }): Promise<void> {
  const { home, canMeet } = options;
  await withMember(options, async (call) => {
    const { items, needsUpdate } = await call('requirement.open', canMeet ? { filter: 'can-meet' } : { unranked: true });
    const buyers = items.map(({ requirement }) => requirement.publisher);
    const names = await partyNames(call, buyers);
    addEntries('request browse', []);
    await askingOthers(async (ask) => {
      for (const { requirement, best } of items) {
        const { requestId } = requirement;
        // `words`, the request's conditions, is null if they do not match their hash. Fetching that request alone gives the error to show.
        const view = requirement.words === null ? await ask(() => call('requirement.get', { requestId })) : requirement;
        if (view instanceof AppError) {
          addEntries('request browse', [{ requestId, error: view }]);
          print(`${requestId}  Its conditions are unknown. ${view.text.what}`);
          continue;
        }
        addEntries('request browse', [{ ...view, buyerName: names.of(view.publisher), match: best ?? undefined }]);
        printRequest(view, names);
        if (best !== null) print(`  ${matchLine(best)}`);
        else if (view.mine) print(`  This is your request. See its offers with: ${command(`request offers ${requestId}`, home)}`);
        else print(`  Import data for it with: ${command(`dataset import FILE --for ${requestId}`, home)}`);
      }
    });
    if (needsUpdate !== undefined) warn(`Open requests that need a newer version of Vouchsafe: ${needsUpdate}. Update it to read them.`);
    if (items.length > 0) await printBeforeFirstTrade(call);
    else print(canMeet ? 'None of your datasets meets an open request.' : 'No request is open.');
  });
}

export async function show(typed: string, options: HomeOptions): Promise<void> {
  await withMember(options, async (call) => {
    const view = await call('requirement.get', { requestId: id32(typed, 'request') });
    const { state, mine, offers, terms, words, marketClosed } = view;
    const names = await partyNames(call, [view.publisher], { refresh: true });
    addResult('request show', {
      ...view,
      buyerName: names.of(view.publisher),
      deposit: terms.deposit,
      marketClosed: marketClosed || undefined,
    });
    printRequest(view, names);
    const slots = words?.slots ?? [];
    for (const [index, slot] of slots.entries())
      for (const condition of describeConditions(slots, index, checksOf(words as Requirement, terms)))
        print(`    ${visibleLine(`${slotName(slot)}: ${condition}`)}`);
    print(`  State: ${state}. Offers: ${offers}. Deposit: ${roundedCoins(terms.deposit)} coins. Buyer: ${mine ? 'you' : view.publisher}`);
    if (marketClosed) print(`  ${marketClosedNotice}`);
    await warnIfStale(call);
  });
}

export async function matches(typed: string, options: HomeOptions): Promise<void> {
  const requestId = id32(typed, 'request');
  await withMember(options, async (call) => {
    const { items } = await call('requirement.matches', { requestId });
    addEntries('request matches', items);
    print(...items.map(matchLine));
    if (items.length === 0) print('You have no dataset to offer for this request.');
    else printMessage(`See each condition with: ${command(`offer check ${requestId} DATASET`, options.home)}`);
    await warnIfStale(call);
  });
}

export async function wanted(typed: readonly string[], options: HomeOptions): Promise<void> {
  const datasetIds = typed.map((text) => id32(text, 'dataset'));
  await withMember(options, async (call) => {
    const counts = await call('requirement.wanted', { datasetIds });
    const entries = datasetIds.map((datasetId, at) => ({ datasetId, requests: counts[at] ?? 0 }));
    addEntries('request wanted', entries);
    for (const [at, count] of counts.entries()) print(`${datasetIds[at]}  meets ${count} open ${count === 1 ? 'request' : 'requests'}`);
  });
}

export async function past(searchTerms: readonly string[], options: HomeOptions & { readonly limit: string }): Promise<void> {
  const limit = wholeNumber(options.limit, '--limit', 1);
  const { items, total } = await withMember(options, (call) => call('market.requests', { search: searchTerms.join(' '), limit }));
  addEntries('request past', items);
  for (const { requestId, price, paid, words: requirement } of items)
    print(`${requestId}  ${describePrice(price)}, ${paid} paid ${paid === 1 ? 'sale' : 'sales'}`, `  ${requirementLine(requirement)}`);
  if (total === 0) print(searchTerms.length === 0 ? 'No request has been published.' : 'No request contains these words.');
  if (total > limit) print(`These are the latest ${limit} of ${total} requests. To see more, raise --limit.`);
}

export async function prices(options: HomeOptions & ConditionOptions): Promise<void> {
  const words = await readRequirement(options);
  warnIfTyped(
    ['--title', '--min-rows', '--min-days', '--max-gap', ...(options.file === undefined ? ['--time-from', '--time-to'] : [])],
    'requests count as similar if they share a column name, a keyword or a kind of unit',
  );
  const found = await withMember(options, (call) => call('market.prices', { words }));
  const [low, median, high] = found === null ? [null, null, null] : [found.low, found.median, found.high].map(coins);
  addResult('request prices', { sales: found?.sales ?? 0, low, median, high });
  if (found === null) print('No similar request has led to a paid sale lately.');
  else print(`Paid sales for similar requests: ${found.sales}`, `Price in coins: lowest ${low}, median ${median}, highest ${high}`);
}

/** Implements `vouchsafe requirement publish|continue|list|open`. */

import { AppError } from '../base/app-error.ts';
import type { Hex } from '../base/bytes.ts';
import { formatCoins } from '../base/coins.ts';
import type { Participant } from '../services/member/home/participant.ts';
import { askFor, isMarketClosed, publishRequest, requests } from '../services/member/trade/buying.ts';
import { requestNamed } from '../services/member/trade/requests-seen.ts';
import { tradeTools } from '../services/member/trade/tools.ts';
import { isEarlierMarket } from '../sharing/authorities/split.ts';
import { requirementOf } from '../sharing/trade/request-workflow.ts';
import { askingOthers } from './answers.ts';
import { id32 } from './arguments.ts';
import { errorView, isoTime } from './json-views.ts';
import { addEntries, addResult, formatSeconds, print, tell } from './output.ts';
import { ownPseudonym } from './person-actions.ts';
import type { PublishOptions } from './requirement-actions.ts';
import { requirementAsked, tellRequest, termsAsked } from './requirement-options.ts';
import { printMisread, requirementLine } from './trade-words.ts';
import { tellBeforeFirstTrade } from './trust-words.ts';
import { command } from './turns.ts';

export const closedWords = 'This request gets no more offers, because its market closed when the PKG was split. Publish a new request.';

/** Publishes a request. */
export async function publish(participant: Participant, options: PublishOptions): Promise<void> {
  const requirement = await requirementAsked(options);
  const pseudonym = ownPseudonym(participant, options.pseudonym);
  const terms = termsAsked(options, Number(await participant.trade.timeSeconds()));
  const price = BigInt(terms.price);
  const { requestId } = await askFor(participant, requirement, terms, pseudonym);
  addResult({ requestId });
  print(`requirement ${requestId}`);
  tellRequest(requirement, terms);
  const { address } = participant.keysOf(pseudonym).account;
  if ((await participant.market.balance(address)) + (await tradeTools(participant).trade.balanceOf(address)) < price)
    tell(`Your balance is less than the price. You can publish the request, but you need ${formatCoins(price)} coins to buy.`);
  tell(`If this is interrupted, go on with: ${command(`requirement continue ${requestId}`, options.home)}`);
  await tellBeforeFirstTrade(participant);
  await goOnPublishing(participant, requestId, options.home);
}

/** Resumes publishing a request. */
export async function goOnPublishing(participant: Participant, requestId: string, home: string): Promise<void> {
  const work = await publishRequest(participant, id32(requestId, 'request'), { onState: tell });
  addResult({ requestId: work.requestId, state: work.state, block: work.state === 'published' ? work.publishedInBlock : null });
  if (work.state !== 'published') return;
  if (isMarketClosed(participant, work)) return tell(closedWords);
  print(
    `Open since block ${work.publishedInBlock}. Owners can now make offers. List them with: ${command(`requirement offers ${requestId}`, home)}`,
  );
}

/** Lists the requests that are stored in this home. */
export async function list(participant: Participant, home: string): Promise<void> {
  const all = await requests(participant);
  addEntries([]);
  if (all.length === 0)
    print(`No request yet. Publish one with: ${command('requirement publish --column NAME --between LOW HIGH --price COINS', home)}`);
  for (const work of all) {
    const marketClosed = isMarketClosed(participant, work);
    addEntries([{ requestId: work.requestId, state: work.state, requirement: requirementOf(work), ...(marketClosed && { marketClosed }) }]);
    print(`${work.requestId}  ${work.state.padEnd(9)}  ${requirementLine(requirementOf(work))}`);
    printMisread(requirementOf(work));
    if (marketClosed) print(`  ${closedWords}`);
  }
}

export function isOwn({ pseudonyms }: Participant, member: Hex): boolean {
  return pseudonyms.some(({ address }) => address === member);
}

/** Shows the open requests on the chain. */
export async function listOpen(participant: Participant, home: string): Promise<void> {
  const { trade } = participant;
  const now = await trade.timeSeconds();
  addEntries([]);
  let shown = 0;
  const requestIds = await trade.requestIds();
  await askingOthers(async (ask) => {
    for (const requestId of requestIds) {
      const found = await ask(() => requestNamed(participant, requestId));
      if (found instanceof AppError) {
        addEntries([{ requestId, error: errorView(found) }]);
        print(`${requestId}  Its conditions are unknown. ${found.text.what}`);
        shown++;
        continue;
      }
      const { request, requirement } = found;
      if (request.deadline < now || isEarlierMarket(participant.network, request.market)) continue;
      addEntries([
        {
          requestId,
          buyer: request.buyer,
          price: formatCoins(request.price),
          deadline: isoTime(request.deadline),
          exclusiveUntil: request.exclusiveUntil === 0n ? null : isoTime(request.exclusiveUntil),
          requirement,
        },
      ]);
      const exclusive = request.exclusiveUntil === 0n ? '' : `, exclusive until ${formatSeconds(request.exclusiveUntil)}`;
      print(`${requestId}  ${formatCoins(request.price)} coins, until ${formatSeconds(request.deadline)}${exclusive}`);
      print(`  ${requirementLine(requirement)}`);
      printMisread(requirement);
      if (isOwn(participant, request.buyer))
        print(`  This is your request. See its offers with: ${command(`requirement offers ${requestId}`, home)}`);
      else print(`  Import data for it with: ${command(`dataset import FILE --for ${requestId}`, home)}`);
      shown++;
    }
  });
  if (shown === 0) print('No request is open.');
  else await tellBeforeFirstTrade(participant);
}

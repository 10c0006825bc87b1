/** Implements `vouchsafe dataset|offer ...` for networks that use version 2 of the trade protocol. */

import { AppError } from '../base/app-error.ts';
import { formatCoins } from '../base/coins.ts';
import { isMet } from '../proofs/conditions/trial.ts';
import type { Participant } from '../services/member/home/participant.ts';
import { requestNamed } from '../services/member/trade/requests-seen.ts';
import { advanceSale, draftSale, sales, tryRequest } from '../services/member/trade/selling.ts';
import { depositOf } from '../sharing/trade/market.ts';
import { askingOthers } from './answers.ts';
import { argumentInvalid, id32, offerIdArgument, wholeNumber } from './arguments.ts';
import { errorView, offerView, trialView } from './json-views.ts';
import { addEntries, addResult, print, tell } from './output.ts';
import { currentId, printProgress } from './table-actions.ts';
import { printTrial, stateWord, turnWords, unanswered } from './trade-words.ts';
import { tellBeforeFirstTrade } from './trust-words.ts';
import { command } from './turns.ts';

/** Converts the column numbers in `--columns`, which start at 1, to positions that start at 0. */
function chosenColumns(text: string | undefined): readonly number[] | undefined {
  return text?.split(',').map((number) => {
    const position = wholeNumber(number.trim(), '--columns') - 1;
    if (position < 0) throw argumentInvalid('--columns counts from 1');
    return position;
  });
}

/** Checks locally whether a dataset meets a request. */
export async function check(participant: Participant, requestId: string, datasetId: string, columns?: string): Promise<void> {
  const [request, dataset] = [id32(requestId, 'request'), await currentId(participant, datasetId)];
  const { holds, slots } = await tryRequest(participant, request, dataset, chosenColumns(columns));
  printTrial(slots);
  addResult({ holds, trial: trialView(slots) });
  if (!holds) process.exitCode = 1;
  if (holds) print('The data meets the requirement.');
  else if (slots.some(({ doubt }) => doubt !== null)) print('The data is not offered while a unit is in doubt.');
  else print('The data does not meet the requirement, so no proof can be made.');
  if (holds) await tellBeforeFirstTrade(participant);
}

/** Offers a dataset. */
export async function make(
  participant: Participant,
  requestId: string,
  datasetId: string,
  { home, columns, acceptUnits = false }: { readonly home: string; readonly columns?: string; readonly acceptUnits?: boolean },
): Promise<void> {
  const [request, dataset, chosen] = [id32(requestId, 'request'), await currentId(participant, datasetId), chosenColumns(columns)];
  const { slots } = await tryRequest(participant, request, dataset, chosen);
  const holds = isMet(slots, acceptUnits);
  addResult({ holds, trial: trialView(slots, acceptUnits) });
  if (!holds) {
    printTrial(slots, acceptUnits);
    print('The data does not meet the requirement; nothing was offered.');
    process.exitCode = 1;
    return;
  }
  await tellBeforeFirstTrade(participant);
  const { offerId } = await draftSale(participant, request, dataset, { columns: chosen, acceptUnits });
  const asked = (await requestNamed(participant, request)).request;
  addResult({ offerId, deposit: formatCoins(depositOf(asked)) });
  print(`offer ${offerId}`);
  printTrial(slots, acceptUnits);
  tell(`If this is interrupted, go on with: ${command(`offer continue ${offerId}`, home)}`);
  print(`Your deposit is ${formatCoins(depositOf(asked))} coins. You lose it only if the data differs from what you recorded.`);
  await goOn(participant, offerId, home);
}

/** Resumes an offer. */
export async function goOn(participant: Participant, offer: string, home: string): Promise<void> {
  const offerId = String(offerIdArgument(offer));
  await advanceSale(participant, offerId, { onState: tell, onProgress: printProgress });
  const { trade } = participant;
  const onChain = await trade.offer(BigInt(offerId));
  addResult(offerView(offerId, onChain));
  print(turnWords(participant.network, onChain, offerId, 'owner', await trade.timeSeconds(), home));
}

/** Lists the member's own offers. */
export async function list(participant: Participant, home: string): Promise<void> {
  const { trade } = participant;
  const all = await sales(participant);
  addEntries([]);
  if (all.length === 0) print('No offer yet.');
  await askingOthers(async (ask) => {
    for (const { offerId, datasetId, state } of all) {
      const seen = await ask(async () => ({ offer: await trade.offer(BigInt(offerId)), now: await trade.timeSeconds() }));
      if (seen instanceof AppError) {
        addEntries([{ offerId, datasetId, error: errorView(seen) }]);
        print(`${offerId}  ${state} (last known state)  dataset ${datasetId}`, `  ${unanswered(seen)}`);
        continue;
      }
      addEntries([{ ...offerView(offerId, seen.offer), datasetId }]);
      print(`${offerId}  ${stateWord(seen.offer?.state ?? 'none', 'owner')}  dataset ${datasetId}`);
      print(`  ${turnWords(participant.network, seen.offer, offerId, 'owner', seen.now, home)}`);
    }
  });
}

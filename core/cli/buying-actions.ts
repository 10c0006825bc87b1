/** Implements `vouchsafe requirement|purchase ...` for networks that use version 2 of the market. */

import { ifWritable } from '../adapters/system/atomic-file.ts';
import { AppError, isAppError } from '../base/app-error.ts';
import type { Hex } from '../base/bytes.ts';
import { english } from '../base/sentence.ts';
import { agreeToTerms } from '../services/member/catalogue/terms-of-use.ts';
import type { Participant } from '../services/member/home/participant.ts';
import { advanceBuying, boughtOffers, offerSeen, offersFor, saveBought } from '../services/member/trade/buying.ts';
import { noteOfferRead } from '../services/member/trade/offers-read.ts';
import type { SavedFile } from '../services/member/trade/origin.ts';
import { columnNotes, originOf, writeOriginNote } from '../services/member/trade/origin.ts';
import { pastTrades } from '../services/member/trade/past-trades.ts';
import { requestNamed } from '../services/member/trade/requests-seen.ts';
import { isEarlierMarket } from '../sharing/authorities/split.ts';
import type { BoughtWork } from '../sharing/trade/purchase-workflow.ts';
import { askingOthers } from './answers.ts';
import { hexArgument, id32, offerIdArgument } from './arguments.ts';
import { extentWords, termsWords } from './catalogue-actions.ts';
import { errorView, offerView, purchaseView } from './json-views.ts';
import { notesView, offerLines } from './offer-words.ts';
import { addEntries, addResult, print, tell } from './output.ts';
import { closedWords, isOwn } from './request-actions.ts';
import { endWords, printMisread, reportFaultyProxy, requirementLine, stateWord, turnWords, unanswered } from './trade-words.ts';
import { checkClause, judgedMarket, judgesClause, tellBeforeFirstTrade } from './trust-words.ts';
import { command } from './turns.ts';

/** Shows the offers for a request. */
export async function listOffers(participant: Participant, requestId: string, home: string): Promise<void> {
  const found = await offersFor(participant, id32(requestId, 'request'));
  addEntries([]);
  const { request, requirement } = await requestNamed(participant, id32(requestId, 'request'));
  printMisread(requirement);
  if (isEarlierMarket(participant.network, request.market)) tell(closedWords);
  else if (found.length === 0) print('No offer yet: waiting for owners.');
  const now = await participant.trade.timeSeconds();
  for (const offer of found) {
    if (offer.state === 'open') await ifWritable(() => noteOfferRead(participant, String(offer.offerId), offer.described));
    print(`${offer.offerId}  ${stateWord(offer.state, 'buyer')}, ${offer.extent?.rows ?? 0} rows stated by ${offer.owner}`);
    if (offer.answer === null) {
      addEntries([{ ...offerView(offer.offerId, offer), columns: null, extent: null, terms: null, sales: null, ...notesView(null) }]);
      print('  Do not buy this offer. Its description does not match the proved columns.');
      continue;
    }
    for (const line of offerLines(requirement, offer)) print(`  ${line}`);
    if (offer.extent !== null) print(`  Stated by the owner, not proved: ${extentWords(offer.extent)}`);
    const { paid, atFault } = await pastTrades(participant.trade, { owner: offer.owner });
    const columns = offer.answer.columns.map(({ title, unit, decimals, rounded }) => ({ title, unit, decimals, rounded }));
    addEntries([
      {
        ...offerView(offer.offerId, offer),
        columns,
        extent: offer.extent,
        terms: offer.terms,
        sales: { paid, atFault },
        ...notesView(offer.notes),
      },
    ]);
    print(`  Sales under this pseudonym: ${paid} paid, ${atFault} in which the data differed from its record`);
    print(`  ${termsWords(offer.terms, home)}`);
    // Only the two sides of an offer have a next step.
    const side = isOwn(participant, offer.buyer) ? 'buyer' : isOwn(participant, offer.owner) ? 'owner' : null;
    if (side === 'buyer' && offer.terms !== null && offer.state === 'open') print(`  To agree to them, buy with: --terms ${offer.terms}`);
    if (side !== null) print(`  ${turnWords(participant.network, offer, String(offer.offerId), side, now, home)}`);
  }
  if (found.length > 0) await tellBeforeFirstTrade(participant);
}

/** Shows an offer that is not bought yet. */
async function tellOffer(participant: Participant, offerId: bigint): Promise<void> {
  const offer = await participant.trade.offer(offerId);
  if (offer?.state !== 'open') return;
  const { requirement } = await requestNamed(participant, offer.requestId);
  const seen = await offerSeen(participant, offer, requirement);
  addResult(notesView(seen.notes));
  for (const line of offerLines(requirement, seen)) tell(line);
}

/** Warns if received data differs from what its offer stated. */
async function tellDifferences(participant: Participant, offerId: string): Promise<void> {
  const origin = await originOf(participant, offerId);
  if (origin === null) return;
  const warnings = [
    ...(origin.isAsStated === false ? ['Rows or period differ from what the offer stated.'] : []),
    ...columnNotes(origin).concealed.map((note) => `The offer did not state this rounding: ${english(note)}`),
  ];
  addResult({ warnings });
  for (const warning of warnings) tell(`WARNING  ${warning}`);
}

/** Runs the next steps of a purchase. Buys only if `decided.buy` is set, and confirms only if `decided.confirm` is set. */
export async function goOn(
  participant: Participant,
  offer: string,
  decided: { readonly buy: boolean; readonly confirm: boolean },
  { home, terms }: { readonly home: string; readonly terms?: string },
): Promise<void> {
  const offerId = offerIdArgument(offer);
  await tellBeforeFirstTrade(participant);
  if (terms !== undefined) await agreeToTerms(participant, String(offerId), hexArgument(terms, 32, 'the hash of terms of use'));
  await tellOffer(participant, offerId);
  const work = await advanceBuying(participant, offerId, decided, { onState: tell, onFaultyProxy: reportFaultyProxy }).catch(
    (error: unknown) => {
      if (isAppError(error, 'TERMS_OF_USE_NOT_AGREED')) {
        tell(termsWords(error.data.terms as Hex, home));
        tell(`To agree to them, buy with: --terms ${error.data.terms}`);
      }
      throw error;
    },
  );
  addResult(purchaseView(work));
  if (work.state === 'refused') {
    const judges = judgesClause(participant.network, await judgedMarket(participant, work.offerId));
    throw new AppError('PURCHASE_NOT_AS_RECORDED', {
      what: `The data is not as recorded: ${work.reason.replace(/\.$/, '')}.`,
      consequence: `The purchase was not confirmed. The price stays locked until ${judges ?? 'the operator has checked the data'}.`,
      remedy: "Wait for that check. If it finds the same fault, you get the price and the owner's deposit.",
    });
  }
  if (work.state === 'received' || (work.state === 'ended' && work.received)) await tellDifferences(participant, work.offerId);
  print(await nextStep(participant, work, home));
}

/** Describes the buyer's next step, or whose turn it is. */
async function nextStep({ trade, network }: Participant, work: BoughtWork, home: string): Promise<string> {
  const { offerId } = work;
  if (work.state === 'ended')
    return work.received
      ? `${endWords(work.outcome, 'buyer')} Copy the file with: ${command(`purchase save ${offerId} FILE`, home)}`
      : endWords(work.outcome, 'buyer');
  const market = await judgedMarket({ trade, network }, offerId);
  const judges = judgesClause(network, market);
  if (work.state === 'received')
    return `Received and checked against the chain. If you do nothing, ${checkClause(network, market)}. Your turn: ${command(`purchase confirm ${offerId}`, home)}`;
  if (work.state === 'refused' && judges !== null) return `The data is not as recorded: ${work.reason}. If you do nothing, ${judges}.`;
  if (work.state === 'refused')
    return `The data is not as recorded: ${work.reason}. Do nothing: the operator of this network checks it, and you get your price and the owner's deposit.`;
  const offer = await trade.offer(BigInt(offerId));
  const turn = turnWords(network, offer, offerId, 'buyer', await trade.timeSeconds(), home);
  return work.state === 'fetched' && offer?.state === 'open' ? `The encrypted file is here and checked; nothing is paid. ${turn}` : turn;
}

/** Translates a purchase's state to the name that version 1 uses for that state. Users' scripts depend on those names. */
function listedState(work: BoughtWork): string {
  if (work.state === 'fetched') return 'keyed';
  if (work.state === 'bought') return 'accepted';
  return work.state === 'ended' && !work.received ? 'closed' : work.state;
}

/** Lists the purchases that are stored in this home. */
export async function listBought(participant: Participant, home: string): Promise<void> {
  const all = await boughtOffers(participant);
  addEntries([]);
  if (all.length === 0) print(`No purchase yet. See the offers with: ${command('requirement offers REQUIREMENT', home)}`);
  await askingOthers(async (ask) => {
    for (const work of all) {
      print(`${work.offerId}  ${listedState(work)}  dataset ${work.datasetId}`);
      const next = await ask(() => nextStep(participant, work, home));
      addEntries([{ ...purchaseView(work), ...(next instanceof AppError ? { error: errorView(next) } : {}) }]);
      print(`  ${next instanceof AppError ? unanswered(next) : next}`);
    }
  });
}

/** Copies the owner's original file, which the buyer has received, to the path `file`. */
export async function save(participant: Participant, offerId: string, file: string): Promise<void> {
  const { sha256, bytes, name } = await saveBought(participant, String(offerIdArgument(offerId)), file);
  addResult({ file, name, bytes, sha256: sha256.slice(2) });
  print(`${name}: ${bytes} bytes, SHA-256 ${sha256.slice(2)}, saved as ${file}`);
  await saveNote(participant, offerId, { path: file });
}

/** Writes a note next to a saved file. The note states the data's origin and terms of use. */
export async function saveNote(participant: Participant, offerId: string, file: SavedFile): Promise<void> {
  const path = await writeOriginNote(participant, String(offerIdArgument(offerId)), file, {
    spoken: english,
    conditions: ({ requirement: { version, slots } }) => requirementLine({ version, slots, keywords: [] }),
  });
  addResult({ origin: path });
  print(`Its origin and terms of use are in ${path}`);
}

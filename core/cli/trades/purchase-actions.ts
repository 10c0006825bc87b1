/**
 * Implements a buyer's commands `vouchsafe purchase fetch|accept|receive|confirm|list`. The steps download the encrypted data, lock the
 * price, decrypt and check the data, and release the payment. If the data fails its check, the program complains to the
 * network's *judges*, who check the data and decide. Free data has no complaints.
 */

import { AppError, fallBackTo, ignoreAppError, isAppError } from '../../base/app-error.ts';
import type { Hex } from '../../base/bytes.ts';
import { isFree } from '../../base/coins.ts';
import { FALSE_PREVIEW } from '../../dataset/table/preview-shape.ts';
import type { Call } from '../../platform/member/work/member-context.ts';
import { isDeleted } from '../../trade/operations/offer-states.ts';
import type { OfferView, StatedView, TradeTrustView } from '../../trade/operations/offers.ts';
import { isBrokenPromise } from '../../trade/rules/failed-tests.ts';
import { type HomeOptions, withMember } from '../homes/unlock.ts';
import { hexArgument, offerIdArgument } from '../input/arguments.ts';
import { command } from '../output/command-hints.ts';
import { addEntries, addResult, print, printMessage } from '../output/output.ts';
import { showRecords } from '../output/partial-results.ts';
import { partyNames } from '../output/party-names.ts';
import { printProgress } from '../output/progress.ts';
import { describeTerms } from '../requests/catalogue-actions.ts';
import { differences, noteFields, offerLines } from './offer-text.ts';
import { previewLine } from './preview-actions.ts';
import { purchaseFields } from './trade-fields.ts';
import { describeEnd, describeNextStep, describeUnknownStep } from './trade-text.ts';
import { checkClause, describeReadingCheck, printBeforeFirstTrade, silenceSentence, unjudged } from './trust-text.ts';

/** Runs the next steps of a purchase. Only `accept` locks the price, and only `confirm` releases it to the owner. */
export function resume(
  step: 'fetch' | 'accept' | 'receive' | 'confirm',
  offer: string,
  options: HomeOptions & { readonly terms?: string; readonly ownerName?: string; readonly acceptUnits?: boolean },
): Promise<void> {
  const { home, ownerName } = options;
  return withMember({ ...options, willSign: step === 'accept' || step === 'confirm' }, async (call) => {
    const offerId = String(offerIdArgument(offer));
    await printBeforeFirstTrade(call);
    const agreed = options.terms === undefined ? {} : { terms: hexArgument(options.terms, 32, 'the hash of terms of use') };
    const notes = await printOffer(call, offerId, home);
    if (step === 'accept' && notes?.doubts.length && !options.acceptUnits)
      throw new AppError('PURCHASE_UNITS_IN_DOUBT', {
        what: 'The units of this offer are in doubt, so its proof may not mean what you requested.',
        consequence: 'Nothing was paid. A misunderstanding about units gives no refund.',
        remedy: 'If the data suits you despite the warning, buy it with --accept-units.',
      });

    const watch = { onProgress: printProgress };
    const running =
      step === 'accept'
        ? call('purchase.accept', { offerId, ...agreed, ownerName, confirms: false }, watch)
        : call(`purchase.${step}`, { offerId }, watch);
    const purchase = await running.catch(async (error: unknown) => {
      if (isAppError(error, 'TERMS_OF_USE_NOT_AGREED'))
        printMessage(describeTerms(error.data.terms as Hex, home), `To agree to them, buy with: --terms ${error.data.terms}`);
      if (isAppError(error)) await warnIfUnchecked(call, offerId, home);
      throw error;
    });
    addResult('purchase accept', purchaseFields(purchase));

    const trust = await call('offer.trust', {});
    if (purchase.sealed && purchase.record?.reason != null)
      throw new AppError('PURCHASE_NOT_AS_RECORDED', {
        what: `The sealed data fails its check: ${purchase.record.reason.replace(/\.$/, '')}.`,
        consequence: 'The data is not used. The share was free, so the operator does not check it.',
        remedy: 'Ask the owner to share the data again.',
      });
    const reason = purchase.record?.reason;
    if (reason != null) {
      const isKept = reason === FALSE_PREVIEW || isBrokenPromise(reason);
      throw new AppError('PURCHASE_NOT_AS_RECORDED', {
        what: reason === FALSE_PREVIEW ? 'The data differs from the preview of the offer.' : describeFault(reason),
        consequence: `The purchase was not confirmed${isKept ? ', and you keep the data' : ''}. The price stays locked until the sale ends.`,
        remedy: describeComplaint(purchase, trust, home),
      });
    }
    if (purchase.record?.received) await printDifferences(call, offerId);
    print(nextStep(purchase, trust, home));
  });
}

/** Warns if a failed step has left a bought offer unchecked. The step's own error matters more than one of this lookup. */
async function warnIfUnchecked(call: Call, offerId: string, home: string): Promise<void> {
  const purchase = await call('offer.get', { offerId, side: 'consumer' }).catch(ignoreAppError);
  if (purchase?.chainState !== 'sold' || isFree(purchase.price) || !['bought', 'opened'].includes(purchase.workState ?? '')) return;
  printMessage(
    `WARNING  The data is bought, but not checked. Check it within three days, or its owner is paid even for bad data: ${command(`purchase receive ${offerId}`, home)}`,
  );
}

function describeFault(reason: string): string {
  return `${isBrokenPromise(reason) ? "The owner's promise is false" : 'The data is not as recorded'}: ${reason.replace(/\.$/, '')}.`;
}

function describeComplaint({ offerId, record, sale }: OfferView, trust: TradeTrustView, home: string): string {
  if (record?.complaint === undefined) return 'This purchase has no complaint. Ask the owner about the data.';
  if (record.complaint === 'due')
    return `Your complaint has not arrived. Send it within three days of the purchase: ${command(`purchase receive ${offerId}`, home)}`;
  return `Vouchsafe has complained for you, so ${checkClause(trust, sale?.isEarlierMarket)}. If the fault is confirmed, you get the price and the owner's deposit.`;
}

/** Shows an offer that is not bought yet, and returns its notes. Returns null for any other offer. */
async function printOffer(call: Call, offerId: string, home: string): Promise<StatedView['notes']> {
  // Ignore an unknown offer here, because the purchase step that follows reports it.
  const offer = await call('offer.get', { offerId, everybody: true }).catch(fallBackTo(undefined, 'OFFER_UNKNOWN'));
  if (offer?.chainState !== 'open' || offer.words === null) return null;
  const stated = await call('market.stated', { offerId });
  const names = await partyNames(call, [offer.owner], { refresh: true });
  addResult('purchase fetch', { ownerName: names.of(offer.owner), ...noteFields(stated.notes) });
  printMessage(names.recordedBy(offer.owner), ...offerLines(offer.words, stated).map((line) => `  ${line}`));
  if (offer.checkOnDelivery) printMessage(describeReadingCheck(true));
  if (stated.preview !== undefined) printMessage(previewLine(offerId, stated.preview, home));
  return stated.notes;
}

/** Warns if received data differs from what its offer stated. */
async function printDifferences(call: Call, offerId: string): Promise<void> {
  const origin = await call('market.origin', { offerId });
  if (origin === null) return;
  const warnings = differences(origin);
  addResult('purchase receive', { ownerName: origin.confirmed?.name ?? null, warnings });
  printMessage(...warnings.map((warning) => `WARNING  ${warning}`));
}

/** Describes the buyer's next step, or whose turn it is. */
function nextStep(purchase: OfferView, trust: TradeTrustView, home: string): string {
  const { offerId, workState, record, sale } = purchase;
  if (record?.outcome != null) {
    const end = describeEnd(record.outcome);
    if (isDeleted(purchase)) return `${end} The data is deleted from this computer.`;
    return record.received ? `${end} Write the table into a file with: ${command(`purchase export ${offerId} FILE.csv`, home)}` : end;
  }
  if (purchase.isOnFirstMarket) return describeNextStep(purchase, 'buyer', trust, home);
  if (purchase.sealed && workState === 'received')
    return `Received and checked. ${unjudged} Your turn: ${command(`purchase confirm ${offerId}`, home)}`;
  if (purchase.sealed && workState === 'refused')
    return `The sealed data fails its check: ${record?.reason}. It is not used. Ask the owner to share it again.`;
  if (workState === 'received')
    return `Received and checked against the chain. ${silenceSentence(trust, sale?.isEarlierMarket)} Your turn: ${command(`purchase confirm ${offerId}`, home)}`;
  if (workState === 'refused') return `${describeFault(record?.reason ?? '')} ${describeComplaint(purchase, trust, home)}`;
  const turn = describeNextStep(purchase, 'buyer', trust, home);
  return workState === 'fetched' && sale?.state === 'open' ? `The encrypted file is here and checked; nothing is paid. ${turn}` : turn;
}

export function list(options: HomeOptions): Promise<void> {
  return withMember(options, (call) => listPurchases(call, options.home));
}

async function listPurchases(call: Call, home: string): Promise<void> {
  const trust = await call('offer.trust', {});
  // If the network's key service was split among several companies, even a delivered purchase needs the chain, which says who judges it.
  const needsChain = ({ workState }: OfferView) =>
    workState !== 'ended' && (trust.isSplit || (workState !== 'received' && workState !== 'refused'));
  await showRecords(call, 'consumer', needsChain, async (purchases, failure) => {
    const names = await partyNames(
      call,
      purchases.map(({ owner }) => owner),
    );
    if (purchases.length === 0) print(`No purchase yet. See the offers with: ${command('request offers REQUEST', home)}`);
    const entries = purchases.map((purchase) => {
      const error = needsChain(purchase) ? failure : null;
      print(
        `${purchase.offerId}  ${purchase.workState}  dataset ${purchase.datasetId}`,
        `  ${error ? describeUnknownStep(error) : nextStep(purchase, trust, home)}`,
        `  From ${names.label(purchase.owner)}`,
      );
      return { ...purchaseFields(purchase), ...(error && { error }) };
    });
    addEntries('purchase list', entries);
  });
}

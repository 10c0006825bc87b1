/**
 * Implements `vouchsafe request offers`, which lists the offers that owners have made for a buyer's request. For each offer, it shows what
 * is proved, what the owner has only *stated* (such as the number of rows), the owner's earlier sales, and the next step.
 */

import type { Hex } from '../../base/bytes.ts';
import { formatCoins } from '../../base/coins.ts';
import { english } from '../../base/sentence.ts';
import type { ResponseOf } from '../../platform/operations/table.ts';
import type { TradeTrustView } from '../../trade/operations/offers.ts';
import { type HomeOptions, withMember } from '../homes/unlock.ts';
import { id32 } from '../input/arguments.ts';
import { counted } from '../output/formats.ts';
import { addEntries, print, printMessage } from '../output/output.ts';
import { type PartyNames, partiesOf, partyNames } from '../output/party-names.ts';
import { noteFields, offerLines } from '../trades/offer-text.ts';
import { previewLine } from '../trades/preview-actions.ts';
import { offerFields, partyNameFields } from '../trades/trade-fields.ts';
import { describeNextStep, printMisread, stateLabel } from '../trades/trade-text.ts';
import { describeReadingCheck, printBeforeFirstTrade } from '../trades/trust-text.ts';
import { describeExtent, describeTerms } from './catalogue-actions.ts';
import { marketClosedNotice } from './request-actions.ts';

/** Shows the offers for a request, and remembers what the user has seen of the open ones. */
export function listOffers(request: string, options: HomeOptions): Promise<void> {
  return withMember(options, async (call) => {
    const requestId = id32(request, 'request');
    const offers = await call('requirement.offers', { requestId, everybody: true });
    const { words, marketClosed, obstacle } = await call('requirement.get', { requestId });
    const read = offers.flatMap(({ offerId, chainState, stated }) =>
      chainState === 'open' && stated?.described !== undefined ? { offerId, described: stated.described } : [],
    );
    await call('purchase.read', { offers: read });
    if (words !== null) printMisread(words);
    if (obstacle?.code === 'REQUEST_WITHOUT_KEY')
      printMessage([obstacle.what, obstacle.consequence, obstacle.remedy].map(english).join(' '));
    if (marketClosed) printMessage(marketClosedNotice);
    else if (offers.length === 0) print('No offer yet: waiting for owners.');
    const trust = await call('offer.trust', {});
    const names = await partyNames(call, offers.flatMap(partiesOf), { refresh: true });
    const entries = offers.map((offer) => entryFields(offer, names));
    addEntries('request offers', entries);
    for (const offer of offers) printOffer(offer, names, trust, options.home);
    if (offers.length > 0) await printBeforeFirstTrade(call);
  });
}

type RequestOffer = ResponseOf<'requirement.offers'>[number];

/** Builds an offer's entry for `--json`. If the offer's description could not be verified, all fields that the owner states are null. */
function entryFields(offer: RequestOffer, names: PartyNames) {
  const { words, sale, stated, sales, checkOnDelivery = false } = offer;
  const fields = { ...offerFields(offer), ...partyNameFields(offer, names), price: offer.price, checkOnDelivery };
  if (!stated?.columns || !words || !sale || !sales)
    return { ...fields, columns: null, extent: null, terms: null, sales: null, preview: null, ...noteFields(null) };
  return { ...fields, ...stated, sales, preview: stated.preview ?? null, ...noteFields(stated.notes) };
}

function printOffer(offer: RequestOffer, names: PartyNames, trust: TradeTrustView, home: string): void {
  const { offerId, owner, words, sale, stated, sales, checkOnDelivery = false } = offer;
  const rows = stated?.sealed ? 'sealed' : `${counted(stated?.extent?.rows ?? 0, 'row')} stated`;
  print(`${offerId}  ${stateLabel(sale?.state ?? 'none')}, ${rows} by ${owner}`);
  print(names.recordedBy(owner));
  print(`  Price: ${formatCoins(BigInt(offer.price))} coins`);
  if (!stated?.columns || !words || !sale || !sales) {
    print('  Do not buy this offer. Its description does not match the proved columns.');
    return;
  }

  const { extent, preview = null } = stated;
  const terms = (stated.terms?.hash ?? null) as Hex | null;
  for (const line of offerLines(words, stated)) print(`  ${line}`);
  if (extent !== null) print(`  Stated by the owner, not proved: ${describeExtent(extent)}`);
  print(`  ${describeReadingCheck(checkOnDelivery, words.slots.length)}`);
  print(`  Sales under this pseudonym: ${sales.paid} paid, ${sales.atFault} in which the data differed from its record`);
  print(`  ${describeTerms(terms, home)}`);

  // Only the two sides of an offer have a next step.
  const side = sale.sides.includes('consumer') ? 'buyer' : sale.sides.includes('owner') ? 'owner' : null;
  if (side !== null && preview !== null) print(`  ${previewLine(offerId, preview, home)}`);
  if (side === 'buyer' && terms !== null && sale.state === 'open') print(`  To agree to them, buy with: --terms ${terms}`);
  if (words.named && sale.state === 'open' && names.of(owner) === null)
    print('  This offer cannot be bought, because the request is only for owners with a confirmed name.');
  else if (side !== null && offer.lacksTests === undefined) print(`  ${describeNextStep(offer, side, trust, home)}`);
}

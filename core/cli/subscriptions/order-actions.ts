/**
 * Implements `vouchsafe catalogue buy|orders|cancel`. An *order* buys a dataset that is listed at a fixed price. It publishes a request,
 * waits for the owner's offer, and then buys and checks the data. So an order is identified by the id of its request.
 */

import { AppError } from '../../base/app-error.ts';
import { english } from '../../base/sentence.ts';
import type { OrderView } from '../../features/listings/operations/listings.ts';
import { type HomeOptions, withMember } from '../homes/unlock.ts';
import { id32, wholeNumber } from '../input/arguments.ts';
import { command } from '../output/command-hints.ts';
import { coins } from '../output/formats.ts';
import { addEntries, addResult, print, warn } from '../output/output.ts';
import { type PartyNames, partyNames } from '../output/party-names.ts';
import { printProgress } from '../output/progress.ts';
import { purchaseFields } from '../trades/trade-fields.ts';
import { printBeforeFirstTrade } from '../trades/trust-text.ts';
import { type AcceptingOptions, acceptPrice, explainTerms } from './listing-consent.ts';

function printOrder(
  { requestId, state, title, owner, price, offerId, reason, obstacle }: OrderView,
  names: PartyNames,
  home: string,
): void {
  print(`${requestId}  ${state}  ${price === '0' ? 'free' : `${coins(price)} coins`}  ${title}`, names.recordedBy(owner));
  for (const message of [reason, obstacle?.what]) if (message) print(`  ${english(message)}`);
  if (state === 'paid' && reason === null)
    print(`  Write the data into a file with: ${command(`purchase export ${offerId} FILE.csv`, home)}`);
}

export function buy(listing: string, options: AcceptingOptions & { readonly wait: string }): Promise<void> {
  const { home } = options;
  const waitSeconds = wholeNumber(options.wait, '--wait');
  return withMember(options, async (call) => {
    const asked = { ...(await acceptPrice(call, listing, options)), waitSeconds };
    await printBeforeFirstTrade(call);
    const order = await call('order.place', asked, { onProgress: printProgress }).catch((error: unknown) => explainTerms(error, home));

    const names = await partyNames(call, [order.owner]);
    const { offerId, requestId, listingId, price, state, reason } = order;
    const ownerName = names.of(order.owner);
    const purchase = offerId === null ? null : await call('offer.get', { offerId, side: 'consumer' });
    const waiting = { offerId, state, requestId, datasetId: null, outcome: null, reason };
    addResult('catalogue buy', { ...(purchase === null ? waiting : purchaseFields(purchase)), listingId, price, order: state, ownerName });
    printOrder(order, names, home);

    const aboutPrice =
      state === 'refunded'
        ? 'You have the price back.'
        : 'Vouchsafe complains for you. The price stays locked until the operator has decided.';
    if (state === 'refunded' || (state === 'buying' && reason !== null))
      throw new AppError('PURCHASE_NOT_AS_RECORDED', {
        what: 'The data failed its check, or was not checked in time.',
        consequence: purchase?.sealed ? "The data is not used. Because it is sealed, the network's operators cannot check it." : aboutPrice,
        remedy: `See the purchase with: ${command('purchase list', home)}`,
      });
    if (state === 'waiting' || state === 'buying')
      warn(
        `The order stays open. Repeat this command later, or keep this running to finish it automatically: ${command('run', home)}`,
        `To cancel the order: ${command(`catalogue cancel ${requestId}`, home)}`,
      );
  });
}

export function list(options: HomeOptions): Promise<void> {
  return withMember(options, async (call) => {
    const { items } = await call('order.list', {});
    if (items.length === 0) print(`No order yet. See what is on sale with: ${command('catalogue list', options.home)}`);
    const owners = items.map(({ owner }) => owner);
    const names = await partyNames(call, owners);
    for (const order of items) printOrder(order, names, options.home);
    const entries = items.map((order) => ({ ...order, ownerName: names.of(order.owner) }));
    addEntries('catalogue orders', entries);
  });
}

export function cancel(request: string, options: HomeOptions): Promise<void> {
  const requestId = id32(request, 'request');
  return withMember(options, async (call) => {
    const order = await call('order.cancel', { requestId });
    const names = await partyNames(call, [order.owner]);
    addResult('catalogue cancel', { ...order, ownerName: names.of(order.owner) });
    printOrder(order, names, options.home);
    if (order.offerId !== null) warn('The offer was bought before the order could be cancelled.');
  });
}

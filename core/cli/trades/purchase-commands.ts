/**
 * Defines `vouchsafe purchase ...`, with which a buyer buys an offer, receives and checks its data, pays, and exports the data.
 * To resume an interrupted command, the user runs it again.
 */

import { Command } from 'commander';
import { homeCommand } from '../homes/home-command.ts';
import { lazyActions } from '../lazy-actions.ts';
import { addProtectionCommand, onOffer } from './trade-commands.ts';

const purchaseActions = lazyActions(() => import('./purchase-actions.ts'));
const receivedActions = lazyActions(() => import('./received-actions.ts'));

export function purchaseCommand(): Command {
  const purchase = new Command('purchase').description('buy a verified offer, receive the data, check it, pay');
  const step = (name: 'fetch' | 'accept' | 'receive' | 'confirm', description: string) =>
    onOffer(purchase, name, description).action((offerId, options) => purchaseActions.resume(name, offerId, options));
  step('fetch', 'download and check the encrypted file; nothing is paid');
  step('accept', 'buy an offer: its price is set aside (locked) until the sale ends, and you receive and check the data')
    .option('--terms <hash>', 'agree to the terms of use with this hash; needed if the offer has any')
    .option('--owner-name <name>', "buy only if the owner has exactly this name, confirmed by the network's operators");
  step('receive', 'decrypt the data that you have bought, and check that it matches the fingerprint that its owner recorded');
  step('confirm', 'receive the data, then pay the owner with the coins that were locked when you accepted the offer');
  onOffer(purchase, 'export', 'write the received data as a table: .csv, .xlsx or .parquet, with a datapackage.json beside it')
    .argument('<file>', 'the file to write')
    .option('--decimal-comma', 'CSV with a decimal comma and semicolons, for spreadsheets that expect them')
    .option('--as-requested', 'give the requested columns the names and units of your request')
    .action(receivedActions.exportTo);
  onOffer(purchase, 'save', "save the checked table, or the owner's original file if the owner has added it; that file is not checked")
    .argument('<file>', 'the file to write')
    .action(receivedActions.save);
  homeCommand(purchase, 'list', 'list your purchases and their next steps').action(purchaseActions.list);
  homeCommand(purchase, 'received', 'list the data that you have received').action(receivedActions.list);
  onOffer(purchase, 'rename', 'give received data another name in this home')
    .argument('<name>', 'the new name')
    .action((offerId, title, options) => receivedActions.label(offerId, { title }, options));
  onOffer(purchase, 'tag', 'add tags to received data; only you see them')
    .argument('<tags...>', 'the tags to add')
    .action((offerId, add, options) => receivedActions.label(offerId, { add }, options));
  onOffer(purchase, 'untag', 'remove tags from received data')
    .argument('<tags...>', 'the tags to remove')
    .action((offerId, remove, options) => receivedActions.label(offerId, { remove }, options));
  onOffer(purchase, 'check', 'check again that received data is what the owner recorded').action(receivedActions.check);
  addProtectionCommand(purchase, 'consumer');
  onOffer(purchase, 'origin', 'show the owner, request, price, terms of use and rounding of received data').action(receivedActions.origin);
  onOffer(purchase, 'delete', 'delete received data from this home permanently; files that you saved stay').action(
    receivedActions.deleteData,
  );
  homeCommand(purchase, 'spending', 'show what you paid in each month, or list the paid purchases of one period')
    .argument('[period]', 'a month such as 2026-03, or a year')
    .action(async (period, options) => (await import('./payment-actions.ts')).showPayments('consumer', period, options));
  onOffer(purchase, 'refund', 'get your locked coins back after a sale has missed its deadline').action(async (offerId, options) =>
    (await import('./payment-actions.ts')).takeStep('refund', offerId, options),
  );
  return purchase;
}

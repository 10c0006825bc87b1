/**
 * Defines `vouchsafe offer ...`, with which an owner checks a dataset against a buyer's request, offers it, and collects the payment, and
 * `vouchsafe purchase ...`, with which a buyer buys an offer, receives and checks its data, pays, and exports the data.
 * To resume an interrupted command, the user runs it again.
 */

import { Command, Option } from 'commander';
import type { RoleName } from '../../platform/operations/shapes.ts';
import { repeatedHourOption, zoneOption } from '../datasets/dataset-commands.ts';
import { homeCommand } from '../homes/home-command.ts';
import { lazyActions } from '../lazy-actions.ts';

const purchaseActions = lazyActions(() => import('./purchase-actions.ts'));
const receivedActions = lazyActions(() => import('./received-actions.ts'));
const paymentActions = lazyActions(() => import('./payment-actions.ts'));
const offerActions = lazyActions(() => import('./offer-actions.ts'));
const previewOption = (description: string) => new Option('--preview <level>', description).choices(['chart', 'rows']);

export function offerCommand(): Command {
  const offer = new Command('offer').description('check your data against a request, and offer it');
  const answering = (name: string, description: string) =>
    homeCommand(offer, name, description)
      .argument('<request>', 'id of the request')
      .argument('<dataset>', 'id of the dataset')
      .option('--columns <numbers>', 'your column for each requested one, such as 3,1 (default: those with the requested names)')
      .addOption(new Option('--only-asked', 'offer only the requested columns and period; this is the default').conflicts('whole'))
      .option('--whole', 'offer all columns and rows of the table')
      .option('--original', 'add the original file, with all that it holds beyond the table; `offer check --original` lists that');
  answering('check', 'dry run: show which conditions of a request your data meets; nothing is sent')
    .addOption(previewOption('also show the preview that the buyer would see'))
    .action(offerActions.check);
  answering('make', 'offer the requested columns and period of a dataset, with a proof and a deposit')
    .addOption(zoneOption())
    .addOption(repeatedHourOption())
    .option(
      '--accept-overlap',
      'make the offer even if some of its readings may also be part of an exclusive trade, which allows only one buyer',
    )
    .option('--accept-units', 'make the offer even if Vouchsafe is unsure that your units match those of the request')
    .addOption(previewOption('let the buyer see a chart, or also up to 20 rows, before paying'))
    .action(offerActions.make);
  onOffer(offer, 'preview', 'show the preview of an offer that you got or made').action(async (offerId, options) =>
    (await import('./preview-actions.ts')).showPreview(offerId, options),
  );
  onOffer(offer, 'continue', 'resume an interrupted offer, or see how it ended').action(offerActions.resume);
  homeCommand(offer, 'list', 'list your offers and their next steps').action(offerActions.list);
  addProtectionCommand(offer, 'owner');
  homeCommand(offer, 'earnings', 'show what you earned in each month, or list the paid sales of one period')
    .argument('[period]', 'a month such as 2026-03, or a year')
    .action((period, options) => paymentActions.showPayments('owner', period, options));
  const steps = {
    revoke: 'take back an offer',
    claim: 'collect the payment for data that you have sold; fails unless the sale has ended with a payment to you',
    expire: 'take the deposit back after the offer’s deadline',
  } as const;
  for (const [step, description] of Object.entries(steps))
    onOffer(offer, step, description).action((offerId, options) => paymentActions.takeStep(step as keyof typeof steps, offerId, options));
  return offer;
}

export function purchaseCommand(): Command {
  const purchase = new Command('purchase').description('buy a verified offer, receive the data, check it, pay');
  const step = (name: 'fetch' | 'accept' | 'receive' | 'confirm', description: string) =>
    onOffer(purchase, name, description).action((offerId, options) => purchaseActions.resume(name, offerId, options));
  step('fetch', 'download and check the encrypted file; nothing is paid');
  step('accept', 'buy an offer: its price is set aside (locked) until the sale ends, and you receive and check the data')
    .option('--terms <hash>', 'agree to the terms of use with this hash; needed if the offer has any')
    .option('--accept-units', 'buy even if Vouchsafe is unsure that the offered units match those of your request')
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
    .action((period, options) => paymentActions.showPayments('consumer', period, options));
  onOffer(purchase, 'refund', 'get your locked coins back after a sale has missed its deadline').action((offerId, options) =>
    paymentActions.takeStep('refund', offerId, options),
  );
  return purchase;
}

const onOffer = (parent: Command, name: string, description: string) =>
  homeCommand(parent, name, description).argument('<offer>', 'id of the offer');

function addProtectionCommand(parent: Command, side: RoleName): void {
  onOffer(parent, 'protection', 'show how a trade was protected: its proof, its re-encryption and who signed its blocks')
    .option('--check', 'also verify the proof and the data again')
    .action(async (offerId, options) => (await import('./protection-action.ts')).showProtection(side, offerId, options));
}

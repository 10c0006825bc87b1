/** Defines `vouchsafe purchase ...`. To resume an interrupted command, the user runs it again. */

import { Command } from 'commander';
import { homeCommand } from './home-command.ts';

const purchaseActions = () => import('./purchase-actions.ts');

export function purchaseCommand(): Command {
  const purchase = new Command('purchase').description('buy a verified offer, receive the data, check it, pay');
  const step = (name: string, description: string, decided: { accept: boolean; confirm: boolean }) =>
    homeCommand(purchase, name, description)
      .argument('<offer>', 'id of the offer')
      .action(async (offerId, options) => (await purchaseActions()).goOn(offerId, decided, options));
  step('fetch', 'download and check the encrypted file; nothing is paid', {
    accept: false,
    confirm: false,
  });
  step('accept', 'download the encrypted file, then lock the price for this offer', { accept: true, confirm: false }).option(
    '--terms <hash>',
    'agree to the terms of use with this hash; needed if the offer has any',
  );
  step('receive', 'decrypt the data of a bought offer, and check it against its record', { accept: false, confirm: false });
  step('confirm', 'receive the data, then release the price to the owner', { accept: false, confirm: true });
  homeCommand(purchase, 'save', 'copy the received original file')
    .argument('<offer>', 'id of the offer')
    .argument('<file>', 'the file to write')
    .action(async (offerId, file, options) => (await purchaseActions()).save(offerId, file, options));
  homeCommand(purchase, 'export', 'write the received data as a table: .csv, .xlsx or .parquet, with a datapackage.json beside it')
    .argument('<offer>', 'id of the offer')
    .argument('<file>', 'the file to write')
    .option('--decimal-comma', 'CSV with a decimal comma and semicolons, for spreadsheets that expect them')
    .option('--as-requested', 'give the requested columns the names and units of your request')
    .action(async (offerId, file, options) => (await purchaseActions()).exportTo(offerId, file, options));
  homeCommand(purchase, 'list', 'list your purchases and their next steps').action(async (options) =>
    (await purchaseActions()).list(options),
  );
  const steps = {
    acknowledge: 'version 1 only: report that the data has arrived, before checking it',
    notDelivered: 'version 1 only: report that nothing arrived, pay a deposit, and ask the owner to deliver on chain',
    refund: 'take the price back after the sale has timed out',
  } as const;
  for (const [name, description] of Object.entries(steps))
    homeCommand(
      purchase,
      name.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`),
      description,
    )
      .argument('<offer>', 'id of the offer')
      .action(async (offerId, options) => (await purchaseActions()).step(name as keyof typeof steps, offerId, options));
  return purchase;
}

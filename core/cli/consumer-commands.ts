/** `vouchsafe requirement|purchase ...`: what a consumer (CSP) does, step by step. A command that is repeated goes on from where it stopped. */
import { Command } from 'commander';
import { homeCommand } from './owner-commands.ts';

const requirementActions = () => import('./requirement-actions.ts');
const purchaseActions = () => import('./purchase-actions.ts');

/** The consumer's commands. */
export function consumerCommands(): Command[] {
  return [requirementCommand(), purchaseCommand()];
}

function requirementCommand(): Command {
  const requirement = new Command('requirement').description(
    'say what data you need, prove that it can be met, and put the price in escrow',
  );
  homeCommand(requirement, 'publish', 'publish a requirement with its proof and escrow')
    .option('--file <file>', 'a requirement as JSON (docs/formats.md), for up to four columns')
    .option('--title <title>', 'a title for people')
    .option('--column <name>', 'name of the column')
    .option('--unit <unit>', 'its unit', '')
    .option('--scale <places>', 'its decimal places', '0')
    .option('--width <bits>', 'width of its values: 16, 32 or 64', '32')
    .option('--between <bounds...>', 'every value lies between these two, such as -1 3.5')
    .option('--mean <bounds...>', 'the mean lies between these two')
    .option('--min-rows <number>', 'at least so many rows', '1')
    .option('--time-from <time>', 'no row before this time (ISO 8601)')
    .option('--time-to <time>', 'no row after this time')
    .option('--min-days <number>', 'at least so many days from the first row to the last', '0')
    .option('--keyword <words...>', 'keywords that the data must carry', [])
    .requiredOption('--price <coins>', 'what one offer is paid')
    .option('--offers <number>', 'how many offers the escrow covers', '1')
    .option('--bond <coins>', 'what each side puts in against misbehaviour', '0.01')
    .option('--days <number>', 'days until the deadline', '7')
    .option('--exclusive-until <date>', 'the data is sold to nobody else until then')
    .option('--grant-hours <number>', 'hours that the owner has to grant', '24')
    .option('--deliver-hours <number>', 'hours that the owner has to deliver', '24')
    .option('--confirm-hours <number>', 'hours that you have to confirm', '72')
    .option('--pseudonym <index>', 'which pseudonym publishes', '0')
    .action(async (options) => (await requirementActions()).publish(options));
  homeCommand(requirement, 'continue', 'go on with a publication that was interrupted')
    .argument('<requirement>', 'id of the requirement')
    .action(async (requestId, options) => (await requirementActions()).goOn(requestId, options));
  homeCommand(requirement, 'list', 'your requirements').action(async (options) => (await requirementActions()).list(options));
  homeCommand(requirement, 'open', 'all open requirements on the chain, for owners').action(async (options) =>
    (await requirementActions()).listOpen(options),
  );
  homeCommand(requirement, 'offers', 'the offers made for a requirement')
    .argument('<requirement>', 'id of the requirement')
    .action(async (requestId, options) => (await requirementActions()).listOffers(requestId, options));
  homeCommand(requirement, 'fund', 'add to the escrow, so that more offers can be accepted; each time it is run it pays again')
    .argument('<requirement>', 'id of the requirement')
    .argument('<coins>', 'how many, such as 5')
    .action(async (_, __, options) => (await requirementActions()).fund(options));
  homeCommand(requirement, 'reclaim', 'take back the unused escrow after the deadline')
    .argument('<requirement>', 'id of the requirement')
    .action(async (requestId, options) => (await requirementActions()).reclaim(requestId, options));
  return requirement;
}

function purchaseCommand(): Command {
  const purchase = new Command('purchase').description('buy a verified offer, receive the data, check it, pay');
  const step = (name: string, description: string, decided: { accept: boolean; confirm: boolean }) =>
    homeCommand(purchase, name, description)
      .argument('<offer>', 'id of the offer')
      .action(async (offerId, options) => (await purchaseActions()).goOn(offerId, decided, options));
  step('fetch', 'download and check the ciphertext and get the key of the receiving identity; nothing is paid', {
    accept: false,
    confirm: false,
  });
  step('accept', 'fetch, then lock the price for this offer', { accept: true, confirm: false }).option(
    '--terms <hash>',
    'agree to the terms of use with this hash; needed if the offer has any',
  );
  step('receive', 'collect fragments of an accepted offer, open, decrypt and check against the chain', { accept: false, confirm: false });
  step('confirm', 'receive, then release the price to the owner', { accept: false, confirm: true });
  homeCommand(purchase, 'save', 'copy the received original file')
    .argument('<offer>', 'id of the offer')
    .argument('<file>', 'where to')
    .action(async (offerId, file, options) => (await purchaseActions()).save(offerId, file, options));
  homeCommand(purchase, 'export', 'write the received data as a table: .csv, .xlsx or .parquet, with a datapackage.json beside it')
    .argument('<offer>', 'id of the offer')
    .argument('<file>', 'where to')
    .option('--decimal-comma', 'CSV with a decimal comma and semicolons, for spreadsheets that expect them')
    .action(async (offerId, file, options) => (await purchaseActions()).exportTo(offerId, file, options));
  homeCommand(purchase, 'list', 'your purchases and whose turn it is').action(async (options) => (await purchaseActions()).list(options));
  const steps = {
    acknowledge: 'say that what you need has arrived, before you have checked it',
    notDelivered: 'say that nothing arrived; puts in the bond and asks the owner to post on chain',
    refund: 'take the price back after the owner missed its time',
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

/** Defines the buyer's commands, `vouchsafe requirement|purchase ...`. To resume an interrupted command, the user runs it again. */

import { Command } from 'commander';
import { homeCommand } from './home-command.ts';
import { purchaseCommand } from './purchase-commands.ts';

const requirementActions = () => import('./requirement-actions.ts');

export function consumerCommands(): Command[] {
  return [requirementCommand(), purchaseCommand()];
}

function requirementCommand(): Command {
  const requirement = new Command('requirement').description('publish requests for data, and see their offers');
  homeCommand(requirement, 'publish', 'publish a request; no money is locked until you buy')
    .option('--file <file>', 'the conditions as JSON, for up to eight columns (docs/data-and-proofs.md, section 7)')
    .option('--title <title>', 'title of the request')
    .option('--column <name>', 'name of the column')
    .option('--unit <unit>', 'unit of the bounds, such as bar, kWh or °C', '')
    .option('--scale <places>', 'has no effect: every decimal place counts')
    .option('--width <bits>', 'has no effect')
    .option('--between <bounds...>', 'lower and upper bound for every value, such as -1 3.5')
    .option('--mean <bounds...>', 'lower and upper bound for the mean')
    .option('--min-rows <number>', 'minimum number of rows', '1')
    .option('--time-from <time>', 'earliest allowed date or time of a row, by default in UTC')
    .option('--time-to <time>', 'latest allowed date or time of a row; a date includes that day')
    .option('--min-days <number>', 'minimum number of days from the first row to the last', '0')
    .option('--keyword <words...>', 'keywords that describe the request; they are not checked', [])
    .requiredOption('--price <coins>', 'the price that you pay for one offer')
    .option('--offers <number>', 'has no effect: the price is locked when you buy')
    .option('--bond <coins>', "has no effect: the owner's deposit is a tenth of the price")
    .option('--days <number>', 'days until the deadline', '7')
    .option('--exclusive-until <date>', 'require that the data is sold to no other buyer until the end of this date')
    .option('--grant-hours <number>', 'has no effect')
    .option('--deliver-hours <number>', 'has no effect')
    .option('--confirm-hours <number>', 'has no effect')
    .option('--pseudonym <index>', 'index of the pseudonym that publishes the request', '0')
    .action(async (options) => (await requirementActions()).publish(options));
  homeCommand(requirement, 'continue', 'resume publishing a request after an interruption')
    .argument('<requirement>', 'id of the request')
    .action(async (requestId, options) => (await requirementActions()).goOn(requestId, options));
  homeCommand(requirement, 'list', 'list your requests').action(async (options) => (await requirementActions()).list(options));
  homeCommand(requirement, 'open', 'list the open requests of all buyers').action(async (options) =>
    (await requirementActions()).listOpen(options),
  );
  homeCommand(requirement, 'offers', 'list the offers made for a request')
    .argument('<requirement>', 'id of the request')
    .action(async (requestId, options) => (await requirementActions()).listOffers(requestId, options));
  homeCommand(requirement, 'fund', 'has no effect: the price is locked when you buy')
    .argument('<requirement>', 'id of the request')
    .argument('<coins>', 'amount, such as 5')
    .action(async (_, __, options) => (await requirementActions()).fund(options));
  homeCommand(requirement, 'reclaim', 'version 1 only: take back unused locked money after the deadline')
    .argument('<requirement>', 'id of the request')
    .action(async (requestId, options) => (await requirementActions()).reclaim(requestId, options));
  return requirement;
}

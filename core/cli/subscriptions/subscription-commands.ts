/**
 * Defines the commands that buy data at a listed price. `vouchsafe catalogue buy|orders|cancel` handle orders for single datasets.
 * `vouchsafe subscription ...` automatically buys each *period*, such as an hour, of a *feed*, which is a machine's continuing readings.
 */

import { Command } from 'commander';
import { homeCommand } from '../homes/home-command.ts';
import { bucketOptions } from '../input/bucket-options.ts';
import { lazyActions } from '../lazy-actions.ts';

const actions = lazyActions(() => import('./subscription-actions.ts'));
const orderActions = lazyActions(() => import('./order-actions.ts'));
const into = [
  '--into <folder>',
  'where to write the received data: a folder or s3://bucket/path for a Delta Lake table, or a file whose name ends in .csv',
] as const;

const accepting = (command: Command) => acceptingOptions(command.argument('<listing>', 'id or link of the listing'));

/** Adds the options by which a buyer accepts a listing. */
export function acceptingOptions(command: Command): Command {
  return command
    .option('--terms <hash>', 'agree to the terms of use with this hash; needed if the listing has any')
    .option('--price <coins>', 'the price that you expect; nothing is bought if the listing has a different price')
    .option('--owner-name <name>', "buy only if the owner has exactly this name, confirmed by the network's operators")
    .option('--pseudonym <index>', 'which of your accounts (pseudonyms) buys the data, by number', '0');
}

export function exportOptions(command: Command): Command {
  return command
    .argument('<file>', 'a new file that ends in .csv, .xlsx or .parquet')
    .option('--from <time>', 'only rows from this date or time on')
    .option('--until <time>', 'only rows before this time, or up to the end of this date')
    .option('--decimal-comma', 'CSV with a decimal comma and semicolons, for spreadsheets that expect them');
}

export function subscriptionCommand(): Command {
  const subscription = new Command('subscription').description('buy each period of a feed automatically, within a budget');
  const about = (name: string, description: string) =>
    homeCommand(subscription, name, description).argument('<id>', 'id of the subscription; its first characters are enough');
  const add = accepting(homeCommand(subscription, 'add', 'subscribe to a feed; `vouchsafe run` then buys, checks and pays each period'))
    .option('--budget <coins>', 'the maximum cost of all periods together; a free feed needs none')
    .requiredOption('--until <time>', 'when the subscription ends: buy only the periods that end by this date or time')
    .option('--from <time>', 'begin with the period that contains this time (default: the current period)')
    .option(
      '--record-within <length>',
      'subscribe only if the owner promises to record each period on the blockchain within this time after the period ends, such as 2h',
    )
    .option('--pay-again', 'buy periods even if another computer that acts for you (a delegate) has already bought them')
    .option(...into)
    .action(actions.add);
  homeCommand(subscription, 'list', 'list your subscriptions').action(actions.list);
  about('show', 'show the cost and the periods of a subscription, and any new version of the feed that you can accept')
    .option('--period <time>', 'show only the period that contains this time, with the coverage and gaps of each column')
    .action(actions.show);
  const change = about('change', 'change the budget, the end or the folder of a subscription')
    .option('--budget <coins>', 'the maximum cost of all periods together, including those that you have already paid for')
    .option('--until <time>', 'when the subscription ends: buy only the periods that end by this date or time')
    .option(
      '--into <folder>',
      'write the received data to this table from now on; earlier deliveries that are missing from this table are added too',
    )
    .action(actions.change);
  about('accept', 'accept the new version of the feed that `subscription show` describes; earlier spending still counts towards any budget')
    .argument('<version>', 'number of the new version')
    .option('--price <coins>', 'agree to this price for each period; needed if the price changes')
    .option('--terms <hash>', 'agree to the terms of use with this hash; needed if the terms change')
    .option('--budget <coins>', 'the maximum cost of all periods together; needed if the feed was free')
    .action(actions.accept);
  exportOptions(about('export', 'write the received data to one file; the table of the subscription stays as it is')).action(
    actions.exportTimeRange,
  );
  homeCommand(
    subscription,
    'found',
    'after you have restored your home: find your unfinished subscriptions on the blockchain, and show how to continue them',
  )
    .option('--link <link>', 'the link of the feed, if it is unlisted')
    .action(actions.found);
  const continueFound = about('continue', 'continue a subscription that `subscription found` lists, with the same price, budget and end')
    .option('--link <link>', 'the link of the feed, if it is unlisted')
    .option(...into)
    .action(actions.continueFound);
  for (const command of [add, change, continueFound]) destinationOptions(command);
  const step = (name: 'resume' | 'stop', description: string) =>
    about(name, description).action((id, options) => actions.act(name, id, options));
  step('resume', 'resume a subscription that was paused because a delivery failed its check');
  step('stop', 'stop a subscription permanently; periods that you have already bought are still delivered');
  return subscription;
}

export function addOrderCommands(catalogue: Command): void {
  accepting(
    homeCommand(catalogue, 'buy', 'buy a listed dataset, receive it, check it and pay; a script needs --price unless the dataset is free'),
  )
    .option('--wait <seconds>', "how long to wait for the owner's offer; the order stays open afterwards", '120')
    .action(orderActions.buy);
  homeCommand(catalogue, 'orders', 'list your orders of listed datasets').action(orderActions.list);
  homeCommand(catalogue, 'cancel', 'cancel an order, if the dataset has not been bought yet')
    .argument('<request>', "id of the order's request")
    .action(orderActions.cancel);
}

/** Adds the options for the table (`--into`) of data that arrives period by period. `fleet` and `share accept` have them too. */
export function destinationOptions(command: Command): Command {
  command
    .optionsGroup('The table of received data:')
    .option(
      '--compact',
      'merge the small files of the Delta table into larger ones; the table must then be read with a reader of Delta Lake',
    )
    .option('--no-compact', 'do not merge files, so each new period stays in its own file (the default for a new table, except in a fleet)')
    .option(
      '--keep-days <days>',
      'received data is stored both in the table and in your home folder; delete the copy in the home folder after this many days; Vouchsafe then cannot repair that part of the table',
    )
    .option(
      '--no-keep-days',
      'never delete the second copy of the received data, which Vouchsafe keeps in your home folder to repair the table (the default)',
    )
    .optionsGroup('For a table in a bucket:')
    .option('--endpoint <url>', 'the URL of the S3-compatible service that has s3://bucket/path');
  return bucketOptions(command).optionsGroup('');
}

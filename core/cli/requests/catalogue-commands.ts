/**
 * Defines `vouchsafe catalogue|listing|terms ...`. Buyers use `catalogue` to search the data that is on sale.
 * Owners use `listing` to put a dataset there, usually at a fixed price, and `terms` to attach terms of use to it.
 */

import { Command, Option } from 'commander';
import { licenceNames } from '../../base/licences.ts';
import { repeatedHourOption, zoneOption } from '../datasets/dataset-commands.ts';
import { homeCommand } from '../homes/home-command.ts';
import { lazyActions } from '../lazy-actions.ts';
import { addOrderCommands } from '../subscriptions/subscription-commands.ts';

const actions = lazyActions(() => import('./catalogue-actions.ts'));

export function catalogueCommands(): Command[] {
  const catalogue = new Command('catalogue').description('search the datasets and feeds that owners have listed, and buy a dataset');
  homeCommand(catalogue, 'list', 'show the datasets and feeds that owners have listed')
    .argument('[words...]', 'show only entries that contain all of these words')
    .option('--quantity <name>', 'only entries that measure this, such as temperature or pressure')
    .option('--from <day>', 'only entries with data on or after this day (UTC)')
    .option('--to <day>', 'only entries with data on or before this day (UTC)')
    .option('--max-price <coins>', 'only entries with a price of at most this')
    .addOption(new Option('--kind <kind>', 'only datasets, or only feeds').choices(['dataset', 'feed']))
    .option('--alive', 'only listings that test at least one column for a stuck sensor')
    .action(actions.list);
  addShowCommand(catalogue);
  homeCommand(catalogue, 'sales', 'show how the earlier sales of an owner ended')
    .argument('<owner>', 'address of the owner, from the catalogue or an offer')
    .action(actions.sales);

  const listing = new Command('listing').description('put your datasets into the catalogue, and sell them at a fixed price');
  homeCommand(
    listing,
    'add',
    'put a dataset into the catalogue; all members then see its title, columns, period, row count, keywords and terms; repeat it to change single settings',
  )
    .argument('<dataset>', 'id of the dataset')
    .option('--title <title>', 'title of the entry (default: the names of its first columns)')
    .option('--keyword <words...>', 'keywords that help buyers find the dataset')
    .option('--price <coins>', 'sell the dataset automatically at this price; 0 is free')
    .addOption(zoneOption())
    .addOption(repeatedHourOption())
    .optionsGroup('With a price:')
    .option('--description <text>', 'a description of the data')
    .addOption(
      new Option('--preview <level>', 'what buyers see of the readings before they pay (default: none)').choices(['chart', 'rows', 'none']),
    )
    .option(
      '--conditions <file>',
      'a JSON file with the conditions and quality tests that you promise, in the format of `request publish --file` (default: rounded limits taken from the data)',
    )
    .option('--healthy', 'promise a healthy sensor for each measurement that passes that test')
    .option('--no-tests', 'remove the quality tests of the running listing')
    .option('--original', 'buyers also get the imported file, with everything that it holds beyond the table')
    .option('--no-original', 'sell only the table (default for a new listing)')
    .option('--uncorrected', 'keep selling the readings of a listing that a correction has suspended')
    .option(
      '--check-on-delivery',
      "prove only the dataset's statistics in advance; the individual readings are checked after delivery (default if the proofs would take more than ten minutes)",
    )
    .addOption(new Option('--prove-all', 'prove every reading in advance, however long that takes').conflicts('checkOnDelivery'))
    .optionsGroup('Who may buy, with a price:')
    .addOption(new Option('--ask-me', 'sell only to buyers whom you approve').conflicts('public'))
    .addOption(new Option('--unlisted', 'show and sell it only to those who have the link').conflicts('public'))
    .option('--public', 'sell to every member (default for a new listing)')
    .action(actions.add);
  homeCommand(listing, 'remove', 'remove your dataset from the catalogue, and end its listing')
    .argument('<dataset>', 'id of the dataset or the listing')
    .action(actions.remove);
  homeCommand(listing, 'approve', 'approve a buyer for a listing that you created with --ask-me')
    .argument('<listing>', 'id of the listing or its dataset')
    .argument('<buyer>', 'address of the buyer, from `listing show`')
    .option('--refuse', 'make no more offers to this buyer')
    .action(actions.approve);
  homeCommand(
    listing,
    'deposits',
    'show or limit how many of your coins are locked as deposits, which guarantee the offers that your listings and feeds make',
  )
    .option('--limit <coins>', 'the maximum for all deposits together (initially 100)')
    .action(actions.deposits);
  addShowCommand(listing);
  addOrderCommands(catalogue);

  const terms = new Command('terms').description("attach terms of use to a dataset, or read another owner's terms");
  homeCommand(terms, 'set', 'set the terms for later offers of a dataset')
    .argument('<dataset>', 'id of the dataset')
    .addOption(new Option('--licence <name>', 'a standard licence').choices(licenceNames).conflicts(['file', 'none']))
    .addOption(new Option('--file <file>', 'a text file with your own terms').conflicts('none'))
    .option('--none', 'remove the terms')
    .action(actions.setTerms);
  homeCommand(terms, 'show', 'print terms of use')
    .argument('<id>', 'the hash of the terms, from an offer or the catalogue, or the id of one of your datasets')
    .action(actions.showTerms);
  return [catalogue, listing, terms];
}

/** Buyers look for this command under `catalogue`, and owners under `listing`. */
function addShowCommand(group: Command): void {
  homeCommand(group, 'show', 'show a listing, or how one of your datasets appears or would appear in the catalogue')
    .argument('<dataset>', 'id of your dataset, or the id or link of a listing')
    .action(actions.show);
}

/**
 * Defines `vouchsafe feed ...` and `vouchsafe source import`. A *source* collects a machine's readings, with one *series* per sensor.
 * A *feed* sells some of these series to subscribers, as one dataset per *period*, such as an hour.
 * The commands are implemented in feed-actions.ts.
 */

import { Command, Option } from 'commander';
import { feedSettingList, gapWaitSetting, settingText } from '../../base/feed-settings.ts';
import { licenceNames } from '../../base/licences.ts';
import { homeCommand } from '../homes/home-command.ts';
import { lazyActions } from '../lazy-actions.ts';
import { withTestOptions } from '../requests/consumer-commands.ts';

const actions = lazyActions(() => import('./feed-actions.ts'));

const withColumns = (command: Command, flag: string, help: string, isRequired = false) =>
  command
    .optionsGroup('Columns and rows:')
    .addOption(new Option(`${flag} <series...>`, `${help}, each as SERIES or SERIES=TITLE`).makeOptionMandatory(isRequired))
    .option('--unit <title=unit...>', 'the units of columns, such as temperature=°C')
    .option(
      '--column-take <title=which...>',
      'how to combine the readings of each interval in a particular column; for example, parts=last keeps the last value of the column "parts"',
    );

const withIntervals = (command: Command) =>
  command
    .option('--every <length>', 'combine the readings into one row per interval of this length, such as 10s')
    .option(
      '--take <which>',
      'how to combine the readings of each interval: mean, min, max or last; if you choose mean, a series whose name suggests a counter, code or state keeps its last value instead',
    );

const withTests = (command: Command) =>
  withTestOptions(
    command
      .optionsGroup('Quality tests:')
      .option('--test <title...>', 'give these columns the tests below, in place of their earlier ones; a period that fails is not sold'),
  ).option('--while-above <values...>', 'a column and a value: speed 0 applies these tests only while the speed is above 0');

const withPromises = (command: Command) =>
  withTests(command)
    .optionsGroup('Promises:')
    .option('--between <title=low..high...>', 'promise that all values of a column lie in a range')
    .option('--coverage <percent>', 'promise that each period has at least this percentage of the expected readings, such as 95')
    .option('--max-gap <length>', 'promise that no gap between rows is longer than this, such as 5min')
    .option('--min-rows <number>', 'promise that each period has at least this many rows')
    .optionsGroup('Working hours:')
    .option(
      '--hours <shifts...>',
      "the machine's working hours in the time zone of --zone, such as Mon-Fri 07:30-16:15; outside these hours, missing readings raise no alarm",
    )
    .option('--days-off <days...>', 'holidays and other days on which no shift begins, such as 2027-05-01 2027-12-24..2027-12-31')
    .optionsGroup('Listing:')
    .option('--description <text>', 'a description of the data, for the catalogue')
    .option('--keywords <words...>', 'words that help buyers find the feed')
    .addOption(new Option('--licence <name>', 'a standard licence as the terms of use').choices(licenceNames).conflicts('termsFile'))
    .option('--terms-file <file>', 'a text file with your own terms of use');

function addSettings(command: Command, showsDefault: boolean): void {
  command.optionsGroup('Waiting and keeping:');
  for (const [, setting] of feedSettingList) {
    const help = showsDefault ? `${setting.help} (default: ${settingText(setting, setting.default)})` : setting.help;
    command.option(`${setting.flag} <${setting.unit === 'seconds' ? 'length' : 'number'}>`, help);
  }
}

export const differenceOption = () =>
  new Option(
    '--difference <title=yes|no...>',
    'say whether a column holds temperature differences (yes) or temperatures (no), so that its unit is converted correctly',
  );
export const withoutOption = () => new Option('--without <title...>', "the template's optional columns for which you send no readings");

export const withPausedOptions = (command: Command) =>
  command
    .addOption(new Option('--with-paused', 'also send the periods of the pause').conflicts('skipPaused'))
    .option('--skip-paused', 'never send the periods of the pause, including the current one');

function addTemplateOptions(add: Command): void {
  const fixed = [
    'period',
    'every',
    'take',
    'columnTake',
    'between',
    'coverage',
    'maxGap',
    'minRows',
    'checkOnDelivery',
    'proveAll',
    'recordWithin',
  ];
  const help =
    "a buyer's template file, which sets the period and the columns; you are asked which of your series fills each column; the defaults become --price 0 --unlisted";
  add
    .addOption(new Option('--template <file>', help).conflicts([...fixed, 'test']))
    .addOption(new Option('--listed', 'with --template: show the feed in the catalogue').conflicts('unlisted'))
    .addOption(withoutOption())
    .addOption(differenceOption())
    .option('--yes', 'with --template: agree to send the data without being asked')
    .on('option:template', () => {
      for (const option of add.options) if (['columns', 'period', 'price'].includes(option.name())) option.makeOptionMandatory(false);
    });
}

export function feedCommand(): Command {
  const feed = new Command('feed').description("sell a machine's new readings period by period, for example every hour");
  const named = (name: string, description: string) => homeCommand(feed, name, description).argument('<name>', 'name of the feed');
  const add = named(
    'add',
    "start a feed, which sells a source's readings period by period, and publish its listing for buyers",
  ).requiredOption('--source <name>', 'the source of the readings');
  withIntervals(withColumns(add, '--columns', 'the series to sell', true))
    .requiredOption('--period <length>', 'how much time each delivery (period) covers, from 15min to 1d')
    .requiredOption('--price <coins>', 'the price of one period; 0 is free')
    .option(
      '--from <time>',
      'begin with the period that contains this time (default: the first whole period that has arrived in the last 30 days; with --record-within, now)',
    )
    .optionsGroup('Promises:')
    .option(
      '--check-on-delivery',
      'do not prove in advance that every reading meets your promises; buyers check the readings after delivery (default: only if the proofs would take more than ten minutes a day)',
    )
    .addOption(new Option('--prove-all', 'prove every reading in advance, however long that takes').conflicts('checkOnDelivery'))
    .option(
      '--record-within <length>',
      'promise to record each period on the blockchain within this time after the period ends, such as 2h; a period that misses this deadline is never sent',
    )
    .optionsGroup('Listing:')
    .option('--ask-me', 'sell only to buyers whom you approve')
    .option('--unlisted', 'sell only to those who have the link')
    .option('--chart', 'show a chart of one period in the listing; if no past period is suitable, of the first future one that is')
    .addOption(new Option('--chart-later', 'the same as --chart').conflicts('chart'))
    .option('--no-chart', 'show no chart (the default)');
  addTemplateOptions(add);
  withPromises(add)
    .optionsGroup('Working hours:')
    .option('--zone <zone>', 'the time zone for --hours; with --period 1d, it also sets when each day begins (default: at midnight UTC)')
    .optionsGroup('')
    .option('--pseudonym <index>', 'which of your accounts (pseudonyms) sells the feed, by number', '0')
    .option('--dry-run', 'only show what the feed would do')
    .action(actions.add);
  addSettings(add, true);
  const change = named('change', 'change a feed; subscribers keep their price, terms and conditions until they accept the new version');
  withColumns(change, '--add-columns', 'add these series to the feed; current subscribers get them too');
  withPromises(change)
    .addOption(new Option('--no-terms', 'remove the terms of use').conflicts(['licence', 'termsFile']))
    .optionsGroup('')
    .option('--price <coins>', 'the new price of one period')
    .option('--name <name>', 'the new name of the feed')
    .option(
      '--public-conditions',
      'if the feed is sealed (encrypted for your partners): agree that every member can see its new conditions, with their column names and limits',
    )
    .option(
      '--template <file>',
      'a newer template file from the buyer; its new columns stay empty unless you choose series for them with --add-columns',
    )
    .addOption(differenceOption())
    .optionsGroup('Quality tests:')
    .option('--drop-tests <title...>', 'remove the quality tests of these columns')
    .optionsGroup('Promises:')
    .option('--drop-range <title...>', 'remove the promised range of these columns')
    .option('--no-coverage', 'remove the promise that you made with --coverage')
    .option('--no-max-gap', 'remove the promise that you made with --max-gap')
    .optionsGroup('Working hours:')
    .option('--zone <zone>', 'the time zone of the working hours')
    .option('--no-hours', 'remove the working hours and the days off')
    .option('--no-days-off', 'remove the days off')
    .action(actions.change);
  addSettings(change, false);
  change.option(`${gapWaitSetting.flag} <length>`, gapWaitSetting.help);
  homeCommand(feed, 'list', 'list your feeds').action(actions.list);
  named('show', 'show a feed with its periods, subscribers and earnings')
    .option('--all', 'show all periods that the feed keeps, not only the latest 48')
    .option('--coverage', "show how complete each column's readings are and which gaps they have, and which of these figures are proved")
    .option('--suggest-tests', 'also suggest quality tests, and say how many past periods they would have withheld')
    .action(actions.show);
  const stateCommand = (step: 'pause' | 'end', description: string) =>
    named(step, description).action((name, options) => actions.changeState(step, name, options));
  stateCommand('pause', 'pause a feed, so that no new periods are sent; the source keeps collecting readings');
  withPausedOptions(named('resume', 'resume a paused feed; you are asked whether to send the periods of the pause')).action(actions.resume);
  stateCommand('end', 'end a feed permanently; periods that have already been bought are still delivered');
  named('approve', 'approve a buyer who wants to subscribe; needed if you created the feed with --ask-me')
    .argument('<buyer>', 'address of the buyer, from feed show')
    .option('--refuse', 'refuse the buyer instead')
    .action(actions.approve);
  return feed;
}

export function addSourceImportCommand(source: Command): void {
  const command = homeCommand(source, 'import', "make a dataset from a source's readings within a time range")
    .argument('<name>', 'name of the source')
    .requiredOption('--from <time>', 'the start of the time range')
    .option('--until <time>', 'stop just before this time, or at the end of this date')
    .option('--to <time>', 'like --until, but only for a date with a time of day');
  withIntervals(withColumns(command, '--columns', 'the series (default: all)'))
    .optionsGroup('')
    .option('--name <name>', 'name of the dataset')
    .option('--pseudonym <index>', 'which of your accounts (pseudonyms) owns the dataset, by number', '0')
    .action(actions.importTimeRange);
}

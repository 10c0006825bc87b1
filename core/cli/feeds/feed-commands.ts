/**
 * Defines `vouchsafe feed ...` and `vouchsafe source import`. A *source* collects a machine's readings, with one *series* per sensor.
 * A *feed* sells some of these series to subscribers, as one dataset per *period*, such as an hour.
 * The commands are implemented in feed-actions.ts.
 */
import { Command, Option } from 'commander';
import { feedSettingList, gapWaitSetting, settingText } from '../../base/feed-settings.ts';
import { licenceNames } from '../../base/licences.ts';
import { acceptUnsealedOption } from '../datasets/unsealed-option.ts';
import { homeCommand } from '../homes/home-command.ts';

const actions = () => import('./feed-actions.ts');

const withColumns = (command: Command, flag: string, help: string, isRequired = false) =>
  command
    .addOption(new Option(`${flag} <series...>`, `${help}, each as SERIES or SERIES=TITLE`).makeOptionMandatory(isRequired))
    .option('--unit <title=unit...>', 'the units of columns, such as temperature=°C')
    .option(
      '--column-take <title=which...>',
      'how to combine the readings of each interval in a particular column; for example, parts=last keeps the last value of the column "parts"',
    );

const withPromises = (command: Command) =>
  command
    .option('--between <title=low..high...>', 'promise that all values of a column lie in a range')
    .option('--coverage <percent>', 'promise that each period has at least this percentage of the expected readings, such as 95')
    .option('--max-gap <length>', 'promise that no gap between rows is longer than this, such as 5min')
    .option('--min-rows <number>', 'promise that each period has at least this many rows')
    .option(
      '--hours <shifts...>',
      "the machine's working hours in the time zone of --zone, such as Mon-Fri 07:30-16:15; outside these hours, missing readings raise no alarm",
    )
    .option('--days-off <days...>', 'holidays and other days on which no shift begins, such as 2027-05-01 2027-12-24..2027-12-31')
    .option('--description <text>', 'a description of the data, for the catalogue')
    .option('--keywords <words...>', 'words that help buyers find the feed')
    .addOption(new Option('--licence <name>', 'a standard licence as the terms of use').choices(licenceNames).conflicts('termsFile'))
    .option('--terms-file <file>', 'a text file with your own terms of use');

function addSettings(command: Command, showsDefault: boolean): void {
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

function addTemplateOptions(add: Command): void {
  const fixed = ['period', 'every', 'take', 'columnTake', 'between', 'coverage', 'maxGap', 'minRows', 'checkOnDelivery', 'recordWithin'];
  const help =
    "a buyer's template file, which sets the period and the columns; you are asked which of your series fills each column; the defaults become --price 0 --unlisted --no-chart";
  add
    .addOption(new Option('--template <file>', help).conflicts(fixed))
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
  withColumns(add, '--columns', 'the series to sell', true)
    .requiredOption('--period <length>', 'how much time each delivery (period) covers, from 15min to 1d')
    .requiredOption('--price <coins>', 'the price of one period; 0 is free')
    .option('--zone <zone>', 'the time zone for --hours; with --period 1d, it also sets when each day begins (default: at midnight UTC)')
    .option('--every <length>', 'combine the readings into one row per interval of this length, such as 10s')
    .option(
      '--take <which>',
      'how to combine the readings of each interval: mean, min, max or last; if you choose mean, a series whose name suggests a counter, code or state keeps its last value instead',
    )
    .option(
      '--from <time>',
      'begin with the period that contains this time (default: the first whole period of the source; with --record-within, now)',
    )
    .option(
      '--check-on-delivery',
      'do not prove in advance that every reading meets your promises; buyers check the readings after delivery',
    )
    .option(
      '--record-within <length>',
      'promise to record each period on the blockchain within this time after the period ends, such as 2h; a period that misses this deadline is never sent',
    )
    .option('--ask-me', 'sell only to buyers whom you approve')
    .option('--unlisted', 'sell only to those who have the link')
    .option('--no-chart', 'show no chart of a past period in the listing')
    .addOption(
      new Option(
        '--chart-later',
        "if no past period is suitable for the listing's chart, publish a chart of the first future period that is",
      ).conflicts('chart'),
    );
  addTemplateOptions(add);
  addSettings(add, true);
  withPromises(add)
    .option('--pseudonym <index>', 'which of your accounts (pseudonyms) sells the feed, by number', '0')
    .addOption(acceptUnsealedOption())
    .option('--dry-run', 'only show what the feed would do')
    .action(async (name, options) => (await actions()).add(name, options));
  const change = named('change', 'change a feed; subscribers keep their price, terms and conditions until they accept the new version');
  withPromises(
    withColumns(
      change.option('--price <coins>', 'the new price of one period'),
      '--add-columns',
      'add these series to the feed; current subscribers get them too',
    ),
  )
    .addOption(acceptUnsealedOption())
    .option(
      '--template <file>',
      'a newer template file from the buyer; its new columns stay empty unless you choose series for them with --add-columns',
    )
    .addOption(differenceOption())
    .option(`${gapWaitSetting.flag} <length>`, gapWaitSetting.help)
    .option('--drop-range <title...>', 'remove the promised range of these columns')
    .option(
      '--public-conditions',
      'if the feed is sealed (encrypted for your partners): agree that every member can see its new conditions, with their column names and limits',
    )
    .option('--zone <zone>', 'the time zone of the working hours')
    .option('--no-hours', 'remove the working hours and the days off')
    .option('--no-days-off', 'remove the days off')
    .option('--no-coverage', 'remove the promise that you made with --coverage')
    .option('--no-max-gap', 'remove the promise that you made with --max-gap')
    .option('--name <name>', 'the new name of the feed')
    .addOption(new Option('--no-terms', 'remove the terms of use').conflicts(['licence', 'termsFile']))
    .action(async (name, options) => (await actions()).change(name, options));
  addSettings(change, false);
  homeCommand(feed, 'list', 'list your feeds').action(async (options) => (await actions()).list(options));
  named('show', 'show a feed with its periods, subscribers and earnings')
    .option('--all', 'show all periods that the feed keeps, not only the latest 48')
    .option('--coverage', "show how complete each column's readings are and which gaps they have, and which of these figures are proved")
    .action(async (name, options) => (await actions()).show(name, options));
  const stateCommand = (step: 'pause' | 'resume' | 'end', description: string) =>
    named(step, description).action(async (name, options) => (await actions()).changeState(step, name, options));
  stateCommand('pause', 'pause a feed, so that no new periods are sent; the source keeps collecting readings');
  stateCommand('resume', 'resume a paused feed').option('--skip-paused', 'never send the periods of the pause, including the current one');
  stateCommand('end', 'end a feed permanently; periods that have already been bought are still delivered');
  named('approve', 'approve a buyer who wants to subscribe; needed if you created the feed with --ask-me')
    .argument('<buyer>', 'address of the buyer, from feed show')
    .option('--refuse', 'refuse the buyer instead')
    .action(async (name, buyer, options) => (await actions()).approve(name, buyer, options));
  return feed;
}

export function addSourceImportCommand(source: Command): void {
  const command = homeCommand(source, 'import', "make a dataset from a source's readings within a time range")
    .argument('<name>', 'name of the source')
    .requiredOption('--from <time>', 'the start of the time range')
    .requiredOption('--to <time>', 'the end of the time range, which is not included');
  withColumns(command, '--columns', 'the series (default: all)')
    .option('--every <length>', 'combine the readings into one row per interval of this length, such as 10s')
    .option(
      '--take <which>',
      'how to combine the readings of each interval: mean, min, max or last; if you choose mean, a series whose name suggests a counter, code or state keeps its last value instead',
    )
    .option('--name <name>', 'name of the dataset')
    .option('--pseudonym <index>', 'which of your accounts (pseudonyms) owns the dataset, by number', '0')
    .action(async (name, options) => (await actions()).importTimeRange(name, options));
}

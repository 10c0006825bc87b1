/** Defines `vouchsafe feed ...` and `vouchsafe source import`. */
import { Command, Option } from 'commander';
import { feedSettingList, gapWaitSetting, settingText } from '../../base/feed-settings.ts';
import { licenceNames } from '../../base/licences.ts';
import { acceptUnsealedOption } from '../datasets/unsealed-option.ts';
import { homeCommand } from '../home-command.ts';

const actions = () => import('./feed-actions.ts');

const withColumns = (command: Command, flag: string, help: string, isRequired = false) =>
  command
    .addOption(new Option(`${flag} <series...>`, `${help}, each as SERIES or SERIES=TITLE`).makeOptionMandatory(isRequired))
    .option('--unit <title=unit...>', 'the units of columns, such as temperature=°C')
    .option('--column-take <title=which...>', 'the value of an interval for single columns, such as parts=last');

const withPromises = (command: Command) =>
  command
    .option('--between <title=low..high...>', 'promise that all values of a column lie in a range')
    .option('--coverage <percent>', 'promise this share of the values that the sampling rate gives, such as 95')
    .option('--max-gap <length>', 'promise that no time without a row is longer, such as 5min')
    .option('--min-rows <number>', 'promise this many rows in each period')
    .option('--hours <shifts...>', 'the working hours in --zone, such as Mon-Fri 07:30-16:15; silence outside them raises no alarm')
    .option('--days-off <days...>', 'all days on which no shift begins, such as 2027-05-01 2027-12-24..2027-12-31')
    .option('--description <text>', 'what the data is, for the catalogue')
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
  new Option('--difference <title=yes|no...>', "whether a series that is converted to a template's unit is a temperature difference");
export const withoutOption = () => new Option('--without <title...>', 'the optional columns of the template that stay empty');

function addTemplateOptions(add: Command): void {
  const fixed = ['period', 'every', 'take', 'columnTake', 'between', 'coverage', 'maxGap', 'minRows', 'checkOnDelivery', 'recordWithin'];
  const help = "a buyer's template; it replaces --period, asks for the --columns, and defaults to --price 0 --unlisted --no-chart";
  add
    .addOption(new Option('--template <file>', help).conflicts(fixed))
    .addOption(new Option('--listed', 'with --template: show the feed in the catalogue').conflicts('unlisted'))
    .addOption(withoutOption())
    .addOption(differenceOption())
    .option('--yes', 'with --template: agree to what leaves, and ask nothing')
    .on('option:template', () => {
      for (const option of add.options) if (['columns', 'period', 'price'].includes(option.name())) option.makeOptionMandatory(false);
    });
}

export function feedCommand(): Command {
  const feed = new Command('feed').description("sell a source's series period by period");
  const named = (name: string, description: string) => homeCommand(feed, name, description).argument('<name>', 'name of the feed');
  const add = named('add', 'start a feed, and publish its listing').requiredOption('--source <name>', 'the source of the readings');
  withColumns(add, '--columns', 'the series to sell', true)
    .requiredOption('--period <length>', 'the length of a period, from 15min to 1d')
    .requiredOption('--price <coins>', 'the price of one period; 0 is free')
    .option('--zone <zone>', 'the time zone of the working hours, and of periods of a day (default for periods: UTC)')
    .option('--every <length>', 'make one row for each interval, such as 10s')
    .option('--take <which>', 'the value of an interval: mean, min, max or last; named counters, codes and states get last instead of mean')
    .option('--from <time>', 'a time in the first period (default: the first whole period of the source; with --record-within, now)')
    .option('--check-on-delivery', 'do not prove every reading; buyers check them after delivery')
    .option('--record-within <length>', 'promise to record each period this soon after its end, such as 2h; a later one is never sold')
    .option('--ask-me', 'sell only to buyers whom you approve')
    .option('--unlisted', 'sell only to those who have the link')
    .option('--no-chart', 'show no chart of a past period in the listing')
    .addOption(
      new Option('--chart-later', 'if no past period gives a chart, publish one of the first period that does').conflicts('chart'),
    );
  addTemplateOptions(add);
  addSettings(add, true);
  withPromises(add)
    .option('--pseudonym <index>', 'the pseudonym that sells', '0')
    .addOption(acceptUnsealedOption())
    .option('--dry-run', 'only show what the feed would do')
    .action(async (name, options) => (await actions()).add(name, options));
  const change = named('change', 'correct a feed; subscribers keep their price, terms and conditions until they accept');
  withPromises(
    withColumns(
      change.option('--price <coins>', 'the new price of one period'),
      '--add-columns',
      'further series, which present subscribers get too',
    ),
  )
    .addOption(acceptUnsealedOption())
    .option('--template <file>', "the buyer's newer template; its new columns stay empty unless --add-columns has them")
    .addOption(differenceOption())
    .option(`${gapWaitSetting.flag} <length>`, gapWaitSetting.help)
    .option('--drop-range <title...>', 'promise no range for these columns')
    .option('--public-conditions', 'for a sealed feed: agree to further conditions, which every member can see')
    .option('--zone <zone>', 'the time zone of the working hours')
    .option('--no-hours', 'remove the working hours and the days off')
    .option('--no-days-off', 'remove the days off')
    .option('--no-coverage', 'promise no coverage')
    .option('--no-max-gap', 'promise no longest gap')
    .option('--name <name>', 'the new name of the feed')
    .addOption(new Option('--no-terms', 'remove the terms of use').conflicts(['licence', 'termsFile']))
    .action(async (name, options) => (await actions()).change(name, options));
  addSettings(change, false);
  homeCommand(feed, 'list', 'list your feeds').action(async (options) => (await actions()).list(options));
  named('show', 'show a feed with its periods, subscribers and earnings')
    .option('--all', 'show all periods that the feed keeps, not only the latest 48')
    .option('--coverage', 'show the coverage and the gaps of every column, and which of that is proved')
    .action(async (name, options) => (await actions()).show(name, options));
  const steering = (step: 'pause' | 'resume' | 'end', description: string) =>
    named(step, description).action(async (name, options) => (await actions()).steer(step, name, options));
  steering('pause', 'stop closing and offering periods; the source keeps the readings');
  steering('resume', 'go on with a paused feed').option('--skip-paused', 'never send the periods of the pause, including the current one');
  steering('end', 'end a feed for good; deliveries that are bought still finish');
  named('approve', 'let a buyer subscribe to a feed that has --ask-me')
    .argument('<buyer>', 'address of the buyer, from feed show')
    .option('--refuse', 'refuse the buyer instead')
    .action(async (name, buyer, options) => (await actions()).approve(name, buyer, options));
  return feed;
}

export function addSourceImportCommand(source: Command): void {
  const command = homeCommand(source, 'import', "make a dataset from a stretch of a source's readings")
    .argument('<name>', 'name of the source')
    .requiredOption('--from <time>', 'the start of the stretch')
    .requiredOption('--to <time>', 'the end of the stretch, which is left out');
  withColumns(command, '--columns', 'the series (default: all)')
    .option('--every <length>', 'make one row for each interval, such as 10s')
    .option('--take <which>', 'the value of an interval: mean, min, max or last; named counters, codes and states get last instead of mean')
    .option('--name <name>', 'name of the dataset')
    .option('--pseudonym <index>', 'the pseudonym that owns the dataset', '0')
    .action(async (name, options) => (await actions()).importStretch(name, options));
}

/**
 * Defines `vouchsafe fleet ...`. A *fleet* collects the readings of many similar machines in one table of a buyer. Each machine's owner
 * sends its readings as a *feed*, period by period. The fleet's *template* prescribes the columns, units and conditions of these feeds.
 */

import { Command, Option } from 'commander';
import { homeCommand } from '../homes/home-command.ts';
import { lazyActions } from '../lazy-actions.ts';
import { acceptingOptions, destinationOptions, exportOptions } from '../subscriptions/subscription-commands.ts';

const alarmActions = lazyActions(() => import('./alarm-actions.ts'));
const actions = lazyActions(() => import('./fleet-actions.ts'));
const into = [
  '--into <folder>',
  "the folder, or s3://bucket/path, for the table with all machines' readings, in Delta Lake format",
] as const;
const out = ['--out <file>', "save the fleet's template to this file; machine owners use it to set up their feeds"] as const;
const checkColumns = [
  '--check-columns',
  'add the columns template_check and template_reason, which say whether a period has met the template; they cannot be removed later',
] as const;
const recordPeriods = [
  '--record-periods',
  'record each period of an invited machine on the chain; this is much more work, and shows every member when the machine runs',
] as const;

const kinds = 'measurement (each row has the mean), counter (the last value), state or code (the maximum), or text (the last text)';
const draftOptions = {
  '--example <file>': "a CSV file with one machine's readings, from which the columns and units are taken",
  '--columns <titles...>': 'the titles of the columns; with --example, the columns to keep',
  '--kind <title=kind...>': `what a column holds: ${kinds} (default: guessed from its title and unit)`,
  '--unit <title=unit...>': 'the unit of a column, such as temperature=°C',
  '--between <title=low..high...>': 'the limits of a column, such as temperature=0..110',
  '--optional <titles...>': 'the columns that a machine may leave empty',
  '--no-extremes': 'do not add columns for the maximum and minimum of each measurement that has limits',
  '--every <length>': 'the time between two rows, or 0 for a row for each reading (default: 1min)',
  '--period <length>': 'how often the rows are delivered (default: 1h)',
};

export function fleetCommand(): Command {
  const fleet = new Command('fleet').description("collect many machines' readings in one table, or supply yours");
  const about = (name: string, description: string) => homeCommand(fleet, name, description).argument('<name>', 'name of the fleet');
  const create = about(
    'create',
    "create a fleet, which collects many machines' readings in one table; its columns come from an example CSV file, from options or from a template file",
  )
    .addOption(
      new Option('--like <listing>', 'the feed to copy the settings from: its id, its link or its invitation file').conflicts('template'),
    )
    .option('--template <file>', 'a template that you have saved or written')
    .requiredOption(...into)
    .option(...out)
    .option(...checkColumns)
    .option(...recordPeriods)
    .action(actions.create);
  create.optionsGroup('Columns and rows:');
  for (const [flags, help] of Object.entries(draftOptions)) create.addOption(new Option(flags, help).conflicts(['like', 'template']));
  create
    .addOption(new Option('--dry-run', 'only show the columns that the fleet would get').conflicts(['like', 'out']))
    .option('--yes', 'agree to the columns from --example or --columns without being asked');
  const add = about(
    'add',
    'add a machine to the fleet, with a new or existing subscription to its feed; `vouchsafe run` then fills the table',
  )
    .argument('<listing>', 'id or link of the feed, or the file of an invitation')
    .requiredOption('--as <machine>', 'your name for the machine in the table, such as its serial number; you cannot change it later')
    .option('--budget <coins>', "the maximum total cost of this machine's data; a free feed needs no budget")
    .option('--from <time>', 'if you add the feed by its link: begin with the period that contains this time (default: the current period)')
    .option('--until <time>', 'if you add the feed by its link: receive only the periods that end by this date or time (default: no end)')
    .option(
      '--pay-again',
      'if you add the feed by its link: buy periods even if another computer that acts for you (a delegate) has already bought them',
    )
    .option('--replace', 'use this feed for a machine of the same name that you removed earlier');
  acceptingOptions(add).action(async (name, feed, options) => (await import('./adding.ts')).add(name, feed, options));
  homeCommand(fleet, 'list', 'list your fleets').action(actions.list);
  about(
    'show',
    'list the machines, worst first, with their health, when their data last arrived, their delivered periods and their cost',
  ).action(actions.show);
  addAlarmCommands(fleet, about);
  about('template', "save the fleet's template to a file, for the owners of the machines")
    .requiredOption(...out)
    .action(actions.saveTemplate);
  const change = about('change', "change where and how a fleet's table is stored, or add columns to it")
    .option(...into)
    .option(...checkColumns)
    .option(...recordPeriods)
    .option('--no-record-periods', 'stop recording each period of an invited machine on the chain')
    .optionsGroup('A new column:')
    .option('--add-column <title>', 'append an optional column to the template and the table; old rows have no value in it')
    .option('--unit <unit>', 'unit of the added column, such as °C')
    .addOption(new Option('--kind <kind>', `what the added column holds: ${kinds}`).conflicts(['text', 'take']))
    .option('--extremes', "also add columns for the measurement's maximum and minimum; the fleet may have that measurement already")
    .option('--text', 'the added column holds texts instead of numbers')
    .option(
      '--take <which>',
      'how the added column combines the readings of each interval: mean, min, max or last (default: as in the rest of the fleet)',
    )
    .action(actions.change);
  for (const command of [create, change]) {
    command
      .optionsGroup('The table of received data:')
      .option(
        '--replace-periods',
        'let late or corrected readings of an invited machine replace their period in the table (the default if you invite a customer while a compacted table is empty)',
      )
      .option('--no-replace-periods', 'keep each period as it first arrived');
    destinationOptions(command);
  }
  exportOptions(about('export', 'write the received data to one file, with a column for the machine'))
    .option('--machines <names...>', 'only these machines')
    .action(actions.exportMachines);
  about('remove', "stop a machine's subscription permanently; its rows stay in the table")
    .argument('<machine>', 'name of the machine')
    .action(actions.remove);
  about('dissolve', "remove a fleet; its table stays, and each machine's subscription continues separately").action(actions.dissolve);
  return fleet;
}

function addAlarmCommands(fleet: Command, about: (name: string, description: string) => Command): void {
  homeCommand(fleet, 'alarms', 'list the alarms that are open or not acknowledged: values beyond a limit, and lost contact')
    .argument('[name]', 'name of the fleet (default: all fleets)')
    .option('--machine <machine>', 'only this machine')
    .option('--all', 'also list the alarms that are withdrawn, or ended and acknowledged')
    .action(alarmActions.listAlarms);
  about('acknowledge', 'mark alarms as seen; an alarm that becomes clearly worse is announced again')
    .argument('[alarms...]', 'ids of the alarms')
    .option('--machine <machine>', 'all alarms of this machine')
    .option('--all', 'all alarms of the fleet')
    .action(alarmActions.acknowledge);
  about('limits', 'show or change the limits for alarms; the template and the table stay as they are')
    .option('--machine <machine>', 'only for this machine')
    .option('--set <ranges...>', 'both limits of a column, such as Oil=0..110; leave a side empty for no limit, as in Oil=..110')
    .option('--remove <columns...>', 'raise no alarms for these columns')
    .option('--reset <columns...>', "return to the template's limits, or with --machine to the fleet's")
    .action(alarmActions.limits);
  about('describe', 'give a machine a display name, a model or a serial number; an empty text removes it')
    .argument('<machine>', 'name of the machine in the table, which does not change')
    .option('--display-name <text>', 'the name to show in alarms and in the app')
    .option('--model <text>', "the machine's model")
    .option('--serial-number <text>', "the machine's serial number")
    .action(alarmActions.describe);
}

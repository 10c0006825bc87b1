/** Defines the `vouchsafe fleet` commands for alarms, limits and the names of machines. */

import type { Command } from 'commander';
import { homeCommand } from '../homes/home-command.ts';
import { lazyActions } from '../lazy-actions.ts';

const actions = lazyActions(() => import('./alarm-actions.ts'));

export function addAlarmCommands(fleet: Command): void {
  const about = (name: string, description: string) => homeCommand(fleet, name, description).argument('<name>', 'name of the fleet');
  homeCommand(fleet, 'alarms', 'list the alarms that are open or not acknowledged: values beyond a limit, and lost contact')
    .argument('[name]', 'name of the fleet (default: all fleets)')
    .option('--machine <machine>', 'only this machine')
    .option('--all', 'also list the alarms that are withdrawn, or ended and acknowledged')
    .action(actions.listAlarms);
  about('acknowledge', 'mark alarms as seen; an alarm that becomes clearly worse is announced again')
    .argument('[alarms...]', 'ids of the alarms')
    .option('--machine <machine>', 'all alarms of this machine')
    .option('--all', 'all alarms of the fleet')
    .action(actions.acknowledge);
  about('limits', 'show or change the limits for alarms; the template and the table stay as they are')
    .option('--machine <machine>', 'only for this machine')
    .option('--set <ranges...>', 'both limits of a column, such as Oil=0..110; leave a side empty for no limit, as in Oil=..110')
    .option('--remove <columns...>', 'raise no alarms for these columns')
    .option('--reset <columns...>', "return to the template's limits, or with --machine to the fleet's")
    .action(actions.limits);
  about('describe', 'give a machine a display name, a model or a serial number; an empty text removes it')
    .argument('<machine>', 'name of the machine in the table, which does not change')
    .option('--display-name <text>', 'the name to show in alarms and in the app')
    .option('--model <text>', "the machine's model")
    .option('--serial-number <text>', "the machine's serial number")
    .action(actions.describe);
}

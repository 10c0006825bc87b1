/**
 * Defines `vouchsafe clock show|confirm`. If this computer's date jumps far ahead, Vouchsafe does not trust it at once, because a wrong
 * date could make it delete data too early. These commands let the user check and confirm the date.
 */
import { Command } from 'commander';

const actions = () => import('./clock-actions.ts');

export function clockCommand(): Command {
  const clock = new Command('clock').description("check or confirm this computer's date after it has jumped ahead");
  const home = 'your home, or the folder of a node, a network or a service';
  clock
    .command('show')
    .description("show this computer's time, and whether you need to confirm a jump of its clock")
    .requiredOption('--home <folder>', home)
    .action(async (options) => (await actions()).show(options));
  clock
    .command('confirm')
    .description(
      "confirm that this computer's date is right; data that has expired by this date is then deleted permanently, and validators on this computer use the date",
    )
    .requiredOption('--home <folder>', home)
    .action(async (options) => (await actions()).confirm(options));
  return clock;
}

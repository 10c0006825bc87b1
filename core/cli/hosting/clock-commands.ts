/** Defines `vouchsafe clock`. */
import { Command } from 'commander';

const actions = () => import('./clock-actions.ts');

export function clockCommand(): Command {
  const clock = new Command('clock').description("check or confirm this computer's date after it has jumped ahead");
  const home = 'your home, or the folder of a node, a network or a service';
  clock
    .command('show')
    .description('show the time, and any jump that is not confirmed')
    .requiredOption('--home <folder>', home)
    .action(async (options) => (await actions()).show(options));
  clock
    .command('confirm')
    .description('confirm that the date is right; validators then sign it, and old data is deleted for good')
    .requiredOption('--home <folder>', home)
    .action(async (options) => (await actions()).confirm(options));
  return clock;
}

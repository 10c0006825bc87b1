/**
 * Defines `vouchsafe run`, the long-running process that does a member's background work, such as continuing trades, without the desktop
 * app.
 */
import { Command } from 'commander';
import { metricsOption } from '../hosting/metrics-option.ts';

export function runCommand(): Command {
  return new Command('run')
    .description('keep collecting, sending and receiving data until you stop this command; other commands work while it runs')
    .requiredOption('--home <folder>', 'your home: the folder with your keys and data')
    .option('--passphrase-fd <number>', 'read the passphrase from this file descriptor')
    .addOption(metricsOption())
    .option(
      '--metrics-values',
      "add the latest readings of your fleets' machines to the metrics; anybody who reaches the port can read them",
    )
    .action(async (options) => (await import('./run-action.ts')).run(options));
}

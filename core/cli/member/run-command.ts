/** Defines `vouchsafe run`. */
import { Command } from 'commander';
import { metricsOption } from '../hosting/metrics-option.ts';

export function runCommand(): Command {
  return new Command('run')
    .description('keep your trades, feeds, subscriptions and membership going without a window; other commands still work')
    .requiredOption('--home <folder>', 'your home')
    .option('--passphrase-fd <number>', 'read the passphrase from this file descriptor')
    .addOption(metricsOption())
    .action(async (options) => (await import('./run-action.ts')).run(options));
}

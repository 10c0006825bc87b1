/** Defines `vouchsafe service ...`, which makes the operating system keep `run` or a node running (docs/spec/delegates.md). */
import { Command } from 'commander';
import { folderCommand, homeCommand } from '../homes/home-command.ts';
import { metricsOption, metricsValuesOption } from '../hosting/metrics-option.ts';
import type { RunCommand } from './run-action.ts';

const home = "your home, a delegate's home or a node's folder";
const dryRun = 'print what would be written and run, and change nothing';

export function systemServiceCommand(runCommand: RunCommand): Command {
  const service = new Command('service').description('keep `run` or a node running, also after a restart and with nobody logged in');
  homeCommand(service, 'install', 'store the passphrase, and start the service now, at each boot and after a failure', { home })
    .addOption(metricsOption())
    .addOption(metricsValuesOption())
    .option(
      '--windows-password-file <file>',
      'on Windows, let the service open network shares, with the password of your account in this file',
    )
    .option('--dry-run', dryRun)
    .action(async (options) => (await import('./install-actions.ts')).install(options));
  folderCommand(service, 'status', 'show whether the service is running, why it has failed, and when a delegate expires', home).action(
    async (options) => (await import('./status.ts')).status(options),
  );
  folderCommand(service, 'uninstall', 'stop the service, and remove it with its stored passphrase and its log; your data stays', home)
    .option('--dry-run', dryRun)
    .action(async (options) => (await import('./install-actions.ts')).uninstall(options));
  service
    .command('run', { hidden: true })
    .description('run an installed service; the operating system uses this command')
    .argument('<folder>', "the service's private folder")
    .action(async (folder) => (await import('./run-action.ts')).runService(folder, runCommand));
  return service;
}

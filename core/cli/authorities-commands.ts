/** Defines `vouchsafe authorities`, the commands of the companies that run a network together. */
import { Command } from 'commander';

export function authoritiesCommand(): Command {
  const authorities = new Command('authorities').description('run a network together with other companies');
  const operator = (name: string, description: string) =>
    authorities
      .command(name)
      .description(description)
      .requiredOption('--home <folder>', 'folder of your company or network, with the operator’s keys')
      .option('--passphrase-fd <number>', 'read the passphrase from this file descriptor');

  operator('approve', 'list the proposals of the companies, or approve one')
    .argument('[proposal]', 'id of the proposal; without it the command lists the proposals')
    .option('--refuse', 'refuse the proposal')
    .action(async (id, options) => (await import('./approval-actions.ts')).approve(id, options));

  return authorities;
}

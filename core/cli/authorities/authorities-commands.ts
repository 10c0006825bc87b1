/**
 * Defines `vouchsafe authorities`, the commands of the companies that run a network together.
 * Each company runs an *authority*, a service that holds a share of the network's master secret.
 * Any majority of the authorities can act as the private key generator (PKG), which admits members and issues their keys.
 */
import { Command } from 'commander';
import { homeCommand } from '../homes/home-command.ts';

export function authoritiesCommand(): Command {
  const authorities = new Command('authorities').description('run a network together with other companies');
  const operator = (name: string, description: string) =>
    homeCommand(authorities, name, description, { home: 'folder of your company or network, with the operator’s keys' });

  operator('init', 'create the authority of your company, and print its address')
    .requiredOption('--name <name>', 'name of your company')
    .requiredOption('--port <number>', 'the port to which members and other authorities connect; 0 picks a free port')
    .option('--host <name>', 'public host name or IP address of this machine (default: serve only this machine)')
    .option('--certificate <file>', 'certificate chain for --host (PEM); by default Vouchsafe creates a certificate')
    .option('--private-key <file>', 'private key of the certificate (PEM)')
    .action(async (options) => (await import('./company-actions.ts')).init(options));

  authorities
    .command('node')
    .description('show or set the only chain node that your authority trusts')
    .argument('[url]', 'JSON-RPC address of a node that your company runs')
    .requiredOption('--home <folder>', 'folder of your company or network')
    .option('--reset', 'trust the nodes in the network file')
    .action(async (url, options) => (await import('./company-actions.ts')).node(url, options));

  authorities
    .command('list')
    .description('show which authorities work, and how many may fail')
    .requiredOption('--home <folder>', 'folder of your company or network')
    .action(async (options) => (await import('./authorities-actions.ts')).list(options));

  operator('change', 'propose to add, remove or replace authorities')
    .option('--add <addresses...>', 'addresses of the joining authorities, from `authorities init`')
    .option('--remove <names...>', 'names of the leaving authorities')
    .option('--name <name>', 'new name of your own authority')
    .option('--renew', 'give all authorities new key shares, even if the list stays the same')
    .action(async (options) => (await import('./authorities-actions.ts')).change(options));

  operator('split', "turn the network's single key service (PKG) into several authorities, which share its master secret")
    .requiredOption('--add <addresses...>', 'addresses of the joining authorities, from `authorities init`')
    .option('--name <name>', 'name of your company (default: the name of the network)')
    .action(async (options) => (await import('./authorities-actions.ts')).split(options));

  operator('approve', 'list the proposals of the companies, or approve one')
    .argument('[proposal]', 'id of the proposal; without it the command lists the proposals')
    .option('--refuse', 'refuse the proposal')
    .option('--reason <text>', 'tell the other companies why; also works for your own proposal')
    .action(async (id, options) => (await import('./approval-actions.ts')).approve(id, options));

  return authorities;
}

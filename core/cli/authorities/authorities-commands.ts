/**
 * Defines `vouchsafe authorities`, the commands of the companies that run a network together.
 * Each company runs an *authority*, a service that holds a share of the network's master secret.
 * Any majority of the authorities can act as the private key generator (PKG), which admits members and issues their keys.
 */

import { Command } from 'commander';
import { folderCommand, homeCommand } from '../homes/home-command.ts';
import { lazyActions } from '../lazy-actions.ts';

const actions = lazyActions(() => import('./authorities-actions.ts'));

export function authoritiesCommand(): Command {
  const authorities = new Command('authorities').description('approve changes together with the other companies that run your network');
  const operator = (name: string, description: string) =>
    homeCommand(authorities, name, description, { home: 'folder of your company or network, with the operator’s keys' });

  operator(
    'init',
    "create your company's authority service, which admits members and issues keys together with those of the other companies, and print its address",
  )
    .requiredOption('--name <name>', 'name of your company')
    .requiredOption('--port <number>', 'the port to which members and other authorities connect; 0 picks a free port')
    .option('--host <name>', 'public host name or IP address of this machine (default: serve only this machine)')
    .option('--certificate <file>', 'certificate chain for --host (PEM); by default Vouchsafe creates a certificate')
    .option('--private-key <file>', 'private key of the certificate (PEM)')
    .action(actions.init);

  folderCommand(
    authorities,
    'node',
    'make your authority service read the blockchain from only one server, or show which server is set',
    'folder of your company or network',
  )
    .argument('[url]', 'JSON-RPC address of a blockchain server that your company runs')
    .option('--reset', 'read the blockchain from the servers in the network file again')
    .action(actions.node);

  folderCommand(
    authorities,
    'list',
    "show whether each company's authority service is working, and how many of these services the network can do without",
    'folder of your company or network',
  ).action(actions.list);

  operator('change', 'propose to add, remove or replace the authority services that run the network together')
    .option('--add <addresses...>', 'addresses of the authority services to add, as `authorities init` prints them')
    .option('--remove <names...>', 'names of the authority services to remove')
    .option('--name <name>', "new name of your company's authority service")
    .option('--renew', "replace each authority service's piece of the network's secret key, even if no service is added or removed")
    .action(actions.change);

  operator(
    'split',
    "replace the network's single key service (PKG) with one authority service per company, each of which holds a piece of the master secret",
  )
    .requiredOption('--add <addresses...>', 'addresses of the authority services to add, as `authorities init` prints them')
    .option('--name <name>', 'name of your company (default: the name of the network)')
    .action(actions.split);

  operator('approve', 'list the changes that the companies running the network have proposed, or approve one')
    .argument('[proposal]', 'id of the proposal; without it the command lists the proposals')
    .option('--refuse', 'refuse the proposal')
    .option('--reason <text>', 'your reason, which the other companies see; you can also add a reason to your own proposal')
    .action(actions.approve);

  return authorities;
}

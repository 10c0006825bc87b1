/**
 * Defines the commands that run a network's services on a server: `vouchsafe validator` keeps the blockchain, `storage-node` stores
 * encrypted data, and `pkg` (the private key generator) enrols members and issues their keys.
 * It also defines the operator's commands `member`, which manages applications, and `judge`, which checks the data of a sale.
 */

import { Command } from 'commander';
import { homeCommand } from '../homes/home-command.ts';
import { lazyActions } from '../lazy-actions.ts';
import { metricsOption } from './metrics-option.ts';
import { proxyCommand } from './proxy-commands.ts';

const actions = lazyActions(() => import('./service-actions.ts'));

const onApplication = (parent: Command, name: string, description: string) =>
  operatorCommand(parent, name, description).argument('<application>', 'id of the membership application, from `member list`');

export function addServiceCommands(program: Command): void {
  const validator = new Command('validator')
    .description('run or create validators: the services that store the blockchain and vote on its new blocks')
    .enablePositionalOptions()
    .option(
      '--home <folders...>',
      "the validator's home folder; if you give several folders, their validators run in one process and share the work of checking signatures",
    )
    .option('--passphrase-fd <number>', 'read the passphrase from this file descriptor')
    .addOption(metricsOption())
    .action(actions.runValidators);
  homeCommand(validator, 'init', 'create a validator, and the file that the operator needs to add it to the network', {
    home: 'folder of the validator',
  })
    .requiredOption(
      '--network <path>',
      'the network file (its validators must be running), the genesis document, or a folder with that document',
    )
    .requiredOption('--port <number>', 'the port for other validators')
    .option('--host <name>', 'host name or IP address at which other validators reach this validator', '127.0.0.1')
    .option('--listen-host <address>', 'address on which to listen for other validators (default: all addresses of this machine)')
    .option('--rpc-port <number>', 'the port for clients on this machine; 0 picks a free port at each start', '0')
    .option('--open', 'accept that strangers can see all trades; needed if this validator is the first that serves other machines')
    .action(actions.initValidator);
  const pkg = new Command('pkg')
    .description('run the key service (PKG), which admits members and issues their decryption keys')
    .option('--home <folder>', 'the home folder of the key service (PKG)')
    .option('--passphrase-fd <number>', 'read the passphrase from this file descriptor')
    .addOption(metricsOption())
    .action(actions.runPkg);
  operatorCommand(program, 'judge', 'show whether a sale is waiting, or which step of the check fails after the buyer has complained')
    .argument('<offer>', 'id of the offer')
    .option('--decide', 'send the verdict now, if there is one; otherwise the judge sends it by itself')
    .action(actions.judge);
  for (const command of [memberCommand(), validator, pkg, proxyCommand()]) program.addCommand(command);
}

function memberCommand(): Command {
  const member = new Command('member').description('list or revoke the members of your network; `node invite` lets a new member in');
  operatorCommand(member, 'list', 'list the members and applicants, with real names').action(actions.listApplications);
  operatorCommand(member, 'approve', 'approve applications for membership')
    .argument('<application...>', 'id of the membership application, from `member list`')
    .option('--reason <text>', 'the reason that the applicant sees', '')
    .option(
      '--coins <amount>',
      'the coins that the new member starts with; if several companies approve, each must enter the same amount, and the member gets it only once',
    )
    .option(
      '--no-wait',
      'do not wait until the member has finished joining; if you are the only operator, repeat the command later to send the coins',
    )
    .action(actions.approve);
  onApplication(member, 'refuse', 'refuse an application for membership')
    .option('--reason <text>', 'the reason that the applicant sees', '')
    .action((text, options) => actions.decide('refuse', text, options));
  onApplication(member, 'revoke', 'revoke a membership')
    .option('--reason <text>', 'the reason that the member and the other companies see', '')
    .action((text, options) => actions.decide('revoke', text, options));
  operatorCommand(
    member,
    'revoke-pseudonym',
    "revoke an account (pseudonym) whose membership application was lost when the network was restored from a backup; if the account's member is known, that member is revoked too",
  )
    .argument('<address>', "the account's address, which `network settlement` shows instead of a name")
    .action(actions.revokePseudonym);
  onApplication(
    member,
    'name',
    "confirm the company name that a member wants to show publicly; first check the company's register entry, and phone it at a number from an independent source",
  )
    .argument('<name>', 'exactly the name that you have checked')
    .option('--refuse', 'refuse the name')
    .option('--reason <text>', 'the reason that the member sees', '')
    .action(actions.decideName);
  onApplication(member, 'limit', 'show or change how many accounts (pseudonyms and delegates) a member may have')
    .option('--pseudonyms <number>', 'the new limit, from 16 to 1024; if several companies run the network, a majority must set it')
    .action(actions.limit);
  onApplication(member, 'role', "approve a member's request for a second role, for example an owner who also wants to buy")
    .argument('<role>', 'owner or buyer')
    .option('--refuse', 'refuse the role; the member keeps its present one')
    .option('--reason <text>', 'the reason that the member sees', '')
    .action(actions.decideRole);
  operatorCommand(member, 'usage', 'show how much each member stores at your storage nodes').action(actions.usage);
  operatorCommand(
    member,
    'free-storage',
    'delete the data of all revoked members from your storage nodes, except what buyers may still fetch; you cannot undo this',
  ).action(actions.freeStorage);
  return member;
}

function operatorCommand(group: Command, name: string, description: string): Command {
  return group
    .command(name)
    .description(description)
    .requiredOption('--network-home <folder>', 'folder of the network, with the operator’s keys')
    .option('--passphrase-fd <number>', 'read the passphrase from this file descriptor');
}

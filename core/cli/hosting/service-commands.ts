/**
 * Defines the commands that run a network's services on a server: `vouchsafe validator` keeps the blockchain, `storage-node` stores
 * encrypted data, and `pkg` (the private key generator) enrols members and issues their keys.
 * It also defines the operator's commands `member`, which manages applications, and `judge`, which checks the data of a sale.
 */

import { Command } from 'commander';
import { alsoUnder } from '../help/command-names.ts';
import { metricsOption } from './metrics-option.ts';
import { proxyCommand } from './proxy-commands.ts';

const actions = () => import('./service-actions.ts');

export function serviceCommands(): Command[] {
  const validator = new Command('validator')
    .description('run validators of the chain (blocks, contracts, JSON-RPC), or create a validator')
    .enablePositionalOptions()
    .option('--home <folders...>', "the validator's home; several validators run in one process and share signature checks")
    .option('--passphrase-fd <number>', 'read the passphrase from this file descriptor')
    .addOption(metricsOption())
    .action(async (options) => (await actions()).runValidators(options));
  validator
    .command('init')
    .description('create a validator, and the file that the operator needs to add it to the network')
    .requiredOption('--home <folder>', 'folder of the validator')
    .requiredOption(
      '--network <path>',
      'the network file (its validators must be running), the genesis document, or a folder with that document',
    )
    .requiredOption('--port <number>', 'the port for other validators')
    .option('--host <name>', 'host name or IP address at which other validators reach this validator', '127.0.0.1')
    .option('--listen-host <address>', 'address on which to listen for other validators (default: all addresses of this machine)')
    .option('--rpc-port <number>', 'the port for clients on this machine; 0 picks a free port at each start', '0')
    .option('--passphrase-fd <number>', 'read the passphrase from this file descriptor')
    .action(async (options) => (await actions()).initValidator(options));
  const pkg = new Command('pkg')
    .description('run the key service (PKG), which admits members and issues their decryption keys')
    .enablePositionalOptions()
    .option('--home <folder>', "the PKG's home")
    .option('--passphrase-fd <number>', 'read the passphrase from this file descriptor')
    .addOption(metricsOption())
    .action(async (options) => (await actions()).runPkg(options));
  operatorCommand(pkg, 'compare', 'compare the readings of two recorded datasets, to check whether exclusive data was sold again')
    .argument('<dataset>', 'id of a dataset')
    .argument('<other>', 'id of the other dataset')
    .action(async (first, second, options) => (await actions()).compare(first, second, options));
  const member = memberCommand();
  alsoUnder(pkg, member, ['list', 'approve', 'refuse', 'revoke', 'revoke-pseudonym', 'name', 'role']);
  const judge = new Command('judge')
    .description('check the data of an offer as the network’s judge does, and name the step that fails')
    .argument('<offer>', 'id of the offer')
    .requiredOption('--network-home <folder>', 'folder of the network, with the operator’s keys')
    .option(
      '--decide',
      "pay the owner or the buyer now; without this option, the judge decides after the buyer's time to confirm has ended",
    )
    .option('--passphrase-fd <number>', 'read the passphrase from this file descriptor')
    .action(async (offerId, options) => (await actions()).judge(offerId, options));
  return [member, validator, pkg, proxyCommand(), judge];
}

function memberCommand(): Command {
  const member = new Command('member').description('list, approve or revoke the members of your network');
  operatorCommand(member, 'list', 'list the members and applicants, with real names').action(async (options) =>
    (await actions()).listApplications(options),
  );
  operatorCommand(member, 'approve', 'approve applications')
    .argument('<application...>', 'id of the application')
    .option('--reason <text>', 'the reason that the applicant sees', '')
    .option('--coins <amount>', 'starting coins, paid once; all approving companies give the same amount')
    .option(
      '--no-wait',
      'do not wait until the member has finished joining; if you are the only operator, repeat the command later to send the coins',
    )
    .action(async (texts, options) => (await actions()).approve(texts, options));
  for (const outcome of ['refuse', 'revoke'] as const)
    operatorCommand(member, outcome, `${outcome} an application`)
      .argument('<application>', 'id of the application')
      .option(
        '--reason <text>',
        `the reason that ${outcome === 'revoke' ? 'the member and the other companies see' : 'the applicant sees'}`,
        '',
      )
      .action(async (text, options) => (await actions()).decide(outcome, text, options));
  operatorCommand(
    member,
    'revoke-pseudonym',
    'revoke a pseudonym whose application was lost when the network was restored; if its member is known, the member is revoked too',
  )
    .argument('<address>', "the pseudonym's address, which `network settlement` shows instead of a name")
    .action(async (text, options) => (await actions()).revokePseudonym(text, options));
  operatorCommand(
    member,
    'name',
    "confirm a member's public name, after checking its register entry and calling a number from an independent source",
  )
    .argument('<application>', 'id of the application')
    .argument('<name>', 'exactly the name that you have checked')
    .option('--refuse', 'refuse the name')
    .option('--reason <text>', 'the reason that the member sees', '')
    .action(async (text, name, options) => (await actions()).decideName(text, name, options));
  operatorCommand(member, 'role', 'approve the further role that a member has asked for')
    .argument('<application>', 'id of the application')
    .argument('<role>', 'owner or buyer')
    .option('--refuse', 'refuse the role; the member keeps its present one')
    .option('--reason <text>', 'the reason that the member sees', '')
    .action(async (text, role, options) => (await actions()).decideRole(text, role, options));
  return member;
}

function operatorCommand(group: Command, name: string, description: string): Command {
  return group
    .command(name)
    .description(description)
    .requiredOption('--network-home <folder>', 'folder of the network, with the operator’s keys')
    .option('--passphrase-fd <number>', 'read the passphrase from this file descriptor');
}

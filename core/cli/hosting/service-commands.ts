/** Defines `vouchsafe validator|pkg|proxy`, which run services without a window. Also defines the commands of the PKG's operator. */

import { Command } from 'commander';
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
    .description('run the private key generator, or decide applications')
    .enablePositionalOptions()
    .option('--home <folder>', "the PKG's home")
    .option('--passphrase-fd <number>', 'read the passphrase from this file descriptor')
    .addOption(metricsOption())
    .action(async (options) => (await actions()).runPkg(options));
  const operator = (name: string, description: string) =>
    pkg
      .command(name)
      .description(description)
      .requiredOption('--network-home <folder>', 'folder of the network, with the operator’s keys')
      .option('--passphrase-fd <number>', 'read the passphrase from this file descriptor');
  operator('list', 'list the applicants, with real names').action(async (options) => (await actions()).listApplications(options));
  operator('approve', 'approve applications')
    .argument('<application...>', 'id of the application')
    .option('--reason <text>', 'the reason that the applicant sees', '')
    .option('--coins <amount>', 'starting coins, paid once; all approving companies give the same amount')
    .option('--no-wait', "do not wait for the member's enrolment; a sole operator then repeats the command to pay")
    .action(async (texts, options) => (await actions()).approve(texts, options));
  for (const outcome of ['refuse', 'revoke'] as const)
    operator(outcome, `${outcome} an application`)
      .argument('<application>', 'id of the application')
      .option(
        '--reason <text>',
        `the reason that ${outcome === 'revoke' ? 'the member and the other companies see' : 'the applicant sees'}`,
        '',
      )
      .action(async (text, options) => (await actions()).decide(outcome, text, options));
  operator('revoke-pseudonym', 'revoke a pseudonym whose application a restore has lost; a known member is revoked with it')
    .argument('<address>', 'the address that the settlement shows instead of a name')
    .action(async (text, options) => (await actions()).revokePseudonym(text, options));
  operator('name', "confirm a member's public name, after checking its register entry and calling a number from an independent source")
    .argument('<application>', 'id of the application')
    .argument('<name>', 'exactly the name that you have checked')
    .option('--refuse', 'refuse the name')
    .option('--reason <text>', 'the reason that the member sees', '')
    .action(async (text, name, options) => (await actions()).decideName(text, name, options));
  operator('role', 'approve the further role that a member has asked for')
    .argument('<application>', 'id of the application')
    .argument('<role>', 'owner or buyer')
    .option('--refuse', 'refuse the role; the member keeps its present one')
    .option('--reason <text>', 'the reason that the member sees', '')
    .action(async (text, role, options) => (await actions()).decideRole(text, role, options));
  operator('compare', 'compare the readings of two recorded datasets, to check whether exclusive data was sold again')
    .argument('<dataset>', 'id of a dataset')
    .argument('<other>', 'id of the other dataset')
    .action(async (first, second, options) => (await actions()).compare(first, second, options));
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
  return [validator, pkg, proxyCommand(), judge];
}

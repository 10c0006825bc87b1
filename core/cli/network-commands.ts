/** `vouchsafe network ...`: make a network, run its services, fund accounts, look into its file. */

import { Command } from 'commander';
import { membersCommand } from './member-commands.ts';
import { metricsOption } from './metrics-option.ts';

const actions = () => import('./network-actions.ts');

const DEFAULT_CHAIN_ID = 76401;
const DEFAULT_FIRST_PORT = 17600;

/** The command group. */
export function networkCommand(): Command {
  const network = new Command('network').description('make and run a network');
  network
    .command('create')
    .description('make keys, chain, contracts, proving keys and the signed network file')
    .requiredOption('--home <folder>', 'folder of the network')
    .option('--name <name>', 'what the network is called', 'Development network')
    .option('--chain <url>', 'use an existing EVM chain over JSON-RPC instead of a chain of our own')
    .option('--chain-id <number>', 'id of the chain of our own', String(DEFAULT_CHAIN_ID))
    .option('--confirmations <number>', 'blocks on top until a transaction counts as final, on an existing chain', '0')
    .option('--groups <number>', 'groups of validators of a chain of our own, at least 4', '4')
    .option('--members <number>', 'validators in each group, at least 3', '3')
    .option('--proxies <number>', 'how many proxies, one less than twice the threshold or more', '4')
    .option('--threshold <number>', 'how many of them must answer', '2')
    .option('--templates <names...>', 'has no effect: every network proves all requirements')
    .option('--host <name>', 'name or address under which other machines reach this one; without it the network serves this machine only')
    .option('--certificate <file>', 'certificate for that name (PEM, with those above it); without it the network makes its own authority')
    .option('--private-key <file>', 'its key (PEM)')
    .option(
      '--first-port <number>',
      'PKG, proxies and validators listen on this port and the next ones; 0 takes free ones',
      String(DEFAULT_FIRST_PORT),
    )
    .option('--passphrase-fd <number>', 'read the passphrase from this file descriptor')
    .action(async (options) => (await actions()).create(options));
  network
    .command('start')
    .description("run the network's services (chain, PKG, proxies) until stopped")
    .requiredOption('--home <folder>', 'folder of the network')
    .option('--passphrase-fd <number>', 'read the passphrase from this file descriptor')
    .addOption(metricsOption())
    .action(async (options) => (await actions()).start(options));
  network
    .command('upgrade')
    .description('make a new market with other storage nodes; without such options, give a network of version 1 the trade of version 2')
    .requiredOption('--home <folder>', 'folder of the network, whose validators run')
    .option('--proxy <files...>', 'add the storage nodes of these files, which `proxy init` wrote; they must run')
    .option('--retire <addresses...>', 'leave these storage nodes out of new trades')
    .option('--threshold <number>', 'how many storage nodes must answer in new trades; as before unless given')
    .option('--passphrase-fd <number>', 'read the passphrase from this file descriptor')
    .action(async (options) => (await actions()).upgrade(options));
  network
    .command('fund')
    .description('send coins of the treasury to an account')
    .argument('<account>', 'address')
    .argument('<coins>', 'how many, such as 100')
    .requiredOption('--home <folder>', 'folder of the network')
    .option('--passphrase-fd <number>', 'read the passphrase from this file descriptor')
    .action(async (account, coins, options) => (await actions()).fund(account, coins, options));
  network.addCommand(membersCommand()).addCommand(settlementCommand());
  network
    .command('misbehaviour')
    .description('which validators are proven to have broken the rules, as the chain has recorded it')
    .option('--home <folder>', 'folder of the network')
    .option('--network <file>', 'the network file')
    .action(async (options) => (await actions()).showMisbehaviour(options));
  network
    .command('show')
    .description('check a network file and say what it names')
    .argument('<file>', 'network file')
    .action(async (file) => (await actions()).show(file));
  return network;
}

function settlementCommand(): Command {
  return new Command('settlement')
    .description('show what each member bought, sold and is owed, month by month')
    .requiredOption('--home <folder>', 'folder of the network')
    .option('--month <month>', 'only this month, such as 2026-03')
    .option('--paid <application>', 'mark that month of this member as paid outside the network')
    .option('--note <text>', 'keep this with the mark, such as an invoice number', '')
    .option('--unpaid <application>', 'remove the mark')
    .option('--passphrase-fd <number>', 'read the passphrase from this file descriptor')
    .action(async (options) => (await import('./settlement-action.ts')).settlement(options));
}

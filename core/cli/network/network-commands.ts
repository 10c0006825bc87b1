/**
 * Defines `vouchsafe network ...`, and `vouchsafe verify`, which checks that a block is final without trusting a node.
 * Most of these commands are for operators, who create and run a network, change its services, and settle the members' accounts.
 * The signed *network file* lists the services: the validators of the blockchain, the storage nodes, and the key service (PKG).
 */

import { Command } from 'commander';
import { networkDefaults } from '../../base/defaults.ts';
import { homeCommand } from '../homes/home-command.ts';
import { metricsOption } from '../hosting/metrics-option.ts';
import { homeVariableOnlyIf } from '../input/shared-options.ts';
import { lazyActions } from '../lazy-actions.ts';

const fileActions = lazyActions(() => import('./network-file-actions.ts'));
const trustActions = lazyActions(() => import('./trust-actions.ts'));
const validatorActions = lazyActions(() => import('./validator-list-actions.ts'));
const actions = lazyActions(() => import('./network-actions.ts'));

const DEFAULT_CHAIN_ID = 76401;
const DEFAULT_FIRST_PORT = 17600;

export function networkCommand(): Command {
  const network = new Command('network').description(
    'check a network, send its coins, and settle its accounts; `node up --found` starts one',
  );
  const command = (name: string, description: string, home = 'folder of the network') => homeCommand(network, name, description, { home });
  command(
    'create',
    'create a network: its keys, its blockchain with the contracts, the keys for proofs, and the signed network file with which members join',
  )
    .option('--name <name>', 'name of the network', 'Development network')
    .option(
      '--founders <addresses>',
      'create the network with other companies; give the addresses of their authority services, separated by commas',
    )
    .option('--company <name>', 'with --founders: name of your company (default: the name of the network)')
    .option('--chain <url>', 'use an existing EVM chain over JSON-RPC instead of creating a chain')
    .option('--chain-id <number>', 'id of the new chain', String(DEFAULT_CHAIN_ID))
    .option(
      '--confirmations <number>',
      'on an existing chain: the number of later blocks that make a transaction final (default: wait until the chain reports it as `finalized`)',
    )
    .option('--groups <number>', 'number of validator groups of the new chain, at least 4', '4')
    .option('--group-size <number>', 'validators in each group, at least 3', '3')
    .option('--storage-nodes <number>', 'number of storage nodes, at least 2 * threshold - 1', String(networkDefaults.proxies))
    .option('--threshold <number>', 'number of storage nodes needed to deliver data', String(networkDefaults.threshold))
    .option('--host <name>', 'public host name or IP address of this machine (default: serve only this machine)')
    .option('--open', 'accept that strangers can see all trades; needed with --host, or with a --chain on another machine')
    .option('--certificate <file>', 'certificate chain for --host (PEM); by default the network creates its own certificate authority')
    .option('--private-key <file>', 'private key of the certificate (PEM)')
    .option(
      '--first-port <number>',
      'the key service (PKG), storage nodes and validators listen on consecutive ports, starting with this one; 0 picks free ports',
      String(DEFAULT_FIRST_PORT),
    )
    .action(actions.create);
  command('start', "run the network's blockchain, key service (PKG) and storage nodes until you stop this command")
    .addOption(metricsOption())
    .action(actions.start);
  command('health', 'show whether trading is possible, and what needs fixing').action(async (options) =>
    (await import('./health-action.ts')).health(options),
  );
  command(
    'upgrade',
    'add or retire storage nodes, which creates a new market contract for future trades; this command also upgrades a network of version 1',
    'folder of the network; its validators must be running',
  )
    .option('--storage-node <files...>', 'add running storage nodes, using the files that `storage-node init` wrote')
    .option('--retire <addresses...>', 'leave these storage nodes out of new trades')
    .option('--threshold <number>', 'number of storage nodes needed to deliver data in new trades (default: unchanged)')
    .action(actions.upgrade);
  command('fund', "send coins from the network's own supply (the treasury) to an account")
    .argument('<account>', 'address')
    .argument('<coins>', 'amount, such as 100')
    .option('--reason <text>', 'the reason that the approving companies see')
    .action(actions.fund);
  network.addCommand(validatorsCommand());
  command('chain-nodes', 'list or change the servers (chain nodes) through which members and services read the blockchain')
    .option('--add <urls...>', 'add running nodes of this chain')
    .option('--remove <urls...>', 'remove these nodes from the network file')
    .option('--agreement <number>', 'on an external chain: how many nodes must give the same answer; choose a majority of them, or 1')
    .option('--confirmations <number>', 'on an external chain: the number of later blocks that make a transaction final, or `finalized`')
    .action(fileActions.nodes);
  command(
    'checkpoint',
    'show whether the network file has a usable checkpoint, and how to publish one; a checkpoint is a trusted block from which members verify the blockchain',
  )
    .option('--publish', 'put a checkpoint for the current validators into the network file')
    .action(fileActions.checkpoint);
  command('quality-key', 'show whether quality tests are proved before payment, which needs a key, or only checked on delivery')
    .option('--add', 'add a development key')
    .action(fileActions.qualityKey);
  command(
    'anchor',
    'show the newest block that this home has verified; use --reset to forget it after the blockchain has split (a fork) or was restored from a backup',
    'your home, or the folder of a stopped network or service',
  )
    .option('--reset', 'verify the chain again from the checkpoint; first ask the operator whether the network is repaired')
    .option('--drop-checkpoint', 'with --reset: ignore the checkpoint too, because the network was restored to an earlier block')
    .action(trustActions.anchor);
  homeCommand(network, 'use', 'switch to a newer network file, if the network has moved and its old address does not answer')
    .argument('<file>', 'the new network file, or a new invitation')
    .option(
      '--network-home <folder>',
      "the folder of the network's node, if it runs on this computer: the home then reaches the node without its public name",
    )
    .action(trustActions.use);
  homeCommand(
    network,
    'allow',
    "let this home connect to addresses of the network that lead to this computer or into your company's network",
  )
    .argument('<addresses...>', 'each as HOST:PORT, as `vouchsafe status` shows it')
    .action(trustActions.allow);
  homeCommand(
    network,
    'resume-proofs',
    'make proofs again after an invalid one; a manipulated proving key can learn about your data from each attempt',
  ).action(trustActions.resumeProofs);
  homeCommand(
    network,
    'reconcile',
    'after the network was restored from a backup: resend the records that it has lost, and list unpaid data',
  )
    .option(
      '--accept <code>',
      "agree to go back to the restored network's older network file, by giving the code that identifies the file; check with the operator first",
    )
    .option(
      '--file <file>',
      'the network file that the operator has sent you; use it if you cannot reach the restored network with your current file',
    )
    .option('--dismiss', 'stop mentioning this restore in the status')
    .action(async (options) => (await import('./reconcile-action.ts')).reconcile(options));
  command('settlement', 'show what each member bought, sold and is owed, month by month')
    .option('--month <month>', 'only this month, such as 2026-03')
    .option('--paid <application>', "mark this member's total for --month as paid outside the network")
    .option('--note <text>', 'a note for --paid, such as an invoice number', '')
    .option('--unpaid <application>', 'undo --paid for this member and --month')
    .option('--out <file>', 'save every trade of --month to a new file: .csv, or .html for printing')
    .option('--member <application>', 'with --out: save only the statement of this member')
    .action(async (options) => (await import('./settlement-action.ts')).settlement(options));
  command('blocks', 'list the newest 50 blocks, with the titles and pseudonyms of their trades')
    .argument('[search]', "a trade's title, a whole or short pseudonym, the number of a block or offer, or a hash")
    .option('--before <block>', 'only the blocks before this one')
    .action(async (search, options) => (await import('./blocks-action.ts')).blocks(search, options));
  command('letterhead', "show or change the postal addresses and the closing text that are printed on members' statements")
    .option('--issuer <lines...>', "your company's name, address and tax number")
    .option('--closing <lines...>', 'your text about tax and payment')
    .option('--recipient <lines...>', 'the name and postal address of the member that you choose with --member')
    .option('--member <application>', 'the member that --recipient is for')
    .action(async (options) => (await import('./letterhead-action.ts')).letterhead(options));
  command('rate', 'list or change what a coin is worth in a currency')
    .option('--set <amount>', 'what one coin is worth, such as 2.50')
    .option('--currency <code>', 'with --set: the currency, such as EUR')
    .option('--from <day>', 'with --set: the first day of the rate in UTC, such as 2026-03-01')
    .option('--remove <day>', 'remove the rate that begins on this day')
    .action(fileActions.rate);
  const certificates = network.command('certificates').description("manage the network's own TLS certificates");
  homeCommand(certificates, 'renew', 'replace the certificates, for example if the key of a service may be stolen', {
    home: 'folder of the network',
  }).action(fileActions.renew);
  network
    .command('misbehaviour')
    .description('list the recorded proofs that validators broke the rules')
    .option('--home <folder>', 'folder of the network')
    .option('--network <file>', 'the network file')
    .option(
      '--access <file>',
      'an access file from `node auditor add`; needed if only members may read the blockchain and you give no --home',
    )
    .hook(
      'preAction',
      homeVariableOnlyIf(({ network }) => network === undefined),
    )
    .action(actions.showMisbehaviour);
  network
    .command('show')
    .description('verify a network file and show its contents')
    .argument('<file>', 'network file')
    .action((file) => actions.show(file));
  return network;
}

function validatorsCommand(): Command {
  const validators = new Command('validators').description(
    'list and change the validators: the services that store the blockchain and vote on its new blocks',
  );
  const command = (name: string, description: string) => homeCommand(validators, name, description, { home: 'folder of the network' });
  command('list', 'list the validators by group').action(validatorActions.list);
  command('add', 'add a validator that `validator init` created; start it first, so that it has all blocks')
    .argument('<file>', 'the validator.json of the new validator')
    .requiredOption('--group <number>', 'number of the group to join, starting at 1')
    .action(validatorActions.add);
  command('remove', 'remove a validator').argument('<key>', 'the key of the validator').action(validatorActions.remove);
  command(
    'replace',
    'replace a validator in one step; if the new validator has the same key as the old one, only the connection details change',
  )
    .argument('<key>', 'the key of the old validator')
    .argument('<file>', 'the validator.json of the new validator')
    .action(validatorActions.replace);
  return validators;
}

export function verifyCommand(): Command {
  return new Command('verify')
    .description(
      'check that the validators have signed a block, using only the genesis document, which defines the start of the blockchain',
    )
    .requiredOption('--block <height>', 'height of the block')
    .requiredOption('--genesis <file>', "the network's genesis.json")
    .requiredOption('--node <url>', 'the validator to fetch the block from; it need not be trusted')
    .option('--network <file>', 'the network file, for its checkpoint and its certificate authority')
    .option('--access <file>', 'an access file from `node auditor add`; needed if only members may read the blockchain')
    .action(async (options) => (await import('./verify-action.ts')).verify(options));
}

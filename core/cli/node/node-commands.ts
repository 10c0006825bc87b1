/**
 * Defines `vouchsafe node ...`. A *node* is one company's server in a network. It runs validators for the blockchain, storage for encrypted
 * data, and an *authority*, which admits members and issues their keys. These parts are called *roles*, and run as separate processes.
 */
import { Command, Option } from 'commander';
import { folderCommand, homeCommand } from '../homes/home-command.ts';
import { metricsOption } from '../hosting/metrics-option.ts';
import { addInviteCommands } from './invite-commands.ts';
import { addPlanCommands } from './plan-commands.ts';
import { proxyOptions } from './proxy-options.ts';
import { addReaderCommands } from './reader-commands.ts';

const own = { home: "your node's folder" };

export function nodeCommand(): Command {
  const node = new Command('node').description(
    "run your company's server (node) in a network; it admits members, keeps the blockchain and stores encrypted data",
  );
  proxyOptions(
    homeCommand(node, 'up', 'create or start the node, and print its address; `service install` keeps it running', {
      home: "the node's folder",
    }),
  )
    .option('--found', 'create a new network, which your company runs alone at first')
    .option('--name <text>', "your company's name")
    .option('--host <name>', 'host name or IP address at which other machines reach the node (default: only this machine)')
    .option('--port <number>', 'the port to which members connect (initially 17800, or 443 with --reverse-proxy)')
    .option('--validator-port <number>', "the port for other companies' validators (initially 17801)")
    .option('--no-start', 'only create the node and print its address')
    .addOption(metricsOption())
    .addOption(
      new Option(
        '--keys-folder <folder>',
        "for the systemd units: write the keys of each of the node's services to this folder, and start nothing",
      ).hideHelp(),
    )
    .action(async (options) => (await import('./up-action.ts')).up(options));
  homeCommand(node, 'found', 'propose to create a network together with other companies; each company must approve the proposal once', own)
    .argument('<addresses...>', "the addresses of the other companies' nodes, as `node up` prints them")
    .option('--name <name>', "the network's name (default: the founders' names)")
    .option('--no-wait', 'exit as soon as the proposal is made; your running node does the remaining steps')
    .action(async (addresses, options) => (await import('./found-action.ts')).found(addresses, options));
  homeCommand(
    node,
    'status',
    "show the state of each company's node, and whether the network keeps working if you switch yours off",
    own,
  ).action(async (options) => (await import('./status-action.ts')).status(options));
  folderCommand(
    node,
    'stop-waiting',
    'let restored validators go on without a company that is gone for good; blocks that only that company knows are lost',
    'the folder of your node, network or validator',
  )
    .option('--yes', 'accept the loss without being asked')
    .action(async (options) => (await import('./stop-waiting-action.ts')).run(options));
  node
    .command('role', { hidden: true })
    .description('run one role of a node; `node up` and the systemd units use this command')
    .argument('<role>', 'front, validators, authority or storage')
    .action(async (role) => (await import('./role-action.ts')).runRole(role));
  addInviteCommands(node);
  addPlanCommands(node);
  addReaderCommands(node);
  return node;
}

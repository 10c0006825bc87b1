/**
 * Defines `vouchsafe node ...`. A *node* is one company's server in a network. It runs validators for the blockchain, storage for encrypted
 * data, and an *authority*, which admits members and issues their keys. These parts are called *roles*, and run as separate processes.
 */
import { Command, Option } from 'commander';
import { invitationDefaults } from '../../base/defaults.ts';
import { folderCommand, homeCommand } from '../homes/home-command.ts';
import { metricsOption } from '../hosting/metrics-option.ts';
import { collect } from '../input/ignored-options.ts';
import { lazyActions } from '../lazy-actions.ts';

const inviteActions = lazyActions(() => import('./invite-actions.ts'));
const planActions = lazyActions(() => import('./plan-actions.ts'));
const readerActions = lazyActions(() => import('./reader-actions.ts'));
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
    .action(planActions.found);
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

function addInviteCommands(node: Command): void {
  const operator = (name: string, description: string) => homeCommand(node, name, description, { home: 'folder of your node or network' });
  operator('invite', 'write an invitation with which one company can join without waiting for approval; it works only once')
    .addOption(new Option('--for <name>', "the company's name").conflicts('list'))
    .option('--list <file>', 'a CSV file with a company in each row, in the column "name"; a column "coins" is optional')
    .requiredOption('--out <path>', 'the file to write, such as acme.vouchsafe-invitation; with --list, a folder')
    .option('--coins <amount>', 'starting coins for each new member (default: none)')
    .option('--days <number>', 'days until the invitation expires', String(invitationDefaults.days))
    .option('--sender <name>', "the sender's name in the invitation (default: your company's name)")
    .action(inviteActions.invite);
  operator('invitations', 'list your invitations, who has used them, and who was refused').action(inviteActions.list);
  operator('withdraw', 'withdraw invitations that nobody has used')
    .argument('<invitation...>', 'id of the invitation')
    .action(inviteActions.withdraw);
}

const handOverHelp =
  "if you are the only operator so far: confirm that you permanently give up sole control of the network; the companies' authority services then decide by majority";

function addPlanCommands(node: Command): void {
  const planCommand = (name: string, description: string) =>
    homeCommand(node, name, description, own).option(
      '--no-wait',
      'exit as soon as the proposal is made; once it is approved, the running nodes carry it out',
    );

  planCommand('add', "propose to add other companies' nodes to the network, or to accept a node that was restored from a backup")
    .argument('<addresses...>', 'the addresses of the nodes to add, as `node up` prints them')
    .option('--hand-over', handOverHelp)
    .action(planActions.add);

  planCommand('remove', 'propose to remove a company; it need not agree or be online')
    .argument('<company>', "the company's name")
    .option(
      '--successor <addresses...>',
      "address of the node that replaces the company's node; needed if fewer than four companies would remain",
    )
    .option('--hand-over', handOverHelp)
    .action(planActions.remove);

  proxyOptions(
    planCommand('move', "give your running node a new address and certificate, and ask the network's companies to approve the change"),
  )
    .requiredOption('--host <name>', 'the new host name or IP address')
    .option('--new-certificate', 'replace the certificate that the node created for itself, even if the host name stays the same')
    .option('--port <number>', 'a new port for members')
    .option('--validator-port <number>', "a new port for other companies' validators")
    .action(planActions.move);

  homeCommand(
    node,
    'close-old-ports',
    'close the ports of single services, after `node up --found` has turned them into a node',
    own,
  ).action(planActions.closeOldPorts);

  homeCommand(node, 'ceremony', 'propose a ceremony, in which all nodes together make new keys for creating and checking proofs', own)
    .argument(
      '[file]',
      "a public file for the ceremony's first phase: powersOfTau28_hez_final_17.ptau or ppot_0080_17.ptau; without a file, the nodes make phase 1 too",
    )
    .option('--again', 'make new keys even if the same companies have already held a ceremony')
    .addOption(new Option('--cancel', 'give up the proposed or running ceremony, for all companies').conflicts('again'))
    .option('--no-wait', 'exit as soon as the proposal is made; once it is approved, the running nodes carry it out')
    .action((file, options) => (options.cancel ? planActions.giveUp(options) : planActions.hold(file, options)));
}

function addReaderCommands(node: Command): void {
  homeCommand(node, 'close-chain', 'permanently stop outsiders from reading the blockchain', own).action(readerActions.closeChain);

  const auditor = node
    .command('auditor')
    .description('let somebody who is not a member, such as an auditor, read the chain through your node');
  homeCommand(auditor, 'add', 'write an access file, with which an auditor can read the blockchain in `vouchsafe verify`', own)
    .requiredOption('--for <name>', "the auditor's name")
    .requiredOption('--out <file>', 'the file to write, such as audit.vouchsafe-access')
    .option('--days <number>', 'days until the access ends', '30')
    .action(readerActions.addAuditor);
  homeCommand(auditor, 'list', 'list the auditors who have access', own).action(readerActions.listAuditors);
  homeCommand(auditor, 'remove', "take back an auditor's access", own)
    .argument('<auditor>', 'id of the auditor')
    .action(readerActions.removeAuditor);
}

/** Adds the options for a node that serves strangers, is behind a router or reverse proxy, or has a certificate. */
function proxyOptions(command: Command): Command {
  return command
    .option(
      '--open',
      'accept that strangers can see all trades; without it, a network from `network create` must be closed before it first serves other machines',
    )
    .optionsGroup('Routers, reverse proxies and certificates:')
    .option('--listen <address>', "the local ADDRESS:PORT on which to listen, if a router or proxy forwards the members' connections to it")
    .option(
      '--reverse-proxy <list>',
      'IP addresses or ranges of your reverse proxies, such as 127.0.0.1,172.30.0.0/24; they must have a public TLS certificate and forward to 127.0.0.1:17800, or to the address of --listen',
      collect,
    )
    .option(
      '--certificate <file>',
      'a public TLS certificate, in PEM format; a new node without one creates its own, whose fingerprint is part of its address',
    )
    .option('--private-key <file>', 'the private key of that certificate')
    .option('--direct', 'let members connect directly again: remove the saved --listen, --reverse-proxy and --certificate settings')
    .optionsGroup('');
}

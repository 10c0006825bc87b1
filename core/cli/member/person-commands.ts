/**
 * Defines the commands that every member needs, whether owner or buyer.
 * `vouchsafe join` and `identity` manage the membership and its *pseudonyms*, which are the member's accounts on the chain.
 * `activity`, `history` and `people` show past trades, `outbox` and `queue` show pending work, and `status` shows the state of the network.
 */

import type { Command } from 'commander';
import { homeCommand } from '../homes/home-command.ts';
import { lazyActions } from '../lazy-actions.ts';
import { addRestoreCommand } from './backup-commands.ts';

const actions = lazyActions(() => import('./person-actions.ts'));
const historyActions = lazyActions(() => import('./history-actions.ts'));

const withApplication = (command: Command) =>
  command
    .option('--contact <text>', 'how the operator reaches you', 'none given')
    .option('--roles <names...>', 'your roles: owner (you provide data), buyer (you receive data), or both (default: both)');

export function addPersonCommands(program: Command): void {
  homeCommand(
    program,
    'init',
    'create a home without a network, to import, view, export and back up your own files; it can join a network later',
    { home: 'folder for the new home' },
  ).action(async (options) => (await import('./standalone-home.ts')).init(options));
  const join = homeCommand(program, 'join', 'join a network with an invitation, and create your home and your recovery phrase', {
    home: 'folder for the new home, or a home from init, which keeps its phrase and datasets',
  })
    .requiredOption('--network <file>', 'your invitation, or the network file')
    .option(
      '--network-code <code>',
      "the code that shows that the file belongs to the right network; the file's sender tells it to you by phone (required for an invitation)",
    )
    .option(
      '--network-home <folder>',
      "the folder of the network's node, if it runs on this computer: the home then reaches the node without its public name",
    )
    .optionsGroup('About you:')
    .option(
      '--name <name>',
      "your real name: only the network's operator sees it (required, unless you restore or the invitation names you)",
    )
    .optionsGroup('If you were a member before:')
    .option('--restore', 'enter an existing recovery phrase instead of creating a new one')
    .option('--phrase-fd <number>', 'read the existing phrase from this file descriptor')
    .action(async (options, command: Command) => {
      const mayBeInvited = options.networkCode !== undefined || /\.vouchsafe-\w+$/.test(options.network);
      if (options.name === undefined && !mayBeInvited && !options.restore && options.phraseFd === undefined)
        command.error("error: required option '--name <name>' not specified", { code: 'commander.missingMandatoryOptionValue' });
      await actions.join(options);
    });
  withApplication(join.optionsGroup('About you:'));
  const identity = program.command('identity').description('manage your membership and your pseudonyms (your accounts in the network)');
  withApplication(homeCommand(identity, 'apply', 'apply for membership, if that failed during join'))
    .requiredOption('--name <name>', "your real name: only the network's operator sees it")
    .action(actions.applyAgain);
  homeCommand(
    identity,
    'add-role',
    'apply for a second role, owner or buyer; all your accounts (pseudonyms) and delegates get the role, so other members may guess that these accounts belong to one member',
  )
    .argument('<role>', 'owner or buyer')
    .option('--again', 'ask once more after a refusal')
    .action(actions.addRole);
  homeCommand(identity, 'phrase', 'show your recovery phrase of 24 words').action(actions.showPhrase);
  homeCommand(
    identity,
    'show',
    'show the state of your membership, and your accounts (pseudonyms) with their balances and expiry dates',
  ).action(actions.show);
  homeCommand(identity, 'enrol', 'create more accounts (pseudonyms) for yourself, and register them with the network')
    .option('--count <number>', 'how many accounts to create', '4')
    .action(actions.enrol);
  homeCommand(
    identity,
    'renew',
    'renew the registration of your accounts (pseudonyms) now; trading commands and `vouchsafe run` do this automatically when it is due',
  )
    .option('--pseudonym <index>', 'renew only the account with this number (default: all)')
    .action(actions.renew);
  homeCommand(
    identity,
    'name',
    "show your company's name to all members on one of your accounts (pseudonyms); the network's operators must confirm the name first; this cannot be undone",
  )
    .argument('<name>', 'the name that all members will see, such as "Metering Ltd, Hamburg, HRB 12345"')
    .option('--pseudonym <index>', 'which of your accounts (pseudonyms) gets the name, by number')
    .option('--delegate <delegate>', 'name or number of the delegate that gets the name')
    .option('--dry-run', 'only say what becomes public')
    .action(async (name, options) => (await import('./name-action.ts')).requestName(name, options));
  homeCommand(identity, 'withdraw', 'send the balance of one of your accounts (pseudonyms) to any address')
    .requiredOption('--to <address>', 'the address that receives the coins')
    .option('--pseudonym <index>', 'which of your accounts (pseudonyms) sends its balance, by number', '0')
    .action(actions.withdraw);
  addRestoreCommand(identity);
  homeCommand(program, 'activity', 'list all recorded events of an offer, in order')
    .argument('<offer>', 'id of the offer')
    .action(historyActions.showActivity);
  const list = (parent: Command, description: string) =>
    homeCommand(parent, 'list', description)
      .option('--search <words>', 'list only entries that contain all of these words')
      .option('--offset <number>', 'skip this many entries at the start of the list')
      .option('--limit <number>', 'list at most this many entries');
  const history = program.command('history').description('list or export the recorded events of your requests, datasets and trades');
  list(history, 'list your history, newest first')
    .option('--kind <kind>', 'list only events of this kind: request, offer, trade, data, money or identity')
    .action(historyActions.listHistory);
  homeCommand(history, 'export', 'save your history as a CSV file')
    .argument('<file>', 'the file to write')
    .action(historyActions.exportHistory);
  const people = program.command('people').description('list the members that you deal with, and give them names that only you see');
  list(people, 'list your trading partners, the buyers who have open requests, and your own accounts (pseudonyms)').action(
    historyActions.listPeople,
  );
  homeCommand(people, 'name', 'give an address a name that only you see')
    .argument('<address>', "the address of a member's account")
    .argument('[name]', 'the name; leave it out to remove the name')
    .action(historyActions.namePerson);
  homeCommand(program, 'outbox', 'list your actions that the network has not recorded yet').action(historyActions.listOutbox);
  const queue = program.command('queue').description('list or cancel the work that waits until you are back online');
  homeCommand(queue, 'list', 'list the work that will be sent when you are back online').action(historyActions.listQueue);
  homeCommand(queue, 'cancel', 'cancel a queued action, unless Vouchsafe has already signed it for sending; works offline')
    .argument('<entry>', 'the id from `queue list`')
    .action(historyActions.cancelQueued);
  homeCommand(program, 'status', "show which of the network's services answer, any warnings, and whether your data flows")
    .option('--dismiss <company>', 'dismiss the warning about this company, then show the status')
    .action(async (options) => (await import('./status-action.ts')).showStatus(options));
}

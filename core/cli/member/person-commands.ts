/**
 * Defines the commands that every member needs, whether owner or buyer.
 * `vouchsafe join` and `identity` manage the membership and its *pseudonyms*, which are the member's accounts on the chain.
 * `activity`, `history` and `people` show past trades, `outbox` and `queue` show pending work, and `status` shows the state of the network.
 */
import { Command } from 'commander';

const actions = () => import('./person-actions.ts');
const historyActions = () => import('./history-actions.ts');
const queueActions = () => import('./queue-actions.ts');

export function personCommands(): Command[] {
  const init = new Command('init')
    .description('create a home without a network, to import, view, export and back up your own files; it can join a network later')
    .requiredOption('--home <folder>', 'folder for the new home')
    .option('--passphrase-fd <number>', 'read the passphrase from this file descriptor')
    .action(async (options) => (await import('./standalone-home.ts')).init(options));
  const join = new Command('join')
    .description('join a network with its file or an invitation: create a home and a recovery phrase, and apply for membership')
    .requiredOption('--home <folder>', 'folder for the new home, or a home from init, which keeps its phrase and datasets')
    .requiredOption('--network <file>', 'the network file, or an invitation')
    .option(
      '--network-code <code>',
      "the code that shows that the file belongs to the right network; the file's sender tells it to you by phone (required for an invitation)",
    )
    .option(
      '--name <name>',
      "your real name: only the network's operator sees it (required, unless you restore or the invitation names you)",
    )
    .option('--contact <text>', 'how the operator reaches you', 'none given')
    .option('--roles <names...>', 'your roles: owner (you provide data), buyer (you receive data), or both; consumer also means buyer', [
      'owner',
      'buyer',
    ])
    .option(
      '--network-home <folder>',
      "the folder of the network's node, if it runs on this computer: the home then reaches the node without its public name",
    )
    .option('--restore', 'enter an existing recovery phrase instead of creating a new one')
    .option('--phrase-fd <number>', 'read the existing phrase from this file descriptor')
    .option('--passphrase-fd <number>', 'read the passphrase from this file descriptor')
    .action(async (options, command: Command) => {
      const mayBeInvited = options.networkCode !== undefined || /\.vouchsafe-\w+$/.test(options.network);
      if (options.name === undefined && !mayBeInvited && !options.restore && options.phraseFd === undefined)
        command.error("error: required option '--name <name>' not specified", { code: 'commander.missingMandatoryOptionValue' });
      await (await actions()).join(options);
    });
  const identity = new Command('identity').description('manage your membership and your pseudonyms (your accounts in the network)');
  const home = (command: Command) =>
    command
      .requiredOption('--home <folder>', 'your home: the folder with your keys and data')
      .option('--passphrase-fd <number>', 'read the passphrase from this file descriptor');
  home(identity.command('apply').description('apply for membership, if that failed during join'))
    .requiredOption('--name <name>', "your real name: only the network's operator sees it")
    .option('--contact <text>', 'how the operator reaches you', 'none given')
    .option('--roles <names...>', 'your roles: owner (you provide data), buyer (you receive data), or both; consumer also means buyer', [
      'owner',
      'buyer',
    ])
    .action(async (options) => (await actions()).applyAgain(options));
  home(
    identity
      .command('add-role')
      .description(
        'apply for a second role, owner or buyer; all your accounts (pseudonyms) and delegates get the role, so other members may guess that these accounts belong to one member',
      ),
  )
    .argument('<role>', 'owner or buyer')
    .option('--again', 'ask once more after a refusal')
    .action(async (role, options) => (await actions()).addRole(role, options));
  home(identity.command('phrase').description('show your recovery phrase of 24 words')).action(async (options) =>
    (await actions()).showPhrase(options),
  );
  home(
    identity
      .command('show')
      .description('show the state of your membership, and your accounts (pseudonyms) with their balances and expiry dates'),
  ).action(async (options) => (await actions()).show(options));
  home(identity.command('enrol').description('create more accounts (pseudonyms) for yourself, and register them with the network'))
    .option('--count <number>', 'how many accounts to create', '4')
    .action(async (options) => (await actions()).enrol(options));
  home(
    identity
      .command('renew')
      .description(
        'renew the registration of your accounts (pseudonyms) now; trading commands and `vouchsafe run` do this automatically when it is due',
      ),
  )
    .option('--pseudonym <index>', 'renew only the account with this number (default: all)')
    .action(async (options) => (await actions()).renew(options));
  home(
    identity
      .command('name')
      .description(
        "show your company's name to all members on one of your accounts (pseudonyms); the network's operators must confirm the name first; this cannot be undone",
      ),
  )
    .argument('<name>', 'the name that all members will see, such as "Metering Ltd, Hamburg, HRB 12345"')
    .option('--pseudonym <index>', 'which of your accounts (pseudonyms) gets the name, by number')
    .option('--delegate <delegate>', 'name or number of the delegate that gets the name')
    .option('--dry-run', 'only say what becomes public')
    .action(async (name, options) => (await import('./name-action.ts')).requestName(name, options));
  home(identity.command('withdraw').description('send the balance of one of your accounts (pseudonyms) to any address'))
    .requiredOption('--to <address>', 'the address that receives the coins')
    .option('--pseudonym <index>', 'which of your accounts (pseudonyms) sends its balance, by number', '0')
    .action(async (options) => (await actions()).withdraw(options));
  const activity = home(new Command('activity').description('list all recorded events of an offer, in order'))
    .argument('<offer>', 'id of the offer')
    .action(async (offerId, options) => (await historyActions()).showActivity(offerId, options));
  const list = (command: Command) =>
    home(command)
      .option('--search <words>', 'list only entries that contain all of these words')
      .option('--offset <number>', 'skip this many entries at the start of the list')
      .option('--limit <number>', 'list at most this many entries');
  const history = new Command('history').description('list or export the recorded events of your requests, datasets and trades');
  list(history.command('list').description('list your history, newest first'))
    .option('--kind <kind>', 'list only events of this kind: request (or requirement), offer, trade, data, money or identity')
    .action(async (options) => (await historyActions()).listHistory(options));
  home(history.command('export').description('save your history as a CSV file'))
    .argument('<file>', 'the file to write')
    .action(async (file, options) => (await historyActions()).exportHistory(file, options));
  const people = new Command('people').description('list the members that you deal with, and give them names that only you see');
  list(
    people.command('list').description('list your trading partners, the buyers who have open requests, and your own accounts (pseudonyms)'),
  ).action(async (options) => (await historyActions()).listPeople(options));
  home(people.command('name').description('give an address a name that only you see'))
    .argument('<address>', "the address of a member's account")
    .argument('[name]', 'the name; leave it out to remove the name')
    .action(async (address, name, options) => (await historyActions()).namePerson(address, name, options));
  const outbox = home(new Command('outbox').description('list your actions that the network has not recorded yet')).action(
    async (options) => (await historyActions()).listOutbox(options),
  );
  const queue = new Command('queue').description('list or cancel the work that waits until you are back online');
  home(queue.command('list').description('list the work that will be sent when you are back online')).action(async (options) =>
    (await queueActions()).listQueue(options),
  );
  home(queue.command('cancel').description('cancel a queued action, unless Vouchsafe has already signed it for sending; works offline'))
    .argument('<entry>', 'the id from `queue list`')
    .action(async (entry, options) => (await queueActions()).cancelQueued(entry, options));
  const status = home(
    new Command('status').description("show which of the network's services answer, any warnings, and whether your data flows"),
  )
    .option('--dismiss <company>', 'dismiss the warning about this company, then show the status')
    .action(async (options) => (await import('./status-action.ts')).showStatus(options));
  return [init, join, identity, activity, history, people, outbox, queue, status];
}

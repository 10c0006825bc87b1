/** Defines `vouchsafe join|identity|activity`. */
import { Command } from 'commander';

const actions = () => import('./person-actions.ts');
const historyActions = () => import('./history-actions.ts');

export function personCommands(): Command[] {
  const join = new Command('join')
    .description('join a network with its file: create a home and a recovery phrase, and apply for membership')
    .requiredOption('--home <folder>', 'folder for the new home')
    .requiredOption('--network <file>', 'the network file')
    .requiredOption('--name <name>', "your real name: only the PKG's operator sees it")
    .option('--contact <text>', 'how the operator reaches you', 'none given')
    .option('--roles <names...>', 'owner, consumer', ['owner', 'consumer'])
    .option('--restore', 'enter an existing recovery phrase instead of creating a new one')
    .option('--phrase-fd <number>', 'read the existing phrase from this file descriptor')
    .option('--passphrase-fd <number>', 'read the passphrase from this file descriptor')
    .action(async (options) => (await actions()).join(options));
  const identity = new Command('identity').description('your application and your pseudonyms');
  const home = (command: Command) =>
    command
      .requiredOption('--home <folder>', 'your home')
      .option('--passphrase-fd <number>', 'read the passphrase from this file descriptor');
  home(identity.command('apply').description('apply for membership, if that failed during join'))
    .requiredOption('--name <name>', "your real name: only the PKG's operator sees it")
    .option('--contact <text>', 'how the operator reaches you', 'none given')
    .option('--roles <names...>', 'owner, consumer', ['owner', 'consumer'])
    .action(async (options) => (await actions()).applyAgain(options));
  home(identity.command('phrase').description('show your recovery phrase of 24 words')).action(async (options) =>
    (await actions()).showPhrase(options),
  );
  home(identity.command('show').description('show your application, your pseudonyms, their coins and when they expire')).action(
    async (options) => (await actions()).show(options),
  );
  home(identity.command('enrol').description('enrol and record new pseudonyms'))
    .option('--count <number>', 'number of pseudonyms', '4')
    .action(async (options) => (await actions()).enrol(options));
  home(identity.command('renew').description('renew your pseudonyms now; trading commands and `run` also do this when it is due'))
    .option('--pseudonym <index>', 'index of one pseudonym (default: all)')
    .action(async (options) => (await actions()).renew(options));
  home(identity.command('withdraw').description('pay out the balance of a pseudonym to any address'))
    .requiredOption('--to <address>', 'the address that receives the coins')
    .option('--pseudonym <index>', 'index of the pseudonym', '0')
    .action(async (options) => (await actions()).withdraw(options));
  const activity = home(new Command('activity').description('list all recorded events of an offer, in order'))
    .argument('<offer>', 'id of the offer')
    .action(async (offerId, options) => (await historyActions()).showActivity(offerId, options));
  return [join, identity, activity];
}

/** Defines the commands of invited fleets: `vouchsafe fleet invite|customers|withdraw|readmit` and `fleet supply|supplied`. */
import { type Command, Option } from 'commander';
import { invitationDefaults } from '../../base/defaults.ts';
import { licenceNames } from '../../base/licences.ts';
import { differenceOption, withoutOption } from '../feeds/feed-commands.ts';
import { homeCommand } from '../home-command.ts';

const maker = () => import('./customer-actions.ts');
const customer = () => import('./supplied-actions.ts');

export function withInvitedFleets(fleet: Command): Command {
  addMakerCommands(fleet);
  addSupplyCommand(fleet);
  addSuppliedCommands(fleet.command('supplied').description('list, pause or end the machines with which you supply a fleet'));
  return fleet;
}

function addMakerCommands(fleet: Command): void {
  const about = (name: string, description: string) => homeCommand(fleet, name, description).argument('<name>', 'name of the fleet');
  const withNode = (command: Command, purpose: string) =>
    command
      .option('--network-home <folder>', `${purpose}, as the operator of this node`)
      .option('--network-passphrase-fd <number>', "read that node's passphrase from this file descriptor (default: that of your home)");

  const invite = about('invite', 'write an invitation for each customer; its machines then join by themselves')
    .argument('[customers...]', 'your names for the customers, which their files show')
    .option('--list <file>', 'a CSV file with a customer in each row, in the column "name"; a column "coins" is optional')
    .requiredOption('--out <folder>', 'the folder for the files')
    .option('--machines <number>', `the most machines of each customer (default: as before, or ${invitationDefaults.machinesMax})`)
    .addOption(new Option('--licence <name>', 'a standard licence as the terms of use').choices(licenceNames).conflicts('termsFile'))
    .option('--terms-file <file>', 'a text file with the terms under which you use the data')
    .option('--sender <name>', 'your name in the invitation, or "" for none (default: the name with which you joined)')
    .addOption(new Option('--again', 'void the earlier file and end its machines, and write a new one').conflicts('list'));
  withNode(invite, 'admit newcomers in advance')
    .option('--coins <amount>', 'with --network-home: starting coins for each newcomer (default: none)')
    .option('--days <number>', `with --network-home: days until the admission expires (default: ${invitationDefaults.days})`)
    .action(async (name, customers, options) => (await import('./invite-action.ts')).invite(name, customers, options));

  about('customers', 'add the new machines, and list the customers with their states').action(async (name, options) =>
    (await maker()).list(name, options),
  );
  const withdraw = about('withdraw', "end a customer's invitation and all its machines; their rows stay in the table");
  withNode(withdraw.argument('<customer>', 'name of the customer'), 'also withdraw an unused admission').action(
    async (name, who, options) => (await maker()).withdraw(name, who, options),
  );
  about('readmit', 'let an invited machine that you have removed join again')
    .argument('<machine>', 'its name in the fleet, such as Acme/press1')
    .action(async (name, machine, options) => (await maker()).readmit(name, machine, options));
}

function matchingOptions(command: Command): Command {
  return command
    .option('--columns <series=title...>', "the series for the template's columns; further machines follow the first")
    .addOption(withoutOption())
    .option('--unit <title=unit...>', 'the units of series for which the source names none, such as temperature=°F')
    .addOption(differenceOption())
    .option('--yes', 'agree to what leaves, and ask nothing');
}

function addSupplyCommand(fleet: Command): void {
  const supply = homeCommand(fleet, 'supply', "accept a maker's invitation, and send it the data of your machines; repeat it to go on")
    .argument('<invitation>', "the maker's file, or the name of a fleet that you supply already")
    .option('--code <code>', 'the code that the maker tells you by phone; you need it once for each maker')
    .option('--source <source>', 'the source that has the readings')
    .option('--machine <names...>', 'your names for the machines, which the maker sees');
  matchingOptions(supply)
    .addOption(new Option('--past', 'also send the past hours that the source has (default: only the coming ones)').conflicts('from'))
    .option('--from <time>', 'also send the past hours from this date or time on')
    .option('--dry-run', 'only say what the file asks for, and what one machine would send')
    .option('--name <name>', "to join: your real name, which only the network's operators see (default: the name in the file)")
    .option('--contact <text>', 'to join: how the operator reaches you', 'none given')
    .addOption(
      new Option('--delegate <delegate>', 'sign the invitation for this delegate of yours, by name or number').conflicts([
        'source',
        'machine',
        'dryRun',
      ]),
    )
    .option('--out <file>', 'with --delegate: the invitation with which the delegate then supplies')
    .action(async (invitation, options) => (await import('./supply-action.ts')).supply(invitation, options));
}

function addSuppliedCommands(supplied: Command): void {
  const about = (name: string, description: string) =>
    homeCommand(supplied, name, description).argument('<fleet>', 'name of the fleet, or id of its invitation');
  const machines = (name: string, description: string) =>
    about(name, description).argument('[machines...]', 'names of the machines').option('--all', 'all machines');

  homeCommand(supplied, 'list', 'list the fleets that you supply, and your machines').action(async (options) =>
    (await customer()).list(options),
  );
  machines('pause', 'send nothing for now; the source keeps the readings').action(async (fleet, names, options) =>
    (await customer()).pause(fleet, names, options),
  );
  machines('resume', 'go on after a pause')
    .option('--with-paused', 'also send the hours of the pause (default: they never leave)')
    .action(async (fleet, names, options) => (await customer()).resume(fleet, names, options));
  machines('end', 'send nothing more; the maker keeps what has arrived').action(async (fleet, names, options) =>
    (await customer()).end(fleet, names, options),
  );
  const answer = about('answer', "choose a series for the fleet's new columns, or decline them").argument(
    '[machines...]',
    'names of the machines (default: all with a new column)',
  );
  matchingOptions(answer).action(async (fleet, names, options) => (await customer()).answer(fleet, names, options));
  about('confirm', 'after a restore from a backup: let all machines deliver to the same maker again').action(async (fleet, options) =>
    (await customer()).confirm(fleet, options),
  );
}

/**
 * Defines the commands for filling a *fleet*, a table with the readings of many similar machines, by invitation.
 * The machines' *maker* uses `vouchsafe fleet invite|customers|withdraw|readmit` to manage the invitations.
 * Each *customer* uses `fleet supply|supplied` to accept an invitation and send its machines' readings.
 */

import { type Command, Option } from 'commander';
import { invitationDefaults } from '../../base/defaults.ts';
import { licenceNames } from '../../base/licences.ts';
import { differenceOption, withoutOption, withPausedOptions } from '../feeds/feed-commands.ts';
import { homeCommand } from '../homes/home-command.ts';
import { lazyActions } from '../lazy-actions.ts';
import { exportOptions } from '../subscriptions/subscription-commands.ts';

const maker = lazyActions(() => import('./customer-actions.ts'));
const customer = lazyActions(() => import('./supplied-actions.ts'));

export function withInvitedFleets(fleet: Command): Command {
  addMakerCommands(fleet);
  addSupplyCommand(fleet);
  addSuppliedCommands(fleet.command('supplied').description("list, pause or stop the machines whose data you send to a maker's fleet"));
  return fleet;
}

function addMakerCommands(fleet: Command): void {
  const about = (name: string, description: string) => homeCommand(fleet, name, description).argument('<name>', 'name of the fleet');
  const withNode = (command: Command, purpose: string) =>
    command
      .optionsGroup('If you are an operator:')
      .option('--network-home <folder>', `your node's folder; give it to ${purpose}`)
      .option(
        '--network-passphrase-fd <number>',
        "read the passphrase of --network-home from this file descriptor (default: your home's passphrase)",
      );

  const invite = about('invite', 'write an invitation for each customer; when a customer accepts, its machines are added automatically')
    .argument('[customers...]', 'your names for the customers; each customer sees its name in its invitation')
    .option('--list <file>', 'a CSV file with a customer in each row, in the column "name"; a column "coins" is optional')
    .requiredOption('--out <folder>', 'the folder in which to save the invitations')
    .option(
      '--letter <url>',
      'also write a letter for each customer, with the steps, facts for its IT department, and this address from which it gets Vouchsafe',
    )
    .option('--machines <number>', `how many machines each customer may add (default: as before, or ${invitationDefaults.machinesMax})`)
    .addOption(new Option('--licence <name>', 'a standard licence as the terms of use').choices(licenceNames).conflicts('termsFile'))
    .option('--terms-file <file>', 'a text file with the terms under which you use the data')
    .option('--sender <name>', 'your name in the invitation, or "" for none (default: the name with which you joined)')
    .addOption(
      new Option(
        '--again',
        "replace the customer's invitation with a new one; its machines stop sending until the customer adds them again",
      ).conflicts('list'),
    );
  withNode(invite, 'let customers who are new to the network join without waiting for approval')
    .option('--coins <amount>', 'with --network-home: starting coins for each newcomer (default: none)')
    .option(
      '--days <number>',
      `with --network-home: days until the file can no longer be used to join the network (default: ${invitationDefaults.days})`,
    )
    .action(async (name, customers, options) => (await import('./invite-action.ts')).invite(name, customers, options));

  about('customers', 'list the invited customers and their states, and add any new machines of theirs to the fleet').action(maker.list);
  const withdraw = about(
    'withdraw',
    "withdraw a customer's invitation, and stop receiving data from all its machines; their rows stay in the table",
  );
  withNode(
    withdraw.argument('<customer>', 'name of the customer'),
    'also prevent anybody from joining the network with the unused invitation',
  )
    .option('--revoke', "with --network-home: also revoke the customer's membership of the network; you cannot undo this")
    .action(maker.withdraw);
  about('readmit', 'let an invited machine that you have removed join again')
    .argument('<machine>', 'its name in the fleet, such as Acme/press1')
    .action(maker.readmit);
}

function matchingOptions(command: Command): Command {
  return command
    .optionsGroup('Columns:')
    .option(
      '--columns <series=title...>',
      'which of your sensors (series) goes into which column of the maker\'s table; for example, temp1=temperature sends your series "temp1" as the column "temperature"; the choice for the first machine is reused for the others',
    )
    .addOption(withoutOption())
    .option(
      '--unit <title=unit...>',
      'the unit in which your machine measures a column, such as temperature=°F; use it if the source gives no unit',
    )
    .addOption(differenceOption())
    .optionsGroup('')
    .option('--yes', 'agree to send the data without being asked')
    .option('--accept-changes', 'with --yes: also agree to send more than you agreed to before, such as further series or finer readings');
}

function addSupplyCommand(fleet: Command): void {
  const supply = homeCommand(
    fleet,
    'supply',
    "accept a machine maker's invitation, and send your machines' data to that maker; repeat the command to continue or to add machines",
  )
    .argument('<invitation>', "the maker's invitation file, or the name of a fleet to which you already send data")
    .option(
      '--code <code>',
      'the code that the maker tells you by phone, to check that the invitation is genuine; you need it once for each maker',
    )
    .option('--source <source>', 'the source that has the readings')
    .option('--machine <names...>', 'your names for the machines, which the maker sees');
  matchingOptions(supply)
    .addOption(
      new Option('--past', 'also send the earlier readings that the source has stored (default: only new readings)').conflicts('from'),
    )
    .option('--from <time>', 'also send the stored readings from this date or time on')
    .option('--dry-run', 'only show which data the invitation asks for, and what one machine would send')
    .optionsGroup('If you are new to the network:')
    .option('--name <name>', 'your real name, which only the operator sees (default: the name in the file)')
    .option('--contact <text>', 'how the operator reaches you', 'none given')
    .optionsGroup('For a delegate:')
    .addOption(
      new Option(
        '--delegate <delegate>',
        'name or number of a delegate (an unattended computer that acts for you) that is to accept the invitation',
      ).conflicts(['source', 'machine', 'dryRun']),
    )
    .option('--out <file>', "with --delegate: the file to write, which you then accept in the delegate's home")
    .action(async (invitation, options) => (await import('./supply-action.ts')).supply(invitation, options));
}

function addSuppliedCommands(supplied: Command): void {
  const about = (name: string, description: string) =>
    homeCommand(supplied, name, description).argument('<fleet>', 'name of the fleet, or id of its invitation');
  const machines = (name: string, description: string) =>
    about(name, description).argument('[machines...]', 'names of the machines').option('--all', 'all machines');

  homeCommand(supplied, 'list', 'list the fleets that you supply, and your machines').action(customer.list);
  about('sent', 'list each period that your machines have sent, and whether the maker has confirmed it')
    .argument('[machines...]', 'names of the machines (default: all)')
    .option('--from <time>', 'only periods from this day or time on')
    .option('--until <time>', 'only periods until this day or time')
    .action(customer.listSent);
  exportOptions(about('export', 'write the readings that you have sent to one file, in whole periods, including replaced revisions'))
    .option('--machines <names...>', 'only these machines')
    .action(customer.exportSent);
  machines('pause', 'pause sending; the source keeps collecting readings').action(customer.pause);
  withPausedOptions(machines('resume', 'resume sending; you are asked whether to send the periods of the pause')).action(customer.resume);
  machines('end', 'stop sending, unless you add the machine again; the maker keeps the data that it has received').action(customer.end);
  const answer = about(
    'answer',
    'decide whether to send the columns that the maker has added, and choose which of your sensors (series) fills each one',
  ).argument('[machines...]', 'names of the machines (default: all with a new column)');
  matchingOptions(answer)
    .option('--from <time>', 'also fill the columns from this time on, in periods that are still open (default: now)')
    .action(customer.answer);
  about('allow-records', "agree to the maker's request to record each period on the chain, which shows every member when a machine runs")
    .argument('[machines...]', 'names of the machines (default: all for which the maker asks)')
    .option('--yes', 'agree without a question')
    .action(customer.allowRecords);
  about('correct', "correct a machine's unit, or which series fills a column, and send the affected periods again")
    .argument('<machine>', 'name of the machine')
    .option('--unit <title=unit...>', 'the unit in which your machine really measures a column, such as temperature=°F')
    .option('--columns <series=title...>', 'the right series for a column, such as temp2=temperature')
    .addOption(withoutOption())
    .addOption(differenceOption())
    .option('--from <time>', 'start with the period that holds this date or time (default: the current period)')
    .addOption(new Option('--past', 'correct all periods whose readings the source still has').conflicts('from'))
    .option('--dry-run', 'only show what would change')
    .option('--yes', 'agree to send the corrected data without being asked')
    .action(async (fleet, machine, options) => (await import('./correct-action.ts')).correct(fleet, machine, options));
  machines('revise', 'send a period again if readings arrive late, including those that the source has already; new machines do so')
    .option('--off', 'send each period only once')
    .action(customer.revise);
  about('status', 'decide whether the maker gets a status message with the states and latest values of your machines every few minutes')
    .option('--on', 'send status messages, without being asked')
    .option('--off', 'send no status messages')
    .action(customer.status);
  about('confirm', 'after a restore from a backup: let all machines deliver to the same maker again')
    .option(
      '--since-backup',
      'after a restore: also send the readings since the backup, even if you had paused (default: they are never sent)',
    )
    .action(customer.confirm);
}

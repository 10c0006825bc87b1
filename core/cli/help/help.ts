/** The two pages of the top-level help. `--help` is for newcomers, and `--help-all` lists every command by who needs it. */
import type { Command } from 'commander';
import { assert } from '../../base/assert.ts';
import { homeVariable, passphraseFileVariable } from '../input/shared-options.ts';
import { arrangeHelp, otherSetUpsHeading } from './command-help.ts';

/** The text of `vouchsafe --help`. It must fit 50 lines of 80 columns, and explain each term before using it. */
const firstPage = `Usage: vouchsafe COMMAND [options]

Sell sensor data with a proof that it is what was asked for, or share it.
A network is a group of companies that exchange data through their own servers.
A home is the folder with your keys and data. Name it with --home FOLDER.

Sell data:
  dataset       import a file of readings as a dataset: a table with an ID
  offer         answer a company that asks for data, and prove that yours fits
  listing       put a dataset on sale at a fixed price
  feed          sell a machine's new readings, for example hour by hour

Buy data:
  request       ask the whole network for the data that you need
  purchase      buy a dataset that a company has offered, and save it
  catalogue     search what is on sale, and buy it
  subscription  keep buying a machine's new readings, within a budget

Get started:
  demo          watch a whole sale on this computer; it needs no network or home
  node          start a network on your company's server, and invite others
  join          create your home, with the file that invites you to a network
  init          create a home for your own files, without a network

  $ vouchsafe demo
  $ vouchsafe node up --found --name Alder --host alder.example --home server

Share data:
  source        connect a machine, and collect its readings
  share         give data to one company, or accept data that is given to you
  fleet         collect many machines' readings in one table, or supply yours

Every day:
  run           keep collecting, sending and receiving data until you stop it
  service       keep run or your node running, also after a restart
  status        show whether the network answers and your data flows
  view          show or export the data that you have
  statement     show what you have earned and spent in each month
  evidence      save a file that proves a trade, or verify such a file
  backup        save your home to one encrypted file, or restore it

More:
  vouchsafe COMMAND --help  the steps and options of one command
  vouchsafe COMMAND --json  its result as JSON, for scripts
  vouchsafe --help-all      all commands, also those for specialists
  vouchsafe --version       the version of this program
`;

export const commandGroups = [
  { heading: 'Sell data:', names: ['dataset', 'offer', 'listing', 'feed', 'terms'] },
  { heading: 'Buy data:', names: ['request', 'purchase', 'catalogue', 'subscription'] },
  { heading: 'Get started:', names: ['demo', 'node', 'join', 'init', 'identity'] },
  { heading: 'Share data:', names: ['source', 'share', 'fleet'] },
  { heading: 'Look at your data and trades:', names: ['view', 'statement', 'evidence', 'history', 'activity', 'people'] },
  { heading: 'Look after your home:', names: ['status', 'backup', 'passphrase', 'outbox', 'queue', 'fees', 'clock', 'diagnostics'] },
  { heading: 'For servers and shells:', names: ['run', 'service', 'delegate', 'webhook', 'completion'] },
  { heading: 'For operators, who run a network:', names: ['member', 'network', 'authorities', 'ceremony', 'judge', 'verify'] },
  { heading: otherSetUpsHeading, names: ['validator', 'storage-node', 'pkg'] },
];

const environment = `
Environment:
  ${homeVariable}             the default of --home and --network-home
  ${passphraseFileVariable}  the default of --passphrase-file`;

/** Makes `--help` print the first page, adds `--help-all`, and arranges the help of every command. */
export function addHelpPages(program: Command): void {
  const ordered = commandGroups.flatMap(({ heading, names }) =>
    names.flatMap((name) => program.commands.find((command) => command.name() === name)?.helpGroup(heading) ?? []),
  );
  assert(ordered.length === program.commands.length, 'every top-level command must be in commandGroups');

  for (const command of program.commands) arrangeHelp(command);
  program.configureHelp({ formatHelp: () => firstPage });
  program.option('--help-all', 'list all commands').on('option:help-all', () => {
    program.configureHelp({
      visibleCommands: () => ordered,
      groupItems: (_, visible, groupOf) => Map.groupBy(visible, groupOf),
      subcommandTerm: (command) => command.name(),
    });
    program.addHelpText('after', environment).help();
  });
}

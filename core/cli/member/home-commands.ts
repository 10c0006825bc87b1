/**
 * Defines the single commands that work on a whole home. `vouchsafe run` does a member's background work, such as continuing trades,
 * without the desktop app, and `view` is the counterpart of the app's data viewer. The others are `statement`, `fees`, `diagnostics` and
 * `passphrase change`.
 */
import { Argument, type Command } from 'commander';
import { homeCommand } from '../homes/home-command.ts';
import { metricsOption, metricsValuesOption } from '../hosting/metrics-option.ts';

export function addHomeCommands(program: Command): void {
  homeCommand(program, 'run', 'keep collecting, sending and receiving data until you stop this command; other commands work while it runs')
    .addOption(metricsOption())
    .addOption(metricsValuesOption())
    .action(async (options) => (await import('./run-action.ts')).run(options));
  homeCommand(program, 'view', 'show the statistics and rows of your data for any time, or export them')
    .addArgument(new Argument('<kind>', 'what to show').choices(['dataset', 'purchase', 'source', 'feed', 'subscription', 'fleet']))
    .argument('<id>', 'the id of the dataset, purchase or subscription, or the name of the source, feed or fleet')
    .option('--series <titles...>', 'only these series (default: all)')
    .option('--machines <names...>', 'only these machines of a fleet (default: all); --rows and --out need exactly one')
    .option('--from <time>', 'begin at this date or time; if the data has no time column, give a row number')
    .option('--until <time>', 'stop just before this time, or at the end of this date, or after this row number')
    .option('--period <time>', 'show the period that contains this time, with the reason if it was not sent')
    .option('--filter <limits>', 'for --rows and --out: only the rows within these limits, such as "heat=80..95" or "heat=80.."')
    .option('--rows <number>', 'also print this many rows, at most 1000')
    .option('--out <file>', 'write all rows to a new file that ends in .csv, .xlsx or .parquet')
    .option('--decimal-comma', 'CSV with a decimal comma and semicolons, for spreadsheets that expect them')
    .action(async (kind, id, options) => (await import('./view-action.ts')).view(kind, id, options));
  homeCommand(program, 'statement', 'show what you earned and spent in each month, or list the trades of one month, in coins and money')
    .argument('[month]', 'a month in UTC, such as 2026-03')
    .option('--out <file>', "save the month's trades to a new file: .csv, or .html for printing")
    .action(async (month, options) => (await import('./statement-action.ts')).statement(month, options));
  homeCommand(
    program,
    'fees',
    'show or change the highest fee that you pay for one transaction, if your network uses an external blockchain',
  )
    .option('--limit <coins>', 'the new limit')
    .action(async (options) => (await import('./fees-action.ts')).fees(options));
  homeCommand(program, 'diagnostics', 'save versions, states and the log in one file for support', {
    home: 'your home, or the folder of a node or a network',
  })
    .option('--out <file>', 'the file to write', 'vouchsafe-diagnostics.json')
    .option('--log <file>', 'a file with the output of `run` or `node up` (default: the log of the installed service)')
    .action(async (options) => (await import('../diagnostics/diagnostics-action.ts')).saveDiagnostics(options));
  const passphrase = program.command('passphrase').description('change the passphrase of a home, a node or a network');
  homeCommand(
    passphrase,
    'change',
    'set a new passphrase; first stop all programs that use the folder; repeat the command if it is interrupted',
    { home: 'a home, or the folder of a node or network' },
  )
    .option('--new-passphrase-fd <number>', 'read the new passphrase from this file descriptor')
    .action(async (options) => (await import('./passphrase-action.ts')).change(options));
}

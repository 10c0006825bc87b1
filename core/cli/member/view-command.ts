/**
 * Defines `vouchsafe view`, the command-line counterpart of the app's data viewer.
 * It prints statistics and rows for a time range of a member's data, or exports them to a file.
 */
import { Argument, type Command } from 'commander';
import { homeCommand } from '../homes/home-command.ts';

export function addViewCommand(program: Command): void {
  homeCommand(program, 'view', 'show the statistics and rows of your data for any time, or export them')
    .addArgument(new Argument('<kind>', 'what to show').choices(['dataset', 'purchase', 'source', 'feed', 'subscription', 'fleet']))
    .argument('<id>', 'the id of the dataset, purchase or subscription, or the name of the source, feed or fleet')
    .option('--series <titles...>', 'only these series (default: all)')
    .option('--machines <names...>', 'only these machines of a fleet (default: all); --rows and --out need exactly one')
    .option('--from <time>', 'begin at this date or time; if the data has no time column, give a row number')
    .option('--until <time>', 'stop just before this time, or at the end of this date, or after this row number')
    .option('--period <time>', 'show the period that contains this time, with the reason if it was not sent')
    .option('--rows <number>', 'also print this many rows, at most 1000')
    .option('--out <file>', 'write all rows to a new file that ends in .csv, .xlsx or .parquet')
    .option('--decimal-comma', 'CSV with a decimal comma and semicolons, for spreadsheets that expect them')
    .action(async (kind, id, options) => (await import('./view-action.ts')).view(kind, id, options));
}

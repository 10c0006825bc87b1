/** Defines `vouchsafe statement`, which shows and saves a member's monthly statements. */
import type { Command } from 'commander';
import { homeCommand } from '../homes/home-command.ts';

export function addStatementCommand(program: Command): void {
  homeCommand(program, 'statement', 'show what you earned and spent in each month, or list the trades of one month, in coins and money')
    .argument('[month]', 'a month in UTC, such as 2026-03')
    .option('--out <file>', "save the month's trades to a new file: .csv, or .html for printing")
    .action(async (month, options) => (await import('./statement-action.ts')).statement(month, options));
}

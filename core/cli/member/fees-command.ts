/**
 * Defines `vouchsafe fees`, which shows or changes the highest fee that a member will pay for one transaction on an external blockchain.
 */
import type { Command } from 'commander';
import { homeCommand } from '../homes/home-command.ts';

export function addFeesCommand(program: Command): void {
  homeCommand(
    program,
    'fees',
    'show or change the highest fee that you pay for one transaction, if your network uses an external blockchain',
  )
    .option('--limit <coins>', 'the new limit')
    .action(async (options) => (await import('./fees-action.ts')).fees(options));
}

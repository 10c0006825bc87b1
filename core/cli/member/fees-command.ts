/**
 * Defines `vouchsafe fees`, which shows or changes the highest fee that a member will pay for one transaction on an external blockchain.
 */
import type { Command } from 'commander';
import { homeCommand } from '../homes/home-command.ts';

export function addFeesCommand(program: Command): void {
  homeCommand(program, 'fees', 'show or change the most that you pay for one transaction on an external chain')
    .option('--limit <coins>', 'the new limit')
    .action(async (options) => (await import('./fees-action.ts')).fees(options));
}

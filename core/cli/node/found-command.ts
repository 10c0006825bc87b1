/**
 * Defines `vouchsafe node found`, with which several companies create a network together.
 * Each of them first starts a *node*, its server for the network, and one company then runs this command with the others' addresses.
 */
import type { Command } from 'commander';
import { homeCommand } from '../homes/home-command.ts';

export function addFoundCommand(node: Command): void {
  homeCommand(node, 'found', 'found a network with other companies; each approves once', { home: "your node's folder" })
    .argument('<addresses...>', "the addresses that the other companies' nodes print")
    .option('--name <name>', "the network's name (default: the founders' names)")
    .option('--no-wait', 'exit after proposing; your node goes on by itself')
    .action(async (addresses, options) => (await import('./found-action.ts')).found(addresses, options));
}

/**
 * Defines `vouchsafe node found`, with which several companies create a network together.
 * Each of them first starts a *node*, its server for the network, and one company then runs this command with the others' addresses.
 */
import type { Command } from 'commander';
import { homeCommand } from '../homes/home-command.ts';

export function addFoundCommand(node: Command): void {
  homeCommand(node, 'found', 'propose to create a network together with other companies; each company must approve the proposal once', {
    home: "your node's folder",
  })
    .argument('<addresses...>', "the addresses of the other companies' nodes, as `node up` prints them")
    .option('--name <name>', "the network's name (default: the founders' names)")
    .option('--no-wait', 'exit as soon as the proposal is made; your running node does the remaining steps')
    .action(async (addresses, options) => (await import('./found-action.ts')).found(addresses, options));
}

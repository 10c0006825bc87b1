/** Defines `vouchsafe subscription ...`. */
import { Command } from 'commander';

export function subscriptionCommand(): Command {
  return new Command('subscription');
}

export function addOrderCommands(_catalogue: Command): void {}

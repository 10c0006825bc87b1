/** Defines `vouchsafe feed ...`. */
import { Command } from 'commander';

export function feedCommand(): Command {
  return new Command('feed');
}

export function addSourceImportCommand(_source: Command): void {}

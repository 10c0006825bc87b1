/** Defines `vouchsafe source ...`. */
import { Command } from 'commander';

export function sourceCommand(): Command {
  return new Command('source');
}

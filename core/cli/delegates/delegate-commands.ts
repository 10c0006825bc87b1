/** Defines `vouchsafe delegate ...`. */
import { Command } from 'commander';

export function delegateCommand(): Command {
  return new Command('delegate');
}

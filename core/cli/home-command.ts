/** Defines the options of every command that opens a home. */

import type { Command } from 'commander';

/** Adds a subcommand that opens a home. The subcommand gets the options `--home` and `--passphrase-fd`. */
export function homeCommand(parent: Command, name: string, description: string): Command {
  return parent
    .command(name)
    .description(description)
    .requiredOption('--home <folder>', 'your home')
    .option('--passphrase-fd <number>', 'read the passphrase from this file descriptor');
}

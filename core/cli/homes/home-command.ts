/** Defines the options of every command that opens a *home*, the encrypted folder with a member's or service's keys and data. */

import type { Command, CommandOptions } from 'commander';

/** Adds a subcommand that opens a home. The subcommand gets the options `--home` and `--passphrase-fd`. */
export function homeCommand(parent: Command, name: string, description: string, options: CommandOptions & { home?: string } = {}): Command {
  return parent
    .command(name, options)
    .description(description)
    .requiredOption('--home <folder>', options.home ?? 'your home: the folder with your keys and data')
    .option('--passphrase-fd <number>', 'read the passphrase from this file descriptor');
}

/** Adds a subcommand that needs the folder of a home, but not its passphrase. */
export function folderCommand(parent: Command, name: string, description: string, folder: string): Command {
  return parent.command(name).description(description).requiredOption('--home <folder>', folder);
}

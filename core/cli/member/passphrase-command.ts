/**
 * Defines `vouchsafe passphrase change`, which replaces the passphrase that unlocks the encrypted folder of a member, a node or a network.
 */
import { Command } from 'commander';

export function passphraseCommand(): Command {
  const passphrase = new Command('passphrase').description('change the passphrase of a home, a node or a network');
  passphrase
    .command('change')
    .description('set a new passphrase; first stop all programs that use the folder; repeat the command if it is interrupted')
    .requiredOption('--home <folder>', 'a home, or the folder of a node or network')
    .option('--passphrase-fd <number>', 'read the present passphrase from this file descriptor')
    .option('--new-passphrase-fd <number>', 'read the new passphrase from this file descriptor')
    .action(async (options) => (await import('./passphrase-action.ts')).change(options));
  return passphrase;
}

/**
 * Defines `vouchsafe backup ...`, which saves, checks, restores and schedules encrypted backup files.
 * It also defines `vouchsafe identity restore`, which fetches a member's datasets and trades from the network without a backup.
 * In the help texts, *PKG* is the network's key service.
 */
import { Command } from 'commander';

const actions = () => import('./backup-actions.ts');
const scheduleActions = () => import('../hosting/schedule-actions.ts');

export function backupCommand(): Command {
  const backup = new Command('backup').description(
    'back up or restore the folder of a member, an operator or a server (a node, key service or storage node)',
  );
  const secret = (command: Command) =>
    command.option('--backup-passphrase-fd <number>', "read the backup's passphrase from this file descriptor");
  const home = (command: Command, description: string) =>
    command
      .requiredOption('--home <folder>', description)
      .option('--passphrase-fd <number>', "read the home's passphrase from this file descriptor");
  secret(
    home(
      backup.command('save').description('save a home to one encrypted file with its own passphrase, even while the home is in use'),
      'the home folder to back up',
    ),
  )
    .argument('<file>', 'the backup file; an older backup is replaced once the new one is complete')
    .option('--no-ciphertexts', 'leave out encrypted datasets and proving keys, which the storage nodes also hold')
    .action(async (file, options) => (await actions()).save(file, options));
  secret(backup.command('check').description('verify a whole backup without writing anything'))
    .argument('<file>', 'the backup')
    .action(async (file, options) => (await actions()).check(file, options));
  secret(home(backup.command('restore').description('restore a home from a backup'), 'an empty folder, or one that does not exist yet'))
    .argument('<file>', 'the backup')
    .option(
      '--same-validators',
      'restore a node with its old validator keys instead of new ones; use this only if so many nodes are lost that the blockchain has stopped',
    )
    .action(async (file, options) => (await actions()).restore(file, options));
  const schedule = backup
    .command('schedule')
    .description('back up a network, a key service (PKG) or a storage node regularly while it runs');
  const scheduled = "the network's folder, or the home of a key service (PKG) or a storage node";
  secret(home(schedule.command('set').description('set or change the schedule; omitted options keep their values'), scheduled))
    .option('--folder <folder>', 'an existing folder for the backups, best on another disk')
    .option('--every-hours <number>', 'hours between two backups (initially 24)')
    .option('--keep <number>', 'how many scheduled backups to keep; older ones are deleted once a new one is verified (initially 7)')
    .action(async (options) => (await scheduleActions()).set(options));
  schedule
    .command('show')
    .description('show the schedule, its last backup, and whether one is overdue')
    .requiredOption('--home <folder>', scheduled)
    .action(async (options) => (await scheduleActions()).show(options));
  schedule
    .command('stop')
    .description('end the schedule, and keep its backups')
    .requiredOption('--home <folder>', scheduled)
    .action(async (options) => (await scheduleActions()).stop(options));
  return backup;
}

export function identityRestoreCommand(): Command {
  return new Command('restore')
    .description('fetch your datasets and trades from the network, after joining with your recovery phrase')
    .requiredOption('--home <folder>', 'your home: the folder with your keys and data')
    .option('--passphrase-fd <number>', 'read the passphrase from this file descriptor')
    .option('--background', 'exit as soon as you can work with this home; `vouchsafe run` fetches the older datasets later')
    .action(async (options) => (await actions()).restoreIdentity(options));
}

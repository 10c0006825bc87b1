/**
 * Defines `vouchsafe backup ...`, which saves, checks, restores and schedules encrypted backup files.
 * It also defines `vouchsafe identity restore`, which fetches a member's datasets and trades from the network without a backup.
 */

import { Command } from 'commander';
import { folderCommand, homeCommand } from '../homes/home-command.ts';
import { lazyActions } from '../lazy-actions.ts';

const actions = lazyActions(() => import('./backup-actions.ts'));
const scheduleActions = lazyActions(() => import('../hosting/schedule-actions.ts'));

export function backupCommand(): Command {
  const backup = new Command('backup').description('back up or restore a home or a node');
  const secret = (command: Command) =>
    command.option('--backup-passphrase-fd <number>', "read the backup's passphrase from this file descriptor");
  secret(
    homeCommand(backup, 'save', 'save a home to one encrypted file with its own passphrase, even while the home is in use', {
      home: 'the home folder to back up',
    }),
  )
    .argument('<file>', 'the backup file; an older backup is replaced once the new one is complete')
    .option('--no-ciphertexts', 'leave out encrypted datasets and proving keys, which the storage nodes also hold')
    .option('--no-readings', "leave out the readings that the home's sources have collected")
    .action(actions.save);
  secret(backup.command('check').description('verify a whole backup without writing anything'))
    .argument('<file>', 'the backup')
    .action(actions.check);
  secret(homeCommand(backup, 'restore', 'restore a home from a backup', { home: 'an empty folder, or one that does not exist yet' }))
    .argument('<file>', 'the backup')
    .option(
      '--same-validators',
      'restore a node with its old validator keys instead of new ones; use this only if so many nodes are lost that the blockchain has stopped',
    )
    .action(actions.restore);
  const schedule = backup.command('schedule').description('back up a node regularly while it runs');
  const scheduled = 'the folder of a node, a network or a single service';
  secret(homeCommand(schedule, 'set', 'set or change the schedule; omitted options keep their values', { home: scheduled }))
    .option('--folder <folder>', 'an existing folder for the backups, best on another disk')
    .option('--every-hours <number>', 'hours between two backups (initially 24)')
    .option('--keep <number>', 'how many scheduled backups to keep; older ones are deleted once a new one is verified (initially 7)')
    .action(scheduleActions.set);
  folderCommand(schedule, 'show', 'show the schedule, its last backup, and whether one is overdue', scheduled).action(scheduleActions.show);
  folderCommand(schedule, 'stop', 'end the schedule, and keep its backups', scheduled).action(scheduleActions.stop);
  return backup;
}

export function addRestoreCommand(identity: Command): void {
  homeCommand(identity, 'restore', 'fetch your datasets and trades from the network, after joining with your recovery phrase')
    .option('--background', 'exit as soon as you can work with this home; `vouchsafe run` fetches the older datasets later')
    .action(actions.restoreIdentity);
}

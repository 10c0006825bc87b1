/**
 * Defines the options for the destination (`--into`) of data that a buyer receives period by period, such as hourly. The destination is
 * usually a Delta Lake table in a folder or an S3 bucket. The `subscription`, `fleet` and `share accept` commands share these options.
 */
import type { Command } from 'commander';
import { bucketOptions } from '../input/bucket-options.ts';

export function destinationOptions(command: Command): Command {
  command
    .optionsGroup('The table of received data:')
    .option(
      '--compact',
      'merge the small files of the Delta table into larger ones; the table must then be read with a reader of Delta Lake',
    )
    .option('--no-compact', 'do not merge files, so each new period stays in its own file (the default for a new table, except in a fleet)')
    .option(
      '--keep-days <days>',
      'received data is stored both in the table and in your home folder; delete the copy in the home folder after this many days; Vouchsafe then cannot repair that part of the table',
    )
    .option(
      '--no-keep-days',
      'never delete the second copy of the received data, which Vouchsafe keeps in your home folder to repair the table (the default)',
    )
    .optionsGroup('For a table in a bucket:')
    .option('--endpoint <url>', 'the URL of the S3-compatible service that has s3://bucket/path');
  return bucketOptions(command).optionsGroup('');
}

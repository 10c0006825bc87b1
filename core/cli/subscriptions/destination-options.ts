/**
 * Defines the options for the destination (`--into`) of data that a buyer receives period by period, such as hourly. The destination is
 * usually a Delta Lake table in a folder or an S3 bucket. The `subscription`, `fleet` and `share accept` commands share these options.
 */
import type { Command } from 'commander';
import { bucketOptions } from '../input/bucket-options.ts';

export function destinationOptions(command: Command): Command {
  command
    .option('--compact', 'merge the small files of the Delta table; a script that lists the folder can then get rows twice')
    .option('--no-compact', 'keep one file for each further period (the default for a new table, except in a fleet)')
    .option(
      '--keep-days <days>',
      "delete this home's copy of periods that are in the table after this many days; Vouchsafe then cannot repair that part of the table",
    )
    .option('--no-keep-days', "keep the home's copy of every period (the default)")
    .option('--endpoint <url>', 'for s3://bucket/path: address of the service');
  return bucketOptions(command);
}

/** Defines the options that go with `--into`. */
import type { Command } from 'commander';

export function destinationOptions(command: Command): Command {
  return command
    .option('--compact', 'merge the small files of the Delta table; a script that lists the folder can then get rows twice')
    .option('--no-compact', 'keep one file for each further period (the default for a new table)')
    .option('--keep-days <days>', "delete the home's copy of periods in the table after this many days; they can then not be repaired")
    .option('--no-keep-days', "keep the home's copy of every period (the default)")
    .option('--endpoint <url>', 'for s3://bucket/path: address of the service')
    .option('--region <name>', 'region of the bucket (default: us-east-1)')
    .option('--virtual-hosted', "put the bucket's name into the host instead of the path")
    .option('--credentials-fd <number>', 'read access key and secret key from this file descriptor, one per line');
}

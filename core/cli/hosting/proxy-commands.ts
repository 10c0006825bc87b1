/**
 * Defines `vouchsafe storage-node ...`: run or create a storage node, and choose where it keeps files.
 * A storage node, called a *proxy* in the code, stores encrypted datasets and delivers them to buyers.
 */

import { Command } from 'commander';
import { folderCommand, homeCommand } from '../homes/home-command.ts';
import { bucketOptions } from '../input/bucket-options.ts';
import { lazyActions } from '../lazy-actions.ts';
import { metricsOption } from './metrics-option.ts';

const actions = lazyActions(() => import('./proxy-actions.ts'));
const home = 'folder of the storage node';

export function proxyCommand(): Command {
  const proxy = new Command('storage-node')
    .description('run a storage node, which keeps encrypted files and re-encrypts their keys for buyers')
    .enablePositionalOptions()
    .option('--home <folder>', home)
    .option('--passphrase-fd <number>', 'read the passphrase from this file descriptor')
    .addOption(metricsOption())
    .action(async (options) => {
      // Check `--home` here instead of using `requiredOption`. Otherwise commander would demand `--home` before every subcommand too.
      if (options.home === undefined) proxy.error("error: required option '--home <folder>' not specified");
      await (await import('./service-actions.ts')).runProxy(options);
    });
  homeCommand(proxy, 'init', 'create a storage node, and the file that the operator needs to add it to the network', { home })
    .requiredOption('--network <file>', 'the network file; the network must be running')
    .requiredOption('--port <number>', 'the port to which members connect')
    .option('--host <name>', 'public host name or IP address of the storage node (default: serve only this machine)')
    .option('--certificate <file>', 'certificate chain for --host (PEM); by default the node creates its own certificate authority')
    .option('--private-key <file>', 'private key of the certificate (PEM)')
    .action(actions.init);
  folderCommand(proxy, 'quota', 'show or change how much data a storage node may store; you need not stop the node', home)
    .option('--total <size>', 'quota for all encrypted files, such as 500GB or 2TiB')
    .option('--per-pseudonym <size>', 'quota for the files of each member account (pseudonym)')
    .action(async (options) => (await import('./quota-actions.ts')).quota(options));
  const storage = proxy.command('storage').description('show or change where a storage node keeps encrypted files; stop the node first');
  homeCommand(storage, 'show', 'show where the files are', { home }).action(actions.show);
  const s3 = homeCommand(storage, 's3', 'move the files to a bucket of an S3-compatible service, or change its credentials', { home })
    .requiredOption('--endpoint <url>', 'URL of the S3-compatible service')
    .requiredOption('--bucket <name>', 'name of an existing bucket');
  bucketOptions(s3).action(actions.toBucket);
  homeCommand(storage, 'disk', "copy the files from the bucket into the node's home, and keep them there", { home }).action(actions.toDisk);
  return proxy;
}

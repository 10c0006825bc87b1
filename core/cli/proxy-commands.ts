/** Defines `vouchsafe proxy ...`: run or create a storage node, and choose where it keeps files. */
import { Command } from 'commander';
import { metricsOption } from './metrics-option.ts';

const actions = () => import('./proxy-actions.ts');
const storageActions = () => import('./storage-actions.ts');

export function proxyCommand(): Command {
  const proxy = new Command('proxy')
    .description('run a storage node, which keeps encrypted files and re-encrypts their keys for buyers')
    .enablePositionalOptions()
    .option('--home <folder>', 'folder of the storage node')
    .option('--passphrase-fd <number>', 'read the passphrase from this file descriptor')
    .addOption(metricsOption())
    .action(async (options) => {
      // With `requiredOption`, commander would also demand it before the subcommands.
      if (options.home === undefined) proxy.error("error: required option '--home <folder>' not specified");
      await (await import('./service-actions.ts')).runProxy(options);
    });
  const inHome = (command: Command) =>
    command
      .requiredOption('--home <folder>', 'folder of the storage node')
      .option('--passphrase-fd <number>', 'read the passphrase from this file descriptor');
  inHome(proxy.command('init'))
    .description('create a storage node, and the file that the operator needs to add it to the network')
    .requiredOption('--network <file>', 'the network file; the network must run')
    .requiredOption('--port <number>', 'the port for members')
    .option('--host <name>', 'name or address under which other machines reach it; without it, it serves this machine only')
    .option('--certificate <file>', 'certificate chain for that name (PEM); without it the node creates its own authority')
    .option('--private-key <file>', 'its key (PEM)')
    .action(async (options) => (await actions()).init(options));
  const storage = proxy.command('storage').description('where a storage node keeps encrypted files; stop the node first');
  inHome(storage.command('show'))
    .description('show where the files are')
    .action(async (options) => (await storageActions()).show(options));
  inHome(storage.command('s3'))
    .description('move the files to a bucket of an S3-compatible service, or change its credentials')
    .requiredOption('--endpoint <url>', 'address of the service')
    .requiredOption('--region <name>', 'region of the bucket; us-east-1 where the service has none')
    .requiredOption('--bucket <name>', 'a bucket that exists')
    .option('--virtual-hosted', "put the bucket's name into the host instead of the path")
    .option('--credentials-fd <number>', 'read access key and secret key from this file descriptor, one per line')
    .action(async (options) => (await storageActions()).toBucket(options));
  inHome(storage.command('disk'))
    .description("copy the files from the bucket into the node's home, and keep them there")
    .action(async (options) => (await storageActions()).toDisk(options));
  return proxy;
}

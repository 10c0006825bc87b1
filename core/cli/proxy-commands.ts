/** `vouchsafe proxy ...`: run a storage node, and make one for the network of somebody else. */
import { Command } from 'commander';
import { metricsOption } from './metrics-option.ts';

const actions = () => import('./proxy-actions.ts');

/** The command group. */
export function proxyCommand(): Command {
  const proxy = new Command('proxy')
    .description('run a semi-trusted proxy: ciphertexts, shares, fragments')
    .enablePositionalOptions()
    .option('--home <folder>', "the proxy's home")
    .option('--passphrase-fd <number>', 'read the passphrase from this file descriptor')
    .addOption(metricsOption())
    .action(async (options) => {
      // A required option would also be required before the commands below.
      if (options.home === undefined) proxy.error("error: required option '--home <folder>' not specified");
      await (await import('./service-actions.ts')).runProxy(options);
    });
  const inHome = (command: Command) =>
    command
      .requiredOption('--home <folder>', 'folder of the storage node')
      .option('--passphrase-fd <number>', 'read the passphrase from this file descriptor');
  inHome(proxy.command('init'))
    .description('make a storage node that is to join a network, and the file with which its operator adds it')
    .requiredOption('--network <file>', 'the network file; the network must run')
    .requiredOption('--port <number>', 'where members reach it')
    .option('--host <name>', 'name or address under which other machines reach it; without it, it serves this machine only')
    .option('--certificate <file>', 'certificate for that name (PEM, with those above it); without it the node makes its own authority')
    .option('--private-key <file>', 'its key (PEM)')
    .action(async (options) => (await actions()).init(options));
  return proxy;
}

/** Defines `vouchsafe ceremony ...`, the commands with which the members make the network's proving keys together. */
import { Command } from 'commander';

const actions = () => import('./ceremony-actions.ts');

export function ceremonyCommand(): Command {
  const ceremony = new Command('ceremony').description('make proving keys together, so that no single party can forge proofs');
  const command = (name: string, home: string) =>
    ceremony
      .command(name)
      .requiredOption('--home <folder>', home)
      .option('--passphrase-fd <number>', 'read the passphrase from this file descriptor');
  const [operatorHome, memberHome] = ['folder of the network or of your company', 'your home folder as a member'];
  command('begin', operatorHome)
    .description('begin a ceremony that your authority hosts')
    .argument('[file]', 'powersOfTau28_hez_final_17.ptau or ppot_0080_17.ptau; without a file, the members make phase 1 themselves')
    .option('--rehearsal', 'use a small circuit and replace no keys')
    .action(async (file, options) => (await actions()).begin(file, options));
  command('contribute', memberHome)
    .description('check the latest files and add your contribution')
    .requiredOption('--name <name>', 'a public name for your contribution')
    .action(async (options) => (await actions()).addContribution(options));
  command('check', memberHome)
    .description("check the network's keys and any open ceremony, and list the contributors")
    .action(async (options) => (await actions()).check(options));
  command('finish', operatorHome)
    .description('finish the open phase; after phase 2, the network uses the new keys')
    .action(async (options) => (await actions()).finish(options));
  command('cancel', operatorHome)
    .description('discard the ceremony that your authority hosts, with all its contributions')
    .action(async (options) => (await actions()).cancel(options));
  return ceremony;
}

/**
 * Defines `vouchsafe ceremony ...`. In a *ceremony*, members jointly create the keys for the network's zero-knowledge proofs, so that no
 * single party can forge a proof. An operator begins the ceremony and finishes each of its two phases, and members contribute in between.
 */
import { Command } from 'commander';
import { homeCommand } from '../homes/home-command.ts';

const actions = () => import('./ceremony-actions.ts');

export function ceremonyCommand(): Command {
  const ceremony = new Command('ceremony').description('make proving keys together, so that no single party can forge proofs');
  const operatorHome = { home: 'folder of the network or of your company' };
  const memberHome = { home: 'your home folder as a member' };
  homeCommand(ceremony, 'begin', 'begin a ceremony that your authority hosts', operatorHome)
    .argument(
      '[file]',
      "a public file for the ceremony's first phase: powersOfTau28_hez_final_17.ptau or ppot_0080_17.ptau; without a file, the members make phase 1 themselves",
    )
    .option('--rehearsal', "rehearse the ceremony with a small example; the network's keys stay the same")
    .action(async (file, options) => (await actions()).begin(file, options));
  homeCommand(ceremony, 'contribute', 'check the latest files and add your contribution', memberHome)
    .requiredOption('--name <name>', 'a public name for your contribution')
    .action(async (options) => (await actions()).addContribution(options));
  homeCommand(ceremony, 'check', "check the network's keys and any open ceremony, and list the contributors", memberHome).action(
    async (options) => (await actions()).check(options),
  );
  homeCommand(ceremony, 'finish', 'finish the open phase; after phase 2, the network uses the new keys', operatorHome).action(
    async (options) => (await actions()).finish(options),
  );
  homeCommand(ceremony, 'cancel', 'discard the ceremony that your authority hosts, with all its contributions', operatorHome).action(
    async (options) => (await actions()).cancel(options),
  );
  return ceremony;
}

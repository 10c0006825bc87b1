/**
 * Defines `vouchsafe ceremony ...`. In a *ceremony*, members jointly create the keys for the network's zero-knowledge proofs, so that no
 * single party can forge a proof. An operator begins the ceremony and finishes each of its two phases, and members contribute in between.
 */

import { Command, Option } from 'commander';
import { homeCommand } from '../homes/home-command.ts';
import { lazyActions } from '../lazy-actions.ts';

const actions = lazyActions(() => import('./ceremony-actions.ts'));

export function ceremonyCommand(): Command {
  const ceremony = new Command('ceremony').description(
    'let several members make the keys that create and check proofs, so that no single party can forge proofs',
  );
  const operator = (name: string, description: string) =>
    homeCommand(ceremony, name, description, { home: 'folder of the network or of your company' });
  const member = (name: string, description: string) => homeCommand(ceremony, name, description);
  operator('begin', 'begin a ceremony, in which members make new keys for proofs together; your authority service hosts it')
    .argument(
      '[file]',
      "a public file for the ceremony's first phase: powersOfTau28_hez_final_17.ptau or ppot_0080_17.ptau; without a file, the members make phase 1 themselves",
    )
    .option('--rehearsal', "rehearse the ceremony with a small example; the network's keys stay the same")
    .addOption(
      new Option(
        '--quality',
        "make only the key for quality tests, in a network that has had its ceremony; without a file, this uses that ceremony's first phase",
      ).conflicts('rehearsal'),
    )
    .action(actions.begin);
  member('contribute', "check the ceremony's latest files, and add your random contribution to the new keys")
    .requiredOption('--name <name>', 'a public name for your contribution')
    .action(actions.addContribution);
  member('check', "check the network's keys and any open ceremony, and list the contributors").action(actions.check);
  operator('finish', 'finish the current phase of the ceremony; after the second and last phase, the network uses the new keys').action(
    actions.finish,
  );
  operator('cancel', 'discard the ceremony that your authority service hosts, with all its contributions').action(actions.cancel);
  return ceremony;
}

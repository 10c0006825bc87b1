/** `vouchsafe verify`: shows why a block is final, with nothing but the genesis document. */
import { Command } from 'commander';

/** The command. */
export function verifyCommand(): Command {
  return new Command('verify')
    .description('check the certificate of a block with nothing but the genesis document')
    .requiredOption('--block <height>', 'which block')
    .requiredOption('--genesis <file>', "the network's genesis.json")
    .requiredOption('--node <url>', 'a validator to ask for it, which need not be trusted')
    .option('--network <file>', 'the network file, if the network has its own certificate authority')
    .action(async (options) => (await import('./verify-action.ts')).verify(options));
}

/** Defines `vouchsafe verify`, which checks that a block is final. The check trusts no node. */
import { Command } from 'commander';

export function verifyCommand(): Command {
  return new Command('verify')
    .description(
      'check that the validators have signed a block, using only the genesis document, which defines the start of the blockchain',
    )
    .requiredOption('--block <height>', 'height of the block')
    .requiredOption('--genesis <file>', "the network's genesis.json")
    .requiredOption('--node <url>', 'the validator to fetch the block from; it need not be trusted')
    .option('--network <file>', 'the network file, for its checkpoint and its certificate authority')
    .option('--access <file>', 'an access file from `node auditor add`; needed if only members may read the blockchain')
    .action(async (options) => (await import('./verify-action.ts')).verify(options));
}

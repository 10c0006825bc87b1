/**
 * Defines `vouchsafe node close-chain` and `vouchsafe node auditor add|list|remove`, which control who can read the network's blockchain.
 * A *closed* chain can be read only by members, services, and the auditors to whom an operator has given an access file.
 */

import type { Command } from 'commander';
import { homeCommand } from '../homes/home-command.ts';
import { lazyActions } from '../lazy-actions.ts';

const actions = lazyActions(() => import('./reader-actions.ts'));
const own = { home: "your node's folder" };

export function addReaderCommands(node: Command): void {
  homeCommand(node, 'close-chain', 'permanently stop outsiders from reading the blockchain', own).action(actions.closeChain);

  const auditor = node
    .command('auditor')
    .description('let somebody who is not a member, such as an auditor, read the chain through your node');
  homeCommand(auditor, 'add', 'write an access file, with which an auditor can read the blockchain in `vouchsafe verify`', own)
    .requiredOption('--for <name>', "the auditor's name")
    .requiredOption('--out <file>', 'the file to write, such as audit.vouchsafe-access')
    .option('--days <number>', 'days until the access ends', '30')
    .action(actions.addAuditor);
  homeCommand(auditor, 'list', 'list the auditors who have access', own).action(actions.listAuditors);
  homeCommand(auditor, 'remove', "take back an auditor's access", own)
    .argument('<auditor>', 'id of the auditor')
    .action(actions.removeAuditor);
}

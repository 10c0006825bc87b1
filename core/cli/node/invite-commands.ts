/**
 * Defines `vouchsafe node invite|invitations|withdraw`, with which an operator manages invitations to its network.
 * An invitation is a file that lets one company join without waiting for approval.
 */

import { type Command, Option } from 'commander';
import { invitationDefaults } from '../../base/defaults.ts';
import { homeCommand } from '../homes/home-command.ts';
import { lazyActions } from '../lazy-actions.ts';

const actions = lazyActions(() => import('./invite-actions.ts'));

export function addInviteCommands(node: Command): void {
  const operator = (name: string, description: string) => homeCommand(node, name, description, { home: 'folder of your node or network' });
  operator('invite', 'write an invitation with which one company can join without waiting for approval; it works only once')
    .addOption(new Option('--for <name>', "the company's name").conflicts('list'))
    .option('--list <file>', 'a CSV file with a company in each row, in the column "name"; a column "coins" is optional')
    .requiredOption('--out <path>', 'the file to write, such as acme.vouchsafe-invitation; with --list, a folder')
    .option('--coins <amount>', 'starting coins for each new member (default: none)')
    .option('--days <number>', 'days until the invitation expires', String(invitationDefaults.days))
    .option('--sender <name>', "the sender's name in the invitation (default: your company's name)")
    .action(actions.invite);
  operator('invitations', 'list your invitations, who has used them, and who was refused').action(actions.list);
  operator('withdraw', 'withdraw invitations that nobody has used')
    .argument('<invitation...>', 'id of the invitation')
    .action(actions.withdraw);
}

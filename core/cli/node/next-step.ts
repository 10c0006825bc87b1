/** Tells an operator what to do until the network lists the node. */
import type { NodeStatusView } from '../../operations/node-status.ts';
import { command, shellWord } from '../turns.ts';

export function nextStep(membership: NodeStatusView['membership'], address: string, home: string): string[] {
  const steps = {
    waiting: [
      'Send the whole address to the company that founds the network or invites you.',
      `Then approve with: ${command('authorities approve', home)}`,
    ],
    unlisted: [`When every company runs its node, one of them passes the others' addresses to: ${command('node add ADDRESS...', home)}`],
    outdated: [`The network does not know this address yet. Propose it with: ${command(`node add ${shellWord(address)}`, home)}`],
    listed: [],
    removed: ['The network does not list your company any more.'],
  };
  return steps[membership];
}

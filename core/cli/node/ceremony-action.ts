/**
 * Implements `vouchsafe node ceremony`.
 * In a *ceremony*, the companies that run a network jointly create new keys for its zero-knowledge proofs, so that none of them alone can
 * forge a proof. The command proposes a ceremony, to which each company's server (its *node*) then contributes, or cancels one.
 */
import { printedSteps } from '../authorities/ceremony-actions.ts';
import type { HomeOptions } from '../homes/unlock.ts';
import { withOperator } from '../network/with-operator.ts';
import { addResult, print } from '../output/output.ts';
import { followPlan, noPlan } from './plan-actions.ts';

interface CeremonyOptions extends HomeOptions {
  readonly again?: boolean;
  readonly wait: boolean;
}

export async function hold(path: string | undefined, options: CeremonyOptions): Promise<void> {
  const request = { path, again: options.again === true };
  const proposed = await withOperator(options, (call) => call('ownNetwork.proposeCeremony', request, printedSteps()));
  if (proposed === null) {
    addResult('node ceremony', { ...noPlan, state: 'done' });
    return print('These companies have held their ceremony. To replace the keys once more, add --again.');
  }
  await followPlan(proposed, options);
  if (!options.wait) return;
  print('The ceremony is finished, and new requests use its keys. Earlier requests keep their old keys.');
  print('Every company should now make a new backup.');
}

export async function giveUp(options: HomeOptions): Promise<void> {
  const { wasOpen } = await withOperator(options, (call) => call('ownNetwork.giveUpCeremony', {}));
  addResult('node ceremony', { ...noPlan, state: wasOpen ? 'dropped' : 'done' });
  if (!wasOpen) return print('No ceremony among the nodes is open.');
  print('You gave up the ceremony. The other nodes learn of it while yours runs.');
  print('The network keeps its keys, unless a majority has already signed the new ones.');
}

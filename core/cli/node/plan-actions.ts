/** Implements `vouchsafe node add`, `remove` and `move`. */
import { english } from '../../base/sentence.ts';
import type { DocumentLock } from '../../crypto/sealed-document.ts';
import { proposeMove, proposePlan, waitForPlan } from '../../services/node/plans.ts';
import { openOwnAuthority } from '../../services/operator/operator.ts';
import { type PlanProgress, planStep } from '../../sharing/nodes/plan-progress.ts';
import { addResult, print, printMessage } from '../output.ts';
import { abortingOnStop } from '../stop-signals.ts';
import { type HomeOptions, lockOf } from '../unlock.ts';
import { type PlaceFlags, placeFrom } from './up-action.ts';

interface PlanOptions extends HomeOptions {
  readonly lockOutOlderMembers?: boolean;
  readonly handOver?: boolean;
  readonly wait: boolean;
}

type Propose = (common: { home: string; lock: DocumentLock; locksOutOlderMembers: boolean }) => Promise<PlanProgress | null>;

export function add(addresses: readonly string[], options: PlanOptions): Promise<void> {
  return run(options, (common) => proposePlan({ ...common, add: addresses, handsOver: options.handOver }));
}

export function remove(company: string, options: PlanOptions & { readonly successor?: readonly string[] }): Promise<void> {
  return run(options, (common) => proposePlan({ ...common, add: options.successor, remove: [company], handsOver: options.handOver }));
}

export function move(options: PlanOptions & PlaceFlags & { readonly newCertificate?: boolean }): Promise<void> {
  const place = placeFrom(options);
  return run(options, (common) =>
    abortingOnStop((signal) => proposeMove({ ...common, ...place, newCertificate: options.newCertificate, signal })),
  );
}

async function run(options: PlanOptions, propose: Propose): Promise<void> {
  const { home, lockOutOlderMembers = false } = options;
  const lock = await lockOf(options);
  const proposed = await propose({ home, lock, locksOutOlderMembers: lockOutOlderMembers });
  if (proposed === null) {
    addResult<'node add'>({ id: null, code: null, words: null, state: 'done', missing: [] });
    return print('The change is already in effect.');
  }
  const { id, code, state, missing } = proposed;
  const words = english(proposed.words);
  addResult<'node add'>({ id, code, words, state, missing });
  print(words, '');
  if (state === 'approvals')
    print('The other companies compare the code, and run:', `  vouchsafe authorities approve ${id} --home FOLDER`, '');
  printMessage('The nodes do the rest by themselves, also without this command. Repeat the command to see the progress.');
  const onProgress = progressPrinter();
  onProgress(proposed);
  if (!options.wait) return;
  await waitForPlan(await openOwnAuthority(home, lock), id, { onProgress });
  addResult<'node add'>({ state: 'done', missing: [] });
  print('The change is in effect. Give new members only the new network.json.');
  print('Every company should now make a new backup and destroy its old ones.');
  print('Before a node is switched off, check with `vouchsafe node status` that the others have its files.');
}

function progressPrinter(): (progress: PlanProgress) => void {
  let printed = '';
  return (progress) => {
    const { state, error } = progress;
    if (state === 'done') return;
    const doing = english(planStep(progress));
    const line = error === null ? doing : `${doing} ${english(error)} The nodes keep trying.`;
    if (line !== printed) printMessage(line);
    printed = line;
  };
}

/**
 * Implements `vouchsafe node add|remove|move|close-old-ports`, which change the *nodes* (the companies' servers) that run a network, or a
 * node's address. Adding, removing or moving a node is proposed as a *plan*.
 * Once enough companies have approved it, the nodes carry it out by themselves, and the command only prints the progress.
 */
import { english, type LocalizedText } from '../../base/sentence.ts';
import { isAloneIn, readNode } from '../../network/company/node-folder.ts';
import type { FoundingProgress } from '../../network/rules/nodes/founding-progress.ts';
import { type PlanProgress, planStep } from '../../network/rules/nodes/plan-progress.ts';
import { type HomeOptions, lockOf } from '../homes/unlock.ts';
import { withOperator } from '../network/with-operator.ts';
import { addResult, print, printMessage } from '../output/output.ts';
import { abortingOnStop } from '../stop-signals.ts';
import { firewallLines } from './next-step.ts';
import { type EndpointFlags, parseEndpoints } from './up-action.ts';

interface PlanOptions extends HomeOptions {
  readonly handOver?: boolean;
  readonly wait: boolean;
}

export const noPlan = { id: null, code: null, words: null, missing: [] };

export function add(addresses: string[], options: PlanOptions, leaving: string[] = []): Promise<void> {
  const change = { add: addresses, remove: leaving, handsOver: options.handOver };
  return run(options, () => withOperator(options, (call) => call('ownNetwork.changeNodes', change)));
}

export function remove(company: string, options: PlanOptions & { readonly successor?: string[] }): Promise<void> {
  return add(options.successor ?? [], options, [company]);
}

export async function move(options: PlanOptions & EndpointFlags & { readonly newCertificate?: boolean }): Promise<void> {
  const endpoints = { ...parseEndpoints(options), newCertificate: options.newCertificate };
  await lockOf(options); // A stop signal must still end the prompt for the passphrase.
  await run(options, () => abortingOnStop((signal) => withOperator(options, (call) => call('ownNetwork.move', endpoints), signal)));
}

export async function closeOldPorts(options: HomeOptions): Promise<void> {
  await withOperator(options, (call) => call('ownNetwork.closeOldPorts', {}));
  const { place } = await readNode(options.home);
  addResult('node close-old-ports', { port: place.port });
  print(`Members now reach the network only at port ${place.port}. A member who was offline since the move needs the new network.json.`);
}

async function run(options: PlanOptions, propose: () => Promise<PlanProgress | null>): Promise<void> {
  const proposed = await propose();
  if (proposed === null) {
    addResult('node add', { ...noPlan, state: 'done' });
    return print('The change is already in effect.');
  }
  if (proposed.state === 'approvals' && (await isAloneIn(options.home)))
    printMessage(`Open port ${(await readNode(options.home)).place.validatorPort} in your firewall, for the other companies' validators.`);
  await followPlan(proposed, options);
  if (!options.wait) return;
  if (await isAloneIn(options.home)) {
    print(
      'The change is in effect. Members who are online switch to the new address automatically, as long as the old address still answers.',
    );
    return print(
      'Send the new network.json to all other members, who load it with `vouchsafe network use FILE`. Save a new backup.',
      ...firewallLines(await readNode(options.home)),
    );
  }
  print('The change is in effect. Give new members only the new network.json.');
  print('Every company should now make a new backup and destroy its old ones.');
  print('Before a node is switched off, check with `vouchsafe node status` that the others have its files.');
}

/** Prints a plan. With `wait`, also prints its progress until it is done. */
export async function followPlan(proposed: PlanProgress, options: PlanOptions): Promise<void> {
  const { id, code, state, missing } = proposed;
  const description = english(proposed.words);
  addResult('node add', { id, code, words: description, state, missing });
  print(description, '');
  if (state === 'approvals')
    print('The other companies compare the code, and run:', `  vouchsafe authorities approve ${id} --home FOLDER`, '');
  printMessage('The nodes do the rest by themselves, also without this command. Repeat the command to see the progress.');
  const onProgress = progressPrinter(planStep, 'The nodes keep trying.');
  onProgress(proposed);
  if (!options.wait) return;
  await withOperator(options, (call) => call('ownNetwork.awaitPlan', { id }, { onProgress }));
  addResult('node add', { state: 'done', missing: [] });
}

/** Returns a listener that prints the current step and any error, unless the line is unchanged. */
export function progressPrinter<Progress extends PlanProgress | FoundingProgress>(
  stepOf: (progress: Progress) => LocalizedText,
  retrying: string,
) {
  let printed = '';
  return (progress: Progress) => {
    const { error } = progress;
    if ('state' in progress && progress.state === 'done') return;
    const doing = english(stepOf(progress));
    const line = error === null ? doing : `${doing} ${english(error)} ${retrying}`;
    if (line !== printed) printMessage(line);
    printed = line;
  };
}

/**
 * Implements `vouchsafe node found|add|remove|move|close-old-ports|ceremony`, which found a network, or change the *nodes* (the companies'
 * servers) that run it, a node's address, or the keys for proofs. Most changes are proposed as a *plan*.
 * Once enough companies have approved it, the nodes carry it out by themselves, and the command only prints the progress.
 */

import { join } from 'node:path';
import { english, type LocalizedText } from '../../base/sentence.ts';
import { isAloneIn, readNode } from '../../network/company/node-folder.ts';
import { type FoundingProgress, foundingStep } from '../../network/rules/nodes/founding-progress.ts';
import { type PlanProgress, planStep } from '../../network/rules/nodes/plan-progress.ts';
import { printedSteps } from '../authorities/ceremony-actions.ts';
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

const noPlan = { id: null, code: null, words: null, missing: [] };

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
async function followPlan(proposed: PlanProgress, options: PlanOptions): Promise<void> {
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
function progressPrinter<Progress extends PlanProgress | FoundingProgress>(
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

interface FoundOptions extends HomeOptions {
  readonly name?: string;
  readonly wait: boolean;
}

/** Proposes a network with the other companies' node addresses, and prints the progress until the network is running. */
export async function found(addresses: string[], options: FoundOptions): Promise<void> {
  const { home, name } = options;
  const onProgress = progressPrinter(foundingStep, 'Your node keeps trying.');
  addResult('node found', { id: null, code: null, words: null, founded: false, file: null });
  const progress = await withOperator(options, (call) => call('ownNetwork.found', { name, addresses }));
  if (progress !== null) {
    const { id, code } = progress;
    const description = english(progress.words);
    addResult('node found', { id, code, words: description });
    print(description, '', 'Each other company compares the code, and runs:', `  vouchsafe authorities approve ${id} --home FOLDER`, '');
    printMessage('Your node does the rest by itself, also without this command. Repeat the command to see the progress.');
    onProgress(progress);
    if (!options.wait) return;
  }
  const network = await withOperator(options, (call) => call('ownNetwork.awaitFounding', {}, { onProgress }));
  const file = join(home, 'network.json');
  addResult('node found', { founded: true, file });
  print(`The network "${network.name}" is running. Give this file to everyone who joins: ${file}`);
  print('Each company should now save a backup of its node.');
}

interface CeremonyOptions extends HomeOptions {
  readonly again?: boolean;
  readonly wait: boolean;
}

/** Proposes a *ceremony*, in which the nodes jointly create new keys for proofs, so that no company alone can forge one. */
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

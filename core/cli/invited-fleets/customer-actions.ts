/**
 * Implements `vouchsafe fleet customers|withdraw|readmit`.
 * A machine maker invites its *customers* to send their machines' readings to its *fleet*, one table for all machines.
 * With these commands, the maker lists the invited customers, withdraws an invitation, or lets a removed machine join again.
 */

import { english } from '../../base/sentence.ts';
import { type CustomerMachineView, type CustomerView, customerName } from '../../features/fleets/operations/invited-fleets.ts';
import { nodeAdmissions } from '../../program/member/customer-files.ts';
import { nameArgument } from '../feeds/feed-options.ts';
import { type HomeOptions, withMember } from '../homes/unlock.ts';
import { argumentInvalid } from '../input/arguments.ts';
import { command, shellWord } from '../output/command-hints.ts';
import { machineStateWord } from '../output/health-text.ts';
import { addEntries, addResult, print, setExitCode, warn } from '../output/output.ts';
import { type ExtrasOptions, withNode } from '../shares/invitation-extras.ts';
import { explainMembership, offerRevocation, revokeCustomer } from './customer-membership.ts';
import { stateWord } from './supply-output.ts';

export async function list(typed: string, options: HomeOptions): Promise<void> {
  const name = nameArgument(typed);
  const views = await withMember(options, (call) => call('customer.refresh', { name }));
  addEntries('fleet customers', views);
  for (const view of views) printCustomer(name, view, options);
  const [first] = views;
  if (first === undefined)
    print(`No customer yet. Invite one with: ${command(`fleet invite ${shellWord(name)} CUSTOMER --out FOLDER`, options.home)}`);
  else print('', `The code for all customers: ${first.code}`);
  const blockingErrors = new Set(
    views.flatMap(({ obstacle }) => (obstacle ? `${english(obstacle.what)} ${english(obstacle.remedy)}` : [])),
  );
  warn(...blockingErrors);
  if (blockingErrors.size > 0) setExitCode(1);
}

export async function withdraw(typed: string, customer: string, options: ExtrasOptions & { readonly revoke?: boolean }): Promise<void> {
  if (options.revoke && options.networkHome === undefined) throw argumentInvalid('--revoke goes with --network-home');
  const name = nameArgument(typed);
  const view = await withMember(options, (call) => call('customer.withdraw', { name, customer: customerArgument(customer) }));
  addResult('fleet withdraw', view);
  printCustomer(name, view, options);
  print("The invitation is withdrawn, and this customer's machines send no more data. Their rows stay in the table.");
  if (options.networkHome === undefined && view.admissionId !== null && view.bound === null)
    warn(
      `Somebody may still be able to join the network with the file. To prevent that, repeat this command with --network-home, or ask the operator to withdraw the invitation ${view.admissionId}.`,
    );
  await withNode(options, async (operate) => {
    if (operate === null) return explainMembership(view);
    await (await nodeAdmissions(operate)).withdrawIfOpen(view.admissionId);
    if (options.revoke) addResult('fleet withdraw', { ...view, revoked: await revokeCustomer(operate, view) });
    else await offerRevocation(operate, view);
  });
}

export async function readmit(typed: string, machine: string, options: HomeOptions): Promise<void> {
  const slash = machine.lastIndexOf('/');
  if (slash < 0) throw argumentInvalid('name the machine as CUSTOMER/MACHINE');
  const name = nameArgument(typed);
  const request = { name, customer: customerArgument(machine.slice(0, slash)), machine: nameArgument(machine.slice(slash + 1)) };
  const view = await withMember(options, (call) => call('customer.readmit', request));
  addResult('fleet readmit', view);
  printCustomer(name, view, options);
}

function customerArgument(text: string): string {
  const name = customerName.safeParse(text).data;
  if (name === undefined) throw argumentInvalid(`"${text}" is not the name of a customer`);
  return name;
}

function printCustomer(fleet: string, view: CustomerView, { home }: HomeOptions): void {
  const { customer, state, machines, machinesMax, secondUses, admissionId } = view;
  const versions = view.versions.length === 0 ? '' : `  version: ${view.versions.join(', ')}`;
  print(`${customer}  ${stateWord(state)}  limit of machines: ${machinesMax}${versions}`, ...machines.map(machineLine));
  if (secondUses.length === 0 || state === 'withdrawn') return;
  // If the invitation also admits its user to the network, suggest `--network-home`.
  // Without it, the old admission would stay valid, and the new file would have none.
  const admitting = admissionId === null ? '' : ' --network-home DIR';
  const again = command(`fleet invite ${shellWord(fleet)} ${shellWord(customer)} --again${admitting} --out FOLDER`, home);
  print(`  SECOND USE by ${secondUses.join(', ')}. No machines were added for this second user.`);
  print(
    `  Call the customer. If \`fleet supplied list\` says there that the invitation was used twice, somebody else accepted the invitation first. Replace it with: ${again}`,
  );
}

function machineLine({ machine, state, machineState, refusal, declined, unanswered }: CustomerMachineView): string {
  const notes = [
    ...(refusal === null ? [] : [english(refusal)]),
    ...(declined.length > 0 ? [`without: ${declined.join(', ')}`] : []),
    ...(unanswered.length > 0 ? [`not answered yet: ${unanswered.join(', ')}`] : []),
  ];
  return ['', machine, machineState === null ? state : machineStateWord(machineState), ...notes].join('  ');
}

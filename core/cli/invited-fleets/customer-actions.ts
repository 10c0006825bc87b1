/**
 * Implements `vouchsafe fleet customers|withdraw|readmit`.
 * A machine maker invites its *customers* to send their machines' readings to its *fleet*, one table for all machines.
 * With these commands, the maker lists the invited customers, withdraws an invitation, or lets a removed machine join again.
 * A customer stays a member of the network when its invitation is withdrawn, so `withdraw` says so, or revokes the membership.
 * It asks no question, because a script may run in a terminal.
 */

import { AppError, isAppError } from '../../base/app-error.ts';
import { english } from '../../base/sentence.ts';
import { type CustomerMachineView, type CustomerView, customerName } from '../../features/fleets/operations/invited-fleets.ts';
import type { InvitedMemberView } from '../../network/operations/admissions.ts';
import { nodeAdmissions, type Operate } from '../../program/member/customer-files.ts';
import { nameArgument } from '../feeds/feed-options.ts';
import { type HomeOptions, withMember } from '../homes/unlock.ts';
import { argumentInvalid } from '../input/arguments.ts';
import { command, shellWord } from '../output/command-hints.ts';
import { machineStateWord } from '../output/health-text.ts';
import { addEntries, addResult, print, setExitCode, warn } from '../output/output.ts';
import { type ExtrasOptions, withNode } from '../shares/invitation-extras.ts';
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

const describeMember = ({ name, contact, applicationId }: InvitedMemberView) =>
  `${JSON.stringify(`${name} <${contact}>`)} (${applicationId})`;

/** Tells a maker without access to the node what to ask its operator. */
function explainMembership({ customer, admissionId, bound }: CustomerView): void {
  const byAdmission = admissionId === null ? 'that member' : `the member who used the invitation ${admissionId}`;
  const member = bound === null ? byAdmission : `the member with the account ${bound}`;
  warn(
    `If ${customer} has joined the network, it stays a member, and can still store data and trade.`,
    `To end that, ask the operator to revoke ${member}. If you are the operator, repeat this command with --network-home and --revoke.`,
  );
}

/** Names the members who have used the invitation. A failed lookup is only a warning, because the withdrawal has succeeded. */
async function offerRevocation(operate: Operate, view: CustomerView): Promise<void> {
  try {
    const members = await findMembers(operate, view);
    if (members.length === 0)
      warn(
        `No known member has used this invitation. If ${view.customer} has joined in another way, it stays a member until you run \`vouchsafe member revoke\`.`,
      );
    const step = members.length === 1 ? 'repeat this command with --revoke' : 'run `vouchsafe member revoke`';
    for (const member of members.filter(({ isRevoked }) => !isRevoked))
      warn(`${describeMember(member)} stays a member of the network, and can still store data and trade. To end that for good, ${step}.`);
  } catch (error) {
    if (!isAppError(error)) throw error;
    warn(`The customer's membership could not be looked up. ${english(error.sentences.what)}`);
    explainMembership(view);
  }
}

/** Revokes the member who has used the invitation, and returns the id of its application. @throws AppError `CUSTOMER_MEMBER_UNCLEAR` */
async function revokeCustomer(operate: Operate, view: CustomerView): Promise<string> {
  const members = await findMembers(operate, view);
  const [member] = members;
  if (member === undefined || members.length > 1)
    throw new AppError('CUSTOMER_MEMBER_UNCLEAR', {
      what:
        member === undefined
          ? 'No known member has used this invitation.'
          : `Two members have used this invitation: ${members.map(describeMember).join(' and ')}.`,
      consequence: 'The invitation is withdrawn, but nobody was revoked.',
      remedy: 'Find the member with `vouchsafe member list`, and revoke it with `vouchsafe member revoke`.',
    });
  await operate('ownNetwork.decide', { applicationId: member.applicationId, outcome: 'revoke', reason: '' });
  print(`${describeMember(member)} is revoked.`);
  return member.applicationId;
}

function findMembers(operate: Operate, { admissionId, bound }: CustomerView) {
  return operate('ownNetwork.invitedMembers', { admissionId, bound });
}

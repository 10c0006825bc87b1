/**
 * Builds what the app and the command line show a machine maker about one invited customer: the state of the invitation, and the state of
 * each machine that the customer has offered to the maker's fleet.
 */

import type { MemberContext } from '../../../platform/member/work/member-context.ts';
import { refusalTexts } from '../fleet-letters.ts';
import type { CustomerMachineView, CustomerView } from '../operations/invited-fleets.ts';
import { makerCode, nameKey } from '../rules/invitation.ts';
import type { Customer } from './customer.ts';
import { machineNameOf, type Offered, offeredMachines } from './joining.ts';

export async function describeCustomer(member: MemberContext, customer: Customer): Promise<CustomerView> {
  const { record, invitation, invitationId, obstacle } = customer;
  const { name, invitedAtMs, machinesMax, terms, admissionId, bound, secondUses } = record;
  const offered = offeredMachines(record);
  // Known machines that the customer does not offer now.
  // They came with an earlier invitation, or the customer lost them by restoring a backup.
  const others = record.places.filter((slot) => !offered.some((machine) => nameKey(machine.name) === nameKey(slot.name)));
  const machines: CustomerMachineView[] = [
    ...(await Promise.all(offered.map((machine) => describeMachine(member, customer, machine)))),
    ...others.map((slot) => ({
      name: slot.name,
      machine: machineNameOf(name, slot.name),
      state: slot.state === 'removed' ? ('removed' as const) : ('ended' as const),
      machineState: null,
      refusal: null,
      declined: [],
      unanswered: [],
    })),
  ];
  return {
    customer: name,
    invitationId,
    state: stateOf(customer),
    code: makerCode(invitation.maker),
    invitedAtMs,
    machinesMax,
    terms,
    admissionId,
    bound,
    secondUses,
    machines,
    versions: customer.versions,
    obstacle,
  };
}

function stateOf({ isWithdrawn, record }: Customer): CustomerView['state'] {
  if (isWithdrawn) return 'withdrawn';
  if (record.bound !== null) return 'bound';
  return record.secondUses.length > 0 ? 'contested' : 'invited';
}

async function describeMachine(member: MemberContext, customer: Customer, offered: Offered): Promise<CustomerMachineView> {
  const { name, answered, declined, share } = offered;
  const titles = customer.fleet?.template.columns.map(({ title }) => title) ?? [];
  const cause = customer.record.refusals[share.shareId];
  const slot = customer.placeOf(name);
  const stateOfMachine = (): CustomerMachineView['state'] => {
    if (slot?.state === 'removed') return 'removed';
    if (customer.isWithdrawn || offered.state === 'ended') return 'ended';
    if (customer.hasJoined(offered)) return customer.stateOf(offered);
    return cause === undefined ? 'joining' : 'refused';
  };
  const state = stateOfMachine();
  return {
    name,
    machine: machineNameOf(customer.record.name, slot?.name ?? name),
    state,
    machineState: state === 'running' || state === 'paused' ? await member.machines.receivedState(share.listingId) : null,
    refusal: state === 'refused' && cause !== undefined ? refusalTexts[cause] : null,
    declined: titles.filter((_, position) => declined.includes(position)),
    unanswered: state === 'ended' ? [] : titles.slice(answered),
  };
}

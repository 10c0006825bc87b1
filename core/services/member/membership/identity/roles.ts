/**
 * Lets an owner become a buyer as well, or a buyer an owner (docs/spec/roles.md). The member asks the network's authorities for the new
 * role, and a background task polls for their decision. Once they approve, all of the member's accounts are enrolled again with that role.
 * This includes the accounts of its delegates, the homes that trade for it on unattended computers.
 */

import { isDeepStrictEqual } from 'node:util';
import { z } from 'zod';
import type { Hex } from '../../../../base/bytes.ts';
import { say } from '../../../../base/sentence.ts';
import { type IdentityView, type RoleRequestView, roleRequestView } from '../../../../operations/identity.ts';
import { type RoleName, roleName } from '../../../../operations/shapes.ts';
import { entityRoles } from '../../../../sharing/chain-reader.ts';
import { singleDocument } from '../../../../sharing/documents.ts';
import { SLOW_RETRY_MS } from '../../../scheduler/retry-policy.ts';
import type { NextRun, Task } from '../../../scheduler/task.ts';
import { membershipRevoked, roleMissing, roleWords } from '../../home/membership-errors.ts';
import type { Participant } from '../../home/participant.ts';
import { aboutMembership, type Member } from '../../work/member.ts';
import { enrolDelegate, withMutex } from '../delegates/maintenance.ts';
import { delegatesIn } from '../delegates/records.ts';

const POLL_MS = 5000;

const requestSchema = z.strictObject({ version: z.literal(1), request: roleRequestView });
const requestDocument = singleDocument('role-request', requestSchema);
const storedRequest = async ({ documents }: Participant) => (await documents.load(requestDocument))?.request;

const tasks = new WeakMap<Member, Task>();

/** Converts a bit set of roles to a list of role names. Omits roles that the window does not show. */
export function roleNames(roles: number): RoleName[] {
  return roleName.options.filter((role) => (roles & entityRoles[role]) !== 0);
}

/** Starts the task that finishes a request for a role. It also adds the role again if a renewal has dropped it. */
export function maintainRoles(member: Member): void {
  const { participant, scheduler, host } = member;
  const run = async (): Promise<NextRun> => {
    const before = await storedRequest(participant);
    if (before === undefined) {
      await publishRoles(member);
      return null;
    }

    const { role, state } = await advance(member, before.role, false);
    if (state === 'pending') return POLL_MS;
    const body =
      state === 'added' ? say`You can now trade as ${roleWords[role]}.` : say`Your request to trade as ${roleWords[role]} was refused.`;
    if (state !== before.state) host.notify('notice', { about: aboutMembership, title: say`Your request for a role was decided`, body });
    return SLOW_RETRY_MS;
  };
  tasks.set(member, scheduler.add({ name: 'roles', run, topics: ['identity'], isInterruptible: true }).start());
}

/** Asks for a role, and enrols it if it is approved. Safe to repeat. @throws AppError `ROLES_UNSUPPORTED`, `DELEGATE_CANNOT` */
export function addRole(member: Member, role: RoleName, again = false): Promise<RoleRequestView> {
  return advance(member, role, again).finally(() => tasks.get(member)?.wake(POLL_MS));
}

/** Returns the member's request for a role, unless there is none or the role has already been added. */
export async function openRoleRequest(member: Member): Promise<IdentityView['roleRequest']> {
  const request = await storedRequest(member.participant);
  if (request === undefined || request.state === 'added') return undefined;
  return { ...request, problem: tasks.get(member)?.blockingError ?? null };
}

/** Takes a request one step further: asks the authorities, and enrols the role once they approve. */
function advance(member: Member, role: RoleName, again: boolean): Promise<RoleRequestView> {
  const { participant } = member;
  const { membership, pkg } = participant;
  return withMutex(participant, async () => {
    const terms = await membership.terms();
    if (terms.length > 0 && terms.every(({ isRevoked }) => isRevoked)) throw membershipRevoked();
    if (terms.length === 0 || (await accountsWithout(participant, role)).all.length > 0) {
      const { state, reason, undecided } = await pkg.askRole(await membership.ownApplication(), { role, again });
      const request = await saveRequest(member, { role, state: state === 'refused' ? state : 'pending', reason, undecided });
      if (state !== 'approved' || terms.length === 0) return request;
      await enrolAll(member, role);
    } else await publishRoles(member);

    const added: RoleRequestView = { role, state: 'added', reason: '', undecided: [] };
    // If the user asks for a role that the member already has, a stored request for the other role must not be overwritten.
    return (await storedRequest(participant))?.role === role ? saveRequest(member, added) : added;
  });
}

async function enrolAll(member: Member, role: RoleName): Promise<void> {
  const { participant, closing, changed } = member;
  const { pseudonyms, delegates } = await accountsWithout(participant, role);
  const failures: unknown[] = [];
  // An account without coins for its fee must not hold up the others.
  const defer = (error: unknown) => failures.push(error);
  await participant.membership.enrolAgain(pseudonyms.map(({ index }) => index)).catch(defer);
  for (const delegate of delegates) await enrolDelegate(participant, delegate, closing).catch(defer);
  await publishRoles(member);
  changed('identity', 'people', 'delegates');

  if (failures.length > 0) throw failures[0];
  // Check that every account got the role, because an authority that approved it may have become unreachable since.
  const [left] = (await accountsWithout(participant, role)).all;
  if (left !== undefined) throw roleMissing(left.address, role);
}

/** Returns the enrolled pseudonyms and delegates that lack a role, apart from revoked and ended ones. */
async function accountsWithout(participant: Participant, role: RoleName) {
  const lacking = async <Account extends { readonly address: Hex }>(accounts: readonly Account[]) => {
    const entities = await Promise.all(accounts.map(({ address }) => participant.chain.entity(address)));
    return accounts.filter((_, position) => {
      const entity = entities[position];
      return entity?.revoked === false && (entity.roles & entityRoles[role]) === 0;
    });
  };
  const records = await delegatesIn(participant.documents);
  const pseudonyms = await lacking(participant.pseudonyms);
  const delegates = await lacking(records.filter(({ state }) => state === 'starting' || state === 'working'));
  return { pseudonyms, delegates, all: [...pseudonyms, ...delegates] };
}

/** Reads the member's current roles, and reports them to the app or command that hosts this program. */
async function publishRoles({ participant, host }: Member): Promise<void> {
  if (participant.pseudonyms.length === 0) return;
  await participant.membership.readRoles();
  host.notify('roles', roleNames(participant.applied.roles));
}

async function saveRequest({ participant, changed }: Member, request: RoleRequestView): Promise<RoleRequestView> {
  if (isDeepStrictEqual(request, await storedRequest(participant))) return request;
  await participant.documents.save(requestDocument, { version: 1, request });
  changed('identity');
  return request;
}

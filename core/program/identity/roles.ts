/**
 * Lets an owner become a buyer as well, or a buyer an owner (docs/spec/membership.md). The member asks the network's authorities for the new
 * role, and a background task polls for their decision. Once they approve, all of the member's accounts are enrolled again with that role.
 * This includes the accounts of its delegates, the installations that trade for it on unattended computers.
 */

import { isDeepStrictEqual } from 'node:util';
import { z } from 'zod';
import type { Hex } from '../../base/bytes.ts';
import { say } from '../../base/sentence.ts';
import { enrolDelegate, withMutex } from '../../features/delegates/maintenance.ts';
import { membershipRevoked, roleLabels, roleMissing } from '../../platform/member/home/membership-errors.ts';
import type { OpenHome } from '../../platform/member/home/open-home.ts';
import { delegatesIn } from '../../platform/member/membership/delegate-records.ts';
import { aboutMembership, type MemberContext } from '../../platform/member/work/member-context.ts';
import { type IdentityView, type RoleRequestView, roleRequestView } from '../../platform/operations/identity.ts';
import { type RoleName, roleName } from '../../platform/operations/shapes.ts';
import { entityRoles } from '../../platform/rules/chain/chain-reader.ts';
import { singleDocument } from '../../platform/rules/documents/documents.ts';
import { SLOW_RETRY_MS } from '../../platform/scheduler/retry-policy.ts';
import type { NextRun, Task } from '../../platform/scheduler/task.ts';

const POLL_MS = 5000;

const requestSchema = z.strictObject({ version: z.literal(1), request: roleRequestView });
const requestDocument = singleDocument('role-request', requestSchema);
const storedRequest = async ({ documents }: OpenHome) => (await documents.load(requestDocument))?.request;

const tasks = new WeakMap<MemberContext, Task>();

/** Converts a bit set of roles to a list of role names. Omits roles that the app does not show. */
export function roleNames(roles: number): RoleName[] {
  return roleName.options.filter((role) => (roles & entityRoles[role]) !== 0);
}

/** Starts the task that finishes a request for a role. It also adds the role again if a renewal has dropped it. */
export function maintainRoles(member: MemberContext): void {
  const { openHome, scheduler, host } = member;
  const run = async (): Promise<NextRun> => {
    const before = await storedRequest(openHome);
    if (before === undefined) {
      await publishRoles(member);
      return null;
    }

    const { role, state } = await advanceRoleRequest(member, before.role, false);
    if (state === 'pending') return POLL_MS;
    const body =
      state === 'added' ? say`You can now trade as ${roleLabels[role]}.` : say`Your request to trade as ${roleLabels[role]} was refused.`;
    if (state !== before.state) host.notify('notice', { about: aboutMembership, title: say`Your request for a role was decided`, body });
    return SLOW_RETRY_MS;
  };
  tasks.set(member, scheduler.add({ name: 'roles', run, topics: ['identity'], isInterruptible: true }).start());
}

/** Asks for a role, and enrols it if it is approved. Safe to repeat. @throws AppError `DELEGATE_CANNOT` */
export function addRole(member: MemberContext, role: RoleName, again = false): Promise<RoleRequestView> {
  return advanceRoleRequest(member, role, again).finally(() => tasks.get(member)?.wake(POLL_MS));
}

/** Returns the member's request for a role, unless there is none or the role has already been added. */
export async function openRoleRequest(member: MemberContext): Promise<IdentityView['roleRequest']> {
  const request = await storedRequest(member.openHome);
  if (request === undefined || request.state === 'added') return undefined;
  return { ...request, problem: tasks.get(member)?.blockingError ?? null };
}

/** Takes a request one step further: asks the authorities, and enrols the role once they approve. */
function advanceRoleRequest(member: MemberContext, role: RoleName, again: boolean): Promise<RoleRequestView> {
  const { openHome } = member;
  const { membership, pkg } = openHome;
  return withMutex(openHome, async () => {
    const terms = await membership.terms();
    if (terms.length > 0 && terms.every(({ isRevoked }) => isRevoked)) throw membershipRevoked();
    if (terms.length === 0 || (await accountsWithout(openHome, role)).all.length > 0) {
      const { state, reason, undecided } = await pkg.askRole(await membership.ownApplication(), { role, again });
      const request = await saveRequest(member, { role, state: state === 'refused' ? state : 'pending', reason, undecided });
      if (state !== 'approved' || terms.length === 0) return request;
      await enrolAll(member, role);
    } else await publishRoles(member);

    const added: RoleRequestView = { role, state: 'added', reason: '', undecided: [] };
    // If the user asks for a role that the member already has, a stored request for the other role must not be overwritten.
    return (await storedRequest(openHome))?.role === role ? saveRequest(member, added) : added;
  });
}

async function enrolAll(member: MemberContext, role: RoleName): Promise<void> {
  const { openHome, closing, changed } = member;
  const { pseudonyms, delegates } = await accountsWithout(openHome, role);
  const failures: unknown[] = [];
  // An account without coins for its fee must not hold up the others.
  const collectFailure = (error: unknown) => failures.push(error);
  await openHome.membership.enrolAgain(pseudonyms.map(({ index }) => index)).catch(collectFailure);
  for (const delegate of delegates) await enrolDelegate(openHome, delegate, closing).catch(collectFailure);
  await publishRoles(member);
  changed('identity', 'people', 'delegates');

  if (failures.length > 0) throw failures[0];
  // Check that every account got the role, because an authority that approved it may have become unreachable since.
  const [left] = (await accountsWithout(openHome, role)).all;
  if (left !== undefined) throw roleMissing(left.address, role);
}

/** Returns the enrolled pseudonyms and delegates that lack a role, apart from revoked and ended ones. */
async function accountsWithout(openHome: OpenHome, role: RoleName) {
  const lacking = async <Account extends { readonly address: Hex }>(accounts: readonly Account[]) => {
    const entities = await Promise.all(accounts.map(({ address }) => openHome.chain.entity(address)));
    return accounts.filter((_, position) => {
      const entity = entities[position];
      return entity?.revoked === false && (entity.roles & entityRoles[role]) === 0;
    });
  };
  const records = await delegatesIn(openHome.documents);
  const pseudonyms = await lacking(openHome.pseudonyms);
  const delegates = await lacking(records.filter(({ state }) => state === 'starting' || state === 'working'));
  return { pseudonyms, delegates, all: [...pseudonyms, ...delegates] };
}

/** Reads the member's current roles, and reports them to the app or command that hosts this program. */
async function publishRoles({ openHome, host }: MemberContext): Promise<void> {
  if (openHome.pseudonyms.length === 0) return;
  await openHome.membership.readRoles();
  host.notify('roles', roleNames(openHome.applied.roles));
}

async function saveRequest({ openHome, changed }: MemberContext, request: RoleRequestView): Promise<RoleRequestView> {
  if (isDeepStrictEqual(request, await storedRequest(openHome))) return request;
  await openHome.documents.save(requestDocument, { version: 1, request });
  changed('identity');
  return request;
}

/** Answers the operations on a member's membership, pseudonyms and coins. */

import { z } from 'zod';
import { isAppError } from '../../../base/app-error.ts';
import type { IdentityView } from '../../../operations/identity.ts';
import type { RoleName } from '../../../operations/shapes.ts';
import { entityRoles } from '../../../sharing/chain-reader.ts';
import type { CallContext } from '../../hosting/link.ts';
import type { Answers, Member } from '../member.ts';
import { whileOnline } from '../member.ts';

const statusDocument = 'identity-status';
const statusSchema = z.strictObject({
  version: z.literal(1),
  state: z.enum(['pending', 'approved', 'refused', 'revoked']),
  reason: z.string().max(500),
  undecided: z.array(z.string()).exactOptional(),
});

/** Returns the profile's membership status and pseudonyms. */
export async function identityGet(member: Member): Promise<IdentityView> {
  const { participant, chain } = member;
  const { applicationId, roles } = participant.applied;
  const isEnrolled = participant.pseudonyms.length > 0;
  const isRevoked = isEnrolled && (await whileOnline(() => areRevoked(member), false));
  const status = applicationId === null ? undefined : await applicationStatus(member, isRevoked);
  const state = isRevoked || status?.state === 'revoked' ? 'revoked' : isEnrolled ? 'enrolled' : (status?.state ?? 'not-applied');
  return {
    state,
    reason: status?.reason ?? '',
    ...(state === 'pending' && status?.undecided && { undecided: status.undecided }),
    roles: roleNames(roles),
    pseudonyms: await Promise.all(
      participant.pseudonyms.map(async ({ index, address }) => ({
        index,
        address,
        balance: await whileOnline(async () => String(await chain.balance(address)), null),
        credit: await whileOnline(async () => String(await chain.credit(address)), null),
      })),
    ),
  };
}

/** Whether all of the profile's pseudonyms are revoked on the chain. */
async function areRevoked({ participant, chain }: Member): Promise<boolean> {
  return (await Promise.all(participant.pseudonyms.map(({ address }) => chain.isRevoked(address)))).every(Boolean);
}

/** Returns the status of the membership application. If the PKG is unreachable, returns the last known status. */
async function applicationStatus({ participant }: Member, isRevoked: boolean): Promise<z.infer<typeof statusSchema>> {
  const known = await participant.documents.load(statusDocument, statusSchema);
  // Once a profile is enrolled, the chain shows whether the profile is revoked. So the program needs the PKG only to learn the reason for a
  // revocation.
  const isSettled = participant.pseudonyms.length > 0 && (!isRevoked || known?.state === 'revoked');
  if (known !== undefined && isSettled) return known;
  try {
    const { state, reason, companies } = await participant.membership.application();
    const undecided = companies.filter((company) => (company.state ?? 'pending') === 'pending').map(({ name }) => name);
    const status = { version: 1, state, reason, ...(companies.length > 1 && { undecided }) } as const;
    if (JSON.stringify(status) !== JSON.stringify(known)) await participant.documents.save(statusDocument, statusSchema, status);
    return status;
  } catch (error) {
    if (!isAppError(error, 'SERVICE_UNREACHABLE')) throw error;
    return known ?? { version: 1, state: 'pending', reason: '' };
  }
}

/** Applies for membership. Only the PKG's operator sees the real name. */
export async function identityApply(
  member: Member,
  { realName, contact, roles }: { readonly realName: string; readonly contact: string; readonly roles: readonly RoleName[] },
): Promise<IdentityView> {
  await member.participant.membership.apply({ name: realName, contact, roles: roles.reduce((bits, role) => bits | entityRoles[role], 0) });
  member.changed('identity');
  return identityGet(member);
}

export async function identityEnrol(member: Member, count: number, { onProgress }: CallContext): Promise<IdentityView> {
  onProgress({ step: 'enrol', fraction: null });
  await member.participant.membership.enrol(count);
  member.changed('identity', 'people');
  return identityGet(member);
}

/** Withdraws the coins that the market contract holds for a pseudonym, and sends them to the address `to`. */
export async function identityWithdraw({ participant }: Member, index: number, to: string): Promise<{ blockNumber: number }> {
  const { blockNumber } = await participant.withdraw(participant.keysOf(index).account, to);
  return { blockNumber };
}

/** Converts a bit set of roles to a list of role names. Omits roles that the window does not show. */
export function roleNames(roles: number): RoleName[] {
  return (['owner', 'consumer'] as const).filter((role) => (roles & entityRoles[role]) !== 0);
}

export function identityAnswers(member: Member): Answers<'identity.'> {
  return {
    'identity.get': () => identityGet(member),
    'identity.apply': (request) => identityApply(member, request),
    'identity.enrol': ({ count }, context) => identityEnrol(member, count, context),
    'identity.withdraw': ({ pseudonymIndex, to }) => identityWithdraw(member, pseudonymIndex, to),
  };
}

/**
 * Handles the `identity.*` operations, with which a user applies for membership, enrols and renews pseudonyms, and withdraws coins.
 * Pseudonyms are the member's accounts on the chain.
 * They can be enrolled once the network's authorities, which together form its key service (PKG), have approved the application.
 */

import { z } from 'zod';
import { viewOfError } from '../../platform/hosting/link.ts';
import { admissionRefusal, holdAdmission } from '../../platform/member/home/held-admission.ts';
import { joinedName } from '../../platform/member/home/member-authorities.ts';
import { delegateWarning } from '../../platform/member/home/membership-errors.ts';
import { type Handlers, type MemberContext, whileOnline } from '../../platform/member/work/member-context.ts';
import type { Caller } from '../../platform/member/work/progress.ts';
import type { AdmissionView, IdentityView } from '../../platform/operations/identity.ts';
import { roleName } from '../../platform/operations/shapes.ts';
import { entityRoles } from '../../platform/rules/chain/chain-reader.ts';
import { singleDocument } from '../../platform/rules/documents/documents.ts';
import { isTransient } from '../../platform/scheduler/retry-policy.ts';
import { addRole, openRoleRequest, roleNames } from './roles.ts';

const statusSchema = z.strictObject({
  version: z.literal(1),
  state: z.enum(['pending', 'approved', 'refused', 'revoked']),
  reason: z.string().max(500),
  undecided: z.array(z.string()).exactOptional(),
});
const statusDocument = singleDocument('identity-status', statusSchema);
type Status = z.infer<typeof statusSchema>;
const pending: Status = { version: 1, state: 'pending', reason: '' };

/**
 * Describes the membership, with the balance and expiry of each pseudonym.
 * While the network is down, the app's window gets the stored state, but a command gets the chain's error.
 * For a command, the application's status is not refreshed here, because commands ask the authorities themselves.
 */
async function identityView(member: MemberContext, { readsFresh, throwsEveryError, skipsDetails }: Caller): Promise<IdentityView> {
  const { openHome } = member;
  const { applied, membership } = openHome;
  const readOrFallback = <Result, Other>(question: () => Promise<Result>, otherwise: Other) =>
    throwsEveryError ? question() : whileOnline(question, otherwise);
  const terms = await readOrFallback(() => membership.terms(), []);
  if (openHome.delegate !== undefined) await readOrFallback(() => membership.readRoles(), undefined);

  const isEnrolled = openHome.pseudonyms.length > 0;
  const isRevoked = terms.length > 0 && terms.every((term) => term.isRevoked);
  const stored = await openHome.documents.load(statusDocument);
  const status = applied.applicationId === null || skipsDetails ? stored : await applicationStatus(member, stored, isRevoked);
  const unsent = await membership.unsent();
  const applicationState = status?.state ?? (openHome.applied.applicationId !== null ? 'pending' : unsent ? 'sending' : 'not-applied');
  const state = isRevoked || status?.state === 'revoked' ? 'revoked' : isEnrolled ? 'enrolled' : applicationState;

  // For a user who is not enrolled yet, the window asks the chain only if the chain has answered recently.
  // Otherwise the window would show an outdated state while it waits.
  const mayAskChain = !isEnrolled && (readsFresh || (await openHome.connection.recentView()).chain.state === 'working');
  const isOffline = !throwsEveryError && openHome.connection.view().chain.state === 'down';
  const coins = isOffline ? [] : await readOrFallback(() => openHome.balances(openHome.pseudonyms.map(({ address }) => address)), []);
  const problem = openHome.delegate === undefined ? membership.problem?.error : delegateWarning(terms, openHome.clock.nowMs());
  const roleRequest = await openRoleRequest(member);

  return {
    state,
    reason: status?.reason ?? '',
    ...(state === 'sending' && unsent && { unsent: { realName: unsent.name, contact: unsent.contact } }),
    ...(state === 'pending' && status?.undecided && { undecided: status.undecided }),
    ...(await admissionProblemIn(member, state)),
    roles: roleNames(openHome.applied.roles),
    ...(roleRequest && { roleRequest }),
    pseudonyms: openHome.pseudonyms.map(({ index, address }, position) => {
      const term = terms.find((candidate) => candidate.index === index);
      const held = coins[position];
      const [balance, credit] = held === undefined ? [null, null] : [String(held.coins), String(held.credit)];
      return { index, address, balance, credit, expires: term?.expires ?? null, isRevoked: term?.isRevoked ?? false };
    }),
    isRestorable: mayAskChain && (await readOrFallback(() => wasEnrolled(member), false)),
    isRenewalDue: (await readOrFallback(() => membership.due(), [])).length > 0,
    problem: problem === undefined ? null : viewOfError(problem),
  };
}

/**
 * Returns why the authorities refused the admission, the advance approval that came with an invitation.
 * The refusal is shown only while the application is pending.
 */
async function admissionProblemIn(
  { openHome }: MemberContext,
  state: IdentityView['state'],
): Promise<Pick<IdentityView, 'admissionProblem'>> {
  const refusal = state === 'pending' ? await admissionRefusal(openHome.documents) : undefined;
  return refusal === undefined ? {} : { admissionProblem: viewOfError(refusal) };
}

/**
 * Whether the first pseudonym of the recovery phrase is enrolled on the chain.
 * If the local index of the chain is not built yet, this does not wait for it.
 */
async function wasEnrolled({ openHome: { index, chain, keysOf } }: MemberContext): Promise<boolean> {
  const { address } = keysOf(0).account;
  return index.status().checkedAtMs === null ? index.isEnrolled(address) : (await chain.entity(address)) !== null;
}

/** Returns the status of the membership application. If the PKG is unreachable, returns the last known status. */
async function applicationStatus({ openHome }: MemberContext, known: Status | undefined, isRevoked: boolean): Promise<Status> {
  // The chain shows whether an enrolled member is revoked, so the PKG is asked only for the reason.
  const isSettled = openHome.pseudonyms.length > 0 && (!isRevoked || known?.state === 'revoked');
  if (known !== undefined && isSettled) return known;
  if (openHome.connection.view().authorities.state === 'down') return known ?? pending;

  try {
    const { state, reason, companies } = await openHome.membership.application();
    const undecided = companies.filter((company) => (company.state ?? 'pending') === 'pending').map(({ name }) => name);
    const status = { version: 1, state, reason, ...(companies.length > 1 && { undecided }) } as const;
    if (JSON.stringify(status) !== JSON.stringify(known)) await openHome.documents.save(statusDocument, status);
    return status;
  } catch (error) {
    if (!isTransient(error)) throw error;
    return known ?? pending;
  }
}

export function identityHandlers(member: MemberContext): Handlers<'identity.'> {
  const { openHome, changed } = member;
  const { membership } = openHome;
  const admissionView = async (status: AdmissionView) => ({ ...status, ...(await admissionProblemIn(member, status.state)) });
  return {
    'identity.get': (_, context) => identityView(member, context),
    'identity.stored': async () => {
      const { applied, pseudonyms, delegate } = openHome;
      return { ...applied, realName: await joinedName(openHome.documents), pseudonyms, ...(delegate && { delegate }) };
    },
    'identity.application': async () => admissionView(await membership.application()),
    'identity.startingCoins': () => openHome.pkg.startingCoins(),
    'identity.apply': async ({ realName, contact, roles = roleName.options, admission }) => {
      const person = { name: realName, contact, roles: roles.reduce((bits, role) => bits | entityRoles[role], 0) };
      const onChange = () => changed('identity');
      return admissionView(await membership.apply(person, onChange, admission).finally(onChange));
    },
    'identity.addAdmission': async ({ admission }) => {
      if (openHome.pseudonyms.length === 0) await holdAdmission(openHome.documents, admission);
      return {};
    },
    'identity.addRole': ({ role, again }, { onProgress }) => {
      onProgress({ step: 'apply', fraction: null });
      return addRole(member, role, again);
    },
    'identity.enrol': async ({ count }, { onProgress }) => {
      onProgress({ step: 'enrol', fraction: null });
      openHome.prepareToSign();
      await membership.enrol(count).finally(() => changed('identity', 'people'));
      return { pseudonyms: openHome.pseudonyms };
    },
    'identity.renew': async ({ pseudonymIndex }, { onProgress }) => {
      onProgress({ step: 'enrol', fraction: null });
      const indices = openHome.pseudonyms.map(({ index }) => index).filter((index) => index === (pseudonymIndex ?? index));
      const renewed = await membership.renew(indices).finally(() => changed('identity', 'catalogue'));
      const terms = (await membership.terms()).filter(({ index }) => indices.includes(index));
      return { pseudonyms: terms.map((term) => ({ ...term, isRenewed: renewed.includes(term.index) })) };
    },
    'identity.withdraw': async ({ pseudonymIndex, to }, { onProgress }) => {
      const { account } = openHome.keysOf(pseudonymIndex);
      const wei = String(await openHome.credit(account.address));
      if (wei === '0') return { wei, blockNumber: null };
      onProgress({ step: 'withdraw', fraction: null, note: { wei } });
      return { wei, blockNumber: (await openHome.withdraw(account, to)).blockNumber };
    },
  };
}

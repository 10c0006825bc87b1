/**
 * Maintains a membership in the background. It polls a pending application, and enrols the member's pseudonyms (its accounts on the chain)
 * once the application is approved. Enrolments expire, so it also renews them in time, and notifies the user if that fails.
 */

import { aborted } from 'node:util';
import { AppError, isAppError } from '../../../../base/app-error.ts';
import { listed, type Sentence, say } from '../../../../base/sentence.ts';
import { SLOW_RETRY_MS } from '../../../scheduler/retry-policy.ts';
import type { NextRun } from '../../../scheduler/task.ts';
import { aboutMembership, type MemberContext } from '../../work/member-context.ts';

const POLL_MS = 5_000;
/** The pause after a refusal or a failed renewal, and between two checks of the expiry dates. */
const SLOW_MS = 60_000;

/** Starts the two background tasks that follow the application and renew the enrolments. */
export function maintainMembership(member: MemberContext): void {
  const { openHome, scheduler } = member;
  const { membership } = openHome;
  const apply = openHome.pseudonyms.length > 0 ? () => applyToNewAuthorities(member) : admissionPoll(member);
  // Start after a pause, because an authority (a service that admits members) needs a moment after joining the network before it answers
  // requests.
  scheduler.add({ name: 'application', run: apply, isInterruptible: true }).start(POLL_MS);

  const renew = async () => {
    await renewIfDue(member, SLOW_RETRY_MS);
    if (membership.problem !== undefined) throw membership.problem.error;
    return SLOW_MS;
  };
  scheduler.add({ name: 'membership', run: renew, topics: ['identity'], isInterruptible: true }).start();
}

/** Renews the enrolments that are due, before other work begins. Aborting `signal` ends the wait, but the renewal continues. */
export async function renewFirst(member: MemberContext, signal: AbortSignal): Promise<void> {
  await Promise.race([renewIfDue(member, SLOW_MS), aborted(signal, member)]);
  signal.throwIfAborted();
}

/**
 * Renews the pseudonyms that are due, unless an attempt failed within the last `pauseMs`. The user is notified of a failure.
 * The failure is not thrown, because the work that follows may not need a valid enrolment.
 */
export async function renewIfDue(member: MemberContext, pauseMs: number): Promise<void> {
  const { openHome, changed } = member;
  const { membership, clock } = openHome;
  if (Math.abs(clock.nowMs() - (membership.problem?.atMs ?? 0)) < pauseMs) return;
  try {
    if ((await membership.due()).length === 0) {
      // Nothing is due, so clear an earlier renewal error.
      // Another installation may have renewed the pseudonyms, or the operator may have revoked them.
      if (membership.problem?.error.code !== 'IDENTITY_NOT_RENEWED') return;
      membership.problem = undefined;
    } else await membership.renew();
    changed('identity', 'catalogue');
  } catch (error) {
    if (!isAppError(error)) throw error;
    // Screens and commands report an unreachable chain by themselves.
    if (error.code === 'IDENTITY_NOT_RENEWED') notifyProblem(member, say`Your membership was not renewed`, error);
  }
}

/** Stores the error for the screens. Only a new error causes a notification and a line in the log. */
function notifyProblem({ openHome: { membership, clock }, host, changed }: MemberContext, title: Sentence, error: AppError): void {
  // Errors are compared without their `what` sentence, because it may name the time of the attempt.
  const keyOf = ({ data, text }: AppError) => `${data?.reason} ${text.consequence} ${text.remedy}`;
  const isNew = membership.problem === undefined || keyOf(membership.problem.error) !== keyOf(error);
  membership.problem = { error, atMs: clock.nowMs() };
  changed('identity');
  if (!isNew) return;
  host.log(`${error.code} ${error.message}`);
  host.notify('notice', { about: aboutMembership, title, body: listed([error.sentences.consequence, error.sentences.remedy], ' ') });
}

/** Enrols the first pseudonyms of an approved member. Returns whether that is news for the user. */
export function enrolFirst({ openHome, changed }: MemberContext): Promise<boolean> {
  return openHome.membership.enrolFirst().finally(() => changed('identity', 'people'));
}

/**
 * Enrols the member if its application is approved, for a command that handles an invitation.
 * Returns false while the application is pending, and throws if it was refused or revoked.
 */
export async function enrolIfApproved(member: MemberContext): Promise<boolean> {
  const { state } = await member.openHome.membership.application();
  if (state === 'pending') return false;
  if (state !== 'approved')
    throw new AppError('INVITATION_NEEDS_MEMBERSHIP', {
      what: 'The network has refused or revoked your membership.',
      consequence: 'The invitation is stored, but no data arrives.',
      remedy: 'Ask the operator of the network for the reason.',
    });
  await enrolFirst(member);
  return true;
}

/** Returns a task's step that sends a saved application, and polls its status until the member has pseudonyms. */
function admissionPoll(member: MemberContext): () => Promise<NextRun> {
  const { openHome, host } = member;
  let lastState = 'pending';
  return async () => {
    if (openHome.pseudonyms.length > 0) return null;
    if ((await openHome.membership.unsent()) !== undefined)
      await openHome.membership.ownApplication().finally(() => member.changed('identity'));
    if (openHome.applied.applicationId === null) return POLL_MS;

    const { state, companies } = await openHome.membership.application();
    if (state !== lastState || companies.length > 1) member.changed('identity');
    lastState = state;
    if (state !== 'approved') return state === 'pending' ? POLL_MS : SLOW_MS;

    const isNew = await enrolFirst(member).catch((error: unknown) => {
      // Treat a partial enrolment as a success, because one pseudonym with coins is enough to trade.
      if (isAppError(error) && openHome.pseudonyms.length > 0) return true;
      if (!isAppError(error, 'CHAIN_INSUFFICIENT_FUNDS')) throw error;
      notifyProblem(member, say`Your pseudonyms need coins`, error);
      return false;
    });
    const body = say`Your application to ${openHome.network.name} is approved.`;
    if (isNew) host.notify('notice', { about: aboutMembership, title: say`You are a member`, body });
    return POLL_MS;
  };
}

/** Sends the application to authorities that joined the network later. Asking for the application's status does that. */
async function applyToNewAuthorities({ openHome }: MemberContext): Promise<NextRun> {
  if (openHome.network.serial > 1 && openHome.applied.applicationId !== null) await openHome.membership.application();
  return null;
}

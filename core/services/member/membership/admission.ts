/**
 * Polls the status of a profile's membership application.
 * Once the operator approves the application, the program enrols the profile and notifies the user.
 */
import { setTimeout as delay } from 'node:timers/promises';
import { isAppError } from '../../../base/app-error.ts';
import { say } from '../../../base/sentence.ts';
import type { Member, Notice } from '../member.ts';

const LOOK_MS = 5_000;
/** A refused application is polled less often, because the operator rarely approves it later. */
const LOOK_REFUSED_MS = 60_000;

/** Enrols the first pseudonyms of an approved profile. Returns false if the profile already has pseudonyms. */
export async function enrolFirst({ participant, changed }: Member): Promise<boolean> {
  const isNew = await participant.membership.enrolFirst();
  changed('identity', 'people');
  return isNew;
}

/**
 * Polls the application's status until the profile has pseudonyms or `signal` aborts.
 * If the profile is already enrolled, this function only sends the profile's application to any new authorities.
 */
export async function awaitAdmission(member: Member): Promise<void> {
  const { participant, host, closing: signal } = member;
  const { log } = host;
  const approved: Notice = {
    about: { kind: 'membership', id: '', side: 'owner' },
    title: say`You are a member`,
    body: say`Your application to ${participant.network.name} is approved. You can trade now.`,
  };
  if (participant.pseudonyms.length > 0) return applyToNewAuthorities(member, log, signal);
  let known = 'pending';
  let lastFailure = '';
  while (participant.pseudonyms.length === 0) {
    try {
      await delay(known === 'pending' || known === 'approved' ? LOOK_MS : LOOK_REFUSED_MS, undefined, { signal });
      if (participant.applied.applicationId === null) continue;
      const { state, companies } = await participant.membership.application();
      if (state !== known || companies.length > 1) member.changed('identity');
      known = state;
      if (state === 'approved' && (await enrolFirst(member))) host.tell('notice', approved);
    } catch (error) {
      if (signal.aborted) return;
      if (!isAppError(error)) throw error;
      if (error.code !== lastFailure) log(`enrolment failed, will retry: ${error.code} ${error.text.what}`);
      lastFailure = error.code;
    }
  }
}

/**
 * Sends the profile's application to the authorities that joined the network after the profile had applied.
 * Asking for the application's status is enough, because that query also sends the application to those authorities.
 */
async function applyToNewAuthorities({ participant }: Member, log: (line: string) => void, signal: AbortSignal): Promise<void> {
  if (participant.network.serial === 1 || participant.applied.applicationId === null) return;
  try {
    // Wait first, because a new authority needs a moment before it answers requests.
    await delay(LOOK_MS, undefined, { signal });
    await participant.membership.application();
  } catch (error) {
    if (signal.aborted) return;
    if (!isAppError(error)) throw error;
    log(`applying to new authorities failed, retrying at the next unlock: ${error.code} ${error.text.what}`);
  }
}

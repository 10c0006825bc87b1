/**
 * Builds the errors that a user sees when joining a network or renewing a membership fails. A member trades under pseudonyms, and each
 * needs an *enrolment*: a statement with an expiry date, signed by the network's key service (PKG). Some errors concern a *delegate*, a
 * separate installation that uses one pseudonym on an unattended computer, and whose enrolment only its member can renew.
 */
import { AppError } from '../../../base/app-error.ts';
import type { Hex } from '../../../base/bytes.ts';
import { listed, type Sentence, say } from '../../../base/sentence.ts';
import { enrolmentBatchMax } from '../../rules/membership/enrolment.ts';

const DELEGATE_WARNING_SECONDS = 60 * 86_400;
export const roleLabels = { owner: say`owner`, consumer: say`buyer` };

export function notApplied(): AppError {
  return new AppError('IDENTITY_NOT_APPLIED', {
    what: 'You have not applied for membership in this network yet.',
    consequence: 'Until you apply, you cannot get an account (pseudonym) in this network.',
    remedy: 'First apply for membership under your name. The operator has to approve the application only once.',
  });
}

/** The error for an application that is saved but not sent. It keeps the code of `cause`, because retries and scripts rely on that code. */
export function applicationUnsent(cause: AppError): AppError {
  const isSilent = cause.code === 'SERVICE_UNREACHABLE';
  const retry = say`The app and "vouchsafe run" send it again by themselves, and so does "vouchsafe identity show".`;
  const remedy = isSilent
    ? say`If this continues, open Connection in Settings, or run "vouchsafe status", to see which service does not answer.`
    : cause.sentences.remedy;
  return new AppError(
    cause.code,
    {
      what: cause.sentences.what,
      consequence: say`Your application is saved on this computer, but the network has not confirmed it.`,
      remedy: listed([retry, remedy], ' '),
    },
    { data: { ...cause.data, isApplicationSaved: true }, cause },
  );
}

export function batchInvalid(count: number): AppError {
  return new AppError(
    'IDENTITY_BATCH_INVALID',
    {
      what: say`The operator registers 1 to ${enrolmentBatchMax} accounts (pseudonyms) at a time, not ${count}.`,
      consequence: 'No pseudonym was enrolled.',
      remedy: 'Ask for fewer accounts at a time, and repeat the step for the rest.',
    },
    { data: { count } },
  );
}

export function membershipLost(cause: AppError): AppError {
  return new AppError(
    'PKG_NOT_APPROVED',
    {
      what: 'The restored network has lost your membership.',
      consequence: 'Vouchsafe has applied again for your membership. Your accounts (pseudonyms) and your data stay the same.',
      remedy: 'Ask the operator to approve your application, and to send your starting coins again.',
    },
    { cause },
  );
}

export function delegateEnrolmentLost(): AppError {
  return new AppError('IDENTITY_NOT_LIVE', {
    what: 'The network was restored from a backup, and has lost the registration of this delegate.',
    consequence: 'Sources keep collecting, but nothing is traded.',
    remedy: 'The member who created this delegate must unlock the app, or run "vouchsafe network reconcile" in the member\'s own home.',
  });
}

/** The error for a pseudonym without a valid enrolment in `role`. `cause` says what the enrolment lacks, or why it was not renewed. */
export function notLive(address: Hex, role: keyof typeof roleLabels, cause?: AppError): AppError {
  return new AppError(
    'IDENTITY_NOT_LIVE',
    {
      what:
        cause?.sentences.what ??
        say`The account (pseudonym) ${address} is not registered as ${roleLabels[role]}, or its registration has ended.`,
      consequence: 'Nothing was proved and nothing was sent.',
      remedy:
        cause?.sentences.remedy ?? say`Use an account that is registered as ${roleLabels[role]}, or ask the operator to approve this role.`,
    },
    { data: { pseudonym: address, role }, cause },
  );
}

export function roleMissing(address: Hex, role: keyof typeof roleLabels): AppError {
  return new AppError('ROLE_MISSING', {
    what: say`The account (pseudonym) ${address} is not registered as ${roleLabels[role]}.`,
    consequence: 'The membership stays as it is.',
    remedy:
      'Add the role under "Identity and coins" in Settings, or with `vouchsafe identity add-role` in the home that has your recovery phrase.',
  });
}

/**
 * The error for pseudonyms that lack the coins for their enrolment fee.
 * `left` is the number of requested pseudonyms that are still not enrolled.
 */
export function enrolmentUnfunded(addresses: readonly Hex[], left: number): AppError {
  return unfunded(addresses, say`Accounts (pseudonyms) that are not registered yet: ${left}.`, { left });
}

export function renewalUnfunded(addresses: readonly Hex[]): AppError {
  return unfunded(addresses, say`Nothing was sent.`, {});
}

function unfunded(addresses: readonly Hex[], consequence: Sentence, data: { readonly left?: number }): AppError {
  return new AppError(
    'CHAIN_INSUFFICIENT_FUNDS',
    {
      what: say`Each of your accounts (pseudonyms) pays its own fee on this chain. These addresses need coins: ${addresses.join(', ')}.`,
      consequence,
      remedy:
        'Ask the operator to send coins to each address, then repeat the step. Avoid sending the coins from another of your accounts, because others could then see that both accounts are yours.',
    },
    { data: { account: addresses[0] ?? null, accounts: addresses.join(' '), ...data } },
  );
}

export function membershipRevoked(): AppError {
  return new AppError('REQUEST_ENROLMENT_REVOKED', {
    what: 'The registration of this account (pseudonym) in the network was revoked.',
    consequence: 'Nothing was sent.',
    remedy: "Ask the network's operator for the reason.",
  });
}

/** The error for a delegate whose enrolment ends soon or has ended. `expires` is the last valid second of the enrolment. */
export function delegateExpiring(expires: number): AppError {
  const day = new Date(1000 * expires).toISOString().slice(0, 10);
  return new AppError('DELEGATE_EXPIRING', {
    what: say`The last day of this delegate's registration in the network is ${day}. The member for whom the delegate acts has not renewed it.`,
    consequence: 'After that day, its feeds, listings and subscriptions stop trading.',
    remedy: "Open the member's profile in the app, or run `vouchsafe delegate renew` on the member's home.",
  });
}

/** Returns the warning for a delegate whose only enrolment was revoked, or ends soon. */
export function delegateWarning([term]: readonly { expires: number; isRevoked: boolean }[], nowMs: number): AppError | undefined {
  if (term?.isRevoked)
    return new AppError('DELEGATE_REVOKED', {
      what: 'This delegate was ended by its member, or revoked by the operator.',
      consequence: 'It cannot start trades. The data in its home stays readable.',
      remedy: 'Create a new delegate. In the app, end this one under "Identity and coins" in Settings, and choose "Start again".',
    });
  return term !== undefined && term.expires - nowMs / 1000 < DELEGATE_WARNING_SECONDS ? delegateExpiring(term.expires) : undefined;
}

export function clocksDiffer(): AppError {
  return new AppError('PKG_ENROLMENT_INVALID', {
    what: "The network did not extend the membership, because the operator's clock differs from the clock of this computer or of the chain.",
    consequence: 'Nothing was sent.',
    remedy: "Check this computer's date. If it is right, tell the operator of the network.",
  });
}

/** The error for a failed renewal. `ends` holds the last valid second of each enrolment. It is empty for a revoked member. */
export function notRenewed(cause: AppError, ends: readonly number[], nowMs: number): AppError {
  return new AppError(
    'IDENTITY_NOT_RENEWED',
    {
      what: say`Your membership was not renewed. ${cause.sentences.what}`,
      consequence:
        ends.length === 0 ? 'You cannot start trades. Your data and coins stay yours.' : describeEnd(1000 * Math.min(...ends), nowMs),
      remedy: cause.sentences.remedy,
    },
    { data: { ...cause.data, reason: cause.code }, cause },
  );
}

function describeEnd(endMs: number, nowMs: number): Sentence {
  const day = new Date(endMs).toISOString().slice(0, 10);
  return endMs < nowMs
    ? say`It ended on ${day}. Until it is renewed, you cannot start trades and your listings are hidden. Your data and coins stay yours.`
    : say`It ends on ${day}. After that day you cannot start trades, and your listings are hidden.`;
}

/**
 * Declares the calls with which a user applies for membership, enrols and renews pseudonyms, and withdraws coins. A pseudonym is one of the
 * member's accounts on the chain. It can trade while it is enrolled, that is, while the authorities (one service for each company that runs
 * the network) certify that it belongs to a known member. A home is the folder with a member's keys and data.
 * Each call has a request schema and a response schema. The app runs `vault` calls in the process that holds the member's keys.
 * Its windows cannot make `noWindow` calls. See operation.ts for the details.
 */

import { z } from 'zod';
import { admissionSchema } from '../rules/membership/admission.ts';
import { applicationStates } from '../rules/membership/enrolment.ts';
import { noWindow, vault } from './operation.ts';
import { address, applicationIdText, errorView, line, nothing, roleName, seconds, wei } from './shapes.ts';

const pseudonymView = z.strictObject({ index: z.int(), address });
/**
 * A pseudonym with its state on the chain. `expires` is the last valid second of its enrolment.
 * A field is null while its value cannot be read from the chain.
 */
const accountView = pseudonymView.extend({
  balance: wei.nullable(),
  credit: wei.nullable(),
  expires: seconds.nullable(),
  isRevoked: z.boolean(),
});
/**
 * The member's request for a further role, as owner or buyer.
 * `added` means that the chain lists the role for all its pseudonyms, including those of its unattended installations (delegates).
 */
export const roleRequestView = z.strictObject({
  role: roleName,
  state: z.enum(['pending', 'refused', 'added']),
  /** Why the role was refused. */
  reason: line(500),
  /** The companies that have not decided. If a pending request has none, only the enrolments are missing. */
  undecided: z.array(line(80)),
});
export type RoleRequestView = z.infer<typeof roleRequestView>;

export const identityView = z.strictObject({
  /** `sending`: the application is saved in the home, and the authorities have not confirmed it. */
  state: z.enum(['not-applied', 'sending', 'pending', 'approved', 'refused', 'revoked', 'enrolled']),
  reason: line(500),
  /** What the user has typed, in the state `sending`. */
  unsent: z.strictObject({ realName: line(200), contact: line(300) }).exactOptional(),
  /** The companies that have not yet decided on a pending application. Absent if the network has one authority. */
  undecided: z.array(line(80)).exactOptional(),
  /** Why the invitation has not admitted a pending applicant. The application then waits for the operator. */
  admissionProblem: errorView.exactOptional(),
  roles: z.array(roleName),
  /** A further role that is not added yet. `problem` says why the background work cannot finish it. */
  roleRequest: roleRequestView.extend({ problem: errorView.nullable() }).exactOptional(),
  pseudonyms: z.array(accountView),
  /** Whether a restore is possible: the home has no pseudonym, but the chain knows one that derives from its recovery phrase. */
  isRestorable: z.boolean(),
  /** Whether a pseudonym is about to expire, or has expired, and is not renewed yet. */
  isRenewalDue: z.boolean(),
  /** Why the application is not confirmed, or why the last automatic enrolment or renewal failed. */
  problem: errorView.nullable(),
});
export type IdentityView = z.infer<typeof identityView>;

/** The authorities' decision on the application. `roles` is a bit mask. A company's `state` is null if the company did not answer. */
const admissionView = z.object({
  applicationId: applicationIdText,
  state: z.enum(applicationStates),
  roles: z.int(),
  reason: line(500),
  needed: z.int(),
  companies: z.array(z.strictObject({ name: line(80), state: z.enum(applicationStates).nullable() })).readonly(),
  /** Why the invitation has not admitted the applicant. */
  admissionProblem: errorView.exactOptional(),
});
export type AdmissionView = z.infer<typeof admissionView>;

export const identityOperations = {
  'identity.get': vault.query(nothing, identityView, ['identity']),
  /** Returns the membership as the home has stored it. `roles` is a bit mask. This query needs no network. */
  'identity.stored': noWindow.query(
    nothing,
    z.strictObject({
      applicationId: applicationIdText.nullable(),
      roles: z.int(),
      /** The name with which the member joined, if the home has stored it. */
      realName: z.string().nullable(),
      pseudonyms: z.array(pseudonymView).readonly(),
      /** Set if the home is a delegate, which trades unattended with one of the member's pseudonyms. */
      delegate: z.strictObject({ number: z.int(), name: line(80), payout: address, workingBalance: wei }).exactOptional(),
    }),
    [],
  ),
  'identity.application': noWindow.query(nothing, admissionView, []),
  /**
   * Applies for membership. `admission` is the operator's advance approval from an invitation, and the home keeps it until the issuing
   * authority has answered. If the admission is refused, the application waits for the operator like any other.
   */
  'identity.apply': vault.task(
    z.strictObject({
      realName: z.string().min(1),
      contact: z.string().min(1),
      /** The default is both roles. */
      roles: z.array(roleName).min(1).optional(),
      admission: admissionSchema.optional(),
    }),
    admissionView,
    { windowRequest: (request) => request.omit({ admission: true }) },
  ),
  /** Stores an admission, to be sent with the next request about the application. It stays unused if the user is already a member. */
  'identity.addAdmission': noWindow.action(z.strictObject({ admission: admissionSchema }), nothing),
  /**
   * Asks for a further role. Safe to repeat: a repeated call or the background work finishes a pending request.
   * `again` reopens a refused one.
   */
  'identity.addRole': noWindow.task(z.strictObject({ role: roleName, again: z.boolean().optional() }), roleRequestView),
  /** Enrols new pseudonyms, and returns all of the member's pseudonyms. */
  'identity.enrol': vault.task(z.strictObject({ count: z.int() }), z.strictObject({ pseudonyms: z.array(pseudonymView).readonly() }), {
    sendsTransaction: true,
  }),
  /**
   * Each authority can grant a new member starting coins.
   * Returns the amount on which the most authorities agree, and whether they are a majority. Null if none reports a grant.
   */
  'identity.startingCoins': noWindow.query(nothing, z.strictObject({ wei, isAgreed: z.boolean() }).nullable(), []),
  /** Renews one pseudonym or all. An enrolment with more than half of its time left stays as it is. */
  'identity.renew': vault.task(
    z.strictObject({ pseudonymIndex: z.int().min(0).optional() }),
    z.strictObject({ pseudonyms: z.array(pseudonymView.extend({ expires: seconds, isRevoked: z.boolean(), isRenewed: z.boolean() })) }),
    { cancellable: false },
  ),
  /** Withdraws a pseudonym's balance from the market. `blockNumber` is null if there was nothing to withdraw. */
  'identity.withdraw': vault.task(
    z.strictObject({ pseudonymIndex: z.int().min(0), to: address }),
    z.strictObject({ wei, blockNumber: z.int().nullable() }),
    { cancellable: false, sendsTransaction: true },
  ),
} as const;

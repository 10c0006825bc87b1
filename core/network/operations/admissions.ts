/**
 * An admission is an operator's advance approval of a new member. It travels in an invitation file, so the newcomer need not wait for a
 * decision (docs/spec/membership.md). This file declares the calls with which the app and the command line create, list and withdraw
 * admissions. operation.ts explains the notation.
 */
import { z } from 'zod';
import { noWindow, operator } from '../../platform/operations/operation.ts';
import { address, applicationIdText, line, nothing, path, wei } from '../../platform/operations/shapes.ts';
import {
  ADMISSION_DAYS_MAX,
  admissionSchema,
  admissionStates,
  INVITEE_LENGTH_MAX,
  NETWORK_INVITATION_EXTENSION,
  statedName,
} from '../../platform/rules/membership/admission.ts';
import { pseudonymLimit } from '../../platform/rules/membership/pseudonym-limit.ts';

const admissionId = z.string().regex(/^0x[0-9a-f]{16}$/);

/** One applicant's attempt to use an admission. `name` is the name that the applicant has typed. */
const useView = z.strictObject({ applicationId: applicationIdText, name: line(200), atMs: z.int() });

/** An admission as its operator sees it. It holds no secret. */
export const issuedAdmissionView = z.strictObject({
  admissionId,
  invitee: line(INVITEE_LENGTH_MAX),
  /** `cancelled` means that the admission was still unused in a backup from which the network was restored. */
  state: z.enum(admissionStates),
  startingCoins: wei,
  /** The code that the newcomer compares with this invitation. */
  networkCode: line(40),
  createdAtMs: z.int(),
  expiresAtMs: z.int(),
  usedBy: useView.nullable(),
  /** The first few applicants who presented this admission and were refused. */
  refused: z.array(useView),
});
export type IssuedAdmissionView = z.infer<typeof issuedAdmissionView>;

const admissionOrder = z.strictObject({
  invitee: statedName,
  /**
   * Coins for the new member.
   * An amount above 0 is possible only after the network's creator has handed control of the coins over to the authorities.
   */
  startingCoins: wei.optional(),
  days: z.int().min(1).max(ADMISSION_DAYS_MAX).optional(),
});
export type AdmissionOrder = z.infer<typeof admissionOrder>;

export const pseudonymLimitView = z.strictObject({ applicationId: applicationIdText, pseudonymsMax: pseudonymLimit });

const invitedMemberView = z.strictObject({
  applicationId: applicationIdText,
  name: z.string(),
  contact: z.string(),
  isRevoked: z.boolean(),
});
export type InvitedMemberView = z.infer<typeof invitedMemberView>;

export const admissionOperations = {
  /** Returns a new admission with its secret, for an invitation that another program writes. */
  'ownNetwork.admit': noWindow.action(admissionOrder, z.strictObject({ admission: admissionSchema, issued: issuedAdmissionView })),
  /** Writes an invitation with a new admission. `from` is the company's name by default. */
  'ownNetwork.invite': operator.action(admissionOrder.extend({ from: statedName.optional(), path }), issuedAdmissionView.extend({ path }), {
    saveAs: `invitation.${NETWORK_INVITATION_EXTENSION}`,
    windowRequest: (request) => request.omit({ path: true }),
    windowResponse: (response) => response.nullable(),
  }),
  /** Lists the admissions, newest first. */
  'ownNetwork.admissions': operator.query(nothing, z.array(issuedAdmissionView), ['operator']),
  /** Whether an admission can carry starting coins, which requires that the authorities control the network's coins. */
  'ownNetwork.admitsWithCoins': operator.query(nothing, z.boolean(), ['operator']),
  /** Withdraws an admission that has not been used yet. Safe to repeat. */
  'ownNetwork.withdrawAdmission': operator.action(z.strictObject({ admissionId }), issuedAdmissionView),
  /**
   * Finds the member who has used an invitation to a fleet, by its admission and by the pseudonym to which it is bound.
   * There are two members if one has joined the network with the file, and another has accepted the fleet's invitation.
   */
  'ownNetwork.invitedMembers': operator.query(
    z.strictObject({ admissionId: admissionId.nullable(), bound: address.nullable() }),
    z.array(invitedMemberView),
    ['operator'],
  ),
  'ownNetwork.pseudonymLimit': operator.query(pseudonymLimitView.pick({ applicationId: true }), pseudonymLimitView, ['operator']),
  /** Sets how many pseudonyms and delegates a member may have. Those that it has stay valid. */
  'ownNetwork.setPseudonymLimit': operator.action(pseudonymLimitView, pseudonymLimitView),
} as const;

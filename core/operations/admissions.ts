/** An operator's operations on admissions: approvals in advance, which invitations carry (docs/spec/admissions.md). */
import { z } from 'zod';
import {
  ADMISSION_DAYS_MAX,
  admissionSchema,
  admissionStates,
  INVITEE_LENGTH_MAX,
  NETWORK_INVITATION_EXTENSION,
  statedName,
} from '../sharing/admission.ts';
import { noWindow, operator } from './operation.ts';
import { applicationIdText, line, nothing, path, wei } from './shapes.ts';

const admissionId = z.string().regex(/^0x[0-9a-f]{16}$/);

/** `name` is what the applicant has typed. */
const useView = z.strictObject({ applicationId: applicationIdText, name: line(200), atMs: z.int() });

/** An admission as its operator sees it. It holds no secret. */
export const issuedAdmissionView = z.strictObject({
  admissionId,
  invitee: line(INVITEE_LENGTH_MAX),
  /** `cancelled`: it was open in a backup that was restored. */
  state: z.enum(admissionStates),
  startingCoins: wei,
  /** The code that the newcomer compares with this invitation. */
  networkCode: line(40),
  createdAtMs: z.int(),
  expiresAtMs: z.int(),
  usedBy: useView.nullable(),
  /** The first applicants whom it did not admit. */
  refused: z.array(useView),
});
export type IssuedAdmissionView = z.infer<typeof issuedAdmissionView>;

const admissionOrder = z.strictObject({
  invitee: statedName,
  /** More than 0 needs the hand-over. */
  startingCoins: wei.optional(),
  days: z.int().min(1).max(ADMISSION_DAYS_MAX).optional(),
});
export type AdmissionOrder = z.infer<typeof admissionOrder>;

export const admissionOperations = {
  /** Returns a new admission with its secret, for an invitation that another program writes. */
  'ownNetwork.admit': noWindow.action(admissionOrder, z.strictObject({ admission: admissionSchema, issued: issuedAdmissionView })),
  /** Writes an invitation with a new admission. `from` is the company's name by default. */
  'ownNetwork.invite': operator.action(admissionOrder.extend({ from: statedName.optional(), path }), issuedAdmissionView.extend({ path }), {
    saveAs: `invitation.${NETWORK_INVITATION_EXTENSION}`,
    windowRequest: (request) => request.omit({ path: true }),
    windowResponse: (response) => response.nullable(),
  }),
  /** Newest first. */
  'ownNetwork.admissions': operator.query(nothing, z.array(issuedAdmissionView)),
  /** Whether an admission can carry starting coins. That needs the hand-over. */
  'ownNetwork.admitsWithCoins': operator.query(nothing, z.boolean()),
  /** Safe to repeat. A used admission cannot be withdrawn. */
  'ownNetwork.withdrawAdmission': operator.action(z.strictObject({ admissionId }), issuedAdmissionView),
} as const;

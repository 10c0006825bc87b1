/**
 * The HTTP bodies and errors for admissions (docs/spec/membership.md#admissions).
 * An admission is a single-use secret in an invitation, with which the operator approves a new member in advance.
 * The operator registers or withdraws it at its authority, the service that admits members. The newcomer then redeems it there.
 */
import { z } from 'zod';
import { AppError } from '../../../base/app-error.ts';
import { hexOfLength } from '../../../base/hex-shapes.ts';
import { type Sentence, say } from '../../../base/sentence.ts';
import { applicantSchema } from '../messages/pkg-messages.ts';
import { ADMISSION_DAYS_MAX, admissionStates, statedName } from './admission.ts';

const version = z.literal(3);
const wei = z.string().regex(/^(0|[1-9][0-9]{0,35})$/);

/** `POST /v3/admissions`, signed by the operator. `key` is the public key of the admission's secret. */
export const newAdmissionSchema = z.strictObject({
  version,
  key: hexOfLength(32),
  invitee: statedName,
  startingCoins: wei,
  days: z.int().min(1).max(ADMISSION_DAYS_MAX),
  /** The code by which the newcomer verifies the network file in the invitation. A later network file can have a different code. */
  networkCode: z.string().max(40),
});
export type NewAdmission = Omit<z.infer<typeof newAdmissionSchema>, 'version'>;

const admissionUseSchema = z.object({ applicationId: hexOfLength(16), name: z.string(), atMs: z.int() });

export const issuedAdmissionSchema = z.object({
  admissionId: hexOfLength(8),
  invitee: z.string(),
  state: z.enum(admissionStates),
  startingCoins: wei,
  networkCode: z.string().max(40),
  createdAtMs: z.int(),
  expiresAtMs: z.int(),
  usedBy: admissionUseSchema.nullable(),
  refused: z.array(admissionUseSchema),
});
export type IssuedAdmission = z.infer<typeof issuedAdmissionSchema>;

/** The response to `POST /v3/admissions`. `authority` is the authority's account. */
export const admissionReceiptSchema = z.object({ authority: hexOfLength(20), issued: issuedAdmissionSchema });
/** `GET /v3/admissions`, for the operator. */
export const admissionListSchema = z.object({ admissions: z.array(issuedAdmissionSchema) });
/** `GET /v3/admission-coins`, for the operator. */
export const admissionCoinsSchema = z.object({ paysCoins: z.boolean() });
/** `POST /v3/admission-withdrawals`, signed by the operator. */
export const admissionWithdrawalSchema = z.strictObject({ version, admissionId: hexOfLength(8) });

/** `POST /v3/admission-checks`. It needs no signature, because only the operator and the holders of the file know the key. */
export const admissionCheckSchema = z.strictObject({ version, key: hexOfLength(32) });
export const admissionCheckResultSchema = z.object({ version, isUsed: z.boolean() });

/** `POST /v3/admission-uses`, signed by the applicant's key. */
export const admissionUseRequestSchema = z.strictObject({
  version,
  applicant: applicantSchema,
  key: hexOfLength(32),
  signature: hexOfLength(64),
});

/** The reasons why an admission is not accepted. `decided` means that the operator has already refused or revoked the application. */
export const admissionRefusals = ['used', 'expired', 'withdrawn', 'cancelled', 'unknown', 'decided'] as const;
type AdmissionRefusal = (typeof admissionRefusals)[number];
export const admissionOutcomeSchema = z.object({ outcome: z.enum(['admitted', ...admissionRefusals]) });
export type AdmissionOutcome = z.infer<typeof admissionOutcomeSchema>['outcome'];

const refusalMessages: Readonly<Record<AdmissionRefusal, Sentence>> = {
  used: say`This invitation has been used already, and it works only once.`,
  expired: say`This invitation has expired.`,
  withdrawn: say`The operator has withdrawn this invitation.`,
  cancelled: say`This invitation was cancelled when the network was restored from a backup.`,
  unknown: say`The network does not know this invitation.`,
  decided: say`An invitation cannot overrule the operator's decision on your membership application.`,
};

export function admissionRefused(reason: AdmissionRefusal): AppError {
  return new AppError(
    'ADMISSION_REFUSED',
    {
      what: refusalMessages[reason],
      consequence: 'This invitation has not made you a member. The operator has your application for membership.',
      remedy: 'Call the sender, and ask for the approval of your membership application.',
    },
    { data: { reason } },
  );
}

export function needsHandOver(): AppError {
  return new AppError('ADMISSION_NEEDS_HAND_OVER', {
    what: 'An invitation can include starting coins only after you have handed the treasury (the supply of coins) over to your authority service. Until then, each payment needs your own key, so the service cannot send coins automatically.',
    consequence: 'No invitation was made.',
    remedy:
      'Invite without coins, and send them once the member has joined. Or make the permanent hand-over first, with `vouchsafe authorities change --renew`.',
  });
}

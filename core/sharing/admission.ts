/**
 * An admission is an operator's approval in advance (docs/spec/admissions.md). It is a secret, so it must not reach a log or a window.
 * Its holder proves that it has the secret (admission-proof.ts). The authority knows only the public key.
 */
import { z } from 'zod';
import { isVisibleName } from '../base/names.ts';
import { hexOfLength } from './enrolment.ts';

export const NETWORK_INVITATION_EXTENSION = 'vouchsafe-invitation';
export const ADMISSION_DAYS_MAX = 365;
export const INVITEE_LENGTH_MAX = 200;
export const admissionStates = ['open', 'used', 'expired', 'withdrawn', 'cancelled'] as const;

export const admissionSchema = z.object({
  /** An Ed25519 private key. */
  secret: hexOfLength(32),
  /** The account of the inviting company's authority. */
  authority: hexOfLength(20),
  /** Only for display. The authority's own record decides. */
  expiresAtMs: z.int().min(0).max(8.64e15),
});
export type Admission = z.infer<typeof admissionSchema>;

/** The name of the sender or the invitee of an invitation. Nobody has confirmed it. */
export const statedName = z.string().trim().min(1).max(INVITEE_LENGTH_MAX).refine(isVisibleName, 'must be one line of visible characters');

/** What every kind of invitation may carry beside the network. Anybody can edit the file, so the names prove nothing. */
export const invitationExtrasSchema = z.object({
  admission: admissionSchema.optional(),
  /** The operator's name for the newcomer, which the newcomer's program suggests as its real name. */
  invitee: statedName.optional(),
  /** The sender's name. */
  from: statedName.optional(),
});
export type InvitationExtras = z.infer<typeof invitationExtrasSchema>;

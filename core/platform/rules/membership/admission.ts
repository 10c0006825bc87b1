/**
 * Defines the admission and the other optional fields of an invitation file. An admission is the operator's advance approval of a new
 * member (docs/spec/membership.md). It contains a secret, so it must never reach a log or the app's window. The newcomer proves that it has
 * the secret (admission-proof.ts) to the authority, the service that admits members, which knows only the public key.
 */
import { z } from 'zod';
import { hexOfLength } from '../../../base/hex-shapes.ts';
import { isVisibleName } from '../../../base/names.ts';

export const NETWORK_INVITATION_EXTENSION = 'vouchsafe-invitation';
export const ADMISSION_DAYS_MAX = 365;
export const INVITEE_LENGTH_MAX = 200;
export const admissionStates = ['open', 'used', 'expired', 'withdrawn', 'cancelled'] as const;

export const admissionSchema = z.object({
  /** An Ed25519 private key. */
  secret: hexOfLength(32),
  /** The account of the inviting company's authority. */
  authority: hexOfLength(20),
  /** Only for display. The expiry that counts is the one that the authority has stored. */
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

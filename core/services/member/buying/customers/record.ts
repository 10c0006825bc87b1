/** The document of one invitation to a fleet, in the maker's home (docs/spec/invited-fleets.md). */
import { z } from 'zod';
import { documentFamily } from '../../../../sharing/documents.ts';
import { hexOfLength } from '../../../../sharing/enrolment.ts';
import { customerLetterSchema, makerLetterSchema } from '../../../../sharing/fleets/letters.ts';
import { refusalCauses } from '../../../../sharing/fleets/limits.ts';
import { sentSchema } from '../../market/fleet-letters.ts';

const placeSchema = z.strictObject({
  /** The customer's name for the machine. */
  name: z.string(),
  /** The listings of its feeds, oldest first, and the share of the newest. */
  listings: z.array(hexOfLength(32)),
  shareId: hexOfLength(8),
  /**
   * `free`: the newest share is not accepted, so a feed can take the place. `removed`: the maker has left that share.
   * `earlier`: it has joined only under a withdrawn file, perhaps a stolen one, and does not count.
   */
  state: z.enum(['joined', 'free', 'removed', 'earlier']),
});
export type StoredPlace = z.infer<typeof placeSchema>;

const customerSchema = z.strictObject({
  version: z.literal(1),
  /** Names the fleet. */
  tableId: hexOfLength(32),
  name: z.string(),
  /** Counts this customer's invitations. Only the highest is shown. */
  number: z.int(),
  key: hexOfLength(32),
  invitedAtMs: z.int(),
  withdrawnAtMs: z.int().nullable(),
  terms: hexOfLength(32).nullable(),
  admissionId: z.string().nullable(),
  ...makerLetterSchema.pick({ bound: true, secondUses: true, machinesMax: true }).shape,
  /** The newest letter of the bound pseudonym, and of each of its delegates. */
  letters: z.array(z.strictObject({ author: hexOfLength(20), serial: z.int(), machines: customerLetterSchema.shape.machines })),
  places: z.array(placeSchema),
  /** By the id of the share. */
  refusals: z.record(z.string(), z.enum(refusalCauses)),
  /** The mailbox's state when it was last read. Null if this home has written since. */
  mailboxState: hexOfLength(16).nullable(),
  sent: sentSchema,
});
export type CustomerRecord = z.infer<typeof customerSchema>;

export const customerDocument = documentFamily('customer-', customerSchema);

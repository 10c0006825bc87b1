/**
 * Defines what a machine maker stores about one invitation of a customer to a fleet: the invitation's settings, the customer's latest
 * messages (letters), and one slot for each of the customer's machines.
 * A slot outlives a single feed, so a new feed can continue a machine under the same name (docs/spec/invited-fleets.md).
 */
import { z } from 'zod';
import { hexOfLength } from '../../../base/hex-shapes.ts';
import { documentFamily } from '../../../platform/rules/documents/documents.ts';
import { sentSchema } from '../fleet-letters.ts';
import { customerLetterSchema, makerLetterSchema } from '../rules/letters.ts';
import { refusalCauses } from '../rules/limits.ts';

const machineSlotSchema = z.strictObject({
  /** The customer's name for the machine. */
  name: z.string(),
  /** The listing ids of the machine's feeds, oldest first. `shareId` belongs to the newest feed. */
  listings: z.array(hexOfLength(32)),
  shareId: hexOfLength(8),
  /**
   * `free`: the newest share is not accepted, so a feed can take the slot.
   * `removed`: the maker has left that share.
   * `earlier`: the machine joined only under a withdrawn, perhaps stolen, invitation, and does not count towards the limit.
   */
  state: z.enum(['joined', 'free', 'removed', 'earlier']),
  /** For `earlier`, the pseudonym to which that invitation was bound. */
  earlierCustomer: hexOfLength(20).optional(),
});
export type MachineSlot = z.infer<typeof machineSlotSchema>;

const customerSchema = z.strictObject({
  version: z.literal(1),
  /** Identifies the fleet. */
  tableId: hexOfLength(32),
  name: z.string(),
  /** Numbers the invitations to the same customer, from 1. Only the newest invitation is shown. */
  number: z.int(),
  key: hexOfLength(32),
  invitedAtMs: z.int(),
  withdrawnAtMs: z.int().nullable(),
  terms: hexOfLength(32).nullable(),
  admissionId: z.string().nullable(),
  ...makerLetterSchema.pick({ bound: true, secondUses: true, machinesMax: true }).shape,
  /** The newest letter of the pseudonym to which the invitation is bound, and of each delegate (gateway) that writes for it. */
  letters: z.array(z.strictObject({ author: hexOfLength(20), serial: z.int(), machines: customerLetterSchema.shape.machines })),
  places: z.array(machineSlotSchema),
  /** Why machines were refused, by share id. */
  refusals: z.record(z.string(), z.enum(refusalCauses)),
  /** The mailbox's state when it was last read. Null if this home has written since. */
  mailboxState: hexOfLength(16).nullable(),
  sent: sentSchema,
});
export type CustomerRecord = z.infer<typeof customerSchema>;

export const customerDocument = documentFamily('customer-', customerSchema);

/**
 * The document that a customer stores for each accepted invitation to a fleet, the table in which a machine maker collects its customers'
 * readings (docs/spec/invited-fleets.md). It lists the machines that the customer supplies.
 * It also tracks the letters, the encrypted messages that maker and customer exchange through a mailbox at the storage nodes.
 */
import { z } from 'zod';
import { hexOfLength } from '../../../base/hex-shapes.ts';
import type { LocalHome } from '../../../platform/member/home/ports.ts';
import { documentFamily } from '../../../platform/rules/documents/documents.ts';
import { sentSchema } from '../fleet-letters.ts';
import { fleetInvitationText, readFleetInvitation } from '../rules/invitation.ts';
import { makerLetterSchema } from '../rules/letters.ts';

/**
 * A machine stores only its name and ids.
 * Its state comes from its feed and share, so the commands `feed pause` and `share end` also apply to it.
 */
const machineSchema = z.strictObject({
  name: z.string(),
  listingId: hexOfLength(32),
  shareId: hexOfLength(8),
});
export type SuppliedMachine = z.infer<typeof machineSchema>;

const supplySchema = z.strictObject({
  version: z.literal(1),
  /**
   * The text of the invitation file, without the operator's advance approval of membership.
   * It is stored only after it was verified, by the maker's code or by the member's signature for a delegate.
   */
  invitation: z.string(),
  acceptedAtMs: z.int(),
  /** Whether machines are supplied only by the member's delegates, the homes that act for it on unattended computers. */
  viaDelegate: z.boolean(),
  /**
   * The index of the pseudonym in whose name the invitation is used. It is set once that pseudonym has signed for a delegate.
   * Null means the first pseudonym.
   */
  signerIndex: z.int().min(0).nullable(),
  /** The maker's newest letter. Until one arrives, this holds the values from the invitation file, and `serial` is 0. */
  letter: makerLetterSchema,
  serial: z.int(),
  /** The signature that opened the mailbox. With it, the customer can write even to storage nodes that have lost the mailbox. */
  opening: hexOfLength(65).nullable(),
  sent: sentSchema,
  /** The answer on status messages (see status/reporting/consent.ts). `isOn` is null if the customer was asked, and has not answered. */
  status: z.strictObject({ isOn: z.boolean().nullable(), epoch: z.string() }).optional(),
  /** Oldest first. The names are unique. */
  machines: z.array(machineSchema),
  /** The ended machines whose names were used again. The list of what was sent needs them. */
  replacedMachines: z.array(machineSchema).optional(),
});
export type SupplyRecord = z.infer<typeof supplySchema>;

export const supplyDocument = documentFamily('supply-', supplySchema);

/** Returns the record of an invitation that has just been accepted. */
export function newSupplyRecord(invitation: string, acceptedAtMs: number): SupplyRecord {
  const { template, ...file } = readFleetInvitation(invitation);
  const { machinesMax } = file.fleet;
  return {
    version: 1,
    invitation: fleetInvitationText({ ...file, admission: undefined }),
    acceptedAtMs,
    viaDelegate: false,
    signerIndex: null,
    letter: { version: 1, bound: null, secondUses: [], isWithdrawn: false, template, machinesMax, decisions: [] },
    serial: 0,
    opening: null,
    sent: null,
    machines: [],
  };
}

/** Lists the machines of all accepted invitations. */
export async function suppliedMachines(openHome: LocalHome): Promise<SuppliedMachine[]> {
  return (await openHome.records(supplyDocument)).flatMap(({ machines }) => machines);
}

/** The document of one invitation to a fleet, in the customer's home (docs/spec/invited-fleets.md). */
import { z } from 'zod';
import { documentFamily } from '../../../../sharing/documents.ts';
import { hexOfLength } from '../../../../sharing/enrolment.ts';
import { makerLetterSchema } from '../../../../sharing/fleets/letters.ts';
import type { MatchedMachine } from '../../../../sharing/fleets/matching.ts';
import { sentSchema } from '../../market/fleet-letters.ts';
import type { OpenFeeds } from '../feeds/feeds.ts';
import { choiceOfColumn } from '../feeds/template-plan.ts';

/** The machine's feed and share hold all the rest, so `feed pause` and `share end` count too. */
const machineSchema = z.strictObject({
  name: z.string(),
  listingId: hexOfLength(32),
  shareId: hexOfLength(8),
});
export type SuppliedMachine = z.infer<typeof machineSchema>;

const supplySchema = z.strictObject({
  version: z.literal(1),
  /** The text of the file, without its admission. The home stores it only after the code or the mandate has been checked. */
  invitation: z.string(),
  acceptedAtMs: z.int(),
  /** Only the member's delegates supply machines. */
  viaDelegate: z.boolean(),
  /** The member's pseudonym that binds the invitation, once it has signed for a delegate. By default it is the first. */
  signerIndex: z.int().min(0).nullable(),
  /** The maker's newest letter. Until the first one, it holds what the file says, and the serial is 0. */
  letter: makerLetterSchema,
  serial: z.int(),
  /** With it, the customer can write to nodes that have lost the mailbox. */
  opening: hexOfLength(65).nullable(),
  sent: sentSchema,
  /** Oldest first. A name occurs once. */
  machines: z.array(machineSchema),
});
export type SupplyRecord = z.infer<typeof supplySchema>;

export const supplyDocument = documentFamily('supply-', supplySchema);

/** Returns the customer's decisions on the template's columns, as far as the machine's feed knows the template. */
export function matchingOf(feeds: OpenFeeds, { name, listingId }: SuppliedMachine): MatchedMachine {
  const { source, columns, template } = feeds.find(listingId)[1].stored;
  const matches = columns.slice(0, template?.columns.length).map((column) => {
    const { series, unit, isDifference } = choiceOfColumn(column);
    return { title: column.title, series, unit, isDifference };
  });
  return { name, source, columns: matches };
}

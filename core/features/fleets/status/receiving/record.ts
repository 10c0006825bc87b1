/** The document in which a maker keeps the newest status message from one computer of a customer. */
import { z } from 'zod';
import { hexOfLength } from '../../../../base/hex-shapes.ts';
import { documentFamily } from '../../../../platform/rules/documents/documents.ts';
import { machineStatusSchema } from '../../../alarms/rules/machine-status.ts';
import { statusSchema } from '../../rules/status.ts';

const receivedSchema = statusSchema.extend({
  invitationId: hexOfLength(8),
  author: hexOfLength(20),
  /** Only the machines that the author supplies to the fleet. `sinceMs` is the time of the first status with their present state. */
  machines: z.array(machineStatusSchema.extend({ listingId: hexOfLength(32), sinceMs: z.int().optional() })),
  /** The machines for which the author has turned its status messages off with this one. */
  withdrawn: z.array(hexOfLength(32)).optional(),
});
export type ReceivedStatus = z.infer<typeof receivedSchema>;

export const statusDocument = documentFamily('machine-status-', receivedSchema);

export const statusIdOf = ({ invitationId, author }: Pick<ReceivedStatus, 'invitationId' | 'author'>) =>
  `${invitationId}-${author.slice(2)}`;

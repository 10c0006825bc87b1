/** What a reconciliation has found, and what it still has to repeat. */
import { z } from 'zod';
import { singleDocument } from '../../../../sharing/documents.ts';
import { hexOfLength } from '../../../../sharing/enrolment.ts';
import type { LocalHome } from '../../home/ports.ts';

/** In the order in which they run. Stops come first, because others can act against them meanwhile. */
export const repeatSteps = ['stops', 'confirmations', 'grants', 'deletions', 'enrolments', 'publications', 'retention'] as const;
export type RepeatStep = (typeof repeatSteps)[number];

const reportSchema = z.strictObject({
  version: z.literal(1),
  foundAtMs: z.number(),
  /** The block with which the documents were compared. */
  block: z.int(),
  datasets: z.array(hexOfLength(32)),
  /** The requests by hand to publish again. */
  requests: z.array(hexOfLength(32)),
  offers: z.array(z.strictObject({ requestId: hexOfLength(32), datasetId: hexOfLength(32), name: z.string() })),
  purchases: z.array(z.string()),
  /** The open offers to take back. */
  unwanted: z.array(z.string()),
  stepsLeft: z.array(z.enum(repeatSteps)),
  notice: z.enum(['due', 'sent', 'dismissed']),
});
const document = singleDocument('reconciliation', reportSchema);
export type Report = z.infer<typeof reportSchema>;

export async function storedReport(participant: LocalHome): Promise<Report | undefined> {
  return participant.record(document);
}

export function saveReport({ documents }: LocalHome, report: Report): Promise<void> {
  return documents.save(document, report);
}

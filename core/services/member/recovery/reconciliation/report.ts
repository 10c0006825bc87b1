/** Stores what a reconciliation has found, and what it still has to repeat. */
import { z } from 'zod';
import type { IndexTables } from '../../../../adapters/chain/index/index-tables.ts';
import { singleDocument } from '../../../../sharing/documents.ts';
import { hexOfLength } from '../../../../sharing/enrolment.ts';
import type { Loss } from '../../home/chain-memory.ts';
import type { LocalHome } from '../../home/ports.ts';

/** In the order in which they run. Stops come first, because others can use a lost stop to buy or to offer meanwhile. */
export const repeatSteps = ['stops', 'confirmations', 'grants', 'deletions', 'enrolments', 'publications', 'retention'] as const;
export type RepeatStep = (typeof repeatSteps)[number];

const reportSchema = z.strictObject({
  version: z.literal(1),
  foundAtMs: z.number(),
  /** The block with which the documents were compared. */
  block: z.int(),
  datasets: z.array(hexOfLength(32)),
  /** The requests to publish again, apart from those of orders and subscriptions. */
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

/** What the steps that compare a home with the restored chain share. They only fill `report` and `writes`, and save nothing. */
export interface Comparison {
  readonly home: LocalHome;
  readonly chain: Pick<IndexTables, 'request' | 'requests' | 'offer' | 'offers' | 'recordedSeconds'>;
  readonly loss: Loss;
  readonly nowSeconds: number;
  readonly report: Report;
  /**
   * The writes, which run in this order once the report is stored. A crash can end them anywhere.
   * So a document that shows the need for a write must change after that write.
   */
  readonly writes: (() => Promise<unknown>)[];
}

export function storedReport(participant: LocalHome): Promise<Report | undefined> {
  return participant.record(document);
}

export function saveReport({ documents }: LocalHome, report: Report): Promise<void> {
  return documents.save(document, report);
}

/**
 * Stores the report of a reconciliation, which runs after the network was restored from a backup and the chain has lost its newest blocks.
 * The report lists the member's lost datasets, requests, offers and purchases, and the steps that still have to run to repeat lost actions.
 */
import { z } from 'zod';
import { hexOfLength } from '../../../base/hex-shapes.ts';
import type { IndexTables } from '../../../platform/chain/index/index-tables.ts';
import type { Loss } from '../../../platform/member/home/chain-memory.ts';
import type { LocalHome } from '../../../platform/member/home/ports.ts';
import { singleDocument } from '../../../platform/rules/documents/documents.ts';

/**
 * The steps that repeat lost actions, in the order in which they run. `stops` withdraws offers and closes requests again.
 * It comes first, because others can buy those offers or answer those requests until then.
 */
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

/**
 * The context of the steps that compare a home with the restored chain.
 * The steps only fill `report` and `writes`, and save nothing themselves.
 */
export interface Comparison {
  readonly home: LocalHome;
  readonly chain: Pick<IndexTables, 'request' | 'requests' | 'offer' | 'offers' | 'recordedSeconds'>;
  readonly loss: Loss;
  readonly nowSeconds: number;
  readonly report: Report;
  /**
   * The writes, which run in this order once the report is stored. A crash can interrupt them at any point, and the comparison then runs
   * again. So if a document shows that a write is needed, change that document only after the write.
   */
  readonly writes: (() => Promise<unknown>)[];
}

export function storedReport(openHome: LocalHome): Promise<Report | undefined> {
  return openHome.record(document);
}

export function saveReport({ documents }: LocalHome, report: Report): Promise<void> {
  return documents.save(document, report);
}

/** What the writers of a subscription's growing table are given (docs/spec/deliveries.md). It is plain data for the data process. */
import { z } from 'zod';
import { COLUMNS_MAX, KINDS } from '../../../dataset/table/constants.ts';
import type { Table } from '../../../dataset/table/table.ts';
import { offerIdText, path } from '../../../operations/shapes.ts';
import { hexOfLength } from '../../../sharing/enrolment.ts';

export const seriesShape = z.object({ title: z.string().max(300), unit: z.string().max(100), kind: z.enum(KINDS) });
export type Series = z.infer<typeof seriesShape>;

/** A folder or CSV file, and the feed whose deliveries it holds. `columns` are those of the subscribed version. */
export const growingTarget = z.object({ path, listingId: hexOfLength(32), columns: z.array(seriesShape).max(COLUMNS_MAX) });
export type GrowingTarget = z.infer<typeof growingTarget>;

export const periodList = z.array(z.int().min(0));

export const paidDeliveries = z.array(
  z.object({ offerId: offerIdText, period: z.int().min(0), root: hexOfLength(32), terms: hexOfLength(32).nullable() }),
);
export type PaidDelivery = z.infer<typeof paidDeliveries>[number];

export interface Holdings {
  /** The number of deliveries in the table. */
  readonly held: number;
  /** Those of the asked periods that the table lacks. */
  readonly missing: readonly number[];
}

/** Opens the received table of an offer for as long as `work` runs. */
export type WithReceived = <Result>(offerId: string, work: (table: Table) => Promise<Result>) => Promise<Result>;

/** A table as it was found on the disk. Open it again after `add`. */
export interface GrowingTable {
  readonly held: number;
  has(period: number): boolean;
  add(deliveries: readonly PaidDelivery[], withReceived: WithReceived): Promise<void>;
}

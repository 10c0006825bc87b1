/**
 * Stores a buyer's fleets. A fleet collects the feeds of many similar machines in one table, whose columns its template defines
 * (docs/spec/fleets.md). One document holds the table's location and all the machines, so they switch to another table atomically.
 * Invariant: a listing (the published entry that identifies a feed) belongs to at most one machine.
 */

import { sha256 } from '@noble/hashes/sha2.js';
import { z } from 'zod';
import { type Hex, toHex, utf8 } from '../../base/bytes.ts';
import { hexOfLength } from '../../base/hex-shapes.ts';
import { storedDestination } from '../../platform/operations/destination.ts';
import { type Documents, documentFamily } from '../../platform/rules/documents/documents.ts';
import { type Template, takeOf, templateSchema } from '../feeds/rules/template.ts';
import { folded, requiredColumns } from '../feeds/tables/shapes.ts';
import type { Destination, FleetMembership } from './destination.ts';

const machineSchema = z.strictObject({
  name: z.string(),
  listingId: hexOfLength(32),
  title: z.string(),
  owner: hexOfLength(20),
  /** The listings of the machine's earlier feeds, oldest first. */
  earlier: z.array(hexOfLength(32)),
  /** Set if the machine has joined by this customer's invitation. Its periods are then checked against the template. */
  customer: z.string().optional(),
  /**
   * A feed is bought in numbered periods, such as hours.
   * The present feed is bought from this period on, because the table has the earlier periods.
   */
  firstPeriod: z.int().optional(),
});
export type Machine = z.infer<typeof machineSchema>;

const fleetSchema = z.strictObject({
  version: z.literal(1),
  name: z.string(),
  tableId: hexOfLength(32),
  sinceMs: z.int(),
  template: templateSchema,
  /** The extremes that must stay within their measurement's range. A fleet of 0.4.0 has none, even if a column looks like one. */
  checkedExtremes: z.array(z.string()).optional(),
  /** If set, the table and exports have extra columns that say whether each period has met the template. */
  checkColumns: z.literal(true).optional(),
  /** If set, each period of an invited machine is a sale on the chain, and no channel is used. */
  recordsPeriods: z.literal(true).optional(),
  /** Whether late or corrected readings replace their period in the table. Absent means no, but an invitation may switch it on. */
  replacesPeriods: z.boolean().optional(),
  into: z.string(),
  ...storedDestination,
  machines: z.array(machineSchema),
});
export type FleetRecord = z.infer<typeof fleetSchema>;

export const fleetDocument = documentFamily('fleet-', fleetSchema);

export const listingsOf = ({ earlier, listingId }: Machine): Hex[] => [...earlier, listingId];

/**
 * Derives a table's id from the fleet's name, required columns and timing.
 * A fleet that is created again with the same values therefore continues its table. Adding an optional column does not change the id.
 */
export function tableIdOf({ name, columns, cadence }: Template): Hex {
  const { periodSeconds, zone, every } = cadence;
  const shape = requiredColumns(columns).map(({ title, unit, kind, take }) => [title, unit, kind, takeOf({ kind, take }, cadence)]);
  return toHex(sha256(utf8(JSON.stringify(['vouchsafe fleet', folded(name), shape, periodSeconds, zone, every?.ms]))));
}

export class FleetRecords {
  /** Newest first. */
  all: readonly FleetRecord[] = [];
  readonly #documents: Documents;
  readonly #destinations = new Map<Hex, Destination & { readonly fleet: FleetMembership }>();

  constructor(documents: Documents, records: readonly FleetRecord[]) {
    this.#documents = documents;
    this.#set(records);
  }

  /** Returns the fleet's table for a machine's feed, or undefined for any other feed. */
  destinationOf(listingId: Hex) {
    return this.#destinations.get(listingId);
  }

  async save(record: FleetRecord): Promise<void> {
    await this.#documents.save(fleetDocument(record.tableId), record);
    this.#set([record, ...this.#without(record)]);
  }

  async remove(record: FleetRecord): Promise<void> {
    await this.#documents.remove(fleetDocument(record.tableId));
    this.#set(this.#without(record));
  }

  #without({ tableId }: FleetRecord): FleetRecord[] {
    return this.all.filter((other) => other.tableId !== tableId);
  }

  #set(records: readonly FleetRecord[]): void {
    this.all = records.toSorted((left, right) => right.sinceMs - left.sinceMs);
    this.#destinations.clear();
    for (const { version: _, sinceMs: __, machines, into, compact, bucket, keepDays, mountPoint, ...shared } of records)
      for (const machine of machines)
        for (const listingId of listingsOf(machine)) {
          const firstPeriod = listingId === machine.listingId ? machine.firstPeriod : undefined;
          const fleet = { ...shared, machine: machine.name, customer: machine.customer, firstPeriod };
          this.#destinations.set(listingId, { into, compact, bucket, keepDays, mountPoint, fleet });
        }
  }
}

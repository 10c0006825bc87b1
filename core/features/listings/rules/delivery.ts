/**
 * A feed sells a machine's readings period by period. Each offer for a period carries a claim in its description, which says what time
 * range and columns the table has. This file creates that claim, and checks a table against it (docs/spec/subscriptions.md). The description's
 * hash is on the chain, so the buyer and the judge of a dispute check the same claim, and neither needs the feed's listing.
 */

import { sha256 } from '@noble/hashes/sha2.js';
import { type Hex, toHex, utf8 } from '../../../base/bytes.ts';
import { floorDivide, powerOfTen } from '../../../dataset/table/integers.ts';
import { type Column, EMPTY, type Table } from '../../../dataset/table/table.ts';
import { DELIVERY_VERSION, type Delivery } from '../../../platform/rules/market/delivery-claim.ts';
import type { PeriodRange } from '../../periods/rules/periods.ts';

/**
 * The reason that is given if the table does not match the claim (step 4 of the judge's check). Stored purchases contain this exact text.
 */
export const FALSE_DELIVERY = 'the table differs from the period or the columns of the offer';
/**
 * The size limit of the claim's field `units`, as JSON.
 * An offer's description is limited in size, and its other fields need the remaining bytes.
 */
const UNITS_BYTES_MAX = 2000;

/** A column of a feed's listing. A column of the kind `time` is left out of the claim. */
export type ListedColumn = Pick<Column, 'title' | 'unit'> & Partial<Pick<Column, 'kind'>>;

const seriesIn = (columns: readonly ListedColumn[]) => columns.filter(({ kind }) => kind !== 'time');

export function columnsHash(columns: readonly ListedColumn[]): Hex {
  return toHex(sha256(utf8(JSON.stringify(['vouchsafe delivery columns', ...seriesIn(columns).map(({ title, unit }) => [title, unit])]))));
}

/** Whether offers have room for the claim of a feed with these columns. */
export function fitsInOffers(columns: readonly ListedColumn[]): boolean {
  return utf8(JSON.stringify(seriesIn(columns).map(({ unit }) => unit))).length <= UNITS_BYTES_MAX;
}

/**
 * Returns the columns that a feed's offers claim in public.
 * An unlisted feed, and so a share, claims none, because any member could read the units and test a guess of the titles.
 */
export function claimedColumns(listing: { readonly columns: readonly ListedColumn[]; readonly admits: string }): readonly ListedColumn[] {
  return listing.admits === 'link' ? [] : listing.columns;
}

/** Whether the claim has all of `columns`, or the first of them, as for a period from before further columns were added. */
export function claimsFirstColumns(delivery: Delivery, columns: readonly ListedColumn[]): boolean {
  return delivery.units.length > 0 && delivery.columns === columnsHash(seriesIn(columns).slice(0, delivery.units.length));
}

/** Builds the claim for a period. `columns` are the columns of the subscribed listing version that this period has. */
export function deliveryOf(listing: Hex, period: number, { fromMs, toMs }: PeriodRange, columns: readonly ListedColumn[]): Delivery {
  const units = seriesIn(columns).map(({ unit }) => unit);
  return { version: DELIVERY_VERSION, listing, period, from: fromMs, to: toMs, columns: columnsHash(columns), units };
}

/** Whether a table is what the claim says: the time, then the listed columns, then any columns of later versions. */
export async function matchesDelivery(table: Table, delivery: Delivery): Promise<boolean> {
  const [time, ...series] = table.columns;
  if (time?.kind !== 'time' || series.length < delivery.units.length) return false;
  const listed = delivery.units.map((unit, index) => ({ title: series[index]?.title ?? '', unit }));
  if (columnsHash(listed) !== delivery.columns) return false;
  for (const [index, { unit }] of listed.entries())
    if (series[index]?.unit !== unit && !(await isColumnEmpty(table, index + 1))) return false;
  const from = BigInt(delivery.from);
  const to = BigInt(delivery.to);
  const second = powerOfTen(time.decimals);
  const isOutside = (cell: bigint) => {
    const ms = floorDivide(cell * 1000n, second);
    return cell === EMPTY || ms < from || ms >= to;
  };
  for await (const block of table.integers(0)) if (block.some(isOutside)) return false;
  return true;
}

/**
 * Whether a column has no readings. Such a column is stored as a text column of empty cells, because the format has no empty number column.
 */
export async function isColumnEmpty(table: Table, position: number): Promise<boolean> {
  if (table.columns[position]?.kind !== 'text') return false;
  for await (const block of table.texts(position)) if (block.some((text) => text !== '')) return false;
  return true;
}

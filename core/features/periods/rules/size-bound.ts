/**
 * Orders and subscriptions buy without asking the user, so the size of their data needs a bound. These functions derive that bound from
 * what the buyer has agreed to, and compare a file's stated size with it (docs/spec/subscriptions.md, "Size").
 * They do not depend on how the data travels.
 */
import { type Sentence, say } from '../../../base/sentence.ts';
import { CELLS_MAX } from '../../../dataset/readings/table-of-readings.ts';
import { CELL_BYTES, type SizeBound } from '../../../dataset/table/size-limit.ts';
import type { Column } from '../../../dataset/table/table.ts';
import { DELIVERY_BYTES_MAX } from '../../../platform/rules/market/delivery-claim.ts';
import { type Cadence, periodRange } from './periods.ts';

const MIB = 2 ** 20;
/** A source stores texts of up to 10,000 characters, and a character has up to three bytes. */
const TEXT_BYTES = 30_000;
/** Room in each row for the time, and for the columns of later versions, which an owner sends to all its subscribers. */
const SPARE_ROW_BYTES = 1024;
/** A listing does not state the size of the original file, which spells out each cell, and can be an archive with other files. */
const ORIGINAL_CELL_BYTES = 256;
const ORIGINAL_SPARE_BYTES = 1024 * MIB;

/** The bound that holds for a period of any feed. An owner's program builds no table with more cells, and a row has at least two. */
export const largestDelivery: SizeBound = { rowsMax: CELLS_MAX / 2, bytesMax: DELIVERY_BYTES_MAX };

type Columns = readonly Pick<Column, 'kind'>[];

function rowBytes(columns: Columns): number {
  return CELL_BYTES * columns.length + TEXT_BYTES * columns.filter(({ kind }) => kind === 'text').length;
}

/**
 * Returns the bound of one period, for a fleet's template or the accepted version of a feed.
 * Raw readings get {@link largestDelivery}, because an agreed sampling rate is only a minimum.
 */
export function deliveryBound({ cadence, columns }: { readonly cadence: Cadence; readonly columns: Columns }, period: number): SizeBound {
  if (cadence.every === null) return largestDelivery;
  const { fromMs, toMs } = periodRange(cadence, period);
  const rowsMax = Math.min(Math.ceil((toMs - fromMs) / cadence.every.ms), largestDelivery.rowsMax);
  const bytes = rowsMax * (rowBytes(columns) + SPARE_ROW_BYTES) + MIB;
  return { rowsMax, bytesMax: Math.min(bytes, largestDelivery.bytesMax) };
}

/** Returns the bound of an ordered dataset. The columns that its listing leaves out may be texts. */
export function datasetBound(listing: { readonly rows: number; readonly columns: Columns; readonly moreColumns: number }): SizeBound {
  const { rows, columns, moreColumns } = listing;
  const inTable = rowBytes(columns) + moreColumns * (CELL_BYTES + TEXT_BYTES);
  const inOriginal = (columns.length + moreColumns) * ORIGINAL_CELL_BYTES;
  return { rowsMax: rows, bytesMax: rows * (inTable + inOriginal) + ORIGINAL_SPARE_BYTES };
}

/** Returns how large the encrypted file may be. The margin covers the manifest, the encryption, and a seal's padding. */
export function fileBytesMax({ bytesMax }: SizeBound): number {
  return Math.ceil(1.125 * bytesMax) + MIB / 4;
}

export const tooManyRows = (rows: number, rowsMax: number): Sentence =>
  say`The number of rows is ${rows}, and at most ${rowsMax} are agreed.`;

/** Returns why an encrypted file must not be downloaded, or null. `rows` is undefined if the owner does not state them. */
export function refusalOfSize(bound: SizeBound, fileBytes: number, rows: number | undefined): Sentence | null {
  if (rows !== undefined && rows > bound.rowsMax) return tooManyRows(rows, bound.rowsMax);
  const bytesMax = fileBytesMax(bound);
  return fileBytes > bytesMax ? say`The data has ${fileBytes} bytes, and at most ${bytesMax} are agreed.` : null;
}

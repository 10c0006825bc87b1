/** Checks a period's table against one version of its feed's conditions, as the proof will (rule O9 in docs/spec/listings.md). */
import { listed, type Sentence, say } from '../../base/sentence.ts';
import { placeOfFact } from '../../dataset/table/facts.ts';
import type { Table } from '../../dataset/table/table.ts';
import { columnsAsked } from '../../proofs/conditions/columns-asked.ts';
import { sampleColumns } from '../../proofs/conditions/sample-trial.ts';
import { type KnownColumn, type TriedClaim, tryColumns } from '../../proofs/conditions/trial.ts';
import { boundOf } from '../../proofs/conditions/words.ts';
import { type ColumnCoverage, coverageOfPeriod, type PeriodPromise, rowTimes } from './coverage.ts';
import { periodRange } from './periods.ts';

export interface PeriodCheck {
  readonly known: readonly KnownColumn[];
  readonly columns: ColumnCoverage[];
  /** The first condition that the period misses, and when. */
  readonly miss: Sentence | null;
}

export async function checkPeriod(table: Table, promised: PeriodPromise, period: number): Promise<PeriodCheck> {
  const { conditions, cadence } = promised;
  const known = await sampleColumns(table);
  const columns = await coverageOfPeriod(table, promised, period);
  for (const { slot, position, fits, claims } of tryColumns(conditions, known, columnsAsked(conditions, promised.columns))) {
    if (position === null || !fits) return { known, columns, miss: say`"${slot.asks}" has no readings in this period.` };
    const missed = claims.find(({ holds }) => !holds);
    if (missed === undefined) continue;
    const column = { ...(known[position] as KnownColumn), ...(columns[position] as ColumnCoverage), position };
    return { known, columns, miss: await describeMiss(table, column, missed, periodRange(cadence, period).fromMs) };
  }
  return { known, columns, miss: null };
}

async function describeMiss(
  table: Table,
  { title, kind, facts, position, longestGapFromMs, longestGapMs }: KnownColumn & ColumnCoverage & { readonly position: number },
  missed: TriedClaim,
  fromMs: number,
): Promise<Sentence> {
  const { fact } = missed.claim;
  const found = { decimal: missed.found ?? '' };
  const bound = { decimal: boundOf(missed.claim) };
  const gapStart = new Date(longestGapFromMs);
  const gapEnd = new Date(longestGapFromMs + longestGapMs);
  if (fact === 'longestGap') return say`There is no row from ${gapStart} to ${gapEnd}, and the feed promises gaps of at most ${bound} s.`;
  if (fact === 'values') {
    const count =
      kind === 'time'
        ? say`The number of rows is ${found}, and the feed promises at least ${bound}.`
        : say`The number of values of "${title}" is ${found}, and the feed promises at least ${bound}.`;
    return listed([count, say`The longest gap lasts from ${gapStart} to ${gapEnd}.`], ' ');
  }
  const times = await rowTimes(table, fromMs);
  const timeOf = (row: number) => new Date(fromMs + (times.at(row) as number));
  if (fact === 'span') return say`The rows reach only from ${timeOf(0)} to ${timeOf(-1)}, and the feed promises at least ${bound} s.`;
  const at = timeOf(await firstRowWith(table, position, facts[placeOfFact(kind, fact) as number] as bigint));
  return fact === 'greatest'
    ? say`"${title}" rises to ${found} at ${at}, and the feed promises at most ${bound}.`
    : say`"${title}" falls to ${found} at ${at}, and the feed promises at least ${bound}.`;
}

async function firstRowWith(table: Table, position: number, value: bigint): Promise<number> {
  let row = 0;
  for await (const block of table.integers(position)) {
    if (block.includes(value)) return row + block.indexOf(value);
    row += block.length;
  }
  return 0;
}

/**
 * Lets a buyer test its conditions (the *requirement*) on a sample table of its own.
 * The check uses the same rules as for an owner's data, but makes no proof.
 */
import { numberCells, timeCells } from '../../dataset/table/cells.ts';
import { numberFacts, textFacts, timeFacts } from '../../dataset/table/facts.ts';
import type { Interruptible } from '../../dataset/table/interruptible.ts';
import type { Column, Table } from '../../dataset/table/table.ts';
import { tryTests } from '../quality/trial.ts';
import { columnsAsked } from './columns-asked.ts';
import type { Requirement } from './requirement.ts';
import { type KnownColumn, type TriedSlot, tryColumns } from './trial.ts';

/** A table, with the statistics of its columns. */
export interface Sample {
  readonly table: Table;
  readonly columns: readonly KnownColumn[];
}

/** Computes the statistics (facts) of each column. Does not compute a commitment. */
export async function sampleColumns(table: Table, watch: Interruptible = {}): Promise<KnownColumn[]> {
  return Array.fromAsync(table.columns, async (column, position) => ({ ...column, facts: await columnFacts(table, position, watch) }));
}

export async function columnFacts(table: Table, position: number, watch: Interruptible = {}): Promise<readonly bigint[]> {
  const { rows } = table;
  const { kind, decimals } = table.columns[position] as Column;
  const read = () => table.integers(position);
  if (kind === 'text') return (await textFacts(table.texts(position), rows, watch)).facts;
  if (kind === 'time') return timeFacts(await timeCells(read, rows), rows, decimals, watch);
  return numberFacts(await numberCells(read, rows), rows, watch);
}

/**
 * Pairs each requested column with the position of the sample's column of the same title.
 * If the requirement and the sample each have only one column of a kind (number, time or text), the titles of those two may differ.
 */
export function pairColumns(requirement: Requirement, columns: Sample['columns']): (number | null)[] {
  const named = columnsAsked(requirement, columns);
  return requirement.slots.map((slot, index) => {
    const isOfKind = ({ kind }: Pick<Column, 'kind'>) => kind === slot.kind;
    const isOnly = columns.filter(isOfKind).length === 1 && requirement.slots.filter(isOfKind).length === 1;
    return named[index] ?? (isOnly ? columns.findIndex(isOfKind) : null);
  });
}

export async function trySample(requirement: Requirement, { table, columns }: Sample): Promise<readonly TriedSlot[]> {
  const positions = pairColumns(requirement, columns);
  return tryColumns(requirement, columns, positions, (await tryTests(table, requirement, positions)).slots);
}

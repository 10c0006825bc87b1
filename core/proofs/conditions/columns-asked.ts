/** Finds the columns that a requirement asks for by their titles. */
import type { Column } from '../../dataset/table/table.ts';
import type { Requirement } from './words.ts';

/** Returns, for each slot, the position of the column with the requested title, or null if there is no such column. */
export function columnsAsked(
  { slots }: Requirement,
  columns: readonly Pick<Column, 'kind' | 'title' | 'unit'>[],
): readonly (number | null)[] {
  const taken = new Set<number>();
  return slots.map(({ asks, kind }) => {
    const found = columns.findIndex((column, position) => column.kind === kind && !taken.has(position) && isSameTitle(column.title, asks));
    if (found === -1 && kind !== 'time') return null;
    // A table has at most one time column, so that column matches even if its title differs.
    const position = found === -1 ? columns.findIndex((column) => column.kind === 'time') : found;
    if (position === -1 || taken.has(position)) return null;
    taken.add(position);
    return position;
  });
}

function isSameTitle(title: string, asked: string): boolean {
  const plain = (text: string) => text.normalize('NFC').trim().toLowerCase();
  return plain(title) === plain(asked);
}

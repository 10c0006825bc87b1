/** Opens a member's own dataset, or data that the member has received, for the app's data viewer. */

import type { Cells } from '../../dataset/table/exported.ts';
import type { KeyedFolder } from '../../platform/tables/keyed-folder.ts';
import { openStored } from '../../platform/tables/table-folder.ts';
import { tableSubject } from '../../platform/tables/viewer/tables.ts';
import { Viewer } from '../../platform/tables/viewer/viewer.ts';

/**
 * How many blocks are cached.
 * A block holds consecutive cells of one column, and scrolling through rows asks for the same blocks many times.
 */
const BLOCKS_MAX = 64;

export interface TableViewer {
  readonly viewer: Viewer;
  close(): Promise<void>;
}

export async function openTableViewer(folder: KeyedFolder): Promise<TableViewer> {
  const table = await openStored(folder);
  const recent = new Map<string, Cells>();
  const block = async (position: number, number: number) => {
    const name = `${position} ${number}`;
    const cells = recent.get(name) ?? (await table.block(position, number));
    recent.delete(name);
    recent.set(name, cells);
    if (recent.size > BLOCKS_MAX) recent.delete(recent.keys().next().value as string);
    return cells;
  };
  try {
    const subject = await tableSubject({ columns: table.columns, rows: table.rows, block }, folder);
    return { viewer: new Viewer(subject), close: () => table.close() };
  } catch (error) {
    await table.close();
    throw error;
  }
}

/** Gives the text that a buyer saves of a sold file, if the owner has not added the original. */

import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { csvOf } from '../../../core/dataset/table/csv.ts';
import { loadPoseidon } from '../../../core/platform/proving/poseidon.ts';
import { HomeTables } from '../../../core/platform/tables/home-tables.ts';
import { withTable } from '../../../core/platform/tables/table-folder.ts';
import { testKeys } from '../crypto/folder-keys.ts';

/** Imports a file without options, and returns its table as CSV. */
export async function tableCsvOf(path: string): Promise<string> {
  const home = await mkdtemp(join(tmpdir(), 'vouchsafe-table-csv-'));
  try {
    const tables = new HomeTables(home, loadPoseidon, testKeys);
    await tables.importTable(path, '0x01', { units: new Map(), original: false }, {});
    return await withTable(tables.importedFiles('0x01'), (table) => text(csvOf(table)));
  } finally {
    await rm(home, { recursive: true });
  }
}

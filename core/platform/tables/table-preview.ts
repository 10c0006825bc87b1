/**
 * Recomputes the preview of a received table.
 * A preview is the chart, and perhaps some rows, that the buyer saw before paying, so the two can be compared.
 */
import { assert } from '../../base/assert.ts';
import { fromHex } from '../../base/bytes.ts';
import { previewOf } from '../../dataset/table/preview.ts';
import type { PreviewLevel } from '../../dataset/table/preview-shape.ts';
import type { KeyedFolder } from './keyed-folder.ts';
import { openCells, readTableDocument } from './table-folder.ts';

/** The buyer uses this function, and so does the operator's judge service, which checks a sale after a complaint. */
export async function previewOfReceived(folder: KeyedFolder, level: PreviewLevel, signal?: AbortSignal): Promise<string> {
  const document = await readTableDocument(folder);
  await using table = await openCells(folder, document, signal);
  assert(document.seed !== null, 'an unpacked table must have a seed');
  return await previewOf(table, fromHex(document.seed), level, signal);
}

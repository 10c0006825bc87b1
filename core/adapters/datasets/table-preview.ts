/** Computes the previews of stored tables. */
import { assert } from '../../base/assert.ts';
import { fromHex } from '../../base/bytes.ts';
import { previewOf } from '../../dataset/table/preview.ts';
import type { PreviewLevel } from '../../dataset/table/preview-shape.ts';
import type { KeyedFolder } from './keyed-folder.ts';
import { withTable } from './table-folder.ts';

/** Computes the preview of a table that was unpacked from a payload. The buyer and the judge both use this function. */
export function previewOfReceived(folder: KeyedFolder, level: PreviewLevel, signal?: AbortSignal): Promise<string> {
  return withTable(folder, (table, { seed }) => {
    assert(seed !== null, 'an unpacked table must have a seed');
    return previewOf(table, fromHex(seed), level, signal);
  });
}

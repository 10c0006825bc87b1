/**
 * Recomputes the preview of a received table.
 * A preview is the chart, and perhaps some rows, that the buyer saw before paying, so the two can be compared.
 */
import { assert } from '../../base/assert.ts';
import { fromHex } from '../../base/bytes.ts';
import { previewOf } from '../../dataset/table/preview.ts';
import type { PreviewLevel } from '../../dataset/table/preview-shape.ts';
import type { KeyedFolder } from './keyed-folder.ts';
import { withTable } from './table-folder.ts';

/** The buyer uses this function, and so does the operator's judge service, which checks a sale after a complaint. */
export function previewOfReceived(folder: KeyedFolder, level: PreviewLevel, signal?: AbortSignal): Promise<string> {
  return withTable(
    folder,
    (table, { seed }) => {
      assert(seed !== null, 'an unpacked table must have a seed');
      return previewOf(table, fromHex(seed), level, signal);
    },
    signal,
  );
}

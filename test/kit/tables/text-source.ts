/** Reads rows from a string as if it were a file. */

import { RecordSplitter } from '../../../core/dataset/import/formats/records.ts';
import { delimiterOf, rowsOf } from '../../../core/dataset/import/layout/layout.ts';
import type { RowSource } from '../../../core/dataset/import/plan.ts';

export function textSource(text: string): RowSource {
  const delimiter = delimiterOf(text);
  return {
    delimiter,
    decisions: [],
    first: rowsOf(text, delimiter),
    last: [],
    rows: async (sink) => {
      const splitter = new RecordSplitter(delimiter, sink);
      splitter.push(text);
      splitter.end();
    },
  };
}

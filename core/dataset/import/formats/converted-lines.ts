/** Makes the rows of a machine format from its lines. The format gives the header, and says how a line becomes rows. */
import type { Sentence } from '../../../base/sentence.ts';
import type { Row, RowSource } from '../plan.ts';
import type { RowSink } from './records.ts';

type Header = NonNullable<RowSource['header']>;

/**
 * `convert` is called for each pass over the lines, so its result may count them. It gets an empty line after the last one.
 * `note` tells the user about the format.
 */
export function convertedLines(lines: RowSource, convert: (sink: RowSink) => RowSink, header: Header, note: Sentence): RowSource {
  const first: Row[] = [];
  const keep = convert((cells, line) => first.push({ cells, line }));
  for (const { cells, line } of [...lines.first, { cells: [], line: 0 }]) keep(cells, line);
  const rows: RowSource['rows'] = async (sink) => {
    const add = convert(sink);
    await lines.rows(add);
    add([], 0);
  };
  return { delimiter: ',', decimals: { mark: '.', open: null }, decisions: [...lines.decisions, note], header, first, last: [], rows };
}

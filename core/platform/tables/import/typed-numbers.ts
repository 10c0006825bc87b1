/**
 * The importer parses all cells as text, with one decimal mark.
 * Workbooks, Parquet and JSON also have typed numbers, which are never ambiguous.
 * For these formats, we detect the decimal mark from the text cells alone, and then format the typed numbers with that same mark.
 */
import type { DecimalMark } from '../../../dataset/decimal.ts';
import { decimalMarkOf } from '../../../dataset/import/columns/decimal-marks.ts';
import { typedBlocks } from '../../../dataset/import/formats/typed-block.ts';
import type { ImportOptions } from '../../../dataset/import/options.ts';
import type { RowSource } from '../../../dataset/import/plan.ts';

/** The mark for writing numbers. With null, numbers become empty cells, so that a sample holds only the texts. */
export type NumberMark = DecimalMark | null;

export function withMark(number: string, mark: NumberMark): string {
  if (mark === null) return '';
  return mark === '.' ? number : number.replace('.', mark);
}

export interface TypedRow<Value> {
  readonly values: readonly Value[];
  readonly line: number;
}

export type Visitor<Row> = (row: Row, line: number) => void;

interface TypedTable<Value> {
  readonly first: readonly TypedRow<Value>[];
  readonly last?: readonly TypedRow<Value>[];
  each(visit: Visitor<readonly Value[]>): Promise<void>;
  /** Returns the text of a value that is not a JavaScript number. */
  textOf(value: Value, mark: NumberMark, column: number): string;
}

/** Turns the rows of a file that a program wrote into texts. The mark is a point, unless a text looks like a number with a comma. */
export function typedRows<Value>({ first, last = [], each, textOf }: TypedTable<Value>, { decimalMark = 'both' }: ImportOptions) {
  const writer = (mark: NumberMark) => (value: Value | number, column: number) =>
    typeof value === 'number' ? withMark(String(value), mark) : textOf(value, mark, column);
  const texts = first.map(({ values }) => values.map(writer(null)));
  const isOpen = decimalMark === 'both' && texts.some((cells) => cells.some((cell) => /^-?[\d.]+,\d/.test(cell)));
  const decimals = isOpen ? decimalMarkOf(texts, ',') : ({ mark: decimalMark === ',' ? ',' : '.', open: null } as const);
  const write = writer(decimals.mark);
  const toRow = ({ values, line }: TypedRow<Value>) => ({ cells: values.map(write), line });
  const rows: RowSource['rows'] = async (sink, blocks) => {
    const typed = blocks?.format.marks.every((mark) => mark === decimals.mark) ? typedBlocks<Value>(blocks, sink, write) : null;
    await each((values, line) => {
      if (typed !== null && values.length === blocks?.format.marks.length) return typed.add(values, line);
      typed?.flush();
      sink(values.map(write), line);
    });
    typed?.flush();
  };
  return { delimiter: ',', decimals, first: first.map(toRow), last: last.map(toRow), rows };
}

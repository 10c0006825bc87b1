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

/** All rows have the same number of values. */
interface TypedTable<Value> {
  readonly first: readonly TypedRow<Value>[];
  readonly last?: readonly TypedRow<Value>[];
  each(visit: (values: readonly Value[], line: number) => void): Promise<void>;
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
    const marks = blocks?.format.marks ?? [];
    if (blocks === undefined || marks.length !== texts[0]?.length || marks.some((mark) => mark !== decimals.mark))
      return each((values, line) => sink(values.map(write), line));
    const { add, flush } = typedBlocks<Value>(blocks, sink, write);
    await each(add);
    flush();
  };
  return { delimiter: ',', decimals, first: first.map(toRow), last: last.map(toRow), rows };
}

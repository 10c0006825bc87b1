/**
 * The importer parses all cells as text, with one decimal mark.
 * Workbooks, Parquet and JSON also have typed numbers, which are never ambiguous.
 * For these formats, we detect the decimal mark from the text cells alone, and then format the typed numbers with that same mark.
 */
import type { DecimalMark } from '../../../dataset/decimal.ts';
import { decimalMarkOf } from '../../../dataset/import/columns/decimal-marks.ts';
import type { ImportOptions } from '../../../dataset/import/options.ts';
import type { RowSource } from '../../../dataset/import/plan.ts';

/** The mark for writing numbers. With null, numbers become empty cells, so that a sample holds only the texts. */
export type NumberMark = DecimalMark | null;

export function withMark(number: string, mark: NumberMark): string {
  if (mark === null) return '';
  return mark === '.' ? number : number.replace('.', mark);
}

export interface TypedRow<Values> {
  readonly values: Values;
  readonly line: number;
}

interface TypedTable<Values> {
  readonly first: readonly TypedRow<Values>[];
  readonly last?: readonly TypedRow<Values>[];
  each(visit: (values: Values, line: number) => void): Promise<void>;
  textsOf(values: Values, mark: NumberMark): readonly string[];
}

/** Turns the rows of a file that a program wrote into texts. The mark is a point, unless a text looks like a number with a comma. */
export function typedRows<Values>({ first, last = [], each, textsOf }: TypedTable<Values>, { decimalMark = 'both' }: ImportOptions) {
  const texts = first.map(({ values }) => textsOf(values, null));
  const isOpen = decimalMark === 'both' && texts.some((cells) => cells.some((cell) => /^-?[\d.]+,\d/.test(cell)));
  const decimals = isOpen ? decimalMarkOf(texts, ',') : ({ mark: decimalMark === ',' ? ',' : '.', open: null } as const);
  const toRow = ({ values, line }: TypedRow<Values>) => ({ cells: textsOf(values, decimals.mark), line });
  const rows: RowSource['rows'] = (sink) => each((values, line) => sink(textsOf(values, decimals.mark), line));
  return { delimiter: ',', decimals, first: first.map(toRow), last: last.map(toRow), rows };
}

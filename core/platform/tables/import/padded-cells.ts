/**
 * Tells NUL bytes that fill a cell up to a fixed length, as controllers write them, from those that a power cut leaves in a line.
 * The second kind may follow a number that was cut off, so a number counts as padded only if most of its column is padded.
 * A text counts as padded if there are several, or if it stands in a complete row and in a column of texts.
 * A cell is *odd* if no other in its column has its length or its number of NUL bytes.
 * An odd number counts as damaged, and an odd text gets a note.
 */
import { say } from '../../../base/sentence.ts';
import { classOf } from '../../../dataset/import/columns/cell-class.ts';
import type { Row, RowSource } from '../../../dataset/import/plan.ts';

const PADDED = /^[^\0]*\0{1,256} *$/;
const TEXTS_MIN = 3;

const unpadded = (cell: string) => cell.replaceAll('\0', '').trim();
const isText = (cell = '') => /^(text|empty)$/.test(classOf(unpadded(cell)));
const shapesOf = (cell: string, column: number) => [
  `${column} length ${cell.length}`,
  `${column} nuls ${cell.length - cell.indexOf('\0')}`,
];

/** Reads the whole file, and returns its rows without the padding. A row with any other NUL byte stays as it is. */
export async function withoutPaddedCells(source: RowSource): Promise<RowSource> {
  // Rows of different widths are counted apart, because a line that was cut off has fewer cells.
  const byColumn = new Map<string, number>();
  const textsByWidth = new Map<number, number>();
  // The row that has a shape, or null if several have it.
  const byShape = new Map<string, Row | null>();
  let rows = 0;
  await source.rows((cells, line) => {
    const width = cells.length;
    if (width === 0) return;
    rows++;
    for (const [column, cell] of cells.entries()) {
      if (!cell.includes('\0') || !PADDED.test(cell)) continue;
      for (const shape of shapesOf(cell, column)) byShape.set(shape, byShape.has(shape) ? null : { cells, line });
      byColumn.set(`${width} ${column}`, (byColumn.get(`${width} ${column}`) ?? 0) + 1);
      const texts = textsByWidth.get(width) ?? 0;
      if (texts < TEXTS_MIN && width > 1 && classOf(unpadded(cell)) === 'text') textsByWidth.set(width, texts + 1);
    }
  });
  if (byColumn.size === 0) return source;

  const body = source.first.slice(source.first.length >> 1).filter(({ cells }) => cells.length > 0);
  const textColumns = new Set(
    [...byColumn.keys()].filter((key) => {
      const [width, column = 0] = key.split(' ').map(Number);
      return body.filter(({ cells }) => cells.length === width && isText(cells[column])).length * 2 > body.length;
    }),
  );
  const isOdd = (cell: string, column: number) => cell.includes('\0') && shapesOf(cell, column).every((shape) => byShape.get(shape));
  const isPadded = (cell: string, column: number, width: number) => {
    if (!PADDED.test(cell)) return false;
    const key = `${width} ${column}`;
    const isUsual = (byColumn.get(key) ?? 0) * 2 > rows;
    if (isUsual) return !isOdd(cell, column) || isText(cell);
    return (textsByWidth.get(width) === TEXTS_MIN || textColumns.has(key)) && isText(cell);
  };
  const clean = (cells: readonly string[]) =>
    cells.every((cell, column) => !cell.includes('\0') || isPadded(cell, column, cells.length)) ? cells.map(unpadded) : cells;
  const cleanRow = ({ cells, line }: Row) => ({ cells: clean(cells), line });
  const odd = [...byShape.values()].flatMap((row) => (row?.cells.some(isOdd) && clean(row.cells) !== row.cells ? row.line : []));
  const note = say`Number of rows with a text that a power cut may have shortened, because it ends in NUL bytes: ${new Set(odd).size}. They are kept. The first is in line ${odd[0] ?? 0}.`;
  return {
    ...source,
    decisions: odd.length === 0 ? source.decisions : [...source.decisions, note],
    first: source.first.map(cleanRow),
    last: source.last.map(cleanRow),
    rows: (sink) => source.rows((cells, line) => sink(clean(cells), line)),
  };
}

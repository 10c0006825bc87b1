/**
 * Repairs a header whose names have the delimiter inside brackets, without quotes.
 * EUROMAP 63 reports of injection moulding machines have such names, for example `ActTmpBrlZn[1,1]`.
 */
import { isTyped } from '../layout/layout.ts';
import type { Row } from '../plan.ts';
import { ALIGNED } from './records.ts';

type Cells = readonly string[];

const HEADER_LINES_MAX = 50;
const NAME_PARTS_MAX = 6;

/** Returns a function that repairs the header and its repetitions, or null if the header needs no repair. */
export function headerRepairOf(rows: readonly Row[], delimiter: string): ((cells: Cells) => Cells) | null {
  if (delimiter === ALIGNED) return null;
  const headers = rows.slice(0, HEADER_LINES_MAX).filter(({ cells }, index) => {
    const names = joinBrackets(cells, delimiter);
    if (names.length === cells.length || names.some(isTyped)) return false;
    const data = rows.slice(index + 1, index + HEADER_LINES_MAX).filter((row) => joinBrackets(row.cells, delimiter).some(isTyped));
    // If the rows have a value for each part, as below `Position (x,y)`, the parts are separate columns.
    return data.every((row) => row.cells.findLastIndex(Boolean) < names.length);
  });
  if (headers.length === 0) return null;
  const starts = new Set(headers.map(({ cells }) => cells[0]));
  return (cells) => (starts.has(cells[0]?.trim()) ? joinBrackets(cells, delimiter) : cells);
}

function countOpenBrackets(text: string): number {
  return (text.match(/[[({]/g)?.length ?? 0) - (text.match(/[\])}]/g)?.length ?? 0);
}

function joinBrackets(cells: Cells, delimiter: string): Cells {
  const names: string[] = [];
  for (let start = 0; start < cells.length;) {
    let open = countOpenBrackets(cells[start] as string);
    let end = start + 1;
    while (open > 0 && end < Math.min(cells.length, start + NAME_PARTS_MAX)) open += countOpenBrackets(cells[end++] as string);
    if (open !== 0) end = start + 1;
    names.push(cells.slice(start, end).join(delimiter));
    start = end;
  }
  return names;
}

/**
 * Detects that the first row of an imported table is a header although it consists of numbers, such as depths, wavelengths or channel ids.
 * The sign is that its numbers do not fit the columns below them.
 */
import { classOf } from '../columns/cell-class.ts';

/** The minimum number of data rows needed to estimate the usual range of a column. */
const ROWS_MIN = 4;

/** Returns whether the first row differs so much from the rows below it that it is probably a header. */
export function isNumericHeader([first = [], ...rest]: readonly (readonly string[])[]): boolean {
  // If all numbers in the first row are equal, the row is treated as data. Some loggers write such a row of placeholders at startup.
  if (rest.length < ROWS_MIN || new Set(first.filter((cell) => classOf(cell) === 'number')).size < 2) return false;
  if (first.some((cell) => classOf(cell) === 'time')) return false;
  const [corner, below] = [first, rest[0] ?? []].map((cells) => classOf(cells[0] ?? ''));
  const hasOtherCorner = corner !== below && rest.every((cells) => classOf(cells[0] ?? '') === below);
  if (hasOtherCorner && (corner === 'text' || below === 'time')) return true;
  const values = first.map(numberIn);
  const rises = values.filter(Number.isFinite).every((value, index, all) => index === 0 || value > (all[index - 1] as number));
  const misfits = values.map((value, column) => {
    const others = rest.map((cells) => numberIn(cells[column] ?? '')).filter(Number.isFinite);
    if (others.length < ROWS_MIN) return false;
    const least = Math.min(...others);
    const greatest = Math.max(...others);
    const isFar = Math.max(least - value, value - greatest) > greatest - least;
    return isFar || (rises && /^\d+$/.test(first[column] ?? '') && rest.every((cells) => /[.,]/.test(cells[column] ?? '')));
  });
  return (hasOtherCorner || misfits[0] === true) && misfits.filter(Boolean).length >= Math.max(2, first.length / 3);
}

function numberIn(cell: string): number {
  return cell === '' ? Number.NaN : Number(cell.replace(',', '.'));
}

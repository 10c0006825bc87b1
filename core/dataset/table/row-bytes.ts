/** Writes rows as UTF-8. Numbers go straight into the bytes, because a string for each would make an export several times slower. */
import { POWERS } from '../import/columns/numbers.ts';
import { distancesFrom } from './cells.ts';
import type { Cells } from './exported.ts';
import { decimalText } from './facts.ts';

/** The ASCII texts of a format. `before` and `after` surround a number, `mark` is its decimal mark, and `empty` stands for no number. */
export type RowSyntax = Readonly<Record<'start' | 'delimiter' | 'end' | 'before' | 'after' | 'mark' | 'empty', string>>;

const encoder = new TextEncoder();
const ZERO = 0x30;
const MINUS = 0x2d;
/** A sign and 30 digits, which a column with the fewest decimals can have. */
const NUMBER_BYTES_MAX = 31;

/** Returns a function that writes a block, whose cells are finished texts or numbers. */
export function rowWriter(columns: readonly { readonly decimals: number }[], syntax: RowSyntax): (block: readonly Cells[]) => Uint8Array {
  const { start, delimiter, end, before, after, mark, empty } = syntax;
  let bytes = new Uint8Array();
  return (block) => {
    const rows = block[0]?.length ?? 0;
    const numbers = block.map((cells) => (cells instanceof BigInt64Array ? distancesFrom(0n, cells) : null));
    let bytesMax = rows * block.length * (NUMBER_BYTES_MAX + Object.values(syntax).join('').length);
    for (const cells of block) if (!(cells instanceof BigInt64Array)) for (const text of cells) bytesMax += 3 * text.length;
    if (bytes.length < bytesMax) bytes = new Uint8Array(bytesMax);
    let at = 0;
    for (let row = 0; row < rows; row++) {
      for (let position = 0; position < block.length; position++) {
        const integers = numbers[position];
        at = putText(bytes, at, position === 0 ? start : delimiter);
        if (!integers) at = putText(bytes, at, block[position]?.[row] as string);
        else if (Number.isNaN(integers[row])) at = putText(bytes, at, empty);
        else {
          const places = columns[position]?.decimals ?? 0;
          if (before !== '') at = putText(bytes, at, before);
          if (Number.isSafeInteger(integers[row]) && places >= 0) at = putNumber(bytes, at, integers[row] as number, places, mark);
          else at = putText(bytes, at, decimalText(block[position]?.[row] as bigint, places).replace('.', mark));
          if (after !== '') at = putText(bytes, at, after);
        }
      }
      at = putText(bytes, at, end);
    }
    return bytes.slice(0, at);
  };
}

/** Writes a text at `start`, and returns the position after it. */
function putText(bytes: Uint8Array, start: number, text: string): number {
  for (let index = 0; index < text.length; index++) {
    const code = text.charCodeAt(index);
    if (code >= 0x80) return start + encoder.encodeInto(text, bytes.subarray(start)).written;
    bytes[start + index] = code;
  }
  return start + text.length;
}

/** Writes a safe integer as {@link decimalText} does, and returns the position after it. */
function putNumber(bytes: Uint8Array, start: number, integer: number, decimals: number, mark: string): number {
  const magnitude = Math.abs(integer);
  let digits = decimals + 1;
  while (magnitude >= (POWERS[digits] as number)) digits++;
  if (integer < 0) bytes[start] = MINUS;
  const end = start + (integer < 0 ? 1 : 0) + digits + (decimals > 0 ? 1 : 0);
  // Dividing 32-bit integers is faster. So the loop takes the last nine digits first, and then the others.
  const upper = magnitude < 1e9 ? 0 : Math.floor(magnitude / 1e9) | 0;
  for (let written = 1, at = end, rest = (magnitude - upper * 1e9) | 0; written <= digits; written++) {
    const next = (rest / 10) | 0;
    bytes[--at] = ZERO + rest - 10 * next;
    rest = written === 9 ? upper : next;
    if (written === decimals) bytes[--at] = mark.charCodeAt(0);
  }
  return end;
}

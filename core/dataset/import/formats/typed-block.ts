/** Gathers rows with typed numbers, as Parquet and JSON have them, into clean blocks (clean-block.ts). A plain number needs no text. */
import { DIGITS_MAX, POWERS } from '../columns/numbers.ts';
import type { BlockSink } from '../plan.ts';
import { timeScanner } from './block-scanner.ts';
import { type BlockMemory, blockMemory, cellsIn, NOT_PLAIN } from './clean-block.ts';
import type { RowSink } from './records.ts';

/** A block ends with the row that reaches this size. Each cell counts as one, and a text also by its length. */
const SIZE_MAX = 16_384;

/** `textOf` must write a number as JavaScript does, with the decimal mark of all columns. `sink` gets the rows of a declined block. */
export function typedBlocks<Value>({ format, take }: BlockSink, sink: RowSink, textOf: (value: Value | number, column: number) => string) {
  const width = format.marks.length;
  const memory = blockMemory(2 * (SIZE_MAX + width));
  const scanTimes = timeScanner(format);
  const texts = new Array<string>(SIZE_MAX + width).fill('');
  const lines: number[] = [];
  let size = 0;
  const cell = (row: number, column: number): string => {
    const index = row * width + column;
    const places = memory.decimals[index] as number;
    return places === NOT_PLAIN ? (texts[index] as string) : textOf((memory.digits[index] as number) / (POWERS[places] as number), column);
  };
  const flush = (): void => {
    const block = { memory, rows: lines.length, width, lines: lines.splice(0), cell };
    const isTaken = block.rows === 0 || (scanTimes(block) && take(block, block.lines[0] as number));
    if (!isTaken) for (const [row, line] of block.lines.entries()) sink(cellsIn(block, row), line);
    texts.fill('');
    size = 0;
  };
  const add = (values: readonly Value[], line: number): void => {
    for (let column = 0, index = lines.length * width; column < width; column++, index++) {
      const value = values[column] as Value;
      if (typeof value === 'number' && setPlain(memory, index, value)) continue;
      memory.decimals[index] = NOT_PLAIN;
      texts[index] = textOf(value, column);
      size += (texts[index] as string).length;
    }
    if (size + lines.push(line) * width >= SIZE_MAX) flush();
  };
  return { add, flush };
}

/** Stores the digits of a number's shortest text. They are unique, because no two decimals of 15 digits become the same number. */
function setPlain(memory: BlockMemory, index: number, value: number): boolean {
  for (let places = 0, power = 1; places < DIGITS_MAX; places++, power *= 10) {
    const digits = Math.floor(value * power + 0.5);
    if (digits / power !== value) continue;
    memory.digits[index] = digits;
    memory.decimals[index] = places;
    // The text of a number below 1e-6 has an exponent.
    return Math.abs(digits) < 1e15 && (places === 0 || Math.abs(value) >= 1e-6);
  }
  return false;
}

/**
 * Decides when a folder source takes a last row that has no line break (docs/spec/sources.md). Its logger may still be writing it, and a
 * half-written number looks like a reading. So the file must be finished, and the row must look as complete as the rows before it.
 */

import type { FileMark, Marks } from './marks.ts';

const QUIET_MS_MIN = 60_000;
/** A file is finished once this many rows are overdue. */
const QUIET_ROWS = 10;
/** A logger that buffers its output writes multiples of this size, and may pause for hours within a number. */
const BLOCK_BYTES = 512;
const DELIMITERS = [/\t/, /;/, /,/, /\|/, / +/];
const COMPARED_ROWS = 20;

/** Whether the file has a last row that is not read yet. */
export function hasWaitingRow({ version, length, lastRow }: FileMark): boolean {
  return Number.parseInt(version, 10) > length && lastRow === undefined;
}

/** Whether a file that has not changed for `quietMs` is finished: it is long overdue, or a later file continues its series. */
export function isFinished({ version, stretch }: FileMark, quietMs: number, marks: Marks): boolean {
  const isOverdue = quietMs >= Math.max(QUIET_MS_MIN, QUIET_ROWS * (stretch?.stepMs ?? 0));
  if (isOverdue && Number.parseInt(version, 10) % BLOCK_BYTES !== 0) return true;
  if (stretch === undefined) return false;
  return marks.latest(({ fromMs, series }) => fromMs > stretch.toMs && stretch.series.every((name) => series.includes(name))) !== undefined;
}

/** Splits bytes into trimmed lines. The zeros of UTF-16 and the end mark of DOS are dropped, so digits compare in every encoding. */
export function linesIn(bytes: Buffer): string[] {
  const text = bytes.toString('latin1').replaceAll('\0', '').replaceAll('\x1a', '');
  return text.split(/[\r\n]/).map((line) => line.replace(/^ +| +$/g, ''));
}

/** Whether a row has all its cells, and its last cell is not just the beginning of such a cell, as `2.` or `30` is after `2.5` or `306`. */
export function isCompleteRow(row: string, earlierLines: readonly string[]): boolean {
  const recent = earlierLines.filter((line) => line !== '').slice(-COMPARED_ROWS);
  const previous = recent.at(-1);
  if (previous === undefined) return false;
  const delimiter = DELIMITERS.find((each) => each.test(previous)) ?? /\t/;
  const shapesOf = (line: string) => line.replace(/\d/g, '0').split(delimiter);
  const lastShapeOf = (line: string) =>
    shapesOf(line)
      .at(-1)
      ?.trim()
      .replace(/^[-+]0/, '0') ?? '';
  if (shapesOf(row).length < shapesOf(previous).length || row.split('"').length % 2 === 0) return false;
  const shape = lastShapeOf(row);
  const earlier = recent.map(lastShapeOf);
  return earlier.includes(shape) || !(/^[-+]$|0[.,eE][-+]?$/.test(shape) || earlier.some((other) => other.startsWith(shape)));
}

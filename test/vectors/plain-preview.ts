/** A slow implementation of the preview that follows docs/spec/trade.md#previews step by step. It shares no code with core/. */
import { createHmac } from 'node:crypto';

type Cell = bigint | string | null;
export interface PlainColumn {
  readonly kind: 'number' | 'time' | 'text';
  readonly title: string;
  readonly unit: string;
  readonly decimals: number;
  readonly cells: readonly Cell[];
}

const upTo = (length: number) => Array.from({ length }, (_, index) => index);
const valuesOf = (cells: readonly Cell[]) => cells.filter((cell) => typeof cell === 'bigint').sort((a, b) => Math.sign(Number(a - b)));

function cut(text: string): string {
  const points = [...text].slice(0, 100);
  while (Buffer.byteLength(points.join('')) > 100) points.pop();
  return points.join('');
}

function written(cell: Cell | undefined): string | null {
  return cell === undefined || cell === null || cell === '' ? null : cut(String(cell));
}

/** Rounds `numerator / denominator` down to a multiple of `grid`. */
function down(numerator: bigint, denominator: bigint, grid: bigint): bigint {
  let multiple = (numerator / denominator / grid + 1n) * grid;
  while (multiple * denominator > numerator) multiple -= grid;
  return multiple;
}

function runsOf(cells: readonly Cell[], starts: readonly number[]) {
  const all = valuesOf(cells);
  const range = (all.at(-1) ?? 0n) - (all[0] ?? 0n);
  const grid = upTo(20).map((power) => 10n ** BigInt(power)).find((each) => 50n * each >= range) as bigint;
  return starts.map((start, run) => {
    const values = valuesOf(cells.slice(start, starts[run + 1]));
    if (values.length < 20) return [values.length, null, null, null];
    const mean = down(values.reduce((sum, value) => sum + value), BigInt(values.length), grid);
    return [values.length, `${down(values[0] as bigint, 1n, grid)}`, `${mean}`, `${-down(-(values.at(-1) as bigint), 1n, grid)}`];
  });
}

function saltOf(seed: Uint8Array, level: string): string {
  const tag = Buffer.from('vouchsafe:preview:1');
  const message = Buffer.concat([Buffer.of(0, 0, 0, tag.length), tag, Buffer.of(level === 'chart' ? 1 : 2)]);
  return BigInt(`0x${createHmac('sha256', seed).update(message).digest('hex').slice(0, 62)}`).toString();
}

/** Returns the greatest number up to `most` for which the text fits. The text grows with the number. */
function greatestFitting(most: number, textOf: (count: number) => string): number {
  let count = 0;
  for (let step = 1024; step >= 1; step /= 2) if (count + step <= most && Buffer.byteLength(textOf(count + step)) <= 262_144) count += step;
  return count;
}

/** Every object lists its keys in alphabetical order, which makes the JSON canonical. */
export function plainPreview(table: readonly PlainColumn[], seed: Uint8Array, level: 'chart' | 'rows'): string {
  const rows = table[0]?.cells.length ?? 0;
  const k = Math.min(100, Math.floor(rows / 20));
  const m = level === 'rows' ? Math.min(20, Math.floor(rows / 20)) : 0;
  const starts = upTo(k).map((run) => Number((BigInt(run) * BigInt(rows)) / BigInt(k)));
  const timed = table.find(({ kind }) => kind === 'time');
  const times = timed?.cells.filter((cell) => cell !== null) ?? [];
  const time = timed && {
    decimals: timed.decimals,
    first: written(times[0]),
    last: written(times.at(-1)),
    starts: starts.map((row) => written(timed.cells[row])),
  };
  const columns = table.map(({ decimals, kind, title, unit }) => ({ decimals, kind, title: cut(title), unit: cut(unit) }));
  const shown = table.map(({ kind, cells }) => ({
    runs: kind === 'number' ? runsOf(cells, starts) : [],
    sample: upTo(m).map((row) => written(cells[Math.floor((rows - m) / 2) + row])),
  }));
  const salt = saltOf(seed, level);
  const textOf = (d: number, s: number) =>
    JSON.stringify({ columns: columns.slice(0, d), level, rows, salt, shown: shown.slice(0, s), time: time ?? null, version: 1, width: table.length });
  const d = greatestFitting(table.length, (count) => textOf(count, 0));
  return textOf(d, greatestFitting(d, (count) => textOf(d, count)));
}

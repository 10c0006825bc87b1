/** Writes the CSV files that the trade benchmark sells. */
import { appendFileSync, writeFileSync } from 'node:fs';

const PIECE_ROWS = 20_000;
const FIRST_MS = Date.UTC(2026, 0, 1);

export const timeOfRow = (row: number): string => new Date(FIRST_MS + 1000 * row).toISOString().replace('.000', '');

/** Writes one row per second: the time, noisy sensors, and a text in the last column. Noise keeps hashing and compression honest. */
export function writePlantFile(path: string, rows: number, columns: number): void {
  const sensors = Array.from({ length: columns - 2 }, (_, index) => `sensor ${index + 1}`);
  writeFileSync(path, `time,${sensors.map((name) => `${name} (bar)`).join()},state\n`);
  const readings = Array.from({ length: 2 ** 16 }, (_, index) => (20 + index / 100).toFixed(2));
  let noise = 1;
  const reading = () => {
    noise = (Math.imul(noise, 1_664_525) + 1_013_904_223) | 0;
    return readings[noise >>> 16];
  };
  const line = (row: number) => `${timeOfRow(row)},${sensors.map(reading).join()},${row % 50 < 40 ? 'on' : 'off'}\n`;
  for (let from = 0; from < rows; from += PIECE_ROWS)
    appendFileSync(path, Array.from({ length: Math.min(PIECE_ROWS, rows - from) }, (_, index) => line(from + index)).join(''));
}

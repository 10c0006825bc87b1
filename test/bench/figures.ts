/** The table in docs/benchmarks.md, and how a benchmark reports its rows for that table. */
import { appendFileSync } from 'node:fs';

/** Names the file in which `npm run bench` collects a benchmark's rows. */
export const FIGURES_VARIABLE = 'VOUCHSAFE_BENCH_FIGURES';

/** Reports one row. A benchmark that was started without `npm run bench` reports nothing. */
export function figure(what: string, result: string): void {
  const file = process.env[FIGURES_VARIABLE];
  if (file !== undefined) appendFileSync(file, `| ${what} | ${result} |\n`);
}

/** Returns `page` with the rows of `command` replaced by the reported ones. The rows of a new command go to the end of the table. */
export function withFigures(page: string, reported: string, command: string, machine: string): string {
  const cell = ` \`${command}\` |`;
  const rows = reported.split('\n').flatMap((row) => (row === '' ? [] : `${row}${cell} ${machine} |`));
  if (rows.length === 0) throw new Error(`${command} reported no figure`);
  const lines = page.split('\n');
  const isOld = (line: string) => line.includes(`|${cell}`);
  const at = lines.some(isOld) ? lines.findIndex(isOld) : lines.findLastIndex((line) => line.startsWith('|')) + 1;
  return [...lines.slice(0, at), ...rows, ...lines.slice(at).filter((line) => !isOld(line))].join('\n');
}

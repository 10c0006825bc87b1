/** The tables in docs/benchmarks.md, and how a benchmark reports its rows for them. */
import { appendFileSync } from 'node:fs';

/** Names the file in which `npm run bench` collects a benchmark's rows. */
export const FIGURES_VARIABLE = 'VOUCHSAFE_BENCH_FIGURES';

/** Reports one row. A benchmark that was started without `npm run bench` reports nothing. */
export function figure(what: string, result: string): void {
  const file = process.env[FIGURES_VARIABLE];
  if (file !== undefined) appendFileSync(file, `| ${what} | ${result} |\n`);
}

/** Prints one row, and reports it. */
export function report(what: string, result: string): void {
  console.log(`${what}: ${result}`);
  figure(what, result);
}

/**
 * Returns `page` with the rows of `command` replaced by the reported ones.
 * The rows of a new command follow those of the same benchmark, or go to the end of the last table.
 */
export function withFigures(page: string, reported: string, command: string, conditions: string): string {
  const cell = ` \`${command}\` |`;
  const rows = reported.split('\n').flatMap((row) => (row === '' ? [] : `${row}${cell} ${conditions} |`));
  if (rows.length === 0) throw new Error(`${command} reported no figure`);
  const lines = page.split('\n');
  const isOld = (line: string) => line.includes(`|${cell}`);
  const benchmark = new RegExp(`^\\|.*\\| \`${command.split(/ --\w/)[0]}[ \`]`);
  const neighbour = lines.some((line) => benchmark.test(line)) ? benchmark : /^\|/;
  const at = lines.some(isOld) ? lines.findIndex(isOld) : lines.findLastIndex((line) => neighbour.test(line)) + 1;
  return [...lines.slice(0, at), ...rows, ...lines.slice(at).filter((line) => !isOld(line))].join('\n');
}

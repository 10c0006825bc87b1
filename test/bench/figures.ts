/** How a benchmark reports a figure, and how that figure replaces its row in docs/benchmarks.md. The page decides which rows exist. */
import { appendFileSync } from 'node:fs';

/** Names the file in which `npm run bench` collects a benchmark's figures. */
export const FIGURES_VARIABLE = 'VOUCHSAFE_BENCH_FIGURES';
/** Above this, other programs have disturbed a measurement. */
const OTHER_CORES_MAX = 0.25;
/** In the column "measured", this marks a row that depends on neither the machine nor its load. */
const ANY_MACHINE = 'any';

export interface Figure {
  /** The first cell of the row. */
  readonly name: string;
  readonly result: string;
  /** What the result is compared with. It is empty if nothing was measured beside it. */
  readonly peer: string;
}

export interface BenchRun {
  readonly command: string;
  /** The date, and the machine if the page names another. */
  readonly measured: string;
  /** The most cores that other programs used meanwhile, or null if the system does not tell. */
  readonly otherCores: number | null;
}

/** Reports a figure without printing it. A benchmark that was started without `npm run bench` reports nothing. */
export function figure(name: string, result: string, peer = ''): void {
  const file = process.env[FIGURES_VARIABLE];
  if (file !== undefined) appendFileSync(file, `${JSON.stringify({ name, result, peer })}\n`);
}

/** Returns the page with the figure in its row, or the reason why the row must stay as it is. */
export function withFigure(page: string, { name, result, peer }: Figure, run: BenchRun): { page: string } | { refusal: string } {
  const lines = page.split('\n');
  const at = lines.findIndex((line) => line.startsWith(`| ${name} |`));
  if (at === -1) return { refusal: 'the page has no such row' };
  const [, , , earlierPeer, command = '', measured] = (lines[at] as string).split('|').map((cell) => cell.trim());

  if (methodOf(command) !== methodOf(run.command)) return { refusal: `the row is measured with ${command}` };
  if (peer === '' && earlierPeer !== '') return { refusal: 'the compared program was not measured' };
  const busy = measured === ANY_MACHINE ? null : whyNotQuiet(run.otherCores);
  if (busy !== null) return { refusal: busy };

  const row = `| ${name} | ${result} | ${peer} | ${command} | ${measured === ANY_MACHINE ? measured : run.measured} |`;
  return { page: lines.with(at, row.replace('|  |', '| |')).join('\n') };
}

function whyNotQuiet(otherCores: number | null): string | null {
  if (otherCores === null) return 'only Linux tells whether the machine was quiet';
  if (otherCores <= OTHER_CORES_MAX) return null;
  return `the machine was busy: other programs used ${otherCores.toFixed(2)} cores, and may use ${OTHER_CORES_MAX}`;
}

/** Returns a command without the options that change no figure. They choose among the figures, or name a folder. */
function methodOf(command: string): string {
  return command.replaceAll('`', '').replace(/ --(?:only|rows|folder)[ =]\S+/g, '');
}

/** The goals of the growth benchmark, and its table. */

import { figure } from '../figures.ts';
import type { Cost } from './meter.ts';

/** `calls` limits the calls at either size. `time` and `counts` limit the ratio between the large and the small network. */
const goals = {
  block: { calls: 3 },
  list: { calls: 10, time: 1.5 },
  linear: { counts: 12, time: 12 },
  constant: { counts: 1.5, time: 1.5 },
  none: {},
} satisfies Record<string, Goal>;

interface Goal {
  readonly calls?: number;
  readonly time?: number;
  readonly counts?: number;
}

export interface Figure extends Cost {
  readonly goal: keyof typeof goals;
}
export type Figures = Record<string, Figure>;

const headlines = ['owner: Home', 'identity restore'];

/** Prints the table. Returns whether every count meets its goal. */
export function report(sizes: readonly [number, number], small: Figures, large: Figures): boolean {
  const row = (name: string, ...cells: readonly string[]) =>
    console.log(`${name.padEnd(36)}${cells.map((cell) => cell.padStart(17)).join('')}`);
  row(`at ${sizes[0]} / ${sizes[1]} requests`, 'processor ms', 'calls', 'to other nodes', 'kB', 'time ratio', 'goal');
  let isMet = true;
  for (const [name, after] of Object.entries(large)) {
    const before = small[name] as Figure;
    const { calls = Infinity, time = Infinity, counts }: Goal = goals[after.goal];
    const grows = (count: 'calls' | 'bytes') => counts !== undefined && after[count] > counts * before[count];
    const missesCount = Math.max(before.calls, after.calls) > calls || grows('calls') || grows('bytes');
    const ratio = after.cpuMs / before.cpuMs;
    const both = (of: (cost: Cost) => number) => `${Math.round(of(before))} / ${Math.round(of(after))}`;
    const verdict = after.goal === 'none' ? 'none' : missesCount ? 'COUNT MISSED' : ratio > time ? 'time missed' : 'met';
    row(
      name,
      both(({ cpuMs }) => cpuMs),
      both((cost) => cost.calls),
      both((cost) => cost.comparisons),
      both(({ bytes }) => bytes / 1000),
      ratio.toFixed(1),
      verdict,
    );
    if (headlines.includes(name))
      figure(`${sizes[0]} / ${sizes[1]} requests, ${name}`, `${both(({ cpuMs }) => cpuMs)} ms of processor time`);
    isMet &&= !missesCount;
  }
  return isMet;
}

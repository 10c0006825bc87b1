/**
 * Watches how much processor time other programs use while a benchmark runs. The load average cannot tell, because it includes the benchmark.
 * Time in the kernel is left out, because the kernel's own threads also work for the benchmark.
 */
import { readdirSync } from 'node:fs';
import { procFile } from './trade/meter.ts';

const TICKS_A_SECOND = 100;
/** A long benchmark is judged in stretches of this length, so a short disturbance does not vanish in the mean. */
const STRETCH_MS = 10_000;

export interface LoadSample {
  readonly atMs: number;
  /** The time of all programs, and the time that a virtual machine has lost to its neighbours. */
  readonly machineTicks: number;
  /** This process and its descendants. A process's time includes that of its ended children. */
  readonly own: readonly { readonly id: string; readonly parent: string; readonly ticks: number }[];
}

/** Starts watching. The returned function ends it, and returns the cores that other programs used in the worst stretch. Needs Linux. */
export function watchOtherLoad(): () => number {
  const samples = [takeSample()];
  const timer = setInterval(() => samples.push(takeSample()), STRETCH_MS).unref();
  return () => {
    clearInterval(timer);
    // The rest joins the last whole stretch, because a few ticks alone would be mostly rounding.
    if (samples.length > 1) samples.pop();
    return mostOtherCores([...samples, takeSample()]);
  };
}

export function mostOtherCores(samples: readonly LoadSample[]): number {
  return Math.max(...samples.slice(1).map((after, index) => otherCores(samples[index] as LoadSample, after)));
}

function otherCores(before: LoadSample, after: LoadSample): number {
  const sum = (processes: LoadSample['own']) => processes.reduce((total, { ticks }) => total + ticks, 0);
  const isAlive = (id: string) => after.own.some((each) => each.id === id);
  // A process that was killed together with its parent passes its time on to nobody.
  const stillCounted = before.own.filter(({ id, parent }) => isAlive(id) || isAlive(parent));
  const otherTicks = after.machineTicks - before.machineTicks - (sum(after.own) - sum(stillCounted));
  return otherTicks / TICKS_A_SECOND / ((after.atMs - before.atMs) / 1000);
}

function takeSample(): LoadSample {
  const [, user, nice, , , , , , steal] = procFile('stat').split(/ +/);
  const ids = readdirSync('/proc').filter((name) => /^\d+$/.test(name));
  const processes = ids.map((id) => {
    // The fields follow the program's name, which may contain spaces.
    const fields = procFile(`${id}/stat`)
      .replace(/^.*\) /s, '')
      .split(' ');
    return { id, parent: fields[1] ?? '', ticks: Number(fields[11]) + Number(fields[13]) };
  });
  const own = processes.filter(({ id }) => id === String(process.pid));
  for (const { id } of own) own.push(...processes.filter(({ parent }) => parent === id));
  return { atMs: performance.now(), machineTicks: Number(user) + Number(nice) + Number(steal), own };
}

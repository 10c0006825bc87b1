/** Measures steps that run in child processes. It needs Linux's /proc. */
import { readFileSync, writeFileSync } from 'node:fs';

const TICKS_A_SECOND = 100;
const POLL_MS = 100;

export interface Measured<Result = unknown> {
  readonly result: Result;
  /** In seconds. */
  readonly wall: number;
  /** The processor time of the processes that ended during the step, in seconds. It leaves out the network's services. */
  readonly processor: number;
  /** The peak memory of the largest process, services included. */
  readonly largest: { readonly megabytes: number; readonly name: string };
  /** The sum of the peak memories of all processes that the step started. */
  readonly megabytes: number;
}

export async function measure<Result>(step: () => Promise<Result>): Promise<Measured<Result>> {
  // Resets Linux's peak memory counter.
  const services = descendants('self');
  for (const id of services) unlessEnded(() => writeFileSync(`/proc/${id}/clear_refs`, '5'));
  let largest = { megabytes: 0, name: '' };
  const peaks = new Map<string, number>();
  const poll = () => {
    for (const id of descendants('self')) {
      const megabytes = Math.round((Number(/^VmHWM:\s+(\d+)/m.exec(procFile(`${id}/status`))?.[1]) * 1024) / 1e6);
      if (megabytes > largest.megabytes) largest = { megabytes, name: nameOf(id) };
      if (megabytes > 0 && !services.includes(id)) peaks.set(id, megabytes);
    }
  };
  const polling = setInterval(poll, POLL_MS);
  const begun = performance.now();
  const before = processorSeconds();
  const result = await step().finally(() => clearInterval(polling));
  const megabytes = [...peaks.values()].reduce((sum, peak) => sum + peak, 0);
  return { result, wall: (performance.now() - begun) / 1000, processor: processorSeconds() - before, largest, megabytes };
}

/** Adds up steps that ran one after the other. */
export function together(steps: readonly Measured[]): Measured {
  return steps.reduce((sum, step) => ({
    result: undefined,
    wall: sum.wall + step.wall,
    processor: sum.processor + step.processor,
    largest: step.largest.megabytes > sum.largest.megabytes ? step.largest : sum.largest,
    megabytes: Math.max(sum.megabytes, step.megabytes),
  }));
}

/** The processor time of all child processes that have ended. */
export function processorSeconds(): number {
  const [user, system] = procFile('self/stat').split(') ')[1]?.split(' ').slice(13, 15) ?? [];
  return (Number(user) + Number(system)) / TICKS_A_SECOND;
}

export function descendants(id: string): string[] {
  const children = procFile(`${id}/task/${id === 'self' ? process.pid : id}/children`).match(/\d+/g) ?? [];
  return children.flatMap((child) => [child, ...descendants(child)]);
}

/** Returns the first words of a command, or the name of a script. */
function nameOf(id: string): string {
  const [, script = '', ...args] = procFile(`${id}/cmdline`).split('\0');
  return /main\.[jt]s$/.test(script) ? (/^[a-z]+( [a-z]+)?/.exec(args.join(' '))?.[0] ?? '') : (script.split('/').at(-1) ?? '');
}

export function procFile(path: string): string {
  return unlessEnded(() => readFileSync(`/proc/${path}`, 'utf8')) ?? '';
}

function unlessEnded<Result>(work: () => Result): Result | undefined {
  try {
    return work();
  } catch (error) {
    if (['ENOENT', 'ESRCH'].includes((error as NodeJS.ErrnoException).code ?? '')) return undefined;
    throw error;
  }
}

/** Vitest loads this file before every test file. It passes the file's processor time to timings.ts. */
import { readFileSync } from 'node:fs';
import { afterAll } from 'vitest';

declare module 'vitest' {
  interface TaskMeta {
    processorSeconds?: number;
  }
}

const TICKS_PER_SECOND = 100;

/** Only Linux reports the time of child processes. It counts a child once the child has ended, and its parent has waited for it. */
function processorSeconds(): number {
  const { user, system } = process.cpuUsage();
  const own = (user + system) / 1e6;
  if (process.platform !== 'linux') return own;
  // See proc(5). The fields after the program's name begin with the third, and `cutime` and `cstime` are the 16th and 17th.
  const fields = readFileSync('/proc/self/stat', 'utf8').split(') ').at(-1)?.split(' ') ?? [];
  return own + (Number(fields[16 - 3]) + Number(fields[17 - 3])) / TICKS_PER_SECOND;
}

const before = processorSeconds();

// Hooks run in reverse order, so this one runs after the file has stopped its processes.
// biome-ignore lint/correctness/noEmptyPattern: vitest requires a pattern as the first parameter
afterAll(({}, file) => {
  file.meta.processorSeconds = processorSeconds() - before;
});

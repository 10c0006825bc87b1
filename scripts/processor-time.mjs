/**
 * Measures the processor time of a program and all its descendants, on Linux.
 * The kernel's total for children lacks the renderers, because nobody waits for their parent. This file therefore samples /proc.
 */
import { readdirSync, readFileSync } from 'node:fs';

/** A process loses at most its last second. */
const SAMPLE_MS = 1000;
const TICKS_PER_SECOND = 100;
/** A program that is asked to stop has this long to clean up. */
const CLEAN_UP_MS = 10_000;

/**
 * Runs a program, whose process id `start` must pass to its argument. Only Linux gives `processorSeconds`.
 * On Linux, `signal` stops the program and its descendants.
 */
export async function timed(start, signal) {
  const startTime = Date.now();
  let endWatch;
  let stop;
  const code = await start((processId) => {
    if (process.platform !== 'linux') return;
    endWatch = watchProcessorTime(processId);
    stop = () => stopFamily(processId);
    if (signal?.aborted) stop();
    else signal?.addEventListener('abort', stop);
  });
  if (stop !== undefined) signal?.removeEventListener('abort', stop);
  return { code, seconds: (Date.now() - startTime) / 1000, processorSeconds: endWatch?.() };
}

/** A stopped test leaves its services running, so each descendant gets the signals too. */
function stopFamily(rootId) {
  const all = [...processes(listProcessIds())];
  const family = new Set([rootId]);
  for (const wanted of family) for (const { id, parentId } of all) if (parentId === wanted) family.add(id);
  const send = (name) => {
    for (const id of family) {
      try {
        process.kill(id, name);
      } catch (error) {
        // The process has ended, or a test has started it with sudo.
        if (error.code !== 'ESRCH' && error.code !== 'EPERM') throw error;
        family.delete(id);
      }
    }
  };
  send('SIGTERM');
  const deadline = Date.now() + CLEAN_UP_MS;
  const timer = setInterval(() => {
    const isLate = Date.now() > deadline;
    send(isLate ? 'SIGKILL' : 0);
    if (isLate || family.size === 0) clearInterval(timer);
  }, 100);
}

function listProcessIds() {
  return readdirSync('/proc').map(Number).filter(Number.isInteger);
}

/** Starts sampling. Returns a function that ends it, and returns the seconds. */
function watchProcessorTime(rootId) {
  const living = new Set([rootId]);
  const ticksById = new Map();
  let seen = new Set();
  const timer = setInterval(() => {
    // A process that was no descendant in the last sample cannot become one, so only new and known processes are read.
    const ids = listProcessIds();
    const all = [...processes(ids.filter((id) => living.has(id) || !seen.has(id)))];
    seen = new Set(ids);
    // The loop also visits the ids that it adds. An ended process leaves `living`, because the kernel may reuse its id.
    for (const wanted of living) {
      const own = all.find(({ id }) => id === wanted);
      if (own === undefined) living.delete(wanted);
      else ticksById.set(wanted, own.ticks);
      for (const { id, parentId } of all) if (parentId === wanted) living.add(id);
    }
  }, SAMPLE_MS);
  return () => {
    clearInterval(timer);
    return [...ticksById.values()].reduce((sum, ticks) => sum + ticks, 0) / TICKS_PER_SECOND;
  };
}

function* processes(ids) {
  for (const id of ids) {
    try {
      // See proc(5). The fields after the program's name begin with the third.
      const fields = readFileSync(`/proc/${id}/stat`, 'utf8').split(') ').at(-1).split(' ');
      const field = (number) => Number(fields[number - 3]);
      yield { id, parentId: field(4), ticks: field(14) + field(15) };
    } catch (error) {
      // The process has ended since it was listed.
      if (error.code !== 'ENOENT' && error.code !== 'ESRCH') throw error;
    }
  }
}

/**
 * Runs jobs side by side, the longest first. Each core always has one job.
 * A further job starts only while the processor is partly idle, because an overloaded computer wastes work and makes tests time out.
 */
import os from 'node:os';

/**
 * @typedef {object} Job
 * @property {number} seconds the expected time on the clock
 * @property {boolean} [isAlone] whether no other job may run beside it. Such jobs run at the end, in the given order.
 * @property {{users: number}} [resource] something that only this many jobs may use at once
 */

/** test/kit/runner/ports.ts has this many ranges of ports. */
const SLOTS_MAX = 6;
const IDLE_CORES_MIN = 0.5;
/** With less idle time than this, a job that ends is not replaced. */
const SATURATED_IDLE_CORES = 0.1;
const SAMPLE_MS = 6000;

/**
 * Calls `runJob` with each job, and with a slot number that no other running job has. `runJob` must not reject.
 * After `signal`, no further job starts. Resolves when the running jobs have ended.
 * @param {readonly Job[]} jobs
 */
export function runQueue(jobs, runJob, { signal, cores = os.availableParallelism(), readBusy = readBusySeconds, sampleMs = SAMPLE_MS }) {
  const shared = jobs.filter(({ isAlone }) => !isAlone).sort((left, right) => right.seconds - left.seconds);
  const waiting = [...shared, ...jobs.filter(({ isAlone }) => isAlone)];
  const slots = Array.from({ length: Math.min(2 * cores, SLOTS_MAX) });
  const running = () => slots.filter((job) => job !== undefined);

  function mayStart({ isAlone, resource }) {
    if (running().length === 0) return true;
    if (isAlone || running().some((job) => job.isAlone)) return false;
    return resource === undefined || running().filter((job) => job.resource === resource).length < resource.users;
  }

  return new Promise((resolve) => {
    let wanted = cores;
    let last = { ms: performance.now(), busy: readBusy() };
    const timer = setInterval(() => {
      const now = { ms: performance.now(), busy: readBusy() };
      const busyCores = (1000 * (now.busy - last.busy)) / (now.ms - last.ms);
      last = now;
      if (cores - busyCores < SATURATED_IDLE_CORES) wanted = Math.max(cores, running().length - 1);
      if (cores - busyCores >= IDLE_CORES_MIN) wanted = Math.max(cores, running().length + 1);
      fill();
    }, sampleMs);

    function fill() {
      while (!signal.aborted && running().length < Math.min(wanted, slots.length)) {
        const index = waiting.findIndex(mayStart);
        if (index < 0) break;
        const slot = slots.indexOf(undefined);
        [slots[slot]] = waiting.splice(index, 1);
        runJob(slots[slot], slot).finally(() => {
          slots[slot] = undefined;
          fill();
        });
      }
      if (running().length > 0) return;
      clearInterval(timer);
      resolve();
    }

    fill();
  });
}

/** Returns the processor time that all programs on this computer have used. */
export function readBusySeconds() {
  return os.cpus().reduce((sum, { times }) => sum + times.user + times.nice + times.sys + times.irq, 0) / 1000;
}

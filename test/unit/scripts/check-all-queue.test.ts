/** Tests the order and the limits of the queue of `npm run check:all`. */
import path from 'node:path';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';

interface Job {
  readonly name: string;
  readonly seconds: number;
  readonly isAlone?: boolean;
  readonly resource?: { readonly users: number };
}

const { runQueue } = (await import(path.join(import.meta.dirname, '../../../scripts/check-all/queue.mjs'))) as {
  runQueue(jobs: Job[], runJob: (job: Job, slot: number) => Promise<void>, options: object): Promise<void>;
};

describe('the queue on two cores', () => {
  beforeEach(() => void vi.useFakeTimers());
  afterEach(() => void vi.useRealTimers());

  /** Returns each start, with its slot and the jobs that were running. Each job keeps `coresPerJob` busy. */
  async function play(jobs: Job[], coresPerJob: number, signal = new AbortController().signal): Promise<string[]> {
    const running = new Set<string>();
    const starts: string[] = [];
    let busySeconds = 0;
    const meter = setInterval(() => {
      busySeconds += Math.min(2, coresPerJob * running.size);
    }, 1000);
    async function runJob({ name, seconds }: Job, slot: number): Promise<void> {
      starts.push(`${name}${slot} beside ${[...running].join('') || 'nothing'}`);
      running.add(name);
      await new Promise((resolve) => setTimeout(resolve, 1000 * seconds));
      running.delete(name);
    }
    const ended = runQueue(jobs, runJob, { signal, cores: 2, readBusy: () => busySeconds }).then(() => clearInterval(meter));
    await vi.runAllTimersAsync();
    await ended;
    return starts;
  }

  const jobs = Object.entries({ e: 100, d: 200, c: 350, b: 400, a: 500 }).map(([name, seconds]) => ({ name, seconds }));

  test('runs two busy jobs at a time, the longest first', async () => {
    expect(await play(jobs, 1)).toEqual(['a0 beside nothing', 'b1 beside a', 'c1 beside a', 'd0 beside c', 'e0 beside c']);
  });

  test('runs up to four jobs that mostly wait', async () => {
    expect(await play(jobs, 0.1)).toEqual(['a0 beside nothing', 'b1 beside a', 'c2 beside ab', 'd3 beside abc', 'e3 beside abc']);
  });

  test('starts nothing beside a job that needs quiet, and lets only one job use a folder', async () => {
    const resource = { users: 1 };
    const special = [
      { name: 'q', seconds: 900, isAlone: true },
      { name: 'r', seconds: 990, isAlone: true },
      { name: 'a', seconds: 300, resource },
      { name: 'b', seconds: 200, resource },
      { name: 'c', seconds: 100 },
    ];
    expect(await play(special, 0.1)).toEqual([
      'a0 beside nothing',
      'c1 beside a',
      'b0 beside nothing',
      'q0 beside nothing',
      'r0 beside nothing',
    ]);
  });

  test('starts no job after an interruption', async () => {
    const interruption = new AbortController();
    setTimeout(() => interruption.abort(), 1000);
    expect(await play(jobs, 0.1, interruption.signal)).toEqual(['a0 beside nothing', 'b1 beside a']);
  });
});

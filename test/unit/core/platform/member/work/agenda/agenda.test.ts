/** Tests the agenda, the stored list of unfinished work. Covers retries, scheduling, pausing and resuming. */

import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { AppError } from '../../../../../../../core/base/app-error.ts';
import type { ErrorCode } from '../../../../../../../core/base/error-codes/index.ts';
import { commandOptions } from '../../../../../../../core/platform/hosting/link.ts';
import { Agenda, type AgendaPorts } from '../../../../../../../core/platform/member/work/agenda/agenda.ts';
import { verdictOf } from '../../../../../../../core/platform/member/work/agenda/schedule.ts';
import type { Job } from '../../../../../../../core/platform/member/work/agenda/stored-jobs.ts';
import type { Scheduler } from '../../../../../../../core/platform/scheduler/scheduler.ts';
import { resumesAutomatically } from '../../../../../../../core/trade/operations/datasets.ts';
import { testScheduler } from '../../../../../../kit/runner/scheduler.ts';
import { MemoryDocuments } from '../../../../../../kit/services/services-scene.ts';

const text = { what: 'It happened.', consequence: 'Nothing.', remedy: 'None.' };
const failure = (code: ErrorCode) => ({ kind: 'error', error: new AppError(code, text) }) as const;
const unreachable = failure('CHAIN_UNREACHABLE');
const dataset = { kind: 'dataset', id: '0x01' } as const;
const purchase = { kind: 'purchase', id: '5' } as const;
const done = { kind: 'done' } as const;
const waits = { kind: 'waits', dueAt: 1000 } as const;
const silent = { signal: new AbortController().signal, onProgress: () => undefined };

describe('after a run, the agenda', () => {
  it('removes a finished entry and keeps one that waits for another party', () => {
    expect(verdictOf({ kind: 'done' }, 0)).toEqual({ state: 'gone', againMs: null });
    expect(verdictOf({ kind: 'waits', dueAt: null }, 3)).toEqual({ state: 'waiting-for-other', againMs: 30_000 });
  });

  it('retries indefinitely with backoff while the network is offline', () => {
    const delays = [0, 1, 2, 3, 50].map((tries) => verdictOf(unreachable, tries));
    expect(delays.map(({ state }) => state)).toEqual(Array(5).fill('waiting-for-network'));
    expect(delays.map(({ againMs }) => againMs)).toEqual([2000, 4000, 8000, 16_000, 60_000]);
  });

  it.each<ErrorCode>(['SERVICE_UNREACHABLE', 'SERVICE_FAILED', 'CHAIN_UNREACHABLE'])('retries automatically after %s', (code) => {
    expect(verdictOf(failure(code), 0)).toEqual({ state: 'waiting-for-network', againMs: 2000 });
    // The dataset screen must also treat this error as temporary.
    expect(resumesAutomatically({ publishing: true, obstacle: { code, ...text, data: {} } })).toBe(true);
  });

  it('retries a few times after a crash, and never after a permanent error', () => {
    expect(verdictOf(failure('PROOF_PROVER_CRASHED'), 0)).toEqual({ state: 'failed', againMs: 2000 });
    expect(verdictOf(failure('PROOF_PROVER_CRASHED'), 3)).toEqual({ state: 'failed', againMs: null });
    expect(verdictOf(failure('CHAIN_INSUFFICIENT_FUNDS'), 0)).toEqual({ state: 'failed', againMs: null });
    expect(verdictOf({ kind: 'error', error: new TypeError('a fault') }, 0)).toEqual({ state: 'failed', againMs: null });
  });

  it('keeps trying while an account lacks coins only for fees, which can fall', () => {
    const error = new AppError('CHAIN_INSUFFICIENT_FUNDS', text, { data: { lacksOnlyFees: true } });
    expect(verdictOf({ kind: 'error', error }, 50)).toEqual({ state: 'failed', againMs: 60_000 });
  });

  it('treats a cancelled run as paused', () => {
    expect(verdictOf({ kind: 'error', error: new DOMException('cancelled', 'AbortError') }, 0)).toEqual({ state: 'paused', againMs: null });
  });
});

describe("the agenda's loop", () => {
  const documents = () => new MemoryDocuments();
  let opened: Agenda[];
  let scheduler: Scheduler;
  let isUnderWay: boolean;
  let runs: Job[];
  let run: AgendaPorts['run'];
  let onFault: AgendaPorts['onFault'];

  async function open(stored = documents()): Promise<Agenda> {
    const agenda = await Agenda.open({
      documents: stored,
      scheduler,
      clock: { nowMs: () => Date.now() },
      isUnderWay: async () => isUnderWay,
      run: async (entry, watch) => {
        runs.push(entry);
        return run(entry, watch);
      },
      onChange: () => undefined,
      onUnreadable: (error) => onFault(error),
      onFault: (error) => onFault(error),
    });
    opened.push(agenda);
    return agenda;
  }
  /** A run that lasts until it is cancelled. */
  const lasting: AgendaPorts['run'] = (_, { signal }) =>
    new Promise((_resolve, reject) => signal.addEventListener('abort', () => reject(signal.reason), { once: true }));

  beforeEach(() => {
    vi.useFakeTimers();
    scheduler = testScheduler({ onFault: (error) => onFault(error) });
    opened = [];
    runs = [];
    isUnderWay = false;
    run = async () => done;
    onFault = (error) => {
      throw error;
    };
  });
  afterEach(async () => {
    await Promise.all(opened.map((agenda) => agenda.close()));
    vi.useRealTimers();
  });

  it('removes finished entries', async () => {
    const agenda = await open();
    await agenda.attend(dataset, silent);
    expect(agenda.views()).toEqual([]);
    expect(runs).toHaveLength(1);
  });

  it('passes an error to the caller and stores it with the entry', async () => {
    const agenda = await open();
    run = async () => {
      throw new AppError('CHAIN_INSUFFICIENT_FUNDS', text);
    };
    await expect(agenda.attend(dataset, silent)).rejects.toMatchObject({ code: 'CHAIN_INSUFFICIENT_FUNDS' });
    expect(agenda.view(dataset)).toMatchObject({ state: 'failed', error: { code: 'CHAIN_INSUFFICIENT_FUNDS' } });
  });

  it('stores a programming error with the entry and does not retry', async () => {
    const agenda = await open();
    const fault = Object.assign(new Error('EROFS'), { code: 'EROFS' });
    run = async () => {
      throw fault;
    };
    onFault = () => undefined; // This test expects the fault.
    await expect(agenda.attend(dataset, silent)).rejects.toBe(fault);
    expect(agenda.view(dataset)).toMatchObject({ state: 'failed', error: fault });
  });

  it('shows a job as waiting while the network is offline, and resumes it as soon as the chain answers', async () => {
    const agenda = await open();
    run = () => Promise.reject(unreachable.error);
    agenda.begin();
    await agenda.attend(dataset, silent);
    expect(agenda.view(dataset)?.state).toBe('waiting-for-network');
    run = async () => done;
    scheduler.retryTransient();
    await vi.advanceTimersByTimeAsync(0);
    expect(runs).toHaveLength(2);
    expect(agenda.views()).toEqual([]);
  });

  it('reruns a waiting job only for its own event or its deadline', async () => {
    const agenda = await open();
    run = async () => waits;
    agenda.begin();
    await agenda.attend(purchase, silent);
    await vi.advanceTimersByTimeAsync(3_600_000);
    agenda.wakeOverdue(1000);
    scheduler.retryTransient();
    agenda.wake({ kind: 'purchase', id: '6' });
    await vi.advanceTimersByTimeAsync(0);
    expect(runs).toHaveLength(1);
    agenda.wake(purchase);
    await vi.advanceTimersByTimeAsync(0);
    agenda.wakeOverdue(1001);
    await vi.advanceTimersByTimeAsync(0);
    expect(runs).toHaveLength(3);
  });

  it('runs a sleeping job only after its deadline', async () => {
    const agenda = await open();
    run = async () => ({ kind: 'sleeps', dueAt: 500 });
    agenda.begin();
    await agenda.attend(dataset, silent);
    await vi.advanceTimersByTimeAsync(29 * 86_400_000);
    expect(runs).toHaveLength(1);
    agenda.wakeOverdue(501);
    await scheduler.idle();
    expect(runs).toHaveLength(2);
  });

  it('runs four jobs of a kind at a time, and delays neither other kinds nor callers', async () => {
    const agenda = await open();
    const ends: (() => void)[] = [];
    run = ({ kind }) => new Promise((resolve) => (kind === 'offer' ? ends.push(() => resolve(done)) : resolve(done)));
    agenda.begin();
    agenda.resume([...Array.from({ length: 10 }, (_, id) => ({ kind: 'offer' as const, id: String(id) })), purchase]);
    const attended = agenda.attend({ kind: 'offer', id: '9' }, silent);
    await vi.advanceTimersByTimeAsync(0);
    expect(runs.map(({ id }) => id)).toEqual(['0', '1', '2', '3', '5', '9']);
    for (const end of ends) {
      end();
      await vi.advanceTimersByTimeAsync(0);
    }
    await attended;
    expect(runs).toHaveLength(11);
    expect(agenda.views()).toEqual([]);
  });

  it.each([false, true])('checks a cancelled purchase without its decisions, if it is paid at once (%s) or later', async (isPaid) => {
    const agenda = await open();
    const stop = new AbortController();
    run = lasting;
    agenda.begin();
    const attended = agenda.attend(purchase, { ...silent, signal: stop.signal }, { accept: true, confirm: true });
    await vi.advanceTimersByTimeAsync(0);
    isUnderWay = isPaid;
    stop.abort();
    await expect(attended).rejects.toThrow();
    await vi.advanceTimersByTimeAsync(0);
    expect(agenda.view(purchase)?.state).toBe(isPaid ? 'running' : 'paused');
    agenda.resume([purchase]);
    await vi.advanceTimersByTimeAsync(0);
    expect(runs.slice(1).map(({ decided }) => decided)).toEqual([{ accept: false, confirm: false }]);
  });

  it('does not retry a refused purchase after a restart', async () => {
    const stored = documents();
    run = () => Promise.reject(new AppError('OFFER_CHANGED', text));
    await expect((await open(stored)).attend(purchase, silent, { accept: true })).rejects.toMatchObject({ code: 'OFFER_CHANGED' });
    expect((await open(stored)).view(purchase)?.entry.decided.accept).toBe(false);
  });

  it.each([false, true])('retries a failed job only if money is locked (%s)', async (isLocked) => {
    const agenda = await open();
    isUnderWay = isLocked;
    run = () => Promise.reject(new AppError('CHAIN_INSUFFICIENT_FUNDS', text));
    agenda.begin();
    await agenda.attend(purchase, silent, { accept: true }).catch(() => undefined); // only what is stored matters here
    await vi.advanceTimersByTimeAsync(600_000);
    expect(runs.map(({ decided }) => decided.accept)).toEqual(isLocked ? [true, false] : [true]);
  });

  describe.each(['alone', 'through a running program'])('for a command that works %s', (how) => {
    const command = { ...silent, ...commandOptions };
    const buy = { accept: true, confirm: true };
    const undecided = { accept: false, confirm: false };
    let stored: MemoryDocuments;
    let agenda: Agenda;
    const left = async () => (await open(stored)).views().map(({ entry }) => entry.decided);
    beforeEach(async () => {
      stored = documents();
      agenda = await open(stored);
      if (how !== 'alone') agenda.begin();
    });

    it('throws a network error and keeps the job, until a later command decides otherwise', async () => {
      run = () => Promise.reject(unreachable.error);
      await expect(agenda.attend(purchase, command, { confirm: true })).rejects.toBe(unreachable.error);
      expect(await left()).toEqual([{ accept: false, confirm: true }]);
      run = async () => waits;
      await agenda.attend(purchase, command);
      expect(runs.at(-1)?.decided).toEqual(undecided);
      expect(await left()).toEqual([undecided]);
    });

    it('does not buy later if the command to buy fails because the network is down', async () => {
      isUnderWay = false;
      run = () => Promise.reject(unreachable.error);
      await expect(agenda.attend(purchase, command, buy)).rejects.toBe(unreachable.error);
      expect(await left()).toEqual([]);
    });

    it.each([false, true])('keeps a refused job only if money is locked (%s), and without decisions', async (isLocked) => {
      isUnderWay = isLocked;
      run = () => Promise.reject(new AppError('CHAIN_INSUFFICIENT_FUNDS', text));
      await expect(agenda.attend(purchase, command, buy)).rejects.toMatchObject({ code: 'CHAIN_INSUFFICIENT_FUNDS' });
      expect(await left()).toEqual(isLocked ? [undecided] : []);
    });

    it.each([false, true])("buys after a failed command only on a window's own decision (%s)", async (accept) => {
      run = async () => (runs.length === 1 ? Promise.reject(unreachable.error) : done);
      const ends = await Promise.allSettled([agenda.attend(purchase, command, buy), agenda.attend(purchase, silent, { accept })]);
      expect(ends.map(({ status }) => status)).toEqual(['rejected', 'fulfilled']);
      expect(runs.map(({ decided }) => decided.accept)).toEqual([true, accept]);
      expect(agenda.views()).toEqual([]);
    });

    it('drops a cancelled job', async () => {
      run = lasting;
      const stop = new AbortController();
      const attended = agenda.attend(purchase, { ...command, signal: stop.signal }, buy);
      await vi.advanceTimersByTimeAsync(0);
      expect(await left()).toEqual(how === 'alone' ? [] : [buy]);
      stop.abort();
      await expect(attended).rejects.toMatchObject({ name: 'AbortError' });
      expect(await left()).toEqual([]);
    });
  });

  it('keeps a cancelled entry paused across restarts, until it is requested again', async () => {
    const stored = documents();
    const agenda = await open(stored);
    run = lasting;
    const stop = new AbortController();
    const attended = agenda.attend(dataset, { ...silent, signal: stop.signal });
    await vi.advanceTimersByTimeAsync(0);
    stop.abort();
    await expect(attended).rejects.toMatchObject({ name: 'AbortError' });
    expect(agenda.view(dataset)?.state).toBe('paused');
    await agenda.close();

    run = async () => done;
    const again = await open(stored);
    again.begin();
    await vi.advanceTimersByTimeAsync(60_000);
    expect(runs).toHaveLength(1);
    await again.attend(dataset, silent);
    expect(runs).toHaveLength(2);
    expect(again.views()).toEqual([]);
  });

  it('resumes interrupted entries after a restart', async () => {
    const stored = documents();
    const agenda = await open(stored);
    run = lasting;
    agenda.begin();
    await agenda.add(dataset);
    await vi.advanceTimersByTimeAsync(0);
    await agenda.close();
    run = async () => done;
    const again = await open(stored);
    again.begin();
    await vi.advanceTimersByTimeAsync(10);
    expect(runs).toHaveLength(2);
    expect(again.views()).toEqual([]);
  });

  it("gives the user's decision to the next run if the user decides during a run, and keeps earlier decisions", async () => {
    const agenda = await open();
    const ends: (() => void)[] = [];
    run = () => new Promise((resolve) => ends.push(() => resolve(waits)));
    const first = agenda.attend(purchase, silent);
    await vi.advanceTimersByTimeAsync(0);
    const second = agenda.attend(purchase, silent, { accept: true });
    await vi.advanceTimersByTimeAsync(0);
    ends[0]?.();
    await vi.advanceTimersByTimeAsync(0);
    ends[1]?.();
    await Promise.all([first, second]);
    const third = agenda.attend(purchase, silent, { confirm: true });
    await vi.advanceTimersByTimeAsync(0);
    ends[2]?.();
    await third;
    expect(runs.map(({ decided }) => decided)).toEqual([
      { accept: false, confirm: false },
      { accept: true, confirm: false },
      { accept: true, confirm: true },
    ]);
  });

  it('leaves no run behind if a job is added while it is being removed', async () => {
    const agenda = await open();
    run = (job, caller) => lasting(job, caller).finally(() => new Promise((resolve) => setTimeout(resolve, 100)));
    agenda.begin();
    await agenda.add(dataset);
    await vi.advanceTimersByTimeAsync(0);
    const removed = agenda.remove(dataset);
    await vi.advanceTimersByTimeAsync(50);
    await agenda.add(dataset);
    const idle = vi.fn();
    void removed.then(() => scheduler.idle()).then(idle);
    await vi.advanceTimersByTimeAsync(1000);
    expect(idle).toHaveBeenCalled();
    expect(agenda.views()).toEqual([]);
  });

  it('drops an entry that is removed while it runs', async () => {
    const stored = documents();
    const agenda = await open(stored);
    run = lasting;
    agenda.begin();
    await agenda.add(dataset);
    await vi.advanceTimersByTimeAsync(0);
    await agenda.remove(dataset);
    expect(agenda.views()).toEqual([]);
    const again = await open(stored);
    expect(again.views()).toEqual([]);
  });
});

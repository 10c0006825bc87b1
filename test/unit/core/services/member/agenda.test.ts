/** Tests the agenda, the stored list of unfinished work. Covers retries, scheduling, pausing and resuming. */
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { AppError } from '../../../../../core/base/app-error.ts';
import { goesOnByItself } from '../../../../../core/operations/datasets.ts';
import { Agenda, type AgendaEntry, type AgendaPorts, isDue, verdictOf } from '../../../../../core/services/member/agenda/agenda.ts';
import { MemoryDocuments } from '../../../../kit/services-scene.ts';

const text = { what: 'It happened.', consequence: 'Nothing.', remedy: 'None.' };
const failure = (code: string) => ({ kind: 'error', error: new AppError(code, text) }) as const;
const unreachable = failure('CHAIN_UNREACHABLE');
const dataset = { kind: 'dataset', id: '0x01' } as const;
const silent = { signal: new AbortController().signal, onProgress: () => undefined };

describe('after a run, the agenda', () => {
  it('removes a finished entry and keeps one that waits for another party', () => {
    expect(verdictOf({ kind: 'done' }, 0)).toEqual({ state: 'gone', retryMs: null });
    expect(verdictOf({ kind: 'waits' }, 3)).toEqual({ state: 'waiting-for-other', retryMs: null });
  });

  it('retries indefinitely with backoff while the network is offline', () => {
    const delays = [0, 1, 2, 3, 50].map((tries) => verdictOf(unreachable, tries));
    expect(delays.map(({ state }) => state)).toEqual(Array(5).fill('waiting-for-network'));
    expect(delays.map(({ retryMs }) => retryMs)).toEqual([2000, 4000, 8000, 16_000, 60_000]);
  });

  it.each(['SERVICE_UNREACHABLE', 'SERVICE_FAILED', 'SERVICE_STOPPING', 'CHAIN_UNREACHABLE'])('retries automatically after %s', (code) => {
    expect(verdictOf(failure(code), 0)).toEqual({ state: 'waiting-for-network', retryMs: 2000 });
    // The dataset screen must also treat this error as temporary.
    expect(goesOnByItself({ publishing: true, obstacle: { code, ...text, data: {} } })).toBe(true);
  });

  it('retries a few times after a crash, and never after a permanent error', () => {
    expect(verdictOf(failure('PROOF_PROVER_CRASHED'), 0)).toEqual({ state: 'failed', retryMs: 2000 });
    expect(verdictOf(failure('PROOF_PROVER_CRASHED'), 3)).toEqual({ state: 'failed', retryMs: null });
    expect(verdictOf(failure('CHAIN_INSUFFICIENT_FUNDS'), 0)).toEqual({ state: 'failed', retryMs: null });
    expect(verdictOf({ kind: 'error', error: new TypeError('a fault') }, 0)).toEqual({ state: 'failed', retryMs: null });
  });

  it('treats a cancelled run as paused', () => {
    expect(verdictOf({ kind: 'error', error: new DOMException('cancelled', 'AbortError') }, 0)).toEqual({ state: 'paused', retryMs: null });
  });
});

describe('due entries', () => {
  const now = { ms: 100_000, newBlock: false, backOnline: false };
  it('an entry is due if it waits for another party, and a new block has arrived or a deadline may have passed', () => {
    const waiting = { state: 'waiting-for-other', retryAtMs: null, lookedAtMs: 99_000 } as const;
    expect(isDue(waiting, now)).toBe(false);
    expect(isDue(waiting, { ...now, newBlock: true })).toBe(true);
    expect(isDue({ ...waiting, lookedAtMs: 70_000 }, now)).toBe(true);
  });

  it('an entry is due if it waits for the network, and its retry delay has passed or the chain answers again', () => {
    const waiting = { state: 'waiting-for-network', retryAtMs: 110_000, lookedAtMs: 99_000 } as const;
    expect(isDue(waiting, { ...now, newBlock: true })).toBe(false);
    expect(isDue(waiting, { ...now, backOnline: true })).toBe(true);
    expect(isDue(waiting, { ...now, ms: 110_000 })).toBe(true);
  });

  it('a waiting entry is due if the clock was set back, because the elapsed time is unknown', () => {
    const before = { retryAtMs: 3_700_000, lookedAtMs: 3_690_000 };
    expect(isDue({ state: 'waiting-for-network', ...before }, now)).toBe(true);
    expect(isDue({ state: 'waiting-for-other', ...before, retryAtMs: null }, now)).toBe(true);
  });

  it('an entry is due only if it is neither paused nor permanently failed', () => {
    const passed = { ms: 10 ** 9, newBlock: true, backOnline: true };
    expect(isDue({ state: 'paused', retryAtMs: null, lookedAtMs: 0 }, passed)).toBe(false);
    expect(isDue({ state: 'failed', retryAtMs: null, lookedAtMs: 0 }, passed)).toBe(false);
  });
});

describe("the agenda's loop", () => {
  const documents = () => new MemoryDocuments();
  let opened: Agenda[];
  let block: number | undefined;
  let runs: AgendaEntry[];
  let run: AgendaPorts['run'];
  let onFault: AgendaPorts['onFault'];

  async function open(stored = documents()): Promise<Agenda> {
    const agenda = await Agenda.open({
      documents: stored,
      clock: { nowMs: () => Date.now() },
      newestBlock: async () => {
        if (block === undefined) throw unreachable.error;
        return block;
      },
      run: async (entry, watch) => {
        runs.push(entry);
        return run(entry, watch);
      },
      onChange: () => undefined,
      onChain: () => undefined,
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
    opened = [];
    runs = [];
    block = 1;
    run = async () => 'done';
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

  it('waits while the network is offline, and resumes as soon as the chain answers', async () => {
    const agenda = await open();
    block = undefined;
    run = async () => {
      if (block === undefined) throw unreachable.error;
      return 'done';
    };
    agenda.begin();
    await agenda.attend(dataset, silent);
    expect(agenda.view(dataset)?.state).toBe('waiting-for-network');
    await vi.advanceTimersByTimeAsync(600_000);
    const before = runs.length;
    expect(before).toBeLessThan(20);
    block = 7;
    await vi.advanceTimersByTimeAsync(2500);
    expect(runs).toHaveLength(before + 1);
    expect(agenda.views()).toEqual([]);
  });

  it('reruns a waiting entry only on a new block or after an interval', async () => {
    const agenda = await open();
    run = async () => 'waits';
    agenda.begin();
    await agenda.attend(dataset, silent);
    await vi.advanceTimersByTimeAsync(20_000);
    const quiet = runs.length;
    block = 2;
    await vi.advanceTimersByTimeAsync(2500);
    expect(runs).toHaveLength(quiet + 1);
    await vi.advanceTimersByTimeAsync(60_000);
    expect(runs.length - quiet).toBeGreaterThanOrEqual(2);
    expect(runs.length - quiet).toBeLessThan(5);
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

    run = async () => 'done';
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
    await agenda.add(dataset);
    await agenda.close();
    run = async () => 'done';
    const again = await open(stored);
    again.begin();
    await vi.advanceTimersByTimeAsync(10);
    expect(runs).toHaveLength(2);
    expect(again.views()).toEqual([]);
  });

  it("gives the user's decision to the next run if the user decides during a run, and keeps earlier decisions", async () => {
    const agenda = await open();
    const purchase = { kind: 'purchase', id: '5' } as const;
    const ends: (() => void)[] = [];
    run = () => new Promise((resolve) => ends.push(() => resolve('waits')));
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

  it('drops an entry that is removed while it runs', async () => {
    const stored = documents();
    const agenda = await open(stored);
    run = lasting;
    await agenda.add(dataset);
    await agenda.remove(dataset);
    expect(agenda.views()).toEqual([]);
    const again = await open(stored);
    expect(again.views()).toEqual([]);
  });
});

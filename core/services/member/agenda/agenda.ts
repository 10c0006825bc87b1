/**
 * The agenda runs the user's background jobs for datasets, requests, offers and purchases. Each job is stored as an entry in the home.
 * A job therefore resumes after a restart or a network outage. Cancelling a job only pauses it.
 * A run is one attempt to advance an entry. Invariant: an entry has at most one active run at a time.
 */
import { z } from 'zod';
import { isAppError } from '../../../base/app-error.ts';
import type { Clock } from '../../../base/ports.ts';
import type { Documents } from '../../../sharing/documents.ts';
import { passingErrors } from '../../../sharing/service-ports.ts';

/** The intervals at which the agenda polls the chain. It uses `open` while any entry is running or waiting, and `quiet` otherwise. */
const POLL_MS = { open: 2000, quiet: 10_000 };
/**
 * If an entry waits for another party, the entry runs again after each new block, and at the latest after this time.
 * New blocks alone are not enough, because a deadline can pass while the chain makes no blocks.
 */
const LOOK_MS = 30_000;
const RETRY_MS = { first: 2000, most: 60_000 };
/** A helper process can crash while it runs a step. The agenda then retries the entry automatically, at most this many times. */
const REPETITIONS_MAX = 3;

const documentName = 'agenda';
const entrySchema = z.strictObject({
  kind: z.enum(['dataset', 'requirement', 'offer', 'purchase']),
  id: z.string().min(1).max(80),
  paused: z.boolean(),
  /** The user's decisions about a purchase. */
  decided: z.strictObject({ accept: z.boolean(), confirm: z.boolean() }),
  sinceMs: z.int(),
});
const agendaSchema = z.strictObject({ version: z.literal(1), entries: z.array(entrySchema).max(100_000) });
/** A stored job. */
export type AgendaEntry = z.infer<typeof entrySchema>;
export type EntryName = Pick<AgendaEntry, 'kind' | 'id'>;

/**
 * A failed entry runs again when the user retries it or the program restarts.
 * The agenda retries a failed entry automatically only if a helper process crashed.
 */
type EntryState = 'running' | 'waiting-for-network' | 'waiting-for-other' | 'failed' | 'paused';

export interface EntryProgress {
  readonly step: string;
  readonly fraction: number | null;
}

export interface EntryView {
  readonly entry: AgendaEntry;
  readonly state: EntryState;
  /** The progress of the current run. Null until the run first reports progress. */
  readonly progress: EntryProgress | null;
  /** The error that made the entry fail or wait for the network. It is an AppError, or an exception from a bug. Null if nothing failed. */
  readonly error: unknown;
  /** Whether a caller is waiting for the run to finish. */
  readonly attended: boolean;
}

type RunEnd = { readonly kind: 'done' } | { readonly kind: 'waits' } | { readonly kind: 'error'; readonly error: unknown };

/**
 * The state of an entry after a run. `gone` means that the entry is finished and is removed.
 * `retryMs` is the delay before an automatic retry, or null for no retry.
 */
interface Verdict {
  readonly state: EntryState | 'gone';
  readonly retryMs: number | null;
}

/** These error codes mean that a helper process crashed. The process restarts automatically, so a retry can succeed. */
const processErrors = ['SERVICE_ENDED', 'PROOF_PROVER_CRASHED'];

/** Decides the state of an entry after a run. `tries` is the number of consecutive runs that failed just before this run. */
export function verdictOf(end: RunEnd, tries: number): Verdict {
  if (end.kind === 'done') return { state: 'gone', retryMs: null };
  if (end.kind === 'waits') return { state: 'waiting-for-other', retryMs: null };
  if (isCancelled(end.error)) return { state: 'paused', retryMs: null };
  const retryMs = Math.min(RETRY_MS.first * 2 ** Math.min(tries, 10), RETRY_MS.most);
  // The errors in `passingErrors` are temporary. Without a retry, an offer could miss its deadline, and the owner would lose the deposit.
  if (isAppError(end.error) && passingErrors.includes(end.error.code)) return { state: 'waiting-for-network', retryMs };
  const repeated = isAppError(end.error) && processErrors.includes(end.error.code) && tries < REPETITIONS_MAX;
  return { state: 'failed', retryMs: repeated ? retryMs : null };
}

/** Whether an entry must run again, given the chain's state and the time. */
export function isDue(
  { state, retryAtMs, lookedAtMs }: { readonly state: EntryState; readonly retryAtMs: number | null; readonly lookedAtMs: number },
  now: { readonly ms: number; readonly newBlock: boolean; readonly backOnline: boolean },
): boolean {
  // If the clock was set back, the elapsed time is unknown, so treat the wait as over.
  const isSetBack = now.ms < lookedAtMs;
  if (state === 'waiting-for-other') return now.newBlock || isSetBack || now.ms - lookedAtMs >= LOOK_MS;
  if (state === 'waiting-for-network' && now.backOnline) return true;
  return (state === 'waiting-for-network' || state === 'failed') && retryAtMs !== null && (isSetBack || now.ms >= retryAtMs);
}

function isCancelled(error: unknown): boolean {
  return error instanceof Error && error.name === 'AbortError';
}

export interface AgendaPorts {
  readonly documents: Documents;
  readonly clock: Clock;
  /** Returns the number of the newest block. @throws AppError if the chain does not answer */
  readonly newestBlock: () => Promise<number>;
  /** Advances an entry as far as possible. Returns `done` when no automatic step is left, and `waits` when another party must act. */
  readonly run: (
    entry: AgendaEntry,
    watch: { readonly signal: AbortSignal; readonly onProgress: (progress: EntryProgress) => void },
  ) => Promise<'done' | 'waits'>;
  /** Called whenever an entry changes. `view` is null if the entry was removed. */
  readonly onChange: (name: EntryName, view: EntryView | null) => void;
  /** Called when the chain has a new block, goes offline or comes back online. */
  readonly onChain: (chain: { readonly online: boolean; readonly newBlock: boolean }) => void;
  /** Receives unexpected errors, for the log. */
  readonly onFault: (error: unknown) => void;
}

interface Item {
  entry: AgendaEntry;
  state: EntryState;
  progress: EntryProgress | null;
  error: unknown;
  tries: number;
  retryAtMs: number | null;
  lookedAtMs: number;
  attended: number;
  run: { readonly controller: AbortController; readonly ended: Promise<RunEnd>; again: boolean } | undefined;
  readonly listeners: Set<(progress: EntryProgress) => void>;
}

/** The list of entries and the loop that runs them. */
export class Agenda {
  readonly #ports: AgendaPorts;
  readonly #items = new Map<string, Item>();
  #timer: ReturnType<typeof setTimeout> | undefined;
  #block: number | undefined;
  #online = true;
  #closed = false;
  #looking: Promise<void> = Promise.resolve();

  private constructor(ports: AgendaPorts, entries: readonly AgendaEntry[]) {
    this.#ports = ports;
    for (const entry of entries) this.#items.set(keyOf(entry), newItem(entry));
  }

  /** Loads the stored entries. Nothing runs before {@link begin} is called. */
  static async open(ports: AgendaPorts): Promise<Agenda> {
    const stored = await ports.documents.load(documentName, agendaSchema);
    return new Agenda(ports, stored?.entries ?? []);
  }

  /** Resumes all entries that are not paused, and starts polling. */
  begin(): void {
    for (const item of this.#items.values()) if (!item.entry.paused) this.#start(item);
    this.#look();
  }

  /** Whether the chain answered the last poll. */
  get online(): boolean {
    return this.#online;
  }

  /** Returns undefined if the agenda has no such entry. */
  view(name: EntryName): EntryView | undefined {
    const item = this.#items.get(keyOf(name));
    return item && viewOf(item);
  }

  views(): EntryView[] {
    return [...this.#items.values()].map(viewOf);
  }

  /** Adds or resumes an entry, and runs it in the background. */
  async add(name: EntryName, decided: Partial<AgendaEntry['decided']> = {}): Promise<void> {
    this.#start(await this.#put(name, decided));
  }

  /**
   * Works like {@link add}, but returns only when the entry is done or has to wait for another party or for the network.
   * If the run fails, this method throws the run's error. If the caller cancels, the method pauses the entry and throws `signal.reason`.
   */
  async attend(
    name: EntryName,
    watch: { readonly signal: AbortSignal; readonly onProgress: (progress: EntryProgress) => void },
    decided: Partial<AgendaEntry['decided']> = {},
  ): Promise<void> {
    const item = await this.#put(name, decided);
    item.attended++;
    item.listeners.add(watch.onProgress);
    const cancel = () => void this.pause(name).catch(this.#ports.onFault);
    watch.signal.addEventListener('abort', cancel, { once: true });
    try {
      watch.signal.throwIfAborted();
      let end = await this.#start(item);
      // If the user made a decision during the run, a second run starts and applies that decision. Wait for the second run too.
      while (end.kind !== 'error' && item.run !== undefined) end = await item.run.ended;
      if (end.kind === 'error' && verdictOf(end, 0).state !== 'waiting-for-network') throw end.error;
    } finally {
      watch.signal.removeEventListener('abort', cancel);
      item.listeners.delete(watch.onProgress);
      item.attended--;
      if (this.#items.has(keyOf(name))) this.#ports.onChange(name, viewOf(item));
    }
  }

  /** Stops working on an entry until the user resumes it. */
  async pause(name: EntryName): Promise<void> {
    const item = this.#items.get(keyOf(name));
    if (item === undefined) return;
    item.entry = { ...item.entry, paused: true };
    await this.#save();
    const { run } = item;
    run?.controller.abort(new DOMException('cancelled', 'AbortError'));
    await run?.ended;
    // The run may have finished and removed the entry before the abort took effect.
    if (this.#items.get(keyOf(name)) !== item) return;
    item.state = 'paused';
    this.#ports.onChange(name, viewOf(item));
  }

  async remove(name: EntryName): Promise<void> {
    await this.pause(name);
    this.#items.delete(keyOf(name));
    await this.#save();
    this.#ports.onChange(name, null);
  }

  /** Polls the chain immediately. */
  wake(): void {
    clearTimeout(this.#timer);
    this.#look();
  }

  /** Stops all runs. The entries are not marked as paused, so they resume the next time the program starts. */
  async close(): Promise<void> {
    this.#closed = true;
    clearTimeout(this.#timer);
    const runs = [...this.#items.values()].flatMap(({ run }) => run ?? []);
    for (const { controller } of runs) controller.abort(new DOMException('closing', 'AbortError'));
    await Promise.all(runs.map(({ ended }) => ended));
    await this.#looking;
  }

  async #put(name: EntryName, decided: Partial<AgendaEntry['decided']>): Promise<Item> {
    const key = keyOf(name);
    const known = this.#items.get(key);
    const before = known?.entry ?? {
      ...name,
      paused: false,
      decided: { accept: false, confirm: false },
      sinceMs: this.#ports.clock.nowMs(),
    };
    const entry: AgendaEntry = {
      kind: before.kind,
      id: before.id,
      paused: false,
      decided: {
        accept: before.decided.accept || decided.accept === true,
        confirm: before.decided.confirm || decided.confirm === true,
      },
      sinceMs: before.sinceMs,
    };
    const item = known ?? newItem(entry);
    const isNew = known === undefined || JSON.stringify(known.entry) !== JSON.stringify(entry);
    if (item.run !== undefined && isNew) item.run.again = true;
    item.entry = entry;
    item.tries = 0;
    this.#items.set(key, item);
    if (isNew) await this.#save();
    return item;
  }

  /** Starts a run unless one is already active. Returns the result of the new or active run. */
  #start(item: Item): Promise<RunEnd> {
    if (item.run !== undefined) return item.run.ended;
    const controller = new AbortController();
    const { entry } = item;
    item.state = 'running';
    item.progress = null;
    item.retryAtMs = null;
    const onProgress = (progress: EntryProgress) => {
      item.progress = progress;
      for (const listener of item.listeners) listener(progress);
      this.#ports.onChange(entry, viewOf(item));
    };
    const work = async (): Promise<RunEnd> => {
      try {
        return { kind: await this.#ports.run(entry, { signal: controller.signal, onProgress }) };
      } catch (error) {
        if (!isAppError(error) && !isCancelled(error)) this.#ports.onFault(error);
        return { kind: 'error', error };
      }
    };
    const run = { controller, again: false, ended: work().then((end) => this.#settle(item, end)) };
    item.run = run;
    return run.ended;
  }

  async #settle(item: Item, end: RunEnd): Promise<RunEnd> {
    const again = item.run?.again === true;
    item.run = undefined;
    const verdict = verdictOf(end, item.tries);
    const nowMs = this.#ports.clock.nowMs();
    item.tries = end.kind === 'error' ? item.tries + 1 : 0;
    item.lookedAtMs = nowMs;
    item.error = end.kind === 'error' && !isCancelled(end.error) ? end.error : null;
    item.retryAtMs = verdict.retryMs === null ? null : nowMs + verdict.retryMs;
    item.progress = null;
    if (this.#closed) return end;
    if (again && !item.entry.paused && end.kind !== 'error') {
      this.#start(item);
      return end;
    }
    if (verdict.state === 'gone') {
      this.#items.delete(keyOf(item.entry));
      // A failed save is harmless. The entry then runs again after a restart and finds nothing left to do.
      await this.#save().catch(this.#ports.onFault);
      this.#ports.onChange(item.entry, null);
    } else {
      item.state = verdict.state;
      this.#ports.onChange(item.entry, viewOf(item));
    }
    return end;
  }

  #look(): void {
    this.#looking = this.#lookOnce().catch(this.#ports.onFault);
  }

  async #lookOnce(): Promise<void> {
    const wasOnline = this.#online;
    let newBlock = false;
    try {
      const block = await this.#ports.newestBlock();
      newBlock = block !== this.#block;
      this.#block = block;
      this.#online = true;
    } catch (error) {
      if (!isAppError(error)) throw error;
      this.#online = false;
    } finally {
      if (!this.#closed) this.#schedule();
    }
    if (this.#closed) return;
    const backOnline = this.#online && !wasOnline;
    if (newBlock || this.#online !== wasOnline) this.#ports.onChain({ online: this.#online, newBlock });
    const now = { ms: this.#ports.clock.nowMs(), newBlock, backOnline };
    for (const item of this.#items.values()) if (!item.entry.paused && item.run === undefined && isDue(item, now)) this.#start(item);
  }

  #schedule(): void {
    const isOpen = [...this.#items.values()].some(({ entry, state }) => !entry.paused && state !== 'failed');
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => this.#look(), isOpen ? POLL_MS.open : POLL_MS.quiet);
  }

  #save(): Promise<void> {
    return this.#ports.documents.save(documentName, agendaSchema, {
      version: 1,
      entries: [...this.#items.values()].map(({ entry }) => entry),
    });
  }
}

function keyOf({ kind, id }: EntryName): string {
  return `${kind} ${id}`;
}

function newItem(entry: AgendaEntry): Item {
  return {
    entry,
    state: entry.paused ? 'paused' : 'waiting-for-other',
    progress: null,
    error: null,
    tries: 0,
    retryAtMs: null,
    lookedAtMs: 0,
    attended: 0,
    run: undefined,
    listeners: new Set(),
  };
}

function viewOf({ entry, state, progress, error, attended }: Item): EntryView {
  return { entry, state, progress, error, attended: attended > 0 };
}

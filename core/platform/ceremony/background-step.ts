/**
 * In a ceremony, members jointly create the proving keys for zero-knowledge proofs, and one company's service acts as the host.
 * This module runs the host's long computations (steps) in the background, one at a time.
 * A step takes too long for one HTTP request, so callers poll for its progress.
 */
import { say } from '../../base/sentence.ts';
import type { CeremonyWatch, Progress } from '../rules/network/ceremony.ts';
import { ceremonyBusy } from './errors.ts';

interface Run {
  readonly id: string;
  readonly cancelled: AbortController;
  progress: Progress;
  failure?: { readonly error: unknown };
  ended?: Promise<void>;
}

export class BackgroundStep {
  #run: Run | undefined;

  /** Null unless a step runs. */
  get progress(): Progress {
    return this.#run?.progress ?? null;
  }

  get isRunning(): boolean {
    return this.progress !== null;
  }

  has(id: string): boolean {
    return this.#run?.id === id;
  }

  /** @throws AppError `CEREMONY_BUSY` while a step runs */
  requireIdle(): void {
    if (this.isRunning) throw ceremonyBusy(say`The host of the ceremony is busy with another step.`);
  }

  /**
   * Returns the progress of the step `id`, or null if that step is not running.
   * If the step has failed, the first call after the failure throws the step's error. Later calls return null.
   */
  progressOf(id: string): Progress {
    const run = this.#run;
    if (run?.id !== id) return null;
    if (run.progress === null) this.#run = undefined;
    if (run.failure) throw run.failure.error;
    return run.progress;
  }

  /**
   * Returns the progress of the step `id`, as {@link progressOf} does. If there is no such step, starts `work` as that step.
   * @throws AppError `CEREMONY_BUSY` while another step runs
   */
  poll(id: string, work: (watch: CeremonyWatch) => Promise<void>): Progress {
    if (this.has(id)) return this.progressOf(id);
    this.requireIdle();
    const run: Run = { id, cancelled: new AbortController(), progress: { step: say`Waiting for the host`, fraction: 0 } };
    this.#run = run;
    run.ended = perform(run, work);
    return run.progress;
  }

  async cancel(): Promise<void> {
    this.#run?.cancelled.abort();
    await this.#run?.ended;
    this.#run = undefined;
  }
}

async function perform(run: Run, work: (watch: CeremonyWatch) => Promise<void>): Promise<void> {
  try {
    await work({
      signal: run.cancelled.signal,
      onProgress: (step, fraction) => {
        run.progress &&= { step, fraction: Math.min(fraction, 1) };
      },
    });
  } catch (error) {
    run.failure = { error };
  }
  run.progress = null;
}

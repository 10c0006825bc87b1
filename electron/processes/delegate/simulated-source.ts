/**
 * Runs a simulated machine of "Try with sample data". It sends the readings through InfluxDB's write API, as Telegraf would, to an ordinary
 * source (Vouchsafe's receiver for a machine's readings). It runs as long as that source exists.
 */

import { setTimeout as wait } from 'node:timers/promises';
import { AppError } from '../../../core/base/app-error.ts';
import { english, say } from '../../../core/base/sentence.ts';
import { viewOfError } from '../../../core/platform/hosting/link.ts';
import type { Call } from '../../../core/platform/member/work/member-context.ts';
import { freePorts } from '../../../core/platform/system/free-ports.ts';

export const STEP_MS = 10_000;

export interface Simulation {
  readonly name: string;
  /** Returns the time from which missing readings are filled in, at the first start and after the app was closed. */
  historyStartMs(nowMs: number): number;
  /** Returns the function that gives one moment's readings in InfluxDB's line protocol. `firstMs` is the time of the source's first reading. */
  open(firstMs: number): Promise<(atMs: number) => string>;
}

export class SimulatedSource {
  readonly #call: Call;
  readonly #simulation: Simulation;
  readonly #log: (line: string) => void;
  readonly #closing = new AbortController();
  #running: Promise<void> | undefined;
  #hasWritten = Promise.withResolvers<void>();

  constructor(call: Call, simulation: Simulation, log: (line: string) => void) {
    this.#call = call;
    this.#simulation = simulation;
    this.#log = log;
  }

  begin(): void {
    this.#running ??= this.#replay()
      .catch((error: unknown) => {
        if (!this.#closing.signal.aborted) this.#log(`the sample machine has stopped: ${english(viewOfError(error).what)}`);
      })
      .finally(() => {
        this.#running = undefined;
        this.#hasWritten.resolve();
      });
  }

  /** Adds the source, and waits for its first readings. Safe to repeat. */
  async setUp(): Promise<void> {
    const { name } = this.#simulation;
    if ((await this.#source()) === undefined) {
      await this.#running;
      await this.#call('source.add', { name, url: `influx://127.0.0.1:${(await freePorts(1))[0]}` });
    }
    if (this.#running === undefined) this.#hasWritten = Promise.withResolvers();
    this.begin();
    await this.#hasWritten.promise;
  }

  async close(): Promise<void> {
    this.#closing.abort();
    await this.#running;
  }

  async #source() {
    return (await this.#call('source.list', {})).find((source) => source.name === this.#simulation.name);
  }

  async #replay(): Promise<void> {
    if ((await this.#source()) === undefined) return;
    const { signal } = this.#closing;
    const { name, historyStartMs } = this.#simulation;
    // Writing to a source needs its access token.
    // The source stores only a hash of that token, so the machine requests a new token at each start.
    const { token, address, firstMs, lastMs } = await this.#call('source.renewToken', { name });
    const linesAt = await this.#simulation.open(firstMs ?? historyStartMs(Date.now()));
    let lastSentStep = Math.floor((lastMs ?? 0) / STEP_MS);
    for (let failures = 0; ;) {
      const currentStep = Math.floor(Date.now() / STEP_MS);
      const firstStep = Math.max(lastSentStep + 1, historyStartMs(currentStep * STEP_MS) / STEP_MS);
      const lines = Array.from({ length: Math.max(0, currentStep - firstStep + 1) }, (_, index) => linesAt((firstStep + index) * STEP_MS));
      const status = lines.length === 0 ? 204 : await write(address, token, lines, signal);
      if (status === 204) {
        lastSentStep = Math.max(lastSentStep, currentStep);
        failures = 0;
        this.#hasWritten.resolve();
      } else if (++failures > 60) throw readingsRefused(status);
      await wait(status === 204 ? STEP_MS : 500, undefined, { signal });
    }
  }
}

/** Posts readings to the source. Returns the HTTP status, or 0 if the source cannot be reached. */
async function write(address: string, token: string | null, lines: readonly string[], signal: AbortSignal): Promise<number> {
  const url = `${address.replace(/^influx:/, 'http:')}/api/v2/write?precision=ms`;
  try {
    const response = await fetch(url, { method: 'POST', headers: { authorization: `Token ${token}` }, body: lines.join('\n'), signal });
    await response.arrayBuffer();
    return response.status;
  } catch {
    return 0; // The source's process may still be starting. The caller tries again.
  }
}

function readingsRefused(status: number): AppError {
  return new AppError('SAMPLE_MACHINE_STOPPED', {
    what: say`The source does not take the readings of the sample machine (status ${status}).`,
    consequence: 'Your saved data is safe.',
    remedy: 'Restart Vouchsafe.',
  });
}

/**
 * Simulates a machine for "Try with sample data", so the user can try a feed, which sells live readings one period at a time. It replays
 * the sample readings with today's times. It sends them through InfluxDB's write API, as Telegraf would, to an ordinary source (Vouchsafe's
 * receiver for a machine's readings). It runs as long as that source exists.
 */

import { readFile } from 'node:fs/promises';
import { setTimeout as wait } from 'node:timers/promises';
import { freePorts } from '../../../core/adapters/system/free-ports.ts';
import { AppError } from '../../../core/base/app-error.ts';
import { english, say } from '../../../core/base/sentence.ts';
import { viewOfError } from '../../../core/services/hosting/link.ts';
import type { Call } from '../../../core/services/member/work/member-context.ts';

export const name = 'Sample machine (replay)';
const stepMs = 10_000;
const periodSeconds = 900;
/** The machine starts with this much history, so that a subscriber has closed periods to buy at once. */
const historyMs = 4 * periodSeconds * 1000;

export class SampleMachine {
  readonly #call: Call;
  readonly #file: string;
  readonly #log: (line: string) => void;
  readonly #closing = new AbortController();
  #running: Promise<void> | undefined;
  #hasWritten = Promise.withResolvers<void>();

  constructor(call: Call, file: string, log: (line: string) => void) {
    this.#call = call;
    this.#file = file;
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

  /** Adds the source and the feed. Safe to repeat. */
  async setUp({ price, pseudonymIndex }: { readonly price: string; readonly pseudonymIndex: number }, signal: AbortSignal): Promise<void> {
    if ((await this.#source()) === undefined) {
      await this.#running;
      await this.#call('source.add', { name, url: `influx://127.0.0.1:${(await freePorts(1))[0]}` });
    }
    if (this.#running === undefined) this.#hasWritten = Promise.withResolvers();
    this.begin();
    await this.#hasWritten.promise;
    if ((await this.#call('feed.list', {})).some((feed) => feed.name === name)) return;
    const choice = {
      name,
      source: name,
      price,
      periodSeconds,
      pseudonymIndex,
      description: 'A replay, not a live machine: real temperature readings from 2013 and 2014, sent again with today’s times.',
      keywords: ['sample'],
      columns: [{ series: 'machine.temperature', title: 'Temperature' }],
      between: [{ title: 'Temperature', low: '0', high: '120' }],
      coverage: 95,
      checkOnDelivery: true,
      graceSeconds: 2,
      keepDays: 7,
    };
    await this.#call('feed.add', { ...choice, admits: 'all' }, { signal });
  }

  async close(): Promise<void> {
    this.#closing.abort();
    await this.#running;
  }

  async #source() {
    return (await this.#call('source.list', {})).find((source) => source.name === name);
  }

  async #replay(): Promise<void> {
    if ((await this.#source()) === undefined) return;
    const { signal } = this.#closing;
    // Writing to a source needs its access token.
    // The source stores only a hash of that token, so the machine requests a new token at each start.
    const { token, address, lastMs } = await this.#call('source.renewToken', { name });
    const rows = (await readFile(this.#file, 'utf8')).trim().split(/\r?\n/).slice(1);
    const lineOf = (step: number) => `machine temperature=${Number(rows[step % rows.length]?.split(',')[1]).toFixed(2)} ${step * stepMs}`;
    let lastSentStep = Math.floor((lastMs ?? 0) / stepMs);
    for (let failures = 0; ; ) {
      const currentStep = Math.floor(Date.now() / stepMs);
      const periodMs = periodSeconds * 1000;
      const firstStep = Math.max(lastSentStep + 1, (Math.floor((currentStep * stepMs - historyMs) / periodMs) * periodMs) / stepMs);
      const lines = Array.from({ length: Math.max(0, currentStep - firstStep + 1) }, (_, index) => lineOf(firstStep + index));
      const status = lines.length === 0 ? 204 : await write(address, token, lines, signal);
      if (status === 204) {
        lastSentStep = Math.max(lastSentStep, currentStep);
        failures = 0;
        this.#hasWritten.resolve();
      } else if (++failures > 60) throw readingsRefused(status);
      await wait(status === 204 ? stepMs : 500, undefined, { signal });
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

/** Starts the programs of one checkout on the homes in one folder, and meters them. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { appendFileSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { cheapCost } from '../../kit/cheap-passphrase.ts';
import { jumpDate, shiftDate } from '../../kit/shifted-clock.ts';
import { usageOf } from '../feeds/usage.ts';
import { descendants, procFile } from '../trade/meter.ts';
import { type Cost, meter } from './meter.ts';

export const lock = { passphrase: 'a passphrase of a benchmark', cost: cheapCost };
/** A program is at rest if it uses less than this share of a core. */
const REST_SHARE = 0.1;
const REST_MS = 2000;
const SAMPLES = 20;

export type Program = ReturnType<Programs['start']>;

export class Programs {
  readonly checkout: string;
  readonly folder: string;
  readonly #environment: NodeJS.ProcessEnv;
  readonly #started: { stop(): Promise<void> }[] = [];

  /** The programs' clock continues from `nowMs`, so nothing in a kept folder expires. */
  constructor(checkout: string, folder: string, nowMs = Date.now()) {
    this.checkout = checkout;
    this.folder = folder;
    writeFileSync(this.at('passphrase'), lock.passphrase, { mode: 0o600 });
    // Importing the kit's TypeScript would add to each program's time and memory.
    const clock = `import os from 'node:os'; ${jumpDate} ${shiftDate} shiftDate(${nowMs - Date.now()});`;
    const preload = `${clock} (${meter})(${JSON.stringify(this.at('costs'))});`;
    mkdirSync(this.at('costs'), { recursive: true });
    this.#environment = {
      ...process.env,
      VOUCHSAFE_PASSPHRASE_FILE: this.at('passphrase'),
      NODE_OPTIONS: `--import=data:text/javascript,${encodeURIComponent(preload)}`,
    };
  }

  at(...names: string[]): string {
    return join(this.folder, ...names);
  }

  /** Starts a command in a home. All its output also goes to HOME.log. */
  start(home: string, words: readonly string[], input = '') {
    const bundle = join(this.checkout, 'build/cli/main.js');
    const main = existsSync(bundle) ? bundle : join(this.checkout, 'core/cli/main.ts');
    const child = spawn(process.execPath, [main, ...words], { env: { ...this.#environment, VOUCHSAFE_HOME: this.at(home) } });
    child.stdin.end(input || undefined);
    const text = { stdout: '', stderr: '' };
    for (const stream of ['stdout', 'stderr'] as const)
      child[stream].setEncoding('utf8').on('data', (chunk: string) => {
        text[stream] += chunk;
        appendFileSync(this.at(`${home}.log`), chunk);
      });
    const closed = once(child, 'close');
    const pid = child.pid as number;
    const isRunning = () => child.exitCode === null && child.signalCode === null;
    const failure = () => `${words.join(' ')} ended in ${home}: ${text.stderr.slice(-1000)}${text.stdout.slice(-1000)}`;
    const usage = () => {
      const { seconds, megabytes } = usageOf({ pid });
      return { seconds, megabytes: megabytes.reduce((sum, each) => sum + each) };
    };
    const program = {
      usage,
      transcript: () => text.stdout + text.stderr,
      /** Waits for the end, which must be a success. */
      cost: async (): Promise<Cost> => {
        await program.output();
        return JSON.parse(readFileSync(this.at('costs', String(pid)), 'utf8'));
      },
      /** Waits until the program has printed `what` that many times. */
      async says(what: string | RegExp, times = 1): Promise<void> {
        while (program.transcript().split(what).length <= times) {
          assert(isRunning(), failure());
          await delay(50);
        }
      },
      async rests(): Promise<void> {
        for (let isBusy = true; isBusy; ) {
          const before = usage().seconds;
          isBusy = (await wantsProcessor(pid)) || usage().seconds - before > (REST_SHARE * REST_MS) / 1000;
        }
      },
      /** Waits for the end, which must be a success. */
      async output(): Promise<string> {
        await closed;
        assert(child.exitCode === 0, failure());
        return text.stdout;
      },
      async stop(): Promise<void> {
        child.kill('SIGTERM');
        await closed;
      },
      async crash(): Promise<void> {
        for (const id of [pid, ...descendants(String(pid))]) process.kill(Number(id), 'SIGKILL');
        await closed;
      },
    };
    this.#started.push(program);
    return program;
  }

  /** Runs a command, and returns its JSON. */
  async run(home: string, ...words: string[]) {
    return JSON.parse(await this.start(home, [...words, '--json']).output());
  }

  async stop(): Promise<void> {
    await Promise.all(this.#started.splice(0).map((program) => program.stop()));
  }
}

/** Watches a program for {@link REST_MS}. On a busy computer, a working process gets little time, but is nearly always runnable. */
async function wantsProcessor(pid: number): Promise<boolean> {
  const ids = [String(pid), ...descendants(String(pid))];
  const runnable: string[] = [];
  for (let sample = 0; sample < SAMPLES; sample++) {
    await delay(REST_MS / SAMPLES);
    runnable.push(...ids.filter((id) => procFile(`${id}/stat`).includes(') R ')));
  }
  return ids.some((id) => runnable.filter((each) => each === id).length > SAMPLES / 2);
}

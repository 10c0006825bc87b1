/** Starts the programs on the homes in one folder, and meters them. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { appendFileSync, existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { cheapCost } from '../../kit/runner/cheap-passphrase.ts';
import { jumpDate, shiftDate } from '../../kit/runner/shifted-clock.ts';
import { projectRoot } from '../../tidy/project.ts';
import { usageOf } from '../feeds/usage.ts';
import { descendants, procFile } from '../trade/meter.ts';
import { type Cost, holdServices, meter } from './meter.ts';

export const lock = { passphrase: 'a passphrase of a benchmark', cost: cheapCost };
/** A program is at rest if it uses less than this share of a core. */
const REST_SHARE = 0.1;
const REST_MS = 2000;
const SAMPLES = 20;
const POLL_MS = 100;
/** A program that has not stopped after this time is killed. */
const STOP_MS = 60_000;

export type Program = ReturnType<Programs['start']>;

export class Programs {
  readonly folder: string;
  readonly #environment: NodeJS.ProcessEnv;
  readonly #settingsOfHome = new Map<string, { readonly variables: NodeJS.ProcessEnv; readonly launcher: readonly string[] }>();
  readonly #started: { stop(): Promise<void> }[] = [];
  readonly #shiftMs: number;
  readonly #timeout = new AbortController();

  /** The programs' clock continues from `nowMs`, so nothing in a kept folder expires. */
  constructor(folder: string, nowMs = Date.now()) {
    this.folder = folder;
    this.#shiftMs = nowMs - Date.now();
    writeFileSync(this.at('passphrase'), lock.passphrase, { mode: 0o600 });
    // Importing the kit's TypeScript would add to each program's time and memory.
    const clock = `import os from 'node:os'; ${jumpDate} ${shiftDate} shiftDate(${this.#shiftMs});`;
    const preload = `${clock} (${meter})(${JSON.stringify(this.at('costs'))}); await (${holdServices})(${JSON.stringify(this.at('hold'))});`;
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

  get nowMs(): number {
    return Date.now() + this.#shiftMs;
  }

  /** Stops all programs for good if `work` takes too long. Each wait then fails. */
  within<Result>(minutes: number, work: () => Promise<Result>): Promise<Result> {
    const timer = setTimeout(() => {
      this.#timeout.abort(new Error(`A step took over ${Math.round(minutes)} minutes. The logs are in ${this.folder}.`));
      void this.stop();
    }, minutes * 60_000);
    return work().finally(() => clearTimeout(timer));
  }

  /** Nodes start only their fronts and validators until `work` has ended. */
  holdingServices<Result>(work: () => Promise<Result>): Promise<Result> {
    writeFileSync(this.at('hold'), '');
    return work().finally(() => rmSync(this.at('hold')));
  }

  /** Gives the programs that start in this home from now on further variables, and a command such as `nsenter` that starts them. */
  customize(home: string, variables: NodeJS.ProcessEnv, launcher: readonly string[]): void {
    this.#settingsOfHome.set(home, { variables, launcher });
  }

  /** Starts a command in a home. All its output also goes to HOME.log. */
  start(home: string, args: readonly string[], input = '') {
    const { signal } = this.#timeout;
    signal.throwIfAborted();
    const main = join(projectRoot, 'build/cli/main.js');
    const { variables, launcher = [] } = this.#settingsOfHome.get(home) ?? {};
    const [command = '', ...commandArgs] = [...launcher, process.execPath, main, ...args];
    const child = spawn(command, commandArgs, { env: { ...this.#environment, ...variables, VOUCHSAFE_HOME: this.at(home) } });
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
    const failure = () => signal.reason ?? `${args.join(' ')} ended in ${home}: ${text.stderr.slice(-1000)}${text.stdout.slice(-1000)}`;
    const usage = () => {
      const { seconds, megabytes } = usageOf({ pid });
      return { seconds, megabytes: megabytes.reduce((sum, each) => sum + each) };
    };
    const costFile = (id: number) => this.at('costs', String(id));
    const program = {
      usage,
      /** Returns the process id of a node's role. */
      role: (name: string) => Number(new RegExp(`"role":"${name}","process":(\\d+)`).exec(program.transcript())?.[1]),
      /** Fails if the program ends first. */
      async until(isDone: () => boolean | Promise<boolean>, pollMs = POLL_MS): Promise<void> {
        while (!(await isDone())) {
          assert(isRunning(), failure());
          await delay(pollMs);
        }
      },
      /** Asks one running process. */
      async costSoFar(id = pid): Promise<Cost> {
        rmSync(costFile(id), { force: true });
        process.kill(id, 'SIGUSR2');
        await program.until(() => existsSync(costFile(id)), 10);
        return JSON.parse(readFileSync(costFile(id), 'utf8'));
      },
      transcript: () => text.stdout + text.stderr,
      /** Waits for the end, which must be a success. */
      cost: async (): Promise<Cost> => {
        await program.output();
        return JSON.parse(readFileSync(costFile(pid), 'utf8'));
      },
      /** Waits until the program has printed `what` that many times. */
      says: (what: string, times = 1): Promise<void> => program.until(() => program.transcript().split(what).length > times),
      async rests(id = pid): Promise<void> {
        await program.until(() => isAtRest(id));
        assert(isRunning(), failure());
      },
      /** Waits for the end, which must be a success. */
      async output(): Promise<string> {
        await closed;
        assert(child.exitCode === 0, failure());
        return text.stdout;
      },
      async stop(): Promise<void> {
        child.kill('SIGTERM');
        const timer = setTimeout(program.crash, STOP_MS);
        await closed;
        clearTimeout(timer);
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
  async run(home: string, ...args: string[]) {
    return JSON.parse(await this.start(home, [...args, '--json']).output());
  }

  async stop(): Promise<void> {
    await Promise.all(this.#started.splice(0).map((program) => program.stop()));
  }
}

/** Watches a program for {@link REST_MS}. On a busy computer, a working process gets little time, but is nearly always runnable. */
async function isAtRest(pid: number): Promise<boolean> {
  const before = usageOf({ pid }).seconds;
  const ids = [String(pid), ...descendants(String(pid))];
  const runnable: string[] = [];
  for (let sample = 0; sample < SAMPLES; sample++) {
    await delay(REST_MS / SAMPLES);
    runnable.push(...ids.filter((id) => /\) [RD] /.test(procFile(`${id}/stat`))));
  }
  const isKeptWaiting = ids.some((id) => runnable.filter((each) => each === id).length > SAMPLES / 2);
  return !isKeptWaiting && usageOf({ pid }).seconds - before <= (REST_SHARE * REST_MS) / 1000;
}

/** Runs one story (the demo trade) and tracks its output. Restarts the story after each kill, until the story is complete. */
import { type ChildProcess, spawn } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import type { StoryLine } from '../kit/networks/story-process.ts';
import { ProcessUnderFire } from './process-under-fire.ts';

const script = fileURLToPath(new URL('../kit/networks/story-process.ts', import.meta.url));

/** If a service is down, a step fails with one of these error codes. The story then retries the step. */
const interruptions = new Set(['SERVICE_UNREACHABLE', 'SERVICE_BUSY', 'CHAIN_UNREACHABLE']);

interface StoryOptions {
  readonly folder: string;
  readonly data: string;
  readonly passphrase: string;
  readonly environment: NodeJS.ProcessEnv;
  /** Whether a service was killed recently and may still be down. */
  readonly underFire: () => boolean;
  readonly onViolation: (what: string) => void;
  /** Receives the story's output and failures. */
  readonly onNarration: (text: string) => void;
}

export class StoryUnderFire {
  readonly process: ProcessUnderFire;
  /** Resolves when the story is complete. */
  readonly finished: Promise<void>;
  /** Maps each error code to the number of steps that failed with that code because a service was down. */
  readonly interrupted = new Map<string, number>();
  readonly #options: StoryOptions;
  readonly #heard = new Set<string>();
  #stage = '0 Start';
  #waiting: (() => void)[] = [];
  #killsSinceNews = 0;
  #lastNewsMs = performance.now();

  constructor(options: StoryOptions) {
    this.#options = options;
    const { promise, resolve } = Promise.withResolvers<void>();
    this.finished = promise;
    this.process = new ProcessUnderFire({
      name: 'workflow',
      spawn: () => spawnStory(options),
      onLine: (line) => this.#hear(line),
      onEnd: (code, signal, tail) => {
        if (code === 0) {
          resolve();
          this.#news();
          return false;
        }
        if (signal !== null || !tail.includes('"kind":"failed"')) options.onViolation(`the story ended with ${signal ?? code}: ${tail}`);
        return true;
      },
    });
  }

  /** The stage that the story has reached. */
  get stage(): string {
    return this.#stage;
  }

  /** How often the story's process was killed since the story last made progress. */
  get killsSinceNews(): number {
    return this.#killsSinceNews;
  }

  /** Milliseconds since the story last made progress. */
  get silentMs(): number {
    return performance.now() - this.#lastNewsMs;
  }

  countKill(): void {
    this.#killsSinceNews++;
  }

  /** Waits until the story completes or prints a new line. Ignores lines that the story repeats after a restart. */
  nextNews(): Promise<void> {
    return new Promise((resolve) => this.#waiting.push(resolve));
  }

  #hear(text: string): void {
    const line = JSON.parse(text) as StoryLine;
    if (line.kind === 'ended') return;
    this.#options.onNarration(line.kind === 'failed' ? `failed: ${line.code}: ${line.text}` : `${line.kind}: ${line.text}`);
    if (line.kind === 'failed') this.#fail(line.code, line.text);
    if (line.kind === 'failed' || this.#heard.has(text)) return;
    this.#heard.add(text);
    if (line.kind === 'stage') this.#stage = line.text;
    this.#news();
  }

  #fail(code: string, text: string): void {
    if (!this.#options.underFire() || !interruptions.has(code)) this.#options.onViolation(`the story failed: ${code}: ${text}`);
    this.interrupted.set(code, (this.interrupted.get(code) ?? 0) + 1);
  }

  #news(): void {
    this.#killsSinceNews = 0;
    this.#lastNewsMs = performance.now();
    const waiting = this.#waiting;
    this.#waiting = [];
    for (const resolve of waiting) resolve();
  }
}

/** Starts the story as a process. The passphrase is passed through file descriptor 3. */
function spawnStory({ folder, data, passphrase, environment }: StoryOptions): ChildProcess {
  const child = spawn(process.execPath, [script, folder, data], { env: environment, stdio: ['ignore', 'pipe', 'pipe', 'pipe'] });
  const pipe = child.stdio[3] as NodeJS.WritableStream;
  pipe.on('error', () => undefined); // The pipe breaks if the child exits early. `onEnd` reports that exit.
  pipe.end(`${passphrase}\n`);
  return child;
}

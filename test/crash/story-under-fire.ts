/** Runs one story (the demo trade), restarts it after each kill until it completes, and tracks its output. */
import { type ChildProcess, spawn } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import type { StoryLine } from '../kit/story-process.ts';
import { ProcessUnderFire } from './process-under-fire.ts';

const script = fileURLToPath(new URL('../kit/story-process.ts', import.meta.url));

/** The error codes with which a step fails if a service is down. Such a step is retried. */
const interruptions = new Set(['SERVICE_UNREACHABLE', 'SERVICE_STOPPING', 'SERVICE_BUSY', 'CHAIN_UNREACHABLE']);

interface StoryOptions {
  readonly folder: string;
  readonly data: string;
  readonly passphrase: string;
  readonly environment: NodeJS.ProcessEnv;
  /** Whether a service was killed recently and may still be down. */
  readonly underFire: () => boolean;
  readonly onViolation: (what: string) => void;
  /** Receives the story's output and failures. */
  readonly onTold: (text: string) => void;
}

export class StoryUnderFire {
  readonly process: ProcessUnderFire;
  /** Resolves when the story is complete. */
  readonly finished: Promise<void>;
  /** The number of steps that failed because a service was down, for each error code. */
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

  /** Waits until the story completes or prints a new line. Lines that it repeats after a restart do not count. */
  nextNews(): Promise<void> {
    return new Promise((resolve) => this.#waiting.push(resolve));
  }

  #hear(text: string): void {
    const line = JSON.parse(text) as StoryLine;
    if (line.kind === 'ended') return;
    this.#options.onTold(line.kind === 'failed' ? `failed: ${line.code}: ${line.text}` : `${line.kind}: ${line.text}`);
    if (line.kind === 'failed') this.#fail(line.code, line.text);
    if (line.kind === 'failed' || this.#heard.has(text)) return;
    this.#heard.add(text);
    if (line.kind === 'stage') this.#stage = line.text;
    this.#news();
  }

  #fail(code: string, text: string): void {
    // A purchase may wait for fragments from proxies that are down. No step has failed, but the story must run again.
    const waiting = code === 'STORY_CHECK_FAILED' && text.startsWith('fragments proved');
    if (!this.#options.underFire() || !(interruptions.has(code) || waiting))
      this.#options.onViolation(`the story failed: ${code}: ${text}`);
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
  pipe.on('error', () => undefined); // A broken pipe is ignored, because the early exit is reported anyway.
  pipe.end(`${passphrase}\n`);
  return child;
}

/**
 * Runs a child process that a test can kill and restart at any moment. At most one instance of the process runs at a time. The callback
 * `onEnd` is called for every exit that the test did not cause.
 */
import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';

const tailLength = 4000;

/** The process to run, and its callbacks. */
interface UnderFire {
  readonly name: string;
  readonly spawn: () => ChildProcess;
  /** Called for each line of standard output. */
  readonly onLine?: (line: string) => void;
  /** Called when the process exits by itself. `tail` is the end of its output. Return true to restart the process. */
  readonly onEnd: (code: number | null, signal: string | null, tail: string) => boolean;
}

export class ProcessUnderFire {
  readonly name: string;
  readonly #options: UnderFire;
  #child: ChildProcess | undefined;
  #struck = false;
  #ended: Promise<void> = Promise.resolve();

  constructor(options: UnderFire) {
    this.name = options.name;
    this.#options = options;
  }

  start(): void {
    const child = this.#options.spawn();
    this.#child = child;
    this.#struck = false;
    let tail = '';
    let unfinished = '';
    child.stdout?.setEncoding('utf8').on('data', (text: string) => {
      tail = (tail + text).slice(-tailLength);
      const lines = (unfinished + text).split('\n');
      unfinished = lines.pop() ?? '';
      for (const line of lines) this.#options.onLine?.(line);
    });
    child.stderr?.setEncoding('utf8').on('data', (text: string) => {
      tail = (tail + text).slice(-tailLength);
    });
    // Wait for the event 'close', because Node emits it only after the last line of output.
    this.#ended = once(child, 'close').then(([code, signal]) => {
      this.#child = undefined;
      if (this.#struck) return;
      if (this.#options.onEnd(code, signal, tail)) this.start();
    });
  }

  get running(): boolean {
    return this.#child !== undefined;
  }

  /** Sends SIGKILL and restarts the process at once. If the process has already exited, does nothing and returns false. */
  async strike(): Promise<boolean> {
    const struck = await this.#end('SIGKILL');
    if (struck) this.start();
    return struck;
  }

  /** Undefined while the process is not running. */
  get pid(): number | undefined {
    return this.#child?.pid;
  }

  /** Suspends the process until {@link resume}. Its connections stay open. */
  pause(): void {
    this.#child?.kill('SIGSTOP');
  }

  resume(): void {
    this.#child?.kill('SIGCONT');
  }

  /** Stops the process gracefully, without a restart. */
  async stop(): Promise<void> {
    await this.#end('SIGTERM');
  }

  /** Kills the process, without a restart. */
  async kill(): Promise<void> {
    await this.#end('SIGKILL');
  }

  async #end(signal: 'SIGKILL' | 'SIGTERM'): Promise<boolean> {
    const child = this.#child;
    if (child === undefined || child.exitCode !== null || child.signalCode !== null) return false;
    this.#struck = true;
    child.kill(signal);
    await this.#ended;
    return true;
  }
}

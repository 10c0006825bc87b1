/**
 * Lets the user browse a machine's values, for example before choosing which to record. The connection runs in a child process
 * (exploring.ts), and this class sends it requests over IPC. The child stores no readings, and gets none of the keys that encrypt the home.
 */

import { AppError } from '../../../base/app-error.ts';
import { say } from '../../../base/sentence.ts';
import { startOwnProcess } from '../../../platform/system/own-process.ts';
import { setResponseTimeout } from '../../../platform/system/timeout.ts';
import { beginWait } from '../../../platform/system/waits.ts';
import type { ExploringRequest, ExploringSteps, Reply } from './exploring.ts';
import { errorOf } from './source-fault.ts';

/**
 * This timeout ends a process that hangs. The MQTT and OPC UA code have shorter timeouts of their own, whose errors name the failed step.
 */
const RESPONSE_TIMEOUT_MS = 120_000;
const CLOSE_MS = 2000;

export class ExplorerChild {
  readonly #child = startOwnProcess('source', [], ['ignore', 'ignore', 'ignore', 'ipc']);
  readonly #ready = Promise.withResolvers<void>();
  readonly #ended = Promise.withResolvers<void>();
  readonly #waiting = new Map<number, (reply: Reply) => void>();
  #endedBy: string | undefined;
  #hasEnded = false;
  #isOpen = false;
  #next = 0;

  constructor() {
    this.#child.on('message', (message: 'ready' | Reply) =>
      message === 'ready' ? this.#ready.resolve() : this.#waiting.get(message.id)?.(message),
    );
    this.#child.on('error', (error) => {
      this.#endedBy ??= error.message;
    });
    this.#child.once('close', (code, signal) => {
      this.#endedBy ??= String(signal ?? code);
      this.#hasEnded = true;
      this.#ended.resolve();
      for (const [id, resolve] of this.#waiting) resolve({ id, error: { fault: this.#endedBy } });
    });
  }

  /**
   * Runs one step, such as `open` or `browse`, in the child process, and returns its result.
   * @throws the step's AppError, or `CONNECTION_FAILED`
   */
  async ask<Step extends keyof ExploringSteps>(
    step: Step,
    ...values: Parameters<ExploringSteps[Step]>
  ): Promise<Awaited<ReturnType<ExploringSteps[Step]>>> {
    if (this.#hasEnded) throw failed(String(this.#endedBy));
    const request: ExploringRequest = { id: this.#next++, step, values };
    using _wait = beginWait('an answer from the machine');
    const timer = setResponseTimeout(() => this.#kill('timeout'), RESPONSE_TIMEOUT_MS);
    const reply = await new Promise<Reply>((resolve) => {
      this.#waiting.set(request.id, resolve);
      // An error in sending can be ignored: the process has ended, and its `close` event fails the request.
      void this.#ready.promise.then(() => this.#child.send(request, () => undefined));
    });
    clearTimeout(timer);
    this.#waiting.delete(request.id);
    if ('error' in reply) throw 'fault' in reply.error ? failed(reply.error.fault) : errorOf(reply.error);
    this.#isOpen ||= step === 'open';
    return reply.value as Awaited<ReturnType<ExploringSteps[Step]>>;
  }

  /** Ends the process. It logs out of the machine first, because a small controller allows only a few sessions. */
  async close(): Promise<void> {
    const timer = setTimeout(() => this.#kill('closed'), CLOSE_MS);
    if (this.#isOpen) await this.ask('close').catch(() => undefined); // the machine ends a lost session by itself
    clearTimeout(timer);
    this.#kill('closed');
    await this.#ended.promise;
  }

  #kill(reason: string): void {
    this.#endedBy ??= reason;
    this.#child.kill('SIGKILL');
  }
}

function failed(reason: string): AppError {
  return new AppError('CONNECTION_FAILED', {
    what: say`The connection to the machine failed (${reason}).`,
    consequence: 'Nothing was changed.',
    remedy: 'Connect again. If this goes on, report the problem.',
  });
}

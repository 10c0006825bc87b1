/**
 * The desktop app consists of Electron's main process and several service processes.
 * This file implements two-way calls between any two of them, over a message port. A call can be cancelled and can report progress.
 * If the handler throws, the call fails with the handler's error.
 * Invariant: every message is validated. A malformed message is dropped, so one broken process cannot break the others.
 */

import { z } from 'zod';
import { AppError, cancelled, firstError, isAppError, isCancelled } from '../../base/app-error.ts';
import { english, type LocalizedText, plainly, type Sentence } from '../../base/sentence.ts';
import { type CallResponse, type ErrorView, errorView, sentenceLengthMax } from '../operations/shapes.ts';

/** The common interface of `process.parentPort`, `UtilityProcess` and `MessagePortMain`. */
export interface Port {
  postMessage(message: unknown, transfer?: unknown[]): void;
  on(event: 'message', listener: (message: unknown) => void): unknown;
}

/** How a call wants to be served. Every option is off by default, which is what a window passes. */
export interface CallOptions {
  /** Reads the network now. By default, a cache or an older index of the chain may answer. */
  readonly readsFresh?: boolean;
  /** Fails if the network is down. By default, the call answers with stored data, or its work waits for the network. */
  readonly throwsEveryError?: boolean;
  /** Waits for slow work, such as the first reading of the chain. By default, the call soon answers with what it has. */
  readonly waitsWithoutLimit?: boolean;
  /** Refuses an unknown id, or a network that is not upgraded, with the exact error. By default, a list is just empty. */
  readonly checksStrictly?: boolean;
  /** Leaves out the slow details that only a window shows. By default, they are included. */
  readonly skipsDetails?: boolean;
  /** Does at once what the call needs, and nothing for later. By default, it may queue jobs and download files in advance. */
  readonly skipsBackgroundWork?: boolean;
  /** Its decisions replace a job's earlier ones, and end if the call fails. By default, they are added, and outlast the call. */
  readonly decidesAlone?: boolean;
  /** Takes a request's text as it is. By default, the text is cleaned, because it may have been pasted into a form. */
  readonly keepsText?: boolean;
  /** Matches requests with every version of a dataset. By default, earlier versions are left out. */
  readonly matchesAllVersions?: boolean;
}

/** The options of every command, whether it works alone or through `vouchsafe run`. */
export const commandOptions: Required<CallOptions> = {
  readsFresh: true,
  throwsEveryError: true,
  waitsWithoutLimit: true,
  checksStrictly: true,
  skipsDetails: true,
  skipsBackgroundWork: true,
  decidesAlone: true,
  keepsText: true,
  matchesAllVersions: true,
};

/** Lets a handler notice that its call was cancelled, and report progress. */
export interface CallContext extends CallOptions {
  readonly signal: AbortSignal;
  readonly onProgress: (progress: unknown) => void;
}

/** Maps the name of each method to the function that handles its calls. */
export type Handlers = Readonly<Record<string, (value: never, context: CallContext) => unknown>>;

const id = z.int().min(0);
const name = z.string().max(100);
const messageShape = z.discriminatedUnion('kind', [
  z.strictObject({ kind: z.literal('call'), id, name, value: z.unknown() }),
  z.strictObject({ kind: z.literal('cancel'), id }),
  z.strictObject({ kind: z.literal('progress'), id, value: z.unknown() }),
  z.strictObject({
    kind: z.literal('answer'),
    id,
    answer: z.discriminatedUnion('ok', [
      z.strictObject({ ok: z.literal(true), value: z.unknown() }),
      z.strictObject({ ok: z.literal(false), error: errorView }),
    ]),
  }),
  z.strictObject({ kind: z.literal('event'), name, value: z.unknown() }),
]);
type Message = z.infer<typeof messageShape>;

interface Waiting {
  readonly resolve: (value: unknown) => void;
  readonly reject: (error: unknown) => void;
  readonly onProgress: (progress: unknown) => void;
}

/** One end of the connection between two processes. */
export class Link {
  readonly #port: Port;
  readonly #waiting = new Map<number, Waiting>();
  readonly #running = new Map<number, AbortController>();
  readonly #listeners = new Map<string, (value: unknown) => void>();
  readonly #onFault: (fault: string) => void;
  #handlers: Handlers;
  #next = 0;
  #closed: AppError | undefined;

  /** `onFault` receives a log line when a handler fails because of a bug. */
  constructor(port: Port, handlers: Handlers = {}, onFault: (fault: string) => void = () => undefined) {
    this.#port = port;
    this.#handlers = handlers;
    this.#onFault = onFault;
    // A `UtilityProcess` passes the data directly to the listener. Other ports wrap the data in an event.
    port.on('message', (event) => this.#hear(messageShape.safeParse(isEvent(event) ? event.data : event).data));
  }

  /** Replaces the handlers. */
  serve(handlers: Handlers): void {
    this.#handlers = handlers;
  }

  /** Subscribes to an event from the other end. */
  listen(event: string, listener: (value: unknown) => void): void {
    this.#listeners.set(event, listener);
  }

  /** Sends an event to the other end. */
  notify(event: string, value: unknown): void {
    this.#send({ kind: 'event', name: event, value });
  }

  /**
   * Calls a method of the other process. The result's type is not checked. If cancelled, throws `signal.reason`.
   * @throws the handler's AppError, or `SERVICE_ENDED` if the other process exits first
   */
  call<Result>(
    method: string,
    value: unknown,
    options: { readonly signal?: AbortSignal | undefined; readonly onProgress?: ((progress: unknown) => void) | undefined } = {},
  ): Promise<Result> {
    const { signal, onProgress = () => undefined } = options;
    return new Promise<Result>((resolve, reject) => {
      if (this.#closed) return reject(this.#closed);
      if (signal?.aborted) return reject(signal.reason);
      const call = this.#next++;
      const cancel = () => this.#send({ kind: 'cancel', id: call });
      const settle = <Value>(end: (value: Value) => void) => {
        return (outcome: Value) => {
          signal?.removeEventListener('abort', cancel);
          this.#waiting.delete(call);
          end(outcome);
        };
      };
      this.#waiting.set(call, {
        resolve: settle((result) => resolve(result as Result)),
        // A cancelled call rejects with the signal's reason, like any aborted operation.
        reject: settle((error) => reject(signal?.aborted ? signal.reason : error)),
        onProgress,
      });
      signal?.addEventListener('abort', cancel, { once: true });
      this.#send({ kind: 'call', id: call, name: method, value });
    });
  }

  /** Rejects every pending call with `error`. Use this method when the other end is gone. */
  close(error: AppError): void {
    this.#closed = error;
    for (const { reject } of [...this.#waiting.values()]) reject(error);
    for (const controller of this.#running.values()) controller.abort(error);
  }

  #send(message: Message): void {
    if (!this.#closed) this.#port.postMessage(message);
  }

  #hear(message: Message | undefined): void {
    if (message === undefined) return;
    if (message.kind === 'call') void this.#perform(message.id, message.name, message.value);
    if (message.kind === 'cancel') this.#running.get(message.id)?.abort(cancelled());
    if (message.kind === 'progress') this.#waiting.get(message.id)?.onProgress(message.value);
    if (message.kind === 'event') this.#listeners.get(message.name)?.(message.value);
    if (message.kind !== 'answer') return;
    const waiting = this.#waiting.get(message.id);
    if (message.answer.ok) waiting?.resolve(message.answer.value);
    else waiting?.reject(errorOf(message.answer.error));
  }

  async #perform(call: number, method: string, value: unknown): Promise<void> {
    const controller = new AbortController();
    this.#running.set(call, controller);
    const onProgress = (progress: unknown) => this.#send({ kind: 'progress', id: call, value: progress });
    const response = await responseOf(async () => {
      const handler = Object.hasOwn(this.#handlers, method) ? this.#handlers[method] : undefined;
      if (handler === undefined) throw new TypeError(`no handler for ${method}`);
      return handler(value as never, { signal: controller.signal, onProgress });
    }, this.#onFault);
    this.#running.delete(call);
    try {
      this.#send({ kind: 'answer', id: call, answer: response });
    } catch (error) {
      // The port cannot encode the result. That is a bug in the handler, and fails only this call.
      this.#onFault(faultText(error));
      this.#send({ kind: 'answer', id: call, answer: { ok: false, error: viewOfError(error) } });
    }
  }
}

/** Runs `work` and wraps its result or error in a response. Bugs are reported to `onFault`. */
export async function responseOf<Value>(
  work: () => Promise<Value>,
  onFault: (fault: string) => void = () => undefined,
): Promise<CallResponse<Value>> {
  try {
    return { ok: true, value: await work() };
  } catch (error) {
    const view = viewOfError(error);
    if (view.code === programFault) onFault(faultText(error));
    return { ok: false, error: view };
  }
}

const programFault = 'PROGRAM_FAULT';
const faultFramesMax = 8;

/** Describes where a bug occurred. The error's message is omitted, because it may contain a secret. */
export function faultText(error: unknown): string {
  if (error instanceof z.ZodError)
    return `fault: unexpected shape at ${error.issues.map(({ code, path }) => `${path.join('.')} (${code})`).join(', ')}`;
  if (!(error instanceof Error)) return 'fault: the thrown value is not an Error';
  const frames = (error.stack ?? '').split('\n').filter((line) => /^\s+at /.test(line));
  return `fault: ${error.name}${'errno' in error && 'code' in error ? ` ${error.code}` : ''}${frames
    .slice(0, faultFramesMax)
    .map((frame) => ` <${frame.trim()}`)
    .join('')}`;
}

/** Converts an error for the window. The message of an unexpected error may contain secrets, so a general text replaces that message. */
export function viewOfError(thrown: unknown): ErrorView {
  const error = firstError(thrown);
  if (isCancelled(error))
    return {
      code: 'CANCELLED',
      what: 'This was cancelled.',
      consequence: 'Finished steps are kept.',
      remedy: 'Start it again at any time. It continues where it stopped.',
      data: {},
    };
  if (isAppError(error)) {
    // Truncate each sentence, because an error can quote long text, such as a contract's revert reason.
    // The calling process would drop a response that is too large, and would then wait forever.
    const bounded = (sentence: Sentence): LocalizedText => {
      const text = english(sentence);
      return text.length > sentenceLengthMax ? text.slice(0, sentenceLengthMax) : plainly(sentence);
    };
    const { what, consequence, remedy } = error.sentences;
    return {
      code: error.code,
      what: bounded(what),
      consequence: bounded(consequence),
      remedy: bounded(remedy),
      data: { ...error.data },
    };
  }
  return {
    code: programFault,
    what: 'Something went wrong inside Vouchsafe.',
    consequence: 'This step was not done. Your saved data is safe.',
    remedy: 'Try again. If it happens again, save the diagnostics in Settings and report it.',
    data: {},
  };
}

/** The inverse of {@link viewOfError}. */
export function errorOf({ code, data, ...sentences }: ErrorView): AppError | DOMException {
  return code === 'CANCELLED' ? cancelled() : new AppError(code, sentences, { data });
}

function isEvent(event: unknown): event is { data: unknown } {
  return typeof event === 'object' && event !== null && 'data' in event && !('kind' in event);
}

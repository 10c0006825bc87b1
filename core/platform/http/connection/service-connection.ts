/**
 * A client's connection to one service. The connection signs requests, and converts failures to AppErrors.
 * It also limits the size of a response, and how long the service may be silent.
 * Invariant: we use unencrypted HTTP only for services on this machine, and we never follow redirects.
 */

import type { Agent, IncomingMessage } from 'node:http';
import { z } from 'zod';
import { AppError, isAppError } from '../../../base/app-error.ts';
import { concatBytes, utf8 } from '../../../base/bytes.ts';
import { errorCodeShape } from '../../../base/error-code-shape.ts';
import { tryParseJson, tryParseJsonBytes } from '../../../base/json.ts';
import { localizedTextShape } from '../../../base/localized-text-shape.ts';
import type { Clock, Random } from '../../../base/ports.ts';
import { protocol } from '../../../base/release.ts';
import { english, type Sentence, say, sentenceOf, verbatim } from '../../../base/sentence.ts';
import { isNewerProtocol, programOutdated, protocolHeaders, serviceOutdated, uncheckedPaths } from '../../rules/messages/protocol.ts';
import { isAllowedUrl } from '../../rules/network/network-file.ts';
import { despiteCut, linkDelayMs, noteReceived, roundTripMs } from '../../system/link.ts';
import { sleep, unlessAborted } from '../../system/polling.ts';
import { systemClock } from '../../system/system-clock.ts';
import { systemRandom } from '../../system/system-random.ts';
import { sendingMs, setResponseTimeout } from '../../system/timeout.ts';
import { type RequestSigner, signRequest } from '../request-signature.ts';
import { connectionFault, poorLinkFault } from './connection-reason.ts';
import { type Destination, send } from './outgoing.ts';
import { TooLateError } from './several-hosts.ts';
import { notifySlowService } from './slow-services.ts';
import { parseRetryAfter } from './time-headers.ts';

interface ServiceConnectionOptions extends Destination {
  /** The service's name in error messages, such as "PKG" or "storage node 2". */
  readonly serviceName: Sentence;
  readonly clock?: Clock | undefined;
  readonly random?: Random | undefined;
  /** How long the service may be silent during one request. */
  readonly timeoutMs?: number | undefined;
  /** A pool of connections, instead of the shared one. */
  readonly agent?: Agent;
  /** Set this for the chain's JSON-RPC, which has no protocol number. */
  readonly isJsonRpc?: boolean;
}

interface ServiceRequest {
  readonly method: string;
  /** The URL path. It begins with the API version, such as `/v1/`. */
  readonly path: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: Uint8Array;
  /** Without a signer, the request is sent unsigned. */
  readonly signer?: RequestSigner | undefined;
  /**
   * Set this if the service needs several seconds to compute its response.
   * The short timeout for the start of the response (`timeoutMsMax`) then does not apply. `timeoutMs` applies instead.
   */
  readonly isSlow?: boolean;
  /** Set this for a piece of a transfer. The request then waits up to `pauseMsMax` for a busy service, instead of `timeoutMsMax`. */
  readonly isPatient?: boolean;
  /** Set this to compare the protocol numbers even on a path that works with any number. */
  readonly checksProtocol?: boolean;
  /** Size limit of the response. */
  readonly responseBytesMax?: number;
  readonly signal?: AbortSignal | undefined;
}

export interface ServiceResponse {
  readonly status: number;
  /** The header names are in lower case. */
  readonly headers: ReadonlyMap<string, string>;
  readonly body: Uint8Array;
}

const defaultTimeoutMs = 60_000;
/** A response must begin within `timeoutMsMax`. If it has not begun after `slowMs`, we tell the user that the service is slow. */
const timeoutMsMax = 10_000;
const slowMs = 5_000;
/** A service cannot delay our work for longer than this by asking for a pause, because the work may have a deadline. */
const pauseMsMax = 60_000;
/** The service may need longer for a request body above this size, so the timeout `timeoutMsMax` does not apply to such a request. */
const quickBodyBytesMax = 1 << 16;
const responseBytesMaxDefault = 1 << 20;
/**
 * The times for `giveUpIfSilent`. A service is "silent" if it does not answer a trivial request within `first`.
 * During the next `remembered` milliseconds, the shorter timeout `again` applies to that service. `step` is the timer's interval.
 */
const silenceMs = { first: 1_250, again: 250, step: 125, remembered: 60_000 };
/** When each silent service was found to be silent, by its URL. */
const silentSince = new Map<string, number>();
const empty = new Uint8Array();

export class ServiceConnection {
  readonly #options: ServiceConnectionOptions;
  readonly #base: string;
  readonly #host: string;
  /** For each request whose response has not begun, a function that makes it time out. */
  readonly #running = new Set<() => void>();

  /** @throws AppError `SERVICE_URL_REFUSED` */
  constructor(options: ServiceConnectionOptions) {
    if (!isAllowedUrl(options.url))
      throw new AppError('SERVICE_URL_REFUSED', {
        what: say`The address ${options.url} of the ${options.serviceName} is not https.`,
        consequence: 'Nothing was sent.',
        remedy: 'Use an https address; plain http is for services on this machine only.',
      });
    this.#options = options;
    this.#base = options.url.replace(/\/+$/, '');
    this.#host = new URL(options.url).hostname;
  }

  get serviceName(): Sentence {
    return this.#options.serviceName;
  }

  addressOf(path: string): string {
    return `${this.#base}${path}`;
  }

  /**
   * Sends a request and returns the response, even if the response has an error status.
   * If the service is busy, we pause as long as it asks and send the request again, unless that would take too long in all.
   * @throws AppError `SERVICE_UNREACHABLE`, `SERVICE_ANSWER_MALFORMED`, `PROGRAM_OUTDATED`, `SERVICE_OUTDATED`
   */
  async exchange(request: ServiceRequest): Promise<ServiceResponse> {
    const untilMs = performance.now() + Math.min(request.isPatient ? pauseMsMax : timeoutMsMax, this.#options.timeoutMs ?? pauseMsMax);
    const checksProtocol = request.checksProtocol || !(this.#options.isJsonRpc || uncheckedPaths.includes(request.path));
    for (;;) {
      const response = await this.#exchangeWithoutPause(request);
      if (checksProtocol) this.#requireSameProtocol(response);
      const pauseMs = pauseAskedBy(response);
      if (pauseMs === 0 || performance.now() + pauseMs > untilMs) return response;
      if (pauseMs >= slowMs) notifySlowService(this.#describePause(pauseMs));
      await sleep(pauseMs, { signal: request.signal });
      // The caller has stopped waiting for this service, which is busy and not unreachable.
      if (request.signal?.reason instanceof TooLateError) return response;
    }
  }

  #requireSameProtocol(response: ServiceResponse): void {
    const theirs = response.headers.get(protocolHeaders.response);
    if (theirs === String(protocol) || (theirs === undefined && !isFromService(response))) return;
    throw isNewerProtocol(theirs) ? programOutdated(this.serviceName) : serviceOutdated(this.serviceName, this.#base);
  }

  /**
   * If the service has closed a pooled connection, or has given up waiting for the request (408), we sign it again and retry once.
   * All our requests are idempotent.
   */
  async #exchangeWithoutPause(request: ServiceRequest): Promise<ServiceResponse> {
    const { signal } = request;
    const once = () => (signal ? unlessAborted(this.#exchangeOnce(request), signal) : this.#exchangeOnce(request));
    const exchange = () => despiteCut(this.#host, once, request);
    try {
      const response = await exchange();
      if (response.status !== 408) return response;
    } catch (error) {
      if (!isClosedConnection(error)) throw this.#failureOf(error, request);
    }
    try {
      return await exchange();
    } catch (error) {
      throw this.#failureOf(error, request);
    }
  }

  /**
   * Sends a trivial request, and fails the running requests if the service does not answer even that. A service that is merely slow
   * therefore keeps its full timeout. Call this once enough other services have answered. `signal` cancels the check.
   */
  giveUpIfSilent(signal: AbortSignal): void {
    if (signal.aborted) return;
    const ended = new AbortController();
    const end = () => {
      clearInterval(timer);
      signal.removeEventListener('abort', end);
      ended.abort();
    };
    // Count timer ticks instead of reading the clock, so a stall of our own process does not count against the service.
    let waitedMs = 0;
    const wasRecentlySilent = performance.now() < (silentSince.get(this.#base) ?? Number.NEGATIVE_INFINITY) + silenceMs.remembered;
    const timer = setInterval(() => {
      if (waitedMs === 0) this.#exchangeWithoutPause({ method: 'GET', path: '/v1/info', signal: ended.signal }).then(end, end);
      waitedMs += silenceMs.step;
      if (waitedMs < (wasRecentlySilent ? silenceMs.again : silenceMs.first) + linkDelayMs()) return;
      if (!wasRecentlySilent) silentSince.set(this.#base, performance.now());
      for (const timeOut of this.#running) timeOut();
      end();
    }, silenceMs.step);
    signal.addEventListener('abort', end);
  }

  #failureOf(error: unknown, request: ServiceRequest): unknown {
    if (error instanceof AppError) return error;
    if (request.signal?.reason instanceof TooLateError) return this.#unreachable(request.signal.reason);
    return request.signal?.aborted ? request.signal.reason : this.#unreachable(error);
  }

  async #exchangeOnce(request: ServiceRequest): Promise<ServiceResponse> {
    const {
      authority,
      acceptsAnyCertificate,
      agent,
      clock = systemClock,
      random = systemRandom,
      timeoutMs = defaultTimeoutMs,
    } = this.#options;
    const body = request.body ?? empty;
    const unsigned = { method: request.method, url: this.addressOf(request.path), headers: request.headers ?? {}, body };
    const signed = request.signer && (await signRequest(unsigned, request.signer, clock, random));
    const headers = { ...(signed ?? unsigned.headers), [protocolHeaders.request]: String(protocol) };
    request.signal?.throwIfAborted();
    // We combine cancellation and timeouts by hand, because a signal from `AbortSignal.any` would stay in memory until its timeout, long
    // after the request.
    const stop = new AbortController();
    const { signal } = stop;
    const cancel = () => {
      // Aborting closes the connection, and a new one costs two round trips. So a request that should end soon may do so unseen.
      const abort = () => stop.abort(request.signal?.reason);
      if (roundTripMs() === 0 || request.isSlow || body.length > 0) abort();
      else setTimeout(abort, 2 * roundTripMs()).unref();
    };
    const timeOut = () => stop.abort(new DOMException('the request timed out', 'TimeoutError'));
    request.signal?.addEventListener('abort', cancel);
    this.#running.add(timeOut);
    const slowNoticeTimer = setResponseTimeout(
      () => notifySlowService(say`The ${this.serviceName} has not answered for ${slowMs / 1000} seconds.`),
      slowMs + sendingMs(body.length),
    );
    const responseTimeoutMs = request.isSlow || body.length > quickBodyBytesMax ? timeoutMs : Math.min(timeoutMs, timeoutMsMax);
    const responseStartTimer = setResponseTimeout(timeOut, responseTimeoutMs + sendingMs(body.length));
    try {
      const destination = { url: unsigned.url, authority, acceptsAnyCertificate };
      const response = await send(destination, { method: request.method, headers, body, signal, agent }).finally(() => {
        clearTimeout(slowNoticeTimer);
        clearTimeout(responseStartTimer);
        this.#running.delete(timeOut);
      });
      silentSince.delete(this.#base);
      const { socket } = response;
      const silenceTimer = setResponseTimeout(timeOut, timeoutMs, () => socket.bytesRead);
      const bytesMax = request.responseBytesMax ?? responseBytesMaxDefault;
      const reply = await this.#readBounded(response, bytesMax).finally(() => clearTimeout(silenceTimer));
      const status = response.statusCode ?? 0;
      if (status >= 300 && status < 400) throw new Error(`status ${status} is a redirect`);
      const fields = Object.entries(response.headers).map(([name, value]): [string, string] => [name, String(value)]);
      return { status, headers: new Map(fields), body: reply };
    } catch (error) {
      throw signal.aborted ? signal.reason : error;
    } finally {
      request.signal?.removeEventListener('abort', cancel);
    }
  }

  /**
   * Sends a request and returns the response.
   * @throws AppError with the service's error code and message if the service refuses the request
   */
  async request(request: ServiceRequest): Promise<ServiceResponse> {
    const response = await this.exchange(request);
    if (response.status >= 200 && response.status < 300) return response;
    throw this.refusalOf(response);
  }

  /** Sends `value` as JSON if it is given, and validates the JSON response with `schema`. */
  async requestJson<Value>(
    request: Omit<ServiceRequest, 'body' | 'headers'> & { readonly value?: unknown },
    schema: z.ZodType<Value>,
  ): Promise<Value> {
    return this.readJson(await this.request(this.#withJson(request)), schema);
  }

  /** Sends `value` as JSON, and ignores the body of the response. */
  async sendJson(request: Omit<ServiceRequest, 'body' | 'headers'> & { readonly value: unknown }): Promise<void> {
    await this.request(this.#withJson(request));
  }

  #withJson({ value, ...request }: Omit<ServiceRequest, 'body' | 'headers'> & { readonly value?: unknown }): ServiceRequest {
    return value === undefined
      ? request
      : { ...request, headers: { 'content-type': 'application/json' }, body: utf8(JSON.stringify(value)) };
  }

  readJson<Value>(response: ServiceResponse, schema: z.ZodType<Value>): Value {
    const parsed = tryParseJsonBytes(response.body);
    if (parsed === undefined) throw this.malformed(say`it is not JSON`);
    const result = schema.safeParse(parsed);
    if (!result.success) throw this.malformed(verbatim(result.error.issues[0]?.message ?? 'it has an unexpected format'));
    return result.data;
  }

  /** Converts an error response to an AppError. If the service asks for a pause, the error's data has it as `pauseMs`. */
  refusalOf(response: ServiceResponse): AppError {
    const error = errorOf(response.body);
    const pauseMs = pauseAskedBy(response);
    const data: Record<string, string | number> = { service: english(this.serviceName), status: response.status };
    if (pauseMs > 0) data.pauseMs = Math.min(pauseMs, pauseMsMax);
    // The response to HEAD has no body, and so no reason.
    if (error === null && pauseMs > 0)
      return new AppError(
        'SERVICE_BUSY',
        {
          what: this.#describePause(pauseMs),
          consequence: 'The step is not finished. Data that was already sent is kept, and the step is safe to repeat.',
          remedy: 'Try again later. If the problem persists, tell the operator of the network.',
        },
        { data },
      );
    // Our services always put a reason in an error response.
    // A 5xx response without a reason therefore comes from a gateway that cannot reach the service.
    // An overloaded server sends 408 before it has read the request.
    if (error === null && (response.status >= 500 || response.status === 408))
      return this.#unreachable(new Error(`status ${response.status}`));
    if (error === null) return this.malformed(say`status ${response.status} without a reason`);
    // Say that the message comes from the service. Otherwise a malicious service's instructions would look like our own.
    const what = say`The ${this.serviceName} says: ${sentenceOf(error.what)}`;
    return new AppError(error.code, { ...error, what }, { data });
  }

  #describePause(pauseMs: number): Sentence {
    return say`The ${this.serviceName} is busy, and asks us to wait ${Math.ceil(pauseMs / 1000)} s.`;
  }

  malformed(reason: Sentence): AppError {
    return new AppError(
      'SERVICE_ANSWER_MALFORMED',
      {
        what: say`The ${this.serviceName} gave an answer that cannot be read: ${reason}.`,
        consequence: 'The answer was not used. The step is safe to repeat.',
        remedy: "Check the service's address, and that both sides run the same version of Vouchsafe.",
      },
      { data: { service: english(this.serviceName) } },
    );
  }

  async #readBounded(response: IncomingMessage, bytesMax: number): Promise<Uint8Array> {
    const parts: Uint8Array[] = [];
    let length = 0;
    noteReceived(this.#host, 0);
    for await (const part of response as AsyncIterable<Uint8Array>) {
      noteReceived(this.#host, part.length);
      length += part.length;
      if (length > bytesMax) throw this.malformed(say`it is longer than ${bytesMax} bytes`);
      parts.push(part);
    }
    return concatBytes(...parts);
  }

  #unreachable(cause: unknown): AppError {
    const fault = connectionFault(cause) ?? poorLinkFault(cause);
    return new AppError(
      'SERVICE_UNREACHABLE',
      {
        what:
          fault === null
            ? say`The ${this.serviceName} at ${this.#base} does not answer.`
            : say`The ${this.serviceName} at ${this.#base} does not answer: ${fault.reason}.`,
        consequence: 'The step is not finished. Data that was already sent is kept, and the step is safe to repeat.',
        remedy: fault === null ? 'Check that the service runs and that this computer reaches it, then repeat the step.' : fault.remedy,
      },
      { data: { service: english(this.serviceName), url: this.#base }, cause },
    );
  }
}

/** Returns the pause that a busy service asks for, or 0. It lasts at least a second, because a date in the header can be moments away. */
export function pauseAskedBy({ status, headers }: ServiceResponse): number {
  const pauseMs = status === 429 || status === 503 ? parseRetryAfter(headers.get('retry-after')) : 0;
  return pauseMs === 0 ? 0 : Math.max(pauseMs, 1000);
}

/** Whether a request has failed because its response did not arrive in time. */
export function isTimeout(error: unknown): boolean {
  return isAppError(error, 'SERVICE_UNREACHABLE') && (error.cause as { name?: unknown } | undefined)?.name === 'TimeoutError';
}

function isClosedConnection(error: unknown): boolean {
  const { code } = (error ?? {}) as { code?: unknown };
  return code === 'ECONNRESET' || code === 'EPIPE';
}

const codePattern = /^[A-Z][A-Z0-9_]{2,63}$/;
const sentenceLengthMax = 600;
/** The schema of one sentence in a service's error message. The sentence may contain other sentences, nested up to two levels deep. */
const localizedText = localizedTextShape(
  z.string().overwrite((text) => text.slice(0, sentenceLengthMax)),
  3,
).catch('');
const errorShape = z.object({
  error: z.object({
    code: errorCodeShape(z.string().regex(codePattern)),
    what: localizedText,
    consequence: localizedText,
    remedy: localizedText,
  }),
});

/** Tells a service's response from that of a front, a web proxy or a web site. Our errors have a reason, and we never send a web page. */
function isFromService({ status, headers, body }: ServiceResponse): boolean {
  return status < 300 ? !headers.get('content-type')?.startsWith('text/html') : errorOf(body) !== null;
}

function errorOf(body: Uint8Array): z.infer<typeof errorShape>['error'] | null {
  return errorShape.safeParse(tryParseJson(new TextDecoder().decode(body))).data?.error ?? null;
}

/**
 * The Fastify server that all services use. It refuses requests from browsers, and sends errors in the format of docs/spec/formats-http.md.
 * Routes receive the request body unparsed, because the client signs the exact bytes of the body.
 * Invariant: every queue has a limit. We limit connections, running handlers, buffered bytes, waiting times and each client's rate.
 */
import fastify, { type FastifyInstance, type FastifyReply, type FastifyRequest } from 'fastify';
import type { z } from 'zod';
import { AppError, type ErrorText } from '../../../base/app-error.ts';
import type { ErrorCode } from '../../../base/error-codes/index.ts';
import { hostAndPort, loopbackHosts, urlHost } from '../../../base/hosts.ts';
import { tryParseJsonBytes } from '../../../base/json.ts';
import type { Clock } from '../../../base/ports.ts';
import { protocol } from '../../../base/release.ts';
import { english, type LocalizedText, plainly, type Sentence, say } from '../../../base/sentence.ts';
import { isNewerProtocol, programOutdated, protocolHeaders, serviceOutdated, uncheckedPaths } from '../../rules/messages/protocol.ts';
import { hostToBind } from '../../system/ip-addresses.ts';
import { keepCertificateFresh, readCertificate, type ServiceCertificate } from '../certificates/service-certificate.ts';
import { type FrontUrls, frontUrlOf, isForwarded, isFrontAddress, trustInFront } from './forwarding.ts';
import { boundConnections, listenFailure, tlsRequired } from './listening.ts';
import { networkOf, type RateLimit, RateLimiter } from './rate-limiter.ts';
import { limitRequests } from './request-limits.ts';
import { PROXY_KEEP_ALIVE_MS } from './reverse-proxies.ts';

/** The address that a service listens on. The service needs a certificate if other machines can reach this address. */
export interface ListenAddress {
  /** For example `127.0.0.1`. */
  readonly host: string;
  /** The port to listen on. If it is 0, the system picks a free port. */
  readonly port: number;
  readonly tls?: ServiceCertificate;
  /** Additional `host[:port]` names of the service, for example behind a reverse proxy. The first name is used in the public URL. */
  readonly publicHosts?: readonly string[];
  /** Set if the service runs behind the "front", the reverse proxy that puts all of a company's services on one port (front.ts). */
  readonly front?: FrontUrls | undefined;
}

export interface HttpLimits {
  readonly connectionsMax: number;
  /** The maximum number of connections per client address (see `networkOf`). */
  readonly addressConnectionsMax: number;
  /** The number of running handlers above which each client gets only a few more (request-limits.ts). */
  readonly requestsInFlightMax: number;
  /** How many of those handlers may run for one client address. */
  readonly addressInFlightMax: number;
  readonly headerBytesMax: number;
  /** The maximum size of a request body. A route may set a higher limit, and should then authenticate the client in `onRequest`. */
  readonly bodyBytesMax: number;
  /** A client must finish sending its request headers within this time. */
  readonly headersTimeoutMs: number;
  /** A client must finish sending its whole request within this time. */
  readonly requestTimeoutMs: number;
  readonly keepAliveTimeoutMs: number;
  /** An idle connection is closed after this time. */
  readonly idleTimeoutMs: number;
  /** The request rate allowed per client address. The server enforces this limit before it checks the request's signature. */
  readonly addressRate: RateLimit;
}

export const defaultHttpLimits: HttpLimits = {
  connectionsMax: 2048,
  addressConnectionsMax: 64,
  requestsInFlightMax: 64,
  addressInFlightMax: 32,
  headerBytesMax: 16 * 1024,
  bodyBytesMax: 64 * 1024,
  headersTimeoutMs: 10_000,
  requestTimeoutMs: 120_000,
  keepAliveTimeoutMs: 5_000,
  idleTimeoutMs: 60_000,
  addressRate: { burst: 400, perSecond: 100 },
};

/** The wire format of an error (docs/spec/formats-http.md). */
interface ErrorBody {
  readonly error: { readonly code: ErrorCode } & ErrorText<LocalizedText>;
}

/** A log entry for the operator. It must never contain a secret, a person's real name or the bytes of a key. */
export interface ServiceEvent {
  readonly event: string;
  readonly data: Readonly<Record<string, string | number | boolean>>;
}

export type ServiceLog = (event: ServiceEvent) => void;

interface HttpServiceOptions {
  /** The service's name in error messages, such as "PKG" or "storage node". */
  readonly name: Sentence;
  /** The value of `service` in log events, if it differs from `name`. */
  readonly logName?: string;
  readonly listen: ListenAddress;
  readonly limits: HttpLimits;
  readonly clock: Clock;
  readonly log: ServiceLog;
  /** The HTTP status of each error code. The default is 400. */
  readonly statuses: Readonly<Partial<Record<ErrorCode, number>>>;
}

export interface RunningService {
  /** The service's base URL, without a trailing slash. */
  readonly url: string;
  /** Waits for the requests in flight, then stops the service. Safe to call twice. */
  stop(): Promise<void>;
}

/** The server reads and discards the body of a refused request, up to this size. The client can then finish sending and read the error. */
const droppedBodyBytesMax = 16 * 2 ** 20;

/** The name under which a server keeps its listen address. */
const LISTEN_ADDRESS = 'listenAddress';

/** Returns the public base URL for a listen address. */
export function addressFor({
  host,
  port,
  tls,
  publicHosts,
  front,
}: Pick<ListenAddress, 'host' | 'port' | 'front'> & {
  readonly tls?: unknown;
  readonly publicHosts?: readonly string[] | undefined;
}): string {
  if (front?.urls[0] !== undefined) return front.urls[0];
  const own = hostAndPort({ host, port });
  return tls === undefined ? `http://${own}` : `https://${publicHosts?.[0] ?? own}`;
}

const commonStatuses: Readonly<Partial<Record<ErrorCode, number>>> = {
  REQUEST_UNSIGNED: 401,
  REQUEST_STALE: 401,
  REQUEST_KEY_UNKNOWN: 401,
  REQUEST_SIGNATURE_INVALID: 401,
  REQUEST_REPLAYED: 409,
  REQUEST_ENROLMENT_EXPIRED: 403,
  REQUEST_ENROLMENT_REVOKED: 403,
  REQUEST_ROLE_MISSING: 403,
  REQUEST_ORIGIN_REFUSED: 403,
  CHAIN_ACCESS_REFUSED: 403,
  PROGRAM_OUTDATED: 403,
  SERVICE_OUTDATED: 403,
  REQUEST_HOST_REFUSED: 421,
  REQUEST_TOO_LARGE: 413,
  REQUEST_RATE_LIMITED: 429,
  SERVICE_BUSY: 503,
  CHAIN_UNREACHABLE: 503,
  CHAIN_FORKED: 503,
  NOT_FOUND: 404,
};

/** Creates a server without routes. Add the routes, then call {@link startHttpService}. */
export function createHttpServer(options: HttpServiceOptions): FastifyInstance {
  const { limits, listen, name } = options;
  if (!loopbackHosts.includes(listen.host) && listen.tls === undefined) throw tlsRequired(name, listen.host);
  const isBehindProxy = listen.tls === undefined && (listen.publicHosts ?? []).length > 0;
  const http = { maxHeaderSize: limits.headerBytesMax, headersTimeout: limits.headersTimeoutMs, connectionsCheckingInterval: 1000 };
  const app = fastify({
    logger: false,
    trustProxy: trustInFront(listen.front),
    bodyLimit: limits.bodyBytesMax,
    requestTimeout: limits.requestTimeoutMs,
    connectionTimeout: limits.idleTimeoutMs,
    keepAliveTimeout: isBehindProxy ? PROXY_KEEP_ALIVE_MS : limits.keepAliveTimeoutMs,
    forceCloseConnections: 'idle',
    return503OnClosing: true,
    exposeHeadRoutes: false,
    routerOptions: { maxParamLength: 300 },
    http,
    ...(listen.tls !== undefined && { https: { ...readCertificate(listen.tls), handshakeTimeout: limits.headersTimeoutMs, ...http } }),
  }) as unknown as FastifyInstance;
  const connections = { total: limits.connectionsMax, perAddress: limits.addressConnectionsMax };
  boundConnections(app.server, connections, (address) => isFrontAddress(listen.front, address));
  if (listen.tls !== undefined)
    keepCertificateFresh(app.server, listen.tls, (error) =>
      options.log({ event: 'certificate-unusable', data: { reason: error instanceof Error ? error.message : String(error) } }),
    );

  app.decorate(LISTEN_ADDRESS, listen);
  app.removeAllContentTypeParsers();
  for (const type of ['application/json', 'application/offset+octet-stream'])
    app.addContentTypeParser(type, { parseAs: 'buffer' }, (_request, body, done) => done(null, body));

  const addressLimiter = new RateLimiter(limits.addressRate, options.clock);
  app.addHook('onRequest', async (request, reply) => {
    reply.header('cache-control', 'no-store').header('x-content-type-options', 'nosniff').header(protocolHeaders.response, protocol);
    refuseForeign(request, baseUrlOf(request) !== undefined);
    takeFromRate(addressLimiter, networkOf(request.ip), name);
    refuseOtherProtocol(request, name);
  });
  limitRequests(app, name, { total: limits.requestsInFlightMax, perAddress: limits.addressInFlightMax });
  app.setNotFoundHandler(() => {
    throw new AppError('NOT_FOUND', {
      what: say`The ${name} does not know this URL.`,
      consequence: 'The request changed nothing.',
      remedy: 'Check the address. The service may run another version of Vouchsafe.',
    });
  });
  app.setErrorHandler((error, request, reply) => sendError(error, request, reply, options));
  return app;
}

function rateLimited(name: Sentence, waitSeconds: number): AppError {
  return new AppError(
    'REQUEST_RATE_LIMITED',
    {
      what: say`The ${name} got too many requests from you.`,
      consequence: 'The request was not processed.',
      remedy: say`Send it again in ${waitSeconds} s.`,
    },
    { data: { retryAfterSeconds: waitSeconds } },
  );
}

/** Counts a request against its signer's rate limit. @throws AppError `REQUEST_RATE_LIMITED` */
export function takeFromRate(limiter: RateLimiter, client: string, serviceName: Sentence): void {
  const waitSeconds = limiter.take(client);
  if (waitSeconds > 0) throw rateLimited(serviceName, waitSeconds);
}

/** Returns the service's URL as the client of `request` knows it, or undefined if the request names a foreign host. */
export function baseUrlOf(request: FastifyRequest): string | undefined {
  const listen = request.server.getDecorator<ListenAddress>(LISTEN_ADDRESS);
  if (isForwarded(request)) return frontUrlOf(listen.front, request);
  const host = request.headers.host?.toLowerCase() ?? '';
  return allowedHosts(request.server, listen).includes(host) ? `${request.protocol}://${host}` : undefined;
}

function allowedHosts(app: FastifyInstance, listen: ListenAddress): string[] {
  const address = app.server.address();
  const port = address !== null && typeof address === 'object' ? address.port : listen.port;
  const hosts = loopbackHosts.includes(listen.host) ? ['127.0.0.1', 'localhost', '[::1]'] : [urlHost(listen.host)];
  const own = listen.tls !== undefined && port === 443 ? hosts : hosts.map((host) => `${host}:${port}`);
  return [...own, ...(listen.publicHosts ?? [])];
}

/**
 * Blocks requests from web pages. This function refuses cross-origin requests, and it refuses unknown host names to prevent DNS rebinding.
 */
function refuseForeign(request: FastifyRequest, isOwnHost: boolean): void {
  if (!isOwnHost)
    throw new AppError('REQUEST_HOST_REFUSED', {
      what: 'The request is addressed to another host.',
      consequence: 'It was refused and changed nothing.',
      remedy: "Use the service's own address, as the network file gives it.",
    });
  if (request.headers.origin !== undefined || request.headers['sec-fetch-site'] !== undefined)
    throw new AppError('REQUEST_ORIGIN_REFUSED', {
      what: 'The request comes from a web page.',
      consequence: 'It was refused and changed nothing: services answer the Vouchsafe app and command line only.',
      remedy: 'Use the app or the command line.',
    });
  if (request.raw.url?.includes('?'))
    throw new AppError('REQUEST_MALFORMED', {
      what: 'The URL of the request contains a query string (a part that begins with "?").',
      consequence: 'It was refused and changed nothing.',
      remedy: 'Remove the query string. This service does not accept query strings.',
    });
}

/** An unsigned request may omit the protocol number, so that ordinary tools can fetch what is public. */
function refuseOtherProtocol(request: FastifyRequest, name: Sentence): void {
  const { url, headers } = request;
  const theirs = headers[protocolHeaders.request];
  if (theirs === String(protocol) || uncheckedPaths.includes(url)) return;
  if (theirs === undefined && headers.signature === undefined) return;
  throw isNewerProtocol(theirs) ? serviceOutdated(name, baseUrlOf(request) ?? request.host) : programOutdated(name);
}

/** Converts Fastify's own errors to AppErrors. */
function asAppError(error: unknown, options: HttpServiceOptions): AppError | null {
  if (error instanceof AppError) return error;
  const code = (error as { code?: unknown } | null)?.code;
  if (code === 'FST_ERR_CTP_BODY_TOO_LARGE')
    return new AppError('REQUEST_TOO_LARGE', {
      what: say`The body of the request is larger than the ${options.name} accepts at this address.`,
      consequence: 'It was refused and changed nothing.',
      remedy: 'Send less at a time.',
    });
  if (typeof code === 'string' && code.startsWith('FST_ERR_') && ((error as { statusCode?: number }).statusCode ?? 500) < 500)
    return new AppError('REQUEST_MALFORMED', {
      what: say`The ${options.name} cannot read the request: ${(error as Error).message}.`,
      consequence: 'It was refused and changed nothing.',
      remedy: 'Send it with the Vouchsafe app or command line of this version.',
    });
  return null;
}

/** Returns the HTTP status and body for an error. An unexpected error is logged and reported as `SERVICE_FAILED`. */
function errorResponse(error: unknown, options: HttpServiceOptions): { status: number; body: ErrorBody; retryAfterSeconds: number | null } {
  const known = asAppError(error, options);
  if (known !== null) {
    const { code, data } = known;
    const { what, consequence, remedy } = known.sentences;
    const retryAfter = data.retryAfterSeconds;
    return {
      status: options.statuses[code] ?? commonStatuses[code] ?? 400,
      body: { error: { code, what: plainly(what), consequence: plainly(consequence), remedy: plainly(remedy) } },
      retryAfterSeconds: typeof retryAfter === 'number' ? retryAfter : null,
    };
  }
  options.log({
    event: 'request-failed',
    data: {
      service: options.logName ?? english(options.name),
      reason: error instanceof Error ? `${error.name}: ${error.message}` : String(error),
    },
  });
  return {
    status: 500,
    body: {
      error: {
        code: 'SERVICE_FAILED',
        what: say`The ${options.name} had an internal error.`,
        consequence: 'The request may not have been carried out. It is safe to repeat.',
        remedy: "Send the request again. If it still fails, ask the service's operator to check the log.",
      },
    },
    retryAfterSeconds: null,
  };
}

function sendError(error: unknown, request: FastifyRequest, reply: FastifyReply, options: HttpServiceOptions): FastifyReply {
  // A client that leaves in the middle of its body is no failure of the service. Logging it would let a stranger fill the disk.
  if (error === request.raw.errored) return reply.code(400).send();
  const { status, body, retryAfterSeconds } = errorResponse(error, options);
  if (retryAfterSeconds !== null) reply.header('retry-after', String(retryAfterSeconds));
  // Node.js discards the rest of the request body, so the client can read the response. If that body is too large, close the connection.
  const length = Number(request.headers['content-length'] ?? Number.POSITIVE_INFINITY);
  if (!request.raw.complete && length > droppedBodyBytesMax) reply.header('connection', 'close');
  return reply.code(status).type('application/json; charset=utf-8').send(body);
}

/** Starts listening. @throws AppError `SERVICE_PORT_TAKEN`, `SERVICE_NOT_LISTENING` */
export async function startHttpService(
  app: FastifyInstance,
  options: HttpServiceOptions,
  onStop: () => Promise<void>,
): Promise<RunningService> {
  const { host, port, tls } = options.listen;
  try {
    await app.listen({ host: await hostToBind(host, port), port });
  } catch (error) {
    await app.close();
    throw listenFailure(options.name, options.listen, error);
  }
  const address = app.server.address();
  const bound = address !== null && typeof address === 'object' ? address.port : port;
  let stopping: Promise<void> | undefined;
  return {
    url: `${tls === undefined ? 'http' : 'https'}://${urlHost(host)}:${bound}`,
    stop() {
      stopping ??= app.close().then(onStop);
      return stopping;
    },
  };
}

/** Parses and validates a JSON body. @throws AppError `REQUEST_MALFORMED`, whose message states which field is invalid */
export function readJsonBody<Value>(body: Uint8Array, schema: z.ZodType<Value>): Value {
  const parsed = tryParseJsonBytes(body);
  if (parsed === undefined) throw malformedBody('it is not JSON');
  const result = schema.safeParse(parsed);
  if (result.success) return result.data;
  const issue = result.error.issues[0];
  throw malformedBody(issue === undefined ? 'it has an unexpected format' : `${issue.path.join('.') || 'the document'}: ${issue.message}`);
}

function malformedBody(reason: string): AppError {
  return new AppError('REQUEST_MALFORMED', {
    what: say`The body of the request is invalid for this address: ${reason}.`,
    consequence: 'It was refused and changed nothing.',
    remedy: 'Send it with the Vouchsafe app or command line of this version.',
  });
}

/** Returns the raw body, which is empty if the request has none. */
export function bodyBytes(request: FastifyRequest): Uint8Array {
  return Buffer.isBuffer(request.body) ? request.body : new Uint8Array();
}

/**
 * Serves the JSON-RPC interface of a validator (a server of the blockchain) over HTTP POST and WebSocket on one port.
 * To block websites, an Origin header is allowed only if it has a loopback host.
 * To prevent DNS rebinding, the Host header must be a loopback host or a configured public name.
 * Clients that come over TLS or through our reverse proxy (the "front") may be on other machines, and are called guests.
 * The server accepts only POST requests from guests, limits their rate, and gives each a budget of processor time.
 * In a closed network, whose chain is not public, guests also need an access token.
 */
import { promisify } from 'node:util';
import { gzip } from 'node:zlib';
import websocket from '@fastify/websocket';
import fastify, { type FastifyInstance, type FastifyReply, type FastifyRequest } from 'fastify';
import type { WebSocket } from 'ws';
import { AppError } from '../../base/app-error.ts';
import { urlHost } from '../../base/hosts.ts';
import { tryParseJson } from '../../base/json.ts';
import { say } from '../../base/sentence.ts';
import { handleRpc, type RpcGuest, type RpcHandler, type RpcSession, refuseRpc, rpcErrorCodes } from '../../ledger/json-rpc.ts';
import { requestBytesMax, responseLengthMax, webSocketBufferedBytesMax, webSocketsMax } from '../../ledger/limits.ts';
import { keepCertificateFresh, readCertificate } from '../http/certificates/service-certificate.ts';
import { ClientSlots } from '../http/server/client-slots.ts';
import { isForwarded, isFrontAddress, trustInFront } from '../http/server/forwarding.ts';
import { defaultHttpLimits, type ListenAddress } from '../http/server/http-service.ts';
import { boundConnections } from '../http/server/listening.ts';
import { networkOf, RateLimiter } from '../http/server/rate-limiter.ts';
import { holdBodyBytes, onResponseEnd } from '../http/server/request-slots.ts';
import { PROXY_KEEP_ALIVE_MS } from '../http/server/reverse-proxies.ts';
import { tokenNeeded } from '../rules/chain/chain-access.ts';
import { hostToBind } from '../system/ip-addresses.ts';
import { systemClock } from '../system/system-clock.ts';
import { Guests } from './guests.ts';
import { UnreadResponses } from './unread-responses.ts';

export interface JsonRpcServer {
  /** For example `http://127.0.0.1:8545`. WebSocket clients use the same URL with the scheme `ws:`. */
  readonly url: string;
  close(): Promise<void>;
}

const loopbackNames = new Set(['127.0.0.1', 'localhost', '[::1]']);
/** Connection and request limits per remote IP network. They are generous, because several users may share one IP address. */
const connections = { total: 2_048, perAddress: 128 };
const requestsPerNetwork = { burst: 2_000, perSecond: 400 };
/** The maximum size of a request from another machine. The largest transaction, encoded in hexadecimal, is within this limit. */
const guestRequestBytesMax = 524_288;
/** If a response to a guest is longer than this limit, the guest's next request waits until the guest has read that response. */
const responseAheadMax = 65_536;
/** Responses below this length are not compressed, because that would save too little. */
const gzipLengthMin = 1_024;
/**
 * The assumed speed of compression, from which we estimate the time to charge a guest.
 * A measured time would include the wait for a free thread.
 */
const gzipLengthPerMs = 50_000;

/** All servers in this process share these limits, because they all compete for the same processor time and memory. */
const guests = new Guests();
const unread = new UnreadResponses(4 * responseLengthMax);
const limiter = new RateLimiter(requestsPerNetwork, systemClock);
const guestBodyBytes = new ClientSlots({ total: 32 * 2 ** 20, perAddress: 8 * 2 ** 20 });

/**
 * The methods that need no token even in a closed network, because they reveal nothing about members, listings or trades
 * (docs/spec/chain-access.md).
 */
const publicMethods: ReadonlySet<unknown> = new Set([
  'eth_blockNumber',
  'eth_chainId',
  'vouchsafe_genesis',
  'vouchsafe_status',
  'vouchsafe_validators',
  'web3_clientVersion',
]);
/** In a closed network, a request without a token is refused unparsed if it is longer than this. */
const publicLengthMax = 1_024;

/** Checks the access tokens of guests. */
export interface RpcGate {
  readonly isClosed: boolean;
  /** Returns the value of `WWW-Authenticate`, or null if the token is valid. */
  challengeFor(token: string): string | null;
}

interface ServerOptions {
  readonly listen: ListenAddress;
  readonly handler: RpcHandler;
  /** If set, every request is refused with this message and status 503. Clients then ask another node. */
  readonly refusal?: string | undefined;
  readonly gate?: RpcGate | undefined;
}

/**
 * Starts the server. Port 0 picks a free port.
 * @throws AppError `LEDGER_PORT_TAKEN`, `LEDGER_HOST_REFUSED`, `SERVICE_CERTIFICATE_UNUSABLE`
 */
export async function startJsonRpcServer({ listen, handler, refusal, gate }: ServerOptions): Promise<JsonRpcServer> {
  const { host, port, tls, front, publicHosts = [] } = listen;
  if (!loopbackNames.has(urlHost(host)) && tls === undefined) {
    throw new AppError('LEDGER_HOST_REFUSED', {
      what: say`The JSON-RPC server cannot listen on ${host} without a certificate.`,
      consequence: 'Clients on other machines could not verify the server. Nothing was started.',
      remedy: 'Give it a certificate and its key, or let it listen on 127.0.0.1 behind a reverse proxy that speaks HTTPS.',
    });
  }
  const server = createServer(listen);
  if (tls === undefined && publicHosts.length > 0) server.server.keepAliveTimeout = PROXY_KEEP_ALIVE_MS;
  const hosts = [...publicHosts, ...(front?.urls ?? []).map((url) => new URL(url).host)];
  const isGuest = (request: FastifyRequest) => tls !== undefined || isForwarded(request);
  if (tls !== undefined) {
    boundConnections(server.server, connections, (address) => isFrontAddress(front, address));
    keepCertificateFresh(server.server, tls, (error) => handler.onFailure('certificate', error));
  }
  server.removeAllContentTypeParsers();
  server.addContentTypeParser('*', { parseAs: 'string' }, (_request, body, done) => done(null, body));
  await server.register(websocket, { options: { maxPayload: requestBytesMax } });

  server.addHook('onRequest', async (request, reply) => {
    if (!isForThisServer(request, hosts))
      return reply.code(403).type('application/json').send(refuseRpc(rpcErrorCodes.request, 'the Host or Origin header is not allowed'));
    if (refusal !== undefined) return reply.code(503).type('application/json').send(refuseRpc(rpcErrorCodes.limit, refusal));
    const waitSeconds = isGuest(request) ? limiter.take(networkOf(request.ip)) : 0;
    if (waitSeconds > 0) return refuseBusy(reply, waitSeconds);
    if (isGuest(request) && !holdBodyBytes(guestBodyBytes, reply)) return refuseBusy(reply, 1);
  });
  server.setErrorHandler<Error & { statusCode?: number }>(async (error, _request, reply) => {
    const status = error.statusCode ?? 500;
    if (status === 500) handler.onFailure('HTTP', error);
    const response =
      status === 413
        ? refuseRpc(rpcErrorCodes.limit, `request is longer than ${server.initialConfig.bodyLimit} bytes`)
        : refuseRpc(rpcErrorCodes.request, 'request is malformed');
    await reply.code(status).type('application/json').send(response);
  });
  server.route({
    method: 'GET',
    url: '/',
    handler: async (_request, reply) =>
      reply.code(405).type('application/json').send(refuseRpc(rpcErrorCodes.request, 'send JSON-RPC by POST or WebSocket')),
    wsHandler: (socket, request) => {
      if (isGuest(request)) socket.close(1008, 'WebSocket is for clients of this machine: send JSON-RPC by POST');
      else if (server.websocketServer.clients.size > webSocketsMax) socket.close(1013, 'too many connections');
      else serveSocket(socket, handler);
    },
  });
  server.post('/', async (request, reply) => {
    const responseFor = async (guest: RpcGuest | null): Promise<void> => {
      if (request.raw.socket.destroyed) return; // the client disconnected while queued
      // Checking even a wrong token needs a signature check, so `guest.finish` charges that time to the guest's budget.
      if (gate !== undefined && guest?.finish(() => refuseIfUnauthorised(gate, request, reply))) return;
      const response = await handleRpc(handler, typeof request.body === 'string' ? request.body : '', { guest, session: null });
      if (response === null) reply.code(204).send();
      else if (response.length < gzipLengthMin || !acceptsGzip(request)) reply.type('application/json').send(response);
      else
        reply
          .type('application/json')
          .header('content-encoding', 'gzip')
          .send(await gzipResponse(response, guest));
      // Wait until the response is sent, so that we keep at most one long response in memory for a slow client.
      if (guest !== null && response !== null && response.length > responseAheadMax) await unread.untilClosed(reply.raw, response.length);
    };
    // A refused or abandoned request stays in its guest's queue, and must not keep its body in memory there.
    onResponseEnd(reply.raw, () => {
      request.body = undefined;
    });
    if (!isGuest(request)) await responseFor(null);
    else if (!(await guests.serve(networkOf(request.ip), responseFor))) refuseBusy(reply, 1);
    return reply;
  });

  try {
    return { url: await server.listen({ host: await hostToBind(host, port), port }), close: () => server.close() };
  } catch (error) {
    await server.close();
    if (!(error instanceof Error && 'code' in error && error.code === 'EADDRINUSE')) throw error;
    throw new AppError(
      'LEDGER_PORT_TAKEN',
      {
        what: say`Port ${String(port)} of ${urlHost(host)} is in use by another program.`,
        consequence: 'The validator did not start; its ledger is unchanged.',
        remedy: 'Stop the other program and start again. Other machines expect this service on this port.',
      },
      { data: { host, port }, cause: error },
    );
  }
}

function createServer({ tls, front }: ListenAddress): FastifyInstance {
  if (tls === undefined && front === undefined) return fastify({ bodyLimit: requestBytesMax, forceCloseConnections: true });
  const { idleTimeoutMs: connectionTimeout, requestTimeoutMs: requestTimeout } = defaultHttpLimits;
  return fastify({
    bodyLimit: guestRequestBytesMax,
    forceCloseConnections: true,
    connectionTimeout,
    requestTimeout,
    trustProxy: trustInFront(front),
    https: tls === undefined ? null : readCertificate(tls),
  }) as unknown as FastifyInstance;
}

/**
 * In a closed network, refuses a guest's request with status 401 and the header `WWW-Authenticate`, unless it has a valid token or its
 * method is public. Returns whether the request was refused.
 */
function refuseIfUnauthorised(gate: RpcGate, { headers, body }: FastifyRequest, reply: FastifyReply): boolean {
  if (!gate.isClosed) return false;
  const challenge = gate.challengeFor(headers.authorization?.replace(/^Bearer /, '') ?? '');
  if (challenge === null || isPublicCall(body)) return false;
  reply.header('www-authenticate', challenge);
  const { code, text } = tokenNeeded();
  reply.code(401).send({ error: { code, ...text } });
  return true;
}

function isPublicCall(body: unknown): boolean {
  if (typeof body !== 'string' || body.length > publicLengthMax) return false;
  return publicMethods.has((tryParseJson(body) as { method?: unknown } | null | undefined)?.method);
}

function acceptsGzip({ headers }: FastifyRequest): boolean {
  return /\bgzip\b(?!\s*;\s*q=0(?:\.0*)?\s*(?:,|$))/i.test(String(headers['accept-encoding']));
}

/** Compresses a response in another thread, because the consensus runs in this one. The time counts against the guest's budget. */
async function gzipResponse(response: string, guest: RpcGuest | null): Promise<Buffer> {
  const bytes = await promisify(gzip)(response, { chunkSize: Math.min(response.length, 262_144) });
  guest?.spend(response.length / gzipLengthPerMs);
  return bytes;
}

function refuseBusy(reply: FastifyReply, waitSeconds: number): FastifyReply {
  const refusal = refuseRpc(rpcErrorCodes.limit, 'too many requests');
  return reply.code(429).header('retry-after', String(waitSeconds)).type('application/json').send(refusal);
}

function isForThisServer(request: FastifyRequest, publicHosts: readonly string[]): boolean {
  const { host = '', origin } = request.headers;
  const isNamed = publicHosts.includes(host.toLowerCase()) || loopbackNames.has(hostName(`http://${host}`));
  return isNamed && (origin === undefined || loopbackNames.has(hostName(origin)));
}

function hostName(url: string): string {
  return URL.parse(url)?.hostname ?? '';
}

function serveSocket(socket: WebSocket, handler: RpcHandler): void {
  const listeners: (() => void)[] = [];
  const send = (message: string): void => {
    if (socket.readyState !== socket.OPEN) return;
    if (socket.bufferedAmount > webSocketBufferedBytesMax) socket.terminate();
    else socket.send(message);
  };
  const session: RpcSession = { notify: send, onClose: (listener) => listeners.push(listener) };
  // The library closes the connection after an oversized or malformed message, so no reply is needed.
  socket.on('error', () => socket.terminate());
  socket.on('close', () => {
    for (const listener of listeners) listener();
  });
  socket.on('message', (message) => {
    void handleRpc(handler, message.toString(), { guest: null, session }).then((response) => {
      if (response !== null) send(response);
    });
  });
}

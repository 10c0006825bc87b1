/**
 * Helpers that all our HTTP servers share: limits on each client's connections, and the errors for a server that cannot start listening.
 */
import type { Server } from 'node:http';
import { Server as SecureServer } from 'node:https';
import type { Socket } from 'node:net';
import { AppError } from '../../../base/app-error.ts';
import { urlHost } from '../../../base/hosts.ts';
import { type Sentence, say } from '../../../base/sentence.ts';
import { canonicalAddress } from '../../system/ip-addresses.ts';
import { systemClock } from '../../system/system-clock.ts';
import { ClientSlots, type SlotLimits } from './client-slots.ts';
import { networkOf, RateLimiter } from './rate-limiter.ts';

/**
 * Limits the rate of TLS handshakes per client address. All services in this process share the limit.
 * Each handshake costs a few milliseconds of CPU time.
 */
const handshakes = new RateLimiter({ burst: 300, perSecond: 30 }, systemClock);

/** A gateway needs one connection for each open request. The front shares far fewer open requests than this among its clients. */
const GATEWAY_CONNECTIONS_MAX = 4096;
/** Our clients send one request at a time, but the next may arrive before the server has noticed the end of its own response. */
const PIPELINED_REQUESTS_MAX = 4;

/**
 * Shares a server's connections among its clients, and drops those of an address that starts TLS handshakes too often.
 * @param isGateway Whether an address connects for many clients. Its connections do not count towards `limits`.
 */
export function boundConnections(server: Server, limits: SlotLimits, isGateway?: (address: string) => boolean): void {
  const slots = new ClientSlots(limits);
  const isSecure = server instanceof SecureServer;
  server.maxConnections = limits.total + GATEWAY_CONNECTIONS_MAX;
  server.on('connection', (socket: Socket) => {
    const { remoteAddress = '' } = socket;
    if (isGateway?.(remoteAddress)) return;
    const isTooFrequent = isSecure && handshakes.take(networkOf(remoteAddress)) > 0;
    const release = isTooFrequent ? null : slots.take(remoteAddress, { evict: () => socket.destroy() });
    if (release === null) socket.destroy();
    else socket.once('close', release);
  });
  boundPipelining(server);
}

/** Closes a connection that sends many requests without reading the responses. Node.js would keep thousands of them in memory. */
function boundPipelining(server: Server): void {
  const unanswered = new WeakMap<Socket, { count: number }>();
  server.prependListener('request', ({ socket }, response) => {
    const requests = unanswered.getOrInsert(socket, { count: 0 });
    requests.count++;
    response.once('close', () => requests.count--);
    if (requests.count > PIPELINED_REQUESTS_MAX) socket.destroy();
  });
  // Node.js would answer an unknown `Expect` header by itself, without the event above.
  server.on('checkExpectation', ({ socket }) => socket.destroy());
}

/**
 * Whether two IP addresses are equal, however they are written.
 * The zone after `%` must match too, because equal link-local addresses in different zones belong to different machines.
 */
export function isSameAddress(remote: string | undefined, known: string | undefined): boolean {
  if (remote === undefined || known === undefined) return false;
  return canonicalAddress(remote) === canonicalAddress(known) && remote.split('%')[1] === known.split('%')[1];
}

export function tlsRequired(name: Sentence, host: string): AppError {
  return new AppError('SERVICE_TLS_REQUIRED', {
    what: say`The ${name} was told to listen on ${host} without a certificate.`,
    consequence: 'The service was not started, because requests from other machines must be encrypted.',
    remedy: 'Give it a certificate and its key, or let it listen on 127.0.0.1 behind a reverse proxy that speaks HTTPS.',
  });
}

export function listenFailure(name: Sentence, { host, port }: { readonly host: string; readonly port: number }, error: unknown): AppError {
  const taken = (error as { code?: unknown }).code === 'EADDRINUSE';
  return new AppError(
    taken ? 'SERVICE_PORT_TAKEN' : 'SERVICE_NOT_LISTENING',
    {
      what: taken
        ? say`Port ${String(port)} on ${urlHost(host)} is used by another program.`
        : say`The ${name} cannot listen on ${urlHost(host)}:${String(port)}.`,
      consequence: say`The ${name} was not started; its data was not touched.`,
      remedy: taken
        ? 'Stop the other program and start again. Other machines expect this service on this port.'
        : 'Check the address, and that this user is allowed to listen on this port.',
    },
    { data: { host, port }, cause: error },
  );
}

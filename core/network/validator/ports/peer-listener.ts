/**
 * Accepts the connections that other blockchain nodes open to a validator. Anyone can reach the port, and TLS handshakes are expensive.
 * The listener therefore limits the number of "strangers", which are connections with an unfinished handshake, and the rate of handshakes
 * from each IP network. All validators of one process that listen on the same address share one listener.
 */
import { once } from 'node:events';
import type { AddressInfo, Socket } from 'node:net';
import { createSecureContext, createServer, type SecureContext, type SecureContextOptions, type Server, type TLSSocket } from 'node:tls';
import { AppError } from '../../../base/app-error.ts';
import type { Hex } from '../../../base/bytes.ts';
import { bareHost, hostAndPort, urlHost } from '../../../base/hosts.ts';
import { say } from '../../../base/sentence.ts';
import { createQueue } from '../../../base/task-queue.ts';
import { networkOf, type RateLimit, RateLimiter } from '../../../platform/http/server/rate-limiter.ts';
import { canonicalAddress, hostToBind, isWildcard } from '../../../platform/system/ip-addresses.ts';
import { type PeerFault, type PeerFaultCode, peerFault } from './peer-faults.ts';

export interface ListenerLimits {
  /**
   * The maximum number of unfinished handshakes. If a new client exceeds this limit, the listener drops one older handshake.
   * It drops the oldest handshake from the new client's IP network. If there is no such handshake, it drops the oldest of all.
   */
  readonly strangersMax: number;
  readonly handshakeMs: number;
  readonly handshakes: RateLimit;
}

/** The number of incoming connections that failed or were refused, and the error of the latest one. */
export interface StrangerStatus {
  readonly refused: number;
  readonly fault: PeerFault | null;
}

/** A validator that listens on a port. */
interface Callee {
  readonly transportKey: Hex;
  readonly security: SecureContextOptions;
  /** Receives each socket after its handshake. */
  readonly onCaller: (socket: TLSSocket) => void;
}

interface ListeningCallee extends Callee {
  readonly context: SecureContext;
  /** The rate limit for handshakes. Each validator on a port adds its own allowance, because each has its own connections. */
  readonly handshakes: RateLimiter;
}

const SERVER_NAME_SUFFIX = '.validator.invalid';

/**
 * Returns the TLS server name (SNI) with which a client selects one of the validators on a port.
 * The name is only for routing, and the certificate proves the whole key.
 */
export function serverNameOf(transportKey: Hex): string {
  return `${transportKey.slice(2, 34)}${SERVER_NAME_SUFFIX}`;
}

/** The open listeners of this process. */
const listeners = new Set<PeerListener>();
/** Keeps two validators that start together from both opening the port. */
const opening = createQueue();

export class PeerListener {
  readonly #server: Server;
  readonly #host: string;
  readonly #limits: ListenerLimits;
  /** The validators by TLS server name. */
  readonly #callees = new Map<string, ListeningCallee>();
  /** Unfinished handshakes by remote address, oldest first. */
  readonly #strangers = new Map<string, Socket>();
  #refused = 0;
  #fault: PeerFault | null = null;

  private constructor(host: string, security: SecureContextOptions, limits: ListenerLimits) {
    this.#host = host;
    this.#limits = limits;
    // `rejectUnauthorized` is off because the certificates are self-signed. The handshake still proves that the client holds its private
    // key. peer-transport.ts then looks for the client's public key in the validator list.
    this.#server = createServer({
      ...security,
      requestCert: true,
      rejectUnauthorized: false,
      handshakeTimeout: limits.handshakeMs,
      SNICallback: (name, done) => done(null, this.#callees.get(name)?.context),
    });
    this.#server.on('connection', (socket) => this.#admit(socket));
    this.#server.on('secureConnection', (socket) => {
      this.#strangers.delete(remoteOf(socket));
      socket.on('error', () => socket.destroy());
      const callee = this.#callees.get(socket.servername || '');
      if (callee === undefined) this.refuse(socket, 'PEER_WRONG_KEY');
      else callee.onCaller(socket);
    });
    // Count the errors that occur while the server accepts a connection. The function `listen` handles errors in opening the port.
    this.#server.on('error', (error) => this.#count('PEER_HANDSHAKE_FAILED', 'unknown', error));
    this.#server.on('tlsClientError', (error, socket) => {
      this.#strangers.delete(remoteOf(socket));
      this.#count('PEER_HANDSHAKE_FAILED', remoteOf(socket), error);
    });
  }

  /** Adds a validator to a port, which is opened if necessary. @throws AppError `TRANSPORT_PORT_TAKEN`, `TRANSPORT_NOT_LISTENING` */
  static join(host: string, port: number, callee: Callee, limits: ListenerLimits): Promise<PeerListener> {
    return opening(async () => {
      // Never share a listener between two validators with the same key. The second one then fails, because the port is taken.
      let listener = [...listeners].find((open) => open.#host === host && open.port === port && !open.#has(callee.transportKey));
      if (listener === undefined) {
        listener = new PeerListener(host, callee.security, limits);
        await listen(listener.#server, host, port);
        listeners.add(listener);
      }
      listener.#callees.set(serverNameOf(callee.transportKey), {
        ...callee,
        context: createSecureContext(callee.security),
        handshakes: new RateLimiter(limits.handshakes, { nowMs: () => performance.now() }),
      });
      return listener;
    });
  }

  /** Returns the local address of a validator on this port. Its public address may be unreachable from behind the same router. */
  localAddressOf(transportKey: Hex): { readonly host: string; readonly port: number } | undefined {
    if (!this.#has(transportKey)) return undefined;
    return { host: isWildcard(this.#host) ? '127.0.0.1' : bareHost(this.#host), port: this.port };
  }

  get port(): number {
    return (this.#server.address() as AddressInfo).port;
  }

  get strangers(): StrangerStatus {
    return { refused: this.#refused, fault: this.#fault };
  }

  /** Closes an unauthorized connection. */
  refuse(socket: TLSSocket, code: PeerFaultCode): void {
    this.#count(code, remoteOf(socket));
    socket.destroy();
  }

  /** Removes a validator. The port closes with the last one. */
  async leave(transportKey: Hex): Promise<void> {
    this.#callees.delete(serverNameOf(transportKey));
    // A client that names no listed validator sees the default certificate, which must not be that of a stopped validator.
    const [remaining] = this.#callees.values();
    if (remaining !== undefined) return this.#server.setSecureContext(remaining.security);
    listeners.delete(this);
    for (const socket of this.#strangers.values()) socket.destroy();
    await new Promise<void>((resolve) => this.#server.close(() => resolve()));
  }

  #has(transportKey: Hex): boolean {
    return this.#callees.get(serverNameOf(transportKey))?.transportKey === transportKey;
  }

  /** Tracks a new connection until its handshake ends or times out. */
  #admit(socket: Socket): void {
    const network = networkOf(socket.remoteAddress ?? '');
    if ([...this.#callees.values()].every(({ handshakes }) => handshakes.take(network) > 0)) {
      socket.destroy(); // counted as a failed handshake
      return;
    }
    const remote = remoteOf(socket);
    this.#strangers.set(remote, socket);
    socket.once('close', () => this.#strangers.delete(remote));
    if (this.#strangers.size <= this.#limits.strangersMax * this.#callees.size) return;
    const earlier = [...this.#strangers].slice(0, -1) as [[string, Socket], ...[string, Socket][]];
    const [oldest, other] = earlier.find(([, { remoteAddress = '' }]) => networkOf(remoteAddress) === network) ?? earlier[0];
    this.#strangers.delete(oldest);
    other.destroy(); // counted as a failed handshake
  }

  #count(code: PeerFaultCode, remote: string, cause?: unknown): void {
    this.#refused++;
    this.#fault = peerFault(code, remote, cause);
  }
}

function remoteOf(socket: Socket): string {
  return hostAndPort({ host: canonicalAddress(socket.remoteAddress ?? 'unknown'), port: socket.remotePort ?? 0 });
}

async function listen(server: Server, host: string, port: number): Promise<void> {
  try {
    await once(server.listen(port, await hostToBind(host, port)), 'listening');
  } catch (cause) {
    const reason = String((cause as NodeJS.ErrnoException).code);
    const isTaken = reason === 'EADDRINUSE';
    throw new AppError(
      isTaken ? 'TRANSPORT_PORT_TAKEN' : 'TRANSPORT_NOT_LISTENING',
      {
        what: isTaken
          ? say`Another program listens on port ${port} of ${urlHost(host)}.`
          : say`It is not possible to listen on port ${port} of ${urlHost(host)} (${reason}).`,
        consequence: 'The validator did not start, and other validators cannot reach it.',
        remedy: isTaken
          ? 'Stop the other program and start again. Other machines expect this service on this port.'
          : 'Correct the address after `listenForPeers` in the service.json of this validator, and start it again.',
      },
      { data: { host, port, reason }, cause },
    );
  }
}

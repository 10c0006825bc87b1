/**
 * Accepts connections from other nodes. Anyone can reach the port, and TLS handshakes are expensive.
 * The listener therefore limits the number of unfinished handshakes, and the rate of handshakes from each IP network.
 */
import type { AddressInfo, Socket } from 'node:net';
import { createServer, type SecureContextOptions, type Server, type TLSSocket } from 'node:tls';
import { AppError } from '../../base/app-error.ts';
import { say } from '../../base/sentence.ts';
import { networkOf, type RateLimit, RateLimiter } from '../http/server/rate-limiter.ts';
import { type PeerFault, type PeerFaultCode, peerFault } from './peer-faults.ts';

export interface ListenerLimits {
  /**
   * The maximum number of unfinished handshakes. If a new client exceeds this limit, the listener drops one older handshake.
   * It drops the oldest handshake from the new client's IP network. If there is no such handshake, it drops the oldest of all.
   */
  readonly strangersMax: number;
  /** The handshake timeout. */
  readonly handshakeMs: number;
  /** The rate limit for handshakes from one IP network. */
  readonly handshakes: RateLimit;
}

/** The number of incoming connections that failed or were refused, and the error of the latest one. */
export interface StrangerStatus {
  readonly refused: number;
  readonly fault: PeerFault | null;
}

export class PeerListener {
  readonly #server: Server;
  readonly #limits: ListenerLimits;
  readonly #handshakes: RateLimiter;
  /** Unfinished handshakes by remote address, oldest first. */
  readonly #strangers = new Map<string, Socket>();
  #refused = 0;
  #fault: PeerFault | null = null;

  /** `onCaller` receives each socket after its handshake. */
  constructor(security: SecureContextOptions, limits: ListenerLimits, onCaller: (socket: TLSSocket) => void) {
    this.#limits = limits;
    this.#handshakes = new RateLimiter(limits.handshakes, { nowMs: () => performance.now() });
    // `rejectUnauthorized` is off because the certificates are self-signed. The handshake still proves that the client holds its private
    // key. peer-transport.ts then looks for the client's public key in the validator list.
    this.#server = createServer({ ...security, requestCert: true, rejectUnauthorized: false, handshakeTimeout: limits.handshakeMs });
    this.#server.on('connection', (socket) => this.#admit(socket));
    this.#server.on('secureConnection', (socket) => {
      this.#strangers.delete(remoteOf(socket));
      socket.on('error', () => socket.destroy());
      onCaller(socket);
    });
    // Count the errors that occur while the server accepts a connection. The function `listen` handles errors in opening the port.
    this.#server.on('error', (error) => this.#count('PEER_HANDSHAKE_FAILED', 'unknown', error));
    this.#server.on('tlsClientError', (error, socket) => {
      this.#strangers.delete(remoteOf(socket));
      this.#count('PEER_HANDSHAKE_FAILED', remoteOf(socket), error);
    });
  }

  /** @throws AppError `TRANSPORT_PORT_TAKEN`, `TRANSPORT_NOT_LISTENING` */
  listen(host: string, port: number): Promise<void> {
    return listen(this.#server, host, port);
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

  async close(): Promise<void> {
    for (const socket of this.#strangers.values()) socket.destroy();
    await new Promise<void>((resolve) => this.#server.close(() => resolve()));
  }

  /** Tracks a new connection until its handshake ends or times out. */
  #admit(socket: Socket): void {
    const network = networkOf(socket.remoteAddress ?? '');
    if (this.#handshakes.take(network) > 0) {
      socket.destroy(); // counted as a failed handshake
      return;
    }
    const remote = remoteOf(socket);
    this.#strangers.set(remote, socket);
    socket.once('close', () => this.#strangers.delete(remote));
    if (this.#strangers.size <= this.#limits.strangersMax) return;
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
  return `${socket.remoteAddress ?? 'unknown'}:${socket.remotePort ?? 0}`;
}

async function listen(server: Server, host: string, port: number): Promise<void> {
  try {
    await new Promise<void>((resolve, reject) => {
      server.once('error', reject);
      server.listen(port, host, () => {
        server.off('error', reject);
        resolve();
      });
    });
  } catch (cause) {
    const reason = String((cause as NodeJS.ErrnoException).code);
    const isTaken = reason === 'EADDRINUSE';
    throw new AppError(
      isTaken ? 'TRANSPORT_PORT_TAKEN' : 'TRANSPORT_NOT_LISTENING',
      {
        what: isTaken
          ? say`Another program listens on port ${port} of ${host}.`
          : say`It is not possible to listen on port ${port} of ${host} (${reason}).`,
        consequence: 'The validator did not start, and other validators cannot reach it.',
        remedy: isTaken
          ? 'Stop the other program and start again. Other machines expect this service on this port.'
          : 'Correct the address after `listenForPeers` in the service.json of this validator, and start it again.',
      },
      { data: { host, port, reason }, cause },
    );
  }
}

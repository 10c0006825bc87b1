/**
 * Connects validators over TLS 1.3 with pinned Ed25519 keys. Each pair of validators has one connection, which the one with the smaller
 * public key (`name`) opens ("dials"). A few nodes that do not vote may connect as observers, with lower rate limits. If the network's
 * chain is not public, an observer without the right to read it learns only block heights.
 * Delivery is not guaranteed: the transport drops messages for slow or offline peers, and counts them.
 */
import { constants, type KeyObject } from 'node:crypto';
import { connect, type SecureContextOptions, type TLSSocket } from 'node:tls';
import type { Hex } from '../../../base/bytes.ts';
import { hostAndPort } from '../../../base/hosts.ts';
import { type RateLimit, TokenBucket } from '../../../base/token-bucket.ts';
import type { Envelope } from '../../../consensus/runtime.ts';
import { networkOf, RateLimiter } from '../../../platform/http/server/rate-limiter.ts';
import { canonicalAddress } from '../../../platform/system/ip-addresses.ts';
import {
  type Allowance,
  inboundRate,
  observerPartCostBytes,
  observerQueueBytesMax,
  observerRate,
  PeerConnection,
  type PeerCounters,
  partCostBytes,
  queueBytesMax,
} from './peer-connection.ts';
import { type PeerFault, type PeerFaultCode, peerFault } from './peer-faults.ts';
import { type ListenerLimits, PeerListener, type StrangerStatus, serverNameOf } from './peer-listener.ts';
import { heightShownBy, pollFor } from './peer-progress.ts';
import { certifiedCard, certifiedKey, publicKeyName, transportIdentity } from './transport-certificate.ts';

/** Another validator. */
export interface PeerAddress {
  /** The peer's public consensus key. */
  readonly name: Hex;
  /** The Ed25519 key that the peer's certificate must contain. */
  readonly transportKey: Hex;
  readonly host: string;
  readonly port: number;
}

/**
 * What an observer has presented in its TLS handshake. Only the key is proved.
 * The card, which describes the observer's node, is not verified yet.
 */
export interface Observer {
  readonly transportKey: Hex;
  readonly card: string | undefined;
}

/** Decides which observers may read the chain. */
export interface PeerGate {
  /** The card that describes this validator's node. The validator presents it in its certificate. */
  readonly card: string | undefined;
  mayRead(observer: Observer): boolean;
}

/** The limits and timeouts of the transport. Times are in milliseconds. */
export interface TransportLimits extends ListenerLimits {
  /** Size of one peer's send queue. */
  readonly queueBytesMax: number;
  /** The interval at which connections are checked. */
  readonly tickMs: number;
  /** A connection closes if the peer sends nothing for more than this many ticks. */
  readonly silentTicksMax: number;
  /** The delay before the first attempt to reconnect. The delay doubles with each attempt, up to `retryMaxMs`. */
  readonly retryMs: number;
  readonly retryMaxMs: number;
  /** How long a misbehaving peer is banned. */
  readonly cutOffMs: number;
  /**
   * The maximum number of observers. At the limit, a new observer replaces an old one, so old observers cannot lock out new ones.
   * The transport replaces a disconnected observer if there is one. Its second choice is an observer in the new observer's IP network.
   */
  readonly observersMax: number;
  /**
   * How long this node waits for a peer to dial. After this time, this node dials the peer itself.
   * The timeout is needed because a peer stops dialling once it has removed this node from its validator list.
   */
  readonly orphanMs: number;
  /** A peer is banned if it sends invalid messages faster than this rate. */
  readonly lies: RateLimit;
}

export const transportLimits: TransportLimits = {
  queueBytesMax,
  tickMs: 1_000,
  silentTicksMax: 7,
  retryMs: 100,
  retryMaxMs: 5_000,
  cutOffMs: 30_000,
  strangersMax: 64,
  observersMax: 16,
  orphanMs: 10_000,
  handshakeMs: 5_000,
  handshakes: { burst: 200, perSecond: 5 },
  lies: { burst: 100, perSecond: 1 },
};

interface TransportOptions {
  /** This node's public consensus key. */
  readonly name: Hex;
  readonly privateKey: KeyObject;
  readonly genesisHash: Hex;
  /** The listen address. Port 0 picks a free port. */
  readonly host: string;
  readonly port: number;
  readonly onEnvelope: (from: Hex, envelope: Envelope) => void;
  /** Called when a peer that this node has dialled has shown its transport key, before any of its envelopes. */
  readonly onCertificate?: (from: Hex) => void;
  /** Returns a random number from 0 to 1, for the jitter of the reconnect delay. */
  readonly random: () => number;
  readonly limits?: Partial<TransportLimits>;
  readonly gate?: PeerGate | undefined;
}

type PeerState = 'waiting' | 'calling' | 'greeting' | 'connected' | 'cut-off';

/** A peer's status, for the operator. */
export interface PeerStatus extends Readonly<PeerCounters> {
  readonly name: Hex;
  readonly address: string;
  readonly state: PeerState;
  /** Bytes that wait to be sent. */
  readonly queuedBytes: number;
  /** Connections established so far. */
  readonly connections: number;
  /** The last error, or null while connected. */
  readonly fault: PeerFault | null;
}

interface Peer {
  address: PeerAddress;
  /** Set if the peer is an observer. */
  observer?: Observer;
  readonly counters: PeerCounters;
  readonly allowance: Allowance;
  connection: PeerConnection | null;
  /** An outgoing connection attempt. */
  calling: TLSSocket | null;
  retry: NodeJS.Timeout | null;
  attempts: number;
  /** Whether we have closed an incoming connection from the peer in order to dial back, and have not reached the peer since. */
  isCallBackDue: boolean;
  connections: number;
  cutOffUntilMs: number;
  /** When the peer became disconnected. */
  aloneSinceMs: number;
  fault: PeerFault | null;
}

export class PeerTransport {
  readonly #options: TransportOptions;
  readonly #limits: TransportLimits;
  /** Set by `start`. */
  #listener!: PeerListener;
  readonly #security: SecureContextOptions;
  readonly #peers = new Map<Hex, Peer>();
  /** The observers by transport key, oldest first. */
  readonly #observers = new Map<Hex, Peer>();
  /** Whether this node is in the validator list. If it is not, it dials every peer. */
  #isMember = true;
  readonly #lies: RateLimiter;
  readonly #ownKey: Hex;
  #ticking: NodeJS.Timeout | null = null;
  #isClosed = false;

  private constructor(options: TransportOptions) {
    this.#options = options;
    this.#ownKey = publicKeyName(options.privateKey);
    this.#limits = { ...transportLimits, ...options.limits };
    this.#lies = new RateLimiter(this.#limits.lies, { nowMs });
    this.#security = {
      ...transportIdentity(options.privateKey, options.gate?.card),
      minVersion: 'TLSv1.3',
      maxVersion: 'TLSv1.3',
      sigalgs: 'ed25519',
      // Disables session resumption, so every connection presents a certificate.
      secureOptions: constants.SSL_OP_NO_TICKET,
    };
  }

  /** Creates a transport and starts listening. @throws AppError `TRANSPORT_PORT_TAKEN`, `TRANSPORT_NOT_LISTENING` */
  static async start(options: TransportOptions): Promise<PeerTransport> {
    const transport = new PeerTransport(options);
    const onCaller = (socket: TLSSocket) => transport.#onCaller(socket);
    const callee = { transportKey: transport.#ownKey, security: transport.#security, onCaller };
    transport.#listener = await PeerListener.join(options.host, options.port, callee, transport.#limits);
    transport.#ticking = setInterval(() => transport.#tick(), transport.#limits.tickMs);
    return transport;
  }

  get port(): number {
    return this.#listener.port;
  }

  /** Replaces the list of peers. If `isMember` is false, this node acts as an observer and dials every peer. */
  setPeers(addresses: readonly PeerAddress[], isMember = true): void {
    const wasMember = this.#isMember;
    this.#isMember = isMember;
    const kept = new Set(addresses.map(({ name }) => name));
    for (const [name, peer] of this.#peers) if (!kept.has(name)) this.#forget(name, peer);
    for (const address of addresses) {
      if (address.name === this.#options.name) continue;
      const observer = this.#observers.get(address.transportKey);
      if (observer !== undefined) this.#forget(address.transportKey, observer);
      const known = this.#peers.get(address.name);
      if (known !== undefined && known.address.transportKey === address.transportKey) {
        known.address = address;
        if (wasMember && !isMember && isIdle(known)) this.#call(known);
        continue;
      }
      if (known !== undefined) this.#forget(address.name, known);
      const peer = newPeer(address);
      this.#peers.set(address.name, peer);
      if (this.#calls(peer)) this.#call(peer);
    }
  }

  /**
   * Dials each disconnected peer to announce that this node is online.
   * Normally only one node of each pair dials. If the peer is that node, it closes our connection.
   * The peer then dials back at once, without waiting for its retry delay.
   */
  announce(): void {
    for (const peer of this.#peers.values()) if (isIdle(peer)) this.#call(peer);
  }

  /** Sends an envelope (a batch of messages). The envelope is dropped if the peer is offline or too slow. */
  send(to: Hex, envelope: Envelope): void {
    const peer = this.#peers.get(to) ?? this.#observers.get(to);
    if (peer === undefined) return; // the peer was removed
    const allowed = this.#isStranger(peer) ? onlyHeight(envelope) : envelope;
    if (allowed !== null && peer.connection?.isGreeted) peer.connection.send(allowed);
    else peer.counters.dropped++;
  }

  /** Counts an invalid message, and bans a peer that sends too many. */
  refuse(from: Hex): void {
    const peer = this.#peers.get(from) ?? this.#observers.get(from);
    if (peer === undefined) return;
    peer.counters.refused++;
    if (this.#lies.take(from) > 0) peer.connection?.close('PEER_LIES');
  }

  /** The names of the connected peers and observers. */
  get connected(): Hex[] {
    return [...this.#peers.keys(), ...this.#observers.keys()].filter((name) => this.connectionTo(name) !== undefined);
  }

  /** Returns an object that stands for the open connection to a peer or observer. */
  connectionTo(name: Hex): object | undefined {
    const connection = (this.#peers.get(name) ?? this.#observers.get(name))?.connection;
    return connection?.isGreeted ? connection : undefined;
  }

  get peers(): PeerStatus[] {
    return [...this.#peers.values()].map(statusOf);
  }

  /** Current and recent observers. */
  get observers(): PeerStatus[] {
    return [...this.#observers.values()].map(statusOf);
  }

  get strangers(): StrangerStatus {
    return this.#listener.strangers;
  }

  async close(): Promise<void> {
    if (this.#isClosed) return;
    this.#isClosed = true;
    if (this.#ticking !== null) clearInterval(this.#ticking);
    for (const [name, peer] of [...this.#peers, ...this.#observers]) this.#forget(name, peer);
    await this.#listener.leave(this.#ownKey);
  }

  #isStranger({ observer }: Peer): boolean {
    return observer !== undefined && this.#options.gate?.mayRead(observer) === false;
  }

  #tick(): void {
    for (const peer of [...this.#peers.values(), ...this.#observers.values()]) peer.connection?.tick(this.#limits.silentTicksMax);
    for (const peer of this.#peers.values())
      if (isIdle(peer) && nowMs() - peer.aloneSinceMs >= this.#limits.orphanMs && nowMs() >= peer.cutOffUntilMs) this.#call(peer);
  }

  /** Whether this node must dial the peer, rather than wait for the peer to dial. */
  #calls(peer: Peer): boolean {
    if (this.#peers.get(peer.address.name) !== peer) return false; // observers dial this node
    return !this.#isMember || this.#options.name < peer.address.name;
  }

  #call(peer: Peer): void {
    peer.retry = null;
    if (peer.connection !== null) return; // the peer has connected in the meantime
    const { transportKey } = peer.address;
    const { host, port } = this.#listener.localAddressOf(transportKey) ?? peer.address;
    const socket = connect({
      host,
      port,
      ...this.#security,
      rejectUnauthorized: false,
      servername: serverNameOf(transportKey),
    });
    peer.calling = socket;
    const onFailed = (error?: Error): void => {
      if (peer.calling !== socket) return;
      peer.calling = null;
      socket.destroy();
      this.#onClosed(peer, error !== undefined && isHandshakeError(error) ? 'PEER_HANDSHAKE_FAILED' : 'PEER_UNREACHABLE', error);
    };
    socket.setTimeout(this.#limits.handshakeMs, () => onFailed(new Error('no answer')));
    socket.on('error', onFailed);
    socket.on('close', () => onFailed());
    socket.once('secureConnect', () => {
      if (peer.calling !== socket) return;
      socket.setTimeout(0);
      peer.calling = null;
      if (certifiedKey(socket.getPeerX509Certificate()) === peer.address.transportKey) {
        this.#options.onCertificate?.(peer.address.name);
        this.#connect(peer, socket);
      } else {
        socket.destroy();
        this.#onClosed(peer, 'PEER_WRONG_KEY');
      }
    });
  }

  /** Dials the peer without waiting for the retry delay, because the peer announced that it is online. */
  #callNow(peer: Peer): void {
    if (peer.retry === null || nowMs() < peer.cutOffUntilMs) return;
    clearTimeout(peer.retry);
    this.#call(peer);
  }

  /** Handles an incoming connection after its handshake. */
  #onCaller(socket: TLSSocket): void {
    const certificate = socket.getPeerX509Certificate();
    const key = certifiedKey(certificate);
    const known = [...this.#peers.values()].find(({ address }) => address.transportKey === key);
    const peer = known ?? (key === null || this.#isClosed ? null : this.#admit(key, socket));
    // Of each pair of validators, only one is meant to dial. If that is us, we close this connection and dial back.
    // If dialling back fails, we accept the peer's next connection, so a validator that has moved can still vote for its own new address.
    if (peer !== null && this.#isMember && this.#calls(peer) && !peer.isCallBackDue && !this.#isClosed) {
      peer.isCallBackDue = peer.connection === null;
      socket.destroy();
      this.#callNow(peer);
    } else if (peer === null || this.#isClosed) {
      this.#listener.refuse(socket, certificate === undefined ? 'PEER_NO_CERTIFICATE' : 'PEER_WRONG_KEY');
    } else if (nowMs() < peer.cutOffUntilMs) socket.destroy();
    else this.#connect(peer, socket);
  }

  /** Admits an unknown node as an observer, and uses the node's transport key as its `name`. Returns null if the node is refused. */
  #admit(key: Hex, socket: TLSSocket): Peer | null {
    const observer = { transportKey: key, card: certifiedCard(socket.getPeerX509Certificate()) };
    const known = this.#observers.get(key);
    if (known !== undefined) return Object.assign(known, { observer });
    // An observer must not take the name of a validator or of this node.
    if (this.#limits.observersMax === 0 || this.#peers.has(key) || key === this.#options.name || key === this.#ownKey) return null;
    if (this.#observers.size >= this.#limits.observersMax) {
      const network = networkOf(socket.remoteAddress ?? '');
      const keepPriority = ({ connection, address }: Peer): number =>
        connection === null ? 0 : networkOf(address.host) === network ? 1 : 2;
      const [leaving] = [...this.#observers].sort(([, left], [, right]) => keepPriority(left) - keepPriority(right));
      if (leaving !== undefined) this.#forget(...leaving);
    }
    const address = {
      name: key,
      transportKey: key,
      host: canonicalAddress(socket.remoteAddress ?? 'unknown'),
      port: socket.remotePort ?? 0,
    };
    const peer = newPeer(address, { bytes: new TokenBucket(observerRate), partCost: observerPartCostBytes });
    peer.observer = observer;
    this.#observers.set(key, peer);
    return peer;
  }

  #connect(peer: Peer, socket: TLSSocket): void {
    // If a peer reconnects, it has abandoned its old connection, so close that connection. Also cancel our own attempt to dial the peer.
    peer.connection?.close();
    hangUp(peer);
    const connection: PeerConnection = new PeerConnection({
      socket,
      genesisHash: this.#options.genesisHash,
      counters: peer.counters,
      queueBytesMax: this.#observers.has(peer.address.name) ? observerQueueBytesMax : this.#limits.queueBytesMax,
      nowMs,
      allowance: peer.allowance,
      onGreeted: () => {
        peer.attempts = 0;
        peer.isCallBackDue = false;
        peer.connections++;
        peer.fault = null;
      },
      onEnvelope: (envelope) => this.#options.onEnvelope(peer.address.name, this.#isStranger(peer) ? onlyPolls(envelope) : envelope),
      onClosed: (code, cause) => {
        if (peer.connection !== connection) return;
        peer.connection = null;
        this.#onClosed(peer, code, cause);
      },
    });
    peer.connection = connection;
  }

  /** Handles a closed connection or a failed attempt. */
  #onClosed(peer: Peer, code: PeerFaultCode | null, cause?: unknown): void {
    peer.aloneSinceMs = nowMs();
    if (code !== null) peer.fault = peerFault(code, hostAndPort(peer.address), cause);
    if (code === 'PEER_GARBAGE' || code === 'PEER_FLOOD' || code === 'PEER_LIES') peer.cutOffUntilMs = nowMs() + this.#limits.cutOffMs;
    if (this.#isClosed || !this.#calls(peer)) return;
    const { retryMs, retryMaxMs } = this.#limits;
    const backOff = Math.min(retryMs * 2 ** Math.min(peer.attempts++, 16), retryMaxMs) * (0.5 + this.#options.random() / 2);
    peer.retry = setTimeout(() => this.#call(peer), Math.max(backOff, peer.cutOffUntilMs - nowMs()));
  }

  #forget(name: Hex, peer: Peer): void {
    if (this.#peers.get(name) === peer) this.#peers.delete(name);
    else this.#observers.delete(name);
    hangUp(peer);
    peer.connection?.close();
  }
}

/**
 * Reduces an outgoing envelope to the height that it shows, for an observer that may not read the chain.
 * The readiness check in learner-check.ts needs no more.
 */
function onlyHeight({ epoch, messages }: Envelope): Envelope | null {
  const heights = messages.flatMap((message) => heightShownBy(message) ?? []);
  return heights.length === 0 ? null : pollFor(Math.max(...heights) + 1, epoch);
}

function onlyPolls({ epoch, messages }: Envelope): Envelope {
  return { epoch, messages: messages.filter(({ kind }) => kind === 'poll') };
}

function statusOf(peer: Peer): PeerStatus {
  return {
    name: peer.address.name,
    address: hostAndPort(peer.address),
    state: stateOf(peer),
    ...peer.counters,
    queuedBytes: peer.connection?.queuedBytes ?? 0,
    connections: peer.connections,
    fault: peer.fault,
  };
}

/** Whether a peer is disconnected, and this node is neither dialling it nor waiting to retry. */
function isIdle({ connection, calling, retry }: Peer): boolean {
  return connection === null && calling === null && retry === null;
}

/** Cancels an outgoing connection attempt, and the next one. */
function hangUp(peer: Peer): void {
  if (peer.retry !== null) clearTimeout(peer.retry);
  peer.retry = null;
  const { calling } = peer;
  peer.calling = null;
  calling?.destroy();
}

function newPeer(address: PeerAddress, allowance: Allowance = { bytes: new TokenBucket(inboundRate), partCost: partCostBytes }): Peer {
  return {
    address,
    counters: { sent: 0, sentBytes: 0, received: 0, receivedBytes: 0, dropped: 0, refused: 0 },
    allowance,
    connection: null,
    calling: null,
    retry: null,
    attempts: 0,
    isCallBackDue: false,
    connections: 0,
    cutOffUntilMs: 0,
    aloneSinceMs: nowMs(),
    fault: null,
  };
}

function stateOf(peer: Peer): PeerState {
  if (peer.connection !== null) return peer.connection.isGreeted ? 'connected' : 'greeting';
  if (nowMs() < peer.cutOffUntilMs) return 'cut-off';
  return peer.calling === null ? 'waiting' : 'calling';
}

function isHandshakeError(error: Error): boolean {
  return 'code' in error && typeof error.code === 'string' && error.code.startsWith('ERR_SSL_');
}

function nowMs(): number {
  return performance.now();
}

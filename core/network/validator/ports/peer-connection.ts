/**
 * One connection to an authenticated peer. Both sides first send a greeting with their protocol number and genesis hash. They exchange
 * messages only if the greetings match. The send queue, the socket buffer and the incomplete incoming frame all have size limits.
 */
import type { TLSSocket } from 'node:tls';
import { fromHex, type Hex, toHex } from '../../../base/bytes.ts';
import { DecodeError, Decoder, Encoder } from '../../../base/codec.ts';
import { protocol } from '../../../base/release.ts';
import type { RateLimit, TokenBucket } from '../../../base/token-bucket.ts';
import { decodeEnvelope, encodeEnvelope, envelopeBytesMax } from '../../../consensus/envelope-encoding.ts';
import type { Envelope } from '../../../consensus/runtime.ts';
import { FrameQueue, FrameReader, frameOf } from './frames.ts';
import type { PeerFaultCode } from './peer-faults.ts';

const greetingTag = 'vouchsafe:peer';
const greetingBytes = 4 + greetingTag.length + 2 + 32;
/** An empty frame is a keepalive. */
const ping = frameOf(new Uint8Array(0));
/** A keepalive is sent after this many idle timer ticks. It must come well before the peer's timeout. */
const keepaliveTicks = 3;
/** The largest frame whose decoded form is cached. It is enough for a heartbeat of the largest group of validators. */
const repeatedBytesMax = 4_096;

/**
 * The size limit of one peer's send queue. A full queue drops its oldest frames.
 * This is safe, because validators resend their messages and ask their peers for newer data.
 */
export const queueBytesMax = 16_777_216;
/**
 * Limits how many bytes a peer may send. Verifying a signature takes time, so each signed part of a message is charged an extra
 * `partCostBytes`. The limit allows about 1,000 signed parts per second. A view change in a large network needs a tenth of that rate.
 */
export const inboundRate: RateLimit = { burst: 134_217_728, perSecond: 33_554_432 };
export const partCostBytes = 32_768;
/**
 * The limits for an observer, which is a node that does not vote. An observer only requests blocks and forwards transactions.
 * The queue for messages to an observer is large enough for the largest possible message.
 */
export const observerRate: RateLimit = { burst: 8_388_608, perSecond: 1_048_576 };
export const observerPartCostBytes = 4_096;
export const observerQueueBytesMax = 7_340_032;

/** A peer's traffic. Fields that end in `Bytes` count bytes. The other fields count envelopes, which are batches of messages. */
export interface PeerCounters {
  sent: number;
  sentBytes: number;
  received: number;
  receivedBytes: number;
  /** Envelopes that were not sent, because the queue was full or there was no connection. */
  dropped: number;
  /** Envelopes that were malformed or exceeded the rate limit, and messages that failed verification. */
  refused: number;
}

/** How many more bytes a peer may send. Reconnecting does not reset this allowance. */
export interface Allowance {
  readonly bytes: TokenBucket;
  /** The number of extra bytes that are deducted from the allowance for each signed part of a message. */
  readonly partCost: number;
}

interface PeerConnectionOptions {
  readonly socket: TLSSocket;
  readonly genesisHash: Hex;
  readonly counters: PeerCounters;
  readonly queueBytesMax: number;
  /** Reads a monotonic clock, in milliseconds. */
  readonly nowMs: () => number;
  readonly allowance: Allowance;
  readonly onGreeted: () => void;
  readonly onEnvelope: (envelope: Envelope) => void;
  /**
   * Called once when the connection ends, even if {@link PeerConnection.close} ended it.
   * `code` is null if this node closed the connection on purpose, without a fault.
   */
  readonly onClosed: (code: PeerFaultCode | null, cause?: unknown) => void;
}

export class PeerConnection {
  readonly #options: PeerConnectionOptions;
  readonly #reader = new FrameReader();
  readonly #queue: FrameQueue;
  #isGreeted = false;
  #isOpen = true;
  #ticksSinceSending = 0;
  #silentTicks = 0;
  #last: { readonly frame: Uint8Array; readonly envelope: Envelope } | null = null;

  constructor(options: PeerConnectionOptions) {
    this.#options = options;
    this.#queue = new FrameQueue(options.queueBytesMax);
    const { socket, genesisHash } = options;
    socket.setNoDelay(true);
    socket.on('data', (chunk: Buffer) => this.#onData(chunk));
    socket.on('drain', () => this.#flush());
    socket.on('error', (error) => this.#end(this.#isGreeted ? 'PEER_LOST' : 'PEER_HUNG_UP', error));
    socket.on('close', () => this.#end(this.#isGreeted ? 'PEER_LOST' : 'PEER_HUNG_UP'));
    socket.write(frameOf(encodeGreeting(genesisHash)));
  }

  /** Whether both sides have sent matching greetings. */
  get isGreeted(): boolean {
    return this.#isGreeted;
  }

  get queuedBytes(): number {
    return this.#queue.bytes + this.#options.socket.writableLength;
  }

  send(envelope: Envelope): void {
    const { counters } = this.#options;
    for (const encoding of encodeEnvelope(envelope)) counters.dropped += this.#queue.push(frameOf(encoding));
    this.#flush();
  }

  /** Closes the connection if the peer has been silent too long. Otherwise sends a keepalive if nothing was sent for some ticks. */
  tick(silentTicksMax: number): void {
    this.#silentTicks++;
    this.#ticksSinceSending++;
    if (this.#silentTicks > silentTicksMax) this.#end('PEER_SILENT');
    else if (this.#ticksSinceSending >= keepaliveTicks && !this.#options.socket.writableNeedDrain) {
      this.#options.socket.write(ping);
      this.#ticksSinceSending = 0;
    }
  }

  close(code: PeerFaultCode | null = null): void {
    this.#end(code);
  }

  #flush(): void {
    const { socket, counters } = this.#options;
    if (!this.#isOpen || !this.#isGreeted || this.#queue.isEmpty || socket.writableNeedDrain) return;
    socket.cork();
    for (let frame = this.#queue.shift(); frame !== undefined; frame = this.#queue.shift()) {
      counters.sent++;
      counters.sentBytes += frame.length;
      if (!socket.write(frame)) break;
    }
    socket.uncork();
    this.#ticksSinceSending = 0;
  }

  #onData(chunk: Buffer): void {
    const { counters } = this.#options;
    this.#silentTicks = 0;
    counters.receivedBytes += chunk.length;
    if (!this.#isOpen) return;
    try {
      const bytesMax = () => (this.#isGreeted ? envelopeBytesMax : greetingBytes);
      this.#reader.push(chunk, bytesMax, (frame) => {
        this.#onFrame(frame);
        return this.#isOpen;
      });
    } catch (error) {
      if (!(error instanceof DecodeError)) throw error;
      counters.refused++;
      this.#end('PEER_GARBAGE', error);
    }
  }

  #onFrame(frame: Uint8Array): void {
    const { counters, genesisHash, allowance, nowMs, onGreeted, onEnvelope } = this.#options;
    if (!this.#isGreeted) {
      const greeting = decodeGreeting(frame);
      if (greeting.version !== protocol) this.#end('PEER_OTHER_VERSION');
      else if (greeting.genesisHash !== genesisHash) this.#end('PEER_OTHER_NETWORK');
      else {
        this.#isGreeted = true;
        onGreeted();
        this.#flush();
      }
      return;
    }
    if (allowance.bytes.take(frame.length + allowance.partCost, nowMs()) > 0) {
      counters.refused++;
      this.#end('PEER_FLOOD');
      return;
    }
    if (frame.length === 0) return;
    const envelope = this.#decode(frame);
    counters.received++;
    if (allowance.bytes.take((partsIn(envelope) - 1) * allowance.partCost, nowMs()) > 0) {
      counters.refused++;
      this.#end('PEER_FLOOD');
      return;
    }
    onEnvelope(envelope);
  }

  /**
   * Decodes a frame, and reuses the last result if the bytes are the same.
   * An idle peer repeats one heartbeat, and returning the same object lets its verification be cached too.
   */
  #decode(frame: Uint8Array): Envelope {
    if (this.#last !== null && Buffer.compare(frame, this.#last.frame) === 0) return this.#last.envelope;
    const envelope = decodeEnvelope(frame);
    this.#last = frame.length <= repeatedBytesMax ? { frame, envelope } : null;
    return envelope;
  }

  #end(code: PeerFaultCode | null, cause?: unknown): void {
    if (!this.#isOpen) return;
    this.#isOpen = false;
    this.#options.counters.dropped += this.#queue.clear();
    // After a mismatch, flush before closing.
    // With OpenSSL, our greeting may still be unsent, and the peer needs it to report the mismatch too.
    if (code === 'PEER_OTHER_NETWORK' || code === 'PEER_OTHER_VERSION') this.#options.socket.destroySoon();
    else this.#options.socket.destroy();
    this.#options.onClosed(code, cause);
  }
}

/**
 * Counts the signed parts that this node must verify when the envelope arrives.
 * The blocks in a snapshot reply are not counted. This node requested those blocks, so it must not ban the peer for sending them quickly.
 */
function partsIn({ messages }: Envelope): number {
  let parts = 0;
  for (const message of messages) {
    if (message.kind === 'raft' && message.message.kind === 'append') parts += 1 + message.message.entries.length;
    else if (message.kind === 'blocks') parts += message.blocks.length;
    else if (message.kind === 'votes-known') parts += 1 + message.votes.length + message.proposals.length;
    else parts++;
  }
  return parts;
}

export function encodeGreeting(genesisHash: Hex, version = protocol): Uint8Array {
  return new Encoder().text(greetingTag).uint(version, 2).fixed(fromHex(genesisHash), 32).finish();
}

/** Reads a greeting. @throws DecodeError */
export function decodeGreeting(bytes: Uint8Array): { readonly version: number; readonly genesisHash: Hex } {
  const decoder = new Decoder(bytes);
  if (decoder.text(greetingTag.length) !== greetingTag) throw new DecodeError('not a validator greeting');
  const greeting = { version: decoder.count(2), genesisHash: toHex(decoder.fixed(32)) };
  decoder.finish();
  return greeting;
}

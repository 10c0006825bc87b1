/**
 * Tracks the block height of a validator's peers, to find out which of them have caught up. Being connected proves nothing, because a node
 * at block 0 accepts connections too. A node reveals its height when it polls us for blocks, or when it answers a *probe*, a poll in which
 * we ask for the block at our own height.
 * The heights are unverified. They are used for the status and to find blocks, but never for a decision of the consensus.
 */
import type { Hex } from '../../../base/bytes.ts';
import type { Message } from '../../../consensus/rbft/message.ts';
import type { Envelope } from '../../../consensus/runtime.ts';
import { lagMax } from '../../../ledger/limits.ts';

/**
 * We probe a node after this long without a sign that it is current.
 * A node that makes progress does not poll, so its known height becomes outdated. Probes are rare, because the response is a whole block.
 */
const PROBE_AFTER_MS = 20_000;
const BEHIND_AFTER_MS = 30_000;

/** What we have learned about a node on its current connection. */
interface Progress {
  epoch: number;
  height: number | null;
  /** When the node was last known to be at most `lagMax` blocks behind. */
  currentAtMs: number;
  isProbed: boolean;
}

interface ProgressPorts {
  ownHeight(): number;
  /** Returns the open connection to a node. It is used only as a map key, so that a new connection starts afresh. */
  connectionTo(name: Hex): object | undefined;
  nowMs(): number;
}

export class PeerProgress {
  readonly #ports: ProgressPorts;
  readonly #known = new WeakMap<object, Progress>();

  constructor(ports: ProgressPorts) {
    this.#ports = ports;
  }

  hear(from: Hex, { epoch, messages }: Envelope): void {
    const progress = this.#of(from);
    if (progress === undefined) return;
    progress.epoch = Math.max(progress.epoch, epoch);
    for (const message of messages) {
      const height = heightShownBy(message);
      if (height !== undefined) progress.height = Math.max(progress.height ?? 0, height);
    }
    this.#refresh(progress);
  }

  /** Returns null if the node is not connected, or has not shown its height. */
  heightOf(name: Hex): number | null {
    return this.#of(name)?.height ?? null;
  }

  epochOf(name: Hex): number {
    return this.#of(name)?.epoch ?? 0;
  }

  isCaughtUp(name: Hex): boolean {
    const progress = this.#of(name);
    return progress !== undefined && this.#refresh(progress) < BEHIND_AFTER_MS;
  }

  /** Returns whether to probe a node now. Each new connection gets a probe, which also tells the node our height. */
  takeProbe(name: Hex): boolean {
    const progress = this.#of(name);
    if (progress === undefined) return false;
    const isDue = this.#refresh(progress) >= PROBE_AFTER_MS || !progress.isProbed;
    progress.isProbed = true;
    return isDue;
  }

  /** Returns the time since the node was last known to be current. */
  #refresh(progress: Progress): number {
    const nowMs = this.#ports.nowMs();
    if (progress.height !== null && progress.height + lagMax >= this.#ports.ownHeight()) progress.currentAtMs = nowMs;
    return nowMs - progress.currentAtMs;
  }

  #of(name: Hex): Progress | undefined {
    const connection = this.#ports.connectionTo(name);
    if (connection === undefined) return undefined;
    return this.#known.getOrInsert(connection, { epoch: 0, height: null, currentAtMs: Number.NEGATIVE_INFINITY, isProbed: false });
  }
}

/** Returns a height that the sender of `message` has reached, if the message shows one. */
export function heightShownBy(message: Message): number | undefined {
  switch (message.kind) {
    case 'poll':
      return message.finalHeight;
    case 'certificate':
      return message.certificate.height - 1;
    case 'blocks':
      return message.blocks.at(-1)?.block.height;
    case 'snapshot-offer':
      return message.height;
    default:
      return undefined;
  }
}

export function pollFor(height: number, epoch: number, view = 0): Envelope {
  return { epoch, messages: [{ kind: 'poll', finalHeight: Math.max(0, height - 1), view, isEntered: true }] };
}

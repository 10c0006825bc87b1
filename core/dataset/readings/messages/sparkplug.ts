/**
 * Tracks the edge nodes (gateways) and devices of Sparkplug B, an industrial MQTT protocol, and decodes their messages
 * (docs/spec/sources.md). A *birth* message declares metrics and their numeric aliases, data messages report changes, and a *death*
 * message says that the sender is offline. Two invariants apply.
 * 1. An alias is trusted only while no message since its birth is missing, because a missed birth may assign it to another metric.
 * 2. A value stays valid until its next change only if we saw its node's birth.
 * Without that birth, our MQTT subscription may not cover the node's death either.
 */

import type { ChangeSink, Message } from '../machine-readings.ts';
import { Levels } from './levels.ts';
import { Device, type MessageContext, NAME_LENGTH_MAX } from './sparkplug-device.ts';
import { type Inflate, type Payload, readPayload } from './sparkplug-payload.ts';
import { isBefore, type NodeMessage, Sequence, type Step } from './sparkplug-sequence.ts';
import type { When } from './times.ts';
import { Refusal } from './values.ts';

export const SPARKPLUG_PREFIX = 'spBv1.0/';
/** A broker that knows Sparkplug retains the latest births under this prefix. */
export const CERTIFICATES_PREFIX = '$sparkplug/certificates/';
const TOPIC = /^spBv1\.0\/([^/+#]+)\/(?:N(BIRTH|DATA|DEATH)\/([^/+#]+)|D(BIRTH|DATA|DEATH)\/([^/+#]+)\/([^/]+))$/;
/** The maximum number of devices and metrics, counted together, that are remembered. */
const REMEMBERED_MAX = 200_000;
const NODES_MAX = 50_000;
/** The memory limit for out-of-order messages that wait for their predecessors, across all nodes. */
const WAITING_BYTES_MAX = 2 ** 26;
/** A broker announces a death after one and a half keep-alive intervals, which usually last a minute. */
const DEATH_DELAY_MS = 90_000;

interface Node {
  /** `GROUP/NODE` */
  readonly id: string;
  /** The devices that have had a birth. The node itself has the empty name. */
  readonly devices: Map<string, Device>;
  sequence: Sequence;
  bdSeq: bigint | null;
  /** When the node's last message arrived. Its values are known to be valid up to this time. */
  heardMs: number;
}

export function isSparkplug(topic: string): boolean {
  return topic.startsWith(SPARKPLUG_PREFIX) || topic.startsWith(CERTIFICATES_PREFIX);
}

export class SparkplugNodes {
  readonly #inflate: Inflate | undefined;
  readonly #levels = new Levels();
  readonly #nodes = new Map<string, Node>();
  /** The nodes that have buffered messages, with the size of those messages in bytes. */
  readonly #waiting = new Map<Node, number>();
  readonly #unborn = new Set<string>();
  /**
   * The devices whose last message was older than their birth.
   * If such a device's next message is not older, its birth is confirmed as valid.
   */
  readonly #overtaken = new WeakSet<Device>();
  #waitingBytes = 0;
  #remembered = 0;

  constructor(inflate?: Inflate) {
    this.#inflate = inflate;
  }

  decode(message: Message, arrival: When, sink: ChangeSink): void {
    const isCertificate = message.topic.startsWith(CERTIFICATES_PREFIX);
    const match = TOPIC.exec(isCertificate ? message.topic.slice(CERTIFICATES_PREFIX.length) : message.topic);
    if (match === null) return;
    const kind = (match[2] ?? match[4]) as NodeMessage['kind'];
    // Ignore an empty birth, which only deletes a retained message on the broker.
    // Under the certificates prefix, ignore everything except births.
    if (kind === 'BIRTH' ? message.payload.length === 0 : isCertificate) return;
    const id = `${match[1]}/${match[3] ?? match[5]}`;
    const deviceId = match[6] ?? '';
    try {
      if (id.length + deviceId.length > NAME_LENGTH_MAX) throw new Refusal('name');
      const payload = readPayload(message.payload, this.#inflate);
      this.#route(this.#nodeOf(id), { kind, deviceId, payload, arrivalMs: message.arrivalMs, arrival }, message, sink);
    } catch (error) {
      if (!(error instanceof Refusal)) throw error;
      const node = this.#nodes.get(id);
      if (node !== undefined) this.#follow(node, ['gap'], sink);
      if (node !== undefined && kind !== 'DATA') this.#forget(node, deviceId, sink);
      sink.setAside(error.reason, { series: nameOf(id, deviceId), example: message.topic });
    }
  }

  /** Call this when all messages that the broker had at `ms` have arrived. Decodes the buffered messages that have waited long enough. */
  aliveAt(ms: number, sink: ChangeSink): void {
    for (const node of this.#waiting.keys()) this.#follow(node, node.sequence.expire(ms), sink);
  }

  /**
   * Call this when the connection is lost.
   * Passes the buffered messages to `sink`, and stops trusting all aliases, because a birth may be missed.
   */
  reset(sink: ChangeSink): void {
    for (const node of this.#nodes.values()) {
      this.#endSequence(node, sink);
      for (const device of node.devices.values()) device.reset();
      node.bdSeq = null;
    }
  }

  /** Returns each `GROUP/NODE[/DEVICE]` that has sent data since the last call, and still lacks a valid birth. */
  takeUnborn(): string[] {
    const names = [...this.#unborn];
    this.#unborn.clear();
    return names;
  }

  #nodeOf(id: string): Node {
    const known = this.#nodes.get(id);
    if (known !== undefined) return known;
    if (this.#nodes.size >= NODES_MAX) throw new Refusal('too-many');
    const node: Node = { id, devices: new Map(), sequence: new Sequence(), bdSeq: null, heardMs: 0 };
    this.#nodes.set(id, node);
    return node;
  }

  #route(node: Node, message: NodeMessage, sent: Message, sink: ChangeSink): void {
    const { kind, deviceId, payload, arrivalMs } = message;
    if (kind === 'DEATH' && deviceId === '') {
      this.#takeNodeDeath(node, message, sink);
    } else if (sent.isRetained || sent.topic.startsWith(CERTIFICATES_PREFIX)) {
      // Ignore retained data messages. They may be older than the current birth, and use the aliases of an earlier birth.
      if (kind === 'BIRTH') this.#takeRetainedBirth(node, message, sent.isRetained, sink);
      else if (kind === 'DEATH' && !isBefore(payload.ms, node.devices.get(deviceId)?.bornMs)) this.#forget(node, deviceId, sink);
    } else if (!node.sequence.isDuplicate(sent, payload)) {
      this.#follow(node, [...node.sequence.take(message), ...node.sequence.expire(arrivalMs)], sink);
      if (this.#waitingBytes > WAITING_BYTES_MAX) this.#follow(node, node.sequence.flush(), sink);
    }
  }

  #follow(node: Node, steps: readonly Step[], sink: ChangeSink): void {
    for (const step of steps) {
      if (step === 'gap') {
        distrust(node, sink);
        continue;
      }
      if (step.kind === 'DATA') this.#takeData(node, step, sink);
      else this.#forget(node, step.deviceId, sink);
      if (step.kind === 'BIRTH') this.#takeBirth(node, step, sink);
      node.heardMs = step.arrivalMs;
    }
    const { size } = node.sequence;
    this.#waitingBytes += size - (this.#waiting.get(node) ?? 0);
    if (size > 0) this.#waiting.set(node, size);
    else this.#waiting.delete(node);
  }

  #endSequence(node: Node, sink: ChangeSink): void {
    this.#follow(node, node.sequence.flush(), sink);
    node.sequence = new Sequence();
  }

  #takeData(node: Node, message: NodeMessage, sink: ChangeSink): void {
    const { deviceId, payload } = message;
    const name = nameOf(node.id, deviceId);
    const device = node.devices.get(deviceId) ?? newDevice(name);
    const isOlder = isBefore(payload.ms, device.bornMs);
    if (device.isCurrent && !isOlder && payload.metrics.some((metric) => device.contradicts(metric))) distrust(node, sink);
    // A single message that is older than the birth was only delayed. Several such messages mean that the node's clock was set back.
    const needsBirth = !device.isCurrent || (isOlder && this.#overtaken.has(device));
    if (needsBirth && this.#unborn.size < NODES_MAX) this.#unborn.add(name);
    if (isOlder) this.#overtaken.add(device);
    else if (device.isCurrent && this.#overtaken.delete(device)) this.#resolve(name, sink);
    this.#give(node, device, message, { isOfBirth: device.isCurrent && !isOlder, holds: node.devices.has(''), sink });
  }

  #takeBirth(node: Node, message: NodeMessage, sink: ChangeSink): void {
    const device = this.#admit(node, message, sink);
    this.#give(node, device, message, { isOfBirth: true, holds: node.devices.has(''), sink });
  }

  /**
   * Handles a birth that the broker has retained.
   * Such births arrive in any order, mixed with live ones, so their times decide which birth is valid.
   */
  #takeRetainedBirth(node: Node, message: NodeMessage, givesValues: boolean, sink: ChangeSink): void {
    const { deviceId } = message;
    const { ms } = message.payload;
    const known = node.devices.get(deviceId);
    if (isBefore(ms, known?.bornMs) || isBefore(ms, node.devices.get('')?.bornMs)) return;
    const isNew = known === undefined || isBefore(known.bornMs, ms);
    if (!isNew && known.isCurrent) return;
    if (deviceId === '' && isNew) {
      this.#endSequence(node, sink);
      for (const [id, { bornMs }] of node.devices) if (isBefore(bornMs, ms)) this.#remove(node, id, sink, node.heardMs);
    }
    this.#remove(node, deviceId, sink, node.heardMs);
    const device = this.#admit(node, message, sink);
    if (givesValues && isNew) this.#give(node, device, message, { isOfBirth: true, holds: false, sink });
  }

  #takeNodeDeath(node: Node, { payload, arrivalMs }: NodeMessage, sink: ChangeSink): void {
    // The broker may announce the death of an old session after the birth of the next session.
    // Ignore such a death, which has a different session number (`bdSeq`).
    const bdSeq = bdSeqOf(payload);
    if (node.bdSeq !== null && bdSeq !== null && bdSeq !== node.bdSeq) return;
    this.#endSequence(node, sink);
    node.heardMs = Math.max(node.heardMs, arrivalMs - DEATH_DELAY_MS);
    this.#forget(node, '', sink);
    this.#nodes.delete(node.id);
  }

  #admit(node: Node, { deviceId, payload }: NodeMessage, sink: ChangeSink): Device {
    const name = nameOf(node.id, deviceId);
    const device = newDevice(name);
    if (this.#remembered >= REMEMBERED_MAX) {
      sink.setAside('too-many', { series: name });
      return device;
    }
    device.define(payload.metrics, REMEMBERED_MAX - this.#remembered);
    device.bornMs = payload.ms;
    device.isCurrent = true;
    node.devices.set(deviceId, device);
    if (deviceId === '') node.bdSeq = bdSeqOf(payload);
    this.#remembered += device.size;
    this.#resolve(name, sink);
    return device;
  }

  #resolve(name: string, sink: ChangeSink): void {
    this.#unborn.delete(name);
    sink.resolve?.('no-birth', name);
  }

  /** Forgets one device, or the node with all its devices. */
  #forget(node: Node, deviceId: string, sink: ChangeSink): void {
    if (deviceId !== '') this.#remove(node, deviceId, sink);
    else for (const id of node.devices.keys()) this.#remove(node, id, sink, node.heardMs);
  }

  #remove(node: Node, deviceId: string, sink: ChangeSink, sinceMs?: number): void {
    const device = node.devices.get(deviceId);
    if (device === undefined) return;
    device.loseHeld(sink, sinceMs);
    this.#remembered -= device.size;
    node.devices.delete(deviceId);
  }

  #give(node: Node, device: Device, { payload, arrival }: NodeMessage, how: Pick<MessageContext, 'isOfBirth' | 'holds' | 'sink'>): void {
    const { isOfBirth, holds, sink } = how;
    const context = { isOfBirth, holds, sink, levels: this.#levels, sentMs: payload.ms, arrival, heardMs: node.heardMs };
    for (const metric of payload.metrics) device.take(metric, context);
  }
}

function nameOf(nodeId: string, deviceId: string): string {
  return deviceId === '' ? nodeId : `${nodeId}/${deviceId}`;
}

function newDevice(name: string): Device {
  return new Device({ name, unit: null, origin: SPARKPLUG_PREFIX + name });
}

/** After a missed message, any value may have changed, and any alias may have a new meaning. */
function distrust(node: Node, sink: ChangeSink): void {
  for (const device of node.devices.values()) {
    device.loseHeld(sink, node.heardMs);
    device.isCurrent = false;
  }
}

function bdSeqOf(payload: Payload): bigint | null {
  const value = payload.metrics.find(({ name }) => name === 'bdSeq')?.sent?.value;
  return typeof value === 'bigint' ? value : null;
}

/**
 * One connection to an MQTT broker: it logs in, subscribes, and passes the messages to a `Receiver`. It sets no last-will message, and does
 * not reconnect (docs/spec/sources.md). Sparkplug is an industrial protocol on top of MQTT, whose devices announce their metrics in "birth
 * certificates". In this file, "certificates" and "births" mean those messages, and a "rebirth" repeats them.
 * Invariant: the request for a rebirth is the only message that the connection can publish.
 */
import { randomInt } from 'node:crypto';
import type { Duplex } from 'node:stream';
import { type IClientOptions, type IClientSubscribeOptions, type IConnackPacket, type IPublishPacket, MqttClient, type Packet } from 'mqtt';
import { isAppError } from '../../../../base/app-error.ts';
import type { Message } from '../../../../dataset/readings/machine-readings.ts';
import { matchesFilter } from '../../../../dataset/readings/messages/rules.ts';
import { CERTIFICATES_PREFIX, SPARKPLUG_PREFIX } from '../../../../dataset/readings/messages/sparkplug.ts';
import { rebirthPayload } from '../../../../dataset/readings/messages/sparkplug-payload.ts';
import type { DateWait } from '../date-wait.ts';
import type { MachineTarget } from '../source-kind.ts';
import { type BrokerAddress, brokerAddressOf } from './address.ts';
import { connectionRefused, identityRefused, lost, notABroker, stalled, takenOver, topicRefused } from './failures.ts';
import { Freshness } from './freshness.ts';
import type { SlowBacklog } from './slow-backlog.ts';
import { openSocket, RESPONSE_TIMEOUT_MS } from './socket.ts';
import { PACKET_BYTES_MAX, Wire } from './wire.ts';

const PING_MS = 1000;
/**
 * The broker counts as stalled after this many ping intervals without data.
 * We count timer ticks instead of seconds, so that a slow disk does not look like a stalled broker.
 */
const SILENT_PINGS_MAX = 30;
const SESSION_SECONDS = 7 * 86_400;
/** An MQTT 5 broker sends this many messages without waiting for their acknowledgements. */
const WINDOW = 20_000;
/** The timeout for connecting is short, because TCP retries ever more slowly. A fresh attempt reaches a restarted broker sooner. */
const RECONNECT_TIMEOUT_MS = 4000;

export interface Client {
  readonly id: string;
  /** Whether the session is persistent. It then uses QoS 1, and the broker queues messages while the client is offline. */
  readonly isLasting: boolean;
  /** If set, no message is acknowledged, so the broker keeps them all for the session's next connection. */
  readonly leavesMessages?: boolean;
  readonly backlog?: SlowBacklog;
  readonly dateWait?: DateWait;
}

export interface Receiver {
  /** Called before the first message, and again if the subscription needs a second connection. */
  loggedIn(isResumed: boolean): void;
  take(message: Message): void;
  /** Everything that the broker had at this time has arrived. */
  aliveAt(ms: number): void;
  /** Resolves when all messages passed to `take` are on disk. Only then are they acknowledged. */
  settle(): Promise<void>;
}

export interface Connection {
  /** Resolves with the reason when the connection has ended. The receiver gets nothing after that. */
  readonly ended: Promise<unknown>;
  /** How long the broker keeps messages for an absent client. MQTT 3.1.1 does not say. */
  readonly sessionSeconds: number | undefined;
  /** Makes the broker send its retained Sparkplug births again, if it has sent any. */
  fetchBirths(): void;
  askForRebirth(group: string, node: string): void;
  close(): void;
}

/** Builds a client id of at most 23 letters and digits, which every broker accepts. */
export function clientIdOf(hex: string): string {
  return `vouchsafe${hex}`.slice(0, 23);
}

/** Resolves when the subscription is granted. Messages can arrive before that. @throws AppError `MACHINE_*`, or the receiver's error */
export async function subscribe(
  target: MachineTarget,
  receiver: Receiver,
  { id, isLasting, leavesMessages, backlog, dateWait }: Client,
): Promise<Connection> {
  const address = brokerAddressOf(target.address);
  let protocolVersion: 4 | 5 = 5;
  let certificates = certificatesFor(address.topic);
  for (;;) {
    const options: IClientOptions = {
      protocolVersion,
      clientId: id,
      clean: !isLasting,
      ...(target.user !== undefined && { username: target.user }),
      ...(target.password !== undefined && { password: target.password }),
      ...(protocolVersion === 5 && isLasting && { properties: { sessionExpiryInterval: SESSION_SECONDS, receiveMaximum: WINDOW } }),
    };
    const socket = await openSocket(address, target, isLasting ? RECONNECT_TIMEOUT_MS : undefined);
    const attempt = new Attempt(socket, { ...address, certificates }, options, receiver, new Freshness(backlog, dateWait));
    if (leavesMessages) attempt.stopAcknowledging();
    const failure = await Promise.race([attempt.subscribed, attempt.ended]);
    if (failure === undefined) return attempt;
    if (failure === noCertificates) certificates = [];
    else if (failure !== otherVersion) throw failure;
    else if (protocolVersion === 5) protocolVersion = 4;
    else throw notABroker(address);
  }
}

/** Returns the filter for the retained births of the Sparkplug nodes under `topic`, if there can be any. */
function certificatesFor(topic: string): string[] {
  return topic === '#' || topic.startsWith(SPARKPLUG_PREFIX) ? [CERTIFICATES_PREFIX + topic] : [];
}

interface Subscription extends BrokerAddress {
  readonly certificates: string[];
}

/** A reason to retry without the filter for birth certificates. Some brokers close the connection if a filter is not allowed. */
const noCertificates = Symbol('no certificates');
/** A reason to retry with MQTT 3.1.1. A broker that lacks a version of MQTT says so, or just closes the connection. */
const otherVersion = Symbol('other version');

class Attempt implements Connection {
  readonly #subscribing = Promise.withResolvers<undefined>();
  readonly #ending = Promise.withResolvers<unknown>();
  readonly subscribed = this.#subscribing.promise;
  readonly ended = this.#ending.promise;
  sessionSeconds: number | undefined;
  readonly #freshness: Freshness;
  readonly #address: Subscription;
  readonly #filters: string[];
  readonly #receiver: Receiver;
  readonly #wire: Wire;
  readonly #client: MqttClient;
  #state: 'logging in' | 'subscribing' | 'subscribed' | 'ended' = 'logging in';
  #timer: NodeJS.Timeout;
  #silentPings = 0;
  #hasCertificates = false;

  constructor(socket: Duplex, address: Subscription, options: IClientOptions, receiver: Receiver, freshness: Freshness) {
    this.#freshness = freshness;
    this.#address = address;
    this.#filters = [...address.certificates, address.topic];
    this.#receiver = receiver;
    this.#timer = setTimeout(() => this.#fail(notABroker(address)), RESPONSE_TIMEOUT_MS);
    this.#wire = new Wire(socket, () => receiver.settle()).on('error', (error) => this.#end(error));
    socket.on('error', (error) => this.#broke(error)).on('close', () => this.#broke());
    socket.on('data', () => {
      this.#silentPings = 0;
    });
    // Turn off the library's log, which would show the password if the environment variable DEBUG is set.
    const fixed = { reconnectPeriod: 0, resubscribe: false, writeCache: false, log: () => undefined };
    this.#client = new MqttClient(() => this.#wire, { ...options, ...fixed });
    this.#client.on('error', (error) => this.#broke(error));
    this.#client.on('packetsend', ({ cmd }) => cmd === 'pingreq' && this.#freshness.pinged(Date.now()));
    this.#client.on('packetreceive', (packet) => {
      try {
        if (this.#state !== 'ended') this.#receive(packet);
      } catch (error) {
        this.#end(error);
      }
    });
  }

  stopAcknowledging(): void {
    // The library sends no acknowledgement if this hook reports an error, and continues with the next packet.
    this.#client.handleMessage = (_packet, done) => done(new Error('not stored'));
  }

  fetchBirths(): void {
    if (this.#state === 'subscribed' && this.#hasCertificates) this.#client.subscribe(this.#address.certificates, { qos: 0 });
  }

  askForRebirth(group: string, node: string): void {
    if (this.#state !== 'subscribed') return;
    this.#client.publish(`${SPARKPLUG_PREFIX}${group}/NCMD/${node}`, Buffer.from(rebirthPayload(Date.now())), { qos: 0, retain: false });
  }

  close(): void {
    this.#end(lost());
  }

  #receive(packet: Packet): void {
    if (packet.cmd === 'connack') this.#loggedIn(packet);
    else if (this.#state === 'logging in') this.#end(otherVersion);
    else if (packet.cmd === 'publish') this.#take(packet);
    else if (packet.cmd === 'pingresp') this.#answered();
    else if (packet.cmd === 'disconnect') this.#disconnected(packet.reasonCode);
  }

  #disconnected(code: number | undefined): void {
    if (code === 0x8e) this.#end(takenOver());
    else if (this.#state === 'subscribing' && (code === 0x87 || code === 0x8f)) this.#fail(topicRefused(this.#address.topic));
    else this.#fail(lost());
  }

  #loggedIn({ reasonCode, returnCode, sessionPresent, properties }: IConnackPacket): void {
    const { protocolVersion, clean, clientId = '' } = this.#client.options;
    const code = reasonCode ?? returnCode ?? 0;
    if (code !== 0 || this.#state !== 'logging in') {
      this.#end([1, 0x84].includes(code) ? otherVersion : connectionRefused(code, clientId));
      return;
    }
    this.#state = 'subscribing';
    if (protocolVersion === 5) this.sessionSeconds = properties?.sessionExpiryInterval ?? SESSION_SECONDS;
    this.#receiver.loggedIn(sessionPresent);
    // A new subscription identifier lets us recognise queued messages, because they carry the identifier of an earlier connection.
    const subscriptionId =
      protocolVersion === 5 && properties?.subscriptionIdentifiersAvailable !== false ? randomInt(1, 2 ** 28) : undefined;
    this.#freshness.begin(Date.now(), sessionPresent, subscriptionId);
    if (!sessionPresent) this.#receiver.aliveAt(Date.now());
    const subscriptionOptions = subscriptionId === undefined ? {} : { properties: { subscriptionIdentifier: subscriptionId } };
    this.#client.once('connect', () => this.#subscribe({ qos: clean ? 0 : 1, ...subscriptionOptions }));
  }

  /** Each filter has its own packet. Otherwise a broker may store a refused filter in the session, and refuse all later logins. */
  #subscribe(options: IClientSubscribeOptions): void {
    const granted = new Map<string, unknown>();
    const { topic } = this.#address;
    for (const filter of this.#filters) {
      this.#client.subscribe(filter, filter === topic ? options : { qos: 0 }, (_error, _grants, answer) => {
        // Without an answer, the connection has ended.
        if (answer !== undefined) granted.set(filter, answer.granted[0]);
        if (granted.size === this.#filters.length) this.#granted(granted.get(topic));
      });
    }
  }

  #granted(qos: unknown): void {
    if (this.#state !== 'subscribing') return;
    if (qos !== 0 && qos !== 1) {
      this.#end(topicRefused(this.#address.topic));
      return;
    }
    this.#state = 'subscribed';
    if (qos === 0) this.sessionSeconds = 0;
    clearTimeout(this.#timer);
    this.#timer = setInterval(() => {
      if (++this.#silentPings > SILENT_PINGS_MAX) this.#end(stalled());
      else if (!this.#freshness.isWaiting) this.#client.sendPing();
    }, PING_MS);
    this.#subscribing.resolve(undefined);
  }

  #take({ topic, payload, length = 0, qos, dup, retain, properties }: IPublishPacket): void {
    const arrivalMs = Date.now();
    // Extend the timeout, because the response to the subscription may wait behind a long backlog.
    if (this.#state === 'subscribing') this.#timer.refresh();
    const isLate = this.#freshness.isLate(arrivalMs, qos, properties?.subscriptionIdentifier) || dup;
    // wire.ts truncates oversized packets.
    // A truncated payload must never be parsed, so we substitute one that every decoder refuses as too large.
    const content = length >= PACKET_BYTES_MAX ? new Uint8Array(PACKET_BYTES_MAX) : (payload as Buffer);
    // Disconnect on QoS 2 or a topic alias. We asked for neither, and the library would keep messages with QoS 2 in memory.
    if (qos === 2 || topic === '') this.#end(lost());
    else if (this.#isWanted(topic)) this.#receiver.take({ topic, payload: content, arrivalMs, isRetained: retain, isLate });
  }

  /**
   * Whether a topic matches the current filters.
   * Others can arrive, because a persistent session keeps the subscriptions of the source's earlier addresses.
   */
  #isWanted(topic: string): boolean {
    this.#hasCertificates ||= this.#address.certificates.length > 0 && topic.startsWith(CERTIFICATES_PREFIX);
    return this.#filters.some((filter) => matchesFilter(filter, topic));
  }

  #answered(): void {
    const ms = this.#freshness.answered();
    if (ms !== undefined) this.#receiver.aliveAt(ms);
    else if (this.#freshness.hasBacklog) this.#client.sendPing();
  }

  #broke(error?: unknown): void {
    if (isAppError(error)) this.#end(error);
    else this.#fail(this.#state === 'logging in' ? (identityRefused(error) ?? otherVersion) : lost());
  }

  #fail(reason: unknown): void {
    this.#end(this.#state === 'subscribing' && this.#address.certificates.length > 0 ? noCertificates : reason);
  }

  #end(reason: unknown): void {
    if (this.#state === 'ended') return;
    this.#state = 'ended';
    clearTimeout(this.#timer);
    this.#wire.destroy();
    this.#ending.resolve(reason);
  }
}

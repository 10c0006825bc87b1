/**
 * Decodes an MQTT broker's messages, and writes their readings in batches to the journal, the source's store of readings.
 * The time between two connections is recorded as a gap.
 * Some devices report only changes, so their last value is assumed to remain valid, but never beyond the end of a connection.
 */

import type { ChangeSink, Message } from '../../../../dataset/readings/machine-readings.ts';
import { MessageDecoder } from '../../../../dataset/readings/messages/decoder.ts';
import { Ids } from '../../../../dataset/readings/messages/ids.ts';
import { SparkplugNodes } from '../../../../dataset/readings/messages/sparkplug.ts';
import { keepsMessage, type SetAside } from '../../../../dataset/readings/readings.ts';
import { ValueHolder } from '../../../../dataset/readings/value-holder.ts';
import type { Batch } from '../../journal/batch.ts';
import type { JournalWriter } from '../../journal/journal-writer.ts';
import type { MachineSettings } from '../source-kind.ts';
import { inflate } from './inflate.ts';
import { type KeptMessage, KeptMessages } from './kept-messages.ts';
import { Picks } from './picks.ts';

const BATCH_BYTES = 2 ** 20;

export type IntakeJournal = Pick<JournalWriter, 'batch' | 'store' | 'lastArrivalMs'>;

export class Intake {
  readonly #journal: IntakeJournal;
  readonly #picks: Picks;
  readonly #sparkplug = new SparkplugNodes(inflate);
  readonly #decoder: MessageDecoder;
  readonly #holding = new ValueHolder();
  readonly #kept: KeptMessages;
  /** The problems for which the message that is being decoded must be kept. */
  #unclear: [SetAside, string][] = [];
  #hasNewCounter = false;
  #open: { readonly batch: Batch; readonly sink: ChangeSink } | null = null;
  /**
   * Resolves when all batches so far are on disk.
   * After a failure it stays rejected until the connection ends, so no later message is acknowledged either.
   */
  #stored = Promise.resolve();
  /** The last time at which this connection was known to work. Null without a login. */
  #aliveMs: number | null = null;
  /** Where the next gap begins. Null for a new source. */
  #offlineSinceMs: number | null;

  constructor(machine: MachineSettings, journal: IntakeJournal, kept = new KeptMessages()) {
    this.#kept = kept;
    this.#journal = journal;
    this.#picks = new Picks(machine);
    const { timeField, rules, picks } = machine;
    const ids = new Ids(kept.ids, (key, known) => {
      kept.learn(key, known);
      this.#hasNewCounter ||= known.stored === null;
    });
    this.#decoder = new MessageDecoder({ timeField, rules, picks, ids, sparkplug: this.#sparkplug });
    this.#offlineSinceMs = journal.lastArrivalMs;
  }

  loggedIn(isResumed: boolean, toMs: number): void {
    const { batch, sink } = this.#opened();
    const fromMs = this.#offlineSinceMs;
    if (this.#aliveMs !== null) {
      this.#decoder.reset(sink);
      this.#holding.loseAll(batch);
    } else if (fromMs !== null) batch.gap({ fromMs: Math.min(fromMs, toMs), toMs, reason: isResumed ? 'offline' : 'lost-session' });
    this.#aliveMs = toMs;
  }

  take(message: Message): void {
    const { batch, sink } = this.#opened();
    const arrival = this.#decoder.arrivalOf(message);
    this.#unclear = [];
    this.#decoder.decode(message, sink, arrival);
    if (this.#unclear.length > 0) {
      // The payload is copied, because it is a slice of a larger buffer.
      const kept = { message: { ...message, payload: new Uint8Array(message.payload) }, arrival, problems: this.#unclear };
      for (const dropped of this.#kept.add(kept)) batch.setAside('kept-too-long', { series: dropped.message.topic });
    }
    if (batch.size >= BATCH_BYTES) this.#store();
    if (this.#hasNewCounter) this.release(message.topic);
  }

  /** Stores the kept messages whose sensor is clear by now, of one topic or of all. */
  release(topic?: string): void {
    do {
      this.#hasNewCounter = false;
      const tried = this.#kept.messages.filter(({ message }) => topic === undefined || message.topic === topic);
      const unclear = new Set(tried.filter((kept) => !this.#retry(kept)));
      const open = new Set([...unclear].flatMap(({ problems }) => problems.map(([, series]) => series)));
      for (const [reason, series] of tried.flatMap(({ problems }) => problems))
        if (!open.has(series)) this.#opened().batch.resolve(reason, series);
    } while (this.#hasNewCounter);
  }

  /** Stores a kept message and returns true, unless it is still unclear. Then it changes nothing, because it has been reported. */
  #retry(kept: KeptMessage): boolean {
    const { batch, sink } = this.#opened();
    const steps: (() => void)[] = [];
    let isClear = true;
    const trial = this.#picks.into({
      ...sink,
      add: (...reading) => void steps.push(() => sink.add(...reading)),
      doubt: (reason, about) => void steps.push(() => sink.doubt?.(reason, about)),
      setAside: (reason, about) => {
        isClear &&= !keepsMessage(reason);
        steps.push(() => sink.setAside(reason, about));
      },
    });
    this.#decoder.decode(kept.message, trial, kept.arrival);
    if (!isClear) return false;
    for (const step of steps) step();
    this.#kept.remove(kept);
    if (batch.size >= BATCH_BYTES) this.#store();
    return true;
  }

  aliveAt(ms: number): void {
    const { batch, sink } = this.#opened();
    this.#decoder.aliveAt(ms, sink);
    this.#holding.aliveAt(batch, ms);
    this.#aliveMs = ms;
  }

  async settle(): Promise<void> {
    this.#store();
    await this.#stored;
  }

  /** Returns the Sparkplug nodes and devices whose birth message is missing, if the owner has selected any of their values. */
  takeUnborn(): string[] {
    return this.#sparkplug.takeUnborn().filter((name) => this.#picks.concern(name));
  }

  /**
   * Call this when a connection has ended or an attempt has failed.
   * It stores the remaining readings, because a broker does not repeat messages with QoS 0.
   */
  async end(): Promise<void> {
    if (this.#aliveMs === null) return;
    try {
      this.#decoder.reset(this.#opened().sink);
      await this.settle();
      this.#holding.loseAll(this.#opened().batch);
      await this.settle();
      this.#offlineSinceMs = this.#aliveMs;
    } catch (error) {
      this.#holding.loseAll();
      this.#offlineSinceMs = this.#journal.lastArrivalMs ?? this.#offlineSinceMs ?? this.#aliveMs;
      throw error;
    } finally {
      this.#aliveMs = null;
      this.#stored = Promise.resolve();
    }
  }

  /** Like `end`, but for a replay, which cannot wait for the disk between two connections. */
  disconnected(): void {
    if (this.#aliveMs === null) return;
    const { batch, sink } = this.#opened();
    this.#decoder.reset(sink);
    this.#holding.loseAll(batch);
    this.#offlineSinceMs = this.#aliveMs;
    this.#aliveMs = null;
  }

  #opened() {
    if (this.#open === null) {
      const batch = this.#journal.batch();
      const setAside: ChangeSink['setAside'] = (reason, about) => {
        if (about === undefined || !keepsMessage(reason)) return batch.setAside(reason, about);
        batch.keepBack(reason, about);
        this.#unclear.push([reason, about.series]);
      };
      this.#open = { batch, sink: this.#picks.into({ ...this.#holding.into(batch), setAside }) };
    }
    return this.#open;
  }

  #store(): void {
    const batch = this.#open?.batch;
    this.#open = null;
    if (batch === undefined) return;
    const stored = (async () => this.#journal.store(batch))();
    this.#stored = Promise.all([this.#stored, stored]).then(this.#kept.takeChanges());
    this.#stored.catch(() => undefined); // the next call of `settle` throws the error
  }
}

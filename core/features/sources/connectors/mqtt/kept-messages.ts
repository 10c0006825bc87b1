/**
 * Keeps the messages whose sensor is unclear, until a rule or further messages settle it (docs/spec/messages.md).
 * They are saved in the journal's file `kept`, together with what the decoder has learnt about ids.
 */

import type { Message } from '../../../../dataset/readings/machine-readings.ts';
import type { KnownId } from '../../../../dataset/readings/messages/ids.ts';
import type { When } from '../../../../dataset/readings/messages/times.ts';
import type { SetAside } from '../../../../dataset/readings/readings.ts';
import { decodeCbor } from '../../../../platform/system/cbor.ts';
import type { JournalLocation } from '../../journal/segment.ts';
import { RecordFile } from '../record-file.ts';

export const KEPT_BYTES_MAX = 16 * 2 ** 20;
const OVERHEAD_BYTES = 200;
const IDS_MAX = 20_000;

export interface KeptMessage {
  readonly message: Message;
  readonly arrival: When;
  /** The problems that were reported for the message. */
  readonly problems: readonly (readonly [reason: SetAside, series: string])[];
}

interface Entries {
  readonly messages: KeptMessage[];
  readonly ids: [key: string, known: KnownId][];
}

export class KeptMessages {
  readonly ids = new Map<string, KnownId>();
  readonly #messages = new Set<KeptMessage>();
  #file: RecordFile | undefined;
  #unsaved: Entries = { messages: [], ids: [] };
  #bytes = 0;
  #needsRewrite = false;

  /** An instance that is not opened this way saves nothing. @throws AppError `DISK_*` */
  static async open(location: JournalLocation): Promise<KeptMessages> {
    const kept = new KeptMessages();
    kept.#file = new RecordFile(location, 'kept');
    for (const plain of (await kept.#file.load()) ?? []) {
      const { messages, ids } = decodeCbor(plain) as Entries;
      for (const message of messages) kept.add(message);
      for (const [key, known] of ids) kept.learn(key, known);
    }
    kept.#unsaved = { messages: [], ids: [] };
    return kept;
  }

  get messages(): KeptMessage[] {
    return [...this.#messages];
  }

  /** Returns the oldest messages, which are dropped to make room. */
  add(kept: KeptMessage): KeptMessage[] {
    this.#messages.add(kept);
    this.#unsaved.messages.push(kept);
    this.#bytes += sizeOf(kept);
    const dropped: KeptMessage[] = [];
    for (const oldest of this.#messages) {
      if (this.#bytes <= KEPT_BYTES_MAX) break;
      this.#forget(oldest);
      dropped.push(oldest);
    }
    return dropped;
  }

  remove(kept: KeptMessage): void {
    this.#forget(kept);
    this.#needsRewrite = true;
  }

  learn(key: string, known: KnownId): void {
    this.ids.set(key, known);
    this.#unsaved.ids.push([key, known]);
    if (this.ids.size > IDS_MAX) this.ids.delete(this.ids.keys().next().value as string);
  }

  /** Returns a function that saves the changes so far. Call it once the readings of the removed messages are on disk. */
  takeChanges(): () => Promise<void> {
    const file = this.#file;
    const added = this.#unsaved;
    const needsRewrite = this.#needsRewrite;
    this.#unsaved = { messages: [], ids: [] };
    this.#needsRewrite = false;
    if (file === undefined || (!needsRewrite && added.messages.length + added.ids.length === 0)) return async () => undefined;
    if (!needsRewrite && file.size > 0 && file.size < 4 * KEPT_BYTES_MAX) return async () => file.append(added);
    const all: Entries = { messages: this.messages, ids: [...this.ids] };
    return () => file.replace([all]);
  }

  #forget(kept: KeptMessage): void {
    if (this.#messages.delete(kept)) this.#bytes -= sizeOf(kept);
  }
}

function sizeOf({ message, problems }: KeptMessage): number {
  return OVERHEAD_BYTES + message.topic.length + message.payload.length + problems.reduce((sum, [, series]) => sum + series.length, 0);
}

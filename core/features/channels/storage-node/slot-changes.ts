/**
 * Remembers which of a pseudonym's slots have changed, so a member need not download its whole list again (docs/spec/channels.md#slots).
 * Each pseudonym has its own counters, because a common one would reveal the messages of other members.
 * Nothing here is stored. After a restart, cursors differ, and each member lists its slots once more.
 */
import { EventEmitter } from 'node:events';
import { type Hex, toHex } from '../../../base/bytes.ts';
import type { Random } from '../../../base/ports.ts';
import { PAGE_SLOTS, type SlotAddress, slotKey } from '../rules/slots.ts';

interface ChangeLog {
  readonly id: string;
  /** The number of each slot's last change, by the slot's key, oldest first. Removed slots stay in it. */
  readonly changes: Map<string, number>;
  readonly sizeMax: number;
  count: number;
}

const SPARE_ENTRIES = 256;

export class SlotChanges {
  readonly marker = 'slots';
  readonly #random: Random;
  readonly #keysOf: (pseudonym: Hex) => string[];
  readonly #logs = new Map<Hex, ChangeLog>();
  readonly #events = new EventEmitter().setMaxListeners(0);

  constructor(random: Random, keysOf: (pseudonym: Hex) => string[]) {
    this.#random = random;
    this.#keysOf = keysOf;
  }

  /** Calls `listener` when somebody else changes one of the pseudonym's slots. Returns a function that stops this. */
  onChange(pseudonym: Hex, listener: () => void): () => void {
    this.#events.on(pseudonym, listener);
    return () => void this.#events.off(pseudonym, listener);
  }

  /** Records that a slot was filled or removed. `actor` is the pseudonym that asked for this, and needs no notification. */
  record(slot: SlotAddress, actor: Hex | null): void {
    for (const pseudonym of [slot.sender, slot.recipient]) {
      this.#append(pseudonym, slotKey(slot));
      if (pseudonym !== actor) this.#events.emit(pseudonym);
    }
  }

  /** Returns the keys of the next slots that have changed after `cursor`. An unknown cursor starts the list again. */
  after(pseudonym: Hex, cursor: string): { keys: string[]; cursor: string; isReset: boolean; hasMore: boolean } {
    const log = this.#logs.get(pseudonym) ?? this.#startLog(pseudonym);
    const [id, position] = cursor.split('-');
    const isReset = id !== log.id || !/^\d{1,15}$/.test(position ?? '');
    let last = isReset ? 0 : Number(position);
    const keys: string[] = [];
    for (const [key, change] of log.changes) {
      if (change <= last) continue;
      last = change;
      if (keys.push(key) === PAGE_SLOTS) break;
    }
    return { keys, cursor: `${log.id}-${last}`, isReset, hasMore: last < log.count };
  }

  #append(pseudonym: Hex, key: string): void {
    const log = this.#logs.get(pseudonym);
    if (log === undefined) return;
    log.changes.delete(key);
    log.changes.set(key, ++log.count);
    // Dropping the log forgets the removed slots. It has doubled by now, so the new list costs about as much as those changes did.
    if (log.changes.size > log.sizeMax) this.#logs.delete(pseudonym);
  }

  #startLog(pseudonym: Hex): ChangeLog {
    const changes = new Map(this.#keysOf(pseudonym).map((key, index) => [key, index + 1]));
    const log = { id: this.#newId(), changes, count: changes.size, sizeMax: 2 * changes.size + SPARE_ENTRIES };
    this.#logs.set(pseudonym, log);
    return log;
  }

  #newId(): string {
    return toHex(this.#random.bytes(6)).slice(2);
  }
}

/**
 * Stores the messages that wait at a storage node (docs/spec/channels.md). They have a database of their own, which is neither copied to other
 * nodes nor backed up, because a sender repeats what is lost. Invariant: a slot is listed only when it is complete and matches its tag.
 */
import { createHash } from 'node:crypto';
import type { DatabaseSync, SQLInputValue } from 'node:sqlite';
import { AppError } from '../../../base/app-error.ts';
import type { Hex } from '../../../base/bytes.ts';
import type { Random } from '../../../base/ports.ts';
import { inTransaction, openServiceDatabase } from '../../../platform/home/service-database.ts';
import { PIECE_BYTES, SLOT_LIFETIME_MS, type Slot, type SlotPage, slotKey, tagOfHashes } from '../rules/slots.ts';
import { SlotChanges } from './slot-changes.ts';

/** What each slot is charged for its row and indexes. */
export const SLOT_OVERHEAD_BYTES = 1024;
/** An unfinished message is removed after this time without a further piece. */
const STALLED_MS = 3_600_000;
/** The file keeps this many free pages (16 MiB), so single messages that come and go do not change the disk's free space. */
const SPARE_PAGES = 4096;

const slotTables = `
CREATE TABLE slot (
  id INTEGER PRIMARY KEY,
  key TEXT NOT NULL UNIQUE,
  kind TEXT NOT NULL,
  name TEXT NOT NULL,
  sender TEXT NOT NULL,
  recipient TEXT NOT NULL,
  listing_id TEXT NOT NULL,
  offer_id TEXT NOT NULL,
  bytes INTEGER NOT NULL,
  tag TEXT NOT NULL,
  received INTEGER NOT NULL,
  stored_ms INTEGER NOT NULL
) STRICT;
CREATE INDEX slot_of_sender ON slot (sender, recipient, kind, listing_id);
CREATE INDEX slot_of_recipient ON slot (recipient);
CREATE TABLE piece (
  slot INTEGER NOT NULL REFERENCES slot ON DELETE CASCADE,
  position INTEGER NOT NULL,
  hash BLOB NOT NULL,
  content BLOB NOT NULL,
  PRIMARY KEY (slot, position)
) STRICT;
CREATE TABLE slot_usage (sender TEXT, kind TEXT, slots INTEGER, bytes INTEGER, PRIMARY KEY (sender, kind)) STRICT, WITHOUT ROWID;
CREATE TRIGGER slot_added AFTER INSERT ON slot BEGIN
  INSERT INTO slot_usage VALUES (new.sender, new.kind, 1, 0) ON CONFLICT DO UPDATE SET slots = slots + 1;
END;
CREATE TRIGGER slot_grown AFTER UPDATE OF received ON slot BEGIN
  UPDATE slot_usage SET bytes = bytes + new.received - old.received WHERE sender = new.sender AND kind = new.kind;
END;
CREATE TRIGGER slot_removed AFTER DELETE ON slot BEGIN
  UPDATE slot_usage SET slots = slots - 1, bytes = bytes - old.received WHERE sender = old.sender AND kind = old.kind;
END`;

const slotColumns = 'kind, name, sender, recipient, offer_id AS offerId, bytes, tag';

/** A slot with the listing of its offer. All keys of one machine have the same listing. */
export type ChannelSlot = Slot & { readonly listingId: Hex };
export type StoredSlot = ChannelSlot & { readonly id: number; readonly received: number };
type SlotUsage = Readonly<Record<'slots' | 'bytes', number>>;

/** Where the operator's program reads what each sender keeps at a storage node. */
export const slotUsage = {
  fileName: 'slots.sqlite',
  query: `SELECT sender AS owner, bytes + slots * ${SLOT_OVERHEAD_BYTES} AS bytes FROM slot_usage`,
};

export class SlotStore {
  readonly changes: SlotChanges;
  readonly #database: DatabaseSync;

  constructor(home: string, random: Random) {
    const database = openServiceDatabase(home, slotUsage.fileName, [slotTables]);
    // A power cut may lose the last messages, which their senders then repeat. That saves a flush for each message.
    database.exec('PRAGMA synchronous = NORMAL; PRAGMA temp_store = MEMORY');
    if (database.prepare('PRAGMA auto_vacuum').get()?.auto_vacuum === 0) database.exec('PRAGMA auto_vacuum = INCREMENTAL; VACUUM');
    const keys = database.prepare('SELECT key FROM slot WHERE (sender = ? OR recipient = ?) AND received = bytes ORDER BY id');
    this.#database = database;
    this.changes = new SlotChanges(random, (pseudonym) => keys.all(pseudonym, pseudonym).map(({ key }) => String(key)));
  }

  close(): void {
    this.#database.close();
  }

  /** Returns a slot, even if it is unfinished. */
  find(key: string): StoredSlot | undefined {
    return this.#select('key = ?', key)[0];
  }

  /** Returns the other slots of the same kind and channel, oldest first. */
  siblingsOf(slot: ChannelSlot): StoredSlot[] {
    const { sender, recipient, kind, listingId, name } = slot;
    return this.#select(
      'sender = ? AND recipient = ? AND kind = ? AND listing_id = ? AND name != ?',
      sender,
      recipient,
      kind,
      listingId,
      name,
    );
  }

  countBetween({ sender, recipient, kind }: Slot): number {
    const count = this.#database.prepare('SELECT COUNT(*) AS slots FROM slot WHERE sender = ? AND recipient = ? AND kind = ?');
    return Number(count.get(sender, recipient, kind)?.slots);
  }

  usageOf(sender: string, kind?: Slot['kind']): SlotUsage {
    return this.#usage('sender = ? AND kind = IFNULL(?, kind)', sender, kind ?? null);
  }

  totals(): SlotUsage {
    return this.#usage('TRUE');
  }

  bytesOf(sender: string): number {
    return this.usageOf(sender).bytes;
  }

  totalBytes(): number {
    return this.totals().bytes;
  }

  fileBytes(): number {
    return Number(this.#database.prepare('SELECT page_count * page_size AS bytes FROM pragma_page_count, pragma_page_size').get()?.bytes);
  }

  /**
   * Stores the next piece of a message. The first piece replaces the slot's earlier message.
   * @throws AppError `PROXY_UPLOAD_DIGEST_MISMATCH`, and then changes nothing
   */
  addPiece(slot: ChannelSlot, position: number, content: Uint8Array, nowMs: number): void {
    const database = this.#database;
    const { kind, name, sender, recipient, listingId, offerId, bytes, tag } = slot;
    const key = slotKey(slot);
    const received = position * PIECE_BYTES + content.length;
    inTransaction(database, () => {
      if (position === 0) {
        database.prepare('DELETE FROM slot WHERE key = ?').run(key);
        database
          .prepare('INSERT INTO slot VALUES (NULL, ?, ?, ?, ?, ?, ?, ?, ?, ?, 0, 0)')
          .run(key, kind, name, sender, recipient, listingId, offerId, bytes, tag);
      }
      const grow = database.prepare('UPDATE slot SET received = ?, stored_ms = ? WHERE key = ? RETURNING id');
      const id = Number(grow.get(received, Math.floor(nowMs), key)?.id);
      database.prepare('INSERT INTO piece VALUES (?, ?, ?, ?)').run(id, position, createHash('sha256').update(content).digest(), content);
      if (received === bytes) this.#requireTag(id, tag);
    });
    if (position === 0 || received === bytes) this.changes.record(slot, sender);
  }

  piece({ id }: StoredSlot, position: number): Uint8Array | undefined {
    const row = this.#database.prepare('SELECT content FROM piece WHERE slot = ? AND position = ?').get(id, position);
    return row?.content as Uint8Array | undefined;
  }

  /** Removes a slot. `actor` is the pseudonym that has asked for it. */
  remove(slot: Slot, actor: Hex | null): void {
    const { changes } = this.#database.prepare('DELETE FROM slot WHERE key = ? AND tag = ?').run(slotKey(slot), slot.tag);
    if (changes > 0) this.changes.record(slot, actor);
  }

  page(pseudonym: Hex, cursor: string): SlotPage {
    const { keys, ...position } = this.changes.after(pseudonym, cursor);
    const find = this.#database.prepare(`SELECT ${slotColumns} FROM slot WHERE key = ? AND received = bytes`);
    const page: SlotPage = { version: 2, slots: [], removed: [], ...position };
    for (const key of keys) {
      const slot = find.get(key) as Slot | undefined;
      if (slot !== undefined) page.slots.push(slot);
      else if (!page.isReset) page.removed.push(key);
    }
    return page;
  }

  removeExpired(nowMs: number, signal: AbortSignal): Promise<void> {
    return this.#removeAll(this.#select('stored_ms < IIF(received = bytes, ?, ?)', nowMs - SLOT_LIFETIME_MS, nowMs - STALLED_MS), signal);
  }

  removeSentBy(sender: Hex, signal: AbortSignal): Promise<void> {
    return this.#removeAll(this.#select('sender = ?', sender), signal);
  }

  /** Members' requests are handled between two removals. */
  async #removeAll(slots: readonly Slot[], signal: AbortSignal): Promise<void> {
    for (const slot of slots) {
      if (signal.aborted) return;
      this.remove(slot, null);
      await new Promise(setImmediate);
    }
    await this.shrink();
  }

  /** Returns the file's free pages to the disk. A sender may reuse the room of a removed message, so that room must really be free. */
  async shrink(): Promise<void> {
    while (this.#database.isOpen && Number(this.#database.prepare('PRAGMA freelist_count').get()?.freelist_count) > 2 * SPARE_PAGES) {
      this.#database.exec(`PRAGMA incremental_vacuum(${SPARE_PAGES}); PRAGMA wal_checkpoint(TRUNCATE)`);
      await new Promise(setImmediate);
    }
  }

  #requireTag(id: number, tag: Hex): void {
    const pieces = this.#database.prepare('SELECT hash FROM piece WHERE slot = ? ORDER BY position').all(id);
    if (tagOfHashes(pieces.map(({ hash }) => hash as Uint8Array)) === tag) return;
    throw new AppError('PROXY_UPLOAD_DIGEST_MISMATCH', {
      what: 'The message does not match the hash that was announced for it.',
      consequence: 'The message was not stored.',
      remedy: 'Try again.',
    });
  }

  #select(condition: string, ...values: SQLInputValue[]): StoredSlot[] {
    const query = `SELECT id, ${slotColumns}, listing_id AS listingId, received FROM slot WHERE ${condition} ORDER BY id`;
    return this.#database.prepare(query).all(...values) as unknown as StoredSlot[];
  }

  #usage(condition: string, ...values: SQLInputValue[]): SlotUsage {
    const query = `SELECT TOTAL(slots) AS slots, TOTAL(bytes + slots * ${SLOT_OVERHEAD_BYTES}) AS bytes FROM slot_usage WHERE ${condition}`;
    return this.#database.prepare(query).get(...values) as SlotUsage;
  }
}

/**
 * Keeps a source's undecoded input in an encrypted file while the source waits for the date (date-wait.ts), so that the sender can get its
 * acknowledgement. When the wait ends, the input is replayed into the journal, and the file is deleted.
 *
 * The file is a list of records, each with a length of 4 bytes. A record has the time of its boot by the clock that stamped it. The last
 * record of each boot has the best known time of that boot, and the difference corrects the earlier records.
 */
import { closeSync, fdatasyncSync, ftruncateSync, openSync, writeSync } from 'node:fs';
import { readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { deserialize } from 'node:v8';
import type { Hex } from '../../../base/bytes.ts';
import { UPTIME_ERROR_MS } from '../../../base/clock-jump.ts';
import { unlessMissing, writeFailure, writeFileAtomically, writing } from '../../../platform/system/atomic-file.ts';
import { decodeCbor, encodeCbor } from '../../../platform/system/cbor.ts';
import { openBytes, sealBytes } from '../../../platform/system/keyed-file.ts';
import type { JournalLocation } from '../journal/segment.ts';
import type { DateWait } from './date-wait.ts';

interface SpoolRecord<Item> {
  readonly bootId: string;
  readonly bootMs: number;
  readonly items: readonly Item[];
}

/** An item, and the correction that must be added to its times. */
export type Spooled<Item> = readonly [item: Item, stepMs: number];
/** Must pass all items to the journal before it returns, and resolve when they are on disk. */
type Replay<Item> = (items: readonly Spooled<Item>[]) => Promise<unknown>;

/** After a restart, an item's `Buffer` comes back as a `Uint8Array`. */
export class Spool<Item> {
  readonly #path: string;
  readonly #key: Hex;
  readonly #wait: DateWait;
  readonly #records: SpoolRecord<Item>[] = [];
  #unsaved: Item[] = [];
  #size = 0;

  constructor({ folder, key }: JournalLocation, wait: DateWait) {
    this.#path = join(folder, 'spool');
    this.#key = key;
    this.#wait = wait;
  }

  /**
   * Loads what an earlier process has left, and replays everything when the wait ends. If a later replay fails, its rejection ends the
   * source's process. The file stays, so the next start repeats the replay and reports the error.
   * @throws AppError `DISK_*`, and the errors of `replay` if there is no wait
   */
  async open(replay: Replay<Item>): Promise<void> {
    const bytes = await writing(this.#path, () => readFile(this.#path).catch(unlessMissing));
    if (bytes !== undefined) this.#load(bytes);
    else if (this.#wait.isWaiting()) await writeFileAtomically(this.#path, new Uint8Array());
    else return;
    if (this.#wait.isWaiting()) this.#wait.onEnd(() => void this.#release(replay));
    else await this.#release(replay);
  }

  add(item: Item): void {
    this.#unsaved.push(item);
  }

  /** Writes the added items to disk. After a failure they are dropped, and the caller must not acknowledge them. @throws AppError `DISK_*` */
  save(): void {
    if (this.#unsaved.length === 0) return;
    const items = this.#unsaved;
    this.#unsaved = [];
    this.#append(this.#wait.bootMs, items);
  }

  async #release(replay: Replay<Item>): Promise<void> {
    this.save();
    // Save the step first. A replay that is repeated after a crash then gives the same times, and such duplicates are harmless.
    const bootMs = this.#wait.bootMs + this.#wait.stepMs;
    const last = this.#records.at(-1);
    if (last?.bootId === this.#wait.bootId && bootMs - last.bootMs > UPTIME_ERROR_MS) this.#append(bootMs, []);
    const records = this.#records.splice(0);
    const boots = new Map(records.map((record) => [record.bootId, record.bootMs]));
    const items = records.flatMap((record) => {
      const stepMs = Math.round((boots.get(record.bootId) as number) - record.bootMs);
      return record.items.map((item) => [item, stepMs] as const);
    });
    await replay(items);
    await writing(this.#path, () => rm(this.#path));
  }

  /** Stops at a record that a power cut has torn. That record was never acknowledged. */
  #load(bytes: Buffer): void {
    while (this.#size + 4 < bytes.length) {
      const start = this.#size + 4;
      const end = start + bytes.readUInt32LE(this.#size);
      const plain = end > start && end <= bytes.length ? openBytes(this.#key, bytes.subarray(start, end)) : undefined;
      if (plain === undefined) break;
      this.#records.push(decodeRecord(plain) as SpoolRecord<Item>);
      this.#size = end;
    }
    this.#wait.countHeld(this.#size);
  }

  #append(bootMs: number, items: readonly Item[]): void {
    const record = { bootId: this.#wait.bootId, bootMs, items };
    const bytes = Buffer.concat([Buffer.alloc(4), sealBytes(this.#key, encodeCbor(record))]);
    bytes.writeUInt32LE(bytes.length - 4);
    let file: number | undefined;
    try {
      file = openSync(this.#path, 'r+');
      ftruncateSync(file, this.#size);
      for (let at = 0; at < bytes.length;) at += writeSync(file, bytes, at, bytes.length - at, this.#size + at);
      fdatasyncSync(file);
    } catch (error) {
      throw writeFailure(this.#path, error);
    } finally {
      if (file !== undefined) closeSync(file);
    }
    this.#records.push(record);
    this.#size += bytes.length;
    this.#wait.countHeld(bytes.length);
  }
}

/** Up to 0.7.0, a record is in V8's format: the byte 0xff, with which no CBOR begins, the format's version, and the value. */
function decodeRecord(plain: Uint8Array): unknown {
  if (plain[0] !== 0xff) return decodeCbor(plain);
  // Electron 46 writes version 16, which Node 26 refuses. It differs from version 15 only for buffers of 4 GiB or more.
  return deserialize(plain[1] === 16 ? plain.with(1, 15) : plain);
}

/**
 * Keeps a source's undecoded input in an encrypted file while the source waits for the date (date-wait.ts), so that the sender can get its
 * acknowledgement. When the wait ends, the input is replayed into the journal, and the file is deleted.
 *
 * The file is a list of records. A record has the time of its boot by the clock that stamped it. The last
 * record of each boot has the best known time of that boot, and the difference corrects the earlier records.
 */
import { deserialize } from 'node:v8';
import { UPTIME_ERROR_MS } from '../../../base/clock-jump.ts';
import { decodeCbor } from '../../../platform/system/cbor.ts';
import type { JournalLocation } from '../journal/segment.ts';
import type { DateWait } from './date-wait.ts';
import { RecordFile } from './record-file.ts';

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
  readonly #file: RecordFile;
  readonly #wait: DateWait;
  readonly #records: SpoolRecord<Item>[] = [];
  #unsaved: Item[] = [];

  constructor(location: JournalLocation, wait: DateWait) {
    this.#file = new RecordFile(location, 'spool');
    this.#wait = wait;
  }

  /**
   * Loads what an earlier process has left, and replays everything when the wait ends. If a later replay fails, its rejection ends the
   * source's process. The file stays, so the next start repeats the replay and reports the error.
   * @throws AppError `DISK_*`, and the errors of `replay` if there is no wait
   */
  async open(replay: Replay<Item>): Promise<void> {
    const records = await this.#file.load();
    if (records === undefined && !this.#wait.isWaiting()) return;
    if (records === undefined) await this.#file.replace([]);
    for (const plain of records ?? []) this.#records.push(decodeRecord(plain) as SpoolRecord<Item>);
    this.#wait.countHeld(this.#file.size);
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
    await this.#file.remove();
  }

  #append(bootMs: number, items: readonly Item[]): void {
    const record = { bootId: this.#wait.bootId, bootMs, items };
    const { size } = this.#file;
    this.#file.append(record);
    this.#records.push(record);
    this.#wait.countHeld(this.#file.size - size);
  }
}

/** Up to 0.7.0, a record is in V8's format: the byte 0xff, with which no CBOR begins, the format's version, and the value. */
function decodeRecord(plain: Uint8Array): unknown {
  if (plain[0] !== 0xff) return decodeCbor(plain);
  // Electron 46 writes version 16, which Node 26 refuses. It differs from version 15 only for buffers of 4 GiB or more.
  return deserialize(plain[1] === 16 ? plain.with(1, 15) : plain);
}

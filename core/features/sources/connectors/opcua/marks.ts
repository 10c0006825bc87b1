/**
 * Remembers the progress of an OPC UA source in an encrypted file. Each variable has a *mark*, which says what time range has been
 * recorded, and which gaps are still missing from the journal, the source's store of readings. All times are the machine's, in nanoseconds.
 * Invariant: `known` and `gaps` change only after the readings are on disk. If the file is outdated or lost, some readings are read twice.
 */

import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { createQueue } from '../../../../base/task-queue.ts';
import { NS_PER_MS } from '../../../../dataset/readings/readings.ts';
import { clearPartialFiles, unlessMissing, writeFileAtomically } from '../../../../platform/system/atomic-file.ts';
import { openBytes, sealBytes } from '../../../../platform/system/keyed-file.ts';
import type { JournalLocation } from '../../journal/segment.ts';
import type { Moment, Variable } from './variables.ts';

const GAPS_MAX = 16;
const SAVE_MS = 5000;

/** A time range whose readings may be missing. Both ends are exclusive. */
export interface Gap {
  afterNs: bigint;
  beforeNs: bigint;
}

/** A variable's latest live value and its time, even if the value was rejected. It is used to detect wrong timestamps. */
export interface TimeState {
  readonly atNs: bigint;
  /** The value itself if it is a number, and otherwise its hash. */
  readonly value: number | string;
  readonly choice: string | undefined;
  readonly fault?: 'frozen-time' | 'time-ahead' | 'time-behind';
}

export interface Mark {
  readonly name: string;
  /** Every reading from `firstNs` to `lastNs` is in the journal or in a gap. Null before the first reading. */
  known: { firstNs: bigint; lastNs: bigint } | null;
  /** Oldest first. */
  gaps: Gap[];
  time?: TimeState;
}

export const nsOf = ({ ms, ns }: Moment) => BigInt(ms) * NS_PER_MS + BigInt(ns);

export class Marks {
  readonly #location: JournalLocation;
  readonly #marks: Map<string, Mark>;
  readonly #mutex = createQueue();
  #saved = { text: '', atMs: Number.NEGATIVE_INFINITY };

  private constructor(location: JournalLocation, marks: [string, Mark][]) {
    this.#location = location;
    this.#marks = new Map(marks);
  }

  static async open(location: JournalLocation): Promise<Marks> {
    await clearPartialFiles(location.folder);
    const sealed = await readFile(join(location.folder, 'variables')).catch(unlessMissing);
    const plain = sealed ? openBytes(location.key, sealed) : undefined;
    const revive = (key: string, value: string) => (key.endsWith('Ns') ? BigInt(value) : value);
    const stored: [string, Mark][] = plain ? JSON.parse(Buffer.from(plain).toString(), revive) : [];
    return new Marks(location, stored);
  }

  of({ series: { name, origin } }: Variable): Mark {
    return this.#marks.getOrInsertComputed(origin, () => ({ name, known: null, gaps: [] }));
  }

  nameOf(origin: string): string | undefined {
    return this.#marks.get(origin)?.name;
  }

  /** Deletes the marks of all variables that are not in `origins`. An origin is the lasting id of the variable behind a series. */
  retain(origins: ReadonlySet<string>): void {
    for (const origin of this.#marks.keys()) if (!origins.has(origin)) this.#marks.delete(origin);
  }

  /** Saves every few seconds, or at once if it `isUrgent`. @throws AppError `DISK_*` */
  save(isUrgent = false): Promise<void> {
    return this.#mutex(async () => {
      if (!isUrgent && performance.now() - this.#saved.atMs < SAVE_MS) return;
      const text = JSON.stringify([...this.#marks], (_, value) => (typeof value === 'bigint' ? String(value) : value));
      if (text !== this.#saved.text)
        await writeFileAtomically(join(this.#location.folder, 'variables'), sealBytes(this.#location.key, Buffer.from(text)));
      this.#saved = { text, atMs: performance.now() };
    });
  }
}

/** Notes that the user wants the readings from `fromNs` on. */
export function requestPastFrom(mark: Mark, fromNs: bigint): void {
  mark.known ??= { firstNs: fromNs, lastNs: fromNs - 1n };
  if (fromNs >= mark.known.firstNs) return;
  mark.gaps.unshift({ afterNs: fromNs - 1n, beforeNs: mark.known.firstNs });
  mark.known.firstNs = fromNs;
}

/** Notes that readings may be missing between the last one and `beforeNs`. */
export function addGapUntil({ known, gaps }: Mark, beforeNs: bigint): void {
  if (known === null || beforeNs <= known.lastNs + 1n) return;
  const newest = gaps.at(-1);
  if (newest === undefined || (newest.beforeNs <= known.lastNs && gaps.length < GAPS_MAX)) gaps.push({ afterNs: known.lastNs, beforeNs });
  else if (beforeNs > newest.beforeNs) newest.beforeNs = beforeNs;
}

/** Notes that a reading is on disk. */
export function advanceMark(mark: Mark, ns: bigint): void {
  mark.known ??= { firstNs: ns, lastNs: ns };
  if (ns > mark.known.lastNs) mark.known.lastNs = ns;
}

/**
 * Whether a timestamp is within the bounds that the journal accepts. A reading from a wrong clock is rejected, and must not advance a mark.
 */
export const isPlausible = ({ ms }: Moment) => ms >= Date.UTC(1971, 0) && ms <= Date.now() + 5 * 60_000;

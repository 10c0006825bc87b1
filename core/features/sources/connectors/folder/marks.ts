/**
 * Remembers the progress of a source that reads data files from a folder. For each file, a *mark* says how far the file has been read, and
 * which series and time range it contained. The marks are saved in an encrypted file in the folder of the journal, the source's store of
 * readings. A file inside an archive has the name `ARCHIVE/MEMBER`.
 */

import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { LocalizedText } from '../../../../base/sentence.ts';
import type { ImportOptions } from '../../../../dataset/import/options.ts';
import type { About } from '../../../../dataset/readings/readings.ts';
import { unlessMissing, writeFileAtomically } from '../../../../platform/system/atomic-file.ts';
import { openBytes, sealBytes } from '../../../../platform/system/keyed-file.ts';
import type { JournalLocation } from '../../journal/segment.ts';
import type { Notation } from './notation.ts';

/** We keep the marks of this many files that were removed from the folder, so that new files can still be compared with them. */
const GONE_MAX = 1000;
/** Only this many of the latest files keep their `assumptions`. */
const ASSUMING_MAX = 3;

/**
 * A summary of a file's content: its time range, its series, and how it was parsed. `subject` is the file's name without ending and dates.
 */
export interface Stretch {
  readonly subject: string;
  readonly preset?: string | undefined;
  readonly fromMs: number;
  readonly toMs: number;
  /** The mean time between rows. */
  readonly stepMs: number;
  readonly series: readonly string[];
  /** The columns with quality codes of OPC Classic. */
  readonly classic: readonly string[];
  /** The file's date order and decimal marks. */
  readonly notation?: Notation;
  /** The number of bad values. */
  readonly bad?: number;
  /** The columns that looked like machine names, but proved to count samples or phases. */
  readonly steps?: readonly string[];
  /** How a row of factors applies. */
  readonly factors?: ImportOptions['factors'];
}

/**
 * How far one file has been read. The rows up to `line` are in the journal.
 * They are part of the file's first `length` bytes, whose hash is `sha256`, or they are its `lastRow`.
 * Marks stay on disk as they were written, so an optional field may be missing from any of them.
 */
export interface FileMark {
  /** The size and time of the file when it was read to its end. Empty if the reading was interrupted. */
  readonly version: string;
  readonly length: number;
  readonly sha256: string;
  readonly line: number;
  /** The hash of the line after these bytes, if it was read without its line break. Empty if that line is blank. */
  readonly lastRow?: string | undefined;
  /** The release of Vouchsafe whose reading of the file agrees with the stored rows (continuity.ts). */
  readonly release?: string;
  /** Set while today's reading of the file disagrees with the stored rows. */
  readonly difference?: About | undefined;
  /** What the importer has assumed without an answer. */
  readonly assumptions?: readonly LocalizedText[] | undefined;
  /**
   * The owner can decide to split a series by machine, and the file must then be read again.
   * This is a checksum of those decisions when the file was read.
   */
  readonly splits?: number;
  readonly stretch?: Stretch;
  readonly isGone?: true;
}

export class Marks {
  readonly #location: JournalLocation;
  readonly #marks = new Map<string, FileMark>();
  /**
   * Interns the lists of series, because thousands of files share a few lists.
   * The saved JSON has each list once, and then refers to it by number.
   */
  readonly #lists = new Map<string, readonly string[]>();
  #isChanged = false;

  constructor(location: JournalLocation) {
    this.#location = location;
  }

  async load(): Promise<void> {
    // Do not start with empty marks after a read error. The marks of removed files could not be rebuilt.
    const sealed = await readFile(this.#path).catch(unlessMissing);
    const plain = sealed && openBytes(this.#location.key, sealed);
    if (!plain) return;
    const lists: unknown[] = [];
    const entries = JSON.parse(Buffer.from(plain).toString(), (key, value) => {
      if (key !== 'series' || typeof value === 'string') return value;
      if (typeof value === 'number') return lists[value];
      lists.push(value);
      this.#lists.set(value.join('\n'), value);
      return value;
    });
    for (const [name, mark] of entries) this.#marks.set(name, mark);
  }

  async save(): Promise<void> {
    if (!this.#isChanged) return;
    const numbers = new Map<unknown, number>();
    const text = JSON.stringify([...this.#marks], (key, value) => {
      if (key !== 'series' || !Array.isArray(value) || numbers.has(value)) return numbers.get(value) ?? value;
      numbers.set(value, numbers.size);
      return value;
    });
    for (const [key, list] of this.#lists) if (!numbers.has(list)) this.#lists.delete(key);
    await writeFileAtomically(this.#path, sealBytes(this.#location.key, Buffer.from(text)));
    this.#isChanged = false;
  }

  /** All marks, including those of removed files. The most recently added comes last. */
  get all(): [name: string, mark: FileMark][] {
    return [...this.#marks];
  }

  get(name: string): FileMark | undefined {
    const mark = this.#marks.get(name);
    return mark?.isGone ? undefined : mark;
  }

  set(name: string, mark: FileMark): void {
    const { stretch } = mark;
    const shared = stretch && { ...stretch, series: this.#lists.getOrInsert(stretch.series.join('\n'), stretch.series) };
    this.#marks.set(name, shared ? { ...mark, stretch: shared } : mark);
    const others = mark.assumptions?.length ? this.all.filter(([other, { assumptions }]) => other !== name && assumptions?.length) : [];
    for (const [other, its] of others.slice(0, 1 - ASSUMING_MAX)) this.#marks.set(other, { ...its, assumptions: undefined });
    this.#isChanged = true;
  }

  filesWith(test: (stretch: Stretch) => boolean): (Stretch & { readonly name: string })[] {
    return this.all.flatMap(([name, { stretch }]) => (stretch !== undefined && test(stretch) ? { ...stretch, name } : []));
  }

  /** Returns the summary of the most recently added file that passes the test. */
  latest(test: (stretch: Stretch) => boolean): Stretch | undefined {
    return [...this.#marks.values()].findLast(({ stretch }) => stretch !== undefined && test(stretch))?.stretch;
  }

  keepOnly(present: ReadonlyMap<string, unknown>): void {
    const gone = [...this.#marks].filter(([name]) => !present.has(name.split('/', 1)[0] as string));
    for (const [name, mark] of gone) if (!mark.isGone) this.set(name, { ...mark, isGone: true });
    for (const [name] of gone.slice(0, -GONE_MAX)) this.#marks.delete(name);
  }

  get #path(): string {
    return join(this.#location.folder, 'files');
  }
}

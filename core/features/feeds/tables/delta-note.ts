/**
 * Reads and writes the "note", a hidden JSON file in a subscriber's Delta Lake table.
 * It records which feed the table belongs to, its columns, and which periods of the feed are in which file.
 * The table's log cannot keep these facts, because other programs delete old commits.
 */
import { isDeepStrictEqual } from 'node:util';
import { z } from 'zod';
import { utf8 } from '../../../base/bytes.ts';
import { runShape } from '../../periods/rules/period-set.ts';
import { heldColumn } from './columns.ts';
import { type Content, isPeriodFile } from './data-files.ts';
import { LOG } from './delta-log.ts';
import { jsonLines } from './files.ts';
import { listingsShape } from './machine-listings.ts';
import { FilePeriods } from './machine-periods.ts';
import { notedRevisions } from './revisions.ts';
import type { StoredFile, TableStore } from './store.ts';

export const NOTE = '.vouchsafe-table';
/**
 * The note is stored twice. This copy is in the log's folder, the only one in which Trino's vacuum deletes no old files.
 * The original is outside, so it survives if the log is deleted.
 */
const COPY = `${LOG}/_vouchsafe_table`;

/** The periods of a file, as the text of `FilePeriods`. The list is only read: a user's table with one feed can have that form. */
const runsShape = z.union([z.array(runShape), z.string().refine(FilePeriods.isText)]);

const noteShape = z.object({
  version: z.literal(1),
  /** The id of the feed's listing. For a fleet (many machines in one table), it is the fleet's `tableId`. */
  listing: z.string(),
  compact: z.boolean(),
  columns: z.array(heldColumn),
  /** The row count. It is used only if the log does not record one. */
  rows: z.int().nullable(),
  /** Files that were modified up to this time have been checked. Copying a table changes all their times. */
  checkedMs: z.number(),
  /** The files whose periods cannot be derived from their names. If such a file is not listed here, its rows are read to find them. */
  files: z.record(z.string(), z.object({ sha256: z.string().nullable(), runs: runsShape })),
  /** The listings from which each machine's periods came, by the machine's key. */
  machines: z.record(z.string(), listingsShape).optional(),
  /** The fleet's setting. A fleet that is created again for this table starts with it. */
  replacesPeriods: z.boolean().optional(),
  /** The revisions that `files` hold, and those of lost periods. */
  revisions: notedRevisions.optional(),
});
export type Note = z.infer<typeof noteShape>;

/**
 * Returns the note, or its copy if the note is lost. The note comes first, because the copy in a user's table can be outdated.
 * `isIntact` is false if the two differ.
 */
export async function readNote(store: TableStore): Promise<{ readonly note: Note | undefined; readonly isIntact: boolean }> {
  const read = async (name: string) => noteShape.safeParse(jsonLines(await store.read(name))[0]).data;
  const note = await read(NOTE);
  const copy = await read(COPY);
  return { note: note ?? copy, isIntact: isDeepStrictEqual(note, copy) };
}

export async function writeNote(store: TableStore, note: Note): Promise<StoredFile> {
  const bytes = utf8(JSON.stringify(note));
  await store.write(COPY, [bytes]);
  return store.write(NOTE, [bytes]);
}

export function notedFiles(files: ReadonlyMap<string, Content>): Note['files'] {
  const noted = files.entries().filter(([name]) => !isPeriodFile(name));
  return Object.fromEntries(noted.map(([name, { sha256, periods }]) => [name, { sha256, runs: periods.text }]));
}

export function notedContents(note: Note | undefined): Map<string, Content> {
  const contents = new Map<string, Content>();
  for (const [name, { sha256, runs }] of Object.entries(note?.files ?? {})) {
    const text = typeof runs === 'string' ? runs : runs.map(([first, count]) => `:${first}:${count}`).join(' ');
    contents.set(name, { sha256, periods: new FilePeriods(text) });
  }
  return contents;
}

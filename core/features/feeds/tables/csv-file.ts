/**
 * Collects a subscription's data in one CSV file. The data arrives in *deliveries*, each with the readings of one period, such as an hour.
 * Each update replaces the file with a longer copy, because appending could let a reader see half a delivery.
 * A hidden JSON file beside it, the "note", describes the content both before and after the last replacement.
 * After a crash, the CSV file's size shows which description applies.
 */
import { randomUUID } from 'node:crypto';
import { createReadStream, existsSync } from 'node:fs';
import { chmod, constants, copyFile, readFile, rm, stat } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { z } from 'zod';
import { utf8 } from '../../../base/bytes.ts';
import { csvOf, quoted } from '../../../dataset/table/csv.ts';
import { nameWithCode, plainText, uniqueNames } from '../../../dataset/table/exported.ts';
import { sha256OfFile } from '../../../platform/proving/artifact-files.ts';
import { behindLinks, renameDurably, unlessMissing } from '../../../platform/system/atomic-file.ts';
import { PeriodSet } from '../../periods/rules/period-set.ts';
import { fitToColumns, type HeldColumn, heldColumn, TIME_NAME, widenColumns } from './columns.ts';
import { jsonLines, partialIn, writeFlushed } from './files.ts';
import { changedByOthers, fileLocked, holdsOtherData } from './refusals.ts';
import { type GrowingTable, type GrowingTarget, periodList } from './shapes.ts';

const contentShape = z.object({
  bytes: z.int(),
  columns: z.array(heldColumn),
  periods: periodList,
  sha256: z.string().optional(),
  modifiedMs: z.number().optional(),
});
type Content = z.infer<typeof contentShape>;
const noteShape = z.object({ version: z.literal(1), listing: z.string(), contents: z.array(contentShape) });

const NO_CONTENT: Content = { bytes: 0, columns: [], periods: [] };
/** The maximum number of copies that `setAside` keeps, so a program that keeps changing the file cannot fill the disk. */
const CHANGED_COPIES_MAX = 9;
const QUOTE = 0x22;
const LINE_END = 0x0a;

export async function openCsvFile(target: GrowingTarget): Promise<GrowingTable> {
  const path = await behindLinks(target.path);
  const notePath = join(dirname(path), `.${basename(path)}.vouchsafe`);
  const partial = partialIn(dirname(path), basename(path));
  const found = await contentOf(target, notePath);
  const before = found ?? NO_CONTENT;
  const periods = new Set(before.periods);
  const maintain = async () => {
    if (found === null) await setAside(path);
  };
  return {
    snapshotId: randomUUID(),
    periods,
    damaged: found === null ? [basename(path)] : [],
    compact: false,
    isNew: periods.size === 0,
    otherName: () => null,
    isAppendOnly: true,
    replacesPeriods: false,
    // Only a fleet takes revisions, and its table is no CSV file. So the revision that was written first stays.
    stateOf: (period) => (periods.has(period) ? 'held' : 'absent'),
    isMerged: () => true,
    runs: () => PeriodSet.of(periods).runs.map(([first, count]) => [first, count, 0]),
    originOf: async () => ({ revision: 0, root: undefined }),
    lastOfOtherFeeds: () => -1,
    // Nothing remains to verify, because `contentOf` checked the file when it was opened.
    verify: async () => undefined,
    filesOf: async () => [basename(path)],
    needsUpkeep: () => found === null,
    maintain,
    async choose() {
      if (found === null) throw changedByOthers(path);
    },
    async add(deliveries, withReceived) {
      let { columns } = before;
      const withRows = deliveries.filter(({ isEmpty }) => !isEmpty);
      for (const { offerId } of withRows) columns = await withReceived(offerId, (table) => widenColumns(columns, target.columns, table));
      try {
        await explainLockErrors(path, beginCopy(path, partial, before, columns));
        for (const { offerId } of withRows)
          await withReceived(offerId, (table) => writeFlushed(partial, 'a', withoutTitleRow(csvOf(fitToColumns(table, columns)))));
        const { size: bytes, mtimeMs: modifiedMs } = await stat(partial);
        const after = {
          bytes,
          columns,
          periods: [...periods, ...deliveries.map(({ period }) => period)],
          sha256: await sha256OfFile(partial),
          modifiedMs,
        };
        const note = { version: 1, listing: target.listingId, contents: [before, after] };
        await writeFlushed(`${notePath}.partial`, 'w', [utf8(JSON.stringify(note))]);
        await maintain();
        await renameDurably(`${notePath}.partial`, notePath);
        await explainLockErrors(path, renameDurably(partial, path));
      } finally {
        await rm(partial, { force: true });
      }
    },
  };
}

/** Returns the note's description of the CSV file. Returns null if the file is damaged, or another program has changed it. */
async function contentOf({ path, listingId }: GrowingTarget, notePath: string): Promise<Content | null> {
  const file = await stat(path).catch(unlessMissing);
  if (file === undefined || file.size === 0) return NO_CONTENT;
  const note = noteShape.safeParse(jsonLines(await readFile(notePath).catch(unlessMissing))[0]).data;
  if (note?.listing !== listingId) throw holdsOtherData(path);
  const content = note.contents.findLast(({ bytes }) => bytes === file.size) ?? null;
  if (content?.sha256 === undefined || content.modifiedMs === file.mtimeMs) return content;
  return content.sha256 === (await explainLockErrors(path, sha256OfFile(path))) ? content : null;
}

/** Renames a changed file instead of overwriting it, because the change may be the user's work. */
async function setAside(path: string): Promise<void> {
  const names = Array.from({ length: CHANGED_COPIES_MAX }, (_, index) => `${path}.changed-${index + 1}`);
  const free = names.find((name) => !existsSync(name));
  if (free === undefined) throw changedByOthers(path);
  await explainLockErrors(path, renameDurably(path, free));
}

function explainLockErrors<Result>(path: string, step: Promise<Result>): Promise<Result> {
  return step.catch((error: NodeJS.ErrnoException) => {
    const { code = '' } = error;
    throw ['EBUSY', 'EPERM', 'EACCES'].includes(code) ? fileLocked(path, code) : error;
  });
}

/** Writes the titles and the earlier rows to `partial`, with the file's permissions. */
async function beginCopy(path: string, partial: string, before: Content, columns: readonly HeldColumn[]): Promise<void> {
  const added = columns.length - before.columns.length;
  await rm(partial, { force: true });
  if (before.bytes > 0 && added === 0) return copyFile(path, partial, constants.COPYFILE_FICLONE);
  const titles = uniqueNames([TIME_NAME, ...columns.map((column) => plainText(nameWithCode(column)))], ' ');
  await writeFlushed(partial, 'w', [utf8(`${titles.map(quoted).join(',')}\n`)], 0o600);
  if (before.bytes > 0) await writeFlushed(partial, 'a', paddedRows(path, added));
  if (existsSync(path)) await chmod(partial, (await stat(path)).mode);
}

/** Yields the rows of a CSV file without its titles, each with `added` empty cells at its end. */
async function* paddedRows(path: string, added: number): AsyncGenerator<Uint8Array> {
  const end = utf8(`${','.repeat(added)}\n`);
  let isQuoted = false;
  let isTitles = true;
  for await (const piece of createReadStream(path) as AsyncIterable<Buffer>) {
    const parts: Uint8Array[] = [];
    let start = 0;
    for (let at = 0; at < piece.length; at++) {
      if (piece[at] === QUOTE) isQuoted = !isQuoted;
      if (piece[at] !== LINE_END || isQuoted) continue;
      if (!isTitles) parts.push(piece.subarray(start, at), end);
      isTitles = false;
      start = at + 1;
    }
    if (!isTitles) yield Buffer.concat([...parts, piece.subarray(start)]);
  }
}

/** The first piece of `csvOf` is the row of titles. */
async function* withoutTitleRow(pieces: AsyncGenerator<Uint8Array>): AsyncGenerator<Uint8Array> {
  await pieces.next();
  yield* pieces;
}

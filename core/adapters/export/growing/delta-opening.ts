/** Opens a Delta table, and refuses one that belongs to something else or that another program has changed. */
import { hasWholePeriods } from './data-files.ts';
import { decodeCommit } from './delta-actions.ts';
import { commitName, DeltaLog, LOG, ownInfo } from './delta-log.ts';
import { readNote } from './delta-note.ts';
import { acceptsFiles, totalRows } from './delta-schema.ts';
import { DeltaTable } from './delta-table.ts';
import { Inventory } from './inventory.ts';
import { changedByOthers, holdsOtherData } from './refusals.ts';
import type { GrowingTable, GrowingTarget } from './shapes.ts';
import type { TableStore } from './store.ts';

const STAGED = '.vouchsafe-commit';
/** File managers put such files into a folder that the user sees as empty. */
const isIncidental = (name: string) => name === LOG || /^(\.DS_Store|\.directory|\.vouchsafe.*|desktop\.ini|Thumbs\.db)$/.test(name);
const isPlainName = (name: string) => /^[\w.-]+\.parquet$/.test(name);

export async function openDeltaTable(store: TableStore, target: GrowingTarget, signal?: AbortSignal): Promise<GrowingTable> {
  // The log comes first, because each file exists before its commit.
  const log = await DeltaLog.read(store);
  const listing = await store.list('');
  if (listing.has(STAGED)) {
    await finishStaged(store, (name) => listing.has(name));
    return openDeltaTable(store, target, signal);
  }
  const anyNote = await readNote(store);
  const note = anyNote?.listing === target.listingId ? anyNote : undefined;
  const isEmpty = log.version < 0 && [...listing.keys()].every(isIncidental);
  if (!isEmpty && (log.lastOwn ?? note)?.listing !== target.listingId) throw holdsOtherData(store.location);

  const committed = log.lastOwn?.vouchsafe.columns ?? [];
  const columns = note !== undefined && note.columns.length > committed.length ? note.columns : committed;
  // If a checkpoint has replaced the commits, only the number of rows shows that they were changed.
  const rows = log.isComplete && log.lastOwn === undefined ? totalRows(log.files.values()) : null;
  const hasOtherRows = rows !== null && rows !== (note?.rows ?? rows);
  if (log.isChangedByOthers || hasOtherRows || !acceptsFiles(log, columns) || ![...log.files.keys()].every(isPlainName))
    throw changedByOthers(store.location);
  if (log.version < 0 ? [...listing.keys()].some(hasWholePeriods) : !log.isComplete && log.damaged.size === 0) log.damaged.add(LOG);
  const found = { store, target, log, listing, note, columns };
  return new DeltaTable(found, await Inventory.take(found), signal);
}

/** The first release of feeds stages each commit in a hidden file, which a crash can leave behind. */
async function finishStaged(store: TableStore, exists: (name: string) => boolean): Promise<void> {
  const bytes = (await store.read(STAGED)) ?? new Uint8Array();
  const actions = decodeCommit(bytes) ?? [];
  const info = ownInfo.safeParse(actions[0]?.commitInfo).data;
  if (info !== undefined && actions.some(({ add }) => add && exists(add.path)))
    await store.create(commitName(info.vouchsafe.version), bytes);
  await store.remove(STAGED);
}

/**
 * Watches a folder, and hands each new or changed file to the import (watched-imports.ts) once the file has stopped changing.
 * Invariant: the watcher imports each content of a file only once. It saves an import's result before it starts the next import.
 * After an interruption, the watcher retries an import only if that import produced no dataset.
 */

import { lstat } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { z } from 'zod';
import { AppError, cancelled, fallBackTo, isAppError } from '../../../base/app-error.ts';
import type { Hex } from '../../../base/bytes.ts';
import { hexOfLength } from '../../../base/hex-shapes.ts';
import { say } from '../../../base/sentence.ts';
import { createQueue } from '../../../base/task-queue.ts';
import { isNamedAsData } from '../../../dataset/import/formats/file-names.ts';
import type { OpenHome } from '../../../platform/member/home/open-home.ts';
import type { RequestOf } from '../../../platform/operations/table.ts';
import { singleDocument } from '../../../platform/rules/documents/documents.ts';
import { hashesOfFile } from '../../../platform/tables/import/file-hashes.ts';
import { dataNamesIn, filesNamed } from '../../../platform/tables/import/folder-files.ts';
import { importPresets } from '../import-presets.ts';
import { type FileDataset, fileDatasets } from '../overlaps.ts';
import { requireNoBacklog } from '../restore-backlog.ts';
import { adoptWatched, type FolderFile, importWatched, resumeWatched, waitingCodes } from './watched-imports.ts';

const knownSchema = z.strictObject({
  name: z.string(),
  /** Null for a file that was already in the folder when watching began. */
  datasetId: hexOfLength(32).nullable(),
  /** The name of an earlier dataset that has some of the same rows. */
  repeats: z.string().exactOptional(),
  /**
   * The hash of the content that is already handled and needs no import.
   * If it is missing, the next scan takes it from the dataset or from the file.
   */
  sha256: hexOfLength(32).exactOptional(),
  /** The file's size and times when it last had that content. */
  stamp: z.string().exactOptional(),
});
const storedSchema = z.strictObject({
  version: z.literal(1),
  folder: z.string().nullable(),
  /** How long a file must stay unchanged before it is imported. */
  quietSeconds: z.int().min(1),
  /** Whether new datasets are published. Missing in a record of 0.7.0 or earlier, which publishes nothing until the owner decides. */
  uploads: z.boolean().exactOptional(),
  /** The files that the watcher skips until their content changes, oldest first. */
  known: z.array(knownSchema),
  /**
   * Early releases ignored archive files, and so did not list them in `known`. This flag is missing in a record that such a release wrote.
   */
  knowsArchives: z.literal(true).exactOptional(),
  /** Early releases also ignored symbolic links to files. This flag is missing in a record that such a release wrote. */
  knowsLinks: z.literal(true).exactOptional(),
  /** The import that is in progress. Its result is not in `known` yet. */
  begun: z.strictObject({ name: z.string(), atMs: z.int() }).nullable(),
});
const watchDocument = singleDocument('watched-folder', storedSchema);
type KnownFile = z.infer<typeof knownSchema>;
type Stored = z.infer<typeof storedSchema>;

export const POLL_MS = 5000;

export interface WatchPorts {
  readonly openHome: OpenHome;
  /** Starts publishing an imported dataset. Called only if the owner has turned on uploading. */
  publish(datasetId: Hex): Promise<void>;
  onChange(file: WatchedFile): void;
  /** Called when a file that was not imported is removed, or has its known content again. */
  onGone(name: string): void;
  /** Receives unexpected errors. Watching continues. */
  onFault(error: unknown): void;
}

export interface WatchedFile {
  readonly name: string;
  /** `changing` means that the file may still be growing. `waiting` means that the owner must decide, and `error` says what. */
  readonly state: 'changing' | 'waiting' | 'importing' | 'imported' | 'failed';
  /** Whether the file arrived while nothing was watching, because the user's profile was locked or the program was closed. */
  readonly cameUnwatched: boolean;
  readonly datasetId: Hex | null;
  /** The name of an earlier dataset that has some rows of this file's dataset. */
  readonly repeats: string | null;
  readonly error: unknown;
  readonly progress: number | null;
}

interface FileStatus {
  readonly name: string;
  readonly bytes: number;
  readonly modifiedMs: number;
  /** Changes whenever the file is written or replaced, even if its modification time is preserved. */
  readonly stamp: string;
}

/** A file whose present content is not imported. */
interface PendingFile extends WatchedFile {
  readonly stamp: string;
  /** The time of the file's last known change. */
  readonly quietSinceMs: number;
  /** The presets (saved import settings) that existed at the last attempt, as JSON. A waiting file is retried when they change. */
  readonly triedWith?: string;
}

export class WatchedFolder {
  readonly #ports: WatchPorts;
  readonly #closing = new AbortController();
  readonly #pending = new Map<string, PendingFile>();
  readonly #cameUnwatched = new Set<string>();
  #stored: Stored;
  #error: AppError | null = null;
  #hasPolled = false;
  readonly #polling = createQueue();
  readonly #saving = createQueue();
  /** Aborted when the user stops watching the folder. */
  #watching = new AbortController();
  #running: { readonly name: string; readonly controller: AbortController } | undefined;

  private constructor(ports: WatchPorts, stored: Stored) {
    this.#ports = ports;
    this.#stored = stored;
  }

  /**
   * Loads the watcher's stored state.
   * If that is unreadable, the damage is reported and no folder is watched, so that the member can still trade.
   */
  static async open(ports: WatchPorts): Promise<WatchedFolder> {
    return new WatchedFolder(ports, (await ports.openHome.record(watchDocument)) ?? initialState);
  }

  /** Null while no folder is watched. */
  get folder() {
    // A home without a network has never uploaded, so its owner has nothing to decide.
    const { folder, quietSeconds, uploads = this.#ports.openHome.isStandalone ? false : null } = this.#stored;
    return folder === null ? null : { path: folder, quietSeconds, uploads, error: this.#error };
  }

  /** The files that are not imported, then the imported files, each newest first. */
  get files(): readonly WatchedFile[] {
    const imported = this.#stored.known.filter(({ name, datasetId }) => datasetId !== null && !this.#pending.has(name));
    return [...imported.map((known) => this.#importedFile(known)), ...this.#pending.values()].toReversed();
  }

  /** Sets the folder to watch, or null to stop. Its present files are ignored until they change, and it only imports. @throws AppError `FOLDER_UNREADABLE` */
  async watch(folder: string | null): Promise<void> {
    const known = folder === null ? [] : (await filesIn(folder)).map(({ name, stamp }) => ({ name, datasetId: null, stamp }));
    // Choosing the same folder again must not make the watcher skip the files that have arrived meanwhile.
    if (folder === this.#stored.folder) return;
    this.#watching.abort(cancelled());
    try {
      await this.#polling.idle();
      await this.#save(({ quietSeconds }) => ({ ...initialState, folder, quietSeconds, known }));
    } finally {
      this.#watching = new AbortController();
    }
    this.#pending.clear();
    this.#cameUnwatched.clear();
    this.#error = null;
    this.#hasPolled = true;
  }

  /** Sets how long a file must stay unchanged before it is imported, and whether new datasets are published. */
  async change({ quietSeconds, uploads }: RequestOf<'watch.change'>): Promise<void> {
    await this.#save((stored) => ({
      ...stored,
      quietSeconds: quietSeconds ?? stored.quietSeconds,
      ...(uploads !== undefined && { uploads }),
    }));
  }

  readonly #publish = async (datasetId: Hex): Promise<void> => {
    if (this.#stored.uploads) await this.#ports.publish(datasetId);
  };

  /** Records that the user has imported a file by hand, so the watcher skips that file until it changes. */
  async note(path: string, datasetId: Hex, signal: AbortSignal): Promise<void> {
    if (dirname(path) !== this.#stored.folder) return;
    const name = basename(path);
    const repeats = await adoptWatched(this.#ports.openHome, this.#folderFile(dirname(path), name), datasetId, signal);
    await this.#saveKnown({ name, datasetId, ...(repeats === undefined ? {} : { repeats }) });
  }

  /** Cancels the import of a file. The import is retried only if the file changes. */
  cancel(name: string): void {
    if (this.#running?.name === name) this.#running.controller.abort(cancelled());
  }

  async close(): Promise<void> {
    this.#closing.abort(cancelled());
    await this.#polling.idle();
    await this.#saving.idle();
  }

  /** Imports the new and changed files that have stopped changing, one at a time. */
  poll(): Promise<void> {
    return this.#polling(async () => {
      const { folder } = this.#stored;
      const signal = AbortSignal.any([this.#watching.signal, this.#closing.signal]);
      if (folder === null || signal.aborted) return;
      try {
        await requireNoBacklog(this.#ports.openHome.documents);
        await this.#resume(folder, signal);
        if (!this.#stored.knowsLinks) await this.#skipIgnored(folder);
        const ready = this.#filesReady(await this.#filesChanged(folder, signal));
        this.#error = null;
        for (const file of ready) if (!signal.aborted) await this.#importFile(folder, file, signal);
      } catch (error) {
        if (isAppError(error)) this.#error = error;
        else if (!signal.aborted) this.#ports.onFault(error);
      }
    });
  }

  /**
   * Marks the archives and symbolic links that are already in the folder as known.
   * Earlier releases ignored such files, so after an update they would otherwise look new and be imported.
   */
  async #skipIgnored(folder: string): Promise<void> {
    const names = new Set(this.#stored.known.map(({ name }) => name));
    const ignored: KnownFile[] = [];
    for (const { name, stamp } of await filesIn(folder)) {
      if (names.has(name)) continue;
      const wasIgnored = (!this.#stored.knowsArchives && !isNamedAsData(name)) || (await lstat(join(folder, name))).isSymbolicLink();
      if (wasIgnored) ignored.push({ name, datasetId: null, stamp });
    }
    await this.#save((stored) => ({ ...stored, known: [...stored.known, ...ignored], knowsArchives: true, knowsLinks: true }));
  }

  async #resume(folder: string, signal: AbortSignal): Promise<void> {
    const { begun } = this.#stored;
    if (begun === null) return;
    try {
      const datasetId = await resumeWatched(this.#ports.openHome, this.#folderFile(folder, begun.name), begun.atMs, this.#publish, signal);
      if (datasetId !== undefined) await this.#saveKnown({ name: begun.name, datasetId });
    } finally {
      await this.#save((stored) => ({ ...stored, begun: null }));
    }
  }

  /** Returns the files that are new, or whose content is not the known one. */
  async #filesChanged(folder: string, signal: AbortSignal): Promise<readonly FileStatus[]> {
    const entries = new Map(this.#stored.known.map((known) => [known.name, known]));
    const updated = new Map<KnownFile, KnownFile>();
    const changed: FileStatus[] = [];
    let datasets: readonly FileDataset[] | undefined;
    for (const status of await filesIn(folder)) {
      // Hashing a large folder takes long, so keep the hashes made so far.
      if (signal.aborted) break;
      const { name, stamp } = status;
      const known = entries.get(name);
      if (known?.stamp === stamp && known.sha256 !== undefined) continue;
      // A file that keeps growing is hashed only once here. The import compares it again when it has stopped changing.
      if (known === undefined || this.#pending.has(name)) {
        changed.push(status);
        continue;
      }

      datasets ??= await fileDatasets(this.#ports.openHome);
      const imported = datasets.find(({ datasetId, file }) => datasetId === known.datasetId && file.name === name)?.file.sha256;
      const currentHash = await hashOfContent(join(folder, name), signal);
      const isUnchanged = (known.stamp ?? stamp) === stamp;
      if (currentHash === undefined && isUnchanged) continue;
      const sha256 = known.sha256 ?? imported ?? (isUnchanged ? currentHash : undefined);
      if (sha256 !== undefined) updated.set(known, { ...known, sha256, ...(sha256 === currentHash ? { stamp } : {}) });
      if (currentHash === undefined || sha256 !== currentHash) changed.push(status);
    }

    if (updated.size > 0) await this.#save((stored) => ({ ...stored, known: stored.known.map((known) => updated.get(known) ?? known) }));
    signal.throwIfAborted();
    return changed;
  }

  #filesReady(changed: readonly FileStatus[]): readonly PendingFile[] {
    const names = new Set(changed.map(({ name }) => name));
    for (const name of this.#pending.keys()) if (!names.has(name) && this.#pending.delete(name)) this.#ports.onGone(name);

    const nowMs = this.#ports.openHome.clock.nowMs();
    const ready: PendingFile[] = [];
    for (const { name, bytes, modifiedMs, stamp } of changed) {
      const before = this.#pending.get(name);
      if (before?.stamp !== stamp) {
        // A file that is still being copied may show an old modification time, and may therefore look complete.
        // So import a file only after a second scan has found it unchanged.
        const quietSinceMs = Math.min(nowMs, modifiedMs);
        this.#setPending({ ...newFile, name, stamp, quietSinceMs, cameUnwatched: before?.cameUnwatched ?? !this.#hasPolled });
      } else if (before.state !== 'failed' && bytes > 0 && nowMs - before.quietSinceMs >= this.#stored.quietSeconds * 1000)
        ready.push(before);
    }
    this.#hasPolled = true;
    return ready;
  }

  async #importFile(folder: string, file: PendingFile, stopped: AbortSignal): Promise<void> {
    const { openHome } = this.#ports;
    const { name } = file;
    const triedWith = JSON.stringify(await importPresets(openHome.documents));
    if (file.triedWith === triedWith || !this.#pending.has(name)) return;

    const controller = new AbortController();
    const signal = AbortSignal.any([controller.signal, stopped]);
    this.#running = { name, controller };
    try {
      const known = this.#stored.known.find((each) => each.name === name);
      if (known?.sha256 !== undefined && known.sha256 === (await hashOfContent(join(folder, name), signal)))
        return await this.#saveKnown({ ...known, stamp: file.stamp });

      await this.#save((stored) => ({ ...stored, begun: { name, atMs: openHome.clock.nowMs() } }));
      const importing: PendingFile = { ...file, state: 'importing', error: null };
      this.#setPending(importing);
      const onProgress = (done: number, total: number) =>
        this.#setPending({ ...importing, progress: total === 0 ? null : Math.min(1, done / total) });
      const datasetId = await importWatched(openHome, this.#folderFile(folder, name), this.#publish, { signal, onProgress });
      await this.#saveKnown({ name, datasetId });
    } catch (error) {
      // If `close` aborted the import, the import does not count as failed. It runs again at the next start.
      if (this.#closing.signal.aborted) return;
      await this.#save((stored) => ({ ...stored, begun: null }));
      this.#setPending({ ...file, triedWith, state: isAppError(error) && waitingCodes.includes(error.code) ? 'waiting' : 'failed', error });
    } finally {
      this.#running = undefined;
    }
  }

  #folderFile(folder: string, name: string): FolderFile {
    return { path: join(folder, name), names: new Set([name, ...this.#stored.known.map((known) => known.name)]) };
  }

  async #saveKnown(known: KnownFile): Promise<void> {
    const { name } = known;
    await this.#save((stored) => ({
      ...stored,
      known: [...stored.known.filter((each) => each.name !== name), known],
      begun: stored.begun?.name === name ? null : stored.begun,
    }));
    if (this.#pending.get(name)?.cameUnwatched) this.#cameUnwatched.add(name);
    else this.#cameUnwatched.delete(name);
    this.#pending.delete(name);
    if (known.datasetId === null) this.#ports.onGone(name);
    else this.#ports.onChange(this.#importedFile(known));
  }

  #importedFile({ name, datasetId, repeats }: KnownFile): WatchedFile {
    return { ...newFile, name, state: 'imported', datasetId, repeats: repeats ?? null, cameUnwatched: this.#cameUnwatched.has(name) };
  }

  #setPending(file: PendingFile): void {
    this.#pending.set(file.name, file);
    this.#ports.onChange(file);
  }

  /** Saves changes one at a time. */
  #save(change: (stored: Stored) => Stored): Promise<void> {
    return this.#saving(async () => {
      const next = change(this.#stored);
      await this.#ports.openHome.documents.save(watchDocument, next);
      this.#stored = next;
    });
  }
}

const initialState: Stored = {
  version: 1,
  folder: null,
  quietSeconds: 60,
  uploads: false,
  known: [],
  knowsArchives: true,
  knowsLinks: true,
  begun: null,
};
const newFile = { state: 'changing', datasetId: null, repeats: null, error: null, progress: null } as const;

/** Returns a file's SHA-256, or undefined if `signal` aborts or the file cannot be read. A logger may have locked the file. */
async function hashOfContent(path: string, signal: AbortSignal): Promise<Hex | undefined> {
  const isExpected = (error: unknown) => signal.aborted || isAppError(error, 'DATASET_SOURCE_UNREADABLE');
  return (await hashesOfFile(path, [], signal).catch(fallBackTo(undefined, isExpected)))?.sha256;
}

/** Lists the data files in a folder, with their sizes and times. @throws AppError `FOLDER_UNREADABLE` */
async function filesIn(folder: string): Promise<readonly FileStatus[]> {
  const names = await dataNamesIn(folder).catch((cause: NodeJS.ErrnoException) => {
    const what = say`The folder ${folder} cannot be read (${cause.code ?? say`unknown reason`}).`;
    const remedy = 'Check that it exists and that its disk is connected.';
    throw new AppError('FOLDER_UNREADABLE', { what, consequence: 'New files in it are not imported.', remedy }, { cause });
  });
  return (await filesNamed(folder, names)).map(({ name, stats: { size, mtimeMs, ctimeMs } }) => ({
    name,
    bytes: size,
    modifiedMs: mtimeMs,
    stamp: `${size} ${mtimeMs} ${ctimeMs}`,
  }));
}

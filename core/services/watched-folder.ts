/**
 * Imports new files from a folder automatically. For each file, the watcher uses the saved settings (preset) that match the file's columns.
 * Invariant: the watcher imports each file only once. It saves the name of an imported file before it starts the next import.
 * After an interruption, the watcher retries an import only if that import produced no dataset.
 */
import { readdir, stat } from 'node:fs/promises';
import { basename, dirname, join, parse } from 'node:path';
import { z } from 'zod';
import { AppError, isAppError } from '../base/app-error.ts';
import type { Hex } from '../base/bytes.ts';
import type { Clock } from '../base/ports.ts';
import { say } from '../base/sentence.ts';
import { isNamedAsData } from '../dataset/import/file-names.ts';
import { type Preset, presetFor } from '../dataset/import/preset.ts';
import type { Documents } from '../sharing/documents.ts';
import { hexOfLength } from '../sharing/enrolment.ts';
import type { TransferOptions } from '../sharing/service-ports.ts';
import { importPresets } from './import-presets.ts';

const documentName = 'watched-folder';
const documentShape = z.strictObject({
  version: z.literal(1),
  folder: z.string().nullable(),
  /** How long a file must stay unchanged before it is imported. */
  quietSeconds: z.int().min(1),
  /** The files that the watcher skips. `datasetId` is null for files that were already in the folder when watching began. */
  known: z.array(z.strictObject({ name: z.string(), datasetId: hexOfLength(32).nullable() })),
  /** The import that is in progress. Its file is not listed in `known` yet. */
  begun: z.strictObject({ name: z.string(), atMs: z.int() }).nullable(),
});
type Kept = z.infer<typeof documentShape>;

const LOOK_MS = 5000;

export interface WatchPorts {
  readonly documents: Documents;
  readonly clock: Clock;
  headerOf(path: string): Promise<readonly string[]>;
  /** Imports a file and starts publishing the dataset. */
  take(path: string, name: string, preset: Preset, options: TransferOptions): Promise<Hex>;
  /** Finds a dataset with this name that was imported since `sinceMs`. */
  find(name: string, sinceMs: number): Promise<Hex | undefined>;
  onChange(file: WatchedFile): void;
  /** Receives unexpected errors. Watching continues. */
  onFault(error: unknown): void;
}

export interface WatchedFile {
  readonly name: string;
  /** `changing` means that the file may still be growing. `waiting` means that no preset matches the file's columns. */
  readonly state: 'changing' | 'waiting' | 'importing' | 'imported' | 'failed';
  /** Whether the file arrived while the home was locked or the program was closed. */
  readonly cameUnwatched: boolean;
  readonly datasetId: Hex | null;
  readonly error: unknown;
  readonly progress: number | null;
}

interface Seen extends WatchedFile {
  readonly bytes: number;
  readonly modifiedMs: number;
  /** The time of the file's last known change. */
  readonly quietSinceMs: number;
  readonly header: readonly string[] | null;
}

export class WatchedFolder {
  readonly #ports: WatchPorts;
  readonly #closing = new AbortController();
  readonly #files = new Map<string, Seen>();
  #kept: Kept;
  #error: AppError | null = null;
  #hasLooked = false;
  #timer: NodeJS.Timeout | undefined;
  #looking: Promise<void> = Promise.resolve();
  #saving: Promise<unknown> = Promise.resolve();
  #running: { readonly name: string; readonly controller: AbortController } | undefined;

  private constructor(ports: WatchPorts, kept: Kept) {
    this.#ports = ports;
    this.#kept = kept;
    for (const { name, datasetId } of kept.known)
      if (datasetId !== null) this.#files.set(name, { ...fresh, name, state: 'imported', datasetId });
  }

  static async open(ports: WatchPorts): Promise<WatchedFolder> {
    const kept = (await ports.documents.load(documentName, documentShape)) ?? off;
    const { begun } = kept;
    const datasetId = begun === null ? undefined : await ports.find(parse(begun.name).name, begun.atMs);
    const known = begun === null || datasetId === undefined ? kept.known : [...kept.known, { name: begun.name, datasetId }];
    return new WatchedFolder(ports, { ...kept, known, begun: null });
  }

  /** Starts scanning the folder every few seconds. */
  begin(): void {
    if (!this.#closing.signal.aborted) this.#timer = setTimeout(() => void this.look().then(() => this.begin()), LOOK_MS);
  }

  /** Null while no folder is watched. */
  get folder(): { readonly path: string; readonly quietSeconds: number; readonly error: AppError | null } | null {
    const { folder, quietSeconds } = this.#kept;
    return folder === null ? null : { path: folder, quietSeconds, error: this.#error };
  }

  /** The files seen so far, newest first. */
  get files(): readonly WatchedFile[] {
    return [...this.#files.values()].toReversed();
  }

  /** Sets the folder to watch, or null to stop. Files that are already in the folder are ignored. @throws AppError `FOLDER_UNREADABLE` */
  async watch(folder: string | null): Promise<void> {
    const names = folder === null ? [] : await namesIn(folder);
    this.#running?.controller.abort(cancelled());
    await this.#looking;
    this.#files.clear();
    this.#error = null;
    this.#hasLooked = true;
    await this.#keep(({ quietSeconds }) => ({ ...off, folder, quietSeconds, known: names.map((name) => ({ name, datasetId: null })) }));
  }

  /** Sets how long a file must stay unchanged before it is imported. */
  async setQuiet(quietSeconds: number): Promise<void> {
    await this.#keep((kept) => ({ ...kept, quietSeconds }));
  }

  /** Records that the user has imported a file by hand, so the watcher skips that file. */
  async note(path: string, datasetId: Hex): Promise<void> {
    if (dirname(path) === this.#kept.folder) await this.#know(basename(path), datasetId);
  }

  /** Cancels the import of a file. The import is retried only if the file changes. */
  cancel(name: string): void {
    if (this.#running?.name === name) this.#running.controller.abort(cancelled());
  }

  async close(): Promise<void> {
    this.#closing.abort(cancelled());
    clearTimeout(this.#timer);
    await this.#looking;
    await this.#saving;
  }

  /** Imports the new files that have stopped changing, one at a time. */
  look(): Promise<void> {
    this.#looking = this.#looking.then(async () => {
      const { folder, quietSeconds } = this.#kept;
      if (folder === null || this.#closing.signal.aborted) return;
      try {
        const ready = await this.#filesReady(folder, quietSeconds * 1000);
        this.#error = null;
        for (const file of ready) if (this.#kept.folder === folder && !this.#closing.signal.aborted) await this.#take(folder, file);
      } catch (error) {
        if (isAppError(error)) this.#error = error;
        else this.#ports.onFault(error);
      }
    });
    return this.#looking;
  }

  async #filesReady(folder: string, quietMs: number): Promise<readonly Seen[]> {
    const known = new Set(this.#kept.known.map(({ name }) => name));
    const names = (await namesIn(folder)).filter((name) => !known.has(name));
    for (const [name, { state }] of this.#files) if (state !== 'imported' && !names.includes(name)) this.#files.delete(name);
    const ready: Seen[] = [];
    for (const name of names) {
      const status = await stat(join(folder, name)).catch(() => undefined); // The file may have been removed since the listing.
      if (status === undefined) continue;
      const { size: bytes, mtimeMs: modifiedMs } = status;
      const nowMs = this.#ports.clock.nowMs();
      const before = this.#files.get(name);
      if (before === undefined || before.bytes !== bytes || before.modifiedMs !== modifiedMs) {
        // A file that is still being copied may show an old modification time, and may therefore look complete.
        // So import a file only after a second scan has found it unchanged.
        const quietSinceMs = Math.min(nowMs, modifiedMs);
        this.#set({ ...fresh, name, bytes, modifiedMs, quietSinceMs, cameUnwatched: before?.cameUnwatched ?? !this.#hasLooked });
      } else if (before.state !== 'failed' && bytes > 0 && nowMs - before.quietSinceMs >= quietMs) ready.push(before);
    }
    this.#hasLooked = true;
    return ready;
  }

  async #take(folder: string, file: Seen): Promise<void> {
    const { documents, clock, headerOf, take } = this.#ports;
    const { name } = file;
    const path = join(folder, name);
    const controller = new AbortController();
    const signal = AbortSignal.any([controller.signal, this.#closing.signal]);
    this.#running = { name, controller };
    try {
      const header = file.header ?? (await headerOf(path));
      const preset = presetFor(await importPresets(documents), header);
      if (preset === undefined) {
        if (file.state !== 'waiting') this.#set({ ...file, header, state: 'waiting', error: noPreset(name) });
        return;
      }
      await this.#keep((kept) => ({ ...kept, begun: { name, atMs: clock.nowMs() } }));
      const importing: Seen = { ...file, header, state: 'importing', error: null };
      this.#set(importing);
      const onProgress = (done: number, total: number) =>
        this.#set({ ...importing, progress: total === 0 ? null : Math.min(1, done / total) });
      await this.#know(name, await take(path, parse(name).name, preset, { signal, onProgress }));
    } catch (error) {
      // If `close` aborted the import, the import does not count as failed. It runs again at the next start.
      if (this.#closing.signal.aborted) return;
      await this.#keep((kept) => ({ ...kept, begun: null }));
      this.#set({ ...file, state: 'failed', error });
    } finally {
      this.#running = undefined;
    }
  }

  async #know(name: string, datasetId: Hex): Promise<void> {
    await this.#keep((kept) => ({ ...kept, known: [...kept.known, { name, datasetId }], begun: null }));
    this.#set({ ...(this.#files.get(name) ?? { ...fresh, name }), state: 'imported', datasetId, error: null, progress: null });
  }

  #set(file: Seen): void {
    this.#files.set(file.name, file);
    this.#ports.onChange(file);
  }

  /** Saves changes one at a time. */
  #keep(change: (kept: Kept) => Kept): Promise<void> {
    const saved = this.#saving.then(async () => {
      const next = change(this.#kept);
      await this.#ports.documents.save(documentName, documentShape, next);
      this.#kept = next;
    });
    this.#saving = saved.catch(() => undefined); // the caller receives the error
    return saved;
  }
}

const off: Kept = { version: 1, folder: null, quietSeconds: 60, known: [], begun: null };
const fresh: Omit<Seen, 'name'> = {
  ...{ state: 'changing', cameUnwatched: false, datasetId: null, error: null, progress: null },
  ...{ bytes: 0, modifiedMs: 0, quietSinceMs: 0, header: null },
};

function noPreset(file: string): AppError {
  return new AppError('PRESET_MISSING', {
    what: say`There is no preset for the columns of ${file}.`,
    consequence: 'The file is not imported yet.',
    remedy: 'Import one such file by hand, and choose to keep the settings for files with the same columns.',
  });
}

function cancelled(): DOMException {
  return new DOMException('cancelled', 'AbortError');
}

/** Lists the data files, except hidden ones. @throws AppError `FOLDER_UNREADABLE` */
async function namesIn(folder: string): Promise<readonly string[]> {
  try {
    const entries = await readdir(folder, { withFileTypes: true });
    return entries.flatMap((entry) => (entry.isFile() && !entry.name.startsWith('.') && isNamedAsData(entry.name) ? [entry.name] : []));
  } catch (cause) {
    throw new AppError(
      'FOLDER_UNREADABLE',
      {
        what: say`The folder ${folder} cannot be read (${(cause as NodeJS.ErrnoException).code ?? say`unknown reason`}).`,
        consequence: 'New files in it are not imported.',
        remedy: 'Check that it exists and that its disk is connected.',
      },
      { cause },
    );
  }
}

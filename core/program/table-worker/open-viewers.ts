/**
 * Caches open tables for the app's data viewer.
 * The most recently viewed tables stay open between calls, because opening a table reads most of its file.
 */
import type { KeyedFolder } from '../../platform/tables/keyed-folder.ts';
import { forgetSummaries } from '../../platform/tables/viewer/summaries.ts';
import type { Viewer } from '../../platform/tables/viewer/viewer.ts';
import { openTableViewer, type TableViewer } from './table-viewer.ts';

const IDLE_MAX = 6;

interface Entry {
  readonly table: Promise<TableViewer>;
  users: number;
}

export class OpenViewers {
  readonly #entries = new Map<string, Entry>();

  async use<Result>(folder: KeyedFolder, work: (viewer: Viewer) => Result): Promise<Awaited<Result>> {
    const { path } = folder;
    const entry = this.#entries.get(path) ?? { table: openTableViewer(folder), users: 0 };
    this.#entries.delete(path);
    this.#entries.set(path, entry);
    entry.users++;
    try {
      return await work((await entry.table).viewer);
    } catch (error) {
      await this.#release(path);
      throw error;
    } finally {
      entry.users--;
      if (this.#entries.get(path) !== entry) await closeIfIdle(entry);
      for (const oldest of [...this.#entries.keys()].slice(0, -IDLE_MAX)) await this.#release(oldest);
    }
  }

  /** Closes the tables whose paths begin with `home`. One that is in use closes when its calls have ended. */
  async close(home: string): Promise<void> {
    forgetSummaries(home);
    for (const path of this.#entries.keys()) if (path.startsWith(home)) await this.#release(path);
  }

  async #release(path: string): Promise<void> {
    const entry = this.#entries.get(path);
    this.#entries.delete(path);
    if (entry !== undefined) await closeIfIdle(entry);
  }
}

async function closeIfIdle({ table, users }: Entry): Promise<void> {
  if (users > 0) return;
  await table.then(
    (opened) => opened.close(),
    () => undefined, // the call that opened this table reports the error
  );
}

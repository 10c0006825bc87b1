/** Keeps the most recently used tables open between calls. */
import type { KeyedFolder } from '../../adapters/datasets/keyed-folder.ts';
import { DataTable } from './table.ts';

const TABLES_MAX = 6;

export class OpenTables {
  readonly #tables = new Map<string, Promise<DataTable>>();

  async open(folder: KeyedFolder): Promise<DataTable> {
    const { path } = folder;
    const table = this.#tables.get(path) ?? DataTable.open(folder);
    this.#tables.delete(path);
    this.#tables.set(path, table);
    try {
      return (await Promise.all([table, ...[...this.#tables.keys()].slice(0, -TABLES_MAX).map((oldest) => this.#close(oldest))]))[0];
    } catch (error) {
      this.#tables.delete(path);
      throw error;
    }
  }

  /** Closes the tables whose paths begin with `home`. */
  async close(home: string): Promise<void> {
    for (const path of this.#tables.keys()) if (path.startsWith(home)) await this.#close(path);
  }

  async #close(path: string): Promise<void> {
    const table = this.#tables.get(path);
    this.#tables.delete(path);
    await table?.then(
      (opened) => opened.close(),
      () => undefined, // the call that opened this table reports the error
    );
  }
}

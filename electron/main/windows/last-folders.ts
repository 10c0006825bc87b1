/** Remembers the folder in which each kind of file dialog was last used. Without a folder, Electron opens every dialog in Downloads. */
import { readFile, stat, writeFile } from 'node:fs/promises';
import { isAbsolute, join } from 'node:path';
import { z } from 'zod';

const folder = z.string().refine(isAbsolute).optional();
/** The kinds are separate, so a save dialog does not suggest a folder that the user has just chosen as a source. */
const foldersShape = z.object({ open: folder, save: folder, folder });
type Folders = z.infer<typeof foldersShape>;

export class LastFolders {
  readonly #file: string;

  constructor(userData: string) {
    this.#file = join(userData, 'dialogs.json');
  }

  /** Returns undefined if no folder is known, or if the folder is gone. */
  async of(kind: keyof Folders): Promise<string | undefined> {
    const path = (await this.#read())[kind];
    if (path === undefined) return undefined;
    const found = await stat(path).catch(() => undefined); // the folder was deleted, or its drive was removed
    return found?.isDirectory() ? path : undefined;
  }

  async keep(kind: keyof Folders, path: string): Promise<void> {
    const text = JSON.stringify({ ...(await this.#read()), [kind]: path });
    await writeFile(this.#file, text, { mode: 0o600 }).catch(() => undefined); // a full disk must not stop a backup to another drive
  }

  async #read(): Promise<Folders> {
    try {
      return foldersShape.parse(JSON.parse(await readFile(this.#file, 'utf8')));
    } catch {
      return {}; // the file is missing or damaged, so the system chooses the folder
    }
  }
}

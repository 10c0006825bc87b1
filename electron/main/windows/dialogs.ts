/** The system's file dialogs, shown over the main window. Each opens in the folder where the user last used it. */

import { existsSync } from 'node:fs';
import { readFile, stat, writeFile } from 'node:fs/promises';
import { dirname, isAbsolute, join, resolve } from 'node:path';
import { app, type BaseWindow, dialog, type FileFilter, type OpenDialogOptions, shell } from 'electron';
import { z } from 'zod';
import { AppError } from '../../../core/base/app-error.ts';
import { utf8 } from '../../../core/base/bytes.ts';
import { writeFileAtomically } from '../../../core/platform/system/atomic-file.ts';
import type { MainWindow } from './windows.ts';

export class Dialogs {
  readonly #window: MainWindow;
  readonly #savedTo = new Set<string>();

  constructor(window: MainWindow) {
    this.#window = window;
  }

  /** Returns the chosen path, or null if the user cancels. */
  async askWhereToSave(suggestion: string): Promise<string | null> {
    const folder = await lastFolder('save');
    const defaultPath = folder === undefined ? suggestion : resolve(folder, suggestion);
    const { canceled, filePath } = await dialog.showSaveDialog(this.#parent(), { defaultPath });
    if (canceled || filePath === '') return null;
    this.#savedTo.add(filePath);
    await keepFolder('save', dirname(filePath));
    return filePath;
  }

  /** Asks where to save a file, and writes `content` there. The path is null if the user cancels. */
  async save(suggestion: string, content: () => string | Uint8Array | Promise<string | Uint8Array>, mode?: number) {
    const path = await this.askWhereToSave(suggestion);
    if (path === null) return { path };
    const data = await content();
    await writeFileAtomically(path, typeof data === 'string' ? utf8(data) : data, mode);
    return { path };
  }

  /** Lets {@link showInFolder} reveal a file that was written into a chosen folder. */
  noteSaved(path: string): void {
    this.#savedTo.add(path);
  }

  /**
   * Reveals a file in the system's file manager. The path must come from an earlier save dialog, or be among `known`.
   * @throws AppError `FILE_MISSING`
   */
  async showInFolder(path: string, known: () => Promise<readonly (string | null)[]>): Promise<void> {
    if (!(this.#savedTo.has(path) || (await known()).includes(path)) || !existsSync(path))
      throw new AppError('FILE_MISSING', {
        what: 'The saved file was moved or deleted.',
        consequence: 'Vouchsafe still has the data.',
        remedy: 'Save it again.',
      });
    shell.showItemInFolder(path);
  }

  /** Returns the chosen paths, or an empty list if the user cancels. */
  async chooseFiles(filters: FileFilter[], several: boolean): Promise<readonly string[]> {
    const properties = ['openFile' as const, ...(several ? ['multiSelections' as const] : [])];
    return this.#choose('open', { properties, filters });
  }

  /** Returns the chosen folder, or null if the user cancels. */
  async askForFolder(): Promise<string | null> {
    return (await this.#choose('folder', { properties: ['openDirectory', 'createDirectory'] }))[0] ?? null;
  }

  async #choose(kind: 'open' | 'folder', options: OpenDialogOptions): Promise<readonly string[]> {
    const defaultPath = await lastFolder(kind);
    const { canceled, filePaths } = await dialog.showOpenDialog(this.#parent(), { ...options, ...(defaultPath && { defaultPath }) });
    const [first] = filePaths;
    if (canceled || first === undefined) return [];
    await keepFolder(kind, kind === 'folder' ? first : dirname(first));
    return filePaths;
  }

  #parent(): BaseWindow {
    this.#window.show();
    return this.#window.window as BaseWindow;
  }
}

const absolute = z.string().refine(isAbsolute).optional();
/** The kinds are separate, so a save dialog does not suggest a folder that the user has just chosen as a source. */
const foldersShape = z.object({ open: absolute, save: absolute, folder: absolute });
type Folders = z.infer<typeof foldersShape>;

const foldersFile = () => join(app.getPath('userData'), 'dialogs.json');

/** Returns undefined if no folder is known, or if the folder is gone. Electron then opens the dialog in Downloads. */
async function lastFolder(kind: keyof Folders): Promise<string | undefined> {
  const path = (await readFolders())[kind];
  if (path === undefined) return undefined;
  const found = await stat(path).catch(() => undefined); // the folder was deleted, or its drive was removed
  return found?.isDirectory() ? path : undefined;
}

async function keepFolder(kind: keyof Folders, path: string): Promise<void> {
  const text = JSON.stringify({ ...(await readFolders()), [kind]: path });
  await writeFile(foldersFile(), text, { mode: 0o600 }).catch(() => undefined); // a full disk must not stop a backup to another drive
}

async function readFolders(): Promise<Folders> {
  try {
    return foldersShape.parse(JSON.parse(await readFile(foldersFile(), 'utf8')));
  } catch {
    return {}; // the file is missing or damaged, so the system chooses the folder
  }
}

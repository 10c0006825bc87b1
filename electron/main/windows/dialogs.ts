/** The system's file dialogs, shown over the main window. Each opens in the folder where the user last used it. */

import { existsSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { app, type BaseWindow, dialog, type FileFilter, type OpenDialogOptions, shell } from 'electron';
import { AppError } from '../../../core/base/app-error.ts';
import { utf8 } from '../../../core/base/bytes.ts';
import { writeFileAtomically } from '../../../core/platform/system/atomic-file.ts';
import { LastFolders } from './last-folders.ts';
import type { MainWindow } from './windows.ts';

export class Dialogs {
  readonly #window: MainWindow;
  readonly #savedTo = new Set<string>();
  readonly #lastFolders = new LastFolders(app.getPath('userData'));

  constructor(window: MainWindow) {
    this.#window = window;
  }

  /** Returns the chosen path, or null if the user cancels. */
  async askWhereToSave(suggestion: string): Promise<string | null> {
    const folder = await this.#lastFolders.of('save');
    const defaultPath = folder === undefined ? suggestion : resolve(folder, suggestion);
    const { canceled, filePath } = await dialog.showSaveDialog(this.#parent(), { defaultPath });
    if (canceled || filePath === '') return null;
    this.#savedTo.add(filePath);
    await this.#lastFolders.keep('save', dirname(filePath));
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
    const defaultPath = await this.#lastFolders.of(kind);
    const { canceled, filePaths } = await dialog.showOpenDialog(this.#parent(), { ...options, ...(defaultPath && { defaultPath }) });
    const [first] = filePaths;
    if (canceled || first === undefined) return [];
    await this.#lastFolders.keep(kind, kind === 'folder' ? first : dirname(first));
    return filePaths;
  }

  #parent(): BaseWindow {
    this.#window.show();
    return this.#window.window as BaseWindow;
  }
}

/** The system's file dialogs, shown over the main window. */

import { existsSync } from 'node:fs';
import { type BaseWindow, dialog, type FileFilter, shell } from 'electron';
import { AppError } from '../../core/base/app-error.ts';
import type { MainWindow } from './windows.ts';

export class Dialogs {
  readonly #window: MainWindow;
  readonly #savedTo = new Set<string>();

  constructor(window: MainWindow) {
    this.#window = window;
  }

  /** Returns the chosen path, or null if the user cancels. */
  async askWhereToSave(defaultPath: string): Promise<string | null> {
    const { canceled, filePath } = await dialog.showSaveDialog(this.#parent(), { defaultPath });
    if (canceled || filePath === '') return null;
    this.#savedTo.add(filePath);
    return filePath;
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
    const { canceled, filePaths } = await dialog.showOpenDialog(this.#parent(), { properties, filters });
    return canceled ? [] : filePaths;
  }

  /** Returns the chosen folder, or null if the user cancels. */
  async askForFolder(): Promise<string | null> {
    const { canceled, filePaths } = await dialog.showOpenDialog(this.#parent(), { properties: ['openDirectory', 'createDirectory'] });
    return canceled ? null : (filePaths[0] ?? null);
  }

  #parent(): BaseWindow {
    this.#window.show();
    return this.#window.window as BaseWindow;
  }
}

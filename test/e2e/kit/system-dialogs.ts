/** A test cannot operate the system's file dialogs. These functions replace the dialogs with stubs that return a given path. */
import type { ElectronApplication, Page } from '@playwright/test';
import type { RequestOf } from '../../../electron/ipc-contract.ts';
import type { FileView } from '../../../electron/views.ts';
import { ask } from './bridge.ts';
import { inMain } from './in-main.ts';

/** Answers all further dialogs for opening a file or folder with `path`. */
export async function willChoose(app: ElectronApplication, path: string): Promise<void> {
  await inMain(() =>
    app.evaluate(({ dialog }, filePath) => {
      dialog.showOpenDialog = async () => ({ canceled: false, filePaths: [filePath] });
    }, path),
  );
}

/** Answers all further save dialogs with `path`. */
export async function willSaveTo(app: ElectronApplication, path: string): Promise<void> {
  await inMain(() =>
    app.evaluate(({ dialog }, filePath) => {
      dialog.showSaveDialog = async () => ({ canceled: false, filePath });
    }, path),
  );
}

/** Chooses a file as the user does. The result contains a token. Other IPC calls use that token to refer to the file. */
export async function chooseFile(
  app: ElectronApplication,
  window: Page,
  kind: RequestOf<'file.choose'>['kind'],
  path: string,
): Promise<FileView> {
  await willChoose(app, path);
  const [file] = await ask(window, 'file.choose', { kind });
  if (file === undefined) throw new Error(`${path} was not chosen`);
  return file;
}

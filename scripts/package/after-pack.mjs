/** Removes Electron's default app. electron-builder calls this hook before it sets Electron's fuses and signs the package. */
import { rm } from 'node:fs/promises';
import path from 'node:path';

/** @param {import('app-builder-lib').AfterPackContext} context */
export default async function afterPack({ appOutDir, packager }) {
  // Electron starts its default app if app.asar is missing. The default app would run any script that is given on the command line.
  await rm(path.join(packager.getResourcesDir(appOutDir), 'default_app.asar'), { force: true });
}

/** The programs that tests run on: Electron's Node, or the plain Node of the option `--node`. */
import { existsSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';

/** The version of the Node that `--node` has named. */
export const givenNode = process.env.VOUCHSAFE_TEST_NODE;

/** Electron's program, for tests of the app itself. */
export const electronProgram: string = process.versions.electron ? process.execPath : createRequire(import.meta.url)('electron');

/** The Node on which a user runs commands. */
export const plainNode = process.versions.electron ? 'node' : process.execPath;

/** Returns the folder of the newest Node from conda-forge. */
export function newestNodeFolder(): string {
  const folder = join(import.meta.dirname, '../../../build/node-newest');
  if (!existsSync(folder)) throw new Error(`This test needs: micromamba create -y -p ${folder} -c conda-forge nodejs`);
  return folder;
}

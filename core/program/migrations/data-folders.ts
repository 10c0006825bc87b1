/** Lists and measures the dataset folders of a home. */

import { existsSync, readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';

/** Returns the folders' paths inside the home. It leaves out temporary folders, which have a dot in their name. */
export function dataFolders(home: string): string[] {
  const kinds = ['datasets', 'received'].filter((kind) => existsSync(join(home, kind)));
  return kinds.flatMap((kind) =>
    readdirSync(join(home, kind), { withFileTypes: true })
      .filter((entry) => !entry.isFile() && !entry.name.includes('.'))
      .map(({ name }) => `${kind}/${name}`),
  );
}

export function largestFolderBytes(home: string): number {
  const bytesOf = (folder: string) => readdirSync(folder).reduce((sum, file) => sum + statSync(join(folder, file)).size, 0);
  return dataFolders(home).reduce((largest, name) => Math.max(largest, bytesOf(join(home, name))), 0);
}

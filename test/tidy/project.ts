/** Lists the project's files and its layers (see ARCHITECTURE.md), for the tests in test/tidy. */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';

/** The folder that contains package.json. */
export const projectRoot = path.resolve(import.meta.dirname, '../..');

/** The folders of core/ with their layers. A folder may import only from lower layers. */
export const layers = [
  { folder: 'base', layer: 0 },
  { folder: 'crypto', layer: 1 },
  { folder: 'consensus', layer: 1 },
  { folder: 'dataset', layer: 2 },
  { folder: 'ledger', layer: 2 },
  { folder: 'proofs', layer: 3 },
  { folder: 'sharing', layer: 4 },
  { folder: 'operations', layer: 5 },
  { folder: 'adapters', layer: 6 },
  { folder: 'version-1', layer: 7 },
  { folder: 'services', layer: 8 },
  { folder: 'demo', layer: 9 },
  { folder: 'cli', layer: 10 },
] as const;

/** The top-level source folders. */
const sourceFolders = ['circuits', 'contracts', 'core', 'docs', 'electron', 'renderer', 'resources', 'scripts', 'test'];

/** The Finder and the Explorer leave these files in the folders that they show. */
const desktopFiles = ['.DS_Store', 'Thumbs.db', 'desktop.ini'];

/** Lists all files in the source folders, as project-relative paths with forward slashes. */
export function projectFiles(): string[] {
  return sourceFolders
    .filter((folder) => existsSync(path.join(projectRoot, folder)))
    .flatMap((folder) =>
      readdirSync(path.join(projectRoot, folder), { recursive: true, withFileTypes: true })
        .filter((entry) => entry.isFile() && !desktopFiles.includes(entry.name))
        .map((entry) => path.relative(projectRoot, path.join(entry.parentPath, entry.name)).replaceAll('\\', '/')),
    )
    .sort();
}

export function readProjectFile(file: string): string {
  return readFileSync(path.join(projectRoot, file), 'utf8');
}

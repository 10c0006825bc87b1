/**
 * Copies a global npm installation of Vouchsafe to the user's cache. The copy is then set up like a checkout (docs/manual/command-line.md).
 * An installation from git needs the copy.
 * Node refuses to run TypeScript inside node_modules, and npm's folder may be read-only.
 * The name of the copy's folder includes a hash of the copied files. The folder has a temporary name until the copy is complete.
 */

import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import path from 'node:path';
import { filesUnder } from './build-steps.mjs';
import { SetUpError } from './failure.mjs';
import { statesOf, writeCached } from './file-states.mjs';
import { neededPackages } from './needed-packages.mjs';
import { cacheFolder, projectRoot } from './places.mjs';

/** The devDependencies that the copy keeps. They build the command line, the contracts and the circuits. */
const tools = ['rolldown', 'solc', '@openzeppelin/contracts', 'circom2', 'circomlib'];

const read = (file) => readFileSync(path.join(projectRoot, file));

/** Returns the folder of the copy, and makes the copy if it is missing. Notes the folder in `cacheFile` for later commands. */
export async function installedCopy(cacheFile) {
  const manifest = JSON.parse(read('package.json'));
  const files = ['package.json', ...manifest.files].flatMap(filesUnder).sort();
  const states = statesOf(files);
  const hash = createHash('sha256');
  for (const file of files) hash.update(`\0${file}\0`).update(read(file));
  const folder = path.resolve(cacheFolder(), 'programs', `${manifest.version}-${hash.digest('hex').slice(0, 16)}`);
  if (!existsSync(folder)) await makeCopy(folder, files, manifest);
  writeCached(cacheFile, folder, states);
  return folder;
}

async function makeCopy(folder, files, manifest) {
  const partial = `${folder}.partial-${process.pid}`;
  const write = (file, content) => {
    mkdirSync(path.dirname(path.join(partial, file)), { recursive: true });
    writeFileSync(path.join(partial, file), content);
  };
  const devDependencies = Object.fromEntries(tools.map((name) => [name, manifest.devDependencies[name]]));
  const lock = JSON.parse(read('package-lock.json'));
  const packages = neededPackages({ ...lock.packages, '': { ...lock.packages[''], devDependencies } });
  try {
    for (const file of files) write(file, read(file));
    write('package.json', JSON.stringify({ ...manifest, dependencies: lock.packages[''].dependencies, devDependencies }));
    write('package-lock.json', JSON.stringify({ ...lock, packages }));
    renameSync(partial, folder);
  } catch (cause) {
    if (existsSync(partial)) await rm(partial, { recursive: true });
    // If the folder exists now, another process has created the copy meanwhile.
    if (existsSync(folder)) return;
    throw new SetUpError(
      `Vouchsafe cannot write to its cache folder: ${cause.message}.`,
      'Nothing was run; your data is not touched.',
      'Check the free disk space, or set XDG_CACHE_HOME to a writable folder.',
      { cause },
    );
  }
}

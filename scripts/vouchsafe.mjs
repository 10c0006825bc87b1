#!/usr/bin/env node
/** The entry point that `npm install --global` installs. It works like `npm run vouchsafe`, from any folder. */
import { existsSync } from 'node:fs';
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import { runBundle } from './setup/command-line.mjs';
import { SetUpError } from './setup/failure.mjs';
import { readCached } from './setup/file-states.mjs';
import { requireNode } from './setup/node-versions.mjs';
import { announceEntry, cacheFolder, projectRoot } from './setup/places.mjs';

/** The archive of `npm pack` has this program, which needs no set-up. */
const serverProgram = path.join(projectRoot, 'server', 'build', 'server-cli', 'main.js');

/**
 * Returns the folder from which Vouchsafe runs. For a global installation, this is a copy in the cache.
 * A git checkout always runs in place, even if `npm link` has made it the global command.
 */
async function runnableFolder() {
  if (!projectRoot.split(path.sep).includes('node_modules')) return projectRoot;
  const cacheFile = path.join(cacheFolder(), 'last-program.json');
  const folder = readCached(cacheFile);
  if (folder !== undefined && existsSync(folder)) return folder;
  const { installedCopy } = await import('./setup/installed-copy.mjs');
  return installedCopy(cacheFile);
}

async function runFromSources() {
  // A script of another npm project may call this command. npm's variables then describe that other project, so delete them.
  delete process.env.INIT_CWD;
  delete process.env.npm_lifecycle_event;
  process.argv.splice(2, 0, 'vouchsafe');
  await import(pathToFileURL(path.join(await runnableFolder(), 'scripts', 'run.mjs')).href);
}

announceEntry();
try {
  requireNode();
  if (existsSync(serverProgram)) await runBundle(serverProgram, process.argv.slice(2), path.join(cacheFolder(), 'compiled'));
  else await runFromSources();
} catch (error) {
  if (!(error instanceof SetUpError)) throw error;
  console.error(`\n${error.message}`);
  process.exitCode = 1;
}

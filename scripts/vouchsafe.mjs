#!/usr/bin/env node
/** The entry point that `npm install --global` installs. It works like `npm run vouchsafe`, from any folder. */
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import { SetUpError } from './setup/failure.mjs';
import { runnableFolder } from './setup/installed-copy.mjs';

// A script of another npm project may call this command. npm's variables then describe that other project, so delete them.
delete process.env.INIT_CWD;
delete process.env.npm_lifecycle_event;
process.argv.splice(2, 0, 'vouchsafe');
try {
  await import(pathToFileURL(path.join(runnableFolder(), 'scripts', 'run.mjs')).href);
} catch (error) {
  if (!(error instanceof SetUpError)) throw error;
  console.error(`\n${error.message}`);
  process.exitCode = 1;
}

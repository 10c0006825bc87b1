/**
 * `npm run dev` runs the app from source, and keeps the app's data in build/dev-profile.
 * After an edit, this script reloads the pages, restarts the affected services, or restarts the whole app.
 * The script sends these commands to in-app.mjs, which runs inside the app.
 * There is no development server. Pages load over app://, under the same security policy as in a release.
 */
import { readdirSync, watch } from 'node:fs';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { buildMain, buildPages, buildPreloadScripts } from '../../electron/build.ts';
import { forgetBuild, importsOf } from '../setup/build-steps.mjs';
import { SetUpError } from '../setup/failure.mjs';
import { buildFolder, projectRoot } from '../setup/places.mjs';
import { whileAlone } from '../setup/set-up-lock.mjs';
import { openApp } from '../start.mjs';
import { packagesOnce } from './packages-once.mjs';

/** A rebuild starts only after no file has changed for this long, because editors save a file in several steps. */
const quietMs = 30;
const sources = ['core', 'electron', 'renderer'];

const args = process.argv.slice(2);
const ownWords = args.filter((word) => !word.startsWith('--inspect'));
const electronWords = [
  '--require',
  fileURLToPath(new URL('in-app.mjs', import.meta.url)),
  // Listen on loopback only, because a client of this port can run any code.
  ...(ownWords.length < args.length ? ['--inspect=127.0.0.1:9229'] : []),
  `--user-data-dir=${path.join(buildFolder, 'dev-profile')}`,
];

const packages = packagesOnce();
/** Files changed since the last successful build. */
const changed = new Set();
/** The source files of the main process and of the pages. */
const parts = { main: new Set(), pages: new Set() };
let app;
let startsAgain = false;
let timer;
let building = Promise.resolve();

try {
  for (const folder of sources)
    watch(path.join(projectRoot, folder), { recursive: true }, (_, name) => {
      if (!/\.(?:tsx?|css|html|json)$/.test(name ?? '')) return;
      changed.add(path.join(folder, name));
      clearTimeout(timer);
      timer = setTimeout(() => (building = building.then(follow)), quietMs);
    });
  // The first build fills `parts` and warms up the bundlers while the app starts.
  building = buildParts({ main: true, pages: true }).catch(report);
  do {
    startsAgain = false;
    process.exitCode = await openApp(ownWords, {
      electronWords,
      stdio: ['inherit', 'inherit', 'inherit', 'ipc'],
      onStart: (_, child) => (app = child),
    });
  } while (startsAgain);
} catch (error) {
  if (!(error instanceof SetUpError)) throw error;
  console.error(`\n${error.message}`);
  process.exitCode = 1;
}
process.exit();

/** Rebuilds the changed parts and notifies the app. */
async function follow() {
  const files = [...changed];
  const begun = performance.now();
  const main = files.some((file) => parts.main.has(file) || file.startsWith('electron/preload/'));
  const pages = files.some((file) => parts.pages.has(file) || file.startsWith('renderer/'));
  try {
    if (main || pages) await buildParts({ main, pages });
  } catch (error) {
    report(error);
    return;
  }
  for (const file of files) changed.delete(file);
  const services = main ? [] : servicesWith(files);
  if (main) startsAgain = true;
  app.send({ main, pages, services });
  const what = main ? 'the app starts again' : [pages ? 'pages' : [], services].flat().join(', ') || 'no running part is affected';
  console.log(`dev: ${files.join(', ')} changed: ${what} (${Math.round(performance.now() - begun)} ms)`);
}

/**
 * Builds the main process, the pages, or both. Holds the set-up lock meanwhile, because other npm commands write to the same folders.
 * Also marks the build step `windows` as outdated. Otherwise the other commands would reuse this development build.
 */
function buildParts({ main, pages }) {
  return whileAlone(async () => {
    forgetBuild('windows');
    await Promise.all([
      main && buildMain({ debugging: true }).then((files) => (parts.main = inProject(files))),
      main && buildPreloadScripts(),
      pages && buildPages([packages]).then((files) => (parts.pages = inProject(files))),
    ]);
  });
}

function inProject(files) {
  return new Set(files.map((file) => path.relative(projectRoot, file)));
}

/** Returns the names of the services that load any of the files. */
function servicesWith(files) {
  const imports = new Map();
  const loads = (file, seen) => {
    if (files.includes(file)) return true;
    if (seen.has(file)) return false;
    seen.add(file);
    if (!imports.has(file)) imports.set(file, importsOf(file));
    return imports.get(file).some((imported) => loads(imported, seen));
  };
  return readdirSync(path.join(projectRoot, 'electron/processes'))
    .filter((name) => loads(path.join('electron/processes', name), new Set()))
    .map((name) => path.basename(name, '.ts'));
}

function report(error) {
  console.error(`dev: ${error.message}\ndev: the app keeps running with the previous build`);
}

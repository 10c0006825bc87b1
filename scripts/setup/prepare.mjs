/**
 * Makes what is missing, in the order in which things need each other: packages, Electron, system
 * libraries, and last the build steps that a command needs, side by side. When nothing is missing it
 * only looks, without a lock and without starting anything but the loader's own check.
 */
import { build, isBuilt } from './build-steps.mjs';
import { installElectron, isElectronReady } from './electron-runtime.mjs';
import { arePackagesReady, installPackages } from './packages.mjs';
import { run } from './processes.mjs';
import { whileAlone } from './set-up-lock.mjs';
import { installLibraries, missingLibraries } from './system-libraries.mjs';

/**
 * Prepares for a command, or for a part of one: a command may call it again with further steps.
 * @param {{steps: readonly import('./build-steps.mjs').BuildStep[]}} wanted
 */
export async function prepare({ steps }) {
  if (await isPrepared(steps)) return;
  await whileAlone(async (lend) => {
    if (!arePackagesReady()) await installPackages(lend);
    if (!isElectronReady()) await installElectron(lend);
    const missing = await missingLibraries();
    if (missing.length > 0) await installLibraries(missing);
    await Promise.all(steps.filter((name) => !isBuilt(name)).map((name) => build(name, { onStart: lend })));
  });
}

/** Prepares in a process that prints to standard error and reads nothing: input and output are the command's. Resolves to its exit code. */
export async function prepareAside({ steps }) {
  if (await isPrepared(steps)) return 0;
  return (await run(process.execPath, ['scripts/run.mjs', 'setup', ...steps], { stdio: ['ignore', 2, 2] })).code;
}

async function isPrepared(steps) {
  return arePackagesReady() && isElectronReady() && (await missingLibraries()).length === 0 && steps.every(isBuilt);
}

/**
 * The set-up of a command. It installs what is missing, in this order: npm packages, Electron, system libraries.
 * The set-up then runs the command's build steps in parallel. It takes the set-up lock (set-up-lock.mjs) only if something is missing.
 */
import { build, isBuilt } from './build-steps.mjs';
import { installElectron, isElectronReady } from './electron-runtime.mjs';
import { arePackagesReady, installPackages } from './packages.mjs';
import { run } from './processes.mjs';
import { whileAlone } from './set-up-lock.mjs';
import { installLibraries, missingLibraries } from './system-libraries.mjs';

/**
 * Runs the set-up, including the given build steps. A command can call this again if it needs more steps later.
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

/**
 * Runs the set-up in a child process that prints only to standard error. This keeps progress messages out of the output of the user's
 * command. Resolves to the child's exit code.
 */
export async function prepareAside({ steps }) {
  if (await isPrepared(steps)) return 0;
  return (await run(process.execPath, ['scripts/run.mjs', 'setup', ...steps], { stdio: ['ignore', 2, 2] })).code;
}

async function isPrepared(steps) {
  return arePackagesReady() && isElectronReady() && (await missingLibraries()).length === 0 && steps.every(isBuilt);
}

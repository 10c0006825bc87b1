/**
 * The set-up of a command. It installs what is missing, in this order: npm packages and, if the command needs them, Electron and its system
 * libraries. The set-up then runs the command's build steps in parallel.
 * It takes the set-up lock (set-up-lock.mjs) only if something is missing.
 */
import { existsSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { build, filesOf, isBuilt } from './build-steps.mjs';
import { installElectron, isElectronReady } from './electron-runtime.mjs';
import { SetUpError } from './failure.mjs';
import { statesOf } from './file-states.mjs';
import { arePackagesReady, installPackages, stampFile } from './packages.mjs';
import { run } from './processes.mjs';
import { commandLineSteps, isMarkedReady, markReady } from './ready-mark.mjs';
import { whileAlone } from './set-up-lock.mjs';
import { installLibraries, missingLibraries } from './system-libraries.mjs';

/** @typedef {'electron' | import('./build-steps.mjs').BuildStep} Step */

/**
 * Runs the set-up, including the given steps. A command can call this again if it needs more steps later.
 * @param {{steps: readonly Step[]}} wanted
 */
export async function prepare({ steps }) {
  checkWindowsProcessor();
  checkVisualCppRuntime();
  const needs = { electron: steps.includes('electron'), builds: steps.filter((name) => name !== 'electron') };
  if (needs.electron) checkElectronExists();
  if (!(await isPrepared(needs))) await installMissing(needs);
  // The users of a read-only checkout cannot write the mark themselves.
  if (!isMarkedReady()) await checkAndMark();
}

/** classic-level and Foundry have no binary for Windows on ARM. An x64 Node installs the x64 build of every package, and of Electron. */
function checkWindowsProcessor() {
  if (process.platform !== 'win32' || process.arch === 'x64') return;
  throw new SetUpError(
    `On Windows, Vouchsafe needs the x64 build of Node, but this one is for ${process.arch}.`,
    'Nothing was changed.',
    'Install Node for x64 (https://nodejs.org), then run the same command again. Windows 11 on ARM runs x64 programs.',
  );
}

/** Electron's installer, Biome and Foundry import this library. Windows does not include it, and their errors do not name it. */
function checkVisualCppRuntime() {
  if (process.platform !== 'win32') return;
  const { SystemRoot = 'C:\\Windows', PATH = '' } = process.env;
  const searched = [path.join(SystemRoot, 'System32'), ...PATH.split(path.delimiter)];
  if (searched.some((folder) => existsSync(path.join(folder, 'vcruntime140.dll')))) return;
  throw new SetUpError(
    "Electron's installer and the development tools need the Visual C++ runtime (VCRUNTIME140.dll), which this Windows lacks.",
    'Nothing was downloaded or run.',
    'Install the Microsoft Visual C++ Redistributable for x64, then run the same command again:\n' +
      '  https://aka.ms/vs/17/release/vc_redist.x64.exe',
  );
}

/** Refuses a platform for which Electron has no build, before anything is downloaded. A user may still supply an Electron for it. */
function checkElectronExists() {
  if (process.env.ELECTRON_OVERRIDE_DIST_PATH) return;
  const { platform, arch } = process;
  if (!['linux', 'darwin', 'win32'].includes(platform) || !['x64', 'arm64'].includes(arch)) {
    throw new SetUpError(
      `The app and its tests need Electron, which has no build for ${platform} on ${arch === 'arm' ? '32-bit ARM' : arch}.`,
      'Nothing was downloaded or run.',
      'Use Linux or macOS on x64 or arm64, or Windows on x64. Both the system and Node must be 64-bit versions.',
    );
  }
  // `os.release` gives the version of the kernel, which is 22 in macOS 13.
  if (platform === 'darwin' && Number.parseInt(os.release(), 10) < 22) {
    throw new SetUpError(
      'The app and its tests need Electron, which needs macOS 13 (Ventura) or newer.',
      'Nothing was downloaded or run.',
      'Update macOS, then run the same command again.',
    );
  }
  // Node's report is slow, so it is read only before Electron is installed.
  if (platform === 'linux' && !isElectronReady() && process.report.getReport().header.glibcVersionRuntime === undefined) {
    throw new SetUpError(
      'The app and its tests need Electron, which has no build for a Linux without glibc, such as Alpine.',
      'Nothing was downloaded or run.',
      'Use a distribution with glibc, such as Debian, Ubuntu or Fedora.',
    );
  }
}

async function installMissing({ electron, builds }) {
  await whileAlone(async (lend) => {
    if (!arePackagesReady()) await installPackages(lend);
    if (electron) {
      if (!isElectronReady()) await installElectron(lend);
      const missing = await missingLibraries();
      if (missing.length > 0) await installLibraries(missing);
    }
    await Promise.all(builds.filter((name) => !isBuilt(name)).map((name) => build(name, { onStart: lend })));
  });
}

/**
 * Sets up the command line in a child process that prints only to standard error. This keeps progress messages out of the output of the
 * user's command. Resolves to the child's exit code.
 */
export async function prepareCommandLine() {
  if (await checkAndMark()) return 0;
  return (await run(process.execPath, ['scripts/run.mjs', 'setup', ...commandLineSteps], { stdio: ['ignore', 2, 2] })).code;
}

/** Returns whether the command line is set up, and marks it as ready if so. The mark lists every file that `isPrepared` depends on. */
async function checkAndMark() {
  const states = statesOf([stampFile, ...commandLineSteps.flatMap(filesOf)]);
  const isReady = await isPrepared({ electron: false, builds: commandLineSteps });
  if (isReady) markReady(states);
  return isReady;
}

async function isPrepared({ electron, builds }) {
  if (!arePackagesReady() || !builds.every(isBuilt)) return false;
  return !electron || (isElectronReady() && (await missingLibraries()).length === 0);
}

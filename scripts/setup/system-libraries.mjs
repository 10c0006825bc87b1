/**
 * On Linux, Electron needs shared libraries. This code checks that they are installed.
 * If root runs the set-up on Debian, the code installs the missing libraries. Otherwise it tells the user what to install.
 */
import { existsSync, mkdirSync, readFileSync, realpathSync, statSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import { isForbidden, SetUpError } from './failure.mjs';
import { debianDependencies, loadedLibraries, rpmDependencies } from './linux-libraries.mjs';
import { electronExecutable, setUpFolder } from './places.mjs';
import { run } from './processes.mjs';
import { step } from './progress.mjs';

/** Another program may hold apt's lock. These two values make `aptGet` retry for 15 minutes. */
const lockRetryMs = 2000;
const lockTries = 450;

/** The dynamic loader's cache. It changes whenever a library is installed or removed. */
const loaderCache = '/etc/ld.so.cache';
/**
 * A successful check writes Electron's path and the loader's state to `completeFile`.
 * The loader's state is the modification time of its cache, and LD_LIBRARY_PATH.
 * Later checks are skipped as long as the path and the state match that file.
 */
const completeFile = path.join(setUpFolder, 'libraries');

/** Returns the shared libraries that the loader cannot find. Always empty outside Linux. */
export async function missingLibraries() {
  if (process.platform !== 'linux') return [];
  const known = statSync(loaderCache, { throwIfNoEntry: false });
  const state = `${realpathSync(electronExecutable())} ${known?.mtimeMs} ${process.env.LD_LIBRARY_PATH ?? ''}`;
  if (known !== undefined && existsSync(completeFile) && readFileSync(completeFile, 'utf8') === state) return [];
  const { output } = await run('ldd', [electronExecutable()], { stdio: ['ignore', 'pipe', 'ignore'] });
  const missing = [...output.matchAll(/^\s*(\S+) => not found$/gm)].map((match) => match[1]);
  if (missing.length === 0) remember(state);
  return missing;
}

function remember(state) {
  try {
    mkdirSync(setUpFolder, { recursive: true });
    writeFileSync(completeFile, state);
  } catch (error) {
    // In a read-only checkout, every command repeats the check.
    if (!isForbidden(error)) throw error;
  }
}

export async function installLibraries(missing) {
  const what = `Electron needs system libraries that are not installed: ${missing.join(', ')}.`;
  const wanted = [...new Set([...missing, ...Object.keys(loadedLibraries)])];
  const rpmTool = ['dnf', 'zypper'].find((name) => existsSync(`/usr/bin/${name}`));
  if (!isDebian() && rpmTool !== undefined) throw needsCommand(what, `sudo ${rpmTool} install ${shellWords(rpmDependencies(wanted))}`);
  await installDebianPackages(debianDependencies(wanted), what);
  const still = await missingLibraries();
  if (still.length === 0) return;
  throw new SetUpError(
    `Electron still lacks system libraries: ${still.join(', ')}.`,
    'The npm packages are installed, but the app and its tests cannot run without these libraries.',
    "Install them with your system's package manager, then run the same command again.",
  );
}

/**
 * Installs Debian packages, of which each may have the form `first | second`. `what` says why the packages are needed.
 * If the user is not root, the function throws an error that contains the apt-get command for the user to run.
 */
export async function installDebianPackages(packages, what) {
  const consequence = 'Nothing was run.';
  if (!isDebian())
    throw new SetUpError(what, consequence, `Install your system's equivalents of these Debian packages: ${packages.join(', ')}`);
  // With `satisfy`, apt chooses the name after its update. Before that, a new system knows no names.
  const command = ['satisfy', '-y', '-q', '--no-install-recommends', ...packages];
  if (process.getuid() !== 0) throw needsCommand(what, `sudo apt-get update && sudo apt-get ${shellWords(command)}`);
  await step(`installing ${packages.join(', ')}`, async () => {
    const env = { ...process.env, DEBIAN_FRONTEND: 'noninteractive' };
    await aptGet(['update', '-q'], env);
    const code = await aptGet(command, env);
    if (code !== 0)
      throw new SetUpError(
        `apt-get ${shellWords(command)} ended with code ${code}.`,
        consequence,
        'Fix the error that apt-get reports above, then run the same command again.',
      );
  });
}

function needsCommand(what, command) {
  return new SetUpError(what, 'Nothing was run.', `Run this, then the same command again:\n  ${command}`);
}

function shellWords(args) {
  return args.map((word) => (/^[\w.+-]+$/.test(word) ? word : `'${word}'`)).join(' ');
}

/** Runs apt-get and resolves to its exit code. If another program is installing packages, waits for that program and tries again. */
export async function aptGet(args, env) {
  for (let tries = 1; ; tries++) {
    const { code, output } = await run('sh', ['-c', 'exec apt-get "$@" 2>&1', 'sh', ...args], {
      env,
      stdio: ['ignore', 'pipe', 'inherit'],
    });
    if (code === 0) return code;
    const isLocked = /Could not get lock|Unable to (?:acquire|lock)/.test(output);
    if (!isLocked || tries === lockTries) {
      console.error(output.trimEnd());
      return code;
    }
    if (tries === 1) console.log('set-up: another program is installing packages; waiting until it is done');
    await wait(lockRetryMs);
  }
}

function isDebian() {
  return (
    existsSync('/etc/os-release') &&
    /^ID(?:_LIKE)?=.*\b(?:debian|ubuntu)\b/m.test(readFileSync('/etc/os-release', 'utf8')) &&
    existsSync('/usr/bin/apt-get')
  );
}

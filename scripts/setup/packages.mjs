/**
 * Installs exactly the packages in package-lock.json. No install script runs, because our native packages include their binaries.
 * This file runs `npm install` and checks the result, because `npm ci` has two problems. `npm ci` fails if a mirror lacks packages for
 * other platforms. It also silently skips optional packages that fail to download.
 * At the end, a stamp file marks the installation as complete. If that file is missing, the next installation first empties node_modules.
 */
import { createHash } from 'node:crypto';
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import path from 'node:path';
import { SetUpError } from './failure.mjs';
import { projectRoot } from './places.mjs';
import { run } from './processes.mjs';
import { step } from './progress.mjs';

const lockFile = path.join(projectRoot, 'package-lock.json');
const packagesFolder = path.join(projectRoot, 'node_modules');
export const stampFile = path.join(packagesFolder, '.vouchsafe-packages');
/** npm's own record of what it installed. */
const recordFile = path.join(packagesFolder, '.package-lock.json');
const platform = `${process.platform} ${process.arch}`;

/** Whether the packages in the current lock file were installed successfully on this platform. */
export function arePackagesReady() {
  return existsSync(stampFile) && readFileSync(stampFile, 'utf8') === stamp();
}

/** Installs the packages in the lock file. Also installs the development packages, even if NODE_ENV is `production`. */
export async function installPackages(lend) {
  const expected = stamp();
  await step('installing the packages of the lock file', async () => {
    // npm would keep the Electron binary of another platform.
    if (!existsSync(stampFile) || !readFileSync(stampFile, 'utf8').endsWith(` ${platform}\n`)) await emptyFolder(packagesFolder);
    for (const file of [stampFile, recordFile]) await rm(file, { force: true });
    const { code } = await runNpm(
      ['install', '--no-save', '--include=dev', '--include=optional', '--ignore-scripts', '--no-audit', '--no-fund'],
      { onStart: lend },
    );
    const consequence = 'The packages are incomplete; your data is not touched.';
    const remedy = 'Check the network and the free disk space, then run the same command again.';
    if (code !== 0) throw new SetUpError(`npm install ended with code ${code}.`, consequence, remedy);
    const differences = compareWithLock();
    if (differences.length > 0) {
      throw new SetUpError(`npm did not install what the lock file says:\n  ${differences.join('\n  ')}`, consequence, remedy);
    }
  });
  writeFileSync(stampFile, expected);
}

/** Runs npm. On Windows, npm is a script and needs a shell. */
export function runNpm(args, options) {
  const windows = process.platform === 'win32';
  return run(windows ? 'npm.cmd' : 'npm', args, { ...options, shell: windows });
}

/** Returns one line for each difference between the lock file and the installed packages. */
function compareWithLock() {
  const installed = JSON.parse(readFileSync(recordFile, 'utf8')).packages;
  const { '': _project, ...locked } = JSON.parse(readFileSync(lockFile, 'utf8')).packages;
  const missing = Object.entries(locked).filter(([folder, entry]) => !(folder in installed) && isForHere(entry));
  const changed = Object.entries(installed).filter(([folder, { version, integrity }]) =>
    folder in locked ? locked[folder].version !== version || locked[folder].integrity !== integrity : !installed[folder].optional,
  );
  return [...missing.map(([folder]) => `missing: ${folder}`), ...changed.map(([folder]) => `differs from the lock file: ${folder}`)];
}

/**
 * Whether the package must be installed on this platform.
 * An optional package must be installed only if its `os`, `cpu` and `libc` fields match this platform.
 */
function isForHere({ optional, os, cpu, libc }) {
  if (!optional) return true;
  const glibc = process.platform === 'linux' && process.report.getReport().header.glibcVersionRuntime !== undefined;
  return (
    os?.includes(process.platform) &&
    (cpu === undefined || cpu.includes(process.arch)) &&
    (libc === undefined || libc.includes(glibc ? 'glibc' : 'musl'))
  );
}

async function emptyFolder(folder) {
  if (!existsSync(folder)) return;
  for (const name of readdirSync(folder)) await rm(path.join(folder, name), { recursive: true, force: true });
}

function stamp() {
  const hash = createHash('sha256').update(readFileSync(lockFile)).digest('hex');
  return `${hash} ${platform}\n`;
}

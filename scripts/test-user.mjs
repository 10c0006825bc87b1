/**
 * The system user that runs the app if root has started the tests, because Chromium's sandbox does not work for root.
 * This user gets copies of root's private files, in a temporary folder that only the two of them can enter.
 * Invariant: the owners and permissions of root's files and folders never change.
 */
import {
  chmodSync,
  copyFileSync,
  existsSync,
  linkSync,
  lstatSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readlinkSync,
  realpathSync,
  symlinkSync,
} from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { SetUpError } from './setup/failure.mjs';
import { projectRoot } from './setup/places.mjs';
import { run } from './setup/processes.mjs';

export const testUser = 'vouchsafe-e2e';

/** What the app and its tests read. A checkout may also hold homes and passphrases, which the test user must not get. */
const projectParts = [
  'build/app',
  'build/circuits',
  'build/contracts',
  'build/main',
  'build/services',
  'circuits',
  'contracts',
  'core',
  'docs',
  'electron',
  'node_modules',
  'package.json',
  'renderer',
  'resources',
  'scripts',
  'test',
  'tsconfig.json',
  'vitest.config.ts',
];

/** Creates the test user if it is missing. Returns a new private folder, in a place that this user can reach. */
export async function folderForTestUser(prefix) {
  await ensureTestUser();
  const { code } = await asTestUser(['test', '-w', os.tmpdir()]);
  return mkdtempSync(path.join(code === 0 ? os.tmpdir() : '/tmp', prefix));
}

/** Returns the checkout if the test user can read it, and otherwise a copy in `place`. */
export function readableProject(folder) {
  return readableFolder(projectRoot, path.join(folder, 'project'), projectParts);
}

/** Returns `folder` if the test user can read its `parts`. Otherwise copies them to `copy`, and returns that. */
export async function readableFolder(folder, copy, parts = ['.']) {
  // Recorded screens need only some of the built folders.
  const present = parts.filter((part) => existsSync(path.join(folder, part)));
  const sources = present.map((part) => path.join(folder, part));
  const { code, output } = await asTestUser(['find', '-H', ...sources, '!', '-type', 'l', '!', '-readable', '-print', '-quit']);
  if (code === 0 && output === '') return folder;
  for (const part of present) copyReadable(realpathSync(path.join(folder, part)), path.join(copy, part));
  return copy;
}

/** Copies a file or folder. Every user who can reach the copy can read it. */
export function copyReadable(from, to) {
  const umask = process.umask(0o022);
  try {
    mkdirSync(path.dirname(to), { recursive: true });
    copyEntry(from, to);
  } finally {
    process.umask(umask);
  }
}

function copyEntry(from, to) {
  try {
    const status = lstatSync(from);
    if (status.isSymbolicLink()) symlinkSync(readlinkSync(from), to);
    if (status.isFile()) copyFile(from, to, status.mode);
    if (!status.isDirectory()) return;
    mkdirSync(to);
    for (const name of readdirSync(from)) copyEntry(path.join(from, name), path.join(to, name));
  } catch (error) {
    // Tests that run at the same time remove their temporary files.
    if (error.code !== 'ENOENT') throw error;
  }
}

/** A hard link takes no space, but shares the permissions of its original. */
function copyFile(from, to, mode) {
  const wanted = mode & 0o100 ? 0o755 : 0o644;
  try {
    if ((mode & 0o777) === wanted) return linkSync(from, to);
  } catch {
    // Hard links fail across file systems.
  }
  copyFileSync(from, to);
  chmodSync(to, wanted);
}

export function asTestUser(command) {
  return run('runuser', ['-u', testUser, '--', ...command], { cwd: '/', stdio: ['ignore', 'pipe', 'ignore'] });
}

async function ensureTestUser() {
  const { code } = await run('id', [testUser], { stdio: 'ignore' });
  if (code === 0) return;
  const added = await run('useradd', ['--system', '--no-create-home', '--shell', '/usr/sbin/nologin', testUser]);
  if (added.code !== 0)
    throw new SetUpError(
      'The user for the end-to-end tests cannot be created.',
      'No test was run.',
      'Run the command as an ordinary user.',
    );
}

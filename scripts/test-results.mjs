/**
 * Stores the verdict and the times of each test file, as one line of JSON.
 * Every run appends to build/test-timings.jsonl. A run of `npm run check:all` also appends to the file of its commit in build/checks.
 */
import { execFileSync } from 'node:child_process';
import { appendFileSync, existsSync, mkdirSync, readFileSync, statSync } from 'node:fs';
import path from 'node:path';
import { buildFolder, projectRoot } from './setup/places.mjs';

/** @typedef {import('./test-results.d.mts').TestResult} TestResult */

/** `npm run check:all` sets this environment variable to the state of the checkout at its start, in JSON. */
export const checkedCommitVariable = 'VOUCHSAFE_CHECKED_COMMIT';

const timingsFile = path.join(buildFolder, 'test-timings.jsonl');

export const checksFolder = path.join(buildFolder, 'checks');

/** @param {string} commit */
export function resultsFileOf(commit) {
  return path.join(checksFolder, `${commit}.jsonl`);
}

/** Runs git in the checkout, and returns its output. Throws if git fails. */
export function git(...args) {
  const options = { cwd: projectRoot, encoding: 'utf8', maxBuffer: 1 << 26, stdio: 'pipe' };
  return execFileSync('git', ['--no-optional-locks', ...args], options).trim();
}

/** Returns the state of the checkout. `lastEditMs` also reveals an edit that was undone. Throws outside a git repository. */
export function readCheckoutState() {
  const files = git('ls-files', '-z').split('\0').slice(0, -1);
  const editTimes = files.map((file) => statSync(path.join(projectRoot, file), { throwIfNoEntry: false })?.mtimeMs ?? 0);
  return {
    commit: git('rev-parse', 'HEAD'),
    isClean: git('status', '--porcelain', '--untracked-files=normal') === '',
    lastEditMs: Math.max(...editTimes),
  };
}

/** Returns the commit that `npm run check:all` is checking. Returns undefined outside that command, and after any edit of the checkout. */
export function findCheckedCommit() {
  const atStart = process.env[checkedCommitVariable];
  if (!atStart) return undefined;
  const state = readCheckoutState();
  return JSON.stringify(state) === atStart ? state.commit : undefined;
}

/** @param {TestResult} result */
export function recordResult(result) {
  // A file that failed, or ran only in part, says little about its usual time.
  if (result.passed) append(timingsFile, result);
  const commit = findCheckedCommit();
  if (commit !== undefined) append(resultsFileOf(commit), result);
}

/**
 * Returns the stored results, oldest first. A line that a crash has cut off is left out.
 * @returns {TestResult[]}
 */
export function readResults(file = timingsFile) {
  const lines = existsSync(file) ? readFileSync(file, 'utf8').split('\n') : [];
  return lines.filter((line) => line.endsWith('}')).map((line) => JSON.parse(line));
}

/** The line break comes first, so a new result never continues a line that was cut off. */
export function append(file, result) {
  mkdirSync(path.dirname(file), { recursive: true });
  appendFileSync(file, `${existsSync(file) ? '\n' : ''}${JSON.stringify(result)}`);
}

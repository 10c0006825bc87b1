/**
 * Stores the verdict and the times of each test file, as one line of JSON.
 * Every run appends to build/test-timings.jsonl. A run of `npm run check:all` also appends to the file of its commit in build/checks.
 */
import { execFileSync } from 'node:child_process';
import { appendFileSync, existsSync, mkdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { buildFolder, projectRoot } from './setup/places.mjs';

/** @typedef {import('./test-results.d.mts').TestResult} TestResult */

/** `npm run check:all` sets this environment variable to the commit that it checks. */
export const checkedCommitVariable = 'VOUCHSAFE_CHECKED_COMMIT';

const timingsFile = path.join(buildFolder, 'test-timings.jsonl');

/** @param {string} commit */
export function resultsFileOf(commit) {
  return path.join(buildFolder, 'checks', `${commit}.jsonl`);
}

/** Returns the commit of the checkout, or undefined if any file differs from that commit. Throws outside a git repository. */
export function findCleanCommit() {
  const git = (...args) => execFileSync('git', ['--no-optional-locks', ...args], { cwd: projectRoot, encoding: 'utf8' }).trim();
  return git('status', '--porcelain', '--untracked-files=normal') === '' ? git('rev-parse', 'HEAD') : undefined;
}

/** @param {TestResult} result */
export function recordResult(result) {
  // A file that failed, or ran only in part, says little about its usual time.
  if (result.passed) append(timingsFile, result);
  const commit = process.env[checkedCommitVariable];
  // If somebody has edited a file during the run, the result says nothing about the commit.
  if (commit && commit === findCleanCommit()) append(resultsFileOf(commit), result);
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
function append(file, result) {
  mkdirSync(path.dirname(file), { recursive: true });
  appendFileSync(file, `${existsSync(file) ? '\n' : ''}${JSON.stringify(result)}`);
}

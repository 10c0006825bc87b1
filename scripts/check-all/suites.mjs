/**
 * Lists the checks of a release. A check is a test file or a command.
 * suites.json has each suite's commands, and its budget: the processor time that it may take on the AMD EPYC of docs/benchmarks.md.
 */
import { readFileSync } from 'node:fs';
import { listTestFiles, projects, windowFiles } from '../test.mjs';

/** @typedef {{name: string, budgetMinutes: number, commands?: string[], checks: string[]}} Suite */

const definitions = JSON.parse(readFileSync(new URL('suites.json', import.meta.url), 'utf8'));

export const suiteNames = Object.keys(definitions);

/** The checks of `npm test` and `npm run test:integration`. */
export const ciSelection = ['static', 'quick', 'integration', ...windowFiles.quick, ...windowFiles.integration];

export function isTestPath(word) {
  return word.startsWith('test/');
}

/**
 * Returns the suites with their selected checks. Each word of `selection` is a suite's name, or the start of a test file's path.
 * @returns {Promise<Suite[]>}
 */
export async function selectSuites(selection) {
  const paths = selection.filter(isTestPath);
  const suites = [];
  for (const [name, definition] of Object.entries(definitions)) {
    const isWhole = selection.includes(name);
    if (!isWhole && (paths.length === 0 || definition.commands !== undefined)) continue;
    const all = definition.commands ?? (await listTestFiles(projects[name] ?? [name]));
    const checks = all.filter((check) => isWhole || paths.some((start) => check.startsWith(start)));
    if (isWhole || checks.length > 0) suites.push({ name, ...definition, checks });
  }
  return suites;
}

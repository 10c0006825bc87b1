/** Counts vitest's results and prints the last line of every test command: `N passed, N failed`. */
import { existsSync, readFileSync } from 'node:fs';

/** @typedef {{passed: number, failed: number}} Counts */

/**
 * Counts the passed and failed tests in vitest's JSON report. Each of the following also counts as a failure:
 * - a skipped test
 * - a file that fails to load
 * - a run without any test
 * - a non-zero exit code, if no test failed
 * @param {number} code the exit code of vitest
 * @param {string} file the path of the report
 * @param {readonly string[]} args vitest's arguments. If they select tests by name or line, skipped tests do not count as failures.
 * @returns {Counts}
 */
export function countReport(code, file, args) {
  const byName = args.some((word) => /^(?:-t|--test-?name-?pattern)(?:=|$)|\.ts:\d+$/i.test(word));
  const counts = existsSync(file) ? countTests(JSON.parse(readFileSync(file, 'utf8')), byName) : { passed: 0, failed: 0 };
  if (counts.failed === 0 && code !== 0) {
    console.error(`The test runner ended with code ${code} although no test failed: see its message above.`);
    counts.failed = 1;
  } else if (counts.failed === 0 && counts.passed === 0) {
    console.error('No test was run.');
    counts.failed = 1;
  }
  return counts;
}

/**
 * Prints the last line and returns the exit code.
 * @param {readonly Counts[]} results
 */
export function printVerdict(results) {
  const passed = sum(results, 'passed');
  const failed = sum(results, 'failed');
  console.log(`${passed} passed, ${failed} failed`);
  return failed === 0 ? 0 : 1;
}

function countTests(report, byName) {
  const counts = { passed: 0, failed: 0 };
  for (const file of report.testResults) {
    if (file.assertionResults.length === 0) {
      console.error(`no test was collected: ${file.name}`);
      counts.failed++;
    }
    for (const test of file.assertionResults) {
      if (test.status === 'passed') counts.passed++;
      else if (test.status === 'failed') counts.failed++;
      else if (!byName) {
        console.error(`${test.status}, counted as failed: ${test.fullName}`);
        counts.failed++;
      }
    }
  }
  return counts;
}

function sum(results, key) {
  return results.reduce((total, result) => total + result[key], 0);
}

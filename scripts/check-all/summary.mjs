/** Compares the stored results of a commit with the list of its checks, and prints what has passed, failed or is missing. */
import { sampleProgram } from '../e2e.mjs';

/** After a run, a longer list of a suite's missing checks would push the failures off the screen. */
const MISSING_LISTED_MAX = 10;

/**
 * Sorts a suite's checks by their latest result. `unsteady` holds those that passed after an earlier failure with the same inputs.
 * @param {{name: string, budgetMinutes: number, checks: string[]}} suite
 * @param {readonly import('../test-results.d.mts').TestResult[]} results
 */
export function summarise({ name, budgetMinutes, checks }, results) {
  const latest = new Map(results.map((result) => [result.file, result]));
  const passed = checks.filter((check) => latest.get(check)?.passed === true);
  const counted = checks.flatMap((check) => latest.get(check) ?? []);
  const sample = name === 'e2e' ? latest.get(sampleProgram) : undefined;
  const seconds = [...counted, sample].reduce((sum, result) => sum + (result?.processorSeconds ?? 0), 0);
  return {
    name,
    budgetMinutes,
    minutes: seconds / 60,
    counted,
    passed,
    failed: checks.filter((check) => latest.get(check)?.passed === false),
    missing: checks.filter((check) => !latest.has(check)),
    unsteady: passed.filter((check) => results.some((result) => result.file === check && !result.passed)),
  };
}

/**
 * Prints the summary, and returns whether all checks have passed. A suite over its budget still passes, because processors differ.
 * @param {ReturnType<typeof summarise>[]} summaries
 */
export function printSummary(summaries, { commit, runs, isEverything, listsAllMissing }) {
  console.log();
  for (const { name, missing } of summaries) {
    if (listsAllMissing || missing.length <= MISSING_LISTED_MAX) for (const check of missing) console.log(`MISSING ${check}`);
    else console.log(`MISSING ${missing.length} checks; to list them: npm run check:all -- ${name} --status`);
  }
  const all = (kind) => summaries.flatMap((summary) => summary[kind]);
  for (const check of all('unsteady')) console.log(`PASSED AFTER A FAILURE ${check}`);
  for (const check of all('failed')) console.log(`FAILED ${check}`);

  console.log(`\n${formatRow('suite', ['passed', 'failed', 'missing', 'minutes', 'budget'])}`);
  for (const { name, passed, failed, missing, minutes, budgetMinutes } of summaries) {
    const row = formatRow(name, [passed.length, failed.length, missing.length, minutes.toFixed(1), budgetMinutes.toFixed(1)]);
    console.log(minutes > budgetMinutes ? `${row}  over budget` : row);
  }
  const total = summaries.reduce((sum, { minutes }) => sum + minutes, 0);
  console.log(`The minutes are processor time, and add up to ${total.toFixed(1)}.`);
  printRuns(runs);
  const carried = all('counted').filter((result) => result.passed && result.commit !== commit);
  if (carried.length > 0) console.log(`Passes that carry over from other commits: ${carried.length}`);
  console.log();

  const [passed, failed, missing] = ['passed', 'failed', 'missing'].map((kind) => all(kind).length);
  const scope = isEverything ? 'All checks' : 'The chosen checks';
  console.log(`${scope} of commit ${commit.slice(0, 9)}: ${passed} passed, ${failed} failed, ${missing} missing`);
  return passed > 0 && failed + missing === 0;
}

/** Adds up the parts of an interrupted run. The computer's time also has repeats, the starts of vitest, and other programs. */
function printRuns(lines) {
  const runs = [...new Map(lines.map((line) => [line.run, line])).values()];
  if (runs.length === 0) return;
  const minutes = (field) => (runs.reduce((sum, run) => sum + run[field], 0) / 60).toFixed(1);
  const parts = runs.length === 1 ? 'one run' : `${runs.length} runs`;
  console.log(
    `On the clock: ${minutes('seconds')} minutes in ${parts}, while the computer used ${minutes('processorSeconds')} processor minutes.`,
  );
}

function formatRow(name, cells) {
  return name.padEnd(12) + cells.map((cell) => String(cell).padStart(9)).join('');
}

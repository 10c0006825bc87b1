/** Runs checks through the queue. It prints a line for each job, and the end of the log for a job that fails. */
import { closeSync, mkdirSync, openSync, readFileSync, writeSync } from 'node:fs';
import path from 'node:path';
import { withWindows } from '../e2e.mjs';
import { SetUpError } from '../setup/failure.mjs';
import { projectRoot } from '../setup/places.mjs';
import { append, checksFolder, findCheckedCommit, readResults, recordResult, resultsFileOf } from '../test-results.mjs';
import { planJobs } from './jobs.mjs';
import { readBusySeconds, runQueue } from './queue.mjs';

const LOG_LINES_SHOWN = 80;
const SAVE_CLOCK_MS = 30_000;
/** A job counts as hanging after an hour, or after five times its expected time if that is longer. */
const LIMIT_SECONDS_MIN = 3600;
const LIMIT_FACTOR = 5;

/** This file holds the times of each start of the command on a commit. A later line replaces the earlier ones of its run. */
export function runsFileOf(commit) {
  return path.join(checksFolder, `${commit}.runs.jsonl`);
}

/** @param {readonly import('./suites.mjs').Suite[]} suites */
export async function runChecks(suites, commit) {
  const start = { run: new Date().toISOString(), ms: performance.now(), busy: readBusySeconds() };
  const elapsedSeconds = () => (performance.now() - start.ms) / 1000;
  const saveClock = () =>
    append(runsFileOf(commit), { run: start.run, seconds: elapsedSeconds(), processorSeconds: readBusySeconds() - start.busy });
  const print = (text) => console.log(`${(elapsedSeconds() / 60).toFixed(1).padStart(6)} min  ${text}`);

  // A signal reaches only this process (main.mjs). It stops the running programs, waits for them, and then prints the summary.
  const interruption = new AbortController();
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => interruption.abort());
  const logFolder = path.join(checksFolder, 'logs', start.run.replaceAll(':', '-'));
  mkdirSync(logFolder, { recursive: true });
  let open = suites.reduce((sum, { checks }) => sum + checks.length, 0);
  let isCheckoutChanged = false;

  async function runAndReport(job, slot) {
    const name = job.checks[0] + (job.checks.length > 1 ? ` and ${job.checks.length - 1} more` : '');
    const logFile = path.join(logFolder, `${job.checks[0].replaceAll(/\W+/g, '-').slice(0, 200)}.log`);
    const begun = { seconds: elapsedSeconds(), results: readResults(resultsFileOf(commit)).length };
    print(`started ${name}`);
    const isSuccess = await runLogged(job, { slot, logFile, signal: interruption.signal });
    if (interruption.signal.aborted) return;
    if (findCheckedCommit() !== commit) {
      isCheckoutChanged = true;
      interruption.abort();
      return;
    }
    const seconds = elapsedSeconds() - begun.seconds;
    const failed = settleFailures(job.checks, isSuccess, readResults(resultsFileOf(commit)).slice(begun.results));
    open -= job.checks.length;
    print(`${failed.length === 0 ? 'passed' : 'failed'}  ${name} (${Math.round(seconds)} s); checks left: ${open}`);
    if (failed.length > 0) printFailure(failed, logFile);
  }

  const runAll = (windows) => runQueue(planJobs(suites, windows), runAndReport, { signal: interruption.signal });
  const windowFiles = suites.find(({ name }) => name === 'e2e')?.checks ?? [];
  const timer = setInterval(saveClock, SAVE_CLOCK_MS);
  try {
    await (windowFiles.length > 0 ? withWindows(windowFiles, { quiet: true }, runAll) : runAll());
  } finally {
    clearInterval(timer);
    saveClock();
  }
  if (isCheckoutChanged)
    throw new SetUpError(
      'The checkout was changed while the checks ran.',
      'The results from before the change are kept, and the later ones are not.',
      `Commit the change or return to the commit ${commit}, then run the same command again.`,
    );
}

/** Resolves to whether the job succeeded. An error or a hanging program fails only this job. */
async function runLogged(job, { slot, logFile, signal }) {
  const log = openSync(logFile, 'a');
  const stopper = new AbortController();
  const stop = () => stopper.abort();
  signal.addEventListener('abort', stop);
  const limitSeconds = Math.max(LIMIT_SECONDS_MIN, LIMIT_FACTOR * job.seconds);
  const timer = setTimeout(stop, 1000 * limitSeconds);
  try {
    return (await job.run({ slot, log, signal: stopper.signal })) && !stopper.signal.aborted;
  } catch (error) {
    writeSync(log, `${error.stack}\n`);
    return false;
  } finally {
    clearTimeout(timer);
    signal.removeEventListener('abort', stop);
    if (stopper.signal.aborted && !signal.aborted)
      writeSync(log, `The program was stopped after ${Math.round(limitSeconds / 60)} minutes.\n`);
    closeSync(log);
  }
}

/** Returns the checks of a job that have failed. Records a failure for each check without a result, and for all if none explains one. */
function settleFailures(checks, isSuccess, results) {
  const latest = new Map(results.map((result) => [result.file, result]));
  const notPassed = checks.filter((check) => latest.get(check)?.passed !== true);
  const failed = isSuccess || notPassed.length > 0 ? notPassed : checks;
  for (const file of failed.filter((check) => latest.get(check)?.passed !== false))
    recordResult({ seconds: 0, ...latest.get(file), run: new Date().toISOString(), file, passed: false });
  return failed;
}

function printFailure(checks, logFile) {
  const lines = readFileSync(logFile, 'utf8').trimEnd().split('\n').slice(-LOG_LINES_SHOWN);
  for (const line of lines) console.log(`    | ${line.slice(0, 500)}`);
  for (const check of checks) console.log(`    Failure of ${check}`);
  console.log(`    The whole log is in ${path.relative(projectRoot, logFile)}`);
}

/** Packs checks into the jobs of the queue. A job is one program, which records the result of each of its checks. */
import { writeSync } from 'node:fs';
import { isRecorded, windowsMax } from '../e2e.mjs';
import { timed } from '../processor-time.mjs';
import { run, runElectronNode } from '../setup/processes.mjs';
import { projects, runVitest } from '../test.mjs';
import { checkedCommitVariable, recordResult } from '../test-results.mjs';
import { expectedSeconds } from './times.mjs';

/**
 * @typedef {{slot: number, log: number, signal: AbortSignal}} Context `log` is the file descriptor for the program's output.
 * @typedef {import('./queue.mjs').Job & {checks: string[], run: (context: Context) => Promise<boolean>}} Job
 * `run` resolves to whether the program succeeded.
 */

/** Short test files share a program up to this time, because each start of vitest costs seconds. */
const BATCH_SECONDS_MAX = 120;

/** Twelve validators under load need the whole machine. Packaging replaces the built app, and installs a package. */
const aloneChecks = /\/soak[^/]*\.long\.test\.ts$|npm run (?:soak|package)\b/;
const packaging = /npm run package\b/;

/** These files share the folder build/forge. */
const forgeChecks = /\/forge(?:\.long)?\.test\.ts$/;
const forge = { users: 1 };
const desktop = { users: windowsMax };

/**
 * @param {readonly import('./suites.mjs').Suite[]} suites
 * @param windows the session of `withWindows` in e2e.mjs, if a window test is among the checks
 * @returns {Job[]}
 */
export function planJobs(suites, windows) {
  const jobs = suites.flatMap(({ name, commands, checks }) => {
    if (commands !== undefined) return checks.map((command) => newJob([command], runCommand));
    if (name !== 'e2e') return packBatches(checks).map((files) => newJob(files, (...args) => runTestFiles(projects[name], ...args)));
    const journeys = checks.filter((file) => !isRecorded(file)).map((file) => [file]);
    return [...journeys, ...packBatches(checks.filter(isRecorded))].map((files) => ({
      ...newJob(files, (...args) => runWindowFiles(windows, ...args)),
      resource: desktop,
      // Without its own network, an app could take the ports of another job.
      isAlone: !windows.isolated,
    }));
  });
  // No check may get the app that packaging leaves in build/.
  return jobs.sort((left, right) => packaging.test(left.checks[0]) - packaging.test(right.checks[0]));
}

function newJob(checks, runChecks) {
  return {
    checks,
    seconds: sumSeconds(checks),
    isAlone: aloneChecks.test(checks[0]),
    resource: checks.some((check) => forgeChecks.test(check)) ? forge : undefined,
    run: (context) => runChecks(checks, context),
  };
}

function sumSeconds(checks) {
  return checks.reduce((sum, check) => sum + expectedSeconds(check), 0);
}

/** Neighbours stay together, because they load the same modules. */
function packBatches(files) {
  const batches = [];
  for (const file of files.filter((file) => !aloneChecks.test(file))) {
    const last = batches.at(-1);
    if (last !== undefined && sumSeconds([...last, file]) <= BATCH_SECONDS_MAX) last.push(file);
    else batches.push([file]);
  }
  return [...batches, ...files.filter((file) => aloneChecks.test(file)).map((file) => [file])];
}

/** The slot selects the program's ports (test/kit/runner/ports.ts). */
function processOptions({ slot, log }, variables = {}) {
  return { env: { ...process.env, ...variables, VOUCHSAFE_TEST_SLOT: String(slot) }, stdio: ['ignore', log, log] };
}

async function runCommand([command], context) {
  // A command counts as one check, even if it runs test files.
  const options = processOptions(context, { [checkedCommitVariable]: '' });
  const start = new Date().toISOString();
  // The program `env` takes the variables before a command. Unlike a shell, it lets a signal reach the command.
  const startCommand = async (onStart) => (await run('env', command.split(' '), { ...options, onStart })).code;
  const { code, ...times } = await timed(startCommand, context.signal);
  // An interrupted command can exit with 0, although it has not finished.
  if (!context.signal.aborted) recordResult({ run: start, file: command, passed: code === 0, ...times });
  return code === 0;
}

/** The reporter test/kit/runner/timings.ts records the results. */
async function runTestFiles(names, files, context) {
  const runOnNode = async (args) => {
    const { code } = await timed((onStart) => runElectronNode(args, { ...processOptions(context), onStart }), context.signal);
    return code;
  };
  const { failures } = await runVitest(names, [...files, '--no-file-parallelism'], { runOnNode, quiet: true });
  for (const failure of failures) writeSync(context.log, `${failure}\n`);
  return failures.length === 0;
}

async function runWindowFiles(windows, files, { slot, log, signal }) {
  // The displays of worker 0 stay free for the commands that open a window.
  const options = { worker: slot + 1, stdio: ['ignore', log, log], signal };
  if (!(await windows.setUpSample(files, options))) throw new Error('The sample was not set up. The first log with this error says why.');
  const start = new Date().toISOString();
  const { code, results } = await windows.runGroup(files, options);
  if (!signal.aborted) for (const result of results) recordResult({ run: start, ...result });
  return code === 0;
}

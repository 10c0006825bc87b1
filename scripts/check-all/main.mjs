/**
 * `npm run check:all` runs every check of a release on one commit (docs/releasing.md#all-checks).
 * Each result is stored as soon as it is known. The command can therefore be interrupted, and its next run does only what has not passed.
 */
import { parseArgs } from 'node:util';
import { SetUpError } from '../setup/failure.mjs';
import { run } from '../setup/processes.mjs';
import { checkedCommitVariable, readCheckoutState, readResults } from '../test-results.mjs';
import { readValidResults } from './carry-over.mjs';
import { runChecks, runsFileOf } from './run.mjs';
import { ciSelection, isTestPath, selectSuites, suiteNames } from './suites.mjs';
import { printSummary, summarise } from './summary.mjs';
import { saveTimes } from './times.mjs';

/**
 * Resolves to the exit code, which is 0 only if every chosen check has passed on this commit.
 * Ctrl+C reaches a whole process group, so a check or git could end before the runner knows why. The runner therefore gets a group of its
 * own (`setsid`), and this process forwards signals to the runner alone. If this process is killed, the runner gets SIGTERM (`setpriv`).
 */
export async function checkAll(args) {
  if (process.platform !== 'linux')
    throw new SetUpError('Several checks of a release need Linux.', 'No check was run.', 'Run the command on Linux, or `npm test` here.');
  const { code, output } = await run('setpriv', ['--pdeathsig', 'TERM', 'setsid', process.execPath, import.meta.filename, ...args]);
  if (output !== '') throw new SetUpError(`The runner did not start: ${output}.`, 'No check was run.', 'Install the package util-linux.');
  return code;
}

async function runAndSummarise(args) {
  const { selection, shard, shards, onlyStatus, savesTimes } = parseArguments(args);
  const state = requireCleanCheckout();
  const { commit } = state;
  process.env[checkedCommitVariable] = JSON.stringify(state);
  const suites = await selectSuites(selection);
  requireMatches(selection, suites);
  const chosen = suites.map((suite) => ({
    ...suite,
    checks: suite.checks.filter((_, index) => index % shards === shard - 1),
    budgetMinutes: suite.budgetMinutes / shards,
  }));
  if (!onlyStatus && !savesTimes) await runOpenChecks(chosen, commit);

  const results = readValidResults(commit);
  const summaries = chosen.map((suite) => summarise(suite, results));
  const counted = summaries.flatMap((summary) => summary.counted);
  const runs = [...new Set([commit, ...counted.map((result) => result.commit)])].flatMap((each) => readResults(runsFileOf(each)));
  const isEverything = suiteNames.every((name) => selection.includes(name)) && shards === 1;
  const hasPassed = printSummary(summaries, { commit, runs, isEverything, listsAllMissing: onlyStatus });
  if (savesTimes) saveTimesOfAll(counted, summaries);
  return hasPassed ? 0 : 1;
}

async function runOpenChecks(chosen, commit) {
  const results = readValidResults(commit);
  const open = [];
  for (const suite of chosen) {
    const { passed } = summarise(suite, results);
    const checks = suite.checks.filter((check) => !passed.includes(check));
    if (checks.length === 0) continue;
    console.log(`${suite.name}: running ${checks.length} of ${suite.checks.length} checks`);
    open.push({ ...suite, checks });
  }
  if (open.length > 0) await runChecks(open, commit);
}

function saveTimesOfAll(results, summaries) {
  if (summaries.some(({ missing }) => missing.length > 0))
    throw new SetUpError('Some checks have no result.', 'The times were not saved.', 'Run `npm run check:all` first.');
  saveTimes(results.filter(({ passed }) => passed));
  console.log('The times are saved in scripts/check-all/times.json.');
}

function requireMatches(selection, suites) {
  const checks = suites.flatMap((suite) => suite.checks);
  const unknown = selection.filter(isTestPath).find((start) => !checks.some((check) => check.startsWith(start)));
  if (unknown !== undefined) throw usageError(`No test file begins with "${unknown}".`);
}

function requireCleanCheckout() {
  let state;
  try {
    state = readCheckoutState();
  } catch (cause) {
    throw new SetUpError('git cannot tell the commit of this folder.', 'No check was run.', 'Run the command in a git clone.', { cause });
  }
  if (state.isClean) return state;
  throw new SetUpError(
    'The checkout has changes that are not committed.',
    'No check was run, because each result must belong to one commit.',
    'Commit or remove the files that `git status` lists, then run the same command again.',
  );
}

function parseArguments(args) {
  try {
    const options = {
      status: { type: 'boolean', default: false },
      shard: { type: 'string', default: '1/1' },
      'save-times': { type: 'boolean', default: false },
    };
    const { values, positionals } = parseArgs({ args, options, allowPositionals: true });
    const words = positionals.flatMap((word) => (word === 'ci' ? ciSelection : word));
    const unknown = words.find((word) => !suiteNames.includes(word) && !isTestPath(word));
    if (unknown !== undefined) throw new Error(`There is no suite "${unknown}".`);
    const [shard, shards] = values.shard.split('/').map(Number);
    if (!/^[1-9]\d*\/\d+$/.test(values.shard) || shard > shards)
      throw new Error('--shard takes a part and the number of parts, as in 2/4.');
    const savesTimes = values['save-times'];
    if (savesTimes && args.length > 1) throw new Error('--save-times takes no other argument.');
    return { selection: words.length > 0 ? words : suiteNames, shard, shards, onlyStatus: values.status, savesTimes };
  } catch (error) {
    throw usageError(error.message);
  }
}

function usageError(message) {
  const usage = 'usage: npm run check:all -- [SUITE | ci | test/PATH ...] [--shard PART/PARTS] [--status] [--save-times]';
  return new SetUpError(message, 'No check was run.', `${usage}\nsuites: ${suiteNames.join(', ')}`);
}

if (import.meta.main) {
  try {
    process.exitCode = await runAndSummarise(process.argv.slice(2));
  } catch (error) {
    if (!(error instanceof SetUpError)) throw error;
    console.error(`\n${error.message}`);
    process.exitCode = 1;
  }
}

/**
 * `npm run check:all` runs every check of a release on one commit (docs/releasing.md#all-checks).
 * Each result is stored as soon as it is known. The command can therefore be interrupted, and its next run does only what has not passed.
 */
import { parseArgs } from 'node:util';
import { SetUpError } from '../setup/failure.mjs';
import { checkedCommitVariable, findCheckedCommit, readCheckoutState, readResults, resultsFileOf } from '../test-results.mjs';
import { suites } from './suites.mjs';
import { printSummary, summarise } from './summary.mjs';

const suiteNames = suites.map(({ name }) => name);

/** Resolves to the exit code, which is 0 only if every chosen check has passed on this commit. */
export async function checkAll(args) {
  const { names, shard, shards, onlyStatus } = parseArguments(args);
  if (process.platform !== 'linux')
    throw new SetUpError('Several checks of a release need Linux.', 'No check was run.', 'Run the command on Linux, or `npm test` here.');
  const state = requireCleanCheckout();
  const { commit } = state;
  process.env[checkedCommitVariable] = JSON.stringify(state);
  const chosen = [];
  for (const suite of suites.filter(({ name }) => names.includes(name))) {
    const checks = (await suite.list()).filter((_, index) => index % shards === shard - 1);
    chosen.push({ ...suite, checks, budgetMinutes: suite.budgetMinutes / shards });
  }
  if (!onlyStatus) await runOpenChecks(chosen, commit);

  const results = readResults(resultsFileOf(commit));
  const summaries = chosen.map((suite) => summarise(suite, results));
  const isEverything = chosen.length === suites.length && shards === 1;
  return printSummary(summaries, { commit, isEverything, listsAllMissing: onlyStatus }) ? 0 : 1;
}

async function runOpenChecks(chosen, commit) {
  // The running program gets the signal too (setup/processes.mjs). This process waits for it, and then prints the summary.
  const interruption = new AbortController();
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => interruption.abort());

  for (const suite of chosen) {
    const { failed, missing } = summarise(suite, readResults(resultsFileOf(commit)));
    const open = [...missing, ...failed];
    if (open.length === 0) continue;
    console.log(`\n${suite.name}: running ${open.length} of ${suite.checks.length} checks`);
    await suite.run(open, interruption.signal);
    if (findCheckedCommit() !== commit)
      throw new SetUpError(
        'The checkout was changed while the checks ran.',
        'The results from before the change are kept, and the later ones are not.',
        `Return to the commit ${commit}, then run the same command again.`,
      );
    if (interruption.signal.aborted) return;
  }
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
    const options = { status: { type: 'boolean', default: false }, shard: { type: 'string', default: '1/1' } };
    const { values, positionals } = parseArgs({ args, options, allowPositionals: true });
    const unknown = positionals.find((name) => !suiteNames.includes(name));
    if (unknown !== undefined) throw new Error(`There is no suite "${unknown}".`);
    const [shard, shards] = values.shard.split('/').map(Number);
    if (!/^[1-9]\d*\/\d+$/.test(values.shard) || shard > shards)
      throw new Error('--shard takes a part and the number of parts, as in 2/4.');
    return { names: positionals.length > 0 ? positionals : suiteNames, shard, shards, onlyStatus: values.status };
  } catch (error) {
    const usage = `usage: npm run check:all -- [SUITE ...] [--shard PART/PARTS] [--status]\nsuites: ${suiteNames.join(', ')}`;
    throw new SetUpError(error.message, 'No check was run.', usage);
  }
}

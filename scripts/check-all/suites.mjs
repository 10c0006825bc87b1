/** Lists the checks of a release, in the order in which `npm run check:all` runs them. */
import { countEndToEnd } from '../e2e.mjs';
import { timed } from '../processor-time.mjs';
import { run } from '../setup/processes.mjs';
import { listTestFiles, projects, runVitest } from '../test.mjs';
import { checkedCommitVariable, recordResult } from '../test-results.mjs';

/**
 * @typedef {object} Suite
 * @property {string} name
 * @property {number} budgetMinutes the processor time that the suite may take on the AMD EPYC of docs/benchmarks.md
 * @property {() => Promise<string[]>} list returns the suite's checks, which are test files or commands
 * @property {(checks: string[], signal: AbortSignal) => Promise<unknown>} run runs some checks, and records each result as it arrives
 */

/** @type {Suite[]} */
export const suites = [
  commandSuite('static', 1.5, ['npm run lint', 'npm run typecheck']),
  vitestSuite('quick', 3),
  vitestSuite('integration', 36),
  { name: 'e2e', budgetMinutes: 78, list: () => listTestFiles(['e2e']), run: (files) => countEndToEnd(files, { quiet: true }) },
  vitestSuite('long', 150),
  commandSuite('demo', 1, ['npm run demo']),
  commandSuite('secrets', 8, ['npm run check:secrets -- headless', 'npm run check:secrets -- app', 'npm run check:secrets -- authorities']),
  commandSuite('package', 4, ['npm run package -- --check']),
  commandSuite('endurance', 150, [
    'npm run soak -- --minutes 10 --seed 2',
    'npm run simulate -- --seeds 2000 --from 1',
    'npm run simulate -- --members --days 400 --seed 20270104',
    'npm run crash -- --kills 200',
    'BACKUP_TRADES=100000 npm run test:long -- backup-size',
  ]),
];

function vitestSuite(name, budgetMinutes) {
  return {
    name,
    budgetMinutes,
    list: () => listTestFiles(projects[name]),
    run: (files) => runVitest(projects[name], files, { quiet: true }),
  };
}

function commandSuite(name, budgetMinutes, commands) {
  return { name, budgetMinutes, list: async () => commands, run: runCommands };
}

async function runCommands(commands, signal) {
  // A command counts as one check, even if it runs test files.
  const env = { ...process.env, [checkedCommitVariable]: '' };
  for (const command of commands) {
    const start = new Date().toISOString();
    // The program `env` takes the variables before a command. Unlike a shell, it lets a signal reach the command.
    const { code, ...times } = await timed(async (onStart) => (await run('env', command.split(' '), { env, onStart })).code);
    // An interrupted command can exit with 0, although it has not finished.
    if (signal.aborted) return;
    recordResult({ run: start, file: command, passed: code === 0, ...times });
  }
}

/**
 * `npm test` runs the linter, the type check, the cheap tests, one whole trade, and a short test in a real window.
 * The linter and the type check count as one test each. With arguments, as in `npm test -- FILE -t NAME --watch`, only vitest runs.
 * `npm run test:integration` runs the expensive tests and those that need a network, and `npm run test:long` those in *.long.test.ts.
 * With `--node PROGRAM`, each suite runs only its headless tests, through `runOnNode`.
 */
import { randomUUID } from 'node:crypto';
import { mkdirSync, readFileSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import path from 'node:path';
import { countEndToEnd, ensureSession } from './e2e.mjs';
import { SetUpError } from './setup/failure.mjs';
import { buildFolder, projectRoot } from './setup/places.mjs';
import { prepare } from './setup/prepare.mjs';
import { runElectronNode, runNode } from './setup/processes.mjs';
import { countReport, printVerdict } from './test-report.mjs';

const vitest = 'node_modules/vitest/vitest.mjs';

/** The projects of vitest.config.ts that make up each suite. */
export const projects = { quick: ['quick'], integration: ['expensive', 'integration'], long: ['long'] };

/** The window tests that `npm test` and `npm run test:integration` run. */
export const windowFiles = {
  quick: ['test/e2e/app/window.test.ts'],
  integration: ['test/e2e/app/newcomer.test.ts', 'test/e2e/security/released-profile.test.ts', 'test/e2e/security/trial.test.ts'],
};

/** Runs the quick suite. With arguments, runs only vitest, which then also finds the integration tests. Resolves to the exit code. */
export async function runTests(args, runOnNode) {
  if (args.length > 0) return printVerdict([await runVitest([...projects.quick, ...projects.integration], args, { runOnNode })]);
  if (runOnNode) return printVerdict([await runVitest(projects.quick, [], { runOnNode })]);
  await prepareWindow();
  const results = await Promise.all([
    runCheck('lint', () => lint([])),
    runCheck('typecheck', checkTypes),
    runVitest(projects.quick, []),
    countEndToEnd(windowFiles.quick, { quiet: true }),
  ]);
  return printVerdict(results);
}

/** Runs the integration tests. `args` go to vitest, and leave out the window tests. Resolves to the exit code. */
export async function runIntegrationTests(args, runOnNode) {
  if (args.length > 0 || runOnNode) return printVerdict([await runVitest(projects.integration, args, { runOnNode })]);
  await prepareWindow();
  const windowTests = countEndToEnd([...windowFiles.integration, '--maxWorkers=1'], { quiet: true });
  return printVerdict(await Promise.all([runVitest(projects.integration, []), windowTests]));
}

/** Runs the long tests. `args` go to vitest and can select some of the tests. Resolves to the exit code. */
export async function runLongTests(args, runOnNode) {
  return printVerdict([await runVitest(projects.long, args, { runOnNode })]);
}

/** Runs Biome with `args`, and checks the imports between folders. Resolves to the exit code. */
export async function lint(args) {
  const biome = ['node_modules/@biomejs/biome/bin/biome', 'check', '--error-on-warnings', '--diagnostic-level=warn'];
  const code = await runNode([...biome, ...args]);
  return code > 128 ? code : Math.max(code, await runNode(['scripts/lint/folders.ts']));
}

/** Checks the types of the Node code, the renderer and the end-to-end tests. Resolves to the exit code. */
export async function checkTypes() {
  // By default, four checkers share the files, and each computes the common types again. GOGC makes the compiler collect garbage less often.
  const compiler = ['node_modules/typescript/bin/tsc', '--noEmit', '--checkers', '1'];
  const env = { GOGC: '300', ...process.env };
  let worstCode = 0;
  for (const project of ['.', 'renderer', 'test/e2e']) {
    worstCode = Math.max(worstCode, await runNode([...compiler, '-p', project], { env }));
    if (worstCode > 128) break; // a signal, such as Ctrl+C
  }
  return worstCode;
}

/** The window tests need a virtual display and a keyring. This runs before all tests, so that a missing package shows early. */
async function prepareWindow() {
  await ensureSession();
  await prepare({ steps: ['services', 'windows'] });
}

async function runCheck(name, check) {
  const ok = (await check()) === 0;
  console.log(`${name}: ${ok ? 'passed' : 'failed'}`);
  return ok ? { passed: 1, failures: [] } : { passed: 0, failures: [`npm run ${name}`] };
}

/** Runs vitest, and resolves to its counts. A `quiet` run prints its progress and its failures, instead of a line for each file. */
export async function runVitest(names, args, { runOnNode = runElectronNode, quiet = args.length === 0 } = {}) {
  const reportFile = newReportFile();
  const reporters = quiet ? ['minimal', './test/kit/runner/progress.ts'] : ['default'];
  const hasOwnProject = args.some((arg) => arg.startsWith('--project'));
  const code = await runOnNode([
    vitest,
    'run',
    // Vitest loads its configuration again for each project. With Node's own loader, the files that it imports load only once.
    '--configLoader=native',
    ...(hasOwnProject ? [] : projectOptions(names)),
    ...[...reporters, './test/kit/runner/timings.ts', 'json'].map((reporter) => `--reporter=${reporter}`),
    `--outputFile.json=${reportFile}`,
    ...args,
  ]);
  // Watch mode runs until the user stops it, so its exit code is meaningless.
  const watches = args.includes('--watch') || args.includes('-w');
  const counts = countReport(`tests (${names.join(', ')})`, watches ? 0 : code, reportFile, args);
  await rm(reportFile, { force: true });
  return counts;
}

/** Resolves to the sorted test files of the named projects, relative to the checkout. */
export async function listTestFiles(names) {
  const reportFile = newReportFile();
  const code = await runElectronNode([vitest, 'list', '--filesOnly', ...projectOptions(names), `--json=${reportFile}`]);
  if (code !== 0) throw new SetUpError('vitest could not list the test files.', 'No test was run.', 'See the message above.');
  const entries = JSON.parse(readFileSync(reportFile, 'utf8'));
  await rm(reportFile);
  return entries.map(({ file }) => path.relative(projectRoot, file).replaceAll(path.sep, '/')).sort();
}

function projectOptions(names) {
  return names.map((name) => `--project=${name}*`);
}

/** Each vitest run writes its own report file, because several runs can be active at the same time. */
function newReportFile() {
  mkdirSync(buildFolder, { recursive: true });
  return path.join(buildFolder, `test-report-${randomUUID()}.json`);
}

/**
 * `npm test` runs the linter, the type check, the tests that need no network, and three whole stories. One of them opens a real window.
 * The linter and the type check count as one test each. With arguments, as in `npm test -- FILE -t NAME --watch`, only vitest runs.
 * `npm run test:integration` runs the tests that need a network, and `npm run test:long` those in *.long.test.ts.
 * With `--node PROGRAM`, each suite runs only its headless tests, through `runOnNode`.
 */
import { mkdirSync, rmSync } from 'node:fs';
import path from 'node:path';
import { countEndToEnd, ensureSession } from './e2e.mjs';
import { buildFolder } from './setup/places.mjs';
import { prepare } from './setup/prepare.mjs';
import { runElectronNode } from './setup/processes.mjs';
import { countReport, printVerdict } from './test-report.mjs';

/** Runs the quick suite. With arguments, runs only vitest, which then also finds the integration tests. Resolves to the exit code. */
export async function runTests(args, runOnNode) {
  if (args.length > 0) return printVerdict([await runVitest(['light', 'heavy', 'integration'], args, runOnNode)]);
  if (runOnNode) return printVerdict([await runVitest(['light', 'heavy'], [], runOnNode)]);
  await prepareWindow();
  const lint = ['node_modules/@biomejs/biome/bin/biome', 'check', '--error-on-warnings', '--diagnostic-level=warn'];
  const checks = [await runCheck('lint', () => runElectronNode(lint)), await runCheck('typecheck', checkTypes)];
  const runs = await Promise.all([runVitest(['light', 'heavy'], []), countEndToEnd(['newcomer'])]);
  return printVerdict([...checks, ...runs]);
}

/** Runs the integration tests. `args` go to vitest, and leave out the window test. Resolves to the exit code. */
export async function runIntegrationTests(args, runOnNode) {
  if (args.length > 0 || runOnNode) return printVerdict([await runVitest(['integration'], args, runOnNode)]);
  await prepareWindow();
  return printVerdict(await Promise.all([runVitest(['integration'], []), countEndToEnd(['released-profile'])]));
}

/** Runs the long tests. `args` go to vitest and can select some of the tests. Resolves to the exit code. */
export async function runLongTests(args, runOnNode) {
  return printVerdict([await runVitest(['long'], args, runOnNode)]);
}

/** Checks the types of the Node code, the renderer and the end-to-end tests. Resolves to the exit code. */
export async function checkTypes() {
  const codes = [];
  for (const project of ['.', 'renderer', 'test/e2e'])
    codes.push(await runElectronNode(['node_modules/typescript/bin/tsc', '--noEmit', '-p', project]));
  return Math.max(...codes);
}

/** The window tests need a virtual display and a keyring. This runs before all tests, so that a missing package shows early. */
async function prepareWindow() {
  await ensureSession();
  await prepare({ steps: ['services', 'windows'] });
}

async function runCheck(name, check) {
  console.log(`\n${name}`);
  const ok = (await check()) === 0;
  return ok ? { passed: 1, failures: [] } : { passed: 0, failures: [`npm run ${name}`] };
}

async function runVitest(projects, args, runOnNode = runElectronNode) {
  mkdirSync(buildFolder, { recursive: true });
  // Each vitest run writes its own report file, because several runs can be active at the same time.
  const reportFile = path.join(buildFolder, `test-report-${process.pid}-${projects[0]}.json`);
  const code = await runOnNode([
    'node_modules/vitest/vitest.mjs',
    'run',
    ...projects.map((name) => `--project=${name}*`),
    '--reporter=default',
    '--reporter=./test/kit/runner/timings.ts',
    '--reporter=json',
    `--outputFile.json=${reportFile}`,
    ...args,
  ]);
  // Watch mode runs until the user stops it, so its exit code is meaningless.
  const watches = args.includes('--watch') || args.includes('-w');
  const counts = countReport(`tests (${projects.join(', ')})`, watches ? 0 : code, reportFile, args);
  rmSync(reportFile, { force: true });
  return counts;
}

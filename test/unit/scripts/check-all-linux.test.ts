/** Runs `npm run check:all` with the real scripts and vitest, in a small repository whose checks the tests steer through files in build/. */
import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { appendFileSync, cpSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { text } from 'node:stream/consumers';
import { afterAll, beforeEach, expect, onTestFinished, test } from 'vitest';
import { projectFiles, projectRoot, readProjectFile } from '../../tidy/project.ts';

const { reads } = (await import(path.join(projectRoot, 'scripts/check-all/carry-over.mjs'))) as {
  reads(check: string, file: string): boolean;
};

const folder = mkdtempSync(path.join(tmpdir(), 'vouchsafe-check-all-'));
const at = (file: string) => path.join(folder, file);
const identity = ['-c', 'user.name=Test', '-c', 'user.email=test@example.org', '-c', 'commit.gpgsign=false'];
const git = (...args: string[]) => execFileSync('git', [...identity, ...args], { cwd: folder, encoding: 'utf8' }).trim();
const resultsFile = () => at(`build/checks/${git('rev-parse', 'HEAD')}.jsonl`);

const files = {
  '.gitignore': 'build\nnode_modules',
  'package.json': JSON.stringify({ type: 'module', scripts: { lint: 'exit 0', typecheck: 'sh build/typecheck' } }),
  'main.mjs': `process.exitCode = await (await import('./scripts/check-all/main.mjs')).checkAll(process.argv.slice(2));`,
  'vitest.config.js': `export default { cacheDir: 'build', test: { projects: [{ test: { name: 'quick', globals: true } }] } };`,
  'scripts/check-all/suites.json': JSON.stringify({
    static: { budgetMinutes: 1, commands: ['npm run lint', 'npm run typecheck'] },
    quick: { budgetMinutes: 1 },
  }),
  'test/good.test.js': `test('holds', () => {});`,
  'test/skips.test.js': `import fs from 'node:fs';
    test('holds', () => {});
    test('may be left out', (context) => context.skip(!fs.existsSync('build/mended')));`,
  'test/rejects.test.js': `import fs from 'node:fs';
    test('holds', async () => {
      if (!fs.existsSync('build/mended')) Promise.reject(new Error('nobody handles this'));
      await new Promise((resolve) => setTimeout(resolve, 10));
    });`,
};

for (const part of ['scripts', 'test/kit/runner']) cpSync(path.join(projectRoot, part), at(part), { recursive: true });
for (const [file, content] of Object.entries(files)) writeFileSync(at(file), content);
symlinkSync(path.join(projectRoot, 'node_modules'), at('node_modules'));
git('init', '--quiet');
git('add', '.');
mkdirSync(at('build'));

git('commit', '--message', 'first');

beforeEach(() => rmSync(at('build/checks'), { recursive: true, force: true }));
afterAll(() => rmSync(folder, { recursive: true }));

function commit(file: string, content: string): void {
  mkdirSync(path.dirname(at(file)), { recursive: true });
  writeFileSync(at(file), content);
  git('add', '.');
  git('commit', '--message', `change ${file}`);
}

function start(...args: string[]) {
  const env = { ...process.env, PATH: `${at('build/bin')}:${process.env.PATH}` };
  const child = spawn(process.execPath, ['main.mjs', ...args], { cwd: folder, env, detached: true });
  const ended = Promise.all([text(child.stdout), text(child.stderr), once(child, 'exit')]);
  return { group: -Number(child.pid), ended: ended.then(([output, errors, [code]]) => ({ code, output: output + errors })) };
}

const checkAll = (...args: string[]) => start(...args).ended;

test('fails a file with a skipped test or an unhandled error, and later repeats only such files', async () => {
  const first = await checkAll('quick');
  expect(first.output.match(/^FAILED .*/gm)).toEqual(['FAILED test/rejects.test.js', 'FAILED test/skips.test.js']);
  expect(first.output).toMatch(/^ +\| .*nobody handles this/m);
  expect(first.code).toBe(1);

  writeFileSync(at('build/mended'), '');
  const second = await checkAll('quick');
  expect(second.output).toContain('quick: running 2 of 3 checks');
  expect(second.output).toContain('PASSED AFTER A FAILURE test/skips.test.js');
  expect(second.output).toMatch(/^quick +3 +0 +0 +[\d.]+ +[\d.]+$/m);
  expect(second.output).toMatch(/^On the clock: [\d.]+ minutes in 2 runs/m);
  expect(second.code).toBe(0);
});

test.each(['SIGINT', 'SIGKILL'])('resumes after %s, even if the last line of the results is cut off', async (signal) => {
  writeFileSync(at('build/typecheck'), `trap 'exit 0' INT; touch build/${signal}; while true; do sleep 0.1; done`);
  const { group, ended } = start('static');
  await expect.poll(() => existsSync(at(`build/${signal}`)) && existsSync(resultsFile())).toBe(true);
  process.kill(group, signal);
  expect((await ended).code).not.toBe(0);
  appendFileSync(resultsFile(), '\n{"file":"npm run typecheck","passed":true,');
  expect(await checkAll('static', '--status')).toEqual({ code: 1, output: expect.stringContaining('MISSING npm run typecheck') });

  writeFileSync(at('build/typecheck'), 'true');
  expect(await checkAll('static')).toEqual({ code: 0, output: expect.stringContaining('static: running 1 of 2 checks') });
});

test.each([0, 1])('counts a check as missing if it exits with %i on a Ctrl+C that reaches the command last', async (code) => {
  writeFileSync(at('build/typecheck'), `trap 'exit ${code}' INT TERM; touch build/waits-${code}; while true; do sleep 0.1; done`);
  const { group, ended } = start('static');
  await expect.poll(() => existsSync(at(`build/waits-${code}`)) && existsSync(resultsFile())).toBe(true);
  const listOthers = () => {
    const ids = execFileSync('ps', ['-e', '-o', 'pgid=,pid='], { encoding: 'utf8' }).matchAll(new RegExp(`^ *${-group} +(\\d+)`, 'gm'));
    return [...ids].flatMap(([, id = '']) => (Number(id) === -group ? [] : [id]));
  };
  // Unlike `process.kill`, the command accepts a process that has just ended.
  const interrupt = (ids: string[]) => spawnSync('sh', ['-c', `kill -INT ${ids.join(' ')}`]);
  interrupt(listOthers());
  await expect.poll(listOthers).toEqual([]);
  interrupt([String(-group)]);
  expect(await ended).toEqual({ code: 1, output: expect.stringContaining('1 passed, 0 failed, 1 missing') });
});

test('prints the summary after a Ctrl+C during a call of git', async () => {
  // Once the type check has run, the next call of this git presses Ctrl+C.
  const shim =
    '#!/bin/sh\nrm build/checked 2>/dev/null && kill -INT $(cat build/group)\nPATH=$(echo "$PATH" | sed "s|[^:]*/build/bin:||") exec git "$@"';
  mkdirSync(at('build/bin'));
  onTestFinished(() => rmSync(at('build/bin'), { recursive: true }));
  writeFileSync(at('build/bin/git'), shim, { mode: 0o755 });
  writeFileSync(at('build/typecheck'), 'touch build/checked');
  const { group, ended } = start('static', '--shard', '2/2');
  writeFileSync(at('build/group'), String(group));
  expect((await ended).output).toContain('1 passed, 0 failed, 0 missing');
});

test('counts no result from a checkout that differs from its commit', async () => {
  writeFileSync(at('build/typecheck'), 'until [ -s build/checks/$(git rev-parse HEAD).jsonl ]; do sleep 0.1; done; touch edit');
  expect(await checkAll('static')).toEqual({ code: 1, output: expect.stringContaining('The checkout was changed') });
  expect(await checkAll('static')).toEqual({ code: 1, output: expect.stringContaining('changes that are not committed') });
  rmSync(at('edit'));
  expect((await checkAll('static', '--status')).output).toContain('1 passed, 0 failed, 1 missing');

  writeFileSync(at('build/typecheck'), 'echo >> package.json; git checkout package.json');
  expect(await checkAll('static')).toEqual({ code: 1, output: expect.stringContaining('The checkout was changed') });
});

test('fails a file whose unhandled error does not name it', async () => {
  rmSync(at('build/mended'), { force: true });
  commit('test/rejects.test.js', files['test/rejects.test.js'].replace('new Error', 'String'));
  expect((await checkAll('quick')).output).toContain('FAILED test/rejects.test.js');
});

test('fails the files of a runner that dies, and still runs the other checks', async () => {
  writeFileSync(at('build/typecheck'), 'true');
  commit('test/dies.test.js', `test('dies', () => process.kill(process.ppid, 'SIGKILL'));`);
  const { output } = await checkAll('static', 'test/dies');
  expect(output).toContain('FAILED test/dies.test.js');
  expect(output).toContain('2 passed, 1 failed, 0 missing');
});

test('carries a result over until something changes that its check reads', async () => {
  commit('test/kept/manual.test.ts', `test('reads docs/reference/errors.md', () => {});`);
  commit('test/kept/other.test.ts', `test('holds', () => {});`);
  expect((await checkAll('test/kept/')).code).toBe(0);
  const missing = async () => (await checkAll('test/kept/', '--status')).output.match(/(?<=^MISSING test\/kept\/).*/gm);

  commit('docs/reference/errors.md', 'Text');
  expect(await missing()).toEqual(['manual.test.ts']);
  commit('core/code.ts', '');
  expect(await missing()).toEqual(['manual.test.ts', 'other.test.ts']);
});

test.each([
  ['npm run lint', 'scripts/check-all/times.json', true],
  ['npm run demo', 'scripts/check-all/suites.json', false],
  ['npm run demo', 'scripts/check-all/jobs.mjs', true],
  ['npm run demo', 'README.md', false],
  ['npm run package -- --check', 'README.md', true],
  ['npm run test:long -- backup-size', 'test/any.test.ts', true],
  ['test/any.test.ts', 'test/any.test.ts', true],
  ['test/any.test.ts', 'test/other.test.ts', false],
  ['test/any.test.ts', 'test/vectors/notes.md', true],
  ['test/any.test.ts', 'test/simulator/scenarios/a-block.md', false],
  ['test/simulator/scenarios.test.ts', 'test/simulator/scenarios/a-block.md', true],
  ['test/tidy/docs.test.ts', 'test/any.test.ts', true],
  ['test/assurance/mutants.long.test.ts', 'test/unit/core/crypto/any.test.ts', true],
  ['test/assurance/mutants.long.test.ts', 'core/platform/rules/market/stated-outliers.ts', false],
  ['test/assurance/mutants.long.test.ts', 'test/unit/core/platform/rules/market/stated-outliers.test.ts', true],
  ['test/simulator/member-canaries.long.test.ts', 'core/features/subscriptions/collector.ts', true],
  ['test/simulator/member-canaries.long.test.ts', 'core/cli/main.ts', false],
  ['test/assurance/rebuild.long.test.ts', 'package-lock.json', true],
  ['test/assurance/rebuild.long.test.ts', 'core/cli/main.ts', false],
  ['test/e2e/screens/help.test.ts', 'docs/reference/errors.md', true],
  ['test/e2e/screens/help.test.ts', 'test/e2e/kit/responder.ts', true],
  ['test/e2e/screens/help.test.ts', 'test/e2e/kit/after-each.ts', true],
  ['test/e2e/security/lock.test.ts', 'test/e2e/security/kills.steps.ts', true],
  ['test/e2e/screens/help.test.ts', 'test/e2e/security/kills.steps.ts', false],
  ['npm run check:secrets -- app', 'test/e2e/kit/app.ts', true],
  ['test/any.test.ts', 'test/e2e/kit/app.ts', false],
  ['test/contracts/forge.test.ts', 'contracts/TradeMarket.sol', true],
  ['test/contracts/forge.test.ts', 'package-lock.json', true],
  ['test/contracts/forge.test.ts', 'core/cli/main.ts', false],
])('whether %s runs again after a change of %s: %s', (check, file, expected) => {
  expect(reads(check, file)).toBe(expected);
});

test('knows each test that reads a page through a program that it starts', () => {
  const starters = projectFiles().filter(
    (file) => file.endsWith('.long.test.ts') && /playIsolated\('(?:lone-host|public-certificate)/.test(readProjectFile(file)),
  );
  expect(starters).not.toEqual([]);
  expect(starters.filter((file) => !reads(file, 'docs/operate/host.md'))).toEqual([]);
});

test('saves the times of the slow checks, once every check has a result', async () => {
  expect((await checkAll('--save-times')).output).toContain('The times were not saved.');
  const checks = ['npm run lint', 'npm run typecheck', ...git('ls-files', 'test/*.test.*').split('\n')];
  const results = checks.map((file) => ({ run: new Date(), file, passed: true, seconds: file === 'test/good.test.js' ? 90 : 2 }));
  mkdirSync(at('build/checks'));
  writeFileSync(resultsFile(), results.map((result) => JSON.stringify(result)).join('\n'));
  expect((await checkAll('--save-times')).code).toBe(0);
  const saved = JSON.parse(readFileSync(at('scripts/check-all/times.json'), 'utf8'));
  git('checkout', '.');
  expect(saved).toEqual({ 'npm run lint': 2, 'npm run typecheck': 2, 'test/good.test.js': 90 });
});

test('gives each check to exactly one shard', async () => {
  const missingIn = async (shard: string) => (await checkAll('static', '--status', '--shard', shard)).output.match(/(?<=^MISSING ).*/gm);
  expect(await missingIn('1/2')).toEqual(['npm run lint']);
  expect(await missingIn('2/2')).toEqual(['npm run typecheck']);
});

test.each(['lnog', 'test/none', '--shard=3/2', '--shard=0/2', '--resume'])('refuses the argument %s', async (argument) => {
  expect(await checkAll(argument)).toEqual({ code: 1, output: expect.stringContaining('usage: npm run check:all') });
});

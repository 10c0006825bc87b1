/** Runs `npm run check:all` with the real scripts and vitest, in a small repository whose checks the tests steer through files in build/. */
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { appendFileSync, cpSync, existsSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { text } from 'node:stream/consumers';
import { afterAll, beforeEach, expect, test } from 'vitest';
import { projectRoot } from '../../tidy/project.ts';

const folder = mkdtempSync(path.join(tmpdir(), 'vouchsafe-check-all-'));
const at = (file: string) => path.join(folder, file);
const identity = ['-c', 'user.name=Test', '-c', 'user.email=test@example.org', '-c', 'commit.gpgsign=false'];
const git = (...args: string[]) => execFileSync('git', [...identity, ...args], { cwd: folder, encoding: 'utf8' }).trim();

const files = {
  '.gitignore': 'build\nnode_modules',
  'package.json': JSON.stringify({ type: 'module', scripts: { lint: 'true', typecheck: 'sh build/typecheck' } }),
  'main.mjs': `process.exitCode = await (await import('./scripts/check-all/main.mjs')).checkAll(process.argv.slice(2));`,
  'vitest.config.js': `export default { cacheDir: 'build', test: { projects: [{ test: { name: 'quick', globals: true } }] } };`,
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

// Each test has a new commit, for which no earlier result may count.
beforeEach(() => void git('commit', '--allow-empty', '--message', 'next'));
afterAll(() => rmSync(folder, { recursive: true }));

function start(...args: string[]) {
  const child = spawn(process.execPath, ['main.mjs', ...args], { cwd: folder, detached: true });
  const ended = Promise.all([text(child.stdout), text(child.stderr), once(child, 'exit')]);
  return { group: -Number(child.pid), ended: ended.then(([output, errors, [code]]) => ({ code, output: output + errors })) };
}

const checkAll = (...args: string[]) => start(...args).ended;

test('fails a file with a skipped test or an unhandled error, and later repeats only such files', async () => {
  const first = await checkAll('quick');
  expect(first.output.match(/^FAILED .*/gm)).toEqual(['FAILED test/rejects.test.js', 'FAILED test/skips.test.js']);
  expect(first.code).toBe(1);

  writeFileSync(at('build/mended'), '');
  const second = await checkAll('quick');
  expect(second.output).toContain('tests: running 2 files');
  expect(second.output).toContain('PASSED AFTER A FAILURE test/skips.test.js');
  expect(second.output).toMatch(/^quick +3 +0 +0 +[\d.]+ +[\d.]+$/m);
  expect(second.code).toBe(0);
});

test.each(['SIGINT', 'SIGKILL'])('resumes after %s, even if the last line of the results is cut off', async (signal) => {
  writeFileSync(at('build/typecheck'), `trap 'exit 0' INT; touch build/${signal}; while true; do sleep 0.1; done`);
  const { group, ended } = start('static');
  await expect.poll(() => existsSync(at(`build/${signal}`))).toBe(true);
  process.kill(group, signal);
  expect((await ended).code).not.toBe(0);
  appendFileSync(at(`build/checks/${git('rev-parse', 'HEAD')}.jsonl`), '\n{"file":"npm run typecheck","passed":true,');
  expect(await checkAll('static', '--status')).toEqual({ code: 1, output: expect.stringContaining('MISSING npm run typecheck') });

  writeFileSync(at('build/typecheck'), 'true');
  expect(await checkAll('static')).toEqual({ code: 0, output: expect.stringContaining('static: running 1 of 2 checks') });
});

test('counts no result from a checkout that differs from its commit', async () => {
  writeFileSync(at('build/typecheck'), 'touch edit');
  expect(await checkAll('static')).toEqual({ code: 1, output: expect.stringContaining('The checkout was changed') });
  expect(await checkAll('static')).toEqual({ code: 1, output: expect.stringContaining('changes that are not committed') });
  rmSync(at('edit'));
  expect((await checkAll('static', '--status')).output).toContain('1 passed, 0 failed, 1 missing');

  writeFileSync(at('build/typecheck'), 'echo >> package.json; git checkout package.json');
  expect(await checkAll('static')).toEqual({ code: 1, output: expect.stringContaining('The checkout was changed') });
});

test('fails a file whose unhandled error does not name it', async () => {
  rmSync(at('build/mended'), { force: true });
  writeFileSync(at('test/rejects.test.js'), files['test/rejects.test.js'].replace('new Error', 'String'));
  git('commit', '--all', '--message', 'reject a string');
  expect((await checkAll('quick')).output).toContain('FAILED test/rejects.test.js');
});

test('gives each check to exactly one shard', async () => {
  const missingIn = async (shard: string) => (await checkAll('static', '--status', '--shard', shard)).output.match(/(?<=^MISSING ).*/gm);
  expect(await missingIn('1/2')).toEqual(['npm run lint']);
  expect(await missingIn('2/2')).toEqual(['npm run typecheck']);
});

test.each(['lnog', '--shard=3/2', '--shard=0/2', '--resume'])('refuses the argument %s', async (argument) => {
  expect(await checkAll(argument)).toEqual({ code: 1, output: expect.stringContaining('usage: npm run check:all') });
});

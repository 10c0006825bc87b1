/** Runs commands as the owner of a checkout, and as a user who may only read it. The checkout has the real scripts, a tiny command line, and no Electron. */
import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { chmodSync, cpSync, existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { projectRoot } from '../../tidy/project.ts';

let folder: string;

function write(file: string, content: string): void {
  mkdirSync(path.dirname(path.join(folder, file)), { recursive: true });
  writeFileSync(path.join(folder, file), content);
}

/** Runs a command of the checkout. Root may write anywhere, so a reader runs without that right. */
function run(user: 'owner' | 'reader', ...commandArgs: string[]) {
  if (user === 'reader') spawnSync('chmod', ['-R', 'a-w', folder]);
  const environment = {
    ...process.env,
    // The set-up stops if a command needs Electron and this folder lacks it.
    ELECTRON_OVERRIDE_DIST_PATH: path.join(folder, 'electron'),
    INIT_CWD: folder,
    NODE_COMPILE_CACHE: undefined,
    XDG_CACHE_HOME: path.join(folder, 'cache'),
  };
  const withoutRights = user === 'reader' && process.getuid?.() === 0 ? ['setpriv', '--bounding-set=-dac_override,-dac_read_search'] : [];
  const [program = '', ...args] = [...withoutRights, process.execPath, 'scripts/run.mjs', ...commandArgs];
  return spawnSync(program, args, { cwd: folder, env: environment, encoding: 'utf8' });
}

function writeProgram(file: string, script: string): void {
  write(file, `#!/bin/sh\n${script}\n`);
  chmodSync(path.join(folder, file), 0o755);
}

beforeEach(() => {
  folder = mkdtempSync(path.join(tmpdir(), 'vouchsafe-read-only-'));
  cpSync(path.join(projectRoot, 'scripts'), path.join(folder, 'scripts'), { recursive: true });
  write('package-lock.json', '{}');
  write('node_modules/.vouchsafe-packages', `${createHash('sha256').update('{}').digest('hex')} ${process.platform} ${process.arch}\n`);
  write('contracts/build.ts', '');
  write('core/cli/build.ts', `require('node:fs').cpSync('core/cli/main.ts', 'build/cli/main.js');`);
  write('core/cli/main.ts', `console.log('the command ran');\n`);
});

afterEach(() => {
  spawnSync('chmod', ['-R', 'u+w', folder]);
  rmSync(folder, { recursive: true });
});

test('a checkout that is set up runs the command line for a user who may only read it', () => {
  expect(run('owner', 'setup', 'contracts', 'commands').status).toBe(0);
  expect(run('reader', 'vouchsafe')).toMatchObject({ status: 0, stdout: 'the command ran\n', stderr: '' });
});

test('a command does not load the set-up once the checkout is set up', () => {
  expect(run('owner', 'setup', 'contracts', 'commands').status).toBe(0);
  for (const file of ['prepare.mjs', 'build-steps.mjs']) rmSync(path.join(folder, 'scripts/setup', file));
  expect(run('owner', 'vouchsafe')).toMatchObject({ status: 0, stdout: 'the command ran\n', stderr: '' });
});

test('a command repeats the set-up only after a source was edited or added, or an output was lost', () => {
  const setsUp = () => {
    const { stdout, stderr } = run('owner', 'vouchsafe');
    expect(stdout).toBe('the command ran\n');
    return stderr.includes('set-up: ');
  };
  write('contracts/libraries/Roles.sol', 'one');
  write('build/contracts/Market.json', '{}');
  expect(setsUp()).toBe(true);
  write('contracts/libraries/Roles.sol', 'one');
  expect(setsUp()).toBe(false);
  write('build/setup/ready.json', '{"res');
  expect(setsUp()).toBe(false);
  write('contracts/libraries/Roles.sol', 'two');
  expect(setsUp()).toBe(true);
  write('contracts/libraries/Added.sol', '');
  expect(setsUp()).toBe(true);
  rmSync(path.join(folder, 'build/contracts'), { recursive: true });
  expect(setsUp()).toBe(true);
});

test.each([
  ['demo', []],
  ['vouchsafe', []],
  ['example', ['examples/scheme.ts']],
  ['lint', ['node_modules/@biomejs/biome/bin/biome', 'scripts/lint/folders.ts']],
  ['typecheck', ['node_modules/typescript/bin/tsc']],
])('%s and its build steps run on the Node that started them, without Electron', (command, programs) => {
  for (const file of ['core/cli/main.ts', ...programs]) write(file, `console.log('runs on', process.execPath);`);
  const { status, stdout } = run('owner', command);
  expect(new Set(stdout.trim().split('\n'))).toEqual(new Set([`runs on ${process.execPath}`]));
  expect(status).toBe(0);
});

test('the tests need Electron', () => {
  expect(run('owner', 'simulate')).toMatchObject({ status: 1, stderr: expect.stringContaining('does not contain electron') });
});

test('a command gets its arguments, and sets the exit code', () => {
  write('core/cli/main.ts', `console.log(process.argv.slice(2).join()); process.exitCode = 3;`);
  expect(run('owner', 'demo', '--rows', '5')).toMatchObject({ status: 3, stdout: 'demo,--rows,5\n' });
});

test("a command gets SIGTERM when npm's shell has ended", () => {
  write(
    'core/cli/main.ts',
    `const timer = setInterval(() => {}, 1000);
    process.on('SIGTERM', () => { console.log('stopped'); clearInterval(timer); });
    process.kill(process.ppid);`,
  );
  const env = { ...process.env, INIT_CWD: folder, npm_lifecycle_event: 'demo', XDG_CACHE_HOME: path.join(folder, 'cache') };
  const { stdout } = spawnSync('sh', ['-c', '"$0" scripts/run.mjs demo; exit', process.execPath], { cwd: folder, env, encoding: 'utf8' });
  expect(stdout).toBe('stopped\n');
});

test.each([
  ['20.19.0', 1, 'Node 20.19.0 is too old'],
  ['25.9.0', 1, 'Install Node 26 or newer'],
  ['26.0.0', 0, ''],
])('the npm package checks Node %s before it starts anything', (version, status, message) => {
  write('package.json', '{ "type": "module", "devDependencies": {} }');
  write('server/build/server-cli/main.js', '');
  write('version.mjs', `Object.defineProperty(process, 'versions', { value: { node: '${version}' } });`);
  const env = { ...process.env, XDG_CACHE_HOME: path.join(folder, 'cache') };
  const result = spawnSync(process.execPath, ['--import=./version.mjs', 'scripts/vouchsafe.mjs'], { cwd: folder, env, encoding: 'utf8' });
  expect(result).toMatchObject({ status, stderr: expect.stringContaining(message) });
  expect(existsSync(path.join(folder, 'build'))).toBe(false);
});

test('a command never runs an outdated bundle', () => {
  expect(run('owner', 'vouchsafe').stdout).toBe('the command ran\n');
  write('core/cli/main.ts', `console.log('the edit ran');`);
  expect(run('owner', 'vouchsafe').stdout).toBe('the edit ran\n');
});

test("the compile cache of a read-only checkout is in the user's cache", () => {
  write('core/cli/main.ts', 'process.stdout.write(process.env.NODE_COMPILE_CACHE);');
  expect(run('owner', 'vouchsafe').stdout).toBe(path.join(folder, 'build/compiled'));
  expect(run('reader', 'vouchsafe').stdout).toBe(path.join(folder, 'cache/vouchsafe/compiled'));
});

test.each([
  ['the checkout is not set up', [], ['vouchsafe']],
  ['the command writes to the checkout', ['setup', 'contracts', 'commands'], ['precompile']],
])('says what to do if %s', (_, before, command) => {
  if (before.length > 0) expect(run('owner', ...before).status).toBe(0);
  const { status, stderr } = run('reader', ...command);
  expect(stderr).toMatch(/^\nThis command must change .*, but you may not \(EACCES\)\.\n.*\nUse a copy of .*\n.*run\.mjs setup\n$/);
  expect(status).toBe(1);
});

test('--node runs a test program on that Node, with its folder first in PATH', () => {
  const answer = JSON.stringify({ node: '99.1.0', execPath: path.join(folder, 'other/node') });
  writeProgram('other/node', `if [ "$1" = -p ]; then echo '${answer}'; else echo "$VOUCHSAFE_TEST_NODE $(command -v node) $2"; fi`);
  writeProgram('electron/electron', 'exit 1');
  write('test/simulator/main.ts', '');
  const { stdout, stderr } = run('owner', 'simulate', '--node', 'other/node', '--regroup');
  expect(stdout).toBe(`99.1.0 ${path.join(folder, 'other/node')} --regroup\n`);
  expect(stderr).toContain('running on Node 99.1.0');
});

test.each([
  ['{"node":"25.9.0"}', 'is Node 25.9.0, which is too old'],
  ['{"node":"24.15.0","electron":"42.0.0"}', 'is not a Node program'],
  ['something else', 'is not a Node program'],
])('--node refuses a program that answers %s', (answer, refusal) => {
  writeProgram('other/node', `echo '${answer}'`);
  expect(run('owner', 'simulate', '--node=other/node')).toMatchObject({ status: 1, stdout: '', stderr: expect.stringContaining(refusal) });
});

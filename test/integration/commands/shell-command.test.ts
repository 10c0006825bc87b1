/** Tests bash completion, and the script that the Linux packages install as `vouchsafe`. */
import { execFileSync, spawnSync } from 'node:child_process';
import { cpSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { vouchsafe } from '../../kit/commands/command-line.ts';
import { projectRoot } from '../../tidy/project.ts';

const { output: completion } = await vouchsafe(['completion', 'bash']);

test.each([
  ['net', 'network'],
  ['--json network validators re', 'remove replace'],
  ['network create --gr', '--groups --group-size'],
  ['evidence c', 'compare'],
  ['member list --net', '--network-home'],
  ['listing add --unl', '--unlisted'],
  ['listing a', 'add approve'],
  ['storage-node q', 'quota'],
  ['dataset import list --home preset --js', '--json'],
  ['req', 'request'],
  ['request f', ''],
  ['request publish --b', '--between'],
  ['identity show --pass', '--passphrase-fd --passphrase-file'],
  ['completion z', 'zsh'],
  ['pkg --home ', ''],
])('bash completes "%s" with "%s"', (typed, offered) => {
  const script = `${completion}\nCOMP_WORDS=(vouchsafe "$@"); COMP_CWORD=$#; _vouchsafe; echo "\${COMPREPLY[*]}"`;
  expect(execFileSync('bash', ['-c', script, 'bash', ...typed.split(' ')], { encoding: 'utf8' })).toBe(`${offered}\n`);
});

const folder = mkdtempSync(join(tmpdir(), 'shell command-'));
afterAll(() => rmSync(folder, { recursive: true }));
cpSync(join(projectRoot, 'scripts/package/linux/vouchsafe'), join(folder, 'bin/vouchsafe'));
writeFileSync(join(folder, 'vouchsafe'), '#!/bin/sh\necho "$DBUS_SESSION_BUS_ADDRESS" >&2\nfor word; do echo "$word"; done\n', {
  mode: 0o755,
});
symlinkSync(join(folder, 'bin/vouchsafe'), join(folder, 'link'));
const headless = ['--no-sandbox', '--log-level=3', '--headless'];

test.each([
  [[], []],
  [['vouchsafe://request/1'], ['vouchsafe://request/1']],
  [
    ['--no-sandbox', '--headless', 'demo'],
    ['--no-sandbox', '--headless', 'demo'],
  ],
  [
    ['--headless', 'demo'],
    [...headless, 'demo'],
  ],
  [['--help'], [...headless, '--help']],
  [
    ['dataset', 'inspect', 'a b.csv'],
    [...headless, 'dataset', 'inspect', 'a b.csv'],
  ],
])('when the script of the Linux packages gets the arguments %j, it passes %j to the app', (typed, passed) => {
  expect(execFileSync(join(folder, 'link'), typed, { encoding: 'utf8', stdio: 'pipe' }).split('\n')).toEqual([...passed, '']);
});

test('the script gives the session bus to a window, but not to a command, which would end with it', () => {
  const env = { ...process.env, DBUS_SESSION_BUS_ADDRESS: 'desktop' };
  const busOf = (args: string[]) => spawnSync(join(folder, 'link'), args, { env, encoding: 'utf8' }).stderr;
  expect(busOf([])).toBe('desktop\n');
  expect(busOf(['run'])).toBe('disabled:\n');
});

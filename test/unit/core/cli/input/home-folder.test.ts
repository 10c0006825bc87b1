/** Tests `~` in the paths of commands. */
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { homedir, tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Command } from 'commander';
import { expect, onTestFinished, test } from 'vitest';
import { commandLine } from '../../../../../core/cli/command-line.ts';

const main = fileURLToPath(new URL('../../../../../build/cli/main.js', import.meta.url));
const all = (command: Command): Command[] => [command, ...command.commands.flatMap(all)];

test('expands ~ in every option and argument that names a file or a folder', () => {
  const inputs = all(commandLine()).flatMap((command) => [...command.options, ...command.registeredArguments]);
  const paths = inputs.filter((input) => /[<[](?:file|folder|path|dir)/.test('flags' in input ? input.flags : `<${input.name()}`));
  expect(paths.length).toBeGreaterThan(80);
  for (const { parseArg, variadic } of paths) {
    const parse = (text: string) => parseArg?.(text, variadic ? ['first'] : undefined);
    expect(parse('~/ada')).toEqual(variadic ? ['first', `${homedir()}/ada`] : `${homedir()}/ada`);
    expect(parse('~$book.xlsx')).toEqual(variadic ? ['first', '~$book.xlsx'] : '~$book.xlsx');
    expect(() => parse('~carl/ada')).toThrow('full path');
  }
});

test('uses a folder that is called ~ only if the path exists there alone, and says so', () => {
  const cwd = realpathSync(mkdtempSync(join(tmpdir(), 'vouchsafe-')));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  const user = join(cwd, 'user');
  const show = () =>
    spawnSync(process.execPath, [main, 'dataset', 'inspect', '~/a.csv'], {
      cwd,
      env: { ...process.env, ELECTRON_RUN_AS_NODE: '1', HOME: user, USERPROFILE: user },
      encoding: 'utf8',
    });
  const save = (folder: string, title: string) => {
    mkdirSync(folder, { recursive: true });
    writeFileSync(join(folder, 'a.csv'), `${title}\n1\n2\n`);
  };
  save(join(cwd, '~'), 'literal');
  expect(show()).toMatchObject({ stdout: expect.stringContaining('literal'), stderr: expect.stringContaining('in a folder called ~') });
  save(user, 'expanded');
  expect(show()).toMatchObject({ stdout: expect.stringContaining('expanded'), stderr: '' });
});

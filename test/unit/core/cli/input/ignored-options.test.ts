/** Tests the warnings about options that have no effect. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Command } from 'commander';
import { afterAll, describe, expect, test } from 'vitest';
import { commandLine } from '../../../../../core/cli/command-line.ts';
import { dependencies, warnOfIgnoredOptions } from '../../../../../core/cli/input/ignored-options.ts';
import { withTerminal } from '../../../../../core/cli/invocation.ts';
import { setExitCode } from '../../../../../core/cli/output/output.ts';
import { vouchsafe } from '../../../../kit/commands/command-line.ts';
import { runnableCommands } from '../command-reference.ts';

const folder = mkdtempSync(join(tmpdir(), 'ignored-options-'));
const csv = join(folder, 'oil.csv');
writeFileSync(csv, 'oil\n1\n2\n');
afterAll(() => rmSync(folder, { recursive: true }));

/** Runs a command on a home that does not exist, so it fails after it has read its options. */
async function warningsOf(line: string): Promise<string[]> {
  const args = line.split(' ').map((word) => (word === 'HOME' ? join(folder, 'missing') : word));
  const { errors } = await vouchsafe(args, { passphrase: 'a passphrase of a test' });
  return errors.split('\n').filter((text) => text.includes('no effect'));
}

test('warns of an overridden value, and keeps the exit status and the JSON', async () => {
  const inspect = (...options: string[]) => vouchsafe(['dataset', 'inspect', csv, '--json', ...options]);
  const plain = await inspect('--header-line', '1', '--unit', 'oil=bar');
  expect(plain).toMatchObject({ code: 0, errors: '' });
  const repeated = await inspect('--header-line', 'none', '--header-line', '1', '--unit', 'oil=kW', '--unit', 'oil=bar');
  expect(JSON.parse(repeated.output)).toEqual(JSON.parse(plain.output));
  expect(repeated).toMatchObject({
    code: 0,
    errors:
      'An earlier --header-line has no effect: only the last one counts.\n' +
      'An earlier --unit for "oil" has no effect: only the last one counts.\n',
  });
});

test.each([
  ['subscription change 1 --home HOME --compact --no-compact', '--compact has no effect: --no-compact comes after it.'],
  ['feed change press --home HOME --hours Mon --no-hours', '--hours has no effect: --no-hours comes after it.'],
  ['validator --metrics 9464 init --home HOME --network HOME --port 1', '--metrics has no effect: it stands in front of "init".'],
  ['network settlement --home HOME --note invoice', '--note has no effect: it needs --paid.'],
  ['node up --home HOME --no-start --metrics 9464', '--metrics has no effect: it does not apply with --no-start.'],
  ['purchase export 1 oil.XLSX --home HOME --decimal-comma', '--decimal-comma has no effect: it applies only to a CSV file.'],
  ['request check --home HOME --file HOME --keyword pump', '--keyword has no effect: the keywords come from --file.'],
  ['request check --home HOME --file HOME --min-rows 1', '--min-rows has no effect: the conditions come from --file.'],
  ['request prices --home HOME --column oil --max-flat 9 --min-rows 99', expect.stringMatching(/^--min-rows has no effect/)],
  ['fleet supply presses --home HOME --contact phone', '--contact has no effect: you have joined the network already.'],
  ['fleet limits presses --home HOME --set oil=0..1 --remove oil', expect.stringMatching(/^One change of "oil" has no effect/)],
])('warns once for: %s', async (line, warning) => {
  expect(await warningsOf(line)).toEqual([warning]);
});

test.each([
  'request check --home HOME --column oil --column oil --max-flat 9 --max-flat 9 --max-jumps 1 2 --max-jumps 3 4',
  'node move --home HOME --reverse-proxy 127.0.0.1 --reverse-proxy 127.0.0.2',
  'validator --json init --home HOME --network HOME --port 1',
  'network settlement --home HOME',
  'network settlement --home HOME --note invoice --paid 1',
  'purchase export 1 oil.csv --home HOME --decimal-comma',
])('does not warn for: %s', async (line) => {
  expect(await warningsOf(line)).toEqual([]);
});

test('the table of dependencies names only existing commands and options', () => {
  const commands = new Map(runnableCommands(commandLine()).map(({ name, command }) => [name, command]));
  for (const [name, rows] of Object.entries(dependencies)) {
    const named = rows.flatMap((row) => [...row.flags, 'needs' in row ? row.needs : row.notWith]);
    const defined = commands.get(name)?.options.map(({ long }) => long);
    expect(defined, name).toEqual(expect.arrayContaining(named));
  }
});

describe('an option that the action never reads', () => {
  async function errorsOf(line: string, action: (options: Record<string, unknown>) => unknown): Promise<string> {
    const program = new Command().requiredOption('--sure').option('--size <number>', '', '1').option('--passphrase-fd <number>');
    program.option('--dry-run').action(async (options) => void (await action(options)));
    warnOfIgnoredOptions(program);
    let errors = '';
    const stream = { write: (text: string) => (errors += text) };
    await withTerminal({ stdout: stream, stderr: stream, exitCode: 0 }, () => program.parseAsync(line.split(' '), { from: 'user' }));
    return errors;
  }
  const nothing = () => undefined;

  test('gets a warning, also if its value is the default', async () => {
    expect(await errorsOf('--sure --size 1', nothing)).toBe('--size has no effect: the command did not need it in this case.\n');
  });

  test('gets none once it is read or copied', async () => {
    expect(await errorsOf('--sure --size 2', ({ size }) => expect(size).toBe('2'))).toBe('');
    expect(await errorsOf('--sure --size 2', (options) => expect({ ...options }).toEqual({ sure: true, size: '2' }))).toBe('');
  });

  test('gets none if it is required, a default or a passphrase', async () => {
    expect(await errorsOf('--sure --passphrase-fd 3', nothing)).toBe('');
  });

  test('gets none after a failure or a dry run', async () => {
    expect(await errorsOf('--sure --size 2', () => setExitCode(1))).toBe('');
    expect(await errorsOf('--sure --size 2 --dry-run', nothing)).toBe('');
  });
});

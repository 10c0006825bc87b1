/** Tests `--json` on commands that need no network. The tests for the trade commands are in test/integration/cli-json.long.test.ts. */
import { readFileSync } from 'node:fs';
import type { Command } from 'commander';
import { expect, test } from 'vitest';
import { commandLine } from '../../../../core/cli/command-line.ts';
import { vouchsafe } from '../../../kit/command-line.ts';

function commandsBelow(parent: Command, before = ''): { name: string; command: Command }[] {
  return parent.commands.flatMap((command) => {
    const name = `${before}${command.name()}`;
    return command.commands.length === 0 ? [{ name, command }] : commandsBelow(command, `${name} `);
  });
}

test('every command accepts --json, and the manual says what each command prints', () => {
  const manual = readFileSync(new URL('../../../../docs/scripting.md', import.meta.url), 'utf8');
  for (const { name, command } of commandsBelow(commandLine())) {
    expect(command.helpInformation(), name).toContain('--json');
    expect(manual.includes(`\`${name}\``), `docs/scripting.md must have a row for ${name}`).toBe(true);
  }
});

test.each(['--json completion bash', 'completion bash --json'])('prints one JSON value and nothing else for: %s', async (line) => {
  const { code, output, errors } = await vouchsafe(line.split(' '));
  expect(JSON.parse(output)).toEqual({ shell: 'bash', script: expect.stringContaining('complete ') });
  expect([code, errors]).toEqual([0, '']);
});

test.each([
  ['dataset list', 'ARGUMENT_INVALID'],
  ['dataset mistyped', 'ARGUMENT_INVALID'],
  ['dataset list --home nowhere', 'PASSPHRASE_UNAVAILABLE'],
])('prints the error as JSON, and keeps the usual message and exit status, for: %s', async (line, code) => {
  const plain = await vouchsafe(line.split(' '));
  const json = await vouchsafe([...line.split(' '), '--json']);
  const sentence = expect.stringMatching(/^[A-Z].*\.$/);
  expect(JSON.parse(json.output)).toEqual({ error: { code, what: sentence, consequence: sentence, remedy: sentence } });
  expect(plain).toEqual({ code: 1, output: '', errors: json.errors });
  expect(json.code).toBe(1);
});

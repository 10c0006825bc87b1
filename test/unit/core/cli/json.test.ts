/** Tests `--json` on commands that need no network. The tests for the trade commands are in test/integration/commands/cli-json.long.test.ts. */
import { expect, test } from 'vitest';
import { commandLine } from '../../../../core/cli/command-line.ts';
import { jsonFields } from '../../../../core/cli/json-fields.ts';
import { vouchsafe, vouchsafeProcess } from '../../../kit/commands/command-line.ts';
import { requireDeclaredFields } from '../../../kit/commands/json-fields.ts';
import { runnableCommands } from './command-reference.ts';

test('every command accepts --json, and declares what it prints', () => {
  const commands = runnableCommands(commandLine());
  expect(commands.filter(({ command }) => !command.helpInformation().includes('--json'))).toEqual([]);
  expect(Object.keys(jsonFields).toSorted(), 'core/cli/json-fields.ts').toEqual(commands.map(({ name }) => name).toSorted());
});

test('the test kit refuses a printed field that its command does not declare', () => {
  const list = ['dataset', 'preset', 'list', '--json'];
  expect(() => requireDeclaredFields(list, '[{"name":"a"},{"error":{}}]')).not.toThrow();
  expect(() => requireDeclaredFields(list, '[{"name":"a"},{"colour":"red"}]')).toThrow('"dataset preset list" prints: colour');
  expect(() => requireDeclaredFields(['dataset', 'copy', '--json'], '{"title":"a"}')).toThrow('prints: title');
  expect(() => requireDeclaredFields(['dataset', 'copy', '--json'], '{"columns":[{"seed":"a"}]}')).toThrow('prints: columns.seed');
  expect(() => requireDeclaredFields(['dataset', 'copy', '--json'], '{"rows":"1"}')).toThrow('prints: rows');
});

test.each(['--json completion bash', 'completion bash --json'])('prints one JSON value and nothing else for: %s', async (line) => {
  const { code, output, errors } = await vouchsafeProcess(line.split(' '));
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

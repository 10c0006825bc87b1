/** Tests `--json` on commands that need no network. The tests for the trade commands are in test/integration/commands/cli-json.long.test.ts. */

import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { commandLine } from '../../../../core/cli/command-line.ts';
import { jsonFields } from '../../../../core/cli/json/json-fields.ts';
import { vouchsafe, vouchsafeProcess } from '../../../kit/commands/command-line.ts';
import { requireDeclaredFields } from '../../../kit/commands/json-fields.ts';
import { loadedBy } from '../../../kit/commands/loaded-modules.ts';
import { runnableCommands } from './command-reference.ts';

test('every command accepts --json, and declares what it prints', () => {
  const commands = runnableCommands(commandLine());
  expect(commands.filter(({ command }) => !command.helpInformation().includes('--json'))).toEqual([]);
  expect(Object.keys(jsonFields).toSorted(), 'core/cli/json/json-fields.ts').toEqual(commands.map(({ name }) => name).toSorted());
});

const copy = { datasetId: `0x${'ab'.repeat(32)}`, name: 'a', rows: 1, columns: [{ title: 'a', kind: 'text', unit: '' }] };
const failure = { error: { code: 'CHAIN_UNREACHABLE' } };
const check = (line: string, printed: object) => () => requireDeclaredFields([...line.split(' '), '--json'], JSON.stringify(printed));

test.each<[string, object, string]>([
  ['dataset copy', { ...copy, title: 'a' }, 'title is undeclared'],
  ['dataset copy', { ...copy, columns: [{ ...copy.columns[0], seed: 'a' }] }, 'columns.seed is undeclared'],
  ['dataset copy', { ...copy, rows: '1' }, 'rows is wrong'],
  ['dataset copy', { ...copy, rows: undefined }, 'rows is missing'],
  ['dataset copy', { ...failure, columns: [{ title: 'a', kind: 'text' }] }, 'columns.unit is missing'],
  ['request wanted', [failure, { datasetId: copy.datasetId }], 'requests is missing'],
  ['network rate', { currency: null, rates: [], changed: true }, 'behind is missing'],
])('the test kit refuses what "%s" does not declare: %j', (line, printed, fault) => {
  expect(check(line, printed)).toThrow(`declares: ${fault}`);
});

test.each<[string, object]>([
  ['dataset copy', copy],
  ['dataset copy', { ...failure, name: 'a' }],
  ['request wanted', failure],
  ['request wanted', [{ ...failure, datasetId: copy.datasetId }]],
  ['network rate', { currency: null, rates: [] }],
  ['network rate', { ...failure, changed: true }],
])('the test kit lets "%s" lack only optional fields, unless it fails: %j', (line, printed) => {
  expect(check(line, printed)).not.toThrow();
});

test('prints JSON without loading the schemas', async () => {
  const chunks = (await loadedBy(['completion', 'bash', '--json'])).map((url) => readFileSync(new URL(url), 'utf8'));
  expect(chunks.some((code) => code.includes('jsonPlans = JSON.parse('))).toBe(true);
  expect(chunks.some((code) => code.includes('ZodObject'))).toBe(false);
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

/** Tests how commands find their home and their passphrases. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { commandLine } from '../../../../../core/cli/command-line.ts';
import { homeDocuments } from '../../../../../core/platform/home/home-documents.ts';
import { HomeStore } from '../../../../../core/platform/home/home-store.ts';
import { HOME_FORMAT } from '../../../../../core/platform/member/home/home-format.ts';
import { identityDocument } from '../../../../../core/platform/member/home/person-home.ts';
import { readNetworkFile, signNetworkFile } from '../../../../../core/platform/rules/network/network-file.ts';
import { type Run, vouchsafe } from '../../../../kit/commands/command-line.ts';
import { operatorKey, paperNetwork } from '../../../../kit/networks/network-file.ts';
import { cheapCost } from '../../../../kit/runner/cheap-passphrase.ts';
import { runnableCommands } from '../command-reference.ts';

const folder = mkdtempSync(join(tmpdir(), 'shared options-'));
const home = join(folder, 'ada');
const missing = join(folder, 'missing');
const passphrase = ' a passphrase with spaces ';
const passphraseFile = fileWith('passphrase', `\ufeff${passphrase}\r\na second line\n`);
const environment = { VOUCHSAFE_HOME: home, VOUCHSAFE_PASSPHRASE_FILE: passphraseFile };
const wrongEnvironment = { VOUCHSAFE_HOME: missing, VOUCHSAFE_PASSPHRASE_FILE: missing };

beforeAll(async () => {
  const store = await HomeStore.openOrCreate(home, { passphrase, cost: cheapCost });
  const networkFile = signNetworkFile(paperNetwork, operatorKey);
  writeFileSync(join(home, 'network.json'), networkFile);
  await homeDocuments(store).save(identityDocument, {
    version: HOME_FORMAT,
    phrase: 'not used',
    networkSigner: readNetworkFile(networkFile).signer,
    applicationId: null,
    roles: 0,
    pseudonyms: [],
  });
  await store.close();
});
afterAll(() => rmSync(folder, { recursive: true }));

function fileWith(name: string, content: string | Uint8Array): string {
  writeFileSync(join(folder, name), content);
  return join(folder, name);
}

async function resultOf(args: readonly string[], run: Run = { environment }) {
  return JSON.parse((await vouchsafe([...args, '--json'], run)).output);
}

test('takes the home and the passphrase file from the environment', async () => {
  expect(await resultOf(['dataset', 'list'])).toEqual([]);
});

test('prefers options to the environment', async () => {
  const list = ['dataset', 'list', '--home', home];
  expect(await resultOf([...list, '--passphrase-file', passphraseFile], { environment: wrongEnvironment })).toEqual([]);
  expect(await resultOf(list, { environment: wrongEnvironment, passphrase })).toEqual([]);
  const { error } = await resultOf(['network', 'misbehaviour', '--network', missing]);
  expect(error).toMatchObject({ code: 'FILE_NOT_READABLE', what: expect.stringContaining(missing) });
});

test('does not take an empty variable for the current folder', async () => {
  const { error } = await resultOf(['dataset', 'list'], { environment: { VOUCHSAFE_HOME: '' } });
  expect(error.what).toContain("'--home <folder>' not specified");
});

test('inspects a file without opening the home of the environment', async () => {
  const inspect = ['dataset', 'inspect', fileWith('levels.csv', 'level\n1\n2\n')];
  expect(await resultOf(inspect, { environment: wrongEnvironment })).toMatchObject({ rows: 2 });
});

test('refuses a passphrase file together with a descriptor', async () => {
  const { error } = await resultOf(['dataset', 'list', '--passphrase-file', passphraseFile], { environment, passphrase });
  expect(error.what).toContain('cannot be used with');
});

test.each([
  ['is missing', missing],
  ['is a folder', folder],
  ['is not UTF-8', fileWith('utf-16', Buffer.from(`\ufeff${passphrase}`, 'utf16le'))],
])('names a passphrase file that %s', async (_, file) => {
  const { error } = await resultOf(['dataset', 'list', '--passphrase-file', file]);
  expect(error).toMatchObject({ code: 'PASSPHRASE_UNAVAILABLE', what: expect.stringContaining(file) });
});

test("never takes the home's passphrase file for a backup", async () => {
  const save = ['backup', 'save', join(folder, 'backup')];
  expect(await resultOf(save)).toMatchObject({ error: { code: 'PASSPHRASE_UNAVAILABLE' } });
  expect(await resultOf([...save, '--backup-passphrase-file', fileWith('other', 'another passphrase')])).toHaveProperty('savedAt');
});

test('every command that reads a passphrase from a descriptor also reads it from a file', () => {
  for (const { name, command } of runnableCommands(commandLine())) {
    const flags = command.options.map((option) => option.name());
    for (const flag of flags.filter((each) => each.endsWith('passphrase-fd'))) expect(flags, name).toContain(flag.replace(/fd$/, 'file'));
  }
});

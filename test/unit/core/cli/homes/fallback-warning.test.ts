/** Checks the warning about a third party's Electron. test/unit/scripts/run.test.ts checks that the installed command sets the variable. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { warnAboutHomesOnFallback } from '../../../../../core/cli/homes/fallback-warning.ts';
import { withTerminal } from '../../../../../core/cli/invocation.ts';
import { HomeStore, shareHomeKey } from '../../../../../core/platform/home/home-store.ts';
import { onNewHome } from '../../../../../core/platform/home/new-homes.ts';
import { vouchsafe } from '../../../../kit/commands/command-line.ts';

const lock = { key: new Uint8Array(32).fill(7) };
const warning = /third party's build of Electron 42\.0\.0/g;
const realVersions = process.versions;
let folder: string;

function pretendElectron(running: string | undefined, official: string | undefined): void {
  Object.defineProperty(process, 'versions', { value: { ...realVersions, electron: running } });
  vi.stubEnv('VOUCHSAFE_OFFICIAL_ELECTRON', official);
}

/** Runs `work` as one command, and returns its standard error. */
async function errorsOf(work: () => Promise<unknown>): Promise<string> {
  let errors = '';
  const stderr = { write: (text: string) => (errors += text) };
  await warnAboutHomesOnFallback();
  await withTerminal({ stdout: process.stdout, stderr, exitCode: 0 }, work);
  return errors;
}

const openOrCreate = async () => (await HomeStore.openOrCreate(folder, lock)).close();

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'fallback-warning-'));
  pretendElectron('42.0.0', '45.0.0');
});

afterEach(() => {
  Object.defineProperty(process, 'versions', { value: realVersions });
  onNewHome(() => undefined);
  vi.unstubAllEnvs();
  rmSync(folder, { recursive: true });
});

test('a command that creates several homes warns once on standard error, and names Node 26', async () => {
  const args = ['authorities', 'init', '--home', folder, '--name', 'Acme', '--port', '0', '--json'];
  const { code, output, errors } = await vouchsafe(args, { passphrase: 'a long enough passphrase' });
  expect(code).toBe(0);
  expect(errors.match(warning)).toHaveLength(1);
  expect(errors).toContain('Node 26');
  expect(JSON.stringify(JSON.parse(output))).not.toContain('Electron');
});

test('the demo warns at its start, because its child processes may create the homes', async () => {
  // The missing file stops the demo before it creates a network.
  const { code, errors } = await vouchsafe(['demo', '--data', join(folder, 'missing.csv'), '--rows', '10']);
  expect(code).toBe(1);
  expect(errors.match(warning)).toHaveLength(1);
});

test('warns when a home is created, but not when it is opened again', async () => {
  expect(await errorsOf(openOrCreate)).toMatch(warning);
  expect(await errorsOf(openOrCreate)).toBe('');
});

test('warns when a home is restored, and when a new home gets the key of another', async () => {
  expect(await errorsOf(() => HomeStore.adopt(folder, lock, lock.key))).toMatch(warning);
  expect(await errorsOf(() => shareHomeKey(folder, join(folder, 'second')))).toMatch(warning);
});

test.each([
  ['on the official Electron', '45.0.0', '45.0.0'],
  ['on Node', undefined, '45.0.0'],
  ["in a checkout's npm commands", '42.0.0', undefined],
])('does not warn %s', async (_, running, official) => {
  pretendElectron(running, official);
  expect(await errorsOf(openOrCreate)).toBe('');
});

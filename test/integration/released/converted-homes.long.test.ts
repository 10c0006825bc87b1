/** Encrypts the homes of the release ffa6960 with real commands, and kills the conversion. */
import { createHash, randomBytes } from 'node:crypto';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { plainDescription } from '../../../core/platform/tables/keyed-folder.ts';
import { begin, type Run, vouchsafe } from '../../kit/commands/command-line.ts';
import { unpack } from '../../kit/released/archive.ts';
import { passphrase } from '../../kit/released/released-homes.ts';
import { makeOpeningCheap } from '../../kit/runner/cheap-passphrase.ts';

const folder = mkdtempSync(join(tmpdir(), 'converted-homes-'));
const at = (...names: string[]) => join(folder, ...names);
const current: Run = { passphrase };
const sha256 = (bytes: Uint8Array) => `0x${createHash('sha256').update(bytes).digest('hex')}`;
let offers: Readonly<Record<'paid' | 'sold', string>>;

beforeAll(async () => {
  ({ offers } = await unpack<{ offers: typeof offers }>('homes-ffa6960.tar.zst', folder));
  await makeOpeningCheap(at('carl'), passphrase);
});
afterAll(() => rmSync(folder, { recursive: true }));

async function does(program: Run, home: string, ...args: string[]) {
  const { code, output, errors } = await vouchsafe([...args, '--home', at(home), '--json'], program);
  expect(code, errors).toBe(0);
  return JSON.parse(output);
}

test('a conversion that is killed continues with the next command, and loses nothing', async () => {
  const place = at('carl', 'received', offers.sold);
  const large = randomBytes(100_000_000);
  const document = JSON.parse(readFileSync(join(place, 'table.json'), 'utf8'));
  writeFileSync(join(place, 'original'), large);
  writeFileSync(
    join(place, 'table.json'),
    JSON.stringify({ ...document, original: { name: 'a', size: large.length, sha256: sha256(large) } }),
  );
  const opening = begin(['dataset', 'list', '--home', at('carl')], current);
  await expect.poll(() => existsSync(join(place, 'original.partial')), { interval: 5, timeout: 300_000 }).toBe(true);
  await opening.end('SIGKILL');
  expect(plainDescription(place)).toBeDefined();
  expect(await vouchsafe(['dataset', 'list', '--home', at('carl')], current)).toMatchObject({ code: 0, errors: '' });
  expect(plainDescription(place)).toBeUndefined();
  await does(current, 'carl', 'purchase', 'save', offers.sold, at('large'));
  expect(sha256(readFileSync(at('large')))).toBe(sha256(large));
});

test('a backup of an encrypted home restores under a new passphrase', async () => {
  const name = 'restored';
  const withBackup = (run: Run): Run => ({ ...run, passphrase: `${run.passphrase}\n${run.passphrase}` });
  const backup = at(`${name}.backup`);
  const options = ['--backup-passphrase-fd', '3'];
  await does(withBackup(current), 'carl', 'backup', 'save', backup, ...options);
  const renewed = { passphrase: 'another long passphrase' };
  await does({ passphrase: `${passphrase}\n${renewed.passphrase}` }, name, 'backup', 'restore', backup, ...options);
  await does(renewed, name, 'purchase', 'save', offers.paid, at(`${name}.csv`));
  expect(readFileSync(at(`${name}.csv`), 'utf8')).toBe(readFileSync(at('paid.csv'), 'utf8'));
});

/** Tests invalid files. The app must explain the problem, store nothing from the file, and accept the next valid file. */
import { generateKeyPairSync } from 'node:crypto';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { alertOf } from '../kit/alert.ts';
import { newFolder, picture, remove } from '../kit/app.ts';
import { ask } from '../kit/bridge.ts';
import { drop } from '../kit/drop.ts';
import { launchSample, type SampleApp } from '../kit/sample-app.ts';

const dropData = 'Drop files or a folder here';
const dropNetwork = 'Drop the invitation here';

let running: SampleApp;
const folder = newFolder();
beforeAll(async () => {
  running = await launchSample();
  running.window.setDefaultTimeout(30_000);
});
afterAll(async () => {
  await running.close();
  remove(folder);
});

/** Writes a test file and returns its path. */
function file(name: string, content: string | Uint8Array): string {
  const path = join(folder, name);
  writeFileSync(path, content);
  return path;
}

/** Opens Home and then the screen at `route`. The detour through Home resets the state of the second screen. */
async function go(route: string): Promise<void> {
  const to = (target: string) =>
    running.window.evaluate((hash) => {
      location.hash = hash;
    }, target);
  await to('/');
  await running.window.getByRole('heading', { name: 'Hello, Ada' }).waitFor();
  await to(route);
}

/** Opens the import screen with no file selected. */
async function openImport(): Promise<void> {
  await go('/datasets/import');
  const other = running.window.getByRole('button', { name: 'Other files', exact: true });
  const zone = running.window.getByText(dropData).first();
  await zone.or(other).first().waitFor();
  if (await other.isVisible()) await other.click();
  await zone.waitFor();
}

/** Asserts that a valid file is still accepted, and that the number of datasets is unchanged. */
async function expectStillWorking(datasets: number): Promise<void> {
  const { window } = running;
  await openImport();
  await drop(window, dropData, file('good.csv', 'time,level\n2026-01-01 00:00:00,1.5\n2026-01-01 00:05:00,1.6\n'));
  await window.getByRole('heading', { name: /good\.csv/ }).waitFor();
  await window.getByRole('button', { name: 'Import 2 rows' }).waitFor();
  expect((await ask(window, 'dataset.list', {})).total).toBe(datasets);
}

describe('invalid data files', () => {
  test.each([
    ['an empty folder', () => mkdir('a folder'), 'FILE_NO_DATA', /None of the dropped items is a data file/],
    [
      'a picture',
      () =>
        file(
          'picture.csv',
          new Uint8Array(4096).map((_, at) => at % 251),
        ),
      'DATASET_NOT_TEXT',
      /binary.*CSV/s,
    ],
    ['an empty file', () => file('empty.csv', ''), 'FILE_EMPTY', /empty/],
    ['a header without rows', () => file('names.csv', 'time,level\n'), 'DATASET_EMPTY', /no rows/],
    ['a row that is too long', () => file('longer.csv', 'a,b\n1,2\n3,4,5\n'), 'DATASET_CSV_MALFORMED', /Line 3 .* 3 cells, .* 2 columns/],
    ['a quote that is never closed', () => file('quote.csv', 'a,b\n1,2\n"3,4\n5,6\n'), 'DATASET_CSV_MALFORMED', /quote/],
  ])('refuses %s', async (_, make, code, words) => {
    const { window } = running;
    const before = (await ask(window, 'dataset.list', {})).total;
    await openImport();
    await drop(window, dropData, make());
    expect(await alertOf(window, code)).toMatch(words);
    await picture(running.app, `bad-${code.toLowerCase()}`);
    await expectStillWorking(before);
  });

  test('refuses a file that loses a column between the preview and the import', async () => {
    const { window } = running;
    const before = (await ask(window, 'dataset.list', {})).total;
    await openImport();
    const path = file('changing.csv', 'a,b\n1,2\n3,4\n');
    await drop(window, dropData, path);
    const start = window.getByRole('button', { name: 'Import 2 rows' });
    await start.waitFor();
    writeFileSync(path, 'a\n1\n3\n');
    await start.click();
    expect(await alertOf(window, 'DATASET_FILE_CHANGED')).toMatch(/fewer columns/);
    await picture(running.app, 'bad-missing-column');
    await expectStillWorking(before);
  });
});

describe('invalid network files', () => {
  /** Returns the sample's valid network file. */
  const good = (): Record<string, unknown> => JSON.parse(readFileSync(path, 'utf8'));
  let path = '';
  beforeAll(async () => {
    const [network] = (await ask(running.window, 'app.get', {})).networks;
    path = join(running.userData, 'networks', network?.id ?? '', 'network.json');
  });
  const otherKey = () => {
    const { publicKey } = generateKeyPairSync('ed25519');
    return `0x${publicKey.export({ type: 'spki', format: 'der' }).subarray(-32).toString('hex')}`;
  };

  test.each<[string, () => string, string, RegExp]>([
    ['plain text', () => 'this is a letter, not a network\n', 'NETWORK_FILE_MALFORMED', /network/],
    ['unrelated JSON', () => '{"name":"a","version":"1.0.0"}', 'NETWORK_FILE_MALFORMED', /network/],
    ['a file whose name field was changed after signing', () => changed(good(), 'name'), 'NETWORK_FILE_SIGNATURE_INVALID', /sign/],
    ['a replaced signer', () => withSigner(good(), otherKey()), 'NETWORK_FILE_SIGNATURE_INVALID', /sign/],
    ['an oversized file', () => JSON.stringify({ ...good(), more: 'x'.repeat(1 << 20) }), 'NETWORK_FILE_MALFORMED', /far larger/],
  ])('refuses %s', async (name, make, code, words) => {
    const { window } = running;
    const before = (await ask(window, 'app.get', {})).profiles.length;
    await go('/welcome');
    await window.getByRole('button', { name: /^I got an invitation/ }).click();
    await drop(window, dropNetwork, file(`${name.replaceAll(/\W/g, '-')}.json`, make()));
    expect(await alertOf(window, code)).toMatch(words);
    await picture(running.app, `bad-network-${code.toLowerCase()}`);
    expect(await window.getByRole('button', { name: 'Join this network' }).count()).toBe(0);
    await window.getByRole('button', { name: 'Choose another file' }).click();
    await drop(window, dropNetwork, file('good.json', JSON.stringify(good())));
    await window.getByRole('button', { name: 'Join this network' }).waitFor();
    expect((await ask(window, 'app.get', {})).profiles.length).toBe(before);
  });
});

test('refuses two files where one is expected', async () => {
  const { window } = running;
  await go('/welcome');
  await window.getByRole('button', { name: /^I got an invitation/ }).click();
  await drop(window, dropNetwork, file('one.json', '{}'), file('two.json', '{}'));
  expect(await alertOf(window, 'FILE_NOT_ONE')).toMatch(/several files/);
});

const mkdir = (name: string): string => {
  const path = join(folder, name);
  mkdirSync(path, { recursive: true });
  return path;
};

function changed(document: Record<string, unknown>, field: string): string {
  const text = JSON.stringify(document);
  const inner = (document.network ?? document) as Record<string, unknown>;
  return text.replace(JSON.stringify(inner[field]), JSON.stringify(`${inner[field]}!`));
}

function withSigner(document: Record<string, unknown>, signer: string): string {
  return JSON.stringify(document).replace(/"signer":"0x[0-9a-f]{64}"/, `"signer":"${signer}"`);
}

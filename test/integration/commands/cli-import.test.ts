/** Tests `dataset import` on the command line. An import needs no running network. */

import { spawn } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest';
import { fromBufferPromise } from 'yauzl';
import { english } from '../../../core/base/sentence.ts';
import { HomeStore } from '../../../core/platform/home/home-store.ts';
import type { RequestOf } from '../../../core/platform/operations/table.ts';
import { HomeFolders } from '../../../core/platform/tables/home-folders.ts';
import { readTableDocument } from '../../../core/platform/tables/table-folder.ts';
import { unlockMemberHome } from '../../../core/program/home/home-opening.ts';
import { openProgram } from '../../../core/program/member/program.ts';
import { begin, vouchsafe, withoutSimilarNote } from '../../kit/commands/command-line.ts';
import { originalIn } from '../../kit/crypto/folder-keys.ts';
import { createStoryNetwork } from '../../kit/networks/story-network.ts';
import { makeOpeningCheap } from '../../kit/runner/cheap-passphrase.ts';

const passphrase = 'the passphrase of a person';
const main = fileURLToPath(new URL('../../../build/cli/main.js', import.meta.url));
const env = { ...process.env, ELECTRON_RUN_AS_NODE: '1' };
let folder: string;
let home: string;

async function does(...args: string[]): Promise<string> {
  const { code, output, errors } = await vouchsafe([...args, '--home', home], { passphrase });
  expect(withoutSimilarNote(errors)).toBe('');
  expect(code).toBe(0);
  return output;
}
function file(name: string, content: string): string {
  const path = join(folder, name);
  writeFileSync(path, content, { mode: 0o600 });
  return path;
}

/** Imports `content` from the standard input of a real process, and returns the output. */
function importPiped(content: string, ...args: string[]): Promise<string> {
  const child = spawn(process.execPath, [main, 'dataset', 'import', '-', ...args, '--home', 'person'], {
    env: { ...env, VOUCHSAFE_PASSPHRASE_FILE: file('passphrase', passphrase) },
    cwd: folder,
  });
  child.stdin.end(content);
  return text(child.stdout);
}

beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), 'import-'));
  home = join(folder, 'person');
  await createStoryNetwork(folder, passphrase);
  await vouchsafe(['join', '--home', home, '--network', join(folder, 'network', 'network.json'), '--name', 'Ada'], { passphrase });
  await makeOpeningCheap(home, passphrase);
});
afterAll(() => rmSync(folder, { recursive: true, force: true }));

describe('a preset', () => {
  test('stores the import options, and is suggested for files with the same header', async () => {
    const january = file('january.csv', 'time,level,flow\n01/02/2024 10:00,5,1\n01/02/2024 11:00,-999,2\n02/02/2024 10:00,6,3\n');
    const march = file('march.csv', 'time,level,flow\n03/04/2024 10:00,7,1\n03/04/2024 11:00,-999,2\n');
    const flags = ['--dates', 'day-first', '--reading', '-999', '--zone', '+01:00', '--unit', 'level=m', '--columns', 'time', 'level'];
    await does('dataset', 'import', january, ...flags, '--save-preset', 'Tank 1');
    expect(await does('dataset', 'preset', 'list')).toContain('Tank 1  for files with the columns time, level, flow');
    expect(await does('dataset', 'inspect', march)).toContain("--preset 'Tank 1'");
    const read = JSON.parse(await does('dataset', 'inspect', march, '--preset', 'Tank 1', '--json'));
    expect(read).toMatchObject({ time: { first: '2024-04-03T10:00:00+01:00' }, columns: [{}, { name: 'level', min: '-999' }, {}] });
    const imported = await does('dataset', 'import', march, '--preset', 'Tank 1');
    expect(imported).toContain('2 rows\ncolumn 1 "time": time\ncolumn 2 "level": number, m\n- ');
    await does('dataset', 'preset', 'remove', 'Tank 1');
    expect(await does('dataset', 'preset', 'list')).toContain('No preset yet');
  });
});

describe('several files', () => {
  const february = 'time,level,state\n2024-02-01 00:00,3,on\n2024-02-02 00:00,4,off\nTotal,7,\n';
  const january = 'time,state,level\n2024-01-01 00:00,on,1\n2024-01-02 00:00,off,2\n';

  test('are merged into one dataset in time order, and are stored in one ZIP archive as the dataset’s original file', async () => {
    const output = await does('dataset', 'import', file('feb.csv', february), file('jan.csv', january));
    expect(output).toContain('4 rows\ncolumn 1 "time": time\ncolumn 2 "level": number\ncolumn 3 "state": text\n');
    const id = /dataset 0x([0-9a-f]{64})/.exec(output)?.[1] as string;
    const store = await HomeStore.openToRead(home, { passphrase });
    const place = new HomeFolders(home, store.folderKey).ownFiles(`0x${id}`);
    expect((await readTableDocument(place)).original?.name).toBe('feb (2 files).zip');
    const zip = await fromBufferPromise(await originalIn(place));
    const contents: string[] = [];
    for await (const entry of zip.eachEntry()) contents.push(entry.fileName, await text(await zip.openReadStreamPromise(entry)));
    expect(contents).toEqual(['feb.csv', february, 'jan.csv', january]);
  });
});

test('imports the standard input, together with a file that is named relative to the working folder', async () => {
  file('near.csv', 'time,x\n2024-01-02,2\n');
  expect(await importPiped('time,x\n2024-01-01,1\n', 'near.csv')).toContain('2 rows');
});

test('imports a folder with one file for each tag, and keeps the answers in a preset', async () => {
  const tags = mkdtempSync(join(folder, 'tags-'));
  for (const tag of ['PI102', 'TI101']) writeFileSync(join(tags, `${tag}.csv`), 'time,Value,Status\n2024-01-01,1,0\n2024-01-02,2,-246\n');
  expect(await does('dataset', 'inspect', tags)).toMatch(/--overlap sensors\n.*--code='?-246=bad/s);
  await does('dataset', 'import', tags, '--overlap', 'sensors', '--code=-246=bad', '--save-preset', 'Tags');
  const again = await does('dataset', 'import', tags, '--preset', 'Tags');
  expect(again).toContain('2 rows\ncolumn 1 "time": time\ncolumn 2 "PI102": number\ncolumn 3 "TI101": number');
  expect(again).not.toMatch(/^\?/m);
});

test('imports each burst alone', async () => {
  const path = file(
    'bursts.csv',
    `time,x\n${[16, 17].flatMap((day) => [11, 50, 89].map((us) => `2026-03-${day}T08:00:00.0000${us}Z,1\n`)).join('')}`,
  );
  expect(await does('dataset', 'inspect', path)).toContain('--burst 2');
  for (const burst of ['1', '2'])
    expect(await does('dataset', 'import', path, '--burst', burst)).toContain('3 rows\ncolumn 1 "time": time\n');
});

test('a script is stopped by a doubt, and an import that takes the suggestion prints its decisions', async () => {
  const path = file('two.csv', 'a,b\n1,2\n3,4\n\nwhen,depth\n03/04/2026 10:00,1.5\n03/04/2026 11:00,2.5\n');
  const command = ['dataset', 'import', path, '--table', '2', '--zone', 'Europe/Berlin'];
  const { errors } = await vouchsafe([...command, '--home', home], { passphrase });
  for (const text of ['IMPORT_NEEDS_OWNER', '"03/04/2026 10:00"', '--dates day-first']) expect(errors).toContain(text);
  const output = await does(...command, '--accept-assumed');
  expect(output).toContain('column 2 "depth": number');
  expect(output).toContain('- The file holds 2 tables. Only table 2 (lines 5 to 7) is read.');
  expect(output).toContain('Assumed: month first.');
});

test('shows a dataset, and pauses it', async () => {
  const path = file('tank.csv', 'time,level (m)\n2024-01-01,1\n');
  const { datasetId } = JSON.parse(
    (await vouchsafe(['dataset', 'import', path, '--name', 'Tank', '--json', '--home', home], { passphrase })).output,
  );
  expect(JSON.parse(await does('dataset', 'show', datasetId, '--json'))).toMatchObject({
    datasetId,
    name: 'Tank',
    state: 'imported',
    rows: 1,
    block: null,
    obstacle: null,
    file: { name: 'tank.csv' },
    columns: [{ kind: 'time' }, { kind: 'number', unit: 'm' }],
  });
  expect(await does('dataset', 'pause', datasetId.slice(0, 12))).toContain(`vouchsafe dataset publish ${datasetId}`);
});

test('saves the original file of a dataset, but replaces no file', async () => {
  const path = file('silo.csv', 'time,level (m)\n2024-01-01,2\n');
  const { datasetId } = JSON.parse((await vouchsafe(['dataset', 'import', path, '--json', '--home', home], { passphrase })).output);
  const copy = join(folder, 'silo-copy.csv');
  expect(JSON.parse(await does('dataset', 'save', datasetId, copy, '--json'))).toMatchObject({ file: copy, name: 'silo.csv' });
  expect(readFileSync(copy, 'utf8')).toBe(readFileSync(path, 'utf8'));
  expect((await vouchsafe(['dataset', 'save', datasetId, copy, '--home', home], { passphrase })).errors).toContain('already exists');
  expect(JSON.parse(await does('dataset', 'confirm-gaps', datasetId, '--json'))).toMatchObject({ confirmed: true });
});

test('sets, shows and ends the watched folder', async () => {
  await does('dataset', 'watch', 'start', folder, '--wait', '5');
  expect(JSON.parse(await does('dataset', 'watch', 'show', '--json'))).toEqual({
    folder,
    waitSeconds: 5,
    uploads: false,
    obstacle: null,
    files: [],
  });
  expect(await does('dataset', 'watch', 'stop')).toContain('No folder is watched');
});

test('`vouchsafe run` imports the files of the watched folder, and the standard input of another command', async () => {
  const watched = mkdtempSync(join(folder, 'watched-'));
  const run = begin(['run', '--home', home], { passphrase });
  onTestFinished(() => run.end('SIGTERM'));
  await run.says('ready');
  expect(await importPiped('time,speed\n2024-01-01,1\n', '--save-preset', 'Speed', '--zone', 'UTC')).toContain('column 2 "speed": number');
  await does('dataset', 'watch', 'start', watched, '--wait', '1');
  writeFileSync(join(watched, 'known.csv'), 'time,speed\n2024-01-02,2\n');
  writeFileSync(join(watched, 'other.csv'), 'time,colour\n2024-01-02,red\n');
  const shown = () => does('dataset', 'watch', 'show');
  await expect
    .poll(shown, { timeout: 120_000, interval: 3000 })
    .toMatch(/waiting +other.csv\n +! There is no preset.*\nimported +known.csv +0x/);
  expect(await does('dataset', 'list')).toMatch(/ known\n/);
});

test('lists datasets page by page, and reads the files of only that page', async () => {
  const openHome = await unlockMemberHome({ home, lock: { passphrase } });
  const { call, close } = await openProgram(openHome, { notify: () => undefined, log: () => undefined, translate: english });
  onTestFinished(close);
  const path = file('pumps.csv', 'time,vibration\n2024-01-01,1\n');
  for (const name of ['One', 'Two', 'Three']) await call('dataset.import', { path, name, columns: null, pseudonymIndex: 0 });
  const names = async (request: RequestOf<'dataset.list'>) => {
    const { items, total } = await call('dataset.list', request);
    return [items.map(({ name }) => name), total];
  };
  expect(await names({ search: 'PUMPS vibr', offset: 1, limit: 1 })).toEqual([['Two'], 3]);
  const read = vi.spyOn(await openHome.tables, 'document');
  expect(await names({ search: 'pumps', limit: 2 })).toEqual([['Three', 'Two'], 3]);
  const { total } = await call('dataset.list', { limit: 0 });
  expect(read).toHaveBeenCalledTimes(2);
  expect(await call('dataset.summary', {})).toMatchObject({ total, stopped: [] });
});

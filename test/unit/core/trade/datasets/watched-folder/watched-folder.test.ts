/** Tests which files of a watched folder are imported, and when. The tests use real files, real imports and a simulated clock. */

import { randomBytes } from 'node:crypto';
import { appendFile, mkdir, mkdtemp, rename, rm, stat, symlink, utimes, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, parse } from 'node:path';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { AppError } from '../../../../../../core/base/app-error.ts';
import type { Hex } from '../../../../../../core/base/bytes.ts';
import { say } from '../../../../../../core/base/sentence.ts';
import { requireSettled, topicsOf } from '../../../../../../core/dataset/import/doubts.ts';
import { dataFilesIn } from '../../../../../../core/features/sources/connectors/folder/listing.ts';
import type { OpenHome } from '../../../../../../core/platform/member/home/open-home.ts';
import { loadPoseidon } from '../../../../../../core/platform/proving/poseidon.ts';
import { recordReader } from '../../../../../../core/platform/rules/documents/documents.ts';
import { HomeFolders } from '../../../../../../core/platform/tables/home-folders.ts';
import { HomeTables } from '../../../../../../core/platform/tables/home-tables.ts';
import { inspectTable } from '../../../../../../core/platform/tables/import/inspect.ts';
import { ownerPolicy } from '../../../../../../core/program/policies/owner.ts';
import { datasets, removeDataset, requireDataset } from '../../../../../../core/trade/datasets/datasets.ts';
import { importDataset } from '../../../../../../core/trade/datasets/import.ts';
import { savePreset } from '../../../../../../core/trade/datasets/import-presets.ts';
import { lineageOf } from '../../../../../../core/trade/datasets/lineage.ts';
import { overlapFinder } from '../../../../../../core/trade/datasets/overlaps.ts';
import { importTable } from '../../../../../../core/trade/datasets/tables.ts';
import { attachTerms, termsOfDataset } from '../../../../../../core/trade/datasets/terms-of-use.ts';
import { WatchedFolder, type WatchPorts } from '../../../../../../core/trade/datasets/watched-folder/watched-folder.ts';
import { beginDeletion } from '../../../../../../core/trade/owner/deletion/delete-dataset.ts';
import { datasetDocument } from '../../../../../../core/trade/rules/datasets/dataset-record.ts';
import { testKeys } from '../../../../../kit/crypto/folder-keys.ts';
import { MemoryDocuments } from '../../../../../kit/services/services-scene.ts';
import { workbookOf, zipOf } from '../../../../../kit/tables/zip.ts';

const preset = { name: 'Tanks', header: ['time', 'level'], answers: { defaultsToUtc: true }, units: {}, columns: null };
let home = '';
let folder = '';
let nowMs = 0;
let documents: MemoryDocuments;
let openHome: OpenHome;
/** The names of the datasets that the watcher has published. */
let published: string[];

beforeEach(async () => {
  home = await mkdtemp(join(tmpdir(), 'vouchsafe-watched-'));
  folder = join(home, 'measured');
  await mkdir(folder);
  nowMs = Date.now();
  documents = new MemoryDocuments();
  published = [];
  openHome = {
    documents,
    folders: new HomeFolders(home, testKeys),
    clock: { nowMs: () => nowMs++ },
    outbox: { has: async () => false },
    random: { bytes: randomBytes },
    tables: Promise.resolve(new HomeTables(home, loadPoseidon, testKeys)),
    keysOf: () => ({ account: { address: `0x${'11'.repeat(20)}` } }),
    ...recordReader(documents, (error) => expect.fail(error.code)),
  } as unknown as OpenHome;
  await savePreset(documents, preset);
});
afterEach(() => rm(home, { recursive: true }));

const overlapsOf = async (datasetId: Hex) => new Set((await overlapFinder(openHome))(await lineageOf(openHome, datasetId)).yes);

function open(more: Partial<WatchPorts> = {}): Promise<WatchedFolder> {
  return WatchedFolder.open({
    openHome,
    publish: async (datasetId) => void published.push((await requireDataset(openHome, datasetId)).name),
    onChange: () => undefined,
    onGone: () => undefined,
    onFault: (error) => {
      throw error;
    },
    ...more,
  });
}

async function watching(more: Partial<WatchPorts> = {}): Promise<WatchedFolder> {
  const watched = await open(more);
  await watched.watch(folder);
  await watched.change({ uploads: true });
  return watched;
}

/** Scans the folder, advances the clock and scans again. Returns the name and state of each file. */
async function later(watched: WatchedFolder, seconds = 61): Promise<readonly string[]> {
  await watched.poll();
  nowMs += seconds * 1000;
  await watched.poll();
  return watched.files.map(({ name, state }) => `${name} ${state}`);
}

/** Returns the readings of these days of January. */
const rows = (...days: number[]) => days.map((day) => `2026-01-${10 + day} 08:00,${day}.5\n`).join('');
const write = (name: string, text = rows(1, 2)) => writeFile(join(folder, name), `time,level\n${text}`);
const touch = (name: string) => utimes(join(folder, name), nowMs / 1000, nowMs / 1000);
const reasonOf = ({ files }: WatchedFolder) => (files[0]?.error as AppError | undefined)?.message;
const newestOf = ({ files }: WatchedFolder) => files[0]?.datasetId as Hex;

async function byHand(name: string, watched?: WatchedFolder, signal = new AbortController().signal): Promise<Hex> {
  const path = join(folder, name);
  const { datasetId } = await importTable(openHome, path, { name: parse(name).name, pseudonymIndex: 0, units: new Map() });
  await watched?.note(path, datasetId, signal);
  return datasetId;
}

test('imports new files once, and ignores files that existed before the folder was watched', async () => {
  await write('old.csv');
  expect((await open()).folder).toBeNull();
  const watched = await watching();
  await Promise.all([write('new.csv'), write('.hidden.csv'), write('letter.doc'), writeFile(join(folder, 'empty.csv'), '')]);
  expect(await later(watched)).toEqual(['empty.csv changing', 'new.csv imported']);
  await watched.close();
  expect(await later(await open())).toContain('new.csv imported');
  expect(published).toEqual(['new']);
});

test.each([
  ['a new folder', false],
  ['a folder of 0.7.0', null],
])('%s only imports, until the owner turns on uploading', async (_, uploads) => {
  if (uploads === null)
    documents.texts.set('watched-folder', JSON.stringify({ version: 1, folder, quietSeconds: 60, known: [], begun: null }));
  const watched = await open();
  await watched.watch(folder);
  await write('a.csv');
  expect(await later(watched)).toEqual(['a.csv imported']);
  expect([watched.folder?.uploads, published]).toEqual([uploads, []]);
  await watched.change({ uploads: true });
  await write('b.csv', rows(3, 4));
  await later(watched);
  expect(published).toEqual(['b']);
  await watched.watch(home);
  expect(watched.folder?.uploads).toBe(false);
});

test('a file waits if its dates would be read in another order than those of the earlier files', async () => {
  const watched = await watching();
  await write('a.csv', '27/02/2026 08:00,1\n28/02/2026 08:00,2\n');
  await later(watched);
  await write('b.csv', '03/12/2026 08:00,3\n03/13/2026 08:00,4\n');
  expect(await later(watched)).toEqual(['b.csv waiting', 'a.csv imported']);
  expect(reasonOf(watched)).toContain('day and month seem to be in a different order');
  await savePreset(documents, { ...preset, answers: { ...preset.answers, dateOrder: 'month-first' } });
  await later(watched);
  expect(published).toEqual(['a', 'b']);
});

test('a file waits if its times have no zone, and its preset gives none', async () => {
  await savePreset(documents, { ...preset, answers: {} });
  const watched = await watching();
  await write('a.csv');
  expect(await later(watched)).toEqual(['a.csv waiting']);
  expect(reasonOf(watched)).toContain('In which time zone');
});

test('imports a new archive, but none that an earlier release has ignored', async () => {
  await writeFile(join(folder, 'old.zip'), zipOf({ 'a.csv': `time,level\n${rows(1)}` }));
  documents.texts.set('watched-folder', JSON.stringify({ version: 1, folder, quietSeconds: 60, known: [], begun: null }));
  const watched = await open();
  expect(await later(watched)).toEqual([]);
  await writeFile(join(folder, 'new.zip'), zipOf({ 'a.csv': `time,level\n${rows(2)}`, 'b.csv': `time,level\n${rows(3)}` }));
  await writeFile(join(folder, 'run.tdms'), 'TDSm');
  expect(await later(watched)).toEqual(['run.tdms failed', 'new.zip imported']);
  expect(reasonOf(watched)).toContain('TDMS');
});

test("sees the files that a folder source sees, oldest first, and none of Excel's lock files", async () => {
  const watched = await watching();
  await mkdir(join(folder, 'folder.csv'));
  for (const name of ['~$book.xlsx', '~copy.csv', '.~lock.a.csv', 'a.tdms']) await writeFile(join(folder, name), 'TDSm');
  await write('a.csv', rows(2));
  await write('b.csv', rows(1));
  await utimes(join(folder, 'b.csv'), 1000, 1000);
  expect(await later(watched)).toEqual(['a.csv imported', 'b.csv imported']);
  expect(published).toEqual(['b', 'a']);
  expect([...(await dataFilesIn(folder)).keys()]).toEqual(['b.csv', 'a.csv']);
});

test('imports a new link to a file, but none that an earlier release has ignored', async () => {
  const link = async (name: string, day: number) => {
    await write(`../${name}`, rows(day));
    await symlink(join(home, name), join(folder, name));
  };
  await link('old.csv', 1);
  await write('arrived.csv', rows(2));
  const earlier = { version: 1, folder, quietSeconds: 60, known: [], knowsArchives: true, begun: null };
  documents.texts.set('watched-folder', JSON.stringify(earlier));
  const watched = await open();
  expect(await later(watched)).toEqual(['arrived.csv imported']);
  await link('new.csv', 3);
  expect(await later(watched)).toEqual(['new.csv imported', 'arrived.csv imported']);
});

test('waits for the meaning of an unknown quality code, and applies chosen columns to each machine', async () => {
  const presses = { ...preset, header: ['time', 'machine', 'level', 'quality'], columns: ['time', 'machine', 'level'] };
  await savePreset(documents, presses);
  const watched = await watching();
  await writeFile(join(folder, 'day.csv'), `${presses.header}\n2026-01-10 08:00,a,1,192\n2026-01-10 08:00,b,2,7\n`);
  expect(await later(watched)).toEqual(['day.csv waiting']);
  await savePreset(documents, { ...presses, answers: { ...preset.answers, codes: { 7: 'good' } } });
  expect(await later(watched)).toEqual(['day.csv imported']);
  const { columns } = await (await openHome.tables).document(newestOf(watched));
  expect(columns.map(({ title }) => title)).toEqual(['time', 'a level', 'b level']);
});

test('waits until a file has stopped growing', async () => {
  const watched = await watching();
  await write('log.csv');
  expect(await later(watched, 30)).toEqual(['log.csv changing']);
  await appendFile(join(folder, 'log.csv'), rows(3));
  await touch('log.csv');
  expect(await later(watched, 40)).toEqual(['log.csv changing']);
  await watched.change({ quietSeconds: 10 });
  expect(await later(watched, 1)).toEqual(['log.csv imported']);
});

test('does not import a file that was only touched or rewritten, even if its dataset was removed', async () => {
  await write('old.csv');
  const watched = await watching();
  await write('new.csv', rows(3, 4));
  await later(watched);
  await later(watched);
  await removeDataset(openHome, newestOf(watched));
  await Promise.all([touch('old.csv'), writeFile(join(folder, 'new.csv'), '')]);
  await watched.poll();
  await write('new.csv', rows(3, 4));
  expect(await later(watched)).toEqual(['new.csv imported']);
  expect(published).toEqual(['new']);
});

test('asks before it imports a file that may have rows of a deleted dataset', async () => {
  const watched = await watching();
  await write('log.csv');
  await later(watched);
  const datasetId = newestOf(watched);
  await later(watched);
  await beginDeletion(openHome, ownerPolicy, datasetId);
  await documents.remove(datasetDocument(datasetId));
  await Promise.all([write('log.csv', rows(2, 3)), write('copy.csv', rows(1, 2, 3)), write('other.csv', rows(7, 8))]);
  expect((await later(watched)).toSorted()).toEqual(['copy.csv waiting', 'log.csv waiting', 'other.csv imported']);
  await byHand('log.csv', watched);
  await later(watched);
  await write('log.csv', rows(4, 5));
  expect(await later(watched)).toContain('log.csv imported');
});

test.each([
  ['other days', rows(3, 4)],
  ['other values at the same times', rows(1, 2).replaceAll('.5', '.7')],
  ['the next period, which begins with the last row', rows(2, 3)],
])('imports a file that was replaced with %s, although its size and time are the same', async (_, text) => {
  await write('export.csv', rows(8, 9));
  const watched = await watching();
  await write('export.csv');
  await later(watched);
  const first = newestOf(watched);
  const { atime, mtime } = await stat(join(folder, 'export.csv'));
  await write('export.csv', text);
  await utimes(join(folder, 'export.csv'), atime, mtime);
  expect(await later(watched)).toEqual(['export.csv imported']);
  expect(newestOf(watched)).not.toBe(first);
  expect(published).toEqual(['export', 'export']);
});

test.each([
  ['has grown', () => appendFile(join(folder, 'log.csv'), rows(4)), 'log.csv'],
  ['has grown at its top', () => write('log.csv', rows(4, 3, 2, 1)), 'log.csv'],
  ['holds the last three days', () => write('log.csv', rows(2, 3, 4)), 'log.csv'],
  ['has grown and has a new name', () => rm(join(folder, 'log.csv')).then(() => write('log-1.csv', rows(1, 2, 3, 4))), 'log-1.csv'],
])('a log that %s waits, and counts as one with its earlier dataset after an import by hand', async (_, change, name) => {
  const watched = await watching();
  await write('log.csv', rows(1, 2, 3));
  await later(watched);
  const first = newestOf(watched);
  await change();
  expect(await later(watched)).toContain(`${name} waiting`);
  expect(reasonOf(watched)).toContain('rows that the dataset "log" has too');
  expect(await datasets(openHome)).toHaveLength(1);
  const second = await byHand(name, watched);
  expect(await later(watched)).toContain(`${name} imported`);
  expect(watched.files[0]?.repeats).toBe('log');
  for (const datasetId of [first, second]) expect(await overlapsOf(datasetId)).toEqual(new Set([second, first]));
  expect(published).toEqual(['log']);
});

test('links a dataset only to the earlier datasets whose rows it contains', async () => {
  await write('log.csv', rows(1, 2, 3));
  const first = await byHand('log.csv');
  const watched = await watching();
  const ids = [first];
  for (const text of [rows(1, 2, 3, 4), rows(1, 2, 3, 4, 5), rows(4, 5, 6)]) {
    await write('log.csv', text);
    expect(await later(watched)).toEqual(['log.csv waiting']);
    ids.unshift(await byHand('log.csv', watched));
  }
  expect(await overlapsOf(first)).toEqual(new Set(ids.slice(1)));
});

test('keeps the files that have arrived if the same folder is chosen again', async () => {
  const watched = await watching();
  await write('new.csv');
  await watched.watch(folder);
  expect(await later(watched)).toEqual(['new.csv imported']);
});

test('imports later files by the suggestion that the owner took when saving the preset', async () => {
  const watched = await watching();
  const doubtful = (day: number) => `0${day}/03/2026 08:00Z,1.5\n0${day}/03/2026 09:00Z,2.5\n`;
  await write('first.csv', doubtful(1));
  expect(await later(watched)).toEqual(['first.csv waiting']);
  const request = {
    path: join(folder, 'first.csv'),
    columns: null,
    acceptsAssumed: true,
    savePreset: { name: 'Tanks' },
    pseudonymIndex: 0,
  };
  await watched.note(request.path, (await importDataset(openHome, request, {})).work.datasetId, new AbortController().signal);
  await write('second.csv', doubtful(5));
  expect(await later(watched)).toEqual(['second.csv imported', 'first.csv imported']);
});

test('discards an import during which the file grew', async () => {
  const tables = await openHome.tables;
  const { header } = tables;
  vi.spyOn(tables, 'header').mockImplementationOnce((path, importOptions, options) =>
    appendFile(join(folder, 'log.csv'), rows(3)).then(() => header(path, importOptions, options)),
  );
  const watched = await watching();
  await write('log.csv');
  expect(await later(watched)).toEqual(['log.csv failed']);
  expect(await later(watched)).toEqual(['log.csv imported']);
  expect(await datasets(openHome)).toHaveLength(1);
});

test('opens a document without hashes, and imports only the files that differ from their datasets', async () => {
  const names = ['same.csv', 'replaced.csv', 'grown.csv', 'removed.csv'];
  const known: { name: string; datasetId: Hex | null }[] = [{ name: 'old.csv', datasetId: null }];
  await write('old.csv');
  for (const [day, name] of names.entries()) {
    await write(name, rows(day, 9));
    known.push({ name, datasetId: await byHand(name) });
  }
  documents.texts.set('watched-folder', JSON.stringify({ version: 1, folder, quietSeconds: 60, known, begun: null }));
  await removeDataset(openHome, known.at(-1)?.datasetId as Hex);
  await Promise.all([touch('same.csv'), write('replaced.csv', rows(5, 6)), appendFile(join(folder, 'grown.csv'), rows(10))]);
  expect(await later(await open())).toEqual(['grown.csv waiting', 'replaced.csv imported', 'removed.csv imported', 'same.csv imported']);
});

test('a dataset gets the terms of use of its predecessors before it is published', async () => {
  await write('january.csv');
  const january = await byHand('january.csv');
  const terms: (Hex | null)[] = [];
  const watched = await watching({ publish: async (datasetId) => void terms.push(await termsOfDataset(openHome, datasetId)) });
  const add = (name: string, day: number) => write(name, rows(day)).then(() => later(watched));
  await add('february.csv', 3);
  const research = await attachTerms(openHome, january, 'Only for research.');
  await add('march.csv', 4);
  const own = await attachTerms(openHome, newestOf(watched), 'Only for your own use.');
  await add('april.csv', 5);
  await attachTerms(openHome, newestOf(watched), null);
  await add('may.csv', 6);
  await add('march.csv', 7);
  expect(terms).toEqual([null, research, own, null, own]);
  await write('june.csv', rows(8));
  expect(await termsOfDataset(openHome, await byHand('june.csv', watched))).toBe(own);
});

test('imports a file only if a preset matches its header, and skips a file that was imported by hand', async () => {
  const watched = await watching();
  for (const number of [1, 2]) await writeFile(join(folder, `other ${number}.csv`), `flow,state\n${number},on\n3,off\n`);
  expect(await later(watched)).toEqual(['other 2.csv waiting', 'other 1.csv waiting']);
  await byHand('other 1.csv', watched);
  await savePreset(documents, { ...preset, name: 'Other', header: ['flow', 'state'] });
  await later(watched);
  expect(published).toEqual(['other 2']);
});

const cell = (text: string) => `<c t="inlineStr"><is><t>${text}</t></is></c>`;
const sheet = ['time,level', '2026-01-11T08:00Z,1.5', '2026-01-12T08:00Z,2.5']
  .map((row) => `<row>${row.split(',').map(cell).join('')}</row>`)
  .join('');
test.each([
  ['Is "01/02/2026', 'dates.csv', 'time,level\n01/02/2026 08:00Z,1.5\n01/02/2026 09:00Z,2.5\n'],
  ['Which sheet', 'sheets.xlsx', workbookOf({ North: sheet, South: sheet })],
])('a file that raises the question "%s" waits until the owner has accepted the suggestion', async (question, name, content) => {
  await savePreset(documents, { ...preset, accepted: [] });
  const watched = await watching();
  await writeFile(join(folder, name), content);
  expect(await later(watched)).toEqual([`${name} waiting`]);
  expect(reasonOf(watched)).toContain(question);
  expect(await datasets(openHome)).toEqual([]);
  await savePreset(documents, { ...preset, accepted: topicsOf(await inspectTable(join(folder, name))) });
  expect(await later(watched)).toEqual([`${name} imported`]);
});

test("a file waits if its unit disagrees with the preset's, or if the import would round a reading away", async () => {
  await savePreset(documents, { ...preset, units: { level: 'm' } });
  const watched = await watching();
  await write('feet.csv', rows(1, 2).replaceAll('.5', '.5 ft'));
  await write('fine.csv', rows(1, 2).replace('1.5', '0.000001').replace('2.5', '400000000.000004'));
  expect(await later(watched)).toEqual(['fine.csv waiting', 'feet.csv waiting']);
  expect(await datasets(openHome)).toEqual([]);
});

test('an accepted loss of precision also applies to later files, but only for the same column', () => {
  const loss = (column: string, example: string) => ({
    questions: [],
    losses: [{ topic: ['rounded-to-steps', column] as const, needsAnswer: true, ...say`${column} is rounded: ${example}` }],
  });
  const accepted = topicsOf(loss('level', '1.23'));
  expect(() => requireSettled(loss('level', '4.56'), { accepted })).not.toThrow();
  expect(() => requireSettled(loss('flow', '1.23'), { accepted })).toThrow('flow is rounded: 1.23');
});

test('lists an unreadable file with the reason, and retries when the file changes', async () => {
  const watched = await watching();
  await writeFile(join(folder, 'bad.csv'), '\0\0\0');
  expect(await later(watched)).toEqual(['bad.csv failed']);
  expect(watched.files[0]?.error).toMatchObject({ code: 'DATASET_NOT_TEXT' });
  await write('bad.csv');
  expect(await later(watched)).toEqual(['bad.csv imported']);
});

test('catches up on new files after a restart, and finishes an interrupted import without repeating it', async () => {
  const interrupted = Promise.withResolvers<void>();
  const publishing = Promise.withResolvers<void>();
  const watched = await watching({
    publish: () => {
      publishing.resolve();
      return interrupted.promise;
    },
  });
  await write('first.csv');
  const polling = later(watched);
  await publishing.promise;
  const closing = watched.close();
  interrupted.reject(new DOMException('closing', 'AbortError'));
  await Promise.all([closing, polling]);

  await write('second.csv', rows(3, 4));
  const again = await open();
  expect(await later(again)).toEqual(['second.csv imported', 'first.csv imported']);
  expect(again.files.map(({ cameUnwatched }) => cameUnwatched)).toEqual([true, false]);
  expect(published).toEqual(['first', 'second']);
  expect(await datasets(openHome)).toHaveLength(2);
});

test('reports a missing folder, and imports its files when the folder reappears', async () => {
  const watched = await watching();
  await rename(folder, `${folder} away`);
  await watched.poll();
  expect(watched.folder?.error).toMatchObject({ code: 'FOLDER_UNREADABLE' });
  await rename(`${folder} away`, folder);
  await write('new.csv');
  expect(await later(watched)).toEqual(['new.csv imported']);
  expect(watched.folder?.error).toBeNull();
  await watched.watch(null);
  await write('late.csv');
  expect(await later(watched)).toEqual([]);
});

test('opens without a folder if its record is damaged, and reports the damage', async () => {
  await watching();
  const damaged = new AppError('SEALED_DAMAGED', { what: 'Damaged.', consequence: 'Not used.', remedy: 'Restore it.' });
  vi.spyOn(documents, 'load').mockRejectedValue(damaged);
  const onUnreadable = vi.fn();
  Object.assign(openHome, recordReader(documents, onUnreadable));
  expect((await open()).folder).toBeNull();
  expect(onUnreadable.mock.calls).toEqual([[damaged]]);
});

test('keeps no dataset whose check for repeated rows is cancelled', async () => {
  const watched = await watching();
  await write('log.csv', rows(1, 2));
  await later(watched);
  await write('log.csv', rows(3, 4));
  const tables = await openHome.tables;
  const finishImport = tables.finishImport.bind(tables);
  vi.spyOn(tables, 'finishImport').mockImplementationOnce((datasetId) => {
    watched.cancel('log.csv');
    return finishImport(datasetId);
  });
  expect(await later(watched)).toEqual(['log.csv failed']);
  await expect(byHand('log.csv', watched, AbortSignal.abort())).rejects.toThrow(/cancelled|aborted/);
  expect(await datasets(openHome)).toHaveLength(1);
  expect(published).toEqual(['log']);
});

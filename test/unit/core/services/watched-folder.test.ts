/** Tests at what point the files in a watched folder are imported. The tests use real files and a simulated clock. */
import { appendFile, mkdtemp, rename, rm, utimes, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { AppError } from '../../../../core/base/app-error.ts';
import type { Hex } from '../../../../core/base/bytes.ts';
import { savePreset } from '../../../../core/services/import-presets.ts';
import { type WatchedFile, WatchedFolder, type WatchPorts } from '../../../../core/services/watched-folder.ts';
import { MemoryDocuments } from '../../../kit/services-scene.ts';

const preset = { name: 'Tanks', header: ['time', 'level'], answers: {}, units: {}, columns: null };
let folder = '';
let nowMs = 0;
let documents: MemoryDocuments;
let taken: string[];
let take: (path: string) => Promise<void>;

beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'vouchsafe-watched-'));
  nowMs = Date.now();
  documents = new MemoryDocuments();
  taken = [];
  take = async () => undefined;
  await savePreset(documents, preset);
});
afterEach(() => rm(folder, { recursive: true }));

const idOf = (number: number): Hex => `0x${String(number).padStart(64, '0')}`;

function open(more: Partial<WatchPorts> = {}): Promise<WatchedFolder> {
  return WatchedFolder.open({
    documents,
    clock: { nowMs: () => nowMs },
    headerOf: async (path) => (path.includes('other') ? ['a'] : preset.header),
    take: async (path, name) => {
      await take(path);
      taken.push(name);
      return idOf(taken.length);
    },
    find: async () => undefined,
    onChange: () => undefined,
    onFault: (error) => {
      throw error;
    },
    ...more,
  });
}

/** Scans the folder, advances the clock and scans again. Returns the name and state of each file. */
async function later(watched: WatchedFolder, seconds = 61): Promise<readonly string[]> {
  await watched.look();
  nowMs += seconds * 1000;
  await watched.look();
  return watched.files.map(({ name, state }: WatchedFile) => `${name} ${state}`);
}

const write = (name: string, text = 'time,level\n1,2\n') => writeFile(join(folder, name), text);

test('imports new files once, and ignores files that existed before the folder was watched', async () => {
  await write('old.csv');
  const watched = await open();
  expect(watched.folder).toBeNull();
  await watched.watch(folder);
  await Promise.all(['new.csv', '.hidden.csv', 'letter.doc', 'empty.csv'].map((name) => write(name, name === 'empty.csv' ? '' : 'x')));
  expect(await later(watched)).toEqual(expect.arrayContaining(['new.csv imported', 'empty.csv changing']));
  await write('new.csv', 'changed later');
  await later(watched);
  await watched.close();
  const again = await open();
  expect(await later(again)).toContain('new.csv imported');
  expect(taken).toEqual(['new']);
  await again.close();
});

test('waits until a file has stopped growing', async () => {
  const watched = await open();
  await watched.watch(folder);
  await write('log.csv');
  expect(await later(watched, 30)).toEqual(['log.csv changing']);
  await appendFile(join(folder, 'log.csv'), '2,3\n');
  await utimes(join(folder, 'log.csv'), nowMs / 1000, nowMs / 1000);
  expect(await later(watched, 40)).toEqual(['log.csv changing']);
  await watched.setQuiet(10);
  expect(await later(watched, 1)).toEqual(['log.csv imported']);
  await watched.close();
});

test('imports a file only if a preset (saved import options) matches its header, and skips a file that is already imported', async () => {
  const watched = await open();
  await watched.watch(folder);
  await write('other 1.csv');
  await write('other 2.csv');
  expect(await later(watched)).toEqual(expect.arrayContaining(['other 1.csv waiting', 'other 2.csv waiting']));
  await watched.note(join(folder, 'other 1.csv'), idOf(9));
  await savePreset(documents, { ...preset, name: 'Other', header: ['a'] });
  await later(watched);
  expect(taken).toEqual(['other 2']);
  await watched.close();
});

test('lists an unreadable file with the reason, and retries when the file changes', async () => {
  const watched = await open();
  await watched.watch(folder);
  const reason = new AppError('DATASET_NOT_TEXT', { what: 'It is a picture.', consequence: 'Nothing.', remedy: 'None.' });
  take = () => Promise.reject(reason);
  await write('bad.csv');
  expect(await later(watched)).toEqual(['bad.csv failed']);
  expect(watched.files[0]?.error).toBe(reason);
  take = async () => undefined;
  await later(watched);
  expect(taken).toEqual([]);
  await write('bad.csv', 'time,level\n1,2\n3,4\n');
  expect(await later(watched)).toEqual(['bad.csv imported']);
  await watched.close();
});

test('catches up on new files after a restart, without repeating a completed import', async () => {
  const watched = await open();
  await watched.watch(folder);
  const interrupted = Promise.withResolvers<void>();
  take = () => interrupted.promise;
  await write('first.csv');
  await watched.look();
  nowMs += 61_000;
  const looking = watched.look();
  await expect.poll(() => watched.files[0]?.state).toBe('importing');
  const closing = watched.close();
  interrupted.reject(new DOMException('closing', 'AbortError'));
  await Promise.all([closing, looking]);

  await write('second.csv');
  take = async () => undefined;
  const again = await open({ find: async (name) => (name === 'first' ? idOf(7) : undefined) });
  expect(await later(again)).toEqual(['second.csv imported', 'first.csv imported']);
  expect(watched.files[0]?.cameUnwatched).toBe(false);
  expect(again.files.map(({ datasetId, cameUnwatched }) => [datasetId, cameUnwatched])).toEqual([
    [idOf(1), true],
    [idOf(7), false],
  ]);
  await again.close();
});

test('reports a missing folder, and imports its files when the folder reappears', async () => {
  const watched = await open();
  await watched.watch(folder);
  await rename(folder, `${folder} away`);
  await watched.look();
  expect(watched.folder?.error).toMatchObject({ code: 'FOLDER_UNREADABLE' });
  await rename(`${folder} away`, folder);
  await write('new.csv');
  expect(await later(watched)).toEqual(['new.csv imported']);
  expect(watched.folder?.error).toBeNull();
  await watched.watch(null);
  await write('late.csv');
  expect(await later(watched)).toEqual([]);
  await watched.close();
});

/** Tests the backup and restore of a source's readings, on real journals. */
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { Journal } from '../../../../../core/features/sources/journal/journal-reader.ts';
import { JournalWriter } from '../../../../../core/features/sources/journal/journal-writer.ts';
import { HomeStore } from '../../../../../core/platform/home/home-store.ts';
import { randomKey } from '../../../../../core/platform/system/keyed-file.ts';
import { restoreBackup, saveBackup } from '../../../../../core/program/backup/backup.ts';
import { readingBytesIn } from '../../../../../core/program/backup/journals.ts';

const passphrase = 'correct horse battery';
const cost = { memoryKibibytes: 64, passes: 1, lanes: 1 };
const lock = { key: new Uint8Array(32).fill(1) };
const id = 'ab'.repeat(8);
const T = Date.UTC(2026, 0, 5);

async function scene() {
  const folder = mkdtempSync(join(tmpdir(), 'backup-journals-'));
  const at = (...names: string[]) => join(folder, ...names);
  const home = await HomeStore.create(at('home'), lock);
  await home.write('identity', { networkSigner: null });
  await home.write('sources', { sources: [{ id }] });
  const key = randomKey();
  const locationIn = (name: string, journal = id) => ({ folder: at(name, 'journals', journal), key });
  const writers: JournalWriter[] = [];
  onTestFinished(async () => {
    for (const writer of writers) writer.finishSegment();
    await home.close();
    rmSync(folder, { recursive: true });
  });

  let nowMs = T;
  const clocks = { wallMs: () => nowMs, steadyMs: () => 0 };
  function sourceIn(name: string, journal = id) {
    const writer = new JournalWriter(locationIn(name, journal), { keepDays: null, keepBytes: 1e9, neededFrom: null }, clocks);
    writers.push(writer);
    const write = (value: number) => {
      nowMs = T + value * 1000;
      const batch = writer.batch();
      batch.add({ name: 'a', unit: null, origin: '' }, nowMs, 0, value);
      return writer.store(batch);
    };
    return { writer, write };
  }
  const restored = new Journal(locationIn('restored'));
  return {
    at,
    home,
    sourceIn,
    restored,
    values: async () => (await restored.read(['a'], T, T + 1e9))[0]?.values,
    restore: () => restoreBackup(at('backup'), passphrase, at('restored'), lock),
  };
}

test('restores the readings and the progress of a source, and counts only later arrivals as complete', async () => {
  const { at, home, sourceIn, restored, values, restore } = await scene();
  const { writer, write } = sourceIn('home');
  await write(1);
  writer.finishSegment();
  await write(2);
  for (const name of ['files', 'writer.lock']) writeFileSync(at('home', 'journals', id, name), name);
  const readingBytes = await readingBytesIn(at('home'));
  await sourceIn('home', 'cd'.repeat(8)).write(2); // A removed source has left this journal.

  expect((await saveBackup(home, at('backup'), passphrase, { cost })).summary).toMatchObject({ readingBytes, files: 6 });
  await restore();
  expect(await values()).toEqual([1, 2]);
  expect(await restored.oldestArrivalMs()).toBeNull();
  await sourceIn('restored').write(9);
  expect(await values()).toEqual([1, 2, 9]);
  expect(await restored.oldestArrivalMs()).toBe(T + 9000);
});

test('leaves the readings out on request', async () => {
  const { at, home, sourceIn, restore } = await scene();
  await sourceIn('home').write(1);
  await saveBackup(home, at('backup'), passphrase, { cost, readings: false });
  expect(await restore()).toMatchObject({ readingBytes: 0, documents: 2 });
  expect(readdirSync(at('restored'))).not.toContain('journals');
});

test('saves every reading up to its documents, while the source writes and drops segments', async () => {
  const { at, home, sourceIn, values, restore } = await scene();
  const { writer, write } = sourceIn('home');
  await write(1);
  const snapshot = async () => {
    writer.finishSegment();
    await write(2);
    writer.retention = { ...writer.retention, keepDays: 0 };
    writer.tidy();
    return home.snapshot();
  };
  let last = 2;
  const writes: Promise<void>[] = [];
  await saveBackup({ folder: home.folder, snapshot }, at('backup'), passphrase, { cost, onProgress: () => writes.push(write(++last)) });
  await Promise.all(writes);
  await restore();
  const saved = (await values()) ?? [];
  expect(saved).toEqual(saved.map((_, index) => index + 1));
  expect(saved.length).toBeGreaterThanOrEqual(2);
  expect(saved.length).toBeLessThan(last);
});

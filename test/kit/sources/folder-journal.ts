/** A folder source with a real journal, in the test's own process. Each look is taken at once. */
import { hash } from 'node:crypto';
import { appendFileSync, mkdirSync, mkdtempSync, renameSync, rmSync, statSync, utimesSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';
import { english, type LocalizedText } from '../../../core/base/sentence.ts';
import { subjectOf } from '../../../core/dataset/import/formats/file-names.ts';
import type { Preset } from '../../../core/dataset/import/preset.ts';
import type { ReadingValue } from '../../../core/dataset/readings/readings.ts';
import { FollowedFolder } from '../../../core/features/sources/connectors/folder/followed-folder.ts';
import { Marks } from '../../../core/features/sources/connectors/folder/marks.ts';
import { Journal } from '../../../core/features/sources/journal/journal-reader.ts';
import { JournalWriter } from '../../../core/features/sources/journal/journal-writer.ts';
import { problemsOf } from '../../../core/features/sources/questions.ts';
import { answersTo, withAnswers, withContinuation, withReset, withUse } from '../../../core/features/sources/series-choice.ts';
import { journalLocation, type StoredSource, soldOf } from '../../../core/features/sources/stored-sources.ts';
import { randomKey } from '../../../core/platform/system/keyed-file.ts';
import { noDateWait } from './date-wait.ts';
import { readingsIn } from './message-journal.ts';

export function folderJournal(given: readonly Preset[] = []) {
  let presets = given;
  const home = mkdtempSync(join(tmpdir(), 'vouchsafe-folder-'));
  const address = join(home, 'files');
  mkdirSync(address);
  const retention = { keepDays: 30, keepBytes: 1e9, neededFrom: null };
  let source: StoredSource = { name: 'a', id: 'a', key: randomKey(), kind: 'folder', address, tokenHash: null, uses: [], ...retention };
  const location = journalLocation(home, source);
  const contents = () => new Journal(location).contents();
  let seconds = 1e9;
  onTestFinished(() => rmSync(home, { recursive: true }));
  const append = (files: Readonly<Record<string, string | Uint8Array>>) => {
    for (const [name, content] of Object.entries(files)) {
      appendFileSync(join(address, name), content);
      seconds += 2;
      utimesSync(join(address, name), seconds, seconds);
    }
  };
  const markOf = (name: string, text: string) => {
    const { size, mtimeMs } = statSync(join(address, name));
    const lines = Buffer.from(text.slice(0, text.lastIndexOf('\n') + 1));
    return { version: `${size} ${mtimeMs}`, length: lines.length, sha256: hash('sha256', lines), line: text.split('\n').length - 1 };
  };
  /** Appends to the files, and starts the source again for two looks. An archive needs both. */
  const add = async (files: Parameters<typeof append>[0] = {}) => {
    append(files);
    const journal = new JournalWriter(location, retention);
    journal.series.configure({ ...source, sold: soldOf(source) });
    const errors: unknown[] = [];
    const facts: (readonly LocalizedText[])[] = [];
    const settings = () => ({ address, presets, tokenHash: null });
    const folder = await FollowedFolder.open({
      location,
      journal,
      dateWait: noDateWait(),
      settings,
      report: (error) => errors.push(error),
      inform: (all) => facts.push(all),
    });
    await folder.look();
    await folder.look();
    journal.finishSegment();
    const stored = await contents();
    return {
      ...(await readingsIn(location)),
      count: stored.series.reduce((sum, { readings }) => sum + readings, 0),
      open: problemsOf(source, stored, Date.now()).filter(({ isOpen }) => isOpen),
      error: errors.at(-1),
      facts: facts.at(-1)?.map(english),
    };
  };
  return {
    add,
    /** Like `add`, but the files have just changed, so they are not finished. */
    addNow(files: Parameters<typeof append>[0]) {
      append(files);
      for (const name of Object.keys(files)) utimesSync(join(address, name), new Date(), new Date());
      return add();
    },
    remove: (name: string) => rmSync(join(address, name)),
    /** Starts the source once while its folder is an empty mount point. */
    async startUnmounted() {
      renameSync(address, `${address}.share`);
      mkdirSync(address);
      await add();
      rmSync(address, { recursive: true });
      renameSync(`${address}.share`, address);
    },
    /** A backup may lack the journal. */
    restoreBackup: () => rmSync(location.folder, { recursive: true }),
    async answer(answer: 'keep' | 'split' | 'replace') {
      const stored = await contents();
      source = withAnswers(source, answersTo(problemsOf(source, stored, Date.now()), { name: 'a', answer }), stored);
      return add();
    },
    async sell(feed: string, series: string) {
      source = withUse(source, await contents(), '0x01', 0, [{ series, title: series, kind: 'number', unit: '' }], feed);
    },
    savePreset(preset: Preset) {
      presets = [preset];
      return add();
    },
    async reset(series: string) {
      source = withReset(source, await contents(), series);
      return add();
    },
    /** Leaves a file and its readings as Vouchsafe 0.3.0 did: series with these claims, and a mark without a notation. */
    async readEarlier(
      name: string,
      text: string,
      readings: readonly (readonly [series: string, claim: object, ms: number, value: number, unit?: string | null])[],
    ) {
      append({ [name]: text });
      const journal = new JournalWriter(location, retention);
      const batch = journal.batch();
      for (const [series, claim, ms, value, unit = null] of readings)
        batch.add({ name: series, unit, origin: JSON.stringify(claim) }, ms, 0, value);
      await journal.store(batch);
      journal.finishSegment();
      const marks = new Marks(location);
      const times = readings.map(([, , ms]) => ms);
      const series = [...new Set(readings.map(([each]) => each))];
      const stretch = {
        subject: subjectOf(name),
        fromMs: Math.min(...times),
        toMs: Math.max(...times),
        stepMs: 60_000,
        series,
        classic: [],
      };
      marks.set(name, { ...markOf(name, text), splits: 0, stretch });
      await marks.save();
    },
    async continueFrom(series: string, from: string) {
      source = await withContinuation(source, await contents(), series, from);
    },
    /** Leaves these files and readings as Vouchsafe 0.2.0 did: series without an origin, and marks without a stretch. */
    async inherit(
      files: Readonly<Record<string, string>>,
      readings: readonly (readonly [series: string, ms: number, value: ReadingValue])[],
    ) {
      append(files);
      const journal = new JournalWriter(location, retention);
      const batch = journal.batch();
      for (const [name, ms, value] of readings) batch.add({ name, unit: null, origin: '' }, ms, 0, value);
      await journal.store(batch);
      journal.finishSegment();
      const marks = new Marks(location);
      for (const [name, text] of Object.entries(files)) marks.set(name, markOf(name, text));
      await marks.save();
    },
  };
}

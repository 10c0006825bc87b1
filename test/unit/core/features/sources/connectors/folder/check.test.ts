/** Tests that a folder source follows the import's rule for doubts, and never stores a half-written row. */
import { describe, expect, test } from 'vitest';
import { folderJournal } from '../../../../../../kit/sources/folder-journal.ts';

const ms = (minute: number) => Date.UTC(2025, 2, 16, 8, minute);
const rows = (first: number, ...cells: string[]) => cells.map((row, at) => `${new Date(ms(first + at)).toISOString()},${row}`).join('\n');
const quiet = { open: [], error: null };
const preset = (...names: string[]) => ({ name: 'a', header: ['time', ...names], answers: {}, units: {}, columns: null, accepted: [] });
const waits = { code: 'IMPORT_NEEDS_OWNER' };

describe('doubts', () => {
  const full = `time,heat,pressure,flow\n${rows(0, ...Array.from({ length: 20 }, (_, at) => `6${at % 7}.5,4.${at % 5},30${at % 6}`))}\n`;

  test('nothing of a file with short rows is stored', async () => {
    const read = await folderJournal().add({ 'a.csv': `${full}${rows(20, '62.5,306', '63.5,300')}\n` });
    expect(read).toMatchObject({ count: 0, error: waits });
  });

  test('short rows that arrive one by one are never stored', async () => {
    const folder = folderJournal();
    await folder.add({ 'a.csv': full });
    const skipped = [expect.stringContaining('no complete rows of data: 1')];
    expect(await folder.add({ 'a.csv': `${rows(20, '62.5,306')}\n` })).toMatchObject({ count: 60, facts: skipped });
    for (const minute of [21, 22])
      expect(await folder.add({ 'a.csv': `${rows(minute, '62.5,306')}\n` })).toMatchObject({ count: 60, error: waits });
  });

  test('a doubt about a column that the preset leaves out holds nothing back', async () => {
    const files = { 'a.csv': `time,heat,humidity [%]\n${rows(0, '70.5,450', '71.5,460', '72.5,470')}\n` };
    const reading = (columns: string[] | null) => folderJournal([{ ...preset('heat', 'humidity [%]'), columns }]).add(files);
    expect(await reading(null)).toMatchObject({ count: 0, error: waits });
    expect(await reading(['time', 'heat'])).toMatchObject({ ...quiet, count: 3 });
  });

  test.each([
    ['id', 0],
    ['nr', 101],
    ['x', 0],
  ])('rows of one time that differ in %s, from %d, never share a series, even if a preset has taken the note', async (name, first) => {
    const pair = (at: number) => [0, 1].map((next) => `${rows(at, `${first + next},7${next}.${(at * 7) % 10}`)}\n`).join('');
    const folder = folderJournal([{ ...preset(name, 'heat'), accepted: ['["repeated-times"]'] }]);
    expect(await folder.add({ 'a.csv': `time,${name},heat\n${pair(0)}` })).toMatchObject({ count: 0 });
    const grown = await folder.add({ 'a.csv': [1, 2, 3].map(pair).join('') });
    const { values } = grown.open.length > 0 ? await folder.answer('split') : grown;
    expect(Object.values(values)).toEqual([
      [70, 70.7, 70.4, 70.1],
      [71, 71.7, 71.4, 71.1],
    ]);
  });

  test('times without a zone wait', async () => {
    const read = await folderJournal().add({ 'a.csv': 'time,heat\n2025-03-16 08:00:00,70\n' });
    expect(read).toMatchObject({ count: 0, error: { message: expect.stringContaining('zone') } });
  });

  test('a mark that is taken for a gap holds no file back, and is shown', async () => {
    const cells = Array.from({ length: 30 }, (_, at) => (at % 10 === 5 ? '-9999' : `6${at % 7}.5`));
    const folder = folderJournal();
    await folder.add({ 'a.csv': `time,heat\n${rows(0, ...cells)}\n` });
    expect(await folder.add()).toMatchObject({ ...quiet, count: 27, facts: [expect.stringMatching(/a\.csv.*-9999/)] });
  });
});

describe('a last row without a line break', () => {
  const log = (...cells: string[]) => `time,heat,flow\n${rows(0, '70.5,306', '71.5,307', ...cells)}`;

  test('waits while its file is new, and is stored once when a later file continues it', async () => {
    const folder = folderJournal();
    expect(await folder.addNow({ 'a.csv': log('72.5,308') })).toMatchObject({ count: 4, facts: [expect.stringContaining('It waits')] });
    const read = await folder.add({ 'a2.csv': `time,heat,flow\n${rows(3, '73.5,309')}\n` });
    expect(read).toMatchObject({ ...quiet, count: 8, values: { flow: [306, 307, 308, 309] }, facts: [] });
  });

  test.each(['utf8', 'utf16le'] as const)('is stored once after a quiet time, also if the file in %s goes on', async (encoding) => {
    const folder = folderJournal();
    const add = (text: string) => folder.add({ 'a.csv': Buffer.from(text, encoding) });
    expect(await add(`\ufeff${log('72.5,308')}`)).toMatchObject({ ...quiet, count: 6 });
    expect(await add(`\r\n${rows(3, '73.5,309')}`)).toMatchObject({ ...quiet, count: 8 });
    expect(await add('\r\n')).toMatchObject({ ...quiet, count: 8, values: { flow: [306, 307, 308, 309] } });
  });

  test.each(['72.5,30', '72.5,', '72.', '72.5,308.', '72.5,-'])('is not stored if it ends in %s', async (cells) => {
    const read = await folderJournal().add({ 'a.csv': log(cells) });
    expect(read).toMatchObject({ ...quiet, count: 4, facts: [expect.stringContaining('cut off')] });
  });

  test('is replaced, with a warning, if it grows after all', async () => {
    const folder = folderJournal();
    await folder.add({ 'a.csv': log('72.5,308') });
    expect((await folder.addNow({ 'a.csv': '.' })).open).toMatchObject([{ code: 'changed-row', series: 'a.csv' }]);
    expect(await folder.add({ 'a.csv': '5\n' })).toMatchObject({ values: { flow: [306, 307, 308.5] }, open: [{ code: 'changed-row' }] });
  });

  test('is stored late for a file that an earlier release has read', async () => {
    const folder = folderJournal();
    await folder.inherit({ 'a.csv': `time,flow\n${rows(0, '306', '307')}` }, [['flow', ms(0), 306]]);
    expect(await folder.add()).toMatchObject({ ...quiet, count: 2, values: { flow: [306, 307] } });
  });
});

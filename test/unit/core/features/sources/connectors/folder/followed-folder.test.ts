/** Tests what a folder source stores and asks while files appear and grow. The source starts again before each step. */
import { gzipSync } from 'node:zlib';
import { describe, expect, test } from 'vitest';
import { english } from '../../../../../../../core/base/sentence.ts';
import { folderJournal } from '../../../../../../kit/sources/folder-journal.ts';
import { zipOf } from '../../../../../../kit/tables/zip.ts';

const ms = (minute: number) => Date.UTC(2025, 2, 16, 8) + minute * 60_000;
/** Each entry is one minute, and spaces separate its rows. */
const rows = (first: number, ...minutes: (string | number)[]) =>
  minutes.flatMap((cells, at) => `${cells}`.split(' ').map((row) => `${new Date(ms(first + at)).toISOString()},${row}\n`)).join('');
const table = (header: string, first: number, ...minutes: (string | number)[]) => `time,${header}\n${rows(first, ...minutes)}`;
const quiet = { open: [], error: null };

test('does not read the files of a share again if the share is mounted after the start', async () => {
  const folder = folderJournal();
  await folder.add({ 'a.csv': table('heat', 0, 70, 71) });
  await folder.startUnmounted();
  expect(await folder.add({ 'a.csv': rows(2, 72) })).toMatchObject({ ...quiet, count: 3 });
});

describe('quality', () => {
  test.each([
    ['TagName,Value,OPCQuality', 'heat,'],
    ['heat,heat_status', ''],
  ])('bad values in %s become gaps and are counted once, also if a day begins with one', async (header, tag) => {
    const folder = folderJournal();
    await folder.add({ '2025-03-16.csv': table(header, 0, `${tag}70,192`, `${tag}71,192`) });
    await folder.add({ '2025-03-16.csv': rows(2, `${tag}0,24`, `${tag}73,192`) });
    await folder.add({ '2025-03-16.csv': rows(4, `${tag}74,192`) });
    const read = await folder.add({ '2025-03-17.csv': table(header, 1440, `${tag}0,0`) });
    expect(read).toMatchObject({
      ...quiet,
      values: { heat: [70, 71, 73, 74] },
      problems: [{ code: 'bad-quality', series: 'heat', count: 2 }],
    });
  });

  test('counts the bad values of a machine that has no good one', async () => {
    const { problems } = await folderJournal().add({
      'a.csv': table('machine,heat,kw,quality', 0, 'A,70,1,Good B,0,0,Bad', 'A,71,1,Good B,0,0,Bad'),
    });
    expect(problems).toMatchObject([
      { series: 'B heat', count: 2 },
      { series: 'B kw', count: 2 },
    ]);
  });

  test('a file with an unknown code waits', async () => {
    const read = await folderJournal().add({ 'a.csv': table('heat,quality', 0, '70,Good', '0,K7') });
    expect(read).toMatchObject({ count: 0, error: { message: expect.stringMatching(/a\.csv.*K7/) } });
  });
});

describe('machines in one file', () => {
  test('each has its own series, also on a day with only one of them', async () => {
    const folder = folderJournal();
    await folder.add({ 'a.csv': table('machine,heat,kw', 0, 'A,70,4 B,20,1', 'A,71,5') });
    const { values } = await folder.add({ 'b.csv': table('machine,heat,kw', 9, 'B,21,2') });
    expect(values).toEqual({ 'A heat': [70, 71], 'A kw': [4, 5], 'B heat': [20, 21], 'B kw': [1, 2] });
  });

  test.each(
    ['machine', 'line', 'sensor', 'Presse'].flatMap(
      (column) =>
        [
          [column, 0],
          [column, 0.5],
        ] as const,
    ),
  )('a second %s, %d minutes apart, neither renames nor enters the series of the first', async (column, offset) => {
    const folder = folderJournal();
    await folder.add({ 'a.csv': table(`${column},heat`, 0, 'north,70', 'north,71') });
    expect((await folder.add({ 'a.csv': rows(1 + offset, 'south,20') })).values.heat).toEqual([70, 71]);
    let read = await folder.add({ 'a.csv': rows(2, 'north,72') + rows(2 + offset, 'south,21') });
    if (offset > 0 && read.open.length > 0) read = await folder.answer('split');
    expect(read).toMatchObject({ ...quiet, facts: ['These series belong to "north": heat'] });
    const { values } = await folder.add({ 'a2.csv': table(`${column},heat`, 9, 'south,22') });
    expect([values.heat, values['south heat'] ?? values.south]).toEqual([
      [70, 71, 72],
      [20, 21, 22],
    ]);
  });

  test('a column does not split the series by machine if the owner says that it is ordinary data', async () => {
    const folder = folderJournal();
    const { open } = await folder.add({ 'a.csv': table('location,heat', 0, 'yard,5', 'yard,6', 'hall,20') });
    expect(open).toMatchObject([{ code: 'unclear-column', series: 'location', example: 'yard → hall' }]);
    expect(await folder.answer('keep')).toMatchObject({ ...quiet, values: { heat: [5, 6, 20] } });
  });
});

describe('files for the same time', () => {
  test.each([0, 0.5])('one for each tag, %d minutes apart, waits for the answer', async (offset) => {
    const folder = folderJournal();
    const asked = await folder.add({ 'TI101.csv': table('Value', 0, 70, 71), 'PI102.csv': table('Value', 1 + offset, 2) });
    expect(asked).toMatchObject({ values: { Value: [70, 71] }, open: [{ code: 'same-stretch', series: 'PI102.csv', count: 1 }] });
    await folder.answer('split');
    const read = await folder.add({ 'TI101_2025-03-17.csv': table('Value', 1440, 72), 'FI103.csv': table('Value', 2000, 9) });
    expect(read).toMatchObject({ ...quiet, values: { TI101: [70, 71, 72], PI102: [2], FI103: [9] } });
  });

  test('a sold series stays with its machine, also after a restored backup', async () => {
    const folder = folderJournal();
    await folder.add({ 'press1.csv': table('heat', 0, 70, 71) });
    await folder.sell('Press', 'heat');
    expect((await folder.add({ 'press2.csv': table('heat', 0, 20, 21) })).open).toMatchObject([{ feeds: ['Press'] }]);
    expect(await folder.answer('split')).toMatchObject({ ...quiet, count: 4 });
    folder.restoreBackup();
    expect((await folder.add({ 'press1.csv': rows(2, 72) })).values).toEqual({ heat: [70, 71, 72], 'press2 heat': [20, 21] });
  });

  test('a column with the machine needs no question', async () => {
    const read = await folderJournal().add({
      '1.csv': table('machine,heat', 0, 'A,70', 'A,71'),
      '2.csv': table('machine,heat', 0, 'B,20'),
    });
    expect(read).toMatchObject({ ...quiet, values: { heat: [70, 71], 'B heat': [20] } });
  });

  test.each([
    ['replace', { heat: [70, 75, 72] }],
    ['keep', { heat: [70, 71, 72] }],
    ['split', { heat: [70, 71, 72], 'oven_fixed heat': [75] }],
  ] as const)('the answer %s works after the first file has been moved away', async (answer, expected) => {
    const folder = folderJournal();
    await folder.add({ 'oven.csv': table('heat', 0, 70, 71, 72) });
    folder.remove('oven.csv');
    await folder.add({ 'oven_fixed.csv': table('heat', 1, 75) });
    const { values, open } = await folder.answer(answer);
    expect([values, open]).toEqual([expected, []]);
  });

  test('a file for each workpiece needs no question', async () => {
    const read = await folderJournal().add({ 'part_0001.csv': table('force', 0, 1), 'part_0002.csv': table('force', 0.1, 2) });
    expect(read).toMatchObject({ ...quiet, values: { force: [1, 2] } });
  });

  test('numbered files, overlapping exports and a rewritten file need no question', async () => {
    const folder = folderJournal();
    await folder.add({ 'LOG1.csv': table('heat', 0, 1, 2), 'LOG2.csv': table('heat', 2, 3), 'export.csv': table('heat', 1, 2, 3, 4) });
    folder.remove('export.csv');
    expect(await folder.add({ 'export.csv': table('heat', 1, 2, 3, 5) })).toMatchObject({ ...quiet, values: { heat: [1, 2, 3, 5] } });
  });
});

describe('files for different times', () => {
  const twoFiles = (first: string, second: string) => ({ [first]: table('heat', 0, 70, 71), [second]: table('heat', 1440, 20) });

  test.each([
    ['press1.csv', 'press2.csv'],
    ['north_2025-03-16.csv', 'south_2025-03-17.csv'],
    ['Line1_0007.csv', 'Line2_0008.csv'],
  ])('%s is not continued by %s without an answer', async (first, second) => {
    const { values, open } = await folderJournal().add(twoFiles(first, second));
    expect([values, open]).toMatchObject([{ heat: [70, 71] }, [{ code: 'other-name', example: `${first} → ${second}` }]]);
  });

  test.each([
    ['split', { heat: [70, 71], 'press2 heat': [20, 21] }],
    ['keep', { heat: [70, 71, 20, 21] }],
  ] as const)('the answer %s also covers the later files of that name', async (answer, expected) => {
    const folder = folderJournal();
    await folder.add(twoFiles('press1.csv', 'press2.csv'));
    await folder.answer(answer);
    const { values, open } = await folder.add({ 'press2_2025-03-18.csv': table('heat', 2880, 21) });
    expect([values, open]).toEqual([expected, []]);
  });

  test.each([
    ['press1_250316_0800.csv', 'press1_250317_0800.csv'],
    ['press_9.csv', 'press_10.csv'],
    ['press001.csv', 'press002.csv'],
    ['log.csv', 'log.1.csv'],
    ['Sun 16th March 8AM.csv', 'Mon 17th March 1PM.csv'],
    ['run-0a1b2c3d-beef-4abc.csv', 'run-f9e8d7c6-12ab-4def.csv'],
  ])('%s is continued by %s without a question', async (first, second) => {
    expect(await folderJournal().add(twoFiles(first, second))).toMatchObject({ ...quiet, values: { heat: [70, 71, 20] } });
  });
});

describe('daily files', () => {
  test('join from archives, over an idle day and an added column, with the date only in their names', async () => {
    const day = (heat: number) => `time,heat\n08:00:00,${heat}\n09:00:00,${heat + 1}\n`;
    const folder = folderJournal([
      { name: 'a', header: ['time', 'heat'], answers: { zone: 'UTC' }, units: {}, columns: null, accepted: [] },
    ]);
    await folder.add({ 'week.zip': zipOf({ '2025-03-16.csv': day(1), '2025-03-17.csv': 'time,heat\n' }), '2025-03-18.csv': day(3) });
    folder.remove('2025-03-18.csv');
    const read = await folder.add({
      '2025-03-18.csv.gz': gzipSync(day(3)),
      '2025-03-19.csv.gz': gzipSync(day(5)),
      '2025-03-20.csv': 'time,heat\n',
      '2025-03-21.csv': 'time,heat,flow\n08:00:00,7,30\n',
    });
    expect(read).toMatchObject({ ...quiet, count: 8, values: { heat: [1, 2, 3, 4, 5, 6, 7] }, times: { flow: [ms(5 * 1440)] } });
  });

  test.each([
    ['run.tdms', Buffer.from('TDSm\0\0\0\0'), /run\.tdms.*TDMS/],
    ['run.dat', Buffer.from('MDF     \0\0\0\0'), /run\.dat.*MDF/],
    ['cut.csv.gz', gzipSync(table('kw', 0, 1, 2)).subarray(0, 30), /cut\.csv\.gz.*gzip/],
    ['week.zip', zipOf({ 'list.csv': 'a,b\n1,2\n' }), /week\.zip\/list\.csv/],
  ])('%s is refused by name, and the others are read', async (name, content, message) => {
    const read = await folderJournal().add({ [name]: content, 'a.csv': table('heat', 0, 70) });
    expect(read).toMatchObject({ values: { heat: [70] }, error: { message: expect.stringMatching(message) } });
  });
});

describe('a source whose series have no claims', () => {
  test('goes on, stores no row twice, and gives a second machine its own series', async () => {
    const folder = folderJournal();
    await folder.inherit({ 'a.csv': table('machine,heat', 0, 'A,70') }, [
      ['heat', ms(0), 70],
      ['machine', ms(0), 'A'],
    ]);
    await folder.sell('Press', 'heat');
    expect(await folder.add({ 'a.csv': rows(1, 'A,71') })).toMatchObject({ ...quiet, count: 4 });
    const read = await folder.add({ 'b.csv': table('machine,heat', 9, 'B,20') });
    expect(read).toMatchObject({ ...quiet, values: { heat: [70, 71], 'B heat': [20] } });
  });

  test('waits if its series mix machines, and names the affected feed', async () => {
    const folder = folderJournal();
    await folder.inherit({ 'a.csv': table('machine,heat', 0, 'A,70 B,20') }, [
      ['heat', ms(0), 20],
      ['machine', ms(0), 'B'],
    ]);
    await folder.sell('Press', 'heat');
    const { open, count } = await folder.add({ 'a.csv': rows(1, 'A,71 B,21') });
    expect([count, open]).toMatchObject([2, [{ code: 'changed-file', series: 'heat', isStored: false }]]);
    expect(english(open[0]?.step ?? '')).toContain('Affected feeds: Press.');
    expect(await folder.answer('keep')).toMatchObject({ ...quiet, values: { heat: [20], 'A heat': [71], 'B heat': [21] } });
    await folder.continueFrom('heat', 'B heat');
    expect(await folder.add({ 'a.csv': rows(2, 'B,22 A,72') })).toMatchObject({ ...quiet, values: { heat: [20, 22] } });
  });
});

/** Tests that a folder source holds back a file that contradicts its series, and that the named remedy ends the wait. */
import { describe, expect, test } from 'vitest';
import type { ImportOptions } from '../../../../../../../core/dataset/import/options.ts';
import { folderJournal } from '../../../../../../kit/sources/folder-journal.ts';

const ms = (minute: number) => Date.UTC(2025, 2, 16, 8) + minute * 60_000;
const rows = (first: number, ...cells: (string | number)[]) =>
  cells.map((row, at) => `${new Date(ms(first + at)).toISOString()};${row}\n`).join('');
const table = (header: string, first: number, ...cells: (string | number)[]) => `time;${header}\n${rows(first, ...cells)}`;
const preset = (header: string, answers: ImportOptions, accepted: string[] = []) => ({
  name: 'a',
  header: ['time', ...header.split(';')],
  answers: { zone: 'UTC', ...answers },
  units: {},
  columns: null,
  accepted,
});
const quiet = { open: [], error: null };
const waits = (words: string) => ({ message: expect.stringContaining(words) });

test('a growing log is read with the corrections in its preset, also after a power cut', async () => {
  const folder = folderJournal([preset('flow', { timePattern: 'YYYY-MM-DD HH:mm:ss.SSS', skipDamaged: true })]);
  const line = (milliseconds: number, cells: string | number) => `2025-03-16 08:00:00.${milliseconds};${cells}\n`;
  await folder.add({ 'a.csv': `time;flow\n${line(5, 1)}${line(25, 2)}${line(45, 3)}` });
  const read = await folder.add({ 'a.csv': `${'\0'.repeat(64)}${line(65, 4)}${line(85, '5;5')}${line(105, 6)}` });
  expect(read).toMatchObject({ ...quiet, values: { flow: [1, 2, 3, 6] } });
});

describe('the decimal mark', () => {
  test.each([
    ['whole numbers', '3;20', '3,125;20', 'three decimals'],
    ['a point', '3.5;20.5', '3,125;20,5', 'another decimal mark'],
    ['a comma', '3,5;20,5', '3,125;20.5', 'another decimal mark'],
  ])('3,125 after %s waits for the preset', async (_, earlier, later, words) => {
    const folder = folderJournal();
    await folder.add({ 'a.csv': table('flow;heat', 0, earlier) });
    expect(await folder.add({ 'a2.csv': table('flow;heat', 9, later) })).toMatchObject({ count: 2, error: waits(words) });
    const read = await folder.savePreset(preset('flow;heat', { decimalMark: ',' }));
    expect(read).toMatchObject({ ...quiet, values: { flow: [expect.any(Number), 3.125] } });
  });

  test('stored rows are corrected once later rows reveal the decimal mark and the owner updates the preset', async () => {
    const folder = folderJournal([preset('flow', {}, ['["decimal-mark","3,125"]'])]);
    expect((await folder.add({ 'a.csv': table('flow', 0, 900, '3,125') })).values.flow).toEqual([900, 3125]);
    expect(await folder.add({ 'a.csv': rows(2, '3,5') })).toMatchObject({ count: 2, error: waits('another decimal mark') });
    expect(await folder.savePreset(preset('flow', { decimalMark: ',' }))).toMatchObject({ ...quiet, values: { flow: [900, 3.125, 3.5] } });
  });

  test('a different decimal mark raises no question if no number is ambiguous', async () => {
    const read = await folderJournal().add({ 'a.csv': table('flow', 0, '3.5'), 'a2.csv': table('flow', 9, '4,5') });
    expect(read).toMatchObject({ ...quiet, values: { flow: [3.5, 4.5] } });
  });
});

describe('the order of dates', () => {
  const days = (...dates: string[]) => dates.map((date) => `${date}/2025 08:00;70\n`).join('');
  const day = (month: number, date: number) => Date.UTC(2025, month - 1, date, 8);

  test('a file that suggests the other order of day and month waits until the preset decides', async () => {
    const folder = folderJournal([preset('heat', {})]);
    await folder.add({ 'a.csv': `time;heat\n${days('27/02')}` });
    expect(await folder.add({ 'a2.csv': `time;heat\n${days('04/03', '04/04')}` })).toMatchObject({
      count: 1,
      error: waits('month first or the day first'),
    });
    const read = await folder.savePreset(preset('heat', { dateOrder: 'day-first' }));
    expect(read).toMatchObject({ ...quiet, times: { heat: [day(2, 27), day(3, 4), day(4, 4)] } });
  });

  test('a file that shows the other order of day and month waits', async () => {
    const folder = folderJournal([preset('heat', {})]);
    await folder.add({ 'a.csv': `time;heat\n${days('27/02')}` });
    const added = await folder.add({ 'a2.csv': `time;heat\n${days('03/12', '03/13')}` });
    expect(added).toMatchObject({ count: 1, error: waits('a different order') });
  });

  test('no row of a growing file is stored while its order of day and month is in doubt', async () => {
    const folder = folderJournal([preset('heat', {})]);
    expect(await folder.add({ 'a.csv': `time;heat\n${days('04/03', '04/04')}` })).toMatchObject({ count: 0, error: waits('04/03') });
    expect(await folder.add({ 'a.csv': days('14/04') })).toMatchObject({ count: 0, error: waits('14/04') });
    const read = await folder.savePreset(preset('heat', { dateOrder: 'day-first', clock: 'as-written' }));
    expect(read).toMatchObject({ ...quiet, times: { heat: [day(3, 4), day(4, 4), day(4, 14)] } });
  });

  test('stored rows get a warning if the preset then swaps their day and month', async () => {
    const folder = folderJournal([preset('heat', { dateOrder: 'month-first' })]);
    await folder.add({ 'a.csv': `time;heat\n${days('03/04')}` });
    await folder.add({ 'a.csv': days('13/04') });
    const read = await folder.savePreset(preset('heat', { dateOrder: 'day-first' }));
    expect(read).toMatchObject({ open: [{ code: 'stored-dates' }], times: { heat: [day(3, 4), day(4, 3), day(4, 13)] } });
  });

  test('a file that contradicts the preset loses no row', async () => {
    const folder = folderJournal([preset('heat', { dateOrder: 'day-first' })]);
    expect(await folder.add({ 'a.csv': `time;heat\n${days('03/11', '03/12', '03/13')}` })).toMatchObject({
      count: 0,
      error: waits('day first or the month first'),
    });
    expect(await folder.savePreset(preset('heat', { dateOrder: 'month-first' }))).toMatchObject({ ...quiet, count: 3 });
  });
});

describe('type and unit', () => {
  test.each([
    ['70 °F', 'numbers in °F', 70],
    ['70', 'numbers without a unit', 70],
    ['warm', 'texts', 'warm'],
  ])('%s after °C waits for a reset', async (cell, words, value) => {
    const folder = folderJournal();
    await folder.add({ 'a.csv': table('heat;kw', 0, '20 °C;10') });
    expect(await folder.add({ 'a2.csv': table('heat;kw', 9, `${cell};11`) })).toMatchObject({ count: 2, error: waits(words) });
    expect(await folder.reset('heat')).toMatchObject({ ...quiet, values: { heat: [value], kw: [10, 11] } });
  });

  test('a preset can give the unit that a file has lost', async () => {
    const folder = folderJournal();
    await folder.add({ 'a.csv': table('heat', 0, '20 °C'), 'a2.csv': table('heat', 9, 21) });
    const read = await folder.savePreset(preset('heat', { units: { heat: { unit: '°C', insteadOf: '' } } }));
    expect(read).toMatchObject({ ...quiet, values: { heat: [20, 21] } });
  });

  test('an empty column contradicts nothing', async () => {
    const read = await folderJournal().add({ 'a.csv': table('heat;kw', 0, '20 °C;1'), 'a2.csv': table('heat;kw', 9, ';2') });
    expect(read).toMatchObject({ ...quiet, values: { kw: [1, 2] } });
  });
});

describe('quality', () => {
  test('warns if later rows show that a stored value is bad', async () => {
    const folder = folderJournal([preset('heat;quality', {}, ['["quality-code","24","good"]'])]);
    await folder.add({ 'a.csv': table('heat;quality', 0, '69;24') });
    const read = await folder.add({ 'a.csv': rows(1, '70;192', '71;192') });
    expect(read).toMatchObject({ values: { heat: [69, 70, 71] }, open: [{ code: 'stored-bad', count: 1 }] });
  });

  test('fills a gap whose value turns out to be a reading', async () => {
    const folder = folderJournal([preset('heat;quality', { codes: { K7: 'bad' } })]);
    await folder.add({ 'a.csv': table('heat;quality', 0, '70;Good', '71;K7') });
    await folder.savePreset(preset('heat;quality', { codes: { K7: 'good' } }));
    expect(await folder.add({ 'a.csv': rows(2, '72;Good') })).toMatchObject({ ...quiet, values: { heat: [70, 71, 72] } });
  });
});

describe('a second machine under any name', () => {
  test.each([
    ['Gruppe', 'oven', 'chiller'],
    ['Kessel', '1', '2'],
  ])('in %s never enters the series of the first', async (column, first, second) => {
    const folder = folderJournal();
    await folder.add({ 'a.csv': table(`heat;${column}`, 0, `180.5;${first}`, `181.5;${first}`) });
    const asked = await folder.add({ 'a.csv': rows(2, `6.5;${second}`) });
    expect(asked).toMatchObject({ values: { heat: [180.5, 181.5] }, open: [{ code: 'unclear-column', series: column }] });
    await folder.add({ 'a.csv': rows(3, `180.5;${first}`, `7.5;${second}`, `181.5;${first}`) });
    await folder.answer('split');
    const read = await folder.add({ 'a2.csv': table(`heat;${column}`, 9, `8.5;${second}`, `182.5;${first}`) });
    const other = Object.keys(read.values).find((name) => name.endsWith(`${second} heat`)) ?? '';
    expect(read).toMatchObject({ ...quiet, values: { heat: [180.5, 181.5, 180.5, 181.5, 182.5], [other]: [6.5, 7.5, 8.5] } });
  });

  test("waits for the owner's answer if it appears in a separate file", async () => {
    const folder = folderJournal();
    await folder.add({ 'a.csv': table('heat;Gruppe', 0, '180.5;oven', '181.5;oven') });
    expect((await folder.add({ 'a2.csv': table('heat;Gruppe', 9, '6.5;chiller') })).open).toMatchObject([{ example: 'oven → chiller' }]);
    expect(await folder.answer('split')).toMatchObject({ ...quiet, values: { heat: [180.5, 181.5], 'chiller heat': [6.5] } });
  });

  test('is not suspected if the label only marks a long phase or the next batch', async () => {
    const folder = folderJournal();
    await folder.add({ 'a.csv': table('heat;Schritt', 0, '180.5;bake', '181.5;bake', '60.5;rinse') });
    await folder.add({ 'a.csv': rows(3, '61.5;rinse', '60.5;rinse', '61.5;rinse', '60.5;rinse') });
    const read = await folder.add({ 'a2.csv': table('heat;Schritt', 9, '62.5;dry') });
    expect([read.open, read.values.heat?.length]).toEqual([[], 8]);
  });
});

test('a file in which a sold column has another name waits for one answer', async () => {
  const folder = folderJournal();
  await folder.add({ 'LOG1.csv': table('heat;kw', 0, '70;4') });
  await folder.sell('Oven', 'heat');
  const open = [{ code: 'changed-file', series: 'heat', example: 'LOG2.csv: heat → oven', feeds: ['Oven'] }];
  expect(await folder.add({ 'LOG2.csv': table('oven;kw', 9, '71;5') })).toMatchObject({ count: 2, open });
  expect(await folder.answer('keep')).toMatchObject({ ...quiet, values: { heat: [70], oven: [71], kw: [4, 5] } });
});

describe('a source that another release has begun', () => {
  const claim = { column: 'heat', keys: [], labels: {} };

  test.each([
    ['name', 'oven', ms(0), 3.5, 'oven → heat'],
    ['scale', 'heat', ms(0), 35, '35 → 3.5'],
    ['time', 'heat', ms(60), 3.5, '09:00:00.000Z → 2025-03-16T08:00'],
  ])('holds back the files whose %s is now different, until one answer', async (_, series, at, value, words) => {
    const folder = folderJournal();
    await folder.readEarlier('2025-03-16.csv', table('heat', 0, 3.5), [[series, { ...claim, column: series }, at, value]]);
    const open = [{ code: 'changed-file', series, example: expect.stringContaining(words) }];
    expect(await folder.add({ '2025-03-17.csv': table('heat', 1440, 3.6) })).toMatchObject({ count: 1, open });
    expect(await folder.answer('keep')).toMatchObject({ ...quiet, count: 2 });
  });

  test('holds back a file whose unit is now different', async () => {
    const folder = folderJournal();
    await folder.readEarlier('a.csv', table('heat', 0, '3.5 °C'), [['heat', claim, ms(0), 3.5, 'K']]);
    expect(await folder.add({ 'a.csv': rows(1, '3.6 °C') })).toMatchObject({ count: 1, error: waits('numbers in K') });
  });

  test('holds back a new file whose column had taken its unit from a title', async () => {
    const folder = folderJournal();
    const titled = (minute: number) => `Pump;Limit (bar)\n\n${table('heat', minute, '1,5', '2,5')}`;
    await folder.readEarlier('a.csv', titled(0), [
      ['heat', claim, ms(0), 1.5, 'bar'],
      ['heat', claim, ms(1), 2.5, 'bar'],
    ]);
    expect(await folder.add({ 'a2.csv': titled(2) })).toMatchObject({ count: 2, error: waits('numbers in bar') });
    const read = await folder.savePreset(preset('heat', { units: { heat: { unit: 'bar', insteadOf: '' } } }));
    expect(read).toMatchObject({ ...quiet, values: { heat: [1.5, 2.5, 1.5, 2.5] } });
  });

  test('keeps a series whose unit is now found', async () => {
    const folder = folderJournal();
    await folder.readEarlier('a.csv', table('Ecell/V', 0, 3.5), [['Ecell/V', { column: 'Ecell/V', keys: [], labels: {} }, ms(0), 3.5]]);
    const read = await folder.add({ 'a.csv': rows(1, 3.6) });
    expect(read).toMatchObject({ ...quiet, values: { 'Ecell/V': [3.5, 3.6] }, units: { 'Ecell/V': null } });
  });

  test('keeps the name of a series that an import now names by its tag', async () => {
    const folder = folderJournal();
    const claim = (tag: string) => ({ column: 'Object Value', keys: ['Object Name'], labels: { 'Object Name': tag } });
    await folder.readEarlier('a.csv', table('Object Name;Object Value', 0, 'Load;68.5', 'Total;7500.5'), [
      ['Load Object Value', claim('Load'), ms(0), 68.5],
      ['Total Object Value', claim('Total'), ms(1), 7500.5],
    ]);
    const { values, open } = await folder.add({ 'a.csv': rows(2, 'Load;69.5', 'Total;7501.5') });
    expect([values, open]).toEqual([{ 'Load Object Value': [68.5, 69.5], 'Total Object Value': [7500.5, 7501.5] }, []]);
  });
});

/** Tests importing data: the preview, folders and large files. The app streams a large file, and the window must stay responsive. */

import { once } from 'node:events';
import { createWriteStream, mkdirSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { workbookOf, zipOf } from '../../kit/tables/zip.ts';
import { alertOf } from '../kit/alert.ts';
import { newFolder, picture } from '../kit/app.ts';
import { ask, until } from '../kit/bridge.ts';
import { drop } from '../kit/drop.ts';
import { hands, running } from '../kit/journey.ts';
import { willChoose } from '../kit/system-dialogs.ts';
import { bilingualPicture, checkWindow } from '../kit/window-checks.ts';
import { dropData, openImport } from './import-screen.ts';

const folder = newFolder();

function openTab(name: string): Promise<void> {
  return running.window.getByRole('tab', { name }).click();
}

/** Writes a file with one pump reading every ten minutes. If `more` returns a text for a row, that text replaces the row. */
function pumpFile(name: string, more: (row: number) => string | undefined = () => undefined): string {
  const rows = Array.from({ length: 500 }, (_, row) => {
    const time = new Date(Date.UTC(2026, 0, 1, 0, 10 * row)).toISOString().slice(0, 16).replace('T', ' ');
    return (
      more(row) ?? `${time},${(20 + 5 * Math.sin(row / 40)).toFixed(2)},${row % 9 === 0 ? '' : row * 3},${row % 50 < 40 ? 'on' : 'off'}`
    );
  });
  const path = join(folder, name);
  writeFileSync(path, `Pump 7\ntime,temperature (°C),flow,state\n${rows.join('\n')}\n`);
  return path;
}

test('the preview shows the first rows, the rows with problems, and statistics for each column', async () => {
  const { window } = running;
  await openImport();
  await drop(
    window,
    dropData,
    pumpFile('pump.csv', (row) =>
      row === 300 ? '2026-01-03 02:00,see note 4,900,on' : row === 400 ? 'power cut,20.5,1200,off' : undefined,
    ),
  );
  await openTab('Preview');
  const rows = window.getByRole('region', { name: 'Rows of the file' });
  await rows.getByRole('row', { name: /^303 .*Does not fit see note 4/ }).waitFor();
  await rows.getByRole('row', { name: /^403 Does not fit power cut/ }).waitFor();
  expect(await checkWindow(running, 'import-preview')).toEqual([]);
  await openTab('Columns');
  await window
    .getByRole('row', { name: /flow Number/ })
    .getByText('749.257')
    .waitFor();
  expect(await checkWindow(running, 'import-file')).toEqual([]);
  await window.getByRole('button', { name: /"see note 4" stand for a missing number/ }).click();
  await window.getByRole('option', { name: 'missing' }).click();
  await window.getByRole('row', { name: /^temperature .*Number/ }).waitFor();
});

test('the import asks about a doubtful unit and an outlier, and states what it rounds', async () => {
  const { window } = running;
  const path = join(folder, 'doubts.csv');
  const rows = Array.from({ length: 40 }, (_, row) => `2026-01-01 00:${10 + row},${row === 20 ? '-1.8e17' : 859 + row / 100},${row},2.5`);
  writeFileSync(path, `time,Energy (kWh),Volume (Mm3),Pressure (psi)\n${rows.join('\n')}\n`);
  const choose = async (question: RegExp, option: string) => {
    await window.getByRole('button', { name: question }).click();
    await window.getByRole('option', { name: option, exact: true }).click();
  };
  await openImport();
  await drop(window, dropData, path);
  await window.getByText('This unit has several meanings, so it is not converted. Type one of: hm³, mm³.').waitFor();
  await choose(/"Mm3" of "Volume \(Mm3\)" has several meanings/, 'million m³');
  await choose(/in "Energy \(kWh\)" a reading/, 'a reading');
  const loss = window.getByText(/rounded to the nearest 100000000: 859 becomes 0/);
  await loss.waitFor();
  await window.getByRole('textbox', { name: 'Unit of Pressure (psi)' }).fill('bar');
  await window.getByText('The file says psi. The numbers stay as they are.').waitFor();
  expect(await checkWindow(running, 'import-doubts')).toEqual([]);
  await loss.scrollIntoViewIfNeeded();
  await picture(running.app, 'import-losses');
  await choose(/in "Energy \(kWh\)" a reading/, 'missing');
  await loss.waitFor({ state: 'detached' });
  await window.getByRole('button', { name: 'Import 40 rows' }).click();
  await window.getByText(/is imported: 40 rows/).waitFor();
  const [dataset] = (await ask(window, 'dataset.list', {})).items;
  expect(dataset).toMatchObject({ columns: [{}, { unit: 'kW.h', scale: 2 }, { unit: 'hm3' }, { unit: 'bar' }] });
});

test('the import uses the sheet, cell range, time column, sensor column and column type that the user chose', async () => {
  const { window } = running;
  const sheet = (...lines: string[]) =>
    lines
      .map(
        (line) =>
          `<row>${line
            .split(',')
            .map((cell) => `<c t="str"><v>${cell}</v></c>`)
            .join('')}</row>`,
      )
      .join('');
  const path = join(folder, 'plant.xlsx');
  const pumps = sheet('when,pump,flow (m3/h)', '1767225600,north,1.5', '1767225600,south,7', '1767229200,north,9');
  writeFileSync(path, workbookOf({ Notes: sheet('a,b', ...new Array<string>(20).fill('1,2')), Pumps: pumps }));
  const choose = async (field: RegExp, option: string) => {
    await window.getByRole('button', { name: field }).click();
    await window.getByRole('option', { name: option, exact: true }).click();
  };
  await openImport();
  await drop(window, dropData, path);
  await choose(/Which sheet holds the data/, 'Pumps');
  await window.getByRole('button', { name: 'Import 3 rows' }).waitFor();
  await openTab('How the file was read');
  await window.getByText('Change how the file is read').click();
  await window.getByRole('textbox', { name: 'Range' }).fill('A1:C3');
  await window.keyboard.press('Enter');
  await window.getByRole('button', { name: 'Import 2 rows' }).waitFor();
  await choose(/Column with the time$/, 'pump');
  expect(await alertOf(window, 'DATASET_ANSWER_UNFIT')).toMatch(/do not form a time/);
  expect(await window.getByRole('button', { name: 'Import', exact: true }).isDisabled()).toBe(true);
  await choose(/Column with the time$/, 'when');
  await choose(/Column with the sensor$/, 'pump');
  expect(await checkWindow(running, 'import-options')).toEqual([]);
  await openTab('Columns');
  await window.getByRole('row', { name: /^south .*Number/ }).waitFor();
  await choose(/Type of south/, 'Text');
  await window.getByRole('row', { name: /^south .*Text/ }).waitFor();
  await picture(running.app, 'import-kinds');
  await window.getByRole('button', { name: 'Import 1 row' }).click();
  await window.getByRole('heading', { name: 'plant', exact: true }).waitFor();
  const [dataset] = (await ask(window, 'dataset.list', {})).items;
  expect(dataset).toMatchObject({ rows: 1, columns: [{ type: 'time' }, { name: 'north', unit: 'm3/h' }, { name: 'south', type: 'text' }] });
  await openImport();
  await drop(window, dropData, path);
  await ask(window, 'preset.remove', { name: 'plant' });
});

test("a folder's files are imported in turn, and files with the same columns reuse the settings", async () => {
  const { window } = running;
  const names = ['tank 2.csv', 'tank 10.csv', 'notes.md', 'sub/tank 11.csv'];
  mkdirSync(join(folder, 'tanks', 'sub'), { recursive: true });
  for (const name of names) writeFileSync(join(folder, 'tanks', name), 'time,level\n03/04/2026 10:00,1.5\n03/04/2026 11:00,2.5\n');
  await openImport();
  await drop(window, dropData, join(folder, 'tanks'));
  await window.getByRole('heading', { name: 'Import 3 files' }).waitFor();
  await window.getByRole('button', { name: 'Import each by itself' }).click();
  await window.getByRole('button', { name: 'Review one by one' }).click();
  await window.getByRole('heading', { name: 'Import tank 2.csv' }).waitFor();
  await window.getByText('2 more files follow.').waitFor();
  await window.getByRole('button', { name: /written with the month first or the day first/ }).click();
  await window.getByRole('option', { name: 'day first' }).click();
  await window.getByRole('textbox', { name: 'Unit of level' }).fill('m');
  await openTab('Preset');
  await window.getByRole('textbox', { name: 'Name of the preset' }).fill('Tanks');
  await window.getByRole('button', { name: 'Import 2 rows' }).click();
  await window.getByRole('heading', { name: 'Import tank 10.csv' }).waitFor();
  await window.getByText('The file is read like “Tanks”.').waitFor();
  expect(await checkWindow(running, 'import-preset')).toEqual([]);
  await window.getByRole('button', { name: 'Import 2 rows' }).click();
  await window.getByRole('heading', { name: 'Import tank 11.csv' }).waitFor();
  await window.getByRole('button', { name: 'Other files' }).click();
  const [{ datasetId = '', columns = [] } = {}] = (await ask(window, 'dataset.list', {})).items;
  expect(columns).toMatchObject([{ type: 'time' }, { name: 'level', unit: 'm' }]);
  const { rows: imported } = await ask(window, 'viewer.rows', {
    subject: { kind: 'dataset', id: datasetId },
    from: null,
    to: null,
    offset: 0,
    count: 1,
  });
  expect(imported[0]?.[0]).toContain('2026-04-03');

  await drop(window, dropData, join(folder, 'tanks', 'tank 2.csv'));
  await window.getByText('Read this file like “Tanks”?').waitFor();
  await ask(window, 'preset.remove', { name: 'Tanks' });
  await window.getByText('Read this file like “Tanks”?').waitFor({ state: 'detached' });
  expect((await ask(window, 'preset.list', {})).map(({ name }) => name)).not.toContain('Tanks');
});

test('columns with equal names are told apart and renamed, and the preset repeats that', async () => {
  const { window } = running;
  const path = join(folder, 'inverter.csv');
  const others = Array.from({ length: 12 }, (_, index) => `Voltage of string ${index + 1} (V)`);
  const lines = [0, 1, 2].map((row) => [`2026-01-01T0${row}:00Z`, 10 + row, 20 + row, 30 + row, ...others.map(() => 1230.25 + row)].join());
  writeFileSync(path, [['time', 'Power', 'Power', 'Power', ...others].join(), ...lines].join('\n'));
  const start = window.getByRole('button', { name: 'Import 3 rows' });
  const imported = async () => {
    await start.click();
    await window.getByRole('heading', { name: 'inverter', exact: true }).waitFor();
    const [{ datasetId = '', columns = [] } = {}] = (await ask(window, 'dataset.list', {})).items;
    const { rows } = await ask(window, 'viewer.rows', {
      subject: { kind: 'dataset', id: datasetId },
      from: null,
      to: null,
      offset: 0,
      count: 1,
    });
    return [columns.map(({ name }) => name), rows[0]?.slice(1)];
  };
  await openImport();
  await drop(window, dropData, path);
  await window.getByRole('button', { name: 'None', exact: true }).click();
  await window.getByText('Choose at least one column.').waitFor();
  for (const number of [2, 4]) await window.getByText(`Power, column ${number}`, { exact: true }).click();
  await window.getByRole('button', { name: 'Rename Power, column 4' }).click();
  const field = window.getByRole('textbox', { name: 'New name of Power, column 4' });
  await field.fill('time');
  await window.getByText('Another column has this name.').waitFor();
  expect(await start.isDisabled()).toBe(true);
  expect(await checkWindow(running, 'import-equal-names')).toEqual([]);
  await field.fill('Power west');
  await field.press('Enter');
  await window.getByText('In the file: Power, column 4').waitFor();
  const expected = [
    ['time', 'Power', 'Power west'],
    ['10', '30'],
  ];
  expect(await imported()).toEqual(expected);

  await openImport();
  await drop(window, dropData, path);
  await window.getByRole('button', { name: 'Read it like that' }).click();
  await window.getByText('In the file: Power, column 4').waitFor();
  expect(await imported()).toEqual(expected);
});

test('files with the same columns become one dataset, to which a later file is added', async () => {
  const { window } = running;
  const days = ['day 1.csv', 'day 2.csv'].map((name, day) => {
    const path = join(folder, name);
    writeFileSync(path, `time,depth\n2026-01-0${day + 1} 00:00,1.5\n2026-01-0${day + 1} 12:00,2.5\n`);
    return path;
  });
  await openImport();
  await drop(window, dropData, ...days.toReversed());
  await window.getByRole('heading', { name: 'Import 2 files' }).waitFor();
  await window.getByRole('button', { name: 'Import 4 rows' }).waitFor();
  expect(await checkWindow(running, 'import-together')).toEqual([]);
  await window.getByRole('button', { name: 'Import 4 rows' }).click();
  await window.getByRole('heading', { name: 'day', exact: true }).waitFor();
  const [dataset] = (await ask(window, 'dataset.list', {})).items;
  expect(dataset).toMatchObject({ rows: 4, fileName: 'day 1 (2 files).zip' });
  await openImport();
  writeFileSync(join(folder, 'other.csv'), 'time,speed\n2026-02-01 00:00,1\n');
  writeFileSync(join(folder, 'day 3.csv'), 'time,depth\n2026-01-03 00:00,3.5\n');
  await drop(window, dropData, days[0] as string, join(folder, 'day 3.csv'), join(folder, 'other.csv'));
  await window.getByRole('listitem').filter({ hasText: 'day 1.csv' }).getByText('Imported already').waitFor();
  await window.getByRole('button', { name: 'Import 1 dataset' }).click();
  await window.getByText('“other” is imported: 1 row.').waitFor();
  await window.getByText('The dataset “day” has the same columns.').waitFor();
  await window.getByRole('button', { name: 'Update', exact: true }).click();
  await window.getByText('Before: 4', { exact: true }).waitFor();
  await window.getByRole('button', { name: 'Add readings' }).click();
  await window.getByText('“day” now has version 2: 5 rows.').waitFor();
});

test('October is corrected beside November, the correction is undone, and a renamed column is matched', async () => {
  const { app, window } = running;
  const { press, pick, agree, select } = hands;
  const month = (name: string, number: number, days: number, heading = 'Kiln [°C]') => {
    const timeOf = (hour: number) => new Date(Date.UTC(2025, number - 1, 1, hour, 30)).toISOString().slice(0, 16);
    const hours = Array.from({ length: 24 * days }, (_, hour) => hour);
    const readingAt = (hour: number) => (name === 'export 3' && hour >= 300 && hour < 303 ? 75 : 60 + (hour % 9));
    const path = join(folder, `${name}.csv`);
    writeFileSync(path, `time,${heading}\n${hours.map((hour) => `${timeOf(hour)},${readingAt(hour)}.5\n`).join('')}`);
    return path;
  };
  const updateWith = async (path: string) => {
    await pick('More actions', 'Update');
    await willChoose(app, path);
    await press('Choose files');
  };
  await openImport();
  await drop(window, dropData, month('kiln', 10, 31));
  await window.getByRole('button', { name: /Europe\/Berlin/ }).waitFor();
  await select('summer time or standard time\\?', 'summer time');
  await press('Import 744 rows');
  await updateWith(month('export 2', 11, 30));
  await window.getByText('Readings: 720 new, 0 changed, 0 removed.').waitFor();
  await press('Add readings');
  await updateWith(month('export 3', 10, 31));
  await window.getByText('Readings: 0 new, 3 changed, 0 removed.').waitFor();
  await bilingualPicture(running, 'update-correction');
  await window.getByText('Replace everything').click();
  await window.getByText('720 readings leave the dataset').waitFor();
  await window.getByText('Correct that period (proposed)').click();
  await window.getByText('Readings: 0 new, 3 changed, 0 removed.').waitFor();
  await press('Correct that period');
  await window.getByText('“kiln” now has version 3: 1,464 rows.').waitFor();

  await window.getByRole('tab', { name: /^Versions/ }).click();
  await window.getByText('What changed from version 2 to version 3').waitFor();
  await press('Delete version 3');
  await agree('Delete');
  await window.getByRole('tab', { name: /^Versions\s*2/ }).waitFor();

  await updateWith(month('export 4', 12, 31, 'Oven temperature'));
  await window.getByText(/If a column was only renamed/).waitFor();
  await bilingualPicture(running, 'update-renamed');
  await select('“Oven temperature” in the file is', 'Kiln [°C]');
  await window.getByText('Readings: 744 new, 0 changed, 0 removed.').waitFor();
  await press('Add readings');
  await window.getByText('“kiln” now has version 4: 2,208 rows.').waitFor();
});

test('an archive with one file for each tag raises questions about the files and a quality code', async () => {
  const { window } = running;
  const path = join(folder, 'tags.zip');
  const tag = (value: number) =>
    `time,Value,Quality\n${[192, 24, 7, 192].map((code, row) => `2026-03-16 08:0${row},${value + row},${code}\n`).join('')}`;
  writeFileSync(path, zipOf({ 'TI101.csv': tag(70), 'PI102.csv': tag(2) }));
  const choose = async (question: RegExp, option: RegExp) => {
    await window.getByRole('button', { name: question }).click();
    await window.getByRole('option', { name: option }).click();
  };
  await openImport();
  await drop(window, dropData, path);
  await window.getByText('The file marks 2 values as bad').waitFor();
  expect(await checkWindow(running, 'import-tags')).toEqual([]);
  await choose(/What does "7"/, /^bad, so/);
  await window.getByText('The file marks 4 values as bad').waitFor();
  await choose(/What does "7"/, /^good/);
  await window.getByText('The file marks 2 values as bad').waitFor();
  await choose(/cover the same time/, /^a correction/);
  await window.getByRole('button', { name: 'Import 4 rows' }).waitFor();
  await choose(/cover the same time/, /^other sensors/);
  await window.getByRole('row', { name: /^TI101 .*Number/ }).waitFor();
  await window.getByRole('button', { name: 'Import 4 rows' }).click();
  await window.getByText(/tags.* is imported: 4 rows/).waitFor();
  // The dataset opens after the notice, and would replace the next test's screen.
  await window.getByRole('heading', { name: 'tags', exact: true }).waitFor();
});

test('doubtful times raise questions, and the user can choose a zone that is not among the answers', async () => {
  const { window } = running;
  const path = join(folder, 'meter.csv');
  const rows = ['21', '22', '23', '00'].map((hour, row) => `2026-04-14 ${hour}:00,${7000 + row}\n`);
  writeFileSync(path, `Time (GMT 7),Meter (kWh)\n${rows.join('')}`);
  await openImport();
  await drop(window, dropData, path);
  await window.getByRole('button', { name: /The times jump/ }).waitFor();
  expect(await checkWindow(running, 'import-times')).toEqual([]);
  await window.getByRole('button', { name: /Another time zone/ }).click();
  await window.getByRole('option', { name: 'UTC+03:00' }).click();
  await window.getByRole('button', { name: /Which zone is meant/ }).waitFor({ state: 'hidden' });
  await window.getByRole('button', { name: /UTC\+03:00/ }).waitFor();
});

test('a large file with times is read with the worker thread', async () => {
  const path = await rows('timed.csv', 400_000, 'time,reading\n', (row) => `${new Date(1e12 + 1000 * row).toISOString()},${row % 1000}\n`);
  await openImport();
  await drop(running.window, dropData, path);
  await running.window.getByRole('button', { name: 'Import 400,000 rows' }).waitFor();
  rmSync(path);
});

describe('a file of ten million rows', () => {
  let path: string;
  beforeAll(async () => {
    path = await rows('large.csv', 10_000_000, 'reading\n', (row) => `${row % 1000}\n`);
  });
  afterAll(() => rmSync(path));

  async function cancel(): Promise<void> {
    const main = running.window.getByRole('main');
    await hands.press('Cancel');
    await main
      .getByRole('status')
      .filter({ hasText: /cancelled/ })
      .waitFor();
    expect(await main.getByRole('alert').count()).toBe(0);
  }

  test('its preview can be cancelled', async () => {
    await openImport();
    await drop(running.window, dropData, path);
    await cancel();
  });

  test('is read in bounded memory, while the window stays responsive', async () => {
    const { window } = running;
    await hands.press('Try again');
    await window.getByRole('progressbar').first().waitFor();
    let questions = 0;
    let largestKilobytes = 0;
    await until(
      'the preview of ten million rows',
      async () => {
        // Check that other calls are still answered, and measure the memory use.
        await ask(window, 'dataset.list', {});
        questions++;
        largestKilobytes = Math.max(largestKilobytes, await memoryKilobytes());
        return window.getByText('10,000,000').first().isVisible();
      },
      (isThere) => isThere,
      850_000,
    );
    process.stdout.write(`ten million rows: ${questions} calls were answered meanwhile; the largest process used ${largestKilobytes} kB\n`);
    await picture(running.app, 'ten-million-rows');
    expect(questions).toBeGreaterThan(3);
    expect(largestKilobytes).toBeLessThan(1_500_000);
  });

  test('its import can be cancelled, and leaves nothing behind', async () => {
    const { window } = running;
    const before = (await ask(window, 'dataset.list', {})).total;
    await hands.press('Import 10,000,000 rows');
    await window.getByRole('progressbar', { name: /Importing large/ }).waitFor();
    await cancel();
    expect((await ask(window, 'dataset.list', {})).items).toHaveLength(before);
    const left = readdirSync(join(running.userData, 'profiles'), { recursive: true }).filter((entry) => String(entry).includes('.import'));
    expect(left).toEqual([]);
    await openImport();
    await window.getByRole('button', { name: 'Use the sample data' }).click();
    await window.getByRole('button', { name: /^Import [\d,]+ rows/ }).waitFor();
  });
});

/** Writes a large file in chunks. */
async function rows(name: string, count: number, head: string, row: (at: number) => string): Promise<string> {
  const path = join(folder, name);
  const stream = createWriteStream(path);
  stream.write(head);
  const piece = 1_000_000;
  for (let from = 0; from < count; from += piece) {
    let text = '';
    for (let at = from; at < Math.min(count, from + piece); at++) text += row(at);
    if (!stream.write(text)) await once(stream, 'drain');
  }
  stream.end();
  await once(stream, 'close');
  return path;
}

/** Returns the physical memory (working set) that the app's largest process uses. */
function memoryKilobytes(): Promise<number> {
  return running.app.evaluate(({ app }) => Math.max(...app.getAppMetrics().map(({ memory }) => memory.workingSetSize)));
}

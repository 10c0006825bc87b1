/** Tests the controls with which a user puts a misread file right, and the exchange of presets. The files and their inspection are real. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { viewOfError } from '../../../core/platform/hosting/link.ts';
import { firstLines, inspectTable } from '../../../core/platform/tables/import/inspect.ts';
import { contentView } from '../../../core/trade/datasets/inspection.ts';
import { expectRightAnswer, type LayoutFile, layoutPath } from '../../kit/tables/layouts.ts';
import { failure, fileNamed, type Responses, type Screen, show } from '../kit/recorded.ts';
import { ids, recorded } from '../kit/recording.ts';
import { settled } from '../kit/settled.ts';

const folder = mkdtempSync(join(tmpdir(), 'import-controls-'));
afterAll(() => rmSync(folder, { recursive: true }));

async function open(path: string, more: Responses = {}): Promise<Screen> {
  const file = { ...fileNamed(basename(path)), path };
  const responses: Responses = {
    'file.choose': [file],
    'preset.list': [],
    'dataset.similar': [[]],
    'dataset.import': recorded('owner', 'dataset.get', { datasetId: ids.newDataset }),
    'file.lines': ({ answers }) => firstLines(path, answers),
    'file.inspect': ({ answers }) =>
      inspectTable(path, {}, answers).then(
        async (reading) => ({ ...(await contentView(reading)), file }),
        (error) => failure(viewOfError(error)),
      ),
    ...more,
  };
  const screen = await show('/datasets/import', { responses });
  await screen.press('Choose files');
  return screen;
}

async function openOptions(screen: Screen): Promise<void> {
  await screen.tab('How the file was read');
  await screen.window.getByText('Change how the file is read').click();
}

async function enter(screen: Screen, label: string, text: string): Promise<void> {
  await screen.type({ [label]: text });
  await screen.window.keyboard.press('Enter');
  await settled(screen.window);
}

async function choose(screen: Screen, choices: Readonly<Record<string, string>>): Promise<void> {
  for (const [label, option] of Object.entries(choices)) {
    await screen.select(label, option);
    await settled(screen.window);
  }
}

const withOptions = (step: (screen: Screen) => Promise<void>) => (screen: Screen) => openOptions(screen).then(() => step(screen));
const importButton = (screen: Screen) => screen.window.getByRole('button', { name: /^Import \d+ rows$/ });
const lineRow = (screen: Screen, line: number) => screen.row(new RegExp(`^Line ${line} `));

const steps: Record<LayoutFile, (screen: Screen) => Promise<void>> = {
  'counter-and-extra-cell.csv': withOptions((screen) => enter(screen, 'Shift the names', '0')),
  'two-meters-mixed.csv': withOptions((screen) =>
    choose(screen, { 'Column with the sensor': 'Adr', 'Column with the sensor, part 2': 'Pos' }),
  ),
  'unit-column-dropped.csv': withOptions((screen) => choose(screen, { 'Column with the sensor': 'Pos' })),
  'unpadded-milliseconds.csv': withOptions((screen) => enter(screen, 'Pattern of the time', 'YYYY-MM-DD HH:mm:ss.SSS')),
  'day-numbers.csv': withOptions((screen) =>
    choose(screen, { 'Column with the time': 'Rilevazione', 'Column with the machine': 'Serial' }),
  ),
  'label-before-names.csv': withOptions((screen) => enter(screen, 'Shift the names', '-1')),
  'header-changes.csv': (screen) => choose(screen, { 'Which table holds the data\\?': 'all tables, joined by their times' }),
  async 'unit-row-with-settings.csv'(screen) {
    await screen.tab('Preview');
    await screen.pick('Line 1', 'This is the header');
    await lineRow(screen, 1).getByText('Header').waitFor();
    await screen.button('Line 2').focus();
    await screen.window.keyboard.press('Enter');
    await screen.window.getByRole('menu').waitFor();
    for (const key of ['ArrowDown', 'Enter']) await screen.window.keyboard.press(key);
    await lineRow(screen, 2).getByText('Units').waitFor();
    await screen.pick('Line 3', 'This is the first row');
    await screen.window.getByRole('columnheader', { name: /^IN1/ }).waitFor();
    await choose(screen, { 'Which name belongs to which value\\?': 'N = 0, IN1 = 2.0, IN2 = 60.0, Origin = –, Step = –' });
    await screen.check('import-lines');
    await openOptions(screen);
    await enter(screen, 'Sampling interval', '1 ms');
    await screen.sees('A sampling interval is set, but no start time.');
    await enter(screen, 'Start time of the measurement', '2026-04-14 08:00');
    await screen.check('import-controls');
  },
  async 'units-in-names.csv'(screen) {
    await screen.type({ 'Unit of Belt_2_Avg_m/s': 'm/s', 'Unit of Oil Temp. Deg C': '°C', 'Unit of Blade wear [min]': 'min' });
  },
  async 'zeros-after-power-cut.csv'(screen) {
    await screen.tab('How the file was read');
    await screen.sees('Number of damaged lines that are skipped: 1. Line numbers: 11.');
  },
};

test.each(Object.keys(steps) as LayoutFile[])('%s is imported right', async (name) => {
  const screen = await open(layoutPath(name));
  await importButton(screen).waitFor();
  await steps[name](screen);
  await importButton(screen).click();
  await expect.poll(() => screen.calls('dataset.import')).toHaveLength(1);
  const answers = screen.calls('dataset.import')[0]?.answers;
  expectRightAnswer(name, await inspectTable(layoutPath(name), {}, answers));
});

function write(name: string, text: string): string {
  writeFileSync(join(folder, name), text);
  return join(folder, name);
}

test('marks a number column until it has a unit', async () => {
  const screen = await open(write('tank.csv', 'time,level,flow (l/min)\n2026-10-01T10:00Z,1.5,7\n2026-10-01T11:00Z,2.5,8\n'));
  const marks = screen.window.getByText('No unit', { exact: true });
  await screen.row(/^level .*No unit/).waitFor();
  expect(await marks.count()).toBe(1);
  await screen.check('import-no-unit');
  await screen.type({ 'Unit of level': 'm' });
  await marks.waitFor({ state: 'detached' });
});

test('a pattern replaces the warning about unreadable times', async () => {
  const screen = await open(
    write('odd.csv', `Time,Level (m)\n${[1, 2, 3].map((row) => `DT#2026-04-03-08:0${row}:00!,${row}\n`).join('')}`),
  );
  await screen.sees(/cannot be read as a date and time. To get times, enter their pattern/);
  await screen.check('import-unread-times');
  await openOptions(screen);
  await enter(screen, 'Pattern of the time', 'DT#YYYY-MM-DD-HH:mm:ss!');
  await screen.sees('The time of a row comes from: Time.');
});

const damaged = () => write('cut.csv', 'a,b\n1,2\n3,4\n3,4,5\n5,6\n7,8\n');

test('shows the lines of a file that cannot be read, and skips the damaged one', async () => {
  const screen = await open(damaged());
  await screen.sees('Line 4 of the file has 3 cells');
  await lineRow(screen, 4).getByText('3,4,5').waitFor();
  await screen.window.getByText('Change how the file is read').click();
  await screen.check('import-unreadable');
  await screen.window.getByText('Skip damaged lines', { exact: true }).click();
  await screen.button('Import 4 rows').waitFor();
});

test("loads a colleague's preset, reads a file with it, and saves it as a file", async () => {
  const preset = { name: 'Logger', header: ['a', 'b'], answers: { skipDamaged: true }, units: {}, columns: null };
  const screen = await open(damaged(), { 'preset.load': { name: 'Logger' }, 'preset.save': { path: join(folder, 'preset.json') } });
  await screen.press('Load a preset from a file');
  await expect.poll(() => screen.calls('preset.load')).toHaveLength(1);
  await screen.respond({ 'preset.list': [preset] });
  await screen.pick('Actions for the preset Logger', 'Read this file with it');
  await screen.button('Import 4 rows').waitFor();
  await screen.tab('Preset');
  await screen.check('import-presets');
  await screen.pick('Actions for the preset Logger', 'Save as a file');
  await screen.sees('The preset is saved.');
  expect(screen.calls('preset.save')).toEqual([{ name: 'Logger' }]);
});

/** An owner puts misread files right with options, and hands these options to a colleague in a preset file. No network is needed. */

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { vouchsafe } from '../../kit/commands/command-line.ts';
import { makeOpeningCheap } from '../../kit/runner/cheap-passphrase.ts';
import { expectRightAnswer, type LayoutFile, layoutPath } from '../../kit/tables/layouts.ts';

const passphrase = 'the passphrase of a person';
const folder = mkdtempSync(join(tmpdir(), 'import-controls-'));
const tries = (home: string, ...args: string[]) => vouchsafe([...args, '--home', join(folder, home), '--json'], { passphrase });

async function run(home: string, ...args: string[]) {
  const { code, output, errors } = await tries(home, ...args);
  expect(code, errors).toBe(0);
  return JSON.parse(output);
}

beforeAll(async () => {
  for (const home of ['ada', 'ben']) {
    expect(await vouchsafe(['init', '--home', join(folder, home)], { passphrase })).toMatchObject({ code: 0 });
    await makeOpeningCheap(join(folder, home), passphrase);
  }
});
afterAll(() => rmSync(folder, { recursive: true }));

const flags: Record<LayoutFile, readonly string[]> = {
  'counter-and-extra-cell.csv': ['--shift-names', '0'],
  'two-meters-mixed.csv': ['--sensor', 'Adr', 'Pos'],
  'unit-column-dropped.csv': ['--sensor', 'Pos', '--value', 'Wert'],
  'unpadded-milliseconds.csv': ['--time-pattern', 'YYYY-MM-DD HH:mm:ss.SSS'],
  'day-numbers.csv': ['--time', 'Rilevazione', '--split', 'Serial'],
  'label-before-names.csv': ['--shift-names', '-1'],
  'header-changes.csv': ['--table', 'all'],
  'unit-row-with-settings.csv': [
    '--units-line',
    '2',
    '--shift-names',
    '0',
    '--header-line',
    '1',
    '--start',
    '2026-04-14T08:00:00',
    '--interval',
    '1ms',
  ],
  'units-in-names.csv': ['--unit', 'Belt_2_Avg_m/s=m/s', 'Oil Temp. Deg C=°C', 'Blade wear [min]=min'],
  'zeros-after-power-cut.csv': ['--skip-damaged'],
};

test.each(Object.keys(flags) as LayoutFile[])("%s is read right with options, and with a colleague's preset", async (name) => {
  const path = layoutPath(name);
  const presetFile = join(folder, `${name}.json`);
  const own = await run('ada', 'dataset', 'import', path, ...flags[name], '--zone', 'UTC', '--save-preset', name);
  await run('ada', 'dataset', 'preset', 'save', name, presetFile);
  expect(readFileSync(presetFile, 'utf8')).not.toMatch(/layouts|import-controls|0x[0-9a-f]{8}/);

  expect(await run('ben', 'dataset', 'preset', 'load', presetFile)).toMatchObject({ name });
  expect(await run('ben', 'dataset', 'inspect', path)).toMatchObject({ preset: name });
  // A preset does not reuse the start time.
  const withPreset = ['--preset', name, ...(flags[name].includes('--start') ? ['--start', '2026-04-14T08:00:00'] : [])];
  expectRightAnswer(name, await run('ben', 'dataset', 'inspect', path, ...withPreset));
  expect(await run('ben', 'dataset', 'import', path, ...withPreset)).toMatchObject({ rows: own.rows, columns: own.columns });
});

test('further readings are added with the stored options', async () => {
  const write = (day: number) => {
    const path = join(folder, `day-${day}.csv`);
    writeFileSync(path, `#Names,When,Level (m)\n${[1, 2, 3, 4].map((row) => `${day}|04|26 8h0${row},${row}\n`).join('')}${day}|04,9,9,9\n`);
    return path;
  };
  const options = ['--shift-names', '-1', '--time-pattern', 'DD|MM|YY HHhmm', '--skip-damaged', '--delimiter', ','];
  const { datasetId } = await run('ada', 'dataset', 'import', write(13), ...options);
  expect(await run('ada', 'dataset', 'add', datasetId, write(14))).toMatchObject({ rows: 8 });
});

test("a preset file of 0.6.0 reads by today's rules, and added readings never take a dataset's units away", async () => {
  const write = (day: number) => {
    const path = join(folder, `pump-${day}.csv`);
    writeFileSync(path, `Test,Limit (bar)\nTime,In,Out\n${[1, 2, 3].map((row) => `2026-04-${day}T08:0${row}:00Z,${row},7\n`).join('')}`);
    return path;
  };
  const unitsOf = ({ columns }: { columns: { unit: string }[] }) => columns.slice(1).map(({ unit }) => unit);
  const old = { format: 'vouchsafe-preset', version: 1, name: 'old', header: ['Time', 'In', 'Out'], answers: {}, units: {}, columns: null };
  writeFileSync(join(folder, 'old.json'), JSON.stringify({ ...old, accepted: ['["checked"]'] }));
  await run('ada', 'dataset', 'preset', 'load', join(folder, 'old.json'));
  expect(unitsOf(await run('ada', 'dataset', 'import', write(20), '--preset', 'old'))).toEqual(['', '']);

  const { datasetId } = await run('ada', 'dataset', 'import', write(13), '--unit', 'In=bar', 'Out=bar');
  expect(unitsOf(await run('ada', 'dataset', 'add', datasetId, write(14)))).toEqual(['bar', 'bar']);
  const { errors } = await tries('ada', 'dataset', 'add', datasetId, write(15), '--preset', 'old');
  expect(errors).toContain('DATASET_COLUMNS_DIFFER');
});

describe('a preset file', () => {
  const valid = { format: 'vouchsafe-preset', version: 1, name: 'Tank', header: ['time', 'level'], answers: {}, units: {}, columns: null };
  const path = join(folder, 'preset.json');
  const load = (content: unknown) => {
    writeFileSync(path, typeof content === 'string' ? content : JSON.stringify(content));
    return tries('ben', 'dataset', 'preset', 'load', path);
  };
  const refusal = (text: string) => ({ errors: expect.stringContaining(text) });

  test.each([
    ['that is not JSON', 'time,level\n'],
    ['of a later version', { ...valid, version: 2 }],
    ['with an unknown option', { ...valid, answers: { path: '/data' } }],
    ['with an invalid pattern', { ...valid, answers: { timePattern: '(a+)+' } }],
    ['without a name', { ...valid, name: ' ' }],
  ])('%s is refused', async (_, content) => {
    expect(await load(content)).toMatchObject(refusal('PRESET_FILE_REFUSED'));
  });

  test('replaces neither a preset nor a file', async () => {
    expect(await load(valid)).toMatchObject({ code: 0 });
    expect(await load({ ...valid, header: ['other'] })).toMatchObject(refusal('You already have a preset'));
    expect(await tries('ben', 'dataset', 'preset', 'save', 'Tank', path)).toMatchObject(refusal('FILE_EXISTS'));
    expect(await tries('ben', 'dataset', 'preset', 'load', join(folder, 'missing.json'))).toMatchObject(refusal('FILE_NOT_READABLE'));
  });
});

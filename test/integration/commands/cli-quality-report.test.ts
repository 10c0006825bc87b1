/** Tests `dataset quality`, and the findings of a list, in a home without a network. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import type { Hex } from '../../../core/base/bytes.ts';
import { english } from '../../../core/base/sentence.ts';
import { unlockMemberHome } from '../../../core/program/home/home-opening.ts';
import { openProgram } from '../../../core/program/member/program.ts';
import { vouchsafe } from '../../kit/commands/command-line.ts';
import { makeOpeningCheap } from '../../kit/runner/cheap-passphrase.ts';

const passphrase = 'the passphrase of a person';
const folder = mkdtempSync(join(tmpdir(), 'quality-report-'));
const home = join(folder, 'ada');
const path = join(folder, 'pump.csv');
const run = (...args: string[]) => vouchsafe([...args, '--home', home], { passphrase });
const json = async (...args: string[]) => JSON.parse((await run(...args, '--json')).output);

beforeAll(async () => {
  const lines = Array.from({ length: 1000 }, (_, row) => {
    const oil = row >= 200 && row < 300 ? 55 : 50 + 10 * Math.sin(row / 50) + ((row * row) % 97) / 100;
    return `${new Date(Date.UTC(2026, 0, 1, 0, row)).toISOString()},${oil.toFixed(2)},${20 * row}`;
  });
  writeFileSync(path, `time,oil (°C),energy (kWh)\n${lines.join('\n')}\n`);
  await run('init');
  await makeOpeningCheap(home, passphrase);
});
afterAll(() => rmSync(folder, { recursive: true, force: true }));

test('prints the findings, and a command that cuts a part without them', async () => {
  const { datasetId } = await json('dataset', 'import', path);
  const { code, output } = await run('dataset', 'quality', datasetId.slice(0, 12));
  expect(code).toBe(0);
  expect(output).toContain('  rows 201 to 300, 2026-01-01T03:20:00.000Z to 2026-01-01T04:59:00.000Z: frozen at one value\n');
  expect(output).toContain('energy (kWh): seems to be a counter, which the tests for sensors do not suit\n');
  expect(output).toContain('They cannot find drift');
  expect(await json('dataset', 'quality', datasetId)).toMatchObject({
    hasFindings: true,
    columns: [{ findings: [{ kind: 'frozen', faults: [{ period: { first: '2026-01-01T03:20:00.000Z' } }] }] }, { unsuited: 'counter' }],
    parts: [{ from: '2026-01-01T05:00:00.000Z', to: null, rows: 700 }, { columns: [2] }],
  });

  const [, cut = ''] = /vouchsafe (dataset cut .*) --home/.exec(output) ?? [];
  const part = await json(...cut.split(' '));
  expect(await json('dataset', 'quality', part.datasetId)).toMatchObject({ hasFindings: false, rows: 700, parts: [] });
});

test('prints a shared hole once and after the faulty sensor, while the JSON has it in each column', async () => {
  const lines = Array.from({ length: 1000 }, (_, row) => {
    const level = (50 + 10 * Math.sin(row / 50) + ((row * row) % 97) / 100).toFixed(2);
    return `${new Date(Date.UTC(2026, 0, 1, row < 800 ? 0 : 1, row)).toISOString()},${level},${row >= 200 && row < 300 ? 55 : level}`;
  });
  const tanks = join(folder, 'tanks.csv');
  writeFileSync(tanks, `time,left,right\n${lines.join('\n')}\n`);
  const { datasetId } = await json('dataset', 'import', tanks);
  const { output } = await run('dataset', 'quality', datasetId);
  expect(output).toMatch(
    /of their own: 1\.\n\nright: frozen.*\n.*\nShared by 2 columns: a hole.*\n {2}rows 800 to 801.*\nleft: no findings of its own\n/,
  );
  expect(await json('dataset', 'quality', datasetId)).toMatchObject({
    columns: [{ findings: [{ kind: 'hole' }] }, { findings: [{ kind: 'frozen' }, { kind: 'hole' }] }],
  });
});

test('needs either a dataset or a purchase that is on this computer', async () => {
  expect((await run('dataset', 'quality')).errors).toContain('ARGUMENT_INVALID');
  expect((await run('dataset', 'quality', `0x${'11'.repeat(32)}`)).errors).toContain('DATASET_UNKNOWN');
  expect((await run('dataset', 'quality', '--purchase', '7')).errors).toContain('PURCHASE_NOT_RECEIVED');
});

test('a list gets the known findings at once, and a damaged dataset does not stop its checks', async () => {
  const openHome = await unlockMemberHome({ home, lock: { passphrase } });
  const { call, close } = await openProgram(openHome, { notify: () => undefined, log: () => undefined, translate: english });
  onTestFinished(close);
  const importFile = async () => (await call('dataset.import', { path, columns: null, pseudonymIndex: 0 })).datasetId as Hex;
  const damaged = await importFile();
  const datasetIds = [damaged, await importFile()];
  writeFileSync(join(openHome.folders.ownFolder(damaged), 'table'), 'damaged');
  expect(await call('dataset.findings', { datasetIds, checks: false })).toMatchObject([{ state: 'waiting' }, { state: 'waiting' }]);
  await expect
    .poll(() => call('dataset.findings', { datasetIds, checks: true }))
    .toMatchObject([{ state: 'unchecked' }, { state: 'checked', columns: 1 }]);
});

/** Late readings and corrections of a customer replace hours in its maker's table. The tests build on each other. */
import { rmSync } from 'node:fs';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { openForBackup, restoreBackup, saveBackup } from '../../../core/program/backup/backup.ts';
import { type ChannelFleet, startChannelFleet } from '../../kit/feeds/channel-fleet.ts';
import { lock } from '../../kit/feeds/share-scene.ts';
import { sendLines } from '../../kit/sources/line-protocol.ts';
import { rowsInTable } from '../../kit/tables/delivered-tables.ts';

const patiently = { timeout: 100_000, interval: 500 };
let fleet: ChannelFleet;

const heatIn = async (hour: number) => (await fleet.rows()).flatMap(([at, heat]) => (at === hour ? [heat] : []));
const correct = (...options: string[]) => fleet.customer.tries('fleet', 'supplied', 'correct', 'presses', 'press1', ...options);
const otherSeries = ['--columns', 'press1.u=heat', '--unit', 'heat=°C'];
const startOf = (hour: number) => new Date((fleet.firstHour + hour) * 3_600_000).toISOString();

function send(hour: number, field: string, firstMinute: number, count = 1) {
  const seconds = Array.from({ length: count }, (_, index) => (fleet.firstHour + hour) * 3600 + 60 * (firstMinute + index));
  return sendLines(fleet.source, seconds.map((time) => `press1 ${field} ${time}`).join('\n'));
}

beforeAll(async () => {
  const promise = { between: [{ title: 'heat', low: '0', high: '110' }], minRows: 57, coverage: null, maxGapSeconds: null };
  fleet = await startChannelFleet({ promise }, '--record-periods');
  await fleet.supply();
});
afterAll(() => fleet.scene.end());

test('an hour that was sold before the switch gets its late reading', async () => {
  await expect.poll(fleet.machine, patiently).toMatchObject({ asksForRecords: true });
  await fleet.customer.cli('fleet', 'supplied', 'allow-records', 'presses', '--yes');
  await expect.poll(() => heatIn(0), patiently).toEqual([20]);
  await fleet.maker.cli('fleet', 'change', 'presses', '--no-record-periods');
  await send(0, 't=50', 1);
  await expect.poll(() => heatIn(0), patiently).toEqual([20, 50]);
});

test('an hour with 57 of 60 readings is replaced and checked again when the others arrive', async () => {
  const checks = async () => (await rowsInTable(fleet.table)).slice(2).map((row) => row.template_check);
  await send(1, 't=68', 0, 57);
  await expect.poll(checks, patiently).toEqual(Array(57).fill('met'));
  await send(1, 't=149', 57, 3);
  await expect.poll(checks, patiently).toEqual(Array(60).fill('outside'));
});

test('a plan warns of values far outside the range, and a correction needs agreement and valid columns', async () => {
  const choice = ['--source', 'hall', '--machine', 'press2', '--columns', 'press1.t=heat', '--unit', 'heat=°C', '--dry-run'];
  expect((await fleet.customer.cli('fleet', 'supply', 'presses', ...choice)).plan.warnings.join()).toMatch(/149 °C, which is far outside/);
  expect((await correct('--unit', 'heat=K', '--difference', 'heat=no', '--dry-run')).plan.warnings.join()).toMatch(
    /-124.15 °C, which is far/,
  );
  expect(await correct('--unit', 'heat=°F')).toMatchObject({ error: { code: 'ANSWER_NEEDED' } });
  expect(await correct('--unit', 'heat=bar', '--yes')).toMatchObject({ error: { code: 'FEED_INVALID' } });
  expect(await correct('--unit', 'heat=°F', '--from', startOf(48), '--yes')).toMatchObject({ error: { code: 'SUPPLY_INVALID' } });
});

test('°F that were stated as °C are corrected from the chosen hour on, and an incomplete hour does not wait', async () => {
  // After its first few commits, a running maker writes its table only once a minute.
  await fleet.maker.stop();
  await fleet.maker.start();
  const options = ['--unit', 'heat=°F', '--from', startOf(1), '--yes'];
  const columns = [{ before: expect.stringContaining('149 °C'), after: expect.stringContaining('65 °C') }];
  expect(await correct(...options)).toMatchObject({ plan: { columns, periods: 1, warnings: [] } });
  expect(await correct(...options)).toMatchObject({ plan: { columns: [] } });
  await send(17, 't=86', 0);
  await expect.poll(() => heatIn(1), patiently).toEqual([...Array(57).fill(20), 65, 65, 65]);
  await expect.poll(() => heatIn(17), patiently).toEqual([30]);
  expect(await heatIn(0)).toEqual([20, 50]);
});

test('another series empties one hour, and fills one that had no readings', async () => {
  const { customer, scene } = fleet;
  await customer.stop();
  await saveBackup(await openForBackup(customer.home, lock), scene.at('backup'), lock.passphrase, { cost: lock.cost });
  await customer.start();
  await send(2, 'u=40', 0);
  await send(3, 'u=41', 0, 2);
  await correct(...otherSeries, '--from', startOf(3), '--yes');
  await expect.poll(() => Promise.all([2, 3, 17].map(heatIn)), patiently).toEqual([[], [41, 41], []]);
});

test('a restored customer must repeat a lost correction, and shrinks no hour', async () => {
  const { customer, scene } = fleet;
  const before = await fleet.rows();
  await customer.stop();
  rmSync(customer.home, { recursive: true });
  await restoreBackup(scene.at('backup'), lock.passphrase, customer.home, lock);
  await customer.start();
  const { machines } = await customer.cli('fleet', 'supplied', 'confirm', 'presses', '--since-backup');
  expect(machines).toMatchObject([{ delivery: { state: 'blocked', remedy: expect.stringContaining('Correct the machine again') } }]);

  for (const hour of [1, 3, 18]) await send(hour, 't=1,u=42', 0);
  expect(await correct(...otherSeries, '--past', '--yes')).toMatchObject({ plan: { periods: 0, outOfReach: 3 } });
  await expect.poll(fleet.rows, patiently).toEqual([...before, [18, 42]]);
  expect((await fleet.machine()).uncorrected).toEqual([expect.stringContaining('keep their old values')]);
});

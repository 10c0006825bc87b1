/** Plays a machine minute by minute into a real journal, and tests what its customer reports at second 15 of each minute. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import type { JournalTail } from '../../../../../../../core/features/fleets/status/reporting/journal-tail.ts';
import { type Permission, readMachines } from '../../../../../../../core/features/fleets/status/reporting/machine-status.ts';
import type { SupplyContext } from '../../../../../../../core/features/fleets/supplies/supply.ts';
import { Journal } from '../../../../../../../core/features/sources/journal/journal-reader.ts';
import { JournalWriter } from '../../../../../../../core/features/sources/journal/journal-writer.ts';
import { healthFactsOf } from '../../../../../../../core/features/sources/source-views.ts';
import { randomKey } from '../../../../../../../core/platform/system/keyed-file.ts';

const root = mkdtempSync(join(tmpdir(), 'vouchsafe-machine-status-'));
afterAll(() => rmSync(root, { recursive: true }));
const HOUR = 500_000;
const at = (minute: number) => (60 * HOUR + minute) * 60_000;
const measurements = ['heat', 'oil', 'extra'].map((title) => ({ series: title, title, unit: '', kind: 'number' }));
const cadence = { periodSeconds: 3600, zone: null, every: { ms: 60_000, take: 'mean' } };

type Readings = Partial<Record<'heat' | 'oil' | 'extra', number>>;

/** `first` is the first period that may be sent. The column `extra` is optional. */
function startMachine(first = 0, columns: object[] = measurements) {
  let minute = 0;
  const nowMs = () => at(minute);
  const location = { folder: join(mkdtempSync(join(root, 'home')), 'journal'), key: randomKey() };
  const writer = new JournalWriter(location, { keepDays: 30, keepBytes: 1e9, neededFrom: null }, { wallMs: nowMs, steadyMs: nowMs });
  const journal = new Journal(location);
  const feed = { stored: { columns, revises: true, createdAtMs: 0, template: { columns: [{}, {}, { optional: true }] } }, calendar: [] };
  const reportOf = async () => ({
    facts: healthFactsOf({ kind: 'influx', uses: [] } as never, await journal.contents(), undefined, nowMs()),
  });
  const context = { sources: { journalOf: () => journal, reportOf }, feeds: { find: () => [null, feed] } } as unknown as SupplyContext;
  const permission = {
    channel: { shareId: '0x01' },
    state: 'running',
    source: 'hall',
    cadence,
    columns,
    first,
    last: Infinity,
    pauses: [],
  };
  const tails = new Map<string, JournalTail>();

  async function send(readings: Readings, minutesAgo = 0) {
    const batch = writer.batch();
    for (const [name, value] of Object.entries(readings)) batch.add({ name, origin: name, unit: null }, at(minute - minutesAgo), 0, value);
    await writer.store(batch);
  }
  async function check() {
    const [status] = await readMachines(context, [permission as unknown as Permission], tails, at(minute + 0.25));
    return { ...status, heat: status?.columns[0]?.map(([value]) => value) };
  }
  /** Sends once a minute, and returns the check after each. */
  async function run(minutes: number, readings: (minute: number) => Readings, minutesAgo = 0) {
    const checks = [];
    for (let count = 0; count < minutes; count++) {
      minute++;
      await send(readings(minute), minutesAgo);
      checks.push(await check());
    }
    return checks;
  }
  return { send, check, run };
}

const healthy = () => ({ heat: 70, oil: 3 });

test.each([15, 600])('a clock that is %i minutes slow is named, and delays no finished row', async (lag) => {
  const machine = startMachine();
  await machine.run(12, healthy, lag);
  const checks = await machine.run(2, () => ({ heat: 150, oil: 3 }), lag);
  expect(checks).toMatchObject([{ heat: [70, 70, 70] }, { state: 'unknown', lag, heat: [150, 70, 150] }]);
  expect((await machine.run(13, healthy, lag)).at(-1)).toMatchObject({ heat: [70, 70, 70] });
});

test('a late reading is reported for ten minutes, as part of its whole row', async () => {
  const machine = startMachine();
  await machine.run(30, healthy);
  await machine.send({ heat: 230 }, 19.5);
  const checks = await machine.run(10, healthy);
  expect(checks.slice(-2)).toMatchObject([
    { state: 'running', heat: [70, 70, 150] },
    { state: 'running', heat: [70, 70, 70] },
  ]);
});

test('a backlog from a private time is no evidence, and reveals neither a value nor a time', async () => {
  const checks = await startMachine(HOUR).run(4, healthy, 30);
  expect(checks.at(-1)).toEqual({ shareId: '0x01', state: 'silent', missing: 0, columns: [null, null, null] });
});

test('a required column that stops is named, and an optional one is not', async () => {
  const machine = startMachine();
  await machine.run(4, () => ({ ...healthy(), extra: 1 }));
  expect((await machine.run(5, healthy)).map(({ state }) => state)).toEqual(Array(5).fill('running'));
  expect((await machine.run(3, () => ({ heat: 70 }))).at(-1)).toMatchObject({ state: 'silent', missing: 1, heat: [70, 70, 70] });
  expect(await machine.run(1, healthy)).toMatchObject([{ state: 'running' }]);
});

test('an old value of a column that is sent only when it changes is no sign of a slow clock', async () => {
  const machine = startMachine();
  await machine.send({ oil: 3 }, 600);
  expect(await machine.run(1, () => ({ heat: 70 }))).toMatchObject([{ state: 'running' }]);
});

test('a counter may rest after an even pace', async () => {
  const machine = startMachine(0, [measurements[0] as object, { ...measurements[1], take: 'last' }]);
  await machine.run(5, healthy);
  expect((await machine.run(5, () => ({ heat: 70 }))).at(-1)).toMatchObject({ state: 'running' });
});

test('a fault code is named at the next check', async () => {
  const machine = startMachine();
  await machine.run(2, healthy);
  expect(await machine.run(1, () => ({ heat: 3.4e38, oil: 3 }))).toMatchObject([{ state: 'silent', missing: 0 }]);
});

test.each([
  ['slow', [1, 21, 41, 61]],
  ['sent only when it changes', [1, 2, 7, 9]],
  ['sent only once', [1]],
])('a machine keeps running if a column is %s', async (_, minutes) => {
  const checks = await startMachine().run(75, (minute) => (minutes.includes(minute) ? healthy() : { heat: 70 }));
  expect(new Set(checks.map(({ state }) => state))).toEqual(new Set(['running']));
});

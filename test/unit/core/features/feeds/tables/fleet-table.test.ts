/** Tests a Delta table that several machines share. */
import { randomUUID } from 'node:crypto';
import { existsSync, mkdtempSync, readdirSync, renameSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { afterAll, afterEach, expect, test, vi } from 'vitest';
import { misfitColumn } from '../../../../../../core/features/feeds/tables/columns.ts';
import { commitName } from '../../../../../../core/features/feeds/tables/delta-log.ts';
import { REPLACED_MS } from '../../../../../../core/features/feeds/tables/delta-properties.ts';
import { folderStore } from '../../../../../../core/features/feeds/tables/folder-store.ts';
import {
  addDeliveries,
  chooseTable,
  deliveriesHeld,
  deliveryFiles,
  deliveryOrigin,
  deliveryRuns,
} from '../../../../../../core/features/feeds/tables/growing-table.ts';
import { type GrowingTarget, machineKey, periodFileName } from '../../../../../../core/features/feeds/tables/shapes.ts';
import type { TableStore } from '../../../../../../core/features/feeds/tables/store.ts';
import {
  deliver,
  FIRST,
  firstHours,
  hourOf,
  id,
  listed,
  machineOf,
  maintain,
  numbers,
  rootOf,
  rowCountOf,
  type Sent,
  send,
  targetAt,
  texts,
  times,
} from '../../../../../kit/tables/delivered-tables.ts';
import { cleanLog, logOf, optimize, setProperties, vacuumLikeTrino } from '../../../../../kit/tables/other-delta-writer.ts';
import { tableOf } from '../../../../../kit/tables/small-table.ts';
import { readTable } from '../../../../../simulator/members/tables.ts';

vi.mock('../../../../../../core/features/feeds/tables/folder-store.ts', { spy: true });
const real = await vi.importActual<{ folderStore: typeof folderStore }>('../../../../../../core/features/feeds/tables/folder-store.ts');

const root = mkdtempSync(join(tmpdir(), 'fleet-table-'));
afterAll(() => rmSync(root, { recursive: true }));
afterEach(() => {
  vi.useRealTimers();
  vi.mocked(folderStore).mockReset();
});

const MACHINES = ['SN-17', 'sn-17', '../Halle 2/Presse: "ä"'];
const fresh = () => machineOf({ ...targetAt(mkdtempSync(join(root, 'case-'))), compact: true }, null);
const rowsOf = async ({ path }: GrowingTarget) =>
  (await readTable(path)).map(({ ms, cells }) => `${cells.machine} ${ms} ${cells.oil_in_C}`).sort();
const rowsFor = (machine: string, periods: Iterable<number>) =>
  [...periods].flatMap((period) => [
    `${machine} ${period * 3_600_000} ${period - FIRST}`,
    `${machine} ${period * 3_600_000 + 1000} undefined`,
  ]);

async function filled(hours: number): Promise<GrowingTarget> {
  const fleet = fresh();
  for (const machine of MACHINES) await deliver(machineOf(fleet, machine), firstHours(hours));
  await maintain(fleet);
  return fleet;
}

/** A process knows nothing of a table under a new path, as after a restart. */
function restarted(target: GrowingTarget): GrowingTarget {
  const path = join(fresh().path, 'moved');
  renameSync(target.path, path);
  return { ...target, path };
}

class Crash extends Error {}

/** Fails just before or just after one of the next changes of the folder. */
function crashAt(moment: number): void {
  let left = moment;
  const tick = () => {
    if (left-- === 0) throw new Crash();
  };
  const failing =
    <Given extends unknown[], Result>(change: (...given: Given) => Promise<Result>) =>
    async (...given: Given) => {
      tick();
      return change(...given).finally(tick);
    };
  vi.mocked(folderStore).mockImplementation((path): TableStore => {
    const store = real.folderStore(path);
    return {
      ...store,
      write: failing(store.write),
      create: failing(store.create),
      rename: failing(store.rename),
      remove: failing(store.remove),
    };
  });
}

const events: Record<string, (fleet: GrowingTarget, pick: number) => Promise<unknown>> = {
  'a week passes': async () => vi.setSystemTime(Date.now() + REPLACED_MS),
  'another program merges': (fleet) => optimize(fleet, [`a-${randomUUID()}`, `b-${randomUUID()}`]),
  'a file is lost': async (fleet, pick) => rmSync(await fileOf(fleet, pick)),
  'a file is cut': async (fleet, pick) => truncateSync(await fileOf(fleet, pick), 20),
  'the note is lost': async ({ path }) => rmSync(join(path, '.vouchsafe-table')),
  'Trino vacuums': ({ path }) => vacuumLikeTrino(real.folderStore(path)),
  'the log is lost': async ({ path }) => rmSync(join(path, '_delta_log'), { recursive: true }),
  'a commit is cut': async (fleet, pick) =>
    writeFileSync(join(fleet.path, commitName(Math.max(0, (await logOf(fleet)).version - (pick % 3)))), '{"commitInfo":{"time'),
};

async function fileOf(fleet: GrowingTarget, pick: number): Promise<string> {
  const names = [...(await logOf(fleet)).files.keys()];
  return join(fleet.path, names[pick % names.length] ?? '');
}

test("has each machine's period once under damage, crashes and compaction", { timeout: 600_000 }, async () => {
  const round = fc.record({
    event: fc.constantFrom(...Object.keys(events)),
    pick: fc.nat(),
    machine: fc.constantFrom(...MACHINES),
    hours: fc.subarray(firstHours(14)),
    crash: fc.nat(40),
    restarts: fc.boolean(),
  });
  const property = fc.property(fc.array(round, { minLength: 5, maxLength: 8 }), async (rounds) => {
    let fleet = await filled(2);
    const paid = new Map(MACHINES.map((machine) => [machine, firstHours(2)]));
    const fill = async () => {
      await maintain(fleet);
      for (const [machine, periods] of paid) await deliver(machineOf(fleet, machine), periods);
      await maintain(fleet);
    };
    for (const { event, pick, machine, hours, crash, restarts } of rounds) {
      await events[event]?.(fleet, pick);
      paid.get(machine)?.push(...hours);
      crashAt(crash);
      await fill().catch((error: unknown) => expect(error).toBeInstanceOf(Crash));
      vi.mocked(folderStore).mockReset();
      if (restarts) fleet = restarted(fleet);
      await fill();
      expect(await rowsOf(fleet)).toEqual([...paid].flatMap(([name, periods]) => rowsFor(name, new Set(periods))).sort());
    }
  });
  await fc.assert(property, { seed: 1, numRuns: 12, endOnFailure: true });
});

const sentRows = (...sent: Sent[]) =>
  sent
    .flatMap(([machine, period, revision]) =>
      Array.from({ length: rowCountOf(revision) }, (_, row) => `${machine} ${period * 3_600_000 + 1000 * row} ${revision}`),
    )
    .sort();
const firstVersions = (machine: string, hours: number) => firstHours(hours).map((period): Sent => [machine, period, 0]);

const revisionEvents: typeof events = {
  ...events,
  'the last commit is lost': async (fleet) => rmSync(join(fleet.path, commitName((await logOf(fleet)).version)), { force: true }),
  'the note and its copy are lost': async ({ path }) => {
    for (const name of ['.vouchsafe-table', '_delta_log/_vouchsafe_table']) rmSync(join(path, name));
  },
};

test('has the newest revision of each period once under damage, crashes, compaction and a restored home', {
  timeout: 600_000,
}, async () => {
  const round = fc.record({
    event: fc.constantFrom(...Object.keys(revisionEvents)),
    pick: fc.nat(),
    changed: fc.subarray([...firstVersions('A', 7), ...firstVersions('B', 7)], { minLength: 1 }),
    crash: fc.nat(50),
    restarts: fc.boolean(),
  });
  const property = fc.property(fc.array(round, { minLength: 5, maxLength: 8 }), async (rounds) => {
    let fleet = fresh();
    const history = [...firstVersions('A', 5), ...firstVersions('B', 5), ...firstVersions('C', 2)];
    const newest = () => [...new Map(history.map((sent) => [`${sent[0]} ${sent[1]}`, sent])).values()];
    const fill = async (sent: Sent[]) => {
      await maintain(fleet);
      await send(fleet, ...sent);
      await maintain(fleet);
    };
    await fill(history);
    for (const { event, pick, changed, crash, restarts } of rounds) {
      const before = newest();
      await revisionEvents[event]?.(fleet, pick);
      for (const [machine, period] of changed)
        history.push([machine, period, history.filter((sent) => sent[0] === machine && sent[1] === period).length]);
      crashAt(crash);
      await fill(newest()).catch((error: unknown) => expect(error).toBeInstanceOf(Crash));
      vi.mocked(folderStore).mockReset();
      if (restarts) fleet = restarted(fleet);
      await fill(history.filter(([, , revision]) => revision === 0));
      expect(sentRows(...before, ...newest()), 'a restored home').toEqual(expect.arrayContaining(await rowsOf(fleet)));
      await fill(newest());
      expect(await rowsOf(fleet)).toEqual(sentRows(...newest()));
    }
  });
  await fc.assert(property, { seed: 1, numRuns: 15, endOnFailure: true });
});

/** Of twelve merged hours, the first is replaced, and the second is corrected to no rows. */
async function revised() {
  const target = machineOf(fresh(), 'A');
  const revisions: Sent[] = [
    ['A', FIRST, 1],
    ['A', FIRST + 1, 2],
  ];
  await send(target, ...firstVersions('A', 12));
  await maintain(target);
  await send(target, ...revisions);
  return { target, rows: sentRows(...revisions, ...firstVersions('A', 12).slice(2)) };
}

test("rebuilds a lost log with the newest revisions, without the home's help", async () => {
  const { target, rows } = await revised();
  const later = firstVersions('B', 12);
  await send(target, ...later);
  await maintain(target);
  rmSync(join(target.path, periodFileName(FIRST, machineKey('A'), 1)));
  rmSync(join(target.path, '_delta_log'), { recursive: true });
  await maintain(target);
  expect(await rowsOf(target)).toEqual([...rows, ...sentRows(...later)]);
});

test("tells a restored home its revisions and roots, also after another program's merge and a cleaned log", async () => {
  const { target } = await revised();
  const other = { ...target, listingId: id('44') };
  await send(other, ['A', FIRST + 1, 3], ['A', FIRST + 12, 0]);
  expect(await deliveryOrigin(target, FIRST + 2)).toEqual({ revision: 0, root: rootOf(0) });
  expect([await deliveryRuns(other), await deliveryOrigin(other, FIRST)]).toEqual([[[FIRST + 12, 1, 0]], null]);
  vi.setSystemTime(Date.now() + REPLACED_MS);
  await maintain(target);
  await optimize(target, ['a', 'b']);
  await cleanLog(folderStore(target.path));
  const moved = restarted(target);
  expect(await deliveryRuns(moved)).toEqual([
    [FIRST, 1, 1],
    [FIRST + 1, 1, 2],
    [FIRST + 2, 10, 0],
  ]);
  expect(await deliveryOrigin(moved, FIRST)).toEqual({ revision: 1, root: rootOf(1) });
  expect(
    await deliveriesHeld(moved, [
      [FIRST, 3],
      [FIRST + 1, 2],
    ]),
  ).toMatchObject({ missing: [FIRST], merged: [FIRST], replacesPeriods: true });
});

test.each(['append-only', 'not opted in'])('a table that is %s takes only the revisions of periods that it lacks', async (kind) => {
  const target = { ...fresh(), replacesPeriods: kind === 'append-only' };
  await send(target, ['A', FIRST, 0]);
  if (kind === 'append-only') await setProperties(target, { 'delta.appendOnly': 'true' });
  await send(target, ['A', FIRST, 1], ['A', FIRST + 1, 1], ['A', FIRST + 2, 2]);
  expect(await rowsOf(target)).toEqual(sentRows(['A', FIRST, 0], ['A', FIRST + 1, 1]));
  expect((await logOf(target)).metaData?.configuration['delta.logRetentionDuration']).toBe(
    target.replacesPeriods ? 'interval 30 days' : undefined,
  );
});

test("deletes a replaced period's file after the retention, also without compaction", async () => {
  const target = { ...fresh(), compact: false };
  const file = join(target.path, periodFileName(FIRST, machineKey('A')));
  for (const revision of [0, 2]) await send(target, ['A', FIRST, revision]);
  await maintain(target);
  expect(existsSync(file)).toBe(true);
  vi.setSystemTime(Date.now() + REPLACED_MS);
  await maintain(target);
  expect(existsSync(file)).toBe(false);
});

test("keeps the other machines' rows when the log is lost after another program's merge", async () => {
  const fleet = await filled(4);
  const rows = await rowsOf(fleet);
  await optimize(fleet, ['a', 'b']);
  await maintain(fleet);
  rmSync(join(fleet.path, '_delta_log'), { recursive: true });
  await maintain(fleet);
  expect(await rowsOf(fleet)).toEqual(rows);
});

test('loses only the periods that had rows in a lost file of another program', async () => {
  const fleet = await filled(1);
  await optimize(fleet, ['a', 'b']);
  await maintain(fleet);
  rmSync(join(fleet.path, 'a'));
  const moved = restarted(fleet);
  await maintain(moved);
  expect(await rowsOf(moved)).toEqual(rowsFor(MACHINES[2] ?? '', [FIRST]));
});

test('has only the machine and the columns of the template, also one that is titled "Machine"', async () => {
  const target = { ...machineOf(fresh(), 'A/b'), columns: [...listed, texts('Machine')] };
  await deliver(target, [FIRST], (period) => hourOf(period, texts('Machine', 'on', 'off'), numbers('power', 'kW', 0, 1n, 2n)));
  expect((await readTable(target.path))[0]?.cells).toEqual({ machine: 'A/b', oil_in_C: 0, Time_2: '=1+1', Machine_2: 'on' });
  expect(readdirSync(target.path)).toContainEqual(expect.stringMatching(/^period-0000490896-[\da-f]{16}\.parquet$/));
});

test('accepts a series without readings, but refuses a column of another type', async () => {
  const fleet = fresh();
  const time = times(0, BigInt(FIRST) * 3600n);
  const silent = tableOf([time, texts('oil (in), °C', null), texts('Time', null)]);
  const otherKind = tableOf([time, texts('oil (in), °C', null), numbers('Time', '', 0, 1n)]);
  expect([await misfitColumn(listed, silent), await misfitColumn(listed, otherKind)]).toEqual([null, 'Time']);
  await expect(deliver(machineOf(fleet, 'bad'), [FIRST], () => otherKind)).rejects.toThrow('fit its template');
  await deliver(machineOf(fleet, 'good'), [FIRST], () => silent);
  expect(await readTable(fleet.path)).toMatchObject([{ cells: { machine: 'good' } }]);
});

test('belongs to one fleet', async () => {
  const fleet = await filled(1);
  const single = targetAt(fresh().path);
  await deliver(single, [FIRST]);
  for (const target of [targetAt(fleet.path), { ...fleet, fleet: { tableId: id('66'), machine: 'A' } }, machineOf(single, 'A')])
    await expect(deliver(target, [FIRST + 1])).rejects.toMatchObject({ code: 'FOLDER_HOLDS_OTHER_DATA' });
});

test('lets a machine continue with another listing, and reports a period that both listings deliver', async () => {
  const before = machineOf(fresh(), 'A');
  await deliver(before, [FIRST + 1]);
  await deliver({ ...before, listingId: id('44') }, [FIRST + 1, FIRST + 2]);
  await deliver(before, [FIRST]);
  const moved = restarted(before);
  expect(await rowsOf(moved)).toEqual(rowsFor('A', firstHours(3)));
  expect(await deliveriesHeld(moved, firstHours(2))).toMatchObject({ missing: [] });
  const holdings = await deliveriesHeld({ ...moved, listingId: id('44') }, firstHours(4).slice(1));
  expect(holdings).toMatchObject({ missing: [FIRST + 1, FIRST + 3], taken: [FIRST + 1] });
});

test("knows each machine's name and listings after a cleaned log and Trino's vacuum", async () => {
  const target = machineOf(fresh(), 'A');
  await deliver(target, [FIRST]);
  await cleanLog(folderStore(target.path));
  await vacuumLikeTrino(folderStore(target.path));
  const moved = restarted(target);
  expect(await deliveriesHeld({ ...moved, listingId: id('44') }, [FIRST])).toMatchObject({ taken: [FIRST] });
  expect(await deliveriesHeld(machineOf(moved, 'B'), [])).toMatchObject({ otherName: 'A' });
  await deliver(moved, firstHours(2));
  expect(await rowsOf(moved)).toEqual(rowsFor('A', firstHours(2)));
});

test('reports the stored machine name if a listing comes under another name, or a name in another letter case', async () => {
  const fleet = fresh();
  await deliver(machineOf(fleet, 'A'), [FIRST]);
  await deliver({ ...machineOf(fleet, 'A'), listingId: id('44') }, [FIRST + 1]);
  const otherName = async (name: string, byte: string) =>
    (await deliveriesHeld({ ...machineOf(fleet, name), listingId: id(byte) }, [])).otherName;
  expect([await otherName('B', '11'), await otherName('B', '44'), await otherName('a', '77')]).toEqual(['A', 'A', 'A']);
  expect([await otherName('A', '77'), await otherName('B', '77')]).toEqual([null, null]);
});

test("names a delivery's own file while it exists, and then the merged one", async () => {
  const target = machineOf(await filled(4), 'SN-17');
  expect(await deliveryFiles(target, FIRST)).toEqual([periodFileName(FIRST, machineKey('SN-17'))]);
  vi.setSystemTime(Date.now() + REPLACED_MS);
  await maintain(target);
  expect(await deliveryFiles(target, FIRST)).toEqual([...(await logOf(target)).files.keys()]);
});

test("does not list or read the table's files to add a delivery or to check which ones it has", async () => {
  const target = machineOf(await filled(4), 'SN-17');
  const refuse = () => expect.unreachable();
  vi.mocked(folderStore).mockImplementation((path) => ({ ...real.folderStore(path), list: refuse, read: refuse, readRange: refuse }));
  await deliver(target, [FIRST + 4]);
  await maintain(target);
  expect(await deliveriesHeld(target, firstHours(5))).toMatchObject({ held: 5, missing: [] });
});

test('appends an optional column and the check columns, and keeps them through a compaction and a writer that lacks them', async () => {
  const before = machineOf({ ...fresh(), compact: false }, 'A');
  await deliver(before, [FIRST]);
  const checked = { ...before, checkColumns: true };
  const wider = { ...checked, columns: [...listed, { kind: 'number', title: 'power', unit: 'kW', optional: true } as const] };
  for (const target of [checked, wider]) await chooseTable(target, true);
  expect((await logOf(wider)).metaData?.schemaString).toMatch(/"Time_2".*"template_check".*"template_reason".*"power"/);

  const outside = {
    offerId: '1',
    period: FIRST + 1,
    root: id('22'),
    terms: null,
    check: { result: 'outside', reason: 'Too hot.' } as const,
  };
  await addDeliveries(wider, [outside], (_, work) => work(hourOf(FIRST + 1, numbers('power', 'kW', 0, 7n, 8n))));
  await deliver(wider, [FIRST + 2]);
  await deliver(wider, [FIRST + 3], (period) => hourOf(period, numbers('flow', 'kW', 0, 1n, 2n)));
  const moved = restarted(before);
  await deliver(moved, firstHours(12));
  await maintain(moved);
  expect((await logOf(moved)).files.size).toBe(1);
  const rows = (await readTable(moved.path)).map(({ cells }) => [cells.template_check, cells.template_reason, cells.power]);
  expect([rows.length, rows.filter(([check, , power]) => (check ?? power) !== undefined)]).toEqual([
    24,
    [
      ['outside', 'Too hot.', 7],
      ['outside', 'Too hot.', 8],
    ],
  ]);
});

test("reports whether the table is new, and a machine's last period from other feeds", async () => {
  const target = machineOf(fresh(), 'A');
  expect(await deliveriesHeld(target, [])).toMatchObject({ isNew: true });
  await deliver(target, firstHours(2));
  expect(await deliveriesHeld(target, [])).toMatchObject({ isNew: false, lastOfOtherFeeds: -1 });
  expect(await deliveriesHeld({ ...target, listingId: id('44') }, [])).toMatchObject({ lastOfOtherFeeds: FIRST + 1 });
});

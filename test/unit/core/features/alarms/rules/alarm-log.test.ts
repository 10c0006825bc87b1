/** Tests the rules for alarms, from tables and status messages to announcements. Each list of readings has one for every five minutes. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { alarmChanges, alarmNotice } from '../../../../../../core/features/alarms/messages.ts';
import {
  ALARMS_KEPT,
  acknowledge,
  alarmLogSchema,
  applyContact,
  applyEvidence,
  type Excursion,
  emptyLog,
  endAll,
  markScanned,
  RUNS_MAX,
} from '../../../../../../core/features/alarms/rules/alarm-log.ts';
import { periodEvidence, statusEvidence } from '../../../../../../core/features/alarms/rules/evidence.ts';
import { effectiveLimits, limitsByPosition } from '../../../../../../core/features/alarms/rules/limits.ts';
import type { ColumnStatus } from '../../../../../../core/features/alarms/rules/machine-status.ts';
import { findNews, markAnnounced } from '../../../../../../core/features/alarms/rules/news.ts';
import { SPANS_MAX } from '../../../../../../core/features/alarms/rules/spans.ts';
import type { AlarmStore } from '../../../../../../core/features/alarms/store.ts';
import { describeAlarm } from '../../../../../../core/features/alarms/views.ts';
import type { Template } from '../../../../../../core/features/feeds/rules/template.ts';
import { extremeColumns } from '../../../../../../core/features/feeds/rules/template.ts';
import { FIRST, numbers, times } from '../../../../../kit/tables/delivered-tables.ts';
import { tableOf } from '../../../../../kit/tables/small-table.ts';

const ROW_MS = 300_000;
const oil = { title: 'Oil', unit: 'Cel', kind: 'number' } as const;
const template: Template = {
  name: 'presses',
  columns: [oil, ...extremeColumns(oil)],
  cadence: { periodSeconds: 3600, zone: null, every: { ms: ROW_MS, take: 'mean' } },
  promise: { between: [{ title: 'Oil', low: '0', high: '110' }], minRows: 1, coverage: null, maxGapSeconds: null },
  everyReading: false,
  recordWithinSeconds: null,
};
const at = (row: number) => FIRST * 3_600_000 + row * ROW_MS;
const hourWith = (...first: number[]) => Array.from({ length: 12 }, (_, row) => first[row] ?? 70);

class Machine {
  log = emptyLog;
  #ids = 0;
  readonly rules = { template, limits: effectiveLimits(template), newId: () => String(this.#ids++) };
  readonly events: string[] = [];
  /** The state of each line in the chat, and the time of each notification. */
  readonly chat: string[] = [];
  readonly notifiedMs: number[] = [];

  get alarms() {
    return (this.log.alarms as Excursion[]).toSorted((left, right) => left.startMs - right.startMs);
  }

  async deliver(hour: number, means: number[], maxima = means) {
    const seconds = means.map((_, row) => BigInt(at(12 * hour + row) / 1000));
    const table = tableOf([
      times(0, ...seconds),
      numbers('Oil', 'Cel', 0, ...means.map(BigInt)),
      numbers('Oil max', 'Cel', 0, ...maxima.map(BigInt)),
    ]);
    this.log = applyEvidence(this.log, await periodEvidence(table, FIRST + hour, template, this.rules.limits), this.rules);
  }

  /** Sends a status whose latest row is `row`. */
  report(row: number, value: number, before?: number) {
    const latest: [number, number] = [value, at(row)];
    const other: [number, number] = before === undefined ? latest : [before, at(row - 1)];
    const cells: ColumnStatus = other[0] < value ? [latest, other, latest] : [latest, latest, other];
    this.log = applyEvidence(this.log, statusEvidence([cells, cells], at(row + 1), template, this.rules.limits), this.rules);
  }

  announce(row: number) {
    const news = findNews(this.log, at(row), 3 * ROW_MS);
    this.log = alarmLogSchema.parse(markAnnounced(this.log, news, at(row)));
    this.events.push(...news.map(({ event }) => event));
    const store = { settingsOf: () => ({ limits: [] }) } as unknown as AlarmStore;
    const machine = { name: 'presses', tableId: '0x01', template, machine: 'press' } as const;
    const all = news.map(({ event, alarm }) => ({
      event,
      alarm: describeAlarm(store, machine, alarm),
      customer: 'Acme',
      subscriptionId: '',
    }));
    this.chat.push(...alarmChanges(all, false).map(({ state }) => state));
    if (alarmNotice(all) !== undefined) this.notifiedMs.push(at(row));
    return news.length;
  }

  live(readings: number[], firstRow = 0) {
    for (const [index, value] of readings.entries()) {
      this.report(firstRow + index, value);
      this.announce(firstRow + index + 1);
    }
    return this;
  }

  acknowledge() {
    this.log = { ...this.log, alarms: this.log.alarms.map(acknowledge) };
  }
}

/** Finds the excursions directly in all rows. */
function excursionsIn(readings: number[]) {
  const found: Pick<Excursion, 'kind' | 'startMs' | 'toMs' | 'worst'>[] = [];
  for (const [row, value] of readings.entries()) {
    if (value >= 0 && value <= 110) continue;
    const kind = value < 0 ? 'low' : 'high';
    const worst = { value, atMs: at(row) };
    const last = found.findLast((each) => each.kind === kind && each.toMs > at(row - 3));
    if (last === undefined) found.push({ kind, startMs: at(row), toMs: at(row + 1), worst });
    else Object.assign(last, { toMs: at(row + 1), worst: Math.abs(value) > Math.abs(last.worst.value) ? worst : last.worst });
  }
  return found.map((each) => ({ ...each, state: each.toMs === at(readings.length) ? 'open' : 'ended' }));
}

const readingsOf = (length: number) =>
  fc.array(fc.constantFrom(70, 70, 70, 110, 0, 111, 300, -1, -40), { minLength: length, maxLength: length });

test('any order and repetition of statuses, hours and revisions gives one alarm for each excursion', () => {
  const steps = fc.array(fc.tuple(fc.constantFrom('status', 'status', 'hour', 'draft'), fc.nat(47)), { maxLength: 30, size: 'max' });
  const order = fc.shuffledSubarray([0, 1, 2, 3], { minLength: 4 });
  return fc.assert(
    fc.property(readingsOf(48), readingsOf(12), steps, order, async (readings, draft, messages, hours) => {
      const machine = new Machine();
      const final = new Set<number>();
      const deliver = (hour: number) => machine.deliver(hour, readings.slice(12 * hour, 12 * hour + 12));
      for (const [kind, row] of messages) {
        const hour = Math.floor(row / 12);
        if (kind === 'hour') final.add(hour);
        if (kind === 'status') machine.report(row, readings[row] as number, readings[row - 1]);
        else await (final.has(hour) ? deliver(hour) : machine.deliver(hour, draft));
      }
      for (const hour of hours) if (!final.has(hour)) await deliver(hour);
      expect(machine.alarms.filter(({ state }) => state !== 'withdrawn')).toMatchObject(excursionsIn(readings));
      expect(new Set(machine.alarms.map(({ id }) => id)).size).toBe(machine.alarms.length);
    }),
  );
});

test('each excursion is announced once, although statuses and hours both tell of it', () =>
  fc.assert(
    fc.property(readingsOf(36), async (readings) => {
      const machine = new Machine();
      for (const hour of [0, 1, 2]) {
        const rows = readings.slice(12 * hour, 12 * hour + 12);
        await machine.live(rows, 12 * hour).deliver(hour, rows);
      }
      machine.announce(60);
      expect(machine.events.filter((event) => event === 'raised')).toHaveLength(excursionsIn(readings).length);
      expect(machine.events).not.toContain('withdrawn');
    }),
  ));

test('a value that hovers at its limit is one alarm, and a slower one is announced hourly', () => {
  const hovering = (rows: number) => Array.from({ length: 120 }, (_, row) => (row % rows === 0 ? 111 : 109));
  expect(new Machine().live([...hovering(2), 70, 70, 70]).events).toEqual(['raised', 'ended']);
  const { alarms, notifiedMs, chat } = new Machine().live(hovering(4));
  expect(alarms).toHaveLength(30);
  expect(notifiedMs).toHaveLength(11);
  expect(chat).toEqual(['alarm', 'ended', ...Array(10).fill('alarm')]);
});

test('an excursion just after an announced end is announced at once, although nobody has acknowledged the first', () => {
  const machine = new Machine().live([150, 70, 70, 70, 150]);
  expect(machine.chat).toEqual(['alarm', 'ended', 'alarm']);
  expect(machine.notifiedMs).toEqual([at(1), at(5)]);
});

test('the end of one alarm is followed by the alarms that are still open, without a notification', () => {
  const machine = new Machine().live([150, -9, -9, -9]);
  expect(machine.events).toEqual(['raised', 'raised', 'ended', 'continues']);
  expect(machine.notifiedMs).toEqual([at(1), at(2)]);
});

test("while an alarm is open, the chat's last line is an alarm, and a notification has followed the last all-clear", () => {
  const kinds = fc.constantFrom('live', 'live', 'live', 'live', 'unreported', 'hour', 'draft', 'lost', 'found', 'acknowledge', 'limit');
  const steps = fc.array(fc.tuple(kinds, fc.nat(99)), { maxLength: 70, size: 'max' });
  return fc.assert(
    fc.property(readingsOf(72), readingsOf(12), steps, async (readings, draft, messages) => {
      const machine = new Machine();
      let clearedMs = 0;
      for (const [row, [kind, choice]] of messages.entries()) {
        const hour = choice % Math.max(1, Math.floor(row / 12));
        if (kind === 'hour' && row >= 12) await machine.deliver(hour, readings.slice(12 * hour, 12 * hour + 12));
        if (kind === 'draft' && row >= 12) await machine.deliver(hour, draft);
        if (kind === 'acknowledge') machine.acknowledge();
        if (kind === 'limit') machine.rules.limits = effectiveLimits(template, [{ column: 'Oil', low: 0, high: 110 + (choice % 2) }]);
        if (kind === 'lost' || kind === 'found') {
          const loss = kind === 'lost' ? ({ cause: 'silent', startMs: at(row) } as const) : null;
          machine.log = applyContact(machine.log, loss, at(row), machine.rules.newId);
        }
        if (kind === 'live') machine.report(row, readings[row] as number, readings[row - 1]);
        machine.announce(row + 1);

        const open = machine.log.alarms.filter(({ state }) => state === 'open');
        if (open.length > 0) expect(machine.chat.at(-1)).toBe('alarm');
        else if (machine.chat.at(-1) !== 'alarm') clearedMs = at(row + 1);
        if (open.some(({ isAcknowledged }) => !isAcknowledged)) expect(machine.notifiedMs.at(-1)).toBeGreaterThan(clearedMs);
      }
      machine.log = endAll(machine.log, at(72));
      machine.announce(99);
      expect(machine.log.alarms.filter(({ announced }) => announced !== 'ended' && announced !== 'withdrawn')).toEqual(
        machine.log.alarms.filter(({ state, announcedMs }) => state === 'withdrawn' && announcedMs === null),
      );
    }),
  );
});

test('300 after 111 is announced at once, in the same excursion or in the next', () => {
  expect(new Machine().live([111, 115, 300, 301]).events).toEqual(['raised', 'worse']);
  expect(new Machine().live([111, 70, 70, 70, 300]).events).toEqual(['raised', 'ended', 'raised']);
});

test('an acknowledgement covers neither a clearly worse value nor a later excursion', () => {
  const machine = new Machine().live([111]);
  machine.acknowledge();
  expect(machine.live([112], 1).alarms).toMatchObject([{ isAcknowledged: true }]);
  expect(machine.live([300], 2).alarms).toMatchObject([{ isAcknowledged: false }]);
  machine.acknowledge();
  expect(machine.live([70, 70, 70, 111], 3).events).toEqual(['raised', 'worse', 'ended', 'raised']);
});

test('an open alarm continues after the maker has missed some hours', async () => {
  const machine = new Machine().live([150]).live([150], 38);
  for (const hour of [0, 1, 2]) {
    await machine.deliver(hour, Array(12).fill(150));
    machine.announce(39);
  }
  expect(machine.events).toEqual(['raised']);
});

test('a peak in the maximum alone is an alarm, which a corrected hour withdraws', async () => {
  const machine = new Machine();
  await machine.deliver(0, hourWith(81), hourWith(200));
  machine.announce(12);
  await machine.deliver(0, hourWith());
  expect(machine.live([200]).alarms).toMatchObject([{ column: 'Oil', worst: { value: 200 }, state: 'withdrawn' }]);
  expect(machine.events).toEqual(['raised', 'withdrawn']);
});

test('a month of past hours is announced once, and does not hold back a present alarm', async () => {
  const machine = new Machine();
  let rounds = 0;
  for (let hour = 0; hour < 720; hour += 2) {
    await machine.deliver(hour, hourWith(120, -9));
    if (hour % 20 === 0 && machine.announce(9000) > 0) rounds++;
  }
  expect(rounds).toBe(1);
  expect(machine.log.alarms).toHaveLength(ALARMS_KEPT + 2);
  expect(machine.live([111], 9000).events).toEqual(['raised', 'raised', 'raised']);
});

test('an endless excursion and scattered periods take bounded space, and corrections still withdraw the alarm', async () => {
  const machine = new Machine();
  for (let hour = 0; hour < 40; hour++) await machine.deliver(hour, Array(12).fill(170));
  expect(machine.alarms.map(({ spans }) => spans.length)).toEqual([SPANS_MAX]);
  for (let hour = 0; hour < 40; hour++) await machine.deliver(hour, hourWith());
  expect(machine.alarms).toMatchObject([{ state: 'withdrawn' }]);
  const scattered = Array.from({ length: 999 }, (_, index) => 2 * index);
  expect(markScanned(emptyLog, scattered).scanned).toHaveLength(RUNS_MAX);
});

test('a status counts only with past values of the right kind, and may have fewer or more columns than the template', () => {
  const cells = (row: number): ColumnStatus => [
    [300, at(row)],
    [300, at(row)],
    [300, at(row)],
  ];
  const read = (...columns: ColumnStatus[]) => statusEvidence(columns, at(10), template, effectiveLimits(template));
  expect(read(null, cells(11), [['hot', at(9)]], cells(9))).toMatchObject({ samples: [], outside: [] });
  expect(read(cells(0)).samples).toMatchObject([{ position: 0, value: 300 }]);
});

test("a machine's limit overrides its fleet's, covers the extremes, and ends the alarm for the earlier limit", async () => {
  const machine = new Machine().live([115]);
  machine.rules.limits = effectiveLimits(template, [{ column: 'Oil', low: 5, high: 90 }], [{ column: 'Oil', low: null, high: 120 }]);
  expect(limitsByPosition(machine.rules.limits)).toEqual([0, 1, 2].map((column) => ({ column, low: null, high: 120 })));
  await machine.deliver(0, hourWith(115, -5));
  expect(machine.alarms).toMatchObject([{ limit: 110, state: 'ended' }]);
});

test('a late hour enters the trend, and leaves the latest value', async () => {
  const machine = new Machine().live([90], 24);
  await machine.deliver(0, hourWith(82));
  expect(machine.log.latest[0]).toMatchObject({ value: 90, atMs: at(24), trend: [...Array(21).fill(null), 71, null, 90] });
});

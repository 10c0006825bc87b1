/** Sends several sensors on one topic into a real journal, in generated shapes, with reordering, duplicates and restarts. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { messageJournal, minuteMs } from '../kit/sources/message-journal.ts';

type Part = Record<string, unknown>;
interface Parts {
  readonly label: Part;
  readonly time: Part;
  readonly value: Part;
}

const capital = (word: string) => word.charAt(0).toUpperCase() + word.slice(1);
const spellings: ((args: string[]) => string)[] = [
  (args) => args.join('_'),
  (args) => args.join('-').toUpperCase(),
  (args) => args.map(capital).join(''),
  (args) => args.map((word, at) => (at === 0 ? word : capital(word))).join(''),
];
const flat = ({ label, time, value }: Parts) => ({ ...label, ...time, ...value });
/** A layout makes messages of the readings that are sent together. */
const layouts: ((readings: Parts[]) => unknown[])[] = [
  (readings) => readings.map(flat),
  (readings) => readings.map(({ label, time, value }) => ({ tags: { host: 'gw', ...label }, fields: value, ...time })),
  (readings) => readings.map(({ label, time, value }) => ({ header: { ...label, ...time }, ...value })),
  (readings) => readings.map(({ label, time, value }) => ({ ...time, items: [{ ...label, ...value }] })),
  (readings) => [readings.map(flat)],
  (readings) => [{ data: { rows: readings.map(flat) } }],
];
const times: ((ms: number) => unknown)[] = [
  (ms) => ms,
  (ms) => ms / 1000,
  (ms) => new Date(ms).toISOString(),
  (ms) => ({ seconds: ms / 1000, nanos: 0 }),
];
const SURE_LABELS = ['device id', 'slave id', 'meter no', 'data set writer id', 'channel', 'sensor name', 'variable'];

const shapes = fc.record({
  spelling: fc.constantFrom(...spellings),
  layout: fc.constantFrom(...layouts),
  timeOf: fc.constantFrom(...times),
  label: fc.constantFrom(...SURE_LABELS, 'room', 'pump id', 'mess stelle'),
  time: fc.constantFrom('time stamp', 'ts', 'source timestamp', 'measured at', 'acquisition time'),
  value: fc.constantFrom('value', 'val', 'measurement value'),
  quality: fc.constantFrom<[string, unknown, unknown]>(
    ['quality', 'Good', 'Stale'],
    ['status code', { Code: 0 }, { Code: 0x808c0000 }],
    ['is valid', true, false],
    ['quality code', 192, 24],
  ),
});
/** Readings are drawn with repeats and in any order. */
const rounds = fc.array(
  fc.record({
    readings: fc.array(fc.record({ sensor: fc.nat(3), minute: fc.nat(7) }), { minLength: 1, maxLength: 6 }),
    restarts: fc.boolean(),
  }),
  { minLength: 2, maxLength: 4 },
);

/** The value shows its sensor and its minute. No other field has a fraction. */
const valueFor = (sensor: number, minute: number) => 100 * sensor + minute + 0.5;
const isBad = (value: number) => Math.floor(value) % 7 === 3;
const unitFor = (sensor: number) => (sensor === 3 ? 'bar' : 'kW');

test('each reading has the right sensor, value, unit and time, or is set aside with its reason', async () => {
  const property = fc.property(shapes, rounds, async (shape, all) => {
    const key = (name: string) => shape.spelling(name.split(' '));
    const [quality, good, bad] = shape.quality;
    const journal = messageJournal();
    const sent = new Set<number>();
    for (const { readings, restarts } of all) {
      const parts = readings.map(({ sensor, minute }) => {
        const value = valueFor(sensor, minute);
        sent.add(value);
        return {
          label: { [key(shape.label)]: `S${sensor}` },
          time: { [key(shape.time)]: shape.timeOf(minuteMs(minute)) },
          value: { [key(shape.value)]: value, [key('unit')]: unitFor(sensor), [key(quality)]: isBad(value) ? bad : good },
        };
      });
      await journal.send('m', ...shape.layout(parts));
      if (restarts) journal.restart();
    }

    const { values, times, units, problems } = await journal.read();
    const sensors: number[] = [];
    for (const [name, stored] of Object.entries(values)) {
      const measured = stored.filter((value): value is number => typeof value === 'number' && !Number.isInteger(value));
      if (measured[0] === undefined) continue;
      const sensor = Math.floor(measured[0] / 100);
      sensors.push(sensor);
      expect(stored).toEqual(times[name]?.map((ms) => valueFor(sensor, (ms - minuteMs(0)) / 60_000)));
      expect(units[name]).toBe(unitFor(sensor));
      expect(measured.filter(isBad)).toEqual([]);
      for (const value of measured) sent.delete(value);
    }
    const missing = Object.groupBy(sent, (value) => (isBad(value) ? 'bad' : 'good'));
    const count = (pattern: RegExp) => problems.reduce((sum, each) => sum + (pattern.test(each.code) ? each.count : 0), 0);
    expect(count(/unclear-sensor/)).toBeGreaterThanOrEqual(missing.good?.length ?? 0);
    expect(count(/quality|unclear-sensor/)).toBeGreaterThanOrEqual(sent.size);
    if (SURE_LABELS.includes(shape.label)) {
      expect(missing.good).toBeUndefined();
      expect(sensors).toEqual([...new Set(sensors)]);
    }
  });
  await fc.assert(property, { numRuns: 120, endOnFailure: true });
}, 120_000);

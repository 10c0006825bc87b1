/** One generated plant arrives as messages, as a long file, as a wide file and as one file for each tag. All must give its readings. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { folderJournal } from '../kit/sources/folder-journal.ts';
import { messageJournal, minuteMs, type readingsIn } from '../kit/sources/message-journal.ts';

const PLANTS = 30;
const MINUTES = 12;
const quantities = [
  { tag: 'heat', unit: '°C' },
  { tag: 'pressure', unit: 'bar' },
  { tag: 'power', unit: 'kW' },
];
const plants = fc.record({
  machines: fc.constantFrom(['press1', 'press2'], ['north', 'south', 'west'], ['M-01', 'M-02']),
  tags: fc.shuffledSubarray(quantities, { minLength: 2 }),
  names: fc.record({
    time: fc.constantFrom('time', 'Timestamp', 'DateTime', 'ts'),
    machine: fc.constantFrom('machine', 'deviceId', 'Asset', 'machine_name', 'Maschine', 'equipment', 'line'),
    tag: fc.constantFrom('tag', 'TagName', 'metric', 'variable', 'signal'),
    value: fc.constantFrom('value', 'Value', 'Wert', 'val'),
    unit: fc.constantFrom('unit', 'Units', 'uom', 'Einheit'),
    quality: fc.constantFrom('quality', 'OPCQuality', 'Quality', 'status', 'qc'),
  }),
  codes: fc.constantFrom<(string | number)[]>(
    [192, 24],
    [192, 0],
    ['Good', 'Stale'],
    ['GOOD', 'Uncertain'],
    ['ok', 'BadCommFailure'],
    ['Good', 'K7'],
  ),
  delimiter: fc.constantFrom(',', ';', '\t'),
  staggerMs: fc.constantFrom(0, 0, 7000),
  /** 0 is a gap, and 1 a bad value. */
  fates: fc.array(fc.noBias(fc.nat(7)), { minLength: 9 * MINUTES, maxLength: 9 * MINUTES }),
  /** The source first sees only this many rows of each file. */
  firstRows: fc.integer({ min: 1, max: 8 }),
});
type Plant = typeof plants extends fc.Arbitrary<infer Value> ? Value : never;
type Sample = ReturnType<typeof samplesOf>[number];
type Read = Awaited<ReturnType<typeof readingsIn>>;
type Rows = (string | number)[][];

/** The thousands of a good value say whose it is. A bad value is 0.25. */
function samplesOf({ machines, tags, fates, codes, staggerMs }: Plant) {
  const sensors = machines.flatMap((machine, index) => tags.map((tag) => ({ ...tag, machine, delayMs: index * staggerMs })));
  return [...Array(MINUTES).keys()].flatMap((minute) =>
    sensors.flatMap((each, sensor) => {
      const fate = minute === 0 ? 2 : fates[9 * minute + sensor];
      const isBad = fate === 1;
      const ms = minuteMs(minute) + each.delayMs;
      // Beside an unknown code, only a placeholder is no reading.
      const badValue = codes[1] === 'K7' ? -9999 : 0.25;
      const value = isBad ? badValue : 1000 * (sensor + 1) + minute + 0.5;
      return fate === 0 ? [] : { ...each, sensor, ms, time: new Date(ms).toISOString(), isBad, value, quality: codes[Number(isBad)] ?? '' };
    }),
  );
}

const fields = ['time', 'machine', 'tag', 'value', 'unit', 'quality'] as const;
const groups = (samples: readonly Sample[], keyOf: (sample: Sample) => unknown) =>
  [...Map.groupBy(samples, keyOf).values()] as [Sample, ...Sample[]][];

async function asMessages({ names }: Plant, samples: Sample[]) {
  const journal = messageJournal();
  await journal.send('plant', ...samples.map((sample) => Object.fromEntries(fields.map((field) => [names[field], sample[field]]))));
  const read = await journal.read();
  return { read, isAsked: read.questions.length > 0 };
}

/** Nothing in a file for one tag can say that it is no correction, so that question is answered. */
async function asFiles({ delimiter, firstRows }: Plant, files: readonly (readonly [name: string, rows: Rows])[]) {
  const folder = folderJournal();
  const textOf = (cell: string | number) => (typeof cell === 'number' && delimiter === ';' ? String(cell).replace('.', ',') : cell);
  const lineOf = (row: Rows[number]) => `${row.map(textOf).join(delimiter)}\n`;
  const part = (from: number, to?: number) =>
    Object.fromEntries(files.map(([name, rows]) => [name, rows.slice(from, to).map(lineOf).join('')]));
  await folder.add(part(0, 1 + firstRows));
  let read = await folder.add(part(1 + firstRows));
  if (read.open.some(({ code }) => code === 'same-stretch' || code === 'other-name')) read = await folder.answer('split');
  if (read.error !== null) expect(read.error).toMatchObject({ code: 'IMPORT_NEEDS_OWNER' });
  return { read, isAsked: read.error !== null || read.open.length > 0 };
}

function asLongFile(plant: Plant, samples: Sample[]) {
  return asFiles(plant, [['plant.csv', [plant.names, ...samples].map((row) => fields.map((field) => row[field]))]]);
}

function asWideFile(plant: Plant, samples: Sample[]) {
  const { names, tags } = plant;
  const header = [names.time, names.machine, ...tags.flatMap(({ tag, unit }) => [`${tag} [${unit}]`, `${tag}_${names.quality}`])];
  const rows = groups(samples, ({ ms, machine }) => `${ms} ${machine}`).map((group) => {
    const cells = tags.map(({ tag }) => group.find((sample) => sample.tag === tag));
    return [group[0].time, group[0].machine, ...cells.flatMap((sample) => [sample?.value ?? '', sample?.quality ?? ''])];
  });
  return asFiles(plant, [['plant.csv', [header, ...rows]]]);
}

function asTagFiles(plant: Plant, samples: Sample[]) {
  const files = groups(samples, ({ sensor }) => sensor).map((group) => {
    const rows = [plant.names, ...group].map(({ time, value, unit, quality }) => [time, value, unit, quality]);
    return [`${group[0].machine}_${group[0].tag}.csv`, rows] as const;
  });
  return asFiles(plant, files);
}

/** Returns the readings of each series of measurements. Codes are whole numbers or texts. */
function measured({ values, times, units }: Read): string[][] {
  return Object.entries(values)
    .filter(([, all]) => all.some((value) => typeof value === 'number' && !Number.isInteger(value)))
    .map(([name, all]) => all.map((value, at) => `${times[name]?.[at]} ${value} ${units[name]}`));
}

test.each([
  ['messages', asMessages],
  ['a long file', asLongFile],
  ['a wide file', asWideFile],
  ['one file for each tag', asTagFiles],
])('a plant gives its readings or a question as %s, and questions are the minority', { timeout: 300_000 }, async (_, send) => {
  let asked = 0;
  const property = fc.property(plants, async (plant) => {
    const samples = samplesOf(plant);
    const good = groups(
      samples.filter(({ isBad }) => !isBad),
      ({ sensor }) => sensor,
    );
    const expected = good.map((group) => group.map(({ ms, value, unit }) => `${ms} ${value} ${unit}`));
    const { read, isAsked } = await send(plant, samples);
    const found = measured(read);
    // Even while a question is open, a series has only good readings of one sensor.
    expect(found.filter((series) => !expected.some((own) => series.every((reading) => own.includes(reading))))).toEqual([]);
    if (isAsked) asked++;
    else expect(found).toEqual(expect.arrayContaining(expected));
  });
  await fc.assert(property, { numRuns: PLANTS, endOnFailure: true });
  expect(asked).toBeLessThan(PLANTS / 3);
});

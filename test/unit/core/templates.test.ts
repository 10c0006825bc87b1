/** Tests templates: their files, the feeds that are made from them, and the listings that they refuse. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { english } from '../../../core/base/sentence.ts';
import type { JournalReader, Series } from '../../../core/dataset/readings/readings.ts';
import { takes } from '../../../core/dataset/table/cut-choice.ts';
import { type FeedChoice, settingsForTemplate, templateChoice, unpromisedChoice } from '../../../core/features/feeds/operations/feeds.ts';
import {
  misfitOf,
  readTemplate,
  type Shaped,
  shapeMisfitOf,
  sharedColumnCount,
  type Template,
  type TemplateColumn,
  templateOf,
  templateText,
} from '../../../core/features/feeds/rules/template.ts';
import { matchSeries, seriesFit, seriesLike, suggestedSeries } from '../../../core/features/feeds/rules/template-series.ts';
import { listedTakes } from '../../../core/features/feeds/selling/listing.ts';
import { planFeed } from '../../../core/features/feeds/selling/plan.ts';
import { absentColumns } from '../../../core/features/listings/rules/column-notes.ts';
import { presses } from '../../kit/feeds/templates.ts';

const NOW_MS = Date.UTC(2027, 0, 5, 12);

function machine(intervalMs = 10_000, unit: string | null = '°C'): JournalReader {
  const series: Series[] = [
    { name: 'a', kind: 'number', unit },
    { name: 'b', kind: 'number', unit: null },
    { name: 'c', kind: 'text', unit: null },
  ];
  const times = Array.from({ length: 10 }, (_, step) => NOW_MS - (9 - step) * intervalMs);
  return {
    series: async () => series.map((each) => ({ ...each, readings: 10, firstMs: times[0] as number, lastMs: NOW_MS, last: '1' })),
    arrivals: async () => ({ cursor: 0, minutes: [] }),
    read: async (names, fromMs, toMs) => {
      const found = times.filter((ms) => ms >= fromMs && ms < toMs);
      const timesNs = BigInt64Array.from(found, (ms) => BigInt(ms) * 1_000_000n);
      return names.map((name) => ({ name, timesNs, values: found.map((_, step) => (name === 'c' ? 'on' : step + 0.5)) }));
    },
  };
}

const columnsWith = (first: Partial<FeedChoice['columns'][number]> = {}) => [
  { series: 'a', title: 'Temperature', ...first },
  { series: 'b', title: 'Strokes' },
  { series: 'c', title: 'State' },
];

async function listingOf(template: Template, changes: Partial<FeedChoice> = {}, journal = machine()): Promise<Shaped> {
  const own = { name: 'press', source: 'plant', price: '1', admits: 'link', pseudonymIndex: 0 } as const;
  const choice = { ...own, columns: columnsWith(), ...templateChoice(template), ...settingsForTemplate(template, {}), ...changes };
  const plan = await planFeed(journal, choice, NOW_MS);
  const { cadence, firstPeriod } = plan;
  const { recordWithinSeconds } = choice;
  return { ...plan.promised, feed: { cadence, firstPeriod, ...listedTakes(plan), ...(recordWithinSeconds && { recordWithinSeconds }) } };
}

test('the model fits its template, and so does a feed that is made from the file', async () => {
  const take = fc.constantFrom(...takes);
  const models = fc.record({
    every: fc.option(fc.record({ ms: fc.constantFrom(1000, 60_000), take }), { nil: undefined, freq: 2 }),
    between: fc.subarray([...presses.promise.between, { title: 'strokes', low: '-0.50', high: '7' }]),
    minRows: fc.integer({ min: 1, max: 15 }),
    coverage: fc.option(fc.double({ min: 1, max: 95, noNaN: true })),
    maxGapSeconds: fc.option(fc.integer({ min: 60, max: 899 })),
    checkOnDelivery: fc.boolean(),
    recordWithinSeconds: fc.constantFrom(undefined, 600, 7200),
  });
  const periods = fc.constantFrom({ periodSeconds: 900 }, { periodSeconds: 86_400, zone: 'Europe/Berlin' });
  await fc.assert(
    fc.property(models, periods, fc.constantFrom(500, 9990, 10_000, 10_100), async (choice, period, ownMs) => {
      const model = await listingOf(presses, { ...choice, ...period, template: undefined, graceSeconds: 0, waitSeconds: 0 });
      const template = readTemplate(templateText(templateOf('presses', model)));
      expect(misfitOf(template, model)).toBeNull();
      expect(misfitOf(template, await listingOf(template, {}, machine(ownMs)))).toBeNull();
    }),
  );
});

test('a template takes only the shape from its model', async () => {
  const model = await listingOf(presses);
  const whole = { ...model, title: 'Plant 4', price: '7', feed: model.feed && { ...model.feed, hours: { zone: 'Asia/Tokyo' } } };
  expect(templateOf('presses', whole)).toEqual(presses);
  expect(() => templateOf('presses', { ...model, feed: null })).toThrow('not a feed');
});

test.each([
  ['not a template', /^.*$/s, 'null'],
  ['not a template', '{', `{${' '.repeat(65_536)}`],
  ['newer version', 'template-2', 'template-3'],
  ['cannot set "price"', '{', '{"price":"0",'],
  ['cannot set "series"', '"title"', '"series":"recipe","title"'],
  ['"name"', 'presses', 'a\\nb'],
  ['"columns.1.title"', 'Strokes', 'Str\\u202eokes'],
  ['two columns', 'Strokes', 'temperature'],
  ['two columns', 'Strokes', 'Time'],
  ['"columns.0.unit"', 'number', 'text'],
  ['"columns.0.intervalMs"', /,\s+"intervalMs": 60000/g, ''],
  ['"cadence.periodSeconds"', '3600', '7'],
  ['"cadence.zone"', /3600,\s+"zone": null/, '86400,"zone":"UTC"'],
  ['write the unit "°C" as "Cel"', 'Cel', '°C'],
  ['"promise.between.0"', '90.5', '-1'],
  ['"promise.between.0"', 'Temperature', 'Heat'],
  ['"promise.between.0.high"', '90.5', '1e999'],
  ['"promise.minRows"', '54', '61'],
  ['"recordWithinSeconds"', '1800', '0'],
])('refuses a file: %s', (words, part, replacement) => {
  expect(() => readTemplate(templateText(presses).replace(part, replacement))).toThrow(words);
});

test.each<[string | null, string | RegExp, string]>([
  [null, '"90.5"', '"80"'],
  [null, '1800', '900'],
  [null, '"kind":"text"}', '"kind":"text"},{"title":"More","unit":"","kind":"number"}'],
  ['periods of 15min', '3600', '900'],
  ['a row every 1s', '"ms":60000', '"ms":1000'],
  ['lacks the column "State"', /,\{"title":"State".*?\}/g, ''],
  ['"Hits" where the template has "Strokes"', 'Strokes', 'Hits'],
  ['numbers in °F, but the template has numbers in °C', 'Cel', '[degF]'],
  ['numbers without a unit, but the template has texts', '"text"', '"number"'],
  ['the method "max"', '"last"', '"max"'],
  ['between 0 and 90.5', '"90.5"', '"90.50000000000000001"'],
  ['between 0 and 90.5', '"Cel","claims"', '"K","claims"'],
  ['between 0 and 90.5', '"asks":"Temperature"', '"asks":"Strokes"'],
  ['54 values of "Temperature"', '"54"', '"1"'],
  ['54 rows', '"54"},{"fact":"longestGap"', '"1"},{"fact":"longestGap"'],
  ['no gap is longer than 5min', '"300"', '"301"'],
  ['no gap is longer than 5min', '"3300"', '"1"'],
  ['a proof of every reading', 'true', 'false'],
  ['within 30min', '1800', '1801'],
])('compares an edited listing: %s', async (words, part, replacement) => {
  const json = JSON.stringify(await listingOf(presses));
  expect(json).toMatch(part);
  const misfit = misfitOf(presses, JSON.parse(json.replaceAll(part, replacement)));
  expect(misfit && english(misfit)).toEqual(words && expect.stringContaining(words));
});

test.each<[string, Partial<FeedChoice>, JournalReader]>([
  ['has numbers in °F, and not numbers in °C', { columns: columnsWith({ unit: '°C' }) }, machine(1000, '°F')],
  ['or a difference of temperatures', { columns: columnsWith({ unit: 'K' }) }, machine(1000, null)],
  ['numbers in bar, but', { columns: columnsWith({ unit: 'bar' }) }, machine(1000, null)],
  ['needs a series', { columns: columnsWith({ series: null }) }, machine()],
  ['does not show that "a" has numbers in °C', {}, machine(1000, null)],
  ['about 30 values in a period, but the template asks for 54', {}, machine(120_000)],
  ['lacks the column', { columns: columnsWith().slice(0, 2) }, machine()],
  ['a proof of every reading', { checkOnDelivery: true }, machine()],
])('refuses a feed: %s', async (words, changes, journal) => {
  await expect(listingOf(presses, changes, journal)).rejects.toThrow(words);
});

test('a source without readings gets the kinds and the counts of the template', async () => {
  const listing = await listingOf(presses, { columns: columnsWith({ unit: 'degC' }) }, { ...machine(), series: async () => [] });
  expect(templateOf('presses', listing)).toEqual(presses);
});

test.each([
  ['degC', 'Cel', 'fits'],
  ['dm3', 'L', 'fits'],
  [null, '', 'fits'],
  [null, 'bar', 'unsure'],
  ['Hübe', '', 'unsure'],
  ['g', 'g', 'unsure'],
  ['mbar', 'bar', 'converts'],
  ['psig', 'barg', 'converts'],
  ['psig', 'bar', 'differs'],
  ['bar', 'barg', 'differs'],
  ['Nm', 'kJ', 'differs'],
  ['%', '', 'differs'],
  ['gal', 'L', 'unsure'],
  ['°F', 'Cel', 'converts'],
  ['°F', 'K', 'difference'],
  ['bar', '', 'differs'],
])('a series in %s for a column in "%s" %s', (stated, unit, fit) => {
  expect(seriesFit({ title: 'Weight', unit, kind: 'number' }, { name: 'a', kind: 'number', unit: stated })).toBe(fit);
});

test('suggests a series only if no other resembles the column as much', () => {
  const all = ['oil.temperature', 'room.temperature', 'press.strokeCount', 'state'].map((name) => ({
    name,
    kind: 'number' as const,
    unit: null,
  }));
  expect(suggestedSeries(presses.columns, all).map((series) => series?.name)).toEqual([undefined, 'press.strokeCount', undefined]);
});

const named = (name: string, unit: string | null = null): Series => ({ name, kind: 'number', unit });

test('suggests the series with the same unit before one that needs a conversion', () => {
  const all = [named('us.temperature', '°F'), named('eu.temperature', '°C')];
  expect(suggestedSeries(presses.columns, all)[0]).toBe(all[1]);
  expect(suggestedSeries(presses.columns, all.slice(0, 1))[0]).toBe(all[0]);
});

test.each([
  ['press1 temp1', 'press2', 'press2 temp1'],
  ['press1 temp1', 'Press 2', 'press2 temp1'],
  ['hall/p1/heat', 'Press 02', 'hall/p2/heat'],
  ['north.heat', 'South', 'south.heat'],
  ['heat', 'Lathe', 'heat'],
  ['press1 temp1', 'press9', undefined],
])('after %s, the machine %s gets %s', (model, machine, expected) => {
  const unused = ['press1 temp2', 'press2 temp1', 'press3 temp1', 'hall/p2/heat', 'hall/p3/heat', 'south.heat', 'heat'];
  const suggested = seriesLike(
    presses.columns,
    [model, null],
    machine,
    unused.map((name) => named(name)),
  );
  expect(suggested.map((series) => series?.name)).toEqual([expected, undefined, undefined]);
});

test('a temperature that may be a difference is a question', () => {
  const column = { title: 'Spread', unit: 'Cel', kind: 'number' } as const;
  const series = named('a', '°F');
  expect(matchSeries(column, series)).toEqual({ fit: 'difference' });
  expect(seriesFit({ ...column, title: 'Heat' }, named('offset', '°F'))).toBe('difference');
  expect(matchSeries(column, series, { isDifference: false })).toEqual({ fit: 'converts', conversion: { from: '[degF]' } });
  expect(matchSeries(column, series, { isDifference: true })).toMatchObject({ conversion: { isDifference: true } });
  expect(seriesFit({ ...column, unit: 'K' }, named('a'), { unit: '°C', isDifference: false })).toBe('converts');
});

const heat = presses.columns[0] as TemplateColumn;
const withOptionalHeat: Template = { ...presses, columns: [{ ...heat, optional: true }, ...presses.columns.slice(1)] };
const wider: Template = { ...presses, columns: [...presses.columns, { ...heat, title: 'Oil', optional: true }] };

test('reads a template of the first format, and one with an optional column', () => {
  expect(readTemplate(templateText(presses).replace('template-2', 'template-1'))).toEqual(presses);
  expect(readTemplate(templateText(wider))).toEqual(wider);
});

test('an absent column keeps its position, has no condition, and fits only if it is optional', async () => {
  const listing = await listingOf(withOptionalHeat, { columns: columnsWith({ series: null }) });
  expect(listing.columns.map(({ title }) => title)).toEqual(['time', 'Temperature', 'Strokes', 'State']);
  expect([absentColumns(listing), listing.conditions.slots.map(({ asks }) => asks)]).toEqual([['Temperature'], ['time', 'Strokes']]);
  expect(misfitOf(withOptionalHeat, listing)).toBeNull();
  expect(english(shapeMisfitOf(presses, listing) ?? '')).toContain('lacks the column "Temperature"');
  expect(templateOf('presses', listing).columns[0]).toMatchObject({ optional: true });
});

test('a feed still fits after an optional column is appended, also with a column of its own in that place', async () => {
  const listing = await listingOf(presses);
  const longer = { ...listing, columns: [...listing.columns, { title: 'More', unit: '', kind: 'text' as const }] };
  expect([misfitOf(wider, listing), misfitOf(wider, longer), sharedColumnCount(wider, longer.columns)]).toEqual([null, null, 3]);
});

test('a feed without conditions has the shape of its template, but does not keep its promise', async () => {
  const choice = { ...unpromisedChoice(presses), unpromised: { gapWaitSeconds: 60 } };
  const listing = await listingOf(presses, choice, machine(120_000));
  expect(listing.conditions.slots).toMatchObject([{ kind: 'time', claims: [{ atLeast: '1' }] }]);
  expect(shapeMisfitOf(presses, listing)).toBeNull();
  expect(misfitOf(presses, listing)).not.toBeNull();
});

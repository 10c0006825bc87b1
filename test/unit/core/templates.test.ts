/** Tests templates: their files, the feeds that are made from them, and the listings that they refuse. */
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { english } from '../../../core/base/sentence.ts';
import type { JournalReader, Series } from '../../../core/dataset/readings/readings.ts';
import { takes } from '../../../core/dataset/table/cut-choice.ts';
import { type FeedChoice, settingsUnder, templateChoice } from '../../../core/operations/feeds.ts';
import { listedTakes } from '../../../core/services/member/selling/feeds/listing.ts';
import { planFeed } from '../../../core/services/member/selling/feeds/plan.ts';
import { misfitOf, readTemplate, type Shaped, type Template, templateOf, templateText } from '../../../core/sharing/listings/template.ts';
import { seriesFit, suggestedSeries } from '../../../core/sharing/listings/template-series.ts';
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
  const choice = { ...own, columns: columnsWith(), ...templateChoice(template), ...settingsUnder(template, {}), ...changes };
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
    fc.asyncProperty(models, periods, fc.constantFrom(500, 9990, 10_000, 10_100), async (choice, period, ownMs) => {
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
  ['newer version', 'template-1', 'template-2'],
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
  ['the rule "max"', '"last"', '"max"'],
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
  ['numbers in °F, but the column "Temperature" needs numbers in °C', { columns: columnsWith({ unit: '°C' }) }, machine(1000, '°F')],
  ['numbers in K, but', { columns: columnsWith({ unit: 'K' }) }, machine(1000, null)],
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
  ['mbar', 'bar', 'differs'],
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

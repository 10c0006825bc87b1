import { expect, test } from 'vitest';
import { type MadeTable, readableTable, tableOfReadings } from '../../../core/dataset/readings/table-of-readings.ts';
import { readTemplate, type TemplateColumn, templateText } from '../../../core/features/feeds/rules/template.ts';
import { checkTemplate } from '../../../core/features/feeds/rules/template-check.ts';
import { type DraftColumn, draftDefaults, templateOfDraft } from '../../../core/features/feeds/rules/template-draft.ts';
import { likelyUnit } from '../../../core/features/feeds/rules/template-series.ts';
import { listCheckedExtremes, withColumn } from '../../../core/features/fleets/maker/columns.ts';
import { addedRules, type Consent, changesOfMachine } from '../../../core/features/fleets/rules/consent.ts';
import { suggestMatching, withFollowingExtremes } from '../../../core/features/fleets/rules/matching.ts';
import { readOwnTemplate } from '../../../core/features/fleets/rules/own-template.ts';
import { presses } from '../../kit/feeds/templates.ts';

const oil: DraftColumn = { title: 'Oil', unit: '°C', kind: 'measurement', limits: { low: '0', high: '110' } };
const fromColumns = (...columns: DraftColumn[]) => templateOfDraft({ name: 'presses', ...draftDefaults, columns });
const template = fromColumns(oil);

test('seven measurements can have limits and extremes, and an eighth is refused in words', () => {
  const seven = Array.from({ length: 7 }, (_, index) => ({ ...oil, title: `Oil ${index}` }));
  expect(listCheckedExtremes(fromColumns(...seven))).toHaveLength(14);
  expect(() => fromColumns(...seven, oil)).toThrow('at most 7');
});

test.each([
  [{ limits: { low: '5', high: '1' } }, 'lower one first'],
  [{ limits: { low: '', high: '1' } }, 'two numbers'],
  [{ kind: 'text' as const }, 'holds texts'],
  [{ unit: 'g' }, 'can mean'],
])('refuses a column with %j', (change, message) => {
  expect(() => fromColumns({ ...oil, ...change })).toThrow(message);
});

test('an added column gets the rule of its kind, and an existing measurement can get its extremes', () => {
  const takes = (['counter', 'state', 'number'] as const).map(
    (kind) => withColumn(template, { title: 'x', unit: '', kind }).columns[3]?.take,
  );
  expect(takes).toEqual(['last', 'max', undefined]);
  const extremes = { title: 'Oil', unit: '', kind: 'number', withExtremes: true } as const;
  expect(withColumn(fromColumns({ ...oil, withExtremes: false }), extremes)).toEqual(template);
  expect(withColumn(template, extremes)).toBe(template);
});

test("only the maker's own file is read leniently, and a complete file keeps its meaning", () => {
  const columns = [
    { title: 'Oil', unit: '°C' },
    { title: 'Fault', kind: 'state' },
  ];
  const text = JSON.stringify({ format: 'vouchsafe-template-1', columns, promise: { between: [{ title: 'Oil', low: 1e-7, high: 110 }] } });
  expect(readTemplate(templateText(readOwnTemplate(text)))).toMatchObject({
    columns: [{ unit: 'Cel' }, { kind: 'number', take: 'max' }],
    promise: { between: [{ low: '0.0000001', high: '110' }] },
  });
  expect(() => readTemplate(text)).toThrow('missing or invalid');
  expect(() => readOwnTemplate(JSON.stringify({ columns, price: 1 }))).toThrow('cannot set "price"');
  for (const complete of [presses, template]) expect(readOwnTemplate(templateText(complete))).toStrictEqual(complete);
});

test('a peak of five seconds misses the template, except in a fleet of 0.4.0', async () => {
  const values = Array.from({ length: 3600 }, (_, second) => (second < 5 ? 200 : 70));
  const readings = { name: 'oil', values, timesNs: BigInt64Array.from(values, (_, second) => BigInt(second) * 10n ** 9n) };
  const table = readableTable(
    tableOfReadings(template.columns, [readings, readings, readings], { fromMs: 0, ...template.cadence }) as MadeTable,
  );
  expect(await checkTemplate(table, template, 0, [], listCheckedExtremes(template))).toMatchObject({ title: 'Oil max', value: '200' });
  expect(await checkTemplate(table, template, 0, [])).toBeNull();
});

test('a further machine and a correction follow the measurement, and keep a declined extreme empty', () => {
  const choice = (series: string) => [
    { title: 'Oil', series },
    { title: 'Oil max', series },
    { title: 'Oil min', series: null },
  ];
  const all = ['press1.t', 'press2.t'].map((name) => ({ name, kind: 'number' as const, unit: null }));
  const model = { name: 'press1', source: 'hall', columns: choice('press1.t') };
  expect(suggestMatching(template.columns, all, { name: 'press2', source: 'hall' }, [model])).toMatchObject(choice('press2.t'));
  expect(withFollowingExtremes(template, model.columns, [{ title: 'Oil', series: 'new' }])).toEqual(choice('new').slice(0, 2));
});

test.each([changesOfMachine, addedRules])('consent to a mean does not cover the maximum (%#)', (listChanges) => {
  const consent = (...takes: ('mean' | 'max')[]): Consent => {
    const sent = takes.map((take) => ({ series: 't', title: take, every: { ms: 60_000, take }, fromMs: 0 }));
    return { source: 'hall', cadence: template.cadence, terms: null, sent };
  };
  expect(listChanges(consent('mean'), consent('mean', 'max'))).toHaveLength(1);
  expect(listChanges(consent('mean', 'max'), consent('mean', 'max'))).toEqual([]);
});

test.each([
  ['70', undefined],
  ['170', '°F'],
  ['350', 'K'],
  ['9000', undefined],
])('for a range of 0 to 110 °C, the value %s suggests %s', (last, unit) => {
  expect(likelyUnit(template, template.columns[0] as TemplateColumn, { name: 't', kind: 'number', unit: null, last })?.unit).toBe(unit);
});

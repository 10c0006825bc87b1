/** Tests the request form. The form either converts an input exactly, or refuses it and shows an error next to the input's field. */
import { describe, expect, test } from 'vitest';
import { encodeSlots } from '../../../../../core/proofs/conditions/encoding.ts';
import type { FurtherCondition } from '../../../../../core/proofs/conditions/further-conditions.ts';
import { planProofs } from '../../../../../core/proofs/conditions/proof-plan.ts';
import { provingSeconds } from '../../../../../core/proofs/conditions/proving-time.ts';
import type { Requirement } from '../../../../../core/proofs/conditions/requirement.ts';
import { contract } from '../../../../../electron/ipc-contract.ts';
import { decimalMarkOf } from '../../../../../renderer/features/my-requests/decimal-input.ts';
import {
  checkAt,
  emptyDraft,
  emptyNumberColumn,
  type NumberColumnDraft,
  type RequestDraft,
  readDraft,
} from '../../../../../renderer/features/my-requests/request-draft.ts';

const pressure: NumberColumnDraft = { ...emptyNumberColumn(0), name: 'Pressure', unit: 'bar', low: '0', high: '3.5' };
const complete: RequestDraft = { ...emptyDraft(), columns: [pressure], price: '5' };
const adding = (...conditions: FurtherCondition[]) => ({
  columns: [{ ...pressure, added: conditions.map((condition, key) => ({ ...condition, key })) }],
});
const median: FurtherCondition = { kind: 'median', values: { low: '1', high: '2' } };
const healthy: NumberColumnDraft = { ...pressure, isHealthy: true };
const running = { column: 0, above: '0', below: '', share: '' };
const sensors = (count: number) => Array.from({ length: count }, (_, key) => ({ ...pressure, key, name: `Sensor ${key}` }));

test('the decimal mark depends on the language', () => {
  expect([decimalMarkOf('en'), decimalMarkOf('de')]).toEqual(['.', ',']);
});

describe('a draft', () => {
  test('produces a request that the IPC schema accepts, once all fields are filled in', () => {
    const { problems, request, price } = readDraft(complete, '.');
    expect([...problems]).toEqual([]);
    expect(price).toBe(5n * 10n ** 18n);
    expect(contract['requirement.publish'].request.parse(request)).toMatchObject({
      price: '5000000000000000000',
      exclusiveDays: 0,
      words: {
        slots: [
          {
            asks: 'Pressure',
            unit: 'bar',
            claims: [
              { fact: 'least', atLeast: '0' },
              { fact: 'greatest', atMost: '3.5' },
              { fact: 'empty', atMost: '0' },
            ],
          },
        ],
      },
    });
  });

  test('reports every missing field, and still produces a preview', () => {
    const { problems, request, words, sketch } = readDraft(emptyDraft(), '.');
    expect([...problems.keys()].sort()).toEqual(['columns.0.name', 'price']);
    expect([request, words]).toEqual([null, null]);
    expect(sketch.slots).toMatchObject([{ asks: '…', kind: 'number' }]);
  });

  test('produces conditions but no request if only the price is missing', () => {
    const reading = readDraft({ ...complete, price: '' }, '.');
    expect(reading.words).not.toBeNull();
    expect(reading.request).toBeNull();
  });

  test.each<[Partial<RequestDraft>, string, string]>([
    [{ columns: [{ ...pressure, low: '4' }] }, 'columns.0.high', 'order'],
    [{ columns: [{ ...pressure, low: '9007199254740993', high: '9007199254740992' }] }, 'columns.0.high', 'order'],
    [{ columns: [pressure, { ...pressure, key: 1 }] }, 'columns.1.name', 'sameColumn'],
    [{ columns: [{ key: 0, type: 'text', name: 'Site', equals: 'North', share: '101' }] }, 'columns.0.share', 'share'],
    [{ minRows: '0' }, 'minRows', 'whole'],
    [{ price: '0' }, 'price', 'zero'],
    [{ keywords: Array.from({ length: 17 }, (_, index) => `k${index}`).join() }, 'keywords', 'tooManyKeywords'],
    [{ timeUsed: true, from: '2026-02-30' }, 'from', 'nonexistent'],
    [{ timeUsed: true, from: 'soon' }, 'from', 'date'],
    [{ timeUsed: true, to: '03/04/2026' }, 'to', 'ambiguous'],
    [{ columns: [{ ...pressure, high: '1 5' }] }, 'columns.0.high', 'notNumber'],
    [{ price: '1,000' }, 'price', 'ambiguous'],
    [{ timeUsed: true, from: '2026-03-02', to: '2026-03-01' }, 'to', 'order'],
    [{ longestGapMinutes: '0' }, 'longestGapMinutes', 'zero'],
    [adding({ kind: 'flat', values: {} }), 'columns.0.added.0.count', 'empty'],
    [adding({ kind: 'flat', values: { count: '0' } }), 'columns.0.added.0.count', 'whole'],
    [adding({ kind: 'jumps', values: { jumps: '3', step: '-1' } }), 'columns.0.added.0.step', 'range'],
    [adding({ kind: 'above', values: { count: '3', value: '1,000' } }), 'columns.0.added.0.value', 'ambiguous'],
    [adding({ kind: 'below', values: { count: '3', value: '1'.repeat(31) } }), 'columns.0.added.0.value', 'range'],
    [adding({ kind: 'empty', values: { percent: '0.00001' } }), 'columns.0.added.0.percent', 'percent'],
    [adding({ kind: 'percentile', values: { percent: '100', low: '1' } }), 'columns.0.added.0.percent', 'percent'],
    [adding({ kind: 'deviation', values: {} }), 'columns.0.added.0.high', 'noBound'],
    [adding({ kind: 'mean', values: { low: '2', high: '1' } }), 'columns.0.added.0.high', 'order'],
    [adding(...Array(33).fill(median)), 'columns', 'tooManyTests'],
    [adding({ kind: 'hole', values: { duration: 'soon' } }), 'columns.0.added.0.duration', 'duration'],
    [adding({ kind: 'hole', values: { duration: '10' } }), 'columns.0.added.0.duration', 'ambiguous'],
    [adding({ kind: 'straight', values: { count: '1' } }), 'columns.0.added.0.count', 'range'],
    [{ columns: [{ ...pressure, running }] }, 'columns.0.running', 'noTest'],
    [{ columns: [{ ...healthy, running: { ...running, column: 5 } }] }, 'columns.0.running.column', 'noColumn'],
    [{ columns: [{ ...healthy, running: { ...running, above: '' } }] }, 'columns.0.running.below', 'noBound'],
    [{ columns: [{ ...healthy, running: { ...running, share: '101' } }] }, 'columns.0.running.share', 'percent'],
    [{ columns: [{ ...pressure, copiedTests: [{ test: 'healthy', while: { slot: 5, from: '1' } }] }] }, 'columns.0.copied.0', 'noColumn'],
    [{ columns: sensors(32), longestGapMinutes: '5' }, 'columns', 'tooManyColumns'],
    [{ exclusive: true, exclusiveDays: '4000' }, 'exclusiveDays', 'range'],
  ])('a draft with %j has an error in the field %s: %s', (change, path, problem) => {
    const { problems, request } = readDraft({ ...complete, ...change }, '.');
    expect(problems.get(path)).toBe(problem);
    expect(request).toBeNull();
  });

  test('may omit bounds, and converts dates to whole days in UTC', () => {
    const open = { ...pressure, low: '', unit: '°C' };
    const time = { timeUsed: true, from: '2026-03-01', to: '2026-03-02', minSpanDays: '1.5' };
    const { words } = readDraft({ ...complete, columns: [open], ...time }, '.');
    expect(words?.slots).toEqual([
      {
        asks: 'Pressure',
        kind: 'number',
        unit: 'Cel',
        claims: [
          { fact: 'greatest', atMost: '3.5' },
          { fact: 'empty', atMost: '0' },
        ],
      },
      {
        asks: 'time',
        kind: 'time',
        claims: [
          { fact: 'earliest', atLeast: '2026-03-01T00:00:00Z' },
          { fact: 'latest', atMost: '2026-03-02T23:59:59.999Z' },
          { fact: 'span', atLeast: '129600' },
        ],
      },
    ]);
    expect(() => encodeSlots(words as Requirement)).not.toThrow();
  });

  test('offers both meanings of an ambiguous date, and keeps fractions of a second', () => {
    const { suggestions, sketch } = readDraft({ ...complete, timeUsed: true, to: '03/04/2026', longestGapMinutes: '0,005' }, ',');
    expect(suggestions.get('to')).toEqual(['2026-04-03', '2026-03-04']);
    expect(sketch.slots[1]?.claims).toContainEqual({ fact: 'longestGap', atMost: '0.3' });
  });

  test('reads added conditions in the language of the user, and a limit for empty cells replaces "none"', () => {
    const added = adding({ kind: 'flat', values: { count: '1.000', tolerance: '0,05' } }, { kind: 'empty', values: { percent: '2,5 %' } });
    const { request } = readDraft({ ...complete, ...added, longestGapMinutes: '10' }, ',');
    expect(contract['requirement.publish'].request.parse(request).words.slots).toMatchObject([
      {
        claims: [{ fact: 'least' }, { fact: 'greatest' }, { fact: 'emptyPerMillion', atMost: '25000' }],
        tests: [{ test: 'flat', readings: 1000, tolerance: '0.05' }],
      },
      { kind: 'time', claims: [{ fact: 'longestGap', atMost: '600' }] },
    ]);
  });

  test('puts the time of a wide request first, and names the slot of the column that shows whether the machine runs', () => {
    const columns = sensors(9).with(0, { ...healthy, running: { ...running, column: 8, share: '0' } });
    const { words } = readDraft({ ...complete, columns: columns.toSpliced(1, 1), longestGapMinutes: '5' }, '.');
    expect(words?.slots.map(({ asks }) => asks)).toMatchObject({ 0: 'time', 8: 'Sensor 8' });
    expect(words?.slots[1]?.tests).toEqual([{ test: 'healthy', edition: 2, while: { slot: 8, above: '0', share: '0%' } }]);
  });

  test('drops the thresholds of an example when the unit changes', () => {
    const sharpened = { test: { test: 'healthy', band: '0.01' }, unit: 'bar' } as const;
    const testsIn = (unit: string) => readDraft({ ...complete, columns: [{ ...healthy, sharpened, unit }] }, '.').words?.slots[0]?.tests;
    expect([testsIn('bar'), testsIn('kPa')]).toEqual([[sharpened.test], [{ test: 'healthy', edition: 2 }]]);
  });

  test('calls a condition proved only if the plan proves all of it, and never in a ninth column', () => {
    const { columns } = adding({ kind: 'mean', values: { low: '1' } }, { kind: 'flat', values: { count: '60' } }, median);
    const tested = sensors(9).map(({ key, name }) => ({ ...healthy, ...columns[0], key, name, isHealthy: true }));
    const reading = readDraft({ ...complete, columns: tested }, '.');
    const { seconds } = planProofs(reading.sketch, { checkOnDelivery: false, provesTests: false });
    const budgetSeconds = seconds + provingSeconds(10_000, { columns: 0, tests: 2 });
    const plan = planProofs(reading.sketch, { checkOnDelivery: false, budgetSeconds });
    const checksOf = (index: number) =>
      ['healthy', 'added.0', 'added.1', 'added.2'].map((path) => checkAt(reading, plan, `columns.${index}.${path}`));
    expect(checksOf(0)).toEqual(['on-delivery', 'proved', 'proved', 'on-delivery']);
    expect(checksOf(8)).toEqual(Array(4).fill('on-delivery'));
  });

  test('trims and deduplicates keywords', () => {
    const { words } = readDraft({ ...complete, keywords: ' pipeline,Pressure; Pipeline\n\n north ' }, '.');
    expect(words?.keywords).toEqual(['pipeline', 'pressure', 'north']);
  });
});

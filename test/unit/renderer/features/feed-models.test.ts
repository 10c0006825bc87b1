/** Tests what the screens of feeds and subscriptions work out from the user's input. */

import { describe, expect, test } from 'vitest';
import { changedConditions, conditionsDraftOf, parseConditions } from '../../../../renderer/features/feeds/conditions-draft.ts';
import {
  type ColumnDraft,
  columnChoiceOf,
  emptyFeed,
  plannedChoice,
  withRanges,
  withTitles,
} from '../../../../renderer/features/feeds/feed-draft.ts';
import { telegrafConfiguration } from '../../../../renderer/features/feeds/telegraf.ts';
import { typedBound, withBounds } from '../../../../renderer/features/listings/bounds.ts';
import { endOf, typedCoins, typedDay, weiOf } from '../../../../renderer/features/listings/typed.ts';
import { periodsBetween, suggestedBudget } from '../../../../renderer/features/subscriptions/budget.ts';
import { routePart, textOfPart } from '../../../../renderer/model/route-part.ts';

const HOUR_MS = 3_600_000;
const column = (series: string, low = '', high = ''): ColumnDraft => ({ series, kind: 'number', title: '', unit: '', low, high });

describe('the form of a feed', () => {
  const choiceOf = (oil: ColumnDraft, language: string) => plannedChoice({ ...emptyFeed('Press'), columns: [oil] }, language);

  test('reads a range in the user’s language', () => {
    expect(choiceOf(column('oil', '-1,5', '80'), 'de')?.between).toEqual([{ title: 'oil', low: '-1.5', high: '80' }]);
  });

  test('gives no choice while a range is half filled or unclear', () => {
    expect([choiceOf(column('oil', '5'), 'en'), choiceOf(column('oil', '0', '1,000'), 'en')]).toEqual([null, null]);
  });

  test('suggestions keep typed ranges, and fill seven columns at most', () => {
    const columns = [column('typed', '1', '2'), ...[...'abcdefgh'].map((name) => column(name))];
    const suggested = columns.map(({ series }) => ({ title: series, low: '0.5', high: '9' }));
    expect(withRanges(columns, suggested, 'de').map(({ low }) => low)).toEqual(['1', ...Array(6).fill('0,5'), '', '']);
  });
});

describe('the correction of a feed', () => {
  const columns = [...'abcdefghi'].map((title) => ({ series: `press.${title}`, title, unit: '', kind: 'number' as const }));
  const range = (title: string, high = '1.125') => ({ title, low: '-0.5', high });
  const promise = { between: [range('i'), range('b'), range('c')], minRows: 1200, coverage: 97.5, maxGapSeconds: 45 };

  test.each(['en', 'de'])('an untouched form changes nothing in %s', (language) => {
    const draft = conditionsDraftOf({ columns, promise }, language);
    expect(draft.columns.map(({ title }) => title)).toEqual(['b', 'c', 'i']);
    expect(changedConditions(promise, parseConditions(draft, language) ?? expect.unreachable())).toBeNull();
  });

  test('names only what differs', () => {
    const corrected = { ...promise, between: [range('b'), range('c', '9')], maxGapSeconds: null };
    expect(changedConditions(promise, corrected)).toEqual({ between: [range('c', '9')], dropRanges: ['i'], maxGapSeconds: null });
  });
});

describe('the form of a subscription', () => {
  const cadence = { periodSeconds: 3600, zone: null, every: null, firstMs: 10 * HOUR_MS };

  test('counts only periods that the feed has and that end in time', () => {
    expect(periodsBetween(cadence, 0, 12.5 * HOUR_MS)).toBe(2);
    expect(periodsBetween(cadence, 11.5 * HOUR_MS, 13 * HOUR_MS)).toBe(2);
    expect(periodsBetween(cadence, 11.5 * HOUR_MS, 0)).toBe(0);
  });

  test('suggests a budget of at most half the balance, and of at least one period', () => {
    expect([1000n, 100n, 1n, null].map((balance) => suggestedBudget(3n, 24, balance))).toEqual([72n, 48n, 3n, 72n]);
  });

  test('an end includes its whole day, and is shown as that day again', () => {
    expect(endOf('2027-03-28')).toBe(new Date(2027, 2, 29).getTime());
    expect(typedDay(new Date(2027, 2, 29).getTime() - 1)).toBe('2027-03-28');
  });

  test.each(['en', 'de'])('a prefilled amount is read back unchanged in %s', (language) => {
    const amounts = ['0', '1', '1125000000000000000', '2500000000000000000000'];
    expect(amounts.map((wei) => weiOf(typedCoins(wei, language), language))).toEqual(amounts);
  });
});

test.each([
  ['influx://127.0.0.1:8086', 'http://127.0.0.1:8086'],
  ['influx://0.0.0.0:8086', 'https://HOST:8086'],
])('Telegraf reaches %s at %s', (address, url) => {
  expect(telegrafConfiguration({ address, hasTls: url.startsWith('https') }, 'secret', 'HOST')).toContain(`urls = ["${url}"]`);
});

test('any name or link fits into one segment of a route', () => {
  const texts = ['Öl 100% ~ a/b?c', 'vouchsafe://listing/0x12#key'];
  expect(texts.map(routePart).filter((part) => /[/%?#]/.test(part))).toEqual([]);
  expect(texts.map((text) => textOfPart(routePart(text)))).toEqual(texts);
  expect(textOfPart('~E0')).toBeNull();
});

test('a typed bound replaces only its own claim, and an empty one promises nothing', () => {
  const other = { fact: 'least', atMost: '5' };
  const claims = [other, { fact: 'least', atLeast: '0.5' }, { fact: 'values', atLeast: '10' }];
  const slot = { asks: 'heat', kind: 'number' as const, unit: '', claims };
  expect(typedBound(slot, 'least', ',')).toBe('0,5');
  expect(withBounds(slot, {}, ',')).toEqual(slot);
  expect(withBounds(slot, { least: '-1,5', greatest: '9', values: '' }, ',')?.claims).toEqual([
    other,
    { fact: 'least', atLeast: '-1.5' },
    { fact: 'greatest', atMost: '9' },
  ]);
  expect(withBounds(slot, { greatest: '1.000' }, ',')).toBeNull();
  expect(slot.claims).toHaveLength(3);
});

test('suggested titles follow the ticks, a typed title stays, and an erased one publishes no topic', () => {
  const ticked = (series: string, title = '') => ({ series, title, kind: 'number' as const, unit: '', low: '', high: '' });
  const before = withTitles([ticked('plant/left/force'), ticked('plant/left/temp', 'Oil')], 'mqtt');
  const after = withTitles([...before, ticked('plant/right/force')], 'mqtt');
  expect(after.map(({ title }) => title)).toEqual(['Left force', 'Oil', 'Right force']);
  expect(before.slice(0, 1).map((column) => columnChoiceOf({ ...column, title: ' ' }).title)).toEqual(['Force']);
});

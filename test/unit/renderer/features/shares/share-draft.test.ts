/** Tests the typed limits of a share. */
import { expect, test } from 'vitest';
import { Zone } from '../../../../../core/dataset/import/time/zones.ts';
import { parseShareLimits, shareDraftOf } from '../../../../../renderer/features/shares/share-draft.ts';

const zone = Zone.named('Europe/Berlin') as Zone;
const empty = shareDraftOf(undefined, zone, 'en');

test('an empty field sets no limit, and the last day counts in full', () => {
  expect(parseShareLimits(empty, zone, 'en')).toEqual({});
  expect(parseShareLimits({ ...empty, to: '2026-03-01' }, zone, 'en')).toEqual({ untilMs: Date.parse('2026-03-01T23:00Z') });
});

test.each(['en', 'de'])('a view keeps its exact bounds, at midnight and when the clocks change (%s)', (language) => {
  const range = { from: Date.parse('2026-10-25T01:30:00.250Z'), to: Date.parse('2026-10-26T23:00Z') };
  expect(parseShareLimits(shareDraftOf(range, zone, language), zone, language)).toEqual({ fromMs: range.from, untilMs: range.to });
});

test.each([{ from: 'soon' }, { to: '2026-13-01' }, { from: '2026-03-02', to: '2026-03-01' }, { price: 'x' }])('refuses %o', (typed) => {
  expect(parseShareLimits({ ...empty, ...typed }, zone, 'en')).toBeNull();
});

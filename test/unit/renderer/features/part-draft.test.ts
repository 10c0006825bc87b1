/** Tests how the choices in the dialog for a part become a cut. */
import { expect, test } from 'vitest';
import { draggedPeriod, emptyPartDraft, readPart, zoneName, zoneOfDataset } from '../../../../renderer/features/parts/part-draft.ts';

const berlin = zoneOfDataset({ zone: 'Europe/Berlin' });
const at = (time: string) => Date.parse(`2026-10-${time}Z`);

test('reads dates in the zone of the dataset, and drops the changes of columns that are not in the part', () => {
  const changes = { 0: { title: 'when', places: null }, 2: { title: ' ', places: 1 }, 3: { title: 'secret', places: 0 } };
  const draft = { ...emptyPartDraft, columns: [2], changes, from: '2026-10-25', before: '26 October 2026', everyMs: 900_000 };
  expect(readPart(draft, berlin, [0]).cut).toEqual({
    columns: [2],
    fromMs: at('24T22:00'),
    toMs: at('25T23:00'),
    every: { ms: 900_000, take: 'mean' },
    round: [{ column: 2, places: 1 }],
    rename: [{ column: 0, title: 'when' }],
  });
});

test.each([
  ['2026-10-25 02:30', '', { from: { problem: 'ambiguous' } }],
  ['1/2/2026', '2026-02-30', { from: { problem: 'ambiguous' }, before: { problem: 'nonexistent' } }],
  ['soon', '', { from: { problem: 'date' } }],
  ['2026-10-25', '2026-10-25', { before: { problem: 'order' } }],
])('gives no cut from "%s" to "%s"', (from, before, problems) => {
  expect(readPart({ ...emptyPartDraft, from, before }, berlin, [])).toMatchObject({ cut: null, problems });
});

test.each([
  [at('01T01:07'), at('20T19:00'), '2026-10-01', '2026-10-21'],
  [at('24T10:10'), at('25T01:10'), '2026-10-24 12:00', '2026-10-25 02:00+01:00'],
  [at('24T10:10:00.123'), at('24T10:10:01.4'), '2026-10-24 12:10:00.123', '2026-10-24 12:10:01.400'],
])('rounds a dragged period to a text that it can read again (%#)', (fromMs, toMs, from, before) => {
  expect(draggedPeriod(fromMs, toMs, berlin, 'en')).toEqual({ from, before });
  const german = draggedPeriod(fromMs, toMs, berlin, 'de');
  expect(german.from).toMatch(/^\d\d\.10\.2026/);
  expect(readPart({ ...emptyPartDraft, ...german }, berlin, [])).toEqual(readPart({ ...emptyPartDraft, from, before }, berlin, []));
  expect(readPart({ ...emptyPartDraft, from, before }, berlin, []).problems).toEqual({});
});

test.each([null, '+0530', 'Asia/Tokyo'])('names the zone %s in a form that the chart can use', (zone) => {
  expect(() => new Intl.DateTimeFormat('en', { timeZone: zoneName(zoneOfDataset({ zone })) })).not.toThrow();
});

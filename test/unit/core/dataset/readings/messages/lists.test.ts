/** Tests long lists in messages, with a real journal. */
import { expect, test } from 'vitest';
import { messageJournal, minuteMs } from '../../../../../kit/sources/message-journal.ts';

const count = (length: number) => [...Array(length).keys()];
const timestamp = minuteMs(0);
const burst = { timestamp, sampleRate: 4096, x: count(4096), y: count(4096), z: count(4096) };
const hundred = count(100);

test('a message with three long lists raises one question, blocks no other device, and then becomes three series', async () => {
  const journal = messageJournal();
  await journal.send('shaft', burst);
  await journal.send('oven', { heat: 180 });
  const asked = await journal.read();
  expect(asked.values).toEqual({ 'oven.heat': [180], 'shaft.sampleRate': [4096] });
  expect(asked.problems).toMatchObject([{ code: 'long-list', series: 'shaft', example: 'x[4096], y[4096], z[4096]' }]);
  journal.restart({ rules: [{ match: 'shaft', lists: 'samples' }] });
  await journal.send('shaft', { ...burst, z: count(25_600) });
  const { values, times } = await journal.read();
  expect(values).toEqual({ ...asked.values, 'shaft.x': burst.x, 'shaft.y': burst.y, 'shaft.z': count(25_600) });
  expect([times['shaft.x']?.[0], times['shaft.x']?.[2048]]).toEqual([timestamp, timestamp + 500]);
});

test.each([
  ['rows', hundred.map((n) => [n, 1, 2]), 'a.data.column0'],
  ['axes', [hundred, hundred], 'a.data.1'],
  ['objects', hundred.map((x) => ({ x, y: 1 })), 'a.data.x'],
  ['named axes', [{ name: 'x', values: hundred }], 'a.data.x.values'],
  ['texts', hundred.map(String), 'a.data'],
  ['a typed array', Float32Array.from(hundred), 'a.data'],
])('asks about samples as %s, then about their rate', async (_, data, series) => {
  const journal = messageJournal();
  await journal.send('a', { timestamp, data });
  journal.restart({ rules: [{ match: 'a', lists: 'samples' }] });
  await journal.send('a', { timestamp, data });
  const asked = await journal.read();
  expect([asked.values, asked.questions]).toEqual([{}, ['long-list', 'no-rate']]);
  journal.restart({ rules: [{ match: 'a', lists: 'samples-before', sampleRate: '10' }] });
  await journal.send('a', { timestamp, data });
  const { values, times } = await journal.read();
  expect([values[series], times[series]]).toEqual([hundred, hundred.map((n) => timestamp - 9900 + 100 * n)]);
});

test.each([
  ['a picture', { data: count(24).map(() => count(32)) }, ['long-list']],
  ['a short burst', { sampling_rate_hz: 50, data: count(50) }, ['long-list']],
  ['three phases', { sampleRate: 50, volts: [230, 231, 229] }, []],
  ['named entries', hundred.map((n) => ({ name: `tag${n}`, value: n })), []],
  ['labelled entries', hundred.map((n) => ({ slaveId: n, power: n })), []],
  ['timed entries', hundred.map((n) => ({ ts: timestamp + n, value: n })), []],
])('decides whether to ask about %s', async (_, message, questions) => {
  const journal = messageJournal();
  await journal.send('a', message);
  expect((await journal.read()).questions).toEqual(questions);
});

test.each(['shaft.x.7', 'shaft.sampleRate'])('asks nothing if only %s is picked', async (pick) => {
  const journal = messageJournal({ picks: [pick] });
  await journal.send('shaft', { ...burst, x: hundred });
  expect(await journal.read()).toMatchObject({ values: { [pick]: [expect.any(Number)] }, questions: [] });
});

test('a sold position of a list goes on, also after the answer', async () => {
  const sold = [{ series: 'shaft.x.7', title: 'x', kind: 'number' as const, unit: '', statedUnit: null }];
  const journal = messageJournal({ sold });
  await journal.send('shaft', { timestamp: minuteMs(1), x: hundred, y: hundred });
  journal.restart({ sold, rules: [{ match: '#', lists: 'samples' }] });
  await journal.send('shaft', { timestamp: minuteMs(2), fs: 100, x: hundred, y: hundred });
  const { values, questions } = await journal.read();
  expect([values['shaft.x.7'], values['shaft.y.7'], values['shaft.y'], questions]).toEqual([[7, 7], undefined, hundred, ['long-list']]);
});

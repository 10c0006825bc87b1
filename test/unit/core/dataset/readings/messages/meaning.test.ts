/** Tests whose value a reading is, and its quality, time, unit and type, through a real journal. All messages are made up. */
import { describe, expect, test } from 'vitest';
import { previewOf } from '../../../../../../core/dataset/readings/messages/preview.ts';
import { isTopicFilter, matchesFilter } from '../../../../../../core/dataset/readings/messages/rules.ts';
import { decoding, messageOf, NOW } from '../../../../../kit/sources/decoded.ts';
import { messageJournal, minuteMs } from '../../../../../kit/sources/message-journal.ts';

const T = (minute: number) => new Date(minuteMs(minute)).toISOString();
const S = (minute: number) => minuteMs(minute) / 1000;

async function stored(...messages: unknown[]) {
  const journal = messageJournal();
  await journal.send('m', ...messages);
  return journal.read();
}

function telegraf(slave: number, minute: number, power: number) {
  return { fields: { power }, name: 'modbus', tags: { host: 'gw', slave_id: String(slave) }, timestamp: S(minute) };
}

describe('sensors', () => {
  test('tags tell sensors apart, and the first keeps the plain name after a restart', async () => {
    const journal = messageJournal();
    await journal.send('m', telegraf(1, 0, 410.5), telegraf(2, 0, 12.5));
    journal.restart();
    await journal.send('m', telegraf(2, 1, 13.5), telegraf(1, 1, 411.5));
    const values = { 'm.fields.power': [410.5, 411.5], 'm.fields.power modbus gw 2': [12.5, 13.5] };
    expect(await journal.read()).toMatchObject({ values, problems: [] });
  });

  test('a picked name with labels is used, also for the first sensor', async () => {
    const journal = messageJournal({ picks: ['m.fields.power modbus gw 1'] });
    await journal.send('m', telegraf(1, 0, 410.5));
    expect((await journal.read()).values['m.fields.power modbus gw 1']).toEqual([410.5]);
  });

  test('warns if a second sensor shares a picked name', async () => {
    const journal = messageJournal({ picks: ['m.fields.power'] });
    await journal.send('m', telegraf(1, 0, 410.5), telegraf(2, 0, 12.5));
    expect((await journal.read()).problems).toMatchObject([{ series: 'm.fields.power', example: 'tags.slave_id: 1 → 2', isStored: true }]);
  });

  test('a sold series keeps its sensor without the journal, as after a restored backup', async () => {
    const series = 'm.fields.power';
    const origin = (await stored(telegraf(1, 0, 410.5))).origins.get(series);
    const restored = messageJournal({
      sold: [{ series, title: 'power', kind: 'number', unit: '', statedUnit: null, origin }],
    });
    await restored.send('m', telegraf(2, 1, 13.5), telegraf(1, 1, 411.5));
    expect((await restored.read()).values[series]).toEqual([411.5]);
  });

  test('asks about an id in an object beside the values, and about one that jumps', async () => {
    const asked = { values: { 'm.power': [0] }, questions: ['unclear-sensor'] };
    expect(await stored(...['a', 'b'].map((meterId, power) => ({ about: { meterId }, power })))).toMatchObject(asked);
    expect(await stored(...[4711, 815].map((id, power) => ({ id, power })))).toMatchObject(asked);
  });

  test("a reading's own UUID starts no series", async () => {
    const entry = (value: number) => ({
      id: `3f2a9c1${value}-1111-4222-8333-abcdefabcdef`,
      deviceName: 'plc',
      resourceName: 'Heat',
      value,
    });
    expect((await stored([entry(1)], [entry(2)])).values['m.plc.value']).toEqual([1, 2]);
  });

  test('a serial number beside the kind of meter tells sensors apart', async () => {
    const { values } = await stored(...['12345671', '12345672'].map((id, total) => ({ meter: 'water', id, total })));
    expect(values).toMatchObject({ 'm.total': [0], 'm.total 12345672 water': [1] });
  });

  test('writer ids tell sensors apart', async () => {
    const messages = [95.5, -40.5, 96.5, -41.5].map((Value, at) => ({
      MessageType: 'ua-data',
      PublisherId: 'cell3',
      Messages: [{ DataSetWriterId: 1 + (at % 2), Timestamp: T(at), Payload: { Position: { Value } } }],
    }));
    const values = { 'm.Messages.Payload.Position.Value': [95.5, 96.5], 'm.Messages.Payload.Position.Value 2 cell3': [-40.5, -41.5] };
    expect(await stored(...messages)).toMatchObject({ values, problems: [] });
  });

  test('an entry of a list keeps its series in any position', async () => {
    const air = (measurementValue: number) => ({ measurementId: '4097', type: 'Air Temperature', measurementValue });
    const wind = (measurementValue: number) => ({ measurementId: '4104', type: 'Wind Direction', measurementValue });
    const lists = [[air(14.2)], [wind(271)], [air(14.4)], [wind(272), air(14.6)]];
    const values = {
      'm.object.messages.0.measurementValue': [14.2, 14.4, 14.6],
      'm.object.messages.measurementValue 4104 Wind Direction': [271, 272],
    };
    expect(await stored(...lists.map((messages, at) => ({ time: T(at), object: { messages } })))).toMatchObject({ values, problems: [] });
  });

  test.each(['deviceId', 'METER-NO', 'SlaveAddress', 'unit_id', 'devEUI'])('%s tells sensors apart', async (key) => {
    const { values, problems } = await stored(...[1.5, 2.5, 3.5, 4.5].map((power, at) => ({ [key]: at % 2, power })));
    expect(Object.values(values)).toContainEqual([1.5, 3.5]);
    expect(Object.values(values)).toContainEqual([2.5, 4.5]);
    expect(problems).toEqual([]);
  });

  test.each([
    ['messageId', ['a1', 'a2', 'a1']],
    ['state', ['busy', 'idle', 'busy']],
    ['batch_id', [7, 8, 9]],
    ['status', ['running', 'idle', 'OK']],
  ])('a changing %s splits no series', async (key, labels) => {
    const result = await stored(...labels.map((label, value) => ({ [key]: label, value })));
    expect(result).toMatchObject({ values: { 'm.value': [0, 1, 2] }, problems: [] });
  });

  test('asks about an unknown label that changes, and follows the rule', async () => {
    const journal = messageJournal();
    await journal.send('m', { stelle: 'Ofen', value: 1 }, { stelle: 'Band', value: 2 });
    expect((await journal.read()).problems).toMatchObject([{ code: 'unclear-sensor', series: 'm.value', example: 'stelle: Ofen → Band' }]);
    journal.restart({ rules: [{ match: '+', sensor: ['stelle'] }] });
    await journal.send('m', { stelle: 'Band', value: 3 }, { stelle: 'Ofen', value: 4 }, { value: 5 });
    journal.restart({ rules: [{ match: '#', sensor: [] }] });
    await journal.send('m', { stelle: 'Band', value: 6 });
    expect((await journal.read()).values).toMatchObject({ 'm.value': [1, 4, 6], 'm.value Band': [3] });
  });

  test('asks whether an id names a sensor if the same id appears again with different values', async () => {
    expect((await stored(...[1, 2, 1, 2].map((id, power) => ({ id, power })))).questions).toEqual(['unclear-sensor']);
    expect((await stored(...[1, 2, 1, 2].map((id) => ({ id, power: id })))).questions).toEqual([]);
  });

  test.each(['id', 'Nr', 'kesselNr', '_id'])('stores only the first of the sensors that take turns under %s', async (key) => {
    expect((await stored(...[1, 2, 3, 1].map((id) => ({ [key]: id, heat: id + 0.5 })))).values['m.heat']).toEqual([1.5, 1.5]);
  });

  const turns = (key: string, labels: readonly unknown[], length = 12) =>
    Array.from({ length }, (_, at) => {
      const turn = at % labels.length;
      return { ts: S(0) + at, [key]: labels[turn], heat: (labels[turn] === labels[0] ? 180 : 6) + at / 100, fan: 1.5 };
    });

  test.each([
    ['kessel', ['Ofen', 'Kühler']],
    ['k', [3, 7]],
    ['program', ['a', 'b', 'a', 'c']],
    ['who', ['a', 'a', 'a', 'b']],
  ])('warns of levels that alternate with %s, and stores them', async (key, labels) => {
    const problems = [{ code: 'interleaved', series: 'm.heat', example: expect.stringContaining(`${key}: `), isStored: true }];
    for (const messages of [turns(key, labels), [turns(key, labels)]])
      expect(await stored(...messages)).toMatchObject({ values: { 'm.heat': { length: 12 } }, problems });
  });

  test('detects a second sensor whose values begin to alternate with the first later on, and splits them by a rule', async () => {
    const journal = messageJournal({ timeField: 'arrival' });
    await journal.send('m', ...turns('who', ['a'], 100), ...turns('who', ['a', 'b']));
    expect((await journal.read()).questions).toEqual(['interleaved']);
    const { problems } = await journal.read();
    journal.restart({ timeField: 'arrival', rules: [{ match: 'm', sensor: ['who'] }] });
    await journal.send('m', ...turns('who', ['a', 'b']));
    expect(await journal.read()).toMatchObject({ values: { 'm.heat a': { length: 6 }, 'm.heat b': { length: 6 } }, problems });
  });

  test.each([
    ['pump', ['running', 'idle']],
    ['relay', [1, 0]],
    ['valve', ['Load', 'Unload']],
    ['demand', [84, 80]],
    ['stage', ['heat', 'heat', 'heat', 'cool', 'cool', 'cool']],
  ])('takes the levels of %s for one sensor', async (key, labels) => {
    expect((await stored(...turns(key, labels, 24))).problems).toEqual([]);
  });

  test.each([
    ['probeNr', [41, 42, 43, 44, 45, 46, 47, 48]],
    ['probenNr', [1, 1, 2, 2, 3, 3, 4, 4]],
    ['phaseId', [1, 1, 2, 2, 1, 1, 2, 2]],
  ])('a %s that follows another is no new sensor, also after a restart', async (key, numbers) => {
    const messages = numbers.map((number, at) => ({ ts: S(at), [key]: number, density: 998.5 + at }));
    const journal = messageJournal();
    await journal.send('m', ...messages.slice(0, 3));
    journal.restart();
    await journal.send('m', ...messages.slice(3));
    expect(await journal.read()).toMatchObject({ values: { 'm.density': { length: 8 } }, problems: [] });
  });

  test('phases with the same timestamp count as separate sensors, and keep their series after a restart', async () => {
    const phase = (phaseId: number, at: number) => ({ ts: S(at), phaseId, volts: 230 + phaseId });
    const journal = messageJournal();
    await journal.send('m', phase(1, 0), phase(2, 0));
    journal.restart();
    await journal.send('m', phase(2, 1), phase(1, 2));
    expect(await journal.read()).toMatchObject({ values: { 'm.volts': [231, 231], 'm.volts 2': [232, 232] }, problems: [] });
  });

  test.each([
    ['probeNr', [1, 2, 3]],
    ['probe_nummer', ['A', 'B', 'C']],
    ['probeNo', [101, 102, 103]],
    ['ProbeNumber', [1, 2, 3]],
  ])('each %s of %j has its own series from its first message', async (key, probes) => {
    const { values, problems } = await stored(...probes.map((probe, at) => ({ ts: S(at), [key]: probe, heat: at + 0.5 })));
    expect(values).toMatchObject({ 'm.heat': [0.5], [`m.heat ${probes[1]}`]: [1.5], [`m.heat ${probes[2]}`]: [2.5] });
    expect(problems).toEqual([]);
  });

  test('sample numbers that return get separate series, with a question about their first readings', async () => {
    const result = await stored(...[41, 41, 42, 42, 41, 42].map((probeNr, at) => ({ ts: S(at), probeNr, heat: at + 0.5 })));
    expect(result).toMatchObject({ values: { 'm.heat': { length: 5 }, 'm.heat 42': [5.5] }, questions: ['unclear-sensor'] });
  });
});

describe('quality', () => {
  test('reads quality codes from a field named qc', async () => {
    const messages = [3, 2, 0, 1].map((qc, seq) => ({ seq, vals: [{ id: '101', val: [71.1, 71.2][seq] ?? 0, qc, ts: T(seq) }] }));
    expect(await stored(...messages)).toMatchObject({ values: { 'm.vals.101.val': [71.1, 71.2] }, questions: [] });
  });

  test('reads a status code that is an object', async () => {
    const NodeId = 'nsu=urn:plant;s=Temp';
    const StatusCode = { Symbol: 'BadSensorFailure', Code: 2156658688 };
    const good = [{ NodeId, Value: { Value: 72.1, SourceTimestamp: T(0) } }];
    const bad = [{ NodeId, Value: { Value: 0, SourceTimestamp: T(1), StatusCode } }];
    expect(await stored(good, bad)).toMatchObject({ values: { [`m.${NodeId}.Value.Value`]: [72.1] }, questions: [] });
  });

  test('leaves a gap if the quality field q is false', async () => {
    const messages = [true, false].map((q, at) => ({ values: [{ id: 'Line.Oven.Temp', v: q ? 180 : 0, q, t: minuteMs(at) }] }));
    expect(await stored(...messages)).toMatchObject({ values: { 'm.values.Line.Oven.Temp.v': [180] }, questions: [] });
  });

  test.each([
    ['QUALITY', 'Good', 'BAD_COMM'],
    ['opc-quality', 192, 0],
    ['Quality', 'The operation succeeded. StatusGood (0x0)', 'No such node. (0x80340000)'],
    ['status_code', '0x00000000', '0x808C0000'],
    ['Status', 'ok', 'error'],
    ['isValid', true, false],
    ['error', null, 'no answer'],
    ['q', { validity: 'good' }, { validity: 'invalid' }],
    ['meta', { quality: 'good' }, { quality: 'stale' }],
  ])('reads %s with %j and %j', async (key, good, bad) => {
    expect(await stored({ Value: 5, [key]: good }, { Value: 0, [key]: bad })).toMatchObject({ values: { 'm.Value': [5] }, questions: [] });
  });

  test('a bad quality mark for one field drops only that field', () => {
    expect(decoding().send('m', { temp: 0, tempValid: false, power: 2 })).toEqual(['m.tempValid = 0', 'm.power = 2', 'aside bad-quality']);
    expect(decoding().send('m', { ai1: -9999, ai_st1: 7, ai2: 2 })).toEqual(['aside bad-quality', 'm.ai_st1 = 7', 'm.ai2 = 2']);
  });

  test.each([{ v: 230, p: 5, q: 0 }, { oee: 0, quality: 0 }, { quality: 97 }, { status: 3 }, { status: 'error' }, { air_quality: 'bad' }])(
    'takes %j for measurements',
    (more) => expect(decoding().send('m', { a: 1, ...more })).toContain('m.a = 1'),
  );

  test('asks about an unknown code, and follows the rule', async () => {
    const journal = messageJournal();
    await journal.send('m', { value: 1, quality: 7 });
    expect((await journal.read()).problems).toContainEqual(expect.objectContaining({ code: 'unclear-quality', example: 'quality: 7' }));
    journal.restart({ rules: [{ match: 'm', quality: 'quality', good: ['7'] }] });
    await journal.send('m', { value: 2, quality: 7 }, { value: 3, quality: 192 });
    journal.restart({ rules: [{ match: 'm', quality: 'none' }] });
    await journal.send('m', { value: 4, quality: 'bad' });
    expect((await journal.read()).values['m.value']).toEqual([1, 2, 4]);
  });

  test.each(['Bad', 'fault', 'K7', 7])('beside %j, stores a plausible value with a warning, but no placeholder', async (quality) => {
    const marked = (value: unknown) => ({ seq: 1, value, unit: '°C', quality });
    const good = [24, 24.5].map((value) => ({ ...marked(value), quality: undefined }));
    expect(await stored(...good, marked(0), marked(-999), marked('n/a'))).toMatchObject({
      values: { 'm.value': [24, 24.5] },
      questions: [],
    });
    expect(await stored(...good, marked(11))).toMatchObject({
      values: { 'm.value': [24, 24.5, 11] },
      problems: [{ code: 'unclear-quality', series: 'm.value', isStored: true }],
    });
  });

  test('keeps the 0 °C of a cold room beside an unknown code', async () => {
    const cold = [4, 4.5].map((value) => ({ value, unit: '°C' }));
    expect(await stored(...cold, { value: 0, unit: '°C', quality: 'K7' })).toMatchObject({
      values: { 'm.value': [4, 4.5, 0] },
      questions: ['unclear-quality'],
    });
  });

  test.each(['Stale', 'BadSensorFailure', 0x808c0000, -1073741056, -2147483136])('%j leaves a gap beside any value', async (quality) => {
    expect(await stored({ value: 4 }, { value: 4.1, quality })).toMatchObject({ values: { 'm.value': [4] }, questions: [] });
  });

  test.each([
    ['quality', 'Out of range'],
    ['status', 'off'],
    ['quality', 201],
    ['statusCode', 0x500],
    ['statusCode', 0x300000],
  ])('%s %j is no doubt', async (key, code) => {
    expect(await stored({ value: 4 }, { value: 0, [key]: code })).toMatchObject({ values: { 'm.value': [4, 0] }, problems: [] });
  });

  test('keeps a zero marked as an error only if recent readings have zeros; after a restart, the mark alone decides', async () => {
    const journal = messageJournal();
    const zero = { value: 0, status: 'error' };
    await journal.send('m', { value: 0 }, { value: 5 }, zero, ...Array(200).fill({ value: 5 }), zero);
    journal.restart();
    await journal.send('m', zero, { value: 0, status: 'K7' });
    expect((await journal.read()).values['m.value']).toEqual([0, 5, 0, ...Array(200).fill(5), 0]);
  });

  test('warns if a later code contradicts the first ones', async () => {
    const statuses = [0, 192, 0].map((status, at) => ({ value: 5 + at, status }));
    expect(await stored(...statuses)).toMatchObject({ values: { 'm.value': [5, 6, 7] }, questions: ['unclear-quality'] });
    const qualities = [84, 192, 84].map((quality, at) => ({ heat: 5 + at, quality }));
    expect(await stored(...qualities)).toMatchObject({ values: { 'm.heat': [5, 6] }, questions: ['unclear-quality'] });
  });

  test.each([
    [{ good: ['OK'] }, [1]],
    [{ quality: 'quality' }, [1, 3]],
  ])('the rule %j decides about faults and alarms', async (rule, values) => {
    const journal = messageJournal({ rules: [{ match: 'm', ...rule }] });
    await journal.send('m', ...['OK', 'Bad', 'Alarm'].map((quality, at) => ({ value: at + 1, quality })));
    expect((await journal.read()).values['m.value']).toEqual(values);
  });

  test('stores a doubtful record of SenML, and the preview shows the doubt', () => {
    const [message] = previewOf([messageOf('m', [{ n: 'heat', v: 11, quality: 'Bad' }])], {}).messages;
    expect(message).toMatchObject({ readings: [{ value: '11' }], inDoubt: [{ series: 'm.heat', reason: 'unclear-quality' }] });
  });
});

describe('numbers and texts', () => {
  test('keeps process data as text', async () => {
    const port = '/iolinkmaster/port[1]/iolinkdevice/pdin';
    const texts = ['1198', '11A0', '12E4'];
    const result = await stored(...texts.map((data) => ({ code: 'event', data: { payload: { [port]: { code: 200, data } } } })));
    expect(result).toMatchObject({ values: { [`m.data.payload.${port}.data`]: texts }, problems: [] });
  });

  test('remembers a series of codes, and asks about codes among numbers', async () => {
    const journal = messageJournal();
    await journal.send('m', { a: '11A0', b: '1198' });
    journal.restart();
    await journal.send('m', { a: '1198', b: '12E4' }, { a: '12E4', b: '11A0' }, { b: '1200' });
    const values = { 'm.a': ['11A0', '1198', '12E4'], 'm.b': [1198] };
    expect(await journal.read()).toMatchObject({ values, questions: ['unclear-number'] });
  });

  test('reads numbers with leading zeros, but not a serial number', async () => {
    const { values } = await stored('10.5', '09.5', '08.25', '007', { serial: '004711' });
    expect(values).toEqual({ m: [10.5, 9.5, 8.25, 7], 'm.serial': ['004711'] });
  });

  test('stores numbers after a first text', async () => {
    expect(await stored('starting', '41.25', '42.25')).toMatchObject({ values: { m: [41.25, 42.25] }, questions: [] });
  });

  test.each(['nan', '-Infinity', 'ovf', '', '"\xb0"'])('the value %j is dropped without affecting other values', async (bad) => {
    const { values } = await stored(Buffer.from(`{"temp":${bad},"power":230.25,"note":"a:nan,"}`, 'latin1'));
    expect(values).toEqual({ 'm.power': [230.25], 'm.note': ['a:nan,'] });
  });
});

describe('times and units', () => {
  test('reads a time in two parts, also in the rows of a list', async () => {
    const row = (at: number) => ({ timestamp: { timeInSeconds: S(at), offsetInNanos: 0 }, quality: 'GOOD', value: { doubleValue: 73.1 } });
    const times = { 'm.value.doubleValue': [0, 1, 2].map(minuteMs) };
    expect(await stored(row(0), [row(1), row(2)])).toMatchObject({ times, problems: [] });
  });

  test.each(['created_at', 'MeasurementTime', 'TIME-STAMP', 'lastUpdate', 'Zeitstempel', 'dt'])('uses the time in %s', (key) => {
    expect(decoding().send('m', { a: 1, [key]: NOW - 9000 })).toContain('m.a = 1 @-9000');
  });

  test.each([
    { fecha: T(0) },
    { localTime: '2025-06-15 14:00:00' },
    { time: { year: 2025 } },
    { timestamps: [S(0)] },
    { ts: NOW, readAt: T(0) },
  ])('asks about the time in %j', (more) =>
    expect(new Set(decoding().send('m', { a: 1, ...more }))).toEqual(new Set(['aside unclear-time'])),
  );

  test.each([{ bootTime: T(0) }, { cycleTime: 12 }, { bytes: 1.5e9 }, { next_service: '2026-01-01' }])(
    'does not treat %j as a timestamp',
    (more) => {
      expect(decoding().send('m', { a: 1, ...more })).toContain('m.a = 1');
    },
  );

  test('asks about a frozen time, and follows the rule', async () => {
    const journal = messageJournal();
    await journal.send('m', { ts: S(0), a: 1 }, { ts: S(0), a: 2 });
    journal.restart({ timeField: 'ts', rules: [{ match: 'm', time: 'arrival' }] });
    await journal.send('m', { ts: S(0), a: 3 });
    expect(await journal.read()).toMatchObject({ values: { 'm.a': [1, 3] }, questions: ['same-time'] });
  });

  test.each([
    ['Value', 'Unit'],
    ['val', 'engineering_units'],
    ['flow', 'unit'],
    ['flow', 'flowUnit'],
  ])('gives %s the unit in %s, and sets another aside', async (key, unit) => {
    const result = await stored({ [key]: 5.25, [unit]: 'm3/h', Timestamp: T(0) }, { [key]: 5300, [unit]: 'l/h', Timestamp: T(1) });
    expect(result).toMatchObject({ values: { [`m.${key}`]: [5.25] }, units: { [`m.${key}`]: 'm3/h' }, questions: ['other-kind'] });
  });
});

describe('rules', () => {
  test('match topics as MQTT does', () => {
    expect(['a/b', 'a/+', 'a/b/#', '#', 'a', '+', 'a/b/+'].filter((filter) => !matchesFilter(filter, 'a/b'))).toEqual(['a', '+', 'a/b/+']);
    expect(['a/+/#', '', 'a/#/b', 'a+'].filter(isTopicFilter)).toEqual(['a/+/#']);
  });

  test('a preview shows the fields, the readings and what is set aside', () => {
    const rows = ['A', 'B'].map((who, flag) => ({ who, flag, at: S(0), x: 1.5 }));
    const rules = [{ match: 'm', time: 'rows.at', sensor: ['rows.who'], quality: 'rows.flag', good: ['1'] }];
    const { fields, messages } = previewOf([messageOf('m', { rows })], { rules });
    expect(fields).toEqual(['rows.who', 'rows.flag', 'rows.at', 'rows.x']);
    expect(messages[0]?.readings).toContainEqual({ series: 'm.rows.x B', value: '1.5', unit: null, atMs: minuteMs(0) });
    expect(messages[0]?.setAside).toEqual([{ series: 'm.rows', reason: 'bad-quality' }]);
  });
});

test.each([
  ['°C', [20, 21, 22, -300], 3, ['implausible']],
  ['bar', [6, 7, 6, Math.fround(3276.7)], 3, ['implausible']],
  ['kWh', [32_700, 32_720, 32_740, 32_767], 4, []],
  ['kW', [20, 21, 22, -300], 4, []],
])('of the readings in %s of %j, stores %d with the questions %j', async (unit, values, stored, questions) => {
  const journal = messageJournal({ timeField: 'arrival' });
  await journal.send('m', ...values.map((value) => ({ value, unit })));
  expect(await journal.read()).toMatchObject({ questions, values: { 'm.value': values.slice(0, stored) } });
});

test('stores an implausible value once the owner has accepted such values', async () => {
  const journal = messageJournal({ timeField: 'arrival', answers: [{ code: 'implausible', series: 'm.value', answer: 'keep' }] });
  await journal.send('m', { value: -300, unit: '°C' });
  expect(await journal.read()).toMatchObject({ questions: [], values: { 'm.value': [-300] } });
});

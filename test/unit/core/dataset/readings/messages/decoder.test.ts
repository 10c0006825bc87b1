/** Tests bare values, JSON, SenML and the shapes of common devices. All messages are made up. */
import { describe, expect, test } from 'vitest';
import type { Message } from '../../../../../../core/dataset/readings/machine-readings.ts';
import { readUnit } from '../../../../../../core/dataset/units/spelling.ts';
import { decoding, messageOf, NOW } from '../../../../../kit/sources/decoded.ts';

const read = (content: unknown, topic = 'm', more: Partial<Message> = {}) => decoding().send(topic, content, more);
const S = NOW / 1000;

describe('bare values', () => {
  test.each([
    [' 21.50\n', 'm = 21.5'],
    ['-1e3', 'm = -1000'],
    ['"7"', 'm = 7'],
    ['18446744073709551615', 'm = 18446744073709551615'],
    ['ON', 'm = 1'],
    ['false', 'm = 0'],
    ['21,5', 'm = "21,5"'],
    ['007', 'm = "007"'],
    ['0x10', 'm = "0x10"'],
    ['nan', 'aside no-value'],
    ['unavailable', 'aside no-value'],
    ['1e999', 'aside no-value'],
  ])('reads %j', (text, line) => expect(read(text)).toEqual([line]));

  test('keeps messages of one millisecond apart', () => {
    const { send } = decoding();
    expect([send('a', '1'), send('b', '1'), send('a', '2')].flat()).toEqual(['a = 1', 'b = 1', 'a = 2 @0+1000ns']);
  });

  test('accepts retained and late messages only if they carry a timestamp', () => {
    expect(read('1', 'm', { isRetained: true })).toEqual([]);
    expect(read({ a: 1 }, 'm', { isLate: true })).toEqual(['aside late']);
    expect(read([{ n: 'a', t: -5, v: 1 }], 'm', { isLate: true })).toEqual(['aside late']);
    expect(read({ a: 1, ts: S - 9 }, 'm', { isRetained: true })).toEqual(['m.a = 1 @-9000']);
  });

  test('sets binary, damaged, huge and deep messages aside as a whole', () => {
    for (const bad of [Uint8Array.of(0xff, 0x31), Uint8Array.of(0x31, 0), '{"a":1,']) expect(read(bad)).toEqual(['aside bad-message']);
    const deep = (inner: string) => `{"a":1,"b":${'['.repeat(50_000)}${inner}${']'.repeat(50_000)}}`;
    for (const large of ['1'.repeat(2 ** 20 + 1), deep('1'), deep('12345678901234567890'), Array(20_001).fill({ name: 'a', value: 1 })])
      expect(read(large)).toEqual(['aside large-message']);
    expect(read('')).toEqual([]);
  });
});

describe('JSON', () => {
  test('uses a field with an ambiguous name as the timestamp only if its value is a time', () => {
    for (const key of ['ts_ms', 'unixTime', 'recorded_at', 'T']) expect(read({ a: 1, [key]: NOW - 9000 })).toEqual(['m.a = 1 @-9000']);
    expect(read({ a: 1, recorded_at: '2025-06-15 15:06:39' })).toEqual(['aside unclear-time']);
    expect(read({ t: '21.5', time_ns: 1.5e9 })).toEqual(['m.t = 21.5', 'm.time_ns = 1500000000']);
  });

  test('names nested values, and keeps large numbers and labels exact', () => {
    expect(read('{"a":{"b":[1,true]},"n":-9007199254740993,"s":"2.5","version":"1.10","none":null,"__proto__":3}')).toEqual([
      'm.a.b.0 = 1',
      'm.a.b.1 = 1',
      'm.n = -9007199254740993',
      'm.s = 2.5',
      'm.version = "1.10"',
      'm.__proto__ = 3',
    ]);
  });

  test.each([
    ['1749999999.13', 'm.a = 1 @-870'],
    ['1749999999001', 'm.a = 1 @-999'],
    ['"1749999999001"', 'm.a = 1 @-999'],
    ['1749999999001002', 'm.a = 1 @-999+2000ns'],
    ['1749999999001002003', 'm.a = 1 @-999+2003ns'],
    ['"2025-06-15T15:06:39.001002003Z"', 'm.a = 1 @-999+2003ns'],
    ['"2025-06-15 11:36:39-03:30"', 'm.a = 1 @-1000'],
    ['"2025-06-15T15:06:39"', 'aside unclear-time'],
    ['"06/07/2025 15:06"', 'aside unclear-time'],
    ['"2025-02-30T00:00:00Z"', 'aside unclear-time'],
    ['20250615150639', 'aside unclear-time'],
    ['"1970-01-01T00:00:09Z"', 'aside no-time'],
    ['86400', 'aside no-time'],
    ['null', 'aside no-time'],
  ])('reads the time %s', (time, line) => expect(read(`{"timestamp":${time},"a":1}`)).toEqual([line]));

  test('finds a timestamp in a header, and does not mistake a temperature or a duration for a timestamp', () => {
    expect(read({ meta: { ts: S - 1 }, t: 21, cycle: { time: 12 } })).toEqual(['m.t = 21 @-1000', 'm.cycle.time = 12 @-1000']);
  });

  test('asks which of two times counts, and follows the choice', () => {
    const message = { time: S - 60, ts: S - 5, at: { start: S - 7 } };
    expect(read(message)).toEqual(['aside unclear-time']);
    expect(decoding().decoder.timeFieldsOf(messageOf('m', message))).toEqual(['time', 'ts', 'at.start']);
    expect(decoding('at.start').send('m', { at: { start: S - 7 }, a: 1 })).toEqual(['m.a = 1 @-7000']);
    expect(decoding('rows.at').send('m', { rows: [{ at: S - 2, a: 1 }] })).toEqual(['m.rows.a = 1 @-2000']);
    expect(decoding('at').send('m', { a: 1 })).toEqual(['aside no-time']);
    expect(decoding('arrival').send('m', { time: 5 })).toEqual(['m.time = 5']);
  });

  test('reads a list as rows or as named entries, with units and quality', () => {
    expect(read([1, 2].map((a) => ({ ts: S - a, a })))).toEqual(['m.a = 1 @-1000', 'm.a = 2 @-2000']);
    const values = [
      { id: 'oven', v: 180, unit: '°C', t: NOW - 3 },
      { id: 'belt', v: 0, q: false, t: NOW - 3 },
    ];
    expect(read({ timestamp: NOW, values })).toEqual(['m.values.oven.v = 180 °C @-3', 'aside bad-quality']);
  });

  test.each(['BadNotConnected', 0x808a0000])('takes no value with the status %s', (statusCode) => {
    expect(read({ value: 0, statusCode })).toEqual(['aside bad-quality']);
  });

  test('never mixes the values of different sensors', () => {
    expect(read({ deviceId: 'press7', bar: 3, sensor: 2 })).toEqual(['m.press7.bar = 3', 'm.press7.sensor = 2']);
    expect(
      [
        { id: 'oven2', a: 1 },
        { id: 7, a: 1 },
      ].flatMap((each) => read(each)),
    ).toEqual(['m.oven2.a = 1', 'm.id = 7', 'm.a = 1']);
    expect(read({ model: 'TH', id: 7, a: 1 })).toContain('m.7.a = 1');
    expect(read([1, 2].map((a) => ({ ts: S, a })))).toEqual(['aside same-time', 'aside same-time']);
    expect(read([[S, 1]])).toEqual(['aside unclear-time']);
  });
});

describe('SenML', () => {
  test('applies base fields until they are replaced', () => {
    const pack = [
      { bn: 'tank:', bt: S - 10.25, bu: 'Cel', bv: 0.1, bs: 100, n: 'top', v: 0.2 },
      { n: 'flow', u: 'l/s', t: 1.5, v: 2, s: 7 },
      { bn: 'door:', n: 'open', vb: true },
      { n: 'label', vs: '12' },
    ];
    expect(read(pack)).toEqual([
      'm.tank:top = 0.3 Cel @-10250',
      'm.tank:flow = 2.1 l/s @-8750',
      'm.tank:flow.sum = 107 @-8750',
      'm.door:open = 1 @-10250',
      'm.door:label = "12" @-10250',
    ]);
  });

  test('gives no unit for %, which may be a ratio or percent', () => expect(read([{ n: 'a', u: '%', v: 0.5 }])).toEqual(['m.a = 0.5']));

  test('reads small time values as relative to the arrival time', () => {
    expect(read([-1.5, 0, 12].map((t) => ({ n: 'a', t, v: 1 })))).toEqual(['m.a = 1 @-1500', 'm.a = 1', 'aside no-time']);
  });

  test.each(['g', 'm', 'C', 'F', 'S', 'H', 'T', 'K', 'h', 'ms', 'Cel'])('keeps the meaning of the unit %s', (u) => {
    const [, spelling = ''] = (read([{ n: 'a', u, v: 1 }])[0] ?? '').split(' = 1 ');
    expect([u, `{${u}}`]).toContain(readUnit(spelling, 'm.a').recorded);
  });

  test.each([{ v: '1' }, { vs: 'x' }])('sets only the record aside for %j', (more) => {
    expect(
      read([
        { n: 'a', v: 1 },
        { n: 'b', v: 1, ...more },
      ]),
    ).toEqual(['m.a = 1', 'aside bad-message']);
  });

  test.each([{ scale_: 2 }, { bver: 11 }, { bv: '1' }])('refuses the whole pack for %j', (more) => {
    expect(
      read([
        { n: 'a', v: 1 },
        { n: 'b', v: 1, ...more },
      ]),
    ).toEqual(['aside bad-message']);
  });
});

describe('devices', () => {
  test('stamps a Tasmota message with its arrival time, and uses the units in the message', () => {
    const message = {
      Time: '2025-06-15T17:06:40',
      BMP280: { Id: '1234', Temperature: 70.2, Pressure: 990 },
      PressureUnit: 'hPa',
      TempUnit: 'F',
    };
    expect(read(message, 'tele/shed/SENSOR')).toEqual([
      'tele/shed/SENSOR.BMP280.Id = "1234"',
      'tele/shed/SENSOR.BMP280.Temperature = 70.2 °F',
      'tele/shed/SENSOR.BMP280.Pressure = 990 hPa',
    ]);
    expect(read(message, 'tele/shed/SENSOR', { isRetained: true })).toEqual([]);
    expect(read({ Time: '1970-01-01T00:01:00', POWER: 'ON' }, 'tele/shed/STATE')).toEqual(['aside no-time']);
  });

  test('reads both generations of Shelly', () => {
    expect(read('on', 'shellies/saw/relay/0')).toEqual(['shellies/saw/relay/0 = 1']);
    const params = { ts: S - 0.25, 'switch:0': { apower: 812.4, temperature: { tC: 41 } } };
    expect(read({ src: 'saw', dst: 'saw/events', method: 'NotifyStatus', params }, 'saw/events/rpc')).toEqual([
      'saw/events/rpc.switch:0.apower = 812.4 @-250',
      'saw/events/rpc.switch:0.temperature.tC = 41 °C @-250',
    ]);
  });

  test('dates a message of Zigbee2MQTT by when the device was last seen', () => {
    expect(read({ state: 'OFF', last_seen: NOW - 500 }, 'zigbee2mqtt/lamp')).toEqual(['zigbee2mqtt/lamp.state = 0 @-500']);
  });

  test('takes only the decoded values of an uplink of The Things Stack', () => {
    const uplink_message = {
      f_cnt: 4,
      decoded_payload: { level: 0.8 },
      rx_metadata: [{ timestamp: 77 }],
      received_at: '2025-06-15T15:06:38Z',
    };
    const message = { end_device_ids: { device_id: 'silo' }, uplink_message };
    expect(read(message, 'up')).toEqual(['up.level = 0.8 @-2000']);
    expect(read({ ...message, simulated: true }, 'up')).toEqual([]);
  });

  test.each([
    'zigbee2mqtt/bridge/info',
    'zigbee2mqtt/lamp/set',
    'homeassistant/sensor/a/b/config',
    'cmnd/shed/POWER',
    'tele/shed/INFO1',
    'shellies/announce',
    'shellies/saw/relay/0/command',
  ])('ignores %s', (topic) => expect(read({ a: 1 }, topic)).toEqual([]));
});

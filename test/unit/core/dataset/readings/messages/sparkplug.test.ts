/** Tests Sparkplug B with messages that protobufjs encodes. */
import { expect, test } from 'vitest';
import type { Message } from '../../../../../../core/dataset/readings/machine-readings.ts';
import { decoding, NOW } from '../../../../../kit/decoded.ts';
import { quality, sparkplug, types, unit } from '../../../../../kit/sparkplug.ts';

const session = (long: number) => ({ name: 'bdSeq', datatype: types.uint64, long });
const heat = { name: 'heat', alias: 1, datatype: types.float, float: 21.3, ...unit('°C') };
const count = { name: 'count', alias: 2, datatype: types.int32, int: 5 };

function plant() {
  const { decoder, send } = decoding();
  const say = (kind: string, seq: number, metrics: object[], more: Partial<Message> = {}) =>
    send(`spBv1.0/g/${kind}/n${kind.startsWith('D') ? '/d' : ''}`, sparkplug({ seq, timestamp: NOW, metrics }), more);
  return { decoder, send, say };
}

function born(seq = 0) {
  const scene = plant();
  scene.say('NBIRTH', seq, [session(3), heat, count]);
  return scene;
}

test('takes names, types and units from the birth, and leaves out controls and files', () => {
  const { say } = plant();
  const others = [
    { name: 'Node Control/Rebirth', datatype: types.boolean, boolean: false },
    { name: 'file', datatype: types.bytes, bytes: Uint8Array.of(1) },
  ];
  expect(say('NBIRTH', 0, [session(3), heat, ...others])).toEqual(['g/n.heat := 21.3 °C']);
  expect(say('NDATA', 1, [{ alias: 1, float: 0.1, timestamp: NOW - 4 }])).toEqual(['g/n.heat := 0.1 °C @-4']);
  expect(say('NCMD', 9, [{ alias: 1, float: 99 }])).toEqual([]);
});

test.each([
  [types.int8, { int: 251 }, '-5'],
  [types.int8, { int: 2 ** 32 - 5 }, '-5'],
  [types.int16, { int: 32_768 }, '-32768'],
  [types.int32, { int: 2 ** 32 - 1 }, '-1'],
  [types.int64, { long: '9223372036854775809' }, '-9223372036854775807'],
  [types.uint8, { int: 251 }, '251'],
  [types.uint32, { int: 4_000_000_000 }, '4000000000'],
  [types.uint32, { long: 4_000_000_000 }, '4000000000'],
  [types.uint64, { long: '18446744073709551615' }, '18446744073709551615'],
  [types.double, { double: 21.299999237060547 }, '21.299999237060547'],
  [types.boolean, { boolean: false }, '0'],
  [types.string, { text: '12' }, '"12"'],
  [types.dateTime, { long: NOW }, '"2025-06-15T15:06:40.000Z"'],
  [types.int8, { int: 300 }, null],
  [types.int64, { int: 2 ** 32 - 1 }, null],
  [types.float, { int: 1 }, null],
  [types.float, { float: Number.NaN }, null],
  [types.int32, {}, null],
])('reads type %i from %j', (datatype, value, shown) => {
  expect(plant().say('NBIRTH', 0, [{ name: 'x', datatype, ...value }])).toEqual([shown === null ? 'aside no-value' : `g/n.x := ${shown}`]);
});

test('ends a value that is null, bad or of another type', () => {
  expect(born().say('NDATA', 1, [{ alias: 2, isNull: true, int: 0 }])).toEqual(['lost g/n.count', 'aside no-value']);
  expect(born().say('NDATA', 1, [{ alias: 2, int: 0, ...quality(500) }])).toEqual(['lost g/n.count', 'aside bad-quality']);
  expect(born().say('NDATA', 1, [{ alias: 2, datatype: types.uint32, int: 0 }])).toEqual(['lost g/n.count', 'aside no-value']);
  expect(born().say('NDATA', 1, [{ alias: 2, int: 0, ...quality(192) }])).toEqual(['g/n.count := 0']);
});

test('stores a historical value without holding it, and only with its own time', () => {
  const old = { alias: 2, int: 1, isHistorical: true };
  expect(born().say('NDATA', 1, [{ ...old, timestamp: NOW - 900 }, old])).toEqual(['g/n.count = 1 @-900', 'aside no-time']);
});

test('follows the sequence past 255, and withdraws values back to the message before a gap', () => {
  const { say } = born(255);
  expect(say('NDATA', 0, [], { arrivalMs: NOW + 10 })).toEqual([]);
  expect(say('NDATA', 2, [{ alias: 2, int: 6 }], { arrivalMs: NOW + 99 })).toEqual([
    'lost g/n.heat @10',
    'lost g/n.count @10',
    'g/n.count := 6',
  ]);
});

test('trusts no alias when a birth may have been missed', () => {
  const data = [
    { alias: 2, int: 6 },
    { name: 'heat', float: 1 },
  ];
  expect(plant().say('NDATA', 1, data)).toEqual(['aside no-birth']);
  expect(born(40).say('NDATA', 1, data).slice(2)).toEqual(['aside no-birth', 'g/n.heat := 1 °C']);
  const { decoder, say } = born();
  decoder.reset();
  expect(say('NDATA', 1, data)).toEqual(['aside no-birth', 'g/n.heat := 1 °C']);
  expect(say('NBIRTH', 0, [{ ...count, alias: 1 }])).toEqual(['lost g/n.heat', 'g/n.count := 5']);
  expect(say('NDATA', 1, [{ alias: 1, int: 7 }])).toEqual(['g/n.count := 7']);
});

test('trusts no alias that two metrics share', () => {
  const { say } = plant();
  say('NBIRTH', 0, [count, { ...count, name: 'other' }]);
  expect(say('NDATA', 1, [{ alias: 2, int: 1 }])).toEqual(['aside no-birth', 'lost g/n.count', 'lost g/n.other']);
});

test('ends the values of a dead device or node, but ignores the death of an earlier session', () => {
  const { say } = born();
  expect(say('DBIRTH', 1, [count])).toEqual(['g/n/d.count := 5']);
  expect(say('DDEATH', 2, [])).toEqual(['lost g/n/d.count']);
  expect(say('DDATA', 3, [{ alias: 2, int: 1 }])).toEqual(['aside no-birth']);
  expect(say('NDEATH', 0, [session(2)])).toEqual([]);
  expect(say('NDEATH', 0, [session(3)], { arrivalMs: NOW + 100_000 })).toEqual(['lost g/n.heat @10000', 'lost g/n.count @10000']);
  expect(say('NDATA', 4, [{ alias: 2, int: 1 }])).toEqual(['aside no-birth']);
});

test('holds nothing from a retained birth, or from a device whose node it has not seen', () => {
  const { say } = plant();
  expect(say('DBIRTH', 250, [count])).toEqual(['g/n/d.count = 5']);
  expect(say('DDATA', 4, [{ alias: 2, int: 6 }])).toEqual(['g/n/d.count = 6']);
  expect(say('NBIRTH', 0, [heat], { isRetained: true })).toEqual(['g/n.heat = 21.3 °C']);
  expect(say('DDATA', 77, [{ alias: 2, int: 8 }])).toEqual(['g/n/d.count := 8']);
});

test('reads the members of a template instance, but not of its definition', () => {
  const { say } = plant();
  const pump = (name: string, template: object) => ({ name, datatype: types.template, template });
  const metrics = [{ name: 'rpm', datatype: types.uint16, int: 900 }];
  expect(say('NBIRTH', 0, [pump('Pump', { metrics, isDefinition: true }), pump('p1', { metrics })])).toEqual(['g/n.p1/rpm := 900']);
  expect(say('NDATA', 1, [pump('p1', { metrics: [{ name: 'rpm', int: 0 }] })])).toEqual(['g/n.p1/rpm := 0']);
});

test('treats a damaged message as a gap', () => {
  const cut = sparkplug({ metrics: [count] }).subarray(0, -1);
  expect(born().send('spBv1.0/g/NDATA/n', cut)).toEqual(['lost g/n.heat', 'lost g/n.count', 'aside bad-message']);
});

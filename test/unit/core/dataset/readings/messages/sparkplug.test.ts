/** Tests Sparkplug B with messages that protobufjs encodes. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import type { ChangeSink, Message } from '../../../../../../core/dataset/readings/machine-readings.ts';
import { decoding, NOW } from '../../../../../kit/sources/decoded.ts';
import { quality, sparkplug, types, unit } from '../../../../../kit/sources/sparkplug.ts';

const session = (long: number) => ({ name: 'bdSeq', datatype: types.uint64, long });
const heat = { name: 'heat', alias: 1, datatype: types.float, float: 21.3, ...unit('°C') };
const count = { name: 'count', alias: 2, datatype: types.int32, int: 5 };
const other = { ...count, name: 'other' };
const six = [{ alias: 2, int: 6 }];
const topicOf = (kind: string) => `spBv1.0/g/${kind}/n${kind.startsWith('D') ? '/d' : ''}`;

/** Returns the values and the reasons that a step gives to its sink. */
function given(step: (sink: ChangeSink) => void): unknown[] {
  const all: unknown[] = [];
  const add: ChangeSink['add'] = (_series, _ms, _ns, value) => all.push(value);
  step({ add, change: add, lose: () => undefined, setAside: (reason) => all.push(reason) });
  return all;
}

function plant() {
  const { decoder, send } = decoding();
  const say = (kind: string, seq: number, metrics: object[], more: Partial<Message> = {}) =>
    send(topicOf(kind), sparkplug({ seq, timestamp: NOW, metrics }), more);
  const at = (ms: number, kind: string, seq: number, metrics: object[]) =>
    send(topicOf(kind), sparkplug({ seq, timestamp: NOW + ms, metrics })).filter((line) => !line.startsWith('lost'));
  const certificate = (ms: number, kind: string, metrics: object[], isRetained = true) =>
    send(`$sparkplug/certificates/${topicOf(kind)}`, sparkplug({ timestamp: NOW + ms, metrics }), { isRetained });
  return { decoder, send, say, at, certificate };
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

test('stops holding a value when an update is null, has bad quality or has another type', () => {
  expect(born().say('NDATA', 1, [{ alias: 2, isNull: true, int: 0 }])).toEqual(['lost g/n.count', 'aside no-value']);
  expect(born().say('NDATA', 1, [{ alias: 2, int: 0, ...quality(500) }])).toEqual(['lost g/n.count', 'aside bad-quality']);
  expect(born().say('NDATA', 1, [{ name: 'count', datatype: types.uint32, int: 0 }])).toEqual(['lost g/n.count', 'aside no-value']);
  expect(born().say('NDATA', 1, [{ alias: 2, int: 0, ...quality(192) }])).toEqual(['g/n.count := 0']);
});

test("knows Ignition's codes, and stores a plausible value beside an unknown one", () => {
  const say = (int: number, code: number) => born().say('NDATA', 1, [{ alias: 2, int, ...quality(code) }]);
  for (const code of [200, 203, 7]) expect(say(6, code)).toEqual(['g/n.count := 6']);
  for (const code of [0, 0xc0000300, 0x80000200]) expect(say(6, code)).toEqual(['lost g/n.count', 'aside bad-quality']);
  expect(say(32_767, 7)).toEqual(['aside bad-quality', 'lost g/n.count']);
});

test('stores a historical value without holding it, and only with its own time', () => {
  const old = { alias: 2, int: 1, isHistorical: true };
  expect(born().say('NDATA', 1, [{ ...old, timestamp: NOW - 900 }, old])).toEqual(['g/n.count = 1 @-900', 'aside no-time']);
});

test('follows the sequence past 255, and withdraws values back to the message before a gap', () => {
  const { say } = born(255);
  expect(say('NDATA', 0, [], { arrivalMs: NOW + 10 })).toEqual([]);
  expect(say('NDATA', 2, [{ name: 'count', int: 6 }], { arrivalMs: NOW + 99 })).toEqual([]);
  expect(say('NDATA', 3, [], { arrivalMs: NOW + 2099 })).toEqual(['lost g/n.heat @10', 'lost g/n.count @10', 'g/n.count := 6']);
});

test('trusts no alias when a birth may have been missed', () => {
  const data = [
    { alias: 2, int: 6 },
    { name: 'heat', float: 1 },
  ];
  expect(plant().say('NDATA', 1, data)).toEqual(['aside no-birth', 'g/n.heat = 1']);
  expect(born(40).say('NDATA', 1, data).slice(2)).toEqual(['aside no-birth', 'g/n.heat := 1 °C']);
  const { decoder, say } = born();
  given((sink) => decoder.reset(sink));
  expect(say('NDATA', 1, data)).toEqual(['aside no-birth', 'g/n.heat := 1 °C']);
  expect(say('NBIRTH', 0, [{ ...count, alias: 1 }])).toEqual(['lost g/n.heat', 'g/n.count := 5']);
  expect(say('NDATA', 1, [{ alias: 1, int: 7 }])).toEqual(['g/n.count := 7']);
});

test('reorders two swapped messages, and reads a duplicate only once', () => {
  const { say } = born();
  expect(say('NDATA', 2, [{ alias: 2, int: 7 }])).toEqual([]);
  expect(say('NDATA', 1, six)).toEqual(['g/n.count := 6', 'g/n.count := 7']);
  expect(say('NDATA', 1, six)).toEqual([]);
  expect(say('NBIRTH', 0, [session(3), heat, count])).toEqual([]);
  expect(say('NDATA', 3, six)).toEqual(['g/n.count := 6']);
});

test('stops waiting after the reorder window or with the connection, and then trusts no alias of any device', () => {
  const waiting = () => {
    const { decoder, say } = born();
    say('DBIRTH', 1, [count]);
    say('DDATA', 3, [...six, { name: 'count', int: 7 }]);
    return decoder;
  };
  expect(given((sink) => waiting().aliveAt(NOW + 1999, sink))).toEqual([]);
  expect(given((sink) => waiting().aliveAt(NOW + 2000, sink))).toEqual(['no-birth', 7]);
  expect(given((sink) => waiting().reset(sink))).toEqual(['no-birth', 7]);
});

test('does not resolve aliases with the wrong birth message if data and a birth arrive out of order', () => {
  const { at } = born(40);
  expect(at(11, 'NDATA', 1, six)).toEqual(['aside no-birth']);
  expect(at(10, 'NBIRTH', 0, [other])).toEqual(['g/n.other := 5 @10', 'g/n.other := 6 @11']);
  expect(at(9, 'NDATA', 41, six)).toEqual(['aside no-birth']);
  expect(at(12, 'NDATA', 2, six)).toEqual(['g/n.other := 6 @12']);
});

test.each([{ alias: 9 }, { alias: 1, name: 'other' }, { alias: 1, datatype: types.int8 }])(
  'takes %j as the sign of a missed birth',
  (metric) => {
    expect(born().at(1, 'NDATA', 1, [...six, { ...metric, int: 1 }])).toEqual(['aside no-birth', 'aside no-birth']);
  },
);

test('puts no value into the wrong series when births reassign aliases and messages are lost, swapped or repeated', async () => {
  const fault = fc.constantFrom('none', 'none', 'none', 'none', 'lose', 'swap', 'repeat');
  const kinds = ['NBIRTH', 'DBIRTH', 'NDATA', 'DDATA', 'DBIRTH', 'DDATA', 'NDATA', 'DDATA'];
  const property = fc.property(fc.array(fault, { minLength: 40, maxLength: 40 }), (faults) => {
    const { at } = plant();
    const owners = new Map<string, number>();
    const messages = faults.map((_, ms) => {
      const seq = ms % kinds.length;
      const kind = kinds[seq] as string;
      if (kind.endsWith('BIRTH')) owners.set(kind.charAt(0), ms);
      const metric = {
        alias: 2,
        int: owners.get(kind.charAt(0)),
        ...(kind.endsWith('BIRTH') && { name: `m${ms}`, datatype: types.int32 }),
      };
      // Each count keeps one message. Nothing shows a loss after which the numbers happen to go on.
      const fault = seq === 3 ? 'none' : faults[ms];
      const turns = fault === 'lose' ? [] : fault === 'swap' ? [ms + 1.5] : fault === 'repeat' ? [ms, ms + 2.5] : [ms];
      return turns.map((turn) => ({ turn, send: () => at(ms, kind, seq, [metric]) }));
    });
    const arriving = messages.flat().sort((left, right) => left.turn - right.turn);
    const lines = arriving.flatMap(({ send }) => send());
    expect(lines.filter((line) => !/^aside no-birth$|\.m(\d+) :?= \1\b/.test(line))).toEqual([]);
  });
  await fc.assert(property, { seed: 1, numRuns: 500 });
});

test('takes a metric that describes itself without a birth, but no integer of unknown type', () => {
  const { send, say } = plant();
  const metrics = [{ name: 'Speed', datatype: types.double, double: 55.5 }];
  expect(send('spBv1.0/hall/NDATA/saw', sparkplug({ seq: 17, timestamp: NOW, metrics }))).toEqual(['hall/saw.Speed = 55.5']);
  expect(say('NDATA', 1, [{ name: 'count', int: 251 }])).toEqual(['aside no-birth']);
});

test('uses the birth messages that the broker has stored, unless a later birth has replaced them', () => {
  const { at, certificate } = plant();
  certificate(1, 'DBIRTH', [count]);
  expect(certificate(5, 'NBIRTH', [count])).toEqual(['g/n.count = 5 @5']);
  expect(at(4, 'NDATA', 69, six)).toEqual(['aside no-birth']);
  expect(at(6, 'NDATA', 70, six)).toEqual(['g/n.count := 6 @6']);
  expect(at(7, 'DDATA', 71, six)).toEqual(['aside no-birth']);
  at(8, 'NBIRTH', 0, [other]);
  expect(certificate(8, 'NBIRTH', [other], false)).toEqual([]);
  expect(certificate(5, 'NBIRTH', [count])).toEqual([]);
  expect(at(9, 'NDATA', 1, six)).toEqual(['g/n.other := 6 @9']);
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
  expect(say('DDATA', 251, six)).toEqual(['g/n/d.count = 6']);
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

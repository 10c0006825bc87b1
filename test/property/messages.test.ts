/** Fuzzes the decoders of a broker's messages, with fixed seeds. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import type { ChangeSink } from '../../core/dataset/readings/machine-readings.ts';
import { MessageDecoder } from '../../core/dataset/readings/messages/decoder.ts';
import { fuzz } from '../kit/runner/mutation.ts';
import { decoding, messageOf, NOW } from '../kit/sources/decoded.ts';
import { quality, sparkplug, types, unit } from '../kit/sources/sparkplug.ts';

/** Returns a sink that throws for a reading that the journal could not store. */
function strictSink(): ChangeSink & { readings: number } {
  const add: ChangeSink['add'] = (series, ms, ns, value) => {
    const isTime = Number.isInteger(ms) && Number.isInteger(ns) && ns >= 0 && ns < 1e6;
    if (!isTime || (typeof value === 'number' && !Number.isFinite(value))) throw new Error(`${series.name}: ${ms} ${ns} ${value}`);
    sink.readings++;
  };
  const sink = { readings: 0, add, change: add, lose: () => undefined, setAside: () => undefined };
  return sink;
}

const metrics = [
  { name: 'a', alias: 1, datatype: types.float, float: 1.5, ...unit('bar') },
  { name: 'b', alias: 2, datatype: types.dateTime, long: NOW, ...quality(192) },
  { name: 'c', datatype: types.template, template: { metrics: [{ name: 'd', datatype: types.int8, int: 255 }] } },
];
const texts = [
  '-12.5e3',
  '{"ts":1749999999001002003,"a":{"value":1.5,"unit":"V"},"l":[{"id":"x","t":1749999999.5,"v":"ON"}]}',
  '{"Time":"2025-06-15T17:06:40.5+02:00","X":{"Temperature":1},"TempUnit":"C"}',
  '[{"bn":"a","bt":1.749999999e9,"bv":1e30,"bu":"g","n":"b","v":0.1},{"n":"c","t":-1e2,"s":12345678901234567890}]',
];

test.each([
  ['texts', ['tele/x/SENSOR'], texts.map((text) => Buffer.from(text))],
  [
    'Sparkplug',
    ['NBIRTH/n', 'NDATA/n', 'DBIRTH/n/d', 'DDATA/n/d', 'NDEATH/n'].map((end) => `spBv1.0/g/${end}`),
    [sparkplug({ timestamp: NOW, metrics })],
  ],
])('damaged %s give storable readings or none', (_name, topics, samples) => {
  const decoder = new MessageDecoder();
  const sink = strictSink();
  const decode = (input: Uint8Array) => {
    for (const topic of topics) decoder.decode(messageOf(topic, input), sink);
    return input;
  };
  fuzz({ seed: 32, count: 5000 / topics.length, samples, decode, encode: (input) => input });
  expect(sink.readings).toBeGreaterThan(200);
});

test('any JSON with meaningful keys gives storable readings or none', async () => {
  const key = fc.constantFrom(...'n bn bt bv v s t u ts time id value unit q meta last_seen linkquality __proto__ toString'.split(' '));
  const leaf = fc.oneof(fc.double(), fc.constantFrom(null, true, 'x', '', NOW, NOW / 1000, -1, 1e308));
  const { json } = fc.letrec((tie) => ({
    json: fc.oneof({ maxDepth: 3 }, leaf, fc.array(tie('json'), { maxLength: 3 }), fc.dictionary(key, tie('json'), { maxKeys: 5 })),
  }));
  const sink = strictSink();
  const check = (value: unknown, timeField: string | undefined) => {
    const decoder = new MessageDecoder({ timeField });
    decoder.decode(messageOf('m', value), sink);
    expect(decoder.timeFieldsOf(messageOf('m', value)).length).toBeLessThanOrEqual(20);
  };
  await fc.assert(fc.property(json, fc.constantFrom(undefined, 'arrival', 'meta.ts'), check), { numRuns: 1500 });
  expect(sink.readings).toBeGreaterThan(200);
});

test('a Sparkplug integer of any width arrives unchanged', async () => {
  const check = (datatype: number, random: bigint) => {
    const width = 8 << ((datatype - 1) % 4);
    const value = datatype <= 4 ? BigInt.asIntN(width, random) : BigInt.asUintN(width, random);
    const sent = width === 64 ? { long: String(BigInt.asUintN(64, value)) } : { int: Number(BigInt.asUintN(32, value)) };
    const birth = sparkplug({ metrics: [{ name: 'x', datatype, ...sent }] });
    expect(decoding().send('spBv1.0/g/NBIRTH/n', birth)).toEqual([`g/n.x := ${value}`]);
  };
  await fc.assert(fc.property(fc.integer({ min: 1, max: 8 }), fc.bigInt(0n, 2n ** 64n - 1n), check), { numRuns: 300 });
});

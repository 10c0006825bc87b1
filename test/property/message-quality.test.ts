/** Sends generated streams with marks of quality through a decoder. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { decoding } from '../kit/sources/decoded.ts';

type Mark = string | number;

/** Each maker's field, with its good and its bad mark. */
const makers = fc.constantFrom<[string, string, Mark, Mark]>(
  ['value', 'quality', 'Good', 'Bad'],
  ['value', 'quality', 192, 0],
  ['value', 'status', 0, 0x808c0000],
  ['value', 'status', 'ok', 'error'],
  ['val', 'qc', 3, 0],
  ['heat', 'q', 192, 0],
  ['heat', 'quality', 192, 24],
  ['heat', 'quality', 'Good', 'Stale'],
);
const plausible = fc.integer({ min: 1, max: 900 }).map((whole) => whole + 0.25);
const values = fc.oneof(plausible, fc.constantFrom(0, -1, -999));
const unknownMarks = fc.constantFrom<Mark>('K7', 'Peak', '{x}', 7, 50, 77, 131);
const options = { seed: 20_261_231, numRuns: 400 };

/** Returns the stored values of each message. */
function storedOf(field: string, key: string, stream: readonly (readonly [number, Mark])[]): string[][] {
  const { send } = decoding('arrival');
  const lines = stream.map(([value, mark]) => send('m', { [field]: value, [key]: mark }));
  return lines.map((each) => each.filter((line) => line.startsWith(`m.${field} `)).map((line) => line.split(' ')[2] as string));
}

test('one message with an unknown status changes no other reading', async () => {
  const streams = fc.array(fc.tuple(values, fc.boolean()), { minLength: 1, maxLength: 12 });
  const property = fc.property(
    makers,
    streams,
    plausible,
    unknownMarks,
    fc.nat(),
    ([field, key, good, bad], marked, value, mark, index) => {
      const stream = marked.map(([each, isGood]) => [each, isGood ? good : bad] as const);
      const at = index % (stream.length + 1);
      // Among several values and before any code, such a number is a percentage, and its message an ordinary reading.
      const isPercentage = field === 'heat' && (mark === 50 || mark === 77);
      fc.pre(!isPercentage || marked.slice(0, at).some(([, isGood]) => isGood));
      expect(storedOf(field, key, stream.toSpliced(at, 0, [value, mark])).toSpliced(at, 1)).toEqual(storedOf(field, key, stream));
    },
  );
  await fc.assert(property, options);
});

test('no doubtful mark drops a plausible reading', async () => {
  const marks = fc.oneof(unknownMarks, fc.constantFrom('Bad', 'error', 'fault', 'Alarm', 'Out of range', 'off'), fc.constant(null));
  const property = fc.property(makers, fc.array(fc.tuple(plausible, marks), { maxLength: 12 }), ([field, key, good], marked) => {
    const stream = marked.map(([value, mark]) => [value, mark ?? good] as const);
    expect(storedOf(field, key, stream)).toEqual(stream.map(([value]) => [String(value)]));
  });
  await fc.assert(property, options);
});

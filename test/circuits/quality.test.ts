/**
 * Shows with `small-quality` that the circuit has a chain of proofs exactly if `evaluateTest` holds, and that it refuses forged inputs.
 * That circuit has 8 cells in a proof, and 24 in a segment.
 */
import * as fc from 'fast-check';
import { beforeAll, describe, expect, test } from 'vitest';
import { buildCircuits } from '../../circuits/build.ts';
import { SEGMENT_CELLS, SPREAD_MAX } from '../../core/dataset/table/constants.ts';
import { ceilDivide } from '../../core/dataset/table/integers.ts';
import { loadPoseidon } from '../../core/platform/proving/poseidon.ts';
import { QUALITY_CIRCUIT } from '../../core/platform/rules/network/quality-keys.ts';
import type { WitnessInputs } from '../../core/proofs/proof.ts';
import { type EncodedTest, VARIANCE_SCALE } from '../../core/proofs/quality/encoding.ts';
import { evaluateTest } from '../kit/tables/tested-column.ts';
import { type CellColumn, chainOf, inIntegers } from './quality-example.ts';
import { isAccepted } from './witness.ts';

const CIRCUIT = 'small-quality';
const hash = await loadPoseidon();
beforeAll(() => buildCircuits([CIRCUIT]));

async function isProvable(column: CellColumn, encoded: EncodedTest): Promise<boolean> {
  const { states, statement } = chainOf(CIRCUIT, column, encoded, hash);
  for (let index = 0; index < states.length - 1; index++) if (!(await isAccepted(CIRCUIT, statement(index).inputs))) return false;
  return true;
}

describe('the circuit and the evaluation agree', () => {
  const narrow = [0, 1, 2, 3, 4, 9];
  const wide = [1, 2, 3, 2 ** 31, 2 ** 31 + 3, SPREAD_MAX + 1, SPREAD_MAX + 2];
  const columns = fc
    .record({
      palette: fc.constantFrom(narrow, wide, [1, 1, 1, 1, 2, 3]),
      rows: fc.oneof(fc.constantFrom(1, 8, 9, 16, 24, 25, 48), fc.integer({ min: 1, max: 34 })),
      picks: fc.array(fc.nat(), { minLength: 48, maxLength: 48 }),
      least: fc.constantFrom(0n, -3n, 70n, 1n - 2n ** 63n, 2n ** 63n - 2n ** 32n),
    })
    .map(({ palette, rows, picks, least }) => ({
      cells: Uint32Array.from(picks.slice(0, rows), (pick) => palette[pick % palette.length] as number),
      least,
    }))
    .filter(({ cells }) => cells.some((cell) => cell >= 2));
  const sizes = fc.constantFrom(0n, 1n, 2n, 7n, 2n ** 31n, BigInt(SPREAD_MAX - 1), BigInt(SPREAD_MAX), 10n ** 25n);
  const offsets = fc.oneof(sizes, fc.constantFrom(-1n, -(10n ** 25n)));

  /** `variants` gives a test that the column only just passes, and one that it only just fails. */
  async function expectAgreement<Drawn>(drawn: fc.Arbitrary<Drawn>, variants: (column: CellColumn, drawn: Drawn) => EncodedTest[]) {
    const verdicts = new Set<boolean>();
    const agree = fc.property(columns, drawn, async (column, values) => {
      for (const encoded of variants(column, values)) {
        const { holds } = evaluateTest(encoded, column);
        verdicts.add(holds);
        expect(await isProvable(column, encoded)).toBe(holds);
      }
    });
    await fc.assert(agree, { numRuns: 15, endOnFailure: true });
    expect(verdicts.size).toBe(2);
  }

  test('on flat lines', () =>
    expectAgreement(sizes, (column, tolerance) => {
      const flat = (readings: number) => inIntegers({ test: 'flat', readings, tolerance: String(tolerance) });
      const { longestBadRun } = evaluateTest(flat(1), column);
      return [flat(longestBadRun + 1), flat(Math.max(1, longestBadRun))];
    }));

  test('on jumps', () =>
    expectAgreement(sizes, (column, above) => {
      return ([{}, { only: 'up' }, { only: 'down' }] as const).flatMap((direction) => {
        const jumps = (atMost: number) => inIntegers({ test: 'jumps', atMost, above: String(above), ...direction });
        const { bad } = evaluateTest(jumps(0), column);
        return [jumps(bad), jumps(Math.max(0, bad - 1))];
      });
    }));

  const ranges = fc.record({ from: offsets, to: offsets, above: offsets, below: offsets }, { requiredKeys: [] }).filter((ends) => {
    const names = Object.keys(ends).sort().join();
    return ['from', 'to', 'above', 'below', 'from,to', 'above,below'].includes(names);
  });

  test('on counts and shares in a range, which may be empty or open', () =>
    expectAgreement(ranges, (column, ends) => {
      const bounds = Object.fromEntries(Object.entries(ends).map(([name, end]) => [name, String(column.least + end)]));
      const range = (amount: object) => inIntegers({ test: 'range', ...bounds, ...amount });
      const { readings, bad } = evaluateTest(range({ atLeast: '0' }), column);
      const inside = readings - bad;
      const share = `${Math.floor((100 * inside) / readings)}%`;
      const amounts = [{ atLeast: share }, { moreThan: `${inside}` }, { atMost: `${inside}` }, { atMost: `${Math.max(0, inside - 1)}` }];
      return amounts.map(range);
    }));

  test('on the variance, to its last bit', () =>
    expectAgreement(fc.boolean(), ({ cells }, isMinimum) => {
      const values = Array.from(cells, BigInt).filter((cell) => cell >= 2n);
      const count = BigInt(values.length);
      const sum = values.reduce((total, value) => total + value, 0n);
      const scaled = values.reduce((total, value) => total + (count * value - sum) ** 2n, 0n) * VARIANCE_SCALE;
      const open = inIntegers({ test: 'deviation', atLeast: '0' });
      if (isMinimum) return [0n, 1n].map((step) => ({ ...open, varianceMin: scaled / count ** 3n + step }));
      const ceiling = ceilDivide(scaled, count ** 3n);
      return [ceiling, ceiling > 0n ? ceiling - 1n : 0n].map((varianceMax) => ({ ...open, varianceMax }));
    }));
});

describe('the circuit refuses', () => {
  const columnOf = (...cells: number[]) => ({ cells: Uint32Array.from(cells), least: -5n });
  const live = [2, 3, 4, 5, 6, 7, 8, 9];
  const stuck = [6, 6, 6, 6, 6, 6, 6, 6];
  const notFlat = inIntegers({ test: 'flat', readings: 3 });
  const inputsOf = (index: number, ...chain: [CellColumn, EncodedTest, object?]) =>
    chainOf(CIRCUIT, chain[0], chain[1], hash, chain[2]).statement(index).inputs;
  const expectRefused = async (inputs: WitnessInputs) => expect(await isAccepted(CIRCUIT, inputs)).toBe(false);

  test.each([
    ['second', [...live, ...stuck], live],
    ['last', [...live, ...live, ...stuck], [...live, ...live]],
  ])('a chain that ends before the %s third of a segment', async (_, all, shown) => {
    const last = shown.length / live.length - 1;
    const { cells, nodes } = inputsOf(0, columnOf(...all), notFlat) as { cells: bigint; nodes: bigint[] };
    // The summary hashes all cells, but counts only those that the prover shows.
    const { statement } = chainOf(CIRCUIT, columnOf(...all), notFlat, hash, { ...totalsOf(shown), cells });
    await expectRefused({ ...statement(last).inputs, nodes, after: 0n });
  });

  function totalsOf(cells: readonly number[]) {
    return { values: BigInt(cells.length), sum: BigInt(cells.reduce((sum, cell) => sum + cell - 2, 0)) };
  }

  // `small-quality` has only one node in each third, so this case needs the real circuit.
  test('a chain that ends before the last node of a segment', async () => {
    await buildCircuits([QUALITY_CIRCUIT]);
    const isAcceptedWith = (lastNode: readonly number[]) => {
      const cells = new Uint32Array(SEGMENT_CELLS);
      cells.set(live);
      cells.set(lastNode, SEGMENT_CELLS - lastNode.length);
      const { statement } = chainOf(QUALITY_CIRCUIT, { cells, least: 0n }, notFlat, hash, totalsOf(live));
      return isAccepted(QUALITY_CIRCUIT, { ...statement(0).inputs, after: 0n });
    };
    expect(await isAcceptedWith([])).toBe(true);
    expect(await isAcceptedWith(stuck)).toBe(false);
  });

  test('a chain that ends before the last segment', async () => {
    const shown = [...live, ...live, ...live];
    await expectRefused({ ...inputsOf(2, columnOf(...shown, ...stuck), notFlat, totalsOf(shown)), after: 0n });
  });

  test('a chain that begins behind a flat stretch', async () => {
    const inputs = inputsOf(1, columnOf(...stuck, ...live), notFlat);
    expect(await isAccepted(CIRCUIT, inputs)).toBe(true);
    await expectRefused({ ...inputs, before: 0n });
    const forged = inputsOf(1, columnOf(...stuck, ...live), notFlat, totalsOf(live));
    await expectRefused({ ...forged, before: 0n, run: 0n, totalsBefore: [0n, 0n, 0n, 0n, 0n] });
  });

  test('a state that was proved with other cells of the same segment', async () => {
    const other = [2, 9, 3, 8, 4, 7, 5, 6];
    const real = inputsOf(1, columnOf(2, 2, 2, 2, 9, 9, 9, 9, ...live), notFlat);
    // Both columns have the same totals, so they have the same subject if the summary hashes the real cells.
    const swapped = inputsOf(1, columnOf(...other, ...live), notFlat, { cells: real['cells'] });
    expect(swapped['subject']).toBe(real['subject']);
    await expectRefused({ ...swapped, nodes: real['nodes'] as bigint[] });
  });

  test('a run that forgets the previous proof', async () => {
    const inputs = inputsOf(1, columnOf(2, 3, 4, 5, 9, 8, 6, 6, 6, 1, 6, 2), notFlat);
    for (const forged of [{}, { run: 0n }, { previous: 2n }]) await expectRefused({ ...inputs, ...forged });
  });

  test('a window that leaves its interval', async () => {
    const inputs = inputsOf(0, columnOf(...live), inIntegers({ test: 'range', from: '0', to: '1', atLeast: '3' }));
    for (const forged of [{ width: 2n }, { starts: [0n, 1n] }, { starts: [1n, 0n] }]) await expectRefused({ ...inputs, ...forged });
  });

  test('a minimum that would move the readings into an empty interval', async () => {
    const impossible = inIntegers({ test: 'range', from: '1', to: '0', atLeast: '1' });
    await expectRefused(inputsOf(0, { ...columnOf(...live), least: 2n ** 65n }, impossible));
  });

  test('cells of more than 32 bits that fill the same pack', async () => {
    const varied = inIntegers({ test: 'deviation', atLeast: '1000' });
    const inputs = inputsOf(0, columnOf(...stuck), varied, { spread: BigInt(SPREAD_MAX), sum: 32n + 2n ** 32n - 1n });
    await expectRefused({ ...inputs, u: [6n + 2n ** 32n, 5n, 6n, 6n, 6n, 6n, 6n, 6n] });
  });

  test('the inputs of an easier test', async () => {
    const { subject } = chainOf(CIRCUIT, columnOf(...stuck), notFlat, hash);
    await expectRefused({ ...inputsOf(0, columnOf(...stuck), inIntegers({ test: 'flat', readings: 8 })), subject });
  });
});

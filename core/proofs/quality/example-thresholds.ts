/** Sharpens the test `healthy` with a buyer's example of good data. The request gets plain numbers, so these rules may change. */
import type { Column, Table } from '../../dataset/table/table.ts';
import { formatRounded } from '../conditions/in-unit.ts';
import { type Block, ColumnReader, type Scanner } from './column-reader.ts';
import { differenceInUnit } from './encoding.ts';
import { testColumn } from './evaluate.ts';
import { ownBand, restLimit, STUCK_READINGS } from './healthy.ts';
import { activeOnly, readProfile } from './profile.ts';
import { HEALTHY, type TestOf } from './tests.ts';

/** The search for the calmest stretch begins a stretch at every 20th reading. */
const STRIDE = 20;

/** Returns a test that the example passes, unless the example is too short or dead. Its numbers are in `unit`. */
export async function healthyFromExample(
  table: Table,
  position: number,
  unit = (table.columns[position] as Column).unit,
): Promise<TestOf<'healthy'>> {
  const reader = await ColumnReader.open(table, { position });
  const profile = await readProfile(reader);
  const { span } = profile;
  const calmest = new CalmestStretch();
  const extremes = new Extremes(Number(reader.origin));
  await reader.scan(activeOnly(reader, restLimit(span), calmest), extremes);

  const size = (stored: number) => {
    const exact = differenceInUnit([BigInt(Math.floor(stored)), 1n], unit, table.columns[position] as Column);
    // Three digits keep a request with many columns short.
    return formatRounded(exact, { decimals: 0, digits: 3 });
  };
  const test: TestOf<'healthy'> = { ...HEALTHY };
  // A slow sensor gets no band, because the test then allows it longer calm stretches.
  if (Number.isFinite(calmest.range) && calmest.range / 5 >= Math.max(1, ownBand(profile))) test.band = size(calmest.range / 5);
  test.spike = size(Math.max(3 * extremes.largestSpike, span / 2));
  const failures = async (tried: TestOf<'healthy'>) => (await testColumn(table, { test: tried, position, unit })).failedParts ?? [];
  const failedParts = await failures(test);
  // An example that is far from zero can still rest at an end of its range.
  if (extremes.nearestToZero > span && (await failures({ ...test, rests: false })).length === failedParts.length) test.rests = false;
  const without = failedParts.filter((part) => part !== 'short' && part !== 'dead');
  return without.length === 0 ? test : { ...test, without };
}

/** Finds the least range of a stretch that is long enough to count as stuck. */
class CalmestStretch implements Scanner {
  range = Number.POSITIVE_INFINITY;
  readonly #latest = new Float64Array(STUCK_READINGS + 1);
  #count = 0;

  add({ values }: Block): void {
    for (const value of values.filter(Number.isFinite)) {
      this.#latest[this.#count++ % this.#latest.length] = value;
      const start = this.#count - this.#latest.length;
      if (start >= 0 && start % STRIDE === 0) this.range = Math.min(this.range, Math.max(...this.#latest) - Math.min(...this.#latest));
    }
  }
}

class Extremes implements Scanner {
  largestSpike = 0;
  nearestToZero = Number.POSITIVE_INFINITY;
  readonly #origin: number;
  #previous = Number.NaN;
  #previousStep = Number.NaN;

  constructor(origin: number) {
    this.#origin = origin;
  }

  add({ values }: Block): void {
    for (const value of values.filter(Number.isFinite)) {
      const step = value - this.#previous;
      if (step * this.#previousStep < 0)
        this.largestSpike = Math.max(this.largestSpike, Math.min(Math.abs(step), Math.abs(this.#previousStep)));
      this.nearestToZero = Math.min(this.nearestToZero, Math.abs(this.#origin + value));
      this.#previous = value;
      this.#previousStep = step;
    }
  }
}

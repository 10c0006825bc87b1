/** Converts the cells of a number column to another unit of the same quantity. All arithmetic is exact until the last rounding. */
import { floorDivide, greatestCommonDivisor, powerOfTen } from './integers.ts';
import { type Column, decimalsOf, EMPTY, INTEGER_END } from './table.ts';
import { type Fraction, type UnitInSi, unitInSi } from './units.ts';

/** new value = (old value * factor) + offset */
export interface UnitChange {
  readonly factor: Fraction;
  readonly offset: Fraction;
  /** The number of decimal places of the new values. */
  readonly decimals: number;
  /** False if the new values are rounded to `decimals` places. */
  readonly isExact: boolean;
  /** Converts a stored integer. The result is the new value times 10^decimals. */
  convert(integer: bigint): bigint;
}

/** If converted values must be rounded, one step of the old column spans at least this many new steps. */
const FINER = 100n;
/** The number of extra decimal places that are accepted to avoid rounding. */
const EXTRA_DECIMALS = 4;

/**
 * Plans the conversion of a column with the given cells.
 * Returns null if the units measure different quantities, or if the new values would not fit into a column.
 */
export async function unitChange(column: Column, unit: string, cells: AsyncIterable<BigInt64Array>): Promise<UnitChange | null> {
  const from = unitInSi(column.unit);
  const to = unitInSi(unit);
  if (from.si !== to.si) return null;
  const { preferred } = unitChanges(from, to, column.decimals);
  const ends = await endsOf(cells);
  const fits = ({ convert }: UnitChange) => ends.every((end) => convert(end) < INTEGER_END && convert(end) > -INTEGER_END);
  return preferred.find(fits) ?? null;
}

/**
 * Returns one conversion for each possible number of decimal places in the result.
 * `preferred` lists the best candidates: first an exact conversion, and then one whose rounding is fine enough.
 */
export function unitChanges(from: UnitInSi, to: UnitInSi, ownDecimals: number): Record<'all' | 'preferred', UnitChange[]> {
  const perUnit: Fraction = [to.factor[1], to.factor[0]];
  const factor = product(from.factor, perUnit);
  const offset = product([from.offset[0] * to.offset[1] - to.offset[0] * from.offset[1], from.offset[1] * to.offset[1]], perUnit);
  const step = shifted(factor, -ownDecimals);
  const [fewest, most] = decimalsOf.number;
  const changes = Array.from({ length: most - fewest + 1 }, (_, index) => {
    const decimals = fewest + index;
    const [a, b] = shifted(step, decimals);
    const [c, d] = shifted(offset, decimals);
    const convert = (integer: bigint) => (integer === EMPTY ? EMPTY : floorDivide(2n * (integer * a * d + c * b) + b * d, 2n * b * d));
    return { factor, offset, decimals, isExact: b * d === 1n, isFine: a >= FINER * b, convert };
  });
  const fine = changes.find(({ isFine }) => isFine);
  const exact = changes.find(({ isExact, decimals }) => isExact && decimals <= (fine?.decimals ?? most) + EXTRA_DECIMALS);
  return { all: changes, preferred: [exact, fine].filter((change) => change !== undefined) };
}

/** Returns the least and the greatest integer of a column, or nothing if all its cells are empty. */
export async function endsOf(cells: AsyncIterable<BigInt64Array>): Promise<readonly bigint[]> {
  let ends: readonly bigint[] = [];
  for await (const block of cells) ends = extendEnds(ends, block);
  return ends;
}

/** Returns the least and the greatest of `known` and a block's integers. A typed array lets the engine compare them without making bigints. */
export function extendEnds(known: readonly bigint[], block: BigInt64Array): readonly bigint[] {
  const ends = BigInt64Array.of(known[0] ?? INTEGER_END - 1n, known[1] ?? EMPTY);
  for (let row = 0; row < block.length; row++) {
    const integer = block[row] as bigint;
    if (integer < (ends[0] as bigint) && integer !== EMPTY) ends[0] = integer;
    if (integer > (ends[1] as bigint)) ends[1] = integer;
  }
  return ends[1] === EMPTY ? [] : [...ends];
}

function product([a, b]: Fraction, [c, d]: Fraction): Fraction {
  const divisor = greatestCommonDivisor(a * c, b * d);
  return [(a * c) / divisor, (b * d) / divisor];
}

function shifted(fraction: Fraction, places: number): Fraction {
  return product(fraction, places < 0 ? [1n, powerOfTen(-places)] : [powerOfTen(places), 1n]);
}

/**
 * Invents example columns that meet a buyer's conditions (the *requirement*). With these columns, the buyer proves that the conditions can
 * be met. No cells are invented, because the `requirement` circuit sees only a column's description, its *facts* and its *summary*. The
 * facts are 16 statistics, such as the minimum, which the code addresses by index (see `indexOfFact`). The summary consists of a few totals
 * and a hash of the column's cells (docs/spec/proofs.md, "The commitment"). Each column uses the requested unit if possible, and has enough
 * decimals to meet the bounds.
 */
import type { Random } from '../../base/ports.ts';
import { FIELD_ORDER } from '../../dataset/constants.ts';
import type { FieldHash } from '../../dataset/field.ts';
import {
  type ColumnCommitment,
  type Commitment,
  type Description,
  leafHash,
  rootOver,
  type Summary,
  summaryHash,
} from '../../dataset/table/commitment.ts';
import { FACTS, ROWS_MAX, SPREAD_MAX } from '../../dataset/table/constants.ts';
import { type Conversion, conversionOf, DENOMINATOR_END, VALUE_END } from '../../dataset/table/conversion.ts';
import { FIRST_MEASURE } from '../../dataset/table/facts.ts';
import { ceilDivide, floorDivide, greater, lesser } from '../../dataset/table/integers.ts';
import { decimalsOf, INTEGER_END } from '../../dataset/table/table.ts';
import { unitInSi } from '../../dataset/table/units.ts';
import { type EncodedSlot, encodeSlots } from './encoding.ts';
import { type Requirement, type RequirementSlot, unitAsked } from './requirement.ts';

const MILLION = 1_000_000n;
/**
 * The numbers of rows to try for the invented table. Row counts from the conditions are tried too.
 * The large numbers are needed for conditions on percentages and on long time spans.
 */
const rowsTried = [1n, 2n, 3n, 10n, 100n, 1000n, MILLION, BigInt(ROWS_MAX)];
/** Indices into a number column's list of facts: first the minimum, then the percentiles in ascending order, then the maximum. */
const ascending = [6, 8, 9, 10, 11, 12, 13, 7];

/** The lower and upper bound of one fact. Null means unbounded. */
interface Range {
  readonly least: bigint | null;
  readonly most: bigint | null;
}
type Ranges = (factIndex: number) => Range;
type Invented = Pick<ColumnCommitment, 'facts'> & Pick<Summary, 'sum' | 'spread'>;
interface RequestedColumn {
  readonly slot: RequirementSlot;
  readonly encoded: EncodedSlot;
  readonly ranges: Ranges;
}

/**
 * Returns the commitment of an invented table that meets the requirement.
 * Returns null if no such table is found. Callers then assume that the conditions contradict each other.
 * @throws UnusableClaim
 */
export function exampleFor(requirement: Requirement, random: Random, hash: FieldHash): Commitment | null {
  const encoded = encodeSlots(requirement);
  const requestedColumns = requirement.slots.map((slot, index): RequestedColumn => {
    const own = encoded[index] as EncodedSlot;
    return { slot, encoded: own, ranges: rangesOf(own) };
  });
  for (const rows of rowCountsToTry(requestedColumns)) {
    const columns = requestedColumns.map((slot) => inventColumn(slot, rows, random, hash));
    if (columns.every((column) => column !== null))
      return { ...rootOver(columns, 0n, 0n, hash), original: 0n, datasetId: 0n, rows: Number(rows), columns };
  }
  return null;
}

/** Returns the row counts to try, in ascending order. */
function rowCountsToTry(requestedColumns: readonly RequestedColumn[]): readonly bigint[] {
  const countsFromBounds = requestedColumns.flatMap(({ ranges }) => {
    const values = ranges(0);
    const empty = ranges(1);
    return [(values.least ?? 0n) + (empty.least ?? 0n), (values.most ?? 0n) + (empty.most ?? 0n)];
  });
  return [...new Set([...rowsTried, ...countsFromBounds])].filter((rows) => rows > 0n && rows <= ROWS_MAX).sort((a, b) => Number(a - b));
}

function inventColumn({ slot, encoded, ranges }: RequestedColumn, rows: bigint, random: Random, hash: FieldHash): ColumnCommitment | null {
  const facts = inventCounts(ranges, rows);
  if (facts === null) return null;
  const invent = { number: inventNumbers, time: inventTimes, text: inventTexts }[slot.kind];
  for (const conversion of conversionsOf(slot)) {
    const column = invent(toStoredIntegers(ranges, conversion), [...facts]);
    if (column === null || !column.facts.every((fact) => fact > -INTEGER_END && fact < INTEGER_END)) continue;
    return commitColumn(slot, { ...conversion, kind: BigInt(encoded.kind), heading: 0n }, column, random, hash);
  }
  return null;
}

/** Returns the combinations of unit and decimal places to try for a column. Combinations with the requested unit come first. */
function conversionsOf(slot: RequirementSlot): readonly Conversion[] {
  const { kind } = slot;
  const [least, greatest] = decimalsOf[kind];
  const decimals = Array.from({ length: greatest - least + 1 }, (_, index) => (index <= greatest ? index : greatest - index));
  const units = kind === 'number' ? [slot.unit, unitInSi(slot.unit).si] : [unitAsked(slot)];
  return units
    .flatMap((unit) => decimals.map((places) => conversionOf({ kind, unit, decimals: places })))
    .filter(({ numerator, denominator }) => denominator < DENOMINATOR_END && numerator < VALUE_END * denominator);
}

/** Converts bounds from SI units to the integers that the column stores. Bounds on counts and texts are unchanged. */
function toStoredIntegers(ranges: Ranges, { numerator, denominator, shift }: Conversion): Ranges {
  return (factIndex) => {
    const { least, most } = ranges(factIndex);
    if (factIndex < FIRST_MEASURE) return { least, most };
    return {
      least: least === null ? null : ceilDivide(least * denominator - shift, numerator),
      most: most === null ? null : floorDivide(most * denominator - shift, numerator),
    };
  };
}

/** Builds the commitment of an invented column. A random number replaces the hash of the cells, which do not exist. */
function commitColumn(
  { kind }: RequirementSlot,
  description: Description,
  { facts, sum, spread }: Invented,
  random: Random,
  hash: FieldHash,
): ColumnCommitment {
  const secret = () => random.bytes(32).reduce((value, byte) => (value << 8n) + BigInt(byte), 0n) % FIELD_ORDER;
  const values = (facts[0] as bigint) - (kind === 'time' ? 1n : 0n);
  const summary: Summary | null =
    kind === 'text' ? null : { cells: secret(), values, empty: facts[1] as bigint, least: facts[6] as bigint, spread, sum, salt: secret() };
  const leafFields = { description, facts, content: summary === null ? secret() : summaryHash(summary, hash), salt: secret() };
  return { ...leafFields, summary, segments: [], leaf: leafHash(leafFields, hash) };
}

function rangesOf({ claims }: EncodedSlot): Ranges {
  return (factIndex) => {
    const of = (most: boolean) => claims.filter((claim) => claim.fact === factIndex && claim.most === most).map(({ bound }) => bound);
    const least = of(false);
    const most = of(true);
    return {
      least: least.length === 0 ? null : least.reduce(greater),
      most: most.length === 0 ? null : most.reduce(lesser),
    };
  };
}

const fits = (value: bigint, { least, most }: Range): boolean => (least === null || value >= least) && (most === null || value <= most);
const greatest = (first: bigint, ...others: readonly (bigint | null)[]): bigint =>
  others.reduce<bigint>((found, value) => (value === null ? found : greater(found, value)), first);
const lowest = (first: bigint, ...others: readonly (bigint | null)[]): bigint =>
  others.reduce<bigint>((found, value) => (value === null ? found : lesser(found, value)), first);
const clamp = (value: bigint, least: bigint, most: bigint): bigint => greater(least, lesser(value, most));

/**
 * Chooses how many cells have a value (fact 0), how many are empty (fact 1), and the empty cells per million (fact 2).
 * Uses as few empty cells as possible. Returns null if the bounds cannot be met with this many rows.
 */
function inventCounts(ranges: Ranges, rows: bigint): bigint[] | null {
  const { least: leastEmptyPerMillion } = ranges(2);
  const { most: valuesMost } = ranges(0);
  const empty = greatest(
    0n,
    ranges(1).least,
    valuesMost === null ? null : rows - valuesMost,
    leastEmptyPerMillion === null || leastEmptyPerMillion <= 0n ? null : ((leastEmptyPerMillion - 1n) * rows) / MILLION + 1n,
  );
  const facts = new Array<bigint>(FACTS).fill(0n);
  facts[0] = rows - empty;
  facts[1] = empty;
  facts[2] = ceilDivide(MILLION * empty, rows);
  return facts[0] > 0n && [0, 1, 2].every((factIndex) => fits(facts[factIndex] as bigint, ranges(factIndex))) ? facts : null;
}

/**
 * Chooses the facts of a number column. Puts the minimum (fact 6), maximum (7) and percentiles (8 to 13) as close to the mean as their
 * bounds allow. Facts 14 and 15 are the mean, rounded down and up.
 */
function inventNumbers(ranges: Ranges, facts: bigint[]): Invented | null {
  const count = facts[0] as bigint;
  const ends = ascending.map(ranges);
  // The values of these facts must ascend.
  // Each fact must therefore also meet the lower bounds of the facts before it, and the upper bounds of the facts after it.
  const low = ends.map((_, index) => greatest(1n - INTEGER_END, ...ends.slice(0, index + 1).map(({ least }) => least)));
  const high = ends.map((_, index) => lowest(INTEGER_END - 1n, ...ends.slice(index).map(({ most }) => most)));
  if (low.some((least, index) => least > (high[index] as bigint))) return null;
  const [lowFirst, highFirst, lowLast, highLast] = [low[0], high[0], low[7], high[7]] as [bigint, bigint, bigint, bigint];
  // The mean is lowest if all readings but one equal the minimum. It is highest if all readings but one equal the maximum.
  const meanLeast = greatest(ceilDivide(lowLast + (count - 1n) * lowFirst, count), ranges(14).least, ranges(15).least);
  const meanMost = lowest(floorDivide(highFirst + (count - 1n) * highLast, count), ranges(14).most, ranges(15).most);
  if (meanLeast > meanMost) return null;
  const mean = clamp(clamp(0n, lesser(lowLast, highFirst), greater(lowLast, highFirst)), meanLeast, meanMost);
  const values = low.map((least, index) => clamp(mean, least, high[index] as bigint));
  let first = values[0] as bigint;
  let last = values[7] as bigint;
  if (first !== last) {
    first = lesser(first, mean - ceilDivide(last - mean, count - 1n));
    last = greater(last, mean + ceilDivide(mean - first, count - 1n));
  }
  if (last - first > SPREAD_MAX) return null;
  for (const [index, factIndex] of ascending.entries()) facts[factIndex] = values[index] as bigint;
  facts[6] = first;
  facts[7] = last;
  facts[14] = mean;
  facts[15] = mean;
  return { facts, sum: count * (mean - first), spread: last - first };
}

/**
 * Chooses the facts of a time column: the numbers of different times (fact 3) and hours (4), the earliest (6) and latest time (7), the
 * longest gap (8) and the span (9). The span is as short as the bounds allow. If possible, the times are evenly spaced.
 */
function inventTimes(ranges: Ranges, facts: bigint[]): Invented | null {
  const gaps = (facts[0] as bigint) - 1n;
  const earliest = ranges(6);
  const latest = ranges(7);
  const gap = ranges(8);
  const apart = latest.least === null || earliest.most === null ? null : latest.least - earliest.most;
  const span = greatest(0n, ranges(9).least, gap.least, apart);
  const longest = greatest(gaps === 0n ? span : ceilDivide(span, gaps), gap.least);
  const first = clamp(
    0n,
    greatest(1n - INTEGER_END, earliest.least, latest.least === null ? null : latest.least - span),
    lowest(INTEGER_END - 1n, earliest.most, latest.most === null ? null : latest.most - span),
  );
  if (longest > SPREAD_MAX || (gaps === 0n && span > 0n)) return null;
  facts[3] = greatest(1n, ranges(3).least, ranges(4).least);
  facts[4] = greatest(1n, ranges(4).least);
  facts[6] = first;
  facts[7] = first + span;
  facts[8] = longest;
  facts[9] = span;
  const fitting = [3, 4, 6, 7, 8, 9].every((factIndex) => fits(facts[factIndex] as bigint, ranges(factIndex)));
  return fitting && facts[3] <= (facts[0] as bigint) ? { facts, sum: span, spread: longest } : null;
}

/**
 * Chooses the facts of a text column: the number of different texts (fact 3), the hash of the most frequent text (4), and that text's
 * proportion (5).
 */
function inventTexts(ranges: Ranges, facts: bigint[]): Invented | null {
  facts[3] = greatest(1n, ranges(3).least);
  facts[4] = ranges(4).least ?? 0n;
  facts[5] = lowest(MILLION - (facts[2] as bigint), ranges(5).most);
  const fitting = [3, 4, 5].every((factIndex) => fits(facts[factIndex] as bigint, ranges(factIndex)));
  return fitting && facts[3] <= (facts[0] as bigint) ? { facts, sum: 0n, spread: 0n } : null;
}

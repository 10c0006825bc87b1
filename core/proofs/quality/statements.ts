/**
 * Builds the statements for the circuit `quality`, which proves that a number column passes one quality test (docs/spec/quality.md).
 * A column needs a chain of proofs. Each field of the inputs has the name of the signal that it sets in circuits/templates/quality.circom.
 */
import { type FieldHash, toField } from '../../dataset/field.ts';
import { treeRoot } from '../../dataset/poseidon-tree.ts';
import { type ColumnCommitment, type Summary, summaryHash } from '../../dataset/table/commitment.ts';
import { PACK_CELLS } from '../../dataset/table/constants.ts';
import { greater, lesser } from '../../dataset/table/integers.ts';
import type { Statement } from '../proof.ts';
import type { EncodedTest, Interval } from './encoding.ts';

/** The number of cells that one proof checks. */
export const QUALITY_CELLS = 1008;

/** The parameters of the circuit: the cells below one node of a segment's tree, and the nodes that one proof checks. */
type CircuitSize = readonly [nodeCells: number, nodes: number];
const fullSize: CircuitSize = [112, 9];
/** The number of proofs for a whole segment. */
const PARTS = 3;

const TAG_TEST = 21n;
const TAG_TEST_STATE = 22n;
const EMPTY_CELL = 1n;
const FIRST_VALUE = 2n;
/** No reading, and no difference between readings, lies in this interval. */
const unreachable: Interval = [1n << 65n, 1n << 66n];

/** The statements which together prove one test of one column. The proofs must be sent in order. */
export interface QualityProofs {
  readonly subject: bigint;
  /** Proof i starts from `states[i]` and ends at `states[i + 1]`. The first and last values are 0, and the others are salted hashes. */
  readonly states: readonly bigint[];
  statement(index: number): Statement;
}

/** What one proof passes to the next, apart from its position in the column. */
interface Progress {
  /** The cell of the latest reading. */
  readonly previous: bigint;
  /** The number of bad readings since the latest good one. */
  readonly run: bigint;
  readonly good: bigint;
  readonly values: bigint;
  readonly empty: bigint;
  /** The sum of (reading - least), and the sum of its squares. */
  readonly sum: bigint;
  readonly squares: bigint;
}

/** Returns the hash under which the chain records that the column with this summary passes the test. */
export function testSubject(summary: bigint, test: EncodedTest, hash: FieldHash): bigint {
  return hash.hash([TAG_TEST, summary, ...Object.values(testInputs(test)).flat()]);
}

/** Returns the number of proofs that one test needs, for a column with this many rows. */
export function qualityProofCount(rows: number, cellsPerProof = QUALITY_CELLS): number {
  return Math.max(1, Math.ceil(rows / cellsPerProof));
}

/** Builds the statements for a number column. If the column fails the test, the prover refuses at least one of them. */
export function qualityProofs(
  column: Pick<ColumnCommitment, 'summary' | 'segments'>,
  cells: Uint32Array,
  test: EncodedTest,
  hash: FieldHash,
  [nodeCells, nodes]: CircuitSize = fullSize,
): QualityProofs {
  const { summary, segments } = column;
  if (summary === null) throw new TypeError('a text column has no readings to test');
  const subject = testSubject(summaryHash(summary, hash), test, hash);
  const windows = windowsOf(test, summary);
  const cellsOf = (index: number) => padded(cells, index * nodes * nodeCells, nodes * nodeCells);
  const count = qualityProofCount(cells.length, nodes * nodeCells);

  const chain = [0n];
  for (const root of segments) chain.push(hash.hash([chain.at(-1) as bigint, root]));
  // The first reading has no predecessor. The prover invents one that makes the first difference good.
  const previous = BigInt(cells.find((cell) => cell >= FIRST_VALUE) ?? 0) - windows.starts[0];
  const progress: Progress[] = [{ previous, run: 0n, good: 0n, values: 0n, empty: 0n, sum: 0n, squares: 0n }];
  const states = [0n];
  for (let index = 1; index < count; index++) {
    const reached = advance(progress[index - 1] as Progress, cellsOf(index - 1), test, summary.least);
    const position = [chain[Math.ceil(index / PARTS)] as bigint, BigInt(index % PARTS)];
    progress.push(reached);
    states.push(hash.hash([TAG_TEST_STATE, subject, summary.salt, ...position, ...Object.values(progressInputs(reached)).flat()]));
  }
  states.push(0n);

  const statement = (index: number): Statement => {
    const segment = Math.floor(index / PARTS);
    const nodeAt = (node: number) => nodeHash(padded(cells, (segment * PARTS * nodes + node) * nodeCells, nodeCells), hash);
    const before = states[index] as bigint;
    const after = states[index + 1] as bigint;
    const inputs = {
      subject,
      before,
      after,
      ...summary,
      least: toField(summary.least),
      ...testInputs(test),
      starts: windows.starts.map(toField),
      width: windows.width,
      hashBefore: chain[segment] as bigint,
      part: BigInt(index % PARTS),
      ...progressInputs(progress[index] as Progress),
      nodes: Array.from({ length: PARTS * nodes }, (_, node) => nodeAt(node)),
      u: cellsOf(index),
    };
    return { publicSignals: [subject, before, after], inputs };
  };
  return { subject, states, statement };
}

/** Returns a test's field elements, in the order in which the subject hashes them. */
function testInputs(test: EncodedTest) {
  return {
    ofDifferences: test.ofDifferences ? 1n : 0n,
    intervals: filledIntervals(test).flat().map(toField),
    badRunLimit: test.badRunLimit,
    goodPerMillion: test.goodPerMillion,
    goodOffset: toField(test.goodOffset),
    varianceMin: test.varianceMin,
    varianceMax: test.varianceMax,
  };
}

/** Returns the field elements of the progress, in the order in which a state hashes them. */
function progressInputs({ previous, run, good, values, empty, sum, squares }: Progress) {
  return { previous: toField(previous), run, totalsBefore: [good, values, empty, sum, squares] };
}

/** The circuit needs two intervals that are not empty, so an empty interval is replaced by the other one. */
function filledIntervals({ intervals }: EncodedTest): readonly [Interval, Interval] {
  const [first = unreachable, second = first] = intervals.filter(([from, to]) => from <= to);
  return [first, second];
}

/**
 * Chooses a *window* inside each interval, because the circuit can only show that a number lies in a range of 32 bits.
 * Both windows have the same width. They cover all good readings, because a test has either one interval or two with an open end.
 */
function windowsOf(test: EncodedTest, { least, spread }: Summary): { readonly starts: readonly [bigint, bigint]; readonly width: bigint } {
  const [first, second] = filledIntervals(test);
  const width = lesser(spread, lesser(first[1] - first[0], second[1] - second[0]));
  const [lowest, highest] = test.ofDifferences ? [-spread, spread] : [least, least + spread];
  const inside = (start: bigint, [from, to]: Interval) => greater(from, lesser(start, to - width));
  return { starts: [inside(lowest, first), inside(highest - width, second)], width };
}

/** Adds the cells of one proof to the progress, as the circuit does. */
function advance(before: Progress, cells: readonly bigint[], test: EncodedTest, least: bigint): Progress {
  const intervals = filledIntervals(test);
  let { previous, run, good, values, empty, sum, squares } = before;
  for (const cell of cells) {
    if (cell === EMPTY_CELL) empty++;
    if (cell < FIRST_VALUE) continue;
    const distance = cell - FIRST_VALUE;
    const tested = test.ofDifferences ? cell - previous : least + distance;
    const isGood = intervals.some(([from, to]) => tested >= from && tested <= to);
    previous = cell;
    run = isGood ? 0n : run + 1n;
    if (isGood) good++;
    values++;
    sum += distance;
    squares += distance * distance;
  }
  return { previous, run, good, values, empty, sum, squares };
}

/** Returns `length` cells from `first` on. Cells behind the column's end are padding, which is 0. */
function padded(cells: Uint32Array, first: number, length: number): bigint[] {
  return Array.from({ length }, (_, offset) => BigInt(cells[first + offset] ?? 0));
}

function nodeHash(cells: readonly bigint[], hash: FieldHash): bigint {
  const packs: bigint[] = [];
  for (let first = 0; first < cells.length; first += PACK_CELLS)
    packs.push(cells.slice(first, first + PACK_CELLS).reduceRight((pack, cell) => (pack << 32n) + cell, 0n));
  return treeRoot(hash, packs);
}

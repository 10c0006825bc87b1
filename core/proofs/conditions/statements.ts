/**
 * Builds the *statements* (public signals and private inputs) for the two zero-knowledge circuits of a market.
 * `requirement` proves that the statistics of the offered columns meet the buyer's conditions, and `readings` proves that a column's totals
 * match its readings (docs/spec/proofs.md, sections 8 and 9). Each field of the inputs has the name of the signal that it sets.
 */
import { type FieldHash, toField } from '../../dataset/field.ts';
import {
  type ColumnCommitment,
  type Commitment,
  columnLevels,
  descriptionHash,
  merklePath,
  runningTotals,
  segmentCells,
  stateHash,
  summaryHash,
} from '../../dataset/table/commitment.ts';
import { FACTS } from '../../dataset/table/constants.ts';
import type { Statement, WitnessInput, WitnessInputs } from '../proof.ts';
import { unusedDescription } from './column-mapping.ts';
import { type EncodedSlot, requirementHash } from './encoding.ts';
import { SLOTS_MAX } from './requirement.ts';

export const marketCircuits = ['requirement', 'readings'] as const;

const unusedColumn: ColumnCommitment = {
  description: unusedDescription,
  facts: new Array<bigint>(FACTS).fill(0n),
  summary: null,
  content: 0n,
  salt: 0n,
  leaf: 0n,
  segments: [],
};

/**
 * Builds the statement for the `requirement` circuit, which proves that the chosen columns meet a requirement's first slots.
 * Among the signals, `h` is the requirement's hash, `answer` is the hash of the chosen columns' positions and descriptions, `facts` are a
 * column's statistics, and `summary` is the hash of its totals and cells.
 * @param positions for each column that the buyer requests, the position of the chosen column in the dataset
 * @param binding the id of the request or offer
 */
export function requirementStatement(
  dataset: Commitment,
  allSlots: readonly EncodedSlot[],
  positions: readonly number[],
  binding: bigint,
  hash: FieldHash,
): Statement {
  const slots = allSlots.slice(0, SLOTS_MAX);
  const levels = columnLevels(dataset.columns, hash);
  const used = slots.map((_, slot) => {
    const position = positions[slot];
    return {
      position: BigInt(position ?? 0),
      column: position === undefined ? unusedColumn : (dataset.columns[position] as ColumnCommitment),
      way: merklePath(levels, position ?? 0),
    };
  });
  const perColumn = (of: (column: ColumnCommitment) => WitnessInput): WitnessInput => used.map(({ column }) => of(column));
  const summaries = used.map(({ column }) => (column.summary === null ? 0n : column.content));
  const mappingHash = hash.hash(used.flatMap(({ position, column }) => [position, descriptionHash(column.description, hash)]));
  const h = requirementHash(slots, hash);
  const inputs: WitnessInputs = {
    R: 1n,
    h,
    datasetRoot: dataset.root,
    datasetId: dataset.datasetId,
    binding,
    answer: mappingHash,
    summary: summaries,
    kind: slots.map(({ kind }) => BigInt(kind)),
    quantity: slots.map(({ quantity }) => quantity),
    fact: slots.map(({ claims }) => claims.map(({ fact }) => BigInt(fact))),
    most: slots.map(({ claims }) => claims.map(({ most }) => (most ? 1n : 0n))),
    bound: slots.map(({ claims }) => claims.map(({ bound }) => toField(bound))),
    position: used.map(({ position }) => position),
    numerator: perColumn(({ description }) => description.numerator),
    denominator: perColumn(({ description }) => description.denominator),
    shift: perColumn(({ description }) => toField(description.shift)),
    heading: perColumn(({ description }) => description.heading),
    facts: perColumn(({ facts }) => facts.map(toField)),
    cells: perColumn(({ summary }) => summary?.cells ?? 0n),
    sum: perColumn(({ summary }) => summary?.sum ?? 0n),
    summarySalt: perColumn(({ summary }) => summary?.salt ?? 0n),
    content: perColumn(({ content }) => content),
    salt: perColumn(({ salt }) => salt),
    children: used.map(({ way }) => way),
    columnsRoot: dataset.columnsRoot,
    rows: BigInt(dataset.rows),
    original: dataset.original,
  };
  return { publicSignals: [1n, h, dataset.root, dataset.datasetId, binding, mappingHash, ...summaries], inputs };
}

/**
 * The statements which together prove that a column's summary (its totals and the hash of its cells) is correct for every reading.
 * The column is divided into segments of rows, with one statement for each segment.
 * The proofs must be sent in the order of the segments.
 */
export interface ReadingsProofs {
  readonly summary: bigint;
  /**
   * The hashes that link each proof to the next.
   * The proof of segment i starts from `states[i]` and ends at `states[i + 1]`. The first and last values are 0.
   * Each remaining value is a hash of the running totals at the boundary between two segments.
   */
  readonly states: readonly bigint[];
  statement(segment: number): Statement;
}

/** Builds the statements for the `readings` circuit, for a number or time column. */
export function readingsProofs({ summary, segments }: ColumnCommitment, cells: Uint32Array, hash: FieldHash): ReadingsProofs {
  if (summary === null) throw new TypeError('a text column has no readings to prove');
  const hashed = summaryHash(summary, hash);
  const totals = runningTotals(cells, segments, hash);
  const states = totals.map((totalsSoFar, index) =>
    index === 0 || index === segments.length ? 0n : stateHash(hashed, summary.salt, totalsSoFar, hash),
  );
  return {
    summary: hashed,
    states,
    statement: (segment) => {
      const before = totals[segment] as (typeof totals)[number];
      const publicSignals = [hashed, states[segment] as bigint, states[segment + 1] as bigint];
      const [, from, to] = publicSignals as [bigint, bigint, bigint];
      return {
        publicSignals,
        inputs: {
          summary: hashed,
          before: from,
          after: to,
          ...summary,
          least: toField(summary.least),
          hashBefore: before.hash,
          valuesBefore: before.values,
          emptyBefore: before.empty,
          sumBefore: before.sum,
          u: Array.from(segmentCells(cells, segment), BigInt),
        },
      };
    },
  };
}

/**
 * True and false statements for the circuits `requirement` and `readings`. Most false statements break a single rule, so a test fails if
 * the constraint for that rule is missing. Some statements use forged commitments that no real table could produce.
 * docs/spec/proofs.md explains the terms fact, claim, slot, summary and segment.
 */

import { FIELD_ORDER } from '../../core/dataset/constants.ts';
import { type FieldHash, toField } from '../../core/dataset/field.ts';
import { treeRoot } from '../../core/dataset/poseidon-tree.ts';
import { numberCells } from '../../core/dataset/table/cells.ts';
import {
  type ColumnCommitment,
  type Commitment,
  commitTable,
  descriptionHash,
  rootOver,
  runningTotals,
  type Summary,
  segmentCells,
  stateHash,
  summaryHash,
  type Totals,
} from '../../core/dataset/table/commitment.ts';
import { KINDS, PACK_CELLS, SEGMENT_CELLS, TAG_LEAF } from '../../core/dataset/table/constants.ts';
import { FIRST_MEASURE, factNames, indexOfFact } from '../../core/dataset/table/facts.ts';
import { ceilDivide, floorDivide } from '../../core/dataset/table/integers.ts';
import { type EncodedClaim, type EncodedSlot, encodeSlots } from '../../core/proofs/conditions/encoding.ts';
import type { Requirement } from '../../core/proofs/conditions/requirement.ts';
import { readingsProofs, requirementStatement } from '../../core/proofs/conditions/statements.ts';
import type { WitnessInput, WitnessInputs } from '../../core/proofs/proof.ts';
import { seededRandom } from '../kit/runner/seeded-random.ts';
import { type FilledColumn, tableOf } from '../kit/tables/small-table.ts';

/** A statement, and whether its circuit must accept it. */
export interface Case {
  readonly what: string;
  readonly circuit: 'requirement' | 'readings';
  readonly inputs: WitnessInputs;
  readonly holds: boolean;
}

/** The positions of the four columns that most cases use: time, pressure, temperature and state. */
const USED = [0, 1, 2, 3];
const ROWS = 2 * SEGMENT_CELLS + 5;
const FAR = 1n << 200n;

export async function tableCases(hash: FieldHash): Promise<readonly Case[]> {
  const columns = exampleColumns(ROWS, 'cases');
  const table = tableOf(columns);
  const dataset = await commit(columns, hash);
  const scene = new Scene(dataset, hash);
  const { cells } = await numberCells(() => table.integers(2), ROWS);
  return [
    ...scene.bounds(),
    ...scene.forgedFacts(),
    ...scene.forgedInputs(),
    ...scene.forgedClaims(),
    ...(await contradictions(hash)),
    ...readingsCases(dataset, cells, hash),
  ];
}

/** Returns four columns, with at least one column of each kind (time, number and text). Some cells are empty. */
export function exampleColumns(rows: number, seed: string): readonly FilledColumn[] {
  const random = seededRandom(seed);
  const below = (end: number): number => Number(random.bytes(6).reduce((sum, byte) => sum * 256 + byte, 0) % end);
  const cells = <Cell>(make: (row: number) => Cell): (Cell | null)[] =>
    Array.from({ length: rows }, (_, row) => (row > 0 && below(100) < 5 ? null : make(row)));
  const present = <Cell>(list: readonly (Cell | null)[]) => list.filter((cell) => cell !== null);
  let now = 1_700_000_000_000n;
  const times = cells(() => {
    now += BigInt([0, 1000, 60_000, below(2 ** 31)][below(4)] as number);
    return now;
  });
  const head = { rounded: false, decimals: 0, unit: '' };
  return [
    { ...head, kind: 'time', title: 'time', unit: 's', decimals: 3, cells: [...present(times), ...times.filter((cell) => cell === null)] },
    { ...head, kind: 'number', title: 'pressure', unit: 'bar', decimals: 2, cells: cells(() => BigInt(below(100_000) - 7)) },
    { ...head, kind: 'number', title: 'temperature', unit: '[degF]', decimals: 1, cells: cells(() => BigInt(below(900) - 400)) },
    { ...head, kind: 'text', title: 'state', cells: cells(() => ['running', 'Running', 'idle', 'off'][below(4)] as string) },
  ];
}

export function commit(columns: readonly FilledColumn[], hash: FieldHash): Promise<Commitment> {
  return commitTable(tableOf(columns), { seed: new Uint8Array(32).fill(7), original: null, datasetId: 9n }, hash);
}

/** Returns the indices of the facts that exist for this kind of column. A fact is a statistic, such as the column's least value. */
function placesOf({ description }: ColumnCommitment): readonly number[] {
  const kind = KINDS[Number(description.kind) - 1] as (typeof KINDS)[number];
  return factNames(kind).map((name) => indexOfFact(kind, name) as number);
}

/**
 * Builds a slot, which is the set of conditions for one column. Each entry of `claims` is one condition. `place` is the index of a fact,
 * and `most` is true for an upper bound. The bound is the tightest one that the column meets, plus the optional offset `by`.
 */
export function slotFor(column: ColumnCommitment, claims: readonly (readonly [place: number, most: boolean, by?: bigint])[]): EncodedSlot {
  const { kind, quantity, numerator, denominator, shift } = column.description;
  const exact = (index: number, most: boolean): bigint => {
    const fact = column.facts[index] as bigint;
    if (index < FIRST_MEASURE) return fact;
    return (most ? ceilDivide : floorDivide)(fact * numerator + shift, denominator);
  };
  const encoded = claims.map(([index, most, by = 0n]): EncodedClaim => ({ fact: index, most, bound: exact(index, most) + by }));
  return { kind: Number(kind), quantity, claims: eight(encoded) };
}

function eight(claims: readonly EncodedClaim[]): readonly EncodedClaim[] {
  return Array.from({ length: 8 }, (_, index) => claims[index] ?? { fact: 0, most: false, bound: 0n });
}

const unusedSlot: EncodedSlot = { kind: 0, quantity: 0n, claims: eight([]) };

export function eightSlots(slots: readonly EncodedSlot[]): readonly EncodedSlot[] {
  return Array.from({ length: 8 }, (_, index) => slots[index] ?? unusedSlot);
}

/** Returns a copy of `inputs` with one value changed. `path` is the input's name, followed by any array indices. */
function withInput(inputs: WitnessInputs, path: readonly (string | number)[], change: (old: bigint) => bigint): WitnessInputs {
  const [name, ...rest] = path as [string, ...number[]];
  return { ...inputs, [name]: withPart(inputs[name] as WitnessInput, rest, change) };
}

function withPart(part: WitnessInput, path: readonly number[], change: (old: bigint) => bigint): WitnessInput {
  const [index, ...rest] = path;
  if (index === undefined) return toField(change(part as bigint));
  return (part as readonly WitnessInput[]).map((item, position) => (position === index ? withPart(item, rest, change) : item));
}

/** Statements about the columns of one dataset. */
class Scene {
  readonly #dataset: Commitment;
  readonly #hash: FieldHash;

  constructor(dataset: Commitment, hash: FieldHash) {
    this.#dataset = dataset;
    this.#hash = hash;
  }

  #column(position: number): ColumnCommitment {
    return this.#dataset.columns[position] as ColumnCommitment;
  }

  #inputs(dataset: Commitment, slots: readonly EncodedSlot[], positions: readonly number[]): WitnessInputs {
    return requirementStatement(dataset, eightSlots(slots), positions, 7n, this.#hash).inputs;
  }

  #case(what: string, holds: boolean, inputs: WitnessInputs): Case {
    return { what, circuit: 'requirement', inputs, holds };
  }

  /**
   * Yields four cases per fact, two for a lower bound and two for an upper bound. One case of each pair has the tightest bound that the
   * fact meets, and must be accepted. The other case tightens that bound by 1, and must be refused.
   */
  *bounds(): Generator<Case> {
    for (const position of USED) {
      const column = this.#column(position);
      for (const index of placesOf(column)) {
        for (const most of [false, true]) {
          const ask = (by: bigint) => this.#inputs(this.#dataset, [slotFor(column, [[index, most, by]])], [position]);
          yield this.#case(`column ${position}: the bound of fact ${index}`, true, ask(0n));
          yield this.#case(`column ${position}: a bound beyond fact ${index}`, false, ask(most ? -1n : 1n));
        }
      }
    }
  }

  /** Returns the circuit inputs of a dishonest owner. The owner forges one column and recomputes the commitment, so all hashes match. */
  #lie(position: number, change: (column: ColumnCommitment) => Partial<ColumnCommitment>): WitnessInputs {
    const columns = this.#dataset.columns.map((column, index) => {
      if (index !== position) return column;
      const forged = { ...column, ...change(column) };
      const leaf = this.#hash.hash(
        [
          TAG_LEAF,
          descriptionHash(forged.description, this.#hash),
          this.#hash.hash(forged.facts.map(toField)),
          forged.content,
          forged.salt,
        ].map(toField),
      );
      return { ...forged, leaf };
    });
    const dataset = { ...this.#dataset, columns, ...rootOver(columns, this.#dataset.original, this.#dataset.datasetId, this.#hash) };
    return this.#inputs(
      dataset,
      columns.map((column) => slotFor(column, [])),
      USED,
    );
  }

  #facts(position: number, change: Readonly<Record<number, bigint>>, summary?: Partial<Summary>): WitnessInputs {
    return this.#lie(position, (column) => {
      const facts = column.facts.map((fact, index) => change[index] ?? fact);
      if (summary === undefined || column.summary === null) return { facts };
      const forged = { ...column.summary, ...summary };
      return { facts, summary: forged, content: summaryHash(forged, this.#hash) };
    });
  }

  *forgedFacts(): Generator<Case> {
    const refuse = (what: string, inputs: WitnessInputs) => this.#case(what, false, inputs);
    // For each column, the indices of the facts that the circuit checks against the column's summary.
    const proved: Readonly<Record<number, readonly number[]>> = {
      0: [0, 1, 2, 6, 7, 8, 9],
      1: [0, 1, 2, 6, 7, 14, 15],
      2: [0, 1, 2, 6, 7, 14, 15],
    };
    for (const [position, places] of Object.entries(proved)) {
      const { facts } = this.#column(Number(position));
      for (const index of places)
        for (const by of [-1n, 1n, 1_000_000n])
          yield refuse(
            `column ${position}: fact ${index} moved by ${by}`,
            this.#facts(Number(position), { [index]: (facts[index] as bigint) + by }),
          );
    }
    const [time, , number, text] = this.#dataset.columns as [ColumnCommitment, ColumnCommitment, ColumnCommitment, ColumnCommitment];
    const fact = (column: ColumnCommitment, index: number) => column.facts[index] as bigint;
    for (const index of [3, 4, 5]) yield refuse(`a number column with a fact at index ${index}`, this.#facts(2, { [index]: 1n }));
    for (const index of [5, 10, 15]) yield refuse(`a time column with a fact at index ${index}`, this.#facts(0, { [index]: 1n }));
    for (const index of [6, 9, 15]) yield refuse(`a text column with a fact at index ${index}`, this.#facts(3, { [index]: 1n }));
    yield refuse('low1 above low5', this.#facts(2, { 8: fact(number, 9) + 1n }));
    yield refuse('a median above the greatest', this.#facts(2, { 11: fact(number, 7) + 1n }));
    yield refuse('more distinct times than values', this.#facts(0, { 3: fact(time, 0) + 1n }));
    yield refuse('more hours than distinct times', this.#facts(0, { 4: fact(time, 3) + 1n }));
    yield refuse('a share above all rows', this.#facts(3, { 5: 1_000_001n }));
    yield refuse('a negative share', this.#facts(3, { 5: -1n }));
    yield refuse('a negative number of distinct texts', this.#facts(3, { 3: -1n }));
    yield refuse('a text of 64 bits', this.#facts(3, { 4: 1n << 63n }));
    yield refuse('a text column with fewer rows than the others', this.#facts(3, { 0: fact(text, 0) - 1n }));
    yield refuse(
      'a leaf without the summary',
      this.#lie(1, () => ({ content: 5n })),
    );
    yield* this.#inventedReadings(number, time);
    yield* this.#forgedDescriptions();
  }

  /** Yields cases with invented facts and summaries. The first case is valid, and each other case breaks exactly one rule. */
  *#inventedReadings(number: ColumnCommitment, time: ColumnCommitment): Generator<Case> {
    const count = number.facts[0] as bigint;
    const rows = BigInt(this.#dataset.rows);
    const facts = (least: bigint, middle: bigint, greatest: bigint, down: bigint, up: bigint) => ({
      6: least,
      7: greatest,
      ...Object.fromEntries([8, 9, 10, 11, 12, 13].map((index) => [index, middle])),
      14: down,
      15: up,
    });
    const invent = (what: string, holds: boolean, change: Readonly<Record<number, bigint>>, summary: Partial<Summary>) =>
      this.#case(what, holds, this.#facts(2, change, summary));
    yield invent('readings of 0, 5 and 10', true, facts(0n, 5n, 10n, 5n, 5n), { least: 0n, spread: 10n, sum: 5n * count });
    yield invent('a sum below the spread', false, facts(0n, 0n, 10n, 0n, 1n), { least: 0n, spread: 10n, sum: 9n });
    yield invent('a mean equal to the maximum although the readings differ', false, facts(0n, 10n, 10n, 10n, 10n), {
      least: 0n,
      spread: 10n,
      sum: 10n * count,
    });
    const half = 1n << 31n;
    yield invent('a spread of 2^32', false, facts(0n, half, 2n * half, half, half), { least: 0n, spread: 2n * half, sum: count * half });
    yield invent(
      'a least reading near the order of the field',
      false,
      Object.fromEntries([6, 7, 8, 9, 10, 11, 12, 13, 14, 15].map((index) => [index, (number.facts[index] as bigint) - FAR])),
      { least: (number.facts[6] as bigint) - FAR },
    );
    const none = { 0: 0n, 1: rows, 2: 1_000_000n, 3: 0n, 4: 0n, 7: time.facts[6] as bigint, 8: 0n, 9: 0n };
    yield this.#case('a time column without values', false, this.#facts(0, none, { values: -1n, empty: rows, spread: 0n, sum: 0n }));
  }

  *#forgedDescriptions(): Generator<Case> {
    const described: readonly (readonly [string, number, Partial<ColumnCommitment['description']>])[] = [
      ['numerator 0', 1, { numerator: 0n }],
      ['a negative numerator', 1, { numerator: -1n }],
      ['denominator 0', 1, { denominator: 0n }],
      ['a denominator of 2^32 + 1', 1, { denominator: (1n << 32n) + 1n }],
      ['a shift of 2^159', 1, { shift: 1n << 159n }],
      ['a time column with a non-zero shift', 0, { shift: 1n }],
      ['a text column with a unit', 3, { quantity: 9n }],
      ['a text column with a numerator', 3, { numerator: 2n }],
      ['a text column with a denominator', 3, { denominator: 2n }],
      ['a kind 4', 3, { kind: 4n }],
      ['a number column declared as text', 1, { kind: 3n }],
    ];
    for (const [what, position, change] of described) {
      const inputs = this.#lie(position, ({ description }) => ({ description: { ...description, ...change } }));
      yield this.#case(what, false, inputs);
    }
  }

  /** Yields one honest case, and then cases whose circuit inputs contradict each other. */
  *forgedInputs(): Generator<Case> {
    const slots = USED.map((position) =>
      slotFor(this.#column(position), [
        [0, false],
        [1, true],
      ]),
    );
    const honest = this.#inputs(this.#dataset, slots, USED);
    yield this.#case('the honest statement that the forgeries start from', true, honest);
    const next = (value: bigint) => value + 1n;
    const forged: readonly (readonly [string, readonly (string | number)[], (old: bigint) => bigint])[] = [
      ['R = 0', ['R'], () => 0n],
      ['R = 2', ['R'], () => 2n],
      ['another h', ['h'], next],
      ['another root', ['datasetRoot'], next],
      ['another dataset', ['datasetId'], () => 0n],
      ['another original', ['original'], next],
      ['another answer', ['answer'], next],
      ['no summary', ['summary', 1], () => 0n],
      ['the summary of another column', ['summary', 1], () => this.#column(2).content],
      ['a summary for a text', ['summary', 3], () => this.#column(2).content],
      ['a summary for an unused slot', ['summary', 7], () => this.#column(2).content],
      ['another bound', ['bound', 0, 0], (old) => old - 1n],
      ['another fact in a claim', ['fact', 0, 0], () => 1n],
      ['facts that are not in the leaf', ['facts', 2, 8], (old) => old - 1n],
      ['another leaf salt', ['salt', 0], next],
      ['another summary salt', ['summarySalt', 0], next],
      ['another heading', ['heading', 0], next],
      ['a column from another position', ['position', 1], () => 4n],
      ['a position beyond the tree', ['position', 1], () => 4097n],
      ['a position below 0', ['position', 1], () => -4095n],
      ['a changed sibling in the Merkle path', ['children', 1, 1, 5], () => 1n],
      ['a claim with the fact index 1/2', ['fact', 0, 1], () => (FIELD_ORDER + 1n) / 2n],
    ];
    for (const [what, path, change] of forged) yield this.#case(what, false, withInput(honest, path, change));
    const [, pressure, temperature] = slots as [EncodedSlot, EncodedSlot, EncodedSlot];
    yield this.#case('one column for two slots', false, this.#inputs(this.#dataset, [temperature, temperature], [2, 2]));
    yield this.#case('a column of another quantity', false, this.#inputs(this.#dataset, [pressure], [2]));
    yield this.#case('a text column in a slot that asks for numbers', false, this.#inputs(this.#dataset, [pressure], [3]));
    yield this.#case('a used slot that is not answered', false, this.#inputs(this.#dataset, [pressure], []));
    yield this.#case('a requirement without slots', true, this.#inputs(this.#dataset, [], []));
    yield this.#case('an unused slot with a column', false, this.#inputs(this.#dataset, [], [2]));
  }

  *forgedClaims(): Generator<Case> {
    const temperature = this.#column(2);
    const slot = slotFor(temperature, []);
    const asking = (claim: EncodedClaim, index = 1): EncodedSlot => ({ ...slot, claims: slot.claims.with(index, claim) });
    for (const fact of [16, 31])
      yield this.#case(`a claim about fact ${fact}`, false, this.#inputs(this.#dataset, [asking({ fact, most: false, bound: 0n })], [2]));
    for (const most of [2n, -1n])
      yield this.#case(
        `a claim whose flag "most" is ${most}`,
        false,
        withInput(this.#inputs(this.#dataset, [slot], [2]), ['most', 0, 1], () => most),
      );
    for (const bound of [1n << 162n, -(1n << 162n)]) {
      const claim = { fact: 6, most: bound < 0n, bound };
      yield this.#case(`a bound of ${bound}`, false, this.#inputs(this.#dataset, [asking(claim)], [2]));
    }
    for (const claim of [
      { fact: 0, most: true, bound: 0n },
      { fact: 0, most: false, bound: -5n },
      { fact: 6, most: false, bound: 0n },
    ])
      yield this.#case('an unused slot with a claim', false, this.#inputs(this.#dataset, [{ ...unusedSlot, claims: eight([claim]) }], []));
  }
}

/** Returns cases with contradictory bounds, such as "at least 5 and at most 3". The circuit must refuse them for every column. */
async function contradictions(hash: FieldHash): Promise<readonly Case[]> {
  const cases: Case[] = [];
  for (const [low, high] of [
    ['least', 'greatest'],
    ['low5', 'greatest'],
    ['least', 'meanDown'],
    ['upperMedian', 'high5'],
    ['least', 'least'],
  ]) {
    for (const cells of [[300n], [500n, 300n, 400n], [-500n, 500n]]) {
      const claims = [
        { fact: low, atLeast: '5' },
        { fact: high, atMost: '3' },
      ];
      const requirement = {
        version: 2,
        slots: [{ asks: '', kind: 'number', unit: 'bar', claims }],
        keywords: [],
      } as unknown as Requirement;
      const invented = await commit([{ kind: 'number', title: '', unit: 'bar', decimals: 2, rounded: false, cells }], hash);
      const { inputs } = requirementStatement(invented, encodeSlots(requirement), [0], 7n, hash);
      cases.push({ what: `${low} at least 5 and ${high} at most 3 for ${cells}`, circuit: 'requirement', inputs, holds: false });
    }
  }
  return cases;
}

/**
 * Yields cases for the circuit `readings`, which proves one segment (a run of cells) at a time. The cases are the honest segments of one
 * column, and forged variants of those segments.
 */
function* readingsCases(dataset: Commitment, cells: Uint32Array, hash: FieldHash): Generator<Case> {
  const column = dataset.columns[2] as ColumnCommitment & { readonly summary: Summary };
  const proofs = readingsProofs(column, cells, hash);
  const totals = runningTotals(cells, column.segments, hash);
  const parts = column.segments.map((_, segment) => proofs.statement(segment).inputs) as [WitnessInputs, WitnessInputs, WitnessInputs];
  const reading = (what: string, holds: boolean, inputs: WitnessInputs): Case => ({ what, circuit: 'readings', inputs, holds });
  for (const [segment, inputs] of parts.entries()) yield reading(`segment ${segment}`, true, inputs);

  /** Returns a segment's inputs after applying `change` to the summary. Recomputes the state hashes `before` and `after` to match. */
  const under = (segment: 0 | 1 | 2, change: Partial<Summary>): WitnessInputs => {
    const summary = { ...column.summary, ...change };
    const hashed = summaryHash(summary, hash);
    const state = (index: number) => (index === 0 || index === 3 ? 0n : stateHash(hashed, summary.salt, totals[index] as Totals, hash));
    const fields = Object.fromEntries(Object.entries(summary).map(([name, value]) => [name, toField(value)]));
    return { ...parts[segment], ...fields, summary: hashed, before: state(segment), after: state(segment + 1) };
  };
  for (const name of ['values', 'empty', 'sum', 'cells'] as const)
    for (const by of [1n, -1n]) yield reading(`a total ${name} moved by ${by}`, false, under(2, { [name]: column.summary[name] + by }));
  const widest = BigInt(Math.max(...segmentCells(cells, 1)) - 2);
  yield reading('the least spread that a segment needs', true, under(1, { spread: widest }));
  yield reading('a cell above the spread', false, under(1, { spread: widest - 1n }));
  yield reading('the greatest spread', true, under(0, { spread: (1n << 32n) - 3n }));
  for (const spread of [(1n << 32n) - 2n, 1n << 32n, -1n]) yield reading(`a spread of ${spread}`, false, under(0, { spread }));

  /** Changes one cell of the first segment, and recomputes the totals and the state hash in the input `after`. */
  const forgedCell = (cell: bigint): WitnessInputs => {
    const u = (parts[0].u as readonly bigint[]).with(5, cell);
    const packs = Array.from({ length: SEGMENT_CELLS / PACK_CELLS }, (_, pack) =>
      toField(u.slice(PACK_CELLS * pack, PACK_CELLS * (pack + 1)).reduceRight((sum, value) => (sum << 32n) + value, 0n)),
    );
    const values = u.filter((value) => value !== 0n && value !== 1n);
    const shown = {
      hash: hash.hash([0n, treeRoot(hash, packs)]),
      values: BigInt(values.length),
      empty: BigInt(u.filter((value) => value === 1n).length),
      sum: toField(values.reduce((sum, value) => sum + value - 2n, 0n)),
    };
    return { ...parts[0], u: u.map(toField), after: stateHash(proofs.summary, column.summary.salt, shown, hash) };
  };
  const { spread } = column.summary;
  for (const cell of [0n, 1n, 2n, 2n + spread]) yield reading(`a cell of ${cell}`, true, forgedCell(cell));
  for (const cell of [3n + spread, -1n, (1n << 32n) + 2n]) yield reading(`a cell of ${cell}`, false, forgedCell(cell));

  yield reading(
    'a cell that the state does not count',
    false,
    withInput(parts[0], ['u', 0], (cell) => (cell === 2n ? 3n : 2n)),
  );
  yield reading('a skipped segment', false, { ...parts[2], before: parts[1].before as bigint });
  yield reading('a start at the second segment', false, { ...parts[1], before: 0n });
  yield reading('the end claimed after the first segment', false, { ...parts[0], after: 0n });
  yield reading('the end claimed after the second segment', false, { ...parts[1], after: 0n });
  yield reading('a wrong state after the last segment', false, { ...parts[2], after: parts[1].after as bigint });
  yield reading('another summary', false, { ...parts[0], summary: (dataset.columns[1] as ColumnCommitment).content });
  for (const name of ['valuesBefore', 'emptyBefore', 'sumBefore', 'hashBefore', 'salt'])
    for (const segment of [0, 1] as const)
      yield reading(
        `another ${name} in segment ${segment}`,
        false,
        withInput(parts[segment], [name], (old) => old + 1n),
      );
}

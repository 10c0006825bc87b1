/**
 * Gives a false input for each check of the circuit `requirement`, or the reason why none exists. An input is false if a claim does not
 * hold, or if it breaks a rule of docs/spec/proofs.md. The dishonest owner recomputes all hashes, unless a hash is the subject of the case.
 */
import { FIELD_ORDER } from '../../core/dataset/constants.ts';
import {
  type ColumnCommitment,
  type Description,
  descriptionHash,
  leafHash,
  rootOver,
  type Summary,
  summaryHash,
} from '../../core/dataset/table/commitment.ts';
import { KINDS } from '../../core/dataset/table/constants.ts';
import { indexOfFact } from '../../core/dataset/table/facts.ts';
import { loadPoseidon } from '../../core/platform/proving/poseidon.ts';
import { unusedDescription } from '../../core/proofs/conditions/column-mapping.ts';
import type { EncodedClaim } from '../../core/proofs/conditions/encoding.ts';
import { requirementStatement } from '../../core/proofs/conditions/statements.ts';
import type { WitnessInput, WitnessInputs } from '../../core/proofs/proof.ts';
import { inverse, modulo } from '../circuits/constraint-values.ts';
import { commit, eightSlots } from '../circuits/table-cases.ts';

export interface FalseInput {
  readonly lie: string;
  readonly inputs: WitnessInputs;
  /** What the prover adds to the 16 bits that select the fact of the first claim. */
  readonly hint?: readonly bigint[];
}

type Facts = Readonly<Record<string, bigint>>;

const hash = await loadPoseidon();
const head = { title: '', unit: '', decimals: 0, rounded: false };
const dataset = await commit(
  [
    { ...head, kind: 'time', unit: 's', cells: [100n, 110n, 130n, null] },
    { ...head, kind: 'number', cells: [0n, 3n, 10n, null] },
    { ...head, kind: 'text', cells: ['on', 'on', 'off', null] },
  ],
  hash,
);
const [time, number, text] = dataset.columns as [ColumnCommitment, ColumnCommitment, ColumnCommitment];
/** What an unused slot has in place of a column. */
const blank: ColumnCommitment = { ...text, description: unusedDescription, facts: text.facts.map(() => 0n) };

/** A bound on a reading is in units of 10^-18. */
const ONE = 10n ** 18n;

function indexOf(fact: string): number {
  const index = KINDS.map((kind) => indexOfFact(kind, fact)).find((found) => found !== undefined);
  if (index === undefined) throw new Error(`no column has the fact ${fact}`);
  return index;
}

const atLeast = (fact: string, bound: bigint): EncodedClaim => ({ fact: indexOf(fact), most: false, bound });
const atMost = (fact: string, bound: bigint): EncodedClaim => ({ fact: indexOf(fact), most: true, bound });

/** Returns the inputs for a dataset of these columns, with one slot for each position. The claims belong to the first slot. */
function offer(
  columns: readonly ColumnCommitment[],
  claims: readonly EncodedClaim[] = [],
  positions: readonly number[] = [...columns.keys()],
): WitnessInputs {
  const hashed = columns.map((column) => ({ ...column, leaf: leafHash(column, hash) }));
  const recorded = { ...dataset, columns: hashed, ...rootOver(hashed, dataset.original, dataset.datasetId, hash) };
  const slots = positions.map((position, slot) => {
    const { kind, quantity } = (columns[position] as ColumnCommitment).description;
    const asked = slot === 0 ? claims : [];
    return { kind: Number(kind), quantity, claims: Array.from({ length: 8 }, (_, index) => asked[index] ?? atLeast('values', 0n)) };
  });
  return requirementStatement(recorded, eightSlots(slots), positions, 7n, hash).inputs;
}

/** Returns the column with other facts, and with other totals in its summary. */
function forged(column: ColumnCommitment, changes: Facts, totals: Partial<Summary> = {}): ColumnCommitment {
  const facts = [...column.facts];
  for (const [name, value] of Object.entries(changes)) facts[indexOf(name)] = value;
  if (column.summary === null) return { ...column, facts };
  const summary = { ...column.summary, ...totals };
  return { ...column, facts, summary, content: summaryHash(summary, hash) };
}

const withFacts = (column: ColumnCommitment, facts: Facts, totals?: Partial<Summary>) => offer([forged(column, facts, totals)]);

function withDescription(column: ColumnCommitment, change: Partial<Description>, claims?: readonly EncodedClaim[]): WitnessInputs {
  return offer([{ ...column, description: { ...column.description, ...change } }], claims);
}

/** Returns a number column of three readings, of which the middle one is their mean. */
function evenlySpaced(least: bigint, step: bigint): ColumnCommitment {
  const all = (names: readonly string[], value: bigint): Facts => Object.fromEntries(names.map((name) => [name, value]));
  const facts = {
    ...all(['least', 'low1', 'low5'], least),
    ...all(['lowerMedian', 'upperMedian', 'meanDown', 'meanUp'], least + step),
    ...all(['high5', 'high1', 'greatest'], least + 2n * step),
  };
  return forged(number, facts, { least, spread: 2n * step, sum: 3n * step });
}

/** Returns the inputs with another value at the start of an input, which may be a nested list. */
function withFirst(inputs: WitnessInputs, name: string, value: bigint): WitnessInputs {
  const replaced = (part: WitnessInput): WitnessInput => (Array.isArray(part) ? part.with(0, replaced(part[0])) : value);
  return { ...inputs, [name]: replaced(inputs[name] as WitnessInput) };
}

/** Returns the inputs with the named ones taken from another statement. */
function mixed(inputs: WitnessInputs, other: WitnessInputs, ...names: readonly string[]): WitnessInputs {
  return { ...inputs, ...Object.fromEntries(names.map((name) => [name, other[name] as WitnessInput])) };
}

/** Returns inputs whose first slot names position 4096. The last three hexadecimal digits lead to column 0, as in the second slot. */
function beyondTheTree(): WitnessInputs {
  const used = descriptionHash(number.description, hash);
  const unused = Array.from({ length: 6 }, () => [0n, descriptionHash(unusedDescription, hash)]);
  const answer = hash.hash([4096n, used, 0n, used, ...unused.flat()]);
  return { ...withFirst(offer([number], [], [0, 0]), 'position', 4096n), answer };
}

const honest = offer([number]);
const greatestAtMost9 = offer([number], [atMost('greatest', 9n * ONE)]);
/** The mean of the number column, 13/3, as an element of the field. */
const exactMean = modulo(13n * inverse(3n));
const higherMean = forged(number, { meanDown: 6n, meanUp: 6n }, { sum: 18n });

/** Returns the hint with which the claim on `greatest` compares a weighted sum of other facts. */
function insteadOfGreatest(weights: Facts): readonly bigint[] {
  const hint = number.facts.map(() => 0n).with(indexOf('greatest'), -1n);
  for (const [name, weight] of Object.entries(weights)) hint[indexOf(name)] = weight;
  return hint;
}

export const trueInputs: Readonly<Record<string, WitnessInputs>> = {
  'no slots': offer([blank]),
  'a column of each kind': offer([time, number, text]),
  'the tightest bounds': offer([number], [atMost('greatest', 10n * ONE), atLeast('greatest', 10n * ONE), atLeast('values', 3n)]),
  'negative readings that are far apart': offer([evenlySpaced(-(1n << 62n), (1n << 31n) - 2n)]),
};

/** Each key is the code of a check. The true columns are the times 100, 110, 130, the numbers 0, 3, 10, and three texts, in four rows. */
export const falseInputs: Readonly<Record<string, FalseInput>> = {
  // basics.circom
  'place === position': { lie: 'one column is two columns, at the positions 0 and 4096', inputs: beyondTheTree() },

  // facts.circom
  'absent * facts[i] === 0': { lie: 'a number column has a most frequent text', inputs: withFacts(number, { mostFrequent: 1n }) },
  'Below(32)(values)': {
    lie: 'a column without times has an earliest time',
    inputs: withFacts(
      time,
      { values: 0n, empty: 4n, emptyPerMillion: 1_000_000n, different: 0n, hours: 0n, latest: 100n, longestGap: 0n, span: 0n },
      { values: -1n, empty: 4n, spread: 0n, sum: 0n },
    ),
  },
  'Below(32)(facts[1])': {
    lie: '2,000,000 rows have 2,000,001 values, because -1 cells are empty',
    inputs: { ...withFacts(text, { values: 2_000_001n, empty: -1n, emptyPerMillion: 0n }), rows: 2_000_000n },
  },
  'Below(32)(over)': { lie: 'less than a quarter of the cells are empty', inputs: withFacts(number, { emptyPerMillion: 249_999n }) },
  'Below(32)(rows - 1 + unused - over)': {
    lie: 'more than a quarter of the cells are empty',
    inputs: withFacts(number, { emptyPerMillion: 250_001n }),
  },
  'Below(20)(facts[5])': { lie: 'the most frequent text has a negative share', inputs: withFacts(text, { share: -1n }) },
  'Below(20)(1000000 - facts[2] - facts[5])': {
    lie: 'one text fills more rows than have a value',
    inputs: withFacts(text, { share: 750_001n }),
  },
  'Below(32)(facts[3])': { lie: 'there are -1 different texts', inputs: withFacts(text, { different: -1n }) },
  'Below(32)(facts[0] - facts[3])': { lie: 'three values are four different texts', inputs: withFacts(text, { different: 4n }) },
  'Below(32)(sameHour)': { lie: 'three times lie in four hours', inputs: withFacts(time, { hours: 4n }) },
  'Below(63)(facts[4])': { lie: 'the times lie in -1 hours', inputs: withFacts(time, { hours: -1n }) },
  'Below(64)(facts[6] + (1 << 63))': {
    lie: 'readings near -2^194 are at least 0, because their conversion wraps around',
    inputs: offer([evenlySpaced(-(FIELD_ORDER / ONE), 1n)], [atLeast('least', 0n)]),
  },
  'Below(32)(steps[i])': { lie: 'the median is above the greatest reading', inputs: withFacts(number, { upperMedian: 11n }) },
  'Below(32)(spread)': { lie: 'cells of 32 bits hold readings that are 2^32 apart', inputs: offer([evenlySpaced(0n, 1n << 31n)]) },
  'Below(64)(sum - spread)': {
    lie: 'a span of 30 s has a gap of 31 s',
    inputs: withFacts(time, { longestGap: 31n }, { spread: 31n }),
  },
  'Below(64)(most - sum)': {
    lie: 'two gaps of at most 14 s span 30 s',
    inputs: withFacts(time, { longestGap: 14n }, { spread: 14n }),
  },
  'time * (facts[9] - sum) === 0': { lie: 'the times span 31 s', inputs: withFacts(time, { span: 31n }) },
  'time * (facts[7] - facts[6] - sum) === 0': { lie: 'the latest time is 131', inputs: withFacts(time, { latest: 131n }) },
  'Below(32)(down)': { lie: 'the mean, rounded down, is 13/3', inputs: withFacts(number, { meanDown: exactMean }) },
  'Below(32)(spread - up)': { lie: 'the mean, rounded up, is 13/3', inputs: withFacts(number, { meanUp: exactMean }) },
  'Below(32)(numberSum - downSum)': { lie: 'the mean is at least 5', inputs: withFacts(number, { meanDown: 5n }) },
  'Below(32)(others - (numberSum - downSum))': { lie: 'the mean is below 4', inputs: withFacts(number, { meanDown: 3n }) },
  'Below(32)(upSum - numberSum)': { lie: 'the mean is at most 4', inputs: withFacts(number, { meanUp: 4n }) },
  'Below(32)(others - (upSum - numberSum))': { lie: 'the mean is above 5', inputs: withFacts(number, { meanUp: 6n }) },

  // one-hot.circom. The index of `greatest` is 7, which equals 2 * 8 - 9 and 3 + 4.
  'hot[i] * (hot[i] - 1) === 0': {
    lie: 'the greatest reading is at most 9, because twice fact 8 minus fact 9 is',
    inputs: greatestAtMost9,
    hint: insteadOfGreatest({ low1: 2n, low5: -1n }),
  },
  'sum === 1': {
    lie: 'the greatest reading is at most 9, because fact 3 plus fact 4 is',
    inputs: greatestAtMost9,
    hint: insteadOfGreatest({ different: 1n, hours: 1n }),
  },
  'place === index': {
    lie: 'the greatest reading is at most 9, because the least is',
    inputs: greatestAtMost9,
    hint: insteadOfGreatest({ least: 1n }),
  },

  // requirement.circom
  'R === 1': { lie: 'the result is 0 although the dataset meets the requirement', inputs: { ...honest, R: 0n } },
  'root === datasetRoot': { lie: 'an invented tree belongs to the dataset', inputs: mixed(offer([higherMean]), honest, 'datasetRoot') },
  'slots[s].summary === summary[s]': { lie: 'a number column has no readings to prove', inputs: withFirst(honest, 'summary', 0n) },
  'asked.out === h': { lie: 'a proof without claims meets the claim "at most 9"', inputs: mixed(honest, greatestAtMost9, 'h') },
  'answered.out === answer': {
    lie: 'the offered column has another title',
    inputs: mixed(honest, withDescription(number, { heading: 1n }), 'answer'),
  },
  'inverse[pair] * apart === 1': { lie: 'one column answers two slots', inputs: offer([number], [], [0, 0]) },

  // slot.circom
  'most * (most - 1) === 0': {
    // Fact 6 with `most` = 2 has the same code as fact 7 with `most` = 0, so h is still the buyer's.
    lie: 'the greatest reading is at least 11, because the least is at most 11',
    inputs: withFirst(withFirst(offer([number], [atLeast('greatest', 11n * ONE)]), 'fact', 6n), 'most', 2n),
  },
  'Below(160)(excess)': { lie: 'the greatest reading is at most 9', inputs: greatestAtMost9 },
  'Below(160)(numerator - 1)': {
    lie: 'no reading is above -10, because the conversion reverses their order',
    inputs: withDescription(number, { numerator: -ONE }, [atMost('greatest', -10n * ONE)]),
  },
  'Below(32)(denominator - 1)': {
    lie: 'there are at least 1,000 values, because both sides are multiplied by 0',
    inputs: withDescription(number, { denominator: 0n }, [atLeast('values', 1000n)]),
  },
  'Below(160)(shift + (1 << 159))': { lie: 'a unit has a shift of 2^159', inputs: withDescription(number, { shift: 1n << 159n }) },
  'withoutUnit * quantity === 0': { lie: 'a text has a unit', inputs: withDescription(text, { quantity: 1n }) },
  'withoutUnit * (numerator - 1) === 0': { lie: 'a text is doubled', inputs: withDescription(text, { numerator: 2n }) },
  'withoutUnit * (denominator - 1) === 0': { lie: 'a text is halved', inputs: withDescription(text, { denominator: 2n }) },
  '(withoutUnit + hot[2]) * shift === 0': {
    lie: 'the times span at least 40 s, because the conversion adds 10 s',
    inputs: withDescription(time, { shift: 10n * ONE }, [atLeast('span', 40n * ONE)]),
  },
  'unused * heading === 0': { lie: 'an unused slot offers a title', inputs: withDescription(blank, { heading: 1n }) },
  'unused * position === 0': { lie: 'an unused slot offers column 8', inputs: offer(new Array(9).fill(blank), [], [8]) },
  'unused * bound[i] === 0': { lie: 'an unused slot has a bound', inputs: offer([blank], [atLeast('values', -1n)]) },
  'unused * codes === 0': { lie: 'no cell is empty in a column that does not exist', inputs: offer([blank], [atMost('empty', 0n)]) },
  '(hot[1] + hot[2]) * (content - opened) === 0': {
    lie: 'the mean is 6, by a summary of other readings than the recorded ones',
    inputs: mixed(offer([{ ...higherMean, content: number.content }]), offer([higherMean]), 'summary'),
  },
  '(1 - unused) * (root - columnsRoot) === 0': {
    lie: 'an invented column belongs to the dataset',
    inputs: mixed(offer([higherMean]), honest, 'datasetRoot', 'columnsRoot'),
  },
  '(1 - unused) * (facts[0] + facts[1] - rows) === 0': {
    lie: 'one column has five rows, and the other has four',
    inputs: offer([number, forged(text, { values: 4n, emptyPerMillion: 200_000n })]),
  },
};

/** The checks that follow from other checks. `inputs` breaks the check, and `alsoRefusedBy` lists the other checks that it breaks. */
export const impliedChecks: Readonly<Record<string, { readonly inputs: WitnessInputs; readonly alsoRefusedBy: readonly string[] }>> = {
  // Lines 38 and 39 of facts.circom make fact 2 an integer between -2^21 and 10^6, so only a negative value could break this check.
  // By lines 28 and 29, `rows` and fact 1 are between 0 and 2^33, so `over` cannot wrap around. With a negative fact 2, line 36 then
  // needs `rows` = 0. Line 37 allows that only in an unused slot, where line 23 makes fact 2 zero.
  'Below(20)(facts[2])': { inputs: withFacts(number, { emptyPerMillion: -1n }), alsoRefusedBy: ['Below(32)(over)'] },
};

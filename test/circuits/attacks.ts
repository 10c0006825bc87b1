/**
 * Lists attacks on the circuits `readings` and `quality`. An attack is a set of signal values that a dishonest prover would try if one
 * constraint were missing. `AttackedCircuit` discards an attack that also breaks another constraint.
 */
import { inverse, modulo } from './constraint-values.ts';
import type { Attack, AttackedCircuit } from './false-witness.ts';

/** An arbitrary number that occurs in no honest witness. */
const STRANGE = 123456789012345678901234567890n;

/**
 * Yields attacks on the constraint `target` of the unsimplified circuit, which is the version without the compiler's optimisations.
 * The attacks that are most likely to succeed come first.
 */
export function* attacksOn(circuit: AttackedCircuit, target: number): Generator<Attack> {
  const signals = circuit.signalsOf(target);
  const result = circuit.resultOf(target);
  const [own = ''] = signals;
  if (result !== undefined) {
    // Try the negated result. If later constraints only square the result, its sign changes no later signal.
    if (signals.length === 2) yield { [result]: modulo(-circuit.honest(result)) };
    yield { [result]: modulo(circuit.honest(result) + 1n) };
    yield { [result]: modulo(circuit.honest(result) - 1n) };
  }
  const bit = /^(.*\.out)\[(\d+)\]$/.exec(own);
  if (bit !== null) yield* shiftedBits(circuit, bit[1] as string, Number(bit[2]));
  const cell = /^(.*each\[(\d+)\])\./.exec(own);
  if (cell !== null) yield* miscountedCell(circuit, cell[1] as string, Number(cell[2]), signals);
  const flag = /^(.*flag\[\d+\])\./.exec(own);
  if (flag !== null) yield* falseFlag(circuit, flag[1] as string, signals);
  if (own.startsWith('OneHot') || signals.includes('part')) yield* otherThirds(circuit);
  if (own.endsWith('.unit')) yield* otherSteps(own);
  if (own === 'first') yield { first: 2n, before: modulo(-circuit.honest('from')) };
  if (own === 'last') yield { last: 2n, after: modulo(-circuit.honest('to')) };
  // Keep the result and change its operands.
  for (const name of signals) {
    if (name === result) continue;
    yield { [name]: modulo(circuit.honest(name) + 1n), ...(result === undefined ? {} : { [result]: circuit.honest(result) }) };
  }
}

/** Yields attacks that make the circuit miscount one cell. An honest cell adds 0 or 1 to the number of rows and to the number of values. */
function* miscountedCell(circuit: AttackedCircuit, cell: string, index: number, signals: readonly string[]): Generator<Attack> {
  const part = signals.length === 2 ? signals.find((name) => name.includes('.parts[')) : undefined;
  const u = circuit.honest(`u[${index}]`);
  if (part !== undefined) yield { [part]: STRANGE };
  const nothing: Record<string, bigint> = {};
  for (let step = 0; circuit.has(`${cell}.parts[${step}]`); step++) nothing[`${cell}.parts[${step}]`] = 0n;
  // Count the cell as `u` rows, where `u` is the cell's content.
  yield { [`${cell}.row`]: u, [`${cell}.value`]: 0n };
  const half = modulo(u * inverse(2n));
  yield { ...nothing, [`${cell}.row`]: half, [`${cell}.value`]: half };
  // Count the cell as `u` values, but not as a row.
  yield { ...nothing, [`${cell}.row`]: 0n, [`${cell}.value`]: u };
  yield { [`u[${index}]`]: STRANGE };
}

/** Yields attacks on the flag of a cell that lies in no window, so that all of its signals `parts` are 0. */
function* falseFlag(circuit: AttackedCircuit, flag: string, signals: readonly string[]): Generator<Attack> {
  const part = signals.find((name) => name.includes('.parts['));
  const other = part === `${flag}.parts[0]` ? 1 : 0;
  const step = circuit.honest(`${flag}.steps[${other}]`);
  if (part !== undefined) {
    // Two parts cancel each other, or the parts do not add up to 0.
    yield { [part]: modulo(-step), [`${flag}.parts[${other}]`]: step };
    yield { [`${flag}.parts[${other}]`]: step };
  }
  // Move the second window to the cell, and count the cell twice.
  const tested = circuit.honest(`${flag}.tested`);
  yield { [`${flag}.good`]: 2n, 'starts[1]': tested, 'intervals[2]': tested };
}

/** Yields attacks on the three bits that select a third of a segment. The first selects another third, and the others select two. */
function* otherThirds(circuit: AttackedCircuit): Generator<Attack> {
  const names = circuit.signalsMatching(/^OneHot\w+\.hot\[/);
  const minusOne = modulo(-1n);
  for (const bits of [
    [0n, 1n, 0n],
    [minusOne, 1n, 1n],
    [1n, minusOne, 1n],
    [1n, 1n, minusOne],
  ])
    yield Object.fromEntries(names.map((name, index) => [name, bits[index] as bigint]));
}

/**
 * Yields attacks that set the signal `unit` to 2 or 0 instead of 1. The circuit multiplies its signals `steps` by `unit`, so they double or
 * become 0. `AttackedCircuit` then recomputes the readings from the changed `steps`.
 */
function* otherSteps(unit: string): Generator<Attack> {
  yield { [unit]: 2n, [unit.replace('.unit', '.inverse')]: inverse(2n) };
  yield { [unit]: 0n };
}

/**
 * Yields attacks that give one bit a value other than 0 or 1. Each attack also flips another bit, so the bits still encode the same number.
 */
function* shiftedBits(circuit: AttackedCircuit, array: string, index: number): Generator<Attack> {
  let length = 0;
  while (circuit.has(`${array}[${length}]`)) length++;
  const bits = Array.from({ length }, (_, at) => circuit.honest(`${array}[${at}]`));
  const all = Object.fromEntries(bits.map((value, at) => [`${array}[${at}]`, value]));
  const half = inverse(2n);
  const powerOf = (exponent: number): bigint => {
    let value = 1n;
    for (let step = 0; step < Math.abs(exponent); step++) value = modulo(value * (exponent < 0 ? half : 2n));
    return value;
  };
  const order = Array.from({ length }, (_, at) => at).filter((at) => at !== index);
  // First try to flip a higher bit from 1 to 0. Such a flip keeps all values small and non-negative.
  order.sort(
    (left, right) =>
      Number(right > index) - Number(left > index) || Number(bits[right] as bigint) - Number(bits[left] as bigint) || left - right,
  );
  for (const other of order.slice(0, 3)) {
    const change = bits[other] === 1n ? powerOf(other - index) : -powerOf(other - index);
    yield {
      ...all,
      [`${array}[${other}]`]: 1n - (bits[other] as bigint),
      [`${array}[${index}]`]: modulo((bits[index] as bigint) + change),
    };
  }
}

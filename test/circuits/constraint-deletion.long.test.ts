/**
 * Shows that every constraint of the circuits `readings` and `quality` is needed.
 * For each constraint, the test builds a false witness that breaks only that constraint.
 */
import { expect, test } from 'vitest';
import { buildCircuits } from '../../circuits/build.ts';
import { SPREAD_MAX } from '../../core/dataset/table/constants.ts';
import { loadPoseidon } from '../../core/platform/proving/poseidon.ts';
import { attacksOn } from './attacks.ts';
import { AttackedCircuit } from './false-witness.ts';
import { chainOf, exampleColumn, inIntegers } from './quality-example.ts';
import { readingsExample } from './readings-example.ts';

/** Matches the names of the inputs that are recomputed during an attack. These inputs are the readings and their summary. */
const follows = /^(?:summary|cells|values|empty|sum|u\[\d+\])$/;

test('for each constraint of `readings`, there is a false witness that only this constraint refuses', async () => {
  const circuit = 'small-readings';
  const plain = 'small-plain-readings';
  await buildCircuits([circuit, plain]);
  // The spread is the largest amount by which a value may exceed the least value. The circuit splits the spread into 32 signals, `steps`.
  // With a spread just below `SPREAD_MAX`, all these signals are non-zero, and an attack can still add 1 to the spread.
  const { inputs } = readingsExample(circuit, await loadPoseidon(), 0, SPREAD_MAX - 7);
  const attacked = await AttackedCircuit.load(circuit, plain, inputs, follows);
  expectEveryConstraintNeeded([attacked]);
});

test('for each constraint of `quality`, there is a false witness that only this constraint refuses', async () => {
  const circuit = 'small-quality';
  const plain = 'small-plain-quality';
  await buildCircuits([circuit, plain]);
  const hash = await loadPoseidon();
  // The column passes this test without a good reading, so an attack on a cell does not disturb the cell's flag.
  const lenient = inIntegers({ test: 'range', from: '1000000000000', atLeast: '0' });
  const inputsOf = (rows: number, index: number) =>
    chainOf(circuit, exampleColumn(rows), lenient, hash, { spread: BigInt(SPREAD_MAX - 7) }).statement(index).inputs;
  // A proof in the middle of a chain has no verdict that an attack could upset. The only proof of a column has the checks of both ends.
  const middle = await AttackedCircuit.load(circuit, plain, inputsOf(24, 1), /^(?:subject|before|after|part|u\[\d+\])$/);
  const only = await AttackedCircuit.load(circuit, plain, inputsOf(8, 0), /^(?:subject|part|cells|values|empty|sum|u\[\d+\])$/);
  expectEveryConstraintNeeded([middle, only]);
});

/** Attacks each constraint at one honest witness after the other, until an attack breaks nothing else. */
function expectEveryConstraintNeeded(witnesses: readonly [AttackedCircuit, ...AttackedCircuit[]]): void {
  const [first] = witnesses;
  const needed = new Set(first.targets().flatMap((target) => brokenAlone(witnesses, target) ?? []));
  expect(first.constraintCount).toBeGreaterThan(2500);
  expect(needed.size).toBe(first.constraintCount);
}

function brokenAlone(witnesses: readonly AttackedCircuit[], target: number): number | undefined {
  for (const attacked of witnesses) {
    for (const attack of attacksOn(attacked, target)) {
      const broken = attacked.breaks(target, attack);
      if (broken !== undefined) return broken;
    }
  }
  return undefined;
}

/**
 * Measures whether the tests notice small faults in the contracts, the cryptography and the trade's rules (mutation testing).
 * Prints the branch coverage and each mutant that survives. Add a test for a survivor, or explain it in mutants/equivalent.ts.
 * `VOUCHSAFE_MUTANT_SEED` draws other samples.
 */
import { expect, onTestFinished, test } from 'vitest';
import { equivalentMutants } from './mutants/equivalent.ts';
import { drawSample } from './mutants/mutant.ts';
import { targets } from './mutants/targets.ts';

const seed = process.env.VOUCHSAFE_MUTANT_SEED ?? '4';

test.each(targets)('the tests of $name kill at least nine of ten mutants that change behaviour', async (target) => {
  const mutants = target.findMutants();
  const equivalent = Object.keys(equivalentMutants[target.name]);
  expect(mutants.map(({ name }) => name)).toEqual(expect.arrayContaining(equivalent));
  const sample = drawSample(mutants, seed, target.sampleSize);
  const branches = mutants.filter(({ isBranch }) => isBranch);
  const runner = await target.start(mutants.filter((mutant) => mutant.isBranch || sample.includes(mutant)));
  onTestFinished(runner.close);

  const killed: string[] = [];
  const survivors: string[] = [];
  for (const mutant of sample) {
    if ((await runner.findFailure(mutant)) !== undefined) killed.push(mutant.name);
    else if (!equivalent.includes(mutant.name)) survivors.push(mutant.name);
  }

  const changing = killed.length + survivors.length;
  const report = [
    `${target.name}: the tests take ${branches.filter(({ probe }) => runner.reached.has(probe)).length} of ${branches.length} branches.`,
    `The sample has ${sample.length} of ${mutants.length} mutants. ${changing} change behaviour, and the tests kill ${killed.length}.`,
    ...survivors.map((name) => `survived: ${name}`),
  ].join('\n');
  process.stdout.write(`${report}\n`);
  expect(
    killed.filter((name) => equivalent.includes(name)),
    'a test kills mutants that are listed as equivalent',
  ).toEqual([]);
  expect(killed.length / changing, report).toBeGreaterThanOrEqual(0.9);
});

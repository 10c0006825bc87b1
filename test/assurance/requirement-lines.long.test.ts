/**
 * Shows what each `===` and each range check in the templates of `requirement` is for: a false input that only this line refuses.
 * A line counts once, even if a loop or several templates repeat it. The templates of circomlib are not examined.
 */
import { expect, test } from 'vitest';
import { buildCircuits } from '../../circuits/build.ts';
import { calculateWitness, isAccepted } from '../circuits/witness.ts';
import { falseInputs, impliedChecks, trueInputs } from './requirement-cases.ts';
import { checks, compileCopy } from './requirement-copy.ts';

await buildCircuits(['requirement']);
const refusingChecks = await compileCopy();

test('each check has either a false input or a reason why none exists', () => {
  const covered = [...Object.keys(falseInputs), ...Object.keys(impliedChecks)];
  expect(covered.toSorted()).toEqual(checks.map(({ code }) => code).toSorted());
});

test.each(Object.entries(trueInputs))('no check refuses a true input: %s', async (_, inputs) => {
  expect(await refusingChecks(inputs)).toEqual([]);
  expect(await isAccepted('requirement', inputs)).toBe(true);
});

for (const [code, { lie, inputs, hint }] of Object.entries(falseInputs)) {
  test(`only \`${code}\` refuses that ${lie}`, async () => {
    expect(await refusingChecks(inputs, hint)).toEqual([code]);
    // The released calculator must stop at the same line. It takes no hint, so it compares the right fact and stops at the comparison.
    const stopsAt = checks.find((check) => check.code === (hint === undefined ? code : 'Below(160)(excess)'));
    await expect(calculateWitness('requirement', inputs)).rejects.toThrow(
      new RegExp(`${stopsAt?.template}_\\d+ line: ${stopsAt?.line}(?!\\d)`),
    );
  });
}

test.each(Object.entries(impliedChecks))(
  'another check also refuses an input that breaks `%s`',
  async (code, { inputs, alsoRefusedBy }) => {
    expect(await refusingChecks(inputs)).toEqual([code, ...alsoRefusedBy]);
  },
);

/** Checks the layouts, and every list on the way between two of them. */
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { resilienceOf } from '../../core/consensus/resilience.ts';
import { type ListedValidator, type ValidatorList, validatorChangeFault, validatorListFault } from '../../core/ledger/validators.ts';
import {
  layoutChangeFault,
  layoutLimits,
  nodeStorageMax,
  nodeValidatorsMax,
  storageLayout,
  validatorLayout,
} from '../../core/network/rules/nodes/layout.ts';
import { validatorSteps } from '../../core/network/rules/nodes/validator-steps.ts';

function validatorsOf(host: string, count = nodeValidatorsMax): ListedValidator[] {
  return Array.from({ length: count }, (_, position) => {
    const key = `0x${Buffer.from(`${host} ${position}`).toString('hex').padStart(64, '0')}`;
    return { key, transportKey: key, host, port: 1 };
  });
}

/** Each letter is a company. */
const layoutOf = (companies: string) => validatorLayout([...companies].map((host) => validatorsOf(host)));
const unordered = (list: ValidatorList) =>
  list
    .map((group) =>
      group
        .map((validator) => JSON.stringify(validator))
        .sort()
        .join(),
    )
    .sort();

function makesBlocks(list: ValidatorList, runs: (validator: ListedValidator) => boolean): boolean {
  return resilienceOf(list.map((group) => ({ members: group.length, able: group.filter(runs).length }))).makesBlocks;
}

/** Returns the steps, after checking that the ledger accepts each, that they resume anywhere, and that they add only the target. */
function checkedSteps(present: ValidatorList, target: ValidatorList): ValidatorList[] {
  const steps = validatorSteps(present, target) ?? expect.unreachable('no way was found');
  let before = present;
  for (const list of steps) {
    expect(validatorChangeFault(before, list)).toBeNull();
    const allowed = new Set([...before.flat(), ...target.flat()]);
    expect(list.flat().filter((validator) => !allowed.has(validator))).toEqual([]);
    before = list;
  }
  expect(unordered(before)).toEqual(unordered(target));
  const half = Math.floor(steps.length / 2);
  expect(validatorSteps(steps[half] ?? present, target)).toEqual(steps.slice(half + 1));
  return steps;
}

describe.each(['ab', 'abc', 'abcd', 'abcde', 'abcdefghijklmno'])('the layout of the companies %s', (companies) => {
  const survivesOutage = companies.length > 2;

  test('lets no company make blocks alone, and survives an outage from three companies on', () => {
    const list = layoutOf(companies);
    expect(validatorListFault(list)).toBeNull();
    for (const company of companies) {
      expect(makesBlocks(list, ({ host }) => host === company)).toBe(false);
      expect(makesBlocks(list, ({ host }) => host !== company)).toBe(survivesOutage);
    }
  });

  test('lets no company give all receipts of an offer', () => {
    const { nodes, threshold } = storageLayout([...companies].map((company) => Array<string>(nodeStorageMax).fill(company)));
    const receipts = 2 * threshold - 1;
    for (const company of companies) {
      const own = nodes.filter((node) => node === company).length;
      expect(own).toBeLessThan(companies.length < 4 ? receipts : threshold);
      expect(nodes.length - own >= receipts).toBe(survivesOutage);
    }
  });

  test('has a warning exactly if one company sits in several groups', () => {
    const groups = layoutOf(companies).filter((group) => group.some(({ host }) => host === 'a'));
    expect(layoutLimits(companies.length).length > 0).toBe(groups.length > 1);
  });

  test('lets a company leave without a successor only if it has more than four groups', () => {
    expect(layoutChangeFault(companies.length, companies.length - 1) === null).toBe(layoutOf(companies).length > 4);
    expect(layoutChangeFault(companies.length, companies.length)).toBeNull();
  });
});

describe('the steps', () => {
  test.each([
    ['abcd', 'dcba', 0],
    ['abcd', 'abcde', 1],
    ['abcde', 'bcde', 1],
    ['abcd', 'bcde', 3],
    ['abc', 'bcd', 4],
    ['ab', 'bc', 6],
  ])('from %s to %s are %i orders', (from, to, count) => {
    expect(checkedSteps(layoutOf(from), layoutOf(to))).toHaveLength(count);
  });

  test('move a company one validator at a time', () => {
    const target = layoutOf('abcd').map((group) => group.map((one) => (one.host === 'b' ? { ...one, host: 'moved' } : one)));
    expect(checkedSteps(layoutOf('abcd'), target)).toHaveLength(3);
  });

  test('survive the outage of any company if the first layout does, and give none a quorum', async () => {
    const companies = fc.shuffledSubarray([...'abcdefg'], { minLength: 2 });
    await fc.assert(
      fc.property(companies, fc.nat(), fc.constantFrom('joins', 'leaves', 'succeeds'), (from, index, kind) => {
        const to = from.toSpliced(index % from.length, kind === 'joins' ? 0 : 1, ...(kind === 'leaves' ? [] : ['z']));
        fc.pre(layoutChangeFault(from.length, to.length) === null);
        for (const list of checkedSteps(layoutOf(from.join('')), layoutOf(to.join(''))))
          for (const company of [...from, 'z']) {
            expect(makesBlocks(list, ({ host }) => host === company)).toBe(false);
            if (from.length > 2) expect(makesBlocks(list, ({ host }) => host !== company)).toBe(true);
          }
      }),
    );
  });

  test('keep the quorum on the way from any list, although some of its validators are down', async () => {
    const isUp = fc.nat(3).map((value) => value > 0);
    const lists = fc.array(fc.array(isUp, { minLength: 3, maxLength: 6 }), { minLength: 4, maxLength: 7 });
    await fc.assert(
      fc.property(lists, fc.integer({ min: 2, max: 7 }), (states, companies) => {
        const present = states.map((group, index) => validatorsOf(`old${index}`, group.length));
        const down = new Set(present.flat().filter((_, position) => !states.flat()[position]));
        const runs = (validator: ListedValidator) => !down.has(validator);
        fc.pre(makesBlocks(present, runs));
        for (const list of checkedSteps(present, layoutOf('abcdefg'.slice(0, companies)))) expect(makesBlocks(list, runs)).toBe(true);
      }),
      { numRuns: 30 },
    );
  });

  test('sort any mixture of the wanted validators, if one of them is new', async () => {
    const target = layoutOf('abcd');
    const mixtures = fc.shuffledSubarray([...target.flat().slice(1), ...validatorsOf('old', 3)], { minLength: 12, maxLength: 12 });
    await fc.assert(
      fc.property(mixtures, (mixed) => {
        checkedSteps(
          [0, 3, 6, 9].map((first) => mixed.slice(first, first + 3)),
          target,
        );
      }),
    );
  });

  test('do not exist for an invalid target, or for a swap without a new validator', () => {
    const present = layoutOf('abcd');
    const mixed = present.map((_, group) => present.flat().filter((_, position) => position % 4 === group));
    for (const target of [present.slice(1), layoutOf('abcda'), mixed]) expect(validatorSteps(present, target)).toBeNull();
  });
});

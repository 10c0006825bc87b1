/**
 * Writes the section of `report.txt` about a trade's quality tests. Like the rest of the report (report.ts), its wording is part of the
 * file format, so it shares no text with the app's screens.
 */
import type { QualityKeys } from '../../../platform/rules/network/network-file.ts';
import { type AskedTest, type Requirement, testCheckOf, testsAsked, unitAsked } from '../../../proofs/conditions/requirement.ts';
import { DEFAULT_ON_SHARE, type QualityTest, type TestOf } from '../../../proofs/quality/tests.ts';
import type { TestAssurance } from '../../operations/protection.ts';
import type { Evidence } from './document.ts';
import { quoted } from './quoted.ts';
import { subjectOfTest } from './tests.ts';
import type { RecordedTrade } from './trade.ts';

const assuranceTexts: Readonly<Record<TestAssurance, string>> = {
  proved: 'The owner promised these tests, and a contract recorded them as proved before the buyer paid.',
  'partly-proved': 'The owner promised these tests. Before the buyer paid, a contract recorded the tests with a subject as proved.',
  unknown: 'The owner promised these tests. Only the external chain shows whether they were proved before the buyer paid.',
  unproved: 'The owner promised these tests. The request demands proofs, but this file does not show that they came before the payment.',
  'on-delivery': 'The owner only promised these tests. The request left them to the check on delivery.',
  'not-promised': 'The request has these tests, but the offer does not promise them.',
};

/** Returns the section with an empty line before it, or an empty text if the trade has no tests. */
export function reportTests({ table, quality }: Evidence, { requirement, tests }: RecordedTrade): string {
  if (quality === undefined || tests === null) return '';
  const isMixed = testCheckOf(requirement) === 'mixed';
  const lines = testsAsked(requirement).flatMap((asked, index) => {
    const entry = [`  ${index + 1}. Requested of ${quoted(requirement.slots[asked.slot]?.asks ?? '')}: ${describeTest(asked)}`];
    if (asked.test.while !== undefined) entry.push(`     ${describeWhile(asked.test.while, requirement)}`);
    if (isMixed && !asked.test.proved) entry.push('     This test is checked on delivery. No proof covers it.');
    const subject = subjectOfTest(requirement, tests, index);
    if (subject !== undefined) entry.push(`     Subject: ${subject}`);
    if (table !== null) entry.push(`     The included table ${quality.failed.includes(index) ? 'FAILS' : 'passes'} this test.`);
    return entry;
  });
  return `
THE QUALITY TESTS

${assuranceTexts[tests.assurance]}
A test reads the values of its column in row order, and skips empty cells.

${lines.join('\n')}
${tests.keys === undefined ? '' : describeProofs(tests.keys, quality.proofs.length, isMixed)}`;
}

function describeProofs({ address, ceremony }: QualityKeys, count: number, isMixed: boolean): string {
  const key = ceremony === undefined ? 'is a development key, whose maker could forge a proof' : 'was made in a ceremony';
  const record = `
The contract ${address} records the proofs of ${isMixed ? 'the tests with a subject' : 'these tests'}.
Its key ${key}.
`;
  if (count === 0) return `${record}The proofs themselves are not in this file.\n`;
  return `${record}The folders proofs/quality-1 to proofs/quality-${count} hold the proofs. Check each like this:

  snarkjs groth16 verify keys/quality.json proofs/quality-1/public.json proofs/quality-1/proof.json

Each public.json has a test's subject, which is a hash of the column and the test, and two states.
The first proof of a subject starts from the state 0. Each further proof starts where the one before
has ended, and the last one ends with 0. This command prints the hash of the key from your network file:

  jq -cjS '.network.quality[] | select(.address == "${address}") | .circuit.verifyingKey' network.json | sha256sum
`;
}

const measureIn = (unit: string) => (value: string) => (unit === '' ? value : `${value} ${quoted(unit)}`);

function describeWhile({ slot, share = DEFAULT_ON_SHARE, ...bounds }: NonNullable<QualityTest['while']>, { slots }: Requirement): string {
  const gate = slots[slot] as Requirement['slots'][number];
  const range = describeBounds(bounds, measureIn(unitAsked(gate)));
  return `The test reads only the rows in which ${quoted(gate.asks)} is ${range}. They must be at least ${share} of all rows.`;
}

function describeHealthy({ edition, band, spike, rests, without = [] }: TestOf<'healthy'>, measure: (value: string) => string): string {
  const parts = ['the sensor passes the test "healthy"'];
  if (edition !== undefined) parts.push(`in its edition ${edition}`);
  if (band !== undefined) parts.push(`with a band of ${measure(band)}`);
  if (spike !== undefined) parts.push(`with spikes above ${measure(spike)}`);
  if (rests === false) parts.push('with no rest at zero');
  if (without.length > 0) parts.push(`without its parts ${without.join(' and ')}`);
  return parts.join(', ');
}

const jumpTexts = { both: 'steps', up: 'rising steps', down: 'falling steps', spikes: 'spikes' } as const;

function describeTest({ test, unit }: AskedTest): string {
  const measure = measureIn(unit);
  switch (test.test) {
    case 'flat':
      return `at most ${test.readings} readings in a row are flat, with steps of at most ${measure(test.tolerance ?? '0')}`;
    case 'jumps': {
      const within = test.within === undefined ? '' : ` within ${test.within} seconds`;
      return `the number of ${jumpTexts[test.only ?? 'both']} of more than ${measure(test.above)}${within} is at most ${test.atMost}`;
    }
    case 'stuck': {
      const duration = test.seconds === undefined ? '' : ` and more than ${test.seconds} seconds`;
      return `no stretch of more than ${test.readings} readings${duration} stays within a band of ${measure(test.band ?? '0')}`;
    }
    case 'straight': {
      const step = test.above === undefined ? "ten of the column's smallest steps" : measure(test.above);
      return `at most ${test.readings} readings in a row lie on a straight line with steps of more than ${step}`;
    }
    case 'hole':
      return `no reading is missing for more than ${test.seconds} seconds`;
    case 'episodes': {
      const durations = `last at least ${test.seconds ?? 0} seconds, and are at least ${test.apart ?? 0} seconds apart`;
      return `at least ${test.atLeast} episodes with readings that are ${describeBounds(test, measure)} ${durations}`;
    }
    case 'healthy':
      return describeHealthy(test, measure);
    case 'deviation':
      return `the population standard deviation is ${describeBounds({ from: test.atLeast, to: test.atMost }, measure)}`;
    case 'range': {
      const amount = describeBounds({ from: test.atLeast, above: test.moreThan, to: test.atMost }, String);
      return `the ${amount.endsWith('%') ? 'share' : 'number'} of readings that are ${describeBounds(test, measure)} is ${amount}`;
    }
  }
}

const boundTexts = { from: 'at least', above: 'more than', to: 'at most', below: 'less than' } as const;

function describeBounds(
  bounds: { readonly [End in keyof typeof boundTexts]?: string | undefined },
  write: (value: string) => string,
): string {
  const parts = Object.entries(boundTexts).flatMap(([end, text]) => {
    const bound = bounds[end as keyof typeof boundTexts];
    return bound === undefined ? [] : `${text} ${write(bound)}`;
  });
  return parts.join(' and ');
}

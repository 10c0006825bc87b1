/**
 * Writes the section of `report.txt` about a trade's quality tests. Like the rest of the report (report.ts), its wording is part of the
 * file format, so it shares no text with the app's screens.
 */
import type { QualityKeys } from '../../../platform/rules/network/network-file.ts';
import { type AskedTest, testsAsked } from '../../../proofs/conditions/requirement.ts';
import type { TestAssurance } from '../../operations/protection.ts';
import type { Evidence } from './document.ts';
import { quoted } from './quoted.ts';
import type { RecordedTrade } from './trade.ts';

const assuranceTexts: Readonly<Record<TestAssurance, string>> = {
  proved: 'The owner promised these tests, and a contract recorded them as proved before the buyer paid.',
  unknown: 'The owner promised these tests. Only the external chain shows whether they were proved before the buyer paid.',
  unproved: 'The owner promised these tests. The request demands proofs, but this file does not show that they came before the payment.',
  'on-delivery': 'The owner only promised these tests. The request left them to the check on delivery.',
  'not-promised': 'The request has these tests, but the offer does not promise them.',
};

/** Returns the section with an empty line before it, or an empty text if the trade has no tests. */
export function reportTests({ table, quality }: Evidence, { requirement, tests }: RecordedTrade): string {
  if (quality === undefined || tests === null) return '';
  const lines = testsAsked(requirement).flatMap((asked, index) => {
    const entry = [`  ${index + 1}. Requested of ${quoted(requirement.slots[asked.slot]?.asks ?? '')}: ${describeTest(asked)}`];
    if (tests.keys !== undefined) entry.push(`     Subject: ${tests.subjects[index]}`);
    if (table !== null) entry.push(`     The included table ${quality.failed.includes(index) ? 'FAILS' : 'passes'} this test.`);
    return entry;
  });
  return `
THE QUALITY TESTS

${assuranceTexts[tests.assurance]}
A test reads the values of its column in row order, and skips empty cells.

${lines.join('\n')}
${tests.keys === undefined ? '' : describeProofs(tests.keys, quality.proofs.length)}`;
}

function describeProofs({ address, ceremony }: QualityKeys, count: number): string {
  const key = ceremony === undefined ? 'is a development key, whose maker could forge a proof' : 'was made in a ceremony';
  const record = `
The contract ${address} records the proofs of these tests.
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

function describeTest({ test, unit }: AskedTest): string {
  const measure = (value: string) => (unit === '' ? value : `${value} ${quoted(unit)}`);
  switch (test.test) {
    case 'flat':
      return `at most ${test.readings} readings in a row are flat, with steps of at most ${measure(test.tolerance ?? '0')}`;
    case 'jumps':
      return `the number of steps of more than ${measure(test.above)} is at most ${test.atMost}`;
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

/** Prints the report of `npm run check:secrets`. */
import type { SecretsReport } from './findings.ts';

/** Returns a logger that prefixes each line with the seconds since `begun`. */
export function noteSince(begun: number): (text: string) => void {
  return (text) => console.log(`${((performance.now() - begun) / 1000).toFixed(1).padStart(7)} s  ${text}`);
}

/**
 * Prints the search results. The search was first tested with deliberate leaks in copies of one file.
 * `leakedInto` describes that file.
 */
export function printFindings(
  { secrets, patterns, searched, expected, violations, coresMissing }: SecretsReport,
  leakedInto: string,
): void {
  console.log(`\n${secrets} secrets in ${patterns} forms. The search was first tested with deliberate leaks in a copy of ${leakedInto}.`);
  console.log('A reading was planted in each dataset folder of a home. It counts as a leak if the search overlooks it.');
  console.log('searched:');
  for (const [kind, { files, bytes }] of [...searched].sort()) console.log(`  ${kind}: ${files} files, ${bytes} bytes`);
  if (coresMissing !== undefined) console.log(`  NOT searched: core dumps, because ${coresMissing}`);
  console.log('found in allowed places:');
  for (const [reason, names] of expected) console.log(`  ${reason}\n    ${[...names].sort().join(', ') || 'nothing'}`);
  console.log(`leaks: ${violations.length}`);
  for (const violation of violations) console.log(`  ${violation}`);
}

/** Parses the options for a feed's quality tests, and prints what such tests would have done to its past periods. */
import type { FeedChoice, FeedPlanView, FeedTest } from '../../features/feeds/operations/feeds.ts';
import { plain } from '../../proofs/conditions/columns-asked.ts';
import { testsOf } from '../../proofs/conditions/further-conditions.ts';
import { argumentInvalid, numberArgument } from '../input/arguments.ts';
import { shellWord } from '../output/command-hints.ts';
import { parseFurtherConditions } from '../requests/condition-options.ts';
import { type TestOptions, titleNamed, titlesOf } from './feed-options.ts';

/** Whether the options add or remove tests. Refuses a test without a column, and a column without a test. */
export function changesTests(options: TestOptions): boolean {
  const { test, dropTests, whileAbove } = options;
  const hasTest = parseFurtherConditions(options).length > 0;
  if (test === undefined && (hasTest || whileAbove)) throw argumentInvalid('name the columns of a quality test with --test');
  if (test !== undefined && !hasTest) throw argumentInvalid('--test needs a quality test, such as --max-flat 30');
  return hasTest || dropTests !== undefined;
}

/** Returns all tests of the feed after the change, or undefined if the options change none. */
export function parseTests(
  options: TestOptions,
  columns: FeedChoice['columns'],
  earlier: readonly FeedTest[] = [],
): FeedTest[] | undefined {
  if (!changesTests(options)) return undefined;
  const { test: named = [], dropTests = [], whileAbove } = options;
  const tests = parseFurtherConditions(options).flatMap(testsOf);
  const columnOf = (title: string) => {
    const column = titlesOf(columns).findIndex((other) => plain(other) === plain(titleNamed(columns, title)));
    if (column >= 0) return column;
    throw argumentInvalid(`the feed has no column with the title "${title}"`);
  };
  const untested = dropTests.find((title) => !earlier.some(({ column }) => column === columnOf(title)));
  if (untested !== undefined) throw argumentInvalid(`the column "${untested}" has no quality tests`);
  if (whileAbove !== undefined && whileAbove.length !== 2) throw argumentInvalid('--while-above takes COLUMN VALUE');
  const [gateTitle = '', bound = ''] = whileAbove ?? [];
  const gate = whileAbove && { while: { slot: columnOf(gateTitle), above: numberArgument(bound, '--while-above') } };

  const replaced = [...named, ...dropTests].map(columnOf);
  const added = named.map(columnOf).flatMap((column) => tests.map((test) => ({ column, test: { ...test, ...gate } })));
  return [...earlier.filter(({ column }) => !replaced.includes(column)), ...added];
}

/** Says what the chosen tests would have withheld, and suggests tests for the other measurements. */
export function testTrialLines({ testTrial }: Pick<FeedPlanView, 'testTrial'>, titles: readonly string[]): string[] {
  if (testTrial === undefined || testTrial.periods === 0) return [];
  const { periods, chosen, suggested } = testTrial;
  const count = (withheld: number) => `would have withheld ${withheld} of the last ${periods} periods`;
  const lines = chosen.map(({ column, withheld }) => `The tests of "${titles[column]}" ${count(withheld)}.`);
  const open = suggested.filter(({ column }) => !chosen.some((each) => each.column === column));
  if (open.length > 0) lines.push('Suggested tests against frozen sensors. feed add and feed change each take one of these lines:');
  for (const { column, readings, withheld, isSafe } of open) {
    const doubt = withheld > 0 ? '; if the machine idles, add --while-above' : isSafe ? '' : '; the past does not show that it is safe';
    lines.push(`  --test ${shellWord(titles[column] ?? '')} --max-flat ${readings}  (${count(withheld)}${doubt})`);
  }
  return lines;
}

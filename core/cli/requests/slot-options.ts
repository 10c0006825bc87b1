/** Builds the slots of a request, which are its columns with their conditions, from the options of a command. */
import { DAY_SECONDS } from '../../base/durations.ts';
import { titleWithoutUnit } from '../../dataset/units/titles.ts';
import { plain } from '../../proofs/conditions/columns-asked.ts';
import { claimsOf, testsOf } from '../../proofs/conditions/further-conditions.ts';
import { type Claim, REQUEST_SLOTS_MAX, type Requirement, type RequirementSlot, SLOTS_MAX } from '../../proofs/conditions/requirement.ts';
import { timeSlot } from '../../proofs/conditions/simple-slots.ts';
import { type QualityTest, version2TestShape } from '../../proofs/quality/tests.ts';
import { parseGap } from '../feeds/feed-options.ts';
import { argumentInvalid, numberArgument, timeArgument, wholeNumber } from '../input/arguments.ts';
import { type FurtherOptions, parseFurtherConditions } from './condition-options.ts';
import type { AskedColumn, Example } from './example-columns.ts';

export interface SlotOptions extends FurtherOptions {
  /** Every `--column` that was typed. */
  readonly column?: readonly string[];
  readonly unit: string;
  readonly between?: readonly string[];
  readonly healthy?: boolean;
  readonly whileAbove?: readonly string[];
  readonly minRows: string;
  readonly timeFrom?: string;
  readonly timeTo?: string;
  readonly minDays: string;
  readonly maxGap?: string;
}

/** Gives every column the same conditions. The version is 2 for one column with only the tests that version 2 has. */
export async function parseSlots(options: SlotOptions, example: Example | undefined): Promise<Pick<Requirement, 'version' | 'slots'>> {
  const { between, healthy, whileAbove } = options;
  const further = parseFurtherConditions(options);
  const names = [...new Set(options.column ?? example?.names)];
  const hasCondition = further.length > 0 || healthy || example !== undefined;
  if (names.length === 0 || (between === undefined ? !hasCondition : between.length !== 2))
    throw argumentInvalid('a request needs --column NAME and a condition such as --between LOW HIGH, or --file');
  const tests = further.flatMap(testsOf);
  if (whileAbove !== undefined && tests.length === 0 && !healthy) throw argumentInvalid('--while-above needs a quality test');
  const isVersion2 = names.length === 1 && !example && !healthy && !whileAbove && tests.every(isVersion2Test);

  const complete = async (column: AskedColumn) => (await example?.complete(column)) ?? column;
  const columns: AskedColumn[] = [];
  for (const asks of names) columns.push(await complete({ asks, unit: options.unit, healthy: healthy ? { test: 'healthy' } : undefined }));
  const time = parseTimeSlots(options);
  const gate = whileAbove && parseWhile(whileAbove, names, time.length);
  const gateColumns = gate?.isFurtherColumn ? [await complete({ asks: gate.name, unit: '' })] : [];
  const count = time.length + columns.length + gateColumns.length;
  if (count > REQUEST_SLOTS_MAX)
    throw argumentInvalid(`a request can have ${REQUEST_SLOTS_MAX} columns, and this one has ${count}. Choose some with --column`);

  const slots = columns.map(({ asks, unit, healthy }, index): RequirementSlot => {
    // Many columns leave little room, so only the first one carries the minimum of rows.
    const claims = [...parseClaims(options, index === 0 || count <= SLOTS_MAX), ...further.flatMap(claimsOf)];
    const own = [...(healthy ? [healthy] : []), ...tests].map((test) => (gate ? { ...test, while: gate.range } : test));
    return { asks, kind: 'number', unit, claims, ...(own.length > 0 && { tests: own }) };
  });
  for (const { asks, unit } of gateColumns) slots.push({ asks, kind: 'number', unit, claims: [] });
  // The time comes first, because the proofs cover only the first slots.
  return isVersion2 ? { version: 2, slots: [...slots, ...time] } : { version: 3, slots: [...time, ...slots] };
}

function isVersion2Test(test: QualityTest): boolean {
  return version2TestShape.safeParse(test).success;
}

function parseClaims({ between, maxEmpty, healthy, maxHole, minRows }: SlotOptions, withRows: boolean): Claim[] {
  const [low, high] = between?.map((bound) => numberArgument(bound, '--between')) ?? [];
  const rows = wholeNumber(minRows, '--min-rows');
  const claims: Claim[] = [];
  if (low !== undefined && high !== undefined) claims.push({ fact: 'least', atLeast: low }, { fact: 'greatest', atMost: high });
  // These two tests limit the empty cells by themselves.
  const limitsHoles = healthy || maxHole !== undefined;
  if (maxEmpty === '0' || (maxEmpty === undefined && !limitsHoles)) claims.push({ fact: 'empty', atMost: '0' });
  if (rows > 1 && withRows) claims.push({ fact: 'values', atLeast: String(rows) });
  return claims;
}

/** Returns the time slot, or nothing if no option sets a condition on the times. */
function parseTimeSlots({ timeFrom, timeTo, minDays, maxGap }: SlotOptions): RequirementSlot[] {
  const from = timeFrom === undefined ? undefined : timeArgument(timeFrom, '--time-from', 'start');
  const to = timeTo === undefined ? undefined : timeArgument(timeTo, '--time-to', 'end');
  if (from && to && from.atMs > to.atMs) throw argumentInvalid('--time-from must not be after --time-to');
  const spanSeconds = wholeNumber(minDays, '--min-days') * DAY_SECONDS;
  const slot = timeSlot(from?.text, to?.text, spanSeconds, maxGap === undefined ? undefined : parseGap(maxGap));
  return slot === null ? [] : [slot];
}

/** `names` are the requested columns, whose slots begin at `firstSlot`. Any other column gets the slot after them. */
function parseWhile(values: readonly string[], names: readonly string[], firstSlot: number) {
  const [name, bound] = values;
  if (name === undefined || bound === undefined || values.length > 2) throw argumentInvalid('--while-above takes COLUMN VALUE');
  const index = names.findIndex((other) => plain(other) === plain(name) || plain(titleWithoutUnit(other)) === plain(name));
  const range = { slot: firstSlot + (index < 0 ? names.length : index), above: numberArgument(bound, '--while-above') };
  return { name, range, isFurtherColumn: index < 0 };
}

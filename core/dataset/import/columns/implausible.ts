/**
 * Asks about numbers in an imported file that are impossible for their unit, or alone at the edge of a 16-bit range.
 * The statistics of a column show whether it may have such *suspects*. Only then is the file read again without them, which gives their
 * number and the range of the other values.
 */
import { type Sentence, say } from '../../../base/sentence.ts';
import { isFarFrom, type Level, restsAtZero } from '../../fields/placeholders.ts';
import { isAlone, isAtEdge, isImpossible, possibleRange } from '../../fields/plausibility.ts';
import { decimalOfReading } from '../../readings/readings.ts';
import { readUnit } from '../../units/spelling.ts';
import type { ImportOptions } from '../options.ts';
import type { ColumnRecipe, Reading } from '../recipe.ts';
import type { Topic } from '../topics.ts';
import { decideIfMissing, holdsCodes, numberColumnsOf, type Outliers } from './outliers.ts';
import { exact } from './precision.ts';
import { type NumberTest, toNumber } from './summary.ts';

/** A value at an edge is assumed to be missing only if it is this many times as large as all readings. */
const SURE_RATIO = 10;
/** If there are fewer readings than this for each impossible value, the unit may be wrong, and not the values. */
const READINGS_PER_FAULT_MIN = 4;
/** No thermometer shows more degrees. The limit lies above the 16-bit range, whose edges have their own question. */
const DEGREES_MAX = 100_000;

interface Suspects {
  readonly column: ColumnRecipe;
  readonly range: Level | null;
  readonly example: number;
  readonly test: NumberTest;
  readonly option: 'missing' | 'reading' | undefined;
}

/**
 * Adds the implausible numbers of a file to `found`, and returns whether any of them count as missing.
 * @param readWithout reads the file again without the numbers that match, given by the id of their column
 */
export async function addImplausible(
  reading: Reading,
  importOptions: ImportOptions,
  found: Outliers,
  readWithout: (tests: ReadonlyMap<string, NumberTest>) => Promise<Reading>,
): Promise<boolean> {
  const all = numberColumnsOf(reading)
    .filter(({ id }) => !found.kept.has(id))
    .flatMap((column) => suspectsIn(column, importOptions) ?? []);
  if (all.length === 0) return false;
  const trial = await readWithout(new Map(all.map(({ column, test }) => [column.id, test])));
  const rests = new Map(numberColumnsOf(trial).map((column) => [column.id, column]));
  const missing = all.filter((suspects) => decide(suspects, rests.get(suspects.column.id), found));
  for (const { column, test } of missing) found.tests.set(column.id, test);
  return missing.length > 0;
}

function suspectsIn(column: ColumnRecipe, { outliers = {}, readings = [] }: ImportOptions): Suspects | null {
  const { id, name, sharedName = name, unit, sketch, isOutlier } = column;
  const option = outliers[id] ?? outliers[name] ?? outliers[sharedName];
  const level = levelOf(column);
  if (level === null || option === 'reading' || holdsCodes(column)) return null;
  const possible = possibleRange(name, unit);
  const isInDegrees = ['Cel', '[degF]', 'K'].includes(readUnit(unit ?? '', name).recorded);
  const range = possible !== null && isInDegrees ? { ...possible, greatest: DEGREES_MAX } : possible;
  const confirmed = new Set(readings.map(Number));
  const samples = [level.least, level.greatest, ...sketch.ranges.flatMap((ends) => ends ?? [])].filter((value) => !confirmed.has(value));
  const peak = Math.max(0, ...samples.filter((value) => !isImpossible(value, range) && !isAtEdge(value)).map(Math.abs));
  const isSuspect = (value: number) => (isImpossible(value, range) || (isAlone(value, peak) && isAtEdge(value))) && !confirmed.has(value);
  const example = samples.find((value) => Number.isFinite(value) && isSuspect(value));
  if (example === undefined) return null;
  return { column, range, example, option, test: (value) => isSuspect(value) || isOutlier?.(value) === true };
}

/** Returns whether the suspects count as missing, and asks unless the owner has answered. `rest` is the column without them. */
function decide({ column, range, example, option }: Suspects, rest: ColumnRecipe | undefined, found: Outliers): boolean {
  const { id, name, unit, numbers } = column;
  const level = rest === undefined ? null : levelOf(rest);
  const others = rest?.numbers.count ?? 0;
  const cells = numbers.count - others;
  const shown = exact(decimalOfReading(example));
  const ask = (about: Sentence, isAssumed: boolean) => {
    const topic: Topic = ['implausible', name, isAssumed ? 'missing' : 'reading'];
    const isMissing = decideIfMissing(id, option, isAssumed, { topic, about }, say`a reading`, found);
    if (isMissing) found.decisions.push(say`Values such as ${shown} count as missing in "${name}" (cells: ${cells}).`);
    return isMissing;
  };
  if (range !== null && isImpossible(example, range)) {
    const bound = example < range.least ? range.least : range.greatest;
    return ask(
      say`Is ${shown} in "${name}" a reading? It is physically impossible, unless the unit is wrong (cells like it: ${cells}).`,
      level !== null && (isFarFrom(bound, level) || others >= READINGS_PER_FAULT_MIN * cells),
    );
  }
  const peak = level === null ? 0 : Math.max(-level.least, level.greatest);
  // A constant, such as a setpoint, may lie at an edge by chance.
  if (level === null ? range === null && option === undefined : !isAlone(example, peak)) return false;
  // A motor that starts may really draw many times its idle power.
  const mayBePeak = restsAtZero(name, unit) === true && Math.abs(example) < SURE_RATIO ** 2 * peak;
  return ask(
    say`Is ${shown} in "${name}" a reading? It is at the edge of a 16-bit range, where devices report faults (cells like it: ${cells}).`,
    peak > 0 && Math.abs(example) > SURE_RATIO * peak && !mayBePeak,
  );
}

function levelOf({ numbers: { least, greatest } }: ColumnRecipe): Level | null {
  return least === null || greatest === null ? null : { least: toNumber(least), greatest: toNumber(greatest) };
}

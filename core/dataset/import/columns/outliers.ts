/**
 * Finds numbers and times in an imported file that lie far from all others, such as a bus error or a clock that was reset to 1970.
 * The owner is asked whether they count as missing.
 * This matters because a stored column divides its range into at most 2^32 steps, so one huge value can round all other readings to 0.
 */
import { type LocalizedText, say } from '../../../base/sentence.ts';
import type { ImportOptions } from '../options.ts';
import { ask, assume, type Question } from '../plan.ts';
import type { ColumnRecipe, Reading } from '../recipe.ts';
import type { Topic } from '../topics.ts';
import { exact, needsRounding } from './precision.ts';
import { type NumberTest, toNumber } from './summary.ts';

/**
 * How many times larger than the readings an outlier must be, as a power of two. The smaller ratio applies if the column needs rounding,
 * or if the outliers are rare.
 */
const RATIO_BITS = { rounded: 13, exact: 20 };
/** Outliers of this magnitude are hardly ever real readings. The lower limit applies if they are also rare. */
const ABSURD = { any: 1e12, rare: 1e6 };
const RARE_FRACTION = 0.05;
const codeName = /status|state|flags?\b|mask|word|wort|code|alarm|crc|checksum|(?<![a-z])(?:id|bits|port)(?![a-z])/i;

/**
 * The tests with which the file is read again to leave out its outliers, and the explanations (`decisions`) and questions for the owner.
 */
export interface Outliers {
  /** By the id of a column: the numbers that match count as missing. */
  readonly tests: Map<string, NumberTest>;
  /** The ids of the columns whose outliers count as readings. */
  readonly kept: Set<string>;
  readonly decisions: LocalizedText[];
  readonly questions: Question[];
}

export function numberColumnsOf({ recipe }: Reading): ColumnRecipe[] {
  return (recipe.series.size > 0 ? [...recipe.series.values()] : recipe.columns).filter(({ kind }) => kind === 'number');
}

/** Whether any pattern of bits is a real value in this column. */
export function holdsCodes({ name, unit }: ColumnRecipe): boolean {
  return unit === null && codeName.test(name);
}

export function outliersOf(reading: Reading, importOptions: ImportOptions): Outliers {
  const found: Outliers = { tests: new Map(), kept: new Set(), decisions: [], questions: [] };
  for (const column of numberColumnsOf(reading)) addNumberOutliers(column, importOptions, found);
  return found;
}

function addNumberOutliers(column: ColumnRecipe, options: ImportOptions, found: Outliers): void {
  const { id, name, numbers } = column;
  const { outliers = {}, readings = [] } = options;
  const { least, greatest } = numbers;
  const isLossy = needsRounding(numbers);
  if (least === null || greatest === null) return;
  const value = -toNumber(least) > toNumber(greatest) ? least : greatest;
  const size = Math.abs(toNumber(value));
  const gaps = numbers.gaps(isLossy ? RATIO_BITS.rounded : RATIO_BITS.exact);
  const isJudged = !holdsCodes(column);
  // Outliers are normally the minority. But a bus that is down most of the time repeats one error value more often than there are readings.
  const gap =
    gaps.find(({ below, above }) => below > above) ??
    gaps.find(({ below, isOneSize }) => isOneSize && below > 1 && size >= ABSURD.any) ??
    numbers.gaps(RATIO_BITS.rounded).find(({ below, above }) => isJudged && below > above && isRare(above, numbers.count));
  // Do not ask about moderate values if nothing is rounded. They only look like outliers next to noise near 0.
  if (gap === undefined || (!isLossy && size < ABSURD.rare)) return;
  const isAbsurd = (isLossy || isJudged) && size >= (isRare(gap.above, numbers.count) ? ABSURD.rare : ABSURD.any);
  const option = readings.some((text) => Number(text) === toNumber(value)) ? 'reading' : (outliers[id] ?? outliers[name]);
  const about = isLossy
    ? say`Is ${exact(value)} in "${name}" a reading? It is far from the other values (cells like it: ${gap.above}), and keeping it rounds them.`
    : say`Is ${exact(value)} in "${name}" a reading? It is far from the other values (cells like it: ${gap.above}).`;
  const topic: Topic = [isLossy ? 'rounding-outlier' : 'outlier', name, exact(value).decimal, String(gap.above)];
  if (!decideIfMissing(id, option, isAbsurd, { topic, about }, say`a reading`, found)) {
    found.kept.add(id);
    return;
  }
  found.tests.set(id, (each) => Math.abs(each) > gap.middle);
  found.decisions.push(say`Values such as ${exact(value)} count as missing in "${name}" (cells: ${gap.above}).`);
}

/** Returns whether the outliers of a column count as missing. Asks if the owner has not answered yet. */
export function decideIfMissing(
  id: string,
  option: unknown,
  isSuggested: boolean,
  { topic, about }: Pick<Question, 'topic' | 'about'>,
  kept: LocalizedText,
  { questions }: Outliers,
): boolean {
  if (option === 'missing' || option === 'reading') return option === 'missing';
  const answers = (['missing', 'reading'] as const).map((choice) => ({ outliers: { [id]: choice } }));
  const choices = [say`missing`, kept];
  questions.push(isSuggested ? assume(topic, about, choices, answers) : ask(topic, about, choices, answers, 1));
  return isSuggested;
}

function isRare(count: number, all: number): boolean {
  return count <= Math.max(1, all * RARE_FRACTION);
}

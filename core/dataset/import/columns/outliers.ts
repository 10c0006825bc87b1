/**
 * Finds the numbers of an imported file that are no readings (docs/spec/import.md, "Values").
 * Invariant: distance from the other values alone removes nothing, because real events look like that. It takes a second sign (signs.ts),
 * or the owner's answer. The owner must answer if a far value would round the others, because a stored column has at most 2^32 steps.
 */
import { say } from '../../../base/sentence.ts';
import { decimalOfReading } from '../../readings/readings.ts';
import type { ImportOptions } from '../options.ts';
import { ask, type Question } from '../plan.ts';
import type { ColumnRecipe, Reading } from '../recipe.ts';
import { countIn } from './numbers.ts';
import { exact, needsCoarseRounding } from './precision.ts';
import { choosableOf } from './renaming.ts';
import { type Suspects, suspectsBySign } from './signs.ts';
import type { NumberTest } from './summary.ts';

/** A value is far if it is this many times as large as the readings. */
const FAR_RATIO = 10_000;
/** Smaller values often look far only beside noise near 0. */
const LARGE = 1e6;
/** A gap is suggested for far values that would round the others if they are large and rare, or if they are this large. */
const ABSURD = 1e12;
const RARE_FRACTION = 0.05;

/**
 * Returns the reading without the numbers that count as missing, and with a note or a question for each column that has suspects.
 * @param readWithout reads the file again without the numbers that match, given by the id of their column
 */
export async function withoutOutliers(
  given: Reading,
  options: ImportOptions,
  readWithout: (tests: ReadonlyMap<string, NumberTest>) => Promise<Reading>,
): Promise<Reading> {
  const readings = new Set(options.readings?.map(Number));
  const tests = new Map<string, NumberTest>();
  const examples = new Map<string, Suspects['example']>();
  const questions: Question[] = [];
  const open = new Set<string>();
  let reading = given;
  for (const find of [suspectsBySign, suspectsByDistance]) {
    let isChanged = false;
    for (const column of measuredColumnsOf(reading)) {
      const { id, sentinels, summary } = column;
      const option = outlierOptionOf(column, options);
      const suspects = option === 'reading' || open.has(id) ? null : find(column, readings);
      if (suspects === null) continue;
      if (option === undefined) questions.push(questionAbout(suspects, id));
      if (option === undefined && !suspects.isMissing) open.add(id);
      else {
        const isNew = (value: number) => suspects.test(value) && !readings.has(value) && !sentinels.has(value);
        tests.set(id, (value) => isNew(value) || summary.isOutlier?.(value) === true);
        examples.set(id, suspects.example);
        isChanged = true;
      }
    }
    if (isChanged) reading = await readWithout(tests);
  }
  const decisions = choosableOf(reading.recipe).flatMap(({ id, name, summary }) => {
    const example = examples.get(id);
    return example === undefined ? [] : say`Values such as ${example} count as missing in "${name}" (cells: ${summary.outliers}).`;
  });
  return { ...reading, decisions: [...reading.decisions, ...decisions], questions: [...reading.questions, ...questions] };
}

export function outlierOptionOf({ id, name, sharedName = name }: ColumnRecipe, { outliers = {} }: ImportOptions) {
  return outliers[id] ?? outliers[name] ?? outliers[sharedName];
}

/** Leaves out OPC quality columns. An error code is far from the good codes, but is not an outlier. */
function measuredColumnsOf({ recipe }: Reading): ColumnRecipe[] {
  const marks = new Set(recipe.plan.qualities.filter(({ scheme }) => scheme === 'classic' || scheme === 'ua').map(({ column }) => column));
  return choosableOf(recipe).filter(({ kind, position }) => kind === 'number' && !marks.has(position));
}

function questionAbout({ topic, about, isMissing, needsAnswer }: Suspects, id: string): Question {
  const answers = (['missing', 'reading'] as const).map((choice) => ({ outliers: { [id]: choice } }));
  return { ...ask(topic, about, [say`missing`, say`a reading`], answers, isMissing ? 0 : 1), needsAnswer, columns: [id] };
}

function suspectsByDistance({ name, numbers }: ColumnRecipe, readings: ReadonlySet<number>): Suspects | null {
  const bands = numbers.bands.filter(({ far }) => far !== 0);
  const example = bands.at(-1)?.far ?? 0;
  const isLarge = Math.abs(example) >= LARGE;
  const isCoarse = needsCoarseRounding(numbers);
  const first = bands.findIndex(({ near }, index) => {
    if (index === 0 || Math.abs(near / (bands[index - 1]?.far ?? near)) < FAR_RATIO) return false;
    const below = countIn(bands.slice(0, index));
    // Outliers are normally the minority. But a bus that is down most of the time repeats one error value more often than it has readings.
    return below > countIn(bands.slice(index)) || (below > 1 && isCoarse && near === example);
  });
  if (first < 0 || !(isLarge || isCoarse) || readings.has(example)) return null;
  const limit = Math.abs(bands[first]?.near ?? example) / 2;
  const cells = countIn(bands.slice(first));
  const isRare = cells <= Math.max(1, numbers.count * RARE_FRACTION);
  const shown = exact(decimalOfReading(example));
  return {
    test: (value) => Math.abs(value) > limit,
    example: shown,
    topic: [isCoarse ? 'rounding-outlier' : 'outlier', name, shown.decimal, String(cells)],
    about: isCoarse
      ? say`Is ${shown} in "${name}" a reading? It is far from the other values (cells like it: ${cells}), and keeping it rounds them.`
      : say`Is ${shown} in "${name}" a reading? It is far from the other values (cells like it: ${cells}).`,
    isMissing: isCoarse && (isRare ? isLarge : Math.abs(example) >= ABSURD),
    needsAnswer: isCoarse,
  };
}

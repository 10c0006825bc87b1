/**
 * Finds the numbers of an imported file that are no readings (docs/spec/import.md, "Values").
 * Invariant: distance from the other values alone removes nothing, because real events look like that. It takes a second sign,
 * or the owner's answer. The owner must answer if a far value would round the others, because a stored column has at most 2^32 steps.
 */

import { say } from '../../../base/sentence.ts';
import { isFarFrom, type Level, restsAtZero } from '../../fields/placeholders.ts';
import { isAlone, isAtEdge, isImpossible, possibleRange } from '../../fields/plausibility.ts';
import { decimalOfReading } from '../../readings/readings.ts';
import { readUnit } from '../../units/spelling.ts';
import { withoutFraction } from '../../units/titles.ts';
import type { ImportOptions } from '../options.ts';
import { ask, type Question } from '../plan.ts';
import type { ColumnRecipe, Reading } from '../recipe.ts';
import { countIn } from './numbers.ts';
import { exact, needsCoarseRounding } from './precision.ts';
import { choosableOf } from './renaming.ts';
import type { NumberTest } from './summary.ts';

/** A value is far if it is this many times as large as the readings. */
const FAR_RATIO = 10_000;
/** Smaller values often look far only beside noise near 0. */
const LARGE = 1e6;
/** A gap is suggested for far values that would round the others if they are large and rare, or if they are this large. */
const ABSURD = 1e12;
const RARE_FRACTION = 0.05;
/** If there are fewer readings than this for each impossible value, the unit may be wrong, and not the values. */
const READINGS_PER_FAULT_MIN = 4;
/** No thermometer shows more. Kelvins also measure the colour of light. */
const degreesMax: Readonly<Record<string, number>> = { Cel: 6000, '[degF]': 6000, K: 100_000 };
/** The ends of registers with 8 and 12 bits, and of the thermocouple converters MAX6675 and MAX31855. */
const SMALL_EDGES = [255, 127, -128, 4095, 1023.75, 2047.75];
/** A display full of one digit, such as 777.7 or 1111. */
const oneDigit = /^-?(\d)\1\1\.?\1+\.?\1*$/;
/** A surge or a dimmer may reach a small mark by chance. So it must be this many times as large as the readings. */
const SURGE_RATIO = 10;
/** The thermometer DS18B20 reports this after it has lost power. */
const POWER_ON_CELSIUS = 85;
/** Any pattern of bits is a real value in such a column. */
const codeName = /status|state|flags?\b|mask|word|wort|code|alarm|crc|checksum|(?<![a-z])(?:id|bits|port)(?![a-z])/i;
/** A counter really runs up to the edge of its integer, and starts again at 0. */
const counterName = /count|z(?:ä|ae)hl|seq|record|index|pulse|tick|total|energ|(?<![a-z])(?:meter|cnt|no|nr)(?![a-z])/i;
/** Power and current flow both ways here. */
const twoWayName = /batter|akku|grid|netz|reactive|blind/i;
const coldName = /freez|fridge|refrig|frost|gefrier|tiefk|outdoor|outside|au(?:ß|ss)en/i;

/** The doubtful numbers of a column. `isMissing` is the suggestion. */
interface Suspects extends Pick<Question, 'topic' | 'about' | 'needsAnswer'> {
  readonly test: NumberTest;
  readonly example: ReturnType<typeof exact>;
  readonly isMissing: boolean;
}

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

/**
 * Finds the numbers that are physically impossible, lie alone at the edge of an integer, or are negative readings written as unsigned
 * integers. Known marks such as -999 are found earlier (summary.ts). `readings` are the numbers that the owner has declared to be real.
 */
function suspectsBySign(column: ColumnRecipe, readings: ReadonlySet<number>): Suspects | null {
  const { name, unit, numbers, sketch } = column;
  const { bands } = numbers;
  if (unit === null && codeName.test(name)) return null;
  const { places, unit: bare } = withoutFraction(unit ?? '');
  const { recorded } = readUnit(bare, name);
  const possible = possibleRange(name, unit);
  const range = possible && { ...possible, greatest: Math.min(possible.greatest, (degreesMax[recorded] ?? Infinity) * 10 ** places) };
  const rests = restsAtZero(name, unit);
  const wrap = rests !== false && counterName.test(name) ? null : (wrapIn(column, rests) ?? overflowIn(column));
  const isWrapped = (value: number) => wrap?.test(value) === true;
  // Among whole degrees, 85 is too often real.
  const marks = recorded === 'Cel' && numbers.decimals > 0 ? [...SMALL_EDGES, POWER_ON_CELSIUS] : SMALL_EDGES;

  const ends = [...bands.flatMap(({ near, far }) => [near, far]), ...sketch.ranges.flatMap((part) => part ?? [])].filter(Number.isFinite);
  const isSmallMark = (value: number) => marks.includes(value) || oneDigit.test(String(value));
  const usual = ends.filter((value) => !isImpossible(value, range) && !isWrapped(value) && !isAtEdge(value) && !isSmallMark(value));
  const level: Level | null = usual.length === 0 ? null : { least: Math.min(...usual), greatest: Math.max(...usual) };
  const peak = level === null ? 0 : Math.max(-level.least, level.greatest);
  const isSteep = (value: number) => Math.abs(value) > SURGE_RATIO * peak || (rests === false && marks.includes(value));
  // A constant, such as a setpoint, may lie at an edge by chance, and a switch may be 0 or 255.
  const isMark = (value: number) => (isAtEdge(value) ? level !== null || range !== null : peak > 0 && isSmallMark(value) && isSteep(value));
  const test = (value: number) => isWrapped(value) || isImpossible(value, range) || (isAlone(value, peak) && isMark(value));
  const example = ends.find((value) => test(value) && !readings.has(value));
  if (example === undefined) return null;

  const shown = exact(decimalOfReading(example));
  const found = (about: Suspects['about'], isMissing: boolean): Suspects => {
    const topic = ['implausible', name, isMissing ? 'missing' : 'reading'] as const;
    return { test, example: shown, about, topic, isMissing, needsAnswer: !isMissing };
  };
  if (wrap !== null && isWrapped(example)) {
    if (example < 0) return found(say`Is ${shown} in "${name}" a reading? It looks like the overflow of an integer.`, false);
    const about = say`Is ${shown} in "${name}" a reading? It looks like a value below zero that was written as an unsigned integer.`;
    // Values that only rise, apart from one overflow, may also be those of a counter.
    const starts = sketch.ranges.flatMap((part) => part?.[0] ?? []);
    const mayCount = starts.filter((start, index) => start < (starts[index - 1] ?? start)).length < 2 && isWrapped(starts[0] ?? 0);
    const isSure = rests === false || (!mayCount && (wrap.isSeamless || isAtEdge(example)));
    return found(about, level !== null && !wrap.mayBeReal && isSure);
  }
  if (range !== null && isImpossible(example, range)) {
    const faults = countIn(bands.filter(({ near }) => test(near)));
    const isRare = numbers.count - faults >= READINGS_PER_FAULT_MIN * faults;
    const about = say`Is ${shown} in "${name}" a reading? It is physically impossible, unless the unit is wrong.`;
    return found(about, level !== null && (isRare || isFarFrom(example < range.least ? range.least : range.greatest, level)));
  }
  // A number as small as 255 is possible for most quantities. But a temperature or a humidity does not jump there.
  const isSure = peak > 0 && (rests === false || isAtEdge(example));
  const about = say`Is ${shown} in "${name}" a reading? It is far from the other values, and devices report faults with this number.`;
  return found(about, isSure);
}

/**
 * Finds the end of an unsigned integer, such as 6553.6 for 16 bits in tenths, if the column's values lie only just above 0 and just below
 * that end, or just above its half, which is the sign bit. `isSeamless` says that, read as negative numbers, they continue the low ones.
 * `mayBeReal` says that the high values are plausible too, so only the owner can decide.
 */
function wrapIn({ name, unit, numbers: { bands, decimals } }: ColumnRecipe, rests: boolean | null) {
  const greatest = bands.at(-1)?.far ?? 0;
  // Many decimal places are the noise of floating point, and do not show the scale.
  const scales = decimals > 3 ? [1, 10, 100] : [10 ** decimals];
  const ends = scales.flatMap((scale) => [2 ** 16 / scale, 2 ** 32 / scale]);
  if (decimals <= 1) ends.push(2 ** 8 / 10 ** decimals);
  // Digital thermometers count in 12 bits, or in sixteenths of a degree.
  if (rests === false) ends.push(...[2 ** 12 / 10, 2 ** 16 / 16].filter((each) => greatest > 0.85 * each));
  const end = ends.toSorted((left, right) => left - right).find((each) => greatest < each && greatest > each / 2);
  if (end === undefined || bands.some(({ near }) => near < 0)) return null;
  const low = bands.filter(({ near }) => near <= end / 2);
  const least = low[0]?.near ?? 0;
  const peak = low.at(-1)?.far ?? 0;
  const high = bands[low.length]?.near ?? 0;
  const span = peak + end - high;
  const seam = least + end - greatest;
  const wrap = { test: (value: number) => value > end / 2, isSeamless: seam <= end / 1000, mayBeReal: end === 2 ** 8 / 10 };
  // Real values rarely vary just below the end of a wide integer. The limit leaves out round settings such as 650 V.
  const staysAtEnd = end > 2 ** 9 && greatest > 0.995 * end && span < end / 16 && high < greatest && !isAtEdge(high);
  const doubt = staysAtEnd ? { ...wrap, mayBeReal: true } : null;
  // Without low values, only the name tells a freezer at 637.36 °C from a furnace.
  if (peak === 0) return rests === false && coldName.test(name) && unit !== 'K' && !wrap.mayBeReal && span < end / 8 ? wrap : doubt;
  const hasSignBit = least + high - end / 2 <= end / 1000 && peak + greatest - end / 2 < end / 16;
  // A battery jumps between two levels of about the same size. A machine's stand-by is much smaller.
  const changesSign =
    end !== 2 ** 8 && !wrap.mayBeReal && ((span < end / 8 && high < greatest && end - high <= peak) || twoWayName.test(name));
  const seamMax = Math.max(span / 8, end / (rests === null ? 100 : rests ? 1000 : 25));
  return hasSignBit || (span < end / 4 && (changesSign || seam <= seamMax)) ? wrap : doubt;
}

/** Finds values that have risen past the end of a signed integer, such as 32767, and go on from its negative end. */
function overflowIn({ numbers: { bands, decimals, level } }: ColumnRecipe) {
  const isAtEnds = (end: number) => level && [level.greatest, -level.least].every((size) => size <= end && size > 0.98 * end);
  const end = [2 ** 15, 2 ** 31].map((raw) => raw / 10 ** decimals).find(isAtEnds);
  const isWrapped = end !== undefined && bands.every(({ near, far }) => near >= 0 || (near < -end / 2 && near !== far));
  return isWrapped ? { test: (value: number) => value < 0, isSeamless: false, mayBeReal: true } : null;
}

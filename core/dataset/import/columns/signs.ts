/**
 * Finds the numbers of a column that bear a sign of a fault: they are physically impossible, lie alone at the edge of an integer, or are
 * negative readings that were written as unsigned integers. Known marks such as -999 are found while the file is read (summary.ts).
 */
import { say } from '../../../base/sentence.ts';
import { isFarFrom, type Level, restsAtZero } from '../../fields/placeholders.ts';
import { isAlone, isAtEdge, isImpossible, possibleRange } from '../../fields/plausibility.ts';
import { decimalOfReading } from '../../readings/readings.ts';
import { readUnit } from '../../units/spelling.ts';
import { withoutFraction } from '../../units/titles.ts';
import type { Question } from '../plan.ts';
import type { ColumnRecipe } from '../recipe.ts';
import { countIn } from './numbers.ts';
import { exact } from './precision.ts';
import type { NumberTest } from './summary.ts';

/** The doubtful numbers of a column. `isMissing` is the suggestion. */
export interface Suspects extends Pick<Question, 'topic' | 'about' | 'needsAnswer'> {
  readonly test: NumberTest;
  readonly example: ReturnType<typeof exact>;
  readonly isMissing: boolean;
}

/** If there are fewer readings than this for each impossible value, the unit may be wrong, and not the values. */
const READINGS_PER_FAULT_MIN = 4;
/** No thermometer shows more. Kelvins also measure the colour of light. */
const degreesMax: Readonly<Record<string, number>> = { Cel: 6000, '[degF]': 6000, K: 100_000 };
const BYTE_EDGES = [255, 127, -128];
/** The thermometer DS18B20 reports this after it has lost power. */
const POWER_ON_CELSIUS = 85;
/** Any pattern of bits is a real value in such a column. */
const codeName = /status|state|flags?\b|mask|word|wort|code|alarm|crc|checksum|(?<![a-z])(?:id|bits|port)(?![a-z])/i;
/** A counter really runs up to the edge of its integer, and starts again at 0. */
const counterName = /count|z(?:ä|ae)hl|seq|record|index|pulse|tick|total|energ|(?<![a-z])(?:meter|cnt|no|nr)(?![a-z])/i;

/** @param readings the numbers that the owner has declared to be real */
export function suspectsBySign(column: ColumnRecipe, readings: ReadonlySet<number>): Suspects | null {
  const { name, unit, numbers, sketch } = column;
  if (unit === null && codeName.test(name)) return null;
  const { bands } = numbers;
  const { places, unit: bare } = withoutFraction(unit ?? '');
  const { recorded } = readUnit(bare, name);
  const possible = possibleRange(name, unit);
  const range = possible && { ...possible, greatest: Math.min(possible.greatest, (degreesMax[recorded] ?? Infinity) * 10 ** places) };
  const rests = restsAtZero(name, unit);
  const wrap = rests !== false && counterName.test(name) ? null : wrapIn(column, rests);
  const isWrapped = (value: number) => wrap !== null && value > wrap.end / 2;
  // Among whole degrees, 85 is too often real.
  const marks = recorded === 'Cel' && numbers.decimals > 0 ? [...BYTE_EDGES, POWER_ON_CELSIUS] : BYTE_EDGES;

  const ends = [...bands.flatMap(({ near, far }) => [near, far]), ...sketch.ranges.flatMap((part) => part ?? [])].filter(Number.isFinite);
  const usual = ends.filter((value) => !isImpossible(value, range) && !isWrapped(value) && !isAtEdge(value) && !marks.includes(value));
  const level: Level | null = usual.length === 0 ? null : { least: Math.min(...usual), greatest: Math.max(...usual) };
  const peak = level === null ? 0 : Math.max(-level.least, level.greatest);
  // A constant, such as a setpoint, may lie at an edge by chance, and a switch may be 0 or 255.
  const isMark = (value: number) => (isAtEdge(value) ? level !== null || range !== null : marks.includes(value) && usual.some(Boolean));
  const test = (value: number) => isWrapped(value) || isImpossible(value, range) || (isAlone(value, peak) && isMark(value));
  const example = ends.find((value) => test(value) && !readings.has(value));
  if (example === undefined) return null;

  const shown = exact(decimalOfReading(example));
  const found = (about: Suspects['about'], isMissing: boolean): Suspects => {
    const topic = ['implausible', name, isMissing ? 'missing' : 'reading'] as const;
    return { test, example: shown, about, topic, isMissing, needsAnswer: !isMissing };
  };
  if (wrap !== null && isWrapped(example))
    return found(
      say`Is ${shown} in "${name}" a reading? It looks like a value below zero that was written as an unsigned integer.`,
      rests === false || wrap.isSeamless || isAtEdge(example),
    );
  if (range !== null && isImpossible(example, range)) {
    const faults = countIn(bands.filter(({ near }) => test(near)));
    const isRare = numbers.count - faults >= READINGS_PER_FAULT_MIN * faults;
    return found(
      say`Is ${shown} in "${name}" a reading? It is physically impossible, unless the unit is wrong.`,
      level !== null && (isRare || isFarFrom(example < range.least ? range.least : range.greatest, level)),
    );
  }
  // A motor that starts may reach a number as small as 255 by chance.
  const isSure = peak > 0 && (!rests || isAtEdge(example));
  const about = say`Is ${shown} in "${name}" a reading? It is far from the other values, and devices report faults with this number.`;
  return found(about, isSure);
}

/**
 * Finds the `end` of an unsigned integer, such as 6553.6 for 16 bits in tenths, if the column's values lie only just above 0 and just below
 * that end. Read as negative numbers, the high values must continue the low ones. `isSeamless` says that they leave hardly any gap.
 */
function wrapIn({ numbers: { bands, decimals } }: ColumnRecipe, rests: boolean | null) {
  const greatest = bands.at(-1)?.far ?? 0;
  // Many decimal places are the noise of floating point, and do not show the scale.
  const scales = decimals > 3 ? [1, 10, 100] : [10 ** decimals];
  const ends = scales.flatMap((scale) => [2 ** 16 / scale, 2 ** 32 / scale]);
  if (decimals === 0) ends.push(2 ** 8);
  const end = ends.find((each) => greatest < each && greatest > each / 2);
  if (end === undefined || bands.some(({ near }) => near < 0)) return null;
  const low = bands.filter(({ near }) => near <= end / 2);
  const least = low[0]?.near ?? 0;
  const peak = low.at(-1)?.far ?? 0;
  const span = peak + end - (bands[low.length]?.near ?? 0);
  const seam = least + end - greatest;
  const isWrapped = peak > 0 && span < end / 4 && seam <= Math.max(span / 8, end / (rests === false ? 25 : 100));
  return isWrapped ? { end, isSeamless: seam <= end / 1000 } : null;
}

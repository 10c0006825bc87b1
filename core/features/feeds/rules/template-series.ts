/**
 * A buyer's template lists the columns that it wants from a machine, and the owner fills each column with a series (one sensor's readings).
 * This file checks whether a series fits a column, needs a unit conversion, or needs an answer from the owner.
 * It also suggests series by their names, but only the owner makes the choice (docs/spec/feeds.md#units).
 * If a series has no stated unit, its latest value may speak for another unit than the template's, such as 170 for 0 to 110 °C.
 */
import { type Sentence, say } from '../../../base/sentence.ts';
import { type Decimal, formatDecimal, parseDecimal } from '../../../dataset/decimal.ts';
import type { Series, SeriesSummary } from '../../../dataset/readings/readings.ts';
import { FAHRENHEIT_DIFFERENCE, isGauge, plainUnit, type SeriesConversion } from '../../../dataset/readings/series-conversion.ts';
import { canMean } from '../../../dataset/readings/series-units.ts';
import { unitInSi } from '../../../dataset/table/units.ts';
import { differenceIn } from '../../../dataset/units/differences.ts';
import { unitForPeople } from '../../../dataset/units/for-people.ts';
import { isSameUnit, readUnit } from '../../../dataset/units/spelling.ts';
import { plain } from '../../../proofs/conditions/columns-asked.ts';
import { areSimilarNames } from '../../../proofs/conditions/similar-names.ts';
import { unitDoubt } from '../../../proofs/conditions/unit-doubt.ts';
import { convertReading } from '../../listings/rules/column-notes.ts';
import { contentOf, isOrdered, rangeOf, type Template, type TemplateColumn } from './template.ts';

type Stated = Pick<Series, 'name' | 'kind' | 'unit'>;

/** What the owner has said about a series. */
export interface SeriesAnswers {
  /**
   * The unit that the owner has entered.
   * It applies only if the unit reported by the source (the connection to the machine) is missing or ambiguous.
   */
  readonly unit?: string | undefined;
  readonly isDifference?: boolean | undefined;
}

/**
 * How a series fits a column. For `unsure`, the owner must state the series' `unit`.
 * For `difference`, the owner must answer `isDifference`.
 */
export type SeriesMatch =
  | { readonly fit: 'fits' | 'unsure' | 'difference' }
  | { readonly fit: 'converts'; readonly conversion: SeriesConversion }
  | { readonly fit: 'differs'; readonly why: Sentence };

export function matchSeries(column: TemplateColumn, series: Stated, { unit: given, isDifference }: SeriesAnswers = {}): SeriesMatch {
  const { name, kind, unit: stated } = series;
  if (kind !== column.kind) return differs(column, series);
  if (kind === 'text') return { fit: 'fits' };
  const known = stated
    ? matchUnit(column, name, stated, isDifference)
    : { fit: column.unit === '' ? ('fits' as const) : ('unsure' as const) };
  if (given === undefined || known.fit === 'differs') return known;

  // If a column's title suggests a temperature difference, °C can mean kelvins.
  // So ignore the title if the owner says that the series is not a difference.
  const confirms = given === column.unit || canMean(given, isDifference === false ? { ...column, title: 'temperature' } : column);
  const unit = confirms ? column.unit : readUnit(given, name).recorded;
  const canSpellUnit = (spelling: string) =>
    readUnit(spelling).meanings.length === 0 || [name, 'temperature'].some((title) => canMean(spelling, { unit, title }));
  if (stated && !canSpellUnit(stated) && readUnit(stated).recorded !== readUnit(given).recorded)
    return {
      fit: 'differs',
      why: say`The source says that "${name}" has ${contentOf({ kind, unit: stated })}, and not ${contentOf({ kind, unit: given })}.`,
    };
  if (stated && known.fit !== 'unsure') return known;
  const givenMatch = confirms ? ({ fit: 'fits' } as const) : matchUnit(column, name, given, isDifference);
  return givenMatch.fit === 'unsure' ? differs(column, { ...series, unit: given }) : givenMatch;
}

export const seriesFit = (column: TemplateColumn, series: Stated, answers?: SeriesAnswers) => matchSeries(column, series, answers).fit;

function matchUnit(column: TemplateColumn, name: string, spelling: string, isDifference: boolean | undefined): SeriesMatch {
  // A name can resolve an ambiguous unit such as `g`.
  // Use the series' name, because the buyer's column title says nothing about the owner's machine.
  const { recorded, meanings } = readUnit(spelling, name);
  if (isSameUnit(recorded, column.unit)) return { fit: 'fits' };
  const scale = readUnit(spelling, 'temperature').recorded;
  if (meanings.length > 0 && [...meanings, scale, column.unit].every(isTemperature))
    return matchTemperature(column, name, scale, isDifference);
  if (meanings.length === 1 && canConvert(recorded, column.unit)) return { fit: 'converts', conversion: { from: recorded } };
  const mayFit = canMean(spelling, { unit: column.unit, title: name }) || meanings.some((code) => canConvert(code, column.unit));
  return meanings.length === 0 || mayFit ? { fit: 'unsure' } : differs(column, { name, kind: 'number', unit: spelling });
}

const isTemperature = (unit: string) => unitInSi(plainUnit(unit)).si === 'K';

/**
 * Matches two temperature units. The conversion depends on whether the series is a temperature or a difference, so the owner is asked
 * unless that is clear. Kelvins alone never make it clear, because they are used for both.
 */
function matchTemperature({ title, unit }: TemplateColumn, name: string, from: string, answer: boolean | undefined): SeriesMatch {
  if (isSameUnit(from, unit)) return { fit: 'unsure' };
  const units = [from, unit];
  const isClear = units.every((each) => each === 'Cel' || each === '[degF]') && [name, title].every((each) => differenceIn(each) === 'no');
  const isDifference = units.includes(FAHRENHEIT_DIFFERENCE) || (answer ?? (isClear ? false : undefined));
  if (isDifference === undefined) return { fit: 'difference' };
  return { fit: 'converts', conversion: { from, ...(isDifference && { isDifference }) } };
}

/**
 * Whether a feed may convert between two units.
 * The same SI unit is not enough: N·m and J, for example, are not converted here, just as in the export of a purchase.
 */
function canConvert(from: string, to: string): boolean {
  const [fromUnit, toUnit] = [plainUnit(from), plainUnit(to)];
  if (isGauge(from) !== isGauge(to) || unitInSi(fromUnit).si !== unitInSi(toUnit).si) return false;
  return unitDoubt({ asks: '', kind: 'number', unit: toUnit, claims: [] }, { title: '', unit: fromUnit }) === null;
}

function differs(column: TemplateColumn, { name, kind, unit }: Stated): SeriesMatch {
  const found = { kind, unit: unit ?? '' };
  const what = say`The series "${name}" has ${contentOf(found, column)}, but the column "${column.title}" needs ${contentOf(column, found)}.`;
  const units = [readUnit(found.unit, name).recorded, column.unit];
  const isPressure = units.some(isGauge) && units.every((each) => unitInSi(plainUnit(each)).si === 'Pa');
  return {
    fit: 'differs',
    why: isPressure
      ? say`${what} Vouchsafe cannot convert between the two. Gauge and absolute pressure differ by the air pressure, which is unknown.`
      : what,
  };
}

/** Returns the statement that the owner must confirm for an `unsure` series. */
export function unitStatement(column: TemplateColumn, name: string): Sentence {
  return say`The series "${name}" has ${contentOf(column)}.`;
}

/** Returns the question that the owner must answer if the fit is `difference`. */
export function differenceQuestion(name: string): Sentence {
  return say`Is "${name}" a temperature, or a difference of temperatures? A temperature of 10 °C is 50 °F, but a difference of 10 °C is 18 °F.`;
}

/**
 * Suggests a series for each column by its name, and prefers one that has the column's unit.
 * A column gets no suggestion if several series are equally good, or if another column would get the same series.
 */
export function suggestedSeries<Item extends Stated>(columns: readonly TemplateColumn[], all: readonly Item[]): (Item | undefined)[] {
  return withoutRepeats(
    columns.map((column) => {
      const title = plain(column.title);
      const named = all.filter(({ name }) => plain(name) === title || plain(name.split(/[./]/).at(-1) ?? '') === title);
      const similar = named.length > 0 ? named : all.filter(({ name }) => areSimilarNames(name, column.title));
      const having = (...fits: SeriesMatch['fit'][]) => similar.filter((series) => fits.includes(seriesFit(column, series)));
      return onlyOfFirst(having('fits'), having('unsure', 'converts', 'difference'));
    }),
  );
}

/**
 * Suggests series for a new machine by analogy with an earlier machine.
 * For example, if that machine used `press1 temp`, it suggests `press2 temp` for the machine `press2`.
 * `model` has the earlier machine's series for each column. `unused` has the series that no machine has yet.
 */
export function seriesLike<Item extends Stated>(
  columns: readonly TemplateColumn[],
  model: readonly (string | null | undefined)[],
  machine: string,
  unused: readonly Item[],
): (Item | undefined)[] {
  const machineTokens = splitIntoWords(machine);
  const number = numberAtEnd(machine);
  const stemOf = (word: string) => word.replace(/\d+$/, '');
  const candidates = unused.map((series) => ({ series, words: splitIntoWords(series.name) }));
  return withoutRepeats(
    columns.map((column, index) => {
      const name = model[index];
      if (!name) return undefined;
      const before = splitIntoWords(name);
      const differingBy = (test: (word: string, old: string) => boolean) =>
        candidates.flatMap(({ series, words }) => {
          const changed = words.length === before.length ? [...words.keys()].filter((at) => words[at] !== before[at]) : [];
          const [at = 0] = changed;
          return changed.length === 1 && test(words[at] as string, before[at] as string) ? [series] : [];
        });
      const found = onlyOfFirst(
        differingBy((word) => word === machineTokens.join('')),
        // A machine on another source can use exactly the same series names.
        unused.filter((series) => series.name === name),
        differingBy((word) => machineTokens.includes(word)),
        differingBy((word, old) => number !== null && numberAtEnd(word) === number && stemOf(word) === stemOf(old)),
      );
      return found && seriesFit(column, found) !== 'differs' ? found : undefined;
    }),
  );
}

const splitIntoWords = (name: string): string[] => name.toLowerCase().match(/[\p{L}\p{N}]+/gu) ?? [];
const numberAtEnd = (name: string) => /\d+$/.exec(name)?.[0].replace(/^0+(?=\d)/, '') ?? null;

/** Takes the first list that is not empty, and returns its item if it has only one. */
function onlyOfFirst<Item>(...lists: readonly (readonly Item[])[]): Item | undefined {
  const best = lists.find(({ length }) => length > 0);
  return best?.length === 1 ? best[0] : undefined;
}

function withoutRepeats<Item>(suggested: readonly (Item | undefined)[]): (Item | undefined)[] {
  return suggested.map((series) => (suggested.indexOf(series) === suggested.lastIndexOf(series) ? series : undefined));
}

/** The units that are most often confused. The first one that fits is suggested. */
const CANDIDATES = ['°C', '°F', 'K', 'bar', 'psi', 'kPa'];

/** Some of a template's columns, with its ranges if the caller has them. */
export type AskedColumns = Pick<Template, 'columns'> & Partial<Pick<Template, 'promise'>>;

/** Returns another unit in which the latest value fits the column's range. Returns null if it fits already, or in no usual unit. */
export function likelyUnit(
  { columns, promise }: AskedColumns,
  column: TemplateColumn,
  series: Pick<SeriesSummary, 'name' | 'kind' | 'unit' | 'last'>,
): { readonly unit: string; readonly why: Sentence } | null {
  const range = promise && rangeOf({ columns, promise }, column);
  const reading = parseDecimal(series.last, '.');
  if (range === undefined || reading === null) return null;
  const { low, high } = range;
  const fits = (value: Decimal | null) => value !== null && isOrdered(low, formatDecimal(value)) && isOrdered(formatDecimal(value), high);
  if (fits(reading)) return null;

  const unit = CANDIDATES.find((candidate) => {
    const match = matchSeries(column, series, { unit: candidate, isDifference: false });
    return match.fit === 'converts' && fits(convertReading(reading, match.conversion, column.unit));
  });
  if (unit === undefined) return null;
  const why = say`The last value of "${series.name}" is ${{ decimal: formatDecimal(reading) }}, but ${{ decimal: low }} to ${{ decimal: high }} ${unitForPeople(column.unit)} is expected. The value would fit if the sensor measures in ${unit}.`;
  return { unit, why };
}

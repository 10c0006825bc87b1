/** Applies a row of factors, such as `Divisors,10,10,1`, to the numbers below it, if the owner has chosen that. */

import { say } from '../../../base/sentence.ts';
import { type Decimal, type DecimalMark, toFixedPoint } from '../../decimal.ts';
import { isFarFrom, SENTINELS } from '../../fields/placeholders.ts';
import { markOf, valueIn } from '../columns/decimal-marks.ts';
import { parseNumber, plainDecimal } from '../columns/numbers.ts';
import { numberQuestions, sentinelQuestion } from '../decisions.ts';
import { asWritten, type ImportOptions } from '../options.ts';
import type { Plan, Question, Row, RowSource } from '../plan.ts';
import { noFactors } from '../refusals.ts';
import { rewritten } from '../rows/rewritten.ts';
import { planOf } from '../rows/rows.ts';
import { factorIn, labelOf } from './header-checks.ts';
import { missingInTitles } from './titles.ts';

/** These places hold the exact quotient for divisors such as 10, 8 and 65536. */
const EXACT_PLACES = 20;

/** @throws AppError `DATASET_ANSWER_UNFIT` if the file has no row of factors */
export function withFactors(source: RowSource, { kinds: _, ...options }: ImportOptions): RowSource {
  if (options.factors === undefined || options.factors === 'ignore') return source;
  const plan = planOf(source, { ...options, ...asWritten });
  const { factorRow, dataLine } = plan.layout;
  if (factorRow === undefined) throw noFactors();
  const divided = say`The numbers are divided by the factors in line ${factorRow.line}.`;
  const decision = options.factors === 'divide' ? divided : say`The numbers are multiplied by the factors in line ${factorRow.line}.`;
  // Reading the rows adds the questions about marks for missing values.
  const questions = [...(source.questions ?? []), ...numberQuestions(plan)];
  const isGap = gapTestOf(plan, options, questions);
  return { ...rewritten(source, dataLine, [decision], () => scalerOf(plan, factorRow, options, isGap)), questions };
}

type GapTest = (text: string, column: number) => boolean;

/** Recognises marks such as -9999 before they are scaled, because -99.99 could pass for a reading. Adds a question about each mark. */
function gapTestOf(plan: Plan, { missing = [], readings = [] }: ImportOptions, questions: Question[]): GapTest {
  const declared = new Set([...missing, ...missingInTitles(plan.layout)]);
  // Positive marks are left to the usual checks, because a counter may rise through them.
  const isMark = (value: number) => SENTINELS.has(value) && value <= -999 && !readings.includes(String(value));
  const { names, sample } = plan.layout;
  const levels = names.map((_, column) => {
    const values = sample.map((cells) => valueIn(plan, cells, column)).filter((value) => !Number.isNaN(value) && !isMark(value));
    return values.length === 0 ? undefined : { least: Math.min(...values), greatest: Math.max(...values) };
  });
  const asked = new Set<number>();
  return (text, column) => {
    if (declared.has(text)) return true;
    const value = Number(text);
    const level = levels[column];
    if (!isMark(value) || (level !== undefined && !isFarFrom(value, level))) return false;
    if (!asked.has(value)) questions.push(sentinelQuestion(value));
    asked.add(value);
    return true;
  };
}

/** Returns a function that scales one row after another. A logger that restarts may write new factors, which apply from there on. */
function scalerOf(plan: Plan, factorRow: Row, options: ImportOptions, isGap: GapTest): (cells: readonly string[]) => readonly string[] {
  const apply = options.factors === 'divide' ? divide : multiply;
  const times = new Set(plan.time?.parts.map(({ column }) => column));
  const label = labelOf(factorRow.cells);
  const labelColumn = factorRow.cells.indexOf(label);
  const factorsOf = (cells: readonly string[]) => cells.map((cell, column) => (times.has(column) || cell === '1' ? null : factorIn(cell)));
  let factors = factorsOf(factorRow.cells);
  return (cells) => {
    if (label !== '' && cells[labelColumn]?.trim() === label) {
      factors = factorsOf(cells);
      return cells;
    }
    return cells.map((cell, column) => {
      const factor = factors[column];
      const text = cell.trim();
      if (!factor) return cell;
      if (isGap(text, column)) return '';
      const mark = markOf(plan, column);
      const number = parseNumber(text, mark) ?? parseNumber(text, mark === '.' ? ',' : '.');
      return number === null ? cell : `${format(apply(number.value, factor), mark)} ${number.unit}`.trim();
    });
  };
}

function multiply(value: Decimal, factor: Decimal): Decimal {
  return { digits: value.digits * factor.digits, exponent: value.exponent + factor.exponent };
}

/** A quotient that does not end, such as a third, is rounded to steps at least 100 times finer than those of the file. */
function divide(value: Decimal, divisor: Decimal): Decimal {
  const roundedPlaces = String(divisor.digits).length + 2;
  const places = EXACT_PLACES + roundedPlaces;
  const scaled = value.digits * 10n ** BigInt(places);
  const quotient = { digits: scaled / divisor.digits, exponent: value.exponent - divisor.exponent - places };
  const exponent = quotient.exponent + EXACT_PLACES;
  const rounded = scaled % divisor.digits === 0n ? null : toFixedPoint(quotient, -exponent);
  return rounded === null ? quotient : { digits: rounded.integer, exponent };
}

/** Adds a zero to three decimal places, which could otherwise be taken for a group of thousands. */
function format(value: Decimal, mark: DecimalMark): string {
  return plainDecimal(value)
    .replace(/\.\d{3}$/, '$&0')
    .replace('.', mark);
}

/**
 * Applies the quality columns of an imported file to its rows, and counts each quality code. A quality column says whether the values in
 * other columns, its *targets*, can be trusted. A value with a bad code is emptied, which makes it a *gap*. With a doubtful code, the value
 * is emptied only if it is a placeholder, such as a 0 far from its series' *level*, the range of the other values.
 */

import { isPlaceholder, type Level, looksLikePlaceholder, restsAtZero } from '../../fields/placeholders.ts';
import { isMissingMark } from '../columns/cell-class.ts';
import { valueIn } from '../columns/decimal-marks.ts';
import { codeIn, verdictOf } from '../columns/quality.ts';
import { labelIn, SERIES_MAX } from '../columns/series.ts';
import { ownText } from '../formats/records.ts';
import type { CodeTally, DoubtedValue, Plan, QualityColumn } from '../plan.ts';

const CODES_MAX = 1000;
const ZERO = /^\s*0([.,]0*)?\s*$/;

/** Returns the machine or sensor that a row belongs to, or an empty text if the table has only one. */
export const labelOf = ({ series }: Plan, cells: readonly string[]): string => (series === null ? '' : labelIn(cells, series));

export class Gaps {
  readonly tallies: CodeTally[] = [];
  /** The distinct values that may be placeholders, depending on the level of their series. */
  readonly doubted = new Map<string, DoubtedValue>();
  /** The levels of the rows that were passed to {@link survey}. */
  readonly levels = new Map<string, Level>();
  readonly #plan: Plan;
  readonly #columns: readonly { readonly quality: QualityColumn; readonly codes: Map<string, CodeTally> }[];
  readonly #targets: readonly number[];

  constructor(plan: Plan) {
    this.#plan = plan;
    this.#columns = plan.qualities.map((quality) => ({ quality, codes: new Map() }));
    this.#targets = [...new Set(plan.qualities.flatMap(({ scheme, targets }) => (scheme === 'data' ? [] : targets)))];
  }

  /**
   * Returns the row with its bad values emptied.
   * For each value that is kept although its code is not good, `inDoubt` receives the column and the code.
   */
  apply(cells: readonly string[], inDoubt?: Map<number, string>): readonly string[] {
    let changed: string[] | undefined;
    for (const { quality, codes } of this.#columns) {
      const code = codeIn(cells[quality.column]);
      const tally = codes.get(code) ?? this.#begin(quality, codes, code);
      const first = cells[quality.targets[0] as number];
      // The counts are used to find the code that normal readings have. So do not count a code whose value is empty.
      if (quality.targets.length > 1 || first) tally.rows++;
      if (code === '0' && first && ZERO.test(first)) tally.zeros++;
      const { verdict } = tally;
      // A value with an alarm or a state as its code is a real reading, but must not count towards the normal level.
      if (inDoubt !== undefined && verdict === null && describesValueQuality(quality) && code !== '' && code !== quality.usual)
        for (const target of quality.targets) inDoubt.set(target, code);
      if (verdict === null || verdict === 'good') continue;
      for (const target of quality.targets) {
        const cell = (changed ?? cells)[target]?.trim();
        if (!cell || isMissingMark(cell)) continue;
        tally.values++;
        if (verdict === 'unclear' && code === quality.usual) continue;
        if (verdict !== 'bad' && !this.#isPlaceholder(cells, target, tally.code, verdict)) {
          inDoubt?.set(target, code);
          continue;
        }
        tally.gaps++;
        changed ??= [...cells];
        changed[target] = '';
      }
    }
    return changed ?? cells;
  }

  /**
   * Adds a row to {@link levels}.
   * Each code that is not good gets its own level, so a row with an unknown code does not affect how rows with other codes are judged.
   */
  survey(rawCells: readonly string[]): void {
    const inDoubt = new Map<number, string>();
    const cells = this.apply(rawCells, inDoubt);
    const label = labelOf(this.#plan, cells);
    for (const target of this.#targets) {
      const value = valueIn(this.#plan, cells, target);
      const code = inDoubt.get(target);
      if (Number.isNaN(value) || (looksLikePlaceholder(value) && (code !== undefined || Math.abs(value) > 1))) continue;
      const series = `${target} ${label}\n${code ?? ''}`;
      const level = this.levels.get(series);
      if (level !== undefined) {
        level.least = Math.min(level.least, value);
        level.greatest = Math.max(level.greatest, value);
      } else if (this.levels.size < 10 * SERIES_MAX) this.levels.set(ownText(series), { least: value, greatest: value });
    }
  }

  #isPlaceholder(cells: readonly string[], target: number, code: string, verdict: DoubtedValue['verdict']): boolean {
    const { layout, series: columns, levels } = this.#plan;
    const value = valueIn(this.#plan, cells, target);
    if (!Number.isNaN(value) && !looksLikePlaceholder(value)) return false;
    const label = labelOf(this.#plan, cells);
    const key = `${value} ${target} ${label}\n${code}`;
    const known = this.doubted.get(key);
    if (known !== undefined) return known.isGap;
    const unit = (columns?.value === target && cells[columns.unit]) || (layout.units[target] ?? null);
    const rests = restsAtZero(`${columns?.values === undefined ? label : ''} ${layout.names[target]}`, unit);
    const doubted = { series: ownText(`${target} ${label}\n`), code, value, verdict, rests };
    const isGap = isGapAt(doubted, levels);
    if (this.doubted.size < 10 * SERIES_MAX) this.doubted.set(ownText(key), { ...doubted, isGap });
    return isGap;
  }

  #begin(quality: QualityColumn, codes: Map<string, CodeTally>, code: string): CodeTally {
    const verdict = verdictOf(quality, code);
    // After `CODES_MAX` distinct codes, further codes share one tally for each verdict (good, bad and so on).
    const key = codes.size < CODES_MAX ? ownText(code) : ` ${verdict}`;
    const known = codes.get(key);
    if (known !== undefined) return known;
    const tally = { column: quality.column, code: ownText(code), verdict, rows: 0, zeros: 0, values: 0, gaps: 0 };
    codes.set(key, tally);
    this.tallies.push(tally);
    return tally;
  }
}

function describesValueQuality({ scheme, role, isBesideValue }: QualityColumn): boolean {
  return scheme !== 'data' && role !== 'state' && (isBesideValue || role === 'quality');
}

/**
 * Decides whether a doubtful value counts as missing. A text in a series of numbers does.
 * A 0 is a real reading if the other values with its code come close to it, as when a temperature really drops.
 */
export function isGapAt({ series, code, value, verdict, rests }: Omit<DoubtedValue, 'isGap'>, levels: Plan['levels']): boolean {
  const good = levels?.get(series);
  const own = levels?.get(series + code);
  if (Number.isNaN(value)) return good !== undefined;
  if (own === undefined) return isPlaceholder(value, verdict, good, rests);
  const all = { least: Math.min(own.least, good?.least ?? own.least), greatest: Math.max(own.greatest, good?.greatest ?? own.greatest) };
  const comesNear = Math.min(Math.abs(own.least - value), Math.abs(own.greatest - value)) * 2 < Math.abs((good?.least ?? value) - value);
  return !comesNear && isPlaceholder(value, verdict, all, rests);
}

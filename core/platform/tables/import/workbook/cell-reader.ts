/**
 * Converts a cell of an Excel workbook to text, for an import. A number is read as its cell format shows it, for example as a percentage or
 * a date, but without the format's rounding. Anything that may surprise the user is reported in `SheetNotes`.
 */
import { format as formatNumber } from 'numfmt';
import { DAY_MS } from '../../../../base/durations.ts';
import { say } from '../../../../base/sentence.ts';
import { formatDecimal, parseDecimal } from '../../../../dataset/decimal.ts';
import { isMissingMark } from '../../../../dataset/import/columns/cell-class.ts';
import type { ImportOptions } from '../../../../dataset/import/options.ts';
import { ask } from '../../../../dataset/import/plan.ts';
import { type NumberMark, withMark } from '../typed-numbers.ts';
import { damaged } from './archive.ts';
import { isTrue, unescaped, type Workbook } from './book.ts';
import { type CellFormat, general, type NumberFormat, type TimeFormat } from './number-formats.ts';
import { addressOf, type Cell, type SheetNotes } from './sheet.ts';

/** Excel's precision, in significant digits. Further digits of a fraction are noise from binary arithmetic. */
const DIGITS = 15;
/**
 * Excel stores times as fractions of days, which causes tiny rounding errors.
 * If a time is further than this from a whole millisecond, it really is more precise, and we tell the user that we round it.
 */
const NOISE_MS = 0.05;

export interface CellSettings extends Pick<ImportOptions, 'cellValues'> {
  readonly mark: NumberMark;
  /** Whether the program that wrote the workbook stored 0 as the result of each formula, instead of calculating it. */
  readonly hasZeroResults: boolean;
}

export function cellReader(book: Workbook, { mark, cellValues, hasZeroResults }: CellSettings, notes: SheetNotes): (cell: Cell) => string {
  function cellText(cell: Cell): string {
    const { type, value, hasFormula } = cell;
    if (type === 'str' || type === 'inlineStr') return unescaped(value);
    if (hasFormula && (value === '' || (value === '0' && type === 'n' && hasZeroResults))) {
      notes.once(
        'formula',
        () =>
          say`The workbook stores no result for the formula in cell ${addressOf(cell)}. Such cells count as missing. To get their values, let a spreadsheet program calculate the workbook and save it.`,
      );
      return '';
    }
    if (value === '') return '';
    if (type === 's') return book.texts[Number(value)] ?? damaged(`the text of cell ${addressOf(cell)} is missing`);
    if (type === 'b') return isTrue(value.toLowerCase()) ? 'TRUE' : 'FALSE';
    if (type === 'e') {
      notes.once('error', () => say`Cell ${addressOf(cell)} holds the error ${value}. Cells with errors count as missing.`);
      return isMissingMark(value) ? value : '#N/A';
    }
    const format = book.formatOf(cell.style);
    if (type === 'd') return isoText(cell, format);
    const isAsStored = format === general && mark === '.' && value.length <= DIGITS;
    if (isAsStored || !Number.isFinite(Number(value))) return value;
    return format.kind === 'number' ? numberText(cell, format) : daysText(cell, Number(value), format);
  }

  function numberText(cell: Cell, format: NumberFormat): string {
    const { value } = cell;
    const stored = value.length > DIGITS && !/^-?\d+$/.test(value) ? String(Number(Number(value).toPrecision(DIGITS))) : value;
    if (format === general || mark === null) return withMark(stored, mark);
    const { power, unit, label, pattern } = format;
    if (pattern !== null && /^\d{1,15}$/.test(stored)) return formatNumber(pattern, Number(stored)).trim();
    const decimal = power === 0 ? null : parseDecimal(stored, '.');
    const number = decimal === null ? stored : formatDecimal({ ...decimal, exponent: decimal.exponent + power });
    const shown = withMark(number, mark) + (unit === '' ? '' : ` ${unit}`);
    const usesStoredValue = power < 0 && cellValues === 'stored';
    if (label !== '')
      notes.once(
        `label ${label}`,
        () => say`Cell ${addressOf(cell)} shows "${label}" with its number. This is not a known unit, so only the number is read.`,
      );
    // Tell the user that the format scales the number.
    // We wait for a cell whose stored and shown numbers differ, because a zero would be a useless example.
    if (power !== 0 && number !== stored) {
      const example = () => say`Cell ${addressOf(cell)} stores ${withMark(stored, mark)}, and its format shows this as ${shown}.`;
      notes.once(`scale ${power} ${unit}`, () =>
        usesStoredValue ? say`${example()} Such cells are read as stored.` : say`${example()} Such cells are read as shown.`,
      );
      // The format shows thousands or millions without a unit, and the column's title may refer to either number.
      if (power < 0 && unit === '' && cellValues === undefined && notes.questions.every(({ topic }) => topic[0] !== 'scale')) {
        const topic = ['scale', addressOf(cell), withMark(stored, mark), shown] as const;
        const about = say`${example()} How should such numbers be read?`;
        notes.questions.push(ask(topic, about, [say`as shown`, say`as stored`], [{ cellValues: 'shown' }, { cellValues: 'stored' }]));
      }
    }
    return usesStoredValue ? withMark(stored, mark) : shown;
  }

  function isoText(cell: Cell, format: CellFormat): string {
    const found = daysIn(cell.value, book.countsFrom1904);
    if (found === null || Number.isNaN(found.days)) return cell.value;
    return daysText(cell, found.days, format.kind === 'number' ? { kind: found.kind, zone: '' } : format);
  }

  function daysText(cell: Cell, days: number, format: TimeFormat): string {
    const ms = Math.round(days * DAY_MS);
    if (Math.abs(days * DAY_MS - ms) > NOISE_MS)
      notes.once(
        'precision',
        () => say`Times are rounded to milliseconds, as Excel shows them. Cell ${addressOf(cell)} stores a finer time.`,
      );
    if (format.kind !== 'elapsed') return timeText(days, format, book.countsFrom1904) ?? withMark(cell.value, mark);
    notes.once('elapsed', () => say`Cell ${addressOf(cell)} holds a duration. Durations are read in seconds.`);
    return withMark(`${ms / 1000} s`, mark);
  }
  return cellText;
}

/** The number of days to the start of 1970, from Excel's day 0 (1899-12-30) and from the start of 1904. */
const DAYS_FROM_1900 = 25_569;
const DAYS_FROM_1904 = 24_107;
/** Excel counts a 29 February 1900, which did not exist. */
const FALSE_LEAP_DAY = 60;
/** Below this number of days, a cell that shows only a time of day holds a sum of hours and not a date. */
const CLOCK_DAYS_MAX = 366;

/**
 * Converts the times of a workbook to text. A workbook stores a time as a number of days, or rarely in ISO 8601.
 * Returns null if `days` is beyond all dates.
 */
function timeText(days: number, { kind, zone }: TimeFormat, countsFrom1904: boolean): string | null {
  const ms = Math.round(days * DAY_MS);
  const day = Math.floor(ms / DAY_MS);
  if (kind === 'clock' ? Math.abs(day) < CLOCK_DAYS_MAX : day === 0 && kind === 'date and clock') return clockText(ms) + zone;
  const hasLeapError = !countsFrom1904 && day >= 0 && day <= FALSE_LEAP_DAY;
  // Day 0 and the false leap day are not real dates, so we write them as Excel shows them. A formula gives day 0 for an empty cell.
  if (hasLeapError && day === 0) return ms === 0 ? '1900-01-00' : clockText(ms);
  if (hasLeapError && day === FALSE_LEAP_DAY) return '1900-02-29';
  const time = new Date(ms + ((hasLeapError ? 1 : 0) - (countsFrom1904 ? DAYS_FROM_1904 : DAYS_FROM_1900)) * DAY_MS);
  const year = time.getUTCFullYear();
  if (!(year > 0 && year <= 9999)) return null;
  const date = time.toISOString().slice(0, 10);
  return ms === day * DAY_MS && zone === '' ? date : `${date} ${clockText(ms - day * DAY_MS)}${zone}`;
}

function clockText(ms: number): string {
  if (ms < 0) return `-${clockText(-ms)}`;
  const two = (value: number) => String(Math.floor(value)).padStart(2, '0');
  const fraction = ms % 1000 === 0 ? '' : `.${String(ms % 1000).padStart(3, '0')}`;
  return `${two(ms / 3_600_000)}:${two((ms / 60_000) % 60)}:${two((ms / 1000) % 60)}${fraction}`;
}

/**
 * Converts a date, a time of day or a duration in ISO 8601 to days, and says which of the three it is.
 * Returns null for a date with a zone, and for other texts. Those need no conversion.
 */
function daysIn(iso: string, countsFrom1904: boolean): { readonly days: number; readonly kind: TimeFormat['kind'] } | null {
  const inDays = (hours = '0', minutes = '0', seconds = '0') => (Number(hours) * 3600 + Number(minutes) * 60 + Number(seconds)) / 86_400;
  const duration = /^(-?)P(?:(\d+)D)?(?:T(?:(\d+)H)?(?:(\d+)M)?(?:([\d.]+)S)?)?$/.exec(iso);
  if (duration !== null)
    return { kind: 'elapsed', days: (duration[1] ? -1 : 1) * (Number(duration[2] ?? 0) + inDays(...duration.slice(3))) };
  const [all, date, hours, minutes, seconds, zone] = /^(\d{4}-\d\d-\d\d)?T?(?:(\d\d):(\d\d)(?::([\d.]+))?)?(Z)?$/.exec(iso) ?? [];
  // Writers put a time of day on one of Excel's first days.
  if (all && (date === undefined || /^1899-12-3/.test(date))) return { kind: 'clock', days: inDays(hours, minutes, seconds) };
  if (date === undefined || zone !== undefined) return null;
  const day = Date.parse(date) / DAY_MS + (countsFrom1904 ? DAYS_FROM_1904 : DAYS_FROM_1900);
  return { kind: 'date', days: day - (!countsFrom1904 && day > 0 && day <= FALSE_LEAP_DAY ? 1 : 0) + inDays(hours, minutes, seconds) };
}

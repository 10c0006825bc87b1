/** What somebody says of a file: what no program can know from it, and what is read in another way than found. */
import { z } from 'zod';
import { rangeOf } from './range.ts';
import { TimeScanner } from './times.ts';
import { Zone } from './zones.ts';

export const encodings = [
  'utf-8',
  'utf-16le',
  'utf-16be',
  'windows-1252',
  'latin1',
  'windows-1250',
  'windows-1251',
  'shift_jis',
  'gbk',
] as const;
export const dateOrders = ['day-first', 'month-first', 'year-first'] as const;

const text = z.string().max(1000);
const texts = z.array(text).max(1000).readonly();

/** Everything that is left out is found in the file, or guessed. A column is called by its name or its number. */
export const readingAnswers = z.strictObject({
  encoding: z.enum(encodings).exactOptional(),
  /** A space stands for aligned columns. */
  delimiter: z
    .string()
    .regex(/^[^"\r\n]$/)
    .exactOptional(),
  sheet: text.exactOptional(),
  range: text.refine((range) => rangeOf(range) !== null).exactOptional(),
  /** Which of several tables below each other, from 1. */
  table: z.int().min(1).exactOptional(),
  /** 0: the file has no such line. */
  headerLine: z.int().min(0).exactOptional(),
  unitsLine: z.int().min(0).exactOptional(),
  /** The columns that make the time of a row. Empty: rows have no time. */
  time: texts.exactOptional(),
  /** The time from which a column counts. */
  start: text.refine((start) => /^\d{4}-/.test(start) && new TimeScanner().date(start, 'year-first')).exactOptional(),
  /** The columns that name the sensor of a row. Empty: the table is not long. */
  sensor: texts.exactOptional(),
  /** The column with the values of a long table. */
  value: text.exactOptional(),
  /** By columns or sensors. */
  kinds: z.record(text, z.enum(['number', 'text'])).exactOptional(),
  dateOrder: z.enum(dateOrders).exactOptional(),
  decimalMark: z.enum(['.', ',']).exactOptional(),
  /** Words and numbers that would count as missing, and do not. */
  readings: texts.exactOptional(),
  /** Words and numbers that count as missing where they stand among numbers. */
  missing: texts.exactOptional(),
  /** The clock that wrote times without a zone: `Europe/Berlin`, `+01:00` or `UTC`. */
  zone: text.refine((zone) => Zone.named(zone) !== null).exactOptional(),
  /** Which hour it is, where one exists twice and the file has it once. */
  repeatedHour: z.enum(['summer', 'standard']).exactOptional(),
});
export type ReadingAnswers = Readonly<z.infer<typeof readingAnswers>>;

/** The answers that say where the table stands. With others, the file has other columns. */
export const placeAnswers = ['encoding', 'delimiter', 'sheet', 'range', 'table', 'headerLine'] as const;

/** Both together; the later one counts. */
export function withAnswer(known: ReadingAnswers, { readings = [], missing = [], kinds, ...others }: ReadingAnswers): ReadingAnswers {
  const unsaid = (words: readonly string[] = []) => words.filter((word) => !readings.includes(word) && !missing.includes(word));
  return {
    ...known,
    ...others,
    ...(kinds === undefined ? {} : { kinds: { ...known.kinds, ...kinds } }),
    readings: [...unsaid(known.readings), ...readings],
    missing: [...unsaid(known.missing), ...missing],
  };
}

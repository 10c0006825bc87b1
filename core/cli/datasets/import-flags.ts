/** Parses the options that say how to read an imported file, such as its delimiter. Also describes how the file was read. */
import { english } from '../../base/sentence.ts';
import { clocks, dateOrders, encodings, type ImportOptions, importOptionsSchema } from '../../dataset/import/options.ts';
import type { ResponseOf } from '../../platform/operations/table.ts';
import { argumentInvalid, startArgument, wholeNumber, zoneArgument } from '../input/arguments.ts';
import { shellWord } from '../output/command-hints.ts';
import { warn } from '../output/output.ts';

type ListFlag =
  | 'reading'
  | 'missing'
  | 'time'
  | 'sensor'
  | 'split'
  | 'quality'
  | 'code'
  | 'kind'
  | 'unit'
  | 'rename'
  | 'match'
  | 'outliers'
  | 'shortRows';
/** The options whose flags have other names, or take no text. */
type OtherOption = ListFlag | 'codes' | 'kinds' | 'units' | 'names' | 'matches' | 'readings' | 'dateOrder' | 'skipDamaged';
type TextFlag = Exclude<FlagName, OtherOption> | 'dates';
export type ImportFlags = Readonly<Partial<Record<TextFlag, string> & Record<ListFlag, readonly string[]> & { skipDamaged: true }>>;

type FlagName = Exclude<keyof ImportOptions, 'defaultsToUtc' | 'needsStart' | 'decided' | 'explicit' | 'isEachFileSensor'>;

const usageMessages: Readonly<Record<FlagName, string>> = {
  encoding: `--encoding takes ${encodings.join(', ')}`,
  delimiter: '--delimiter takes one character, tab or space',
  sheet: '--sheet takes the name or number of a sheet',
  range: '--range takes cells such as B3:F200 or B3:F, or lines such as 3:200',
  table: '--table takes a number of at least 1, all or none',
  sideBySide: '--side-by-side takes a number of at least 1, all or none',
  cellValues: '--cell-values takes shown or stored',
  factors: '--factors takes divide, multiply or ignore',
  headerLine: '--header-line takes the number of a line, or none',
  unitsLine: '--units-line takes the number of a line, or none',
  dataLine: '--data-line takes the number of a line',
  shiftNames: '--shift-names takes a whole number from -9 to 9',
  skipDamaged: '--skip-damaged takes no value',
  shortRows: '--short-rows takes columns, last or skip',
  offsetColumn: '--offset-column takes a column',
  time: '--time takes columns, or none',
  start: '--start takes a time such as 2026-01-30T08:00:00',
  interval: '--interval takes a length of time such as 10ms, 0.5s or 15min, or a rate such as 50Hz',
  timePattern: '--time-pattern takes a date, a time of day or both, made of YYYY, YY, MM, MMM, DD, HH, mm, ss, SSS, fff, AM and Z, or unix',
  sensor: '--sensor takes columns, or none',
  value: '--value takes a column',
  split: '--split takes columns, or none',
  quality: '--quality takes columns, or none',
  codes: '--code takes CODE=good, CODE=bad or CODE=placeholder',
  overlap: '--overlap takes sensors, correction or keep',
  burst: '--burst takes a number of at least 1',
  kinds: '--kind takes COLUMN=number or COLUMN=text',
  units: '--unit takes COLUMN=UNIT',
  names: '--rename takes COLUMN=NAME',
  matches: '--match takes NEW=OLD',
  outliers: '--outliers takes COLUMN=missing or COLUMN=reading',
  dateOrder: `--dates takes ${dateOrders.join(', ')}`,
  clock: `--clock takes ${clocks.join(', ')}`,
  decimalMark: '--decimal-mark takes . or , or both',
  readings: '--reading takes up to 1000 short texts',
  missing: '--missing takes up to 1000 short texts',
  zone: '--zone takes a name such as Europe/Berlin, an offset such as +01:00, or UTC',
  repeatedHour: '--repeated-hour takes summer or standard',
};

export function parseImportOptions(options: ImportFlags): ImportOptions {
  const number = (text: string | undefined, option: string) => (text === 'none' ? 0 : text && wholeNumber(text, option));
  const table = (text: string | undefined, option: string) => (text === 'all' || text === 'none' ? text : number(text, option));
  const columns = (names?: readonly string[]) => (names?.join() === 'none' ? [] : names);
  const given = {
    ...options,
    encoding: options.encoding?.toLowerCase(),
    delimiter: options.delimiter?.replace(/^(tab|\\t)$/, '\t').replace(/^space$/, ' '),
    table: table(options.table, '--table'),
    sideBySide: table(options.sideBySide, '--side-by-side'),
    headerLine: number(options.headerLine, '--header-line'),
    unitsLine: number(options.unitsLine, '--units-line'),
    dataLine: number(options.dataLine, '--data-line'),
    shiftNames: options.shiftNames && Number(options.shiftNames),
    start: undefined,
    zone: options.zone === undefined ? undefined : zoneArgument(options.zone, '--zone').name,
    shortRows: /^(last|skip)$/.test(options.shortRows?.join() ?? '') ? options.shortRows?.[0] : options.shortRows,
    time: columns(options.time),
    sensor: columns(options.sensor),
    split: columns(options.split),
    quality: columns(options.quality),
    codes: byColumn(options.code, (verdict) => verdict),
    burst: number(options.burst, '--burst'),
    kinds: byColumn(options.kind, (kind) => kind),
    units: byColumn(options.unit, (unit) => ({ unit })),
    names: byColumn(options.rename, (name) => name),
    matches: byColumn(options.match, (heading) => heading),
    outliers: byColumn(options.outliers, (choice) => choice),
    dateOrder: options.dates,
    readings: options.reading,
  };
  const read = importOptionsSchema.safeParse(
    Object.fromEntries(Object.entries(given).filter(([name, value]) => name in usageMessages && value !== undefined)),
  );
  if (!read.success) throw argumentInvalid(usageMessages[read.error.issues[0]?.path[0] as FlagName]);
  return options.start === undefined ? read.data : { ...read.data, start: startArgument(options.start, read.data) };
}

/** Warns if an option such as `--unit COLUMN=UNIT` gives different values to one column. */
export function warnOfRepeatedColumns(flags: ImportFlags): void {
  for (const name of ['code', 'kind', 'unit', 'rename', 'match', 'outliers'] as const)
    for (const [column, { length }] of Map.groupBy(new Set(flags[name]), (pair) => pair.slice(0, pair.lastIndexOf('='))))
      if (length > 1) warn(`An earlier --${name} for "${column}" has no effect: only the last one counts.`);
}

/** Parses the values of an option such as `--unit COLUMN=UNIT`. A value without a column stays undefined, which the schema refuses. */
function byColumn(pairs: readonly string[] = [], optionOf: (text: string) => unknown): Record<string, unknown> | undefined {
  const entries = pairs.map((pair) => pair.split(/(?<=.)=(?=[^=]*$)/s) as [string, string?]);
  return pairs.length === 0
    ? undefined
    : Object.fromEntries(entries.map(([column, text]) => [column, text === undefined ? text : optionOf(text)]));
}

const OPTION_LINES_MAX = 8;

type Report = Pick<ResponseOf<'dataset.import'>['report'], 'decisions' | 'questions' | 'losses'>;

/** Returns lines that describe how the file was parsed. An assumption that needs no answer is a note. */
export function readingLines({ decisions, questions, losses }: Report): readonly string[] {
  return [
    ...decisions.map((decision) => `- ${english(decision)}`),
    ...questions.flatMap((question) => [
      `${question.needsAnswer ? '?' : '-'} ${english(question.about)} Assumed: ${english(question.suggested)}.`,
      ...optionLines(question),
    ]),
    ...losses.map((loss) => `! ${english(loss)}`),
  ];
}

/** Spells out the options that answer a question. A long list of choices shows only its first options. */
function optionLines({ choices, answers }: Report['questions'][number]): readonly string[] {
  // Only questions about the time zone have no fixed answers.
  if (answers.length === 0) return [`    ${usageMessages.zone}`];
  return answers.slice(0, OPTION_LINES_MAX).flatMap((answer, index) => {
    const flags = flagsOf(answer);
    return flags === '' ? [] : [`    ${english(choices[index] ?? '')}: ${flags}`];
  });
}

/** Writes options as the user would type them. */
export function flagsOf(options: ImportOptions): string {
  return (Object.keys(usageMessages) as FlagName[]).flatMap((name) => formatFlags(name, options)).join(' ');
}

/** Writes one option of an answer as the user would type it. */
function formatFlags(name: FlagName, answer: ImportOptions): readonly string[] {
  const value = answer[name];
  if (value === undefined) return [];
  const [flag] = usageMessages[name].split(' ');
  // A value that begins with a hyphen would look like another flag.
  const withValue = (text: string) => `${flag}${text.startsWith('-') ? '=' : ' '}${shellWord(text)}`;
  if (typeof value === 'boolean') return value ? [`${flag}`] : [];
  if (typeof value !== 'object') return [withValue(value === 0 && name !== 'shiftNames' ? 'none' : String(value).replace(/^\t$/, 'tab'))];
  if (!Array.isArray(value))
    return Object.entries(value).map(([key, choice]) => withValue(`${key}=${typeof choice === 'object' ? choice.unit : choice}`));
  return value.some((text) => text.startsWith('-')) ? value.map(withValue) : [`${flag} ${value.map(shellWord).join(' ') || 'none'}`];
}

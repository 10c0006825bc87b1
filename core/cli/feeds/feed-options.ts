/**
 * Parses and validates the options of `vouchsafe feed add` and `feed change`. A *feed* sells a machine's readings period by period, such as
 * hourly, with one column per sensor *series*. Its *promises* are conditions that each period must meet, such as a range of values. A
 * buyer's *template* can fix the columns, period and promises.
 */

import { Option } from 'commander';
import { DAY_SECONDS } from '../../base/durations.ts';
import { type FeedSetting, gapWaitSetting, mapFeedSettings, settingText, WAIT_SECONDS_MAX } from '../../base/feed-settings.ts';
import { type Licence, licences } from '../../base/licences.ts';
import { say } from '../../base/sentence.ts';
import { takes } from '../../dataset/table/cut-choice.ts';
import { intervalUnits } from '../../dataset/table/intervals.ts';
import { type ColumnChoice, type FeedChoice, settingsForTemplate, templateChoice } from '../../features/feeds/operations/feeds.ts';
import { withDefaultTitles } from '../../features/feeds/rules/readable-titles.ts';
import { readTemplate } from '../../features/feeds/rules/template.ts';
import type { Call } from '../../platform/member/work/member-context.ts';
import { textFile } from '../../platform/system/text-file.ts';
import { parseInterval } from '../datasets/cut-action.ts';
import type { HomeOptions } from '../homes/unlock.ts';
import { argumentInvalid, fromArgument, numberArgument, parseCoins, wholeNumber, zoneArgument } from '../input/arguments.ts';
import type { FurtherOptions } from '../requests/condition-options.ts';
import { type HoursOptions, hoursOf } from './hours-options.ts';

export interface TestOptions extends FurtherOptions {
  readonly test?: readonly string[];
  readonly whileAbove?: readonly string[];
  readonly dropTests?: readonly string[];
}

interface PromiseOptions extends HomeOptions, HoursOptions, TestOptions {
  readonly description?: string;
  readonly keywords?: string[];
  readonly licence?: Licence;
  readonly termsFile?: string;
  readonly unit?: readonly string[];
  readonly difference?: readonly string[];
  readonly columnTake?: readonly string[];
  readonly between?: readonly string[];
  readonly minRows?: string;
  /** False removes the promise. */
  readonly coverage?: string | false;
  readonly maxGap?: string | false;
}

export interface ChangeOptions extends PromiseOptions, Partial<Record<'price' | 'name' | 'template' | 'gapWait', string>> {
  readonly addColumns?: readonly string[];
  readonly dropRange?: string[];
  readonly publicConditions?: boolean;
  readonly terms: boolean;
}

export interface AddOptions extends PromiseOptions, Partial<Record<TextOption, string>> {
  readonly source: string;
  readonly columns?: readonly string[];
  readonly without?: readonly string[];
  readonly listed?: boolean;
  readonly yes?: boolean;
  readonly checkOnDelivery?: boolean;
  readonly askMe?: boolean;
  readonly unlisted?: boolean;
  readonly proveAll?: boolean;
  readonly chart?: boolean;
  readonly chartLater?: boolean;
  readonly pseudonym: string;
  readonly dryRun?: boolean;
}
type TextOption = 'template' | 'period' | 'price' | 'every' | 'take' | 'from' | 'recordWithin';

const parseIfGiven = <Value>(text: string | undefined, read: (text: string) => Value) => (text === undefined ? undefined : read(text));

const templateFile = async (path: string) => readTemplate(await textFile(path, say`the template`));

/** Parses the settings of a new feed, except for its columns. Parsing those needs the source's list of series (see `parseColumns`). */
export async function parseFeedChoice(name: string, options: AddOptions): Promise<Omit<FeedChoice, 'columns'>> {
  if (options.template === undefined) return ownChoice(name, options, durationArgument(options.period ?? '', '--period'));
  if (options.zone !== undefined && (options.hours ?? options.daysOff ?? options.from) === undefined)
    throw argumentInvalid('--zone needs --hours. The template sets the zone of the periods');
  const template = await templateFile(options.template);
  const own = await ownChoice(name, { ...options, unlisted: !options.listed }, template.cadence.periodSeconds);
  return { ...own, ...templateChoice(template), ...settingsForTemplate(template, own) };
}

async function ownChoice(name: string, options: AddOptions, periodSeconds: number): Promise<Omit<FeedChoice, 'columns'>> {
  const zone = parseIfGiven(options.zone, (text) => zoneArgument(text, '--zone'));
  const promises = await parsePromises(options);
  const hours = hoursOf(options, null);
  return {
    name,
    source: options.source,
    ...promises,
    price: String(parseCoins(options.price ?? '0', '--price')),
    periodSeconds,
    zone: hours === null || periodSeconds === DAY_SECONDS ? zone?.name : undefined,
    hours,
    every: parseInterval(options),
    fromMs: fromArgument(options.from, zone),
    between: promises.between ?? [],
    checkOnDelivery: options.proveAll ? false : options.checkOnDelivery,
    chart: options.chart ?? options.chartLater,
    recordWithinSeconds: parseRecordWithin(options),
    ...parseSettings(options),
    admits: options.unlisted ? 'link' : options.askMe ? 'approved' : 'all',
    needsApproval: options.askMe,
    pseudonymIndex: wholeNumber(options.pseudonym, '--pseudonym'),
  };
}

/** Parses the changes to a feed, except for added columns. Parsing those needs the source's list of series (see `parseColumns`). */
export async function parseFeedChange(options: ChangeOptions) {
  return {
    ...(await parsePromises(options)),
    ...(options.terms ? {} : { terms: null }),
    price: parseIfGiven(options.price, (text) => String(parseCoins(text, '--price'))),
    dropRanges: options.dropRange,
    newName: parseIfGiven(options.name, nameArgument),
    template: await parseIfGiven(options.template, templateFile),
    gapWaitSeconds: parseIfGiven(options.gapWait, (text) => parseSetting(gapWaitSetting, text)),
    ...parseSettings(options),
  };
}

export function parseRecordWithin({ recordWithin }: { readonly recordWithin?: string }): number | undefined {
  return parseIfGiven(recordWithin, (text) => durationArgument(text, '--record-within'));
}

export function nameArgument(text: string): string {
  if (text.trim() === '' || text.length > 80) throw argumentInvalid('a name must have 1 to 80 characters');
  return text;
}

function parseSettings(options: object) {
  const texts: Record<string, string | undefined> = { ...options };
  return mapFeedSettings((setting) => parseIfGiven(texts[new Option(setting.flag).attributeName()], (text) => parseSetting(setting, text)));
}

function parseSetting(setting: FeedSetting, text: string): number {
  const { flag, unit, least, most = WAIT_SECONDS_MAX } = setting;
  if (unit !== 'seconds') return wholeNumber(text, flag, least, setting.most);
  const seconds = durationArgument(text, flag);
  if (seconds >= least && seconds <= most) return seconds;
  throw argumentInvalid(`${flag} takes a length from ${settingText(setting, least)} to ${settingText(setting, most)}, not "${text}"`);
}

async function parsePromises({ description, keywords, licence, termsFile, between, minRows, coverage, maxGap }: PromiseOptions) {
  const terms = licence === undefined ? await parseIfGiven(termsFile, (path) => textFile(path, say`the terms of use`)) : licences[licence];
  return {
    description,
    keywords,
    terms,
    between: between?.map(parseRange),
    minRows: parseIfGiven(minRows, (text) => wholeNumber(text, '--min-rows', 1)),
    coverage: coverage === false ? null : parseIfGiven(coverage, parsePercent),
    maxGapSeconds: maxGap === false ? null : parseIfGiven(maxGap, parseGap),
  };
}

/** Parses `--coverage`. It refuses a number up to 1, because the user may mean a fraction. */
function parsePercent(text: string): number {
  const percent = Number(/^(\d{1,3}(?:\.\d{1,4})?) ?%?$/.exec(text.trim())?.[1]);
  if (percent > 1 && percent <= 100) return percent;
  throw argumentInvalid(`--coverage takes a percentage above 1 and up to 100, such as 95 or 99.5, not "${text}"`);
}

export function parseGap(text: string): number {
  const seconds = durationArgument(text, '--max-gap');
  if (seconds === 0) throw argumentInvalid('--max-gap must be at least 1s');
  return seconds;
}

export function durationArgument(text: string, option: string): number {
  const [, count, unit] = /^(\d{1,8}) ?(s|m|min|h|d)$/.exec(text.trim() === '0' ? '0s' : text.trim()) ?? [];
  const seconds = (Number(count) * intervalUnits[unit === 'm' ? 'min' : (unit as keyof typeof intervalUnits)]) / 1000;
  if (seconds <= WAIT_SECONDS_MAX) return seconds;
  throw argumentInvalid(`${option} takes a length of at most 30d, such as 30s, 15min or 1h, not "${text}"`);
}

export function parseRange(text: string): FeedChoice['between'][number] {
  const [, title, low, high] = /^(.+)=([^=]+?)(?<!\.)\.\.(?!\.)([^=]+)$/s.exec(text) ?? [];
  if (title === undefined || low === undefined || high === undefined)
    throw argumentInvalid(`--between takes TITLE=LOW..HIGH, such as temperature=-10..80, not "${text}"`);
  return { title, low: numberArgument(low, '--between'), high: numberArgument(high, '--between') };
}

/** Parses each `SERIES=TITLE`. A series' name may contain `=`, so the series is the longest prefix that names one. */
export async function parseColumns(call: Call, source: string, texts: readonly string[]): Promise<ColumnChoice[]> {
  const columns: ColumnChoice[] = [];
  for (const text of texts) {
    const ends = [...text.matchAll(/=/g)].map(({ index }) => index);
    const found = ends.length === 0 ? [] : (await call('source.series', { name: source, search: text.slice(0, ends[0]) })).items;
    const end = [...ends, text.length].findLast((at) => found.some(({ name }) => name === text.slice(0, at))) ?? ends[0] ?? text.length;
    if (end === 0 || end > 300 || text.length - end > 300)
      throw argumentInvalid(`A column is SERIES or SERIES=TITLE, each of at most 300 characters, not "${text}"`);
    columns.push({ series: text.slice(0, end), title: end === text.length ? undefined : text.slice(end + 1) });
  }
  return columns;
}

/** Like `parseColumns`, but fills in a feed's default titles, so that other options can name them. */
export async function parseTitledColumns(call: Call, source: string, texts: readonly string[], taken: readonly string[] = []) {
  const { kind } = await call('source.get', { name: source });
  return withDefaultTitles(await parseColumns(call, source, texts), kind, taken);
}

export function withColumnOptions(columns: ColumnChoice[], options: Pick<PromiseOptions, 'unit' | 'columnTake'>): ColumnChoice[] {
  for (const [column, unit] of parseColumnValues(columns, '--unit', 'UNIT', options.unit)) column.unit = unit;
  for (const [column, which] of parseColumnValues(columns, '--column-take', 'WHICH', options.columnTake)) {
    column.take = takes.find((take) => take === which);
    if (column.take === undefined) throw argumentInvalid(`--column-take takes mean, min, max or last for a column, not "${which}"`);
  }
  return columns;
}

/** Reads each `TITLE=yes` and `TITLE=no` of `--difference`. */
export function parseDifferences<Column extends Partial<ColumnChoice>>(columns: readonly Column[], texts?: readonly string[]) {
  const answers = new Map<Column, boolean>();
  for (const [column, answer] of parseColumnValues(columns, '--difference', 'yes', texts)) {
    if (answer !== 'yes' && answer !== 'no') throw argumentInvalid(`--difference takes yes or no for a column, not "${answer}"`);
    answers.set(column, answer === 'yes');
  }
  return answers;
}

/** Reads each `TITLE=VALUE` of an option. */
export function parseColumnValues<Column extends Partial<ColumnChoice>>(
  columns: readonly Column[],
  option: string,
  placeholder: string,
  texts: readonly string[] = [],
) {
  const values = new Map<Column, string>();
  for (const text of texts) {
    const end = text.lastIndexOf('=');
    const column = end < 0 ? undefined : findColumn(columns, text.slice(0, end));
    if (column === undefined || text.length - end > 100)
      throw argumentInvalid(`${option} takes TITLE=${placeholder} with the title of a chosen column, not "${text}"`);
    if (values.has(column)) throw argumentInvalid(`${option} names the column "${text.slice(0, end)}" twice`);
    values.set(column, text.slice(end + 1));
  }
  return values;
}

type Named = Pick<Partial<FeedChoice['columns'][number]>, 'series' | 'title'>;

/** Finds the column that an option names, by its title or otherwise by its series. */
export function findColumn<Column extends Named>(columns: readonly Column[], name: string): Column | undefined {
  return columns.find(({ title }) => title === name) ?? columns.find(({ series }) => series === name);
}

/** Returns the title of the column that an option names. An unknown name stays as it is, and the operation refuses it. */
export const titleNamed = (columns: readonly Named[], name: string): string => findColumn(columns, name)?.title ?? name;

export const titlesOf = (columns: readonly Named[]) => columns.map(({ series, title }) => title ?? series ?? '');

/**
 * A buyer's *template* lists the columns and units that it wants from a machine. This module lets the machine's owner choose the *series*
 * (one sensor's readings) that fills each column. It uses the command's options first, and asks at the terminal for any missing series or
 * unit. If it cannot ask, it throws an error that shows the options to add.
 */

import type { AppError } from '../../base/app-error.ts';
import { nearestNames } from '../../base/nearest-names.ts';
import { english } from '../../base/sentence.ts';
import { unambiguousSpelling } from '../../dataset/units/spelling.ts';
import type { ColumnChoice, FeedChoice } from '../../features/feeds/operations/feeds.ts';
import { contentOf, extremesOf, isExtreme, type Template, type TemplateColumn } from '../../features/feeds/rules/template.ts';
import {
  type AskedColumns,
  differenceQuestion,
  likelyUnit,
  matchSeries,
  type SeriesMatch,
  seriesFit,
  suggestedSeries,
  unitStatement,
} from '../../features/feeds/rules/template-series.ts';
import type { SourceSeriesView } from '../../features/sources/operations/sources.ts';
import type { Call } from '../../platform/member/work/member-context.ts';
import { matches } from '../../platform/operations/page.ts';
import { argumentInvalid } from '../input/arguments.ts';
import { answerNeeded, ask, canAsk, confirms } from '../input/questions.ts';
import { shellWord } from '../output/command-hints.ts';
import { warn } from '../output/output.ts';
import { type AddOptions, parseColumns, parseColumnValues, parseDifferences } from './feed-options.ts';

const SERIES_SHOWN = 20;

export type MatchOptions = Pick<AddOptions, 'source' | 'columns' | 'unit' | 'difference' | 'without' | 'yes'>;
type Suggest = (open: readonly TemplateColumn[], unused: readonly SourceSeriesView[]) => (SourceSeriesView | undefined)[];

/** Returns one choice for each of the template's columns. `suggest` gives the series that the questions offer. */
export async function templateColumns(
  call: Call,
  template: AskedColumns,
  options: MatchOptions,
  suggest: Suggest = suggestedSeries,
): Promise<FeedChoice['columns']> {
  const { items: all } = await call('source.series', { name: options.source });
  const chosen = givenSeries(template, await parseColumns(call, options.source, options.columns ?? []), all);
  for (const title of options.without ?? []) {
    const column = template.columns.find((each) => each.optional && each.title === title.normalize('NFC'));
    if (column === undefined) throw argumentInvalid(`the template has no optional column "${title}"`);
    if (chosen.get(column)) throw argumentInvalid(`--columns and --without both name the column "${title}"`);
    chosen.set(column, null);
  }
  const units = parseColumnValues(template.columns, '--unit', 'UNIT', options.unit);
  const differences = parseDifferences(template.columns, options.difference);

  const mayAsk = canAsk() && !options.yes;
  const unused = () => all.filter(({ name }) => ![...chosen.values()].includes(name));
  const open = template.columns.filter((column) => !chosen.has(column) && !isExtreme(template, column));
  if (open.length > 0 && all.length === 0)
    throw answerNeeded(`The source "${options.source}" has no readings yet.`, 'Try again when its first readings have arrived.');
  const suggested = suggest(open, unused());
  if (open.length > 0 && !mayAsk) throw unmatched(open, suggested);
  const openExtremes = (column: TemplateColumn) => extremesOf(template, column).filter((extreme) => !chosen.has(extreme));
  for (const [index, column] of open.entries()) {
    const series = await askForSeries(column, unused(), suggested[index]);
    chosen.set(column, series);
    const extremes = openExtremes(column);
    if (series !== null && extremes.length > 0 && !(await askForExtremes(series, extremes)))
      for (const extreme of extremes) chosen.set(extreme, null);
  }
  for (const column of template.columns) for (const extreme of openExtremes(column)) chosen.set(extreme, chosen.get(column) ?? null);

  // The first column of a series answers for all its columns.
  const firstOf = (column: TemplateColumn) =>
    template.columns.find((each) => chosen.get(each) && chosen.get(each) === chosen.get(column)) ?? column;
  const answersOf = (column: TemplateColumn) => ({
    unit: units.get(column) ?? units.get(firstOf(column)),
    isDifference: differences.get(column) ?? differences.get(firstOf(column)),
  });
  const having = (fit: SeriesMatch['fit']) =>
    template.columns.flatMap((column) => {
      const series = all.find(({ name }) => name === chosen.get(column));
      return series !== undefined && firstOf(column) === column && seriesFit(column, series, answersOf(column)) === fit
        ? { column, series }
        : [];
    });
  for (const { column, series } of mayAsk ? having('unsure') : []) {
    const unit = await askForUnit(template, column, series);
    if (unit !== null) units.set(column, unit);
  }
  requireUnits(template, having('unsure'));
  for (const { column, series } of having('difference')) differences.set(column, await askForDifference(column, series, mayAsk));
  return template.columns.map((column) => ({ series: chosen.get(column) ?? null, title: column.title, ...answersOf(column) }));
}

async function askForExtremes(series: string, extremes: readonly TemplateColumn[]): Promise<boolean> {
  const titles = extremes.map(({ title }) => `"${title}"`).join(' and ');
  for (;;) {
    const answer = await ask(`Also send the highest and lowest values of ${series}, as ${titles}? Press Enter for yes, or type no.`);
    if (answer === null || /^(no?|-)$/i.test(answer)) return false;
    if (/^(y|yes)?$/i.test(answer)) return true;
  }
}

/** Asks for the unit of a series. Returns null if the user names none. */
async function askForUnit(template: AskedColumns, column: TemplateColumn, series: SourceSeriesView): Promise<string | null> {
  const question = `${english(unitStatement(column, series.name))} Is that right? Its last value is ${lastValue(series)}.`;
  warn(`The source does not show the unit of "${series.name}".`);
  const likely = likelyUnit(template, column, series);
  if (likely !== null) warn(english(likely.why));
  else if (await confirms(`${question} Press Enter to name another unit.`)) return column.unit;
  for (;;) {
    const unit = await ask(`Which unit does "${series.name}" have? Type the unit, or press Enter to stop.`);
    if (!unit) return null;
    const match = matchSeries(column, series, { unit });
    if (match.fit !== 'differs') return unit;
    warn(english(match.why));
  }
}

function requireUnits(
  template: AskedColumns,
  unsure: readonly { readonly column: TemplateColumn; readonly series: SourceSeriesView }[],
): void {
  if (unsure.length === 0) return;
  const likely = unsure.map(({ column, series }) => likelyUnit(template, column, series));
  const pairs = unsure.map(({ column: { title, unit } }, index) => `${title}=${likely[index]?.unit ?? unambiguousSpelling(unit, title)}`);
  const reasons = likely.map((each) => (each === null ? '' : ` ${english(each.why)}`)).join('');
  throw answerNeeded(
    `The source does not show the unit of ${unsure.map(({ series }) => `"${series.name}"`).join(', ')}.${reasons}`,
    `If the machine sends these units, add: ${flags('--unit', pairs)}  If it sends others, name those, and they are converted.`,
  );
}

async function askForDifference({ title }: TemplateColumn, { name }: SourceSeriesView, mayAsk: boolean): Promise<boolean> {
  const question = english(differenceQuestion(name));
  while (mayAsk) {
    const answer = (await ask(`${question} Type temperature or difference, or press Enter to stop.`))?.toLowerCase();
    if (answer === 'temperature' || answer === 'difference') return answer === 'difference';
    if (!answer) break;
  }
  const [no, yes] = ['no', 'yes'].map((word) => flags('--difference', [`${title}=${word}`]));
  throw answerNeeded(question, `For a temperature, add ${no}  For a difference, add ${yes}`);
}

function givenSeries(template: Pick<Template, 'columns'>, given: readonly ColumnChoice[], all: readonly SourceSeriesView[]) {
  const names = all.map(({ name }) => name);
  const chosen = new Map<TemplateColumn, string | null>();
  for (const { series, title = series } of given) {
    const column = template.columns.find((each) => each.title === title.normalize('NFC'));
    if (column === undefined) throw argumentInvalid(`the template has no column "${title}"; --columns takes SERIES=TITLE`);
    if (chosen.has(column)) throw argumentInvalid(`--columns names the column "${title}" twice`);
    if (names.length > 0 && !names.includes(series))
      throw argumentInvalid(`the source has no series "${series}". Nearest names: ${nearestNames(series, names)}`);
    chosen.set(column, series);
  }
  return chosen;
}

function unmatched(columns: readonly TemplateColumn[], suggested: readonly (SourceSeriesView | undefined)[]): AppError {
  const pairs = columns.map(({ title }, index) => `${suggested[index]?.name ?? 'SERIES'}=${title}`);
  const optional = columns.flatMap(({ title, optional }) => (optional ? title : []));
  const without = optional.length === 0 ? '' : `Optional columns can stay empty with: ${flags('--without', optional)}  `;
  return answerNeeded(
    `No series is chosen for ${columns.map(({ title }) => `"${title}"`).join(', ')}.`,
    `${without}Look up the series with source show, and add for example: ${flags('--columns', pairs)}`,
  );
}

/** Asks which series fills a column. Returns null if the user leaves an optional column empty. */
async function askForSeries(
  column: TemplateColumn,
  all: readonly SourceSeriesView[],
  suggested?: SourceSeriesView,
): Promise<string | null> {
  const hint = suggested ? `Press Enter for ${seriesLine(suggested)}, or type a name.` : 'Type its name, or press Enter for a list.';
  const empty = column.optional ? ' Type - to leave it empty.' : '';
  for (;;) {
    const answer = await ask(`Which series is "${column.title}" (${english(contentOf(column))})? ${hint}${empty}`);
    if (answer === null) throw unmatched([column], [suggested]);
    if (answer === '-' && column.optional) return null;
    const found = all.find(({ name }) => name === (answer || suggested?.name));
    const match = found && matchSeries(column, found);
    if (found === undefined) listSeries(answer, all);
    else if (match?.fit === 'differs') warn(english(match.why));
    else return found.name;
  }
}

/** Prints the first series of a source, with their last values. */
export function showSeries(source: string, all: readonly SourceSeriesView[]): void {
  warn(
    `The source "${source}" has these series, one for each sensor:`,
    ...all.slice(0, SERIES_SHOWN).map((series) => `  ${seriesLine(series)}`),
  );
  if (all.length > SERIES_SHOWN) warn(`  and ${all.length - SERIES_SHOWN} more, which \`vouchsafe source show\` lists`);
}

function listSeries(typed: string, all: readonly SourceSeriesView[]): void {
  const found = all.filter(({ name }) => matches(typed, name));
  const names = all.map(({ name }) => name);
  warn(...found.slice(0, SERIES_SHOWN).map((series) => `  ${seriesLine(series)}`));
  if (found.length === 0) warn(`No unused series has this name.${all.length === 0 ? '' : ` Nearest names: ${nearestNames(typed, names)}`}`);
  if (found.length > SERIES_SHOWN) warn('Type a part of the name to see the others.');
}

const lastValue = ({ last, unit }: SourceSeriesView) => `${last} ${unit ?? ''}`.trim();
const seriesLine = (series: SourceSeriesView) => `${series.name} (last value: ${lastValue(series)})`;

/**
 * Formats options for the user to paste into a shell.
 * Another member wrote the titles, so each value is quoted and gets its own flag, and cannot be mistaken for an option.
 */
function flags(flag: string, values: readonly string[]): string {
  return values.map((value) => `${flag} ${shellWord(value)}`).join(' ');
}

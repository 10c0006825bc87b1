/** Matches a source's series to the columns of a template. It asks the user for each match and unit that the options do not give. */
import { AppError } from '../../base/app-error.ts';
import { nearestNames } from '../../base/nearest-names.ts';
import { english } from '../../base/sentence.ts';
import { sureSpelling } from '../../dataset/units/spelling.ts';
import type { FeedChoice } from '../../operations/feeds.ts';
import { matches } from '../../operations/page.ts';
import type { SourceSeriesView } from '../../operations/sources.ts';
import type { Call } from '../../services/member/work/member.ts';
import { contentOf, type Template, type TemplateColumn } from '../../sharing/listings/template.ts';
import { seriesDiffers, seriesFit, suggestedSeries, unitStatement } from '../../sharing/listings/template-series.ts';
import { argumentInvalid } from '../arguments.ts';
import { shellWord } from '../command-hints.ts';
import { warn } from '../output.ts';
import { ask, canAsk, confirms } from '../questions.ts';
import { type AddOptions, parseColumns, parseColumnValues } from './feed-options.ts';

const SERIES_SHOWN = 20;

export function answerNeeded(what: string, remedy: string): AppError {
  return new AppError('ANSWER_NEEDED', { what, consequence: 'Nothing was changed.', remedy });
}

export async function templateColumns(call: Call, template: Template, options: AddOptions): Promise<FeedChoice['columns']> {
  const { items: all } = await call('source.series', { name: options.source });
  const chosen = givenSeries(template, await parseColumns(call, options.source, options.columns ?? [], {}), all);
  const units = parseColumnValues(template.columns, '--unit', 'UNIT', options.unit);
  const mayAsk = canAsk() && !options.yes;
  const unused = () => all.filter(({ name }) => ![...chosen.values()].includes(name));
  const open = template.columns.filter((column) => !chosen.has(column));
  if (open.length > 0 && all.length === 0)
    throw answerNeeded(`The source "${options.source}" has no readings yet.`, 'Try again when its first readings have arrived.');
  const suggested = suggestedSeries(open, unused());
  if (open.length > 0 && !mayAsk) throw unmatched(open, suggested);
  for (const [place, column] of open.entries()) chosen.set(column, await askForSeries(column, unused(), suggested[place]));

  const seriesOf = (column: TemplateColumn) => chosen.get(column) as string;
  const unconfirmed: TemplateColumn[] = [];
  for (const column of template.columns) {
    const found = all.find(({ name }) => name === seriesOf(column));
    if (units.has(column) || found === undefined || seriesFit(column, found) !== 'unsure') continue;
    const question = `${english(unitStatement(column, found.name))} Is that right? Its last value is ${lastValue(found)}.`;
    if (mayAsk && (await confirms(question))) units.set(column, column.unit);
    else unconfirmed.push(column);
  }
  const pairs = unconfirmed.map(({ title, unit }) => `${title}=${sureSpelling(unit, title)}`);
  if (unconfirmed.length > 0)
    throw answerNeeded(
      `The source does not show the unit of ${unconfirmed.map((column) => `"${seriesOf(column)}"`).join(', ')}.`,
      `If the machine sends these units, add: ${flags('--unit', pairs)}`,
    );
  return template.columns.map((column) => ({ series: seriesOf(column), title: column.title, unit: units.get(column) }));
}

function givenSeries(template: Template, given: FeedChoice['columns'], all: readonly SourceSeriesView[]): Map<TemplateColumn, string> {
  const names = all.map(({ name }) => name);
  const chosen = new Map<TemplateColumn, string>();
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
  const pairs = columns.map(({ title }, place) => `${suggested[place]?.name ?? 'SERIES'}=${title}`);
  return answerNeeded(
    `No series is chosen for ${columns.map(({ title }) => `"${title}"`).join(', ')}.`,
    `Look up the series with source show, and add for example: ${flags('--columns', pairs)}`,
  );
}

async function askForSeries(column: TemplateColumn, all: readonly SourceSeriesView[], suggested?: SourceSeriesView): Promise<string> {
  const hint = suggested ? `Press Enter for ${seriesLine(suggested)}, or type a name.` : 'Type its name, or press Enter for a list.';
  for (;;) {
    const answer = await ask(`Which series is "${column.title}" (${english(contentOf(column))})? ${hint}`);
    if (answer === null) throw unmatched([column], [suggested]);
    const found = all.find(({ name }) => name === (answer || suggested?.name));
    if (found === undefined) listSeries(all.filter(({ name }) => matches(answer, name)));
    else if (seriesFit(column, found) === 'differs') warn(english(seriesDiffers(column, found)));
    else return found.name;
  }
}

function listSeries(found: readonly SourceSeriesView[]): void {
  warn(...found.slice(0, SERIES_SHOWN).map((series) => `  ${seriesLine(series)}`));
  if (found.length === 0) warn('No unused series has this name.');
  if (found.length > SERIES_SHOWN) warn('Type a part of the name to see the others.');
}

const lastValue = ({ last, unit }: SourceSeriesView) => `${last} ${unit ?? ''}`.trim();
const seriesLine = (series: SourceSeriesView) => `${series.name} (last value: ${lastValue(series)})`;

/** Users paste this into a shell, and another member wrote the titles. With its own flag, no value can pass for an option. */
function flags(flag: string, values: readonly string[]): string {
  return values.map((value) => `${flag} ${shellWord(value)}`).join(' ');
}

/**
 * To add a machine to a maker's fleet, a customer chooses a series (one sensor's readings) for each column that the maker asks for.
 * This file suggests these series, from the customer's choices for earlier machines and from similar names.
 * A suggestion alone never causes data to be sent (docs/spec/invited-fleets.md).
 */
import { extremesOf, isExtreme, measurementOf, type Template, type TemplateColumn } from '../../feeds/rules/template.ts';
import { type SeriesAnswers, seriesFit, seriesLike, suggestedSeries } from '../../feeds/rules/template-series.ts';
import { nameKey } from './invitation.ts';

type Series = Parameters<typeof seriesFit>[1];

/** The series that fills one column. A null `series` means that the customer does not supply the column. */
export interface Match extends SeriesAnswers {
  readonly title: string;
  readonly series: string | null;
}

export interface MatchedMachine {
  readonly name: string;
  readonly source: string;
  readonly columns: readonly Match[];
  /** The invitation under which the machine was added. */
  readonly supplyId?: string;
  readonly hasEnded?: boolean;
}

export interface Suggestion extends Match {
  readonly origin: 'earlier' | 'name';
}

/**
 * Suggests a series for each column, and omits the columns for which it finds none.
 * `all` holds the series of the machine's source, and `earlier` holds the customer's machines, newest first.
 * A suggestion with the origin `earlier` follows only the customer's own earlier choice, and never the maker's column titles.
 */
export function suggestMatching(
  columns: readonly TemplateColumn[],
  all: readonly Series[],
  machine: Omit<MatchedMachine, 'columns'>,
  earlier: readonly MatchedMachine[],
): Suggestion[] {
  const seriesIn = (each: MatchedMachine | undefined, { title }: TemplateColumn) =>
    each?.columns.find((match) => match.title === title)?.series;
  const hasOwnSensor = (column: TemplateColumn) =>
    earlier.some((each) => seriesIn(each, column) && seriesIn(each, column) !== seriesIn(each, measurementOf({ columns }, column)));
  const extremes = columns.filter((column) => isExtreme({ columns }, column) && !hasOwnSensor(column));
  const others = columns.filter((column) => !extremes.includes(column));
  const suggested = suggestDistinctSeries(others, all, machine, earlier);

  // An extreme gets the series of its measurement, unless this machine or its model has declined it.
  const model = modelMachine(columns, machine.source, earlier);
  const deciders = [...earlier.filter(({ name }) => nameKey(name) === nameKey(machine.name)), model];
  const following = extremes.flatMap((column): Suggestion[] => {
    const { title } = column;
    const decision = deciders.map((each) => seriesIn(each, column)).find((series) => series !== undefined);
    if (decision === null) return [{ title, series: null, origin: 'earlier' }];
    const measurement = measurementOf({ columns }, column);
    return suggested.filter((each) => each.title === measurement.title).map((each) => ({ ...each, title }));
  });
  return [...suggested, ...following];
}

/** Extends the correction of a measurement to the extremes that have its series at present. A declined extreme stays empty. */
export function withFollowingExtremes(
  template: Pick<Template, 'columns'>,
  present: readonly Match[],
  corrected: readonly Match[],
): Match[] {
  const seriesOf = (title: string) => present.find((match) => match.title === title)?.series;
  const following = corrected.flatMap((match) =>
    extremesOf(template, match)
      .filter(({ title }) => seriesOf(title) && seriesOf(title) === seriesOf(match.title))
      .map(({ title }) => ({ ...match, title })),
  );
  return [...corrected, ...following.filter(({ title }) => !corrected.some((match) => match.title === title))];
}

function suggestDistinctSeries(
  columns: readonly TemplateColumn[],
  all: readonly Series[],
  machine: Omit<MatchedMachine, 'columns'>,
  earlier: readonly MatchedMachine[],
): Suggestion[] {
  const isSame = ({ name }: MatchedMachine) => nameKey(name) === nameKey(machine.name);
  const others = earlier.filter((each) => each.source === machine.source && !isSame(each));
  const unusedBy = (matches: readonly Match[]) => all.filter(({ name }) => !matches.some(({ series }) => series === name));
  const taken = others.flatMap((each) => each.columns);

  // The machine's own decisions come first, so another machine's choice never fills a column that this one has declined.
  const kept = keptMatches(columns, earlier.filter(isSame), machine.source, unusedBy(taken));
  const model = modelMachine(columns, machine.source, earlier);
  const copied = model === undefined ? [] : carriedOver(columns, model, machine.name, unusedBy(taken));
  const isFree = ({ title, series }: Match) => !kept.some((match) => match.title === title || (series !== null && match.series === series));
  const carried = [...kept, ...copied.filter(isFree)];
  const open = columns.filter(({ title }) => !carried.some((match) => match.title === title));
  const unused = unusedBy([...taken, ...carried]);
  const own = unused.filter(({ name }) => name.split(/[./ ]/).some((part) => nameKey(part) === nameKey(machine.name)));
  const isNamed = own.length > 0 || carried.some(({ series }) => series?.includes(machine.name));
  const named = suggestedSeries(open, isNamed ? own : unused);
  // If a declined column has become required, it gets no suggestion at all.
  const isPossible = ({ title, series }: Match) => series !== null || columns.some((column) => column.title === title && column.optional);
  return [
    ...carried.filter(isPossible),
    ...open.flatMap(({ title }, index) => (named[index] ? { title, series: named[index].name, origin: 'name' as const } : [])),
  ];
}

/**
 * Returns the machine whose choice others follow: the first of those that have decided on most of these columns.
 * When the maker adds a column, the choice for one machine then carries over to the others. `earlier` is ordered newest first.
 * It prefers the newest invitation, then a machine that has not ended, and then one of the same source.
 */
export function modelMachine<Model extends MatchedMachine>(columns: readonly TemplateColumn[], source: string, earlier: readonly Model[]) {
  const titles = new Set(columns.map(({ title }) => title));
  const decided = (machine: Model) => machine.columns.filter(({ title }) => titles.has(title)).length;
  const most = Math.max(...earlier.map(decided));
  const complete = earlier.filter((machine) => decided(machine) === most);
  const current = complete.filter(({ supplyId }) => supplyId === complete[0]?.supplyId);
  const running = current.filter(({ hasEnded }) => !hasEnded);
  return running.findLast((machine) => machine.source === source) ?? running.at(-1) ?? current.at(-1);
}

/** Returns a machine's newest decision on each column, as far as its series is still available and fits. */
function keptMatches(columns: readonly TemplateColumn[], history: readonly MatchedMachine[], source: string, unused: readonly Series[]) {
  const decisions = history.flatMap((each) => each.columns.filter(({ series }) => series === null || each.source === source));
  return columns.flatMap((column): Suggestion[] => {
    const match = decisions.find(({ title }) => title === column.title);
    if (match === undefined) return [];
    const series = unused.find(({ name }) => name === match.series);
    return repeatMatch(match, series && seriesFit(column, series) !== 'differs' ? series : undefined);
  });
}

function repeatMatch(match: Match, series: Series | undefined): Suggestion[] {
  if (match.series === null) return [{ title: match.title, series: null, origin: 'earlier' }];
  if (series === undefined) return [];
  // Copy the earlier unit only if the source states none for this series, so that the two cannot conflict.
  return [{ ...match, series: series.name, unit: series.unit ? undefined : match.unit, origin: 'earlier' }];
}

function carriedOver(columns: readonly TemplateColumn[], model: MatchedMachine, machine: string, unused: readonly Series[]) {
  const matches = columns.map(({ title }) => model.columns.find((match) => match.title === title));
  const alike = seriesLike(
    columns,
    matches.map((match) => match?.series),
    machine,
    unused,
  );
  const carried = matches.flatMap((match, index) => (match === undefined ? [] : repeatMatch(match, alike[index])));
  return carried.some(({ series }) => series !== null) ? carried : [];
}

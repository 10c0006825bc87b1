/** Suggests the series of a customer's further machine. A suggestion makes nothing leave (docs/spec/invited-fleets.md). */
import type { TemplateColumn } from '../listings/template.ts';
import { type SeriesAnswers, type seriesFit, seriesLike, suggestedSeries } from '../listings/template-series.ts';
import { nameKey } from './invitation.ts';

type Series = Parameters<typeof seriesFit>[1];

/** A null series declines the column. */
export interface Match extends SeriesAnswers {
  readonly title: string;
  readonly series: string | null;
}

export interface MatchedMachine {
  readonly name: string;
  readonly source: string;
  readonly columns: readonly Match[];
}

export interface Suggestion extends Match {
  readonly origin: 'earlier' | 'name';
}

/**
 * Suggests series from `all`, which are those of the machine's source. A column without a suggestion is left out.
 * `earlier` are the customer's machines, newest first. The origin `earlier` follows its own choice, and never the maker's titles.
 */
export function suggestMatching(
  columns: readonly TemplateColumn[],
  all: readonly Series[],
  machine: Omit<MatchedMachine, 'columns'>,
  earlier: readonly MatchedMachine[],
): Suggestion[] {
  const isSame = ({ name }: MatchedMachine) => nameKey(name) === nameKey(machine.name);
  const others = earlier.filter((each) => each.source === machine.source && !isSame(each));
  const unusedBy = (matches: readonly Match[]) => all.filter(({ name }) => !matches.some(({ series }) => series === name));
  const taken = others.flatMap((each) => each.columns);

  // The model has decided on the most columns, so that one answer to a new column serves the other machines.
  const [model] = earlier.toSorted(
    (left, right) => right.columns.length - left.columns.length || Number(isSame(right)) - Number(isSame(left)),
  );
  const carried = model === undefined ? [] : carriedOver(columns, model, machine.name, unusedBy(taken));
  const open = columns.filter(({ title }) => !carried.some((match) => match.title === title));
  const unused = unusedBy([...taken, ...carried]);
  const own = unused.filter(({ name }) => name.split(/[./ ]/).some((part) => nameKey(part) === nameKey(machine.name)));
  const isNamed = own.length > 0 || carried.some(({ series }) => series?.includes(machine.name));
  const named = suggestedSeries(open, isNamed ? own : unused);
  return [
    ...carried,
    ...open.flatMap(({ title }, place) => (named[place] ? { title, series: named[place].name, origin: 'name' as const } : [])),
  ];
}

function carriedOver(columns: readonly TemplateColumn[], model: MatchedMachine, machine: string, unused: readonly Series[]) {
  const matches = columns.map(({ title }) => model.columns.find((match) => match.title === title));
  const alike = seriesLike(
    columns,
    matches.map((match) => match?.series),
    machine,
    unused,
  );
  const carried = matches.flatMap((match, place): Suggestion[] => {
    if (match === undefined) return [];
    if (match.series === null) return [{ title: match.title, series: null, origin: 'earlier' }];
    const series = alike[place];
    if (series === undefined) return [];
    // The earlier machine's unit must not contradict what the source says of this one.
    return [{ ...match, series: series.name, unit: series.unit ? undefined : match.unit, origin: 'earlier' }];
  });
  return carried.some(({ series }) => series !== null) ? carried : [];
}

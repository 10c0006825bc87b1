/**
 * Validates and applies decisions about single series of a source. A source records a machine's readings in its journal (its store on
 * disk), as one series for each sensor. A feed, which sells series to buyers, reserves the series that it uses. If a series looks doubtful,
 * for example because it seems to mix two sensors, the owner gets a question, with answers such as `keep` and `split`. The owner can also
 * reset a series, or continue it with the readings of another. The `with...` functions return the changed source, which the caller stores
 * (docs/spec/sources.md).
 */

import { isDeepStrictEqual } from 'node:util';
import { AppError } from '../../base/app-error.ts';
import { withNearestNames } from '../../base/nearest-names.ts';
import { say } from '../../base/sentence.ts';
import type { Cursor } from '../../dataset/readings/readings.ts';
import { isOneUnit } from '../../dataset/readings/series-units.ts';
import type { RequestOf } from '../../platform/operations/table.ts';
import { loadKind } from './connectors/kinds.ts';
import { choiceInvalid } from './connectors/source-kind.ts';
import type { JournalContents } from './journal/journal-reader.ts';
import { PROBLEMS_PER_REASON_MAX } from './journal/problems.ts';
import { type Answer, NUMBERS_EPOCH, type SoldSeries } from './journal/series-register.ts';
import type { ProblemView } from './operations/sources.ts';
import { type StoredSource, soldOf } from './stored-sources.ts';

export type SoldColumn = Omit<SoldSeries, 'statedUnit' | 'origin'>;

/**
 * Records which series a feed sells. Each column keeps the unit that the journal first had for its series.
 * Returns `source` itself if nothing changes.
 */
export function withUse(
  source: StoredSource,
  contents: JournalContents,
  feed: string,
  cursor: Cursor,
  columns: readonly SoldColumn[],
  feedName?: string,
): StoredSource {
  const before = source.uses.find((use) => use.feed === feed);
  const earlier = new Map(before?.sold?.map((column) => [column.series, column]));
  const units = new Map(contents.series.map(({ name, unit }) => [name, unit]));
  const sold = columns.map(({ series, title, kind, unit }) => {
    const statedUnit = earlier.get(series)?.statedUnit ?? units.get(series) ?? null;
    const origin = contents.origins.get(series) ?? earlier.get(series)?.origin;
    return { series, title, kind, unit, statedUnit, ...(origin !== undefined && { origin }) };
  });
  const use = { feed, ...(feedName !== undefined && { name: feedName }), cursor, sold };
  return isDeepStrictEqual(use, before) ? source : { ...source, uses: [...source.uses.filter((each) => each !== before), use] };
}

/**
 * Returns the owner's answer once for each question to which it applies.
 * If the request names a series, that series can still be split after an earlier `keep`.
 * @throws AppError `SOURCE_CHOICE_INVALID`
 */
export function answersTo(problems: readonly ProblemView[], { series, code, answer }: RequestOf<'source.answer'>): Answer[] {
  const fitting = problems
    .filter((problem) => (series === undefined ? problem.isOpen : problem.series === series))
    .filter((problem) => code === undefined || problem.code === code)
    .filter((problem) => (answer === 'keep' ? problem.isOpen || problem.isLeftOut : problem.action === 'answer'))
    .filter((problem) => answer !== 'replace' || problem.code === 'same-stretch');
  const open = fitting.filter(({ isOpen }) => isOpen);
  if (fitting.length === 0)
    throw choiceInvalid(
      say`The source has no question that this answer fits.`,
      say`Look at the source's problems. Each one says what you can do.`,
    );
  return [...Map.groupBy(open.length > 0 ? open : fitting, (problem) => problem.code)].flatMap(([code, group]) =>
    // A list of problems that has reached its limit may omit series, so `keep` then applies to all series (null).
    // A split never does, because it would rename correct series too.
    answer === 'keep' && group.length >= PROBLEMS_PER_REASON_MAX
      ? [{ code, series: null, answer }]
      : group.map(({ series }) => ({ code, series, answer })),
  );
}

/**
 * Adds answers, and replaces earlier answers to the same questions.
 * A split is stored with the series that it affects, so that it does not apply to other files.
 */
export function withAnswers(source: StoredSource, answers: readonly Answer[], contents: Pick<JournalContents, 'problems'>): StoredSource {
  const earlier = source.answers ?? [];
  const others = earlier.filter((old) => !answers.some(({ code, series }) => code === old.code && series === old.series));
  const added = answers.map((answer) => {
    const alike = [...earlier, ...contents.problems].filter(({ code, series }) => code === answer.code && series === answer.series);
    const affects = [...new Set(alike.flatMap((each) => each.affects ?? []))];
    return answer.answer === 'split' && affects.length > 0 ? { ...answer, affects } : answer;
  });
  return { ...source, answers: [...others, ...added] };
}

/** Starts a series again, so it can get another type or unit. @throws AppError `SERIES_IN_USE`, `SOURCE_CHOICE_INVALID` */
export function withReset(source: StoredSource, contents: JournalContents, series: string): StoredSource {
  requireUnsold(source, series);
  if (!contents.series.some(({ name }) => name === series)) throw unknownSeries(series, contents);
  const epoch = (source.resets?.find((reset) => reset.series === series)?.epoch ?? NUMBERS_EPOCH) + 1;
  return { ...source, resets: [...without(source.resets, series), { series, epoch }], answers: without(source.answers, series) };
}

/** Continues `series` with the readings of `from`. Null undoes that. @throws AppError `SERIES_IN_USE`, `SOURCE_CHOICE_INVALID` */
export async function withContinuation(
  source: StoredSource,
  contents: JournalContents,
  series: string,
  from: string | null,
): Promise<StoredSource> {
  const others = without(source.continued, series);
  const [target, replacement] = [series, from].map((wanted) => contents.series.find(({ name }) => name === wanted));
  if (target === undefined && ![...soldOf(source), ...(source.continued ?? [])].some((each) => each.series === series))
    throw unknownSeries(series, contents);
  if (from === null) return { ...source, continued: others };

  requireUnsold(source, from);
  if (from === series || others.some((other) => other.from === from || other.from === series || other.series === from))
    throw choiceInvalid(
      say`A series cannot take over its own readings, and it can replace or be replaced by only one other series.`,
      say`Choose another series, or undo the earlier replacement.`,
    );
  if (target && replacement && (target.kind !== replacement.kind || (target.unit !== null && !isOneUnit(target.unit, replacement.unit))))
    throw choiceInvalid(say`"${from}" has another type or unit than "${series}".`, say`Choose a series with the same type and unit.`);

  const changed = { ...source, continued: [...others, { series, from }] };
  const { machine } = source;
  // A source for a broker records only the series named in `picks`, so add `from` to them.
  // The journal cannot know that series until it is picked.
  if (machine !== undefined && machine.picks.length > 0 && (await loadKind(source.kind)).discoversByListening)
    return { ...changed, machine: { ...machine, picks: [...new Set([...machine.picks, from])] } };
  if (replacement === undefined) throw unknownSeries(from, contents);
  return changed;
}

function without<Entry extends { readonly series: string | null }>(entries: readonly Entry[] | undefined, series: string): Entry[] {
  return (entries ?? []).filter((entry) => entry.series !== series);
}

function requireUnsold(source: StoredSource, series: string): void {
  if (soldOf(source).some((column) => column.series === series))
    throw new AppError('SERIES_IN_USE', {
      what: say`A feed uses the series "${series}".`,
      consequence: 'Nothing was changed.',
      remedy: 'End that feed first.',
    });
  if (source.uses.some(({ sold }) => sold === undefined))
    throw new AppError('SERIES_IN_USE', {
      what: 'A feed of this source may use this series. Vouchsafe cannot tell yet, because that feed has not run since Vouchsafe was updated.',
      consequence: 'Nothing was changed.',
      remedy: 'Start the app or "vouchsafe run", and try again.',
    });
}

function unknownSeries(series: string, contents: JournalContents): AppError {
  const remedy = say`Check the name in the source's list of series. A new value appears there with its first reading.`;
  const names = contents.series.map(({ name }) => name);
  return choiceInvalid(withNearestNames(say`The source has no series "${series}".`, series, names), remedy);
}

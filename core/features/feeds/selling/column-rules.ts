/**
 * A feed can reduce a machine's readings to one row per interval. Each column then has a rule (`take`) that picks the interval's mean,
 * minimum, maximum or last value. The mean of a counter, a code or a state is useless, so this file detects these roles, and switches to
 * `last` or warns the owner (docs/spec/feeds.md#a-rule-for-each-column).
 */
import { type LocalizedText, listed, say } from '../../../base/sentence.ts';
import { type ColumnRole, roleByName, roleByValues, roleOf } from '../../../dataset/column-role.ts';
import { type JournalReader, numberOfReading, type SeriesReadings } from '../../../dataset/readings/readings.ts';
import type { Cadence } from '../../periods/rules/periods.ts';
import { invalidChoice } from './choice.ts';
import { readIfPossible } from './rates.ts';
import type { FeedColumn } from './records.ts';

/**
 * The growing time windows in which a series is examined.
 * We read further back while the role of the series is undecided, because a meter may not change all night, and an error code is rare.
 */
const WINDOW_MINUTES = [3, 30, 300, 3000];
/** Each window is ten times as long as the one before, so it is read only if the previous one held fewer readings than this. */
const READINGS_MAX = 50_000;
/** A last, even longer window, for very slow series that have fewer than `readings` readings so far. */
const SLOW = { minutes: 30_000, readings: 20 };

/** Infers the role of each column from its name and its newest readings. */
export async function observeRoles(journal: JournalReader, columns: readonly FeedColumn[]): Promise<ColumnRole[]> {
  const numbers = new Map(columns.filter(({ kind }) => kind === 'number').map((column) => [column.series, column]));
  const roles = new Map([...numbers].map(([name, column]) => [name, roleOf(column)]));
  let remainingSeries = (await journal.series()).filter(({ name }) => numbers.has(name));
  const toMs = 1 + Math.max(0, ...remainingSeries.map(({ lastMs }) => lastMs));
  const counts = new Map<string, number>();

  for (const minutes of [...WINDOW_MINUTES, SLOW.minutes]) {
    const countMax = minutes === SLOW.minutes ? SLOW.readings : READINGS_MAX / remainingSeries.length;
    const names = remainingSeries.map(({ name }) => name).filter((name) => (counts.get(name) ?? 0) < countMax);
    const fromMs = toMs - 60_000 * minutes;
    const read = names.length === 0 ? null : await readIfPossible(journal, names, fromMs, toMs);
    if (read === null) break;

    const undecided = new Set<string>();
    for (const readings of read) {
      const { name, held } = readings;
      const values = numbersOf(readings);
      roles.set(name, roleOf(numbers.get(name) as FeedColumn, values, held !== undefined));
      counts.set(name, values.length);
      if (roleByValues(values) !== 'measurement') undecided.add(name);
    }
    remainingSeries = remainingSeries.filter(({ name, firstMs }) => undecided.has(name) && firstMs < fromMs);
  }
  return columns.map(({ series }) => roles.get(series) ?? 'measurement');
}

function numbersOf({ values, held = [] }: SeriesReadings): number[] {
  const all = values.length > 0 ? values : held.map(({ value }) => value);
  return all.map(numberOfReading);
}

export const rolesByName = (columns: readonly FeedColumn[]): ColumnRole[] =>
  columns.map((column) => (column.kind === 'number' ? roleOf(column) : 'measurement'));

/**
 * Assigns each column its rule, and returns warnings and suggestions.
 * For a counter, code or state, `last` replaces a default mean if the column's name or unit confirms that role.
 * If only the values show the role, `last` is merely suggested, because a temperature can also rise for hours.
 * @throws AppError `FEED_INVALID`
 */
export function withRules(chosen: readonly FeedColumn[], every: Cadence['every'], roles: readonly ColumnRole[]) {
  const warnings: LocalizedText[] = [];
  const suggestedTakes: { title: string; take: 'last' }[] = [];
  const columns = chosen.map((column, index): FeedColumn => {
    const { title, take } = column;
    const role = column.series === null ? 'measurement' : (roles[index] ?? 'measurement');
    if (take !== undefined && every === null)
      throw invalidChoice(say`You chose how to combine the readings of the column "${title}", but no interval to combine them over.`);
    if (every === null || column.kind === 'text') return column;

    const columnWithRule = { ...column, take: take ?? every.take };
    if (role === 'measurement' || columnWithRule.take !== 'mean') return columnWithRule;
    if (take !== undefined || roleByName(column) !== role) {
      suggestedTakes.push({ title, take: 'last' });
      warnings.push(meanWarning(title, role));
      return columnWithRule;
    }
    warnings.push(listed([describeRole(title, role), say`It gets the last value of each interval instead of the mean.`], ' '));
    return { ...column, take: 'last' };
  });
  return { columns, warnings, suggestedTakes };
}

/**
 * Feeds from earlier releases have one rule for all columns.
 * If that rule is the mean, this returns a warning for each counter, code or state.
 */
export function meanWarnings(columns: readonly FeedColumn[], every: Cadence['every']): LocalizedText[] {
  if (every?.take !== 'mean') return [];
  return rolesByName(columns).flatMap((role, index) => {
    const { title, take } = columns[index] as FeedColumn;
    if (role === 'measurement' || take !== undefined) return [];
    return listed(
      [meanWarning(title, role), say`You cannot change later how a column's readings are combined. That would need a new feed.`],
      ' ',
    );
  });
}

function meanWarning(title: string, role: Exclude<ColumnRole, 'measurement'>) {
  return listed([describeRole(title, role), say`Its mean can be a value that the machine never sent.`], ' ');
}

function describeRole(title: string, role: Exclude<ColumnRole, 'measurement'>) {
  return {
    counter: say`"${title}" looks like a counter.`,
    code: say`"${title}" looks like a code.`,
    state: say`"${title}" looks like a state.`,
  }[role];
}

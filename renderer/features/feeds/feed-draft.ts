/**
 * The state of the form for a new feed, and its conversion into requests for `feed.plan` (a dry run) and `feed.add`.
 * A feed sells a source's readings period by period, with one column for each chosen series (sensor).
 * The owner either defines the columns, or loads a buyer's template and matches a series to each of its columns.
 */

import { feedSuggestions } from '../../../core/base/defaults.ts';
import type { Take } from '../../../core/dataset/table/cut-choice.ts';
import { readCount, readNumber } from '../../../core/dataset/typed/numbers.ts';
import {
  type ColumnChoice,
  type FeedChoice,
  type FeedPlanView,
  type FeedSettings,
  settingsForTemplate,
  templateChoice,
} from '../../../core/features/feeds/operations/feeds.ts';
import { readableTitles } from '../../../core/features/feeds/rules/readable-titles.ts';
import type { Template, TemplateColumn } from '../../../core/features/feeds/rules/template.ts';
import { type SeriesAnswers, seriesFit } from '../../../core/features/feeds/rules/template-series.ts';
import type { Admitted } from '../../../core/features/listings/operations/listings.ts';
import type { SourceSeriesView } from '../../../core/features/sources/operations/sources.ts';
import { SLOTS_MAX } from '../../../core/proofs/conditions/requirement.ts';
import { localZone, weiOf } from '../listings/typed.ts';
import { decimalMarkOf } from '../my-requests/decimal-input.ts';
import { type HoursDraft, hoursDraftOf, parseHoursDraft } from './hours-draft.ts';
import type { TestsDraft } from './tests-draft.ts';

export interface ColumnDraft {
  readonly series: string;
  readonly kind: 'number' | 'text';
  readonly title: string;
  /** The title that the app suggests. `title` follows this suggestion until the user types a different one. */
  readonly suggested?: string;
  readonly unit: string;
  /** How the readings of one interval become a single value, such as their mean. If it is absent, the program chooses. */
  readonly take?: Take | undefined;
  readonly low: string;
  readonly high: string;
}

/** How complete each period must be. A field that is null sets no condition. */
export type Completeness = FeedPlanView['suggestedPromise'];

/** The series that fills a template's column, with the owner's answers about its unit. An optional column without a series stays empty. */
export interface Match extends SeriesAnswers {
  readonly series: SourceSeriesView | null;
}

export interface FeedDraft {
  readonly name: string;
  readonly source: string;
  /** A buyer's template. It overrides the fields that it fixes, and `matches` is then used instead of `columns`. */
  readonly template: Template | null;
  readonly matches: readonly (Match | undefined)[];
  readonly columns: readonly ColumnDraft[];
  readonly periodSeconds: number;
  /** Whether daily periods begin at midnight in `zoneOfDays`, and not in UTC. */
  readonly hasLocalDays?: boolean;
  /** The interval that each row covers. With 0, the readings are not combined into intervals. */
  readonly everyMs: number;
  readonly take: Take;
  /** When the feed starts. With null, it sells all readings that the source still holds. */
  readonly fromMs: number | null;
  /**
   * The deadline for recording each period on the chain, if any.
   * A feed with a deadline ignores `fromMs`, and starts with the current period.
   */
  readonly recordWithinSeconds: number | null;
  readonly hours: HoursDraft;
  /** Only the settings that the user has changed. */
  readonly settings: Partial<FeedSettings>;
  /** Only the values that the user has chosen. The others follow the suggestion of `feed.plan`. */
  readonly completeness: Partial<Completeness>;
  /** Missing until the user has changed a quality test. */
  readonly tests?: TestsDraft;
  readonly minRows: string;
  readonly price: string;
  readonly admits: Admitted;
  readonly needsApproval: boolean;
  /** Missing until the user has chosen. */
  readonly checkOnDelivery?: boolean;
  readonly chart: boolean;
  readonly description: string;
  readonly terms: string | null;
}

export function emptyFeed(source: string): FeedDraft {
  return {
    name: source,
    source,
    template: null,
    matches: [],
    columns: [],
    everyMs: 0,
    take: 'mean',
    fromMs: null,
    recordWithinSeconds: null,
    hours: hoursDraftOf(null),
    settings: {},
    completeness: {},
    minRows: '',
    price: '',
    admits: 'all',
    needsApproval: false,
    chart: false,
    description: '',
    terms: null,
    ...feedSuggestions,
  };
}

export const settingsOf = (draft: FeedDraft) => settingsForTemplate(draft.template, draft.settings);

export const hasDeadline = (draft: FeedDraft) => (draft.template ?? draft).recordWithinSeconds !== null;

export const zoneOfDays = (draft: FeedDraft) => parseHoursDraft(draft.hours)?.zone ?? localZone();

export const titleOf = ({ series, title, suggested = series }: ColumnDraft) => title.trim() || suggested;

/**
 * Recomputes the suggested titles, because each depends on which other series are selected.
 * `taken` lists the titles that the feed already uses.
 */
export function withTitles(columns: readonly ColumnDraft[], sourceKind: string, taken: readonly string[] = []): ColumnDraft[] {
  const untitled = columns.filter(({ title, suggested }) => title === '' || title === suggested);
  const typed = columns.filter((column) => !untitled.includes(column)).map(titleOf);
  const titles = readableTitles(
    untitled.map(({ series }) => series),
    sourceKind,
    [...taken, ...typed],
  );
  return columns.map((column) => {
    const title = titles[untitled.indexOf(column)];
    return title === undefined ? column : { ...column, title, suggested: title };
  });
}

export function columnChoiceOf(column: ColumnDraft, hasIntervals = false): ColumnChoice {
  const unit = column.unit.trim();
  return {
    series: column.series,
    title: titleOf(column),
    ...(unit !== '' && { unit }),
    ...(hasIntervals && column.take && { take: column.take }),
  };
}

/** Parses the columns' typed ranges. Returns null if a range lacks one bound or has an invalid number. */
export function rangesOf(columns: readonly ColumnDraft[], language: string): FeedChoice['between'] | null {
  const between: FeedChoice['between'] = [];
  for (const column of columns.filter(({ low, high }) => `${low}${high}`.trim() !== '')) {
    const [low, high] = [column.low, column.high].map((typed) => readNumber(typed, decimalMarkOf(language)));
    if (!low?.ok || !high?.ok) return null;
    between.push({ title: titleOf(column), low: low.value, high: high.value });
  }
  return between;
}

export function completenessChoice({ coverage, maxGapSeconds }: Completeness): Pick<FeedChoice, keyof Completeness> {
  return { ...(coverage !== null && { coverage }), ...(maxGapSeconds !== null && { maxGapSeconds }) };
}

/** Converts the form into a request for `feed.plan`. Returns null while the form is incomplete or has an invalid range. */
export function plannedChoice(draft: FeedDraft, language: string): Omit<FeedChoice, 'pseudonymIndex'> | null {
  const { source, template, fromMs, admits, chart } = draft;
  const name = draft.name.trim();
  const hours = parseHoursDraft(draft.hours);
  const shape = template === null ? ownShape(draft, language) : templateShape(template, draft.matches);
  if (name === '' || shape === null || hours === undefined) return null;
  return {
    name,
    source,
    ...shape,
    admits,
    chart,
    price: weiOf(draft.price, language) ?? '0',
    ...(admits === 'link' && draft.needsApproval && { needsApproval: true }),
    ...(hours !== null && { hours }),
    ...settingsOf(draft),
    ...(fromMs !== null && !hasDeadline(draft) && { fromMs }),
  };
}

function ownShape(draft: FeedDraft, language: string) {
  const { columns, periodSeconds, everyMs, take, recordWithinSeconds, checkOnDelivery } = draft;
  const minRows = readCount(draft.minRows, decimalMarkOf(language));
  const between = rangesOf(columns, language);
  if (columns.length === 0 || between === null || (!minRows.ok && minRows.problem !== 'empty')) return null;
  return {
    periodSeconds,
    between,
    ...(checkOnDelivery !== undefined && { checkOnDelivery }),
    columns: columns.map((column) => columnChoiceOf(column, everyMs > 0)),
    ...(minRows.ok && { minRows: minRows.value }),
    ...(periodSeconds === 86_400 && draft.hasLocalDays && { zone: zoneOfDays(draft) }),
    ...(everyMs > 0 && { every: { ms: everyMs, take } }),
    ...(recordWithinSeconds !== null && { recordWithinSeconds }),
  };
}

function templateShape(template: Template, matches: FeedDraft['matches']) {
  const columns = matchedColumns(template.columns, matches);
  return columns && { ...templateChoice(template), columns };
}

/**
 * Returns the feed's columns for a template.
 * Returns null while a column lacks a fitting series, or a question about its unit is unanswered.
 */
export function matchedColumns(columns: readonly TemplateColumn[], matches: FeedDraft['matches']): FeedChoice['columns'] | null {
  const chosen: FeedChoice['columns'] = [];
  for (const [index, column] of columns.entries()) {
    const match = matches[index];
    if (match === undefined || (match.series && !['fits', 'converts'].includes(seriesFit(column, match.series, match)))) return null;
    chosen.push({ ...match, series: match.series?.name ?? null, title: column.title });
  }
  return chosen;
}

/**
 * Gives the suggested ranges to the columns that have none.
 * At most `SLOTS_MAX` columns can have conditions, and the time column counts as one of them.
 */
export function withRanges(columns: readonly ColumnDraft[], suggested: FeedChoice['between'], language: string): ColumnDraft[] {
  const typed = (number: string) => number.replace('.', decimalMarkOf(language));
  const isBlank = ({ low, high }: ColumnDraft) => `${low}${high}`.trim() === '';
  let room = SLOTS_MAX - 1 - columns.filter((column) => !isBlank(column)).length;
  return columns.map((column) => {
    const range = suggested.find(({ title }) => title === titleOf(column));
    if (range === undefined || !isBlank(column) || room <= 0) return column;
    room -= 1;
    return { ...column, low: typed(range.low), high: typed(range.high) };
  });
}

export function withTakes(columns: readonly ColumnDraft[], suggested: FeedPlanView['suggestedTakes']): ColumnDraft[] {
  return columns.map((column) => ({ ...column, take: suggested.find(({ title }) => title === titleOf(column))?.take ?? column.take }));
}

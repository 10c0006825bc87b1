/** Derives the responses about sources and feeds from those of the recorded sample machine. */
import type { FeedPeriodView, FeedPlanView, FeedView } from '../../../core/features/feeds/operations/feeds.ts';
import type { SourceSeriesView, SourceView } from '../../../core/features/sources/operations/sources.ts';
import { pageOf } from '../../../core/platform/operations/page.ts';
import type { ViewerSubject } from '../../../core/platform/operations/viewer.ts';
import type { Responses } from './recorded.ts';
import { ids, nowMs, type Role, recorded } from './recording.ts';

export const HOUR_MS = 3_600_000;
export const COIN = 10n ** 18n;
/** The start of the hour in which the recording ended. */
export const hourMs = Math.floor(nowMs / HOUR_MS) * HOUR_MS;

/** Answers the viewer for every subject with the readings of a recorded one. */
export function chartsOf(role: Role, subject: ViewerSubject): Responses {
  return {
    'viewer.describe': recorded(role, 'viewer.describe', { subject }),
    'viewer.read': recorded(role, 'viewer.read', { subject }),
    ...(subject.kind !== 'source' && { 'viewer.periods': recorded(role, 'viewer.periods', { subject }) }),
  };
}

export function feedWith(changes: Partial<FeedView> = {}): FeedView {
  const feed = recorded('owner', 'feed.list', {}).find(({ listingId }) => listingId === ids.feedListing) as FeedView;
  return { ...feed, ...changes };
}

/** Returns a listener to which a machine writes. */
export function sourceWith(changes: Partial<SourceView> = {}): SourceView {
  const source = recorded('owner', 'source.list', {}).find(({ name }) => name === ids.source) as SourceView;
  return { ...source, kind: 'influx', address: 'influx://127.0.0.1:8086', machine: null, ...changes };
}

/** Answers for a source that has these series, each with its latest value. */
export function sourceResponses(source: SourceView, latest: Readonly<Record<string, number | string>>): Responses {
  const series = Object.entries(latest).map(
    ([name, value]): SourceSeriesView => ({
      name,
      kind: typeof value === 'number' ? 'number' : 'text',
      unit: null,
      readings: 360,
      lastMs: nowMs,
      last: String(value),
    }),
  );
  return { 'source.list': [source], 'source.get': source, 'source.series': (request) => pageOf(series, request) };
}

export function periodWith(hoursAgo: number, changes: Partial<FeedPeriodView> = {}): FeedPeriodView {
  const startMs = hourMs - hoursAgo * HOUR_MS;
  const readings = { rows: 60, late: 0, coverage: 100, longestGapMs: 60_000 };
  return { startMs, endMs: startMs + HOUR_MS, state: 'waiting', sales: 0, reason: null, ...readings, ...changes };
}

export function planWith(changes: Partial<FeedPlanView> = {}): FeedPlanView {
  return {
    conditions: feedWith().conditions,
    periods: [periodWith(2), periodWith(1)],
    suggested: [],
    suggestedPromise: { coverage: null, maxGapSeconds: null },
    suggestedEvery: null,
    suggestedTakes: [],
    suggestedPeriodSeconds: null,
    warnings: [],
    notes: [],
    proofs: 0,
    proofSeconds: 0,
    becomesPublic: [],
    ...changes,
  };
}

/** Returns the coverage of a period of an hour, in which 60 values were expected. */
export function coverageOf(title: string, values: number) {
  const gaps = { gaps: values === 60 ? 0 : 1, longestGapMs: (61 - values) * 60_000, longestGapFromMs: hourMs - HOUR_MS };
  const coverage = Math.floor((1000 * values) / 60) / 10;
  return { title, values, expected: 60, coverage, ...gaps, coverageProof: 'on-delivery', gapProof: 'on-delivery' } as const;
}

/**
 * The state of the chart viewer.
 * `useView` holds the user's choices, loads the readings for them, and returns the `View` that all the viewer's components use.
 * A subject is something with readings, such as a dataset or a subscription, and its outline lists its series and their time span.
 * The viewer has one main subject, `own`, and can draw other subjects for comparison.
 */
import { useQueries, useQueryClient } from '@tanstack/react-query';
import { useEffect, useState } from 'react';
import { DAY_MS } from '../../../core/base/durations.ts';
import { UNKNOWN_ZONE } from '../../../core/dataset/table/exported.ts';
import { SERIES_READ_MAX, type ViewerOutline, type ViewerSeries, type ViewerSubject } from '../../../core/platform/operations/viewer.ts';
import { call, useCall } from '../../api/client.ts';
import { useTexts } from '../../app/texts.ts';
import { columnName } from '../../model/column-name.ts';
import { useDistinctNames } from '../../ui/index.ts';
import { localZone } from '../listings/typed.ts';
import { zoneOfDataset } from '../parts/part-draft.ts';
import { useZoneLabel } from '../parts/zone-label.ts';
import type { AskedRange } from '../received/asked-range.ts';
import { firstIds, isLive, keyOf, type Line, type NamedSubject, type Selection, strokeOf } from './lines.ts';
import { namedRanges, overlaps, type Range, type RangeChoice, shifted, union } from './ranges.ts';
import { REFRESH_MS, usePeriods, useReadings } from './use-readings.ts';

/** The number of intervals into which the visible readings are summarized, about one for each pixel. */
const BUCKETS = 1200;

export interface ViewOptions extends NamedSubject {
  /** The latest delivery periods of a feed or subscription. The viewer initially shows their time range. */
  readonly recent?: readonly { readonly startMs: number; readonly endMs: number; readonly state: string }[];
  /**
   * Returns the range of allowed values to shade for a series of a dataset or purchase.
   * The series of feeds and subscriptions already carry such a range.
   */
  readonly bandOf?: (series: ViewerSeries) => AskedRange | undefined;
  /** Returns the limits for alarms that apply to a series of a fleet's machine. They are drawn instead of the template's range. */
  readonly limitsOf?: (machine: string | undefined, title: string) => AskedRange | undefined;
  /** The subjects to compare when the viewer opens. A fleet passes its machines here, because it has no readings of its own. */
  readonly firstCompared?: readonly Selection[];
  /** Draws only this series, and marks these ranges. Such a view has its own choices, apart from those of the subject's viewer. */
  readonly focus?: { readonly id: string; readonly marks: readonly Range[] };
}

interface Choices {
  readonly choice: RangeChoice;
  /** The ids of the main subject's series to draw. Null selects the first few. */
  readonly ownIds: readonly string[] | null;
  readonly compared: readonly Selection[];
  /**
   * Whether compared data is shifted in time to start together with the main subject.
   * If null, it is shifted only when none of it overlaps the main subject.
   */
  readonly alignsStarts: boolean | null;
  readonly isLocalTime: boolean;
  /** Whether rows and exports also have the columns that are not drawn. */
  readonly allColumns: boolean;
  /** A time within the delivery period whose explanation is open, or null. */
  readonly periodAtMs: number | null;
}

/**
 * Holds the user's choices for a subject. They are copied to the query cache, so they survive a switch of tabs.
 * The cache is cleared when the app locks or the profile changes.
 */
function useChoices(subject: ViewerSubject, compared: readonly Selection[], focusId?: string) {
  const queries = useQueryClient();
  const key = keyOf(subject, focusId);
  const [choices, setChoices] = useState<Choices>(
    queries.getQueryData<Choices>(['choices', key]) ?? {
      choice: isLive(subject) ? 'newest' : 'all',
      ownIds: null,
      compared,
      alignsStarts: null,
      isLocalTime: isLive(subject),
      allColumns: subject.kind === 'fleet',
      periodAtMs: null,
    },
  );
  useEffect(() => void queries.setQueryData(['choices', key], choices), [queries, key, choices]);
  return [choices, (changed: Partial<Choices>) => setChoices((earlier) => ({ ...earlier, ...changed }))] as const;
}

/** Reports each new value to a parent, and null on unmounting. Each render makes new objects, so the effect depends on their JSON. */
export function useReport<Value>(report: ((value: Value | null) => void) | undefined, value: Value | null): void {
  const json = JSON.stringify(value);
  useEffect(() => {
    report?.(JSON.parse(json));
    return () => report?.(null);
  }, [json, report]);
}

export const outlineQuery = (subject: ViewerSubject) => ({
  queryKey: ['viewer.describe', { subject }],
  queryFn: () => call('viewer.describe', { subject }),
  refetchInterval: isLive(subject) && REFRESH_MS,
  staleTime: 0,
});

export type View = ReturnType<typeof useView>;

/** `nowMs` is the time at which the outline was loaded. */
export function useView(
  { subject, name, recent = [], bandOf, limitsOf, firstCompared = [], focus }: ViewOptions,
  outline: ViewerOutline,
  nowMs: number,
) {
  const t = useTexts('viewer');
  const isFleet = subject.kind === 'fleet' && subject.machine === undefined;
  const [choices, change] = useChoices(subject, firstCompared, focus?.id);
  const { choice, compared, periodAtMs } = choices;
  const period = useCall('viewer.period', { subject, atMs: periodAtMs ?? 0 }, { enabled: periodAtMs !== null, everyMs: REFRESH_MS });
  const numbers = outline.series.filter(({ kind }) => kind === 'number');
  const chosenIds = focus ? [focus.id] : (choices.ownIds ?? firstIds(numbers));
  const cause = numbers.find(({ id }) => id === period.data?.cause?.series && !chosenIds.includes(id));
  const ownIds = cause ? [...chosenIds.slice(0, SERIES_READ_MAX - 1), cause.id] : chosenIds;

  const others = useQueries({ queries: compared.map((other) => outlineQuery(other.subject)) });
  const own = resolveSelection({ subject, name, ids: ownIds }, outline);
  const added = compared.map((other, index) => resolveSelection(other, others[index]?.data));
  const shiftOf = ({ extent }: typeof own) => (extent && own.extent ? Math.round(own.extent.from - extent.from) : 0);
  const isAligned = choices.alignsStarts ?? added.every(({ extent }) => !extent || !own.extent || !overlaps(extent, own.extent));
  const selections = isFleet ? added : [own, ...added.map((each) => ({ ...each, shift: isAligned ? shiftOf(each) : 0 }))];

  const periodRanges = recent.map(({ startMs, endMs }) => ({ from: startMs, to: endMs }));
  const ranges = [...selections.flatMap((each) => (each.extent ? shifted(each.extent, each.shift) : [])), ...periodRanges];
  const extent = ranges.length > 0 ? union(ranges) : { from: nowMs - DAY_MS, to: nowMs };
  const isZoneUnknown = outline.zone === UNKNOWN_ZONE;
  const zoned = { zone: choices.isLocalTime && !isZoneUnknown ? localZone() : outline.zone, isZoneUnknown };
  const zone = zoneOfDataset(zoned);
  const zoneLabel = useZoneLabel(zoned);
  const context = { extent, recent: recent.length === 0 ? null : union(periodRanges), nowMs, zone };
  const range = typeof choice === 'string' ? namedRanges[choice](context) : choice;

  const drawn = selections.filter(({ ids }) => ids.length > 0);
  const requests = drawn.map((each) => ({ subject: each.subject, series: each.ids, ...shifted(range, -each.shift), buckets: BUCKETS }));
  const readings = useReadings(
    requests,
    drawn.some((each) => isLive(each.subject)),
  );
  const machines = isFleet ? compared.map((machine) => machine.subject) : [];
  const periods = usePeriods(subject, machines, range);

  const shown = drawn.flatMap((selection) => selection.shown.map((series) => ({ selection, series })));
  const labels = useDistinctNames()(
    shown.map(({ selection, series }) => ({
      name: compared.length === 0 ? columnName(series) : `${selection.name}: ${columnName(series)}`,
      number: Number(series.id) + 1 || null,
    })),
  );
  const lines = shown.map(({ selection, series }, index): Line => {
    const key = keyOf(selection.subject, series.id);
    const ownBand = selection === own ? bandOf?.(series) : undefined;
    const promised = series.promised ? ([series.promised.low, series.promised.high] as const) : ownBand;
    const { shift } = selection;
    const label = isFleet ? selection.name : (labels[index] as string);
    const trace = readings.result.data?.traces.find((each) => each.key === key);
    return {
      ...series,
      ...strokeOf(index),
      key,
      subject: selection.subject,
      label: shift === 0 ? label : t('compare.shifted', { name: label }),
      band: selection.subject.kind === 'fleet' ? limitsOf?.(selection.subject.machine, series.title) : promised,
      shift,
      trace: trace && shift !== 0 ? { ...trace, at: trace.at.map((at) => at + shift) } : trace,
    };
  });

  /** Replaces the series of one subject. */
  const select = (selection: Selection) => {
    const rest = compared.filter((other) => keyOf(other.subject) !== keyOf(selection.subject));
    const isNameTaken = [own, ...rest].some((other) => other.name === selection.name);
    const named = isNameTaken ? { ...selection, name: `${selection.name} (${rest.length + 2})` } : selection;
    if (keyOf(selection.subject) === keyOf(subject)) change({ ownIds: selection.ids, periodAtMs: null });
    else change({ compared: selection.ids.length === 0 ? rest : [...rest, named] });
  };

  const reading = { error: readings.result.error ?? readings.result.data?.error, refetch: readings.result.refetch };
  return {
    ...choices,
    ...context,
    zoneLabel,
    isZoneUnknown,
    outline,
    isFleet,
    own,
    selections,
    isAligned,
    canAlign: added.some((each) => shiftOf(each) !== 0),
    range,
    lines,
    marks: focus?.marks ?? [],
    readings: readings.result.data,
    periods: periods.result.data?.items ?? [],
    /** The problems that were found in the visible periods, by the subject's key. */
    findings: periods.result.data?.findings ?? {},
    notInTable: recent.filter(({ state }) => state === 'not-in-table'),
    period: period.data ?? null,
    failed: [reading, periods.result, period, ...others].find(({ error }) => error),
    isLoading: readings.isLoading || others.some(({ isPending }) => isPending),
    change,
    select,
  };
}

/** Looks up the series of a selection. A series that has gone, for example from a source, is left out. */
function resolveSelection({ subject, name, ids }: Selection, outline: ViewerOutline | undefined) {
  const all = outline?.series ?? [];
  const shown = ids.flatMap((id) => all.find((series) => series.id === id) ?? []);
  return { subject, name, ids: shown.map(({ id }) => id), shown, all, extent: outline?.extent, shift: 0 };
}

/** Returns a table for each subject of the view: its columns, and the request for its rows. */
export function tablesOf({ selections, lines, allColumns, choice, range }: View) {
  const hasAll = allColumns || lines.length === 0;
  // For the choice "all", send no time limits, because any limit would exclude rows that have no time.
  const limits = (shift: number) => (choice === 'all' ? { from: null, to: null } : shifted(range, -shift));
  return selections
    .filter(({ ids }) => hasAll || ids.length > 0)
    .map(({ subject, name, ids, shown, all, shift }) => ({
      key: keyOf(subject),
      name,
      columns: hasAll ? all : shown,
      request: { subject, ...limits(shift), ...(!hasAll && { series: ids }) },
    }));
}

/**
 * A feed sells a machine's readings in periods, such as hours, and a subscription buys them.
 * These components show the state of each period in a strip below the viewer's charts, and explain the period that the user selects, for
 * example why it failed. A run is a sequence of periods with the same state.
 */
import { X } from 'lucide-react';
import type { MouseEvent } from 'react';
import type { ViewerPeriod, ViewerPeriods } from '../../../core/features/subscriptions/operations/period-viewer.ts';
import type { PeriodFinding } from '../../../core/features/subscriptions/operations/subscriptions.ts';
import { useLanguage, useLocalizedText, useTexts } from '../../app/texts.ts';
import { Button, classNames, formatCount, Hint, IconButton, Notice, Row } from '../../ui/index.ts';
import { reveal } from '../catalogue/decision-dialog.tsx';
import looks from '../listings/period-strip.module.css';
import { appearances, findingStates, useRangeText } from '../listings/period-strip.tsx';
import { zoneName } from '../parts/part-draft.ts';
import { ProtectionButton } from '../protection/protection-button.tsx';
import { keyOf } from './lines.ts';
import { between, clamp, fractionOf, overlaps, type Range } from './ranges.ts';
import { useViewFormat } from './use-text.ts';
import type { View } from './use-view.ts';
import styles from './viewer.module.css';

type Period = Omit<ViewerPeriods, 'count'>;

const FINDINGS_SHOWN = 3;

export const isFailed = ({ state }: Period) => appearances[state] === 'failed';
export const hasProblem = (period: Period) => isFailed(period) || appearances[period.state] === 'absent';
export const periodAt = ({ periods }: View, atMs: number) => periods.find(({ startMs, endMs }) => startMs <= atMs && atMs < endMs);

function stateOf({ own, notInTable, findings }: View, { state, startMs, endMs }: Period) {
  if (notInTable.some((period) => period.startMs === startMs && period.endMs === endMs)) return 'not-in-table';
  const finding = findings[keyOf(own.subject)]?.find((each) => each.startMs === startMs && each.endMs === endMs);
  if (finding !== undefined) return findingStates[finding.kind];
  return own.subject.kind === 'feed' && state === 'waiting' ? 'unsold' : state;
}

/** Returns the CSS style that stretches an element between two positions on the x-axis. */
export function areaOf(one: number, other: number, range: Range) {
  const left = fractionOf(Math.min(one, other), range);
  return { left: `${100 * left}%`, '--width': `${100 * (fractionOf(Math.max(one, other), range) - left)}%` };
}

export function PeriodLane({ view }: { readonly view: View }) {
  const t = useTexts('viewer');
  const ofListings = useTexts('listings');
  const language = useLanguage();
  const rangeText = useRangeText(zoneName(view.zone));
  const { range, period: picked, change } = view;
  const periods = view.periods.filter(({ startMs, endMs }) => overlaps({ from: startMs, to: endMs }, range));
  const legend = Object.entries(appearances).flatMap(([state, appearance]) => {
    const runs = periods.filter((run) => stateOf(view, run) === state);
    const count = runs.reduce((sum, run) => sum + run.count, 0);
    return count === 0 ? [] : { state, look: appearance, runs, text: `${ofListings(`period.${state}`)}: ${formatCount(count, language)}` };
  });
  // Selects the clicked period.
  // A failed period may be drawn wider than it really is, so the clicked element takes priority over the pointer's position.
  const pick = ({ target, currentTarget, clientX }: MouseEvent) => {
    const { left, width } = currentTarget.getBoundingClientRect();
    const atMs = range.from + ((clientX - left) / width) * (range.to - range.from);
    const run = periods[[...currentTarget.children].indexOf(target as Element)] ?? periodAt(view, atMs);
    change({ periodAtMs: run ? clamp(atMs, run.startMs, run.endMs - 1) : null });
  };
  /**
   * Handles a button of the legend.
   * The first press selects the newest period in that state, and each further press selects the one before it.
   */
  const pickPrevious = (runs: readonly Period[]) => {
    const hasEarlier = picked !== null && runs.some(({ state, startMs }) => state === picked.state && startMs < picked.startMs);
    const beforeMs = hasEarlier ? picked.startMs : range.to;
    change({ periodAtMs: Math.min(beforeMs, runs.findLast(({ startMs }) => startMs < beforeMs)?.endMs ?? beforeMs) - 1 });
  };
  return (
    <div className={classNames(styles.periods, looks.strip)}>
      {/* biome-ignore lint/a11y/useKeyWithClickEvents: the buttons of the legend reach each period */}
      <div
        role="img"
        aria-label={t('periods', { states: legend.map(({ text }) => text).join(', ') })}
        className={styles.lane}
        onClick={pick}
      >
        {periods.map((run) => (
          <span
            key={run.startMs}
            title={`${rangeText(run)}\n${ofListings(`period.${stateOf(view, run)}`)}`}
            className={classNames(looks[appearances[stateOf(view, run)]], isFailed(run) && styles.failed)}
            style={areaOf(run.startMs, run.endMs, range)}
          />
        ))}
        {picked && overlaps({ from: picked.startMs, to: picked.endMs }, range) && (
          <span className={styles.picked} style={areaOf(picked.startMs, picked.endMs, range)} />
        )}
      </div>
      <Row wrap gap={1}>
        {legend.map(({ state, look, runs, text }) => (
          <Button
            key={state}
            kind="quiet"
            size="small"
            icon={<span className={classNames(looks.swatch, looks[look])} />}
            onPress={() => pickPrevious(runs)}
          >
            {text}
          </Button>
        ))}
        {periods.some(hasProblem) && <Hint>{t('periods.hint')}</Hint>}
      </Row>
    </div>
  );
}

/** Lists the latest visible periods that were skipped, or whose readings do not meet the expectations in their fleet's template. */
export function Findings({ view }: { readonly view: View }) {
  const t = useTexts('viewer');
  const localize = useLocalizedText();
  const format = useViewFormat(view);
  const all = view.selections.flatMap(({ subject, name }) =>
    (view.findings[keyOf(subject)] ?? []).map((finding) => ({ ...finding, name })),
  );
  if (all.length === 0) return null;
  const rankOf = ({ kind }: PeriodFinding) => Number(kind === 'incomplete');
  const shown = all.sort((left, right) => rankOf(left) - rankOf(right) || right.startMs - left.startMs).slice(0, FINDINGS_SHOWN);
  return (
    <Notice kind={shown[0]?.kind === 'incomplete' ? 'info' : 'warning'} title={t('findings', { count: all.length })} gap={2}>
      {shown.map(({ name, startMs: from, endMs: to, why }) => (
        <Row key={`${name} ${from}`} wrap>
          <p>{`${view.isFleet ? `${name}, ` : ''}${format.range({ from, to })}: ${localize(why)}`}</p>
          <Button size="small" onPress={() => view.change({ choice: { from, to } })}>
            {t('period.zoom')}
          </Button>
        </Row>
      ))}
      {all.length > shown.length && <p>{t('findings.more')}</p>}
    </Notice>
  );
}

export function PeriodNotice({ view, period }: { readonly view: View; readonly period: ViewerPeriod }) {
  const t = useTexts('viewer');
  const ofListings = useTexts('listings');
  const localize = useLocalizedText();
  const format = useViewFormat(view);
  const { startMs, endMs, reason, cause, offerIds } = period;
  const side = view.own.subject.kind === 'feed' ? 'owner' : 'consumer';
  const state = stateOf(view, period);
  const { title = view.own.name, unit = '' } = view.own.all.find(({ id }) => id === cause?.series) ?? {};
  const causeText = ({ from, to, value, bound }: NonNullable<typeof cause>) =>
    value === null || bound === null
      ? t('cause.gap', { title, from: format.position(from), to: format.position(to) })
      : t(value > bound ? 'cause.above' : 'cause.below', {
          title,
          bound: format.value(bound, unit),
          value: format.value(value, unit),
          time: format.position(from),
        });
  // A slow series needs a wider range to show the reading's neighbours.
  const count = view.lines.find(({ id }) => id === cause?.series)?.trace?.statistics.count ?? 0;
  const margin = clamp((3 * (view.range.to - view.range.from)) / count, (endMs - startMs) / 12, (endMs - startMs) / 2);
  return (
    <div ref={reveal}>
      <Notice
        kind={appearances[state] === 'failed' ? 'warning' : 'info'}
        title={`${format.range({ from: startMs, to: endMs })}: ${ofListings(`period.${state}`)}`}
        action={<IconButton size="small" label={t('period.close')} icon={<X />} onPress={() => view.change({ periodAtMs: null })} />}
        gap={1}
      >
        {state === 'outside' && <p>{t('period.outside', { name: view.own.name })}</p>}
        {reason !== null && cause?.value == null && <p>{localize(reason)}</p>}
        {reason === null && state === 'unsold' && <p>{t('period.unsold')}</p>}
        {cause !== null && !cause.failsTest && <p>{causeText(cause)}</p>}
        <Row wrap>
          {cause !== null && (
            <Button size="small" onPress={() => view.change({ choice: between(cause.from - margin, cause.to + margin) })}>
              {t(cause.failsTest ? 'cause.zoomTest' : cause.value === null ? 'cause.zoomGap' : 'cause.zoom')}
            </Button>
          )}
          <Button size="small" onPress={() => view.change({ choice: { from: startMs, to: endMs } })}>
            {t('period.zoom')}
          </Button>
          {offerIds.map((offerId, index) => (
            <ProtectionButton
              key={offerId}
              trade={{ offerId, side, inDelegate: true }}
              size="small"
              number={offerIds.length > 1 ? index + 1 : undefined}
            />
          ))}
        </Row>
      </Notice>
    </div>
  );
}

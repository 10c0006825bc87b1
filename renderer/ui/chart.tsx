/**
 * Draws a series of values with uPlot. The x axis shows times or row numbers.
 * The chart shows either one line, or a band between the minimum and the maximum at each x value.
 */

import { ZoomIn, ZoomOut } from 'lucide-react';
import { type ReactNode, useEffect, useRef, useState } from 'react';
import uPlot from 'uplot';
import { unitForPeople } from '../../core/dataset/units/for-people.ts';
import type { Language } from '../../core/operations/shapes.ts';
import { localeOf } from '../../electron/language.ts';
import { columnName } from '../model/column-name.ts';
import { momentLabel, timeLabels } from './chart-times.ts';
import 'uplot/dist/uPlot.min.css';
import { useLanguage, useTexts } from '../app/texts.ts';
import { Button, IconButton } from './button.tsx';
import styles from './chart.module.css';
import { classNames } from './class-names.ts';
import { formatComputed, formatCount, formatNumber } from './format.ts';

export interface ChartProps {
  readonly label: string;
  /** Describes the chart for screen readers. */
  readonly description: string;
  readonly axis: 'time' | 'row';
  /** The x values: Unix milliseconds or row numbers. */
  readonly at: readonly number[];
  /** Omit `minimum` to draw `maximum` as a single line. */
  readonly minimum?: readonly (number | null)[];
  readonly maximum: readonly (number | null)[];
  /** A line within the band. */
  readonly mean?: readonly (number | null)[];
  readonly unit?: string;
  /** Called with the range that the user zoomed to, or with nulls when the zoom is reset. */
  readonly onRange?: (from: number | null, to: number | null) => void;
  /** The lower and upper bound of a request. The chart shades the area between them. Null means that there is no bound on that side. */
  readonly asked?: readonly [number | null, number | null] | undefined;
}

type Range = readonly [from: number, to: number];
/** The width in pixels of the widest label of the x axis, which is a date or a row number. */
const ALONG_LABEL_WIDTH = 80;
/** The distance in pixels between the plot and a label of the y axis. */
const TICK_AND_GAP = 10;

const captionOf = ({ label, unit = '' }: Pick<ChartProps, 'label' | 'unit'>) => columnName({ title: label, unit });

/** The chart is as wide as its parent. Changing `label` resets the zoom history. */
export function Chart(props: ChartProps) {
  return <ZoomableChart key={props.label} {...props} caption={captionOf(props)} unit={unitForPeople(props.unit ?? '')} />;
}

export interface PeriodChartProps extends Omit<ChartProps, 'onRange' | 'asked'> {
  /** The time zone of the x axis. */
  readonly zone: string;
  /** The chart shades this period. Null means that it is open on that side. */
  readonly period: readonly [number | null, number | null];
  readonly onPeriod: (from: number, to: number) => void;
  readonly action: ReactNode;
}

/** A low chart on which the user drags a period. */
export function PeriodChart({ onPeriod, action, ...props }: PeriodChartProps) {
  const unit = unitForPeople(props.unit ?? '');
  const { place } = usePlot({ ...props, unit }, (range) => onPeriod(...range));
  return (
    <figure className={styles.chart}>
      <figcaption className={styles.caption}>
        <span>{captionOf(props)}</span>
        <span className={styles.zoom}>{action}</span>
      </figcaption>
      <div ref={place} className={classNames(styles.place, styles.low)} role="img" aria-label={props.description} />
    </figure>
  );
}

function ZoomableChart(props: ChartProps & { readonly caption: string; readonly unit: string }) {
  const { caption, description, at, unit, onRange, asked } = props;
  const t = useTexts('ui');
  const language = useLanguage();
  const [steps, setSteps] = useState<readonly Range[]>([]);
  const zoom = (next: readonly Range[]) => {
    setSteps(next);
    onRange?.(next.at(-1)?.[0] ?? null, next.at(-1)?.[1] ?? null);
  };
  const { place, legend } = usePlot(props, (range) => zoom([...steps, range]));
  const [from, to] = steps.at(-1) ?? [at[0] ?? 0, at.at(-1) ?? 0];
  const quarter = (to - from) / 4;
  const spread = asked?.[0] == null || asked[1] === null ? 0 : asked[1] - asked[0];
  const [low, high] = (asked ?? []).map((end) => (end === null ? null : `${formatComputed(end, language, spread)} ${unit}`.trim()));
  return (
    <figure className={styles.chart}>
      <figcaption className={styles.caption}>
        <span>{caption}</span>
        {asked !== undefined && (
          <span className={styles.asked}>
            {t(low === null ? 'chart.askedMost' : high === null ? 'chart.askedLeast' : 'chart.asked', { low, high })}
          </span>
        )}
        {onRange !== undefined && (
          <span className={styles.zoom}>
            {steps.length > 0 && (
              <Button size="small" onPress={() => zoom([])}>
                {t('chart.whole')}
              </Button>
            )}
            <IconButton
              size="small"
              label={t('chart.out')}
              icon={<ZoomOut />}
              isDisabled={steps.length === 0}
              onPress={() => zoom(steps.slice(0, -1))}
            />
            <IconButton
              size="small"
              label={t('chart.in')}
              icon={<ZoomIn />}
              isDisabled={quarter < 1}
              onPress={() => zoom([...steps, [from + quarter, to - quarter]])}
            />
          </span>
        )}
      </figcaption>
      <div role="img" aria-label={description}>
        <div ref={place} className={styles.place} />
        <div ref={legend} className={styles.legend} />
      </div>
    </figure>
  );
}

/** Draws the chart and its legend into the elements that have the returned refs. Redraws when the size or the theme changes. */
function usePlot(props: ChartProps & Partial<Pick<PeriodChartProps, 'zone' | 'period'>>, onSelect: (range: Range) => void) {
  const { label, axis, at, minimum, maximum, mean, unit = '', asked, onRange, zone, period } = props;
  const t = useTexts('ui');
  const language = useLanguage();
  const place = useRef<HTMLDivElement>(null);
  const legend = useRef<HTMLDivElement>(null);
  const select = useRef(onSelect);
  useEffect(() => {
    select.current = onSelect;
  });
  const [low = null, high = null] = asked ?? [];
  const [start = null, end = null] = period ?? [];
  const drags = (onRange ?? period) !== undefined;
  useEffect(() => {
    const element = place.current;
    if (element === null) return;
    const scale = axis === 'time' ? 1000 : 1;
    const names = [
      t(axis === 'time' ? 'chart.time' : 'table.row'),
      ...(minimum === undefined ? [label] : [t('chart.maximum'), t('chart.minimum')]),
      ...(mean === undefined ? [] : [t('chart.mean')]),
    ];
    // A line cannot show a single value between two gaps. If most values are missing, the chart therefore also draws each value as a point.
    const isSparse = maximum.filter((value) => value !== null).length < maximum.length / 2;
    const size = () => ({ width: Math.max(1, element.clientWidth), height: Math.max(1, element.clientHeight) });
    const token = (name: string) => getComputedStyle(element).getPropertyValue(name).trim();
    const selected = (self: uPlot) => {
      const { left, width } = self.select;
      self.setSelect({ left: 0, top: 0, width: 0, height: 0 }, false);
      if (width >= 4) select.current([self.posToVal(left, 'x') * scale, self.posToVal(left + width, 'x') * scale]);
    };
    let plot: uPlot | undefined;
    const draw = () => {
      plot?.destroy();
      const options: uPlot.Options = {
        ...size(),
        ...appearance({ isTime: axis === 'time', names, unit, language, isSparse, zone, token }),
        ...(zone !== undefined && { tzDate: (seconds: number) => uPlot.tzDate(new Date(seconds * 1000), zone) }),
        legend: { mount: (_, table) => legend.current?.append(table) },
        cursor: { drag: { x: drags, y: false, setScale: false }, points: { size: 6 } },
        scales: { x: { time: axis === 'time' }, y: { range: (_, least, greatest) => valuesShown(least, greatest, [low, high]) } },
        hooks: {
          setSelect: [selected],
          drawClear: [
            (self) => shade(self, 'y', [low, high], token('--success-soft')),
            (self) => shade(self, 'x', [start && start / scale, end && end / scale], token('--accent-soft')),
          ],
        },
      };
      plot = new uPlot(
        options,
        [at.map((value) => value / scale), ...[maximum, minimum, mean].flatMap((values) => (values === undefined ? [] : [[...values]]))],
        element,
      );
    };
    draw();
    const sizes = new ResizeObserver(() => plot?.setSize(size()));
    sizes.observe(element);
    const theme = new MutationObserver(draw);
    theme.observe(document.documentElement, { attributes: true, attributeFilter: ['data-theme'] });
    return () => {
      sizes.disconnect();
      theme.disconnect();
      plot?.destroy();
    };
  }, [label, axis, at, minimum, maximum, mean, unit, low, high, start, end, zone, drags, language, t]);
  return { place, legend };
}

interface Appearance {
  readonly isTime: boolean;
  /** The name of the x axis, followed by the name of each line. */
  readonly names: readonly string[];
  readonly unit: string;
  readonly language: Language;
  readonly isSparse: boolean;
  /** The default is the zone of this computer. */
  readonly zone: string | undefined;
  readonly token: (name: string) => string;
}

function appearance({
  isTime,
  names: [along = '', ...lines],
  unit,
  language,
  isSparse,
  zone,
  token,
}: Appearance): Omit<uPlot.Options, 'width' | 'height'> {
  const locale = localeOf[language];
  const grid = { stroke: token('--chart-grid'), width: 1 };
  const axis = { stroke: token('--text-quiet'), grid, ticks: { ...grid, size: 4 }, font: `${token('--size-1')} ${token('--font-text')}` };
  const line = (label: string, index: number): uPlot.Series => ({
    label,
    stroke: token('--chart-line'),
    // The edges of a band are faint if it has a line within.
    width: lines.length === 3 && index < 2 ? 0.25 : 1.25,
    points: { show: isSparse, size: 5 },
    value: (_, shown) => (shown === null ? '–' : `${formatNumber(shown, language)} ${unit}`),
  });
  return {
    // The last label of the x axis is centred on its tick, so half of the label may lie beyond the plot.
    padding: [12, ALONG_LABEL_WIDTH / 2, 0, 4],
    axes: [
      {
        ...axis,
        space: ALONG_LABEL_WIDTH,
        values: (_, ticks, _axis, _space, step) =>
          isTime
            ? timeLabels(ticks, step, locale, zone)
            : ticks.map((tick) => (Number.isInteger(tick) ? formatCount(tick, language) : null)),
      },
      {
        ...axis,
        size: (plot, labels) => widthOf(plot, labels, axis.font),
        values: (_, ticks) => ticks.map((tick) => formatNumber(tick, language)),
      },
    ],
    series: [
      {
        label: along,
        value: (_, shown) => (shown === null ? '–' : isTime ? momentLabel(shown, locale, zone) : formatCount(shown, language)),
      },
      ...lines.map(line),
    ],
    bands: lines.length === 1 ? [] : [{ series: [1, 2], fill: token('--chart-band') }],
  };
}

/** Returns the width that the y axis needs for its longest label. uPlot first asks without labels. */
function widthOf({ ctx }: uPlot, labels: readonly string[] | null, font: string): number {
  ctx.save();
  ctx.font = font;
  const longest = Math.max(0, ...(labels ?? []).map((label) => ctx.measureText(label).width));
  ctx.restore();
  // The first label of the x axis needs room below the y axis.
  return Math.max(ALONG_LABEL_WIDTH / 2, Math.ceil(longest) + TICK_AND_GAP);
}

/**
 * Returns the range of the y axis. `asked` holds a request's bounds. The range includes a bound only if that bound is near the data.
 * A distant bound would stretch the axis so much that the line would look flat.
 */
function valuesShown(least: number | null, greatest: number | null, asked: readonly (number | null)[]): uPlot.Range.MinMax {
  if (least === null || greatest === null) return [null, null];
  const reach = 2 * (greatest - least);
  const near = asked.filter((end) => end !== null).filter((end) => end >= least - reach && end <= greatest + reach);
  return uPlot.rangeNum(Math.min(least, ...near), Math.max(greatest, ...near), 0.1, true);
}

/** Shades the plot between two values of one axis. Null reaches to the edge. */
function shade(plot: uPlot, axis: 'x' | 'y', ends: readonly [number | null, number | null], colour: string): void {
  if (ends.every((end) => end === null)) return;
  const { ctx, bbox } = plot;
  const [first, length] = axis === 'x' ? [bbox.left, bbox.width] : [bbox.top, bbox.height];
  // The y axis points upwards, but pixels count downwards.
  const [near, far] = axis === 'x' ? ends : [ends[1], ends[0]];
  const from = near === null ? first : Math.max(first, plot.valToPos(near, axis, true));
  const to = far === null ? first + length : Math.min(first + length, plot.valToPos(far, axis, true));
  const size = Math.max(0, to - from);
  ctx.save();
  ctx.fillStyle = colour;
  if (axis === 'x') ctx.fillRect(from, bbox.top, size, bbox.height);
  else ctx.fillRect(bbox.left, from, bbox.width, size);
  ctx.restore();
}

/**
 * Draws a series of values with uPlot. The x axis shows times or row numbers.
 * The chart shows either one line, or a band between the minimum and the maximum at each x value.
 */

import { type ReactNode, useEffect, useRef } from 'react';
import uPlot from 'uplot';
import { unitForPeople } from '../../core/dataset/units/for-people.ts';
import type { Language } from '../../core/platform/operations/shapes.ts';
import { localeOf } from '../../electron/language.ts';
import { useLanguage, useTexts } from '../app/texts.ts';
import { columnName } from '../model/column-name.ts';
import styles from './chart.module.css';
import { ALONG_LABEL_WIDTH, chartAxes, drawBoxes, mountPlot, shade, token, valuesShown } from './chart-drawing.ts';
import { momentLabel } from './chart-times.ts';
import { classNames } from './class-names.ts';
import { formatCount, formatNumber } from './format.ts';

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
  /** The range in which each mean lies. With these, the chart draws boxes that reach from each x value to the next, instead of lines. */
  readonly means?: readonly (Range | null)[];
  readonly unit?: string;
  /** The time zone of the x axis. The default is the zone of this computer. */
  readonly zone?: string;
  /** Ranges of the x axis that the chart marks as faulty. */
  readonly marks?: readonly Range[];
}

type Range = readonly [from: number, to: number];

/** The pixels that a mark adds on each side. */
const MARK_MARGIN = 2;

const captionOf = ({ label, unit = '' }: Pick<ChartProps, 'label' | 'unit'>) => columnName({ title: label, unit });

/** The chart is as wide as its parent. */
export function Chart(props: ChartProps) {
  const { plotArea, legend } = usePlot({ ...props, unit: unitForPeople(props.unit ?? '') });
  return (
    <figure className={styles.chart}>
      <figcaption className={styles.caption}>{captionOf(props)}</figcaption>
      <div role="img" aria-label={props.description}>
        <div ref={plotArea} className={styles.plotArea} />
        <div ref={legend} className={styles.legend} />
      </div>
    </figure>
  );
}

export interface PeriodChartProps extends ChartProps {
  /** The chart shades this period. Null means that it is open on that side. */
  readonly period: readonly [number | null, number | null];
  readonly onPeriod: (from: number, to: number) => void;
  readonly action: ReactNode;
}

/** A chart of reduced height, on which the user selects a time range by dragging. */
export function PeriodChart({ onPeriod, action, ...props }: PeriodChartProps) {
  const unit = unitForPeople(props.unit ?? '');
  const { plotArea } = usePlot({ ...props, unit }, (range) => onPeriod(...range));
  return (
    <figure className={styles.chart}>
      <figcaption className={styles.caption}>
        <span>{captionOf(props)}</span>
        <span className={styles.action}>{action}</span>
      </figcaption>
      <div ref={plotArea} className={classNames(styles.plotArea, styles.low)} role="img" aria-label={props.description} />
    </figure>
  );
}

/** Draws the chart and its legend into the elements that have the returned refs. Redraws when the size or the theme changes. */
function usePlot(props: ChartProps & Partial<Pick<PeriodChartProps, 'period'>>, onSelect?: (range: Range) => void) {
  const { label, axis, at, minimum, maximum, means, unit = '', zone, period, marks } = props;
  const t = useTexts('ui');
  const language = useLanguage();
  const plotArea = useRef<HTMLDivElement>(null);
  const legend = useRef<HTMLDivElement>(null);
  const select = useRef(onSelect);
  useEffect(() => {
    select.current = onSelect;
  });
  const [start = null, end = null] = period ?? [];
  const drags = period !== undefined;
  useEffect(() => {
    const element = plotArea.current;
    if (element === null) return;
    const scale = axis === 'time' ? 1000 : 1;
    const names = [
      t(axis === 'time' ? 'chart.time' : 'table.row'),
      ...(minimum === undefined ? [label] : [t('chart.maximum'), t('chart.minimum')]),
    ];
    // A line cannot show a single value between two gaps. If most values are missing, the chart therefore also draws each value as a point.
    const isSparse = maximum.filter((value) => value !== null).length < maximum.length / 2;
    const selected = (self: uPlot) => {
      const { left, width } = self.select;
      self.setSelect({ left: 0, top: 0, width: 0, height: 0 }, false);
      if (width >= 4) select.current?.([self.posToVal(left, 'x') * scale, self.posToVal(left + width, 'x') * scale]);
    };
    const drawMarks = (self: uPlot) => {
      // A jump is often narrower than a pixel, so each mark gets a margin.
      const margin = self.posToVal(MARK_MARGIN, 'x') - self.posToVal(0, 'x');
      for (const [from, to] of marks ?? []) shade(self, 'x', [from / scale - margin, to / scale + margin], token('--chart-mark'));
    };
    return mountPlot(element, (size) => {
      const options: uPlot.Options = {
        ...size,
        ...appearance({ isTime: axis === 'time', names, unit, language, isSparse, zone }),
        ...(zone !== undefined && { tzDate: (seconds: number) => uPlot.tzDate(new Date(seconds * 1000), zone) }),
        legend: { mount: (_, table) => legend.current?.append(table) },
        cursor: { drag: { x: drags, y: false, setScale: false }, points: { size: 6 } },
        scales: { x: { time: axis === 'time' }, y: { range: (_, least, greatest) => valuesShown(least, greatest, []) } },
        hooks: {
          setSelect: [selected],
          drawClear: [(self) => shade(self, 'x', [start && start / scale, end && end / scale], token('--accent-soft')), drawMarks],
        },
      };
      if (means !== undefined) addMeans(options, means, t('chart.mean'), unit, language);
      const lines = [maximum, minimum, means?.map((mean) => mean?.[0] ?? null)].flatMap((values) =>
        values === undefined ? [] : [[...values]],
      );
      return new uPlot(options, [at.map((value) => value / scale), ...lines], element);
    });
  }, [label, axis, at, minimum, maximum, means, unit, start, end, zone, marks, drags, language, t]);
  return { plotArea, legend };
}

/** Adds the means to a band's legend, and replaces the band's lines with boxes. */
function addMeans(options: uPlot.Options, means: readonly (Range | null)[], label: string, unit: string, language: Language): void {
  const describe = (mean: Range) => `${[...new Set(mean)].map((end) => formatNumber(end, language)).join(' – ')} ${unit}`;
  options.series.push({ label, value: (_plot, _value, _series, index) => (index !== null && means[index] ? describe(means[index]) : '–') });
  for (const series of options.series.slice(1)) Object.assign(series, { paths: () => null, points: { show: false } });
  options.bands = [];
  const draw = (plot: uPlot) => {
    const [, maximum = [], minimum = []] = plot.data;
    const bands = means.map((mean, index) => mean && ([Number(minimum[index]), Number(maximum[index])] as const));
    drawBoxes(plot, bands, token('--chart-band'));
    drawBoxes(plot, means, token('--chart-line'));
  };
  options.hooks = { ...options.hooks, draw: [draw] };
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
}

function appearance({
  isTime,
  names: [along = '', ...lines],
  unit,
  language,
  isSparse,
  zone,
}: Appearance): Omit<uPlot.Options, 'width' | 'height'> {
  const locale = localeOf[language];
  const line = (label: string): uPlot.Series => ({
    label,
    stroke: token('--chart-line'),
    width: 1.25,
    points: { show: isSparse, size: 5 },
    value: (_, shown) => (shown === null ? '–' : `${formatNumber(shown, language)} ${unit}`),
  });
  return {
    // The last label of the x axis is centred on its tick, so half of the label may lie beyond the plot.
    padding: [12, ALONG_LABEL_WIDTH / 2, 0, 4],
    axes: chartAxes(isTime, language, zone),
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

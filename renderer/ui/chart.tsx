/**
 * Draws a series of values with uPlot. The x axis shows times or row numbers.
 * The chart shows either one line, or a band between the minimum and the maximum at each x value.
 */

import { ZoomIn, ZoomOut } from 'lucide-react';
import { useEffect, useRef, useState } from 'react';
import uPlot from 'uplot';
import { unitForPeople } from '../../core/dataset/units/for-people.ts';
import { localeOf } from '../../electron/language.ts';
import { columnName } from '../model/column-name.ts';
import { timeLabels } from './chart-times.ts';
import 'uplot/dist/uPlot.min.css';
import { useLanguage, useTexts } from '../app/texts.ts';
import { Button, IconButton } from './button.tsx';
import styles from './chart.module.css';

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
  readonly unit?: string;
  /** Called with the range that the user zoomed to, or with nulls when the zoom is reset. */
  readonly onRange?: (from: number | null, to: number | null) => void;
  /** The lower and upper bound of a request. The chart shades the area between them. Null means that there is no bound on that side. */
  readonly asked?: readonly [number | null, number | null] | undefined;
}

type Range = readonly [from: number, to: number];
/** The height in pixels that is reserved for the legend. In a narrow chart, the legend needs two lines. */
const LEGEND_HEIGHT = 48;

/** The chart is as wide as its parent. Changing `label` resets the zoom history. */
export function Chart(props: ChartProps) {
  return <ZoomableChart key={props.label} {...props} unit={unitForPeople(props.unit ?? '')} />;
}

function ZoomableChart(props: ChartProps & { readonly unit: string }) {
  const { label, description, at, unit, onRange, asked } = props;
  const t = useTexts('ui');
  const number = new Intl.NumberFormat(useLanguage(), { maximumSignificantDigits: 6 });
  const [steps, setSteps] = useState<readonly Range[]>([]);
  const zoom = (next: readonly Range[]) => {
    setSteps(next);
    onRange?.(next.at(-1)?.[0] ?? null, next.at(-1)?.[1] ?? null);
  };
  const place = usePlot(props, (range) => zoom([...steps, range]));
  const [from, to] = steps.at(-1) ?? [at[0] ?? 0, at.at(-1) ?? 0];
  const quarter = (to - from) / 4;
  const [low, high] = (asked ?? []).map((end) => (end === null ? null : `${number.format(end)} ${unit}`.trim()));
  return (
    <figure className={styles.chart}>
      <figcaption className={styles.caption}>
        <span>{columnName({ title: label, unit })}</span>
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
      <div ref={place} role="img" aria-label={description} className={styles.place} />
    </figure>
  );
}

/** Returns a ref, and draws the chart into the element that has this ref. Redraws when the element's size or the theme changes. */
function usePlot({ label, axis, at, minimum, maximum, unit = '', asked, onRange }: ChartProps, onSelect: (range: Range) => void) {
  const t = useTexts('ui');
  const locale = localeOf[useLanguage()];
  const place = useRef<HTMLDivElement>(null);
  const select = useRef(onSelect);
  useEffect(() => {
    select.current = onSelect;
  });
  const [low = null, high = null] = asked ?? [];
  const zooms = onRange !== undefined;
  useEffect(() => {
    const element = place.current;
    if (element === null) return;
    const scale = axis === 'time' ? 1000 : 1;
    const names = [
      t(axis === 'time' ? 'chart.time' : 'table.row'),
      ...(minimum === undefined ? [label] : [t('chart.maximum'), t('chart.minimum')]),
    ];
    // A line cannot show a single value between two gaps. If most values are missing, the chart therefore also draws each value as a point.
    const isSparse = maximum.filter((value) => value !== null).length < maximum.length / 2;
    const size = () => ({ width: Math.max(1, element.clientWidth), height: Math.max(1, element.clientHeight - LEGEND_HEIGHT) });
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
        ...appearance({ isTime: axis === 'time', names, unit, locale, isSparse, token }),
        cursor: { drag: { x: zooms, y: false, setScale: false }, points: { size: 6 } },
        scales: { x: { time: axis === 'time' }, y: { range: (_, least, greatest) => valuesShown(least, greatest, [low, high]) } },
        hooks: { setSelect: [selected], drawClear: [(self) => shade(self, low, high, token('--success-soft'))] },
      };
      plot = new uPlot(
        options,
        [at.map((value) => value / scale), [...maximum], ...(minimum === undefined ? [] : [[...minimum]])],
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
  }, [label, axis, at, minimum, maximum, unit, low, high, zooms, locale, t]);
  return place;
}

interface Appearance {
  readonly isTime: boolean;
  /** The name of the x axis, followed by the name of each line. */
  readonly names: readonly string[];
  readonly unit: string;
  readonly locale: string;
  readonly isSparse: boolean;
  readonly token: (name: string) => string;
}

function appearance({
  isTime,
  names: [along = '', ...lines],
  unit,
  locale,
  isSparse,
  token,
}: Appearance): Omit<uPlot.Options, 'width' | 'height'> {
  const number = new Intl.NumberFormat(locale, { maximumSignificantDigits: 6 });
  const row = new Intl.NumberFormat(locale, { maximumFractionDigits: 0 });
  const moment = new Intl.DateTimeFormat(locale, { dateStyle: 'medium', timeStyle: 'medium' });
  const grid = { stroke: token('--chart-grid'), width: 1 };
  const axis = { stroke: token('--text-quiet'), grid, ticks: { ...grid, size: 4 }, font: `${token('--size-1')} ${token('--font-text')}` };
  const line = (label: string): uPlot.Series => ({
    label,
    stroke: token('--chart-line'),
    width: 1.25,
    points: { show: isSparse, size: 5 },
    value: (_, shown) => (shown === null ? '–' : `${number.format(shown)} ${unit}`),
  });
  return {
    padding: [12, 24, 0, 4],
    axes: [
      { ...axis, space: 72, values: (_, ticks, _axis, _space, step) => (isTime ? timeLabels(ticks, step, locale) : ticks.map(row.format)) },
      { ...axis, size: 60, values: (_, ticks) => ticks.map(number.format) },
    ],
    series: [
      { label: along, value: (_, shown) => (shown === null ? '–' : isTime ? moment.format(shown * 1000) : row.format(shown)) },
      ...lines.map(line),
    ],
    bands: lines.length === 1 ? [] : [{ series: [1, 2], fill: token('--chart-band') }],
  };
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

function shade(plot: uPlot, low: number | null, high: number | null, colour: string): void {
  if (low === null && high === null) return;
  const { ctx, bbox } = plot;
  const floor = bbox.top + bbox.height;
  const top = high === null ? bbox.top : Math.max(bbox.top, plot.valToPos(high, 'y', true));
  const bottom = low === null ? floor : Math.min(floor, plot.valToPos(low, 'y', true));
  ctx.save();
  ctx.fillStyle = colour;
  ctx.fillRect(bbox.left, top, bbox.width, Math.max(0, bottom - top));
  ctx.restore();
}

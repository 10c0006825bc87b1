/**
 * Helpers that all of the app's uPlot charts share.
 * They build the axes, shade areas of the plot, and keep a chart in step with its container's size and the colour theme.
 */
import uPlot from 'uplot';
import 'uplot/dist/uPlot.min.css';
import type { Language } from '../../core/platform/operations/shapes.ts';
import { localeOf } from '../../electron/language.ts';
import { timeLabels } from './chart-times.ts';
import { formatCount, formatNumber } from './format.ts';

/** The width in pixels of the widest label of the x axis, which is a date or a row number. */
export const ALONG_LABEL_WIDTH = 80;
/** The distance in pixels between the plot and a label of the y axis. */
const TICK_AND_GAP = 10;

/** Returns the value of a design token in the current theme. A canvas cannot use CSS variables. */
export const token = (name: string) => getComputedStyle(document.documentElement).getPropertyValue(name).trim();
const axisFont = () => `${token('--size-1')} ${token('--font-text')}`;

/** Keeps a plot as large as `element`, and creates it again when the theme changes. Returns a function that removes it. */
export function mountPlot(element: HTMLElement, create: (size: { width: number; height: number }) => uPlot): () => void {
  const size = () => ({ width: Math.max(1, element.clientWidth), height: Math.max(1, element.clientHeight) });
  let plot = create(size());
  const sizes = new ResizeObserver(() => {
    const { width, height } = size();
    if (width !== plot.width || height !== plot.height) plot.setSize({ width, height });
  });
  sizes.observe(element);
  const theme = new MutationObserver(() => {
    plot.destroy();
    plot = create(size());
  });
  theme.observe(document.documentElement, { attributes: true, attributeFilter: ['data-theme'] });
  return () => {
    sizes.disconnect();
    theme.disconnect();
    plot.destroy();
  };
}

/**
 * Returns the options for the x-axis and the y-axis. Times are in Unix seconds.
 * Without `zone`, they are shown in this computer's time zone.
 */
export function chartAxes(isTime: boolean, language: Language, zone: string | undefined): [x: uPlot.Axis, y: uPlot.Axis] {
  const grid = { stroke: token('--chart-grid'), width: 1 };
  const axis = { stroke: token('--text-quiet'), grid, ticks: { ...grid, size: 4 }, font: axisFont() };
  const rowLabel = (tick: number) => (Number.isInteger(tick) ? formatCount(tick, language) : null);
  return [
    {
      ...axis,
      space: ALONG_LABEL_WIDTH,
      values: (_, ticks, _axis, _space, step) => (isTime ? timeLabels(ticks, step, localeOf[language], zone) : ticks.map(rowLabel)),
    },
    { ...axis, size: widthOf, values: (_, ticks) => ticks.map((tick) => formatNumber(tick, language)) },
  ];
}

/** Returns the width that the y axis needs for its longest label. uPlot first asks without labels. */
export function widthOf({ ctx }: uPlot, labels: readonly string[] | null): number {
  ctx.save();
  ctx.font = axisFont();
  const longest = Math.max(0, ...(labels ?? []).map((label) => ctx.measureText(label).width));
  ctx.restore();
  // The first label of the x axis needs room below the y axis.
  return Math.max(ALONG_LABEL_WIDTH / 2, Math.ceil(longest) + TICK_AND_GAP);
}

/**
 * Returns the range of the y axis. It includes a bound only if that bound is near the data.
 * A distant bound would stretch the axis so much that the line would look flat.
 */
export function valuesShown(least: number | null, greatest: number | null, bounds: readonly (number | null)[]): uPlot.Range.MinMax {
  if (least === null || greatest === null) return [0, 1];
  const reach = 2 * (greatest - least);
  const near = bounds.filter((end) => end !== null).filter((end) => end >= least - reach && end <= greatest + reach);
  return uPlot.rangeNum(Math.min(least, ...near), Math.max(greatest, ...near), 0.1, true);
}

/** Shades the plot between two values of one axis. If one end is null, the shading extends to that edge. */
export function shade(plot: uPlot, axis: 'x' | 'y', ends: readonly [number | null, number | null], colour: string): void {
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

/** Fills each range of the y axis, from its x value to the next one. A box without height or width is drawn as a thin line. */
export function drawBoxes(plot: uPlot, ranges: readonly (readonly [number, number] | null)[], colour: string): void {
  const { ctx, data } = plot;
  const pixel = (value: number, axis: 'x' | 'y') => Math.round(plot.valToPos(value, axis, true));
  ctx.save();
  ctx.fillStyle = colour;
  for (const [index, range] of ranges.entries()) {
    const [from, to] = [data[0][index], data[0][index + 1]];
    if (range === null || from === undefined || to === undefined) continue;
    const left = pixel(from, 'x');
    const top = pixel(range[1], 'y');
    ctx.fillRect(left, top, Math.max(uPlot.pxRatio, pixel(to, 'x') - left), Math.max(uPlot.pxRatio, pixel(range[0], 'y') - top));
  }
  ctx.restore();
}

/**
 * A transparent layer above the viewer's stacked charts, which handles the mouse and the keyboard. It shows a cursor with the values of all
 * lines at one time, and lets the user zoom and pan. Clicking a delivery period that has a problem opens its explanation.
 */
import { type KeyboardEvent, type PointerEvent, useEffect, useEffectEvent, useRef, useState } from 'react';
import { useTexts } from '../../app/texts.ts';
import { type Line, valuesAt } from './lines.ts';
import { LineName } from './panel.tsx';
import { areaOf, hasProblem, periodAt } from './periods.tsx';
import { between, clamp, covers, fractionOf, moved, zoomed } from './ranges.ts';
import { useViewFormat } from './use-text.ts';
import type { View } from './use-view.ts';
import styles from './viewer.module.css';

/** A shorter drag is a click. */
const DRAG_PIXELS_MIN = 4;
/** Turning the wheel by this many pixels doubles or halves the range. */
const WHEEL_PIXELS = 240;
/**
 * The fraction of the visible range by which an arrow key moves the cursor.
 * It is also the distance within which the cursor picks up an isolated point.
 */
const STEP = 0.01;

interface Position {
  readonly at: number;
  /** From 0 at the top to 1 at the bottom. Null if the keyboard has set the position. */
  readonly height: number | null;
}

export function Cursor({ view }: { readonly view: View }) {
  const t = useTexts('viewer');
  const { range, extent, change } = view;
  const span = range.to - range.from;
  const surface = useRef<HTMLDivElement>(null);
  const [position, setPosition] = useState<Position | null>(null);
  const [drag, setDrag] = useState<{ readonly at: number; readonly clientX: number } | null>(null);
  const cursor = position !== null && position.at >= range.from && position.at <= range.to ? position : null;

  const positionOf = ({ clientX, clientY }: { clientX: number; clientY: number }) => {
    const { left, top, width, height } = (surface.current as HTMLElement).getBoundingClientRect();
    return { at: range.from + span * clamp((clientX - left) / width, 0, 1), height: clamp((clientY - top) / height, 0, 1) };
  };
  const explain = (at: number) => {
    const period = periodAt(view, at);
    change({ periodAtMs: period && hasProblem(period) ? at : null });
  };
  const press = (event: PointerEvent) => {
    if (event.button !== 0) return;
    event.currentTarget.setPointerCapture(event.pointerId);
    setDrag({ at: positionOf(event).at, clientX: event.clientX });
  };
  const release = (event: PointerEvent) => {
    if (drag === null) return;
    if (Math.abs(event.clientX - drag.clientX) < DRAG_PIXELS_MIN) explain(drag.at);
    else change({ choice: between(drag.at, positionOf(event).at) });
  };

  const turnWheel = useEffectEvent((event: WheelEvent) => {
    const { deltaX, deltaY, shiftKey, ctrlKey, metaKey } = event;
    const isSideways = shiftKey || Math.abs(deltaX) > Math.abs(deltaY);
    // The wheel alone scrolls the page. A pinch on a touchpad arrives with `ctrlKey`.
    if (!event.cancelable || (isSideways ? covers(range, extent) : !ctrlKey && !metaKey)) return;
    event.preventDefault();
    if (isSideways) change({ choice: moved(range, extent, (deltaX || deltaY) / (4 * WHEEL_PIXELS)) });
    else change({ choice: zoomed(range, extent, 2 ** (deltaY / WHEEL_PIXELS), positionOf(event).at) });
  });
  // React's own listener for the wheel cannot prevent scrolling.
  useEffect(() => {
    const element = surface.current;
    const listener = (event: WheelEvent) => turnWheel(event);
    element?.addEventListener('wheel', listener, { passive: false });
    return () => element?.removeEventListener('wheel', listener);
  }, []);

  const pressKey = (event: KeyboardEvent) => {
    const at = cursor?.at ?? range.from + span / 2;
    const goTo = (x: number) => setPosition({ at: x, height: null });
    const step = (direction: number) =>
      event.shiftKey ? change({ choice: moved(range, extent, direction / 2) }) : goTo(nextCursorPosition(view, at, direction));
    const zoom = (factor: number) => change({ choice: zoomed(range, extent, factor, at) });
    const actions: Record<string, () => void> = {
      ArrowLeft: () => step(-1),
      ArrowRight: () => step(1),
      Home: () => goTo(range.from),
      End: () => goTo(range.to - 1),
      '+': () => zoom(0.5),
      '=': () => zoom(0.5),
      '-': () => zoom(2),
      0: () => change({ choice: 'all' }),
      Enter: () => explain(at),
    };
    const action = actions[event.key];
    if (action === undefined || event.ctrlKey || event.metaKey || event.altKey) return;
    event.preventDefault();
    action();
  };

  return (
    <div
      ref={surface}
      role="application"
      aria-label={t('chart')}
      aria-description={t('hint.keys')}
      // biome-ignore lint/a11y/noNoninteractiveTabindex: the chart has its own keys
      tabIndex={0}
      className={styles.surface}
      onPointerDown={press}
      onPointerMove={(event) => setPosition(positionOf(event))}
      onPointerUp={release}
      onLostPointerCapture={() => setDrag(null)}
      onPointerLeave={() => setPosition(null)}
      onBlur={() => setPosition(null)}
      onDoubleClick={() => change({ choice: 'all', periodAtMs: null })}
      onKeyDown={pressKey}
    >
      {cursor && <div className={styles.cursor} style={areaOf(drag?.at ?? cursor.at, cursor.at, range)} />}
      <div aria-live={cursor?.height == null ? 'polite' : 'off'} aria-atomic>
        {cursor && <Readout view={view} {...cursor} />}
      </div>
    </div>
  );
}

/** Returns the cursor's position after an arrow key. With few readings, it jumps to the next reading. Otherwise it moves by `STEP`. */
function nextCursorPosition({ lines, range }: View, at: number, direction: number): number {
  const positions = [...new Set(lines.flatMap(({ trace }) => trace?.at.filter((_, index) => trace.mean[index] !== null) ?? []))];
  const ahead = positions.filter((x) => (x - at) * direction > 0).toSorted((one, other) => (one - other) * direction);
  const reading = positions.length <= 1 / STEP ? ahead[0] : undefined;
  return clamp(reading ?? at + direction * STEP * (range.to - range.from), range.from, range.to);
}

function Readout({ view, at, height }: Position & { readonly view: View }) {
  const t = useTexts('viewer');
  const format = useViewFormat(view);
  const { range } = view;
  const pointOf = (line: Line) => {
    const values = line.trace && valuesAt(line.trace, at, STEP * (range.to - range.from));
    if (values === undefined) return { line, at: undefined, text: t('cursor.none') };
    const { least, greatest } = values;
    const high = format.value(greatest, line.unit);
    return { line, at: values.at, text: least === greatest ? high : t('band.between', { low: format.value(least, ''), high }) };
  };
  const points = view.lines.map(pointOf);
  const [nearest = at] = points.flatMap((point) => point.at ?? []).toSorted((one, other) => Math.abs(one - at) - Math.abs(other - at));
  const isExact = view.lines.every(({ trace }) => trace?.isExact);
  const left = 100 * fractionOf(at, range);
  const top = 100 * (height ?? 0.2);
  const side = left < 50 ? { left: `${left}%` } : { right: `${100 - left}%` };
  return (
    <div className={styles.readout} style={{ ...side, top: `${top}%`, translate: `0 -${top}%` }}>
      <strong>{isExact ? format.position(nearest) : t('cursor.around', { place: format.position(nearest) })}</strong>
      {points.map(({ line, at: own = nearest, text }) => (
        <div key={line.key}>
          <LineName line={line} />
          <span>
            {text}
            {(line.shift !== 0 || (line.trace?.isExact && own !== nearest)) && <small> ({format.position(own - line.shift)})</small>}
          </span>
        </div>
      ))}
    </div>
  );
}

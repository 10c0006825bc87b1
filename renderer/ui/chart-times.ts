/** The labels of a time axis in the user's date format. */
import { DAY_SECONDS } from '../../core/base/durations.ts';

/**
 * Returns one label for each tick of the axis. `ticks` are Unix times, and `step` is the interval between ticks. Both are in seconds.
 * If the date or year has changed since the previous label, the label shows the new date or year on a second line.
 */
export function timeLabels(ticks: readonly number[], step: number, locale: string, timeZone?: string): string[] {
  const [first, second] = formatsFor(step).map((options) => new Intl.DateTimeFormat(locale, { ...options, timeZone }));
  const below = ticks.map((tick) => second?.format(tick * 1000));
  return ticks.map((tick, index) => `${first?.format(tick * 1000)}${below[index] === below[index - 1] ? '' : `\n${below[index]}`}`);
}

/** Formats the Unix time of one reading, given in seconds. Milliseconds are shown unless they are zero. */
export function momentLabel(seconds: number, locale: string, timeZone?: string): string {
  const at = Math.round(seconds * 1000);
  const clock = { hour: '2-digit', minute: '2-digit', second: '2-digit' } as const;
  const fraction = at % 1000 === 0 ? {} : ({ fractionalSecondDigits: 3 } as const);
  return new Intl.DateTimeFormat(locale, { day: 'numeric', month: 'short', year: 'numeric', ...clock, ...fraction, timeZone }).format(at);
}

function formatsFor(step: number): Intl.DateTimeFormatOptions[] {
  if (step >= 365 * DAY_SECONDS) return [{ year: 'numeric' }];
  if (step >= 28 * DAY_SECONDS) return [{ month: 'short' }, { year: 'numeric' }];
  if (step >= DAY_SECONDS) return [{ day: 'numeric', month: 'short' }, { year: 'numeric' }];
  if (step >= 1) return [{ timeStyle: step >= 60 ? 'short' : 'medium' }, { dateStyle: 'medium' }];
  return [{ minute: '2-digit', second: '2-digit', fractionalSecondDigits: 3 }, { dateStyle: 'medium' }];
}

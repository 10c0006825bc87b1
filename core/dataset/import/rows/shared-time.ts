/**
 * Merges the time columns of files that are imported together. This is needed if the columns have different names, or if one file has
 * `Date` and `Time` where another has `Timestamp`. Each file's `Plan` says how that file writes its times.
 */
import type { ImportOptions } from '../options.ts';
import type { Plan } from '../plan.ts';
import { TimeReader } from '../time/reader.ts';
import { isoTime } from '../time/times.ts';

function timeNamesOf({ layout, time }: Plan): readonly string[] {
  return time?.parts.map(({ column }) => layout.names[column] ?? '') ?? [];
}

/** Returns the name of the merged column. Returns null if the files need none, or if merging could mix up unrelated columns. */
export function sharedTimeName(plans: readonly Plan[], { time: chosen }: ImportOptions): string | null {
  const [model] = plans as [Plan];
  if ((chosen?.length ?? 1) > 1 || plans.some(({ time, layout }) => time === null || !layout.hasNames)) return null;
  const hasTimeOf = (plan: Plan, other: Plan) => timeNamesOf(other).every((name) => plan.layout.names.includes(name));
  if (plans.every((plan) => hasTimeOf(plan, model) && hasTimeOf(model, plan))) return null;
  // Prefer the name from a file with a hint about its time zone, because the name may state that zone.
  const zoned = plans.filter(({ zoneHint }) => zoneHint !== null);
  const name = [...zoned, ...plans].map((plan) => timeNamesOf(plan).join(' ').trim()).find((each) => each !== '') ?? '';
  const isTaken = plans.some((plan) => plan.layout.names.includes(name) && !timeNamesOf(plan).includes(name));
  return isTaken ? null : name;
}

/**
 * Returns a function that writes a row's time in ISO 8601, because each file has its own notation or start.
 * A time that is invalid or ambiguous stays as it is, so the joined table reports it or asks about it.
 */
export function timeWriterOf({ time, mark }: Plan): (cells: readonly string[]) => string {
  if (time === null) return () => '';
  const reader = new TimeReader(time, mark);
  const isDated = time.parts[0]?.part === 'date';
  return (cells) => {
    const found = reader.read(cells);
    const isOpen = isDated && (time.otherOrder !== null || reader.ambiguousZones.size > 0 || found === 'other');
    if (!isOpen) return found === 'time' ? isoTime(reader, reader.offset) : '';
    const [date = '', ...others] = time.parts.map(({ column }) => cells[column]?.trim() ?? '');
    if (found !== 'time' || others.length === 0 || reader.ambiguousZones.size > 0) return [date, ...others].join(' ').trim();
    return `${date.replace(/[ T]0?0:00(:00)?$/, '')} ${isoTime(reader, reader.offset).slice(11)}`;
  };
}

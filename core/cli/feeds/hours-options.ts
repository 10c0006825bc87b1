/**
 * Parses the options `--hours`, `--days-off` and `--zone` of the `feed` commands, which sell a running machine's readings.
 * These options say when the machine works, so that missing readings at other times raise no alarm.
 */
import { readDaysOff, readShifts } from '../../dataset/typed/hours.ts';
import { allWeek, DAYS_OFF_MAX, SHIFTS_MAX, type WorkingHours } from '../../dataset/working-hours.ts';
import { argumentInvalid, zoneArgument } from '../input/arguments.ts';

/** A value is false for `--no-hours` or `--no-days-off`, which remove the setting. */
export interface HoursOptions {
  readonly hours?: readonly string[] | false;
  readonly daysOff?: readonly string[] | false;
  readonly zone?: string;
}

/** Returns the working hours that result from the options, or null for none. Omitted options keep their values from `before`. */
export function hoursOf({ hours, daysOff, zone }: HoursOptions, before: WorkingHours | null): WorkingHours | null {
  const kept = hours === false ? null : before;
  if (!hours && !daysOff && kept === null) return null;
  const zoneName = zone === undefined ? before?.zone : zoneArgument(zone, '--zone').name;
  if (zoneName === undefined) throw argumentInvalid("--hours and --days-off need the plant's time zone, such as --zone Europe/Berlin");
  return {
    zone: zoneName,
    shifts: hours ? parseShifts(hours.join(' ')) : (kept?.shifts ?? [allWeek]),
    daysOff: daysOff === undefined ? (kept?.daysOff ?? []) : parseDaysOff((daysOff || []).join(' ')),
  };
}

function parseShifts(text: string): WorkingHours['shifts'] {
  const read = readShifts(text);
  if (read.ok) return read.value;
  throw argumentInvalid(
    `--hours takes up to ${SHIFTS_MAX} shifts on a 24-hour clock, such as Mon-Fri 07:30-16:15 Sat 22:00-06:00, not "${text}"`,
  );
}

function parseDaysOff(text: string): WorkingHours['daysOff'] {
  const read = readDaysOff(text);
  if (read.ok) return read.value;
  throw argumentInvalid(`--days-off takes up to ${DAYS_OFF_MAX} days or ranges, such as 2027-05-01 2027-12-24..2027-12-31, not "${text}"`);
}

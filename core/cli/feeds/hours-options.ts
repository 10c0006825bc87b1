/** Reads the options for a feed's working hours. */
import { readDaysOff, readShifts } from '../../dataset/typed/hours.ts';
import { allWeek, DAYS_OFF_MAX, SHIFTS_MAX, type WorkingHours } from '../../dataset/working-hours.ts';
import { argumentInvalid, zoneArgument } from '../arguments.ts';

/** False removes the hours or the days. */
export interface HoursOptions {
  readonly hours?: readonly string[] | false;
  readonly daysOff?: readonly string[] | false;
  readonly zone?: string;
}

/** What the options leave out stays as in `before`. */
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

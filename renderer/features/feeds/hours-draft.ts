/**
 * Converts between a feed's working hours and the texts in their form fields.
 * Working hours say when the machine runs: its shifts, its days off and its time zone.
 */
import { daysOffText, readDaysOff, readShifts, shiftsText } from '../../../core/dataset/typed/hours.ts';
import { readZone } from '../../../core/dataset/typed/zones.ts';
import { allWeek, type WorkingHours } from '../../../core/dataset/working-hours.ts';
import { localZone } from '../listings/typed.ts';

export type HoursDraft = Readonly<Record<keyof WorkingHours, string>>;

export function hoursDraftOf(hours: WorkingHours | null, language?: string): HoursDraft {
  return {
    shifts: shiftsText(hours?.shifts ?? [], language),
    daysOff: daysOffText(hours?.daysOff ?? []),
    zone: hours?.zone ?? localZone(),
  };
}

/** Parses the fields. Returns null if they are empty, which means that the machine always runs, and undefined while a field is invalid. */
export function parseHoursDraft(draft: HoursDraft): WorkingHours | null | undefined {
  if (`${draft.shifts}${draft.daysOff}`.trim() === '') return null;
  const shifts = readShifts(draft.shifts.trim() || shiftsText([allWeek]));
  const daysOff = readDaysOff(draft.daysOff);
  const zone = readZone(draft.zone);
  return shifts.ok && daysOff.ok && zone.ok ? { zone: zone.value.name, shifts: shifts.value, daysOff: daysOff.value } : undefined;
}

import { hoursOf } from '../../../core/cli/feeds/hours-options.ts';
import type { WorkingHours } from '../../../core/dataset/working-hours.ts';

/** Reads working hours as the command line does. */
export function typedHours(shifts: string, daysOff = '', zone = 'Europe/Berlin'): WorkingHours {
  return hoursOf({ hours: [shifts], daysOff: [daysOff], zone }, null) as WorkingHours;
}

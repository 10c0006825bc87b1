/** Defines a machine's working hours: its weekly shifts in local time, and its days off (docs/spec/feeds.md#working-hours). */
import { z } from 'zod';
import { Zone } from './import/time/zones.ts';

export const weekdays = ['Mon', 'Tue', 'Wed', 'Thu', 'Fri', 'Sat', 'Sun'] as const;
export type Weekday = (typeof weekdays)[number];
export const SHIFTS_MAX = 28;
export const DAYS_OFF_MAX = 100;

const clock = z.string().regex(/^([01]\d|2[0-3]):[0-5]\d$/);

/** A shift begins on each of its days. Unless `to` is later than `from`, it ends on the next day. */
export const shiftSchema = z.object({ days: z.array(z.enum(weekdays)).min(1).max(7), from: clock, to: clock.or(z.literal('24:00')) });
export type Shift = z.infer<typeof shiftSchema>;

export const workingHoursSchema = z.object({
  zone: z
    .string()
    .regex(/^[\w+:/-]{1,100}$/)
    .refine((name) => Zone.named(name) !== null),
  shifts: z.array(shiftSchema).min(1).max(SHIFTS_MAX),
  /** No shift begins on these days. Both ends are included. */
  daysOff: z.array(z.object({ from: z.iso.date(), to: z.iso.date() }).refine(({ from, to }) => from <= to)).max(DAYS_OFF_MAX),
});
export type WorkingHours = z.infer<typeof workingHoursSchema>;

/** The shift of a machine that stops only on days off. */
export const allWeek: Shift = { days: [...weekdays], from: '00:00', to: '24:00' };

/**
 * Declares the calls for a fleet's alarms. An alarm says that a machine is outside its limits, or out of contact (docs/spec/alarms.md).
 * See operation.ts for the notation.
 */
import { z } from 'zod';
import { delegate, noWindow } from '../../../platform/operations/operation.ts';
import { line, localizedText, nothing, shortName } from '../../../platform/operations/shapes.ts';

export const ALARMS_LISTED_MAX = 1000;
const alarmKinds = ['high', 'low', 'contact'] as const;

const machineNames = {
  fleet: line(80),
  /** The machine's key in the table. */
  machine: line(80),
  /** The maker's own name for the machine, or otherwise its key. */
  displayName: line(80),
};

export const alarmView = z.strictObject({
  alarmId: line(16),
  ...machineNames,
  kind: z.enum(alarmKinds),
  /** The measurement, also if one of its extremes has crossed the limit. Null for a loss of contact, like `limit` and `worst`. */
  column: line(300).nullable(),
  unit: z.string(),
  limit: z.number().nullable(),
  startMs: z.int(),
  /** Null while the alarm is open. */
  endMs: z.int().nullable(),
  worst: z.strictObject({ value: z.number(), atMs: z.int() }).nullable(),
  isAcknowledged: z.boolean(),
  /** Whether corrected readings have shown that there was no excursion. */
  isWithdrawn: z.boolean(),
  /** What has happened, without the machine's name. */
  text: localizedText,
});
export type AlarmView = z.infer<typeof alarmView>;

/** Null means that this side has no limit. */
const bounds = { low: z.number().nullable(), high: z.number().nullable() };

/** The limits in force for a column of numbers and its extremes, and where they were set. */
export const limitView = z.strictObject({
  column: line(300),
  unit: z.string(),
  ...bounds,
  origin: z.enum(['template', 'fleet', 'machine']),
});
export type LimitView = z.infer<typeof limitView>;

/** Sets both limits of a column. With `bounds: null`, a machine follows its fleet again, and a fleet its template. */
export const limitChange = z.strictObject({ column: line(300), bounds: z.strictObject(bounds).nullable() });
export type LimitChange = z.infer<typeof limitChange>;

const latestView = z.strictObject({
  title: line(300),
  unit: z.string(),
  value: z.union([z.number(), z.string()]),
  atMs: z.int(),
  /** One value for each of the 24 periods up to `atMs`, oldest first. Empty for a column of texts. */
  trend: z.array(z.number().nullable()),
});
export type LatestView = z.infer<typeof latestView>;

/** The fields that alarms add to the view of a fleet's machine. */
export const watchedMachineFields = {
  displayName: machineNames.displayName,
  model: line(80).nullable(),
  serialNumber: line(80).nullable(),
  limits: z.array(limitView),
  /** Up to ten alarms that are open or not acknowledged. Open ones come first, and then the newest. */
  alarms: z.array(alarmView),
  /** The columns that have had a value, in the template's order. */
  latest: z.array(latestView),
};

const scope = z.strictObject({ fleet: shortName.optional(), machine: shortName.optional() });

export const alarmOperations = {
  /** Lists open alarms first, and then the newest. `onlyCurrent` keeps those that are open or not acknowledged. */
  'alarm.list': delegate.query(
    scope.extend({ onlyCurrent: z.boolean().optional(), count: z.int().min(1).max(ALARMS_LISTED_MAX).optional() }),
    z.array(alarmView),
    ['subscriptions'],
    { withoutDelegate: 'empty' },
  ),
  /** Acknowledges the given alarms, or otherwise all of the machine, of the fleet, or of all fleets. Safe to repeat. */
  'alarm.acknowledge': delegate.action(
    scope.extend({ alarmIds: z.array(line(80)).max(ALARMS_LISTED_MAX).optional() }),
    z.strictObject({ acknowledged: z.int() }),
  ),
  /** Lists what the metrics show of each machine that has not been removed. Works while the chain is unreachable. */
  'alarm.machines': noWindow.query(
    nothing,
    z.array(
      z
        .strictObject({ ...watchedMachineFields, ...machineNames, customer: line(80).nullable() })
        .omit({ alarms: true })
        .extend({ open: z.record(z.enum(alarmKinds), z.int()), unacknowledged: z.int() }),
    ),
    [],
  ),
} as const;

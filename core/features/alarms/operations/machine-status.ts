/** What a maker learns of a machine from its customer's status messages, and what the customer agrees to (docs/spec/alarms.md). */
import { z } from 'zod';
import { say } from '../../../base/sentence.ts';
import { line, localizedText } from '../../../platform/operations/shapes.ts';

export const statusNote = say`Every few minutes, a status message tells the maker your version of Vouchsafe, whether each machine, its source and its required sensors are working, how far a wrong clock is off, and the latest, lowest and highest values of the rows that you share. These values are sent before their period ends, and are updated if readings arrive late. A pause cannot recall them. You can turn status messages off at any time. Each period tells the maker whether they are on.`;

/** What a status message can say of a machine. */
export const reportedStates = ['running', 'silent', 'off-hours', 'source-broken', 'paused', 'waiting', 'unknown'] as const;

/** `atMs` is the time of the value's row. */
const cell = z.strictObject({ value: z.number(), atMs: z.int() });

export const machineStatusView = z.strictObject({
  state: z.enum([...reportedStates, 'unreachable']),
  why: localizedText,
  /** Whether the state is `silent`, `source-broken` or `unreachable`, the readings lag, or a recent value is outside its range. */
  hasProblem: z.boolean(),
  /** The required column that gets no usable readings, if the state is `silent` only because of it. */
  missingColumn: line(300).nullable(),
  /** By how much the newest readings are dated before their arrival, if the state is `unknown` because of that. */
  lagMinutes: z.int().nullable(),
  /** When the state was first reported. For `unreachable`, it is the time of the last status. */
  sinceMs: z.int(),
  /** When the customer's computer wrote the status, and its version of Vouchsafe. Without any status, the end of the latest period. */
  atMs: z.int(),
  version: line(32).nullable(),
  /** The columns that got a value in the ten minutes before the status. A column of texts has no extremes. */
  values: z.array(
    z.strictObject({
      title: line(300),
      unit: z.string(),
      latest: cell.extend({ value: z.union([z.number(), z.string()]) }),
      lowest: cell.nullable(),
      highest: cell.nullable(),
      /** Set if a value is outside the machine's limits. */
      outside: localizedText.nullable(),
    }),
  ),
});
export type MachineStatusView = z.infer<typeof machineStatusView>;

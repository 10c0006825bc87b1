/** What a customer's status message says of one machine: its state, and its recent values (docs/spec/alarms.md#status-messages). */
import { z } from 'zod';
import { hexOfLength } from '../../../base/hex-shapes.ts';
import { visibleLine } from '../../../base/visible-text.ts';
import { reportedStates } from '../operations/machine-status.ts';

const TEXT_LENGTH_MAX = 32;
/** The most columns of all machines together. A message with that many still fits into a slot. */
export const COLUMNS_MAX = 8000;

const shortText = (text: string) => visibleLine(text).slice(0, TEXT_LENGTH_MAX).toWellFormed();

export const statusTime = z.int().min(0).lt(1e13);
/** A cell's value, and the time of its row. */
const numberCell = z.tuple([z.number(), statusTime]);
const textCell = z.tuple([z.string().overwrite(shortText), statusTime]);

/** A column's latest value, followed by its lowest and its highest value if it has numbers. Null if it has no recent value. */
const columnSchema = z.union([z.tuple([numberCell, numberCell, numberCell]), z.tuple([textCell]), z.null()]);
export type ColumnStatus = z.infer<typeof columnSchema>;

export const machineStatusSchema = z.object({
  shareId: hexOfLength(8),
  /** A later version may add states. */
  state: z.enum(reportedStates).catch('unknown'),
  /** In the template's order. */
  columns: z.array(columnSchema).max(COLUMNS_MAX),
  /** Explains `silent`: the position of a required column that gets no usable readings, although the machine sends. */
  missing: z.int().min(0).optional(),
  /** Explains `unknown`: by how many minutes the newest readings are dated before their arrival. */
  lag: z.int().min(0).optional(),
});
export type MachineStatus = z.infer<typeof machineStatusSchema>;

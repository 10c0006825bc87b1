/**
 * The schema of a *pin*, which an OPC UA source stores for each variable that the owner has selected.
 * A server may renumber its nodes, so the pin records the variable's browse path, by which the source finds it again (docs/spec/sources.md).
 */

import { z } from 'zod';
import { itemId, machineChoice } from '../operations/machines.ts';

export const pin = z.strictObject({
  /** The node at which the variable was last found. */
  id: itemId,
  path: z.array(z.string().max(512)).max(32),
  /** No other variable had this path, so the path alone can find it. */
  isUnique: z.boolean(),
  /** Set if the variable cannot be found, and its former node now has another path. */
  isDisplaced: z.boolean().optional(),
  series: z.strictObject({ name: z.string().max(300), origin: itemId }).optional(),
  /** When the source last found that the node had changed. */
  movedMs: z.int().optional(),
});
export type Pin = z.infer<typeof pin>;

/** The only settings that a source's child process may change. `picks` are the selected variables. */
export const pinnedChoice = z.strictObject({
  picks: machineChoice.shape.picks.unwrap().min(1),
  pins: z.array(pin).max(10_000),
  rules: machineChoice.shape.rules,
});
export type PinnedChoice = z.infer<typeof pinnedChoice>;

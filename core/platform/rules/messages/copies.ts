/**
 * Storage nodes replicate each other's data: each node pages through the other nodes' inventories, and copies the items that it lacks.
 * This file defines the HTTP bodies for the inventory, and for the status of the copying (docs/spec/formats-http.md, "Copies").
 */
import { z } from 'zod';
import type { Hex } from '../../../base/bytes.ts';
import { hexOfLength } from '../../../base/hex-shapes.ts';
import { proxiesMax } from '../../../base/limits.ts';
import { MARKETS_MAX } from '../network/network-file.ts';

export const PAGE_ITEMS = 1000;
const count = z.int().min(0);

const itemSchema = z.object({
  /** The type of the stored item. A node skips the kinds that it does not know. */
  kind: z.string().max(20),
  id: hexOfLength(32),
  /**
   * Shows whether the item has changed. It is the version of a listing, the serial number of a catalogue entry, or a checksum of a name's
   * or mailbox's signatures. For all other items it is 0.
   */
  revision: count,
  /** The owner's signature on a deletion. */
  mark: hexOfLength(64).nullable(),
});
export type InventoryItem = z.infer<typeof itemSchema>;

/**
 * A position in a node's inventory. `run` changes whenever the node starts, because a node that was restored from a backup reuses
 * positions, which makes older cursors invalid.
 */
const cursorSchema = z.object({ run: hexOfLength(16), position: count });
export type InventoryCursor = z.infer<typeof cursorSchema>;

/** The response to `GET /v2/inventory/:run/:position`. Only the last page is not full. */
export const inventoryPageSchema = z.object({ version: z.literal(2), items: z.array(itemSchema).max(PAGE_ITEMS), next: cursorSchema });
export type InventoryPage = z.infer<typeof inventoryPageSchema>;

/** The response to `GET /v2/copies`: the result of a node's last round of copying. */
export const copyStatusSchema = z.object({
  /** The serial number of the network file that the round used, or 0 before the first round. */
  serial: count,
  /** The items and proving keys that this node has yet to copy. */
  missing: count,
  /** The node's own files that wait for repair. */
  damaged: count,
  /** The signing keys of the nodes whose inventory the round did not read to its end. */
  unread: z.array(hexOfLength(32)).max(MARKETS_MAX * proxiesMax),
});
export type CopyStatus = z.infer<typeof copyStatusSchema>;

/** The response to `GET /v2/copies/:sha256`. `copiedBytes` is null unless the node is copying that file now. */
export const copyProgressSchema = z.object({ version: z.literal(2), copiedBytes: count.nullable() });
export type CopyProgress = z.infer<typeof copyProgressSchema>;

/**
 * Whether the node that reported `status` holds everything that the node with `signingKey` holds.
 * `serial` is the number of a network file that lists both nodes.
 */
export function hasCopiesOf(status: CopyStatus, serial: number, signingKey: Hex): boolean {
  return status.serial >= serial && status.missing === 0 && status.damaged === 0 && !status.unread.includes(signingKey);
}

/** The HTTP bodies with which storage nodes copy from each other (docs/spec/formats-http.md, "Copies"). */
import { z } from 'zod';
import type { Hex } from '../base/bytes.ts';
import { proxiesMax } from '../base/limits.ts';
import { hexOfLength } from './enrolment.ts';
import { MARKETS_MAX } from './network-file.ts';

export const PAGE_ITEMS = 1000;
const count = z.int().min(0);

const itemSchema = z.object({
  /** A node skips the kinds that it does not know. */
  kind: z.string().max(20),
  id: hexOfLength(32),
  /** The version of a listing, the serial of a catalogue entry, a checksum of a name's or mailbox's signatures, and otherwise 0. */
  revision: count,
  /** The owner's signature on a deletion. */
  mark: hexOfLength(64).nullable(),
});
export type InventoryItem = z.infer<typeof itemSchema>;

/** `run` changes at each start of a node, because a restored node uses its positions again. */
const cursorSchema = z.object({ run: hexOfLength(16), position: count });
export type InventoryCursor = z.infer<typeof cursorSchema>;

/** The response to `GET /v2/inventory/:run/:position`. Only the last page is not full. */
export const inventoryPageSchema = z.object({ version: z.literal(2), items: z.array(itemSchema).max(PAGE_ITEMS), next: cursorSchema });
export type InventoryPage = z.infer<typeof inventoryPageSchema>;

/** The response to `GET /v2/copies`: the result of a node's last round of copying. */
export const copyStatusSchema = z.object({
  /** The serial of the round's network file, or 0 before the first round. */
  serial: count,
  /** The items and proving keys that this node has yet to copy. */
  missing: count,
  /** The node's own files that wait for repair. */
  damaged: count,
  /** The signing keys of the nodes whose inventory the round did not read to its end. */
  unread: z.array(hexOfLength(32)).max(MARKETS_MAX * proxiesMax),
});
export type CopyStatus = z.infer<typeof copyStatusSchema>;

/** Whether a node holds everything that the node with `signingKey` holds. The network file `serial` must list both. */
export function hasCopiesOf(status: CopyStatus, serial: number, signingKey: Hex): boolean {
  return status.serial >= serial && status.missing === 0 && status.damaged === 0 && !status.unread.includes(signingKey);
}

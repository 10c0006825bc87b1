/**
 * Keeps the time at which another computer last reached a node's front (docs/spec/network-health.md).
 * A lone node has no other company that could try its port. The record holds no client's address.
 */
import { join } from 'node:path';
import { z } from 'zod';
import { intactJsonIn, putJson } from '../company/files.ts';

const reachedFile = 'reached.json';
const reachedSchema = z.object({ url: z.string().max(300), atMs: z.int().min(0).max(8.64e15) });
export type Reached = z.infer<typeof reachedSchema>;

/** `home` is that of the front, or of the authority, to which the manager relays the record. */
export function storeReached(home: string, reached: Reached): Promise<void> {
  return putJson(join(home, reachedFile), reached);
}

/** A damaged record counts as missing, and the next client replaces it. */
export function reachedIn(home: string): Promise<Reached | undefined> {
  return intactJsonIn(join(home, reachedFile), reachedSchema);
}

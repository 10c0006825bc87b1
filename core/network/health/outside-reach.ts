/**
 * Stores the time at which another computer last reached the front, the process that serves a node's public port
 * (docs/spec/health.md). If a network has only one node, no other company can test that port, so this record is the evidence that
 * it is open. The record contains no client's address.
 */
import { join } from 'node:path';
import { z } from 'zod';
import { intactJsonIn, putJson } from '../company/files.ts';

const reachedFile = 'reached.json';
const reachedSchema = z.object({ url: z.string().max(300), atMs: z.int().min(0).max(8.64e15) });
export type Reached = z.infer<typeof reachedSchema>;

/** Saves the record in `home`. That is the front's home, or the authority's, to which the node's manager copies the record. */
export function storeReached(home: string, reached: Reached): Promise<void> {
  return putJson(join(home, reachedFile), reached);
}

/** Loads the record. A damaged record counts as missing, and is replaced when the next client connects. */
export function reachedIn(home: string): Promise<Reached | undefined> {
  return intactJsonIn(join(home, reachedFile), reachedSchema);
}

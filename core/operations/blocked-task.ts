/** A server's background task whose last run has failed. */
import { z } from 'zod';
import { errorView } from './shapes.ts';

/** `home` names the service or role, and is empty for a node's manager. `failures` counts the runs since `sinceMs`. */
export const blockedTask = z.object({ home: z.string(), name: z.string(), error: errorView, sinceMs: z.number(), failures: z.int() });
export type BlockedTask = z.infer<typeof blockedTask>;

/** A task may fail for a minute, as it does while another service restarts. */
export function hasLasted({ sinceMs }: BlockedTask, nowMs: number): boolean {
  return Math.abs(nowMs - sinceMs) >= 60_000;
}

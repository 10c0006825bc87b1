/** Remembers which node answered in place of a silent one, so that new connections of this process begin there. */
import { z } from 'zod';
import { systemClock } from '../system/system-clock.ts';

/** After this time we try the first node again, because the order of the list is the operators' choice. */
const REMEMBERED_MS = 3_600_000;

/** `from` is the first node of a list, and `to` is the node that answered. */
export const failoverSchema = z.strictObject({ from: z.string(), to: z.string(), atMs: z.number() });
export type Failover = z.infer<typeof failoverSchema>;

const failovers = new Map<string, Failover>();

export function rememberFailover(failover: Failover): void {
  failovers.set(failover.from, failover);
}

export function failoverFrom(url: string): Failover | undefined {
  const failover = failovers.get(url);
  return failover !== undefined && Math.abs(systemClock.nowMs() - failover.atMs) < REMEMBERED_MS ? failover : undefined;
}

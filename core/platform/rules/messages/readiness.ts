/**
 * The health endpoints of a network's services. An authority or a storage node reports here whether it can work, and if not, what blocks
 * it, such as a full disk (docs/spec/health.md#health-of-a-network).
 */
import { z } from 'zod';

export const readinessPath = '/v2/readiness';

export const readinessSchema = z.object({
  /** The service's clock, in Unix milliseconds. */
  nowMs: z.int(),
  /** What keeps the service from working, or null if nothing does. An unknown reason from a later release is parsed as `other`. */
  blocker: z
    .string()
    .pipe(z.enum(['disk', 'unwritable', 'quota', 'bucket', 'chain', 'other']).catch('other'))
    .nullable(),
  /** Whether a background task has been failing for a minute. */
  hasBlockedTask: z.boolean(),
});
export type Readiness = z.infer<typeof readinessSchema>;
export type ServiceBlocker = NonNullable<Readiness['blocker']>;

/** At this path, an authority tries to connect to the node of the company with this account. */
export const reachPath = (account: string) => `/v3/reach/${account}`;
export const reachSchema = z.object({ isReached: z.boolean() });

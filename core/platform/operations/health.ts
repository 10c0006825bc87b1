/**
 * A health status says whether data is flowing through a source (a connection to a machine), a feed (which sends its readings), or a
 * subscription (which receives them). If not, it gives the cause and a remedy.
 * This file has its schema, and declares the call that lists all statuses (docs/spec/health.md).
 */

import { z } from 'zod';
import { isTroubled, machineStateView } from './machine-state.ts';
import { delegate } from './operation.ts';
import { aboutView, line, localizedText } from './shapes.ts';
import { webhookOperations } from './webhook.ts';

export const healthView = z.strictObject({
  state: z.enum(['working', 'late', 'stopped']),
  /** When the state began. Null if no program is running in this home. */
  sinceMs: z.int().nullable(),
  cause: z.enum([
    'flowing',
    'question',
    'waiting',
    'silent',
    'series-silent',
    'source',
    'old-readings',
    'unsold',
    'overdue',
    'offline',
    'error',
    'failed-check',
    'used-up',
    'feed-ended',
    'paused',
    'ended',
    'not-running',
    'off-hours',
    'unknown',
  ]),
  why: localizedText,
  remedy: localizedText.nullable(),
  /** False if all is well, if the user has paused or ended it, if no data is due yet, or if the cause is `unknown`. */
  needsAttention: z.boolean(),
});
export type HealthView = z.infer<typeof healthView>;

export const healthEntryView = z.strictObject({
  about: aboutView.extend({ kind: z.enum(['source', 'feed', 'subscription']) }),
  name: line(300),
  health: healthView,
  /** Set for a machine of a fleet. */
  machineState: machineStateView.exactOptional(),
});
export type HealthEntryView = z.infer<typeof healthEntryView>;

/** Whether an entry needs the user's attention. For a machine, its state decides. */
export function isEntryTroubled({ health, machineState }: HealthEntryView): boolean {
  return machineState === undefined ? health.needsAttention : isTroubled(machineState);
}

export const healthOperations = {
  /** Lists the health of all sources, feeds and subscriptions that have not ended. Works while the chain is unreachable. */
  'health.list': delegate.query(z.strictObject({ withoutFleets: z.boolean().optional() }), z.array(healthEntryView), ['shares', 'health'], {
    withoutDelegate: 'empty',
  }),
  ...webhookOperations,
} as const;

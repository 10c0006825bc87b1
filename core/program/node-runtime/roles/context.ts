/**
 * A company's node divides its services into roles (front, validators, authority and storage), which normally run in separate processes.
 * This file defines what a role receives at its start. A role gets the keys of its own homes, and never the passphrase.
 */
import { z } from 'zod';
import { hexOfLength } from '../../../base/hex-shapes.ts';
import { roleNames } from '../../../network/company/node-folder.ts';
import type { HomeStore } from '../../../platform/home/home-store.ts';
import type { ServiceLog } from '../../../platform/http/server/http-service.ts';
import type { ServiceScheduler } from '../../../platform/scheduler/service-scheduler.ts';
import type { Metrics } from '../../launch/metrics.ts';
import type { Running } from '../../launch/service-home.ts';

export const launchSchema = z.strictObject({
  role: z.enum(roleNames),
  /** The node's folder. */
  home: z.string(),
  /** The key of each home, by its name in that folder. */
  keys: z.record(z.string(), hexOfLength(32)),
  metrics: z.strictObject({ host: z.string(), port: z.int() }).optional(),
});
export type RoleLaunch = z.infer<typeof launchSchema>;

export interface RoleContext {
  readonly home: string;
  readonly names: readonly string[];
  readonly log: ServiceLog;
  /** Runs the role's background tasks. It is closed before the role's services stop. */
  readonly scheduler: ServiceScheduler;
  readonly metrics: Metrics | undefined;
  /** The services that run now, by the name of their home. */
  readonly services: Map<string, Running>;
  open(name: string): Promise<HomeStore>;
}

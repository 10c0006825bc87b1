/**
 * A finding says whether a flow of readings is working, late or stopped, and explains the cause and the remedy to the user.
 * This file has the findings that all kinds of flow have in common. Each feature keeps its own rules in a file named health-rules.ts.
 */

import { type LocalizedText, say } from '../../../../base/sentence.ts';
import type { ConnectionPartView } from '../../../operations/connection.ts';
import type { HealthView } from '../../../operations/health.ts';
import type { ErrorView } from '../../../operations/shapes.ts';
import { transientErrors } from '../../../rules/messages/service-ports.ts';

/** The result of a health check. Without `sinceMs`, the state counts from when it was first seen. */
export interface Finding extends Pick<HealthView, 'state' | 'cause' | 'why'> {
  readonly remedy?: LocalizedText | undefined;
  readonly sinceMs?: number | undefined;
}

export const notRunning: Finding = {
  state: 'stopped',
  cause: 'not-running',
  why: say`No program is running for this home.`,
  remedy: say`Start "vouchsafe run", and leave it running.`,
};

const offline: Finding = {
  state: 'late',
  cause: 'offline',
  why: say`The network does not answer, so nothing is delivered.`,
  remedy: say`Check this computer's connection, or ask the operator. Deliveries catch up by themselves.`,
};

/** After the network was restored from a backup, work waits as if it were offline. It may need the user's consent to continue. */
export const networkRestored: Finding = {
  ...offline,
  why: say`The network was restored from a backup.`,
  remedy: say`Follow the notice in the app, or run "vouchsafe network reconcile".`,
};

/** Returns a finding if one of the needed network services (`parts`) is down or limited, and otherwise null. */
export function outageOf(parts: readonly ConnectionPartView[]): Finding | null {
  const failed = parts.find(({ state }) => state === 'down' || state === 'limited');
  if (failed === undefined) return null;
  return { ...offline, why: failed.why ?? offline.why, remedy: failed.remedy ?? offline.remedy };
}

/** Returns the given `working` finding only if all needed services have answered recently. Otherwise the cause is `unknown`. */
export function ifConfirmed(working: Finding, parts: readonly ConnectionPartView[]): Finding {
  const why = parts.find(({ state }) => state === 'unknown')?.why;
  return why ? { state: 'late', cause: 'unknown', why } : working;
}

export function errorFinding({ code, what, remedy, data }: ErrorView, state: Finding['state'] = 'stopped'): Finding {
  if (code === 'CHAIN_UNREACHABLE' && !data.needsUpdate) return offline;
  if (transientErrors.includes(code)) return { state: 'late', cause: 'offline', why: what, remedy };
  return { state, cause: 'error', why: what, remedy };
}

export const offHours: Finding = { state: 'working', cause: 'off-hours', why: say`No data is due outside the working hours.` };

export const worstOf = (findings: readonly Finding[]) => findings.find(({ state }) => state === 'stopped') ?? findings[0];

/**
 * Formats a health status as one line for the command line. The status says whether data is flowing from a machine (a source), to buyers (a
 * feed) or from an owner (a subscription). If it is not, the line gives the reason and any remedy.
 */

import { english } from '../../base/sentence.ts';
import type { HealthView } from '../../platform/operations/health.ts';
import { type MachineStateView, machineStateLabels } from '../../platform/operations/machine-state.ts';
import { formatMs } from './output.ts';

export function machineStateWord({ state }: MachineStateView): string {
  const label = english(machineStateLabels[state]);
  return state === 'not-running' ? label : label.toLowerCase();
}

/** Returns the reason and the remedy as one line, or no line for a working machine. */
export function machineStateLines({ state, why, remedy }: MachineStateView): string[] {
  if (state === 'working') return [];
  return [remedy === null ? english(why) : `${english(why)} ${english(remedy)}`];
}

export function describeMachineState(machineState: MachineStateView): string {
  return [machineStateWord(machineState), ...machineStateLines(machineState)].join('. ');
}

/** Describes a feed or subscription. That of a fleet's machine shows the machine's state. */
export function describeFlow({ health, machineState }: { health: HealthView; machineState?: MachineStateView | null }): string {
  return machineState ? describeMachineState(machineState) : describeHealth(health);
}

export function describeHealth({ state, sinceMs, cause, why, remedy }: HealthView): string {
  const since = sinceMs === null ? '' : ` since ${formatMs(sinceMs)}`;
  if (cause === 'flowing') return `${state}${since}`;
  return [
    `${cause === 'waiting' || cause === 'unknown' ? cause : state}${since}.`,
    english(why),
    ...(remedy === null ? [] : [english(remedy)]),
  ].join(' ');
}

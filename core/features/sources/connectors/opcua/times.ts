/**
 * Selects the timestamp with which an OPC UA value is recorded: the source's, the server's or the arrival time, as the owner has chosen.
 * It also detects a machine clock that is frozen, ahead or behind (docs/spec/sources.md#opc-ua).
 */

import { hash } from 'node:crypto';
import type { DataValue } from 'node-opcua-client';
import { textOfReading } from '../../../../dataset/readings/readings.ts';
import type { MachineTarget } from '../source-kind.ts';
import { nsOf, type TimeState } from './marks.ts';
import { type Moment, momentOf, type Reading, serverMomentOf, valueIn } from './variables.ts';

const AHEAD_MS_MAX = 60_000;
const BEHIND_MS_MAX = 5 * 60_000;

/** When a value arrived, by this computer's clock. */
export interface Arrival {
  readonly arrivalMs: number;
  /** The value arose after this time. Null for a first value, which may be of any age. */
  readonly sinceMs: number | null;
}

/** Returns `source`, `server` or `arrival` if the owner has chosen one for the variable with these names. */
export function timeChoiceOf({ rules, timeField }: Pick<MachineTarget, 'rules' | 'timeField'>, names: readonly string[]) {
  return rules?.find(({ match }) => names.includes(match))?.time ?? timeField;
}

export const usesSourceTime = (choice: string | undefined) => choice === undefined || choice === 'source';
export const isAhead = (moment: Moment | null, nowMs: number) => moment !== null && moment.ms > nowMs + AHEAD_MS_MAX;

export function chosenMoment(choice: string | undefined, dataValue: DataValue, arrivalMs: number): Moment | null {
  if (choice === 'arrival') return { ms: arrivalMs, ns: 0 };
  return choice === 'server' ? serverMomentOf(dataValue) : momentOf(dataValue);
}

/** Returns the variable's state after this reading. Its `fault` says what is wrong with the reading's time. */
export function checkTime(last: TimeState | undefined, choice: string | undefined, reading: Reading, arrival: Arrival): TimeState {
  const before = last?.choice === choice ? last : undefined;
  const atNs = nsOf(reading);
  const value = typeof reading.value === 'number' ? reading.value : hash('sha256', textOfReading(reading.value), 'base64');
  const state = { atNs, value, choice };
  if (before?.atNs === atNs) return before.value === value ? before : { ...state, fault: 'frozen-time' };
  if (choice !== undefined) return state;
  if (isAhead(reading, arrival.arrivalMs)) return { ...state, fault: 'time-ahead' };
  // After a fault, only a recent time shows that the clock is right again.
  const sinceMs = arrival.sinceMs ?? (before?.fault ? arrival.arrivalMs : 0);
  return reading.ms < sinceMs - BEHIND_MS_MAX ? { ...state, fault: 'time-behind' } : state;
}

/** Formats a value with its status and all three times as JSON, so that the owner can see which time to choose. */
export function exampleOf(dataValue: DataValue, arrivalMs: number): string {
  return JSON.stringify({
    value: String(textOfValue(dataValue)).slice(0, 40),
    status: dataValue.statusCode.name,
    source: dataValue.sourceTimestamp,
    server: dataValue.serverTimestamp,
    arrival: new Date(arrivalMs),
  });
}

function textOfValue(dataValue: DataValue): string | null {
  const value = valueIn(dataValue.value);
  return value === null ? null : textOfReading(value);
}

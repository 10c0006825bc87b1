/** Which fact decides a machine's state when several apply. test/integration/feeds/machine-state.test.ts compares the views. */
import { expect, test } from 'vitest';
import type { MachineStatusView } from '../../../../../core/features/alarms/operations/machine-status.ts';
import {
  type ReceivedMachineFacts,
  receivedMachineState,
  type SuppliedMachineFacts,
  suppliedMachineState,
} from '../../../../../core/features/fleets/machine-state.ts';

const why = 'a reason';
const flowing = { state: 'working', cause: 'flowing', why } as const;
const hot = { kind: 'high', endMs: null, text: why } as const;
const status = (state: MachineStatusView['state'], lagMinutes: number | null = null) => ({ state, why, lagMinutes });

test.each<[string, Partial<ReceivedMachineFacts>, string]>([
  ['a machine that waits for its subscription', { hasSubscription: false, health: { state: 'late', cause: 'waiting', why } }, 'joining'],
  ['an overdue machine without readings', { health: { state: 'stopped', cause: 'overdue', why }, status: status('silent') }, 'silent'],
  ['its own error before an alarm', { health: { state: 'stopped', cause: 'error', why }, alarms: [hot] }, 'stopped'],
  ['lost contact before an old value', { alarms: [hot, { ...hot, kind: 'contact' }] }, 'no-contact'],
  ['an ended alarm until it is acknowledged', { alarms: [{ ...hot, endMs: 1 }] }, 'was-out-of-range'],
  ['a machine that is back in contact', { alarms: [{ ...hot, kind: 'contact', endMs: 1 }] }, 'working'],
  ['a computer that is off at night', { health: { ...flowing, cause: 'off-hours' }, status: status('unreachable') }, 'off-hours'],
  ['a missing period while later ones arrive', { missingPeriod: why }, 'incomplete'],
  ['no green without a recent status', { status: status('unknown') }, 'unknown'],
  ['a dead sensor', { missingColumn: 'Oil', alarms: [{ ...hot, kind: 'contact' }] }, 'silent'],
  ['an alarm beside a dead sensor', { missingColumn: 'Oil', status: status('silent'), alarms: [hot] }, 'out-of-range'],
  ['a slow clock', { status: status('unknown', 15) }, 'late'],
  ['an alarm despite a slow clock', { status: status('unknown', 15), alarms: [hot] }, 'out-of-range'],
  ['no green from old periods alone', { behindSinceMs: 0 }, 'late'],
  ['a fresh status while old periods arrive', { behindSinceMs: 0, status: status('running') }, 'working'],
])('the maker sees %s', (_, facts, state) => {
  const usual = {
    health: flowing,
    hasSubscription: true,
    status: null,
    missingColumn: null,
    behindSinceMs: null,
    alarms: [],
    missingPeriod: null,
  };
  expect(receivedMachineState({ ...usual, ...facts }).state).toBe(state);
});

test.each<[string, Partial<SuppliedMachineFacts>, string]>([
  ['a missing consent despite a recent delivery', { asksForRecords: true }, 'needs-consent'],
  ['a refusal', { hasJoined: false, refusal: why, delivery: null }, 'refused'],
  ['a silent machine at a sound source', { health: { state: 'late', cause: 'source', why } }, 'silent'],
  ['no green without a running program', { health: { state: 'stopped', cause: 'not-running', why } }, 'not-running'],
  ['no green before the first delivery', { delivery: { state: 'waiting', cause: 'owner', why, remedy: null } }, 'waiting'],
  ['an absent maker', { delivery: { state: 'blocked', cause: 'partner', why, remedy: null } }, 'late'],
])('the customer sees %s', (_, facts, state) => {
  const usual = { state: 'running', hasJoined: true, refusal: null, asksForRecords: false, isSourceBroken: false } as const;
  expect(suppliedMachineState({ ...usual, health: flowing, delivery: { ...flowing, remedy: null }, ...facts }).state).toBe(state);
});

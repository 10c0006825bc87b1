/**
 * Decides the one state that all views show for a fleet's machine (docs/spec/health.md#machines).
 * There is one pure function for the maker and one for the customer. In each, the first rule that applies wins.
 */

import { type LocalizedText, say } from '../../base/sentence.ts';
import type { HealthView } from '../../platform/operations/health.ts';
import type { MachineStateView } from '../../platform/operations/machine-state.ts';
import type { AlarmView } from '../alarms/operations/alarms.ts';
import type { MachineStatusView } from '../alarms/operations/machine-status.ts';
import { describeMissingColumn } from '../alarms/status-view.ts';
import { recordsAsked } from '../channels/operations/messages.ts';
import { unconfirmedRestore } from '../feeds/selling/health-rules.ts';
import type { SuppliedMachineView } from './operations/invited-fleets.ts';

type State = MachineStateView['state'];

interface Explanation {
  readonly why: LocalizedText;
  readonly remedy?: LocalizedText | null | undefined;
}
type Health = Pick<HealthView, 'state' | 'cause'> & Explanation;

const tones: Readonly<Record<State, MachineStateView['tone']>> = {
  working: 'success',
  'off-hours': 'neutral',
  joining: 'neutral',
  waiting: 'neutral',
  unknown: 'neutral',
  paused: 'neutral',
  ended: 'neutral',
  'out-of-range': 'danger',
  'was-out-of-range': 'warning',
  silent: 'warning',
  'source-broken': 'danger',
  'no-contact': 'warning',
  'needs-consent': 'warning',
  refused: 'danger',
  incomplete: 'warning',
  late: 'warning',
  stopped: 'danger',
  'not-running': 'warning',
};

const describe = (state: State, { why, remedy = null }: Explanation): MachineStateView => ({ state, tone: tones[state], why, remedy });

const causesWithOwnState = ['off-hours', 'waiting', 'unknown', 'paused', 'ended', 'not-running'] as const;

/** Returns the state of a machine of which only the health of its feed or subscription is known. */
export function stateFromHealth(health: Health): MachineStateView {
  return describe(causesWithOwnState.find((cause) => cause === health.cause) ?? health.state, health);
}

export interface ReceivedMachineFacts {
  readonly health: Health;
  readonly hasSubscription: boolean;
  readonly status: Pick<MachineStatusView, 'state' | 'why' | 'lagMinutes'> | null;
  /** A required column that gets no usable readings. */
  readonly missingColumn: string | null;
  /** The end of the latest delivered period, if that is too old to count as evidence. */
  readonly behindSinceMs: number | null;
  /** The alarms that are open or not acknowledged. */
  readonly alarms: readonly Pick<AlarmView, 'kind' | 'endMs' | 'text'>[];
  /** Why a recent period was skipped, or why a delivered one cannot reach the table. */
  readonly missingPeriod: LocalizedText | null;
}

export function receivedMachineState(facts: ReceivedMachineFacts): MachineStateView {
  const { health, hasSubscription, status, missingColumn, behindSinceMs, alarms, missingPeriod } = facts;
  const ofDeliveries = stateFromHealth(health);
  if (!hasSubscription && health.cause === 'waiting') return describe('joining', health);
  // The customer's side can explain an overdue delivery, but no other reason to stop.
  if (health.state === 'stopped' && health.cause !== 'overdue' && health.cause !== 'not-running') return ofDeliveries;
  // A customer may switch its computer off outside the working hours.
  if (status?.state === 'unreachable' && health.cause !== 'off-hours') return describe('no-contact', status);
  const excursions = alarms.filter(({ kind }) => kind !== 'contact');
  const open = excursions.find(({ endMs }) => endMs === null);
  // The other columns still arrive, so their alarm comes first.
  if (missingColumn !== null && health.cause !== 'overdue')
    return describe(open === undefined ? 'silent' : 'out-of-range', { why: open?.text ?? describeMissingColumn(missingColumn) });
  if (status?.state === 'paused' || status?.state === 'source-broken' || status?.state === 'silent') return describe(status.state, status);

  const lostContact = alarms.find(({ kind, endMs }) => kind === 'contact' && endMs === null);
  if (lostContact !== undefined) return describe('no-contact', { why: lostContact.text });
  if (open !== undefined) return describe('out-of-range', { why: open.text });
  if (status?.lagMinutes) return describe('late', status);
  if (['late', 'stopped', 'not-running'].includes(ofDeliveries.state)) return ofDeliveries;
  if (status === null && behindSinceMs !== null && health.state === 'working')
    return describe('late', { why: say`Deliveries are arriving, but their readings end at ${new Date(behindSinceMs)}.` });
  if (missingPeriod !== null) return describe('incomplete', { why: missingPeriod });
  if (excursions[0] !== undefined)
    return describe('was-out-of-range', { why: excursions[0].text, remedy: say`Acknowledge the alarm when you have dealt with it.` });
  return status === null || status.state === 'running' || status.state === 'unreachable' ? ofDeliveries : describe(status.state, status);
}

export interface SuppliedMachineFacts extends Pick<SuppliedMachineView, 'state' | 'hasJoined' | 'refusal' | 'asksForRecords' | 'delivery'> {
  readonly health: Health;
  /** Whether the source has a fault of its own, as opposed to a machine that sends nothing. */
  readonly isSourceBroken: boolean;
}

/** Returns the state that the customer sees. It knows no alarms, because the limits are the maker's. */
export function suppliedMachineState(facts: SuppliedMachineFacts): MachineStateView {
  const { state, refusal, health, delivery } = facts;
  if (state === 'ended') return describe('ended', { why: say`This machine sends no more readings to the maker.` });
  if (state === 'restored') return describe('needs-consent', unconfirmedRestore);
  if (state === 'paused')
    return describe('paused', { why: say`You have paused this machine.`, remedy: say`Resume it to send readings again.` });
  if (refusal !== null) return describe('refused', { why: refusal });
  if (facts.asksForRecords) return describe('needs-consent', { why: recordsAsked });
  if (health.cause === 'source' || health.cause === 'silent') return describe(facts.isSourceBroken ? 'source-broken' : 'silent', health);

  const ofFeed = stateFromHealth(health);
  if (ofFeed.state === 'late' || ofFeed.state === 'stopped') return ofFeed;
  if (!facts.hasJoined || delivery === null)
    return describe('joining', { why: say`Waiting for the maker's Vouchsafe to add this machine.`, remedy: health.remedy });
  if (delivery.state === 'blocked') return describe(['partner', 'overdue'].includes(delivery.cause) ? 'late' : 'stopped', delivery);
  return ofFeed.state === 'working' ? describe(delivery.state, delivery) : ofFeed;
}

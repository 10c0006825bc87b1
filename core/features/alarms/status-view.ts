/** Turns a customer's newest status message into what the maker sees of one machine. */

import type { Hex } from '../../base/bytes.ts';
import { type Sentence, say } from '../../base/sentence.ts';
import type { Template, TemplateColumn } from '../feeds/rules/template.ts';
import type { MachineStatusView } from './operations/machine-status.ts';
import { excess, type Limit, sides } from './rules/limits.ts';
import type { ColumnStatus, MachineStatus } from './rules/machine-status.ts';
import { isFresh, STALE_MS } from './rules/status-rules.ts';
import { describeExcursion } from './views.ts';

/** A status message from one computer of a customer, after its signature was checked. */
export interface ReportedStatus {
  readonly atMs: number;
  readonly version: string | null;
  readonly machines: readonly (MachineStatus & { readonly listingId: Hex; readonly sinceMs?: number | undefined })[];
}

/** The status messages that the maker has accepted. fleets/status/receiving/statuses.ts receives them. */
export interface StatusSource {
  /** Whether an overdue status would have arrived, had its customer sent it. */
  readonly isListening: boolean;
  ofListing(listingId: Hex): ReportedStatus | undefined;
  onStatus(listener: (status: ReportedStatus) => Promise<void>): void;
}

interface WatchedMachine {
  readonly listingId: Hex;
  readonly template: Template;
  readonly limits: readonly Limit[];
  /** The end of the latest period that has arrived. */
  readonly lastDeliveryMs: number | null;
  /** The end of the latest period, if its header says that status messages are on. */
  readonly promisedMs: number | null;
}

type State = MachineStatusView['state'];

const problemStates: readonly State[] = ['silent', 'source-broken', 'unreachable'];

const explanations: Readonly<Record<Exclude<State, 'unreachable'>, Sentence>> = {
  running: say`Readings are arriving.`,
  silent: say`The customer's computer is running, but gets no readings from the machine. The machine may be off, or its clock may be ahead.`,
  'off-hours': say`No data is due outside the working hours.`,
  'source-broken': say`The customer's computer cannot collect readings. Ask the customer to check its source in Vouchsafe.`,
  paused: say`The customer has paused this machine.`,
  waiting: say`The customer does not send the current period. That is normal after a machine was added or resumed.`,
  unknown: say`The machine's present state is unknown. To learn it, your Vouchsafe must be running, connected and up to date.`,
};

const withheld = say`The customer sends status messages, but they do not arrive, although its periods do. Ask the network's operator why.`;

export const describeMissingColumn = (title: string): Sentence =>
  say`The required column "${title}" gets no usable readings. Ask the customer to check the sensor.`;

/** Returns null if the machine's customer sends no status messages. */
export function describeStatus(
  statuses: Omit<StatusSource, 'onStatus'>,
  { listingId, template, limits, lastDeliveryMs, promisedMs }: WatchedMachine,
  nowMs: number,
): MachineStatusView | null {
  const status = statuses.ofListing(listingId);
  const machine = status?.machines.find((each) => each.listingId === listingId);
  const atMs = machine && status ? status.atMs : promisedMs;
  const isWithdrawn = status?.version === null && status.atMs > Number(promisedMs);
  // A computer that has delivered a much later period is reachable. Only its header shows whether it has stopped its status messages.
  const isOvertaken = machine === undefined || (lastDeliveryMs ?? 0) > Number(atMs) + STALE_MS;
  if (atMs === null || (isOvertaken && (promisedMs === null || isWithdrawn))) return null;

  const fresh = isFresh(atMs, nowMs) ? machine : undefined;
  const state = fresh?.state ?? (statuses.isListening ? 'unreachable' : 'unknown');
  const missingColumn = (state === 'silent' && template.columns[fresh?.missing ?? -1]?.title) || null;
  const lagMinutes = (state === 'unknown' && fresh?.lag) || null;
  const explain = () => {
    if (missingColumn !== null) return describeMissingColumn(missingColumn);
    if (lagMinutes !== null)
      return say`The newest readings are dated ${lagMinutes} minutes before their arrival. The machine's clock is slow, or it is sending a backlog. If this lasts, ask the customer to check the clock and its time zone.`;
    if (state !== 'unreachable') return explanations[state];
    return isOvertaken
      ? withheld
      : say`The customer's computer has not reported since ${new Date(atMs)}. Ask the customer whether Vouchsafe is running and connected.`;
  };
  const values = template.columns.flatMap((column, position) => {
    const limit = limits.find(({ positions }) => positions.includes(position));
    return describeColumn(limit, column, machine?.columns[position] ?? null) ?? [];
  });
  const isOutside = state !== 'unknown' && values.some(({ outside }) => outside !== null);
  const hasProblem = problemStates.includes(state) || lagMinutes !== null || isOutside;
  const sinceMs = fresh?.sinceMs ?? atMs;
  return { state, why: explain(), hasProblem, missingColumn, lagMinutes, sinceMs, atMs, version: status?.version ?? null, values };
}

function describeColumn(limits: Limit | undefined, { title, unit, kind }: TemplateColumn, cells: ColumnStatus) {
  if (cells === null || (kind === 'number') !== (cells.length === 3)) return null;
  const latest = { title, unit, latest: cellView<number | string>(cells[0]) };
  if (cells.length === 1) return { ...latest, lowest: null, highest: null, outside: null };

  const extremes = { lowest: cellView(cells[1]), highest: cellView(cells[2]) };
  const [outside = null] = sides.flatMap((side) => {
    const limit = limits?.[side] ?? null;
    const worst = side === 'high' ? extremes.highest : extremes.lowest;
    return limit !== null && excess(side, limit, worst.value) > 0
      ? describeExcursion({ kind: side, column: title, unit, limit, worst })
      : [];
  });
  return { ...latest, ...extremes, outside };
}

const cellView = <Value>([value, atMs]: readonly [Value, number]) => ({ value, atMs });

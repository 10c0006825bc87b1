/** Turns a customer's newest status message into what the maker sees of one machine. */
import type { Hex } from '../../../../base/bytes.ts';
import { type Sentence, say } from '../../../../base/sentence.ts';
import { formatDecimal } from '../../../../dataset/decimal.ts';
import { decimalOfReading } from '../../../../dataset/readings/readings.ts';
import { unitForPeople } from '../../../../dataset/units/for-people.ts';
import type { MachineStatusView } from '../../../../operations/machine-status.ts';
import type { ColumnStatus } from '../../../../sharing/channels/status.ts';
import { isFresh, STALE_MS } from '../../../../sharing/channels/status-rules.ts';
import type { Template, TemplateColumn } from '../../../../sharing/listings/template.ts';
import type { Statuses } from './statuses.ts';

interface WatchedMachine {
  readonly listingId: Hex;
  readonly template: Template;
  /** The end of the latest period that has arrived. */
  readonly lastDeliveryMs: number | null;
}

type State = MachineStatusView['state'];

const problemStates: readonly State[] = ['silent', 'source-broken', 'unreachable'];

const explanations: Readonly<Record<Exclude<State, 'unreachable'>, Sentence>> = {
  running: say`Readings are arriving.`,
  silent: say`The customer's computer is running, but gets no readings from the machine.`,
  'off-hours': say`No data is due outside the working hours.`,
  'source-broken': say`The customer's computer cannot collect readings. Ask the customer to check its source in Vouchsafe.`,
  paused: say`The customer has paused this machine.`,
  waiting: say`The customer does not send the current period. That is normal after a machine was added or resumed.`,
  unknown: say`The machine's present state is unknown. To learn it, your Vouchsafe must be running, connected and up to date.`,
};

/** Returns null if the machine's customer sends no status messages. */
export function describeStatus(
  statuses: Pick<Statuses, 'ofListing' | 'isListening'>,
  { listingId, template, lastDeliveryMs }: WatchedMachine,
  nowMs: number,
): MachineStatusView | null {
  const status = statuses.ofListing(listingId);
  const machine = status?.machines.find((each) => each.listingId === listingId);
  if (status === undefined || machine === undefined) return null;
  const { atMs, version } = status;
  // A computer that has delivered a much later period is reachable, and has only stopped its status messages.
  if (lastDeliveryMs !== null && lastDeliveryMs > atMs + STALE_MS) return null;

  const staleState = statuses.isListening ? 'unreachable' : 'unknown';
  const state = isFresh(atMs, nowMs) ? machine.state : staleState;
  const why =
    state === 'unreachable'
      ? say`The customer's computer has not reported since ${new Date(atMs)}. Ask the customer whether Vouchsafe is running and connected.`
      : explanations[state];
  const values = template.columns.flatMap((column, position) => describeColumn(template, column, machine.columns[position] ?? null) ?? []);
  const hasProblem = problemStates.includes(state) || (state !== 'unknown' && values.some(({ outside }) => outside !== null));
  return { state, why, hasProblem, atMs, version, values };
}

function describeColumn({ promise }: Template, { title, unit, kind }: TemplateColumn, cells: ColumnStatus) {
  if (cells === null || (kind === 'number') !== (cells.length === 3)) return null;
  const latest = { title, unit, latest: cellView<number | string>(cells[0]) };
  if (cells.length === 1) return { ...latest, lowest: null, highest: null, outside: null };

  const extremes = { lowest: cellView(cells[1]), highest: cellView(cells[2]) };
  const range = promise.between.find((each) => each.title === title);
  const isTooHigh = range !== undefined && extremes.highest.value > Number(range.high);
  const isTooLow = range !== undefined && extremes.lowest.value < Number(range.low);
  if (!isTooHigh && !isTooLow) return { ...latest, ...extremes, outside: null };
  const worst = isTooHigh ? extremes.highest : extremes.lowest;
  const suffix = unit === '' ? '' : ` ${unitForPeople(unit)}`;
  const outside = say`"${title}" was ${{ decimal: formatDecimal(decimalOfReading(worst.value)) }}${suffix} at ${new Date(worst.atMs)}. The expected range is ${{ decimal: range.low }} to ${{ decimal: range.high }}.`;
  return { ...latest, ...extremes, outside };
}

const cellView = <Value>([value, atMs]: readonly [Value, number]) => ({ value, atMs });

/**
 * Prints the results of the `vouchsafe fleet` commands.
 * A *fleet* collects the readings of many similar machines in one table, and its *template* prescribes their columns and expected ranges.
 * Data arrives in *periods*, such as hours. A machine's *findings* are the periods that were out of range, incomplete or skipped.
 */

import { roundedCoins, roundsToZero } from '../../base/coins.ts';
import { english } from '../../base/sentence.ts';
import { intervalText } from '../../dataset/table/intervals.ts';
import { unitForPeople } from '../../dataset/units/for-people.ts';
import type { TemplateColumn } from '../../features/feeds/rules/template.ts';
import type { FleetMachineView, FleetSummaryView, FleetView } from '../../features/fleets/operations/fleets.ts';
import { describeCompleteness, describeDeadline, describeRows } from '../listings/listing-text.ts';
import { machineStateLines, machineStateWord } from '../output/health-text.ts';
import { addResult, alignedRows, formatMs, print, printFields, warn } from '../output/output.ts';
import { describeSum } from '../output/price-text.ts';
import { compactedNote, keepDaysWarning } from '../subscriptions/destination.ts';
import { alarmLines } from './alarm-text.ts';

const NAMES_SHOWN = 5;
const ID_LENGTH_SHOWN = 12;
const FINDING_LABELS = { outside: 'out of range', incomplete: 'with missing readings', skipped: 'skipped' };

export function describeMachineCount({ machineCount, stateCounts }: FleetSummaryView): string {
  return `${machineCount} (working: ${stateCounts.working}, needing attention: ${stateCounts.troubled})`;
}

export function reportFleet(fleet: FleetView): void {
  const { template, machines } = fleet;
  addResult('fleet show', fleet);
  printFields({
    fleet: fleet.name,
    ...templateFields(template),
    into: fleet.into,
    ...(fleet.bucket !== null && { endpoint: fleet.bucket.endpoint, region: fleet.bucket.region }),
    ...(fleet.bucket?.awsProfile !== undefined && { 'AWS profile': fleet.bucket.awsProfile }),
    compact: fleet.compact ? compactedNote : 'no',
    ...(fleet.keepDays !== null && { 'days kept in the home': fleet.keepDays }),
    ...(fleet.checkColumns && { 'check columns': 'template_check, template_reason' }),
    ...(fleet.recordsPeriods && { 'periods of invited machines': 'recorded on the chain' }),
    ...(fleet.replacesPeriods && { 'late or corrected readings': 'replace their period' }),
    machines: describeMachineCount(fleet),
    'delivered periods': fleet.paid,
    ...(!roundsToZero(fleet.spent) && { spent: describeSum(fleet.spent) }),
    ...(fleet.budget !== '0' && { budgets: `${describeSum(fleet.budget)} (left: ${describeSum(fleet.budgetLeft)})` }),
  });
  if (machines.length > 0) printMachines(machines);
  print(...alarmLines(machines.flatMap(({ alarms }) => alarms)));
  if (fleet.keepDays !== null) warn(keepDaysWarning);
}

function templateFields(template: FleetView['template']) {
  const { columns, cadence, promise } = template;
  const takes = columns.flatMap(({ title, take }) => (take === undefined || take === cadence.every?.take ? [] : { title, take }));
  return {
    columns: columns.map(describeColumn).join(', '),
    period: intervalText(1000 * cadence.periodSeconds),
    rows: describeRows({ every: cadence.every, takes }),
    ranges: promise.between.map(({ title, low, high }) => `${title}=${low}..${high}`).join(', ') || 'none',
    completeness: describeCompleteness(template),
    readings: template.everyReading ? 'all proved' : 'checked on delivery',
    deadline: describeDeadline(template.recordWithinSeconds),
  };
}

function describeColumn({ title, unit, optional }: TemplateColumn): string {
  const notes = [...(unit === '' ? [] : [unitForPeople(unit)]), ...(optional ? ['optional'] : [])];
  return notes.length === 0 ? title : `${title} (${notes.join(', ')})`;
}

/** Prints a table of the machines, followed by their messages. A message that several machines share is printed once. */
export function printMachines(machines: readonly FleetMachineView[]): void {
  const hasCosts = machines.some(({ spent, budgetLeft }) => budgetLeft !== null || !roundsToZero(spent));
  const header = ['machine', 'state', 'last arrival', 'delivered', ...(hasCosts ? ['spent', 'budget left'] : []), 'subscription'];
  const hasShares = machines.some(({ readers }) => readers !== null);
  const hasCodes = machines.some(({ readers, customer }) => readers !== null && customer === null);
  const rows = machines.map((machine) => [
    ...machineRow(machine, hasCosts),
    ...(hasShares ? [machine.readers?.level ?? '-'] : []),
    ...(hasCodes ? [machine.code ?? machine.sealedCode ?? '-'] : []),
  ]);
  print('', ...alignedRows([[...header, ...(hasShares ? ['readers'] : []), ...(hasCodes ? ['your code'] : [])], ...rows]));
  const messages = machines.flatMap((machine) => machineMessages(machine).map((text) => ({ text, name: machine.name })));
  for (const [text, same] of Map.groupBy(messages, (message) => message.text)) {
    const names = same.slice(0, NAMES_SHOWN).map(({ name }) => name);
    print(`${names.join(', ')}${same.length > NAMES_SHOWN ? ` and ${same.length - NAMES_SHOWN} more` : ''}: ${text}`);
  }
}

function machineRow(machine: FleetMachineView, hasCosts: boolean): string[] {
  const { name, lastArrivalMs, deliveredPercent, spent, budgetLeft, subscriptionId } = machine;
  return [
    machine.displayName === name ? name : `${name} (${machine.displayName})`,
    machineStateWord(machine.machineState),
    lastArrivalMs === null ? 'none' : formatMs(lastArrivalMs),
    deliveredPercent === null ? '-' : `${deliveredPercent} %`,
    ...(hasCosts ? [roundedCoins(spent), budgetLeft === null ? '-' : roundedCoins(budgetLeft)] : []),
    subscriptionId?.slice(0, ID_LENGTH_SHOWN) ?? '-',
  ];
}

function periodMessages({ findings, metTemplate }: FleetMachineView): string[] {
  if (findings.length === 0) return metTemplate ? ['Each delivery of the last 30 days has met the template.'] : [];
  return findings.map(
    ({ kind, count, startMs, why }) =>
      `Periods ${FINDING_LABELS[kind]} in the last 30 days: ${count}. The latest began at ${formatMs(startMs)}. ${english(why)}`,
  );
}

function columnMessages({ absentColumns, conversions }: FleetMachineView): string[] {
  const converted = conversions.map(({ title, from }) => `${title} from ${unitForPeople(from)}`);
  return [
    ...(absentColumns.length === 0 ? [] : [`Absent columns: ${absentColumns.join(', ')}.`]),
    ...(converted.length === 0 ? [] : [`Converted: ${converted.join(', ')}.`]),
  ];
}

function machineMessages(machine: FleetMachineView): string[] {
  const { machineState, warnings, readers, heldUpBy } = machine;
  const code = machine.code ?? machine.sealedCode;
  const vouched = readers?.level === 'vouched' ? [english(readers.text)] : [];
  const isConfirmed = readers?.level === 'partners';
  const confirmation = code === null || isConfirmed ? [] : [`Tell the owner this code by phone, unless you have done so: ${code}`];
  const heldUp =
    heldUpBy === null ? [] : [`The owner sends no more data until you accept the waiting delivery of ${heldUpBy}, or remove that machine.`];
  const others = warnings.map(english).filter((warning) => !warning.startsWith(english(machineState.why)));
  return [
    ...vouched,
    ...confirmation,
    ...heldUp,
    ...machineStateLines(machineState),
    ...periodMessages(machine),
    ...others,
    ...columnMessages(machine),
  ];
}

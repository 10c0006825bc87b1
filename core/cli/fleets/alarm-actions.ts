/** Implements the `vouchsafe fleet` commands for alarms, limits and the names of machines. */
import { unitForPeople } from '../../dataset/units/for-people.ts';
import { ALARMS_LISTED_MAX, type LimitChange } from '../../features/alarms/operations/alarms.ts';
import { nameArgument } from '../feeds/feed-options.ts';
import { type HomeOptions, withMember } from '../homes/unlock.ts';
import { argumentInvalid } from '../input/arguments.ts';
import { addEntries, addResult, alignedRows, print, printFields, warn } from '../output/output.ts';
import { alarmLine } from './alarm-text.ts';

const TEXT_LENGTH_MAX = 80;

type ScopeOptions = HomeOptions & { machine?: string; all?: true };
type LimitOptions = ScopeOptions & { set?: string[]; remove?: string[]; reset?: string[] };
type NameOptions = HomeOptions & { displayName?: string; model?: string; serialNumber?: string };

const optionalName = (typed: string | undefined) => (typed === undefined ? undefined : nameArgument(typed));

export async function listAlarms(name: string | undefined, options: ScopeOptions): Promise<void> {
  const request = { fleet: optionalName(name), machine: optionalName(options.machine), onlyCurrent: !options.all };
  const alarms = await withMember(options, (call) => call('alarm.list', request));
  addEntries('fleet alarms', alarms);
  if (alarms.length === 0) print('No alarms. New ones are found only while `vouchsafe run` or the app is running.');
  else print(...alarms.map(alarmLine));
  if (alarms.length === ALARMS_LISTED_MAX) warn(`The list ends after ${ALARMS_LISTED_MAX} alarms. Use --machine to see older ones.`);
}

export async function acknowledge(name: string, ids: string[], options: ScopeOptions): Promise<void> {
  if (ids.length === 0 ? !options.all && options.machine === undefined : options.all)
    throw argumentInvalid('give either the ids of alarms, or --machine, or --all');
  const request = { fleet: nameArgument(name), machine: optionalName(options.machine), alarmIds: ids.length === 0 ? undefined : ids };
  const result = await withMember(options, (call) => call('alarm.acknowledge', request));
  addResult('fleet acknowledge', result);
  print(`Alarms acknowledged: ${result.acknowledged}.`);
}

export async function limits(name: string, options: LimitOptions): Promise<void> {
  const { set = [], remove = [], reset = [] } = options;
  const machine = optionalName(options.machine);
  const changes = [
    ...reset.map((column) => ({ column, bounds: null })),
    ...remove.map((column) => ({ column, bounds: { low: null, high: null } })),
    ...set.map(parseRange),
  ];
  for (const [column, { length }] of Map.groupBy(changes, (change) => change.column))
    if (length > 1) warn(`One change of "${column}" has no effect: the last --set overrides all others, and --remove overrides --reset.`);
  const inForce = await withMember(options, (call) => call('fleet.limits', { name: nameArgument(name), machine, changes }));
  addEntries('fleet limits', inForce);
  const rows = inForce.map(({ column, unit, low, high, origin }) => [
    column,
    `${low ?? '-'}`,
    `${high ?? '-'}`,
    unitForPeople(unit),
    origin,
  ]);
  print(...alignedRows([['column', 'lower limit', 'upper limit', 'unit', 'set in'], ...rows]));
}

function parseRange(typed: string): LimitChange {
  const [, column, low, high] = /^(.{1,300})=(-?\d{1,49}(?:\.\d+)?)?\.\.(-?\d{1,49}(?:\.\d+)?)?$/.exec(typed) ?? [];
  if (column === undefined) throw argumentInvalid(`--set takes a column and its limits, such as Oil=0..110 or Oil=..110, not "${typed}"`);
  return { column, bounds: { low: low === undefined ? null : Number(low), high: high === undefined ? null : Number(high) } };
}

export async function describe(name: string, machine: string, options: NameOptions): Promise<void> {
  const { displayName, model, serialNumber } = options;
  if ([displayName, model, serialNumber].some((text = '') => text.length > TEXT_LENGTH_MAX))
    throw argumentInvalid(`a display name, model or serial number has at most ${TEXT_LENGTH_MAX} characters`);
  const request = { name: nameArgument(name), machine: nameArgument(machine), displayName, model, serialNumber };
  const view = await withMember(options, (call) => call('fleet.describe', request));
  addResult('fleet describe', view);
  printFields({
    machine: view.name,
    'display name': view.displayName,
    model: view.model ?? '-',
    'serial number': view.serialNumber ?? '-',
  });
}

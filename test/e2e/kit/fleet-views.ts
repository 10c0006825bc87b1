/** Makes up the responses about a maker's fleet of presses, from the recorded sample fleet. */
import type { Template } from '../../../core/features/feeds/rules/template.ts';
import type { FleetMachineView, FleetView } from '../../../core/features/fleets/operations/fleets.ts';
import { countStates, type MachineStateView } from '../../../core/platform/operations/machine-state.ts';
import type { AppView } from '../../../electron/views.ts';
import { savePicture, wantsPictures } from './app.ts';
import { chartsOf } from './feed-views.ts';
import { inMain } from './in-main.ts';
import type { Responses, Screen } from './recorded.ts';
import { ids, recorded } from './recording.ts';
import { settled } from './settled.ts';

export const MAKER_CODE = '7F3A-91C2-0B5E-D844-62AF-1E07';

export const template: Template = {
  name: 'Presses',
  columns: [
    { title: 'Oil', unit: 'Cel', kind: 'number' },
    { title: 'Pressure', unit: 'bar', kind: 'number' },
    { title: 'Vibration', unit: 'mm/s', kind: 'number', optional: true },
  ],
  cadence: { periodSeconds: 3600, zone: null, every: null },
  promise: { between: [{ title: 'Oil', low: '0', high: '110' }], minRows: 1, coverage: null, maxGapSeconds: null },
  everyReading: false,
  recordWithinSeconds: null,
};

const sampleFleet = recorded('buyer', 'fleet.get', { name: ids.fleet });
/** It has an open alarm, because its oil is too hot. */
export const hotMachine = sampleFleet.machines.find(({ name }) => name === ids.machine) as FleetMachineView;
const workingMachine = sampleFleet.machines.find(({ name }) => name !== ids.machine) as FleetMachineView;

export function machineState(state: MachineStateView['state'], why = 'The readings arrive.'): MachineStateView {
  const calm = state === 'working' ? 'success' : 'neutral';
  return { state, tone: ['was-out-of-range', 'needs-consent', 'stopped'].includes(state) ? 'warning' : calm, why, remedy: null };
}

export function machineWith(name: string, changes: Partial<FleetMachineView> = {}): FleetMachineView {
  return { ...workingMachine, name, displayName: name, machineState: machineState('working'), ...changes };
}

export function fleetWith(machines: FleetMachineView[], changes: Partial<FleetView> = {}): FleetView {
  const counts = { machineCount: machines.length, stateCounts: countStates(machines) };
  return { ...sampleFleet, name: template.name, into: '/home/carl/presses', template, machines, ...counts, ...changes };
}

/** Answers the list of fleets, and the pages of this fleet and its machines. */
export function fleetResponses(fleet: FleetView): Responses {
  const [summary] = recorded('buyer', 'fleet.list', {});
  const { name, machineCount, stateCounts } = fleet;
  const subscription = recorded('buyer', 'subscription.get', { subscriptionId: hotMachine.subscriptionId ?? '' });
  return {
    ...chartsOf('buyer', { kind: 'fleet', id: ids.fleet, machine: ids.machine }),
    'fleet.list': summary ? [{ ...summary, name, machineCount, stateCounts }] : [],
    'fleet.get': fleet,
    'customer.list': [],
    'alarm.list': fleet.machines.flatMap(({ alarms }) => alarms),
    'subscription.get': { ...subscription, into: fleet.into },
  };
}

/** Gives the recorded profiles another network's name, because the sample hides what only a real network needs. */
export function outsideSample(): Partial<AppView> {
  return { profiles: recorded('owner', 'app.get', {}).profiles.map((profile) => ({ ...profile, networkName: 'Maker network' })) };
}

/** With `--pictures`, saves a picture that `npm run pictures` copies into the manual. */
export async function manualPicture({ app, window }: Screen, name: string): Promise<void> {
  if (!wantsPictures) return;
  // renderer/features/help/help.module.css reserves space of this shape.
  await inMain(async () => (await app.browserWindow(window)).evaluate((frame) => frame.setContentSize(1200, 760)));
  await window.mouse.move(0, 0);
  await settled(window);
  await savePicture(app, `manual-${name}`);
}

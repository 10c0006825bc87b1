/** Tests what the main process knows about running sources, feeds and subscriptions. */
import { expect, test, vi } from 'vitest';
import type { HealthEntryView } from '../../../../core/operations/health.ts';
import { Collecting } from '../../../../electron/main/collecting.ts';
import type { InstallationState } from '../../../../electron/main/installation.ts';
import { reportOf } from '../../../../electron/processes/delegate/collecting-report.ts';
import { name as sampleName } from '../../../../electron/processes/delegate/sample-machine.ts';
import type { ServiceView } from '../../../../electron/views.ts';

const entry = (kind: string, { name = 'Oven', state = 'working', needsAttention = false } = {}) =>
  ({ about: { kind }, name, health: { state, needsAttention } }) as HealthEntryView;

function setUp() {
  let state: ServiceView['state'] = 'stopped';
  const power = { start: vi.fn(() => 0), stop: vi.fn() };
  const onFailing = vi.fn();
  const installation = { state: { profiles: [{ id: 'ada', delegate: '0x11' }] } as InstallationState };
  const collecting = new Collecting({ installation, services: { stateOf: () => state }, power, onFailing });
  const become = (next: typeof state, entries?: HealthEntryView[]) => {
    state = next;
    if (entries !== undefined) collecting.note('ada', reportOf(entries));
    collecting.update();
  };
  return { collecting, become, power, onFailing };
}

test('counts what runs and what the lock has stopped, without what the user has paused', () => {
  const { collecting, become } = setUp();
  expect(collecting.view).toEqual({ running: null, stopped: null, isUnknown: true });
  become('running', [entry('source', { state: 'stopped', needsAttention: true }), entry('feed'), entry('feed', { state: 'stopped' })]);
  const counts = { sources: 1, feeds: 1, subscriptions: 0, troubled: 1 };
  expect(collecting.view).toEqual({ running: counts, stopped: null, isUnknown: false });
  become('stopped');
  expect(collecting.view).toEqual({ running: null, stopped: counts, isUnknown: false });
});

test('keeps the computer awake only while a real source runs, also through a restart', () => {
  const { become, power } = setUp();
  become('running', [entry('subscription'), entry('source', { name: sampleName })]);
  expect(power.start).not.toHaveBeenCalled();
  become('running', [entry('source')]);
  become('restarting');
  expect(power.start.mock.calls).toEqual([['prevent-app-suspension']]);
  expect(power.stop).not.toHaveBeenCalled();
  become('stopped');
  expect(power.stop.mock.calls).toEqual([[0]]);
});

test('reports a failing delegate once', () => {
  const { become, onFailing } = setUp();
  become('running', [entry('feed')]);
  for (const state of ['failing', 'starting', 'failing'] as const) become(state);
  expect(onFailing.mock.calls).toEqual([['ada']]);
});

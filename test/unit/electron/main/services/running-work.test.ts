/** Tests what the main process knows about running sources, feeds and subscriptions. */
import { expect, test, vi } from 'vitest';
import { english } from '../../../../../core/base/sentence.ts';
import type { HealthEntryView } from '../../../../../core/platform/operations/health.ts';
import type { InstallationState } from '../../../../../electron/main/installation/installation.ts';
import { consequencesOfQuitting } from '../../../../../electron/main/lifecycle/quit-consequences.ts';
import { Collecting } from '../../../../../electron/main/services/running-work.ts';
import { reportOf } from '../../../../../electron/processes/collecting-report.ts';
import { name as sampleName } from '../../../../../electron/processes/delegate/sample-machine.ts';
import type { ServiceView } from '../../../../../electron/views.ts';

const entry = (kind: string, { name = 'Oven', state = 'working', needsAttention = false } = {}) =>
  ({ about: { kind }, name, health: { state, needsAttention } }) as HealthEntryView;

const none = { listings: 0, shares: 0, orders: 0, approvals: 0 };

function setUp() {
  let state: ServiceView['state'] = 'stopped';
  const power = { start: vi.fn(() => 0), stop: vi.fn() };
  const onFailing = vi.fn();
  const installation = {
    state: { profiles: [{ id: 'ada', delegate: '0x11' }], waiting: {} } as InstallationState,
    update: (change: object): void => void Object.assign(installation.state, change),
  };
  const collecting = new Collecting({
    installation,
    services: { stateOf: () => state, isFailing: () => state === 'failing' },
    power,
    onFailing,
  });
  const become = (next: typeof state, entries?: HealthEntryView[], trades = none) => {
    state = next;
    if (entries !== undefined) collecting.note('ada', { ...trades, ...reportOf(entries) });
    collecting.update();
  };
  return { collecting, become, power, onFailing };
}

test('counts what runs and what the lock has stopped, without what the user has paused', () => {
  const { collecting, become } = setUp();
  expect(collecting.view).toEqual({ running: null, stopped: null, waiting: none, isUnknown: true });
  become('running', [entry('source', { state: 'stopped', needsAttention: true }), entry('feed'), entry('feed', { state: 'stopped' })]);
  const counts = { ...none, sources: 1, feeds: 1, subscriptions: 0, troubled: 1 };
  expect(collecting.view).toEqual({ running: counts, stopped: null, waiting: none, isUnknown: false });
  become('stopped');
  expect(collecting.view).toEqual({ running: null, stopped: counts, waiting: none, isUnknown: false });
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

test("the vault's sales and all approvals wait for an unlock", () => {
  const { collecting, become } = setUp();
  become('running', [], { ...none, shares: 1, approvals: 1 });
  for (const profile of ['ada', 'removed']) collecting.noteVault(profile, { ...none, listings: 2, approvals: 1 });
  expect(collecting.view).toMatchObject({ running: { shares: 1, listings: 0 }, waiting: { shares: 0, listings: 2, approvals: 2 } });
});

test('quitting names a network that stops, and asks nothing if nothing runs', () => {
  const running = { collecting: setUp().collecting.view, lock: 'locked', validators: 0, unsafePurchases: 0 } as const;
  const linesWith = (...networks: { name: string; isShared: boolean }[]) => consequencesOfQuitting({ ...running, networks }).map(english);
  expect(linesWith()).toEqual([]);
  expect(linesWith({ name: 'Mill', isShared: false })[0]).toMatch(/^The network Mill stops for all members/);
  expect(linesWith({ name: 'Mill', isShared: true })[0]).toMatch(/^Your part of the network Mill/);
  expect(consequencesOfQuitting({ ...running, networks: [], unsafePurchases: 2 }).map(english)[0]).toMatch(/^Purchases that are not .*: 2/);
});

test('reports a failing delegate once', () => {
  const { become, onFailing } = setUp();
  become('running', [entry('feed')]);
  for (const state of ['failing', 'starting', 'failing'] as const) become(state);
  expect(onFailing.mock.calls).toEqual([['ada']]);
});

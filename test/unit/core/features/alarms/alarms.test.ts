/** Runs the alarms of a maker whose one customer has 20 machines, minute by minute. */
import { expect, test, vi } from 'vitest';
import { english } from '../../../../../core/base/sentence.ts';
import { Alarms } from '../../../../../core/features/alarms/alarms.ts';
import { ContactWatch } from '../../../../../core/features/alarms/contact.ts';
import { AlarmStore } from '../../../../../core/features/alarms/store.ts';
import type { MemberContext } from '../../../../../core/platform/member/work/member-context.ts';
import type { HealthChange } from '../../../../../core/platform/monitoring/webhook.ts';
import { seededRandom } from '../../../../kit/runner/seeded-random.ts';

const MINUTE_MS = 60_000;
const template = {
  columns: [{ title: 'Oil', unit: 'Cel', kind: 'number' }],
  cadence: { periodSeconds: 3600, zone: null, every: null },
  promise: { between: [{ title: 'Oil', low: '0', high: '110.5' }] },
};
const machines = Array.from({ length: 20 }, (_, index) => ({ name: `press${index}`, listingId: `0x${index}`, customer: 'Acme' }));

function startMaker(webhookView = {}) {
  const world = { nowMs: Date.UTC(2030, 0, 1), isConnected: true, cause: 'flowing' };
  const changes: HealthChange[] = [];
  const [add, save, notify, onStatus, ofListing] = [vi.fn(), vi.fn(), vi.fn(), vi.fn(), vi.fn()];
  add.mockReturnValue({ wake: vi.fn() });
  const connection = { view: () => ({ state: world.isConnected ? 'working' : 'offline' }) };
  const openHome = { clock: { nowMs: () => world.nowMs }, random: seededRandom('alarms'), documents: { save }, connection };
  const webhook = { view: () => webhookView, post: (posted: HealthChange[]) => changes.push(...posted) };
  const health = { webhook, lastOf: () => ({ cause: world.cause, sinceMs: 0 }) };
  const member = { openHome, health, host: { notify }, scheduler: { add }, changed: vi.fn() } as unknown as MemberContext;
  const subscription = {
    record: { isStopped: false, listing: { conditions: { slots: [] } } },
    keys: { isActive: true },
    task: { blockingError: null },
    versions: { calendar: [] },
  };
  const subscriptions = {
    fleets: { all: [{ name: 'presses', tableId: '0x01', template, machines }] },
    ofListing: (listingId: string) => [{ ...subscription, listingId }],
  };
  const statuses = {
    onStatus,
    ofListing,
    get isListening() {
      return world.isConnected;
    },
  };
  new Alarms(member, subscriptions as never, statuses as never, new AlarmStore(member, new Map(), new Map()));
  return {
    world,
    health,
    subscription,
    changes,
    save,
    notices: () => notify.mock.calls.map(([, { title, body }]) => `${english(title)}: ${english(body)}`),
    async report(value: number, fields = {}) {
      const columns = [Array(3).fill([value, world.nowMs])];
      ofListing.mockReturnValue({
        atMs: world.nowMs,
        machines: machines.map(({ listingId }) => ({ listingId, state: 'running', columns, ...fields })),
      });
      await onStatus.mock.lastCall?.[0](ofListing());
    },
    async pass(minutes: number) {
      for (let minute = 0; minute < minutes; minute++) {
        world.nowMs += MINUTE_MS;
        await add.mock.lastCall?.[0].run();
      }
    },
  };
}

test('statuses without an alarm write nothing', async () => {
  const maker = startMaker();
  await maker.report(70);
  await maker.pass(5);
  await maker.report(71);
  expect(maker.save).not.toHaveBeenCalled();
});

test('machines that overheat together make one notification, and a few changes without values', async () => {
  const maker = startMaker();
  await maker.report(151.25);
  await maker.pass(3);
  expect(maker.notices()).toEqual([expect.stringMatching(/^Alarm for "press0": "Oil" was 151.25 °C.*Further alarms: 19 .*14 more/)]);
  expect(maker.changes.map(({ alarms }) => alarms?.length)).toEqual([1, 1, 1, 1, 1, 15]);
  expect(JSON.stringify(maker.changes)).not.toMatch(/151\.25|110\.5/);
});

test.for([
  [131.7870556, '131.79'],
  [110.5000123, '110.50001'],
  [1234567.8, '1234568'],
  [-0.000123456, '-0.00012346'],
] as const)('a message shows %d as %s, and its field has all digits', async ([value, shown]) => {
  const maker = startMaker({ withValues: true });
  await maker.report(value);
  await maker.pass(1);
  expect(maker.notices()).toEqual([expect.stringContaining(`"Oil" was ${shown} °C`)]);
  expect(maker.changes[0]).toMatchObject({ why: expect.stringContaining(`"Oil" was ${shown} °C`), alarms: [{ value }] });
});

test("a customer's computer that goes offline makes one message, and another when it returns", async () => {
  const maker = startMaker();
  await maker.report(70);
  await maker.pass(60);
  await maker.report(70);
  await maker.pass(2);
  expect(maker.notices()).toHaveLength(1);
  expect(maker.changes).toMatchObject(['alarm', 'ended'].map((state) => ({ state, cause: 'contact', alarms: { length: 20 } })));
});

test.for([true, false])("the maker's own outage or sleep raises no alarm (status messages: %s)", async (hasStatus) => {
  const maker = startMaker();
  if (hasStatus) await maker.report(70);
  Object.assign(maker.world, { isConnected: false, cause: 'overdue' });
  await maker.pass(40);
  maker.world.isConnected = true;
  const watchedMinutes = hasStatus ? 2 : 10;
  await maker.pass(watchedMinutes);
  maker.world.nowMs += 60 * MINUTE_MS;
  await maker.pass(watchedMinutes);
  expect(maker.changes).toEqual([]);
  await maker.pass(3);
  expect(maker.changes).toMatchObject([{ cause: 'contact' }]);
});

test('an open alarm for lost contact stays open while a restarted maker has not loaded the subscription', async () => {
  const maker = startMaker();
  await maker.report(70);
  await maker.pass(30);
  const { keys } = maker.subscription;
  keys.isActive = false;
  const load = async () => {
    keys.isActive = true;
    return { cause: 'flowing', sinceMs: 0 };
  };
  Object.assign(maker.health, { lastOf: () => undefined, of: load });
  await maker.pass(30);
  expect(maker.changes).toMatchObject([{ state: 'alarm', cause: 'contact' }]);
});

test('a dead sensor raises an alarm after ten minutes, which count from its first status even after a restart', async () => {
  const maker = startMaker();
  const sinceMs = maker.world.nowMs - 5 * MINUTE_MS;
  await maker.report(70, { state: 'silent', missing: 0, sinceMs });
  await maker.pass(4);
  expect(maker.changes).toEqual([]);
  await maker.pass(1);
  expect(maker.changes).toMatchObject([{ cause: 'contact', why: expect.stringContaining('A required column') }]);
  expect(maker.changes[0]?.alarms?.[0]).toMatchObject({ start: new Date(sinceMs).toISOString() });
});

test('a value from a machine with a slow clock raises its alarm', async () => {
  const maker = startMaker();
  await maker.report(150, { state: 'unknown', lag: 15, columns: [Array(3).fill([150, maker.world.nowMs - 16 * MINUTE_MS])] });
  await maker.pass(1);
  expect(maker.changes[0]).toMatchObject({ state: 'alarm', cause: 'high' });
});

test('pauses and off hours raise no alarm', async () => {
  const maker = startMaker();
  await maker.report(70);
  maker.world.cause = 'paused';
  await maker.pass(30);
  expect(maker.changes).toEqual([]);
  const watch = new ContactWatch();
  const facts = {
    isMakerConnected: true,
    isOffHours: true,
    status: null,
    missingColumn: null,
    health: { cause: 'overdue', sinceMs: 0 },
  } as const;
  for (let minute = 0; minute < 30; minute++) expect(watch.check('press', facts, minute * MINUTE_MS)).toBe('unknown');
});

test('removing a machine ends its alarm', async () => {
  const maker = startMaker();
  await maker.report(150);
  await maker.pass(1);
  maker.subscription.record.isStopped = true;
  await maker.pass(30);
  expect(maker.changes.at(-1)).toMatchObject({ state: 'ended', cause: 'high' });
});

test('an alarm is announced once although the disk is full', async () => {
  const maker = startMaker();
  maker.save.mockRejectedValue(new Error('full'));
  await expect(maker.report(150)).rejects.toThrow('full');
  await expect(maker.pass(1)).rejects.toThrow('full');
  maker.save.mockReset();
  await maker.pass(1);
  expect(maker.notices()).toHaveLength(1);
  expect(maker.save).toHaveBeenCalledTimes(20);
});

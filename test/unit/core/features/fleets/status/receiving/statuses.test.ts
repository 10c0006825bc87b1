/** Tests which status messages a maker accepts, and what it concludes from a missing one. The storage nodes and the clock are fakes. */
import { expect, test, vi } from 'vitest';
import { type Hex, toHex } from '../../../../../../../core/base/bytes.ts';
import { pseudonymKeys, storedSeed } from '../../../../../../../core/crypto/key-derivation.ts';
import type { MachineStatus } from '../../../../../../../core/features/alarms/rules/machine-status.ts';
import { describeStatus } from '../../../../../../../core/features/alarms/status-view.ts';
import { slotTag } from '../../../../../../../core/features/channels/rules/slots.ts';
import { fetchSlot, type ListedSlot, listSlots, watchSlots } from '../../../../../../../core/features/channels/slots.ts';
import type { Template } from '../../../../../../../core/features/feeds/rules/template.ts';
import { boxKeyOf } from '../../../../../../../core/features/fleets/rules/invitation.ts';
import { sealStatus, statusSlotName } from '../../../../../../../core/features/fleets/rules/status.ts';
import { Statuses } from '../../../../../../../core/features/fleets/status/receiving/statuses.ts';
import type { Subscriptions } from '../../../../../../../core/features/subscriptions/subscriptions.ts';
import type { MemberContext } from '../../../../../../../core/platform/member/work/member-context.ts';
import { seededRandom } from '../../../../../../kit/runner/seeded-random.ts';

vi.mock('../../../../../../../core/features/channels/slots.ts', () => ({
  fetchSlot: vi.fn(),
  listSlots: vi.fn(),
  watchSlots: vi.fn(() => vi.fn()),
}));

const MINUTE_MS = 60_000;
const random = seededRandom('statuses');
const id = (bytes: number): Hex => toHex(random.bytes(bytes));
const newAccount = () => pseudonymKeys(storedSeed(random.bytes(64)), 0).account;
const maker = newAccount();
const customer = newAccount();
const key = id(32);
const invitation = { key, maker: maker.address, boxKey: toHex(boxKeyOf(maker, key).publicKey) };
const template = { columns: [] } as unknown as Template;
const own = { listingId: id(32), shareId: id(8), owner: customer.address, customer: 'Acme' };
/** A machine of another computer, which the customer's letter and statuses name too. */
const foreign = { ...own, listingId: id(32), shareId: id(8), owner: id(20) };
const shares = [own, foreign];
const record = {
  key,
  withdrawnAtMs: null,
  places: shares.map(({ listingId }) => ({ state: 'joined', listings: [listingId] })),
  letters: [{ author: customer.address, machines: shares.map((share) => ({ state: 'running', share })) }],
};

/** With `isPromised`, a header has said that status messages are on. */
async function startMaker(isPromised = false) {
  let nowMs = 0;
  const add = vi.fn((_: { run(): Promise<unknown> }) => ({ wake: vi.fn() }));
  const openHome = {
    clock: { nowMs: () => nowMs },
    keysOf: () => ({ account: maker }),
    records: () => [record],
    documents: { save: vi.fn() },
  };
  const member = { openHome, scheduler: { add }, changed: vi.fn(), closing: new AbortController().signal };
  const subscriptions = {
    fleets: { all: [{ template, machines: shares }] },
    ofListing: () => [{ keys: { isUsed: true }, record: { statusPromise: { isOn: isPromised } } }],
  };
  const statuses = new Statuses(member as unknown as MemberContext, subscriptions as unknown as Subscriptions, []);
  const run = () => add.mock.lastCall?.[0].run();
  await run();
  return {
    statuses,
    state: (lastDeliveryMs: number | null = null) =>
      describeStatus(statuses, { ...own, template, limits: [], lastDeliveryMs, promisedMs: isPromised ? lastDeliveryMs : null }, nowMs)
        ?.state,
    async receive(minute: number, state: MachineStatus['state'] | 'off') {
      const machines = state === 'off' ? [] : shares.map(({ shareId }) => ({ shareId, state, columns: [] }));
      const message = await sealStatus(
        random,
        customer,
        invitation,
        { atMs: minute * MINUTE_MS, version: state === 'off' ? null : '1', machines },
        0,
      );
      const slot = { kind: 'status', name: statusSlotName(key), sender: customer.address, recipient: maker.address, tag: slotTag(message) };
      vi.mocked(fetchSlot).mockResolvedValue(message);
      vi.mocked(listSlots).mockResolvedValue([slot as ListedSlot]);
      vi.mocked(watchSlots).mock.lastCall?.[2]([slot as ListedSlot]);
      await run();
    },
    async wait(minutes: number) {
      for (let minute = 0; minute < minutes; minute++) {
        nowMs += MINUTE_MS;
        await run();
      }
    },
  };
}

test("accepts only newer statuses, and only for the author's machines", async () => {
  const { statuses, receive, state } = await startMaker();
  const listener = vi.fn();
  statuses.onStatus(listener);
  await receive(1, 'silent');
  for (const minute of [0, 1, 6]) await receive(minute, 'running');
  expect(state()).toBe('silent');
  expect(listener.mock.calls).toMatchObject([[{ machines: [{ listingId: own.listingId }] }]]);
  expect(statuses.ofListing(foreign.listingId)).toBeUndefined();
});

test("calls a computer unreachable after eleven minutes, but only while the maker's own connection works", async () => {
  const { receive, wait, state } = await startMaker();
  await receive(0, 'running');
  await wait(10);
  expect(state()).toBe('running');
  await wait(1);
  expect(state()).toBe('unreachable');

  vi.mocked(listSlots).mockRejectedValueOnce(new Error('offline'));
  await expect(wait(1)).rejects.toThrow('offline');
  await wait(2);
  expect(state()).toBe('unknown');
  await wait(1);
  expect(state()).toBe('unreachable');
  expect(state(12 * MINUTE_MS)).toBeUndefined();
  await receive(15, 'running');
  expect(state()).toBe('running');
});

test('misses the statuses that a header has promised, until the customer turns them off', async () => {
  const { receive, wait, state } = await startMaker(true);
  vi.mocked(listSlots).mockResolvedValue([]);
  expect(state(0)).toBe('unknown');
  await wait(3);
  expect(state(0)).toBe('unreachable');
  await receive(3, 'running');
  expect(state(0)).toBe('running');
  await wait(58);
  expect(state(60 * MINUTE_MS)).toBe('unreachable');

  await receive(61, 'off');
  expect(state(60 * MINUTE_MS)).toBeUndefined();
  await wait(60);
  expect(state(120 * MINUTE_MS)).toBe('unreachable');
});

test('remembers since when a machine has its state', async () => {
  const { statuses, receive } = await startMaker();
  for (const [minute, state] of [
    [1, 'running'],
    [2, 'silent'],
    [3, 'silent'],
  ] as const)
    await receive(minute, state);
  expect(statuses.ofListing(own.listingId)?.machines).toMatchObject([{ sinceMs: 2 * MINUTE_MS }]);
});

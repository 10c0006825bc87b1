/** Tests which feeds belong in a fleet, and what its buyer is told of them. */
import { expect, test, vi } from 'vitest';
import { AppError } from '../../../../../core/base/app-error.ts';
import type { Hex } from '../../../../../core/base/bytes.ts';
import { english, say } from '../../../../../core/base/sentence.ts';
import type { Template } from '../../../../../core/features/feeds/rules/template.ts';
import type { Miss } from '../../../../../core/features/feeds/rules/template-check.ts';
import { hasGrownFrom, withColumn } from '../../../../../core/features/fleets/maker/columns.ts';
import { findBlockedMachines } from '../../../../../core/features/fleets/maker/hold-ups.ts';
import { readVersionNumbers, versionNumbersAt } from '../../../../../core/features/listings/catalogue/read-listings.ts';
import { deliveryOf } from '../../../../../core/features/listings/rules/delivery.ts';
import type { Listing } from '../../../../../core/features/listings/rules/listing.ts';
import type { Calendar } from '../../../../../core/features/periods/rules/calendar.ts';
import { periodRange } from '../../../../../core/features/periods/rules/periods.ts';
import { findingsOf } from '../../../../../core/features/subscriptions/findings.ts';
import { tableIdOf } from '../../../../../core/features/subscriptions/fleet-records.ts';
import {
  absentIn,
  canAcceptAutomatically,
  fillsColumnsDifferently,
  misfitIn,
} from '../../../../../core/features/subscriptions/fleet-rules.ts';
import { type SubscriptionRecord, subscribedIn } from '../../../../../core/features/subscriptions/record.ts';
import { FeedBooks, type FeedOffer, type FeedRequest } from '../../../../../core/features/subscriptions/rules/feed-books.ts';
import type { Snapshot } from '../../../../../core/features/subscriptions/rules/snapshot.ts';
import { CheckResults, storedChecksSchema } from '../../../../../core/features/subscriptions/stored-checks.ts';
import type { Subscription } from '../../../../../core/features/subscriptions/subscription.ts';
import { VersionWatch } from '../../../../../core/features/subscriptions/version-watch.ts';
import type { CatalogueSources } from '../../../../../core/platform/member/home/storage-nodes.ts';
import type { MemberContext } from '../../../../../core/platform/member/work/member-context.ts';
import type { TaskOptions } from '../../../../../core/platform/scheduler/task.ts';
import { usualBudget } from '../../../../../renderer/features/subscriptions/budget.ts';
import { id } from '../../../../kit/tables/delivered-tables.ts';

vi.mock('../../../../../core/features/listings/catalogue/read-listings.ts', { spy: true });

const cadence = { periodSeconds: 3600, zone: null, every: null };
const heat = { title: 'heat', unit: 'Cel', kind: 'number' } as const;
const oil = { title: 'oil', unit: 'bar', kind: 'number' } as const;
const promise = { between: [{ title: 'heat', low: '0', high: '110' }], minRows: 1, coverage: null, maxGapSeconds: null };
const original: Template = { name: 'presses', columns: [heat], cadence, promise, everyReading: false, recordWithinSeconds: null };
const template = withColumn(original, oil);
const invited = { template, customer: 'Acme' };

function listingWith(series: readonly object[], more: object = {}): Listing {
  const usual = {
    listingId: id('02'),
    version: 1,
    price: '0',
    terms: null,
    admits: 'link',
    sealedData: true,
    everyReading: false,
    moreColumns: 0,
  };
  const columns = [{ title: 'time', unit: 's', kind: 'time' }, ...series];
  return {
    ...usual,
    columns,
    conditions: { version: 2, slots: [], keywords: [] },
    feed: { cadence, firstPeriod: 0 },
    ...more,
  } as unknown as Listing;
}
const unpromised = listingWith([heat]);

/** A running subscription with these paid and open periods. */
function machineWith({ paid = [] as number[], open = [] as number[], calendar = [] as Calendar, listing = unpromised, fleet = {} }) {
  const limits = { revision: 1, last: 999, budget: null };
  const record = { subscriptionId: id('01'), listing, owner: id('03'), first: 0, limits, fleet } as SubscriptionRecord;
  const books = new FeedBooks();
  const request = { requestId: id('04'), subscriptionId: id('01'), version: 1, price: 10n, limits: null };
  books.noteRequest(request as FeedRequest);
  for (const period of [...paid, ...open]) {
    const delivery = deliveryOf(listing.listingId, period, periodRange(cadence, period), []);
    const offer = { ...request, offerId: String(period), state: paid.includes(period) ? 'paid' : 'open', dueAt: Infinity, delivery };
    books.noteOffer(offer as unknown as FeedOffer);
  }
  const snapshot = {
    subscribed: subscribedIn(record),
    books,
    cleared: new Set(),
    nowSeconds: 1e6,
    blockSeconds: 1e6,
  } as unknown as Snapshot;
  const setAside = new Map(open.map((period) => [String(period), { reason: say`The budget is used up.` }]));
  const parts = { subscriptionId: id('01'), record, setAside, checks: {}, versions: { calendar, newest: listing } };
  return { subscription: parts as unknown as Subscription, snapshot };
}

test("an invited machine's feed must be sealed and have the template's columns, but need not promise its conditions", () => {
  expect(misfitIn(invited, unpromised)).toBeNull();
  expect(english(misfitIn({ template }, unpromised) ?? '')).toContain('does not promise');
  expect(english(misfitIn(invited, listingWith([heat], { sealedData: undefined })) ?? '')).toContain('free and sealed');
  expect(english(misfitIn(invited, listingWith([{ ...heat, unit: 'K' }])) ?? '')).toContain('numbers in K');
});

test('a template column counts as absent if the feed lacks it, leaves it empty, or has another column in its position', () => {
  const feeds = [
    unpromised,
    listingWith([heat, oil], { absent: ['oil'] }),
    listingWith([heat, { ...oil, title: 'flow' }]),
    listingWith([heat, oil]),
  ];
  expect(feeds.map((listing) => absentIn(template, listing))).toEqual([['oil'], ['oil'], ['oil'], []]);
});

test('a new listing version is accepted automatically only for an invited machine with template columns and equal terms', () => {
  const next = (series: object[], more = {}) => listingWith(series, { version: 2, ...more });
  expect(canAcceptAutomatically(invited, unpromised, next([heat, oil]))).toBe(true);
  expect(canAcceptAutomatically({ template: { ...template, promise: { ...promise, between: [] } } }, unpromised, next([heat, oil]))).toBe(
    false,
  );
  const others = [{ price: '1' }, { terms: id('09') }, { sealedData: undefined }, { ended: true }].map((more) => next([heat, oil], more));
  for (const listing of [...others, next([heat, { ...oil, title: 'flow' }])])
    expect(canAcceptAutomatically(invited, unpromised, listing)).toBe(false);
});

test('a declined new column changes nothing in a feed, until it is filled', () => {
  const declined = listingWith([heat, oil], { version: 2, absent: ['oil'] });
  const filled = listingWith([heat, oil], { version: 3 });
  expect(fillsColumnsDifferently(unpromised, declined)).toBe(false);
  expect(fillsColumnsDifferently(declined, filled)).toBe(true);
});

test("an added column keeps the table's id", () => {
  expect([tableIdOf(template), withColumn(template, oil)]).toEqual([tableIdOf(original), template]);
  expect([hasGrownFrom(template, original), hasGrownFrom({ ...template, columns: [heat, oil] }, original)]).toEqual([true, false]);
  expect(() => withColumn(template, { ...oil, unit: 'psi' })).toThrow('two columns');
});

test("stored template checks keep every result and the latest details, unless the template's conditions change", () => {
  const results = new CheckResults(original, undefined);
  const hot: Miss = { kind: 'range', title: 'heat', unit: 'Cel', value: '131', low: '0', high: '110', atMs: 0 };
  results.note(0, hot, 0);
  results.note(1, null, 0);
  for (let period = 2; period < 300; period++) results.note(period, { kind: 'rows', found: 1, needed: 2 }, 0);
  const stored = storedChecksSchema.parse(results.stored);
  const again = new CheckResults(template, stored);
  expect([0, 1, 2, 300].map((period) => again.resultOf(period))).toEqual(['outside', 'met', 'incomplete', undefined]);
  expect([0, 2, 299].map((period) => again.misses.has(period))).toEqual([true, false, true]);
  expect(new CheckResults({ ...original, promise: { ...promise, minRows: 5 } }, stored).resultOf(1)).toBeUndefined();
});

test('a missing period counts as skipped once a later one arrives, unless on offer, off hours or of an invited machine', () => {
  const skipped = (options: Parameters<typeof machineWith>[0]) => {
    const { subscription, snapshot } = machineWith({ paid: [1, 5], open: [3], ...options });
    return findingsOf(subscription, snapshot, 0, 9).map(({ startMs }) => startMs / 3_600_000);
  };
  const hours = { zone: 'UTC', shifts: [{ days: ['Thu'], from: '04:00', to: '08:00' }], daysOff: [] };
  expect(skipped({})).toEqual([2, 4]);
  expect(skipped({ calendar: [{ fromMs: -Infinity, hours }] as Calendar })).toEqual([4]);
  expect(skipped({ fleet: invited })).toEqual([]);
});

test('reports the machine whose unbought first offer blocks other machines, except for shares or after a payment', async () => {
  const share = machineWith({ listing: listingWith([heat], { partnersOnly: true }) });
  const machines = [
    { name: 'A', ...machineWith({}) },
    { name: 'B', ...machineWith({ open: [1] }) },
    { name: 'C', ...share },
  ];
  expect([...(await findBlockedMachines(machines, async () => []))]).toEqual([['A', 'B']]);
  expect([...(await findBlockedMachines(machines, async () => [10n]))]).toEqual([]);
});

test('suggests the budget that most paying machines have', () => {
  const budgets = (...all: (string | null)[]) => usualBudget(all.map((budget) => ({ budget })));
  expect([budgets(null), budgets('5', null, '9', '5'), budgets('5', '9')]).toEqual([null, 5n, 9n]);
});

test('gets the versions of 1,000 listings with two requests per node, even if one node is offline', async () => {
  const listingIds = Array.from({ length: 1000 }, (_, index): Hex => `0x${index}`);
  const requestJson = vi.fn(async ({ value }: { value: { listingIds: Hex[] } }) => ({ newest: value.listingIds.map(() => 3) }));
  const offline = { requestJson: () => Promise.reject(new AppError('SERVICE_UNREACHABLE', { what: 'No.', consequence: '', remedy: '' })) };
  const ask = (...proxies: object[]) => versionNumbersAt({ proxies, quorum: 2 } as unknown as CatalogueSources, listingIds);
  expect((await ask({ requestJson }, { requestJson }, offline)).get('0x999')).toEqual([3, 3]);
  expect(requestJson).toHaveBeenCalledTimes(4);
  await expect(ask({ requestJson }, offline, offline)).rejects.toMatchObject({ code: 'CATALOGUE_UNREACHABLE' });
});

test('refetches a listing only if a node reports a newer version, and only once if that report is false', async () => {
  const machines = [1, 2].map((index) => {
    const versions = { newest: { version: 1 }, refresh: vi.fn(async () => null) };
    return { listingId: `0x${index}` as Hex, record: { fleet: {} }, versions, task: { wake: vi.fn() } };
  });
  const add = vi.fn((_: TaskOptions) => undefined);
  const throttles = { listings: (_: AbortSignal, step: () => unknown) => step() };
  const watch = new VersionWatch(
    { scheduler: { add }, throttles, changed: vi.fn() } as unknown as MemberContext,
    machines as unknown as Subscription[],
  );
  const listener = vi.fn();
  watch.listeners.push(listener);
  const check = (...named: number[]) => {
    vi.mocked(readVersionNumbers).mockResolvedValue(
      new Map<Hex, number[]>([
        ['0x1', [1, 1]],
        ['0x2', named],
      ]),
    );
    return add.mock.calls[0]?.[0].run(new AbortController().signal);
  };
  const [quiet, changing] = machines as [(typeof machines)[0], (typeof machines)[0]];
  await check(999, 1);
  await check(999, 1);
  expect([changing.versions.refresh.mock.calls.length, changing.task.wake.mock.calls.length]).toEqual([1, 0]);

  changing.versions.refresh.mockImplementation(async () => {
    changing.versions.newest = { version: 2 };
    return null;
  });
  expect(await check(999, 2)).toBe(60_000);
  expect([quiet.versions.refresh.mock.calls.length, changing.task.wake.mock.calls.length]).toEqual([0, 1]);
  expect(listener).toHaveBeenLastCalledWith(
    new Map([
      ['0x1', 1],
      ['0x2', 2],
    ]),
  );
});

/** Tests a buyer's screens for a feed: its listing, the changes to a subscription, and a subscription of a lost computer. */
import { expect as expectOfPage } from '@playwright/test';
import { expect, test } from 'vitest';
import type { DelegateView } from '../../../core/features/delegates/operations/delegates.ts';
import { withColumnTests } from '../../../core/features/listings/rules/listed-tests.ts';
import type { FoundSubscriptionView, SubscriptionView } from '../../../core/features/subscriptions/operations/subscriptions.ts';
import { pageOf } from '../../../core/platform/operations/page.ts';
import { typedHours } from '../../kit/feeds/working-hours.ts';
import { COIN, coverageOf, HOUR_MS, hourMs } from '../kit/feed-views.ts';
import { failure, type Responses, type Screen, show } from '../kit/recorded.ts';
import { checkAt, clickText, confirm, expectCalls } from '../kit/recorded-steps.ts';
import { ids, nowMs, recorded } from '../kit/recording.ts';

const MENU = 'More for this subscription';
const subscriptionId = ids.subscription;
const subscription = recorded('buyer', 'subscription.get', { subscriptionId });
const entry = recorded('buyer', 'listing.get', { listing: ids.feedListing });
const delegate = recorded('buyer', 'delegate.list', {})[0] as DelegateView;

const responsesFor = (view: SubscriptionView): Responses => ({ 'subscription.list': [view], 'subscription.get': view });

function showSubscription(changes: Partial<SubscriptionView>, responses: Responses): Promise<Screen> {
  return show(`/subscriptions/${subscriptionId}`, {
    as: 'buyer',
    responses: { ...responsesFor({ ...subscription, ...changes }), ...responses },
  });
}

test('a buyer sees the deadline, the rules and the working hours before and after subscribing', async () => {
  const promise = '2 hours after each period';
  const feed = {
    ...subscription.cadence,
    every: { ms: 60_000, take: 'mean' as const },
    takes: ['Parts', 'Dbd 4'].map((title) => ({ title, take: 'last' as const })),
    hours: typedHours('Mon-Fri 07:30-16:15'),
  };
  const listed = { ...entry, priced: { ...entry.priced, feed, recordWithinSeconds: 7200 } };
  const search = { items: [listed], total: 1, quantities: [] };
  const screen = await show(`/catalogue/${ids.feedListing}`, {
    as: 'buyer',
    responses: { 'listing.search': search, 'listing.get': listed, 'subscription.list': [], 'subscription.add': subscription },
  });
  await screen.sees('Last value: Parts, Dbd 4');
  await screen.sees('Mon-Fri 07:30-16:15 (Europe/Berlin)');
  await checkAt(screen, 'listing-deadline', promise);
  await screen.press('Subscribe');
  await screen.window.getByRole('dialog').getByText(promise).waitFor();
  await checkAt(screen, 'subscribe-deadline', promise);
  await screen.respond(responsesFor({ ...subscription, recordWithinSeconds: 7200 }));
  await screen.agree('Subscribe');
  await expectCalls(screen, 'subscription.add', { recordWithinSeconds: 7200 });
  await screen.button('Save to a folder').waitFor();
  await checkAt(screen, 'subscription-deadline', promise);
});

test('a subscriber changes the budget and the end, and stops the subscription', async () => {
  const screen = await showSubscription({}, { 'subscription.change': subscription, 'subscription.stop': subscription });
  const lastDay = new Date(nowMs + 120 * HOUR_MS).toISOString().slice(0, 10);
  await screen.pick(MENU, 'Change budget or end');
  await screen.type({ Budget: '3', Until: lastDay });
  await confirm(screen, 'Save');
  await expectCalls(screen, 'subscription.change', {
    subscriptionId,
    budget: String(3n * COIN),
    untilMs: Date.parse(lastDay) + 24 * HOUR_MS,
  });
  await screen.pick(MENU, 'Stop the subscription');
  await confirm(screen, 'Stop the subscription');
  await expectCalls(screen, 'subscription.stop', { subscriptionId });
  await screen.respond(
    responsesFor({ ...subscription, state: 'stopped', health: { ...subscription.health, state: 'stopped', cause: 'ended' } }),
  );
  await screen.press('Close details');
  await screen.row(/Sample machine.*Ended/).waitFor();
});

test('a subscriber saves to a table, changes its settings, and keeps it if a bucket refuses', async () => {
  const saved = { ...subscription, into: '/home/carl/kiln', compact: true, notInTable: 0 };
  const screen = await showSubscription({}, { 'subscription.into': saved });
  await screen.press('Save to a folder');
  await screen.respond(responsesFor(saved));
  await screen.sees('Has every delivery');
  await clickText(screen, 'Compact the table');
  await screen.press('Set days to keep');
  await screen.type({ 'Days to keep': '30' });
  await checkAt(screen, 'subscription-keep-days', 'Older periods stay only in the table.');
  await confirm(screen, 'Save');
  await screen.respond({ ...responsesFor({ ...saved, keepDays: 30 }), 'subscription.into': failure('TABLE_BUCKET_FAILED') });
  await screen.sees('Kept for 30 days');

  await screen.pick(MENU, 'Change the destination');
  await screen.select('Destination', 'S3 bucket');
  const bucket = { address: 's3://plant/kiln', endpoint: 'https://s3.example.org', accessKeyId: 'carl' };
  await screen.type({ Address: bucket.address, Endpoint: bucket.endpoint, 'Access key ID': bucket.accessKeyId });
  await screen.check('subscription-bucket');
  await screen.agree('Enter the credentials');
  await screen.sees('TABLE_BUCKET_FAILED');
  await confirm(screen, 'Cancel');
  await screen.sees(saved.into);
  const settings = [{ into: 'table' }, { compact: false }, { keepDays: 30 }, { into: 'bucket', bucket }];
  await expectCalls(screen, 'subscription.into', ...settings);
});

test('a subscriber exports once, and sees the coverage of a delivery', async () => {
  const delivered = subscription.recent.filter(({ state }) => state === 'paid').slice(0, 1);
  const periods = delivered.map((period) => ({ ...period, coverage: 100, longestGapMs: 60_000, columns: [coverageOf('Time', 60)] }));
  const screen = await showSubscription(
    {},
    {
      'subscription.export': { path: '/home/carl/kiln.csv', periods: 3, rows: 180, warnings: [] },
      'subscription.periods': (request) => pageOf(periods, request),
    },
  );
  await screen.pick(MENU, 'Export once');
  await confirm(screen, 'Choose the file');
  await expectOfPage(screen.window.getByText('Saved as kiln.csv')).toBeInViewport({ timeout: 60_000 });
  await expectCalls(screen, 'subscription.export', { subscriptionId, name: subscription.title, format: 'csv' });
  await screen.tab('Periods');
  await screen.sees('100% coverage');
  await screen.window.getByRole('button', { name: /^Coverage/ }).click();
  await screen.row(/Rows.*60 of 60.*Gap: checked on delivery/).waitFor();
});

test('a subscriber compares a new version with its own before accepting it', async () => {
  const { conditions, promise, everyReading, terms } = subscription;
  const price = String(COIN / 4n);
  const flat = { test: 'flat', readings: 30, while: { slot: 1, above: '0', share: '0%' } } as const;
  const columns = ['Oil', 'Speed'].map((title) => ({ title, unit: '' }));
  const testedConditions = withColumnTests(conditions, columns, (column) => (column === 0 ? [flat] : []));
  const version = { version: 2, title: 'Kiln 2', price, conditions, testedConditions, promise, everyReading, terms, addedColumns: [] };
  const screen = await showSubscription(
    {
      price: String(COIN / 2n),
      cadence: { ...subscription.cadence, periodSeconds: 3600 },
      newVersion: { ...version, changes: ['price', 'tests', 'title'] },
    },
    { 'subscription.accept': subscription },
  );
  await screen.press('Review the change');
  await screen.sees('So far: 0.5 coins per hour');
  await checkAt(screen, 'subscription-accept', 'never flat for more than 30 readings');
  expect(screen.calls('subscription.accept')).toEqual([]);
  await confirm(screen, 'Accept the change');
  await expectCalls(screen, 'subscription.accept', { subscriptionId, version: 2, price });
});

test('a restored profile ends the delegate of the lost computer, and continues its subscription with the rest of the budget', async () => {
  const budgetLeft = String((13n * COIN) / 4n);
  const found: FoundSubscriptionView = {
    subscriptionId,
    listingId: ids.feedListing,
    buyer: delegate.address,
    delegate: { number: 0, isEnded: false },
    price: entry.priced.price,
    budget: String(5n * COIN),
    spent: String((7n * COIN) / 4n),
    budgetLeft,
    paid: 4,
    problem: null,
    title: 'Kiln 2',
    nextMs: hourMs + HOUR_MS,
    untilMs: hourMs + 48 * HOUR_MS,
  };
  const screen = await show('/received', {
    as: 'buyer',
    responses: { 'subscription.list': [], 'subscription.found': [found], 'delegate.end': delegate, 'subscription.add': subscription },
  });
  await screen.choose(/Kiln 2.*Not here/);
  await screen.press('Continue');
  await screen.button('Revoke key').waitFor();
  await screen.respond({ 'subscription.found': [{ ...found, delegate: { number: 0, isEnded: true } }] });
  await screen.agree('Revoke key');
  await screen.button('Subscribe').waitFor();
  await expectCalls(screen, 'delegate.end', { number: 0 });
  await screen.check('subscription-continue');
  await screen.agree('Subscribe');
  await expectCalls(screen, 'subscription.add', { fromMs: found.nextMs, budget: budgetLeft });
});

test('a delegate that has used its top-ups can be filled up, but an ended one cannot', async () => {
  const lacking = { ...delegate, workingBalance: String(COIN), balance: String(COIN / 10n), topUpsLeft: '0' };
  const screen = await show('/settings/identity', {
    as: 'buyer',
    responses: { 'delegate.list': [{ ...lacking, obstacle: failure('DELEGATE_TOP_UPS_USED').view }], 'delegate.change': delegate },
  });
  const fillUp = screen.window.getByRole('button', { name: /^Fill up to 1\scoin/ });
  await checkAt(screen, 'delegate-fill-up', /^Fill up to/);
  await fillUp.click();
  await expectCalls(screen, 'delegate.change', { number: delegate.number, workingBalance: String(COIN) });
  await screen.respond({ 'delegate.list': [{ ...lacking, obstacle: failure('DELEGATE_ENDED').view }] });
  await screen.sees('DELEGATE_ENDED');
  expect(await fillUp.count()).toBe(0);
});

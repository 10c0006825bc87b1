/** Tests a feed's page: the changes in its menu, its periods and its health. */
import { expect, test } from 'vitest';
import { say } from '../../../core/base/sentence.ts';
import type { FeedView } from '../../../core/features/feeds/operations/feeds.ts';
import { pageOf } from '../../../core/platform/operations/page.ts';
import { feedRoute } from '../../../renderer/app/item-routes.ts';
import { sharePlan } from '../../kit/feeds/share-plan.ts';
import { typedHours } from '../../kit/feeds/working-hours.ts';
import { picture } from '../kit/app.ts';
import { COIN, coverageOf, feedWith, HOUR_MS, hourMs, periodWith, planWith, sourceResponses, sourceWith } from '../kit/feed-views.ts';
import { type Responses, type Screen, show } from '../kit/recorded.ts';
import { checkAt, clickText, confirm, expectCalls } from '../kit/recorded-steps.ts';
import { nowMs } from '../kit/recording.ts';

const MENU = 'More for this feed';
const name = 'Kiln';
const kiln = feedWith({
  name,
  source: name,
  price: String(COIN),
  columns: [{ series: 'heat', title: 'Heat', unit: '', kind: 'number' }],
  promise: { between: [], minRows: 1, coverage: 95, maxGapSeconds: 300 },
  cadence: { ...feedWith().cadence, periodSeconds: 3600, every: null },
});

function showFeed(feed: FeedView, responses: Responses = {}): Promise<Screen> {
  const ofSource = sourceResponses(sourceWith({ name, health: feed.health }), { heat: 900.5, fan: 3 });
  return show(feedRoute(name), { responses: { ...ofSource, 'feed.list': [feed], 'feed.change': feed, ...responses } });
}

test('an owner changes the price, the retention, the series and the name', async () => {
  const screen = await showFeed(kiln);
  await screen.pick(MENU, 'Add series');
  await screen.window.getByRole('dialog').getByText('fan', { exact: true }).click();
  await confirm(screen, 'Publish');
  await screen.pick(MENU, 'Change the feed');
  await screen.type({ Name: 'Kiln 2', 'Price per period': '0.25' });
  await screen.select('Days to keep a period', '30 days');
  const changed = { ...kiln, name: 'Kiln 2', price: String(COIN / 4n) };
  await screen.respond({ 'feed.change': changed });
  await confirm(screen, 'Publish');
  const change = { name, newName: 'Kiln 2', price: changed.price, keepDays: 30 };
  await expectCalls(screen, 'feed.change', { name, addColumns: [{ series: 'fan' }] }, change);
  await screen.respond({ 'feed.list': [changed] });
  await screen.window.getByRole('heading', { name: 'Kiln 2' }).waitFor();
  await screen.sees('0.25 coins per hour');
});

test('an owner pauses, resumes and ends a feed, which then opens without its source', async () => {
  const screen = await showFeed(kiln, { 'feed.pause': kiln, 'feed.resume': kiln, 'feed.end': kiln });
  await screen.pick(MENU, 'Pause');
  await expectCalls(screen, 'feed.pause', { name });
  await screen.respond({ 'feed.list': [{ ...kiln, state: 'paused' }] });
  await screen.press('Resume');
  await screen.sees('Also send the periods of the pause');
  await screen.check('feed-resume');
  await confirm(screen, 'Resume');
  await expectCalls(screen, 'feed.resume', { name, skipsPaused: true });
  await screen.pick(MENU, 'End the feed');
  await confirm(screen, 'End the feed');
  await expectCalls(screen, 'feed.end', { name });
  const health = { ...kiln.health, state: 'stopped', cause: 'ended' } as const;
  await screen.respond({ 'feed.list': [{ ...kiln, state: 'ended', health }], 'source.list': [] });
  expect(await screen.window.getByRole('alert').allInnerTexts()).toEqual([]);
  await screen.press('Close details');
  await screen.row(/Kiln.*Ended/).waitFor();
});

test('an owner relaxes the conditions, and sees beforehand which periods they put on sale', async () => {
  const screen = await showFeed(kiln, {
    'feed.plan': ({ coverage }) =>
      planWith({ periods: [periodWith(2, { state: coverage === 50 ? 'waiting' : 'outside' }), periodWith(1)] }),
  });
  await screen.pick(MENU, 'Change the conditions');
  await screen.select('Minimum coverage', '50%');
  await screen.select('Longest gap', '30 minutes');
  await screen.type({ 'At least': '800', 'At most': '950' });
  await screen.window
    .getByRole('dialog')
    .getByRole('img', { name: /For sale: 2/ })
    .waitFor();
  await screen.check('feed-conditions');
  await confirm(screen, 'Publish');
  await expectCalls(screen, 'feed.change', {
    name,
    coverage: 50,
    maxGapSeconds: 1800,
    between: [{ title: 'Heat', low: '800', high: '950' }],
  });
});

test('an owner adds days off to the working hours', async () => {
  const hours = typedHours('Mon-Fri 07:30-16:15');
  const screen = await showFeed({ ...kiln, cadence: { ...kiln.cadence, hours } });
  await screen.pick(MENU, 'Change the working hours');
  await screen.type({ 'Days off': '2040-12-24..2040-12-31' });
  await checkAt(screen, 'feed-change-hours', 'The change applies from now on');
  await confirm(screen, 'Publish');
  const changed = screen.calls('feed.change')[0]?.hours ?? null;
  await screen.respond({ 'feed.list': [{ ...kiln, cadence: { ...kiln.cadence, hours: changed } }] });
  await checkAt(screen, 'feed-hours', '2040');
});

test('the periods show a gap with its coverage, and a missed deadline', async () => {
  const reason = say`This period was not recorded by ${new Date(hourMs - HOUR_MS)}, so it is not sent.`;
  const columns = [coverageOf('Time', 40), coverageOf('Heat', 40)];
  const periods = [periodWith(1, { state: 'outside', rows: 40, coverage: 66.6, columns }), periodWith(3, { state: 'overdue', reason })];
  const screen = await showFeed(kiln, { 'feed.periods': (request) => pageOf(periods, request) });
  await screen.tab('Periods');
  await screen.sees('Deadline missed');
  await checkAt(screen, 'feed-overdue', 'This period was not recorded by');
  await screen.window.getByRole('listitem').filter({ hasText: '66.6% coverage' }).getByRole('button').click();
  await screen.row(/Heat.*40 of 60.*21 minutes/).waitFor();
  await screen.check('feed-coverage');
});

test('a period that fails a quality test shows the reason, and leads to the readings', async () => {
  const { startMs, endMs } = periodWith(1);
  const reason = say`From ${new Date(startMs)} to ${new Date(endMs)}, it has ${'60 flat readings'}.`;
  const period = { startMs, endMs, state: 'outside' } as const;
  const cause = { series: null, from: startMs, to: endMs, value: null, bound: null, failsTest: true } as const;
  const screen = await showFeed(kiln, {
    'viewer.periods': { items: [{ ...period, count: 1 }], isComplete: true },
    'viewer.period': { ...period, reason, cause, offerIds: [] },
  });
  await screen.press('Outside the conditions: 1');
  await screen.sees(/it has 60 flat readings/);
  await screen.button('Zoom to these readings').scrollIntoViewIfNeeded();
  await picture(screen.app, 'feed-withheld');
});

test('the source and the feed both show that the machine has stopped sending', async () => {
  const silent = {
    state: 'late',
    cause: 'silent',
    sinceMs: nowMs - HOUR_MS,
    why: 'No reading has arrived.',
    needsAttention: true,
  } as const;
  const screen = await showFeed({ ...kiln, health: { ...silent, remedy: 'Check the machine.' } });
  await checkAt(screen, 'feed-silent', /^Late since/);
  await screen.press('Close details');
  for (const list of ['Sources', 'Feeds']) await screen.row(/Kiln.*Late/, list).waitFor();
});

test('a sealed share of a feed with conditions needs consent to making them public', async () => {
  const needsConsent = say`Conditions are not sealed. Every member can see the name, unit and promised limits of each of these columns: ${'Heat'}.`;
  const screen = await showFeed(kiln, { 'share.plan': { ...sharePlan, needsConsent }, 'share.add': null });
  await screen.press('Share');
  await screen.type({ Partner: 'Carl' });
  await screen.sees(/^Conditions are not sealed.*Heat/);
  expect(await screen.button('Save the invitation').isDisabled()).toBe(true);
  expect(screen.calls('share.plan').at(-1)?.fromMs).toBeUndefined();
  await clickText(screen, 'Also share the earlier readings');
  await clickText(screen, 'Allow public conditions');
  await screen.check('share-feed');
  await screen.agree('Save the invitation');
  await expectCalls(screen, 'share.add', { feed: name, fromMs: 0, with: 'Carl', publicConditions: true });
});

/** Tests the form for a new feed: its advice, its deadline, its working hours, its quality tests and a buyer's template. */
import { expect, test } from 'vitest';
import { DAY_MS } from '../../../core/base/durations.ts';
import { say } from '../../../core/base/sentence.ts';
import type { FeedView } from '../../../core/features/feeds/operations/feeds.ts';
import { feedRoute } from '../../../renderer/app/item-routes.ts';
import { presses } from '../../kit/feeds/templates.ts';
import { COIN, feedWith, periodWith, planWith, sourceResponses, sourceWith } from '../kit/feed-views.ts';
import { failure, fileNamed, type Responses, type Screen, show } from '../kit/recorded.ts';
import { checkAt, clickText, expectCalls } from '../kit/recorded-steps.ts';
import { nowMs } from '../kit/recording.ts';

/** Opens the form for a source with these series. Starting the feed leads to the page of `started`. */
function showForm(series: Record<string, number | string>, started: FeedView, responses: Responses): Promise<Screen> {
  const ofFeed = { 'feed.add': started, 'feed.list': [started] };
  return show('/feeds/new', { responses: { ...sourceResponses(sourceWith({ name: 'Hall' }), series), ...ofFeed, ...responses } });
}

test('an owner promises a deadline, and is warned what a missed one means', async () => {
  const warning = say`A period that misses its deadline is never sent. A pause, an outage, or an app that stops while it is locked can cause that.`;
  const screen = await showForm({ 'oven.heat': 200 }, feedWith({ name: 'Oven heat', recordWithinSeconds: 7200 }), {
    'feed.plan': ({ recordWithinSeconds }) => planWith({ warnings: recordWithinSeconds ? [warning] : [] }),
  });
  await clickText(screen, 'oven.heat');
  await screen.type({ Name: 'Oven heat', 'Price per period': '0.5' });
  await screen.select('Recording deadline', '2 hours');
  await screen.sees('You promise to record each period');
  await checkAt(screen, 'new-feed-deadline', 'A period that misses its deadline');
  await screen.press('Start the feed');
  await expectCalls(screen, 'feed.add', {
    name: 'Oven heat',
    source: 'Hall',
    price: String(COIN / 2n),
    recordWithinSeconds: 7200,
    chart: false,
  });
  await checkAt(screen, 'feed-deadline', '2 hours after each period');
});

test('the form suggests a coverage, one row per minute, rules for counters, and periods that fit the shifts', async () => {
  const screen = await showForm({ 'mill.temp': 70.5, 'mill.parts': 299 }, feedWith({ name: 'Mill' }), {
    'feed.plan': ({ every, periodSeconds, columns }) =>
      planWith({
        periods: [periodWith(2, { state: 'outside' }), periodWith(1)],
        suggestedPromise: { coverage: 95, maxGapSeconds: 300 },
        suggestedEvery: every ? null : { ms: 60_000, take: 'mean', why: 'The readings of these series fall into separate rows.' },
        suggestedTakes: every && columns[1]?.take === undefined ? [{ title: columns[1]?.title ?? '', take: 'last' }] : [],
        suggestedPeriodSeconds: every && periodSeconds === 3600 ? 900 : null,
      }),
  });
  for (const series of ['mill.temp', 'mill.parts']) await clickText(screen, series);
  await screen.type({ Name: 'Mill', 'Price per period': '0.5', 'Working hours': 'Mon-Fri 07:30-16:15', 'Time zone': 'Europe/Berlin' });
  await screen.sees('Suggested: 95%');
  await screen.sees('The working hours follow daylight saving time');
  await screen.window.getByRole('img', { name: /For sale: 1, Outside the conditions: 1/ }).waitFor();
  await checkAt(screen, 'new-feed-split-rows', 'Use one row per 1 minute');
  await screen.press('Use one row per 1 minute');
  await checkAt(screen, 'new-feed-advice', 'Use periods of 15 minutes');
  await screen.press('Use their last value');
  await screen.press('Use periods of 15 minutes');
  await checkAt(screen, 'new-feed-rules', 'mill.parts');
  await screen.press('Start the feed');
  await expectCalls(screen, 'feed.add', {
    columns: [{ series: 'mill.temp' }, { series: 'mill.parts', take: 'last' }],
    periodSeconds: 900,
    every: { ms: 60_000 },
    coverage: 95,
    maxGapSeconds: 300,
    hours: { zone: 'Europe/Berlin' },
  });
});

test('the form ticks a safe quality test, and counts the periods that the test of an idling column would have withheld', async () => {
  const suggested = [
    { column: 0, readings: 30, withheld: 0, isSafe: true },
    { column: 1, readings: 30, withheld: 56, isSafe: false },
  ];
  const screen = await showForm({ 'mill.heat': 70.5, 'mill.oil': 2.5, 'mill.state': 1 }, feedWith({ name: 'Mill' }), {
    'feed.plan': ({ tests = [] }) => {
      const chosen = tests.map(({ column, test }) => ({ column, withheld: column === 1 && !test.while ? 56 : 0 }));
      return planWith({ testTrial: { periods: 168, suggested, chosen } });
    },
  });
  const { window } = screen;
  for (const series of ['mill.heat', 'mill.oil', 'mill.state']) await clickText(screen, series);
  await screen.type({ Name: 'Mill', 'Price per period': '0.5' });
  await screen.sees('None of the last 168 periods would have been withheld.');
  await checkAt(screen, 'new-feed-tests', 'This would have withheld 56 of the last 168 periods.');
  await window.getByText(/if oil stays the same/i).click();
  const oil = window.getByRole('group', { name: /Tests of oil/i });
  await screen.press('Add a condition');
  await window.getByRole('menuitem', { name: /Only while the machine runs/ }).click();
  await screen.sees('Correct the quality tests to start.');
  await oil.getByRole('button', { name: /It runs while/ }).click();
  await window.getByRole('option', { name: /state/i }).click();
  await oil.getByLabel('is above').fill('0');
  await oil.getByText('None of the last 168 periods').waitFor();
  await checkAt(screen, 'new-feed-idle-test', 'Only while the machine runs');
  await screen.press('Start the feed');
  const flat = { test: 'flat', readings: 30 } as const;
  await expectCalls(screen, 'feed.add', {
    tests: [
      { column: 0, test: flat },
      { column: 1, test: { ...flat, while: { slot: 2, above: '0' } } },
    ],
  });
});

test('a young feed gets its quality tests from a notice', async () => {
  const { cadence, columns, subscribers } = feedWith();
  const feed = feedWith({
    cadence: { ...cadence, firstMs: nowMs - 2 * DAY_MS },
    promise: { between: [{ title: columns[0]?.title ?? '', low: '0', high: '99' }], minRows: 1, coverage: null, maxGapSeconds: null },
    subscribers: subscribers.slice(0, 1).map((subscriber) => ({ ...subscriber, withoutTests: true })),
  });
  const testTrial = {
    periods: 48,
    chosen: [{ column: 0, withheld: 0 }],
    suggested: [{ column: 0, readings: 30, withheld: 0, isSafe: true }],
  };
  const screen = await show(feedRoute(feed.name), {
    responses: { 'feed.list': [feed], 'feed.get': feed, 'feed.plan': planWith({ testTrial }), 'feed.change': feed },
  });
  await screen.press('Suggest tests');
  await checkAt(screen, 'feed-suggested-tests', 'None of the last 48 periods');
  await screen.agree('Publish');
  await expectCalls(screen, 'feed.change', { tests: [{ column: 0, test: { test: 'flat', readings: 30 } }] });
});

test('an owner matches its series to a template, confirms a unit, and gets an unlisted feed without a chart', async () => {
  const template = { ...presses, recordWithinSeconds: null };
  const started = feedWith({ name: 'Press 9', template: template.name, admits: 'link', subscribers: [] });
  const series = { 'press.temperature': 70.5, 'press.count': 359, 'press.state': 'on', 'press.recipe': 7 };
  const becomesPublic = [
    say`These offers show when the machine ran, how many rows each period has, and which periods missed the conditions.`,
  ];
  const screen = await showForm(series, started, {
    'file.choose': [fileNamed('presses.json')],
    'file.readTemplate': failure('TEMPLATE_INVALID'),
    'feed.plan': planWith({ becomesPublic }),
  });
  const match = async (column: string, option: string) => {
    await screen.window.getByRole('button', { name: column }).click();
    await screen.window.getByRole('option', { name: option }).click();
  };
  await screen.press('Use a template');
  await screen.sees('TEMPLATE_INVALID');
  await screen.respond({ 'file.readTemplate': template });
  await screen.press('Use a template');
  await screen.press('Suggest series');
  await match('Strokes', 'press.state');
  await checkAt(screen, 'template-series', 'has texts, but the column "Strokes" needs');
  await match('Strokes', 'press.count');
  await screen.type({ 'Price per period': '0.5' });
  await screen.sees('and confirm the units');
  expect(await screen.button('Start the feed').isDisabled()).toBe(true);
  await clickText(screen, 'The series "press.temperature" has numbers in °C.');
  await screen.sees('These offers show when the machine ran');
  await checkAt(screen, 'template-plan', 'press.count as Strokes');
  await screen.press('Start the feed');
  await expectCalls(screen, 'feed.add', { template, admits: 'link', chart: false, checkOnDelivery: false, ...template.promise });
  await checkAt(screen, 'template-feed', 'Send the link to the person who gave you the template');
});

test('a template asks whether a series in kelvins measures a difference', async () => {
  const screen = await showForm({ 'press.temperature': 343.5 }, feedWith(), {
    'file.choose': [fileNamed('presses.json')],
    'file.readTemplate': presses,
  });
  await screen.press('Use a template');
  await screen.press('Suggest series');
  await screen.window.getByLabel(/real unit|sensor’s unit/).fill('K');
  await screen.sees('What the series measures');
});

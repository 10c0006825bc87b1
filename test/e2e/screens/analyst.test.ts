/** Tests what a buyer does with offers and data: comparing, the viewer's distribution and filter, and the names and tags of purchases. */
import { expect, test } from 'vitest';
import { smallestWindow } from '../../../electron/main/windows/window-state-file.ts';
import { picture } from '../kit/app.ts';
import { failure, show } from '../kit/recorded.ts';
import { ids, recorded } from '../kit/recording.ts';

test('offers begin with what differs, none is highlighted, and Buy warns of days that the buyer has', async () => {
  const requestId = ids.offeredRequest;
  const [offer] = recorded('buyer', 'requirement.offers', { requestId });
  if (offer?.stated === undefined) throw new Error('The recorded request lacks its offer.');
  const period: [string, string] = ['2013-12-01', '2013-12-31'];
  const stated = { ...offer.stated, extent: { rows: 44_640, period, coveredPercent: 79 } };
  const screen = await show(`/requirements/${requestId}`, {
    as: 'buyer',
    responses: {
      'offer.preview': recorded('buyer', 'offer.preview', { offerId: offer.offerId }),
      'requirement.offers': [offer, { ...offer, offerId: '2', stated }],
      'market.stated': stated,
      'received.overlaps': [{ offerId: '3', name: 'Kiln', period: ['2013-12-02', '2013-12-09'] }],
    },
  });
  const table = screen.window.getByRole('region', { name: 'Offers' });
  const names = await table.getByRole('rowheader').allInnerTexts();
  expect(names).toEqual(['Period (owner’s claim)', 'Rows (owner’s claim)', 'Preview', 'Offer', 'Show equal rows']);
  expect(await screen.window.locator('main button[class*="primary"]').count()).toBe(0);
  expect(await table.evaluate((frame) => frame.scrollHeight - frame.clientHeight)).toBe(0);
  await screen.sees('The owner states readings for 79% of this time.');
  await screen.check('offers-compared');
  await screen.press('Show equal rows');
  await table.getByText('Proved before payment').last().scrollIntoViewIfNeeded();
  await picture(screen.app, 'offers-unfolded');

  await screen.button('Buy').last().click();
  await screen.sees('You already have data from this owner for these days');
  expect(await screen.window.getByRole('dialog').innerText()).toMatch(/31 Dec 2013.*79%.*44,640.*Kiln/s);
  expect(screen.calls('received.overlaps')).toEqual([{ owner: offer.owner, period }]);
  await screen.check('buy-overlap');
});

test('three offers fit a window that is 1,024 pixels wide', async () => {
  const offers = recorded('buyer', 'requirement.offers', { requestId: ids.offeredRequest }).slice(0, 1);
  const { app, window, button } = await show(`/requirements/${ids.offeredRequest}`, {
    as: 'buyer',
    responses: {
      'offer.preview': recorded('buyer', 'offer.preview', { offerId: offers[0]?.offerId ?? '' }),
      'requirement.offers': ['1', '2', '3'].flatMap((offerId) => offers.map((offer) => ({ ...offer, offerId }))),
    },
  });
  await (await app.browserWindow(window)).evaluate((frame) => frame.setContentSize(1024, 700));
  await window.waitForFunction(() => innerWidth === 1024);
  await button('Show equal rows').click();
  await picture(app, 'three-offers');
  expect(await window.getByRole('region', { name: 'Offers' }).evaluate((frame) => frame.scrollWidth - frame.clientWidth)).toBe(0);
});

test('the viewer shows the distribution of the visible range', async () => {
  const histogram = Array.from({ length: 36 }, (_, bar) => ({
    from: 40 + 2 * bar,
    to: 42 + 2 * bar,
    count: bar === 0 ? 1 : Math.floor(9000 * Math.exp(-((bar - 22) ** 2) / 30)),
  }));
  const distribution = { deviation: 7.7459666924, percentiles: [66.5, 72.25, 79.8, 85, 90.2, 97.7, 103], isSampled: false, histogram };
  const screen = await show(`/received/${ids.paidOffer}`, {
    as: 'buyer',
    responses: { 'viewer.distribution': { distribution, warnings: [] } },
  });
  await screen.tab('Distribution');
  await screen.window.getByRole('img', { name: '40 to below 42: 1 reading' }).waitFor();
  await screen.window.getByText('≈ 7.746').scrollIntoViewIfNeeded();
  await picture(screen.app, 'viewer-percentiles');
  await screen.check('viewer-distribution');

  await screen.respond({ 'viewer.distribution': { distribution: null, warnings: [] } });
  await screen.press('Zoom in');
  await screen.sees('No readings in this range');
  const widths = screen.calls('viewer.distribution').map(({ from, to }) => Number(to) - Number(from));
  expect(widths.at(-1)).toBeLessThan(Number(widths[0]));
});

test('the rows are filtered by a range of values, and jump to the maximum', async () => {
  const screen = await show(`/received/${ids.paidOffer}`, {
    as: 'buyer',
    responses: {
      'viewer.rows': ({ offset, count, filter }) => ({
        totalRows: filter?.low === null ? 525_600 : 5000,
        warnings: [],
        rows: Array.from({ length: count }, (_, index) => [new Date((offset + index) * 60_000).toISOString(), `${offset + index}.5`]),
      }),
      'viewer.extreme': { offset: 3000 },
      'viewer.export': null,
    },
  });
  await screen.tab('Rows');
  await screen.type({ 'At least': '90.5', 'At most': '1,000' });
  await screen.sees('5,000 rows');
  await screen.sees(/saves only these rows/);
  await screen.sees('Do you mean 1000 or 1?');
  await screen.press('Go to the maximum');
  await screen.window.getByRole('gridcell', { selected: true, name: '3,000.5' }).waitFor();
  expect(screen.calls('viewer.extreme')).toMatchObject([{ extreme: 'greatest', filter: { low: 90.5, high: null } }]);
  await screen.check('viewer-filter');
  await screen.press('Export this view');
  await screen.window.getByRole('menuitem').filter({ hasText: 'Only the 5,000 filtered rows' }).first().click();
  await expect.poll(() => screen.calls('viewer.export')).toMatchObject([{ filter: { low: 90.5, high: null } }]);
});

test('a purchase gets a name and tags, and saving it names the further files', async () => {
  const offerId = ids.paidOffer;
  const items = recorded('buyer', 'received.list', { offerId }).items.map((item) => ({ ...item, title: 'Kiln', tags: ['Hall 2'] }));
  const screen = await show(`/received/${offerId}`, {
    as: 'buyer',
    responses: {
      'received.list': { items, total: 1 },
      'received.tags': ['boiler', 'Hall 2'],
      'received.label': ({ title }) => (title === undefined ? { tags: [] } : failure('DATASET_NAME_INVALID')),
      'received.export': { path: '/home/carl/Kiln.csv', description: '/home/carl/datapackage.json' },
    },
  });
  await screen.pick('More actions', 'Rename');
  await screen.type({ Name: 'Oven' });
  await screen.agree('Rename');
  await screen.sees('DATASET_NAME_INVALID');
  await picture(screen.app, 'purchase-rename');
  await screen.agree('Cancel');
  await screen.pick('More actions', 'Tags');
  await screen.window.getByRole('dialog').getByText('Hall 2').click();
  await screen.type({ 'New tags': '2026' });
  await picture(screen.app, 'purchase-tags');
  await screen.agree('Save');
  const changes = [
    { offerId, title: 'Oven' },
    { offerId, add: ['2026'], remove: ['Hall 2'] },
  ];
  await expect.poll(() => screen.calls('received.label')).toEqual(changes);

  await screen.pick('Save…', 'CSV(?! with)');
  await screen.sees(/Kiln\.csv\.about\.txt/);
  await screen.sees(/datapackage\.json/);
  await screen.check('purchase-saved');
  await screen.goTo('/received');
  await screen.row(/Kiln.*Hall 2/).waitFor();
  await picture(screen.app, 'purchase-list');
});

test.each([
  ['owner', '/datasets', 'Name'],
  ['buyer', '/received', 'Data'],
] as const)('the %s finds the list %s in its order after a visit to Home', async (as, route, column) => {
  const screen = await show(route, { as, responses: { 'requirement.wanted': [], 'dataset.allHolders': [] } });
  await screen.press(column);
  await screen.goTo('/');
  await screen.goTo(route);
  expect(await screen.window.getByRole('columnheader', { name: column }).getAttribute('aria-sort')).toBe('ascending');
});

test('a toast covers no part of a screen or a dialog, even in the smallest window', async () => {
  const screen = await show(`/datasets/${ids.newDataset}`, { responses: { 'dataset.archive': failure('DISK_FULL') } });
  const { app, window } = screen;
  await screen.pick('More actions', 'Archive');
  await screen.check('toast');
  await (await app.browserWindow(window)).evaluate((frame, { width, height }) => frame.setContentSize(width, height), smallestWindow);
  await window.waitForFunction((height) => innerHeight <= height + 1, smallestWindow.height);
  const edgeOf = (selector: string, edge: 'top' | 'bottom') =>
    window.locator(selector).evaluate((element, side) => element.getBoundingClientRect()[side], edge);
  const gapBelow = async (selector: string) => (await edgeOf('[aria-label="Notices"] li', 'top')) - (await edgeOf(selector, 'bottom'));
  await expect.poll(() => gapBelow('main')).toBeGreaterThanOrEqual(0);
  expect(await gapBelow('main')).toBeLessThan(10);
  await screen.press('Help');
  await expect.poll(() => gapBelow('[role="dialog"]')).toBeGreaterThanOrEqual(0);
  await screen.check('toast-and-dialog');
});

test('beside an entry of the catalogue, the hint keeps its width, and a chart shows values only under the pointer', async () => {
  const profiles = recorded('buyer', 'app.get', {}).profiles.map((each) => ({ ...each, canStartSampleMachine: true as const }));
  const screen = await show(`/catalogue/${ids.listing}`, { as: 'buyer', app: { profiles } });
  const hint = await screen.window.locator('[class*="panelText"]').first().boundingBox();
  expect(hint?.width).toBeGreaterThan(200);
  const legend = screen.window.locator('.u-legend');
  await legend.waitFor({ state: 'attached' });
  expect(await legend.isVisible()).toBe(false);
  await picture(screen.app, 'catalogue-hint');
  await screen.window.locator('.u-over').hover();
  await legend.waitFor();
  await screen.press('Buy');
  await screen.sees('Rows (owner’s claim)');
  await picture(screen.app, 'catalogue-buy');
});

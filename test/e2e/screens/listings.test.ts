/**
 * Tests the screens of datasets with a price: the owner's form and listing, and the buyer's catalogue and orders.
 * trades/locked-sales.steps.ts sells in the real app, and test/integration/trades/listings.long.test.ts tests the rules.
 */
import { expect, test } from 'vitest';
import { say } from '../../../core/base/sentence.ts';
import type { ListingBuyerView, OrderView, OwnListingView } from '../../../core/features/listings/operations/listings.ts';
import { withColumnTests } from '../../../core/features/listings/rules/listed-tests.ts';
import { depositLimitError } from '../../../core/features/listings/selling/deposits.ts';
import { type Requirement, testsAsked } from '../../../core/proofs/conditions/requirement.ts';
import { describePart } from '../../../core/proofs/quality/findings.ts';
import type { PreviewView } from '../../../core/trade/operations/previews.ts';
import { failure, type Responses, type Screen, show } from '../kit/recorded.ts';
import { ids, nowMs, recorded } from '../kit/recording.ts';

const COIN = 10n ** 18n;
const TERMS = 'For use inside your company only.';
const terms = { hash: `0x${'7'.repeat(64)}`, licence: null };
const entry = recorded('buyer', 'listing.get', { listing: ids.listing });
const [own] = recorded('owner', 'listing.mine', { datasetId: ids.dataset }).items as [OwnListingView];
const { consumer: buyer } = recorded('owner', 'offer.get', { offerId: ids.paidOffer });

const dialog = ({ window }: Screen) => window.getByRole('dialog');
const listed = (changes: Partial<OwnListingView>): Responses => ({ 'listing.mine': { items: [{ ...own, ...changes }], total: 1 } });
const withChart: Responses = {
  'offer.planPreview': { preview: recorded('buyer', 'listing.preview', { listing: ids.listing }) as PreviewView, together: null },
  'market.pastTrades': { paid: 0, buyers: 0, atFault: 0 },
  'listing.add': own,
};

function withBuyer(changes: Partial<ListingBuyerView>): Pick<OwnListingView, 'buyers'> {
  return { buyers: [{ buyer, state: 'admitted', isActive: true, version: 1, openOffers: 0, paid: 0, earned: '0', ...changes }] };
}

function orderOf(changes: Partial<OrderView>): OrderView {
  const { title, owner, priced } = entry;
  const waiting = { state: 'waiting', deadline: Math.floor(nowMs / 1000) + 86_400, offerId: null, reason: null, obstacle: null } as const;
  return { requestId: `0x${'5'.repeat(64)}`, listingId: priced.listingId, title, owner, price: priced.price, ...waiting, ...changes };
}
const ordered = (changes: Partial<OrderView>): Responses => ({ 'order.list': { items: [orderOf(changes)], total: 1 } });

test('a price is all that a sale needs', async () => {
  const screen = await show(`/datasets/${ids.newDataset}/sell`, { responses: { 'listing.add': own } });
  const buyersView = screen.window.getByRole('region', { name: 'What buyers see' });
  await screen.sees('Enter a price to publish.');
  await screen.window.keyboard.type('12');
  await buyersView.getByText('12 coins').waitFor();
  await screen.check('listings-sell');
  await screen.press('Publish');
  await screen.agree('Publish');
  await screen.window.waitForURL(/\/sale$/);
  const { title } = recorded('owner', 'listing.suggest', { datasetId: ids.newDataset }).entry;
  const least = { title, preview: null, original: false, keepsSelling: false };
  expect(screen.calls('listing.add')).toMatchObject([{ datasetId: ids.newDataset, price: String(12n * COIN), ...least }]);
});

test('an owner chooses a chart, and reads how many coins delivering while locked sets aside', async () => {
  const screen = await show(`/datasets/${ids.newDataset}/sell`, { responses: withChart });
  await screen.type({ Price: '10' });
  await screen.window.getByText('Keep delivering while locked').click();
  await screen.sees('Vouchsafe sets aside up to 4 coins');
  await screen.window.getByRole('button', { name: /Preview/ }).click();
  await screen.window.getByRole('option', { name: /^Chart$/i }).click();
  await screen.window.getByRole('img', { name: /values of Temperature/ }).waitFor();
  await screen.press('Publish');
  await dialog(screen).getByText('Preview: a rough chart').waitFor();
  await screen.check('listings-publish');
  expect(screen.calls('listing.add')).toEqual([]);
  await screen.agree('Publish');
  await expect.poll(() => screen.calls('listing.add')).toMatchObject([{ preview: 'chart', keepsSelling: true }]);
});

test('Home names a suspended listing, and its owner keeps selling the uncorrected readings', async () => {
  const responses = { ...listed({ suspended: 'corrected' }), ...withChart };
  const home = await show('/', { responses });
  await home.sees('This listing answers no orders, because you have corrected its readings.');
  const screen = await show(`/datasets/${ids.newDataset}/sell`, { responses });
  await screen.window.getByText('Keep selling the uncorrected readings').click();
  await screen.check('listings-uncorrected');
  await screen.press('Publish');
  await screen.agree('Publish');
  await expect.poll(() => screen.calls('listing.add')).toMatchObject([{ uncorrected: true, original: false }]);
});

test('an owner gives a dataset away with terms, a description and a promise of its own', async () => {
  const screen = await show(`/datasets/${ids.newDataset}/sell`, {
    responses: { 'terms.attach': terms, 'terms.text': { text: TERMS }, 'listing.add': failure('LISTING_NOT_MET') },
  });
  const { window } = screen;
  await screen.press('Set terms');
  await screen.type({ Text: TERMS });
  await screen.agree('Save');
  await dialog(screen).waitFor({ state: 'detached' });
  expect(screen.calls('terms.attach')).toEqual([{ datasetId: ids.newDataset, text: TERMS }]);
  await screen.respond({ 'terms.attached': terms });
  await screen.type({ Price: '0', Description: 'The heat of our hall.' });
  await window.getByText('What you promise').click();
  const atMost = window.getByRole('group', { name: /Temperature/ }).getByRole('textbox', { name: 'At most' });
  await atMost.fill('25');
  await screen.press('Publish');
  await screen.agree('Publish');
  await screen.sees('LISTING_NOT_MET');
  await screen.check('listings-price-refused');
  await atMost.fill('200');
  const buyersView = window.getByRole('region', { name: 'What buyers see' });
  for (const text of ['Free', 'The heat of our hall.', 'between 20 and 200', 'Owner’s text']) await buyersView.getByText(text).waitFor();
  await screen.press('Publish');
  await screen.agree('Publish');
  await expect.poll(() => screen.calls('listing.add')).toHaveLength(2);
  const published = screen.calls('listing.add')[1];
  expect(published).toMatchObject({ price: '0', description: 'The heat of our hall.' });
  expect(JSON.stringify(published)).toContain('{"fact":"greatest","atMost":"200"}');
});

test('an owner promises the suggested healthy sensors and a further test, and keeps them in a change', async () => {
  const { conditions } = recorded('owner', 'listing.suggest', { datasetId: ids.newDataset });
  const columns = [
    { title: 'Temperature', unit: 'Cel', passes: true, objection: null },
    { title: 'Oil', unit: 'bar', passes: false, objection: say`This column fails the test: ${describePart('frozen')}.` },
  ];
  const screen = await show(`/datasets/${ids.newDataset}/sell`, {
    responses: { 'listing.suggestTests': { columns, conditions, testRecords: null }, 'listing.add': failure('DISK_FULL') },
  });
  const { window } = screen;
  await screen.sees('This column fails the test: frozen at one value.');
  expect(await window.getByRole('checkbox', { name: /Oil is a healthy sensor/ }).isDisabled()).toBe(true);
  await window.getByRole('region', { name: 'What buyers see' }).getByText('a healthy sensor').waitFor();
  await screen.type({ Price: '1' });
  await window.getByRole('button', { name: /Further tests for/ }).click();
  await window.getByRole('option', { name: 'Oil' }).click();
  await screen.press('Add a condition');
  await window.getByRole('menuitem', { name: /hole/i }).click();
  await screen.sees('Correct the numbers that you promise.');
  await window.getByRole('group', { name: 'Tests of Oil' }).getByRole('textbox').fill('10 min');
  await screen.check('listings-tests');
  await screen.press('Publish');
  await screen.agree('Publish');
  await screen.sees('DISK_FULL');
  const tested = screen.calls('listing.add')[0]?.conditions as Requirement;
  expect(testsAsked(tested).map(({ slot, test }) => [tested.slots[slot]?.asks, test])).toEqual([
    ['Temperature', { test: 'healthy', edition: 2 }],
    ['Oil', { test: 'hole', seconds: 600 }],
  ]);

  const changing = await show(`/datasets/${ids.newDataset}/sell`, {
    responses: {
      ...listed({ priced: { ...own.priced, conditions, testedConditions: tested, preview: null } }),
      'market.pastTrades': { paid: 0, buyers: 0, atFault: 0 },
      'listing.suggestTests': { columns, conditions, testRecords: null },
      'listing.add': failure('DISK_FULL'),
    },
  });
  await changing.sees('Tests of Oil');
  await changing.press('Publish');
  await changing.agree('Publish');
  await expect.poll(() => changing.calls('listing.add')).toMatchObject([{ conditions: tested }]);
});

test('a buyer filters the catalogue by tests, and the owner sees who orders without them', async () => {
  const { conditions } = entry.priced;
  const testedConditions = withColumnTests(conditions, [{ title: 'Temperature', unit: 'Cel' }], () => [{ test: 'healthy' }]);
  const tested = { ...entry, priced: { ...entry.priced, testedConditions, alive: { tested: 1, columns: 1 } } };
  const screen = await show('/catalogue', {
    as: 'buyer',
    responses: { 'listing.search': { items: [tested], total: 1, quantities: [] }, 'listing.get': tested },
  });
  await screen.window.getByText('Filters').click();
  await screen.window.getByText('Only listings that are tested for stuck sensors').click();
  await expect.poll(() => screen.calls('listing.search').at(-1)).toMatchObject({ alive: true });
  await screen.choose(/1 of 1 columns tested for stuck sensors/);
  await screen.window.getByText('a healthy sensor').scrollIntoViewIfNeeded();
  await screen.check('listings-tested');

  const selling = await show(`/datasets/${ids.dataset}/sale`, { responses: listed(withBuyer({ withoutTests: true })) });
  await selling.window.getByText('One buyer’s order has no quality tests.').scrollIntoViewIfNeeded();
  await selling.check('listings-without-tests');
});

test('an owner copies the link, decides about a buyer, and raises the limit of deposits', async () => {
  const screen = await show(`/datasets/${ids.dataset}/sale`, {
    responses: { 'listing.approve': {}, 'listing.limitDeposits': ({ limit }) => ({ limit, locked: '0' }) },
  });
  await screen.button('Stop selling').scrollIntoViewIfNeeded();
  await screen.check('listings-on-sale');
  await screen.press('Copy the link');
  await screen.sees('The link is copied.');
  expect(screen.calls('app.copy')).toEqual([{ text: own.priced.link }]);

  await screen.respond(listed(withBuyer({ state: 'asking' })));
  await screen.button('Approve').scrollIntoViewIfNeeded();
  await screen.check('listings-asking');
  await screen.press('Refuse');
  await screen.respond(listed(withBuyer({ state: 'refused' })));
  await screen.sees('Refused');
  await screen.press('Approve');
  await expect
    .poll(() => screen.calls('listing.approve'))
    .toEqual([false, true].map((approved) => ({ listingId: ids.listing, buyer, approved })));

  const obstacle = failure(depositLimitError()).view;
  await screen.respond({ ...listed({ ...withBuyer({}), obstacle }), 'listing.deposits': { limit: '0', locked: '0' } });
  await screen.sees(/ of 0 coins/);
  await screen.window.getByText('would exceed your limit of deposits').first().scrollIntoViewIfNeeded();
  await screen.check('listings-limit-reached');
  await screen.press('Change the limit');
  await screen.type({ 'Limit of all deposits': '50' });
  await screen.check('listings-limit');
  await screen.agree('Save');
  await expect.poll(() => screen.calls('listing.limitDeposits')).toEqual([{ limit: String(50n * COIN) }]);
  await screen.respond(listed(withBuyer({ paid: 1, earned: String(COIN) })));
  await screen.sees('One delivery, 1 coin');
  expect(await screen.window.getByText('would exceed your limit of deposits').count()).toBe(0);
});

test('a buyer gets a free dataset after agreeing to its terms', async () => {
  const free = { ...entry, terms, priced: { ...entry.priced, price: '0' } };
  const origin = recorded('buyer', 'market.origin', { offerId: ids.paidOffer });
  const screen = await show('/catalogue', {
    as: 'buyer',
    responses: {
      'listing.search': { items: [free], total: 1, quantities: [] },
      'terms.text': { text: TERMS },
      'order.place': orderOf({}),
      'market.origin': origin && { ...origin, terms },
    },
  });
  await screen.choose(/Machine temperature.*Free/);
  await screen.sees(entry.priced.description);
  await screen.sees('between 50 and 100');
  await screen.press('Buy');
  await dialog(screen).getByText(TERMS).waitFor();
  expect(await dialog(screen).getByRole('button', { name: 'Buy', exact: true }).isDisabled()).toBe(true);
  await dialog(screen).getByText('I agree to these terms of use').click();
  await screen.check('listings-free');
  await screen.agree('Buy');
  await expect.poll(() => screen.calls('order.place')).toMatchObject([{ price: '0', terms: terms.hash }]);
  await screen.respond(ordered({ state: 'paid', offerId: ids.paidOffer }));
  await screen.sees('Ordered and delivered');
  await screen.press('Open the data');
  await screen.tab('Origin & terms');
  await screen.sees(TERMS);
});

test('a buyer searches the catalogue in its own language, and filters it by quantity, price and period', async () => {
  const all = { ...recorded('buyer', 'listing.search', {}), quantities: ['power', 'pressure'] };
  const screen = await show('/catalogue', { as: 'buyer', responses: { 'listing.search': all } });
  const { window } = screen;
  const asks = (filters: object) =>
    expect
      .poll(() => screen.calls('listing.search').at(-1))
      .toEqual({ search: '', quantityNames: expect.arrayContaining([['power', 'Power']]), offset: 0, limit: 50, ...filters });
  await screen
    .row(/2,000 rows/)
    .getByRole('img', { name: /Chart of Temperature/ })
    .waitFor();
  await window.getByText('Filters').click();
  await screen.select('Quantity', 'Pressure');
  await asks({ quantity: 'pressure' });
  await screen.select('Quantity', 'Any');
  await screen.type({ 'Highest price': '5', 'Data until': '2025-03-10' });
  await asks({ priceMax: String(5n * COIN), to: '2025-03-10' });
  await screen.type({ 'Data until': 'soon', 'Data from': '2025-03-11' });
  await screen.sees('Enter a day');
  await asks({ priceMax: String(5n * COIN), from: '2025-03-11' });
  await screen.check('listings-filters');
  await screen.respond({ 'listing.search': { ...all, items: [], total: 0 } });
  await screen.sees('Nothing found');
  await screen.respond({}, { settings: { ...recorded('buyer', 'app.get', {}).settings, language: 'de' } });
  await expect.poll(() => screen.calls('listing.search').at(-1)?.quantityNames).toContainEqual(['power', 'Leistung']);
});

test('a buyer opens an unlisted dataset through its whole link', async () => {
  const { link } = entry.priced;
  const screen = await show('/catalogue', {
    as: 'buyer',
    responses: {
      'listing.search': { items: [], total: 0, quantities: [] },
      'listing.get': ({ listing }) => (listing === link ? entry : failure('LISTING_NEEDS_LINK')),
    },
  });
  await screen.press('Open a link');
  await screen.type({ Link: ids.listing });
  await screen.agree('Open');
  await dialog(screen).getByRole('alert').waitFor();
  await screen.check('listings-link');
  await screen.window.getByRole('textbox', { name: 'Link' }).fill(link);
  await screen.agree('Open');
  await screen.window.getByRole('heading', { name: entry.title }).waitFor();
  await screen.button('Buy').waitFor();
});

test('a buyer sees why an order waits, and cancels it', async () => {
  const reason = 'The owner must approve you, and must be online.';
  const screen = await show('/received', {
    as: 'buyer',
    responses: { ...ordered({ reason }), 'order.cancel': orderOf({ state: 'cancelled' }) },
  });
  await screen.row(/Readings 2026-03-02.*Complete/).waitFor();
  await screen.choose(/Machine temperature.*Waiting/);
  await screen.sees('Waiting for the owner');
  await screen.sees(reason);
  await screen.check('listings-orders');
  await screen.press('Cancel the order');
  await expect.poll(() => screen.calls('order.cancel')).toEqual([{ requestId: orderOf({}).requestId }]);
  await screen.respond(ordered({ state: 'cancelled' }));
  await screen.sees('Order cancelled');
});

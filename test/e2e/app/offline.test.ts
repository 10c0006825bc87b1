/**
 * Plays a day offline for the owner Ada and the analyst Carl, with a restart in the middle. Their work is queued, and is sent without a
 * click when the network is back. A watcher in the page reports every red box, also one that shows only for a moment.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest';
import { readInvitation } from '../../../core/features/listings/rules/invitation.ts';
import { alertOf } from '../kit/alert.ts';
import { launch, newFolder, type RunningApp } from '../kit/app.ts';
import { ask, until } from '../kit/bridge.ts';
import { handsAt } from '../kit/hands.ts';
import { launchSample } from '../kit/sample-app.ts';
import { sellPresses, subscribe } from '../kit/sample-presses.ts';
import { paid } from '../kit/sample-trade.ts';
import { settled } from '../kit/settled.ts';
import { importFewRows, offered, record, recorded, requireFewRows } from '../kit/small-trade.ts';
import { chooseFile, willSaveTo } from '../kit/system-dialogs.ts';
import { bilingualPicture, checkWindow } from '../kit/window-checks.ts';

const LATER = 'It will be sent when you are back online.';
const RED = 'red box: ';
const patience = { timeout: 120_000 };
const folder = newFolder();
const redBoxes = new Set<string>();
const datasets = { recorded: '', uploaded: '', shared: '', listed: '', outdated: '' };
const requests = { answered: '', open: '', queued: '' };
const offers = { bought: '', queued: '', ofPart: '' };
let running: RunningApp;
let hands: ReturnType<typeof handsAt>;
let subscriptionId: string;

const main = () => running.window.getByRole('main');
const sees = (text: string | RegExp) => main().getByText(text).first().waitFor();
const queueRows = () => main().getByRole('region', { name: 'Queue' }).getByRole('listitem');
const queue = async () => (await ask(running.window, 'queue.list', {})).map(({ kind, state }) => `${kind} ${state}`);
const seesBanner = () => running.window.getByText(/Your network is stopped.*You see the state of/).waitFor();

async function visit(route: string): Promise<void> {
  await running.window.evaluate((hash) => location.assign(hash), `#${route}`);
  await settled(running.window);
}

/** Opens every screen of the sidebar, the settings, and the given routes. */
async function visitAll(...details: string[]): Promise<void> {
  const links = running.window.getByRole('navigation').first().getByRole('link');
  expect(await links.count()).toBeGreaterThan(5);
  for (const link of await links.all()) {
    await link.click();
    await settled(running.window);
  }
  for (const route of ['/people', '/settings/profile', '/settings/identity', '/settings/network', ...details, '/']) await visit(route);
}

async function watchForRed(): Promise<void> {
  running.window.on('console', (message) => message.text().startsWith(RED) && redBoxes.add(message.text()));
  await running.window.evaluate((mark) => {
    const report = () => {
      const boxes = document.querySelectorAll('div[class*="_danger_"]:not([role="menuitem"])');
      // biome-ignore lint/suspicious/noConsole: the test reads the console
      for (const box of boxes) console.debug(`${mark}${location.hash} ${box.textContent}`);
    };
    new MutationObserver(report).observe(document.body, { subtree: true, childList: true, attributeFilter: ['class'] });
  }, RED);
}

function use(app: RunningApp): void {
  running = app;
  hands = handsAt(app.window);
  app.window.setDefaultTimeout(patience.timeout);
}

/** Imports readings that no other dataset has. */
async function importDay(name: string, day: number): Promise<string> {
  const path = join(folder, `${name}.csv`);
  writeFileSync(path, `time,${name} (kN)\n2025-03-${day}T10:00Z,61.5\n2025-03-${day}T10:05Z,88.25\n2025-03-${day}T10:10Z,70\n`);
  const { token } = await chooseFile(running.app, running.window, 'data', path);
  return (await ask(running.window, 'dataset.import', { file: token, name, columns: null, pseudonymIndex: 0 })).datasetId;
}

async function queueShare(route: string, partner: string, consent?: string): Promise<void> {
  await visit(route);
  await hands.press('Share');
  await hands.type({ Partner: partner });
  if (consent !== undefined) await running.window.getByText(consent).click();
  await bilingualPicture(running, 'offline-share-dialog');
  await hands.agree('Queue the share');
  await queueRows().filter({ hasText: partner }).getByText(LATER).waitFor();
}

async function queueListing(datasetId: string): Promise<void> {
  await visit(`/datasets/${datasetId}/sell`);
  await hands.type({ Price: '2' });
  await sees(LATER);
  await hands.press('Publish');
  await hands.agree('Publish');
  await queueRows().filter({ hasText: 'Listing' }).getByText(LATER).waitFor();
}

beforeAll(async () => {
  use(await launchSample());
  const { window } = running;
  const [link = ''] = await sellPresses(window, ['Cel']);
  await hands.become('Carl');
  subscriptionId = String((await subscribe(window, link, 100n))?.subscriptionId);
  requests.answered = await requireFewRows(window);
  requests.open = await requireFewRows(window);
  await hands.become('Ada');
  datasets.recorded = await importFewRows(running, 'Recorded rows');
  await record(window, datasets.recorded);
  offers.bought = (await ask(window, 'offer.make', { requestId: requests.answered, datasetId: datasets.recorded, columns: null })).offerId;
  await offered(window, offers.bought);
  await hands.become('Carl');
  await visit(`/requirements/${requests.answered}`);
  await hands.button('Buy').waitFor();
  await until(
    'the deliveries',
    () => ask(window, 'subscription.get', { subscriptionId }),
    (subscription) => subscription.paid === 2,
  );
  await hands.become('Ada');
  await watchForRed();
  await ask(window, 'ownNetwork.stop', { networkId: String((await ask(window, 'app.get', {})).networks[0]?.id) });
}, 600_000);
afterEach(() => {
  const seen = [...redBoxes];
  redBoxes.clear();
  expect(seen).toEqual([]);
});
afterAll(() => running.close());

test('the owner imports and encrypts a dataset, whose upload is queued', async () => {
  const { window } = running;
  await seesBanner();
  await window.getByRole('banner').getByText('offline', { exact: true }).waitFor();
  datasets.uploaded = await importFewRows(running, 'Offline rows', 60);
  await visit(`/datasets/${datasets.uploaded}/sale`);
  await hands.pick('More actions', 'Upload encrypted copy');
  await sees(LATER);
  expect(await hands.button('Continue').count()).toBe(0);
  expect(await ask(window, 'dataset.get', { datasetId: datasets.uploaded })).toMatchObject({ state: 'encrypted', recordedInBlock: null });
  await bilingualPicture(running, 'offline-dataset');
  await hands.open('My data');
  await hands
    .row(/Offline rows/)
    .getByText('Queued')
    .waitFor();
});

test('the owner proves offers, which are queued, and cancels one', async () => {
  const { window } = running;
  const whole = { requestId: requests.open, datasetId: datasets.recorded, columns: null };
  expect(await ask(window, 'offer.dryRun', whole)).toMatchObject({ holds: true });
  const offer = await ask(window, 'offer.make', whole);
  expect(offer).toMatchObject({ workState: 'granted', chainState: 'none' });
  offers.queued = offer.offerId;
  offers.ofPart = (await ask(window, 'offer.make', { ...whole, datasetId: datasets.uploaded, part: { original: true } })).offerId;
  const unwanted = await ask(window, 'offer.make', { requestId: requests.answered, datasetId: datasets.uploaded, columns: null });

  await visit(`/grants/${unwanted.offerId}`);
  await sees(LATER);
  expect(await main().innerText()).not.toMatch(/Your turn|Continue/);
  await bilingualPicture(running, 'offline-offer');
  await hands.press('Cancel');
  await window.getByText('Cancelled. It will not be sent.').waitFor();
  await expect.poll(() => main().getByRole('row').getByText('Queued').count(), patience).toBe(2);
});

test('the owner queues shares and listings, and cancels a share', async () => {
  datasets.shared = await importDay('Boiler', 10);
  datasets.listed = await importDay('Kiln', 11);
  datasets.outdated = await importDay('Dryer', 12);
  await queueShare(`/datasets/${datasets.shared}`, 'Insurer');
  await queueShare('/feeds/feed/Press%201', 'Maker', 'Allow public conditions');
  await queueShare(`/datasets/${datasets.shared}`, 'Stranger');
  await bilingualPicture(running, 'offline-shares');
  await queueRows().filter({ hasText: 'Stranger' }).getByRole('button', { name: 'Cancel' }).click();
  await queueRows().filter({ hasText: 'Stranger' }).waitFor({ state: 'detached' });
  await queueListing(datasets.listed);
  await queueListing(datasets.outdated);
  await bilingualPicture(running, 'offline-listing');
  await ask(running.window, 'terms.attach', { datasetId: datasets.outdated, text: 'Only for research.' });
});

test('the analyst queues a request and a purchase, cancels both, and queues them again', async () => {
  const { window } = running;
  await hands.become('Carl');
  requests.queued = await requireFewRows(window);
  await visit(`/requirements/${requests.queued}`);
  await sees(LATER);
  await bilingualPicture(running, 'offline-request');
  await hands.press('Cancel');
  await hands.press('Continue publishing');
  await sees(LATER);
  await visit(`/requirements/${requests.answered}`);
  await hands.press('Buy');
  await hands.agree('Buy');
  await window.getByRole('columnheader').getByRole('button', { name: 'Cancel' }).click();
  await hands.press('Buy');
  await hands.agree('Buy');
  await sees(LATER);
  await bilingualPicture(running, 'offline-purchase');
});

test('after a restart, the analyst finds the queue, opens every screen, and exports a subscription', async () => {
  await running.close();
  use(await launch({ userData: running.userData }));
  const { app, window } = running;
  await watchForRed();
  await ask(window, 'lock.unlock', {});
  await seesBanner();
  await expect.poll(queue, patience).toEqual(['request queued', 'purchase queued']);
  await visitAll(...Object.values(requests).map((id) => `/requirements/${id}`), '/requirements/new', `/subscriptions/${subscriptionId}`);

  const path = join(folder, 'press.csv');
  await willSaveTo(app, path);
  await ask(window, 'subscription.export', { subscriptionId, format: 'csv' });
  expect(readFileSync(path, 'utf8').trimEnd().split('\n')).toHaveLength(1 + 12);
});

test('the owner finds the queue on Home and in the tasks, and opens every screen', async () => {
  const { window } = running;
  await hands.become('Ada');
  const kinds = ['upload', 'offer', 'offer', 'upload', 'share', 'share', 'listing', 'listing'];
  await expect.poll(queue, patience).toEqual(kinds.map((kind) => `${kind} queued`));
  await visitAll(
    ...Object.values(datasets).map((id) => `/datasets/${id}/sale`),
    ...Object.values(offers).map((id) => `/grants/${id}`),
    `/open-requirements/${requests.open}`,
    '/feeds/feed/Press%201',
  );
  await expect.poll(() => queueRows().getByText(LATER).count(), patience).toBe(kinds.length);
  expect(await main().innerText()).not.toContain('127.0.0.1');
  expect(await checkWindow(running, 'offline-home')).toEqual([]);
  await window.getByRole('button', { name: /tasks|Tasks/ }).click();
  const drawer = window.getByRole('complementary', { name: 'Tasks' });
  await expect.poll(() => drawer.getByText('Queued', { exact: true }).count(), patience).toBe(kinds.length);
  await bilingualPicture(running, 'offline-tasks');
  await drawer.getByRole('button', { name: /^Close/ }).click();
});

test('when the network is back, the queue is sent, apart from a listing whose terms have changed', async () => {
  const { window } = running;
  await hands.press('Start');
  await expect.poll(queue, { timeout: 300_000 }).toEqual(['share sent', 'share sent', 'listing failed']);
  await window.getByText('You see the state of').waitFor({ state: 'detached' });
  expect(await alertOf(window, 'QUEUE_OUTDATED')).toContain('The terms of use have changed');
  await queueRows().last().scrollIntoViewIfNeeded();
  await bilingualPicture(running, 'offline-sent');
  await hands.press('Remove');
  await main().getByRole('alert').waitFor({ state: 'detached' });
  // This failure is the day's only red box, and shows that the watcher works.
  expect(new Set([...redBoxes].map((text) => text.includes('QUEUE_OUTDATED')))).toEqual(new Set([true]));
  redBoxes.clear();

  await recorded(window, datasets.uploaded);
  await offered(window, offers.queued);
  await offered(window, offers.ofPart);
  expect((await ask(window, 'activity.list', { offerId: offers.queued })).items.map(({ event }) => event)).toEqual(['Offered']);
  expect((await ask(window, 'listing.mine', { datasetId: datasets.listed })).items).toMatchObject([{ obstacle: null }]);
  expect((await ask(window, 'listing.mine', { datasetId: datasets.outdated })).items).toEqual([]);
  expect((await ask(window, 'share.list', { inDelegate: true })).map((share) => share.with)).toEqual(['Maker']);
  expect((await ask(window, 'share.list', {})).map((share) => share.with)).toEqual(['Insurer']);
});

test("the owner saves a share's invitation, and the analyst has the data", async () => {
  const { app, window } = running;
  const path = join(folder, 'boiler.vouchsafe-share');
  await willSaveTo(app, path);
  await queueRows().filter({ hasText: 'Insurer' }).getByText('Open the share').click();
  await hands.press('Save the invitation');
  await hands.button('Copy the mail').waitFor();
  expect(readInvitation(readFileSync(path, 'utf8')).share).toMatchObject({ title: 'Boiler', sealed: true });
  expect(await queue()).toEqual(['share sent']);

  await hands.become('Carl');
  await paid(window, offers.bought);
  await expect.poll(() => ask(window, 'requirement.get', { requestId: requests.queued }), patience).toMatchObject({ state: 'open' });
  expect(await ask(window, 'requirement.offers', { requestId: requests.answered })).toHaveLength(1);
  const { checks } = await ask(window, 'received.check', { offerId: offers.bought });
  expect(checks.filter(({ holds }) => !holds)).toEqual([]);
});

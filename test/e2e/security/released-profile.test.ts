/**
 * Opens the data folders of the released apps. A network runs only if the app itself hosts it.
 * The released-* tests in test/integration continue the trades of these releases.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { unpack } from '../../kit/released/archive.ts';
import { type HomesArchive, lockPortsOf } from '../../kit/released/released-ports.ts';
import { startBroker } from '../../kit/sources/broker.ts';
import { type InfluxSource, sendLines } from '../../kit/sources/line-protocol.ts';
import { launch, newFolder, picture } from '../kit/app.ts';
import { ask } from '../kit/bridge.ts';
import { handsAt } from '../kit/hands.ts';
import { givePassphrase } from '../kit/secret-window.ts';
import { willSaveTo } from '../kit/system-dialogs.ts';

const patiently = { timeout: 300_000, interval: 200 };

async function openArchive<Contents>(archive: HomesArchive, folder: string): Promise<Contents> {
  onTestFinished(await lockPortsOf(archive));
  return unpack<Contents>(archive, folder);
}

/** With `atMs`, the clock of the main process is set to that time before the app is unlocked. */
async function unlocked(folder: string, dataFolder = 'app', profile = 'Bea', atMs?: number) {
  const running = await launch({ userData: join(folder, dataFolder), keyring: 'none' });
  const { app, window, close } = running;
  onTestFinished(close);
  window.setDefaultTimeout(120_000);
  if (atMs !== undefined)
    await app.evaluate((_, shiftMs) => {
      const { now } = Date;
      Date.now = () => now() + shiftMs;
    }, atMs - Date.now());
  await handsAt(window).press('Unlock');
  await givePassphrase(app, 'released-fixture-passphrase');
  // Home greets only a profile that has a network.
  await window.getByRole('heading', { name: new RegExp(`^(Hello, )?${profile}`), level: 1 }).waitFor();
  return running;
}

test('the app unlocks a profile from the second preview, encrypts and shows its dataset, and saves its purchase', async () => {
  const folder = newFolder();
  const { offers } = await openArchive<{ offers: { paidByApp: string } }>('homes-ffa6960.tar.zst', folder);
  const { app, window } = await unlocked(folder);
  const { open, press } = handsAt(window);
  await open('My data');
  await window.getByRole('row', { name: /Pump 7/ }).waitFor();
  const [dataset] = (await ask(window, 'dataset.list', {})).items;
  const subject = { kind: 'dataset', id: dataset?.datasetId ?? '' } as const;
  expect((await ask(window, 'viewer.rows', { subject, from: null, to: null, offset: 0, count: 1 })).rows).toHaveLength(1);
  await willSaveTo(app, join(folder, 'copy.csv'));
  await ask(window, 'received.save', { offerId: offers.paidByApp });
  expect(readFileSync(join(folder, 'copy.csv'), 'utf8')).toBe(readFileSync(join(folder, 'paid.csv'), 'utf8'));
  await press('Show tasks');
  await window.getByText('Convert stored data').first().waitFor();
  await picture(app, 'encrypted-profile');
});

test('the app unlocks a profile from 0.1.0, shows its running feed, and accepts readings with the old token', async () => {
  const folder = newFolder();
  const { sources } = await openArchive<{ sources: { oven: InfluxSource } }>('homes-c9ea441.tar.zst', folder);
  const { app, window } = await unlocked(folder);
  await sendLines(sources.oven, 'oven heat=250');
  await expect.poll(() => ask(window, 'source.get', { name: 'oven' }), patiently).toMatchObject({ readings: 7 });
  expect(await ask(window, 'feed.list', {})).toMatchObject([{ name: 'Oven', state: 'running', version: 2, isKeptGoing: true }]);
  const { open, choose } = handsAt(window);
  await open('Feeds');
  await choose(/Oven/, 'Feeds');
  await window.getByRole('heading', { name: 'Oven' }).waitFor();
  await picture(app, 'released-feed');
});

test('the app unlocks a profile from 0.2.0, reads messages with its saved rule, and shows its delivery', async () => {
  const folder = newFolder();
  const { brokerPorts } = await openArchive<{ brokerPorts: { app: number } }>('homes-61c4464.tar.zst', folder);
  const broker = await startBroker({ port: brokerPorts.app });
  onTestFinished(broker.close);
  const subscribed = broker.subscribed();
  const { app, window } = await unlocked(folder);
  await subscribed;
  const source = () => ask(window, 'source.get', { name: 'Boilers' });
  const lastMs = Number((await source()).lastMs) + 60_000;
  await broker.publish('boilers/heat', JSON.stringify({ bay: 'east', taken: lastMs / 1000, grade: 'A', heat: 76 }));
  await expect.poll(source, patiently).toMatchObject({ series: 3, readings: 180 + 3, lastMs });
  expect(await ask(window, 'feed.list', {})).toMatchObject([{ name: 'East boiler', promise: { coverage: 95 } }]);

  const [subscription] = await ask(window, 'subscription.list', {});
  expect(subscription).toMatchObject({ title: 'North meter', version: 2, paid: 1 });
  const subject = { kind: 'subscription', id: subscription?.subscriptionId ?? '' } as const;
  expect((await ask(window, 'viewer.rows', { subject, from: null, to: null, offset: 0, count: 100 })).rows).toHaveLength(60);
  const { open, choose } = handsAt(window);
  await open('Purchases');
  await choose(/North meter/);
  await window.getByRole('heading', { name: 'North meter' }).waitFor();
  await picture(app, 'released-subscription');
});

test('the app unlocks a profile from 0.3.0, and shows its fleet and its shares', async () => {
  const folder = newFolder();
  await openArchive('homes-91ee2ac.tar.zst', folder);
  const { app, window } = await unlocked(folder);
  expect(await ask(window, 'share.list', {})).toMatchObject([{ title: 'Pump 7', with: 'Maker', state: 'invited' }]);
  const [invitation] = await ask(window, 'invitation.list', {});
  expect(invitation).toMatchObject({ title: 'a.csv', state: 'delivered' });
  const subject = { kind: 'purchase', id: invitation?.offerId ?? '' } as const;
  expect((await ask(window, 'viewer.rows', { subject, from: null, to: null, offset: 0, count: 200 })).rows).toHaveLength(180);

  const { open, choose, row } = handsAt(window);
  await open('Shares');
  await row(/Pump 7/).waitFor();
  await open('Fleets');
  await choose(/Presses/);
  await row(/SN-1.*0\.3 coins/).waitFor();
  await picture(app, 'released-fleet');
});

test("the app unlocks a host's profile from 0.4.0, starts its network, and shows the customer and its readings", async () => {
  const folder = newFolder();
  await openArchive('homes-502106e.tar.zst', folder);
  const { app, window } = await unlocked(folder, 'host-app', 'Max');
  const network = { networkId: (await ask(window, 'app.get', {})).networks[0]?.id ?? '' };
  const companies = [{ validators: { running: 12 }, storage: { running: 2 } }];
  // Once the archive is 60 days old, its validators wait until the user confirms the date.
  const confirmDateAndGetStatus = async () => {
    if ((await ask(window, 'clock.show', {})).jumpedDays > 0) await ask(window, 'clock.confirm', {});
    return ask(window, 'ownNetwork.status', network);
  };
  await expect.poll(confirmDateAndGetStatus, patiently).toMatchObject({ chain: 'closed', membership: 'listed', companies });
  expect(await ask(window, 'ownNetwork.admissions', network)).toMatchObject([{ invitee: 'Bakery', state: 'used' }]);
  const subject = { kind: 'fleet', id: 'Ovens', machine: 'Bakery/oven1' } as const;
  expect((await ask(window, 'viewer.rows', { subject, from: null, to: null, offset: 0, count: 100 })).rows).toHaveLength(6);

  const { open, choose, row } = handsAt(window);
  await open('Fleets');
  await choose(/Ovens/);
  await window.getByRole('tab', { name: 'Customers' }).click();
  await row(/Bakery.*Accepted.*oven1.*Declined: Pressure/).waitFor();
  await picture(app, 'released-host');
});

test("the app unlocks a customer's profile from 0.4.0, shows its machine, and accepts readings with the old token", async () => {
  const folder = newFolder();
  const { appSource } = await openArchive<{ appSource: InfluxSource }>('homes-502106e.tar.zst', folder);
  const { app, window } = await unlocked(folder);
  await sendLines(appSource, 'oven1 heat=150');
  await expect.poll(() => ask(window, 'source.get', { name: 'Hall' }), patiently).toMatchObject({ readings: 6 + 1 });
  const machines = [{ name: 'oven1', state: 'running', hasJoined: true, delivered: 1 }];
  expect(await ask(window, 'supply.list', { inDelegate: true })).toMatchObject([{ fleet: 'Ovens', state: 'bound', machines }]);

  const { open, choose, row } = handsAt(window);
  await open('Fleets');
  await choose(/Ovens.*Fleet of Maker GmbH/);
  await row(/oven1.*oven1\.heat/).waitFor();
  await picture(app, 'released-supply');
});

test("the app unlocks a customer's profile from 0.5.0, and shows its machine, its listing and its queued share", async () => {
  const folder = newFolder();
  const { appSource } = await openArchive<{ appSource: InfluxSource }>('homes-f609027.tar.zst', folder);
  const { app, window } = await unlocked(folder);
  await sendLines(appSource, 'oven1 heat=150');
  await expect.poll(() => ask(window, 'source.get', { name: 'Hall' }), patiently).toMatchObject({ readings: 6 + 1 });
  const machines = [{ name: 'oven1', state: 'running', hasJoined: true, delivered: 1 }];
  expect(await ask(window, 'supply.list', { inDelegate: true })).toMatchObject([{ fleet: 'Ovens', sendsStatus: true, machines }]);

  // The listing sells a copy without the original file. The app hides that part.
  const { items } = await ask(window, 'dataset.list', { withoutOfferParts: true });
  expect(items.map(({ name }) => name)).toEqual(['Boiler', 'Mixer']);
  expect((await ask(window, 'listing.mine', { datasetId: items[1]?.datasetId })).items).toMatchObject([{ title: 'Mixer' }]);
  const queue = window.getByRole('main').getByRole('region', { name: 'Queue' });
  await queue.getByRole('listitem').filter({ hasText: 'Insurer' }).getByText('Queued', { exact: true }).waitFor();
  await picture(app, 'released-queue');
});

test('the app unlocks a profile from 0.6.0, and shows its dataset, its saved request and its half-filled form', async () => {
  const folder = newFolder();
  const { archivedAt } = await openArchive<{ archivedAt: string }>('homes-b475e34.tar.zst', folder);
  // A form's entries are kept for 30 days.
  const { app, window } = await unlocked(folder, 'app', 'Bea', Date.parse(archivedAt));
  const { open, row } = handsAt(window);
  await open('My data');
  await row(/Outlet/).waitFor();
  await open('My requests');
  await row(/Boiler readings.*Draft/).waitFor();
  await picture(app, 'released-draft');
  await window.evaluate(() => location.assign('#/requirements/new'));
  expect(await window.getByRole('textbox', { name: 'Title' }).inputValue()).toBe('Kiln readings');
});

test('the app unlocks a profile without a network from 0.6.0, and shows its readings and its preset', async () => {
  const folder = newFolder();
  await openArchive('homes-b475e34.tar.zst', folder);
  const { window } = await unlocked(folder, 'solo-app', 'Cleo');
  const { open, choose } = handsAt(window);
  await open('My data');
  await choose(/Outlet/);
  await window.getByRole('img', { name: /^outlet.* lies between 2\.5.*3\.5/ }).waitFor();
  expect(await ask(window, 'preset.list', {})).toMatchObject([{ name: 'Boiler' }]);
});

test('the app unlocks a profile from 0.7.0, and shows its corrected dataset, its preset and its listing with a test', async () => {
  const folder = newFolder();
  await openArchive('homes-fa00929.tar.zst', folder);
  const { app, window } = await unlocked(folder);
  expect(await ask(window, 'preset.list', {})).toMatchObject([{ name: 'Kiln' }]);
  const { items } = await ask(window, 'listing.mine', {});
  expect(items).toMatchObject([{ title: 'Healthy kiln' }]);
  expect(items[0]?.priced.testedConditions?.slots[1]).toMatchObject({ tests: [{ test: 'healthy' }] });

  const { open, choose } = handsAt(window);
  await open('My data');
  await choose(/Kiln/);
  await window.getByRole('tab', { name: /^Versions\s*2/ }).click();
  await window.getByText('What changed from version 1 to version 2').waitFor();
  await picture(app, 'released-correction');
});

/** Opens the data folders of the released apps, without their networks. The released-* tests in test/integration continue their trades. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { unpack } from '../kit/released/archive.ts';
import { type HomesArchive, lockPortsOf } from '../kit/released/released-ports.ts';
import { startBroker } from '../kit/sources/broker.ts';
import { type InfluxSource, sendLines } from '../kit/sources/line-protocol.ts';
import { launch, newFolder, picture } from './app.ts';
import { ask } from './bridge.ts';
import { handsAt } from './hands.ts';
import { givePassphrase } from './secret-window.ts';
import { willSaveTo } from './system-dialogs.ts';

const patiently = { timeout: 300_000, interval: 200 };

async function openArchive<Contents>(archive: HomesArchive, folder: string): Promise<Contents> {
  onTestFinished(await lockPortsOf(archive));
  return unpack<Contents>(archive, folder);
}

async function unlocked(folder: string) {
  const running = await launch({ userData: join(folder, 'app'), keyring: 'none' });
  const { app, window, close } = running;
  onTestFinished(close);
  window.setDefaultTimeout(120_000);
  await handsAt(window).press('Unlock');
  await givePassphrase(app, 'released-fixture-passphrase');
  await window.getByRole('heading', { name: 'Hello, Bea' }).waitFor();
  return running;
}

test('the app unlocks a profile of ffa6960, encrypts and shows its dataset, and saves its purchase', async () => {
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
  await window.getByText('Encrypt stored data').first().waitFor();
  await picture(app, 'encrypted-profile');
});

test('the app unlocks a profile of c9ea441, shows its running feed, and takes readings with the old token', async () => {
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

test('the app unlocks a profile of 61c4464, reads messages by its rule, and shows its delivery', async () => {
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

test('the app unlocks a profile of 91ee2ac, and shows its fleet and its shares', async () => {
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
  await open('Purchases');
  await choose(/Presses/);
  await row(/SN-1.*0\.3 coins/).waitFor();
  await picture(app, 'released-fleet');
});

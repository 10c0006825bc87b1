/**
 * Tests the steps of a member that the main process leads, with its dialogs, its secret window and its notifications.
 * Their screens are tested in screens/roles.test.ts, names.test.ts and listings.test.ts.
 */

import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { afterAll, expect, onTestFinished, test } from 'vitest';
import type { RequestOf } from '../../../electron/ipc-contract.ts';
import { memberAt } from '../../kit/commands/cli-member.ts';
import { newFolder, picture } from '../kit/app.ts';
import { ask } from '../kit/bridge.ts';
import { patience, says } from '../kit/installations.ts';
import { hands, running } from '../kit/journey.ts';
import { answered, choosePassphrase, secretPage } from '../kit/secret-page.ts';
import { chooseFile, willChoose, willSaveTo } from '../kit/system-dialogs.ts';
import { hearShell } from '../kit/system-words.ts';

const COIN = 10n ** 18n;
const passphrase = 'four words for a gateway';
const folder = newFolder();
const gateway = memberAt(join(folder, 'hall'), { passphrase });

// The sample machine would keep proving its periods during the rest of the journey.
afterAll(async () => {
  await hands.become('Ada');
  for (const { name } of await ask(running.window, 'feed.list', {})) await ask(running.window, 'feed.end', { name });
});

test("the app saves a gateway's home, which gets the company's name", async () => {
  const { app, window } = running;
  await willSaveTo(app, gateway.home);
  const [saved] = await Promise.all([
    ask(window, 'profile.addGateway', { name: 'Hall 2', workingBalance: String(20n * COIN) }),
    choosePassphrase(app, passphrase),
  ]);
  expect(saved).toEqual({ path: gateway.home, isLocalNetwork: true });
  expect(readFileSync(join(gateway.home, 'README.txt'), 'utf8')).toContain('vouchsafe service install --home .');
  await ask(window, 'naming.request', { name: 'Ada Machines Ltd', pseudonyms: [], delegates: [0] });
  await expect
    .poll(() => ask(window, 'naming.list', {}), patience)
    .toContainEqual(expect.objectContaining({ delegate: 0, state: 'confirmed' }));
});

test('an app that runs the network adds a role at once, also for the gateway', async () => {
  const { window } = running;
  expect(await ask(window, 'profile.addRole', { role: 'consumer' })).toMatchObject({ state: 'added' });
  const roles = ['owner', 'consumer'];
  expect((await ask(window, 'app.get', {})).profiles.find(({ name }) => name === 'Ada')).toMatchObject({ roles });
  expect(await gateway.cli('identity', 'show')).toMatchObject({ roles });
});

test("the owner's listings have one name, and a buyer finds them by quantity and price", async () => {
  const { app, window } = running;
  const path = join(folder, 'fan.csv');
  writeFileSync(path, 'time,Fan (kW)\n2024-08-01T10:00Z,61.5\n2024-08-01T10:05Z,88.25\n2024-08-01T10:10Z,70\n');
  const { token } = await chooseFile(app, window, 'data', path);
  const { datasetId } = await ask(window, 'dataset.import', { file: token, name: 'Mill', columns: null, pseudonymIndex: 0 });
  const listing = { datasetId, title: 'Mill', price: String(3n * COIN), keywords: [], checkOnDelivery: true };
  await ask(window, 'listing.add', { ...listing, admits: 'all' });
  await ask(window, 'profile.startSampleMachine', {});

  await hands.become('Carl');
  const search = async (filters: RequestOf<'listing.search'>) => (await ask(window, 'listing.search', filters)).items;
  const titles = async (filters: RequestOf<'listing.search'>) => (await search(filters)).map(({ title }) => title);
  const names = await ask(window, 'person.confirmed', { refresh: true });
  const owners = (await search({})).map(({ owner }) => names.find(({ address }) => address === owner)?.name);
  expect(owners).toEqual(Array(3).fill('Ada Machines Ltd'));
  expect(await titles({ quantity: 'power' })).toEqual(['Mill']);
  expect(await titles({ priceMax: String(2n * COIN) })).toEqual(['Machine temperature', 'Sample machine (replay)']);
  expect(await titles({ from: '2024-08-01', to: '2024-08-01' })).toEqual(['Mill']);
  expect(await titles({ search: 'Leistung' })).toEqual([]);
  expect(await titles({ search: 'Leistung', quantityNames: [['power', 'Leistung']] })).toEqual(['Mill']);
});

test('the operator is notified when a member asks for a name', async () => {
  const { app, window } = running;
  const shell = await hearShell(app);
  const askFor = (name: string) => ask(window, 'naming.request', { name, pseudonyms: [0], delegates: [] });
  await expect(askFor('x'.repeat(1000))).rejects.toThrow('at most 200');
  expect(await ask(window, 'app.tasks', {})).toContainEqual(expect.objectContaining({ kind: 'naming.request', state: 'failed' }));
  await askFor('Carl Insurance');
  await expect.poll(shell.notices, patience).toContainEqual(expect.stringContaining('A member asks for a confirmed name'));
});

const template = {
  format: 'vouchsafe-template-1',
  name: 'presses',
  columns: [{ title: 'oil', unit: 'Cel', kind: 'number', intervalMs: 60_000 }],
  cadence: { periodSeconds: 3600, zone: null, every: { ms: 60_000, take: 'mean' } },
  promise: { between: [{ title: 'oil', low: '0', high: '110' }], minRows: 57, coverage: 95, maxGapSeconds: 300 },
  everyReading: false,
  recordWithinSeconds: null,
};

test("the app sends a long session token to the bucket, and an AWS profile's token once the user names the profile", async () => {
  const tokens: unknown[] = [];
  // This server notes and refuses each request.
  const server = createServer(({ headers }, response) => {
    tokens.push(headers['x-amz-security-token']);
    response.writeHead(400).end('<Error><Code>ExpiredToken</Code></Error>');
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  writeFileSync(join(folder, 'presses.json'), JSON.stringify(template));
  const { app, window } = running;
  const endpoint = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  await hands.open('Fleets');
  await hands.press('New fleet');
  await hands.type({ Name: 'Presses' });
  await hands.select('Columns and conditions from', 'A template’s file');
  await willChoose(app, join(folder, 'presses.json'));
  await hands.press('Choose the file');
  await hands.select('Destination', 'S3 bucket');
  await hands.type({ Address: 's3://plant/presses', Endpoint: endpoint, 'Access key ID': 'carl' });

  await hands.press('Enter the credentials');
  const keys = await secretPage(app);
  const typed = 'token'.repeat(400);
  await keys.getByLabel('Secret access key').fill('secret');
  await keys.getByLabel('Session token').fill(typed);
  await picture(app, 'bucket-keys', keys);
  await answered(keys, () => keys.keyboard.press('Enter'));
  await says(running, /have expired/);

  await window.getByText('Use the keys of an AWS profile').click();
  await hands.press('Enter the credentials');
  const profile = await secretPage(app);
  await profile.getByText(endpoint).waitFor();
  await profile.getByRole('button', { name: 'Connect' }).click();
  await profile.getByText('This is not the name of an AWS profile.').waitFor();
  await picture(app, 'bucket-profile', profile);
  expect(tokens).toEqual([typed]);
  await profile.getByRole('textbox').fill('plant');
  await answered(profile, () => profile.keyboard.press('Enter'));
  await expect.poll(() => tokens, patience).toEqual([typed, 'stored']);
});

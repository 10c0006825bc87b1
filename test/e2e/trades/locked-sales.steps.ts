/** An owner sells and shares a dataset, and walks away. A buyer on the command line gets it after the owner's computer has restarted. */

import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, test } from 'vitest';
import { delegateHome } from '../../../electron/main/profiles/delegate-key.ts';
import { memberAt } from '../../kit/commands/cli-member.ts';
import { makeOpeningCheap } from '../../kit/runner/cheap-passphrase.ts';
import { launch, newFolder } from '../kit/app.ts';
import { pidsOf } from '../kit/app-processes.ts';
import { ask, until } from '../kit/bridge.ts';
import { continueWith, hands, running } from '../kit/journey.ts';
import { answered, choosePassphrase, secretPage, typePassphrase } from '../kit/secret-page.ts';
import { chooseFile, willSaveTo } from '../kit/system-dialogs.ts';
import { checkWindow } from '../kit/window-checks.ts';

const patient = { timeout: 180_000 };
const passphrase = 'a passphrase for this test';
const folder = newFolder();
const invitation = join(folder, 'maker.vouchsafe-share');
const backup = join(folder, 'Ada.vouchsafe-backup');
const buyer = memberAt(join(folder, 'maker'), { passphrase });

let datasetId: string;
let link: string;
let configFolder: string;
const check = async (name: string) => expect.soft(await checkWindow(running, `locked-sales-${name}`)).toEqual([]);
const text = (text: string | RegExp) => running.window.getByRole('main').getByText(text).first();
const sees = (label: string | RegExp) => text(label).waitFor(patient);
const listings = async () => (await ask(running.window, 'listing.mine', { datasetId })).items;
const shares = () => ask(running.window, 'share.list', { inDelegate: true });

async function foldersOfCopies(): Promise<string[]> {
  const { activeProfile } = await ask(running.window, 'app.get', {});
  return readdirSync(join(delegateHome(join(running.userData, 'profiles', String(activeProfile))), 'datasets'));
}

async function openSale(): Promise<void> {
  await hands.open('My data');
  await hands.choose(/Press line/);
  await running.window.getByRole('tab', { name: 'Who has this data?' }).click();
}

beforeAll(async () => {
  await hands.become('Ada');
  const { app, window } = running;
  configFolder = await app.evaluate(() => String(process.env.XDG_CONFIG_HOME));
  const path = join(folder, 'press.csv');
  writeFileSync(path, 'time,Force (kN)\n2025-03-10T10:00Z,61.5\n2025-03-10T10:05Z,88.25\n2025-03-10T10:10Z,70\n');
  const { token } = await chooseFile(app, window, 'data', path);
  ({ datasetId } = await ask(window, 'dataset.import', { file: token, name: 'Press line', columns: null, pseudonymIndex: 0 }));
  const networkId = String((await ask(window, 'app.get', {})).networks[0]?.id);
  await willSaveTo(app, join(folder, 'network.json'));
  await ask(window, 'ownNetwork.saveFile', { networkId });
  const { applicationId } = await buyer.cli('join', '--network', join(folder, 'network.json'), '--name', 'Maker');
  await makeOpeningCheap(buyer.home, passphrase);
  await ask(window, 'ownNetwork.decide', { networkId, applicationId, outcome: 'approve', reason: '' });
  const { pseudonyms } = await buyer.cli('identity', 'enrol', '--count', '1');
  await ask(window, 'ownNetwork.fund', { networkId, address: pseudonyms[0].address, amount: String(10n ** 19n) });
}, 900_000);

test('a new listing can keep delivering while locked, and be both unlisted and approved', async () => {
  await openSale();
  await hands.press('Sell');
  await hands.type({ Price: '2' });
  await hands.select('Who may buy', 'Members with the link');
  await text('I approve each buyer').click();
  await text('Keep delivering while locked').click();
  await check('form');
  await hands.press('Publish');
  await hands.agree('Publish');
  await sees('Keeps delivering');
  await sees('Members with the link whom I approve');
  link = String((await listings())[0]?.priced.link);
  const { requestId } = await buyer.cli('catalogue', 'buy', link, '--price', '2', '--wait', '0');
  await hands.button('Refuse').click(patient);
  await sees('Refused');
  await hands.button('Approve').scrollIntoViewIfNeeded();
  await check('refused');
  await buyer.cli('catalogue', 'cancel', requestId);
  await hands.press('Approve');
  await hands.button('Refuse').waitFor();
});

test('the lock screen names what runs and what waits, and offers to continue after a restart', async () => {
  const { app, window } = running;
  await willSaveTo(app, invitation);
  expect(await ask(window, 'share.add', { datasetId, with: 'Maker', inDelegate: true })).toMatchObject({ datasetId, inDelegate: true });
  // Only the delegate knows the share and the listing of its copy.
  const { onOffer } = await ask(window, 'dataset.holders', { datasetId });
  const listed = onOffer.filter(({ offerId }) => offerId === null);
  expect(listed.map(({ title }) => title).toSorted()).toEqual(['Force', 'Maker']);
  expect(listed.map((each) => each.datasetId)).toEqual([datasetId, datasetId]);
  await buyer.cli('share', 'accept', invitation);
  await ask(window, 'lock.lock', {});
  await sees('The lock does not stop your 1 listing and 1 share.');
  await sees('Waiting until you unlock: 1 approval');
  await text('Start when I log in, and continue without me').click();
  await window.getByRole('checkbox', { checked: true }).waitFor({ state: 'attached' });
  expect(existsSync(join(configFolder, 'autostart', 'vouchsafe.desktop'))).toBe(true);
  await check('locked');
});

test("after a restart, the locked app runs the network and sells, without any person's key", async () => {
  await running.close();
  continueWith(await launch({ environment: { XDG_CONFIG_HOME: configFolder }, userData: running.userData }));
  const { app, window } = running;
  const state = () => ask(window, 'app.get', {});
  await until('the network', state, ({ networks }) => networks[0]?.state === 'running', patient.timeout);
  await sees('The lock does not stop your 1 listing');
  expect(await buyer.cli('catalogue', 'buy', link, '--price', '2', '--wait', '600')).toMatchObject({ order: 'paid' });
  expect([(await state()).lock, await pidsOf(app, 'vault'), await pidsOf(app, 'operator')]).toEqual(['locked', [], []]);
});

test('a confirmed partner gets a sealed share while the app is locked', async () => {
  const { app, window } = running;
  const [{ shareId, code }] = await buyer.cli('share', 'list');
  await ask(window, 'lock.unlock', {});
  await ask(window, 'share.confirm', { shareId, code, inDelegate: true });
  await ask(window, 'lock.lock', {});
  await expect.poll(() => pidsOf(app, 'vault'), patient).toEqual([]);
  // The owner may have answered the first request before the lock, so the partner asks again.
  await buyer.cli('share', 'leave', shareId);
  const into = newFolder();
  const accepted = await buyer.cli('share', 'accept', invitation, '--into', into, '--wait', '180');
  expect(accepted).toMatchObject({ state: 'delivered', sealed: true, readers: { level: 'partners' } });
  expect(readdirSync(into).map((name) => readFileSync(join(into, name), 'utf8'))).toContainEqual(expect.stringContaining('88.25'));
  expect(await pidsOf(app, 'vault')).toEqual([]);
});

test("deleting a dataset also deletes the delegate's copy, and a backup includes the copy", async () => {
  const { app, window } = running;
  await ask(window, 'lock.unlock', {});
  expect(await listings()).toMatchObject([{ datasetId, buyers: [{ paid: 1 }] }]);
  const copies = await foldersOfCopies();
  await willSaveTo(app, backup);
  await Promise.all([ask(window, 'backup.save', {}), choosePassphrase(app, passphrase)]);
  expect((await ask(window, 'deletion.plan', { datasetId })).offers?.keptUntil).toBeGreaterThan(0);
  const { nodes } = await ask(window, 'dataset.delete', { datasetId });
  expect(new Set(nodes.map(({ state }) => state))).toEqual(new Set(['kept']));
  expect([await foldersOfCopies(), (await ask(window, 'listing.mine', {})).items]).toEqual([[], []]);
  await expect.poll(shares, patient).toMatchObject([{ datasetId, state: 'ended' }]);

  const { token } = await chooseFile(app, window, 'backup', backup);
  const restoring = ask(window, 'backup.restore', { file: token });
  const page = await secretPage(app);
  await answered(page, () => typePassphrase(page, passphrase));
  await restoring;
  expect(await foldersOfCopies()).toEqual(copies);
});

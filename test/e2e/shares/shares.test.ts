/** A plant shares data with its machine maker, who uses a second installation. The windows count the clicks. */
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { freePorts } from '../../../core/platform/system/free-ports.ts';
import { type InfluxSource, sendLines } from '../../kit/sources/line-protocol.ts';
import { launch, newFolder, type RunningApp } from '../kit/app.ts';
import { ask } from '../kit/bridge.ts';
import { clicksDuring } from '../kit/clicks.ts';
import { handsAt } from '../kit/hands.ts';
import { expectGoodLayout, patience, says, setUpProfile, start } from '../kit/installations.ts';
import { choosePassphrase, confirmNewPhrase } from '../kit/secret-page.ts';
import { givePassphrase } from '../kit/secret-window.ts';
import { importFewRows } from '../kit/small-trade.ts';
import { chooseFile, willChoose, willSaveTo } from '../kit/system-dialogs.ts';
import { bilingualPicture } from '../kit/window-checks.ts';

const HOUR = 3600;
/** The start of the first of the kiln's three hours, in seconds. */
const first = (Math.floor(Date.now() / 1000 / HOUR) - 3) * HOUR;
const aLimit =
  "If you got Vouchsafe's installer from the operator, you must trust the operator, because a modified app could read your data.";
const folder = newFolder();
const fileOf = (name: string) => join(folder, `${name}.vouchsafe-share`);
let owner: RunningApp;
let partner: RunningApp;
let networkId: string;
let kiln: InfluxSource;

beforeAll(async () => {
  owner = await start();
  const { type, press } = handsAt(owner.window);
  await owner.window.getByRole('button', { name: /^Share data with a partner/ }).click();
  await owner.window.getByRole('button', { name: /^Run a network here/ }).click();
  await type({ 'Name of the network': 'Valley Works' });
  await owner.window.getByText('Only this computer', { exact: true }).click();
  await press('Make the network');
  await says(owner, 'Valley Works is running');
  await setUpProfile(owner, 'Ada', 'Ada Pumps Ltd');
  networkId = (await ask(owner.window, 'app.get', {})).networks[0]?.id ?? '';
  await importFewRows(owner, 'Pump 7');
}, 600_000);
afterAll(() => Promise.all([owner.close(), partner.close()]));

async function restartPartner(): Promise<void> {
  await partner.close();
  partner = await launch({ userData: partner.userData });
  partner.window.setDefaultTimeout(120_000);
}

/** Opens a link or a file as the system does. */
const openOutside = ({ app }: RunningApp, argument: string) =>
  app.evaluate(({ app: main }, argv) => main.emit('second-instance', {}, argv, '/'), ['vouchsafe', argument]);
const application = async () =>
  (await ask(owner.window, 'ownNetwork.applications', { networkId })).find(({ name }) => name === 'Maker GmbH');
const chart = () => partner.window.locator('canvas').first().waitFor(patience);
const code = () => partner.window.getByText(/^[0-9A-F]{4}(-[0-9A-F]{4}){5}$/).innerText(patience);

/** Finishes the open dialog, whose field for the partner has the focus. `unseals` is set if a sealed share has the same readings. */
async function invite(file: string, { unseals = false } = {}): Promise<void> {
  const { type, press } = handsAt(owner.window);
  await type({ Partner: 'Maker' });
  await willSaveTo(owner.app, fileOf(file));
  await press('Save the invitation');
  if (unseals) await press('Send without a seal');
  await says(owner, 'Send the invitation');
}

async function confirm(): Promise<void> {
  const typed = await code();
  await owner.window.getByRole('textbox', { name: 'Partner’s code' }).and(owner.window.locator(':focus')).fill(typed);
  await handsAt(owner.window).press('Confirm');
  await owner.window.getByRole('textbox', { name: 'Partner’s code' }).waitFor({ state: 'detached', ...patience });
}

async function sendHours(...hours: number[]): Promise<void> {
  const linesOf = (hour: number) => Array.from({ length: 6 }, (_, row) => `kiln heat=${200 + row}.5 ${first + hour * HOUR + row * 600}`);
  await sendLines(kiln, hours.flatMap(linesOf).join('\n'));
}

/** Opens Details with the keyboard, so that the tests do not count it as a click. */
async function expectFoldedLimits({ window }: RunningApp): Promise<void> {
  const details = window.locator('details', { hasText: aLimit }).filter({ hasText: /^Details/ });
  await details.waitFor(patience);
  expect(await details.getByText(aLimit).isVisible()).toBe(false);
  await details.locator('summary').press('Enter');
  await details.getByText(aLimit).waitFor();
  await details.locator('summary').press('Enter');
}

let ownersClicks = 0;

test('the owner reads what others can see, and gets an invitation with its mail', async () => {
  const { open, choose, press } = handsAt(owner.window);
  await open('My data');
  ownersClicks += await clicksDuring(owner, async () => {
    await choose(/Pump 7/);
    await press('Share');
    await says(owner, 'What others can see');
  });
  await says(owner, /^This share is sealed\./);
  await says(owner, /^Choose “End share” under Shares/);
  await expectFoldedLimits(owner);
  await expectGoodLayout(owner, 'share-dialog');
  const dialog = owner.window.getByRole('dialog');
  await dialog.getByText('Time, price and more').click();
  await dialog.getByText('Share without a seal').click();
  await says(owner, 'This share is not sealed, so the operator of the network can read it.');
  expect(await dialog.getByText(aLimit).count()).toBe(0);
  await bilingualPicture(owner, 'share-unsealed');
  await dialog.getByText('Share without a seal').click();
  await expectFoldedLimits(owner);
  // Without an admission, the newcomer waits for the operator, as in a network that runs elsewhere.
  await owner.window.getByText('Let the partner join the network with this file').click();
  ownersClicks += await clicksDuring(owner, async () => {
    await invite('pump');
    await press('Copy the mail');
  });
  await says(owner, 'Copied');
  expect(await owner.app.evaluate(({ clipboard }) => clipboard.readText())).toContain('Pump 7');
  await owner.window.getByText('Text of the mail').click();
  await bilingualPicture(owner, 'share-mail');
});

test('a newcomer only joins, and the invitation survives a restart before and after that', async () => {
  partner = await launch({ words: [fileOf('pump')] });
  await says(partner, /^You are invited to “Pump 7”/);
  await bilingualPicture(partner, 'share-invited');
  await restartPartner();
  const { press, type } = handsAt(partner.window);
  const clicks = await clicksDuring(partner, async () => {
    await says(partner, /^Ask the operator or the sender for the network’s code/);
    await says(partner, /^The invitation says that this share is sealed/);
    await says(partner, /This does not concern your invitation/);
    await expectFoldedLimits(partner);
    await expectGoodLayout(partner, 'share-join');
    await press('Join this network');
    await bilingualPicture(partner, 'share-profile');
    await type({ 'Name on this computer': 'Max', 'Your real name': 'Maker GmbH', 'How to reach you': 'max@example.org' });
    await press('Set up the profile');
    await confirmNewPhrase(partner.app);
    await says(partner, /^Your membership waits for approval/);
  });
  // Two of them are in the window of the 24 words.
  expect(clicks).toBe(4);
  await openOutside(partner, 'vouchsafe://offer/1');
  await says(partner, 'You can open your link once your membership is approved.');
  await bilingualPicture(partner, 'share-joining');
  await restartPartner();
  await ask(partner.window, 'lock.unlock', {});
  await handsAt(partner.window).choose(/Pump 7.*Joining/);
});

test('after the approval without coins and the owner’s fifth click, the chart appears by itself', async () => {
  const applicationId = (await application())?.applicationId ?? '';
  await ask(owner.window, 'ownNetwork.decide', { networkId, applicationId, outcome: 'approve', reason: '' });
  await says(partner, 'Open this link?');
  await handsAt(partner.window).agree('Cancel');
  await code();
  await bilingualPicture(partner, 'share-code');
  await says(owner, 'Who has asked');
  await expectGoodLayout(owner, 'share-confirm');
  ownersClicks += await clicksDuring(owner, confirm);
  expect(ownersClicks).toBe(5);
  await chart();
  expect(await partner.window.getByRole('main').innerText()).not.toMatch(/coin|budget|\bbuy\b/i);
  await says(owner, 'All shared data');
  await says(owner, 'Active');
  await says(owner, 'Only you and Maker can read this.');
  await says(partner, /^Only you and .*Ada Pumps Ltd.* can read this/);
  await bilingualPicture(owner, 'share-active');
  await bilingualPicture(partner, 'share-delivered');
});

test('a member needs three clicks from the file to the chart of a source', async () => {
  const [port = 0] = await freePorts(1);
  const source = await ask(owner.window, 'source.add', { name: 'Kiln', url: `influx://127.0.0.1:${port}` });
  kiln = { port, token: source?.token ?? '' };
  await sendHours(0, 2);
  const plant = handsAt(owner.window);
  await plant.open('Feeds');
  await plant.choose(/Kiln/);
  await plant.press('Share');
  await bilingualPicture(owner, 'share-source');
  await invite('kiln');
  const { open, press, agree } = handsAt(partner.window);
  await open('Home');
  await willChoose(partner.app, fileOf('kiln'));
  const clicks = await clicksDuring(partner, async () => {
    await open('Shares');
    await press('Open an invitation');
    await says(partner, /^Invitation to/);
    await says(partner, /^Choose “Leave share”/);
    await expectFoldedLimits(partner);
    await expectGoodLayout(partner, 'share-accept');
    await agree('Accept');
    await confirm();
    await chart();
  });
  expect(clicks).toBe(3);
});

test('a sealed feed takes no price, and a further condition needs consent', async () => {
  const { open, choose, pick, agree, type } = handsAt(owner.window);
  const dialog = owner.window.getByRole('dialog');
  await open('Feeds');
  await choose(/Kiln/, 'Feeds');
  await pick('More for this feed', 'Change the feed');
  await says(owner, /^A sealed feed is always free/);
  expect(await dialog.getByRole('textbox', { name: 'Price per period' }).count()).toBe(0);
  await bilingualPicture(owner, 'share-feed-change');
  await agree('Cancel');
  await pick('More for this feed', 'Change the conditions');
  await type({ 'At least': '0', 'At most': '900' });
  await agree('Publish');
  await says(owner, 'If that is acceptable, agree to public conditions.');
  await expectGoodLayout(owner, 'share-feed-conditions');
  await dialog.getByText('Allow public conditions').click();
  await agree('Publish');
  await dialog.waitFor({ state: 'detached' });
  expect(await ask(owner.window, 'feed.get', { name: 'Kiln' })).toMatchObject({ sealed: true, promise: { between: [{ high: '900' }] } });
  await open('Shares');
  await owner.window.getByRole('row', { name: /Pump 7.*Only the partners/ }).waitFor();
  await bilingualPicture(owner, 'share-list');
  await choose(/Kiln/);
});

test('ending a share lists its deliveries and notifies the partner, who keeps the readings', async () => {
  const { press, agree } = handsAt(owner.window);
  await says(owner, /^\d periods?$/);
  await press('End share');
  await expectGoodLayout(owner, 'share-end');
  await agree('End share');
  await says(owner, /^Maker gets nothing more. Your partner keeps the data/);
  await says(partner, /^The owner has ended this share/);
  await chart();
  await expectGoodLayout(partner, 'share-ended');
});

test('a share with a price needs the partner’s consent and coins, and My data shows both shares in one row', async () => {
  const { open, choose, press, type, row } = handsAt(owner.window);
  await open('My data');
  await choose(/Pump 7/);
  await press('Share');
  await owner.window.getByText('Time, price and more').click();
  await type({ Partner: 'Maker', Price: '2' });
  await says(owner, 'Your other share with Maker goes on unchanged');
  await says(owner, 'Pump 7 · No limit · Free');
  await says(owner, /^A share with a price is not sealed/);
  await expectGoodLayout(owner, 'share-earlier');
  await owner.window
    .getByRole('dialog')
    .getByText(/^Keep .* locked$/)
    .click();
  await invite('priced', { unseals: true });
  await openOutside(partner, fileOf('priced'));
  await handsAt(partner.window).agree('Accept');
  await says(partner, 'This share costs 2 coins');
  await says(partner, /^A share with a price is not sealed/);
  expect((await ask(partner.window, 'order.list', { withoutData: true })).items).toEqual([]);
  await expectGoodLayout(partner, 'share-consent');
  await handsAt(partner.window).press('Accept the price');
  await confirm();
  for (const side of [owner, partner]) await says(side, /^The partner's account .* lacks the 2 coins/);
  expect(await partner.window.getByText(/^Tell the owner this code/).count()).toBe(0);
  await bilingualPicture(owner, 'share-blocked');
  await bilingualPicture(partner, 'share-blocked-partner');
  await ask(owner.window, 'ownNetwork.fund', { networkId, address: (await application())?.address ?? '', amount: String(10n ** 19n) });
  await chart();
  await open('My data');
  await row(/Shared with Maker \(2 coins\), Maker \(Free\)/).waitFor();
  expect(await row(/Pump 7/).count()).toBe(1);
  await expectGoodLayout(owner, 'share-my-data');
});

test('sharing a paused feed says so, and its price needs a budget', async () => {
  await ask(owner.window, 'feed.end', { name: 'Kiln' });
  await willSaveTo(owner.app, fileOf('lab'));
  await ask(owner.window, 'share.add', { inDelegate: true, source: 'Kiln', with: 'Lab', price: String(10n ** 18n), acceptUnsealed: true });
  await ask(owner.window, 'feed.pause', { name: 'Kiln' });
  await sendHours(1);
  const plant = handsAt(owner.window);
  await plant.open('Feeds');
  await plant.choose(/Kiln/, 'Sources');
  await plant.press('Share');
  await plant.type({ Partner: 'Maker' });
  await says(owner, /^The feed "Kiln" is paused/);
  expect(await owner.window.getByText('Your other share').count()).toBe(0);
  await bilingualPicture(owner, 'share-paused-plan');
  await invite('paused', { unseals: true });
  await says(owner, /^The feed is paused/);
  await bilingualPicture(owner, 'share-paused');
  await openOutside(partner, fileOf('paused'));
  const maker = handsAt(partner.window);
  await maker.agree('Accept');
  await says(partner, 'This share costs 1 coin per hour');
  await maker.type({ Budget: '0.5' });
  expect(await maker.button('Accept the price').isDisabled()).toBe(true);
  await maker.type({ Budget: '3' });
  await bilingualPicture(partner, 'share-budget');
  await maker.press('Accept the price');
  await confirm();
  await plant.press('Show');
  await plant.press('Resume');
  await chart();
  expect(await ask(partner.window, 'subscription.list', {})).toContainEqual(expect.objectContaining({ budget: String(3n * 10n ** 18n) }));
  await maker.open('Purchases');
  await bilingualPicture(partner, 'share-purchases');
});

test('the owner sees the attempt with a forwarded invitation', async () => {
  const { window, app } = owner;
  const { agree, become, open, choose } = handsAt(window);
  const eve = { name: 'Eve', realName: 'Eve Ltd', contact: 'eve@example.org', network: { own: networkId }, restore: false };
  await Promise.all([ask(window, 'profile.create', { ...eve, roles: ['consumer'] }), confirmNewPhrase(app)]);
  await openOutside(owner, fileOf('pump'));
  await agree('Accept');
  await says(owner, /^The owner has confirmed somebody else/);
  await become('Ada');
  await open('Shares');
  await choose(/Pump 7.*Free/);
  await says(owner, 'Attempts by others');
});

test('a link to a listing offers the missing role', async () => {
  const { press } = handsAt(owner.window);
  await openOutside(owner, `vouchsafe://listing/${'ab'.repeat(32)}`);
  await says(owner, /^Your link leads to a listing/);
  await expectGoodLayout(owner, 'share-attempt-and-link');
  await press('Add the buyer’s role');
  await owner.window.getByRole('dialog').press('Escape');
  await press('Discard');
  await expect.poll(async () => (await ask(owner.window, 'app.links', {})).links, patience).toEqual([]);
});

test('after a restore, the owner confirms a share again', async () => {
  const backup = join(folder, 'ada.vouchsafe-backup');
  const passphrase = 'seven pumps hum in the valley tonight';
  await willSaveTo(owner.app, backup);
  await Promise.all([ask(owner.window, 'backup.save', {}), choosePassphrase(owner.app, passphrase)]);
  await ask(owner.window, 'app.settings', { keepRunning: false });
  await ask(owner.window, 'lock.lock', {});
  // The second installation stands for the owner's new computer.
  const { app, window } = partner;
  const { token } = await chooseFile(app, window, 'backup', backup);
  await Promise.all([ask(window, 'backup.restore', { file: token }), givePassphrase(app, passphrase)]);
  const { open, choose, press } = handsAt(window);
  await open('Home');
  await says(partner, '3 shares wait for you.');
  await bilingualPicture(partner, 'share-home');
  await open('Shares');
  await choose(/Pump 7.*Free.*To confirm again/);
  await bilingualPicture(partner, 'share-restored');
  await press('Confirm again');
  await says(partner, 'Active');
});

/** The owner shares a dataset and a source for free, with a newcomer. The windows count the clicks. */

import { expect, test } from 'vitest';
import { freePorts } from '../../../core/platform/system/free-ports.ts';
import { picture, type RunningApp } from '../kit/app.ts';
import { ask } from '../kit/bridge.ts';
import { clicksDuring } from '../kit/clicks.ts';
import { handsAt } from '../kit/hands.ts';
import { expectGoodLayout, networkOf, openOutside, patience, says, startApp } from '../kit/installations.ts';
import { confirmNewPhrase } from '../kit/secret-page.ts';
import { importFewRows } from '../kit/small-trade.ts';
import { willChoose } from '../kit/system-dialogs.ts';
import { bilingualPicture } from '../kit/window-checks.ts';
import { expectNoMoneyAnywhere } from './money-words.ts';
import { application, chart, code, confirm, fileOf, invite, scene, sendHours } from './scene.ts';

const aLimit =
  "If you got Vouchsafe's installer from the operator, you must trust the operator, because a modified app could read your data.";

async function restartPartner(): Promise<RunningApp> {
  await scene.partner.close();
  scene.partner = await startApp({ userData: scene.partner.userData });
  return scene.partner;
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
  const { owner } = scene;
  const { open, choose, press } = handsAt(owner.window);
  await importFewRows(owner, 'Pump 7');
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
  // Without an admission, the newcomer waits for the operator, as in a network that runs elsewhere.
  ownersClicks += await clicksDuring(owner, async () => {
    await invite('pump');
    await press('Copy the mail');
  });
  await says(owner, 'Copied');
  expect(await owner.app.evaluate(({ clipboard }) => clipboard.readText())).toContain('Data for you: Readings');
  await owner.window.getByText('Text of the mail').click();
  await bilingualPicture(owner, 'share-mail');
});

test('a newcomer only joins, and the invitation survives a restart before and after that', async () => {
  scene.partner = await startApp({ words: [fileOf('pump')] });
  let { partner } = scene;
  await says(partner, /^You are invited to “Readings/);
  await bilingualPicture(partner, 'share-invited');
  partner = await restartPartner();
  const { press, type } = handsAt(partner.window);
  const clicks = await clicksDuring(partner, async () => {
    await says(partner, /^Ask the operator or the sender for the network’s code/);
    await says(partner, /^The invitation says that this share is sealed/);
    await says(partner, /^Your invitation says that its data is sealed/);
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
  partner = await restartPartner();
  await ask(partner.window, 'lock.unlock', {});
  await handsAt(partner.window).choose(/Readings.*Joining/);
});

test('after the approval without coins and the owner’s fifth click, the chart appears by itself', async () => {
  const { owner, partner } = scene;
  const applicationId = (await application())?.applicationId ?? '';
  await ask(owner.window, 'ownNetwork.decide', { ...(await networkOf(owner)), applicationId, outcome: 'approve', reason: '' });
  await says(partner, 'Open this link?');
  await handsAt(partner.window).agree('Cancel');
  await expect.poll(async () => (await ask(partner.window, 'app.links', {})).links, patience).toEqual([]);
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
  const { owner, partner } = scene;
  const [port = 0] = await freePorts(1);
  const source = await ask(owner.window, 'source.add', { name: 'Kiln', url: `influx://127.0.0.1:${port}` });
  scene.kiln = { port, token: source?.token ?? '' };
  await sendHours(0, 2);
  const plant = handsAt(owner.window);
  await plant.open('Feeds');
  await plant.choose(/Kiln/);
  await plant.press('Share');
  await owner.window.getByText('Also share the earlier readings').click();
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

test("the owner of free shares sees no text about money, and sees the partner's name", async () => {
  const { owner } = scene;
  const screens = await expectNoMoneyAnywhere(owner, 'owner');
  expect(screens).toEqual([
    'Home',
    'My data',
    'Shares',
    'Feeds',
    'Requests',
    'Catalogue',
    'My requests',
    'Purchases',
    'History',
    'Settings',
  ]);
  await says(owner, /^Maker$|· Maker$/);
});

test('the partner sees the sender as unconfirmed, and its own name for it afterwards', async () => {
  const { partner } = scene;
  const { open, choose, press, row } = handsAt(partner.window);
  const sender = '"Ada Pumps Ltd" (unconfirmed)';
  await expectNoMoneyAnywhere(partner, 'partner');
  await open('Shares');
  await choose(/Readings/);
  await says(partner, sender);
  await expectGoodLayout(partner, 'free-sender');
  await partner.window.getByRole('button', { name: /^Give Owner \w{4} a name$/ }).click();
  const field = partner.window.getByRole('textbox', { name: /^Name of Owner/ });
  await picture(partner.app, 'free-naming');
  await field.fill('Ada’s plant');
  await press('Save the name');
  await open('Purchases');
  for (const title of ['Kiln', 'Readings']) await row(new RegExp(`${title}.*Ada’s plant`)).waitFor();
  // The partner's delegate has no coins, as one that a restore has found. Its subscription still runs here.
  expect(await ask(partner.window, 'subscription.found', {})).toEqual([]);
});

test('a sealed feed takes no price, and a further condition needs consent', async () => {
  const { owner } = scene;
  const { open, choose, pick, agree, type } = handsAt(owner.window);
  const dialog = owner.window.getByRole('dialog');
  await open('Feeds');
  await choose(/Kiln/, 'Feeds');
  await pick('More for this feed', 'Change the feed');
  await says(owner, /^This feed was made for free shares/);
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
  const { owner, partner } = scene;
  const { press, agree } = handsAt(owner.window);
  await says(owner, /^\d periods?$/);
  await handsAt(partner.window).open('Shares');
  await handsAt(partner.window).choose(/Kiln/);
  await press('End share');
  await expectGoodLayout(owner, 'share-end');
  await agree('End share');
  await says(owner, /^Maker gets nothing more. Your partner keeps the data/);
  await says(partner, /^The owner has ended this share/);
  await chart();
  await expectGoodLayout(partner, 'share-ended');
});

/** The owner asks a price for a share. */

import { expect, test } from 'vitest';
import { ask } from '../kit/bridge.ts';
import { handsAt } from '../kit/hands.ts';
import { expectGoodLayout, networkOf, openOutside, says } from '../kit/installations.ts';
import { willSaveTo } from '../kit/system-dialogs.ts';
import { bilingualPicture } from '../kit/window-checks.ts';
import { application, chart, confirm, fileOf, invite, scene, sendHours } from './scene.ts';

test('a share with a price needs the partner’s consent and coins, and My data shows both shares in one row', async () => {
  const { owner, partner } = scene;
  const { open, choose, press, type, row } = handsAt(owner.window);
  await open('My data');
  await choose(/Pump 7/);
  await press('Share');
  await owner.window.getByText('Time, price and more').click();
  await type({ Partner: 'Maker', Price: '2' });
  await says(owner, 'Your other share with Maker goes on unchanged');
  await says(owner, 'Pump 7 · No limit · Free');
  await says(owner, /^This share is sealed/);
  await expectGoodLayout(owner, 'share-earlier');
  await invite('priced');
  await openOutside(partner, fileOf('priced'));
  await handsAt(partner.window).agree('Accept');
  await says(partner, 'This share costs 2 coins');
  await says(partner, 'This share is sealed. Only a partner whom the owner confirms gets its key.');
  expect((await ask(partner.window, 'order.list', { withoutData: true })).items).toEqual([]);
  await expectGoodLayout(partner, 'share-consent');
  await handsAt(partner.window).press('Accept the price');
  await confirm();
  for (const side of [owner, partner]) await says(side, /^The partner's account .* lacks the 2 coins/);
  expect(await partner.window.getByText(/^Tell the owner this code/).count()).toBe(0);
  await bilingualPicture(owner, 'share-blocked');
  await bilingualPicture(partner, 'share-blocked-partner');
  await ask(owner.window, 'ownNetwork.fund', {
    ...(await networkOf(owner)),
    address: (await application())?.address ?? '',
    amount: String(10n ** 19n),
  });
  await chart();
  await open('My data');
  await row(/Delivered to /).waitFor();
  expect(await row(/Pump 7/).count()).toBe(1);
  await expectGoodLayout(owner, 'share-my-data');
});

test('the app shows coins once the user has set a price', async () => {
  const { owner } = scene;
  await handsAt(owner.window).open('Home');
  await owner.window.getByRole('link', { name: /^Balance \d/ }).waitFor();
  await handsAt(owner.window).open('Earnings');
});

test('sharing a paused feed says so, and its price needs a budget', async () => {
  const { owner, partner } = scene;
  await ask(owner.window, 'feed.end', { name: 'Kiln' });
  await willSaveTo(owner.app, fileOf('lab'));
  await ask(owner.window, 'share.add', {
    inDelegate: true,
    source: 'Kiln',
    fromMs: 0,
    with: 'Lab',
    price: String(10n ** 18n),
  });
  await ask(owner.window, 'feed.pause', { name: 'Kiln' });
  await sendHours(1);
  const plant = handsAt(owner.window);
  await plant.open('Feeds');
  await plant.choose(/Kiln/, 'Sources');
  await plant.press('Share');
  await plant.type({ Partner: 'Maker' });
  await owner.window.getByText('Also share the earlier readings').click();
  await says(owner, /^The feed "Kiln" is paused/);
  expect(await owner.window.getByText('Your other share').count()).toBe(0);
  await bilingualPicture(owner, 'share-paused-plan');
  await invite('paused');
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
  const resuming = owner.window.getByRole('dialog');
  await resuming.getByText('Also send the periods of the pause').click();
  await resuming.getByRole('button', { name: 'Resume' }).click();
  await chart();
  expect(await ask(partner.window, 'subscription.list', {})).toContainEqual(expect.objectContaining({ budget: String(3n * 10n ** 18n) }));
  await maker.open('Purchases');
  await bilingualPicture(partner, 'share-purchases');
});

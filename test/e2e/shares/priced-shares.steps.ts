/** The owner asks a price, so its readings are sent without a seal. */

import { join } from 'node:path';
import { expect, test } from 'vitest';
import { freePorts } from '../../../core/platform/system/free-ports.ts';
import { sendLines } from '../../kit/sources/line-protocol.ts';
import { picture } from '../kit/app.ts';
import { ask } from '../kit/bridge.ts';
import { handsAt } from '../kit/hands.ts';
import { expectGoodLayout, networkOf, openOutside, patience, says } from '../kit/installations.ts';
import { willSaveTo } from '../kit/system-dialogs.ts';
import { bilingualPicture } from '../kit/window-checks.ts';
import { application, chart, confirm, fileOf, folder, HOUR, invite, scene, sendHours } from './scene.ts';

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
  await says(owner, /^A share with a price is not sealed/);
  await expectGoodLayout(owner, 'share-earlier');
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
  await ask(owner.window, 'ownNetwork.fund', {
    ...(await networkOf(owner)),
    address: (await application())?.address ?? '',
    amount: String(10n ** 19n),
  });
  await chart();
  await open('My data');
  await row(/Shared with Maker \(2 coins\), Maker \(Free\)/).waitFor();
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
    acceptUnsealed: true,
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
  const resuming = owner.window.getByRole('dialog');
  await resuming.getByText('Also send the periods of the pause').click();
  await resuming.getByRole('button', { name: 'Resume' }).click();
  await chart();
  expect(await ask(partner.window, 'subscription.list', {})).toContainEqual(expect.objectContaining({ budget: String(3n * 10n ** 18n) }));
  await maker.open('Purchases');
  await bilingualPicture(partner, 'share-purchases');
});

test('readings that the delegate has sealed leave the vault only if the owner agrees', async () => {
  const { owner } = scene;
  const { app, window } = owner;
  const { open, choose, press, agree, type } = handsAt(window);
  const [port = 0] = await freePorts(1);
  const source = await ask(window, 'source.add', { name: 'Dryer', url: `influx://127.0.0.1:${port}` });
  const first = (Math.floor(Date.now() / 1000 / HOUR) - 2) * HOUR;
  await sendLines({ port, token: source?.token ?? '' }, `dryer heat=1 ${first}\ndryer heat=2 ${first + 600}`);
  await expect.poll(() => ask(window, 'source.get', { name: 'Dryer' }), patience).toMatchObject({ series: 1 });
  await willSaveTo(app, join(folder, 'dryer.vouchsafe-share'));
  await ask(window, 'share.add', { source: 'Dryer', fromMs: 0, with: 'Lab', inDelegate: true });
  const stretch = { name: 'Dryer', datasetName: 'Drying', fromMs: 1000 * first, toMs: 1000 * (first + HOUR), pseudonymIndex: 0 };
  const drying = { datasetId: (await ask(window, 'source.import', stretch)).datasetId };
  const question = window.getByRole('dialog', { name: 'Send sealed readings without a seal?' });

  await open('My data');
  await choose(/Drying/);
  await press('Sell');
  await type({ Price: '2' });
  await press('Publish');
  await question.getByText('in a sealed share: "Dryer".').waitFor();
  await expectGoodLayout(owner, 'unsealed-question');
  await agree('Cancel');
  await says(owner, /Nothing was sent/);
  await picture(app, 'unsealed-refused');
  expect(await ask(window, 'listing.mine', drying)).toMatchObject({ total: 0 });

  await open('My data');
  await choose(/Drying/);
  await window.getByRole('tab', { name: 'Who has this data?' }).click();
  await press('Upload encrypted copy');
  await agree('Send without a seal');
  await expect.poll(() => ask(window, 'dataset.get', drying), patience).toMatchObject({ state: 'ready' });
  await expect.poll(async () => JSON.stringify((await ask(window, 'share.list', { inDelegate: true }))[0]), patience).toContain('Drying');

  await press('Share');
  await type({ Partner: 'Lab' });
  await says(owner, /uploaded without a seal too: "Drying"/);
  await picture(app, 'unsealed-plan');
  await window.getByRole('dialog').getByText('Time, price and more').click();
  await type({ Price: '1' });
  await says(owner, /in a sealed share: "Dryer"/);
  await press('Save the invitation');
  await question.waitFor();
  await picture(app, 'unsealed-share');
  await willSaveTo(app, join(folder, 'drying.vouchsafe-share'));
  await agree('Send without a seal');
  await says(owner, 'Send the invitation');
});

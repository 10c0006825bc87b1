/** Checks the layout and the accessibility of the command palette, menus, the tasks, confirmation dialogs and the lock screen. */
import { expect, test } from 'vitest';
import { failure, pending, type Screen, show } from '../kit/recorded.ts';
import { ids, nowMs, recorded } from '../kit/recording.ts';

/** Checks the open confirmation dialog, then cancels it. */
async function checkAndCancel({ window, check }: Screen, name: string): Promise<void> {
  const cancel = window.getByRole('button', { name: 'Cancel', exact: true });
  await cancel.waitFor();
  await check(name);
  await cancel.click();
  await cancel.waitFor({ state: 'detached' });
}

async function checkMenu({ window, check }: Screen, name: string): Promise<void> {
  await window.getByRole('menu').waitFor();
  await check(name);
  await window.keyboard.press('Escape');
  await window.getByRole('menu').waitFor({ state: 'detached' });
}

test('the lock screen and its ways to recover', async () => {
  const keychain = { mode: 'keychain-and-passphrase', backend: 'gnome_libsecret', available: true } as const;
  const screen = await show('/', { app: { lock: 'locked', keychain }, responses: { 'lock.unlock': pending } });
  await screen.window.getByRole('heading', { name: 'Vouchsafe is locked' }).waitFor();
  await screen.check('locked');
  await screen.press('Forgot your passphrase?');
  await screen.button('Enter the words').waitFor();
  await checkAndCancel(screen, 'locked-recovery');
});

test('the lock screen offers to recover if the user has forgotten the passphrase in the secret window', async () => {
  const screen = await show('/', { app: { lock: 'locked' }, responses: { 'lock.unlock': failure('PASSPHRASE_FORGOTTEN') } });
  await screen.press('Unlock');
  await screen.button('Enter the words').waitFor();
  await screen.agree('Cancel');
  await screen.window.getByRole('dialog').waitFor({ state: 'detached' });
  expect(await screen.window.getByRole('alert').count()).toBe(0);
});

test('the screen takes the focus after the command palette', async () => {
  const { window } = await show('/shares');
  await window.keyboard.press('ControlOrMeta+k');
  await window.getByRole('dialog').getByRole('searchbox').press('Escape');
  await window.locator('main:focus').waitFor();
  // The element that has the focus disappears with its screen.
  await window.locator('main :is(a, button, input)').first().focus();
  await window.keyboard.press('ControlOrMeta+k');
  await window.getByRole('menuitem', { name: 'Settings', exact: true }).first().click();
  await window.locator('main:focus').waitFor();
});

test('the command palette, the profile menu and a deep link', async () => {
  const screen = await show('/shares');
  const { window } = screen;
  await window.keyboard.press('ControlOrMeta+k');
  await window.getByRole('dialog', { name: 'Search' }).waitFor();
  await screen.check('palette');
  const none = { items: [], total: 0 };
  await screen.respond({ 'dataset.list': none, 'requirement.open': { ...none, open: 0 }, 'person.list': none });
  await window.keyboard.type('zzz');
  await screen.sees('Nothing has that name.');
  await screen.check('palette-none');
  await window.keyboard.press('Escape');
  await window.keyboard.press('Escape');
  await window.getByRole('dialog').waitFor({ state: 'detached' });

  await screen.profile('Ada').click();
  await checkMenu(screen, 'profiles-menu');

  const noLinks = recorded('owner', 'app.links', {});
  const link = { id: 'link0001', target: { about: { kind: 'offer', id: '17', side: 'owner' } } } as const;
  await screen.respond({ 'app.links': { ...noLinks, links: [link] }, 'app.discardLink': {} });
  await screen.check('ask-link');
  await screen.agree('Cancel');
  await expect.poll(() => screen.calls('app.discardLink')).toEqual([{ id: link.id }]);
});

test('the tasks, when none, one or several have run', async () => {
  const screen = await show('/shares', { responses: { 'app.tasks': [] } });
  await screen.press('Show tasks');
  await screen.sees('Nothing is running');
  await screen.check('tasks-empty');
  const done = recorded('owner', 'app.tasks', {})
    .slice(0, 3)
    .map((task) => ({ ...task, kind: 'offer.make', subject: ids.openOffer }));
  const running = done.map((task) => ({
    ...task,
    state: 'running' as const,
    progress: { step: 'prove', fraction: 0.4 },
    cancellable: true,
    endedAtMs: null,
  }));
  await screen.respond({ 'app.tasks': running.slice(0, 1) });
  await screen.window.getByRole('complementary', { name: 'Tasks' }).getByRole('progressbar').waitFor();
  await screen.check('tasks-running');
  await screen.respond({ 'app.tasks': done });
  await screen.check('tasks-done');
});

test('the dialogs of the settings', async () => {
  const keychain = { mode: 'keychain-and-passphrase', backend: 'gnome_libsecret', available: true } as const;
  const screen = await show('/settings/lock', { app: { keychain } });
  await screen.press('Remove');
  await checkAndCancel(screen, 'ask-remove-passphrase');
  await screen.goTo('/settings/identity');
  await screen.pick('More actions for pseudonym 1', 'Pay out to an address');
  await checkAndCancel(screen, 'ask-withdraw');
});

test("the operator's dialogs, from the routes of earlier versions", async () => {
  const screen = await show('/network');
  await screen.pick('Actions for this network', 'Stop');
  await checkAndCancel(screen, 'ask-stop-network');
  await screen.goTo('/pkg');
  await screen.choose(/Carl/);
  await screen.pick('Actions for this member', 'Revoke');
  await checkAndCancel(screen, 'ask-revoke');
  await screen.goTo('/authorities');
  await screen.press('Begin a ceremony');
  await screen.window.getByRole('button', { name: /^ppot_0080_17\.ptau/ }).waitFor();
  await screen.check('ceremony-files');
});

test("a dataset's menu and dialogs", async () => {
  const datasetId = ids.dataset;
  const { offerId, consumer: member, price } = recorded('owner', 'offer.get', { offerId: ids.openOffer });
  const data = { datasetId, version: 1, partName: null, columns: ['Temperature'], hasOriginal: true, period: null, terms: null };
  const offer = { ...data, offerId, listingId: null, shareId: null, state: 'open' as const, member, title: null, atMs: nowMs, price };
  const screen = await show(`/datasets/${datasetId}`, {
    responses: {
      'dataset.holders': { covered: [], recipients: [], onOffer: [offer], unsold: [], disclosed: [] },
      'deletion.plan': { ...recorded('owner', 'deletion.plan', { datasetId }), parts: [{ datasetId: ids.newDataset, name: 'Rounded' }] },
    },
  });
  await screen.press('More actions');
  await checkMenu(screen, 'dataset-menu');
  await screen.pick('More actions', 'Delete');
  await screen.sees(/^The offer to /);
  expect(await screen.window.getByRole('dialog').innerText()).toMatch(/Parts that stay\s+Rounded/);
  await checkAndCancel(screen, 'ask-delete-dataset');
  await screen.pick('More actions', 'Rename');
  await checkAndCancel(screen, 'rename-dataset');
});

test("the owner's steps of a trade", async () => {
  const screen = await show(`/open-requirements/${ids.openRequest}`);
  await screen.button('Offer').waitFor();
  await screen.window.getByText('Conditions', { exact: true }).click();
  await screen.window.getByRole('list', { name: 'Conditions' }).scrollIntoViewIfNeeded();
  await screen.check('conditions');
  await screen.goTo(`/grants/${ids.openOffer}`);
  await screen.pick('More actions', 'Take back');
  await checkAndCancel(screen, 'ask-take-back');
});

test("the buyer's steps of a trade", async () => {
  const screen = await show('/requirements/new/sample', { as: 'buyer' });
  await screen.press('Publish');
  await checkAndCancel(screen, 'ask-publish');
  await screen.goTo(`/requirements/${ids.offeredRequest}`);
  await screen.press('Buy');
  await checkAndCancel(screen, 'ask-buy');
});

test('each tab of the import form', async () => {
  const screen = await show('/datasets/import', { responses: { 'file.lines': [{ line: 1, text: 'time,temperature' }] } });
  await screen.press('Use the sample data');
  for (const tab of ['Columns', 'Preview', 'How the file was read', 'Preset']) {
    await screen.tab(tab);
    await screen.check(`import-tab-${tab.toLowerCase().replaceAll(' ', '-')}`);
  }
});

test('what gets the focus does not stay under the bar of Offer', async () => {
  const { app, window, button } = await show(`/open-requirements/${ids.openRequest}`);
  await (await app.browserWindow(window)).evaluate((frame) => frame.setContentSize(1024, 560));
  await window.waitForFunction(() => innerHeight <= 561);
  const bar = window.locator('[class*="decision"]').filter({ has: button('Offer') });
  const top = () => bar.evaluate((element) => element.getBoundingClientRect().top);
  const control = bar.locator('xpath=preceding-sibling::*[2]').locator('button, summary').first();
  // Without the page's scroll padding, the control would count as visible there.
  await control.evaluate((element) => {
    const pane = element.closest('[class*="paneBody"]') as Element;
    pane.scrollBy(0, element.getBoundingClientRect().bottom - pane.getBoundingClientRect().bottom + 4);
  });
  const bottom = () => control.evaluate((element) => element.getBoundingClientRect().bottom);
  expect(await bottom()).toBeGreaterThan(await top());
  await control.focus();
  expect(await bottom()).toBeLessThanOrEqual(await top());
});

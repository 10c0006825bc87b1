/**
 * Checks accessibility and layout (window-checks.ts) outside the regular screens. The tests cover the first start, the lock screen, the
 * command palette, menus, the tasks drawer and confirmation dialogs. They also cover the secret window, which asks for passphrases and
 * recovery phrases.
 */
import { join } from 'node:path';
import type { Page } from '@playwright/test';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { launch, newFolder, type RunningApp, startBare } from '../kit/app.ts';
import { ask, until } from '../kit/bridge.ts';
import { handsAt } from '../kit/hands.ts';
import { paid, requireValues } from '../kit/sample-trade.ts';
import { answered, choosePassphrase, secretPage, typePassphrase } from '../kit/secret-page.ts';
import { settled } from '../kit/settled.ts';
import { importFewRows, offered, record, recorded } from '../kit/small-trade.ts';
import { willChoose, willSaveTo } from '../kit/system-dialogs.ts';
import { checkSecret, checkWindow } from '../kit/window-checks.ts';

/** The timeout for the longest steps on a busy machine. */
const PATIENCE_MS = 280_000;
const passphrase = 'correct horse battery';

describe('accessibility and layout of overlays', () => {
  let running: RunningApp;
  let hands: ReturnType<typeof handsAt>;
  let faults: string[];
  let ada: string;
  let carl: string;

  beforeAll(async () => {
    running = await launch();
    running.window.setDefaultTimeout(60_000);
    hands = handsAt(running.window);
  });
  afterAll(() => running.close());

  const check = async (name: string) => void faults.push(...(await checkWindow(running, name)));
  /** Calls `asking`, which must open the secret window. Then checks that window and closes it without entering anything. */
  async function checkQuestion(name: string, asking: () => Promise<unknown>): Promise<void> {
    const asked = asking();
    const page = await secretPage(running.app);
    await checkAndLeave(name, page);
    await asked;
  }
  async function checkAndLeave(name: string, page: Page): Promise<void> {
    faults.push(...(await checkSecret(running, name, page)));
    await answered(page, () => page.getByRole('button').first().click());
  }
  /** Checks the open confirmation dialog, then cancels it. */
  async function checkAndCancel(name: string): Promise<void> {
    const { window } = running;
    // Find the dialog by its Cancel button, because a menu that is still fading out also has the role `dialog`.
    const cancel = window.getByRole('button', { name: 'Cancel', exact: true });
    const question = window.getByRole('dialog').or(window.getByRole('alertdialog')).filter({ has: cancel });
    await question.waitFor();
    await check(name);
    await cancel.click();
    await question.waitFor({ state: 'detached' });
  }
  async function checkMenu(name: string): Promise<void> {
    const { window } = running;
    await window.getByRole('menu').waitFor();
    await check(name);
    await window.keyboard.press('Escape');
    await window.getByRole('menu').waitFor({ state: 'detached' });
  }
  async function goTo(route: string): Promise<void> {
    await running.window.evaluate((target) => {
      location.hash = target;
    }, route);
    await settled(running.window);
  }
  /** Runs `work` and asserts that its checks found no problems. */
  async function withoutFaults(work: () => Promise<void>): Promise<void> {
    faults = [];
    await work();
    expect(faults).toEqual([]);
  }

  test('the first start', () =>
    withoutFaults(async () => {
      const { app, window } = running;
      const { press } = hands;
      await window.getByRole('heading', { name: 'Welcome to Vouchsafe' }).waitFor();
      await check('first-start');
      await window.getByRole('button', { name: /^Try with sample data/ }).click();
      await check('first-start-keys');
      await window.getByText('The keychain and a passphrase').click();
      await press('Choose a passphrase');
      faults.push(...(await checkSecret(running, 'secret-new-passphrase', await secretPage(app))));
      await choosePassphrase(app, passphrase);
      await window.getByRole('button', { name: 'Set it up' }).waitFor();
      await check('first-start-sample');
      await press('Back');
      await window.getByRole('button', { name: /^Share data with a partner/ }).click();
      await check('first-start-share');
      await window.getByRole('button', { name: /^Run a network here/ }).click();
      await check('first-start-run');
      await press('Back');
      await window.getByRole('button', { name: /^I got an invitation/ }).click();
      await check('first-start-join');
      await press('Back');
      await window.getByRole('button', { name: /^Restore/ }).click();
      await check('first-start-restore');
      await window.getByText('The recovery phrase', { exact: true }).click();
      await check('first-start-restore-phrase');
      await press('Back');
      await window.getByRole('button', { name: /^Try with sample data/ }).click();
      await press('Set it up');
      await check('first-start-steps');
      await window.getByRole('heading', { name: 'Hello, Ada' }).waitFor({ timeout: PATIENCE_MS });
      const { profiles } = await ask(window, 'app.get', {});
      ada = profiles.find(({ name }) => name === 'Ada')?.id ?? '';
      carl = profiles.find(({ name }) => name === 'Carl')?.id ?? '';
    }));

  test('the lock screen, the command palette, the profile menu and a deep link', () =>
    withoutFaults(async () => {
      const { app, window, userData } = running;
      await window.getByRole('button', { name: 'Lock now' }).click();
      await window.getByRole('heading', { name: 'Vouchsafe is locked' }).waitFor();
      // The prompt also opens by itself. During the check, it could do so in German.
      await window.getByRole('button', { name: 'Unlock' }).click();
      const page = await secretPage(app);
      await check('locked');
      faults.push(...(await checkSecret(running, 'secret-unlock', page)));
      await typePassphrase(page, 'not this one');
      await page.getByRole('alert').filter({ hasText: 'This is not the passphrase.' }).waitFor();
      faults.push(...(await checkSecret(running, 'secret-unlock-wrong', page)));
      await answered(page, () => typePassphrase(page, passphrase));
      await window.getByRole('navigation').first().waitFor();

      // Locking has cleared the finished tasks.
      await window.getByRole('button', { name: 'Show tasks' }).click();
      await window.getByText('Nothing is running').waitFor();
      await check('tasks-empty');
      await window.getByRole('button', { name: 'Close tasks' }).click();

      await window.keyboard.press('ControlOrMeta+k');
      await window.getByRole('dialog', { name: 'Search' }).waitFor();
      await check('palette');
      await window.keyboard.type('zzz');
      await window.getByText('Nothing has that name.').waitFor();
      await check('palette-none');
      await window.keyboard.press('Escape');
      await window.keyboard.press('Escape');
      await window.getByRole('dialog').waitFor({ state: 'detached' });

      await window.getByRole('button', { name: 'Profile Ada; switch' }).click();
      await checkMenu('profiles-menu');

      const second = startBare(userData, { words: ['vouchsafe://offer/17'] });
      expect(await second.ended, second.output()).toBe(0);
      await checkAndCancel('ask-link');
    }));

  test('the dialogs of the settings and of a local network', () =>
    withoutFaults(async () => {
      const { window } = running;
      const { press } = hands;
      await goTo('/settings/lock');
      await press('Remove');
      await checkAndCancel('ask-remove-passphrase');
      await goTo('/network');
      await hands.pick('Actions for this network', 'Stop');
      await checkAndCancel('ask-stop-network');
      await goTo('/pkg');
      await window.getByRole('row', { name: /Carl/ }).first().click();
      await hands.pick('Actions for this member', 'Revoke');
      await checkAndCancel('ask-revoke');
      await goTo('/datasets');
      await window.getByRole('row', { name: /Machine temperature/ }).click();
      await window.getByRole('button', { name: 'More actions' }).click();
      await checkMenu('dataset-menu');
      await window.getByRole('button', { name: 'More actions' }).click();
      await window.getByRole('menuitem', { name: 'Delete' }).click();
      await checkAndCancel('ask-delete-dataset');
      await hands.pick('More actions', 'Rename');
      await checkAndCancel('rename-dataset');
    }));

  test('the screens for adding and restoring a profile', () =>
    withoutFaults(async () => {
      const { app, window } = running;
      const { press } = hands;
      const networkFile = join(newFolder(), 'network.json');
      await willSaveTo(app, networkFile);
      const [network] = (await ask(window, 'app.get', {})).networks;
      await ask(window, 'ownNetwork.saveFile', { networkId: network?.id ?? '' });
      await goTo('/welcome');
      await window.getByRole('button', { name: /^I got an invitation/ }).click();
      await willChoose(app, networkFile);
      await press('Choose a file');
      await window.getByRole('button', { name: 'Join this network' }).waitFor();
      await check('join-file');
      await press('Join this network');
      await press('Set up the profile');
      await check('profile-form');
      await fillProfile('Third');
      await press('Set up the profile');
      const page = await secretPage(app);
      faults.push(...(await checkSecret(running, 'secret-new-phrase', page)));
      await page.getByRole('button', { name: 'I have written them down' }).click();
      await page.getByRole('heading', { name: 'Three of your words' }).waitFor();
      faults.push(...(await checkSecret(running, 'secret-confirm-phrase', page)));
      await page.getByRole('button', { name: 'Show the words again' }).click();
      await answered(page, () => page.getByRole('button', { name: 'Cancel' }).click());
      await window.getByRole('button', { name: 'Set up the profile' }).waitFor();
      await check('profile-form-ended');

      await goTo('/');
      await goTo('/welcome');
      await window.getByRole('button', { name: /^Restore/ }).click();
      await window.getByText('The recovery phrase', { exact: true }).click();
      await willChoose(app, networkFile);
      await press('Choose a file');
      await press('Join this network');
      await checkAndLeave('secret-enter-phrase', await secretPage(app));
    }));

  test.each(['en', 'de'] as const)('the secret window: %s', (language) =>
    withoutFaults(async () => {
      const { app, window } = running;
      await goTo('/');
      await ask(window, 'profile.switch', { profileId: ada });
      await ask(window, 'app.settings', { language });
      const name = (page: string) => (language === 'en' ? `secret-${page}` : `secret-${page}-de`);
      await checkQuestion(name('show-phrase'), () => ask(window, 'profile.showPhrase', {}));
      await checkQuestion(name('rehearse'), () => ask(window, 'profile.rehearsePhrase', {}));
      await checkQuestion(name('passphrase'), () => ask(window, 'lock.changePassphrase', {}));
      await willSaveTo(app, join(newFolder(), 'Ada.vouchsafe-backup'));
      await checkQuestion(name('backup'), () => ask(window, 'backup.save', {}));
      await ask(window, 'app.settings', { language: 'en' });
    }),
  );

  test('the dialogs and tasks of a trade', () =>
    withoutFaults(async () => {
      const { window } = running;
      const { press } = hands;
      await ask(window, 'profile.switch', { profileId: carl });
      await goTo('/requirements/new');
      await window.getByLabel('What it measures').fill('value');
      await hands.type({ 'At least': '0', 'At most': '110', 'Rows, at least': '10', Price: '5' });
      await press('Publish');
      await checkAndCancel('ask-publish');
      const requestId = await requireValues(window, 10);

      await ask(window, 'profile.switch', { profileId: ada });
      await goTo('/');
      const datasetId = await importFewRows(running, 'Few rows');
      await record(window, datasetId);
      await recorded(window, datasetId);
      const made = ask(window, 'offer.make', { requestId, datasetId, columns: null });
      await window.getByRole('button', { name: /^(Show tasks|Tasks: )/ }).click();
      await window.getByRole('complementary', { name: 'Tasks' }).getByRole('listitem').first().waitFor();
      await check('tasks-running');
      const { offerId } = await made;
      await offered(window, offerId);
      await check('tasks-done');
      await window.getByRole('button', { name: 'Close tasks' }).click();
      await goTo(`/grants/${offerId}`);
      await press('More actions');
      await window.getByRole('menuitem', { name: 'Take back' }).click();
      await checkAndCancel('ask-take-back');

      await ask(window, 'profile.switch', { profileId: carl });
      await goTo(`/requirements/${requestId}`);
      await press('Buy');
      await checkAndCancel('ask-buy');
      await ask(window, 'purchase.accept', { offerId });
      await paid(window, offerId);

      await ask(window, 'profile.switch', { profileId: ada });
      await until(
        'the price',
        () => ask(window, 'identity.get', {}),
        ({ pseudonyms }) => pseudonyms.some(({ credit }) => credit !== null && credit !== '0'),
      );
      await goTo('/settings/identity');
      await press('More actions for pseudonym 1');
      await window.getByRole('menuitem', { name: 'Pay out to an address' }).click();
      await checkAndCancel('ask-withdraw');
    }));

  async function fillProfile(as: string): Promise<void> {
    const { window } = running;
    await window.getByLabel('Name on this computer').fill(as);
    await window.getByLabel('Your real name').fill('Thea Third');
    await window.getByLabel('How to reach you').fill('third@example.org');
  }
});

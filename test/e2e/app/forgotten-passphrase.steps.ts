/** Forgets the passphrase of a profile of the released app ffa6960. No network runs, so every recovery here is offline. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { unpack } from '../../kit/released/archive.ts';
import { launch, newFolder, type RunningApp } from '../kit/app.ts';
import { ask } from '../kit/bridge.ts';
import { answered, choosePassphrase, enterPhrase, secretPage, typePassphrase } from '../kit/secret-page.ts';
import { willChoose, willSaveTo } from '../kit/system-dialogs.ts';
import { checkSecret, checkWindow } from '../kit/window-checks.ts';

const folder = newFolder();
const backup = join(folder, 'Bea.vouchsafe-backup');
const backupPassphrase = 'one for the backup';
let running: RunningApp;
let phrase: string;

const stored = () => readFileSync(join(running.userData, 'installation.json'), 'utf8');
const press = (name: string) => running.window.getByRole('button', { name }).click();

async function pressInPrompt(name: string): Promise<void> {
  const page = await secretPage(running.app);
  await answered(page, () => page.getByRole('button', { name }).last().click());
}

async function showsTheOldData(): Promise<void> {
  await running.window.getByRole('heading', { name: 'Hello, Bea' }).waitFor();
  expect((await ask(running.window, 'dataset.list', {})).items).toMatchObject([{ name: expect.stringContaining('Pump 7') }]);
}

beforeAll(async () => {
  await unpack('homes-ffa6960.tar.zst', folder);
  running = await launch({ userData: join(folder, 'app'), keyring: 'none' });
  running.window.setDefaultTimeout(120_000);
});
afterAll(() => running.close());

test('the prompt opens without a click, and the first unlock makes the spare keys', async () => {
  const { app, window } = running;
  const page = await secretPage(app);
  expect(await ask(window, 'lock.ways', {})).toEqual({ phrase: false, backup: false, startOver: true });
  await answered(page, () => typePassphrase(page, 'released-fixture-passphrase'));
  await showsTheOldData();
  expect(await ask(window, 'lock.ways', {})).toEqual({ phrase: true, backup: true, startOver: false });
  const showing = ask(window, 'profile.showPhrase', {});
  const words = await (await secretPage(app)).getByRole('listitem').allTextContents();
  phrase = words.map((word) => word.replace(/^\d+/, '').trim()).join(' ');
  await (await secretPage(app)).getByText('also unlock all other profiles').waitFor();
  expect(await checkSecret(running, 'secret-words-warning', await secretPage(app))).toEqual([]);
  await pressInPrompt('Close');
  await showing;
});

test('the 24 words replace the passphrase, and other words or a cancelled prompt change nothing', async () => {
  const { app, window } = running;
  await ask(window, 'lock.lock', {});
  const before = stored();
  await pressInPrompt('Forgot your passphrase?');
  await press('Enter the words');
  const page = await secretPage(app);
  await page.getByRole('textbox').first().focus();
  await page.keyboard.type(`${'abandon '.repeat(23)}art `);
  await page.getByRole('button', { name: 'Restore' }).click();
  await page.getByRole('alert').filter({ hasText: 'belong to no profile on this computer' }).waitFor();
  await pressInPrompt('Cancel');
  await window.locator('button:not([data-pending])', { hasText: 'Enter the words' }).waitFor();
  expect(await window.getByRole('alert').count(), 'a cancelled prompt is no error').toBe(0);
  await press('Enter the words');
  await enterPhrase(app, phrase);
  await secretPage(app);
  expect(stored(), 'a kill at this point loses nothing').toBe(before);
  await choosePassphrase(app, 'a second passphrase');
  await showsTheOldData();
});

test('a backup and its passphrase replace the passphrase', async () => {
  const { app, window } = running;
  await willSaveTo(app, backup);
  const saving = ask(window, 'backup.save', {});
  await (await secretPage(app)).getByText('also unlock all profiles').waitFor();
  expect(await checkSecret(running, 'secret-backup-warning', await secretPage(app))).toEqual([]);
  await Promise.all([saving, choosePassphrase(app, backupPassphrase)]);
  await ask(window, 'lock.lock', {});
  await pressInPrompt('Forgot your passphrase?');
  await window.getByText('A backup and its passphrase').click();
  await willChoose(app, backup);
  await press('Choose the backup');
  const page = await secretPage(app);
  await typePassphrase(page, 'not the passphrase');
  await page.getByRole('alert').filter({ hasText: 'This is not the passphrase.' }).waitFor();
  await answered(page, () => typePassphrase(page, backupPassphrase));
  await choosePassphrase(app, 'a third passphrase');
  await showsTheOldData();
});

test('the passphrase prompt passes axe, and leads to the recovery options', async () => {
  await ask(running.window, 'lock.lock', {});
  const faults = await checkSecret(running, 'secret-forgot', await secretPage(running.app));
  await pressInPrompt('Forgot your passphrase?');
  await running.window.getByRole('button', { name: 'Enter the words' }).waitFor();
  expect(faults).toEqual([]);
});

test('a user without recovery phrase or backup starts over, and can return to the old data with the passphrase', async () => {
  const { app, window, userData } = running;
  const before = stored();
  await press('Start over…');
  await window.getByText('Nothing is deleted').waitFor();
  const faults = await checkWindow(running, 'locked-start-over');
  await press('Start over');
  await window.getByText('Locked data was set aside').waitFor();
  expect([...faults, ...(await checkWindow(running, 'started-over'))]).toEqual([]);
  await press('Return to that data');
  const page = await secretPage(app);
  expect(JSON.parse(stored()).state.keychain).toEqual(JSON.parse(before).state.keychain);
  await answered(page, () => typePassphrase(page, 'a third passphrase'));
  await showsTheOldData();
  expect(await ask(window, 'lock.earlier', {})).toEqual([]);

  writeFileSync(join(userData, 'installation.locked-1.json'), before);
  await expect(ask(window, 'lock.goBack', { atMs: 1 })).rejects.toThrow('INSTALLATION_NOT_EMPTY');
  writeFileSync(join(userData, 'installation.locked-1.json'), before.slice(0, 50));
  await expect(ask(window, 'lock.goBack', { atMs: 1 })).rejects.toThrow('INSTALLATION_DAMAGED');
});

test('the app quits while a second prompt waits behind the first', async () => {
  const { app, window } = running;
  await ask(window, 'lock.lock', {});
  await secretPage(app);
  const unlocking = Promise.allSettled([ask(window, 'lock.unlock', {})]);
  await ask(window, 'app.get', {});
  await Promise.all([app.waitForEvent('close'), app.evaluate((electron) => electron.app.quit())]);
  expect(await unlocking).toMatchObject([{ status: 'rejected' }]);
});

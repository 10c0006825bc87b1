/**
 * Sets up a network and a profile on a system without a keyring. Then restores both in a second, empty installation. The tests
 * restore the profile twice: once from the recovery phrase, and once from a backup. They type all passphrases and recovery phrases into the
 * separate window that the app uses for secrets.
 */

import { readFileSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Page } from '@playwright/test';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { licences } from '../../../core/base/licences.ts';
import { alertOf } from '../kit/alert.ts';
import { launch, newFolder, picture, type RunningApp } from '../kit/app.ts';
import { ask, until } from '../kit/bridge.ts';
import { handsAt } from '../kit/hands.ts';
import { answered, choosePassphrase, confirmNewPhrase, enterPhrase, secretPage, typePassphrase } from '../kit/secret-page.ts';
import { importFewRows, record, requireFewRows } from '../kit/small-trade.ts';
import { willChoose, willSaveTo } from '../kit/system-dialogs.ts';
import { checkWindow } from '../kit/window-checks.ts';

/** The timeout for the longest steps on a busy machine. */
const PATIENCE_MS = 280_000;
const passphrase = 'a lock without a keyring';
const backupPassphrase = 'and one for the backup';
const name = 'Rows of Ada';

describe('backup and restore', () => {
  let first: RunningApp;
  let second: RunningApp | undefined;
  let phrase: string;
  let datasetId: string;
  let requestId: string;
  const folder = newFolder();
  const backup = join(folder, 'Ada.vouchsafe-backup');
  const networkBackup = join(folder, 'network.vouchsafe-backup');
  const networkFile = join(folder, 'network.json');

  beforeAll(async () => {
    first = await launch({ keyring: 'none' });
    first.window.setDefaultTimeout(120_000);
  });
  afterAll(async () => {
    await second?.close();
    await first.close();
  });

  test('the first start reports a missing keyring, and asks for a passphrase', async () => {
    const { app, window } = first;
    await handsAt(window).begin('Share data with a partner');
    await window.getByRole('button', { name: /^Run a network here/ }).click();
    await window.getByText('This system has no keychain').waitFor();
    await window.getByText('The system offers only “basic_text”, which does not protect keys.', { exact: false }).waitFor();
    expect(await window.getByRole('checkbox').count(), 'there is nothing to choose from').toBe(0);
    await window.getByRole('button', { name: 'Choose a passphrase' }).click();
    const page = await secretPage(app);
    await page.getByLabel('Passphrase', { exact: true }).fill('short');
    await page.getByLabel('The same once more').fill('short');
    await page.keyboard.press('Enter');
    await page.getByRole('alert').filter({ hasText: 'at least 8' }).waitFor();
    expect(await choosePassphrase(app, passphrase)).toContain('This system has no secure keychain');
    await window.getByLabel('Name of the network').waitFor();
    expect((await ask(window, 'app.get', {})).keychain).toMatchObject({ mode: 'passphrase', available: false });
    // The app stores its sealing key in encrypted form. The header of the stored key must specify lock type 1, which means a passphrase.
    // The header must also specify the Argon2id parameters: 64 MiB, three passes and one lane.
    const { state } = JSON.parse(readFileSync(join(first.userData, 'installation.json'), 'utf8'));
    const sealed = Buffer.from(state.keychain.sealed, 'base64');
    expect(sealed.subarray(0, 8).toString()).toBe('vouchdoc');
    expect([sealed[10], sealed.readUInt32BE(11), sealed.readUInt32BE(15), sealed[19]]).toEqual([1, 64 * 1024, 3, 1]);
  });

  test('creates a network and a profile, and confirms the recovery phrase', async () => {
    const { app, window } = first;
    await window.getByLabel('Name of the network').fill('A small network');
    await window.getByText('Only this computer', { exact: true }).click();
    await window.getByRole('button', { name: 'Make the network' }).click();
    await window.getByText('A small network is running').waitFor({ timeout: PATIENCE_MS });
    await fillProfile(window, 'Ada');
    await window.getByRole('button', { name: 'Set up the profile' }).click();
    phrase = await confirmNewPhrase(app);
    await window.getByRole('heading', { name: 'Hello, Ada' }).waitFor({ timeout: PATIENCE_MS });
    datasetId = await importFewRows(first, name);
    await record(window, datasetId);
    await ask(window, 'terms.attach', { datasetId, text: licences['CC0-1.0'] });
    await ask(window, 'catalogue.add', { datasetId, title: 'Listed rows', keywords: [] });
    requestId = await requireFewRows(window);
  });

  test('a backup is saved and read back', async () => {
    const { app, window } = first;
    await willSaveTo(app, backup);
    await window.evaluate(() => {
      location.hash = '/settings/backup';
    });
    await window.getByText('There is no backup of this profile').waitFor();
    await window.getByRole('button', { name: 'Save a backup' }).click();
    expect(await choosePassphrase(app, backupPassphrase)).toContain('This passphrase encrypts the backup, including your keys');
    // Calls that arrive during the backup must still be answered.
    const rows = ask(window, 'dataset.list', {});
    await window.getByText('The backup is saved and verified', { exact: false }).waitFor({ timeout: PATIENCE_MS });
    expect((await rows).items).toMatchObject([{ datasetId, name }]);
    const bytes = readFileSync(backup);
    for (const secret of [phrase, phrase.split(' ').slice(0, 3).join(' '), name, backupPassphrase])
      expect(bytes.includes(secret), 'the backup is sealed').toBe(false);
  });

  test('a running network is backed up, and its backup never overwrites a file', async () => {
    const { app, window } = first;
    await window.evaluate(() => {
      location.hash = '/overview';
    });
    await window.getByText('There is no current backup of this network').waitFor();
    expect(await checkWindow(first, 'network-without-backup')).toEqual([]);
    const save = async (path: string) => {
      await willSaveTo(app, path);
      await window.getByRole('button', { name: 'Back up network…' }).click();
      await choosePassphrase(app, backupPassphrase);
    };
    const ofProfile = readFileSync(backup);
    await save(backup);
    await window.getByRole('alert').filter({ hasText: 'BACKUP_PLACE_OCCUPIED' }).waitFor({ timeout: PATIENCE_MS });
    expect(readFileSync(backup).equals(ofProfile)).toBe(true);
    await save(networkBackup);
    await window.getByText('The backup of the network is saved and verified', { exact: false }).waitFor({ timeout: PATIENCE_MS });
    await window.getByText('The last backup is from', { exact: false }).waitFor();
    expect(await checkWindow(first, 'network-with-backup')).toEqual([]);
    expect((await ask(window, 'app.get', {})).networks).toMatchObject([{ state: 'running' }]);
  });

  test('after a restart the app is locked, and the passphrase opens the screen that was left', async () => {
    await first.close();
    first = await launch({ keyring: 'none', userData: first.userData });
    const { app, window } = first;
    window.setDefaultTimeout(120_000);
    await window.getByRole('heading', { name: 'Vouchsafe is locked' }).waitFor();
    await expect(ask(window, 'dataset.list', {})).rejects.toThrow('LOCKED');
    // The prompt opens without a click.
    const page = await secretPage(app);
    await typePassphrase(page, 'another passphrase');
    await page.getByRole('alert').filter({ hasText: 'This is not the passphrase.' }).waitFor();
    await answered(page, () => typePassphrase(page, passphrase));
    await handsAt(window).profile('Operator').waitFor();
    await handsAt(window).become('Ada');
    expect((await ask(window, 'dataset.list', {})).items).toMatchObject([{ datasetId, name, state: 'ready' }]);
    await until(
      'the network',
      () => ask(window, 'app.get', {}),
      ({ networks }) => networks[0]?.state === 'running',
    );
    await willSaveTo(app, networkFile);
    const [network] = (await ask(window, 'app.get', {})).networks;
    await ask(window, 'ownNetwork.saveFile', { networkId: network?.id ?? '' });
  });

  test('the backup of the network replaces a forgotten passphrase', async () => {
    const { app, window } = first;
    await ask(window, 'lock.lock', {});
    let page = await secretPage(app);
    await answered(page, () => page.getByRole('button', { name: 'Forgot your passphrase?' }).click());
    await window.getByText('A backup and its passphrase').click();
    await willChoose(app, networkBackup);
    await window.getByRole('button', { name: 'Choose the backup' }).click();
    page = await secretPage(app);
    await typePassphrase(page, passphrase);
    await page.getByRole('alert').filter({ hasText: 'This is not the passphrase.' }).waitFor();
    await answered(page, () => typePassphrase(page, backupPassphrase));
    await choosePassphrase(app, 'a second passphrase');
    await window.getByRole('heading', { name: 'Hello, Ada' }).waitFor();
    expect((await ask(window, 'app.get', {})).networks).toMatchObject([{ state: 'running' }]);
  });

  test('the recovery phrase restores identity and history, even after a failed attempt', async () => {
    second = await launch();
    const { app, window } = second;
    window.setDefaultTimeout(120_000);
    await handsAt(window).begin('Restore');
    await window.getByRole('button', { name: 'Continue' }).click();
    await window.getByText('The recovery phrase', { exact: true }).click();
    await willChoose(app, networkFile);
    await window.getByRole('button', { name: 'Choose a file' }).click();
    await window.getByRole('button', { name: 'Join this network' }).click();
    // An invalid phrase is refused before a profile is created.
    const page = await secretPage(app);
    await page.getByRole('textbox').first().focus();
    await page.keyboard.type(`${phrase.split(' ').reverse().join(' ')} `);
    await page.getByRole('button', { name: 'Restore' }).click();
    await page.getByRole('alert').waitFor();
    expect((await ask(window, 'app.get', {})).profiles).toEqual([]);
    for (const field of await page.getByRole('textbox').all()) await field.fill('');

    // While the network is stopped, the restore fails with an error and leaves no profile.
    const networkId = (await ask(first.window, 'app.get', {})).networks[0]?.id ?? '';
    await ask(first.window, 'ownNetwork.stop', { networkId });
    await enterPhrase(app, phrase);
    expect(await alertOf(window, 'CHAIN_UNREACHABLE', PATIENCE_MS)).toContain('The profile was not restored.');
    expect((await ask(window, 'app.get', {})).profiles).toEqual([]);
    await ask(first.window, 'ownNetwork.start', { networkId });
    await window.getByRole('button', { name: 'Restore' }).click();
    await enterPhrase(app, phrase);
    await window.getByRole('heading', { name: 'Hello, Ada Lovelace' }).waitFor({ timeout: PATIENCE_MS });
    await picture(app, 'restored');
    expect((await ask(window, 'app.get', {})).profiles).toMatchObject([{ roles: ['owner', 'consumer'] }]);

    expect(await ask(window, 'identity.get', {})).toMatchObject({ state: 'enrolled', pseudonyms: [{}, {}, {}, {}] });
    expect((await ask(window, 'dataset.list', {})).items).toMatchObject([{ datasetId, state: 'ready', rows: 40 }]);
    const { rows } = await ask(window, 'viewer.rows', {
      subject: { kind: 'dataset', id: datasetId },
      from: null,
      to: null,
      offset: 0,
      count: 3,
    });
    expect(rows[0]?.[0]).toContain('2013-12-02');
    expect(await ask(window, 'terms.attached', { datasetId })).toMatchObject({ licence: 'CC0-1.0' });
    expect((await ask(window, 'requirement.mine', {})).items).toMatchObject([{ requestId, state: 'open' }]);
  });

  test('the restored profile ends its own delegate in Settings, and starts again with a new one', async () => {
    const { window } = second as RunningApp;
    const source = { name: 'Meter', url: 'influx://127.0.0.1:0' };
    await ask(window, 'source.add', source);
    await expect(ask(window, 'profile.replaceDelegate', {})).rejects.toThrow('DELEGATE_NOT_ENDED');
    await window.evaluate(() => {
      location.hash = '/settings/identity';
    });
    for (const step of ['Revoke key', 'Start again']) {
      await window.getByRole('button', { name: step }).click();
      await window.getByRole('dialog').waitFor();
      if (step === 'Start again') expect(await checkWindow(second as RunningApp, 'delegate-again')).toEqual([]);
      await window.getByRole('dialog').getByRole('button', { name: step }).click();
      await window.getByRole('dialog').waitFor({ state: 'detached' });
    }
    await ask(window, 'source.add', source);
    expect(await ask(window, 'delegate.list', {})).toMatchObject([{ state: 'ended' }, { state: 'working' }]);
  });

  test('a backup is restored only if the passphrase is correct and the file is intact', async () => {
    const { app, window } = second as RunningApp;
    const damaged = join(folder, 'damaged.vouchsafe-backup');
    const bytes = readFileSync(backup);
    writeFileSync(damaged, bytes);
    truncateSync(damaged, bytes.length - 100);
    await window.evaluate(() => {
      location.hash = '/welcome';
    });
    await handsAt(window).begin('Restore');
    const restore = async (path: string, text: string) => {
      await willChoose(app, path);
      await window.getByRole('button', { name: 'Choose a file' }).click();
      const page = await secretPage(app);
      await answered(page, () => typePassphrase(page, text));
    };
    const refused = async (code: string) => {
      await window.getByRole('alert').filter({ hasText: code }).waitFor({ timeout: PATIENCE_MS });
      expect((await ask(window, 'app.get', {})).profiles).toHaveLength(1);
    };
    await restore(backup, 'not the passphrase');
    await refused('BACKUP_WRONG_PASSPHRASE');
    await picture(app, 'backup-wrong');
    await restore(damaged, backupPassphrase);
    await refused('BACKUP_DAMAGED');
    await restore(backup, backupPassphrase);
    await window.getByRole('heading', { name: 'Hello, Ada', exact: true }).waitFor({ timeout: PATIENCE_MS });
    const { profiles, activeProfile, lastBackupAtMs } = await ask(window, 'app.get', {});
    expect(profiles).toHaveLength(2);
    expect(lastBackupAtMs).toEqual(expect.any(Number));
    expect(profiles.find(({ id }) => id === activeProfile)).toMatchObject({
      name: 'Ada',
      networkName: 'A small network',
      roles: ['owner', 'consumer'],
    });
    // Unlike the recovery phrase, a backup also restores local names and files.
    expect((await ask(window, 'dataset.list', {})).items).toMatchObject([{ datasetId, name, state: 'ready', fileName: 'few-rows.csv' }]);
    expect((await ask(window, 'requirement.mine', {})).items).toMatchObject([{ requestId, state: 'open' }]);
  });

  test('after the first machine is lost, its network is restored and runs on the second machine', async () => {
    await first.close();
    const { app, window } = second as RunningApp;
    await window.evaluate(() => {
      location.hash = '/welcome';
    });
    await handsAt(window).begin('Restore');
    await willChoose(app, networkBackup);
    await window.getByRole('button', { name: 'Choose a file' }).click();
    const page = await secretPage(app);
    await answered(page, () => typePassphrase(page, backupPassphrase));
    await window.getByRole('heading', { name: 'Hello, Ada' }).waitFor({ timeout: PATIENCE_MS });
    const { networks, profiles } = await ask(window, 'app.get', {});
    expect(networks).toMatchObject([{ name: 'A small network', state: 'running', isNode: true }]);
    const networkId = networks[0]?.id ?? '';
    expect(profiles.map((profile) => profile.networkId)).toEqual([networkId, networkId]);
    const { pseudonyms } = await ask(window, 'identity.get', {});
    await ask(window, 'ownNetwork.fund', { networkId, address: pseudonyms[0]?.address ?? '', amount: '1' });
    // The backup lacks the later blocks, so the catalogue waits for the reconciliation.
    const entries = async () => (await ask(window, 'catalogue.list', {})).items;
    await expect.poll(entries).toMatchObject([{ datasetId, title: 'Listed rows' }]);
    expect(await ask(window, 'ownNetwork.applications', { networkId })).toMatchObject([{ state: 'approved', name: 'Ada Lovelace' }]);
  });
});

/** Fills in the profile form, with both the owner and the buyer role. */
async function fillProfile(window: Page, as: string): Promise<void> {
  await window.getByLabel('Name on this computer').fill(as);
  await window.getByLabel('Your real name').fill('Ada Lovelace');
  await window.getByLabel('How to reach you').fill('ada@example.org');
  await window.getByText('I need data').click();
}

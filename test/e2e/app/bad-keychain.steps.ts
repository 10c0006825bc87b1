/**
 * Tests a restart after which the system's keychain is missing or has been reset. The app then cannot decrypt its own sealed key. The app
 * must report the problem and leave the sealed key unchanged. It must offer to restore a profile from a backup or the recovery phrase.
 */

import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { alertOf } from '../kit/alert.ts';
import { launch, newFolder, picture, type RunningApp, remove } from '../kit/app.ts';
import { ask, until } from '../kit/bridge.ts';
import { drop } from '../kit/drop.ts';
import { handsAt } from '../kit/hands.ts';
import { resetKeyring } from '../kit/keyring.ts';
import { confirmNewPhrase } from '../kit/secret-page.ts';
import { givePassphrase } from '../kit/secret-window.ts';
import { importFewRows } from '../kit/small-trade.ts';
import { willChoose, willSaveTo } from '../kit/system-dialogs.ts';
import { checkWindow } from '../kit/window-checks.ts';

const backupFolder = newFolder();
const backup = join(backupFolder, 'Ada.vouchsafe-backup');
const passphrase = 'four small words, a comma';
let userData: string;
let running: RunningApp | undefined;
let datasets: readonly string[];

interface Kept {
  readonly state: { readonly keychain: { readonly mode: string; readonly sealed: string }; readonly profiles: readonly { id: string }[] };
}
const kept = (name = 'installation.json') => JSON.parse(readFileSync(join(userData, name), 'utf8')) as Kept;
const setAside = () => readdirSync(userData).filter((name) => name.startsWith('installation.locked-'));

beforeAll(async () => {
  running = await launch();
  ({ userData } = running);
  const { app, window } = running;
  await ask(window, 'lock.begin', { withPassphrase: false });
  await Promise.all([ask(window, 'profile.createStandalone', { name: 'Ada' }), confirmNewPhrase(app)]);
  datasets = [await importFewRows(running, 'Few rows')];
  await willSaveTo(app, backup);
  const saved = ask(window, 'backup.save', {});
  await givePassphrase(app, passphrase);
  expect((await saved).saved).toBe(true);
  await running.close();
});
afterAll(async () => {
  await running?.close();
  remove(userData);
  remove(backupFolder);
});

test('the app stays locked without the keychain, and unlocks when the keychain is back', async () => {
  const before = kept();
  running = await launch({ userData, keyring: 'none' });
  await running.window.getByRole('button', { name: 'Unlock' }).click();
  expect(await alertOf(running.window, 'KEYCHAIN_UNAVAILABLE')).toMatch(
    /keychain.*cannot be reached.*intact.*Unlock the system's keychain/s,
  );
  await picture(running.app, 'keychain-unavailable');
  await running.close();
  running = await launch({ userData });
  await running.window.getByRole('button', { name: 'Unlock' }).click();
  await running.window.getByRole('navigation').waitFor();
  expect(kept().state.keychain).toEqual(before.state.keychain);
  await running.close();
});

test('after a keychain reset, the app keeps the unreadable key, and a backup restores the profile', async () => {
  const before = kept();
  expect(resetKeyring()).toBeGreaterThan(0);
  running = await launch({ userData });
  const { app, window } = running;
  window.setDefaultTimeout(30_000);
  const unlock = window.getByRole('button', { name: 'Unlock' });
  await unlock.click();
  expect(await alertOf(window, 'KEYCHAIN_RESET')).toMatch(/keychain was reset.*intact.*nothing can open it.*24 words or a backup/s);
  await picture(app, 'keychain-reset');
  await unlock.click();
  await alertOf(window, 'KEYCHAIN_RESET');
  expect(kept()).toEqual(before);

  const question = window.getByRole('dialog');
  const startOver = async () => {
    await window.getByRole('button', { name: 'Use your 24 words or a backup' }).click();
    await question.getByRole('button', { name: 'Enter the words' }).waitFor();
    await question.getByRole('button', { name: 'Start over…' }).click();
    await question.getByText('Nothing is deleted').waitFor();
  };
  await startOver();
  expect(await question.textContent()).toMatch(/Nothing is deleted/);
  expect(await checkWindow(running, 'ask-begin-anew')).toEqual([]);
  await question.getByRole('button', { name: 'Cancel' }).click();
  expect(kept()).toEqual(before);
  await startOver();
  await question.getByRole('button', { name: 'Start over' }).click();
  await window.getByRole('button', { name: 'Other ways to start' }).waitFor();
  const [aside, ...more] = setAside();
  expect(more).toEqual([]);
  expect(kept(aside).state).toEqual(before.state);
  await window.getByText('Locked data was set aside').waitFor();
  await picture(app, 'keychain-begun-anew');
  for (const { id } of before.state.profiles) expect(existsSync(join(userData, 'profiles', id))).toBe(true);

  await handsAt(window).begin('Restore');
  await window.getByRole('button', { name: 'Continue' }).click();
  await drop(window, 'Drop the backup here', backup);
  await givePassphrase(app, passphrase);
  await window.getByRole('navigation').waitFor({ timeout: 120_000 });
  const found = await until(
    'the datasets',
    () => ask(window, 'dataset.list', {}),
    (list) => list.total === datasets.length,
  );
  expect(found.items.map(({ datasetId }) => datasetId)).toEqual(datasets);
  await picture(app, 'keychain-restored');
  await running.close();

  // After "Start over", the app made a new key. That key is in the keychain now, and the next start finds it.
  running = await launch({ userData });
  await running.window.getByRole('button', { name: 'Unlock' }).click();
  await running.window.getByRole('navigation').waitFor();
  expect(kept(aside).state).toEqual(before.state);
  await running.close();
});

test('after a keychain reset, a backup opens the data that is on this computer', async () => {
  const { profiles } = kept().state;
  expect(resetKeyring()).toBeGreaterThan(0);
  running = await launch({ userData });
  const { app, window } = running;
  await window.getByRole('button', { name: 'Unlock' }).click();
  await window.getByRole('button', { name: 'Use your 24 words or a backup' }).click();
  await window.getByText('A backup and its passphrase').click();
  await willChoose(app, backup);
  await window.getByRole('button', { name: 'Choose the backup' }).click();
  await givePassphrase(app, passphrase);
  await window.getByRole('navigation').waitFor({ timeout: 120_000 });
  expect(kept().state).toMatchObject({ keychain: { mode: 'keychain' }, profiles });
});

/** Opens the data folder of the released app ffa6960, without its network. released-homes.test.ts ends the trades of this profile. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { unpack } from '../kit/archive.ts';
import { launch, newFolder, picture } from './app.ts';
import { ask } from './bridge.ts';
import { handsAt } from './hands.ts';
import { givePassphrase } from './secret-window.ts';
import { willSaveTo } from './system-dialogs.ts';

test('the app unlocks a released profile, encrypts and shows its dataset, and saves its purchase', async () => {
  const folder = newFolder();
  const { offers } = await unpack<{ offers: { paidByApp: string } }>('homes-ffa6960.tar.zst', folder);
  const { app, window, close } = await launch({ userData: join(folder, 'app'), keyring: 'none' });
  onTestFinished(close);
  window.setDefaultTimeout(120_000);
  const { open, press } = handsAt(window);
  await press('Unlock');
  await givePassphrase(app, 'released-fixture-passphrase');
  await window.getByRole('heading', { name: 'Hello, Bea' }).waitFor();
  await open('My data');
  await window.getByRole('row', { name: /Pump 7/ }).waitFor();
  const [dataset] = (await ask(window, 'dataset.list', {})).items;
  const place = { kind: 'own', datasetId: dataset?.datasetId ?? '' } as const;
  expect((await ask(window, 'table.rows', { place, offset: 0, count: 1 })).rows).toHaveLength(1);
  await willSaveTo(app, join(folder, 'copy.csv'));
  await ask(window, 'received.save', { offerId: offers.paidByApp });
  expect(readFileSync(join(folder, 'copy.csv'), 'utf8')).toBe(readFileSync(join(folder, 'paid.csv'), 'utf8'));
  await press('Show tasks');
  await window.getByText('Encrypt stored data').first().waitFor();
  await picture(app, 'encrypted-profile');
});

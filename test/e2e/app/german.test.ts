/** Tests that messages from core/ and from Electron's main process appear in German as soon as the language setting changes. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { alertOf } from '../kit/alert.ts';
import { launch, newFolder, picture, type RunningApp, startBare } from '../kit/app.ts';
import { ask, until } from '../kit/bridge.ts';
import { drop } from '../kit/drop.ts';
import { readMessageBoxes } from '../kit/message-boxes.ts';
import { answered, secretPage } from '../kit/secret-page.ts';
import { importFewRows, offered, record, requireFewRows } from '../kit/small-trade.ts';
import { hearShell } from '../kit/system-words.ts';

let running: RunningApp;
let shell: Awaited<ReturnType<typeof hearShell>>;
beforeAll(async () => {
  running = await launch();
  running.window.setDefaultTimeout(30_000);
  shell = await hearShell(running.app);
  await ask(running.window, 'app.settings', { language: 'de' });
  await running.window.locator('html[lang="de"]').waitFor({ state: 'attached' });
});
afterAll(() => running.close());

test('the menu and the tray use the language that is chosen in the settings', async () => {
  const { window } = running;
  expect(await shell.menu()).toEqual(['Datei', 'Bearbeiten', 'Ansicht', 'Gehe zu', 'Fenster', 'Hilfe']);
  expect(await shell.tray()).toEqual(['Vouchsafe öffnen', 'Jetzt sperren', 'Beenden']);
  await ask(window, 'app.settings', { language: 'en' });
  expect(await shell.menu()).toEqual(['File', 'Edit', 'View', 'Go', 'Window', 'Help']);
  expect(await shell.tray()).toEqual(['Open Vouchsafe', 'Lock now', 'Quit']);
  await ask(window, 'app.settings', { language: 'de' });
});

test('an invalid link shows a German error', async () => {
  const boxes = await readMessageBoxes(running.app);
  expect(await startBare(running.userData, { words: ['vouchsafe://wallet/1'] }).ended).toBe(0);
  const [message] = await until('a box', boxes, (texts) => texts.length > 0, 30_000);
  expect(message).toMatch(/^Vouchsafe erkennt diesen Link nicht\.\n.*es wurde nichts geändert\. Bitten Sie den Absender/);
});

test('the passphrase window shows its question and its errors in German', async () => {
  const { app, window } = running;
  await window.getByRole('button', { name: /^Mit Beispieldaten/ }).click();
  await window.getByText('Der Schlüsselbund und eine Passphrase').click();
  await window.getByRole('button', { name: 'Passphrase wählen' }).click();
  const page = await secretPage(app);
  const fill = async (passphrase: string) => {
    for (const field of await page.locator('input').all()) await field.fill(passphrase);
    await page.getByRole('button', { name: 'Diese Passphrase verwenden' }).click();
  };
  await fill('sieben7');
  await page.getByRole('alert').filter({ hasText: 'Die Passphrase hat 7 Zeichen. Mindestens 8 sind nötig.' }).waitFor();
  await answered(page, () => fill('acht genügen'));
});

test('errors and notices are German', async () => {
  const { app, window } = running;
  await window.getByRole('button', { name: 'Einrichten' }).click();
  await window.getByRole('heading', { name: 'Hallo, Ada' }).waitFor({ timeout: 250_000 });
  const { profiles } = await ask(window, 'app.get', {});
  const [owner = '', consumer = ''] = ['Ada', 'Carl'].map((person) => profiles.find(({ name }) => name === person)?.id);
  await window.evaluate(() => {
    location.hash = '/datasets/import';
  });
  const empty = join(newFolder(), 'leer.csv');
  writeFileSync(empty, '');
  await drop(window, 'Dateien oder einen Ordner hierher ziehen', empty);
  expect(await alertOf(window, 'FILE_EMPTY')).toBe(
    'Die Datei leer.csv ist leer. Es wurde nichts daraus gelesen und nichts geändert. Wählen Sie eine Datei, die Daten enthält.',
  );
  await picture(app, 'german-error');

  await ask(window, 'profile.switch', { profileId: consumer });
  const requestId = await requireFewRows(window);
  await ask(window, 'profile.switch', { profileId: owner });
  const datasetId = await importFewRows(running, 'Wenige Zeilen');
  await record(window, datasetId);
  const { offerId } = await ask(window, 'offer.make', { requestId, datasetId, columns: null });
  await offered(window, offerId);
  const notices = await until(
    'the notice of the offer',
    shell.notices,
    (message) => message.some((text) => text.startsWith('Ein Angebot')),
    120_000,
  );
  // Check only the last notification, because Ada may have been notified of the request earlier.
  expect(notices.slice(-1)).toEqual([
    'Ein Angebot ist eingegangen: Die Daten erfüllen Ihre Anfrage: Der Nachweis wurde geprüft. Sie können sie kaufen.',
  ]);

  await shell.followNotice();
  // The notification opens the offer in the buyer's profile.
  await window.getByRole('button', { name: 'Kaufen' }).waitFor();
  expect((await ask(window, 'app.get', {})).activeProfile).toBe(consumer);
  await picture(app, 'german-offer');
});

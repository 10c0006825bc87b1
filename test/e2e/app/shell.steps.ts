/**
 * Tests what the main process shows outside the page: the menu, the tray, message boxes and the secret window's errors.
 * All of it appears in German as soon as the language setting changes. The tests run in order, and need no network.
 */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, test } from 'vitest';
import { alertOf } from '../kit/alert.ts';
import { launch, newFolder, picture, startBare } from '../kit/app.ts';
import { ask, until } from '../kit/bridge.ts';
import { drop } from '../kit/drop.ts';
import { continueWith, running } from '../kit/journey.ts';
import { readMessageBoxes } from '../kit/message-boxes.ts';
import { answered, secretPage } from '../kit/secret-page.ts';
import { hearShell } from '../kit/system-words.ts';

let shell: Awaited<ReturnType<typeof hearShell>>;
beforeAll(async () => {
  shell = await hearShell(running.app);
  await ask(running.window, 'app.settings', { language: 'de' });
  await running.window.locator('html[lang="de"]').waitFor({ state: 'attached' });
});

/** Chooses an entry of the Help menu, and waits until the manual shows this heading. */
async function opensHelp(label: string, heading: string): Promise<void> {
  const { app, window } = running;
  await app.evaluate(({ Menu }, text) => {
    const entries = Menu.getApplicationMenu()?.items.at(-1)?.submenu?.items ?? [];
    entries.find((entry) => entry.label === text)?.click();
  }, label);
  await window.getByRole('dialog').getByRole('heading', { name: heading, exact: true }).and(window.locator(':focus')).waitFor();
  await window.keyboard.press('Escape');
  await window.getByRole('dialog').waitFor({ state: 'detached' });
}

test('the menu and the tray use the language that is chosen in the settings', async () => {
  const { window } = running;
  expect(await shell.menu()).toEqual(['Datei', 'Bearbeiten', 'Ansicht', 'Gehe zu', 'Fenster', 'Hilfe']);
  expect(await shell.tray()).toEqual(['Vouchsafe öffnen', 'Jetzt sperren', 'Beenden']);
  await ask(window, 'app.settings', { language: 'en' });
  expect(await shell.menu()).toEqual(['File', 'Edit', 'View', 'Go', 'Window', 'Help']);
  expect(await shell.tray()).toEqual(['Open Vouchsafe', 'Lock now', 'Quit']);
  await ask(window, 'app.settings', { language: 'de' });
});

test('the Help menu opens the manual on the first screen', async () => {
  await ask(running.window, 'app.settings', { language: 'en' });
  await opensHelp('Sell data', 'Sell data');
  await opensHelp('Manual', 'Start');
  await ask(running.window, 'app.settings', { language: 'de' });
});

test('an invalid link shows a German error', async () => {
  const boxes = await readMessageBoxes(running.app);
  expect(await startBare(running.userData, { words: ['vouchsafe://wallet/1'] }).ended).toBe(0);
  const [message] = await until('a box', boxes, (texts) => texts.length > 0, 30_000);
  expect(message).toMatch(/^Vouchsafe erkennt diesen Link nicht\.\n.*es wurde nichts geändert\. Bitten Sie den Absender/);
});

test('the passphrase window shows its question and its errors in German', async () => {
  const { app, window } = running;
  await window.getByRole('button', { name: /^Mit eigenen Dateien/ }).click();
  await window.getByText('Meine Schlüssel auch mit einer Passphrase schützen').click();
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

test("the main process's errors are German in the window", async () => {
  const { app, window } = running;
  await window.getByRole('button', { name: 'Zurück' }).click();
  await window.getByRole('button', { name: 'Anders beginnen' }).click();
  await window.getByRole('menuitem', { name: 'Wiederherstellen' }).click();
  const empty = join(newFolder(), 'leer.csv');
  writeFileSync(empty, '');
  await drop(window, 'Legen Sie die Sicherung hier ab', empty);
  expect(await alertOf(window, 'FILE_EMPTY')).toBe(
    'Die Datei leer.csv ist leer. Es wurde nichts daraus gelesen und nichts geändert. Wählen Sie eine Datei, die Daten enthält.',
  );
  await picture(app, 'german-error');
});

test('the Help menu opens the manual while the app is locked', async () => {
  // With a passphrase, the lock screen would open its prompt over the manual.
  await running.close();
  continueWith(await launch());
  await ask(running.window, 'lock.begin', { withPassphrase: false });
  await ask(running.window, 'lock.lock', {});
  await running.window.getByRole('button', { name: 'Unlock' }).waitFor();
  await opensHelp('Back up and restore', 'Back up and restore');
});

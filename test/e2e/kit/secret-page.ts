/** Reads and answers the prompts in the secret window. That is the app's separate window for passphrases and recovery phrases. */
import { type ElectronApplication, expect, type Page } from '@playwright/test';
import { ask, until } from './bridge.ts';

/** Waits for the secret window. */
export async function secretPage(app: ElectronApplication): Promise<Page> {
  const open = () => app.windows().find((page) => page.url().endsWith('/secret.html'));
  await until(
    'the secret window',
    async () => open() !== undefined,
    (isOpen) => isOpen,
    180_000,
  );
  const page = open() as Page;
  await page.getByRole('heading').waitFor();
  return page;
}

/** Enters a new passphrase. Returns the window's explanation of why the passphrase is needed. */
export async function choosePassphrase(app: ElectronApplication, passphrase: string): Promise<string> {
  const page = await secretPage(app);
  const text = (await page.getByRole('main').textContent()) ?? '';
  await page.getByLabel('Passphrase', { exact: true }).fill(passphrase);
  await page.getByLabel('The same once more').fill(passphrase);
  await answered(page, () => page.getByRole('button', { name: 'Use this passphrase' }).click());
  return text;
}

/** Types the app's passphrase or a backup's passphrase into the secret window. */
export async function typePassphrase(page: Page, passphrase: string): Promise<void> {
  await page.getByLabel('Passphrase', { exact: true }).fill(passphrase);
  await page.keyboard.press('Enter');
}

/** Reads a new recovery phrase from the secret window, and types the words that the window asks for. */
export async function confirmNewPhrase(app: ElectronApplication): Promise<string> {
  const page = await secretPage(app);
  const words = await page
    .getByRole('listitem')
    .evaluateAll((items) => items.map((item) => item.textContent?.replace(/^\d+/, '').trim() ?? ''));
  expect(words).toHaveLength(24);
  await page.getByRole('button', { name: 'I have written them down' }).click();
  const fields = page.getByRole('textbox');
  await fields.first().waitFor();
  for (const field of await fields.all()) {
    const label = (await field.evaluate((input) => (input as HTMLInputElement).labels?.[0]?.textContent)) ?? '';
    const index = Number(/\d+/.exec(label)?.[0]);
    await field.fill(words[index - 1] as string);
  }
  await answered(page, () => page.getByRole('button', { name: 'Confirm' }).click());
  return words.join(' ');
}

/** Reads the recovery phrase of the active profile. */
export async function shownPhrase(app: ElectronApplication, window: Page): Promise<string> {
  const showing = ask(window, 'profile.showPhrase', {});
  const page = await secretPage(app);
  const words = await page.getByRole('listitem').allTextContents();
  await answered(page, () => page.getByRole('button', { name: 'Close' }).last().click());
  await showing;
  return words.map((word) => word.replace(/^\d+/, '').trim()).join(' ');
}

/** Types a recovery phrase word by word, like a user who copies it from paper. */
export async function enterPhrase(app: ElectronApplication, phrase: string): Promise<void> {
  const page = await secretPage(app);
  await page.getByRole('textbox').first().focus();
  await page.keyboard.type(`${phrase} `);
  await answered(page, () => page.getByRole('button', { name: 'Restore' }).click());
}

/** Calls `respond` to answer the prompt in the secret window, and waits until that window has closed. */
export async function answered(page: Page, respond: () => Promise<unknown>): Promise<void> {
  const closed = page.waitForEvent('close');
  await respond().catch((error: unknown) => {
    // The window can close between the press of a key and its release.
    if (!String(error).includes('has been closed')) throw error;
  });
  await closed;
}

/** Enters a passphrase in the secret window. That is the app's separate window for passphrases and recovery phrases. */
import type { ElectronApplication } from '@playwright/test';
import { answered, secretPage } from './secret-page.ts';

/** Types a passphrase into every field of the secret window, and presses the window's last button. */
export async function givePassphrase(app: ElectronApplication, passphrase: string): Promise<void> {
  const page = await secretPage(app);
  const fields = page.locator('input');
  await fields.first().waitFor();
  for (let at = 0; at < (await fields.count()); at++) await fields.nth(at).fill(passphrase);
  await answered(page, () => page.getByRole('button').last().click());
}

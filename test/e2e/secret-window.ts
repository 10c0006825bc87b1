/** Enters a passphrase in the secret window. That is the app's separate window for passphrases and recovery phrases. */
import type { ElectronApplication, Page } from '@playwright/test';

/** Waits for the secret window. */
async function secretWindow(app: ElectronApplication): Promise<Page> {
  const isSecret = (page: Page) => page.url().includes('/secret.html');
  for (;;) {
    const open = app.windows().find((page) => !page.isClosed() && isSecret(page));
    if (open !== undefined) return open;
    await app.waitForEvent('window', { timeout: 180_000 });
    await new Promise((resolve) => setTimeout(resolve, 100));
  }
}

/** Types a passphrase into every field of the secret window, and presses the window's last button. */
export async function givePassphrase(app: ElectronApplication, passphrase: string): Promise<void> {
  const page = await secretWindow(app);
  const fields = page.locator('input');
  await fields.first().waitFor();
  for (let at = 0; at < (await fields.count()); at++) await fields.nth(at).fill(passphrase);
  const closed = page.waitForEvent('close');
  await page.getByRole('button').last().click();
  await closed;
}

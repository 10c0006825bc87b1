/** Checks the layout and the accessibility of the separate window that asks for passphrases and recovery phrases. */
import type { Page } from '@playwright/test';
import { expect, test } from 'vitest';
import type { SecretPurpose } from '../../../electron/ipc-contract.ts';
import { type Screen, show } from '../kit/recorded.ts';
import { typePassphrase } from '../kit/secret-page.ts';
import { checkSecret } from '../kit/window-checks.ts';

/** The longest words of a recovery phrase have eight letters. */
const phrase = Array(6).fill('mushroom document wisdom zoo').join(' ');

async function check(screen: Screen, name: string, page: Page): Promise<void> {
  expect.soft(await checkSecret(screen, `secret-${name}`, page)).toEqual([]);
}

test.each(['en', 'de'] as const)('the questions of the settings: %s', async (language) => {
  const screen = await show('/settings', { language });
  const purposes: SecretPurpose[] = [
    { kind: 'show-phrase', phrase },
    { kind: 'rehearse-phrase' },
    { kind: 'new-passphrase', reason: 'wanted' },
    { kind: 'backup-passphrase', fresh: true },
  ];
  for (const purpose of purposes) await check(screen, `${purpose.kind}-${language}`, await screen.openSecret(purpose));
});

test('the passphrase to unlock, and a wrong one', async () => {
  const screen = await show('/settings');
  const page = await screen.openSecret({ kind: 'unlock', offersRecovery: true }, 'This is not the passphrase.');
  await check(screen, 'unlock', page);
  await typePassphrase(page, 'not this one');
  await page.getByRole('alert').filter({ hasText: 'This is not the passphrase.' }).waitFor();
  await check(screen, 'unlock-wrong', page);
});

test('a new recovery phrase, its confirmation, and the form to enter one', async () => {
  const screen = await show('/settings');
  const page = await screen.openSecret({ kind: 'new-phrase', phrase, confirm: [2, 11, 23] });
  await check(screen, 'new-phrase', page);
  await page.getByRole('button', { name: 'I have written them down' }).click();
  await page.getByRole('heading', { name: 'Three of your words' }).waitFor();
  await check(screen, 'confirm-phrase', page);
  await page.getByRole('button', { name: 'Show the words again' }).click();
  await page.getByRole('listitem').nth(23).waitFor();
  await check(screen, 'enter-phrase', await screen.openSecret({ kind: 'enter-phrase' }));
});

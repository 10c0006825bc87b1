/** Shared steps for tests with several installations of the app on one machine. */
import { join } from 'node:path';
import { expect } from 'vitest';
import { launch, newFolder, type RunningApp } from './app.ts';
import { ask } from './bridge.ts';
import { handsAt } from './hands.ts';
import { choosePassphrase, confirmNewPhrase } from './secret-page.ts';
import { givePassphrase } from './secret-window.ts';
import { chooseFile, willSaveTo } from './system-dialogs.ts';
import { checkWindow } from './window-checks.ts';

const passphrase = 'seven pumps hum in the valley tonight';
export const patience = { timeout: 280_000, interval: 1_000 };

/** Starts an empty installation that protects its keys with the system's keychain. */
export async function start(): Promise<RunningApp> {
  const running = await launch();
  running.window.setDefaultTimeout(120_000);
  await ask(running.window, 'lock.begin', { withPassphrase: false });
  return running;
}

export function says({ window }: RunningApp, text: string | RegExp, timeout = patience.timeout): Promise<void> {
  return window.getByText(text, { exact: true }).first().waitFor({ timeout });
}

export async function expectGoodLayout(running: RunningApp, name: string): Promise<void> {
  expect.soft(await checkWindow(running, name)).toEqual([]);
}

export async function setUpProfile(running: RunningApp, name: string, company: string): Promise<void> {
  const { type, press } = handsAt(running.window);
  await type({ 'Name on this computer': name, 'Your real name': company, 'How to reach you': `${name.toLowerCase()}@example.org` });
  await press('Set up the profile');
  await confirmNewPhrase(running.app);
  await says(running, `Hello, ${name}`);
}

/** Starts a company's node, or only its authority, from the welcome screen, and returns its address. */
export async function runAuthority({ window }: RunningApp, company: string, host: string, { asNode = true } = {}): Promise<string> {
  const { type, press } = handsAt(window);
  await press('Run an authority for your company');
  await type({ 'Name of your company': company, 'Name or address of this computer': host });
  if (!asNode) {
    await window.getByText('More options').click();
    await window.getByText('Run only the authority').click();
  }
  await press('Start the authority');
  return window.getByText(/^https?:\S+#[0-9a-f]{32}$/).innerText();
}

/** Checks that the waiting proposal contains the text `words`, and approves it. Exactly one proposal must be waiting. */
export async function approveProposal({ window }: RunningApp, text: string | RegExp): Promise<void> {
  const { open, agree } = handsAt(window);
  await open('Authorities');
  await window.locator('section', { hasText: text }).getByRole('button', { name: 'Approve', exact: true }).click();
  await window.getByRole('dialog').getByText(text).waitFor();
  await agree('Approve');
  await window.getByRole('dialog').waitFor({ state: 'detached' });
}

/** Saves a company's backup and returns its path. */
export async function backedUp(company: RunningApp): Promise<string> {
  const backup = join(newFolder(), 'company.vouchsafe-backup');
  await handsAt(company.window).open('Overview');
  await willSaveTo(company.app, backup);
  await handsAt(company.window).press('Back up network…');
  await choosePassphrase(company.app, passphrase);
  await says(company, /^The last backup is from/);
  return backup;
}

/** Saves a company's backup, quits its app, and restores the backup in a new installation. */
export async function moved(company: RunningApp): Promise<RunningApp> {
  const backup = await backedUp(company);
  await company.close();
  const next = await start();
  const { token } = await chooseFile(next.app, next.window, 'backup', backup);
  await Promise.all([ask(next.window, 'backup.restore', { file: token }), givePassphrase(next.app, passphrase)]);
  return next;
}

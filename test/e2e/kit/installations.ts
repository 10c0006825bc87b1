/** Shared steps for tests with several installations of the app on one machine. */
import { join } from 'node:path';
import { expect } from 'vitest';
import { launch, newFolder, type RunningApp } from './app.ts';
import { ask } from './bridge.ts';
import { handsAt } from './hands.ts';
import { choosePassphrase, confirmNewPhrase } from './secret-page.ts';
import { givePassphrase } from './secret-window.ts';
import { chooseFile, willChoose, willSaveTo } from './system-dialogs.ts';
import { checkWindow } from './window-checks.ts';

const passphrase = 'seven pumps hum in the valley tonight';
export const patience = { timeout: 280_000, interval: 1_000 };

/** Starts the app, with a timeout that is long enough for a step in a network. */
export async function startApp(options: Parameters<typeof launch>[0] = {}): Promise<RunningApp> {
  const running = await launch(options);
  running.window.setDefaultTimeout(120_000);
  return running;
}

/** Starts an empty installation that protects its keys with the system's keychain. */
export async function start(): Promise<RunningApp> {
  const running = await startApp();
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
  await handsAt(window).begin('Run an authority for your company');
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

export const networkOf = async ({ window }: RunningApp) => ({ networkId: (await ask(window, 'app.get', {})).networks[0]?.id ?? '' });

/** Changes a lone node's address. */
export async function moveTo(running: RunningApp, host: string): Promise<void> {
  const { open, press, type, agree } = handsAt(running.window);
  await open('Overview');
  await press('Change the address');
  await type({ 'New name or address of this computer': host });
  await expectGoodLayout(running, 'host-move');
  await agree('Make the change');
  await says(running, 'The change has started.');
  await listedAt(running, host);
}

/** Waits until the network file lists the lone node at `host`. */
export async function listedAt(running: RunningApp, host: string): Promise<void> {
  const network = await networkOf(running);
  const status = () => ask(running.window, 'ownNetwork.status', network).catch(String);
  const companies = [{ url: expect.stringContaining(host) }];
  // A move to one port takes minutes on a busy computer.
  await expect.poll(status, { ...patience, timeout: 600_000 }).toMatchObject({ membership: 'listed', changes: [], companies });
}

/** Starts a fresh installation, chooses "Run a validator", and accepts the file of the operator's network. */
export async function beginValidator(operator: RunningApp): Promise<RunningApp> {
  const file = join(newFolder(), 'network.json');
  await willSaveTo(operator.app, file);
  await ask(operator.window, 'ownNetwork.saveFile', await networkOf(operator));
  const running = await startApp();
  await willChoose(running.app, file);
  await handsAt(running.window).begin('Run a validator');
  for (const name of ['Continue', 'Choose a file', 'Join this network']) await handsAt(running.window).press(name);
  return running;
}

/** Opens a link or a file as the system does. */
export async function openOutside({ app }: RunningApp, argument: string): Promise<void> {
  await app.evaluate(({ app: main }, argv) => main.emit('second-instance', {}, argv, '/'), ['vouchsafe', argument]);
}

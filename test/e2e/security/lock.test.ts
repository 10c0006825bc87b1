/**
 * Interrupts the app's work, first with the lock and then by killing its processes. Both need real proofs, so they share one sample.
 * While the app is locked, the tests check its screen, IPC calls and processes.
 */

import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { ChannelName } from '../../../electron/ipc-contract.ts';
import type { ServiceKind } from '../../../electron/views.ts';
import { windowCalls } from '../../kit/window-calls.ts';
import { launch, picture } from '../kit/app.ts';
import { killService, pidsOf } from '../kit/app-processes.ts';
import { ask, until } from '../kit/bridge.ts';
import { continueWith, running, steps } from '../kit/journey.ts';
import { sampleOf } from '../kit/sample-trade.ts';
import { answered, choosePassphrase, secretPage, typePassphrase } from '../kit/secret-page.ts';
import { buy, importFewRows, offered, record, requireFewRows } from '../kit/small-trade.ts';
import { passphrase } from './passphrase.ts';

/** The kinds of processes that hold a user's keys or data. */
const personal: readonly ServiceKind[] = ['vault', 'delegate', 'operator', 'data', 'prover'];
/** Names that are visible only while the app is unlocked. */
const names = ['Ada', 'Carl', 'Machine temperature', 'Sample network', 'few-rows.csv', 'Secret rows'];

let consumer: string;
let owner: string;

beforeAll(async () => {
  // A quick proof could end before a test has seen it.
  continueWith(await launch({ realProofs: true }), 120_000);
  const { app, window } = running;
  await window.getByRole('button', { name: /^Start with my own files/ }).click();
  await window.getByText('Also protect my keys with a passphrase').click();
  await window.getByRole('button', { name: 'Choose a passphrase' }).click();
  expect(await choosePassphrase(app, passphrase)).toContain('to unlock Vouchsafe');
  await window.getByRole('button', { name: 'Back' }).click();
  await window.getByRole('button', { name: /^Try with sample data/ }).click();
  await window.getByRole('button', { name: 'Set it up' }).click();
  await window.getByRole('heading', { name: 'Hello, Ada' }).waitFor({ timeout: 250_000 });
  ({ owner, consumer } = sampleOf(await ask(window, 'app.get', {})));
});
afterAll(() => running.close());

describe('the lock', () => {
  let requestId: string;

  const lockedScreen = () => running.window.getByRole('heading', { name: 'Vouchsafe is locked' });
  /** Waits until the app is locked and all processes with user data have exited. */
  async function locked(): Promise<void> {
    await lockedScreen().waitFor({ timeout: 120_000 });
    await until(
      'the end of the processes that hold keys',
      async () => (await Promise.all(personal.map((kind) => pidsOf(running.app, kind)))).flat(),
      (pids) => pids.length === 0,
      120_000,
    );
  }
  async function unlock(): Promise<void> {
    const { app, window } = running;
    await window.getByRole('button', { name: 'Unlock' }).click();
    const page = await secretPage(app);
    await answered(page, () => typePassphrase(page, passphrase));
    await lockedScreen().waitFor({ state: 'detached' });
    await window.getByRole('navigation').first().waitFor();
  }

  test('the lock button locks the app, and the locked app hides user data and refuses IPC calls', async () => {
    const { app, window } = running;
    await window.getByRole('navigation').getByRole('link', { name: 'My data', exact: true }).click();
    await window.getByRole('row', { name: /Machine temperature/ }).waitFor();
    await window.getByRole('button', { name: 'Lock now' }).click();
    await locked();
    await picture(app, 'locked');
    const text = await window.evaluate(() => `${document.title} ${document.body.textContent}`);
    expect(names.filter((name) => text.includes(name))).toEqual([]);

    for (const [channel, [, request]] of Object.entries(windowCalls)) {
      const response = ask(window, channel as ChannelName, request as never);
      await expect(response, channel).rejects.toThrow('LOCKED');
    }
    // Check that the refused calls did not start a process.
    await locked();
    const rest = [
      await ask(window, 'app.tasks', {}),
      await ask(window, 'app.logs', { service: null }),
      await ask(window, 'app.services', {}),
    ];
    expect(names.filter((name) => JSON.stringify(rest).includes(name))).toEqual([]);
  });

  test('the local network keeps running while the app is locked, and a crashed service restarts after the unlock', async () => {
    const { app, window } = running;
    const networks = await ask(window, 'app.get', {});
    expect(networks.networks).toMatchObject([{ state: 'running' }]);
    expect(await blockNumber(running.userData)).toBeGreaterThan(0);
    await killService(app, 'pkg');
    const failing = await until(
      'the state of the PKG',
      () => ask(window, 'app.services', {}),
      (services) => services.some(({ kind, state }) => kind === 'pkg' && state === 'failing'),
      30_000,
    );
    expect(failing.find(({ kind }) => kind === 'pkg')?.error?.code).toBe('LOCKED');
    expect(await blockNumber(running.userData)).toBeGreaterThan(0);
  });

  test('each wrong passphrase shows an error, and the correct passphrase still unlocks', async () => {
    const { app, window } = running;
    await window.getByRole('button', { name: 'Unlock' }).click();
    const page = await secretPage(app);
    for (const [wrong, words] of [
      ['wrong horse battery', 'This is not the passphrase.'],
      ['Correct horse battery', 'Check capital letters'],
      ['correct horse', 'try again'],
      ['correct horse batter', 'increases the waiting time'],
    ] as const) {
      await typePassphrase(page, wrong);
      const problem = page.getByRole('alert').filter({ hasText: words });
      await problem.waitFor();
      expect(await problem.textContent(), 'what was typed is not repeated').not.toContain(wrong);
    }
    await picture(app, 'unlock-wrong');
    expect(await lockedScreen().isVisible()).toBe(true);
    await answered(page, () => typePassphrase(page, passphrase));
    // After the unlock, the app shows the previous screen again, with its content.
    await window.getByRole('row', { name: /Machine temperature/ }).waitFor();
    await until(
      'the PKG',
      () => ask(window, 'app.services', {}),
      (services) => services.every(({ state }) => state === 'running'),
      60_000,
    );
  });

  test('the tray menu locks the app', async () => {
    await pressInTray('Lock now');
    await locked();
    await unlock();
  });

  test.each(['suspend', 'lock-screen'] as const)(
    'the system’s %s event locks the app, even while the passphrase window is open',
    async (event) => {
      const { app, window } = running;
      await window.evaluate(() => {
        location.hash = '/settings';
      });
      const change = ask(window, 'lock.changePassphrase', {});
      const question = await secretPage(app);
      const closed = question.waitForEvent('close');
      await app.evaluate(({ powerMonitor }, name) => powerMonitor.emit(name), event);
      await closed;
      expect(await change).toEqual({ changed: false });
      await locked();
      await unlock();
    },
  );

  test('the app locks after the configured idle time', async () => {
    const { window } = running;
    // The tests run on a virtual desktop that gets no input. So the system really is idle, and the app locks itself.
    await ask(window, 'app.settings', { autoLockMinutes: 1 });
    await locked();
    await ask(window, 'app.settings', { autoLockMinutes: 0 });
    await unlock();
  });

  test('locking interrupts a proof, unlocking resumes it, and the trade completes', async () => {
    const { window } = running;
    await ask(window, 'profile.switch', { profileId: consumer });
    requestId = await requireFewRows(window);
    await ask(window, 'profile.switch', { profileId: owner });
    const datasetId = await importFewRows(running, 'Secret rows');
    await record(window, datasetId);
    const interrupted = ask(window, 'offer.make', { requestId, datasetId, columns: null }).then(
      () => 'made',
      () => 'interrupted',
    );
    await until(
      'the proof',
      () => ask(window, 'app.tasks', {}),
      (tasks) => tasks.some(({ kind, progress }) => kind === 'offer.make' && progress?.step === 'prove'),
    );
    await window.getByRole('button', { name: 'Lock now' }).click();
    await locked();
    expect(await interrupted).toBe('interrupted');
    expect(await ask(window, 'app.tasks', {})).toEqual([]);
    await unlock();
    const [offer] = await until(
      'the offer',
      async () => (await ask(window, 'offer.list', {})).items,
      (offers) => offers.length === 1,
    );
    const offerId = offer?.offerId ?? '';
    await offered(window, offerId);
    await buy(window, consumer, offerId);
    // The interrupted task must not stay listed as running.
    await until(
      'the end of every task',
      () => ask(window, 'app.tasks', {}),
      (tasks) => tasks.every(({ endedAtMs }) => endedAtMs !== null),
    );
  });

  test('the app keeps proving readings while it is locked, and the processes with user data exit after the last proof', async () => {
    const { app, window, userData } = running;
    await ask(window, 'profile.switch', { profileId: owner });
    const datasetId = await importFewRows(running, 'Many rows', 20_000);
    const offering = ask(window, 'offer.make', { requestId, datasetId, columns: null }).then(
      () => 'made',
      () => 'interrupted',
    );
    const folder = join(userData, 'profiles', owner, 'datasets', datasetId.slice(2), 'readings');
    const proofs = () => (existsSync(folder) ? readdirSync(folder).filter((name) => name.endsWith('.json')).length : 0);
    await until(
      'the first proof',
      async () => proofs(),
      (count) => count > 0,
    );
    await window.getByRole('button', { name: 'Lock now' }).click();
    expect(await offering).toBe('interrupted');
    await until(
      'the end of the vaults',
      () => pidsOf(app, 'vault'),
      (pids) => pids.length === 0,
    );
    await locked();
    // The requested column has seven segments, with one proof each. The request has no condition on the time column.
    expect(proofs()).toBe(7);
    await unlock();
    await offered(window, (await ask(window, 'offer.list', { datasetId })).items[0]?.offerId ?? '');
  });

  /** Calls the handler of a tray menu item directly, because a test cannot click the system's tray. */
  async function pressInTray(label: string): Promise<void> {
    const { app, window } = running;
    await app.evaluate(({ Menu }) => {
      const build = Menu.buildFromTemplate;
      Menu.buildFromTemplate = (template) => {
        const menu = build.call(Menu, template);
        Reflect.set(globalThis, 'trayMenu', menu);
        return menu;
      };
    });
    // Changing any setting rebuilds the tray menu.
    await ask(window, 'app.settings', { theme: 'light' });
    await app.evaluate((_, text) => {
      const menu = Reflect.get(globalThis, 'trayMenu') as Electron.Menu;
      const item = menu.items.find((each) => each.label === text);
      if (item?.enabled !== true) throw new Error(`the tray has no ${text} to press`);
      item.click();
    }, label);
  }
});

steps('kill -9', () => import('./kills.steps.ts'));

/** Returns the local network's newest block number, over JSON-RPC. */
async function blockNumber(userData: string): Promise<number> {
  const folder = join(userData, 'networks');
  const [network] = readdirSync(folder);
  const file = join(folder, network as string, 'network.json');
  expect(existsSync(file)).toBe(true);
  const [url] = /http:\/\/127\.0\.0\.1:\d+/.exec(readFileSync(file, 'utf8')) ?? [];
  const response = await fetch(url as string, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ jsonrpc: '2.0', id: 1, method: 'eth_blockNumber', params: [] }),
  });
  return Number(((await response.json()) as { result: string }).result);
}

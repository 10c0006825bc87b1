/** Tests that cancelling the sample set-up leaves nothing behind, and that removing a network also removes its profiles. */
import { once } from 'node:events';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { launch, type RunningApp } from '../kit/app.ts';
import { ask, until } from '../kit/bridge.ts';
import { handsAt } from '../kit/hands.ts';
import { checkWindow } from '../kit/window-checks.ts';

/** The timeout for creating a network and two profiles on a busy machine. */
const PATIENCE_MS = 280_000;

let running: RunningApp;
beforeAll(async () => {
  running = await launch();
  running.window.setDefaultTimeout(PATIENCE_MS);
});
afterAll(() => running.close());

/** Asserts that no network or profile remains, in the app or on disk. */
async function expectNothingLeft(): Promise<void> {
  const { networks, profiles, activeProfile } = await ask(running.window, 'app.get', {});
  expect({ networks, profiles, activeProfile }).toEqual({ networks: [], profiles: [], activeProfile: null });
  // Wait for the folders to disappear. The app first removes a network or profile from its list, and deletes the folder afterwards.
  await until(
    'the deletion of the folders',
    async () => ['networks', 'profiles'].flatMap((folder) => readdirSync(join(running.userData, folder))),
    (left) => left.length === 0,
  );
}

test('the sample set-up cannot run twice at once, and leaves nothing behind if it is cancelled after creating a profile', async () => {
  const { window } = running;
  const { press, button } = handsAt(window);
  await window.getByRole('button', { name: /^Try with sample data/ }).click();
  await press('Continue');
  await press('Set it up');
  await until(
    'the first profile',
    () => ask(window, 'app.get', {}),
    ({ profiles }) => profiles.length > 0,
  );
  expect(await button('Back').isDisabled()).toBe(true);
  await press('Cancel');
  await button('Set it up').waitFor();
  await expectNothingLeft();
});

test('if the app is killed while the sample set-up creates profiles, the next start removes the leftovers', async () => {
  const { app, window, userData } = running;
  await handsAt(window).press('Set it up');
  await until(
    'the first profile',
    () => ask(window, 'app.get', {}),
    ({ profiles }) => profiles.length > 0,
  );
  const ended = once(app.process(), 'exit');
  app.process().kill('SIGKILL');
  await ended;
  running = await launch({ userData });
  running.window.setDefaultTimeout(PATIENCE_MS);
  await handsAt(running.window).press('Unlock');
  await running.window.getByRole('button', { name: /^Try with sample data/ }).waitFor();
  await expectNothingLeft();
  await running.window.getByRole('button', { name: /^Try with sample data/ }).click();
});

test('removing a network removes its profiles, and shows the first-start screen again', async () => {
  const { window } = running;
  const { press, become, pick, agree } = handsAt(window);
  await press('Set it up');
  await window.getByRole('heading', { name: 'Hello, Ada' }).waitFor();
  await become('Operator');
  await pick('Actions for this network', 'Stop');
  await agree('Stop');
  await pick('Actions for this network', 'Remove permanently');
  await window.getByText('These profiles and their data are removed too: Carl, Ada.').waitFor();
  expect(await checkWindow(running, 'ask-remove-network')).toEqual([]);
  await agree('Remove permanently');
  await window.getByRole('heading', { name: 'Welcome to Vouchsafe' }).waitFor();
  await expectNothingLeft();
});

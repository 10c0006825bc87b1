/** What was tried can be left again: a sample that is cancelled leaves nothing, and a network goes with the profiles on it. */
import { once } from 'node:events';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { launch, type RunningApp } from './app.ts';
import { ask, until } from './bridge.ts';
import { handsAt } from './hands.ts';
import { lookAt } from './look.ts';

/** What making a network and two people may take on a machine with much to do. */
const PATIENCE_MS = 280_000;

let running: RunningApp;
beforeAll(async () => {
  running = await launch();
  running.window.setDefaultTimeout(PATIENCE_MS);
});
afterAll(() => running.close());

/** Neither the app nor its folder knows of a network or a profile. */
async function expectNothingLeft(): Promise<void> {
  const { networks, profiles, activeProfile } = await ask(running.window, 'app.get', {});
  expect({ networks, profiles, activeProfile }).toEqual({ networks: [], profiles: [], activeProfile: null });
  // It is forgotten first, and its folder goes then.
  await until(
    'the end of the folders',
    async () => ['networks', 'profiles'].flatMap((folder) => readdirSync(join(running.userData, folder))),
    (left) => left.length === 0,
  );
}

test('a sample that is cancelled among its people leaves nothing, and cannot be begun twice at once', async () => {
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

test('a sample whose app is ended among its people leaves nothing at the next start', async () => {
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

test('a network is removed with the profiles on it, and the first start is back', async () => {
  const { window } = running;
  const { press, become, pick, agree } = handsAt(window);
  await press('Set it up');
  await window.getByRole('heading', { name: 'Hello, Ada' }).waitFor();
  await become('Operator');
  await pick('Actions for this network', 'Stop');
  await agree('Stop');
  await pick('Actions for this network', 'Remove it for good');
  await window.getByText('These profiles go with it, and their data: Carl, Ada.').waitFor();
  expect(await lookAt(running, 'ask-remove-network')).toEqual([]);
  await agree('Remove it for good');
  await window.getByRole('heading', { name: 'Vouch for data. Share it safely.' }).waitFor();
  await expectNothingLeft();
});

/**
 * Tests services that keep crashing, have damaged files or have a wrong clock. The window must report the problem while the rest of the
 * app keeps working. Once the cause is fixed, the service must recover with all its data.
 */
import { globSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { start as startValidator, type Validator } from '../../../core/network/validator/validator.ts';
import { jumpedDaysIn } from '../../../core/platform/hosting/clock-jumps.ts';
import { ClockWatch } from '../../../core/platform/system/clock-watch.ts';
import { systemClock } from '../../../core/platform/system/system-clock.ts';
import { alone } from '../../kit/ledger/local-proposer.ts';
import { alertOf } from '../kit/alert.ts';
import { picture } from '../kit/app.ts';
import { killAtEachStart } from '../kit/app-processes.ts';
import { ask, until } from '../kit/bridge.ts';
import { handsAt } from '../kit/hands.ts';
import { launchSample, type SampleApp } from '../kit/sample-app.ts';
import type { Sample } from '../kit/sample-trade.ts';
import { heightOf, rpcPortOf } from '../kit/validators.ts';
import { checkWindow } from '../kit/window-checks.ts';

let running: SampleApp;
let sample: Sample;
let network: string;
beforeAll(async () => {
  running = await launchSample({ separateGroups: true });
  running.window.setDefaultTimeout(30_000);
  sample = running.sample;
  network = (await ask(running.window, 'app.get', {})).networks[0]?.id ?? '';
});
afterAll(() => running.close());

const stateOf = async (id: string) => (await ask(running.window, 'app.services', {})).find((service) => service.id === id);
const open = (screen: string) => running.window.getByRole('navigation').getByRole('link', { name: screen, exact: true }).click();

test('after a jump of the clock, the app asks whether the date is right, and confirms it', async () => {
  const { window, userData } = running;
  const folder = join(userData, 'networks', network);
  // A storage node's last reading was a year ago, and it has just seen today's date.
  const home = join(folder, 'proxy-1');
  await new ClockWatch(home, { ...systemClock, nowMs: () => Date.now() - 365 * 86_400_000 }).confirm();
  await new ClockWatch(home, systemClock).save();

  const question = window.getByText('jumped ahead by about 365 days');
  await question.waitFor({ timeout: 120_000 });
  expect.soft(await checkWindow(running, 'clock-jumped')).toEqual([]);
  await handsAt(window).press('The date is right');
  await question.waitFor({ state: 'hidden', timeout: 120_000 });
  expect(await jumpedDaysIn(folder)).toBe(0);
});

describe('a service that crashes at each start', () => {
  test('the vault process of a profile is reported as failing after four crashes, and a button restarts it', async () => {
    const { window, app } = running;
    const id = `vault-${sample.owner}`;
    const before = await ask(window, 'dataset.list', {});
    const endKilling = await killAtEachStart(running, id);
    // The error appears at the top of every screen, even a screen with cached data. Calls from the window do not restart the vault.
    await open('My data');
    expect(await alertOf(window, 'SERVICE_FAILING')).toMatch(/ended 4 times.*Your saved data is safe.*Services and logs/s);
    await picture(app, 'service-failing');
    for (let question = 0; question < 5; question++) await expect(ask(window, 'dataset.list', {})).rejects.toThrow('SERVICE_FAILING');
    expect(await stateOf(id)).toMatchObject({ state: 'failing' });
    // Another profile works meanwhile.
    await ask(window, 'profile.switch', { profileId: sample.consumer });
    expect((await ask(window, 'network.status', {})).online).toBe(true);
    await expect(ask(window, 'profile.switch', { profileId: sample.owner })).rejects.toThrow('SERVICE_FAILING');
    await open('Settings');
    await window.getByRole('link', { name: 'Services and logs', exact: true }).click();
    await alertOf(window, 'SERVICE_FAILING');
    await picture(app, 'service-failing-settings');
    await window.getByRole('button', { name: 'Restart', exact: true }).click();
    await endKilling();
    await until(
      'the vault',
      () => stateOf(id),
      (service) => service?.state === 'running',
    );
    expect(await ask(window, 'dataset.list', {})).toEqual(before);
    await window.getByRole('alert').filter({ hasText: 'SERVICE_FAILING' }).first().waitFor({ state: 'detached' });
  });

  test('if the data process keeps crashing, the app shows a clear error, and other features keep working', async () => {
    const { window } = running;
    const endKilling = await killAtEachStart(running, 'data');
    const { token } = await ask(window, 'file.sample', {});
    await expect(ask(window, 'file.inspect', { file: token })).rejects.toThrow('SERVICE_FAILING');
    expect((await ask(window, 'network.status', {})).online).toBe(true);
    await window.getByRole('alert').filter({ hasText: 'SERVICE_FAILING' }).getByRole('button', { name: 'Try again' }).click();
    await endKilling();
    await until(
      'the process',
      () => stateOf('data'),
      (service) => service?.state === 'running',
    );
    expect((await ask(window, 'file.inspect', { file: token })).rows).toBeGreaterThan(20_000);
  });

  test('the network is shown as partly running while a proxy fails, and a button restarts the proxy', async () => {
    const { window } = running;
    const id = `proxy-${network}-1`;
    const endKilling = await killAtEachStart(running, id);
    await handsAt(window).become('Operator');
    await window.getByText('SERVICE_FAILING').first().waitFor();
    await window.getByText('If one more storage node fails, nobody can make an offer.').waitFor();
    await picture(running.app, 'proxy-failing');
    await window.getByRole('button', { name: 'Start all parts' }).click();
    await endKilling();
    await until(
      'the proxy',
      () => stateOf(id),
      (service) => service?.state === 'running',
    );
  });
});

describe('damaged files', () => {
  /** Corrupts bytes in the last two thirds of a file. Returns a function that restores the file. */
  function damage(path: string): () => void {
    const good = readFileSync(path);
    const bad = Buffer.from(good);
    for (let at = Math.floor(bad.length / 3); at < bad.length; at += 7) bad[at] = (bad[at] as number) ^ 0x5a;
    writeFileSync(path, bad);
    return () => writeFileSync(path, good);
  }

  test('if a ledger is damaged a second time, only its validator group stops, and restoring the files repairs that group', async () => {
    const { window, app } = running;
    const group = `validator-${network}-1`;
    // At a restart, LevelDB turns its log into a table.
    await ask(window, 'ownNetwork.stopGroup', { networkId: network, group: 0 });
    await ask(window, 'ownNetwork.startGroup', { networkId: network, group: 0 });
    await ask(window, 'ownNetwork.stop', { networkId: network });
    // The group shares one ledger, and would fall back to a spare that is not yet deleted.
    const home = join(running.userData, 'networks', network);
    const ledgers = globSync('validator-1-*/ledger', { cwd: home }).map((path) => join(home, path));
    // A validator replaces a damaged ledger automatically, but only once. It keeps the old ledger in the folder `ledger-damaged`. Create
    // that folder, so the validator treats the following damage as the second one.
    for (const ledger of ledgers) mkdirSync(`${ledger}-damaged`);
    // Damage every table, because the folder may hold tables that LevelDB no longer reads.
    const tables = ledgers
      .flatMap((ledger) => readdirSync(ledger).map((name) => join(ledger, name)))
      .filter((name) => name.endsWith('.ldb'));
    expect(tables).not.toEqual([]);
    const repairs = tables.map((path) => damage(path));
    await handsAt(window).become('Operator');
    await window.getByRole('button', { name: 'Start', exact: true }).click();
    // A group's process starts slowly on a busy machine.
    expect(await alertOf(window, 'LEDGER_STORE_CORRUPT', 300_000)).toMatch(/ledger|chain/);
    await picture(app, 'ledger-damaged');
    await until(
      'the other services',
      () => ask(window, 'app.services', {}),
      (services) => services.every(({ id, state }) => state === (id === group ? 'failing' : 'running')),
    );
    // Clients switch to another validator, and the three other groups keep committing transactions.
    const { pseudonyms } = await ask(window, 'identity.get', {});
    await ask(window, 'ownNetwork.fund', { networkId: network, address: pseudonyms[0]?.address ?? '', amount: '5' });
    const { online, blockNumber } = await ask(window, 'network.status', {});
    expect(online).toBe(true);
    for (const repair of repairs) repair();
    await window.getByRole('button', { name: 'Start all parts' }).click();
    await until(
      'the group',
      () => stateOf(group),
      (service) => service?.state === 'running',
    );
    await until(
      'the blocks that it missed',
      () => heightOf(running, network, 'validator-1-1'),
      (height) => height >= (blockNumber ?? Number.POSITIVE_INFINITY),
    );
  });

  test('a damaged identity file disables only its own profile, which works again once the file is restored', async () => {
    const { window, app } = running;
    const id = `vault-${sample.owner}`;
    await handsAt(window).become('Ada');
    await ask(window, 'lock.lock', {});
    const heal = damage(join(running.userData, 'profiles', sample.owner, 'identity.sealed'));
    await window.getByRole('button', { name: 'Unlock' }).click();
    await until(
      'the vault to give up',
      () => stateOf(id),
      (service) => service?.state === 'failing',
    );
    await window.getByRole('navigation').waitFor();
    await open('My data');
    expect(await alertOf(window, 'SEALED_DAMAGED')).toMatch(/damaged|changed/);
    await picture(app, 'identity-damaged');
    await ask(window, 'profile.switch', { profileId: sample.consumer });
    expect((await ask(window, 'network.status', {})).chainId).toBeGreaterThan(0);
    heal();
    await ask(window, 'profile.switch', { profileId: sample.owner });
    expect((await ask(window, 'dataset.list', {})).total).toBeGreaterThan(0);
  });
});

describe('a clock that is an hour off', () => {
  let validator: Validator | undefined;
  afterAll(() => validator?.stop());

  /** Runs a validator of the sample network in the test's own process. The validator's clock is shifted by `offsetMs`. */
  async function chainAt(offsetMs: number): Promise<void> {
    await validator?.stop();
    const home = join(running.userData, 'networks', network, 'validator-1-1');
    validator = await startValidator({
      folder: join(home, 'ledger'),
      genesis: JSON.parse(readFileSync(join(home, 'genesis.json'), 'utf8')),
      port: rpcPortOf(running, network, 'validator-1-1'),
      order: alone,
      clock: { nowMs: () => Date.now() + offsetMs },
    });
  }
  test('an idle chain with an old last block causes no clock warning', async () => {
    const { window } = running;
    await ask(window, 'ownNetwork.stop', { networkId: network });
    await chainAt(0);
    const { clockAheadSeconds, blockSeconds } = await until(
      'the chain',
      () => ask(window, 'network.status', {}),
      ({ online }) => online,
    );
    expect(Math.abs(clockAheadSeconds ?? Number.NaN)).toBeLessThan(60);
    expect(blockSeconds).toBeLessThan(Date.now() / 1000);
  });

  test("warns while the chain's clock is an hour ahead, and removes the warning once the clock is corrected", async () => {
    const { window, app } = running;
    await chainAt(3_600_000);
    await window
      .getByRole('banner')
      .getByRole('button', { name: /^Sample network/ })
      .click();
    await window.getByRole('button', { name: 'Look again' }).click();
    const title = window.getByText('The clock of this computer is behind');
    await title.waitFor();
    const { clockAheadSeconds } = await ask(window, 'network.status', {});
    expect(Math.abs((clockAheadSeconds ?? Number.NaN) + 3600)).toBeLessThan(120);
    await picture(app, 'clock-behind');
    await chainAt(0);
    await window.getByRole('button', { name: 'Look again' }).click();
    await title.waitFor({ state: 'detached' });
  });
});

/** Tests refused actions. The window must show the reason and an error code, and nothing may change. */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { ask, until } from '../kit/bridge.ts';
import { handsAt } from '../kit/hands.ts';
import { launchSample, type SampleApp } from '../kit/sample-app.ts';
import { publishRequirement, type Sample, tradeSample } from '../kit/sample-trade.ts';

const COIN = 10n ** 18n;
const PATIENCE_MS = 600_000;

describe('refused actions', () => {
  let running: SampleApp;
  let sample: Sample;
  beforeAll(async () => {
    running = await launchSample();
    running.window.setDefaultTimeout(60_000);
    sample = running.sample;
    await until('the coins to begin with', balance, (coins) => coins > 0n);
  });
  afterAll(() => running.close());

  /** Returns Carl's balance. */
  async function balance(): Promise<bigint> {
    await ask(running.window, 'profile.switch', { profileId: sample.consumer });
    await running.window.getByRole('button', { name: 'Profile Carl; switch', exact: true }).waitFor();
    return BigInt((await ask(running.window, 'identity.get', {})).pseudonyms[0]?.balance ?? 0);
  }

  test('a request with contradictory bounds shows an error and is not published', async () => {
    const { window } = running;
    const hands = handsAt(window);
    await hands.become('Carl');
    await hands.open('My requests');
    await hands.press('New request');
    await window.getByLabel('What it measures').fill('value');
    await hands.type({ 'At least': '110', 'At most': '0', Price: '5' });
    await hands.press('Publish');
    await window.getByText('This must not be below the lower bound.').first().waitFor();
    expect((await ask(window, 'requirement.mine', {})).items).toEqual([]);
  });

  test('a price above the balance causes a warning, but the request can still be published', async () => {
    const { window } = running;
    const hands = handsAt(window);
    const before = await balance();
    await hands.open('My requests');
    await hands.press('New request');
    await window.getByLabel('What it measures').fill('value');
    await hands.type({ 'At least': '0', 'At most': '110', Price: '50000' });
    await window.getByText('Your balance is lower than the price', { exact: false }).waitFor();
    // Publishing succeeds, because it does not lock the price yet.
    await hands.press('Publish');
    await hands.agree('Publish');
    await window
      .getByRole('region', { name: /request/i })
      .getByText('Open', { exact: true })
      .waitFor({ timeout: PATIENCE_MS });
    expect(before - (await balance())).toBeLessThan(COIN / 100n);
  });

  test('if data does not meet a request, the app shows each failed condition and has no Offer button', async () => {
    const { window } = running;
    const hands = handsAt(window);
    await ask(window, 'profile.switch', { profileId: sample.consumer });
    await publish({ name: 'Temperature', high: '50', price: 3n });
    await publish({ name: 'pressure', unit: 'bar', high: '50', price: 2n });
    await hands.become('Ada');
    await hands.open('Requests');
    await hands.choose(/temperature at most 50/i);
    await window.getByRole('main').getByText('Machine temperature', { exact: true }).click();
    await window.getByText('Your data does not meet the request').waitFor();
    await window
      .getByText(/^Yours: up to \d/)
      .first()
      .waitFor();
    expect(await hands.button('Offer').count()).toBe(0);
    await hands.open('Requests');
    await hands.choose(/pressure/);
    await window.getByText('has no column that measures this', { exact: false }).first().waitFor();
  });

  test('an unknown offer cannot be bought', async () => {
    const { window } = running;
    const before = await balance();
    await expect(ask(window, 'purchase.accept', { offerId: '12345' })).rejects.toThrow('OFFER_UNKNOWN');
    expect(await balance()).toBe(before);
  });

  test('the operator cannot send coins to a malformed address', async () => {
    const { window } = running;
    const hands = handsAt(window);
    await hands.become('Operator');
    await hands.open('Advanced');
    await window.getByRole('tab', { name: 'Coins' }).click();
    await hands.type({ Address: '0x12', Amount: '1' });
    await window.getByText('0x and 40', { exact: false }).first().waitFor();
    expect(await hands.button('Send coins').isDisabled()).toBe(true);
    await hands.become('Carl');
  });

  test('received data fails the app’s check if the data was changed on disk', async () => {
    const { window } = running;
    const hands = handsAt(window);
    const { offerId } = await tradeSample(window, sample);
    damageReceived(running.userData, offerId);
    await hands.open('Purchases');
    await hands.choose(/machine-temperature/);
    await window.getByRole('tab', { name: 'Protection' }).click();
    await hands.press('Check now');
    await window.getByText('Do not rely on this data', { exact: false }).waitFor({ timeout: PATIENCE_MS });
  });

  test('a revoked member is told about the revocation, and cannot start new trades', async () => {
    const { window } = running;
    const hands = handsAt(window);
    await hands.become('Operator');
    await hands.open('Members');
    await hands.choose(/Carl/);
    await hands.pick('Actions for this member', 'Revoke');
    await hands.agree('Revoke');
    await window.getByText('This member cannot begin new trades', { exact: false }).waitFor({ timeout: PATIENCE_MS });
    await expect(publishRequirement(window, sample)).rejects.toThrow('IDENTITY_NOT_LIVE');
    await hands.become('Carl');
    await hands.open('Settings');
    await hands.press('Identity and coins');
    await window.getByText('The operator revoked this identity', { exact: false }).waitFor();
  });

  async function publish({
    name,
    unit = '',
    high,
    price,
  }: {
    readonly name: string;
    readonly unit?: string;
    readonly high: string;
    readonly price: bigint;
  }): Promise<void> {
    const { window } = running;
    const claims = [{ fact: 'greatest', atMost: high }];
    await ask(window, 'requirement.publish', {
      words: { version: 2, slots: [{ asks: name, kind: 'number', unit, claims }], keywords: [] },
      price: (price * COIN).toString(),
      days: 7,
      exclusiveDays: 0,
      pseudonymIndex: 0,
    });
  }
});

/** Changes one bit in the received file. */
function damageReceived(userData: string, offerId: string): void {
  const found = readdirSync(userData, { recursive: true, encoding: 'utf8' }).filter((path) =>
    path.endsWith(join('received', offerId, 'original')),
  );
  expect(found).not.toEqual([]);
  for (const path of found) {
    const bytes = readFileSync(join(userData, path));
    writeFileSync(join(userData, path), bytes.with(100, (bytes[100] as number) ^ 1));
  }
}

/**
 * Follows the app's checklist from the first start to a payment, using only the buttons that the checklist mentions.
 * The duration of each step is printed but not asserted, because machines differ in speed.
 */
import type { Locator } from '@playwright/test';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { launch, picture, type RunningApp } from '../kit/app.ts';
import { handsAt } from '../kit/hands.ts';
import { settled } from '../kit/settled.ts';
import { bilingualPicture, checkWindow } from '../kit/window-checks.ts';

/** The timeout for transactions and proofs on a busy machine. */
const PATIENCE_MS = 900_000;
/** All screens of the first trade together, with the texts for screen readers. */
const WORDS_MAX = 855;
/** The screen of the stuck sensor, which the checklist leads to but the trade does not need. */
const STUCK_SENSOR_WORDS_MAX = 160;

let running: RunningApp;
beforeAll(async () => {
  running = await launch({ realProofs: true, animations: true });
  running.window.setDefaultTimeout(30_000);
});
afterAll(() => running.close());

/** Opens the checklist's next step as `person`. Returns the labels that the step's instructions name. */
async function reach(guide: Locator, person: string): Promise<string[]> {
  await guide.getByRole('button', { name: `Continue as ${person}` }).click();
  await handsAt(guide.page()).profile(person).waitFor();
  await guide.getByText(/^Step \d of 4/).waitFor();
  return (await guide.getByText('“').innerText()).match(/(?<=“)[^”]+/g) ?? [];
}

test("a newcomer sells Ada's data to Carl", async () => {
  const { window, app } = running;
  const begun = performance.now();
  const times: string[] = [];
  const step = async (name: string, work: () => Promise<unknown>) => {
    const from = performance.now();
    await work();
    times.push(`${((performance.now() - from) / 1000).toFixed(1).padStart(7)} s  ${name}`);
  };
  const { press, agree, become, open, button } = handsAt(window);
  const words: Record<string, number> = {};
  const dialog = window.getByRole('alertdialog').or(window.getByRole('dialog'));
  /** Counts the words and numbers of a page or dialog, also those that need scrolling. Folded parts do not count. */
  const read = async (screen: string, area = window.getByRole('main')) => {
    // How long a task is shown depends on the machine.
    await expect.poll(() => area.getByText(/^(Running|Outbox)$/).count(), { timeout: PATIENCE_MS }).toBe(0);
    await settled(window);
    const text = await area.innerText();
    words[screen] = text.split(/\s+/).filter((word) => /[\p{L}\d]/u.test(word)).length;
    await bilingualPicture(running, `newcomer-${screen}`);
  };
  const guide = window.getByRole('region', { name: 'Your first trade' });
  const waitForText = (text: string) => guide.getByText(text).waitFor({ timeout: PATIENCE_MS });

  await step('Try with sample data', async () => {
    await window.getByRole('button', { name: /^Try with sample data/ }).click();
    await press('Set it up');
    await window.getByRole('heading', { name: 'Hello, Ada' }).waitFor({ timeout: PATIENCE_MS });
    await read('home');
  });
  await step('Carl asks for data', async () => {
    const [publish = ''] = await reach(guide, 'Carl');
    const price = window.getByRole('textbox', { name: 'Price' });
    expect(await price.inputValue()).toBe('2');
    expect(await price.evaluate((field) => field.getBoundingClientRect().bottom < innerHeight)).toBe(true);
    await read('request');
    expect(await checkWindow(running, 'newcomer-request')).toEqual([]);
    await press(publish);
    await read('publish', dialog.filter({ has: button(publish) }));
    await agree(publish);
    await waitForText('Step 2 of 4');
    await window.getByText('No offer yet').waitFor({ timeout: PATIENCE_MS });
    await read('published');
  });
  await step('Ada offers', async () => {
    const [stuck = '', healthy = '', offer = ''] = await reach(guide, 'Ada');
    await button(offer).first().waitFor();
    await read('offer');
    const datasets = window.getByRole('radiogroup');
    await datasets.getByText('Does not fit the conditions.').waitFor();
    await datasets.getByText(stuck).click();
    await window.getByText('Not met: never flat for more than 60 readings').waitFor();
    await window.getByText('flat for 300 readings').first().waitFor();
    await read('stuck-sensor');
    await datasets.getByText(healthy).click();
    await press(offer);
    await open('Home');
    // A fast machine may have finished the proof already.
    await guide
      .getByText(/working on this step|2 of 4 done/)
      .first()
      .waitFor({ timeout: PATIENCE_MS });
    await picture(app, 'newcomer-proving');
    expect(await window.getByRole('link', { name: 'Continue the offer' }).count()).toBe(0);
    await waitForText('2 of 4 done');
    await read('offered');
  });
  await step('Carl buys', async () => {
    const [buy = ''] = await reach(guide, 'Carl');
    await button(buy).first().waitFor();
    await read('offers');
    await press(buy);
    await read('buy', dialog.filter({ has: button(buy) }));
    await agree(buy);
    await waitForText('Step 4 of 4');
    await window.getByRole('region', { name: 'Viewer' }).waitFor();
    await read('received');
  });
  await step('Carl sees what happened', async () => {
    await press('Show me');
    await waitForText('Your first trade is complete.');
    await window.getByText('and not with others in a ceremony').waitFor();
    await bilingualPicture(running, 'newcomer-protection');
    await press('Check now');
    await window.getByText('The proof is valid').waitFor({ timeout: PATIENCE_MS });
    await window.getByText('The data matches its record').waitFor();
    await window.getByText('The data passes the quality tests').waitFor();
    for (const name of [/^Proof(?! of)/, /^Proof of the quality tests/, /^Re-encryption/, /^Verification/])
      await window.getByRole('button', { name }).click();
    await window.getByText('Fragments verified').waitFor();
    await window
      .getByText(/^It is final: \d of \d groups signed it/)
      .first()
      .scrollIntoViewIfNeeded();
    expect(await checkWindow(running, 'newcomer-protection-details')).toEqual([]);
    await press('See the validators');
    await window.getByRole('heading', { name: 'Validators', level: 1 }).waitFor();
    await become('Carl');
    await open('Home');
    await press('To be billed this month 2 coins');
    await window.getByRole('list', { name: 'Coins & history' }).waitFor();
    await expect.poll(() => window.getByRole('list', { name: 'Coins & history' }).getByRole('listitem').count()).toBe(1);
    await bilingualPicture(running, 'newcomer-history');
  });
  await step('Ada is paid', async () => {
    await become('Ada');
    await button('Due to you this month 2 coins').waitFor();
    await read('paid');
    await open('Earnings');
    await window.getByText('You earned 2 coins from one sale.').waitFor();
    await read('earnings');
  });
  const total = (performance.now() - begun) / 1000;
  process.stdout.write(`${times.join('\n')}\n${total.toFixed(1).padStart(7)} s  in all\n`);
  const { 'stuck-sensor': ofStuckSensor, ...ofTrade } = words;
  expect(ofStuckSensor).toBeLessThanOrEqual(STUCK_SENSOR_WORDS_MAX);
  const allWords = Object.values(ofTrade).reduce((sum, count) => sum + count);
  process.stdout.write(`${allWords} words\n`);
  expect(allWords, JSON.stringify(words)).toBeLessThanOrEqual(WORDS_MAX);
});

/** Tests lists that are longer than one page. */
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { RunningApp } from '../kit/app.ts';
import { ask } from '../kit/bridge.ts';
import { handsAt } from '../kit/hands.ts';
import { launchSample } from '../kit/sample-app.ts';
import { importFewRows, requireFewRows } from '../kit/small-trade.ts';
import { checkWindow } from '../kit/window-checks.ts';

let running: RunningApp;
let hands: ReturnType<typeof handsAt>;
const sees = (text: string) => running.window.getByText(text, { exact: true }).first().waitFor();

beforeAll(async () => {
  running = await launchSample();
  running.window.setDefaultTimeout(60_000);
  hands = handsAt(running.window);
}, 600_000);
afterAll(() => running.close());

test('a buyer turns the pages with the keyboard, and the search covers all pages', async () => {
  const { window } = running;
  await hands.become('Carl');
  await requireFewRows(window);
  const draft = { price: String(10n ** 18n), exclusiveDays: 0, pseudonymIndex: 0, draft: true };
  let last = '';
  for (let days = 50; days > 0; days--) {
    const slots = [{ asks: 'level', kind: 'number' as const, unit: '', claims: [] }];
    const words = { version: 2 as const, title: `Tank ${days}`, slots, keywords: [] };
    last = (await ask(window, 'requirement.publish', { ...draft, words, days })).requestId;
  }
  await sees('41 more of your requests are waiting.');
  await hands.open('My requests');
  await sees('1 to 50 of 51');
  expect(await checkWindow(running, 'paging-requests')).toEqual([]);
  await hands.button('Next page').focus();
  await window.keyboard.press('Enter');
  await sees('51 to 51 of 51');
  await window.getByRole('searchbox', { name: 'Search your requests' }).fill('tank 50');
  await sees('Tank 50');
  await window.getByRole('searchbox', { name: 'Search your requests' }).fill('');
  await hands.press('Last page');
  await sees('51 to 51 of 51');
  await ask(window, 'requirement.discard', { requestId: last });
  await sees('Tank 50');
  expect(await hands.button('Next page').count()).toBe(0);
}, 600_000);

test("an owner's chosen dataset stays chosen on the other pages of the matches", async () => {
  const { window } = running;
  await hands.become('Ada');
  for (let number = 10; number < 31; number++) await importFewRows(running, `Hour ${number}`);
  await hands.open('Requests');
  await hands.choose(/value/);
  await window.getByRole('button', { name: /^Show all/ }).click();
  await window.getByText('Hour 11', { exact: true }).click();
  await hands.press('Next page');
  await sees('Hour 30');
  expect(await window.getByRole('radio', { name: /Hour 11/ }).isChecked()).toBe(true);
  expect(await checkWindow(running, 'paging-matches')).toEqual([]);
}, 600_000);

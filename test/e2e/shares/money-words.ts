/** Searches the window for words about money and pseudonyms, which a member with only free shares should not see. */
import { expect } from 'vitest';
import { picture, type RunningApp } from '../kit/app.ts';
import { handsAt } from '../kit/hands.ts';
import { settled } from '../kit/settled.ts';

const unwanted = /.*(coin|deposit|pseudonym|balance|\bearn|\bpaid\b|\bpay|\bowe\b|(Owner|Buyer|Member) [0-9A-F]{4}\b).*/gi;

/** Reads the whole window, and then each tab of the open item. */
export async function expectNoMoney({ app, window }: RunningApp, name: string): Promise<void> {
  const check = async (title: string) => {
    await settled(window);
    expect.soft((await window.locator('body').innerText()).match(unwanted), title).toBeNull();
    await picture(app, `free-${title}`);
  };
  await check(name);
  for (const [index, tab] of (await window.getByRole('tablist').first().getByRole('tab').all()).slice(1).entries()) {
    await tab.click();
    await check(`${name}-tab-${index + 2}`);
  }
}

/** Reads each screen in the sidebar, and each row of its lists. Settings has the coins for everybody. */
export async function expectNoMoneyAnywhere(running: RunningApp, who: string): Promise<string[]> {
  const { window } = running;
  const { open } = handsAt(window);
  const screens = await window.getByRole('navigation').getByRole('link').locator('span:first-of-type').allTextContents();
  for (const screen of screens.filter((title) => title !== 'Settings')) {
    const link = window.getByRole('navigation').getByRole('link', { name: screen });
    const name = `${who}-${screen.toLowerCase().replace(' ', '-')}`;
    await link.first().click();
    await expectNoMoney(running, name);
    const rows = window
      .getByRole('main')
      .getByRole('row')
      .filter({ has: window.getByRole('gridcell') });
    for (let index = 0, count = await rows.count(); index < count; index++) {
      await rows.nth(index).click();
      await expectNoMoney(running, `${name}-${index + 1}`);
      await link.first().click();
      await settled(window);
    }
  }
  await open('History');
  await window.getByText('Details').first().click();
  await expectNoMoney(running, `${who}-details`);
  return screens;
}

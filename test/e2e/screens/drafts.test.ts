/** Half-filled forms keep their entries. The unit test of electron/main/profiles/drafts.ts shows how they are stored. */
import { expect, test } from 'vitest';
import { type Screen, show } from '../kit/recorded.ts';
import { ids, recorded } from '../kit/recording.ts';

const field = ({ window }: Screen, name: string) => window.getByRole('textbox', { name, exact: true });

async function lockAndUnlock(screen: Screen): Promise<void> {
  await screen.respond({}, { lock: 'locked' });
  expect(await screen.window.getByRole('textbox').count()).toBe(0);
  await screen.respond({}, { lock: 'unlocked' });
}

test('a new request survives a change of screen and the lock, until the buyer starts again', async () => {
  const screen = await show('/requirements/new', { as: 'buyer' });
  await field(screen, 'Title').fill('Boiler readings');
  await screen.goTo('/received');
  await screen.goTo('/requirements/new');
  expect(await field(screen, 'Title').inputValue()).toBe('Boiler readings');
  await lockAndUnlock(screen);
  expect(await field(screen, 'Title').inputValue()).toBe('Boiler readings');
  await screen.sees('This form shows what you entered earlier.');
  await screen.check('new-requirement-restored');
  await screen.press('Start again');
  await lockAndUnlock(screen);
  expect(await field(screen, 'Title').inputValue()).toBe('');
});

test('a published request leaves no draft', async () => {
  const responses = {
    'market.prices': recorded('buyer', 'market.prices', {}),
    'requirement.publish': recorded('buyer', 'requirement.get', { requestId: ids.openRequest }),
  };
  const screen = await show('/requirements/new/sample', { as: 'buyer', responses });
  await field(screen, 'Price').fill('7');
  await screen.press('Publish');
  await screen.agree('Publish');
  await expect.poll(() => screen.window.url()).toContain(ids.openRequest);
  await screen.goTo('/requirements/new/sample');
  expect(await field(screen, 'Price').inputValue()).not.toBe('7');
});

test("a dialog's entries survive the lock and a shortcut, and end with Cancel", async () => {
  const screen = await show('/feeds');
  const open = () => screen.goTo('/feeds/new-source');
  await open();
  await screen.window
    .getByText(/Telegraf/)
    .first()
    .click();
  await field(screen, 'Name').fill('Press');
  await screen.window.keyboard.press('ControlOrMeta+1');
  expect(await field(screen, 'Name').inputValue()).toBe('Press');
  await lockAndUnlock(screen);
  await open();
  expect(await field(screen, 'Name').inputValue()).toBe('Press');
  await screen.agree('Cancel');
  await open();
  expect(await field(screen, 'Name').count()).toBe(0);
});

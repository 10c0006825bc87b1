/** Tests the question after a jump of the clock. */
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { ClockWatch } from '../../core/adapters/system/clock-watch.ts';
import { systemClock } from '../../core/adapters/system/system-clock.ts';
import { jumpedDaysIn } from '../../core/services/hosting/clock-jumps.ts';
import { ask } from './bridge.ts';
import { handsAt } from './hands.ts';
import { launchSample } from './sample-app.ts';
import { checkWindow } from './window-checks.ts';

test('the app asks whether the date is right, and confirms it', async () => {
  const running = await launchSample();
  onTestFinished(() => running.close());
  const { window, userData } = running;
  window.setDefaultTimeout(120_000);
  const network = join(userData, 'networks', (await ask(window, 'app.get', {})).networks[0]?.id ?? '');
  // A storage node's last reading was a year ago, and it has just seen today's date.
  const home = join(network, 'proxy-1');
  await new ClockWatch(home, { ...systemClock, nowMs: () => Date.now() - 365 * 86_400_000 }).confirm();
  await new ClockWatch(home, systemClock).save();

  const question = window.getByText('jumped ahead by about 365 days');
  await question.waitFor();
  expect.soft(await checkWindow(running, 'clock-jumped')).toEqual([]);
  await handsAt(window).press('The date is right');
  await question.waitFor({ state: 'hidden' });
  expect(await jumpedDaysIn(network)).toBe(0);
});

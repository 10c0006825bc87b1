/**
 * Runs a complete trade, and then uses window-checks.ts to check every screen's layout and accessibility. The accessibility checker is axe.
 * Dialogs and menus are checked in overlays.test.ts.
 * To check only some screens, run `npm run e2e -- screens -t 'home|dataset'`.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Page } from '@playwright/test';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { newFolder } from '../kit/app.ts';
import { ask } from '../kit/bridge.ts';
import { handsAt } from '../kit/hands.ts';
import { launchSample, type SampleApp } from '../kit/sample-app.ts';
import { publishRequirement, type Sample, tradeSample } from '../kit/sample-trade.ts';
import { answered, choosePassphrase, secretPage, typePassphrase } from '../kit/secret-page.ts';
import { settled } from '../kit/settled.ts';
import { willSaveTo } from '../kit/system-dialogs.ts';
import { checkWindow } from '../kit/window-checks.ts';

/** The timeout for a complete trade on a busy machine. */
const PATIENCE_MS = 900_000;
/** The entries of the profile switcher. */
const names = { owner: 'Ada', consumer: 'Carl', operator: 'Operator' } as const;

interface Screen {
  readonly name: string;
  /** A route parameter starts with a colon, as in `:offerId`. The test replaces each parameter with the matching id from the trade. */
  readonly route: string;
  readonly as: keyof Sample | 'operator';
}

const screens: readonly Screen[] = [
  { name: 'home-owner', route: '/', as: 'owner' },
  { name: 'shares', route: '/shares', as: 'owner' },
  { name: 'fleets', route: '/fleets', as: 'owner' },
  { name: 'datasets', route: '/datasets', as: 'owner' },
  { name: 'dataset', route: '/datasets/:datasetId', as: 'owner' },
  { name: 'import', route: '/datasets/import', as: 'owner' },
  { name: 'connect-machine', route: '/feeds/connect', as: 'owner' },
  { name: 'open-requirements', route: '/open-requirements', as: 'owner' },
  { name: 'open-requirement', route: '/open-requirements/:requestId', as: 'owner' },
  { name: 'grants', route: '/grants', as: 'owner' },
  { name: 'grant', route: '/grants/:offerId', as: 'owner' },
  { name: 'earnings', route: '/earnings/all', as: 'owner' },
  { name: 'earnings-month', route: '/earnings', as: 'owner' },
  { name: 'home-consumer', route: '/', as: 'consumer' },
  { name: 'requirements', route: '/requirements', as: 'consumer' },
  { name: 'requirement', route: '/requirements/:requestId', as: 'consumer' },
  { name: 'new-requirement', route: '/requirements/new', as: 'consumer' },
  { name: 'received', route: '/received', as: 'consumer' },
  { name: 'received-data', route: '/received/:offerId', as: 'consumer' },
  { name: 'activity', route: '/activity', as: 'consumer' },
  { name: 'people', route: '/people', as: 'consumer' },
  { name: 'operator-overview', route: '/overview', as: 'operator' },
  { name: 'operator-members', route: '/members', as: 'operator' },
  { name: 'operator-validators', route: '/validators', as: 'operator' },
  { name: 'operator-storage', route: '/storage', as: 'operator' },
  { name: 'operator-settlement', route: '/settlement', as: 'operator' },
  { name: 'operator-authorities', route: '/authorities', as: 'operator' },
  { name: 'operator-blocks', route: '/advanced/blocks', as: 'operator' },
  { name: 'operator-block', route: '/advanced/blocks/:newest', as: 'operator' },
  { name: 'operator-pace', route: '/advanced/pace', as: 'operator' },
  { name: 'operator-services', route: '/advanced/services', as: 'operator' },
  { name: 'operator-coins', route: '/advanced/coins', as: 'operator' },
  { name: 'operator-new-network', route: '/advanced/new', as: 'operator' },
  { name: 'settings', route: '/settings', as: 'owner' },
  { name: 'settings-profile', route: '/settings/profile', as: 'owner' },
  { name: 'settings-identity', route: '/settings/identity', as: 'owner' },
  { name: 'settings-network', route: '/settings/network', as: 'owner' },
  { name: 'settings-services', route: '/settings/services', as: 'owner' },
  { name: 'new-profile', route: '/welcome', as: 'owner' },
];

describe('every screen', () => {
  let running: SampleApp;
  let sample: Sample;
  let ids: Record<string, string>;

  beforeAll(async () => {
    running = await launchSample({ separateGroups: true });
    const { window } = running;
    sample = running.sample;
    const { requestId, datasetId, offerId } = await tradeSample(window, sample);
    const network = (await ask(window, 'app.get', {})).networks[0]?.id ?? '';
    const [newest] = await ask(window, 'ownNetwork.blocks', { networkId: network, before: null });
    ids = { requestId, datasetId, offerId, newest: String(newest?.number) };
  }, PATIENCE_MS);
  afterAll(() => running.close());

  async function show(window: Page, { route: pattern, as }: Screen): Promise<void> {
    const route = pattern.replaceAll(/:(\w+)/g, (_, name: string) => ids[name] ?? name);
    await handsAt(window).become(names[as]);
    await settled(window);
    await window.evaluate((target) => {
      location.hash = target;
    }, route);
    await settled(window);
    expect(await window.evaluate(() => location.hash), `${route} as ${as}`).toBe(`#${route}`);
  }

  test.each(screens)('$name passes axe, and nothing overflows', async (screen) => {
    await show(running.window, screen);
    expect(await checkWindow(running, screen.name)).toEqual([]);
  });

  test('the panel before an offer and the conditions pass axe, and nothing overflows', async () => {
    const requestId = await publishRequirement(running.window, sample, 500);
    await show(running.window, { name: 'offer', route: `/open-requirements/${requestId}`, as: 'owner' });
    await handsAt(running.window).button('Offer').waitFor();
    expect(await checkWindow(running, 'offer')).toEqual([]);
    await running.window.getByText('Conditions', { exact: true }).click();
    await running.window.getByRole('list', { name: 'Conditions' }).scrollIntoViewIfNeeded();
    expect(await checkWindow(running, 'conditions')).toEqual([]);
  });

  test('the dialog that begins a ceremony names the public files, passes axe, and nothing overflows', async () => {
    await show(running.window, { name: 'operator-authorities', route: '/authorities', as: 'operator' });
    await handsAt(running.window).press('Begin a ceremony');
    await running.window.getByRole('button', { name: /^ppot_0080_17\.ptau/ }).waitFor();
    const faults = await checkWindow(running, 'ceremony-files');
    await running.window.keyboard.press('Escape');
    expect(faults).toEqual([]);
  });

  test('each tab of the import form passes axe, and nothing overflows', async () => {
    const { window } = running;
    await show(window, { name: 'import', route: '/datasets/import', as: 'owner' });
    await handsAt(window).press('Use the sample data');
    for (const tab of ['Columns', 'Preview', 'How the file was read', 'Preset', 'Who sees what']) {
      await window.getByRole('tab', { name: tab }).click();
      expect(await checkWindow(running, `import-tab-${tab.toLowerCase().replaceAll(' ', '-')}`)).toEqual([]);
    }
  });

  async function savedStatement(format: string): Promise<string> {
    const path = join(newFolder(), 'statement');
    await willSaveTo(running.app, path);
    await handsAt(running.window).pick('Save statement', format);
    await running.window.getByText(path).waitFor();
    return readFileSync(path, 'utf8');
  }

  test("the rates, the payment confirmation and a member's own statement pass axe, and nothing overflows", async () => {
    const { window } = running;
    const { press, type, choose } = handsAt(window);
    await show(window, { name: 'operator-settlement', route: '/settlement', as: 'operator' });
    await press('Set rate…');
    await type({ 'One coin is worth': '2.50', 'First day': '2020-01-01' });
    await press('Set rate');
    await press('1 coin = €2.50');
    const faults = await checkWindow(running, 'settlement-rates');
    await window.keyboard.press('Escape');
    await window.getByRole('row', { name: /Owes €/ }).waitFor();
    faults.push(...(await checkWindow(running, 'settlement-money')));
    await choose(/Owes €/);
    await press('Letterhead…');
    await type({ Issuer: 'Alder Ltd\n1 Mill Road', Recipient: 'Carl <b>GmbH</b>\nKöln', 'Tax and payment': 'Payable within 30 days.' });
    faults.push(...(await checkWindow(running, 'settlement-letterhead')));
    await press('Save');
    await window.getByRole('dialog').waitFor({ state: 'detached' });
    expect(await savedStatement('Page to print')).toMatch(/Alder Ltd<br>1 Mill Road.*Köln.*Payable within 30 days/s);
    expect(await savedStatement('PDF')).toMatch(/^%PDF-.*\/Title \(Statement/s);
    await press('Mark as paid…');
    faults.push(...(await checkWindow(running, 'settlement-mark')));
    await press('Mark as paid');
    await window.getByRole('row', { name: /Paid €/ }).waitFor();
    faults.push(...(await checkWindow(running, 'settlement-paid')));
    await press('Undo “paid”');
    await window.getByRole('row', { name: /Owes €/ }).waitFor();
    await show(window, { name: 'activity', route: '/activity', as: 'consumer' });
    await press('Monthly statement…');
    await window.getByRole('dialog').getByText(/−€/).waitFor();
    faults.push(...(await checkWindow(running, 'own-statement')));
    expect(await savedStatement('PDF')).toMatch(/^%PDF-/);
    await window.keyboard.press('Escape');
    await show(window, { name: 'home-consumer', route: '/', as: 'consumer' });
    await window.getByRole('link', { name: /^You owe this month €/ }).waitFor();
    await window.getByRole('link', { name: /^Spent this month .* coins €/ }).waitFor();
    faults.push(...(await checkWindow(running, 'home-money')));
    expect(faults).toEqual([]);
  });

  test('the form for a new authority passes axe, and nothing overflows', async () => {
    await show(running.window, { name: 'new-profile', route: '/welcome', as: 'owner' });
    await handsAt(running.window).press('Run an authority for your company');
    expect(await checkWindow(running, 'new-authority')).toEqual([]);
  });

  test('the lock screen and its recovery options pass axe, and nothing overflows', async () => {
    const { app, window } = running;
    const passphrase = 'a passphrase for the pictures';
    await Promise.all([ask(window, 'lock.changePassphrase', {}), choosePassphrase(app, passphrase)]);
    await ask(window, 'lock.lock', {});
    const prompt = await secretPage(app);
    await answered(prompt, () => prompt.getByRole('button', { name: 'Forgot your passphrase?' }).click());
    await window.getByRole('button', { name: 'Enter the words' }).waitFor();
    const faults = await checkWindow(running, 'locked-recovery');
    await window.getByRole('dialog').getByRole('button', { name: 'Cancel' }).click();
    faults.push(...(await checkWindow(running, 'locked-passphrase')));
    await window.getByRole('button', { name: 'Unlock' }).click();
    const again = await secretPage(app);
    await answered(again, () => typePassphrase(again, passphrase));
    await window.getByRole('navigation').first().waitFor();
    expect(faults).toEqual([]);
  });
});

/** The ways from the welcome screen to a maker's first fleet. */

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { readFleetInvitation } from '../../../core/features/fleets/rules/invitation.ts';
import { freePorts } from '../../../core/platform/system/free-ports.ts';
import { newFolder, type RunningApp } from '../kit/app.ts';
import { ask } from '../kit/bridge.ts';
import { clicksDuring } from '../kit/clicks.ts';
import { handsAt } from '../kit/hands.ts';
import { expectGoodLayout, patience, says, setUpProfile } from '../kit/installations.ts';
import { confirmNewPhrase } from '../kit/secret-page.ts';
import { willChoose } from '../kit/system-dialogs.ts';

/** Counts the clicks in all windows, and one for each folder dialog of the system. The user moves between text fields with the keyboard. */
const CLICKS_MAX = 15;

const card = ({ window }: RunningApp, name: RegExp) => window.getByRole('button', { name }).click();
const column = ({ window }: RunningApp, number: number) => window.getByRole('group', { name: `Column ${number}` });

async function typeColumn(maker: RunningApp, number: number, fields: Readonly<Record<string, string>>): Promise<void> {
  for (const [name, text] of Object.entries(fields)) await column(maker, number).getByRole('textbox', { name }).fill(text);
}

/** Creates the network, the profile Max and the fleet "Lathes", and invites Acme. */
export async function inviteFromEmptyApp(maker: RunningApp): Promise<void> {
  const { app, window } = maker;
  const out = newFolder();
  const { press, type, agree, open } = handsAt(window);
  const [port = 0] = await freePorts(1);
  let folderDialogs = 0;
  const chooseFolder = async (folder: string) => {
    await willChoose(app, folder);
    await press('Choose the folder');
    folderDialogs++;
  };
  const clicks = await clicksDuring(maker, async () => {
    await handsAt(window).begin('Collect data from your customers');
    await card(maker, /^This computer is the server/);
    await press('Continue');
    await type({ 'Name of the network': 'Maker', 'Name or address of this computer': '127.0.0.2', Port: String(port) });
    await press('Make the network');
    await says(maker, 'Maker is running');
    await setUpProfile(maker, 'Max', 'Maker GmbH');
    await says(maker, '1 of 3 done');
    await expectGoodLayout(maker, 'first-fleet-home');
    await press('Create the fleet');
    await type({ Name: 'Lathes' });
    await typeColumn(maker, 1, { Title: 'Oil', Unit: '°C', 'Lower limit': '0', 'Upper limit': '110' });
    await typeColumn(maker, 2, { Title: 'Fault code' });
    await typeColumn(maker, 3, { Title: 'Pressed' });
    await column(maker, 3)
      .getByRole('button', { name: / Kind$/ })
      .click();
    await window.getByRole('option', { name: /^Counter/ }).click();
    await column(maker, 1).evaluate((row) => row.scrollIntoView());
    await expectGoodLayout(maker, 'first-fleet-editor');
    await chooseFolder(newFolder());
    await press('Invite customers');
    await type({ Customers: 'Acme' });
    await chooseFolder(out);
    await says(maker, /^One invitation is in/);
  });
  process.stdout.write(`${clicks} clicks and ${folderDialogs} folder dialogs\n`);
  expect(clicks + folderDialogs).toBeLessThanOrEqual(CLICKS_MAX);
  expect(readFleetInvitation(readFileSync(join(out, 'Acme.vouchsafe-invitation'), 'utf8')).template).toMatchObject({
    columns: [
      { title: 'Oil', unit: 'Cel', take: 'mean' },
      { title: 'Fault code', take: 'max' },
      { title: 'Pressed', take: 'last' },
      { title: 'Oil max', optional: true },
      { title: 'Oil min', optional: true },
    ],
    promise: { between: [{ title: 'Oil', low: '0', high: '110' }] },
  });

  await says(maker, /Only this computer can reach the network there.*save the invitations again/);
  await expectGoodLayout(maker, 'first-fleet-send');
  await agree('Done');
  await open('Home');
  await expect.poll(() => ask(window, 'app.get', {}), patience).toMatchObject({ settings: { firstFleetProfile: null } });
}

/** Adds the profile Olga, which lacks the buyer's role, and creates the fleet "Ovens" with it. */
export async function createFleetAsOwner(maker: RunningApp): Promise<void> {
  const { app, window } = maker;
  const { press, type, pick, open } = handsAt(window);
  const own = (await ask(window, 'app.get', {})).networks[0]?.id ?? '';
  const person = { name: 'Olga', realName: 'Maker Service', contact: 'olga@example.org', restore: false };
  await Promise.all([ask(window, 'profile.create', { ...person, roles: ['owner'], network: { own } }), confirmNewPhrase(app)]);
  await open('Fleets');
  await says(maker, 'No fleets yet');
  await expectGoodLayout(maker, 'first-fleet-list');
  await pick('Profile Olga; switch', 'Add');
  await handsAt(window).begin('Collect data from your customers');
  await expectGoodLayout(maker, 'first-fleet-ways');
  await press('Continue as Olga in Maker');
  await press('Add the role');
  await press('Ask for the role');

  await type({ Name: 'Ovens' });
  const example = join(newFolder(), 'oven.csv');
  writeFileSync(example, 'time,Heat [°C],Mode,Note\n2026-01-01T00:00:00Z,180.5,baking,a\n2026-01-01T00:01:00Z,181.5,idle,b\n');
  await willChoose(app, example);
  await press('Read an example CSV');
  await press('Remove column 3');
  await typeColumn(maker, 1, { 'Upper limit': '250' });
  await willChoose(app, newFolder());
  await press('Choose the folder');
  await says(maker, 'Enter both limits, or none.');
  await typeColumn(maker, 1, { 'Lower limit': '300' });
  await press('Choose the folder');
  await says(maker, 'The limits of "Heat" must be two numbers, with the lower one first.');
  await typeColumn(maker, 1, { 'Lower limit': '0' });
  await column(maker, 1).getByText('Also maximum and minimum').click();
  await press('Choose the folder');
  await says(maker, 'Invite customers');
  expect((await ask(window, 'fleet.get', { name: 'Ovens' })).template.columns).toMatchObject([
    { title: 'Heat', unit: 'Cel' },
    { title: 'Mode', kind: 'text' },
  ]);
  await open('Home');
  await says(maker, '2 of 3 done');
}

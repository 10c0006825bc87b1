/** What the steps of shares.test.ts have in common. */
import { join } from 'node:path';
import { type InfluxSource, sendLines } from '../../kit/sources/line-protocol.ts';
import { newFolder, type RunningApp } from '../kit/app.ts';
import { ask } from '../kit/bridge.ts';
import { handsAt } from '../kit/hands.ts';
import { networkOf, patience, says } from '../kit/installations.ts';
import { willSaveTo } from '../kit/system-dialogs.ts';

interface Scene {
  /** Ada's installation, which also hosts the network. */
  owner: RunningApp;
  /** Max's installation. */
  partner: RunningApp;
  kiln: InfluxSource;
}

/** The tests fill in each field when they start its app or source. */
export const scene = {} as Scene;

export const HOUR = 3600;
/** The start of the first of the kiln's three hours, in seconds. */
const first = (Math.floor(Date.now() / 1000 / HOUR) - 3) * HOUR;
export const folder = newFolder();
export const fileOf = (name: string) => join(folder, `${name}.vouchsafe-share`);

export const application = async () =>
  (await ask(scene.owner.window, 'ownNetwork.applications', await networkOf(scene.owner))).find(({ name }) => name === 'Maker GmbH');
export const chart = () => scene.partner.window.locator('canvas').first().waitFor(patience);
export const code = () => scene.partner.window.getByText(/^[0-9A-F]{4}(-[0-9A-F]{4}){5}$/).innerText(patience);

/** Finishes the open dialog, whose field for the partner has the focus. */
export async function invite(file: string): Promise<void> {
  const { type, press } = handsAt(scene.owner.window);
  await type({ Partner: 'Maker' });
  await willSaveTo(scene.owner.app, fileOf(file));
  await press('Save the invitation');
  await says(scene.owner, 'Send the invitation');
}

export async function confirm(): Promise<void> {
  const typed = await code();
  await scene.owner.window.getByRole('textbox', { name: 'Partner’s code' }).and(scene.owner.window.locator(':focus')).fill(typed);
  await handsAt(scene.owner.window).press('Confirm');
  await scene.owner.window.getByRole('textbox', { name: 'Partner’s code' }).waitFor({ state: 'detached', ...patience });
}

export async function sendHours(...hours: number[]): Promise<void> {
  const linesOf = (hour: number) => Array.from({ length: 6 }, (_, row) => `kiln heat=${200 + row}.5 ${first + hour * HOUR + row * 600}`);
  await sendLines(scene.kiln, hours.flatMap(linesOf).join('\n'));
}

/**
 * Tests deep links (vouchsafe:// URLs) and a second instance of the app.
 * The app must not lose a link, and must ask the user before it follows a link.
 */

import { generateKeyPairSync } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, test } from 'vitest';
import { alertOf } from '../kit/alert.ts';
import { picture, startBare } from '../kit/app.ts';
import { ask, until } from '../kit/bridge.ts';
import { drop } from '../kit/drop.ts';
import { running } from '../kit/journey.ts';
import { readMessageBoxes } from '../kit/message-boxes.ts';
import { publishRequirement, type Sample, sampleOf } from '../kit/sample-trade.ts';
import { openLink, question } from './open-link.ts';

const id = `0x${'ab'.repeat(32)}`;
/** These links are hard to pass between two instances. test/unit/electron/main/links/deep-links.test.ts has the other invalid ones. */
const nonsense: readonly (readonly [string, string])[] = [
  ['a right-to-left override', 'vouchsafe://offer/1\u202e'],
  ['no host', 'vouchsafe:'],
  ['a hundred thousand characters', `vouchsafe://offer/${'1'.repeat(100_000)}`],
];

let boxes: () => Promise<string[]>;
let sample: Sample;
let requestId: string;

beforeAll(async () => {
  const { app, window } = running;
  boxes = await readMessageBoxes(app);
  sample = sampleOf(await ask(window, 'app.get', {}));
  requestId = await publishRequirement(window, sample);
  await ask(window, 'profile.switch', { profileId: sample.owner });
  await window.getByRole('heading', { name: 'Hello, Ada' }).waitFor();
});

const route = () => running.window.evaluate(() => location.hash);

/** Returns the text of the message box for a refused link. */
async function refusal(): Promise<string> {
  const [message, ...more] = await until('a box', boxes, (texts) => texts.length > 0, 30_000);
  expect(more).toEqual([]);
  return message as string;
}

test.each(nonsense)('%s is refused with a message, and the screen does not change', async (_, link) => {
  const before = await route();
  await openLink(link);
  expect(await refusal()).toMatch(/does not recognise this link.*not opened, and nothing was changed.*a new link.*LINK_INVALID/s);
  expect(await question().count()).toBe(0);
  expect(await route()).toBe(before);
});

test('a valid link is followed only after confirmation', async () => {
  const { window } = running;
  const before = await route();
  await openLink(`vouchsafe://requirement/${requestId}`);
  await question().waitFor();
  expect(await route()).toBe(before);
  await picture(running.app, 'link-question');
  await question().getByRole('button', { name: 'Cancel' }).click();
  await question().waitFor({ state: 'detached' });
  expect(await route()).toBe(before);
  await openLink(`vouchsafe://requirement/${requestId}`);
  await question().getByRole('button', { name: 'Open it' }).click();
  await window.getByText('At least 0 and at most 110', { exact: false }).or(window.getByText('Temperature')).first().waitFor();
  expect(await route()).toBe(`#/open-requirements/${requestId}`);
});

test.each([
  ['requirement', () => `vouchsafe://requirement/${id}`, 'REQUIREMENT_UNKNOWN'],
  ['trade', () => 'vouchsafe://offer/987654321', 'OFFER_UNKNOWN'],
])('a link to an unknown %s shows an error', async (_, link, code) => {
  const { window } = running;
  await openLink(link());
  await question().getByRole('button', { name: 'Open it' }).click();
  await alertOf(window, code);
  await picture(running.app, `link-${code.toLowerCase()}`);
  await window.getByRole('navigation').getByRole('link', { name: 'My data', exact: true }).click();
  await window.getByRole('row', { name: /Machine temperature/ }).waitFor();
});

test('after an invitation link, the user can join only with a network file that has the signer given in the link', async () => {
  const { window } = running;
  const [network] = (await ask(window, 'app.get', {})).networks;
  const path = join(running.userData, 'networks', network?.id ?? '', 'network.json');
  const { signer } = JSON.parse(readFileSync(path, 'utf8')) as { signer: string };
  const stranger = generateKeyPairSync('ed25519').publicKey.export({ type: 'spki', format: 'der' }).subarray(-32).toString('hex');
  for (const [invited, isTaken] of [
    [`0x${stranger}`, false],
    [signer, true],
  ] as const) {
    await openLink(`vouchsafe://network?signer=${invited}&name=Harbour`);
    await question().getByRole('button', { name: 'Open it' }).click();
    await drop(window, 'Drop the invitation here', path);
    const join = window.getByRole('button', { name: 'Join this network' });
    await join.waitFor();
    expect(await join.isEnabled()).toBe(isTaken);
    expect(await window.getByText('This file does not match the link').count()).toBe(isTaken ? 0 : 1);
    if (!isTaken) await picture(running.app, 'link-other-signer');
    await window.getByRole('button', { name: 'Choose another file' }).click();
  }
  await window.getByRole('navigation').getByRole('link', { name: 'Home', exact: true }).click();
});

test('if a link arrives while the app is locked, the app asks about the link only after unlocking', async () => {
  const { window } = running;
  await ask(window, 'lock.lock', {});
  await window.getByRole('heading', { name: 'Vouchsafe is locked' }).waitFor();
  await openLink(`vouchsafe://requirement/${requestId}`);
  expect(await question().count()).toBe(0);
  await window.getByRole('button', { name: 'Unlock' }).click();
  await question().getByRole('button', { name: 'Cancel' }).click();
  await window.getByRole('navigation').waitFor();
});

test('if a second instance of the app starts, the first instance shows its window and the second instance exits', async () => {
  await running.app.evaluate(({ BrowserWindow }) => BrowserWindow.getAllWindows()[0]?.hide());
  const second = startBare(running.userData);
  expect(await second.ended, second.output()).toBe(0);
  await until(
    'the first window',
    () => running.app.evaluate(({ BrowserWindow }) => BrowserWindow.getAllWindows().map((window) => window.isVisible())),
    (visible) => visible.length === 1 && visible[0] === true,
    30_000,
  );
  expect((await ask(running.window, 'app.get', {})).activeProfile).toBe(sample.owner);
  expect(await boxes()).toEqual([]);
});

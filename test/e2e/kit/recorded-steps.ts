/** Steps that many tests of recorded screens share. */
import { expect } from 'vitest';
import type { ChannelName } from '../../../electron/ipc-contract.ts';
import type { Screen } from './recorded.ts';

/** Waits until a channel has got exactly as many requests as are given, each with the given fields. */
export async function expectCalls(screen: Screen, channel: ChannelName, ...requests: object[]): Promise<void> {
  await expect.poll(() => screen.calls(channel), { message: channel }).toMatchObject(requests);
}

/** Presses a button of the open dialog, and waits until that dialog has closed. */
export async function confirm(screen: Screen, label: string): Promise<void> {
  await screen.agree(label);
  await screen.window.getByRole('dialog').waitFor({ state: 'detached' });
}

/** Scrolls to a text, and checks the screen there. */
export async function checkAt(screen: Screen, name: string, text: string | RegExp): Promise<void> {
  await screen.window.getByText(text).filter({ visible: true }).last().scrollIntoViewIfNeeded();
  await screen.check(name);
}

/** Clicks a text, such as the label of a checkbox. */
export function clickText({ window }: Screen, text: string | RegExp): Promise<void> {
  return window.getByText(text, { exact: true }).filter({ visible: true }).last().click();
}

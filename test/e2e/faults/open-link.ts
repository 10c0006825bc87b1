/** Opens deep links in the journey's app. */
import { expect } from 'vitest';
import { startBare } from '../kit/app.ts';
import { running } from '../kit/journey.ts';

export const question = () => running.window.getByRole('dialog').filter({ hasText: 'Open this link?' });

/** Opens a link as the system does, by starting a second instance of the app. That instance passes the link to the first one and exits. */
export async function openLink(link: string): Promise<void> {
  const second = startBare(running.userData, { words: [link] });
  expect(await second.ended, second.output()).toBe(0);
}

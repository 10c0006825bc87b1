/** Counts a user's clicks in all windows of an app, including the secret window. Typing and system dialogs do not count. */
import type { ConsoleMessage } from '@playwright/test';
import type { RunningApp } from './app.ts';

const mark = 'the test has clicked';

export async function clicksDuring({ app, window }: RunningApp, work: () => Promise<unknown>): Promise<number> {
  let clicks = 0;
  const count = (message: ConsoleMessage) => {
    if (message.text() === mark) clicks++;
  };
  await app.context().addInitScript(reportClicks, mark);
  for (const page of app.windows()) await page.evaluate(reportClicks, mark);
  app.context().on('console', count);
  await work();
  // The page's earlier messages arrive before this answer.
  await window.evaluate(() => undefined);
  app.context().off('console', count);
  return clicks;
}

/** Runs in each page. It reports through the console, because a click may close its window. */
function reportClicks(text: string): void {
  if (Reflect.has(globalThis, text)) return;
  Reflect.set(globalThis, text, true);
  // biome-ignore lint/suspicious/noConsole: the test reads the console
  addEventListener('pointerdown', () => console.debug(text), true);
}

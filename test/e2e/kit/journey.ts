/**
 * Lets the steps of a journey share one started app. A journey is a test file, and its steps are the files `SUBJECT.steps.ts` beside it.
 * Each journey runs in a process of its own.
 */
import { describe } from 'vitest';
import type { RunningApp } from './app.ts';
import { handsAt } from './hands.ts';

/** The journey's app, and the actions in its window. Both change when a step restarts the app. */
export let running: RunningApp;
export let hands: ReturnType<typeof handsAt>;

/** Makes `app` the journey's app. */
export function continueWith(app: RunningApp, timeoutMs = 60_000): void {
  running = app;
  hands = handsAt(app.window);
  app.window.setDefaultTimeout(timeoutMs);
}

/** Adds the tests and hooks of a file of steps to the journey. `npm run e2e -- JOURNEY -t SUBJECT` selects them. */
export function steps(subject: string, load: () => Promise<unknown>): void {
  describe(subject, async () => {
    await load();
  });
}

/** Tests what the app does with the operating system, its keychain and its own folder. No network runs. */
import { afterAll, beforeAll, describe } from 'vitest';
import { launch } from '../kit/app.ts';
import { continueWith, running, steps } from '../kit/journey.ts';

describe('without a profile', () => {
  beforeAll(async () => continueWith(await launch()));
  afterAll(() => running.close());

  steps('evidence', () => import('./evidence.steps.ts'));
  steps('menus and message boxes', () => import('./shell.steps.ts'));
  steps("Electron's security checklist", () => import('./security-checklist.steps.ts'));
});

// These steps test starts of the app, so each has a data folder of its own.
steps('the desktop', () => import('./desktop.steps.ts'));
steps('the data folder', () => import('./data-folder.steps.ts'));
steps('a forgotten passphrase', () => import('./forgotten-passphrase.steps.ts'));
steps('a bad keychain', () => import('./bad-keychain.steps.ts'));

/** One buyer trades in the app. Another one buys on the command line while the owner's app is locked. Both share one sample. */
import { afterAll, beforeAll } from 'vitest';
import { newFolder } from '../kit/app.ts';
import { continueWith, running, steps } from '../kit/journey.ts';
import { launchSample } from '../kit/sample-app.ts';

// The app writes its autostart entry into this folder.
beforeAll(async () => continueWith(await launchSample({ environment: { XDG_CONFIG_HOME: newFolder() } })), 900_000);
afterAll(() => running.close());

steps('a buyer in the app', () => import('./buyer.steps.ts'));
steps('sales while the app is locked', () => import('./locked-sales.steps.ts'));

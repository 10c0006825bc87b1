/** An owner adds a gateway, connects machines, and sells their feeds. All steps share one sample. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll } from 'vitest';
import { newFolder } from '../kit/app.ts';
import { continueWith, running, steps } from '../kit/journey.ts';
import { launchSample } from '../kit/sample-app.ts';

beforeAll(async () => {
  const folder = newFolder();
  const keys = join(folder, 'keys');
  writeFileSync(keys, '[plant]\naws_access_key_id=id\naws_secret_access_key=secret\naws_session_token=stored');
  const environment = { TZ: 'Europe/Berlin', AWS_SHARED_CREDENTIALS_FILE: keys, AWS_CONFIG_FILE: join(folder, 'config') };
  continueWith(await launchSample({ environment }));
}, 900_000);
afterAll(() => running.close());

steps('gateways, roles, names and buckets', () => import('./main-process.steps.ts'));
steps('connecting machines', () => import('./connect.steps.ts'));
steps('the viewer of a feed', () => import('./feed-viewer.steps.ts'));

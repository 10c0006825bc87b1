/** A buyer gives a bucket's credentials in the secret window. A server on loopback notes and refuses each request. */
import { writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { newFolder, picture } from '../kit/app.ts';
import { handsAt } from '../kit/hands.ts';
import { expectGoodLayout, patience, says } from '../kit/installations.ts';
import { launchSample } from '../kit/sample-app.ts';
import { answered, secretPage } from '../kit/secret-page.ts';
import { willChoose } from '../kit/system-dialogs.ts';

const template = {
  format: 'vouchsafe-template-1',
  name: 'presses',
  columns: [{ title: 'oil', unit: 'Cel', kind: 'number', intervalMs: 60_000 }],
  cadence: { periodSeconds: 3600, zone: null, every: { ms: 60_000, take: 'mean' } },
  promise: { between: [{ title: 'oil', low: '0', high: '110' }], minRows: 57, coverage: 95, maxGapSeconds: 300 },
  everyReading: false,
  recordWithinSeconds: null,
};

test("the app sends a long session token to the bucket, and an AWS profile's token once the user names the profile", {
  timeout: 900_000,
}, async () => {
  const tokens: unknown[] = [];
  const server = createServer(({ headers }, response) => {
    tokens.push(headers['x-amz-security-token']);
    response.writeHead(400).end('<Error><Code>ExpiredToken</Code></Error>');
  }).listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  const folder = newFolder();
  writeFileSync(join(folder, 'presses.json'), JSON.stringify(template));
  writeFileSync(join(folder, 'keys'), '[plant]\naws_access_key_id=id\naws_secret_access_key=secret\naws_session_token=stored');
  const environment = { AWS_SHARED_CREDENTIALS_FILE: join(folder, 'keys'), AWS_CONFIG_FILE: join(folder, 'config') };
  const running = await launchSample({ environment });
  onTestFinished(() => running.close());
  const { app, window } = running;
  window.setDefaultTimeout(120_000);
  const hands = handsAt(window);
  const endpoint = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  await hands.become('Carl');
  await hands.open('Fleets');
  await hands.press('New fleet');
  await hands.type({ Name: 'Presses' });
  await hands.select('Columns and conditions from', 'A template’s file');
  await willChoose(app, join(folder, 'presses.json'));
  await hands.press('Choose the file');
  await hands.select('Destination', 'S3 bucket');
  await hands.type({ Address: 's3://plant/presses', Endpoint: endpoint, 'Access key ID': 'carl' });

  await hands.press('Enter the credentials');
  const keys = await secretPage(app);
  const typed = 'token'.repeat(400);
  await keys.getByLabel('Secret access key').fill('secret');
  await keys.getByLabel('Session token').fill(typed);
  await picture(app, 'bucket-keys', keys);
  await answered(keys, () => keys.keyboard.press('Enter'));
  await says(running, /have expired/);

  await window.getByText('Use the keys of an AWS profile').click();
  await expectGoodLayout(running, 'bucket-fields');
  await hands.press('Enter the credentials');
  const profile = await secretPage(app);
  await profile.getByText(endpoint).waitFor();
  await profile.getByRole('button', { name: 'Connect' }).click();
  await profile.getByText('This is not the name of an AWS profile.').waitFor();
  await picture(app, 'bucket-profile', profile);
  expect(tokens).toEqual([typed]);
  await profile.getByRole('textbox').fill('plant');
  await answered(profile, () => profile.keyboard.press('Enter'));
  await expect.poll(() => tokens, patience).toEqual([typed, 'stored']);
});

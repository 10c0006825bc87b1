/** Tests the forms with which an owner adds, uses and removes a listener or a folder. */
import { expect, test } from 'vitest';
import { sourceRoute } from '../../../renderer/app/item-routes.ts';
import { chartsOf, sourceResponses, sourceWith } from '../kit/feed-views.ts';
import { failure, fileNamed, show } from '../kit/recorded.ts';
import { checkAt, clickText, confirm, expectCalls } from '../kit/recorded-steps.ts';
import { ids, recorded } from '../kit/recording.ts';
import { checkSecret } from '../kit/window-checks.ts';

const charts = chartsOf('owner', { kind: 'source', id: ids.source });

test('a listener for other computers needs a certificate and a key, and shows its newest token', async () => {
  const press = sourceWith({ name: 'Press', address: 'influx://0.0.0.0:8443', hasTls: true });
  const screen = await show('/feeds', {
    responses: {
      ...charts,
      ...sourceResponses(press, { 'press.force': 12.5 }),
      'source.add': { ...press, token: 'first-token' },
      'source.renewToken': { ...press, token: 'second-token' },
    },
  });
  const configuration = screen.window.getByRole('article', { name: 'Telegraf configuration' });
  await screen.press('Add a source');
  await clickText(screen, 'Telegraf or InfluxDB client');
  await screen.type({ Name: 'Press', Address: '0.0.0.0:8443' });
  expect(await screen.window.getByRole('dialog').getByRole('button', { name: 'Add the source' }).isDisabled()).toBe(true);
  for (const name of ['certificate', 'key']) {
    await screen.respond({ 'file.choose': [fileNamed(`${name}.pem`)] });
    await screen.press(`Choose the ${name}`);
    await screen.sees(`${name}.pem`);
  }
  await screen.check('source-tls');
  await confirm(screen, 'Add the source');
  const tls = { certificate: fileNamed('certificate.pem').token, key: fileNamed('key.pem').token };
  await expectCalls(screen, 'source.add', { name: 'Press', url: 'influx://0.0.0.0:8443', tls });
  expect(await configuration.innerText()).toMatch(/https:\/\/THIS-COMPUTER:8443.*token = "first-token"/s);
  await screen.sees('press.force');

  await screen.pick('More for this source', 'Replace the token');
  await confirm(screen, 'Replace the token');
  await configuration.getByText('second-token').waitFor();
});

test('a folder becomes a source, and its readings become a dataset', async () => {
  const oven = sourceWith({ name: 'Oven', kind: 'folder', address: '/home/ada/oven' });
  const dataset = recorded('owner', 'dataset.get', { datasetId: ids.newDataset });
  const screen = await show('/feeds/new-source', {
    responses: {
      ...charts,
      ...sourceResponses(oven, { heat: 209.5, fan: 9 }),
      'source.add': { ...oven, token: null },
      'source.import': { ...dataset, rounded: [], warnings: [] },
    },
  });
  await clickText(screen, 'Reads new files, and rows added to existing files.');
  await screen.type({ Name: 'Oven' });
  await confirm(screen, 'Choose the folder');
  await expectCalls(screen, 'source.add', { name: 'Oven', url: null });
  await screen.sees('209.5');

  await screen.press('Make a dataset');
  await screen.type({ Name: 'Oven readings' });
  await confirm(screen, 'Make the dataset');
  await expectCalls(screen, 'source.import', { name: 'Oven', datasetName: 'Oven readings' });
  await screen.window.getByRole('heading', { name: dataset.name }).waitFor();
});

test('a source that a feed uses stays, and another one is removed', async () => {
  const screen = await show(sourceRoute(ids.source), { responses: { 'source.remove': failure('SOURCE_IN_USE') } });
  await screen.pick('More for this source', 'Remove the source');
  await screen.agree('Remove the source');
  await screen.window.getByRole('dialog').getByText('SOURCE_IN_USE').waitFor();
  await screen.respond({ 'source.remove': {} });
  await confirm(screen, 'Remove the source');
  await expectCalls(screen, 'source.remove', { name: ids.source }, { name: ids.source });
  await screen.button('Close details').waitFor({ state: 'detached' });
});

test('an owner sets a webhook in the secret window, and removes it', async () => {
  let host: string | null = null;
  const view = () => ({ host, waiting: 0, failure: null });
  const screen = await show('/settings/network', {
    responses: {
      'health.webhook': view,
      'health.changeWebhook': ({ action }) => {
        host = action === 'set' ? 'hooks.example.org' : null;
        return view();
      },
    },
  });
  await screen.press('Set a webhook…');
  await checkAt(screen, 'settings-webhook', 'The webhook is at hooks.example.org.');
  await screen.press('Remove the webhook');
  await screen.button('Set a webhook…').waitFor();
  await expectCalls(screen, 'health.changeWebhook', { action: 'set' }, { action: 'remove' });
  const page = await screen.openSecret({ kind: 'webhook-url' });
  await page.getByLabel('URL', { exact: true }).fill('https://hooks.example.org/plant');
  expect(await checkSecret(screen, 'webhook-url', page)).toEqual([]);
});

test("an owner limits a source's age, and leaves its readings out of a backup", async () => {
  const oven = sourceWith({ name: 'Oven', keepDays: null, keepBytes: 1e10, bytes: 250e6 });
  const responses = { ...charts, ...sourceResponses(oven, { heat: 209.5 }), 'source.change': oven };
  const screen = await show(sourceRoute('Oven'), { responses });
  await screen.sees('No age limit');
  await screen.pick('More for this source', 'Change the limits');
  await screen.type({ 'Days to keep': '90' });
  await checkAt(screen, 'source-limits', 'The oldest readings beyond these limits are deleted');
  await confirm(screen, 'Save');
  await expectCalls(screen, 'source.change', { name: 'Oven', keepDays: 90, keepBytes: 1e10 });

  const settings = await show('/settings/backup', { responses: { ...responses, 'backup.save': { saved: true, bytes: 1000 } } });
  await settings.check('backup-readings');
  await clickText(settings, 'Include the readings of your sources (250 MB)');
  await settings.press('Save a backup');
  await expectCalls(settings, 'backup.save', { readings: false });
});

/** Tests a dataset that a command has imported without a time zone: its mark, and that every way to send it asks for the zone first. */
import { expect, test } from 'vitest';
import { UNKNOWN_ZONE } from '../../../core/dataset/table/exported.ts';
import { failure, show } from '../kit/recorded.ts';
import { ids, recorded } from '../kit/recording.ts';

const datasetId = ids.newDataset;
const known = recorded('owner', 'dataset.get', { datasetId });
const unknown = { ...known, zone: null, isZoneUnknown: true } as const;
const outline = recorded('owner', 'viewer.describe', { subject: { kind: 'dataset', id: datasetId } });
const responses = { 'dataset.get': unknown, 'viewer.describe': { ...outline, zone: UNKNOWN_ZONE }, 'preset.list': [] };
const title = 'The time zone of this dataset is unknown';

test('the page shows the times as written, and asks about an hour that repeats when the zone is set', async () => {
  const screen = await show(`/datasets/${datasetId}`, {
    responses: {
      ...responses,
      'dataset.setZone': ({ repeatedHour }) => (repeatedHour ? { ...known, notes: [] } : failure('DATASET_HOUR_UNCLEAR')),
    },
  });
  await screen.sees('(as written)');
  await screen.check('zone-unknown');
  await screen.select('Times without a zone are in', 'Europe/Berlin');
  await screen.press('Set the zone');
  await screen.press('Summer time');
  await screen.sees('The dataset’s times are in Europe/Berlin.');
  expect(screen.calls('dataset.setZone').at(-1)).toEqual({ datasetId, zone: 'Europe/Berlin', repeatedHour: 'summer' });
});

test('the list marks the dataset', async () => {
  const page = recorded('owner', 'dataset.list', { archived: false, withoutOfferParts: true, offset: 0, limit: 50 });
  const items = page.items.map((dataset) => (dataset.datasetId === datasetId ? unknown : dataset));
  const screen = await show('/datasets', { responses: { 'dataset.list': { ...page, items } } });
  await expect.poll(() => screen.window.getByText('Zone unknown').count()).toBe(1);
});

test('Sell and Share start with the zone, and continue once it is set', async () => {
  const screen = await show(`/datasets/${datasetId}/share`, { responses });
  await screen.window.getByRole('dialog').getByText(title).waitFor();
  await screen.check('zone-before-share');
  await screen.goTo(`/datasets/${datasetId}/sell`);
  await screen.button('Set the zone').waitFor();
  await screen.respond({ 'dataset.get': known });
  await expect.poll(() => screen.window.getByRole('textbox').count()).toBeGreaterThan(0);
});

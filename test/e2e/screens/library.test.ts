/** Tests My data and Purchases: sorting, selecting several rows, tags, and the context menus of rows. */
import { expect, test } from 'vitest';
import { pageOf } from '../../../core/platform/operations/page.ts';
import type { DatasetView } from '../../../core/trade/operations/datasets.ts';
import { drop } from '../kit/drop.ts';
import { failure, pending, type Responses, show } from '../kit/recorded.ts';
import { ids, recorded } from '../kit/recording.ts';

const idOf = (number: number) => `0x${number.toString(16).padStart(64, '0')}`;
const model = recorded('owner', 'dataset.get', { datasetId: ids.newDataset });
const sold = recorded('owner', 'dataset.holders', { datasetId: ids.dataset });
const unsent = { covered: [], recipients: [], onOffer: [], unsold: [], disclosed: [] };

function datasetOf(number: number, changes: Partial<DatasetView> = {}): DatasetView {
  const datasetId = idOf(number);
  const versions = [{ datasetId, number: 1, createdAtMs: model.createdAtMs, rows: model.rows, mode: null }];
  return { ...model, datasetId, name: `Pump ${number}`, versions, ...changes };
}

const boiler = datasetOf(1, {
  name: 'Kesselhaus Süd, Vorlauftemperatur',
  rows: 31_536_000,
  tags: ['boiler', 'Halle 2'],
  zone: 'Europe/Berlin',
  period: { firstMs: Date.UTC(2025, 11, 27, 23), lastMs: Date.UTC(2026, 8, 28) },
  versions: [{ datasetId: idOf(1), number: 2, createdAtMs: model.createdAtMs, rows: 31_536_000, mode: 'add' }],
});
const datasets = [boiler, datasetOf(2, { tags: ['boiler'] }), datasetOf(3, { name: '=1+1', period: null })];
while (datasets.length < 60) datasets.push(datasetOf(datasets.length + 1));

const responses: Responses = {
  'dataset.list': (request) => pageOf(datasets, request),
  'dataset.tags': ['boiler', 'Halle 2', 'old'],
  'dataset.tag': {},
  'dataset.archive': {},
  'requirement.wanted': ({ datasetIds }) => datasetIds.map((id) => (id === idOf(2) ? 2 : 0)),
  // The sample's dataset stands for the boiler's first version.
  'dataset.allHolders': ({ datasetIds }) => datasetIds.map((id) => (id === boiler.datasetId ? sold : unsent)),
};

test('shows what each dataset holds and where its versions have gone, and tags a selection', async () => {
  const screen = await show('/datasets', { responses });
  await screen
    .row(/^Kesselhaus.*Version 2.*Halle 2 28\sDec\s2025.*28\sSept?\s2026 31,536,000 .*On sale.*only a part.*Offered to .*Delivered to /)
    .waitFor();
  await screen.row(/^Pump 2 2 matching requests .*Only you/).waitFor();
  for (const name of [/^Kesselhaus/, /^Pump 2 /]) await screen.row(name).getByRole('checkbox').click();
  await screen.sees('2 selected');
  await screen.check('library-selected');

  await screen.press('Tags');
  const box = (name: string) => screen.window.getByRole('dialog').getByRole('checkbox', { name });
  await expect.poll(() => box('boiler').isChecked()).toBe(true);
  expect(await box('Halle 2').evaluate((input: HTMLInputElement) => input.indeterminate)).toBe(true);
  await box('boiler').press('Space');
  await screen.type({ 'New tags': 'roof,Plant A, ' });
  await screen.respond({ 'dataset.tag': failure('DATASET_TAG_INVALID') });
  await screen.agree('Save');
  await screen.sees('The step failed.');
  await screen.check('library-tags');
  await screen.respond({ 'dataset.tag': {} });
  await screen.agree('Save');
  await screen.window.getByRole('dialog').waitFor({ state: 'detached' });
  expect(screen.calls('dataset.tag').at(-1)).toEqual({ datasetIds: [idOf(1), idOf(2)], add: ['roof', 'Plant A'], remove: ['boiler'] });
});

test('asks for the datasets of one group of readers', async () => {
  const screen = await show('/datasets', { responses });
  await screen.window.getByRole('button', { name: /Which datasets/ }).click();
  await screen.respond({ 'dataset.list': { items: [], total: 0 } });
  await screen.window.getByRole('option', { name: 'Readable by the operator' }).click();
  await screen.sees('No dataset fits this filter');
  expect(screen.calls('dataset.list')).toContainEqual(expect.objectContaining({ readers: 'operator', offset: 0 }));
});

test('sorts by keyboard from any page, and keeps the focus on the heading', async () => {
  const screen = await show('/datasets', { responses });
  const lastRequest = () => screen.calls('dataset.list').findLast(({ limit }) => limit !== 0);
  const sortOf = (name: string) => screen.window.getByRole('columnheader', { name }).getAttribute('aria-sort');
  await screen.press('Next page');
  await screen.row(/^Pump 51 /).waitFor();
  await screen.button('Rows').press('Enter');
  await expect.poll(lastRequest).toMatchObject({ sort: { by: 'rows', descending: true }, offset: 0 });
  await screen.row(/^Kesselhaus/).waitFor();
  await screen.window.keyboard.press('Space');
  await expect.poll(lastRequest).toMatchObject({ sort: { by: 'rows', descending: false } });
  expect([await sortOf('Rows'), await sortOf('Imported')]).toEqual(['ascending', null]);
  await screen.window.keyboard.press('Enter');
  await expect.poll(() => sortOf('Imported')).toBe('descending');
});

test('selects with the keyboard and the mouse, across pages, until the search changes', async () => {
  const screen = await show('/datasets', { responses });
  const { keyboard } = screen.window;
  const bar = screen.window.getByRole('region', { name: 'Selected datasets' });
  await screen.row(/^Kesselhaus/).focus();
  for (const [key, count] of [
    ['Space', 1],
    ['Shift+ArrowDown', 2],
    ['Shift+ArrowDown', 3],
    ['Shift+ArrowUp', 2],
    ['ControlOrMeta+a', 50],
  ] as const) {
    await keyboard.press(key);
    await bar.getByText(`${count} selected`, { exact: true }).waitFor();
  }
  await keyboard.press('Escape');
  await bar.waitFor({ state: 'detached' });

  await screen.row(/^Pump 4 /).click({ modifiers: ['ControlOrMeta'] });
  await screen.row(/^Pump 6 /).click({ modifiers: ['Shift'] });
  await screen.press('Next page');
  await screen
    .row(/^Pump 51 /)
    .getByRole('checkbox')
    .click();
  await screen.press('Archive');
  await screen.sees('4 datasets are archived.');
  expect(screen.calls('dataset.archive')).toEqual([{ datasetId: idOf(4), moreIds: [5, 6, 51].map(idOf), archived: true }]);
  await screen.window.getByRole('searchbox', { name: 'Search datasets' }).fill('pump');
  await bar.waitFor({ state: 'detached' });
});

test("a row's menu copies text as text, and acts on the selection if the row belongs to it", async () => {
  const screen = await show('/datasets', { responses });
  const { keyboard } = screen.window;
  const entries = screen.window.getByRole('menuitem');
  const hasFocus = (name: RegExp) => screen.row(name).evaluate((row) => row === document.activeElement);
  await screen.row(/^=1\+1/).click({ button: 'right' });
  await expect.poll(() => entries.allInnerTexts()).toEqual(['Open', 'Copy', 'Update', 'Rename', 'Tags', 'Archive', 'Delete']);
  await screen.check('library-menu');
  await entries.getByText('Copy').click();
  await expect.poll(() => screen.calls('app.copy')).toEqual([{ text: expect.stringMatching(/^ =1\+1\t–\t48\t[^\t]+\tOnly you$/) }]);
  await expect.poll(() => hasFocus(/^=1\+1/)).toBe(true);

  await keyboard.press('Shift+ArrowDown');
  await expect.poll(() => hasFocus(/^Pump 4 /)).toBe(true);
  // A Mac has no menu key.
  if (process.platform === 'darwin') await screen.row(/^Pump 4 /).click({ button: 'right' });
  else await keyboard.press('ContextMenu');
  await expect.poll(() => entries.allInnerTexts()).toEqual(['Tags', 'Archive', 'Delete']);
  await keyboard.press('Enter');
  await screen.sees('Tags of 2 datasets');
});

test('deletes the selected datasets, and ends the selection when they have left the list', async () => {
  const deleted = new Set<string>();
  const screen = await show('/datasets', {
    responses: {
      ...responses,
      'dataset.list': (request) =>
        pageOf(
          datasets.filter(({ datasetId }) => !deleted.has(datasetId)),
          request,
        ),
      'dataset.holders': unsent,
      'deletion.plan': ({ datasetId }) => ({ offers: null, deletedIds: [datasetId], parts: [] }),
      'dataset.delete': ({ datasetId }) => {
        deleted.add(datasetId);
        return { datasetId, name: 'Pump', askedAtMs: 0, state: 'deleted', nodes: [], obstacle: null, parts: [] };
      },
    },
  });
  for (const name of [/^Pump 4 /, /^Pump 6 /]) await screen.row(name).getByRole('checkbox').click();
  await screen.press('Delete');
  await screen.agree('Delete');
  await screen.window.getByRole('dialog').waitFor({ state: 'detached' });
  expect([...deleted]).toEqual([idOf(4), idOf(6)]);
  await screen.respond({});
  await screen.window.getByRole('region', { name: 'Selected datasets' }).waitFor({ state: 'detached' });
});

test("a dataset's page shows its tags, and adds one with Enter", async () => {
  const screen = await show(`/datasets/${ids.newDataset}`, {
    responses: { 'dataset.get': { ...model, tags: ['roof'] }, 'dataset.tag': {} },
  });
  await screen.sees('roof');
  await screen.press('Tags');
  await screen.type({ 'New tags': 'Hall 2' });
  await screen.window.keyboard.press('Enter');
  await expect.poll(() => screen.calls('dataset.tag')).toEqual([{ datasetIds: [ids.newDataset], add: ['Hall 2'], remove: [] }]);
});

test('a file that is dropped on a row goes to that dataset', async () => {
  const screen = await show('/datasets', {
    responses: { ...responses, 'dataset.list': pageOf([boiler], {}), 'dataset.get': pending, 'dataset.importSettings': pending },
  });
  await drop(screen.window, 'Delivered to', import.meta.filename);
  await expect.poll(() => screen.window.url()).toContain(`#/datasets/${boiler.datasetId}/update`);
});

test('purchases sort across pages and kinds, and a row saves or deletes its data', async () => {
  const [bought] = recorded('buyer', 'received.list', {}).items;
  const all = Array.from(
    { length: 60 },
    (_, index) => bought && { ...bought, offerId: String(index + 1), listingTitle: `Kiln ${index + 1}`, rows: 100 + index },
  ).filter((each) => each !== undefined);
  const screen = await show('/received', {
    as: 'buyer',
    responses: {
      'received.list': (request) => pageOf(request.offerId === undefined ? all : [], request),
      'received.delete': {},
      'market.origin': recorded('buyer', 'market.origin', { offerId: ids.paidOffer }),
    },
  });
  const titles = screen.window.getByRole('grid').locator('strong');
  const firstTitles = async () => (await titles.allInnerTexts()).slice(0, 2);
  await screen.window.getByRole('columnheader').nth(2).getByRole('button').click();
  await expect.poll(firstTitles).toEqual(['Kiln 60', 'Kiln 59']);
  await screen.press('Next page');
  await screen
    .row(/Subscription/)
    .first()
    .waitFor();
  await screen.press('Data');
  await expect
    .poll(() =>
      titles
        .getByText(/^Kiln/)
        .allInnerTexts()
        .then((names) => names.slice(8, 10)),
    )
    .toEqual(['Kiln 9', 'Kiln 10']);

  const choose = async (entry: RegExp) => {
    await screen.row(/^Kiln 2 /).click({ button: 'right' });
    await screen.window.getByRole('menuitem', { name: entry }).click();
  };
  await choose(/^Save/);
  await screen.window.getByRole('dialog', { name: 'Kiln 2' }).getByRole('button', { name: /^Save/ }).waitFor();
  await screen.check('purchase-save');
  await screen.agree('Close');
  await choose(/^Delete/);
  await screen.agree('Delete');
  await expect.poll(() => screen.calls('received.delete')).toEqual([{ offerId: '2' }]);
});

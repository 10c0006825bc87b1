/** Tests a dataset's page: its buttons, "Who has this data?", its versions, and the question before deleting. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { PRICE_MIN_WEI } from '../../../core/base/coins.ts';
import type { Changes } from '../../../core/dataset/table/changes.ts';
import type { HoldersView, HolderView } from '../../../core/program/operations/holders.ts';
import type { NodeDeletionView } from '../../../core/trade/operations/deletions.ts';
import { newFolder } from '../kit/app.ts';
import { drop } from '../kit/drop.ts';
import { failure, pending, type Responses, type Screen, show } from '../kit/recorded.ts';
import { ids, nowMs, recorded } from '../kit/recording.ts';

const DAY_MS = 86_400_000;
const [firstId, secondId] = [ids.sharedDataset, ids.dataset];
const page = `/datasets/${secondId}`;
const versions = [
  { datasetId: firstId, number: 1, createdAtMs: nowMs - 9 * DAY_MS, rows: 48, mode: null },
  { datasetId: secondId, number: 2, createdAtMs: nowMs - DAY_MS, rows: 2000, mode: 'add' as const },
];
const paid = recorded('owner', 'offer.get', { offerId: ids.paidOffer });
const sale: HolderView = {
  datasetId: firstId,
  version: 1,
  partName: null,
  offerId: ids.paidOffer,
  listingId: null,
  shareId: null,
  state: 'paid',
  member: paid.consumer,
  title: null,
  columns: ['Temperature', 'Pressure'],
  hasOriginal: true,
  period: { firstMs: Date.UTC(2026, 2, 2), lastMs: Date.UTC(2026, 2, 3, 23) },
  atMs: Date.UTC(2026, 11, 28, 9, 30),
  price: String(2n * 10n ** 18n),
  terms: { hash: `0x${'ab'.repeat(32)}`, licence: 'CC-BY-4.0' },
};
const listed = { ...sale, offerId: null, state: null, member: null, hasOriginal: false, terms: null };
const holders: HoldersView = {
  covered: versions.map(({ datasetId, number }) => ({ datasetId, version: number, partName: null })),
  recipients: [
    sale,
    { ...sale, datasetId: secondId, version: 2, partName: 'Morning', offerId: '7', shareId: ids.share, price: String(PRICE_MIN_WEI) },
  ],
  onOffer: [
    { ...listed, listingId: ids.listing, title: 'Boiler, October', admits: 'all' },
    { ...listed, datasetId: secondId, version: 2, shareId: ids.invitedShare, title: 'Lab', price: String(PRICE_MIN_WEI) },
  ],
  unsold: [{ ...sale, offerId: '8', state: 'unsold', preview: 'rows' }],
  disclosed: [
    { ...listed, step: 'listing', title: 'Boiler, May', state: 'ended', preview: 'chart', price: null },
    { ...listed, step: 'upload', state: 'open', price: null, columns: Array.from({ length: 12 }, (_, index) => `Sensor ${index + 1}`) },
  ],
};
const earlier = { firstMs: nowMs - 20 * DAY_MS, lastMs: nowMs - 10 * DAY_MS };
const added = { firstMs: earlier.lastMs + 1, lastMs: nowMs - DAY_MS };
const changes: Changes = {
  before: { rows: 48, period: earlier },
  after: { rows: 2000, period: { ...earlier, lastMs: added.lastMs } },
  addedColumns: [],
  removedColumns: [],
  units: [],
  readings: { added: 3904, overlapping: 0, changed: 0, removed: 0 },
  altersEarlier: false,
  spans: [
    { effect: 'kept', ...earlier },
    { effect: 'added', ...added },
  ],
};
const withVersions: Responses = {
  'dataset.changes': ({ datasetId }) => (datasetId === firstId ? null : { since: 1, changes }),
  'dataset.get': (request) => ({ ...recorded('owner', 'dataset.get', request), name: 'Boiler', versions }),
  'dataset.holders': holders,
};

const hash = ({ window }: Screen) => new URL(window.url()).hash.slice(1);
const rowsOf = async ({ window }: Screen, table: string) =>
  (await window.getByRole('region', { name: table }).locator('tbody tr').allInnerTexts()).map((text) => text.replace(/\s+/g, ' ').trim());

async function menuEntries(screen: Screen): Promise<string[]> {
  await screen.press('More actions');
  await screen.window.getByRole('menu').waitFor();
  const entries = await screen.window.getByRole('menuitem').allInnerTexts();
  await screen.window.keyboard.press('Escape');
  return entries.map((entry) => entry.split('\n')[0] ?? '');
}

test('one tab lists who has the data and what is on offer, and keeps the settings of the sale', async () => {
  const screen = await show(`${page}/sale`, { responses: withVersions });
  expect(await screen.window.getByRole('tab').allInnerTexts()).toEqual([
    'Overview',
    'Quality',
    'Who has this data?',
    expect.stringMatching(/^Versions/),
    'Details',
  ]);
  expect(await rowsOf(screen, 'Table of those who have the data')).toEqual([
    expect.stringMatching(/Offer Paid 1 Temperature, Pressure With the original file .*Mar.*2026.* UTC .*Dec.*2026.* 2 coins CC-BY-4.0/),
    expect.stringMatching(/Share Delivered 2 .*From “Morning” .* Free CC-BY-4.0/),
  ]);
  expect(await rowsOf(screen, 'Table of what is on offer')).toEqual([
    expect.stringMatching(/^Every member Boiler, October Listing Stop selling 1 .* 2 coins/),
    expect.stringMatching(/^Lab Share Invited End share 2 .* Free/),
  ]);
  await screen.sees('stay with the version for which they were made');
  for (const button of ['Change the sale', 'Stop selling']) await screen.button(button).waitFor();
  await screen.window.getByText('12 columns').click();
  expect(await rowsOf(screen, 'Table of other readers')).toEqual([
    expect.stringMatching(/^Every member Through “Boiler, May”, which you have ended /),
    expect.stringMatching(/^What they see: Title .* a rough chart$/),
    expect.stringMatching(/^The operator .* Delete… 1 .*Sensor 12 /),
    'What they see: The readings',
  ]);
  await screen.check('dataset-holders');
  await screen.respond({ 'listing.end': failure('DISK_FULL') });
  await screen.press('Stop selling');
  await screen.agree('Stop selling');
  await expect.poll(() => screen.calls('listing.end')).toEqual([{ listingId: ids.listing }]);
  await screen.agree('Cancel');

  expect(await screen.button('Listing').getAttribute('href')).toContain(`/datasets/${firstId}/sale`);
  await screen.sees('Each offer held one of the two keys to the data');
  expect(await rowsOf(screen, 'Table of those who got only an offer')).toEqual([expect.stringMatching(/Not sold.*20 exact rows/)]);
  await screen.press('Offer');
  await expect.poll(() => hash(screen)).toBe(`/grants/${ids.paidOffer}`);
});

test('an earlier upload says what its original holds beyond the table', async () => {
  const uploadedBeyond = ['The earlier names of renamed columns.'];
  const screen = await show(page, {
    responses: { 'dataset.get': (request) => ({ ...recorded('owner', 'dataset.get', request), uploadedBeyond }) },
  });
  await screen.sees('This dataset was uploaded with its original file');
  await screen.sees('The earlier names of renamed columns.');
  await screen.check('dataset-uploaded-original');
});

test('Home leads to a watched folder that has stopped uploading, where the owner decides', async () => {
  const folder = { path: '/measured', quietSeconds: 60, uploads: null as boolean | null, error: null };
  const decisions: unknown[] = [];
  const watched = () => ({ folder, files: [] });
  const change: Responses['watch.change'] = (request) => {
    decisions.push(request);
    return watched();
  };
  const screen = await show('/', { responses: { 'watch.get': watched, 'watch.change': change } });
  await screen.sees('The watched folder has stopped uploading.');
  await screen.window.locator('a[href$="/datasets/watched"]').first().click();
  await screen.sees('New files are still imported');
  await screen.check('watched-undecided');
  await screen.press('Only import');
  await screen.window.getByText('Also upload an encrypted copy of each new dataset').click();
  await expect.poll(() => decisions).toEqual([{ uploads: false }, { uploads: true }]);
});

test('the newest version leads to the earlier one, which says that it is not the newest', async () => {
  const screen = await show(page, { responses: withVersions });
  await screen.sees('An earlier version is still on offer');
  expect(await menuEntries(screen)).toEqual([
    'Update',
    'See open requests',
    'Make a part',
    'Save the original file',
    'Rename',
    'Archive',
    'Delete',
  ]);
  await screen.tab(/^Versions/);
  expect(await rowsOf(screen, 'Table of the versions')).toEqual([
    expect.stringMatching(/^Version 2 \(this page\) Readings added .* 2,000 Delete$/),
    expect.stringMatching(/^Version 1 First import .* 48 Delete$/),
  ]);
  await screen.sees('What changed from version 1 to version 2');
  await screen.check('dataset-versions');

  await screen.press('Version 1');
  await screen.sees('Version 1 is not the newest');
  expect(await menuEntries(screen)).toEqual([
    'Make a part',
    'Upload encrypted copy',
    'Save the original file',
    'Rename',
    'Archive',
    'Delete',
  ]);
  await screen.check('dataset-earlier');
  await screen.press('Open the newest');
  await expect.poll(() => hash(screen)).toBe(page);
});

test('one version is deleted after a question that says what stays, and the page then shows the current one', async () => {
  const screen = await show(page, {
    responses: {
      ...withVersions,
      'deletion.plan': ({ datasetId }) => ({
        offers: { open: 0, keptUntil: null },
        deletedIds: [datasetId],
        parts: [],
        exclusiveSale: datasetId === secondId ? 'running' : undefined,
      }),
      'dataset.delete': { datasetId: secondId, name: 'Boiler', askedAtMs: nowMs, state: 'deleted', nodes: [], obstacle: null, parts: [] },
    },
  });
  await screen.tab(/^Versions/);
  await screen.press('Delete version 1');
  for (const text of ['Later versions keep the readings', 'still binds the other versions']) await screen.sees(text);
  await screen.press('Cancel');
  await screen.press('Delete version 2');
  for (const text of ['Version 1 becomes the current one', 'An exclusive sale will cover the whole dataset']) await screen.sees(text);
  await screen.check('dataset-delete-version');
  await screen.agree('Delete');
  await expect.poll(() => hash(screen)).toBe(`/datasets/${firstId}`);
  expect(screen.calls('dataset.delete')).toEqual([{ datasetId: secondId, withParts: false, versions: 'only' }]);
});

test('the menu saves the original file', async () => {
  const screen = await show(page, { responses: { 'dataset.save': { path: '/tmp/boiler.xlsx' } } });
  await screen.pick('More actions', 'Save the original file');
  await screen.sees('“boiler.xlsx” is saved.');
});

test('a part of an earlier version says so before it is sold', async () => {
  const own = recorded('owner', 'dataset.get', { datasetId: ids.newDataset });
  const part = { ...own, part: { sourceId: firstId, sourceName: 'Boiler', depth: 1, forOffer: false } };
  const source = { ...recorded('owner', 'dataset.get', { datasetId: firstId }), versions };
  const screen = await show(`/datasets/${ids.newDataset}/sell`, {
    responses: { 'dataset.get': ({ datasetId }) => (datasetId === firstId ? source : part) },
  });
  await screen.sees('This part is from version 1, which is not the newest');
  expect(await screen.button('Open the newest').getAttribute('href')).toContain(page);
});

test('a file that is dropped on the page is for a new version', async () => {
  const path = join(newFolder(), 'november.csv');
  writeFileSync(path, 'time,flow\n');
  const screen = await show(page, {
    responses: { 'dataset.importSettings': pending },
  });
  await drop(screen.window, '(UTC)', path);
  await expect.poll(() => hash(screen)).toBe(`${page}/update`);
});

test('Sell and Share ask what to take only if the view leaves something out', async () => {
  const datasetId = ids.newDataset;
  const screen = await show(`/datasets/${datasetId}`, { responses: viewing(datasetId) });
  expect(await screen.window.getByRole('button', { name: /^(Sell|Share)/ }).allInnerTexts()).toEqual(['Sell', 'Share']);
  await screen.press('Share');
  await expect.poll(() => screen.calls('share.plan')).toEqual([{ datasetId, original: false, ranges: false }]);
  await screen.agree('Cancel');

  await screen.press('Zoom in');
  await screen.press('Share');
  await screen.check('dataset-share-choice');
  await screen.window.getByRole('menuitem', { name: /^The present view/ }).click();
  const narrowed = { datasetId, columns: [1], fromMs: expect.any(Number), untilMs: expect.any(Number) };
  await expect.poll(() => screen.calls('share.plan').at(-1)).toMatchObject(narrowed);
  await screen.agree('Cancel');

  await screen.pick('Sell', 'The present view');
  await screen.button('Continue to the price').waitFor();
  expect(await screen.window.getByRole('textbox', { name: 'From', exact: true }).inputValue()).toMatch(/^2026-03-02/);
  await screen.agree('Cancel');
  await screen.pick('Sell', 'Everything');
  await expect.poll(() => hash(screen)).toBe(`/datasets/${datasetId}/sell`);
});

/** Answers the calls for any view of a dataset as for the whole dataset. */
function viewing(datasetId: string): Responses {
  const { sealed, readers, kind, title, price, periodSeconds, fromMs, untilMs } =
    recorded('owner', 'share.list', {})[0] ?? recorded('owner', 'share.plan', {});
  const shared = { sealed, readers, kind, title, price, periodSeconds, fromMs, untilMs };
  const { columns, rows } = recorded('owner', 'dataset.get', { datasetId });
  return {
    'viewer.read': recorded('owner', 'viewer.read', { subject: { kind: 'dataset', id: datasetId } }),
    'share.plan': { ...shared, columns: [], isPriceFixed: false, exposure: null, needsConsent: null, becomesPublic: [], warnings: [] },
    'dataset.contents': { columns: columns.map((column) => ({ ...column, rounded: false })), rows, period: null, firstRows: [], notes: [] },
  };
}

test('Delete says that it takes all versions, and names what ends with each', async () => {
  const plan = { offers: { open: 0, keptUntil: null }, deletedIds: [secondId, firstId], parts: [] };
  const screen = await show(page, { responses: { ...withVersions, 'deletion.plan': plan } });
  await screen.pick('More actions', 'Delete');
  await screen.sees('All versions are deleted, 2 in total.');
  const dialog = screen.window.getByRole('dialog', { name: 'Delete “Boiler” permanently?' });
  expect(await dialog.getByRole('listitem').allInnerTexts()).toEqual(['The listing “Boiler, October”', 'The share with Lab']);
  expect(await dialog.innerText()).toMatch(/Who has the data\s+(?!Nobody)\S/);
  await screen.check('dataset-delete');
});

test('Delete says that the listing of a part ends only if the part is deleted too', async () => {
  const part = { datasetId: ids.newDataset, name: 'Morning' };
  const listed = {
    ...sale,
    datasetId: part.datasetId,
    offerId: null,
    listingId: ids.listing,
    state: null,
    member: null,
    title: 'Mornings',
  };
  const screen = await show(page, {
    responses: {
      'dataset.holders': { covered: [], recipients: [], onOffer: [listed], unsold: [], disclosed: [] },
      'deletion.plan': ({ withParts }) => ({
        offers: { open: 0, keptUntil: null },
        deletedIds: withParts ? [secondId, part.datasetId] : [secondId],
        parts: [part],
      }),
    },
  });
  const text = () => screen.window.getByRole('dialog').innerText();
  await screen.pick('More actions', 'Delete');
  await expect.poll(text).toMatch(/What ends\s+No offer, listing or share ends\..*Parts that stay\s+Morning\s+The listing “Mornings”/s);
  await screen.check('dataset-delete-part-stays');
  await screen.window.getByText('Also delete its part').click();
  await expect.poll(text).toMatch(/What ends\s+The listing “Mornings”/);
});

test('a deletion of sold data is scheduled, and counts as unfinished only if a storage node has not accepted it', async () => {
  const until = Math.floor((nowMs + 30 * DAY_MS) / 1000);
  const kept = (number: number) => ({ number, url: `http://node-${number}`, retired: false, state: 'kept' as const, until, error: null });
  const deletion = { datasetId: secondId, name: 'Boiler', askedAtMs: nowMs, state: 'deleting' as const, obstacle: null };
  const listOf = (...nodes: NodeDeletionView[]) => ({ 'deletion.list': { items: [{ ...deletion, nodes }], total: 1 } });
  const screen = await show('/datasets', { responses: listOf(kept(1), kept(2), { ...kept(3), state: 'away', until: null }) });
  await screen.sees('1 deletion is not finished yet.');
  await screen.respond(listOf(kept(1), kept(2), kept(3)));
  await screen.window.getByText('1 deletion is not finished yet.').waitFor({ state: 'detached' });
  await screen.respond(listOf(kept(1), kept(2), { ...kept(3), state: 'away', until: null }));
  await screen.press('Show');
  await screen.row(/^Boiler 2 of 3 storage nodes have confirmed Deleting/).waitFor();

  await screen.respond({ ...listOf(kept(1), kept(2), kept(3)), 'dataset.get': failure('DATASET_DELETED') });
  await screen.row(/^Boiler Kept for a buyer until .* Scheduled/).click();
  await screen.sees('You need not do anything.');
  await screen.check('deletion-scheduled');
});

test('a step of the recording is worded as done only when it is done', async () => {
  const dataset = recorded('owner', 'dataset.get', { datasetId: secondId });
  const screen = await show(page, { responses: { 'dataset.get': { ...dataset, state: 'encrypted', publishing: true } } });
  const steps = screen.window.getByRole('list').filter({ hasText: 'Protected against changes' });
  await expect.poll(() => steps.innerText()).toMatch(/Encrypted\s+Send to the storage nodes.*\sRecord\s+Prepare for offers/s);
  await screen.check('dataset-recording');
});

test('deletes several datasets with one question, and says how far it came if one of them fails', async () => {
  const { items } = recorded('owner', 'dataset.list', { archived: false, withoutOfferParts: true, offset: 0 });
  const deletion = { name: 'Deleted', askedAtMs: nowMs, state: 'deleted' as const, nodes: [], obstacle: null, parts: [] };
  const screen = await show('/datasets', {
    responses: {
      'dataset.holders': { covered: [], recipients: [], onOffer: [], unsold: [], disclosed: [] },
      'deletion.plan': ({ datasetId }) => ({ offers: { open: 0, keptUntil: null }, deletedIds: [datasetId], parts: [] }),
      'dataset.delete': ({ datasetId }) => (datasetId === items[0]?.datasetId ? { ...deletion, datasetId } : failure('DISK_FULL')),
    },
  });
  await screen.window.getByRole('row').nth(1).focus();
  await screen.window.keyboard.press('ControlOrMeta+a');
  await screen.press('Delete');
  const dialog = screen.window.getByRole('dialog', { name: `Delete ${items.length} datasets permanently?` });
  await dialog.getByText(items.map(({ name }) => name).join(', ')).waitFor();
  await screen.agree('Delete');
  await dialog.getByRole('alert').waitFor();
  await screen.sees('The first dataset is deleted.');
  await screen.check('datasets-delete');

  await screen.respond({ 'dataset.delete': ({ datasetId }) => ({ ...deletion, datasetId }) });
  await screen.agree('Delete');
  await dialog.waitFor({ state: 'detached' });
  expect(screen.calls('dataset.delete').slice(2)).toEqual(items.map(({ datasetId }) => ({ datasetId, withParts: false, versions: 'all' })));
});

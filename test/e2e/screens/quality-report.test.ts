/** Tests the tab Quality of a dataset and of a purchase, and the findings in My data and on Home. */
import { expect, test } from 'vitest';
import type { ColumnReport, QualityReport } from '../../../core/proofs/quality-report/report.ts';
import { picture } from '../kit/app.ts';
import { failure, fileNamed, pending, type Responses, show } from '../kit/recorded.ts';
import { ids, recorded } from '../kit/recording.ts';

const HOUR_MS = 3_600_000;
const subject = { kind: 'dataset', id: ids.dataset } as const;
const outline = recorded('owner', 'viewer.describe', { subject });
const dayMs = (day: number) => (outline.extent?.from ?? 0) + 24 * day * HOUR_MS;
const faultOn = (day: number, hours: number) => ({
  firstRow: 288 * day + 1,
  lastRow: 288 * day + 1 + 12 * hours,
  period: { firstMs: dayMs(day), lastMs: dayMs(day) + hours * HOUR_MS },
});
const good: ColumnReport = { position: 2, title: 'Pressure', unit: 'bar', unsuited: null, isShort: false, findings: [] };
const findings: ColumnReport['findings'] = [
  { kind: 'frozen', faults: [faultOn(2, 20), faultOn(6, 8)], hasMore: false },
  { kind: 'spikes', faults: [faultOn(4, 0)], hasMore: false },
];
const report: QualityReport = {
  rows: 22_695,
  columns: [
    { ...good, position: 1, title: 'Oil', unit: 'Cel', findings },
    good,
    { ...good, position: 3, title: 'Energy', unit: 'kW.h', unsuited: 'counter' },
  ],
  parts: [
    { columns: [1], fromMs: dayMs(7), toMs: dayMs(9), rows: 576 },
    { columns: [2, 3], fromMs: null, toMs: null, rows: 22_695 },
  ],
};

test('lists the findings of each column, zooms to one, and leads to a part without them', async () => {
  const screen = await show(`/datasets/${ids.dataset}`, {
    responses: { 'dataset.quality': report, 'dataset.contents': recorded('owner', 'dataset.contents', { datasetId: ids.dataset }) },
  });
  await screen.tab('Quality');
  await screen.sees('Findings in 1 column of 3');
  await screen.row(/^Oil.*frozen at one value \(2 times\); too many spikes/).waitFor();
  await screen.row(/^Energy.*seems to be a counter/).waitFor();
  await screen.sees(/They cannot find drift/);
  await screen.check('quality-report');

  await screen.press('Show in the chart');
  const zoomed = { series: ['1'], from: dayMs(2) - 10 * HOUR_MS, to: dayMs(2) + 30 * HOUR_MS };
  await expect.poll(() => screen.calls('viewer.read').at(-1)).toMatchObject(zoomed);

  await screen.press('Make a part');
  await expect.poll(() => screen.calls('dataset.contents').at(-1)?.cut).toMatchObject({ fromMs: dayMs(7), toMs: dayMs(9) });
  expect(screen.calls('dataset.quality')).toEqual([{ datasetId: ids.dataset }]);
});

test("reports a logger's outage once, and opens on the frozen sensor with the whole chart and list in view", async () => {
  const outage = (['gone', 'hole'] as const).map((kind) => ({ kind, faults: [faultOn(3, 48)], hasMore: false }));
  // The recording has readings only for position 1.
  const columns = [2, 3, 4, 5, 6, 7, 8, 1, 9, 10, 11, 12].map((position) =>
    position === 1
      ? { ...good, position, title: 'Oil', findings: [...outage, ...findings.slice(0, 1)] }
      : { ...good, position, title: `Pressure ${position}`, findings: outage },
  );
  const parts = [{ columns: columns.map(({ position }) => position), fromMs: dayMs(7), toMs: dayMs(9), rows: 576 }];
  const screen = await show(`/datasets/${ids.dataset}/quality`, { responses: { 'dataset.quality': { ...report, columns, parts } } });
  await screen.sees('Findings in 1 column of 12, and shared holes');
  const rows = screen.window.getByRole('grid', { name: 'Results by column' }).getByRole('row');
  expect((await rows.allTextContents()).slice(1, 4)).toEqual([
    'Oil (bar)frozen at one value (2 times)',
    'Shared by 12 columnsa long outage',
    'Pressure 2 (bar)no findings of its own',
  ]);
  expect(await rows.nth(1).getAttribute('aria-selected')).toBe('true');
  const faults = screen.window.getByRole('list', { name: 'Findings in this column' }).getByRole('listitem');
  // The faults are listed below the chart.
  for (const last of [rows.last(), faults.last()])
    expect(await last.evaluate((element) => element.getBoundingClientRect().bottom <= innerHeight)).toBe(true);
  await picture(screen.app, 'quality-outage');
  await screen.check('quality-outage');

  await rows.nth(2).click();
  await expect.poll(() => faults.allTextContents()).toEqual([expect.stringContaining('a long outage')]);
});

test('a buyer saves the part as a file', async () => {
  const screen = await show(`/received/${ids.paidOffer}/quality`, {
    as: 'buyer',
    responses: { 'dataset.quality': report, 'viewer.export': null },
  });
  await screen.pick('Save this part', 'Parquet');
  await expect.poll(() => screen.calls('viewer.export')).toMatchObject([{ series: ['1'], from: dayMs(7), to: dayMs(9) }]);
  expect(screen.calls('dataset.quality')).toEqual([{ offerId: ids.paidOffer }]);
});

test('a cancelled check can be started again', async () => {
  const screen = await show(`/datasets/${ids.dataset}/quality`, { responses: { 'dataset.quality': failure('CANCELLED') } });
  await screen.respond({ 'dataset.quality': pending });
  await screen.press('Try again');
  await screen.sees(/Checking the readings/);
});

const listResponses: Responses = {
  'dataset.findings': ({ datasetIds, checks }) =>
    datasetIds.map((datasetId) => {
      if (datasetId === ids.sharedDataset) return { datasetId, state: 'unchecked', columns: 0 };
      return { datasetId, state: checks ? 'checked' : 'waiting', columns: checks && datasetId === ids.newDataset ? 2 : 0 };
    }),
};

test('My data marks the datasets with findings as their checks end', async () => {
  const screen = await show('/datasets', { responses: listResponses });
  await screen.row(/^Hall.*Findings in 2 columns/).waitFor();
  await screen.row(/^Boiler.*Quality not checked/).waitFor();
  await screen.check('quality-list');
});

test('Home shows unfinished imports, and the recent datasets with their findings', async () => {
  const value = { groups: [{ files: [fileNamed('march.csv'), fileNamed('april.csv')] }], showsAll: true };
  const screen = await show('/', {
    responses: { ...listResponses, 'draft.list': { import: JSON.stringify({ value }) }, 'dataset.quality': pending },
  });
  const items = screen.window.getByRole('region', { name: 'Recent datasets' }).getByRole('listitem');
  await items.filter({ hasText: 'march.csv2 files are not imported yet.' }).getByRole('link', { name: 'Continue the import' }).waitFor();
  const faulty = items.filter({ hasText: 'Findings in 2 columns' });
  await faulty.scrollIntoViewIfNeeded();
  await screen.check('home-recent-datasets');
  await faulty.getByRole('link').click();
  await expect.poll(() => screen.calls('dataset.quality')).toEqual([{ datasetId: ids.newDataset }]);
});

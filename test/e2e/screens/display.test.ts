/**
 * Tests that the window stays in place when the user works far down a page, and that it shows each number whole.
 * kit/after-each.ts fails a test in which the whole document scrolls.
 */
import { expect, test } from 'vitest';
import { picture } from '../kit/app.ts';
import { type Responses, type Screen, show } from '../kit/recorded.ts';
import { ids, recorded } from '../kit/recording.ts';
import { settled } from '../kit/settled.ts';

/** Clicks each checkbox, switch and radio button with the mouse, at its visible label. */
async function clickToggles({ window }: Screen): Promise<void> {
  const labels = await window.locator('main label:has(input:is([type="checkbox"], [type="radio"]):enabled)').all();
  expect(labels.length).toBeGreaterThan(0);
  for (const label of labels) await label.click();
  await settled(window);
}

test('a click on a checkbox far down the import form leaves the window in place', async () => {
  const inspection = recorded('owner', 'file.inspect', {});
  const further = inspection.columns
    .slice(1)
    .flatMap((column) => ['Pressure', 'Flow', 'Current'].map((name, index) => ({ ...column, name, id: name, number: 3 + index })));
  const screen = await show('/datasets/import', {
    responses: { 'file.inspect': { ...inspection, columns: [...inspection.columns, ...further] } },
  });
  const current = screen.window.getByRole('checkbox', { name: 'Current' });
  await screen.press('Use the sample data');
  await current.waitFor({ state: 'attached' });
  await clickToggles(screen);
  expect(await current.isChecked()).toBe(false);
});

test('clicks on the switches of a new request leave the window in place', async () => {
  const responses = { 'requirement.check': recorded('buyer', 'requirement.check', {}), 'market.prices': null };
  const screen = await show('/requirements/new', { as: 'buyer', responses });
  await screen.window.getByText('More options', { exact: true }).click();
  await clickToggles(screen);
});

test('clicks on the switches of the settings leave the window in place', async () => {
  await clickToggles(await show('/settings'));
});

/** Returns a function that reads the texts on all canvases. A text that does not fit on its canvas is marked as cut. */
async function watchCanvases({ window }: Screen): Promise<() => Promise<string[]>> {
  const drawn = await window.evaluateHandle(() => {
    const texts = new Map<HTMLCanvasElement, string[]>();
    const { prototype } = CanvasRenderingContext2D;
    const { fillText, clearRect } = prototype;
    prototype.clearRect = function (...area) {
      texts.set(this.canvas, []);
      clearRect.apply(this, area);
    };
    prototype.fillText = function (text, x, y) {
      const { actualBoundingBoxLeft: left, actualBoundingBoxRight: right } = this.measureText(text);
      texts.get(this.canvas)?.push(x - left < 0 || x + right > this.canvas.width ? `cut: ${text}` : text);
      fillText.call(this, text, x, y);
    };
    return texts;
  });
  return () => drawn.evaluate((all) => [...all].flatMap(([canvas, texts]) => (canvas.isConnected ? texts : [])));
}

/** Returns the viewer's responses for a table without times. Each function gives a column's cell of a row. */
function viewerOf(rowCount: number, cellOf: Readonly<Record<string, (row: number) => string>>): Responses {
  const rows = [...Array(rowCount).keys()];
  const titles = Object.keys(cellOf);
  const columns = Object.values(cellOf).map((cell) => rows.map(cell));
  const traceOf = (id: string) => {
    const values = columns[Number(id)]?.map(Number) ?? [];
    const mean = values.reduce((sum, value) => sum + value) / rowCount;
    const statistics = { count: rowCount, least: Math.min(...values), mean, greatest: Math.max(...values), coverage: null };
    return { id, at: rows.map((row) => row + 1), least: values, mean: values, greatest: values, isExact: true, statistics };
  };
  return {
    'viewer.describe': {
      axis: 'row',
      zone: null,
      extent: { from: 1, to: rowCount + 1 },
      series: titles.map((title, index) => ({ id: String(index), title, unit: '', kind: 'number', promised: null })),
    },
    'viewer.read': ({ series }) => ({ step: 1, series: series.map(traceOf), progress: null, warnings: [] }),
    'viewer.rows': ({ series = Object.keys(titles), offset, count }) => ({
      totalRows: rowCount,
      rows: rows.slice(offset, offset + count).map((row) => series.map((id) => columns[Number(id)]?.[row] ?? '')),
      warnings: [],
    }),
  };
}

test('charts, figures and tables show large, tiny, negative and nearly equal numbers whole', async () => {
  const responses = viewerOf(401, {
    late: (row) => (row < 400 ? '1.234' : '-1234567.125'),
    energy: (row) => String(42_400_000 + 1000 * row),
    debt: (row) => String(-42_400_000_000 - row),
    vacuum: (row) => ((780 + row) / 1e10).toFixed(10),
    counter: (row) => `1000000.${1000 + row}`,
  });
  const screen = await show(`/datasets/${ids.newDataset}`, { responses });
  const { app, window } = screen;
  const drawnTexts = await watchCanvases(screen);
  for (const [column, tick, least] of [
    ['energy', '42,400,000', '42,400,000'],
    ['debt', '−42,400,000,200', '−42,400,000,400'],
    ['vacuum', '0.0000001', '0.000000078'],
    ['counter', '1,000,000.12', '1,000,000.1'],
  ] as const) {
    await window.getByRole('button', { name: /of 5 series/ }).click();
    await screen.agree('Choose none');
    await window.getByRole('dialog').getByText(column).click();
    await screen.agree('Show');
    await settled(window);
    const drawn = await drawnTexts();
    await picture(app, `chart-${column}`);
    expect.soft(drawn).toContain(tick);
    expect.soft(drawn.filter((text, index) => text.startsWith('cut') || drawn.indexOf(text) < index)).toEqual([]);
    expect.soft(await window.getByRole('table', { name: 'Statistics' }).innerText()).toContain(least);
  }
  await screen.check('chart');

  await screen.tab('Rows');
  await window.getByText('All columns').click();
  await window.getByRole('gridcell', { name: '1.234' }).first().waitFor();
  await window.getByRole('grid').last().press('End');
  await window.getByRole('gridcell', { name: '−1,234,567.125' }).waitFor();
  await screen.check('long-numbers');
  await screen.respond({}, { settings: { ...recorded('owner', 'app.get', {}).settings, language: 'de' } });
  await window.getByRole('gridcell', { name: '−1.234.567,125' }).waitFor();
});

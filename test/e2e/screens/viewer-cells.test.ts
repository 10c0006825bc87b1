/** Tests selecting cells in the viewer's rows, and what then reaches the system's clipboard. spreadsheet-cells.test.ts has the formats. */
import { expect, test } from 'vitest';
import { picture } from '../kit/app.ts';
import { type Screen, show } from '../kit/recorded.ts';
import { ids } from '../kit/recording.ts';

const startMs = Date.UTC(2026, 0, 1);

/** Each row has its minute as the time, and its index plus a half in every column of numbers. */
async function showRows(totalRows: number) {
  const screen = await show(`/datasets/${ids.newDataset}`, {
    app: { decimalMark: ',' },
    responses: {
      'viewer.rows': ({ offset, count, series = [] }) => ({
        totalRows,
        warnings: [],
        rows: Array.from({ length: Math.min(count, totalRows - offset) }, (_, index) => [
          new Date(startMs + (offset + index) * 60_000).toISOString().replace('.000', ''),
          ...series.map(() => `${offset + index}.5`),
        ]),
      }),
    },
  });
  await screen.tab('Rows');
  const grid = screen.window.getByRole('grid').last();
  await grid.scrollIntoViewIfNeeded();
  await grid.getByText('0.5', { exact: true }).first().waitFor();
  await screen.app.evaluate(({ clipboard }) => clipboard.writeText('before'));
  const cell = (row: number, column: number) =>
    grid
      .locator(`[aria-rowindex="${row + 2}"]`)
      .getByRole('gridcell')
      .nth(column);
  return { screen, grid, cell };
}

const clipboardText = async ({ app }: Screen) => (await app.evaluate(({ clipboard }) => clipboard.readText())).replaceAll('\r\n', '\n');

test('a drag selects cells, which are copied as text and as HTML', async () => {
  const { screen, grid, cell } = await showRows(5000);
  const { window } = screen;
  await cell(1, 0).dragTo(cell(2, 1));
  await picture(screen.app, 'cells-selected');
  await window.keyboard.press('ControlOrMeta+c');
  await screen.sees('Copied 4 cells.');
  await expect.poll(() => clipboardText(screen)).toBe('2026-01-01 00:01:00\t1,5\n2026-01-01 00:02:00\t2,5');

  const pasted = await window.evaluateHandle(() => {
    const seen = { html: '' };
    addEventListener('paste', ({ clipboardData }) => Object.assign(seen, { html: clipboardData?.getData('text/html') }));
    return seen;
  });
  await screen.app.evaluate(({ BrowserWindow }) => BrowserWindow.fromId(1)?.webContents.paste());
  await expect.poll(async () => (await pasted.jsonValue()).html).toContain('<td x:num="1.5" sdval="1.5"');

  await cell(3, 1).click();
  await cell(4, 1).click({ modifiers: ['Shift'] });
  await cell(4, 1).click({ button: 'right' });
  await window.getByRole('menuitem', { name: 'Copy' }).click();
  await expect.poll(() => clipboardText(screen)).toBe('3,5\n4,5');
  expect(await grid.getByRole('gridcell', { selected: true }).count()).toBe(2);
  await screen.check('cells');
});

test('a selection reaches beyond the rows on screen', async () => {
  const { screen, grid, cell } = await showRows(2500);
  const { keyboard, mouse } = screen.window;
  await cell(0, 0).click();
  for (const key of ['ArrowRight', 'ArrowDown', 'Shift+End', 'ControlOrMeta+c']) await keyboard.press(key);
  await screen.sees('Copied 2,499 cells.');
  await expect.poll(() => clipboardText(screen)).toBe(Array.from({ length: 2499 }, (_, index) => `${index + 1},5`).join('\n'));

  // A drag that rests above the rows scrolls them.
  await cell(2499, 1).hover();
  await mouse.down();
  await grid.getByRole('columnheader').nth(1).hover({ force: true });
  await expect.poll(() => grid.locator('[aria-rowindex="2472"] [aria-selected="true"]').count()).toBe(1);
  await mouse.up();

  await grid.getByRole('columnheader').first().click();
  await keyboard.press('ControlOrMeta+c');
  await expect.poll(() => clipboardText(screen)).toMatch(/^Time\n2026-01-01 00:00:00\n.*\n2026-01-02 17:39:00$/s);
});

test('too many cells are refused, and the clipboard stays as it is', async () => {
  const { screen, grid } = await showRows(100_000);
  await grid.press('ControlOrMeta+a');
  await grid.press('ControlOrMeta+c');
  await screen.sees(/at most 100,000 cells/);
  expect(await clipboardText(screen)).toBe('before');
});

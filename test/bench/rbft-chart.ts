/** Draws the chart of docs/paper.md: how long RBFT and PBFT need until a block is final, in each setting and at each size. */
import type { Comparison, Speed } from './speeds.ts';

export interface ChartRow {
  readonly title: string;
  readonly detail: string;
  /** One for each column of the chart. */
  readonly comparisons: readonly Comparison[];
}

/** The app's help reserves space of this shape for each picture. */
const size = { width: 1200, height: 760 };
const margin = 36;
const rowsTop = 190;
const rowHeight = 110;
const columnsLeft = 410;
const columnWidth = 320;
const barHeight = 32;
const barWidthMax = 340;
/** The two colours differ in brightness too, for readers who cannot tell hues apart. */
const colours = { rbft: '#006d77', pbft: '#e9a23b', text: '#1c2426', detail: '#566164', line: '#d5dcdd' };

/** Returns an SVG document. It has its own white background, so it is also readable on a dark page. All bars share one scale. */
export function drawChart(rows: readonly ChartRow[]): string {
  const longestMs = Math.max(...rows.flatMap(({ comparisons }) => comparisons).flatMap(({ rbft, pbft }) => [rbft.finalMs, pbft.finalMs]));
  const title = 'Time until a block is final';
  const columns = rows[0]?.comparisons ?? [];
  const elements = [
    `<title>${title}</title>`,
    `<rect width="${size.width}" height="${size.height}" rx="12" fill="#ffffff"/>`,
    text(margin, 64, title, 'font-size="32" font-weight="bold"'),
    text(margin, 102, 'Simulated. Shorter is better.', `fill="${colours.detail}"`),
    ...bar(900, 38, barHeight, colours.rbft, 'RBFT'),
    ...bar(1040, 38, barHeight, colours.pbft, 'PBFT'),
    ...columns.map(({ validators }, column) => text(leftOf(column), rowsTop - 18, `${validators} validators`, 'font-weight="bold"')),
    ...rows.flatMap((row, index) => drawRow(row, rowsTop + index * rowHeight, barWidthMax / longestMs)),
  ];
  const font = `font-family="Helvetica, Arial, sans-serif" font-size="23" fill="${colours.text}"`;
  const root = `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${size.width} ${size.height}" ${font}>`;
  return [root, ...elements.map((element) => `  ${element}`), '</svg>', ''].join('\n');
}

function drawRow({ title, detail, comparisons }: ChartRow, top: number, widthPerMs: number): string[] {
  const timeBar = (column: number, y: number, colour: string, { finalMs }: Speed) =>
    bar(leftOf(column), y, Math.round(finalMs * widthPerMs), colour, `${finalMs.toFixed(0)} ms`);
  return [
    `<path d="M${margin} ${top}H${size.width - margin}" stroke="${colours.line}"/>`,
    text(margin, top + 46, title, 'font-weight="bold"'),
    text(margin, top + 80, detail, `fill="${colours.detail}"`),
    ...comparisons.flatMap(({ rbft, pbft }, column) => [
      ...timeBar(column, top + 21, colours.rbft, rbft),
      ...timeBar(column, top + 57, colours.pbft, pbft),
    ]),
  ];
}

function leftOf(column: number): number {
  return columnsLeft + column * columnWidth;
}

function bar(x: number, y: number, width: number, colour: string, label: string): string[] {
  return [`<rect x="${x}" y="${y}" width="${width}" height="${barHeight}" fill="${colour}"/>`, text(x + width + 10, y + 24, label)];
}

function text(x: number, y: number, content: string, style = ''): string {
  return `<text x="${x}" y="${y}"${style && ` ${style}`}>${content}</text>`;
}

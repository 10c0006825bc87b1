/**
 * Implements `vouchsafe offer preview` and the option `--preview`. A *preview* shows a buyer a coarse chart of the offered data, and
 * perhaps sample rows, before payment. If the buyer does not confirm the purchase, the network's *judges* compare the delivered data with
 * the preview. So the output also names the judges that do not answer.
 */

import { nameForPeople } from '../../dataset/table/exported.ts';
import type { PreviewLevel } from '../../dataset/table/preview-shape.ts';
import type { Call } from '../../platform/member/work/member-context.ts';
import type { RequestOf } from '../../platform/operations/table.ts';
import { gridsOf, meanCell, type PreviewRun, type PreviewView } from '../../trade/operations/previews.ts';
import { type HomeOptions, withMember } from '../homes/unlock.ts';
import { offerIdArgument } from '../input/arguments.ts';
import { command } from '../output/command-hints.ts';
import { counted } from '../output/formats.ts';
import { addResult, alignedRows, print } from '../output/output.ts';
import { describePrecision } from '../output/precision-text.ts';

const BARS = '▁▂▃▄▅▆▇█';

export function showPreview(offer: string, options: HomeOptions): Promise<void> {
  const offerId = String(offerIdArgument(offer));
  return withMember(options, async (call) => {
    const { preview, described, isChecked, judges } = await call('offer.preview', { offerId });
    if (described !== null) await call('purchase.read', { offers: [{ offerId, described }] });
    addResult('offer preview', { offerId, preview, isChecked, judges: { ...judges, outdated: [] } });
    print(...previewLines(preview), '');
    if (isChecked) print('Checked: if the delivered data does not match this preview, the buyer gets the price and the deposit.');
    else
      print(
        "NOT CHECKED: too few of the operator's services answer, or they run another version of Vouchsafe. The buyer may have to pay even if the data does not match this preview.",
      );
    if (judges.silent.length > 0) print(`No answer from: ${judges.silent.join(', ')}`);
    print('A preview cannot show that readings are genuine.');
  });
}

/** Shows the owner the preview that an offer would have. */
export async function showPlanned(call: Call, asked: RequestOf<'offer.contents'>, level: PreviewLevel): Promise<void> {
  const { cut } = await call('offer.contents', asked);
  const { preview, together } = await call('offer.planPreview', { datasetId: asked.datasetId, cut, level });
  addResult('offer check', { preview, together });
  print('', 'The buyer would see this before paying:', ...previewLines(preview));
  if (together === null) return;
  const { earlier, leftOut } = together;
  print(
    '',
    'Several previews together reveal more than one alone. You have sent others that may show the same readings:',
    ...earlier.map((each) => `  ${each.name} (${each.level})`),
  );
  if (leftOut > 0) print(`  and ${leftOut} more, which are not included below`);
  print('Together they show:', ...readingLines(together.preview));
}

export function previewLine(offerId: string, level: string, home: string): string {
  return `Preview (${level}): ${command(`offer preview ${offerId}`, home)}`;
}

export function previewLines(preview: PreviewView): string[] {
  const { rows, first, last, width } = preview;
  return [`${counted(rows, 'row')} of ${width} columns${first === null ? '' : `, from ${first} to ${last}`}`, ...readingLines(preview)];
}

function readingLines({ width, columns, sample, shown }: PreviewView): string[] {
  const names = columns.map((column) => nameForPeople(column));
  const lines = columns.flatMap(({ kind, step, runs }, position) => [
    `Column ${JSON.stringify(names[position])}: ${kind}${kind === 'number' && step !== null ? ` ${describePrecision(step)}` : ''}`,
    ...chartLines(runs ?? []),
  ]);
  if (shown < width) lines.push(`The preview has room for the content of the first ${shown} columns.`);
  if (sample.length === 0) return lines;
  const table = [names.slice(0, shown), ...sample.map((row) => row.map((cell) => cell ?? ''))];
  const aligned = alignedRows(table).map((row) => `  ${row}`.trimEnd());
  return [...lines, '', 'Sample rows:', ...aligned];
}

/**
 * Draws a one-line chart with a bar for each run (a group of consecutive rows), scaled between the column's least and greatest value.
 * A bar ends in the middle of the grid's cell that holds the run's mean.
 */
function chartLines(runs: readonly PreviewRun[]): string[] {
  const sorted = runs
    .flatMap(({ least, greatest }) => [least ?? [], greatest ?? []].flat())
    .sort((left, right) => Number(left) - Number(right));
  if (sorted.length === 0) return [];
  const low = Number(sorted[0]);
  const high = Number(sorted.at(-1));
  const barOf = (mean: number) => BARS[Math.round(((mean - low) / (high - low || 1)) * (BARS.length - 1))] ?? '?';
  const bars = runs.map(meanCell).map((cell) => (cell === null ? ' ' : barOf((cell[0] + cell[1]) / 2)));
  const grids = gridsOf(runs).map((grid) => grid.toLocaleString('en', { useGrouping: false, maximumSignificantDigits: 1 }));
  return [
    `  ${bars.join('')}`,
    `  between ${sorted[0]} and ${sorted.at(-1)}`,
    ...(grids.length === 0 ? [] : [`  The values are rounded to a grid of ${grids.join(' or ')}, so smaller changes may not show.`]),
  ];
}

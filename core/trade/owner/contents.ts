/**
 * Shows an owner, before an offer is made, what the buyer would get and what would become public.
 * The offered data is often a part, which holds only chosen columns and a time range of a source dataset.
 * The view also explains how the part differs from its source, and what else the original imported file would reveal.
 */

import type { Hex } from '../../base/bytes.ts';
import { type LocalizedText, say } from '../../base/sentence.ts';
import { clipped } from '../../base/visible-text.ts';
import { type CutPlan, titleList } from '../../dataset/table/cut-plan.ts';
import { zoneOf } from '../../dataset/table/exported.ts';
import { intervalStart } from '../../dataset/table/intervals.ts';
import { roundingNote } from '../../dataset/table/rounding.ts';
import type { Column } from '../../dataset/table/table.ts';
import type { OpenHome } from '../../platform/member/home/open-home.ts';
import { whileOnline } from '../../platform/member/work/member-context.ts';
import type { RequestOf } from '../../platform/operations/table.ts';
import type { TransferOptions } from '../../platform/rules/messages/service-ports.ts';
import type { CutContents } from '../../platform/tables/table-cut.ts';
import { tradeOfferId } from '../../proofs/conditions/identifiers.ts';
import { provedTests } from '../../proofs/conditions/requirement.ts';
import { originalOf } from '../datasets/parts.ts';
import { termsOfDataset } from '../datasets/terms-of-use.ts';
import { requirePublishedRequest } from '../market/requests/published-requests.ts';
import { tableColumnView } from '../operations/datasets.ts';
import type { ContentsView, OfferContentsView } from '../operations/parts.ts';
import { tableOfDataset } from './converted-dataset.ts';
import { blockerAmong, overlapping } from './exclusive-offers.ts';
import { offeredData } from './offered-data.ts';
import { loadActiveSale } from './offers.ts';
import { provingSecondsFor } from './unproved-readings.ts';

export function contentsView({ plan, columns, rows, firstRows, blankRows }: CutContents): ContentsView {
  const { period, every } = plan;
  const zone = zoneOf(columns);
  const timeOfRow = (ms: number) => (every === null ? ms : intervalStart(ms, every.ms, zone));
  return {
    columns: columns.map((column, position) => ({
      ...tableColumnView(column, plan.columns[position]?.source ?? 0),
      rounded: column.rounded,
    })),
    rows,
    period: period && { firstMs: timeOfRow(period.firstMs), lastMs: timeOfRow(period.lastMs) },
    firstRows: firstRows.map((cells) => cells.map((cell) => clipped(cell))),
    notes: lossesOf(plan, columns, blankRows),
  };
}

/** Says how a part differs from the chosen readings. `columns` are those of the finished part. */
export function lossesOf({ losses, every }: CutPlan, columns: readonly Column[], blankRows: number): LocalizedText[] {
  const texts = every === null || every.take === 'last' ? [] : columns.filter(({ kind }) => kind === 'text').map(({ title }) => title);
  return [
    ...losses,
    ...(blankRows === 0
      ? []
      : [say`Number of rows without a value in the chosen columns: ${blankRows}. The buyer still gets the timestamps of these rows.`]),
    ...(texts.length === 0
      ? []
      : [say`Texts cannot be averaged, so these columns keep the last text of each interval: ${titleList(texts)}.`]),
    ...columns.flatMap((column) => roundingNote(column) ?? []),
  ];
}

/**
 * Describes the data that an offer would hold, without making the offer. Works offline if the buyer's request is already stored locally.
 */
export async function offerContents(
  openHome: OpenHome,
  query: RequestOf<'offer.contents'>,
  options: Pick<TransferOptions, 'signal'> = {},
): Promise<OfferContentsView> {
  const requestId = query.requestId as Hex;
  const source = await tableOfDataset(openHome, query.datasetId as Hex, options);
  const data = await offeredData(openHome, requestId, source, { columns: query.columns ?? undefined, part: query.part }, options);
  const { planned, existing, positions } = data;
  const contents = await (await openHome.tables).cutContents(source.datasetId, planned.cut, options);

  const published = await requirePublishedRequest(openHome, requestId);
  const { request, requirement } = published;
  const existingOffer = existing && (await loadActiveSale(openHome, tradeOfferId(requestId, existing.datasetId).toString()));
  const { yes, unknown } = await overlapping(openHome, planned.footprint, request);
  const among = { yes: existing === undefined ? yes : [existing.datasetId, ...yes], unknown };
  const blocker = existingOffer ? null : await whileOnline(() => blockerAmong(openHome, request, among), null);

  const titles = positions.map((position) => contents.columns[position]?.title ?? '');
  const hasTerms = (await termsOfDataset(openHome, (existing ?? source).datasetId)) !== null;
  return {
    ...contentsView(contents),
    cut: planned.cut,
    asked: [...data.asked],
    offeredId: existing?.datasetId ?? null,
    provingSeconds: await provingSecondsFor(
      openHome,
      published,
      { ...contents, datasetId: existing?.datasetId ?? null, positions },
      options,
    ),
    isRecorded: existing?.state === 'ready',
    original: await originalOf(openHome, planned),
    becomesPublic: [
      say`Your pseudonym, and that this data meets the conditions of the request.`,
      ...(provedTests(requirement).length > 0
        ? [say`Each quality test that you prove. Its record stays public, even without a sale.`]
        : []),
      say`The names, units and decimal places of these columns: ${titleList(titles)}.`,
      contents.plan.period === null
        ? say`The number of rows, and the size of the encrypted file.`
        : say`The number of rows, the first and last day, and the size of the encrypted file.`,
      ...(contents.columns.some(({ rounded }) => rounded) ? [say`Which columns are rounded, and to which steps.`] : []),
      ...(planned.outliers.length > 0 ? [say`How many outliers or error codes count as missing, and in which columns.`] : []),
      ...(hasTerms ? [say`Your terms of use.`] : []),
    ],
    conflict: blocker && (blocker.isSure ? blocker.conflict : 'unknown'),
  };
}

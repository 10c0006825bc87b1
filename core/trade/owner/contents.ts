/**
 * Shows an owner, before an offer is made, what the buyer would get, what would become public, and what is in the way.
 * The offered data is often a part, which holds only chosen columns and a time range of a source dataset.
 * The view also explains how the part differs from its source. Nothing here makes an offer.
 */

import { type AppError, isAppError } from '../../base/app-error.ts';
import type { Hex } from '../../base/bytes.ts';
import { type LocalizedText, say } from '../../base/sentence.ts';
import { clipped } from '../../base/visible-text.ts';
import { type CutPlan, isNoPart, titleList } from '../../dataset/table/cut-plan.ts';
import { zoneOf } from '../../dataset/table/exported.ts';
import { intervalStart } from '../../dataset/table/intervals.ts';
import { roundingNote } from '../../dataset/table/rounding.ts';
import type { Column } from '../../dataset/table/table.ts';
import type { OpenHome } from '../../platform/member/home/open-home.ts';
import { requireOwnName } from '../../platform/member/membership/names/demands.ts';
import type { RequestOf } from '../../platform/operations/table.ts';
import { whileOnline } from '../../platform/rules/chain/while-online.ts';
import type { TransferOptions } from '../../platform/rules/messages/service-ports.ts';
import type { CutContents } from '../../platform/tables/table-cut.ts';
import { tradeOfferId } from '../../proofs/conditions/identifiers.ts';
import { provedTests } from '../../proofs/conditions/requirement.ts';
import { requireKnownZone } from '../datasets/datasets.ts';
import { originalOf } from '../datasets/parts.ts';
import { termsOfDataset } from '../datasets/terms-of-use.ts';
import { requirePublishedRequest } from '../market/requests/published-requests.ts';
import { tableColumnView } from '../operations/datasets.ts';
import type { ContentsView, OfferContentsView } from '../operations/parts.ts';
import { requirePlainDataset } from '../rules/datasets/dataset-record.ts';
import { tableOfDataset } from './converted-dataset.ts';
import { blockerAmong, delegateMaySend, overlapping, requireNoLastingConflict } from './exclusive-offers.ts';
import { isOfferSent, requireCoins, requireNotRevoked, requireOpenRequest } from './offer-checks.ts';
import { offeredData } from './offered-data.ts';
import { loadActiveSale } from './offers.ts';
import { requireSealable } from './recipients.ts';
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
  const isInDoubt = blocker !== null || (!existingOffer && (await delegateMaySend(openHome, request, planned.footprint)));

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
    conflict: blocker?.isSure ? blocker.conflict : isInDoubt ? 'unknown' : null,
  };
}

/** Lists why an offer would be refused even if its data meets the request. Offline, the list has only what this computer knows. */
export async function blockingErrors(
  openHome: OpenHome,
  { columns, part, ...ids }: RequestOf<'offer.blockingErrors'>,
  options: Pick<TransferOptions, 'signal'>,
): Promise<AppError[]> {
  const requestId = ids.requestId as Hex;
  const { request, requirement } = await requirePublishedRequest(openHome, requestId);
  const source = await tableOfDataset(openHome, ids.datasetId as Hex, options);
  // The dry run reports data that lacks a requested column, or has no rows in the requested period.
  const data = await offeredData(openHome, requestId, source, { columns: columns ?? undefined, part }, options).catch((error: unknown) => {
    if (!isAppError(error, 'OFFER_NOT_MET') && !isNoPart(error)) throw error;
  });
  const datasetId = data?.existing?.datasetId ?? null;
  if (await whileOnline(() => isOfferSent(openHome, requestId, datasetId), false)) return [];

  // The checks that work offline come first.
  const checks = [
    () => requireOpenRequest(openHome, request),
    () => requirePlainDataset(source),
    () => requireKnownZone(openHome, source.datasetId),
    () => data && requireSealable(openHome, request, datasetId),
    () => requireNotRevoked(openHome, source.owner),
    () => requirement.named && requireOwnName(openHome, source.owner),
    () => data && requireNoLastingConflict(openHome, request, { datasetId, footprint: data.planned.footprint }),
    () => requireCoins(openHome, request, source.owner),
  ];
  const errors: AppError[] = [];
  for (const check of checks) {
    try {
      if ((await whileOnline(async () => check(), 'offline')) === 'offline') break;
    } catch (error) {
      if (!isAppError(error)) throw error;
      errors.push(error);
    }
  }
  return errors;
}

/**
 * Makes, sends, fetches, shows and checks the previews of offers (docs/spec/trade.md). A preview is a chart, and perhaps some rows, that a
 * buyer sees before paying. The owner puts its level of detail and its hash (the *claim*) into the offer, and uploads it to the storage
 * nodes, encrypted for the buyer. After delivery, the buyer recomputes the preview from the data.
 * Invariant: a buyer sees a preview only if it has the hash that the offer names.
 */

import { z } from 'zod';
import { AppError } from '../../../base/app-error.ts';
import { assert } from '../../../base/assert.ts';
import { fromHex, type Hex, utf8 } from '../../../base/bytes.ts';
import { say } from '../../../base/sentence.ts';
import { createSharedTasks } from '../../../base/shared-tasks.ts';
import { sealBox } from '../../../crypto/message-box.ts';
import { cellText } from '../../../dataset/table/csv.ts';
import type { CutChoice } from '../../../dataset/table/cut-choice.ts';
import { decimalText } from '../../../dataset/table/facts.ts';
import { greater, lesser } from '../../../dataset/table/integers.ts';
import { previewHash } from '../../../dataset/table/preview.ts';
import {
  GRID_STEPS,
  PREVIEW_VERSION,
  type Preview,
  type PreviewLevel,
  previewLevel,
  readPreview,
} from '../../../dataset/table/preview-shape.ts';
import type { Column } from '../../../dataset/table/table.ts';
import { memoizedByKey } from '../../../platform/member/home/memo.ts';
import type { LocalHome, TradingHome } from '../../../platform/member/home/ports.ts';
import { tradeTools } from '../../../platform/member/home/trade-tools.ts';
import { documentFamily, hexIdsIn } from '../../../platform/rules/documents/documents.ts';
import type { TradeOffer, TradeRequest } from '../../../platform/rules/market/market.ts';
import { bindingClaimIn, openPreview, type PreviewClaim, previewLabel } from '../../../platform/rules/market/preview-claim.ts';
import { failureToReport, resultsOf, transientErrors } from '../../../platform/rules/messages/service-ports.ts';
import { requireDataset, requireKnownZone } from '../../datasets/datasets.ts';
import type { PreviewView } from '../../operations/previews.ts';
import type { SaleWork } from '../../rules/sale-record.ts';
import { requireKey } from '../../rules/seals/recipient.ts';

const previewSentDocument = documentFamily('preview-sent-', z.strictObject({ version: z.literal(1), levels: z.array(previewLevel) }));

export function datasetsPreviewed({ documents }: LocalHome): Promise<Hex[]> {
  return hexIdsIn(documents, previewSentDocument);
}

/** Returns the levels of detail at which this member has sent a preview of the dataset. */
export async function levelsSent({ documents }: LocalHome, datasetId: Hex): Promise<PreviewLevel[]> {
  return (await documents.load(previewSentDocument(datasetId)))?.levels ?? [];
}

/** Records that a preview was sent, if the offer's description names one. */
export async function savePreviewSent(openHome: LocalHome, datasetId: Hex, description: string): Promise<void> {
  const claim = bindingClaimIn(description);
  const levels = await levelsSent(openHome, datasetId);
  if (claim === null || levels.includes(claim.level)) return;
  await openHome.documents.save(previewSentDocument(datasetId), { version: 1, levels: [...levels, claim.level] });
}

/** Previews are cached, because they never change and the app asks for them again after each event. */
const ownPreviews = memoizedByKey<string>(16);
const fetchedPreviews = memoizedByKey<Preview>(64);
const previewTasks = createSharedTasks<string>();

/** Returns a cached preview, or computes it. The work is cancelled only if all callers that wait for it have cancelled. */
function cachedPreview(
  openHome: LocalHome,
  key: string,
  signal: AbortSignal | undefined,
  compute: (jointSignal: AbortSignal) => Promise<string>,
): Promise<string> {
  return previewTasks(openHome, key, signal, (jointSignal) => ownPreviews(openHome, key, () => compute(jointSignal)));
}

/** Returns the preview of one of the owner's datasets, as canonical JSON. */
export async function ownPreview(openHome: LocalHome, datasetId: Hex, level: PreviewLevel, signal?: AbortSignal): Promise<string> {
  const dataset = await requireDataset(openHome, datasetId);
  await requireKnownZone(openHome, datasetId);
  return cachedPreview(openHome, `${datasetId} ${level}`, signal, async (jointSignal) =>
    (await openHome.tables).preview(dataset, level, { signal: jointSignal }),
  );
}

/** Returns the preview that a part (a cut of the dataset) would have, before that part exists. Only the salt will differ. */
export async function plannedPreview(
  openHome: LocalHome,
  datasetId: Hex,
  cut: CutChoice,
  level: PreviewLevel,
  signal?: AbortSignal,
): Promise<string> {
  await requireKnownZone(openHome, datasetId);
  return cachedPreview(openHome, JSON.stringify([datasetId, cut, level]), signal, async (jointSignal) =>
    (await openHome.tables).cutPreview(datasetId, cut, level, { signal: jointSignal }),
  );
}

/** Returns the level and hash with which an offer's description names its preview. */
export async function claimOf(openHome: LocalHome, datasetId: Hex, level: PreviewLevel, signal?: AbortSignal): Promise<PreviewClaim> {
  return { version: PREVIEW_VERSION, level, hash: previewHash(await ownPreview(openHome, datasetId, level, signal)) };
}

/**
 * Returns false if a stored offer must be drafted again, because the owner wants another preview. A sent offer cannot change.
 * @throws AppError `OFFER_HAS_OTHER_PREVIEW`
 */
export async function isDraftUsable({ trade, outbox }: TradingHome, sale: SaleWork, level: PreviewLevel | undefined): Promise<boolean> {
  if (sale.state === 'ended' || sale.preview === level) return true;
  if (sale.state === 'drafted' || sale.state === 'proved') return false;
  const isSent = async () =>
    (await outbox.pending()).includes(`offer-${sale.offerId}`) ||
    ((await trade.offer(BigInt(sale.offerId)))?.state ?? 'unsold') !== 'unsold';
  if (sale.state === 'granted' && !(await isSent())) return false;
  throw otherPreviewError(sale);
}

export function otherPreviewError(sale: SaleWork): AppError {
  return new AppError('OFFER_HAS_OTHER_PREVIEW', {
    what: sale.preview
      ? say`You have already made this offer with another preview.`
      : say`You have already made this offer without a preview.`,
    consequence: 'The offer stays as it is.',
    remedy: 'To change its preview, take the offer back and make it again.',
  });
}

/**
 * Encrypts an offer's preview for the key that the buyer has signed, and uploads it to the storage nodes.
 * One node is enough, because the buyer can verify the preview by its hash.
 */
export async function uploadPreview(
  openHome: TradingHome,
  work: SaleWork,
  request: TradeRequest,
  description: string,
  signal?: AbortSignal,
): Promise<void> {
  const claim = bindingClaimIn(description);
  if (claim === null) return;
  const offerId = BigInt(work.offerId);
  const buyerKey = requireKey(work.recipient?.key);
  const text = await ownPreview(openHome, work.datasetId, claim.level, signal);
  const box = await sealBox(openHome.random, fromHex(buyerKey), previewLabel(offerId), utf8(text));
  await savePreviewSent(openHome, work.datasetId, description);

  const nodes = tradeTools(openHome, {}, request.market).proxies(openHome.keysOf(work.pseudonymIndex));
  const failures: AppError[] = [];
  const isMajority = (stored: number) => 2 * stored > nodes.length;
  for await (const response of resultsOf(nodes, (node) => node.putPreview(offerId, claim.hash, box), isMajority))
    if ('failure' in response) failures.push(response.failure);
  if (failures.length === nodes.length) throw failureToReport(failures);
}

/** Fetches the preview of an offer for one of the user's requests. @throws AppError `PREVIEW_FALSE`, `PREVIEW_MISSING`, a node's error */
export function fetchPreview(openHome: TradingHome, offer: TradeOffer, pseudonymIndex: number, claim: PreviewClaim): Promise<Preview> {
  const key = JSON.stringify([String(offer.offerId), claim]);
  return fetchedPreviews(openHome, key, () => downloadPreview(openHome, offer, pseudonymIndex, claim));
}

async function downloadPreview(openHome: TradingHome, offer: TradeOffer, pseudonymIndex: number, claim: PreviewClaim): Promise<Preview> {
  const keys = openHome.keysOf(pseudonymIndex);
  const nodes = tradeTools(openHome, {}, offer.market).proxies(keys);
  const failures: AppError[] = [];
  for await (const response of resultsOf(nodes, (node, _, signal) => node.preview(offer.offerId, signal))) {
    if ('failure' in response) {
      failures.push(response.failure);
      continue;
    }
    const preview = await openPreview(keys.messageKey, offer.offerId, claim, response.value);
    if (preview !== null) return preview;
  }

  if (failures.length < nodes.length)
    throw new AppError('PREVIEW_FALSE', {
      what: 'The stored preview is not the one that the offer names.',
      consequence: 'The preview is not shown, because the delivered data would not be checked against it.',
      remedy: 'Do not rely on any preview of this offer. If you need one, buy another offer.',
    });
  // Prefer a temporary error, because a node that does not answer may be the only one with the preview.
  const transient = failures.find(({ code }) => transientErrors.includes(code));
  if (transient !== undefined) throw transient;
  throw new AppError('PREVIEW_MISSING', {
    what: 'The preview of this offer was not found on any storage node that could be reached.',
    consequence: 'The data cannot be seen before the purchase.',
    remedy: 'If the offer is still open, try again later, or buy another offer.',
  });
}

/**
 * Whether the preview computed from received data has the hash that its offer names.
 * The data also passes if the offer names no preview that this release can check.
 */
export async function isAsPreviewed(openHome: LocalHome, offerId: string, description: string, signal?: AbortSignal): Promise<boolean> {
  const claim = bindingClaimIn(description);
  if (claim === null) return true;
  return previewHash(await (await openHome.tables).receivedPreview(offerId, claim.level, signal ? { signal } : {})) === claim.hash;
}

/** Converts the stored integers of a preview to numbers and times. Each *run* of rows has its lowest, mean and highest value. */
export function describePreview({ level, rows, width, time, columns, shown }: Preview): PreviewView {
  const textOf = (column: Pick<Column, 'kind' | 'decimals'>, cell: string | null = null) =>
    cell === null || column.kind === 'text' ? cell : cellText(column, BigInt(cell));
  const timeOf = (cell?: string | null) => time && textOf({ kind: 'time', decimals: time.decimals }, cell);
  return {
    level,
    rows,
    first: timeOf(time?.first),
    last: timeOf(time?.last),
    width,
    shown: shown.length,
    columns: columns.map((column, position) => {
      const { title, kind, unit, decimals } = column;
      const stored = kind === 'number' ? shown[position]?.runs : undefined;
      const grid = decimalText(gridOf(stored ?? []), decimals);
      const runs = stored?.map(([count, least, mean, greatest], run) => ({
        time: timeOf(time?.starts[run]),
        count,
        least: textOf(column, least),
        mean: textOf(column, mean),
        greatest: textOf(column, greatest),
        grid,
      }));
      return { title, kind, unit, step: kind === 'text' ? null : decimalText(1n, decimals), runs: runs ?? null };
    }),
    sample: (shown[0]?.sample ?? []).map((_, row) =>
      columns.slice(0, shown.length).map((column, position) => textOf(column, shown[position]?.sample[row])),
    ),
  };
}

/**
 * Returns the grid to which a column's runs were rounded, which a preview does not store (docs/spec/trade.md#previews).
 * The result is exact unless a run hides its values. It may then be coarser than the real grid, but never finer.
 */
function gridOf(runs: Preview['shown'][number]['runs']): bigint {
  const figures = runs.flatMap(([, ...rounded]) => rounded.flatMap((figure) => (figure === null ? [] : BigInt(figure))));
  if (figures.every((figure) => figure === 0n)) return 1n;
  const range = figures.reduce(greater) - figures.reduce(lesser);
  let grid = 1n;
  // Rounding outwards can widen the range by one step.
  while (grid * (GRID_STEPS + 1n) < range) grid *= 10n;
  // Hidden values count towards the range too. The only limit is then that the grid divides every figure.
  if (runs.some(([count, least]) => count > 0 && least === null))
    while (figures.every((figure) => figure % (grid * 10n) === 0n)) grid *= 10n;
  return grid;
}

/** Converts a preview that this program has made. */
export function ownPreviewView(text: string): PreviewView {
  const preview = readPreview(text);
  assert(preview !== null, 'a preview that this program made must be readable');
  return describePreview(preview);
}

/** A preview with the origin of each column, by which the columns of different previews are matched. */
export interface PreviewWithSources {
  readonly preview: PreviewView;
  /** The title that each column has in the imported file. Null for the time column. */
  readonly sources: readonly (string | null)[];
}

/** Adds to a preview the runs and sample rows that other previews show of its columns. */
export function joinPreviews({ preview, sources }: PreviewWithSources, others: readonly PreviewWithSources[]): PreviewView {
  const columns = preview.columns.map((column, position) => {
    // Without times, the runs of different previews cannot be placed on one axis.
    if (column.runs === null || preview.first === null) return column;
    const more = others.flatMap((other) => other.preview.columns[other.sources.indexOf(sources[position] ?? null)]?.runs ?? []);
    const timed = [...column.runs, ...more].filter(({ time }) => time !== null);
    return { ...column, runs: byTime(timed, ({ time }) => time) };
  });
  const rows = others.flatMap((other) =>
    other.preview.sample.map((cells) => sources.slice(0, preview.shown).map((source) => cells[other.sources.indexOf(source)] ?? null)),
  );
  return { ...preview, columns, sample: byTime([...preview.sample, ...rows], (cells) => cells[sources.indexOf(null)]) };
}

/** Sorts items by their times, and drops repeated ones. Items without a time keep their order at the end. */
function byTime<Item>(items: readonly Item[], timeOf: (item: Item) => string | null | undefined): Item[] {
  const msOf = (item: Item) => (timeOf(item) ? Date.parse(timeOf(item) as string) : Number.MAX_VALUE);
  return [...new Map(items.map((item) => [JSON.stringify(item), item])).values()].sort((left, right) => msOf(left) - msOf(right));
}

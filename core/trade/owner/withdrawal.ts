/**
 * Withdraws an owner's open offers and discards its drafts, for example when a dataset is deleted, corrected or taken off sale.
 * An offer that is already sold cannot be withdrawn. It runs to its end, because the storage nodes deliver it without the owner.
 */

import { isAppError } from '../../base/app-error.ts';
import type { Hex } from '../../base/bytes.ts';
import { corrects, correctsPeriod } from '../../dataset/table/changes.ts';
import { viewOfError } from '../../platform/hosting/link.ts';
import type { LocalHome, TradingHome } from '../../platform/member/home/ports.ts';
import { tradeTools } from '../../platform/member/home/trade-tools.ts';
import { blockingErrorOf, type MemberContext } from '../../platform/member/work/member-context.ts';
import type { Caller } from '../../platform/member/work/progress.ts';
import type { ResponseOf } from '../../platform/operations/table.ts';
import type { MarketOutcome, TradeOffer } from '../../platform/rules/market/market.ts';
import { submitOrAcceptDone } from '../../platform/rules/workflows/workflow.ts';
import { datasets } from '../datasets/datasets.ts';
import { lineages } from '../datasets/lineage.ts';
import { histories, type PendingVersion } from '../datasets/versions.ts';
import { endOf } from '../rules/offer-end.ts';
import { commonSaleFields, isDraft, type SaleWork, saleDocument } from '../rules/sale-record.ts';
import { sales } from './offers.ts';

export async function unendedSales(openHome: LocalHome, datasetId: Hex): Promise<SaleWork[]> {
  return (await sales(openHome)).filter((sale) => sale.datasetId === datasetId && sale.state !== 'ended');
}

/**
 * Discards a dataset's drafts and withdraws its open offers. When it returns, no further offer of that dataset can reach the chain.
 * @throws AppError `CHAIN_*`
 */
export async function withdrawOffers(openHome: TradingHome, datasetId: Hex, pseudonymIndex: number, signal: AbortSignal): Promise<void> {
  for (const sale of await unendedSales(openHome, datasetId)) await withdrawSale(openHome, sale, signal);
  // Another computer with the same recovery phrase may have made offers too.
  for (const offer of (await openHome.index.offers({ datasetId, states: ['open', 'sold'] })).items)
    await withdrawOffer(openHome, offer, pseudonymIndex);
}

/** Takes one offer back or discards its draft, and updates its record. Returns whether the offer has ended. */
export async function withdrawSale(openHome: TradingHome, sale: SaleWork, signal: AbortSignal): Promise<boolean> {
  const { documents, trade } = openHome;
  const { offerId, pseudonymIndex } = sale;
  await finishSending(openHome, `offer-${offerId}`, signal);
  const offer = await trade.offer(BigInt(offerId));
  if (offer === null) {
    if (isDraft(sale)) await documents.remove(saleDocument(offerId));
    return isDraft(sale);
  }
  const outcome = await withdrawOffer(openHome, offer, pseudonymIndex);
  const facts = commonSaleFields(sale);
  const next: SaleWork = outcome === undefined ? { ...facts, state: 'offered' } : { ...facts, state: 'ended', outcome };
  if (next.state !== sale.state) await documents.save(saleDocument(offerId), next);
  return outcome !== undefined;
}

/**
 * Waits until the transaction named `step` has finished, if it is pending.
 * A signed transaction cannot be recalled, and could otherwise take effect after a deletion.
 */
export async function finishSending({ outbox }: TradingHome, step: string, signal: AbortSignal): Promise<void> {
  if ((await outbox.pending()).includes(step)) await outbox.finish(signal);
}

/** Withdraws an offer on the chain, and returns how it ended. Returns undefined if it is sold and still running. */
export async function withdrawOffer(
  openHome: TradingHome,
  { offerId, market }: TradeOffer,
  pseudonymIndex: number,
): Promise<MarketOutcome | undefined> {
  const tools = tradeTools(openHome, {}, market);
  const { account } = openHome.keysOf(pseudonymIndex);
  const isClosed = async () => (await tools.trade.offer(offerId))?.state !== 'open';
  const outcome = await endOf(tools, offerId, account);
  if (outcome !== undefined || (await isClosed())) return outcome;
  const call = { contract: 'tradeMarket', method: 'takeBack', arguments: [offerId] } as const;
  // The buyer may buy the offer before this transaction arrives.
  await submitOrAcceptDone(isClosed, () => tools.outbox.performAgain(`take-back-${offerId}`, account, call));
  return endOf(tools, offerId, account);
}

type Withdrawn = NonNullable<ResponseOf<'dataset.import'>['withdrawnOffers']>;

/** Marks these offers of corrected readings, so that their jobs take them back. Returns them, except for those that are sold. */
export async function withdrawCorrected(member: MemberContext, offerIds: readonly string[], caller: Caller): Promise<Withdrawn> {
  const { openHome, agenda } = member;
  const { documents } = openHome;
  // All marks are saved before any slow step, so an interruption loses none of them.
  for (const offerId of offerIds) {
    // The job stops first, because it would save its own copy of the record over the mark.
    await agenda.remove({ kind: 'offer', id: offerId });
    const sale = await documents.load(saleDocument(offerId));
    if (sale !== undefined) await documents.save(saleDocument(offerId), { ...sale, isCorrected: true });
  }

  const withdrawn: Withdrawn = [];
  for (const offerId of offerIds) {
    const job = { kind: 'offer', id: offerId } as const;
    // A correction must work offline, so an error is returned instead of being thrown. The caller cannot cancel this step.
    const obstacle = await agenda.attend(job, { ...caller, signal: member.closing }).then(
      () => blockingErrorOf(member, job),
      (error: unknown) => (isAppError(error) ? viewOfError(error) : Promise.reject(error)),
    );
    const sale = await documents.load(saleDocument(offerId));
    // The feature that made an offer may have removed it in the meantime, which leaves a failed job.
    if (sale === undefined) await agenda.remove(job);
    if (sale === undefined || (sale.state === 'ended' && sale.outcome === 'unsold')) withdrawn.push({ offerId, obstacle: null });
    else if (obstacle !== null) withdrawn.push({ offerId, obstacle });
  }
  if (offerIds.length > 0) member.changed('offers', 'datasets', 'requirements');
  return withdrawn;
}

/** Lists the unended offers that the owner has made by hand, and whose readings the next version corrects. */
export async function correctedOffers(openHome: LocalHome, { versionId, earlierId, changes }: PendingVersion): Promise<string[]> {
  if (!corrects(changes)) return [];
  const versionIds = new Set((await histories(openHome))(earlierId).all.map(({ datasetId }) => datasetId));
  const unended = (await sales(openHome)).filter(({ state, listed }) => state !== 'ended' && !listed);
  const byDataset = Map.groupBy(unended, ({ datasetId }) => datasetId);
  const known = await lineages(openHome);
  const tables = await openHome.tables;
  const offerIds: string[] = [];
  for (const { datasetId } of await datasets(openHome)) {
    const offers = byDataset.get(datasetId);
    const lineage = known.get(datasetId);
    if (offers === undefined || lineage === undefined || !versionIds.has(lineage.root) || !correctsPeriod(changes, lineage.period))
      continue;
    // A part that is thinned, rounded or renamed always differs from the version.
    const compared = await tables.compareImported(datasetId, versionId, {});
    if (corrects(compared.changes)) offerIds.push(...offers.map(({ offerId }) => offerId));
  }
  return offerIds;
}

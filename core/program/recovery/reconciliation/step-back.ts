/**
 * Resets ("steps back") the documents in a home, the folder with a member's keys and data, after the network was restored from a backup.
 * The restored chain lacks its newest blocks, so the documents may describe datasets, offers and payments that it does not have.
 * This file compares each kind of document with the chain, stores a report of what was lost, and then corrects the documents.
 * Nothing else may use the home meanwhile.
 */

import { Payments } from '../../../features/delegates/payments.ts';
import type { BlockMark } from '../../../platform/chain/index/final-events.ts';
import type { IndexTables } from '../../../platform/chain/index/index-tables.ts';
import type { Loss } from '../../../platform/member/home/chain-memory.ts';
import type { OpenHome } from '../../../platform/member/home/open-home.ts';
import type { LocalHome } from '../../../platform/member/home/ports.ts';
import { nameRecords, saveRecord } from '../../../platform/member/membership/names/own-name-records.ts';
import { type KindsWith, kindOf, memberKindsWhere } from '../../../platform/rules/documents/document-kinds.ts';
import { compareOwned } from './owned.ts';
import { comparePurchases } from './purchases.ts';
import { type Comparison, type Report, repeatSteps, saveReport, storedReport } from './report.ts';
import { compareRequests } from './requests.ts';

type SteppedBack = KindsWith<{ afterNetwork: 'stepped-back' }>;

/** The function that compares each kind of document with the chain. Each function runs once, in this order. */
const comparisons = {
  'dataset-': compareOwned,
  'feed-': compareOwned,
  'sale-': compareOwned,
  'deleting-': compareOwned,
  'deleted-': compareOwned,
  'listing-': compareOwned,
  'request-': compareRequests,
  'order-': compareRequests,
  'subscription-': compareRequests,
  'job-': comparePurchases,
  'bought-': comparePurchases,
} satisfies Partial<Record<SteppedBack, (comparison: Comparison) => Promise<void>>>;

/** These kinds of documents are reset directly, because they add nothing to the report. */
const resets: Record<Exclude<SteppedBack, keyof typeof comparisons>, (openHome: OpenHome, chain: IndexTables) => Promise<void>> = {
  async 'own-names'(openHome) {
    for (const record of await nameRecords(openHome))
      if (record.published !== '') await saveRecord(openHome, { ...record, published: 'before a restore' });
  },
  // A delegate, which trades for a member, tracks how much of its earnings it has paid out.
  // That sum must not exceed its earnings on the restored chain, or it would hold back future earnings.
  async 'payments-'(openHome, chain) {
    if (openHome.delegate === undefined) return;
    await new Payments(openHome, 'earnings').limitTo(chain.prices('to', openHome.keysOf(0).account.address).wei);
  },
};

/**
 * Resets the home's documents to the restored chain. Does nothing unless blocks were lost and the steps in preparation.ts have finished.
 * @throws AppError `CHAIN_UNREACHABLE`, `DISK_*`
 */
export async function stepBack(openHome: OpenHome): Promise<void> {
  const { index, memory, documents } = openHome;
  const { tables, head } = await index.tablesDespiteLoss();
  const { loss } = memory;
  if (!loss?.isPrepared) return;

  await stepBackTrades(openHome, tables, head, loss);
  for (const kind of memberKindsWhere(({ afterNetwork }) => afterNetwork === 'removed'))
    for (const name of await documents.list(kind)) if (kindOf(name) === kind) await documents.remove({ name });
  for (const reset of Object.values(resets)) await reset(openHome, tables);
  await memory.clearLoss();
}

export async function stepBackTrades(home: LocalHome, chain: Comparison['chain'], head: BlockMark, loss: Loss): Promise<void> {
  const report = startReport(await storedReport(home), loss, head.number);
  const nowSeconds = Math.max(head.seconds, home.clock.nowMs() / 1000);
  const comparison: Comparison = { home, chain, loss, nowSeconds, report, writes: [] };
  for (const compare of new Set(Object.values(comparisons))) await compare(comparison);

  await saveReport(home, {
    ...report,
    datasets: distinct(report.datasets),
    requests: distinct(report.requests),
    offers: distinct(report.offers),
    purchases: distinct(report.purchases),
    unwanted: distinct(report.unwanted),
  });
  for (const write of comparison.writes) await write();
}

/**
 * Starts a report.
 * It keeps the findings of an unfinished earlier report, because documents that were already reset no longer show what was lost.
 */
function startReport(earlier: Report | undefined, { foundAtMs }: Loss, block: number): Report {
  const empty = { datasets: [], requests: [], offers: [], purchases: [], unwanted: [] };
  const found = earlier?.stepsLeft.length ? structuredClone(earlier) : empty;
  return { ...found, version: 1, foundAtMs, block, stepsLeft: [...repeatSteps], notice: 'due' };
}

function distinct<Item>(items: readonly Item[]): Item[] {
  return [...new Map(items.map((item) => [JSON.stringify(item), item])).values()];
}

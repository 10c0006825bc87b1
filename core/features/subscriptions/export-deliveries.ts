/**
 * Exports a time range of a subscription's data into one file, or does the same for a fleet (a group of similar machines). A subscription
 * buys readings one period, such as an hour, at a time. The export reads the program's own copies of these deliveries, and not the buyer's
 * output table. Periods that cannot be exported are reported as warnings.
 */
import { resolve, sep } from 'node:path';
import { english, type LocalizedText, say, sentenceOf } from '../../base/sentence.ts';
import { readWithAge } from '../../platform/member/home/stored-index.ts';
import { type MemberContext, progressOf } from '../../platform/member/work/member-context.ts';
import type { Caller } from '../../platform/member/work/progress.ts';
import { recordedBy } from '../../platform/operations/confirmed-names.ts';
import { madeOffline } from '../../platform/operations/offline.ts';
import type { RequestOf, ResponseOf } from '../../platform/operations/table.ts';
import { nameOfPurchase } from '../../trade/buyer/origin.ts';
import type { FeedStretch } from '../feeds/tables/deliveries.ts';
import type { WrittenCheck } from '../feeds/tables/shapes.ts';
import { cannotBuy } from '../listings/orders/accepted-listing.ts';
import { PeriodSet } from '../periods/rules/period-set.ts';
import { periodAt, periodRange } from '../periods/rules/periods.ts';
import type { FleetRecord } from './fleet-records.ts';
import { findMessage } from './purchases/stored-messages.ts';
import { paymentsCovered } from './rules/buyer-rules.ts';
import type { Subscription } from './subscription.ts';

type ExportRequest = Omit<RequestOf<'subscription.export'>, 'subscriptionId' | 'name'>;
type Exported = ResponseOf<'subscription.export'>;

/** The offers to export, oldest period first, and why each other paid period is left out. */
interface Selection {
  readonly offerIds: string[];
  readonly reasons: LocalizedText[];
  /** For a fleet: the result of checking each offer's data against the fleet's template. */
  readonly checks: WrittenCheck[];
}

const rangeOf = ({ fromMs = 0, untilMs = Number.MAX_SAFE_INTEGER }: ExportRequest) => ({ fromMs, untilMs });

/** Refuses a path inside a table. A script that reads every file in the table's folder would get the exported rows twice. */
export function requireOutsideTables(tables: readonly string[], path: string): void {
  if (tables.some((into) => `${resolve(path)}${sep}`.startsWith(`${resolve(into)}${sep}`)))
    throw cannotBuy('EXPORT_NOT_POSSIBLE', say`A subscription keeps its table there.`, say`Choose another place for the file.`);
}

export async function exportFeed(subscription: Subscription, request: ExportRequest, caller: Caller): Promise<Exported> {
  const { member } = subscription;
  const { listing, owner } = subscription.record;
  const selection = await readWithAge(member.openHome, async (asOfMs) => ({
    ...(await selectDeliveries([subscription], request, caller)),
    asOfMs,
  }));
  const latest = selection.offerIds.at(-1);
  const trade = latest && (findMessage(member.openHome, latest)?.keyOfferId ?? latest);
  const confirmed = trade === undefined ? null : await nameOfPurchase(member.openHome, trade, owner);
  const source = `Feed ${listing.listingId}, received with Vouchsafe. ${english(recordedBy(confirmed))}`;
  return writeExport(member, selection, { columns: listing.columns, source }, request, caller);
}

/** Exports several machines of a fleet into one file. `machines` maps each machine's name to its subscriptions, newest first. */
export async function exportMachines(
  member: MemberContext,
  { name, template, checkColumns }: FleetRecord,
  machines: ReadonlyMap<string, readonly Subscription[]>,
  request: ExportRequest,
  caller: Caller,
): Promise<Exported> {
  const parts: (Selection & { readonly machine: string })[] = [];
  const asOfMs = await readWithAge(member.openHome, async (indexMs) => {
    for (const [machine, subscriptions] of machines)
      parts.push({ machine, ...(await selectDeliveries(subscriptions.toReversed(), request, caller, true)) });
    return indexMs;
  });
  const selection = { offerIds: parts.flatMap(({ offerIds }) => offerIds), reasons: parts.flatMap(({ reasons }) => reasons), asOfMs };
  const names = parts.flatMap(({ machine, offerIds }) => offerIds.map(() => machine));
  const checks = parts.flatMap((part) => part.checks);
  const shape = { columns: template.columns, machines: names, source: `Fleet "${name}", received with Vouchsafe` };
  const exported = await writeExport(member, selection, checkColumns ? { ...shape, checks } : shape, request, caller);
  const missed = checks.filter(({ result }) => result !== 'met').length;
  if (checkColumns || missed === 0) return exported;
  const warning = say`Periods in this file that do not meet the fleet's template: ${missed}. Add the check columns to the fleet's table to see which.`;
  return { ...exported, warnings: [...exported.warnings, warning] };
}

/** Takes each period once, from the first subscription that can supply it. */
async function selectDeliveries(
  subscriptions: readonly Subscription[],
  request: ExportRequest,
  { signal }: Caller,
  isForFleet = false,
): Promise<Selection> {
  const { fromMs, untilMs } = rangeOf(request);
  const offers = new Map<number, { readonly offerId: string; readonly check: WrittenCheck | undefined }>();
  const reasons = new Map<number, LocalizedText>();
  for (const subscription of subscriptions) {
    const snapshot = await subscription.snapshot();
    const { record, collector, checks } = subscription;
    const fleet = isForFleet ? record.fleet : undefined;
    const { cadence } = snapshot.subscribed;
    const lastMs = periodRange(cadence, snapshot.books.lastDelivered + 1).fromMs;
    const periodOf = (atMs: number) => periodAt(cadence, Math.max(0, Math.min(atMs, lastMs)));
    for (const payment of paymentsCovered(snapshot, PeriodSet.outside(periodOf(fromMs), periodOf(untilMs)))) {
      signal.throwIfAborted();
      const range = periodRange(cadence, payment.period);
      if (payment.isEmpty || offers.has(payment.period) || Math.max(range.fromMs, fromMs) >= Math.min(range.toMs, untilMs)) continue;
      const reason = await collector.whyLeftOut(payment, snapshot, record, fleet);
      if (reason === null)
        offers.set(payment.period, { offerId: payment.offerId, check: fleet && (await checks.written(payment, fleet.template)) });
      else reasons.set(payment.period, reason);
    }
  }
  const sorted = [...offers].sort(([left], [right]) => left - right).map(([, offer]) => offer);
  return {
    offerIds: sorted.map(({ offerId }) => offerId),
    checks: sorted.flatMap(({ check }) => check ?? []),
    reasons: [...reasons].filter(([period]) => !offers.has(period)).map(([, reason]) => reason),
  };
}

async function writeExport(
  { openHome }: MemberContext,
  { offerIds, reasons, asOfMs }: Omit<Selection, 'checks'> & { readonly asOfMs: number | undefined },
  shape: Omit<FeedStretch, 'fromMs' | 'untilMs'>,
  request: ExportRequest,
  { signal, onProgress }: Caller,
): Promise<Exported> {
  const { path, format, replaces = true } = request;
  const missingPeriodWarnings = [...Map.groupBy(reasons, (reason) => english(reason)).values()].map(
    (same) => say`The export lacks ${same.length} of the delivered periods. ${sentenceOf(same[0] as LocalizedText)}`,
  );
  const whyEmpty = missingPeriodWarnings[0] ?? say`No period in this time range has been delivered.`;
  if (offerIds.length === 0) throw cannotBuy('EXPORT_NOT_POSSIBLE', whyEmpty, say`Choose another time.`);
  const stretch = { ...shape, ...rangeOf(request) };
  const options = { signal, onProgress: progressOf('copy', onProgress) };
  const tables = await openHome.tables;
  const { rows, notes, description } = await tables.exportDeliveries(offerIds, stretch, { path, format, replaces }, options);
  const age = asOfMs === undefined ? [] : [madeOffline(asOfMs)];
  return { path, periods: offerIds.length, rows, description, warnings: [...age, ...missingPeriodWarnings, ...notes] };
}

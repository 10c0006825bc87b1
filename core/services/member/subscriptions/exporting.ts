/** Writes a stretch of a subscription's paid deliveries to one file. It reads the home, and leaves the subscription's table alone. */
import { resolve, sep } from 'node:path';
import { english, type LocalizedText, say, sentenceOf } from '../../../base/sentence.ts';
import { recordedBy } from '../../../operations/confirmed-names.ts';
import type { RequestOf, ResponseOf } from '../../../operations/table.ts';
import { paymentsCovered } from '../../../sharing/listings/buyer-rules.ts';
import { periodRange } from '../../../sharing/listings/periods.ts';
import { type Member, progressOf } from '../member.ts';
import { nameOfPurchase } from '../names/purchases.ts';
import { cannotBuy } from '../orders/accepted.ts';
import type { Caller } from '../progress.ts';
import type { Subscription } from './subscription.ts';

/** A file inside a Delta table would give its rows twice to a script that lists the folder. */
export function requireOutsideTables(all: readonly Subscription[], path: string): void {
  if (all.some(({ record: { into } }) => into !== null && `${resolve(path)}${sep}`.startsWith(`${resolve(into)}${sep}`)))
    throw cannotBuy('EXPORT_NOT_POSSIBLE', say`A subscription keeps its table there.`, say`Choose another place for the file.`);
}

export async function exportStretch(
  { participant }: Member,
  subscription: Subscription,
  { path, format, replaces = true, fromMs = 0, untilMs = Number.MAX_SAFE_INTEGER }: RequestOf<'subscription.export'>,
  { signal, onProgress }: Caller,
): Promise<ResponseOf<'subscription.export'>> {
  const { record, collector } = subscription;
  const offerIds: string[] = [];
  const reasons: LocalizedText[] = [];
  await participant.index.reading(async () => {
    const snapshot = await subscription.snapshot();
    for (const payment of paymentsCovered(snapshot).sort((left, right) => left.period - right.period)) {
      signal.throwIfAborted();
      const range = periodRange(snapshot.subscribed.cadence, payment.period);
      if (Math.max(range.fromMs, fromMs) >= Math.min(range.toMs, untilMs)) continue;
      const reason = await collector.whyLeftOut(payment, snapshot, record);
      if (reason === null) offerIds.push(payment.offerId);
      else reasons.push(reason);
    }
  });
  const lacking = [...Map.groupBy(reasons, (reason) => english(reason)).values()].map(
    (same) => say`The export lacks ${same.length} of the paid periods. ${sentenceOf(same[0] as LocalizedText)}`,
  );
  if (offerIds.length === 0)
    throw cannotBuy('EXPORT_NOT_POSSIBLE', lacking[0] ?? say`No paid period lies in this time.`, say`Choose another time.`);
  const { listingId, columns } = record.listing;
  const confirmed = await nameOfPurchase(participant, offerIds.at(-1) as string, record.owner);
  const stretch = { listingId, columns, fromMs, untilMs, recordedBy: english(recordedBy(confirmed)) };
  const options = { signal, onProgress: progressOf('copy', onProgress) };
  const { rows, notes } = await (await participant.tables).exportDeliveries(offerIds, stretch, { path, format, replaces }, options);
  return { path, periods: offerIds.length, rows, warnings: [...lacking, ...notes] };
}

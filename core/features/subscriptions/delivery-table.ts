/**
 * Writes a subscription's deliveries (the bought periods of a feed) into the Delta table or CSV file that the buyer has chosen.
 * Each delivery is written with its provenance: the owner's name, the dataset's root hash and the terms of use.
 * This file also has the lock that serializes access to these tables (docs/spec/subscriptions.md#deliveries).
 */

import { assert } from '../../base/assert.ts';
import { toBigEndian, toHex } from '../../base/bytes.ts';
import { createKeyedQueue } from '../../base/task-queue.ts';
import type { LocalHome, ReadingHome } from '../../platform/member/home/ports.ts';
import type { TransferOptions } from '../../platform/rules/messages/service-ports.ts';
import { nameAtPayment } from '../../trade/buyer/origin.ts';
import { statedIn } from '../../trade/rules/offer-description.ts';
import { EMPTY_ROOT } from '../feeds/rules/revisions.ts';
import type { GrowingTarget, PaidDelivery, WrittenCheck } from '../feeds/tables/shapes.ts';
import { requireMounted } from './mount-point.ts';
import { describeKept } from './purchases/kept-deliveries.ts';
import { describeMessage } from './purchases/stored-messages.ts';
import type { PaidPeriod } from './rules/feed-books.ts';

/** How many deliveries are written at once. Batching matters because each write to a CSV file copies the whole file. */
const BATCH = 200;
const mutex = createKeyedQueue<string>();

export type Tables = Awaited<LocalHome['tables']>;
type Paid = Pick<PaidPeriod, 'offerId' | 'period' | 'kept' | 'isSent' | 'revision' | 'isEmpty'>;
export type Delivered = Pick<PaidDelivery, 'offerId' | 'period'>;

interface WriteOptions extends TransferOptions {
  /** Returns the result of checking a delivery against the fleet's template. Set only for a fleet's table. */
  readonly checkOf?: ((delivery: Delivered) => Promise<WrittenCheck>) | undefined;
}

/**
 * Runs `work` while holding the table's mutex. All local tables share one mutex, because two paths can name the same table.
 * Each table in a bucket has its own, because a request to a bucket may hang.
 */
export function withTableLock<Result>(
  openHome: LocalHome,
  { bucket, path, mountPoint }: GrowingTarget,
  work: (tables: Tables) => Promise<Result>,
): Promise<Result> {
  return mutex(bucket === null ? 'disk' : path, async () => {
    if (mountPoint !== undefined) await requireMounted(mountPoint);
    return work(await openHome.tables);
  });
}

/**
 * Adds the paid purchases that the table lacks, oldest first. They must have passed their check, and their data must be in the home.
 * @throws AppError `FOLDER_HOLDS_OTHER_DATA`, `FOLDER_CHANGED`, `TABLE_BUCKET_FAILED`, `DISK_FULL`, `DISK_NOT_WRITABLE`
 */
export async function writeDeliveries(
  openHome: ReadingHome,
  target: GrowingTarget,
  paid: readonly Paid[],
  options: WriteOptions = {},
): Promise<void> {
  const { signal, onProgress } = options;
  const sorted = paid.toSorted((left, right) => left.period - right.period);
  for (let done = 0; done < sorted.length; done += BATCH) {
    onProgress?.(done, sorted.length);
    const batch = await Array.fromAsync(sorted.slice(done, done + BATCH), (payment) => describeDelivery(openHome, payment, options));
    await withTableLock(openHome, target, (tables) => tables.addDeliveries(target, batch, signal ? { signal } : {}));
  }
}

/** Returns what the table records of a delivery besides its rows. */
export async function describeDelivery(openHome: ReadingHome, payment: Paid, { checkOf, signal }: WriteOptions): Promise<PaidDelivery> {
  const { offerId, period, kept, isSent, revision, isEmpty } = payment;
  if (isEmpty) return { offerId, period, revision, isEmpty, root: EMPTY_ROOT, terms: null };
  const check = await checkOf?.({ offerId, period });
  if (isSent) return { offerId, period, check, ...(await describeMessage(openHome, offerId)) };
  const ownerName = (await nameAtPayment(openHome, offerId))?.name;
  const { root, terms } = await (kept ? describeKept(openHome, offerId, signal ? { signal } : {}) : describeSale(openHome, offerId));
  return { offerId, period, ownerName, check, root, terms };
}

async function describeSale(openHome: ReadingHome, offerId: string): Promise<Pick<PaidDelivery, 'root' | 'terms'>> {
  const { trade, chain } = openHome;
  const offer = await trade.offer(BigInt(offerId));
  const record = offer && (await chain.dataRecord(offer.datasetId));
  assert(record !== null, 'a paid delivery must be recorded');
  const { terms } = statedIn((await trade.publishedOffer(BigInt(offerId))).words);
  return { root: toHex(toBigEndian(record.datasetRoot, 32)), terms };
}
